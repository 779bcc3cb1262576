#include "sim/tools/runs/trials.h"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/config/json_value.h"
#include "sim/engine/check.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/records/whole_file.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// The config's hash without the challenge's name, and without events that have no effect.
std::string hash_of_cell(Scenario& scenario, bool is_applicable) {
  std::string name = std::exchange(scenario.challenge.name, "cell");
  std::vector<EventConfig> events = scenario.events;
  if (!is_applicable)
    std::erase_if(scenario.events, [](const EventConfig& e) { return !e.flush_caches.empty(); });
  std::string hash = config_hash(resolved_config(scenario), scenario.content_hash());
  scenario.challenge.name = std::move(name);
  scenario.events = std::move(events);
  return hash;
}

/// The member `name` as the metrics spell it.
std::string name_member_text(const std::string& name) {
  return "\"name\": " + compact_json_text(JsonValue::of_string(name));
}

/// `challenge` is the last group of the metrics.
void rename_challenge(std::string& metrics, const std::string& from, const std::string& to) {
  const std::string old_member = name_member_text(from);
  const std::size_t at = metrics.find(old_member, metrics.rfind("\"challenge\":"));
  SHARDSIM_CHECK(at != std::string::npos, "the metrics of a cell name its challenge");
  metrics.replace(at, old_member.size(), name_member_text(to));
}

RunRecord record_of_run(const Scenario& scenario, RunResult result,
                        const std::vector<std::string>& extra_metrics) {
  MetricValues metrics{RunMetrics::with_demand(std::move(result.metrics), result.demand),
                       extra_metrics};
  metrics.drop_json();
  return {.seed = scenario.seed,
          .status = RunStatus::ok,
          .metrics = std::move(metrics),
          .requests = static_cast<double>(result.requests),
          .events = static_cast<double>(result.events),
          .wall_s = result.wall_s};
}

}  // namespace

RunRecord simulate(const Scenario& scenario, const RunOptions& options,
                   const std::vector<std::string>& extra_metrics) {
  RunOptions with_metrics = options;
  with_metrics.chance = std::ranges::any_of(extra_metrics, is_random_baseline_metric);
  with_metrics.stored = std::ranges::any_of(extra_metrics, is_storage_imbalance_metric);
  with_metrics.measures_excess_demand = std::ranges::any_of(extra_metrics, is_excess_demand_metric);
  return record_of_run(scenario, run_scenario(scenario, with_metrics), extra_metrics);
}

RunResult Trials::run_cell(Scenario& scenario, bool is_applicable, const RunOptions& options) {
  constexpr std::size_t kMaxBytes = 64 << 20;
  std::string hash = hash_of_cell(scenario, is_applicable);
  std::unique_lock lock{mutex_};
  if (const auto found = by_hash_.find(hash); found != by_hash_.end()) {
    Simulated equal = found->second;
    lock.unlock();
    rename_challenge(equal.run.metrics, equal.challenge, scenario.challenge.name);
    return std::move(equal.run);
  }
  lock.unlock();
  RunResult run = run_scenario(scenario, options);
  lock.lock();
  bytes_ += run.metrics.size();
  if (bytes_ <= kMaxBytes)
    by_hash_.try_emplace(std::move(hash), Simulated{scenario.challenge.name, run});
  return run;
}

RunResult Trials::further_trial(const std::string& hash,
                                const std::function<RunResult()>& simulate_once) {
  std::unique_lock lock{mutex_};
  further_.insert(hash);
  if (!by_hash_.contains(hash)) {
    lock.unlock();
    RunResult run = simulate_once();
    lock.lock();
    by_hash_.try_emplace(hash, Simulated{"", std::move(run)});
    has_new_further_ = true;
  }
  return by_hash_.at(hash).run;
}

RunRecord Trials::run(Scenario scenario, bool measures_overload) {
  // These runs omit costly metrics, so they never stand for a cell that has a file.
  const std::string hash = config_hash(resolved_config(scenario), scenario.content_hash()) +
                           (measures_overload ? "-ample" : "-served");
  const auto simulate_once = [&] {
    return run_scenario(
        scenario, {.chance = false, .stored = false, .measures_excess_demand = measures_overload});
  };
  return record_of_run(scenario, further_trial(hash, simulate_once), {kPeakDemand});
}

Numbers Trials::measure(Scenario scenario, const RunOptions& options,
                        const std::vector<std::string>& metrics) {
  const std::string hash = config_hash(resolved_config(scenario), scenario.content_hash()) + "-" +
                           hash_of_text(json_text(Json(metrics)));
  const auto simulate_once = [&] {
    const RunRecord run = simulate(scenario, options);
    Json values = Json::object();
    for (const std::string& metric : metrics) {
      const double value = run.metrics.find(metric).value_or(NAN);
      if (std::isfinite(value)) values[metric] = value;
    }
    return RunResult{.metrics = values.dump()};
  };
  return Json::parse(further_trial(hash, simulate_once).metrics).get<Numbers>();
}

void Trials::load(const std::filesystem::path& folder) {
  std::ifstream file{folder / kFileName};
  try {
    const Json stored = Json::parse(file);
    for (const auto& entry : stored.items()) {
      const Json& trial = entry.value();
      RunResult run{.metrics = trial.at("metrics"),
                    .events = trial.at("events"),
                    .demand = trial.at("demand")};
      if (trial.at("hash") == hash_of_text(run.metrics + run.demand))
        by_hash_.try_emplace(entry.key(), Simulated{"", std::move(run)});
    }
  } catch (const Json::exception&) {  // they are simulated again
  }
}

void Trials::save(const std::filesystem::path& folder) const {
  if (!has_new_further_) return;
  Json stored = Json::object();
  for (const std::string& hash : further_) {
    const auto found = by_hash_.find(hash);
    if (found == by_hash_.end()) continue;  // its run has failed
    const RunResult& run = found->second.run;
    stored[hash] = {{"hash", hash_of_text(run.metrics + run.demand)},
                    {"events", run.events},
                    {"metrics", run.metrics},
                    {"demand", run.demand}};
  }
  write_atomically(folder / kFileName, json_text(stored) + "\n");
}

}  // namespace shardsim
