#include "models/store/two_phase_commit.h"

#include <cstdint>

namespace shardsim {

// Every step is flushed and replicated, unlike Vitess's writes before the commit.
// NOLINTBEGIN(cppcoreguidelines-avoid-reference-coroutine-parameters): they outlive the tasks
Task<Reply> run_two_phase_commit(Cluster& cluster, NodeId coordinator,
                                 DistributedTransaction& transaction) {
  const std::uint32_t incarnation = cluster[coordinator].incarnation();
  const Time start = cluster.simulation().now();
  const Reply begun = co_await transaction.record_state();
  if (!begun.is_success() || cluster[coordinator].incarnation() != incarnation) co_return begun;
  Reply prepared = co_await transaction.prepare_others();
  prepared = prepared.plus_latency_of(begun);
  if (prepared.is_success()) {
    const Reply committed = co_await transaction.commit_primary();
    prepared = committed.plus_latency_of(prepared);
  }
  if (cluster[coordinator].incarnation() != incarnation) {
    transaction.on_in_doubt();
    if (prepared.is_success()) transaction.on_committed();
    co_return prepared;  // the coordinator has crashed, so its client gets no answer
  }
  if (prepared.sends_no_reply()) co_return prepared;
  // The second round is an abort if a participant failed to prepare. One that misses the decision
  // does not change it.
  Reply decided = co_await transaction.send_decision_to_others();
  decided = decided.plus_latency_of(prepared);
  if (!decided.sends_no_reply()) decided.failure = prepared.failure;
  if (!decided.is_success()) co_return decided;
  transaction.on_committed();
  decided = decided.plus_latency_of(co_await transaction.record_state());
  // A step after the commit may have failed, and a failure has no latency parts.
  decided.parts.straggler += cluster.simulation().now() - start - decided.parts.sum();
  co_return decided;
}

// NOLINTEND(cppcoreguidelines-avoid-reference-coroutine-parameters)

}  // namespace shardsim
