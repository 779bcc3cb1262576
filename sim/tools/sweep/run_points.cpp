#include "sim/tools/sweep/run_points.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "sim/config/whole_file.h"
#include "sim/engine/threads.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/search/load_probe.h"
#include "sim/tools/sweep/sweep_files.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// The scenario of the run that a thread is at. The runs of a point differ only in their seed, so
/// the thread reads a point once for all of them. Threads share no scenario, because a system or a
/// workload may keep in it what it has read from files.
class RunScenario {
 public:
  explicit RunScenario(const ConfigFile& config) : config_(config) {}
  Scenario& of(std::size_t run) {
    const std::size_t point = run / config_.replications;
    if (!scenario_ || point != point_) scenario_ = config_.scenario(run);
    point_ = point;
    scenario_->seed = config_.points[run].seed;
    return *scenario_;
  }

 private:
  const ConfigFile& config_;
  std::size_t point_{};
  std::optional<Scenario> scenario_;
};

/// Under how many seeds a run must say how much load its point carries. Only a comparison needs
/// that. One run of each point is enough, unless the answer rests on it.
std::uint32_t carried_seeds(const ConfigFile& config, std::size_t i, const SweepOptions& options) {
  if (config.points.size() <= config.replications) return 0;
  if (config.points[i].replication == 0) return config.recommends() ? options.carried_seeds : 1;
  const std::vector<std::string> named = config.named_metrics();
  return std::ranges::find(named, kCarried) == named.end() ? 0 : 1;
}

/// How much load a point carries under each of `seeds` seeds: see find_carried(). `run` has the
/// metrics of its own run. Empty if that run alone is enough, or if the point has no rate.
std::vector<double> carried_elsewhere(const ConfigFile& config, std::size_t i, std::uint32_t seeds,
                                      const Numbers& run) {
  const auto own = run.find(kCarried);
  if (own == run.end() || seeds == 0) return {};  // a study has no load
  if (!std::isnan(own->second) && seeds == 1) return {};
  try {
    const LoadDial dial{config, i};
    std::vector<double> carried{std::isnan(own->second) ? find_carried(dial, run) : own->second};
    while (carried.size() < seeds && !std::isnan(carried.front())) {
      carried.push_back(
          carried_under(dial, static_cast<std::uint32_t>(carried.size()), carried.front()));
    }
    return carried;
  } catch (const UsageError&) {  // the clients wait for each answer, so there is no rate to change
    return {};
  } catch (const RunError&) {  // the point's own result stays
    return {};
  }
}

/// What a sweep keeps of a run. `carried` is what its result says of the load that it carries.
PointOutcome outcome_of(const ConfigFile& config, std::size_t i, const RunMetrics& metrics,
                        std::vector<double> carried, const SweepOptions& options) {
  const std::vector<std::string> named = config.named_metrics();
  Numbers numbers = metrics.numbers(named);
  // An earlier sweep may have measured the load under fewer seeds.
  if (const std::uint32_t seeds = carried_seeds(config, i, options); carried.size() < seeds) {
    carried = carried_elsewhere(config, i, seeds, numbers);
  }
  if (!carried.empty()) numbers[kCarried] = carried.front();
  // If a metric's name is wrong, judge() suggests a similar one from the first run. So that one
  // keeps all metrics.
  return {.file = result_name(config, i),
          .error = {},
          .ran = true,
          .numbers = i == 0 ? std::move(numbers) : kept_numbers(numbers, named),
          .carried = std::move(carried)};
}

/// Reads the result that an earlier sweep has left for a point. Nullopt if the file is incomplete
/// or was edited.
std::optional<PointOutcome> earlier_outcome(const ConfigFile& config, std::size_t i,
                                            const SweepOptions& options) {
  try {
    const std::string text = read_whole(options.folder / result_name(config, i));
    Json all = Json::parse(text);
    const RunMetrics metrics{std::string{member_text(text, "metrics").value()},
                             std::move(all.at("metrics"))};
    if (all.at("metrics_hash") != hash_of_text(metrics.text())) return {};
    std::vector<double> carried;
    for (const Json& c : all.value("carried_per_s", Json::array())) {
      carried.push_back(number_of_json(c).value_or(std::nan("")));
    }
    PointOutcome outcome = outcome_of(config, i, metrics, std::move(carried), options);
    outcome.config_hash = all.at("config_hash").get<std::string>();
    outcome.requests = all.at("run").value("requests", 0.0);
    outcome.wall_s = all.at("run").value("wall_s", 0.0);
    outcome.earlier = true;
    return outcome;
  } catch (const std::exception&) {
    return {};
  }
}

/// Simulates a run, and writes its result file and its tables. An error is returned, not thrown.
PointOutcome run_and_write(const ConfigFile& config, std::size_t i, RunScenario& scenario,
                           const std::function<void(const RunProgress&)>& progress,
                           const SweepOptions& options, const WriteResult& write) {
  PointOutcome outcome{.file = result_name(config, i), .error = {}};
  try {
    Result result = run_point(
        scenario.of(i), {.progress = progress, .tables = !options.csv.empty(), .timed = false});
    outcome = outcome_of(config, i, result.metrics, {}, options);
    outcome.config_hash = result.config_hash;
    outcome.wall_s = result.wall_s;
    outcome.requests = static_cast<double>(result.requests);
    result.config_folder = config.folder_from(options.folder);
    result.carried_per_s = outcome.carried;
    write(outcome.file, result_text(result));
    write_tables(options.csv / point_name(config, i), result.tables);
  } catch (const UsageError& e) {
    outcome.error = e.what();
    outcome.usage = !outcome.ran;
  } catch (const std::bad_alloc&) {
    outcome.error = "this needs more memory than there is";
  } catch (const std::exception& e) {
    outcome.error = e.what();
  }
  return outcome;
}

}  // namespace

Numbers kept_numbers(const Numbers& all, const std::vector<std::string>& also) {
  Numbers kept;
  const auto keep = [&](const std::string& name) {
    const auto found = all.find(name);
    if (found != all.end()) kept.insert(*found);
  };
  for (const std::string& name : main_metrics(all)) {
    keep(name);
    // main_metrics() will look at the numbers again, and needs to know how many requests an
    // operation had. recommend() says how many partitions it touches.
    if (!name.starts_with("/metrics/ops/")) continue;
    const std::string operation = name.substr(0, name.find('/', 13));
    keep(operation + "/offered");
    keep(operation + "/partitions_touched");
  }
  for (const std::string& name : also) keep(name);
  return kept;
}

std::string result_name(const ConfigFile& config, std::size_t point) {
  return point_name(config, point) + ".json";
}

std::vector<bool> results_there(const ConfigFile& config, const std::vector<std::size_t>& which,
                                const SweepOptions& options) {
  std::vector<bool> found(config.points.size());
  // An earlier result does not contain the run's tables. If tables are wanted, the point must run
  // again.
  if (options.fresh || !options.csv.empty()) return found;
  RunScenario scenarios{config};
  for (const std::size_t i : which) {
    const std::string hash = result_config_hash(options.folder / result_name(config, i));
    if (hash.empty()) continue;
    Scenario& scenario = scenarios.of(i);
    found[i] = hash == config_hash(resolved_config(scenario), scenario.content_hash());
  }
  return found;
}

void run_points(const ConfigFile& config, const std::vector<std::size_t>& which, std::size_t before,
                const std::vector<bool>& found, const SweepOptions& options,
                const WriteResult& write, Meter& meter, std::vector<PointOutcome>& outcomes) {
  const auto finish = [&](std::size_t nth, PointOutcome outcome) {
    outcome.replaced = found[which[nth]] && !outcome.earlier;
    // Some runs of a point could tell what it carries and others not, so only one of them says it.
    const bool compared = config.points.size() > config.replications;
    if (compared && carried_seeds(config, which[nth], options) == 0) {
      outcome.numbers.erase(kCarried);
    }
    meter.finished(before + nth, !outcome.error.empty());
    outcomes[which[nth]] = std::move(outcome);
  };
  std::atomic<std::size_t> next{0};
  // Returns the next point to run. For points that already have a result, it reads that result and
  // goes on.
  const auto take = [&]() -> std::optional<std::size_t> {
    for (std::size_t nth = next++; nth < which.size(); nth = next++) {
      std::optional<PointOutcome> earlier;
      if (found[which[nth]]) earlier = earlier_outcome(config, which[nth], options);
      if (!earlier && !options.merge) return nth;
      finish(nth, earlier ? std::move(*earlier)
                          : PointOutcome{.file = result_name(config, which[nth]),
                                         .error = "there is no whole result of this point"});
    }
    return {};
  };
  on_threads(std::min(which.size(), useful_threads(options.jobs)), [&](std::size_t) {
    RunScenario scenario{config};
    while (const auto nth = take()) {
      const std::size_t i = which[*nth];
      const auto progress = [&](const RunProgress& p) {
        if (i == 0 && options.first_run) options.first_run(p);
        meter.update(before + *nth, p.part(), static_cast<double>(p.requests));
      };
      finish(*nth, run_and_write(config, i, scenario, progress, options, write));
    }
  });
}

}  // namespace shardsim
