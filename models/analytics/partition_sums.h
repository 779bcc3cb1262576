#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "models/analytics/analytics_config.h"
#include "models/mitigations/key_map.h"
#include "models/store/collections.h"
#include "sim/cluster/types.h"
#include "sim/engine/check.h"
#include "sim/engine/memory.h"

namespace shardsim {

/// A queue whose entries keep their numbers: queue[n] is the n-th entry that was pushed, from 0,
/// until that entry is dropped. Allocates nothing in the steady state.
template <class T>
class NumberedQueue {
 public:
  std::uint64_t begin() const { return dropped_; }
  std::uint64_t end() const { return dropped_ + entries_.size() - first_; }
  bool empty() const { return begin() == end(); }
  T& operator[](std::uint64_t n) { return entries_[index_of(n)]; }
  const T& operator[](std::uint64_t n) const { return entries_[index_of(n)]; }
  T& front() { return (*this)[begin()]; }
  /// Whether the next push() allocates. The caller should drop what it no longer needs before that.
  bool full() const { return entries_.size() == entries_.capacity(); }

  std::uint64_t push(T entry) {
    entries_.push_back(std::move(entry));
    prefetch_end(entries_);
    return end() - 1;
  }
  /// Drops all entries before the n-th.
  void drop_before(std::uint64_t n) {
    const std::uint64_t kept = std::clamp(n, begin(), end());
    first_ += static_cast<std::size_t>(kept - dropped_);
    dropped_ = kept;
    // Dropped entries are erased only once they fill half of the memory, so that each entry moves
    // at most once on average.
    if (2 * first_ < entries_.size()) return;
    entries_.erase(entries_.begin(), entries_.begin() + static_cast<std::ptrdiff_t>(first_));
    first_ = 0;
  }

 private:
  std::size_t index_of(std::uint64_t n) const {
    SHARDSIM_CHECK(n >= begin() && n < end(), "an entry is kept while it is needed");
    return first_ + static_cast<std::size_t>(n - dropped_);
  }

  std::vector<T> entries_;
  std::size_t first_{};      ///< index of the first entry that was not dropped
  std::uint64_t dropped_{};  ///< how many entries were dropped
};

/// An event in the log.
struct LoggedEvent {
  std::uint64_t client{};  ///< the hash of the client's key
  std::uint64_t id{};
  Time time{};  ///< when the event happened
  Time stored{};
  std::uint32_t missed{};  ///< how many of the event's windows were complete when it was read
  /// How far behind in the log the next event of the same partition is; 0: there is none yet.
  std::uint32_t after{};
};

/// The events of all partitions in one queue, in the order in which they were stored, so that the
/// newest ones are beside each other in memory. Events are dropped from the front: while a
/// partition has no consumer, everything since its first unread event is kept.
using EventLog = NumberedQueue<LoggedEvent>;

/// The sum of a client's events in one window, or of one event that came too late for its window.
struct WindowSum {
  std::uint64_t name{};    ///< a hash that no other sum of the partition has
  std::uint64_t client{};  ///< the hash of the client's key
  Time ends{};             ///< the end of the window
  std::uint64_t from{};    ///< the number, in the log, of the sum's first event
  Time first{};            ///< when the sum's first fresh event happened; see PartialSum
  std::uint32_t shown{};   ///< how many of the sum's fresh events the dashboard has
  bool late{};             ///< whether the sum is a single event that came too late
  bool written{};          ///< whether the dashboard has the sum, and the consumer knows that
};

/// What a consumer has added to a sum so far. Each event looks up a partial sum, so these are kept
/// small, apart from WindowSum.
struct PartialSum {
  std::uint32_t sum{};     ///< the number of the sum; see PartitionSums::sum()
  std::uint32_t events{};  ///< how many events were added so far
  std::uint32_t
      fresh{};  ///< events that are in no window that ends earlier: each event is fresh once
};
/// The partial sums of all partitions that are not written yet. Their keys are made of their names.
using PartialSums = KeyMap<PartialSum>;

/// The sums of one partition's events by client and window, and the part of the log that is needed
/// to add them up again: everything from the first event whose sum is not written. Each event
/// counts once in each of its windows, however often the consumer is lost: events that are read
/// again are added to the same sums, and a dashboard has one count for each sum.
///
/// A window is one or several panes long, and one ends with each pane. All clients' panes end
/// together, unless they are staggered, as in Flink (WindowStagger.ALIGNED in
/// https://github.com/apache/flink/blob/0a113a98/flink-streaming-java/src/main/java/org/apache/flink/streaming/api/windowing/assigners/WindowStagger.java).
/// A window is complete when the watermark passes its end (Akidau et al., MillWheel, VLDB 2013).
/// The watermark never goes back; an event that happened before it is a sum of its own.
class PartitionSums {
 public:
  PartitionSums(const AnalyticsConfig& config, std::uint32_t partition, EventLog& log,
                PartialSums& added)
      : log_(&log),
        partial_sums_(&added),
        partition_salt_(spread_bits(partition)),
        config_(&config) {}

  /// Adds an event to the log. Events come in the order of `stored`.
  void append(const LoggedEvent& event);
  /// The number of the first event in the log that this partition still needs; kNone: it needs
  /// none.
  std::uint64_t needed() const { return first_; }
  static constexpr std::uint64_t kNone = UINT64_MAX;

  /// How many events are still to be read, including those that must be read again.
  std::uint64_t unread() const { return unread_; }
  /// Whether the next event is one that a lost consumer had already read.
  bool recovering() const { return next_ < read_; }
  const LoggedEvent& next() const { return (*log_)[next_]; }

  /// Fetches what read_next() will need for the next `events` events.
  void prefetch(std::uint64_t events) const;
  /// Adds the next event to its sums, and moves the watermark to `wait` before it was stored.
  void read_next(Duration wait);
  /// Notes that the consumer is lost with all that it had added up. Returns how many events must be
  /// read again.
  std::uint64_t discard_state();

  /// Finds the panes that ended before `ended` and of which no dashboard shows anything, whether
  /// their events have been read or not, and adds the time of each one's first event to
  /// `first_events`. Events that come too late are left out. Takes time in proportion to the events
  /// that are still needed.
  void unpublished_panes(Time ended, std::vector<Time>& first_events) const;

  /// How many sums the consumer has in its memory, and how many events are in them.
  std::uint64_t held_sums() const { return held_sums_; }
  std::uint64_t held_events() const { return held_events_; }

  Time watermark() const { return watermark_; }
  void advance(Time watermark) { watermark_ = std::max(watermark_, watermark); }

  /// The number of the next new sum. Sums are numbered in the order of their first events, and are
  /// kept until they are written.
  std::uint64_t next_sum_number() const { return sums_.end(); }
  WindowSum& sum(std::uint64_t number) { return sums_[number]; }
  PartialSum& partial_sum(std::uint64_t number) {
    PartialSum* added = partial_sums_->find(key(sums_[number].name));
    SHARDSIM_CHECK(added != nullptr, "a sum is kept until it is written");
    return *added;
  }
  /// Prefetches a sum, or its partial sum.
  void prefetch_sum(std::uint64_t number) const { prefetch_line(&sums_[number]); }
  void prefetch_partial_sum(std::uint64_t number) const {
    partial_sums_->prefetch(key(sums_[number].name));
  }
  /// Notes that the consumer knows that the dashboard has this sum, which is then no longer needed.
  void written(std::uint64_t number);

  // Compatibility aliases.
  std::uint64_t lose() { return discard_state(); }
  std::uint64_t begun() const { return next_sum_number(); }
  void unseen(Time ended, std::vector<Time>& times) const { unpublished_panes(ended, times); }

 private:
  Key key(std::uint64_t name) const { return {.hash = name ^ partition_salt_, .position = 0}; }
  /// The first window that an event is in.
  struct Window {
    std::uint64_t client{};
    std::int64_t number{};
    Time ends{};
  };
  Window window_of(const LoggedEvent& event) const;
  /// The name of a sum in a window. `whose` stands for a client, or for a single event that came
  /// too late.
  static std::uint64_t sum_id(std::uint64_t owner, std::int64_t window) {
    return spread_bits(owner ^ spread_bits(static_cast<std::uint64_t>(window)));
  }

  // Members that each event needs come first, in one cache line.
  EventLog* log_;
  PartialSums* partial_sums_;
  std::uint64_t partition_salt_;
  // The members below are numbers of events in the log.
  std::uint64_t last_{kNone};   ///< the newest event
  std::uint64_t next_{kNone};   ///< the next event to be read; kNone: all events have been read
  std::uint64_t first_{kNone};  ///< the first event that is still needed; see needed()
  std::uint64_t unread_{};
  const AnalyticsConfig* config_;
  NumberedQueue<WindowSum> sums_;  ///< all sums from the first one on that is not written yet
  std::uint64_t read_{};           ///< all events before this number have been read once
  std::uint64_t held_sums_{};
  std::uint64_t held_events_{};
  Time watermark_{Time::min()};
};

}  // namespace shardsim
