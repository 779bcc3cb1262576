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
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

const std::string kFile = SHARDSIM_SOURCE_DIR "/tests/determinism/fingerprints.txt";

std::map<std::string, std::string> stored_fingerprints() {
  std::map<std::string, std::string> all;
  std::ifstream in{kFile};
  std::string name;
  std::string hash;
  while (in >> name >> hash) all[name] = hash;
  return all;
}

std::string fingerprint(const ConfigFile& config) {
  std::string all;
  for (std::size_t i = 0; i < config.points.size(); ++i) {
    all += run_scenario(config.scenario(i)).metrics;
  }
  return fmt::format("{:016x}", XXH64(all.data(), all.size(), 0));
}

/// Computes the fingerprints of all configs, on all cores.
std::map<std::string, std::string> fingerprints(
    const std::vector<std::pair<std::string, ConfigFile>>& configs) {
  std::vector<std::string> hashes(configs.size());
  std::atomic<std::size_t> next{0};
  const auto work = [&] {
    for (std::size_t i = next++; i < configs.size(); i = next++) {
      hashes[i] = fingerprint(configs[i].second);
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

/// The built-in scenarios of all systems. The lab and gallery configs are excluded, since they
/// simulate no time.
std::vector<std::filesystem::path> configs_of_systems() {
  std::vector<std::filesystem::path> files;
  for (const SystemKind* system : built_in().systems) {
    const std::filesystem::path folder =
        SHARDSIM_SOURCE_DIR "/configs/" + std::string{system->name};
    for (const auto& file : std::filesystem::directory_iterator{folder}) {
      files.push_back(file.path());
    }
  }
  return files;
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

/// Overrides that shorten the long configs. The others run unchanged.
const std::map<std::string, std::vector<std::string>> kShortened{
    {"a_day_with_a_failure", {"workload.arrivals.rate=100", "detail=2M"}},
    {"add_node", {"duration=10s"}},
    {"autoscaling", {"duration=60s"}},
    {"batching", {"duration=1s", "warmup=200ms"}},
    {"billion_keys", {"duration=50ms", "warmup=10ms"}},
    {"busy_devices", {"duration=2s", "warmup=500ms"}},
    {"combine_first", {"duration=2s", "warmup=500ms"}},
    {"day_of_failures", {"duration=5min", "metrics.interval=1s"}},
    {"decommission", {"duration=9s"}},
    {"hot_keys", {"duration=2500ms"}},
    {"leader_or_quorum", {"duration=8s"}},
    {"load_balancing", {"duration=10s", "warmup=2s"}},
    {"lookups_and_scans", {"duration=6s"}},
    {"newest_window", {"duration=1500ms", "warmup=500ms"}},
    {"one_large_client", {"duration=3s", "warmup=1500ms"}},
    {"production_profile", {"duration=8s"}},
    {"range_scans", {"duration=6s"}},
    {"thousand_nodes", {"duration=200ms", "warmup=50ms"}},
    {"which_key_for_events", {"duration=2s", "warmup=500ms"}},
    {"ycsb_a", {"duration=6s"}},
    {"ycsb_b", {"duration=6s"}},
    {"ycsb_c", {"duration=6s"}},
    {"ycsb_d", {"duration=6s"}},
    {"ycsb_e", {"duration=6s"}},
    {"ycsb_f", {"duration=6s"}},
    {"zone_outage", {"duration=9s"}}};

/// The fingerprints of every `step`-th built-in scenario and of the two inline configs above.
std::map<std::string, std::string> fingerprints_of_every_nth(std::size_t step) {
  std::vector<std::pair<std::string, ConfigFile>> configs;
  std::vector<std::filesystem::path> files = configs_of_systems();
  std::ranges::sort(files);
  for (std::size_t i = 0; i < files.size(); i += step) {
    const std::filesystem::path& file = files[i];
    const std::string name = file.stem().string();
    const auto shortened = kShortened.find(name);
    ConfigOverrides overrides;
    if (shortened != kShortened.end()) overrides.set = shortened->second;
    configs.emplace_back(name, load_config(file.string(), overrides, built_in()));
  }
  configs.emplace_back("troubled",
                       config_from_text(kFaultyClusterConfig, "troubled", {}, built_in()));
  configs.emplace_back("drawn",
                       config_from_text(kBoostDistributionsConfig, "drawn", {}, built_in()));
  return fingerprints(configs);
}

TEST(FingerprintSlow, ResultsOfEveryBuiltInScenarioMatchStoredHashes) {
  const std::map<std::string, std::string> found = fingerprints_of_every_nth(1);
  for (const auto& [name, set] : kShortened) EXPECT_TRUE(found.contains(name)) << name;
  if (std::getenv("SHARDSIM_WRITE_FINGERPRINTS") != nullptr) {
    std::ofstream out{kFile};
    for (const auto& [name, hash] : found) out << name << " " << hash << "\n";
    GTEST_SKIP() << "written: " << kFile;
  }
  EXPECT_EQ(found, stored_fingerprints());
}

// Sanitizer builds are slow, so they set SHARDSIM_EVERY_NTH_CONFIG to run fewer configs.
TEST(Fingerprint, OfEveryFourthScenarioMatchesStoredHash) {
  const char* const nth = std::getenv("SHARDSIM_EVERY_NTH_CONFIG");
  const std::map<std::string, std::string> found =
      fingerprints_of_every_nth(nth == nullptr ? 4 : std::stoul(nth));
  std::map<std::string, std::string> expected = stored_fingerprints();
  std::erase_if(expected, [&](const auto& e) { return !found.contains(e.first); });
  EXPECT_EQ(found, expected);
}

TEST(Fingerprint, ResultHashDiffersForAnotherSeed) {
  const auto with_seed = [](std::uint64_t seed) {
    const ConfigOverrides overrides{.set = {"duration=4500ms"}, .seed = std::to_string(seed)};
    return fingerprint(config_from_text(kFaultyClusterConfig, "troubled", overrides, built_in()));
  };
  EXPECT_NE(with_seed(1), with_seed(2));
  EXPECT_EQ(with_seed(3), with_seed(3));
}

}  // namespace
}  // namespace shardsim
