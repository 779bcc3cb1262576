#include "sim/scenario/plausibility.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>

#include "sim/cluster/listed_topology.h"
#include "sim/cluster/schema_facts.h"
#include "sim/config/json_value.h"
#include "sim/config/readable.h"
#include "sim/scenario/demand_run.h"
#include "sim/scenario/load_checks.h"
#include "sim/scenario/run.h"
#include "sim/scenario/shared_pilot.h"
#include "sim/scenario/stored_space.h"

namespace shardsim {

namespace {

/// The input of every check below: the scenario and its estimated load.
struct PlausibilityInput {
  const Scenario& e;
  const Workload& workload;
  const RunEstimate& run;
  const Pilot& pilot;
  std::span<const std::string> decisive_metrics;
};

Problem make_plausibility_note(std::string setting, std::string message,
                               std::string suggestion = {}) {
  return {Problem::Kind::note, std::move(setting), std::move(message), std::move(suggestion)};
}
Problem make_plausibility_warning(std::string setting, std::string message,
                                  std::string suggestion = {}) {
  return {Problem::Kind::warning, std::move(setting), std::move(message), std::move(suggestion)};
}

// Each check below appends its findings to `found`.

void check_length_of_trace(const PlausibilityInput& input, std::vector<Problem>& problems) {
  const auto length = input.workload.length();
  if (!length) return;
  const double part = seconds(input.e.duration) / seconds(*length);
  if (part < 0.99) {
    problems.push_back(make_plausibility_warning(
        "/duration",
        fmt::format("the run replays only the first {} of its trace", readable_percent(part)),
        fmt::format("{:.0f}s replays all of it, and /workload/trace/from \"busiest\" selects its "
                    "peak period",
                    std::ceil(seconds(*length)))));
  } else if (part > 1.1) {
    problems.push_back(make_plausibility_warning(
        "/duration",
        fmt::format("the trace ends after {}, and nodes are idle from then on, "
                    "which lowers their mean utilization",
                    readable_us(seconds(*length) * 1e6)),
        "omit /duration to end the run with the trace"));
  }
}

void check_offered_load(const PlausibilityInput& input, std::vector<Problem>& problems) {
  std::ranges::move(load_warnings(input.e, input.workload, input.pilot),
                    std::back_inserter(problems));
}

/// Warns of operations that exceed the client timeout even without queueing.
void check_client_timeout(const PlausibilityInput& input, std::vector<Problem>& problems) {
  for (const std::string& slow : describe_operations_exceeding_timeout(input.e, input.pilot)) {
    problems.push_back(make_plausibility_warning("/clients/timeout", slow + ", then retry",
                                                 "raise the timeout, or do less work per request"));
  }
}

/// Too few requests for a p99 give a warning if the answer rests on it: that of all requests, or of
/// an operation with a decisive percentile. Tables mark the other percentiles, which get a note.
void check_percentile_sample_size(const PlausibilityInput& input, std::vector<Problem>& problems) {
  const double rate = input.workload.mean_rate().per_second;
  if (!(rate > 0)) return;
  // An application always has rare statements, and its plans are compared over all calls.
  const bool is_schema = input.e.system_part<SchemaFacts>().has_several_tables();
  const std::vector<double> shares =
      is_schema ? std::vector<double>{1} : input.workload.operation_shares();
  const double simulated =
      input.run.whole.events > 0 ? input.run.events / input.run.whole.events : 1;
  const double measured = rate * seconds(input.e.duration - input.e.warmup) * simulated;
  for (std::size_t op = 0; op < shares.size(); ++op) {
    const double samples = measured * shares[op];
    if (shares[op] <= 0 || samples >= 10'000) continue;
    const bool few = samples < 1000;
    const std::string tail = fmt::format("/metrics/ops/{}/latency_us/p9",
                                         escape_pointer_segment(input.e.operations()[op].name));
    const bool is_decisive =
        (measured < 1000 && &shares[op] == &*std::ranges::max_element(shares)) ||
        std::ranges::any_of(input.decisive_metrics,
                            [&](const std::string& m) { return m.starts_with(tail); });
    const double needed = std::ceil((input.e.challenge.on ? 0 : seconds(input.e.warmup)) +
                                    (few ? 1000 : 10'000) / (rate * shares[op]));
    problems.push_back((few && is_decisive ? make_plausibility_warning : make_plausibility_note)(
        input.e.challenge.on ? "/challenge/window" : "/duration",
        fmt::format("about {:.0f} measured {}: fewer than 10 lie above {}", samples,
                    is_schema ? "calls" : fmt::format("{} requests", input.e.operations()[op].name),
                    few ? "p99" : "p99.9"),
        fmt::format("run for at least {:.0f}s", needed)));
  }
}

/// Whether the run is long and spends most of its events on overloads, which cannot be sampled.
bool is_run_time_dominated_by_overload(const PlausibilityInput& input) {
  const double of_overload =
      input.run.overload.requests / input.run.whole.requests * input.run.whole.events;
  return of_overload > std::max(input.run.events, sampling_threshold(input.e)) / 2;
}

/// The note for a run that a sustained overload makes long: its cause and fixes.
Problem long_overload_note(const PlausibilityInput& input) {
  const PredictedOverload& o = input.run.overload;
  const std::string text = fmt::format(
      "from {} into the run, the rate reaches {}/s, and the most loaded "
      "node saturates at {}/s. An overload is simulated in full while its queues grow: {} in "
      "total, with {} events. The run is faster with more /cluster/nodes, a lower rate, or a "
      "shorter overload",
      readable_seconds(seconds(o.worst.from - kStart)), readable_count(o.worst.peak_per_s),
      readable_count(o.carried_per_s), readable_seconds(o.seconds),
      readable_count(o.requests / input.run.whole.requests * input.run.whole.events));
  return {Problem::Kind::long_run, "/workload/arrivals/rate", text};
}

void add_notes_on_sampling(const PlausibilityInput& input, std::vector<Problem>& problems) {
  const FullRunCost& whole = input.run.whole;
  if (!input.run.why_whole.empty()) {
    problems.push_back({Problem::Kind::long_run, "/detail",
                        fmt::format("all {} events of the run are simulated, since {}",
                                    readable_count(whole.events), input.run.why_whole),
                        "a shorter /duration or a lower request rate is faster"});
    return;
  }
  if (is_run_time_dominated_by_overload(input)) problems.push_back(long_overload_note(input));
  if (input.run.events >= whole.events || whole.events <= sampling_threshold(input.e)) return;
  const bool changing = input.e.cluster.autoscaling.on;
  problems.push_back(make_plausibility_note(
      "/detail", fmt::format("the whole run would take {} events: about {} of them are "
                             "simulated{}, in samples that are extrapolated to the whole run, so "
                             "results have a sampling error; \"all\" disables sampling",
                             readable_count(whole.events), readable_count(input.run.events),
                             changing ? ", and many more if the autoscaler often changes the "
                                        "cluster or leaves a node saturated (/cluster/autoscaling)"
                                      : "")));
}

void check_hot_key_imbalance(const PlausibilityInput& input, std::vector<Problem>& problems) {
  if (auto skew = hot_key_imbalance_note(input.e, input.workload, input.pilot))
    problems.push_back(std::move(*skew));
}

void check_memory_use(const PlausibilityInput& input, std::vector<Problem>& problems) {
  if (input.run.memory_bytes > 16e9) {
    const MemoryUse& largest = *std::ranges::max_element(input.run.memory, {}, &MemoryUse::bytes);
    problems.push_back(make_plausibility_warning(
        largest.pointer,
        fmt::format("{} need about {} of memory", largest.what, readable_bytes(largest.bytes))));
  }
}

void check_monotonic_insert_keys(const PlausibilityInput& input, std::vector<Problem>& problems) {
  if (!input.workload.new_keys_last()) return;
  problems.push_back(make_plausibility_note(
      std::string{kNewKeysSetting},
      "new keys are assumed to increase monotonically, like sequence numbers or "
      "timestamps: range partitioning sends all inserts to one node",
      "if your keys are hashed or random, use \"anywhere\" (which needs the "
      "locality \"scattered\")"));
}

void check_warmup(const PlausibilityInput& input, std::vector<Problem>& problems) {
  for (std::size_t i = 0; i < input.e.events.size(); ++i) {
    if (input.e.events[i].at >= (input.e.challenge.on ? input.e.challenge.at : input.e.warmup))
      continue;
    problems.push_back(make_plausibility_note(
        fmt::format("/events/{}/at", i),
        "the event happens during the warm-up, whose requests are not measured"));
  }
}

/// The read units per request that the most read table charges, or would without throttling.
double measure_read_units(const Scenario& scenario) {
  constexpr double kMaxRequests = 10'000;
  constexpr double kMaxEvents = 2e5;
  DemandRun run{scenario};
  run.start_mix({});
  const auto units_after = [&](double share) {
    while (run.sent() < share * kMaxRequests && run.events() < share * kMaxEvents) {
      if (!run.send_mix(1 + run.sent() / 16)) break;
    }
    return run.system_report().capacity.offered_read_units;
  };
  // The difference cancels the requests that are still on their way to a table.
  const double early_units = units_after(0.25);
  const double early_requests = run.sent();
  if (!run.has_more_requests()) return early_units / std::max(early_requests, 1.0);
  const double units = units_after(1) - early_units;
  return units / std::max(run.sent() - early_requests, 1.0);
}

/// Collects the system's warnings about its own settings.
void add_system_warnings(const PlausibilityInput& input, std::vector<Problem>& problems) {
  const bool data_moves = input.e.cluster.autoscaling.on ||
                          std::ranges::any_of(input.e.events, [](const EventConfig& c) {
                            return c.changes_membership() || (c.disk == Disk::lost && c.lasting);
                          });
  for (Problem& w : input.e.system_model().warnings(input.workload, input.e.duration, data_moves)) {
    problems.push_back(std::move(w));
  }
  // Each challenge starts with the same data.
  if (input.e.challenge.name == ChallengeConfig{}.name) {
    for (Problem& w : space_warnings(input.e)) problems.push_back(std::move(w));
  }
  if (input.pilot.demand && input.workload.closed_loop_clients() == 0) {
    input.e.system_part<RunEstimates>().correct_read_unit_warning(
        problems, input.workload, input.e.duration, [&] { return measure_read_units(input.e); });
  }
  if (input.e.has_node_failures()) {
    for (Problem& note : input.e.system_part<SystemAdvice>().notes_on_node_failures(input.workload))
      problems.push_back(std::move(note));
  }
  if (const ListedTopology* listed = input.e.system_part<InputFiles>().listed_topology()) {
    if (auto warning = listed->check_faults_use_listed_domains(input.e.cluster.topology,
                                                               input.e.events, input.e.faults)) {
      problems.push_back(*std::move(warning));
    }
  }
}

void add_file_notes(std::vector<FileRead> files, std::vector<Problem>& problems) {
  for (FileRead& f : files) {
    if (!f.warning.empty()) problems.push_back({Problem::Kind::warning, f.setting, f.warning});
    problems.push_back({Problem::Kind::file, std::move(f.setting), std::move(f.text)});
  }
}
void add_input_file_notes(const PlausibilityInput& input, std::vector<Problem>& problems) {
  add_file_notes(input.workload.files_read(), problems);
}

void check_client_count(const PlausibilityInput& input, std::vector<Problem>& problems) {
  const bool has_pilot = input.pilot.events_of_request > 0;
  if (!input.e.clients.count || !has_pilot || input.pilot.load_aware_routing) return;
  problems.push_back(make_plausibility_warning(
      "/clients/count", "it has no effect, since clients do not select replicas by load",
      "choose a load-aware /store/replication/replica_choice, such as \"c3\""));
}

/// All plausibility checks, in the order in which their warnings are printed.
constexpr std::array kChecks{add_input_file_notes,
                             check_length_of_trace,
                             check_offered_load,
                             check_client_timeout,
                             check_percentile_sample_size,
                             add_notes_on_sampling,
                             check_hot_key_imbalance,
                             add_system_warnings,
                             check_memory_use,
                             check_monotonic_insert_keys,
                             check_warmup,
                             check_client_count};

}  // namespace

std::vector<std::string> describe_operations_exceeding_timeout(const Scenario& scenario,
                                                               const Pilot& pilot) {
  std::vector<std::string> all;
  std::vector<double> times_s;
  for (std::size_t op = 0; op < pilot.too_late.size(); ++op) {
    if (pilot.too_late[op] <= Pilot::kMaxTimeoutShare) continue;
    if (times_s.empty()) times_s = unloaded_mean_latencies_s(scenario);
    const double takes_us = 1e6 * times_s[op];
    const double timeout_us = microseconds(scenario.clients.timeout);
    all.push_back(fmt::format("{} takes {} even without queueing, and clients time out after {}",
                              scenario.operations()[op].name,
                              takes_us > timeout_us ? "about " + readable_us(takes_us) : "longer",
                              readable_us(timeout_us)));
  }
  return all;
}

std::vector<Problem> scenario_warnings(const Scenario& scenario) {
  RunEstimate run;
  return scenario_warnings(scenario, run);
}

std::vector<Problem> scenario_warnings(const Scenario& scenario, RunEstimate& run, PilotGoal goal,
                                       std::span<const std::string> decisive_metrics) {
  return warnings_with_shared_pilot(scenario, run, goal, decisive_metrics, {});
}

std::vector<Problem> warnings_with_shared_pilot(const Scenario& scenario, RunEstimate& run,
                                                PilotGoal goal,
                                                std::span<const std::string> decisive_metrics,
                                                const Pilot& shared) {
  std::vector<Problem> findings;
  if (scenario.study() != nullptr) {
    add_file_notes(scenario.study()->files_read(), findings);
    return findings;
  }
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  run = estimate_with_shared_pilot(scenario, *workload, goal, shared);
  for (const auto& check : kChecks) {
    const bool needs_load = check == check_offered_load || check == check_hot_key_imbalance ||
                            check == check_client_timeout;
    if (!needs_load || goal != PilotGoal::estimate_cost)
      check({scenario, *workload, run, run.pilot, decisive_metrics}, findings);
  }
  return findings;
}

}  // namespace shardsim
