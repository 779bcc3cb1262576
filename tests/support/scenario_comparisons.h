#pragma once

// The comparisons in the built-in scenarios' expectations are checked by two tests, so that no
// scenario is simulated twice: tests/determinism checks those that it runs in full for their
// fingerprints, and tests/cli/shipped_configs_test.cpp runs the others as sweeps.
#include <gtest/gtest.h>

#include <cstddef>
#include <filesystem>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/expectations.h"
#include "sim/tools/results/run_record.h"
#include "sim/tools/results/verdicts.h"

namespace shardsim {

/// Overrides that make each cell of a design problem a run of a few hundred requests.
inline const std::vector<std::string> kSmallProblem{"nodes=6", "keys=5k", "rate=200",
                                                    "challenge.min_requests=100"};

/// Overrides that shorten the long scenarios for their fingerprints. The others run unchanged.
inline const std::map<std::string, std::vector<std::string>> kShortened{
    {"a_day_with_a_failure", {"workload.arrivals.rate=100", "detail=2M"}},
    {"add_node", {"duration=10s"}},
    {"analytics", kSmallProblem},
    {"analytics_operations", {"workload.arrivals.rate=1k/s"}},
    {"analytics_scaling", {"cluster.nodes=20"}},
    {"autoscaling", {"duration=60s"}},
    {"batching", {"duration=1s", "warmup=200ms"}},
    {"billion_keys", {"duration=50ms", "warmup=10ms"}},
    {"busy_devices", {"duration=2s", "warmup=500ms"}},
    {"combine_first", {"duration=2s", "warmup=500ms"}},
    {"day_of_failures", {"duration=5min", "metrics.interval=1s"}},
    {"decommission", {"duration=9s"}},
    {"feed", kSmallProblem},
    {"feed_operations", {"workload.arrivals.rate=200/s"}},
    {"feed_scaling", {"cluster.nodes=20", "duration=500ms"}},
    {"kv_store", kSmallProblem},
    {"kv_store_operations", {"workload.arrivals.rate=1k/s"}},
    {"kv_store_scaling", {"cluster.nodes=20", "duration=200ms"}},
    {"leader_or_quorum", {"duration=8s"}},
    {"load_balancing", {"duration=10s", "warmup=2s"}},
    {"lookups_and_scans", {"duration=6s"}},
    {"newest_window", {"duration=1500ms", "warmup=500ms"}},
    {"one_large_client", {"duration=3s", "warmup=1500ms"}},
    {"orders", kSmallProblem},
    {"orders_operations", {"workload.arrivals.rate=1k/s"}},
    {"orders_scaling", {"cluster.nodes=20", "duration=200ms"}},
    {"production_profile", {"duration=8s"}},
    {"range_scans", {"duration=6s"}},
    {"thousand_nodes", {"duration=200ms", "warmup=50ms"}},
    {"time_series", kSmallProblem},
    {"time_series_operations", {"workload.arrivals.rate=1k/s"}},
    {"time_series_scaling", {"cluster.nodes=20"}},
    {"video", kSmallProblem},
    {"video_operations", {"workload.arrivals.rate=1k/s"}},
    {"video_scaling", {"cluster.nodes=20", "duration=200ms"}},
    {"which_key_for_events", {"duration=2s", "warmup=500ms"}},
    {"ycsb_a", {"duration=6s"}},
    {"ycsb_b", {"duration=6s"}},
    {"ycsb_c", {"duration=6s"}},
    {"ycsb_d", {"duration=6s"}},
    {"ycsb_e", {"duration=6s"}},
    {"ycsb_f", {"duration=6s"}},
    {"zone_outage", {"duration=9s"}}};

/// Whether an expectation in the config file compares two sweep points.
inline bool has_comparisons(const std::string& file) {
  return read_entire_file(file).contains("\"than\"");
}

/// Whether the runs for the file's fingerprint can't decide its expectations: they are shortened,
/// or the file asks for max throughput, which a sweep measures with further runs.
inline bool needs_own_sweep(const std::string& file) {
  const std::string text = read_entire_file(file);
  return kShortened.contains(std::filesystem::path{file}.stem().string()) ||
         text.contains("max_throughput") || text.contains("max_throughput_per_s");
}

/// Checks that the config's expectations pass, that its comparisons fail if the compared designs
/// are swapped, and that its estimated event count is within a factor of two. `runs` has one record
/// for each of `config.points`.
inline void check_comparisons(const ConfigFile& config, const std::vector<RunRecord>& runs) {
  SCOPED_TRACE(config.file);
  for (const Verdict& v : check_expectations(config.expectations, runs))
    EXPECT_TRUE(v.passed) << v.text;
  std::size_t comparisons = 0;
  for (Expectation e : config.expectations) {
    if (e.than.empty()) continue;
    ++comparisons;
    std::swap(e.of, e.than);
    EXPECT_FALSE(check_expectations(std::vector{e}, runs).front().passed) << e.where;
  }
  EXPECT_GT(comparisons, 0u);

  double estimated = 0;
  double executed = 0;
  for (std::size_t i = 0; i < config.points.size(); ++i) {
    if (runs.at(i).status == RunStatus::not_run) continue;  // skipped by a scorecard
    estimated += estimate_run_cost(config.scenario(i)).events;
    executed += runs.at(i).events;
  }
  EXPECT_GT(estimated, executed / 2) << "events";
  EXPECT_LT(estimated, executed * 2) << "events";
}

}  // namespace shardsim
