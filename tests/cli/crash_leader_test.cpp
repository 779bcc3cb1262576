// Goal: an event crashes the node that leads the most popular key at that time. Method: a workload
// of one key, whose writes fail only while its leader is down. Seed 1; no check is statistical.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

constexpr const char* kOneKeyWithLeaderCrash = R"({ "seed": 1, "duration": "8s", "warmup": "0s",
    "cluster": { "nodes": 9, "failure_detection": "1s" },
    "store": { "replication": { "scheme": "primary_backup" } },
    "clients": { "retries": 0, "timeout": "50ms" },
    "workload": { "arrivals": { "rate": 200 }, "keys": { "count": 1 }, "mix": { "put": 1 } },
    "events": [{ "at": "1s", "crash_leader": true }, { "at": "5s", "crash_leader": true, "for": "2s" }] })";

TEST(CrashLeader, SecondEventCrashesTheNewLeader) {
  const InFreshFolder folder{"crash_leader"};
  write_atomically("c.json", kOneKeyWithLeaderCrash);
  const Spoken run = say({"run", "c.json", "--json"});
  ASSERT_EQ(run.status, 0) << run.err;
  const auto metrics = nlohmann::json::parse(run.out).at("metrics");
  EXPECT_EQ(metrics.at("/faults/crash/begun"_json_pointer), 2);
  // Each crash fails the writes of at least the detection time, 1 s of the 8 s.
  EXPECT_GT(metrics.at("/requests/error_fraction"_json_pointer).get<double>(), 1.5 / 8);
}

TEST(CrashLeader, IsAnErrorUnderLeaderlessReplication) {
  const InFreshFolder folder{"crash_no_leader"};
  write_atomically("c.json", R"({ "events": [{ "at": "1s", "crash_leader": true }] })");
  const Spoken check = say({"check", "c.json"});
  EXPECT_EQ(check.status, 2);
  EXPECT_NE(check.err.find("/events/0/crash_leader: leaderless replication has no leader"),
            std::string::npos)
      << check.err;
}

}  // namespace
}  // namespace shardsim
