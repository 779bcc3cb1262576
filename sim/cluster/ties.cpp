#include "sim/cluster/ties.h"

#include <cstddef>

#include "sim/cluster/attempt.h"
#include "sim/engine/check.h"
#include "sim/engine/poison.h"

namespace shardsim {

void TiedRequests::create_tied_attempt_pair(std::uint64_t request, std::uint16_t attempt,
                                            JobContext& context) {
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(ties_.size()));
    ties_.emplace_back();
    // Reserves the free list now, so that releasing a tie's slot never allocates.
    free_.reserve(ties_.capacity());
  }
  SHARDSIM_CHECK(free_.back() < JobContext::kNoTie, "fewer than 2^22 requests are tied at once");
  context.tie = free_.back() & JobContext::kNoTie;
  free_.pop_back();
  Tie& t = ties_[context.tie];
  asan::unpoison(&t, sizeof(Tie));
  t = {.request = request, .attempt = attempt, .generation = t.generation, .open = 0, .sides = {}};
  context.tie_generation = t.generation;
}

void TiedRequests::record_attempt_sent(const JobContext& context, NodeId node) {
  Tie& t = ties_[context.tie];
  t.sides[index_in_tied_pair(context)].node = node;
  t.sides[index_in_tied_pair(context)].sent = node != kNoNode;
  ++t.open;
}

void TiedRequests::record_attempt_end(const JobContext& context) {
  Tie& t = ties_[context.tie];
  if (--t.open != 0) return;
  ++t.generation;  // stays readable, so that a late job can see that its tie has ended
  asan::poison(&t.open, sizeof(Tie) - offsetof(Tie, open));
  free_.push_back(context.tie);
}

void TiedRequests::record_service_start(const JobContext& context, NodeId node) {
  Tie& t = ties_[context.tie];
  if (t.generation != context.tie_generation) return;
  Side& mine = t.sides[index_in_tied_pair(context)];
  if (mine.begun) return;  // another replica has begun to serve the same attempt before
  mine.begun = true;
  const Side& other = t.sides[1 - index_in_tied_pair(context)];
  if (!other.sent || other.begun || other.called_off) return;
  JobContext twin = context;
  twin.second = !context.second;
  send_cancellation(twin, node, other.node);
}

Process TiedRequests::send_cancellation(JobContext context, NodeId from, NodeId to) {
  constexpr Bytes kMessage{100};
  const Tie& t = ties_[context.tie];
  const DrawKey draws{.request = t.request, .attempt = t.attempt, .replica = context.second};
  const RandomBits bits = random_.bits(random_draw_key_for(draws, DrawFor::call_off));
  Network::Message hop = network_.send(from, to, kMessage, bits.a);
  if (const bool arrived = co_await hop; !arrived) co_return;
  Tie& now = ties_[context.tie];
  if (now.generation != context.tie_generation || now.sides[index_in_tied_pair(context)].begun)
    co_return;
  now.sides[index_in_tied_pair(context)].called_off = true;
  ++cancelled_;
}

}  // namespace shardsim
