// Goal: a run says so if automatic salts cannot relieve its limit.
// Method: short runs with seed 1 that write one key. The row lock is either saturated or below 10%
// utilization, so no check depends on chance.
#include <gtest/gtest.h>

#include <string>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

TEST(AutomaticSalts, WarnOfASaturatedRowLock) {
  const InFreshFolder folder{"automatic_salts"};
  write_atomically("c.json", R"({ "seed": 1, "duration": "100ms", "warmup": "20ms",
    "cluster": { "nodes": 1, "node": { "database": "postgresql", "cores": 64 } },
    "store": { "replication": { "scheme": "primary_backup", "replicas": 1 },
               "mitigations": [{ "kind": "salting", "salts": "auto" }] },
    "workload": { "arrivals": { "process": "closed_loop", "clients": 50 }, "mix": { "put": 1 },
                  "keys": { "count": 1, "distribution": "uniform" } } })");
  const auto warns = [](const char* setting) {
    const Spoken run = say({"run", "c.json", "--set", setting, "--json"});
    EXPECT_EQ(run.status, 0) << run.err;
    return run.out.contains("a row lock limits this run");
  };
  EXPECT_TRUE(warns("seed=1"));
  EXPECT_FALSE(warns("workload.keys.count=10k"));
  EXPECT_FALSE(warns("store.mitigations=[]"));
}

}  // namespace
}  // namespace shardsim
