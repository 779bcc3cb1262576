#include "tests/random/swarm/audit.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>

#include "sim/cluster/cluster.h"
#include "sim/cluster/row_locks.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/workload.h"
#include "sim/engine/simulation.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/metric_sinks.h"
#include "tests/random/swarm/migration_audit.h"
#include "tests/random/swarm/ranges.h"

namespace shardsim::swarm {

namespace {

// Number of keys read back at the end; enough to reach each node many times.
constexpr std::size_t kKeysReadBack = 200;
// Above this key count, the audit does not compare each key's initial and final replicas.
constexpr double kMaxKeysForMoveCheck = 100'000;
// A run that has not drained after this much simulated time is considered stuck.
constexpr Duration kDrainTimeout = 3600s;

/// A client that retries reads with backoff. A node with a short queue may reject many attempts in
/// a row while anti-entropy keeps it busy.
class Reader {
 public:
  Reader(RunParts& run, OperationId get) : run_(run), get_(get) {}
  Simulation& simulation() { return run_.simulation; }

  struct Answer {
    bool done{};
    bool answered{};
    std::uint64_t version{};
  };
  /// Reads the record that the request `asked` accessed.
  Process read(Request asked, std::uint64_t number, Answer* answer) {
    Attempt attempt;
    attempt.request.id = RequestId{(std::uint64_t{1} << 62) | number};
    attempt.request.key = asked.key;
    attempt.request.system_payload() = asked.system_payload();
    attempt.request.value_size = Bytes{1};
    attempt.request.operation = get_;
    TimeoutList& timeout = run_.simulation.timeout_list_for(10s);
    for (; attempt.number < 30 && !answer->answered; ++attempt.number) {
      attempt.sent = run_.simulation.now();
      Join<Reply> reply{run_.simulation, 1};
      run_.system.serve(attempt, reply.branch());
      const Joined how = co_await reply.first(timeout);
      if (how == Joined::reached && reply.answers()[0].failure == Failure::none) {
        answer->answered = true;
        answer->version = reply.answers()[0].version;
      } else {
        co_await run_.simulation.delay(Duration{7ms} * (attempt.number + 1));
      }
    }
    answer->done = true;
  }
  Answer wait_for(const Request& asked, std::uint64_t number) {
    Answer answer;
    read(asked, number, &answer);
    while (!answer.done) run_.simulation.run_until(run_.simulation.now() + 10ms);
    return answer;
  }

 private:
  RunParts& run_;
  OperationId get_;
};

}  // namespace

void Audit::check_event_limit(std::uint64_t events) const {
  if (events > max_events_) throw TooManyEvents(fmt::format("more than {} events", max_events_));
}

std::size_t Audit::history_index_of(const Request& request) {
  const Key key = guarantees_.orders ? request.system_payload() : request.key;
  const auto [at, inserted] = history_index_.try_emplace(key.hash, histories_.size());
  if (inserted) {
    histories_.emplace_back().key = key;
    histories_.back().request = request;
  }
  return at->second;
}

void Audit::record_initial_replicas(const Key& key, Time since) {
  const auto [at, inserted] = initial_replicas_.try_emplace(key.hash);
  if (!inserted) return;
  at->second = {.key = key, .since = since};
  for (const HeldCopy& c : system_->copies_of({.key = key})) at->second.nodes.push_back(c.node);
}

std::uint64_t Audit::max_executions(const Attempt& last) const {
  if (!guarantees_.resends_after_crash) return last.attempts;
  const auto crashes = std::ranges::count_if(waits_->faults(), [&](const FaultSpan& fault) {
    return fault.what == NodeFault::crash && fault.begin >= last.first_sent;
  });
  return last.attempts * (1 + static_cast<std::uint64_t>(crashes));
}

void Audit::begun(RunParts run) {
  workload_ = &run.workload;
  system_ = &run.system;
  waits_ = &run.cluster.waits();
  laws_.begun(run);
  if (const RowLocks* locks = run.cluster.row_locks()) {
    run.cluster.on_liveness_change([this, locks, &cluster = run.cluster](NodeId node) {
      if (!cluster.condition(node)[NodeFault::crash] || !locks->has_writer_on(node)) return;
      report_violation("unlocked",
                       fmt::format("a row lock survived the crash of node {}", node.value));
    });
  }
  if (const auto* feed = dynamic_cast<const FeedStream*>(&run.workload))
    feed_.emplace(feed->graph(), !guarantees_.shares_reads);
  // With anti-entropy, one process per table waits for the next round, as does a planner. The
  // frames in use now may already include those of the first round, so they are no baseline.
  frames_ = guarantees_.anti_entropy
                ? guarantees_.tables() + (guarantees_.plans_periodically ? 1 : 0)
                : run.simulation.coroutine_frame_pool().blocks_in_use();
  if (run.workload.name_of({}).starts_with("video")) videos_.emplace();
  if (guarantees_.orders || guarantees_.composite_records || guarantees_.has_composite_keys ||
      std::ranges::any_of(guarantees_.salted_tables, &Guarantees::SaltedTable::has_copies) ||
      run.workload.key_count() > kMaxKeysForMoveCheck)
    return;
  for (std::uint64_t i = 0; i < static_cast<std::uint64_t>(run.workload.key_count()); ++i) {
    record_initial_replicas(run.workload.key(i).value(), kStart);
  }
}

void Audit::offered(const Request& request) {
  ++requests_;
  counts_.resize(guarantees_.operations.size());
  ++counts_[request.operation.index()].offered;
  laws_.offered(request);
  if (feed_) feed_->offered(request);
  if (!initial_replicas_.empty() && guarantees_.operations[request.operation.index()].new_key) {
    record_initial_replicas(request.key, request.intended_start);
  }
  RequestedKeys asked;
  const auto ask = [&](const Request& one) {
    const std::size_t history = history_index_of(one);
    asked.push_back({history, histories_[history].acknowledged});
  };
  if (is_multi_key(request.operation)) {
    Request one = request;
    for (std::uint32_t i = 0; i < request.rows; ++i) {
      if (i > 0) one.key = workload_->further_key(request, i);
      ask(one);
    }
  } else {
    ask(request);
  }
  const bool inserted = in_flight_.try_emplace(request.id.value, std::move(asked)).second;
  if (!inserted)
    report_violation("accounting", fmt::format("request {} was sent twice", request.id.value));
}

std::string Audit::describe_request(const Request& request, Time end) const {
  return fmt::format("{} {} of key {:016x}, which ended {} ns after the start, ",
                     guarantees_.operations[request.operation.index()].name, request.id.value,
                     guarantees_.orders ? request.system_payload().hash : request.key.hash,
                     (end - kStart).count());
}

void Audit::finished(const Attempt& last, const Reply& reply, Time end) {
  const Request& request = last.request;
  const auto at = in_flight_.find(request.id.value);
  if (at == in_flight_.end()) {
    report_violation("accounting",
                     fmt::format("request {} ended twice, or never began", request.id.value));
    return;
  }
  report_violation(laws_.finished(last, reply, end, max_executions(last)));
  if (videos_) videos_->finished(last, reply);
  const RequestedKeys asked = std::move(at->second);
  in_flight_.erase(at);
  RequestCounts& counts = counts_[request.operation.index()];
  if (feed_) {
    if (std::string error = feed_->finished(request, reply); !error.empty())
      report_violation("seen", error);
  }
  if (!reply.is_success()) {
    ++counts.failed;
    if (!is_write(request.operation)) return;
    for (const RequestedKey& key : asked)
      histories_[key.history].unknown_writes += max_executions(last);
    return;
  }
  ++counts.completed;
  if (guarantees_.composite_records || !guarantees_.salted_tables.empty()) return;
  if (guarantees_.orders) {
    // Each table has its own versions, so the audit only checks whether the order is there.
    if (is_write(request.operation)) histories_[asked.front().history].acknowledged = 1;
  } else if (is_read(request.operation)) {
    check_read(request, asked, reply, end);
  } else if (is_write(request.operation)) {
    check_write(last, asked, reply, end);
  }
}

void Audit::check_read(const Request& request, const RequestedKeys& asked, const Reply& reply,
                       Time end) {
  const std::uint64_t newest =
      std::ranges::max(asked, {}, &RequestedKey::acknowledged).acknowledged;
  if (guarantees_.quorums_overlap() && !guarantees_.shares_reads &&
      (reply.version < newest || reply.stale > Duration{0})) {
    report_violation("fresh",
                     describe_request(request, end) +
                         fmt::format("returned version {}, but {} had been acknowledged before it "
                                     "began; the store reports a staleness of {} ns",
                                     reply.version, newest, reply.stale.count()));
  }
  if (reply.version == 0) return;
  if (!is_multi_key(request.operation)) {
    histories_[asked.front().history].seen.insert(reply.version);
    return;
  }
  const auto writer = written_.find(reply.version);
  if (writer == written_.end() || writer->second == kMultiKeyWrite ||
      std::ranges::contains(asked, writer->second, &RequestedKey::history)) {
    return;
  }
  report_violation(
      "valid read",
      describe_request(request, end) +
          fmt::format("returned version {}, which was written to key {:016x}, not one of its keys",
                      reply.version, histories_[writer->second].key.hash));
}

void Audit::check_write(const Attempt& last, const RequestedKeys& asked, const Reply& reply,
                        Time end) {
  const std::uint64_t newest =
      std::ranges::max(asked, {}, &RequestedKey::acknowledged).acknowledged;
  if (reply.version <= newest) {
    report_violation("ordered",
                     describe_request(last.request, end) +
                         fmt::format("got version {}, but {} had been acknowledged before it began",
                                     reply.version, newest));
  }
  const bool several = is_multi_key(last.request.operation);
  const std::size_t writer = several ? kMultiKeyWrite : asked.front().history;
  if (!written_.emplace(reply.version, writer).second) {
    report_violation("ordered",
                     describe_request(last.request, end) +
                         fmt::format("got version {}, which another write has", reply.version));
  }
  for (const RequestedKey& key : asked) {
    KeyHistory& history = histories_[key.history];
    // A multi-key write reports only the newest of its versions to the client.
    history.unknown_writes += max_executions(last) - (several ? 0 : 1);
    const std::uint64_t at_least = guarantees_.sequential_versions || !several
                                       ? reply.version - (asked.size() - 1)
                                       : key.acknowledged + 1;
    history.acknowledged = std::max(history.acknowledged, at_least);
    if (end < guarantees_.sole_disk_loss) history.before_disk_loss = history.acknowledged;
  }
}

void Audit::ended(RunParts run, const std::string& metrics) {
  check_request_counts(metrics);
  if (std::string found = find_metric_out_of_range(metrics); !found.empty())
    report_violation("in range", found);
  report_violation(laws_.check_before_repair(run));
  restore_nodes_and_drain(run);
  check_no_leaked_processes(run);
  if (videos_) check_videos(run);
  check_reads();
  SystemReport report;
  run.system.report(report);
  check_replicas(run, report);
  check_rebalancing(run, report);
  report_violation(laws_.check_at_rest(run, report));
  // No drawn TTL is longer than the run, so cached values have expired after this.
  if (guarantees_.shares_reads) {
    run.simulation.run_until(run.simulation.now() + (run.simulation.now() - kStart));
    restore_nodes_and_drain(run);
  }
  read_back(run);
  if (feed_) read_timelines(run);
  check_no_leaked_processes(run);
}

void Audit::check_request_counts(const std::string& metrics) {
  const Numbers reported = parse_numeric_metrics(metrics);
  counts_.resize(guarantees_.operations.size());
  for (std::size_t op = 0; op < counts_.size(); ++op) {
    const RequestCounts& seen = counts_[op];
    const std::string name = fmt::format("/metrics/ops/{}", guarantees_.operations[op].name);
    const auto same = [&](std::string_view metric, std::uint64_t n) {
      const auto at = reported.find(fmt::format("{}/{}", name, metric));
      const double value = at == reported.end() ? 0 : at->second;
      if (value == static_cast<double>(n)) return;
      report_violation("accounting",
                       fmt::format("{}/{} is {}; clients saw {}", name, metric, value, n));
    };
    same("offered", seen.offered);
    same("completed", seen.completed);
    same("failed/total", seen.failed);
    same("in_flight", seen.offered - seen.completed - seen.failed);
  }
  if (!guarantees_.orders) return;
  // An order counts once regardless of retries. Some stored orders are never acknowledged.
  const RequestCounts& placed = counts_[0];
  const double counted = reported.at("/metrics/orders/placed");
  if (counted >= static_cast<double>(placed.completed) &&
      counted <= static_cast<double>(placed.offered)) {
    return;
  }
  report_violation(
      "found",
      fmt::format(
          "the result reports {} orders placed; clients sent {}, of which {} were acknowledged",
          counted, placed.offered, placed.completed));
}

void Audit::restore_nodes_and_drain(RunParts& run) {
  for (std::uint32_t i = 0; i < run.cluster.size(); ++i) {
    if (run.cluster.time_when_node_left(NodeId{i}) == kNever) run.cluster.restore(NodeId{i});
  }
  // If anti-entropy rounds outlast their interval, the cluster is idle only for gaps of up to 100
  // ms. Small steps find such a gap.
  const Time back_off_after = run.simulation.now() + 60s;
  const Time until = run.simulation.now() + kDrainTimeout;
  Duration step = 10ms;
  while (run.simulation.now() < until &&
         run.simulation.coroutine_frame_pool().blocks_in_use() != frames_) {
    run.simulation.run_until(run.simulation.now() + step);
    check_event_limit(run.simulation.executed_event_count());
    if (run.simulation.now() > back_off_after) step *= 2;
  }
}

void Audit::check_no_leaked_processes(RunParts& run) {
  if (!in_flight_.empty()) {
    report_violation("accounting", fmt::format("{} requests never ended", in_flight_.size()));
  }
  if (const RowLocks* locks = run.cluster.row_locks();
      locks != nullptr && locks->held_lock_count() > 0) {
    report_violation("unlocked",
                     fmt::format("{} row locks were never released", locks->held_lock_count()));
  }
  const std::size_t left = run.simulation.coroutine_frame_pool().blocks_in_use();
  if (left == frames_) return;
  report_violation(
      "quiet",
      fmt::format(
          "{} coroutine frames remain long after the last request; before the first there were {}",
          left, frames_));
}

void Audit::check_videos(RunParts& run) {
  bool crashed = false;
  for (std::uint32_t i = 0; i < run.cluster.size(); ++i) {
    crashed = crashed || run.cluster[NodeId{i}].incarnation() > 0;
  }
  JsonSink sink;
  run.system.describe_metrics(sink);
  const std::string error = videos_->check_converged(parse_numeric_metrics(sink.take()), crashed);
  if (!error.empty()) report_violation("caught up", error);
}

void Audit::check_reads() {
  for (std::size_t i = 0; i < histories_.size(); ++i) {
    const KeyHistory& history = histories_[i];
    std::uint64_t unknown = 0;
    for (const std::uint64_t version : history.seen) {
      const auto writer = written_.find(version);
      if (writer == written_.end() || writer->second == kMultiKeyWrite) {
        ++unknown;
      } else if (writer->second != i) {
        report_violation(
            "valid read",
            fmt::format("a read of key {:016x} gave version {}, which was written to "
                        "key {:016x}",
                        history.key.hash, version, histories_[writer->second].key.hash));
      }
    }
    if (unknown > history.unknown_writes) {
      report_violation("valid read",
                       fmt::format("reads of key {:016x} returned {} unacknowledged versions, but "
                                   "only {} writes had an unknown outcome",
                                   history.key.hash, unknown, history.unknown_writes));
    }
  }
}

void Audit::check_replicas(RunParts& run, const SystemReport& report) {
  bool lost = false;
  for (const KeyHistory& history : histories_) {
    const std::vector<HeldCopy> all = run.system.copies_of(history.request);
    for (std::uint32_t table = 0; table < guarantees_.tables(); ++table) {
      std::vector<HeldCopy> copies;
      std::ranges::copy_if(all, std::back_inserter(copies),
                           [&](const HeldCopy& c) { return c.table == table; });
      check_failure_domains(run, history.key, copies);
      if (history.acknowledged > 0) check_durability(history, copies, lost);
    }
  }
  if (lost && report.acknowledged_writes_lost == 0) {
    report_violation("durable", "acknowledged writes are lost, and the result does not say so");
  }
}

void Audit::check_durability(const KeyHistory& history, const std::vector<HeldCopy>& copies,
                             bool& lost) {
  std::size_t holding = 0;
  for (const HeldCopy& c : copies) holding += c.version >= history.acknowledged ? 1 : 0;
  const std::size_t need = guarantees_.min_durable_replicas(copies.size());
  lost = lost || holding == 0;
  // An asynchronous index may get a write only after its acknowledgment.
  if (copies.front().table == 0) {
    if (std::string found = find_unrestored_write(history.before_disk_loss, copies, guarantees_);
        !found.empty())
      report_violation("rebuilt", fmt::format("key {:016x}: {}", history.key.hash, found));
  }
  if (holding >= need) return;
  if (guarantees_.orders) {
    report_violation(
        "found", fmt::format("order {:016x} was acknowledged; in table {} {} of its {} nodes "
                             "have it, {} should",
                             history.key.hash, copies.front().table, holding, copies.size(), need));
    return;
  }
  report_violation(
      "durable", fmt::format("version {} of key {:016x} was acknowledged; {} of its {} nodes "
                             "have it or a newer one, {} should",
                             history.acknowledged, history.key.hash, holding, copies.size(), need));
}

void Audit::check_failure_domains(RunParts& run, const Key& key,
                                  const std::vector<HeldCopy>& copies) {
  const auto domain = [&](NodeId node) {
    return spread_domain_of(run.cluster.placement_member(node), guarantees_.spread);
  };
  std::set<std::uint32_t> nodes;
  std::set<std::uint32_t> domains;
  for (const HeldCopy& c : copies) {
    nodes.insert(c.node.value);
    domains.insert(domain(c.node));
    if (!guarantees_.members.contains(c.node.value)) {
      report_violation("placed", fmt::format("key {:016x} is on node {}, which is not a member",
                                             key.hash, c.node.value));
    }
  }
  std::set<std::uint32_t> all;
  for (const std::uint32_t m : guarantees_.members) all.insert(domain(NodeId{m}));
  const std::size_t need = std::min<std::size_t>(guarantees_.replicas, guarantees_.members.size());
  const std::size_t spread = std::min<std::size_t>(need, all.size());
  if (nodes.size() == need && copies.size() == need && domains.size() == spread) return;
  if (guarantees_.joins_move_nothing && nodes.size() == copies.size()) return;
  report_violation(
      "placed",
      fmt::format("key {:016x} is on {} nodes in {} failure domains; expected {} nodes in {}",
                  key.hash, nodes.size(), domains.size(), need, spread));
}

void Audit::check_rebalancing(RunParts& run, const SystemReport& report) {
  if (std::string found = find_wrong_operation_count(report, guarantees_); !found.empty())
    report_violation("moved", found);
  if (std::string found = find_exceeded_throttle(report, guarantees_); !found.empty())
    report_violation("throttled", found);
  double planned = 0;
  double rounding = 0;
  for (const RebalanceOperation& r : report.rebalances) {
    planned += static_cast<double>(r.bytes_planned.count);
    // Rounding changes each chunk by up to half a byte, and each transfer has at least one byte.
    const double tolerance = 1 + 0.5 * static_cast<double>(r.chunks) + static_cast<double>(r.flows);
    rounding += tolerance;
    const double off = static_cast<double>(r.bytes_moved.count - r.bytes_planned.count);
    if (!r.finished || std::abs(off) > tolerance) {
      report_violation(
          "moved", fmt::format("{}: {} bytes of {} arrived{}", r.cause, r.bytes_moved.count,
                               r.bytes_planned.count, r.finished ? "" : ", and it never ended"));
    }
  }
  for (std::uint32_t i = 0; i < run.cluster.size(); ++i) {
    const bool left = run.cluster.time_when_node_left(NodeId{i}) != kNever;
    if (left == guarantees_.members.contains(i)) {
      report_violation(
          "moved", fmt::format("node {} {}", i, left ? "left unexpectedly" : "should have left"));
    }
  }
  // With `on_join: stay`, new points change their nodes without a move.
  if (guarantees_.changes != 1 || report.rebalances.size() != 1 || guarantees_.replaces ||
      guarantees_.joins_move_nothing || initial_replicas_.empty())
    return;
  // After a single membership change, the replicas on new nodes show how much had to move, among
  // the records that existed when it began. The planned amount is a share of the hash space, so its
  // key count is random. Each key moves 0 to RF replicas, so the sum exceeds `max_deviation` with
  // probability 1e-9 (Hoeffding, JASA 1963).
  std::uint64_t moved_replicas = 0;
  std::uint64_t keys = 0;
  for (const auto& [hash, first] : initial_replicas_) {
    if (first.since > report.rebalances[0].start) continue;
    ++keys;
    for (const HeldCopy& c : run.system.copies_of({.key = first.key})) {
      moved_replicas += !std::ranges::contains(first.nodes, c.node) ? 1 : 0;
    }
  }
  double max_deviation =
      guarantees_.replicas * std::sqrt(static_cast<double>(keys) * std::log(2e9) / 2);
  const Bytes overhead = run.cluster.config().node.storage.record_overhead;
  auto size = static_cast<double>((run.workload.mean_value_size() + overhead).count);
  // A stated history is divided among the keys by their shares, which weight Hoeffding's bound.
  if (const WorkloadHistory history = run.workload.history(); history.size > Bytes{0}) {
    const double count = run.workload.key_count();
    double squared_shares = 0;
    for (const PopularityGroup& group : history.popularity.groups)
      squared_shares += group.keys * group.share_each * group.share_each;
    size = static_cast<double>(history.size.count) / count;
    max_deviation *= std::sqrt(std::max(squared_shares * count, 1.0));
  }
  const double bytes = static_cast<double>(moved_replicas) * size;
  if (std::abs(bytes - planned) <= max_deviation * size + rounding) return;
  report_violation("moved",
                   fmt::format("{} replicas are on new nodes, {:.0f} bytes; {:.0f} were moved",
                               moved_replicas, bytes, planned));
}

void Audit::read_back(RunParts& run) {
  const auto get = std::ranges::find(guarantees_.operations, Access::read, &Operation::access);
  Reader reader{run, OperationId{static_cast<std::uint8_t>(get - guarantees_.operations.begin())}};
  if (guarantees_.orders && !guarantees_.orders->found_by_id) return;
  const std::size_t step = histories_.size() / kKeysReadBack + 1;
  for (std::size_t i = 0; i < histories_.size(); i += step) {
    const KeyHistory& history = histories_[i];
    if (history.acknowledged == 0) continue;
    const Reader::Answer answer = reader.wait_for(history.request, i);
    if (!answer.answered) {
      report_violation("durable",
                       fmt::format("key {:016x} can't be read any more", history.key.hash));
    } else if (guarantees_.quorums_overlap() && answer.version < history.acknowledged) {
      report_violation("durable",
                       fmt::format("key {:016x} reads back version {}; {} was acknowledged",
                                   history.key.hash, answer.version, history.acknowledged));
    }
  }
  restore_nodes_and_drain(run);
}

void Audit::read_timelines(RunParts& run) {
  Reader reader{run, OperationId{1}};  // reads home timelines
  const std::vector<Request>& all = feed_->readers();
  const std::size_t step = all.size() / kKeysReadBack + 1;
  for (std::size_t i = 0; i < all.size(); i += step) {
    const Reader::Answer answer = reader.wait_for(all[i], kKeysReadBack + i);
    if (!answer.answered) {
      report_violation("durable", fmt::format("the home timeline of user {} can't be read any more",
                                              FeedStream::user_number_of(all[i])));
    } else if (std::string error = feed_->check_final_timeline(all[i], answer.version);
               !error.empty()) {
      report_violation("seen", error);
    }
  }
  restore_nodes_and_drain(run);
}

}  // namespace shardsim::swarm
