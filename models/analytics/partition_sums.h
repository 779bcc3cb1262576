#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "models/analytics/analytics_config.h"
#include "models/store/records/collections.h"
#include "sim/cluster/key_map.h"
#include "sim/cluster/types.h"
#include "sim/engine/check.h"
#include "sim/engine/memory.h"

namespace shardsim {

/// A FIFO queue with stable indexes: queue[n] is the n-th entry ever pushed (from 0), until it is
/// dropped. Does not allocate in the steady state.
template <class T>
class NumberedQueue {
 public:
  std::uint64_t begin() const { return dropped_; }
  std::uint64_t end() const { return dropped_ + entries_.size() - first_; }
  bool empty() const { return begin() == end(); }
  T& operator[](std::uint64_t n) { return entries_[index_of(n)]; }
  const T& operator[](std::uint64_t n) const { return entries_[index_of(n)]; }
  T& front() { return (*this)[begin()]; }
  /// Whether the next push() allocates. Callers should drop unneeded entries first.
  bool full() const { return entries_.size() == entries_.capacity(); }

  std::uint64_t push(T entry) {
    entries_.push_back(std::move(entry));
    prefetch_next_append_slot(entries_);
    return end() - 1;
  }
  /// Drops all entries before `entry_number`.
  void drop_before(std::uint64_t entry_number) {
    const std::uint64_t kept = std::clamp(entry_number, begin(), end());
    first_ += static_cast<std::size_t>(kept - dropped_);
    dropped_ = kept;
    // Compact only when half of the vector is dropped entries, so each entry moves at most once on
    // average.
    if (2 * first_ < entries_.size()) return;
    entries_.erase(entries_.begin(), entries_.begin() + static_cast<std::ptrdiff_t>(first_));
    first_ = 0;
  }

 private:
  std::size_t index_of(std::uint64_t entry_number) const {
    SHARDSIM_CHECK(entry_number >= begin() && entry_number < end(),
                   "a queue entry is not accessed after it is dropped");
    return first_ + static_cast<std::size_t>(entry_number - dropped_);
  }

  std::vector<T> entries_;
  std::size_t first_{};      ///< index of the first entry that was not dropped
  std::uint64_t dropped_{};  ///< how many entries were dropped
};

/// An event in the log.
struct LoggedEvent {
  std::uint64_t client{};  ///< the hash of the client's key
  std::uint64_t id{};
  Time time{};  ///< event time
  Time stored{};
  std::uint32_t missed{};  ///< number of the event's windows that had closed when it was consumed
  /// Distance in the log to the next event of the same partition; 0 if there is none yet.
  std::uint32_t after{};
};

/// The events of all partitions in append order, in one queue so that the newest are adjacent in
/// memory. Events are dropped only from the front, so a partition without a consumer retains
/// everything since its first unread event.
using EventLog = NumberedQueue<LoggedEvent>;

/// The sum of a client's events in one window, or of one event that came too late for its window.
struct WindowSum {
  std::uint64_t name{};    ///< hash that identifies the sum within its partition
  std::uint64_t client{};  ///< the hash of the client's key
  Time ends{};             ///< end time of the sum's window
  std::uint64_t from{};    ///< log offset of the sum's first event
  Time first{};            ///< event time of the first event counted in PartialSum::fresh
  std::uint32_t shown{};   ///< how many of the events in PartialSum::fresh the dashboard shows
  bool late{};             ///< whether the sum is a single event that came too late
  bool written{};          ///< whether the dashboard write was acknowledged
};

/// The running totals of a sum. Every event looks one up, so they are kept small and separate from
/// WindowSum.
struct PartialSum {
  /// Sequence number of the corresponding WindowSum; see PartitionSums::window_sum().
  std::uint32_t sum{};
  std::uint32_t events{};  ///< number of events aggregated so far
  std::uint32_t fresh{};   ///< number of events whose earliest sliding window is this sum's
};
/// The unwritten partial sums of all partitions, keyed by sum id and partition.
using PartialSums = KeyMap<PartialSum>;

/// The aggregation state of one partition: sums by client and window, and the log suffix needed to
/// rebuild them, which starts at the first event of an unwritten sum. Counting is exactly-once per
/// window despite consumer failures: replayed events go into the same sums, and a dashboard stores
/// one count per sum.
///
/// A window spans one or more panes, and a window ends with every pane. Panes are aligned across
/// clients unless staggered, as in Flink (WindowStagger.ALIGNED in
/// https://github.com/apache/flink/blob/0a113a98/flink-streaming-java/src/main/java/org/apache/flink/streaming/api/windowing/assigners/WindowStagger.java).
/// A window closes when the watermark passes its end (Akidau et al., MillWheel, VLDB 2013). The
/// watermark is monotonic; an event that misses its window becomes a sum of its own.
class PartitionSums {
 public:
  PartitionSums(const AnalyticsConfig& config, std::uint32_t partition, EventLog& log,
                PartialSums& added)
      : log_(&log),
        partial_sums_(&added),
        partition_salt_(hash_integer(partition)),
        config_(&config) {}

  /// Appends an event to the log. Events must arrive in order of `stored`.
  void append(const LoggedEvent& event);
  /// The oldest log offset that this partition still needs, or kNone.
  std::uint64_t oldest_needed_offset() const { return first_; }
  static constexpr std::uint64_t kNone = UINT64_MAX;

  /// The number of unread events, including those to be replayed.
  std::uint64_t unread_event_count() const { return unread_; }
  /// Whether the consumer is replaying events after losing its state.
  bool is_replaying() const { return next_ < read_; }
  const LoggedEvent& next_unread_event() const { return (*log_)[next_]; }

  /// Prefetches into the CPU cache what aggregate_next_event() needs for the next
  /// `next_event_count` events.
  void prefetch(std::uint64_t next_event_count) const;
  /// Adds the next event to its sums and advances the watermark to its append time minus
  /// `watermark_delay`.
  void aggregate_next_event(Duration watermark_delay);
  /// Discards the in-memory totals after a consumer failure and rewinds the log. Returns the number
  /// of events to replay.
  std::uint64_t discard_sums_and_rewind_log();

  /// Appends to `first_event_times` the first event time of each pane that ended before
  /// `ended_before` and is on no dashboard yet, whether or not its events have been read. Ignores
  /// late events. Linear in the number of retained events.
  void collect_unpublished_window_panes(Time ended_before,
                                        std::vector<Time>& first_event_times) const;

  /// How many sums the consumer has in its memory, and how many events are in them.
  std::uint64_t in_memory_sum_count() const { return held_sums_; }
  std::uint64_t in_memory_event_count() const { return held_events_; }

  Time watermark() const { return watermark_; }
  void advance_watermark(Time watermark) { watermark_ = std::max(watermark_, watermark); }

  /// The number of the next new sum. Sums are numbered in the order of their first events, and are
  /// kept until they are written.
  std::uint64_t next_window_sum_number() const { return sums_.end(); }
  WindowSum& window_sum(std::uint64_t window_sum_number) { return sums_[window_sum_number]; }
  PartialSum& partial_sum(std::uint64_t window_sum_number) {
    PartialSum* added = partial_sums_->find(partial_sum_key(sums_[window_sum_number].name));
    SHARDSIM_CHECK(added != nullptr, "a sum is kept until it is written");
    return *added;
  }
  /// Prefetch a sum's WindowSum or PartialSum into the CPU cache.
  void prefetch_sum(std::uint64_t window_sum_number) const {
    prefetch_line(&sums_[window_sum_number]);
  }
  void prefetch_partial_sum(std::uint64_t window_sum_number) const {
    partial_sums_->prefetch(partial_sum_key(sums_[window_sum_number].name));
  }
  /// Marks a sum as acknowledged by the dashboard and releases its state.
  void mark_window_sum_written(std::uint64_t window_sum_number);

 private:
  Key partial_sum_key(std::uint64_t window_sum_id) const {
    return {.hash = window_sum_id ^ partition_salt_, .position = 0};
  }
  /// The earliest window that contains an event.
  struct Window {
    std::uint64_t client{};
    std::int64_t number{};
    Time ends{};
  };
  Window earliest_window_of(const LoggedEvent& event) const;
  /// The id of a sum in a window. `client_or_event_id` identifies a client, or a single event that
  /// is written separately.
  static std::uint64_t make_window_sum_id(std::uint64_t client_or_event_id, std::int64_t window) {
    return hash_integer(client_or_event_id ^ hash_integer(static_cast<std::uint64_t>(window)));
  }

  // The members that every event touches come first, in one cache line.
  EventLog* log_;
  PartialSums* partial_sums_;
  std::uint64_t partition_salt_;
  // Log offsets.
  std::uint64_t last_{kNone};  ///< log offset of the partition's newest event
  std::uint64_t next_{kNone};  ///< log offset of the next unread event; kNone if all are read
  std::uint64_t first_{
      kNone};  ///< the first event that is still needed; see oldest_needed_offset()
  std::uint64_t unread_{};
  const AnalyticsConfig* config_;
  /// Window sums, from the oldest one not yet written to a dashboard.
  NumberedQueue<WindowSum> sums_;
  /// One past the highest log offset ever read; lower offsets are replays.
  std::uint64_t read_{};
  std::uint64_t held_sums_{};
  std::uint64_t held_events_{};
  Time watermark_{Time::min()};
};

}  // namespace shardsim
