#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <queue>
#include <span>
#include <vector>

#include "sim/engine/memory.h"
#include "sim/engine/units.h"

namespace shardsim {

/// A scheduled event: its time, a sequence number that breaks ties, and what to run.
struct Event {
  Time time{};
  std::uint64_t sequence{};
  std::uintptr_t payload{};  ///< tagged pointer to the coroutine or Action to run

  /// Orders events by firing time, then by sequence number.
  friend bool operator<(const Event& x, const Event& y) {
    if (x.time == y.time) [[unlikely]]
      return x.sequence < y.sequence;
    return x.time < y.time;
  }
  friend bool operator>(const Event& x, const Event& y) { return y < x; }
};

/// The pending events of a simulation, ordered by (time, sequence).
///
/// A two-level calendar queue (R. Brown, CACM 1988). The near future is divided into equal slots,
/// which hold their events unsorted until the clock reaches them. Later time is divided into
/// blocks, each spanning an eighth of all slots; a block's events are distributed into slots as it
/// approaches. Events beyond the last block go to an overflow heap. Push and pop are O(1) for both
/// uniform and mixed delays, and O(log n) in the worst case. Slot width and count adapt to the
/// events without affecting the firing order.
///
/// An event takes 26 to 128 bytes, depending on slot occupancy. Memory is allocated only when the
/// number of pending events reaches a new maximum.
class EventQueue {
 public:
  EventQueue();

  bool empty() const { return size() == 0; }
  std::size_t size() const { return due_.size() - next_due_ + unsorted_event_count(); }

  /// The earliest events in firing order: at least kAhead, or all near-future events if there are
  /// fewer; empty only if the queue is. Valid until the next push.
  std::span<const Event> earliest_events() {
    if (due_.size() - next_due_ < kAhead && unsorted_event_count() != 0) [[unlikely]]
      refill_due_list();
    return {due_.data() + next_due_, due_.size() - next_due_};
  }
  static constexpr std::size_t kAhead = 5;
  /// Removes the earliest event. Call earliest_events() before.
  void pop_earliest() {
    ++next_due_;
    if (prefetch_chunk_ != kNone) prefetch_next_event_chunk();
  }

  void push(const Event& e) {
    const std::uint64_t slot = calendar_slot_of(e);
    if (slot <= now_) {
      insert_into_due_list(e);
    } else if (slot < near_end_) {
      insert_into_bucket(near_, slot, e);
    } else {
      push_far_future_event(e);
    }
  }

 private:
  static constexpr std::uint32_t kNone = 0xffffffffu;
  /// Up to five unsorted events of one calendar slot. Keeping them together saves memory accesses.
  struct alignas(64) Chunk {
    static constexpr std::uint32_t kEvents = 5;
    Event events[kEvents]{};
    /// The next chunk: a full chunk of the same slot, or the next entry of the free list.
    std::uint32_t next{kNone};
  };
  static_assert(sizeof(Chunk) == 128);
  /// Ring::last packs the index of a slot's last chunk with that chunk's event count in the low
  /// kCountBits bits, so that an insert reads no other memory. kNone marks an empty slot.
  static constexpr unsigned kCountBits = 3;
  static constexpr std::uint32_t kCount = (1u << kCountBits) - 1;

  static std::uint64_t event_time_ns(const Event& e) {
    return static_cast<std::uint64_t>(e.time.time_since_epoch().count());
  }
  std::uint64_t calendar_slot_of(const Event& e) const { return event_time_ns(e) >> shift_; }

  /// A circular array of buckets (slots or blocks); its size is a power of two.
  struct Ring {
    explicit Ring(std::size_t size) : last(size, kNone), used(size / 64) {}
    std::size_t at(std::uint64_t i) const { return i & (last.size() - 1); }
    /// The first non-empty bucket after `i`. Requires that one exists.
    std::uint64_t next_used(std::uint64_t i) const;
    std::vector<std::uint32_t> last;  ///< each bucket's last chunk, packed; see kCountBits
    std::vector<std::uint64_t> used;  ///< bitmap of non-empty buckets
    std::size_t events{};
  };
  void insert_into_bucket(Ring& ring, std::uint64_t calendar_index, const Event& e) {
    const std::size_t at = ring.at(calendar_index);
    std::uint32_t last = ring.last[at];
    if (last == kNone || (last & kCount) == Chunk::kEvents) {
      if (free_ == kNone) [[unlikely]] {
        grow_chunk_pool();
        return push(e);  // the slot of `e` may have changed
      }
      const std::uint32_t chunk = free_;
      free_ = chunks_[chunk].next;
      chunks_[chunk].next = last == kNone ? kNone : last >> kCountBits;
      last = chunk << kCountBits;
      ring.used[at / 64] |= std::uint64_t{1} << (at % 64);
    }
    chunks_[last >> kCountBits].events[last & kCount] = e;
    ring.last[at] = last + 1;
    ++ring.events;
  }
  /// Number of pending events not yet moved to the sorted list due_.
  std::size_t unsorted_event_count() const { return near_.events + far_.events + overflow_.size(); }

  void insert_into_due_list(const Event& e);
  /// Erases the events that have already fired from due_.
  void erase_fired_events();
  /// Moves calendar slots into the sorted list due_ until it has kAhead events or no slot is left.
  void refill_due_list();
  void drain_next_calendar_slot();
  /// Removes the events of a calendar bucket (slot or block) and appends them to `drained_events`.
  void drain_bucket(Ring& ring, std::size_t bucket_index, std::vector<Event>& drained_events);
  /// Prefetches the next event chunk of the calendar slot that will be drained next.
  void prefetch_next_event_chunk() {
    prefetch_chunk_ = chunks_[prefetch_chunk_].next;
    if (prefetch_chunk_ != kNone) prefetch_lines(&chunks_[prefetch_chunk_], 2);
  }
  /// Inserts a far-future event into its coarse calendar block or the overflow heap.
  void push_far_future_event(const Event& e);
  std::uint64_t calendar_block_of(std::uint64_t slot) const { return slot >> block_bits_; }
  /// Sets the current calendar slot. On entering a new block, moves approaching events into slots.
  void advance_to_slot(std::uint64_t slot);
  /// Moves events that are now within the calendar's time range out of the overflow heap.
  void refill_from_overflow();
  /// Distributes the events of a coarse calendar block into fine-grained slots.
  void distribute_block_into_slots(std::uint64_t block);
  /// Grows the pool of event chunks; switches to more, shorter calendar slots if they are crowded.
  void grow_chunk_pool();
  /// Adapts the calendar's slot width and count to the statistics gathered since the last call.
  void retune_slot_width_and_count();
  void rebuild(unsigned shift, std::size_t slots);

  std::vector<Event> due_;  ///< sorted events of slots up to now_; pending from next_due_ on
  std::size_t next_due_{};
  std::vector<Event> scratch_;  ///< temporary buffer for redistributing events
  std::uint64_t now_{};         ///< current calendar slot, counted from the start of the run
  unsigned shift_{10};          ///< a calendar slot spans 2^shift_ ns
  unsigned block_bits_;         ///< a calendar block spans 2^block_bits_ slots
  std::uint64_t near_end_;      ///< first calendar slot beyond the near-future ring
  Ring near_;                   ///< near-future calendar slots, up to near_end_
  Ring far_;                    ///< far-future calendar blocks, from near_end_ on
  LargeVector<Chunk> chunks_;
  std::uint32_t free_{kNone};
  std::uint32_t prefetch_chunk_{kNone};  ///< chunk of the next slot to prefetch on the next pop
  /// Min-heap of the events beyond the last calendar block.
  std::priority_queue<Event, std::vector<Event>, std::greater<>> overflow_;
  // Statistics since the last retune_slot_width_and_count().
  std::size_t slots_drained_{};
  std::size_t events_drained_{};  ///< events moved from slots to due_
  std::size_t far_pushes_{};      ///< events pushed to blocks or the overflow heap
  std::size_t next_retune_{};
};

}  // namespace shardsim
