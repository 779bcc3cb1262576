// Tests the mistakes of users who know the field but not shardsim: settings at the wrong path or
// from other systems, values in the notation of other tools, and JSON with the syntax of other
// languages. Each error message leads to the right config.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>

#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/metrics/metrics_json.h"
#include "tests/cli/bad_config.h"

namespace shardsim {
namespace {

class Newcomers : public testing::TestWithParam<BadConfig> {};

TEST_P(Newcomers, CommonBeginnerMistakesGetAnErrorThatSuggestsTheFix) {
  expect_answered_in_full(GetParam());
}

// clang-format off
const BadConfig kNewcomers[] = {
    {"misplaced nodes", R"x({"nodes": 20})x",
     {R"x(c.json:1: /nodes: there is no such setting; did you mean "/cluster/nodes"?)x"}},
    {"misplaced replicas", R"x({"cluster": {"replicas": 3}})x",
     {R"x(c.json:1: /cluster/replicas: there is no such setting; did you mean "/store/replication/replicas"?)x"}},
    {"misplaced zipf", R"x({"workload": {"keys": {"zipf": 0.9}}})x",
     {R"x(c.json:1: /workload/keys/zipf: there is no such setting; did you mean "/workload/keys/distribution/zipf"?)x"}},
    {"misplaced rate", R"x({"workload": {"rate": "10k/s"}})x",
     {R"x(c.json:1: /workload/rate: there is no such setting; did you mean "/workload/arrivals/rate"?)x"}},
    {"misplaced zones", R"x({"cluster": {"zones": 5}})x",
     {R"x(c.json:1: /cluster/zones: there is no such setting; did you mean "/cluster/topology/zones"?)x"}},
    {"misplaced timeout", R"x({"timeout": "5ms"})x",
     {R"x(c.json:1: /timeout: there is no such setting; did you mean "/clients/timeout"?)x"}},
    {"misplaced study", R"x({"system": "lab", "study": "salting"})x",
     {R"x(c.json:1: /study: there is no such setting; did you mean "/lab/study"?)x"}},
    {"a latency of the whole network", R"x({"cluster": {"network": {"latency": "1ms"}}})x",
     {R"x(c.json:1: /cluster/network/latency: there is no such setting; there are same_rack, same_zone, cross_zone, cross_region, jitter, bandwidth, loss)x"}},
    {"reads and writes in the mix", R"x({"workload": {"mix": {"read": 0.9, "write": 0.1}}})x",
     {R"x(c.json:1: /workload/mix/read: there is no "read"; one of "get", "put", "insert", "scan", "read_modify_write", "multi_get", "multi_put"; did you mean "get"?)x",
      R"x(c.json:1: /workload/mix/write: there is no "write"; one of "get", "put", "insert", "scan", "read_modify_write", "multi_get", "multi_put"; did you mean "put"?)x"}},
    {"keys that are a number", R"x({"workload": {"keys": 1000000}})x",
     {R"x(c.json:1: /workload/keys: 1000000 is not an object { … }; did you mean { "count": 1000000 }?)x"}},
    {"keys that are a count with a unit", R"x({"workload": {"keys": "200k"}})x",
     {R"x(c.json:1: /workload/keys: "200k" is not an object { … }; did you mean { "count": "200k" }?)x"}},
    {"node that is a number", R"x({"cluster": {"node": 20}})x",
     {R"x(c.json:1: /cluster/node: 20 is not an object { … }; did you mean "nodes"?)x"}},
    {"replication that is a number", R"x({"store": {"replication": 3}})x",
     {R"x(c.json:1: /store/replication: 3 is not an object { … }; did you mean { "replicas": 3 }?)x"}},
    {"replication that is a scheme", R"x({"store": {"replication": "raft"}})x",
     {R"x(c.json:1: /store/replication: "raft" is not an object { … }; did you mean { "scheme": "raft" }?)x"}},
    {"arrivals that are a rate", R"x({"workload": {"arrivals": 1000}})x",
     {R"x(c.json:1: /workload/arrivals: 1000 is not an object { "process": …, … }; did you mean { "rate": 1000 }?)x"}},
    {"arrivals that are a rate with a unit", R"x({"workload": {"arrivals": "5k/s"}})x",
     {R"x(c.json:1: /workload/arrivals: "5k/s" is not an object { "process": …, … }; did you mean { "rate": "5k/s" }?)x"}},
    {"workload that is a preset", R"x({"workload": "ycsb_a"})x",
     {R"x(c.json:1: /workload: "ycsb_a" is not an object { … }; did you mean { "preset": "ycsb_a" }?)x"}},
    {"trace that is a file", R"x({"workload": {"trace": "trace.csv"}})x",
     {R"x(c.json:1: /workload/trace: "trace.csv" is not an object { … }; did you mean { "file": "trace.csv" }?)x"}},
    {"mix that is a word", R"x({"workload": {"mix": "get"}})x",
     {R"x(c.json:1: /workload/mix: "get" is not an object { … })x"}},
    {"hedge that is true", R"x({"clients": {"hedge": true}})x",
     {R"x(c.json:1: /clients/hedge: true is not an object { … }; did you mean {}?)x"}},
    {"strategy as a key", R"x({"store": {"placement": {"ring": {"virtual_nodes": 10}}}})x",
     {R"x(c.json:1: /store/placement/ring: there is no such setting; did you mean { "strategy": "ring" }?)x"}},
    {"strategy by its other name", R"x({"store": {"placement": "consistent hashing"}})x",
     {R"x(c.json:1: /store/placement/strategy: there is no "consistent hashing"; one of "modulo", "ring", "ketama", "jump", "rendezvous", "multi_probe", "maglev", "anchor", "dx", "memento", "bounded_load", "straw2", "slots", "range", "directory", "kafka"; did you mean "ring"?)x"}},
    {"distribution by its other name", R"x({"workload": {"keys": {"distribution": {"zipfian": {"theta": 1}}}}})x",
     {R"x(c.json:1: /workload/keys/distribution: there is no "zipfian"; one of "zipf", "ycsb_scrambled", "uniform", "hotspot", "latest", "lognormal", "measured"; did you mean "zipf"?)x"}},
    {"virtual nodes by their other name", R"x({"store": {"placement": {"vnodes": 10}}})x",
     {R"x(c.json:1: /store/placement/vnodes: there is no such setting; did you mean "virtual_nodes"?)x"}},
    {"part of a name", R"x({"store": {"replication": {"quorum": 2}}})x",
     {R"x(c.json:1: /store/replication/quorum: there is no such setting; did you mean "read_quorum"?)x"}},
    {"list of one without brackets", R"x({"accept": "/duration"})x",
     {R"x(c.json:1: /accept: "/duration" is not a list; did you mean ["/duration"]?)x"}},
    {"true in quotes", R"x({"store": {"replication": {"hinted_handoff": "true"}}})x",
     {R"x(c.json:1: /store/replication/hinted_handoff: "true" is not true or false; remove the quotes)x"}},
    {"an event by other words", R"x({"events": [{"time": "5s", "kill": [3]}]})x",
     {R"x(c.json:1: /events/0/at: an event does one thing, this one does nothing; one of add_nodes, remove, remove_random, crash, crash_fullest, crash_leader, restart, outage, pause, slow, cut_off, partition, loss, restore, resize, crash_caches or flush_caches)x",
      R"x(c.json:1: /events/0/time: there is no such setting; did you mean "at"?)x",
      R"x(c.json:1: /events/0/kill: there is no such setting; did you mean "crash"?)x"}},
    {"an unknown profile of many", R"x({"workload": {"profile": "twitter/cluster99"}})x",
     {R"x(c.json:1: /workload/profile: there is no "twitter/cluster99"; shardsim explain /workload/profile has all 56 names; did you mean "twitter/cluster9"?)x"}},
    {"sweep without a grid", R"x({"sweep": {"/cluster/nodes": [10, 20]}})x",
     {R"x(c.json:1: /sweep: there is no "/cluster/nodes"; one of grid, zip, list, also, names, baseline, columns; did you mean { "grid": { "/cluster/nodes": [10, 20] } }?)x"}},
    {"sweep by a last name", R"x({"sweep": {"grid": {"strategy": ["ring", "jump"]}}})x",
     {R"x(c.json:1: /sweep: there is no setting /strategy; did you mean "/store/placement/strategy"?)x"}},
    {"metric by its last name", R"x({"expect": [{"metric": "stale_fraction", "at_least": 0.99}]})x",
     {R"x(c.json:1: /expect/0/metric: there is no metric /metrics/stale_fraction; see shardsim list metrics; did you mean "/metrics/replication/stale_fraction"?)x"}},
    {"metric that leaves out a step", R"x({"expect": [{"metric": "ops.put.completed.p99", "at_most": "20ms"}]})x",
     {R"x(c.json:1: /expect/0/metric: there is no metric /metrics/ops/put/completed/p99; see shardsim list metrics; did you mean "/metrics/ops/put/latency_us/completed/p99"?)x"}},
    {"bound of a text", R"x({"expect": [{"metric": "rebalance.operations.0.cause", "equals": 1}]})x",
     {R"x(c.json:1: /expect/0/metric: /metrics/rebalance/operations/0/cause is not a number)x"}},
    {"bound in another unit", R"x({"expect": [{"metric": "ops.get.latency_us.p99", "at_most": "20MB"}]})x",
     {R"x(c.json:1: /expect/0/at_most: "20MB" is not a duration such as "200us", "5ms", "60s", "2min" or "1h"; the metric's unit is us)x"}},
    {"bound of a list", R"x({"expect": [{"metric": "rebalance.sent_bytes", "at_most": [1]}]})x",
     {R"x(c.json:1: /expect/0/at_most: [1] is not a size such as 1024, "4KiB" or "1GiB"; the metric's unit is bytes)x"}},
    {"single quotes", R"x({
  "seed": 1,
  'name': 'a'
})x",
     {R"x(c.json:3: not JSON: strings need double quotes, not single quotes
    'name': 'a'
    ^)x"}},
    {"a key without quotes", R"x({
  "seed": 1,
  name: "a"
})x",
     {R"x(c.json:3: not JSON: keys need double quotes: "name"
    name: "a"
    ^)x"}},
    {"a comment with a hash", R"x({
  "seed": 1, # the first
  "name": "a"
})x",
     {R"x(c.json:2: not JSON: a comment begins with // or /*, not with #
    "seed": 1, # the first
               ^)x"}},
    {"a comment with a hash on its own line", R"x({
  # the first
  "seed": 1
})x",
     {R"x(c.json:2: not JSON: a comment begins with // or /*, not with #
    # the first
    ^)x"}},
    {"curly quotes", R"x({
  “seed”: 1
})x",
     {R"x(c.json:2: not JSON: strings need straight double quotes, not “
    “seed”: 1
    ^)x"}},
    {"a semicolon", R"x({
  "seed": 1;
  "name": "a"
})x",
     {R"x(c.json:2: not JSON: values are separated by commas, not by semicolons
    "seed": 1;
             ^)x"}},
    {"a unit without quotes", R"x({
  "duration": 60s
})x",
     {R"x(c.json:2: not JSON: a value with a unit needs double quotes: "60s"
    "duration": 60s
                ^)x"}},
    {"a line without comma and quotes", R"x({
  "seed": 1
  name: "a"
})x",
     {R"x(c.json:3: not JSON: a comma is missing before this, and keys need double quotes
    name: "a"
    ^)x"}},
};
// clang-format on

INSTANTIATE_TEST_SUITE_P(, Newcomers, testing::ValuesIn(kNewcomers), &name_of_config);

// Every "did you mean" hint for a synonym must be a name that `explain` knows.
TEST(OtherNames, SynonymHintsSuggestOnlyNamesThatExist) {
  for (const NameSynonym& name : name_synonyms()) {
    const Spoken s = say({"explain", std::string{name.ours}});
    EXPECT_EQ(s.status, 0) << name.ours;
    EXPECT_FALSE(s.out.starts_with(fmt::format("{} (search results)", name.ours))) << name.ours;
  }
}

TEST(Traces, RunEndsWithTheTraceIfNoDurationIsSet) {
  const InFreshFolder folder{"short_trace"};
  std::ofstream{"t.csv"} << "t,k\n0,a\n1,b\n2,a\n";  // the last row covers one more second
  const auto duration = [](const std::string& settings, const std::string& trace) {
    const std::string text = fmt::format(
        R"({{{} "workload": {{"trace": {{"file": "t.csv", "columns": {{"time": "t", "key": "k"}} {}}}}}}})",
        settings, trace);
    return config_from_text(text, "c.json", {}, built_in()).scenario(0).duration;
  };
  using namespace std::chrono_literals;
  EXPECT_EQ(duration("", ""), 3100ms);
  EXPECT_EQ(duration("", R"(, "speed": 2)"), 1600ms);
  EXPECT_EQ(duration("", R"(, "speed": 0.01)"), 60s);
  EXPECT_EQ(duration("", R"(, "loop": true)"), 60s);
  EXPECT_EQ(duration(R"("duration": "5s",)", ""), 5s);
  EXPECT_EQ(duration(R"("warmup": "10s",)", ""), 60s);
}

TEST(Bounds, MetricBoundsAreParsedInTheUnitOfTheMetric) {
  const auto bound = [](const char* metric, const char* written) {
    const std::string text =
        fmt::format(R"({{"expect": [{{"metric": "{}", "at_most": {}}}]}})", metric, written);
    return config_from_text(text, "c.json", {}, built_in()).expectations.front().at_most;
  };
  EXPECT_EQ(bound("ops.get.latency_us.p99", R"("20ms")"), 20'000);
  EXPECT_EQ(bound("ops.get.latency_us.p99", "20000"), 20'000);
  EXPECT_EQ(bound("ops.get.throughput_per_s", R"("12k/s")"), 12'000);
  EXPECT_EQ(bound("ops.get.throughput_per_s", R"("600/min")"), 10);
  EXPECT_EQ(bound("rebalance.sent_bytes", R"("4KiB")"), 4096);
  EXPECT_EQ(bound("ops.get.failed.total", R"("10k")"), 10'000);
}

}  // namespace
}  // namespace shardsim
