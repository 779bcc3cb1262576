// Goal: the same config and seed give bit-identical `metrics` with every compiler, optimization
// level and processor. Method: run every built-in scenario briefly, plus one config with failures,
// rebalancing, message loss and slow nodes, and compare hashes of the results with
// fingerprints.txt. tests/run --all does this with g++, with clang, and without FMA. After a model
// change, regenerate the file:
//   SHARDSIM_WRITE_FINGERPRINTS=1 build/release/tests/determinism_test
//   --gtest_filter='Fingerprint*'
// and raise the model version as the ModelVersion test describes.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <xxhash.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"
#include "tests/support/kept_key_names.h"
#include "tests/support/paths.h"
#include "tests/support/scenario_comparisons.h"

namespace shardsim {
namespace {

const std::string kFile = source_path("tests/determinism/fingerprints.txt");

/// The fingerprints cover which keys are the hottest, as with --names.
const Registries& with_key_names() {
  static const Registries registries = [] {
    Registries all = built_in();
    all.key_names = kept_key_names();
    return all;
  }();
  return registries;
}

std::map<std::string, std::string> stored_fingerprints() {
  std::map<std::string, std::string> all;
  std::ifstream in{kFile};
  std::string name;
  std::string hash;
  while (in >> name >> hash) all[name] = hash;
  return all;
}

/// Replaces the names of the hottest partitions by their ids, since a label is no behavior.
std::string with_numbered_partitions(std::string metrics) {
  constexpr std::string_view kId = R"("id": )";
  constexpr std::string_view kName = R"("name": ")";
  const std::size_t section = metrics.find(R"("partition": {)", metrics.find(R"("hotspot": {)"));
  for (std::size_t at = metrics.find(kId, section); at < metrics.find(R"("loads_by")", section);
       at = metrics.find(kId, at)) {
    at += kId.size();
    const std::string id = metrics.substr(at, metrics.find(',', at) - at);
    const std::size_t name = metrics.find(kName, at) + kName.size();
    metrics.replace(name, metrics.find("\",\n", name) - name, "partition " + id);
  }
  return metrics;
}

/// Whether the runs for a fingerprint also serve check_comparisons().
enum class Comparisons : std::uint8_t { ignored, checked };

std::string fingerprint(const ConfigFile& config, Comparisons comparisons = Comparisons::ignored) {
  // The inline configs have no file and no expectations.
  const bool compares = comparisons == Comparisons::checked && !config.expectations.empty() &&
                        has_comparisons(config.file) && !needs_own_sweep(config.file);
  std::string all;
  std::vector<RunRecord> runs;
  for (std::size_t i = 0; i < config.points.size(); ++i) {
    const RunResult result = run_scenario(config.scenario(i));
    all += with_numbered_partitions(result.metrics);
    if (!compares) continue;
    runs.push_back({.point = config.points[i].values,
                    .seed = config.points[i].seed,
                    .status = RunStatus::ok,
                    .metrics = MetricValues{RunMetrics{result.metrics}, config.requested_metrics()},
                    .events = static_cast<double>(result.events)});
  }
  if (compares) check_comparisons(config, runs);
  return fmt::format("{:016x}", XXH64(all.data(), all.size(), 0));
}

/// Computes the fingerprints of all configs, on all cores.
std::map<std::string, std::string> fingerprints(
    const std::vector<std::pair<std::string, ConfigFile>>& configs, Comparisons comparisons) {
  std::vector<std::string> hashes(configs.size());
  std::atomic<std::size_t> next{0};
  const auto work = [&] {
    for (std::size_t i = next++; i < configs.size(); i = next++) {
      hashes[i] = fingerprint(configs[i].second, comparisons);
    }
  };
  {
    std::vector<std::jthread> workers;
    for (unsigned i = 0; i < std::thread::hardware_concurrency(); ++i) workers.emplace_back(work);
  }
  std::map<std::string, std::string> found;
  for (std::size_t i = 0; i < configs.size(); ++i) found[configs[i].first] = hashes[i];
  return found;
}

/// The built-in scenarios of all systems, without those of the lab and the gallery.
std::vector<std::filesystem::path> configs_of_systems() {
  std::vector<std::filesystem::path> files;
  for (const SystemKind* system : built_in().systems) {
    const std::filesystem::path folder = source_path("configs/") + std::string{system->name};
    for (const auto& file : std::filesystem::directory_iterator{folder}) {
      files.push_back(file.path());
    }
  }
  return files;
}

/// The first replication of the gallery's replicated lab studies, which gallery_test does not
/// rerun.
std::vector<std::pair<std::string, ConfigFile>> replicated_studies() {
  std::vector<std::pair<std::string, ConfigFile>> studies;
  for (const auto& file : std::filesystem::directory_iterator{source_path("configs/gallery")}) {
    if (file.path().extension() != ".json") continue;
    const ConfigFile config = load_config(file.path().string(), {}, with_key_names());
    if (config.first->study() == nullptr || config.replications == 1) continue;
    studies.emplace_back("gallery/" + config.name,
                         load_config(file.path().string(), {.set = {"replications=1"}, .seed = {}},
                                     with_key_names()));
  }
  return studies;
}

constexpr const char* kFaultyClusterConfig = R"({
  "name": "troubled", "duration": "6s", "warmup": "500ms",
  "cluster": { "nodes": 12, "network": { "loss": 0.001 } },
  "store": { "placement": { "strategy": "ring" }, "rebalance": { "throttle": "2MiB" } },
  "workload": { "arrivals": { "process": "poisson", "rate": "20k/s" },
                "keys": { "count": "100k", "distribution": { "zipf": 0.99 } },
                "mix": { "get": 0.6, "put": 0.3, "scan": 0.05, "read_modify_write": 0.05 },
                "value_size": { "lognormal": { "mean": "1KiB", "cv": 1.5 } } },
  "clients": { "timeout": "50ms", "retries": 2, "backoff": "5ms" },
  "events": [ { "at": "1s", "add_nodes": 1 }, { "at": "1500ms", "crash": [3], "for": "1s" },
              { "at": "3s", "slow": [5], "factor": 8, "for": "1s" }, { "at": "4s", "remove": [0] } ]
})";

/// Draws service times, sizes and think times from the distributions that Boost implements.
constexpr const char* kBoostDistributionsConfig = R"({
  "name": "drawn", "duration": "2s", "cluster": { "nodes": 6, "node": { "service": {
    "get": { "gamma": { "mean": "100us", "cv": 1.5 } },
    "put": { "weibull": { "mean": "200us", "shape": 0.7 } } } } },
  "workload": { "arrivals": { "process": "closed_loop", "clients": 100,
                              "think_time": { "gamma": { "mean": "20ms", "cv": 0.3 } } },
                "value_size": { "poisson": "1KiB" } }
})";

/// Ends when its confidence interval decides.
constexpr const char* kShortRunConfig = R"({
  "name": "short", "cluster": { "nodes": 12 }, "workload": { "arrivals": { "rate": "30k/s" } },
  "challenge": { "at": "1ms", "adapt": "3ms", "demand_threshold": 0.8 }
})";

/// The fingerprints of every `step`-th built-in scenario and of the inline configs above.
std::map<std::string, std::string> fingerprints_of_every_nth(std::size_t step,
                                                             Comparisons comparisons) {
  std::vector<std::pair<std::string, ConfigFile>> configs;
  std::vector<std::filesystem::path> files = configs_of_systems();
  std::ranges::sort(files);
  for (std::size_t i = 0; i < files.size(); i += step) {
    const std::filesystem::path& file = files[i];
    const std::string name = file.stem().string();
    const auto shortened = kShortened.find(name);
    ConfigOverrides overrides;
    if (shortened != kShortened.end()) overrides.set = shortened->second;
    configs.emplace_back(name, load_config(file.string(), overrides, with_key_names()));
  }
  configs.emplace_back("troubled",
                       config_from_text(kFaultyClusterConfig, "troubled", {}, with_key_names()));
  configs.emplace_back("drawn",
                       config_from_text(kBoostDistributionsConfig, "drawn", {}, with_key_names()));
  configs.emplace_back("short", config_from_text(kShortRunConfig, "short", {}, with_key_names()));
  return fingerprints(configs, comparisons);
}

TEST(FingerprintSlow, ResultsOfEveryBuiltInScenarioMatchStoredHashesAndExpectations) {
  std::map<std::string, std::string> found = fingerprints_of_every_nth(1, Comparisons::checked);
  found.merge(fingerprints(replicated_studies(), Comparisons::ignored));
  for (const auto& [name, set] : kShortened) EXPECT_TRUE(found.contains(name)) << name;
  if (std::getenv("SHARDSIM_WRITE_FINGERPRINTS") != nullptr) {
    std::ofstream out{kFile};
    for (const auto& [name, hash] : found) out << name << " " << hash << "\n";
    GTEST_SKIP() << "written: " << kFile;
  }
  EXPECT_EQ(found, stored_fingerprints());
}

// Every twelfth scenario runs, unless SHARDSIM_EVERY_NTH_CONFIG gives another number.
TEST(Fingerprint, OfSomeScenariosMatchesStoredHash) {
  const char* const nth = std::getenv("SHARDSIM_EVERY_NTH_CONFIG");
  const std::map<std::string, std::string> found =
      fingerprints_of_every_nth(nth == nullptr ? 12 : std::stoul(nth), Comparisons::ignored);
  std::map<std::string, std::string> expected = stored_fingerprints();
  std::erase_if(expected, [&](const auto& e) { return !found.contains(e.first); });
  EXPECT_EQ(found, expected);
}

TEST(Fingerprint, ResultHashDiffersForAnotherSeed) {
  const auto with_seed = [](std::uint64_t seed) {
    const ConfigOverrides overrides{.set = {"duration=4500ms"}, .seed = std::to_string(seed)};
    return fingerprint(
        config_from_text(kFaultyClusterConfig, "troubled", overrides, with_key_names()));
  };
  EXPECT_NE(with_seed(1), with_seed(2));
  EXPECT_EQ(with_seed(3), with_seed(3));
}

}  // namespace
}  // namespace shardsim
