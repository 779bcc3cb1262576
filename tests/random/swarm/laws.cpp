// The laws have these exemptions:
// - Partition loads are checked exactly only in kv_store without retries, caches or hot keys, and
//   otherwise by bounds.
// - After failures, read units have no upper bound.
// - Stored copies of hot keys are counted only in kv_store.
// - Restored bytes are not checked in runs with other migrations, nor a planner's progress in runs
//   with disk losses.
#include "tests/random/swarm/laws.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

#include "models/store/service.h"

namespace shardsim::swarm {

namespace {

// A drawn throttle moves all data in a few times the run's duration, which is a minute at most.
constexpr Duration kRoundTimeout = 3600s;

std::string find_wrong_latency_parts(const Attempt& last, const Reply& reply, Time end) {
  const LatencyParts p = LatencyParts::from_attempt(last, reply);
  const std::array ns{p.client_wait.count(), p.retry.count(),   p.network.count(),
                      p.queue.count(),       p.service.count(), p.straggler.count(),
                      p.lock.count()};
  const std::int64_t latency = (end - last.request.intended_start).count();
  if (std::ranges::min(ns) >= 0 &&
      std::accumulate(ns.begin(), ns.end(), std::int64_t{0}) == latency)
    return {};
  return fmt::format(
      "request {} took {} ns, but its client wait, retry, network, queue, service, straggler and "
      "lock times are {}",
      last.request.id.value, latency, fmt::join(ns, ", "));
}

SystemReport report_without_storage(const System& system) {
  SystemReport report{.wants_storage = false};
  system.report(report);
  return report;
}

std::string find_stalled_round(RunParts run) {
  const auto is_open_round = [](const RebalanceOperation& o) {
    return !o.finished && !o.cause.contains("node");
  };
  const std::vector<RebalanceOperation> operations = report_without_storage(run.system).rebalances;
  const auto round = std::ranges::find_if(operations, is_open_round);
  if (round == operations.end()) return {};
  const auto index = static_cast<std::size_t>(round - operations.begin());
  for (Duration step = 10ms; step < kRoundTimeout; step *= 2) {
    run.simulation.run_until(run.simulation.now() + step);
    if (report_without_storage(run.system).rebalances[index].finished) return {};
  }
  return fmt::format("the round for {} at {} s waits forever for a node that is marked down",
                     round->cause, seconds(round->start - kStart));
}

Violation violation_of(std::string_view law, std::string found) {
  if (found.empty()) return {};
  return {std::string{law}, std::move(found)};
}

}  // namespace

void Laws::begun(RunParts run) {
  store_ = dynamic_cast<const Service*>(&run.system);
  workload_ = &run.workload;
  simulation_ = &run.simulation;
  if (store_ != nullptr) storage_.begun(*store_, run);
}

void Laws::offered(const Request& request) {
  if (store_ != nullptr) storage_.offered(*store_, *workload_, request, simulation_->now());
}

Violation Laws::finished(const Attempt& last, const Reply& reply, Time end,
                         std::uint64_t max_executions) {
  accesses_.finished(last, reply, max_executions);
  if (!reply.is_success()) return {};
  return violation_of("latency parts", find_wrong_latency_parts(last, reply, end));
}

Violation Laws::check_before_repair(RunParts run) const {
  // After a disk loss, a move between two live nodes may need a third one that is down.
  if (!guarantees_.plans_periodically || !guarantees_.disk_losses.empty() ||
      run.cluster.all_nodes_reachable())
    return {};
  return violation_of("progress", find_stalled_round(run));
}

std::string Laws::find_lost_write(const SystemReport& report) const {
  const bool is_durable = guarantees_.min_durable_replicas(guarantees_.members.size()) > 0;
  if (report.acknowledged_writes_lost == 0 || !(guarantees_.is_fault_free || is_durable)) return {};
  return fmt::format("{} acknowledged writes are lost, {}", report.acknowledged_writes_lost,
                     guarantees_.is_fault_free ? "without a fault" : "though a replica survived");
}

Violation Laws::check_at_rest(RunParts run, const SystemReport& report) const {
  Violation first = violation_of("lossless", find_lost_write(report));
  if (store_ == nullptr) return first;
  const auto check = [&](std::string_view law, std::string found) {
    if (Violation v = violation_of(law, std::move(found)); !first.broken()) first = std::move(v);
  };
  check("loaded", accesses_.find_wrong_load(*store_, report));
  check("charged", accesses_.find_wrong_charge(*store_, report));
  check("stored", storage_.find_wrong_size(*store_, run, report));
  check("share moved", storage_.find_wrong_share(*store_, run.cluster, report));
  check("restored", storage_.find_wrong_rebuild(*store_, report));
  return first;
}

}  // namespace shardsim::swarm
