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

/// An event that waits: its time, its place among events of the same time, and what to do.
struct Event {
  Time time{};
  std::uint64_t sequence{};
  std::uintptr_t payload{};  ///< a coroutine or an Action; see Simulation

  /// The order in which events leave the queue.
  friend bool operator<(const Event& x, const Event& y) {
    if (x.time == y.time) [[unlikely]]
      return x.sequence < y.sequence;
    return x.time < y.time;
  }
  friend bool operator>(const Event& x, const Event& y) { return y < x; }
};

/// The events that wait, in the order of (time, sequence).
///
/// It is a calendar queue (R. Brown, CACM 1988) with two levels. The near future is divided into
/// slots of equal length, and an event is filed under its slot, unsorted. When the time reaches a
/// slot, its few events are sorted. The time after that is divided into blocks, each as long as
/// an eighth of the slots together, and the events of a block are filed under slots when it comes
/// near. Events beyond the last block wait in a heap. So push and pop are O(1) whether delays are
/// alike or not, and O(log n) at worst. The queue adapts the length and number of slots to the
/// events; the order in which events leave does not depend on them.
///
/// An event takes 26 to 128 bytes, depending on how full its slot is. Memory is allocated only when
/// more events wait than ever before.
class EventQueue {
 public:
  EventQueue();

  bool empty() const { return size() == 0; }
  std::size_t size() const { return due_.size() - next_due_ + waiting(); }

  /// The earliest events in order: at least kAhead of them, or all of the near future where there
  /// are fewer; none if none waits.
  /// Valid until the next push.
  std::span<const Event> first() {
    if (due_.size() - next_due_ < kAhead && waiting() != 0) [[unlikely]]
      refill_due();
    return {due_.data() + next_due_, due_.size() - next_due_};
  }
  static constexpr std::size_t kAhead = 5;
  /// Removes the earliest event. Call first() before.
  void drop_first() {
    ++next_due_;
    if (prefetch_chunk_ != kNone) prefetch_next_chunk();
  }

  void push(const Event& e) {
    const std::uint64_t slot = slot_of(e);
    if (slot <= now_) {
      insert_due(e);
    } else if (slot < near_end_) {
      insert_into(near_, slot, e);
    } else {
      push_far(e);
    }
  }

 private:
  static constexpr std::uint32_t kNone = 0xffffffffu;
  /// Several events of one slot, unsorted. Keeping them together saves memory accesses.
  struct alignas(64) Chunk {
    static constexpr std::uint32_t kEvents = 5;
    Event events[kEvents]{};
    /// The next chunk, which is a full one of the same slot or one of the free list.
    std::uint32_t next{kNone};
  };
  static_assert(sizeof(Chunk) == 128);
  /// The index of a slot's last chunk and the number of events in it, packed into one number:
  /// filing another event then reads no other memory. kNone: the slot is empty.
  static constexpr unsigned kCountBits = 3;
  static constexpr std::uint32_t kCount = (1u << kCountBits) - 1;

  static std::uint64_t ns_of(const Event& e) {
    return static_cast<std::uint64_t>(e.time.time_since_epoch().count());
  }
  std::uint64_t slot_of(const Event& e) const { return ns_of(e) >> shift_; }

  /// Slots or blocks, which are used in turn; their number is a power of two.
  struct Ring {
    explicit Ring(std::size_t size) : last(size, kNone), used(size / 64) {}
    std::size_t at(std::uint64_t i) const { return i & (last.size() - 1); }
    /// The first one after `i` that has events. Precondition: there is one.
    std::uint64_t next_used(std::uint64_t i) const;
    std::vector<std::uint32_t> last;  ///< the last chunk of each, packed; see kCountBits
    std::vector<std::uint64_t> used;  ///< one bit each: whether it has events
    std::size_t events{};
  };
  void insert_into(Ring& ring, std::uint64_t i, const Event& e) {
    const std::size_t at = ring.at(i);
    std::uint32_t last = ring.last[at];
    if (last == kNone || (last & kCount) == Chunk::kEvents) {
      if (free_ == kNone) [[unlikely]] {
        add_chunks();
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
  /// How many events wait that are not in due_.
  std::size_t waiting() const { return near_.events + far_.events + overflow_.size(); }

  void insert_due(const Event& e);
  /// Frees the places in due_ of events that have left.
  void erase_fired();
  /// Moves slots to due_ until first() has enough events, or none is left.
  void refill_due();
  void drain_next_slot();
  /// Removes the events of a slot or block and appends them to `to`.
  void drain_bucket(Ring& ring, std::size_t at, std::vector<Event>& to);
  /// Prefetches the next chunk of the slot whose turn comes next.
  void prefetch_next_chunk() {
    prefetch_chunk_ = chunks_[prefetch_chunk_].next;
    if (prefetch_chunk_ != kNone) prefetch_lines(&chunks_[prefetch_chunk_], 2);
  }
  /// Files an event under its block, or puts it into the heap.
  void push_far(const Event& e);
  std::uint64_t block_of(std::uint64_t slot) const { return slot >> block_bits_; }
  /// Sets the present slot. When that is in another block, takes in what has come near.
  void advance(std::uint64_t slot);
  /// Takes events out of the heap that are no longer beyond the last block.
  void refill_from_overflow();
  /// Files the events of a block under slots.
  void expand_block(std::uint64_t block);
  /// Makes room for one more event; uses more and shorter slots when they are crowded.
  void add_chunks();
  /// Chooses the length and number of slots anew, from what happened since the last call.
  void retune();
  void rebuild(unsigned shift, std::size_t slots);

  std::vector<Event> due_;  ///< events of slots up to now_, sorted; those from next_due_ on wait
  std::size_t next_due_{};
  std::vector<Event> scratch_;  ///< a buffer for rebuild() and take_in()
  std::uint64_t now_{};         ///< the current slot; slot 0 begins at the start of the run
  unsigned shift_{10};          ///< a slot is 2^shift_ ns long
  unsigned block_bits_;         ///< a block has 2^block_bits_ slots
  std::uint64_t near_end_;      ///< the first slot that is not in near_
  Ring near_;                   ///< the slots up to near_end_
  Ring far_;                    ///< the blocks after them
  LargeVector<Chunk> chunks_;
  std::uint32_t free_{kNone};
  std::uint32_t prefetch_chunk_{
      kNone};  ///< the chunk of the next slot to prefetch when an event leaves
  /// Events beyond the last block.
  std::priority_queue<Event, std::vector<Event>, std::greater<>> overflow_;
  // The members below count what has happened since the last call of retune().
  std::size_t slots_drained_{};
  std::size_t events_drained_{};  ///< events that left their slots
  std::size_t far_pushes_{};      ///< events that were filed under blocks, or went to the heap
  std::size_t next_retune_{};
};

}  // namespace shardsim
