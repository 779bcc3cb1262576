#include "sim/engine/event_queue.h"

#include <algorithm>
#include <bit>

namespace shardsim {

namespace {
constexpr std::size_t kMinCalendarSlots = 1024;
constexpr std::size_t kMaxCalendarSlots = std::size_t{1} << 20;
constexpr std::size_t kBlocks = 1024;   // number of far-future calendar blocks
constexpr unsigned kMaxSlotShift = 50;  // a calendar slot spans at most 2^50 ns (13 days)
constexpr unsigned kSlotRefineBits = 3;
constexpr std::size_t kCrowded = 16;  // mean events per slot from which slots count as crowded
constexpr std::size_t kMaxShiftedEvents = 256;
constexpr unsigned kNearBits = 3;  // the near-future ring spans 2^kNearBits blocks

unsigned log2_slots_per_calendar_block(std::size_t slot_count) {
  return static_cast<unsigned>(std::countr_zero(slot_count)) - kNearBits;
}
}  // namespace

EventQueue::EventQueue()
    : block_bits_(log2_slots_per_calendar_block(kMinCalendarSlots)),
      near_end_(kMinCalendarSlots),
      near_(kMinCalendarSlots),
      far_(kBlocks),
      next_retune_(kMinCalendarSlots) {
  due_.reserve(kMinCalendarSlots);
}

// Searches from the end, because an event scheduled for the current time sorts after all other
// events of that time.
void EventQueue::insert_into_due_list(const Event& e) {
  if (2 * next_due_ > due_.size() + 64) erase_fired_events();
  due_.push_back(e);
  std::size_t i = due_.size() - 1;
  for (; i > next_due_ && e < due_[i - 1]; --i) due_[i] = due_[i - 1];
  due_[i] = e;
  if (due_.size() - i <= kMaxShiftedEvents) return;
  // Too many events were shifted: rebuild, with shorter slots if all of them share one slot.
  const bool one_slot = calendar_slot_of(due_[next_due_]) == calendar_slot_of(due_.back());
  rebuild(one_slot ? shift_ - std::min(shift_, kSlotRefineBits) : shift_, near_.last.size());
}

void EventQueue::erase_fired_events() {
  due_.erase(due_.begin(), due_.begin() + static_cast<std::ptrdiff_t>(next_due_));
  next_due_ = 0;
}

void EventQueue::refill_due_list() {
  erase_fired_events();
  if (slots_drained_ >= next_retune_ || events_drained_ >= kCrowded * next_retune_)
    retune_slot_width_and_count();
  while (due_.size() < kAhead && near_.events != 0) drain_next_calendar_slot();
  if (due_.empty() && unsorted_event_count() != 0) {
    advance_to_slot(far_.events != 0 ? (far_.next_used(calendar_block_of(now_)) << block_bits_) - 1
                                     : calendar_slot_of(overflow_.top()));
    return refill_due_list();
  }
  prefetch_chunk_ = kNone;
  if (near_.events == 0) return;
  prefetch_chunk_ = near_.last[near_.at(near_.next_used(now_))] >> kCountBits;
  prefetch_lines(&chunks_[prefetch_chunk_], 2);
}

void EventQueue::drain_next_calendar_slot() {
  ++slots_drained_;
  const std::uint64_t slot = near_.next_used(now_);
  const std::size_t before = due_.size();
  drain_bucket(near_, near_.at(slot), due_);
  events_drained_ += due_.size() - before;
  std::sort(due_.begin() + static_cast<std::ptrdiff_t>(before), due_.end());
  advance_to_slot(slot);
}

void EventQueue::drain_bucket(Ring& ring, std::size_t bucket_index,
                              std::vector<Event>& drained_events) {
  const std::size_t before = drained_events.size();
  std::uint32_t count = ring.last[bucket_index] & kCount;
  for (std::uint32_t i = ring.last[bucket_index] >> kCountBits; i != kNone;
       count = Chunk::kEvents) {
    Chunk& c = chunks_[i];
    drained_events.insert(drained_events.end(), c.events, c.events + count);
    const std::uint32_t next = c.next;
    c.next = free_;
    free_ = i;
    i = next;
  }
  ring.last[bucket_index] = kNone;
  ring.used[bucket_index / 64] &= ~(std::uint64_t{1} << (bucket_index % 64));
  ring.events -= drained_events.size() - before;
}

void EventQueue::push_far_future_event(const Event& e) {
  ++far_pushes_;
  const std::uint64_t block = calendar_block_of(calendar_slot_of(e));
  if (block - calendar_block_of(now_) < kBlocks) {
    insert_into_bucket(far_, block, e);
  } else {
    overflow_.push(e);
  }
}

void EventQueue::advance_to_slot(std::uint64_t slot) {
  now_ = slot;
  const std::uint64_t end = calendar_block_of(slot) + (std::uint64_t{1} << kNearBits);
  std::uint64_t block = std::max(calendar_block_of(near_end_), calendar_block_of(slot));
  if (block == end) return;
  near_end_ = end << block_bits_;
  refill_from_overflow();
  for (; block < end; ++block) {
    if (far_.last[far_.at(block)] != kNone) distribute_block_into_slots(block);
  }
}

void EventQueue::refill_from_overflow() {
  while (!overflow_.empty() &&
         calendar_block_of(calendar_slot_of(overflow_.top())) - calendar_block_of(now_) < kBlocks) {
    const Event e = overflow_.top();
    overflow_.pop();
    push(e);
  }
}

void EventQueue::distribute_block_into_slots(std::uint64_t block) {
  std::vector<Event> all = std::move(scratch_);
  all.clear();
  drain_bucket(far_, far_.at(block), all);
  for (const Event& e : all) push(e);
  if (all.capacity() > scratch_.capacity()) scratch_ = std::move(all);
}

std::uint64_t EventQueue::Ring::next_used(std::uint64_t i) const {
  for (++i;;) {
    const std::size_t index = at(i);
    const std::uint64_t word = used[index / 64] >> (index % 64);
    if (word != 0) return i + static_cast<unsigned>(std::countr_zero(word));
    i += 64 - index % 64;
  }
}

void EventQueue::grow_chunk_pool() {
  // Many events may be scheduled before the first one fires, and retune_slot_width_and_count() sees
  // only fired events.
  const std::size_t slots = near_.last.size();
  if (near_.events >= 4 * kCrowded * slots && slots < kMaxCalendarSlots &&
      shift_ >= kSlotRefineBits)
    rebuild(shift_ - kSlotRefineBits, slots << kSlotRefineBits);
  const std::size_t first = chunks_.size();
  chunks_.resize(std::max(kMinCalendarSlots, 2 * first));
  // Reserved here, but only rebuild() and distribute_block_into_slots() touch this memory.
  scratch_.reserve(chunks_.size() * Chunk::kEvents);
  for (std::size_t i = chunks_.size(); i-- > first;) {
    chunks_[i].next = free_;
    free_ = static_cast<std::uint32_t>(i);
  }
}

void EventQueue::retune_slot_width_and_count() {
  const std::size_t now = near_.last.size();
  const std::size_t slots = std::clamp(std::bit_ceil(size() / 2), now, kMaxCalendarSlots);
  unsigned shift = shift_;
  if (far_pushes_ * 32 > events_drained_ + far_pushes_) {
    shift = std::min(shift + (far_pushes_ > events_drained_ ? 3 : 1), kMaxSlotShift);
  } else if (events_drained_ > kCrowded * slots_drained_ && far_pushes_ * 256 < events_drained_) {
    // Either use more slots for the same time span, or halve the span; the next
    // retune_slot_width_and_count() may undo the latter.
    const int more = std::countr_zero(slots) - std::countr_zero(now);
    shift -= std::min(shift, static_cast<unsigned>(std::max(more, 1)));
  }
  slots_drained_ = events_drained_ = far_pushes_ = 0;
  next_retune_ = kMinCalendarSlots + size() / 2;
  if (shift != shift_ || slots != now) rebuild(shift, slots);
}

void EventQueue::rebuild(unsigned shift, std::size_t slots) {
  erase_fired_events();
  // Events in due_ may fall into several of the new slots. All slots before that of the first event
  // are in the past.
  const std::uint64_t reached =
      due_.empty() ? ((now_ + 1) << shift_) - 1 : event_time_ns(due_.front());
  std::vector<Event> all = std::move(scratch_);
  all.assign(due_.begin(), due_.end());
  due_.clear();
  for (Ring* ring : {&near_, &far_}) {
    for (std::size_t at = 0; at < ring->last.size(); ++at) {
      if (ring->last[at] != kNone) drain_bucket(*ring, at, all);
    }
  }
  near_.last.resize(slots, kNone);
  near_.used.resize(slots / 64);
  block_bits_ = log2_slots_per_calendar_block(slots);
  shift_ = shift;
  now_ = reached >> shift_;
  near_end_ = (calendar_block_of(now_) + (1U << kNearBits)) << block_bits_;
  for (const Event& e : all) {
    if (calendar_slot_of(e) <= now_) {
      due_.push_back(e);
    } else {
      push(e);
    }
  }
  std::ranges::sort(due_, std::less<>{});
  if (all.capacity() > scratch_.capacity()) scratch_ = std::move(all);
  refill_from_overflow();
}

}  // namespace shardsim
