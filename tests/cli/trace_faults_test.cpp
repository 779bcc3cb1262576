// Goal: a trace shows the faults of a run and the reason for each retry. Method: a run in which
// one node of three crashes for a while.
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

TEST(TraceFaults, TraceShowsFaultIntervalsAndRetryReasons) {
  const InFreshFolder folder{"trace_faults"};
  std::ofstream{"c.json"} << R"({
    "duration": "2s", "cluster": { "nodes": 3 },
    "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "clients": { "timeout": "100ms", "retries": 5, "backoff": "50ms" },
    "workload": { "arrivals": { "rate": "500/s" }, "keys": { "count": 100 } },
    "events": [{ "at": "1s", "crash": [1], "for": "300ms" },
               { "at": "1500ms", "loss": 0.01, "for": "100ms" }] })";
  const Spoken said = say({"run", "c.json", "--trace-out", "t.json"});
  ASSERT_EQ(said.status, 0) << said.err;
  const auto trace = nlohmann::json::parse(read_entire_file("t.json"));
  int retries = 0;
  double crash_at = 0;
  double crash_until = 0;
  bool loss = false;
  for (const auto& e : trace.at("traceEvents")) {
    const std::string name = e.value("name", "");
    if (name == "retry: timeout") ++retries;
    if (name == "messages get lost") loss = true;
    if (name == "crash: node 1") {
      crash_at = e.at("ts");
      // No other trace event is on this track before this one ends.
      for (const auto& other : trace.at("traceEvents")) {
        if (crash_until == 0 && other.value("ph", "") == "E" && other.at("pid") == e.at("pid")) {
          crash_until = other.at("ts");
        }
      }
    }
  }
  EXPECT_GE(retries, 10) << "the slowest ones met the crash";
  EXPECT_TRUE(loss);
  EXPECT_NEAR(crash_at, 1'000'000, 1);
  EXPECT_NEAR(crash_until, 1'300'000, 1);
}

}  // namespace
}  // namespace shardsim
