// Goal: a trace records what happened to its requests, and opens in Perfetto. Method: traced
// requests are compared with the run's metrics, and the file is read as a trace viewer reads it:
// events in time order, with each end event closing the innermost open slice.
#include "sim/scenario/request_trace.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>
#include <set>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/shell_quoting.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

/// A base config with five busy nodes; each test adds its own settings.
constexpr const char* kBusy = R"({
  "name": "busy", "duration": "2s", "cluster": { "nodes": 5 },
  "store": { "replication": { "replicas": 3, "read_quorum": 2, "write_quorum": 2 } },
  "workload": { "arrivals": { "rate": "20k/s" }, "keys": { "count": 1000 },
                "mix": { "get": 0.9, "put": 0.1 } }
})";

Scenario scenario(const std::vector<std::string>& set) {
  return config_from_text(kBusy, "busy", ConfigOverrides{.set = set, .seed = {}}, built_in())
      .scenario(0);
}

RequestTrace traced(const Scenario& e, std::size_t slowest = 20, std::size_t drawn = 20) {
  NotableRequests notable{{.slowest = slowest, .drawn = drawn}, kStart + e.warmup, e.seed};
  run_scenario(e, {.observer = &notable});
  return trace_requests(e, notable);
}

Duration time_on(const TracedRequest& r, LatencySegment::On what) {
  Duration sum{};
  for (const LatencySegment& s : latency_segments(r)) {
    if (s.on == what) sum += s.end - s.begin;
  }
  return sum;
}

// With RF 1 a request has a single path, for which the store computes its own latency breakdown.
TEST(RequestTrace, TracedNetworkQueueAndServiceTimesEqualTheRequestsLatencyBreakdown) {
  const RequestTrace trace = traced(
      scenario({R"(store.replication={"replicas": 1, "read_quorum": 1, "write_quorum": 1})"}));
  ASSERT_GT(trace.requests.size(), 35u);
  Duration queued{};
  for (const TracedRequest& r : trace.requests) {
    const LatencyParts& parts = r.of.parts;
    EXPECT_EQ(time_on(r, LatencySegment::On::network), parts.network);
    EXPECT_EQ(time_on(r, LatencySegment::On::queue), parts.queue);
    EXPECT_EQ(time_on(r, LatencySegment::On::service), parts.service);
    EXPECT_EQ(time_on(r, LatencySegment::On::other), Duration{0});
    queued += parts.queue;
  }
  EXPECT_GT(queued, Duration{0}) << "some waited";
}

TEST(RequestTrace, SegmentsCoverRequestLatencyWithoutGapsDespiteRetriesAndFaults) {
  const std::vector<std::vector<std::string>> stores{
      {},
      {"store.replication.scheme=primary_backup"},
      {"clients.hedge.after=1ms", "clients.timeout=20ms", "clients.retries=2",
       "cluster.network.loss=0.01"},
      {R"(events=[{"at": "1s", "crash": [2]}])"}};
  for (const std::vector<std::string>& set : stores) {
    SCOPED_TRACE(set.empty() ? "plain" : set[0]);
    for (const TracedRequest& r : traced(scenario(set)).requests) {
      Time now = r.of.request.intended_start;
      for (const LatencySegment& s : latency_segments(r)) {
        EXPECT_EQ(s.begin, now);
        EXPECT_GT(s.end, s.begin);
        now = s.end;
      }
      EXPECT_EQ(now, r.of.end);
    }
  }
}

// A write goes to three replicas, and the coordinator may be a fourth node. The load is low enough
// that no replica write is still queued when the run ends.
TEST(RequestTrace, TraceOfAWriteHasAJobOnEachReplica) {
  const RequestTrace trace =
      traced(scenario({"workload.mix={\"put\": 1}", "workload.arrivals.rate=5k/s"}));
  for (const TracedRequest& r : trace.requests) {
    std::set<std::uint32_t> served;
    for (const Span& s : r.spans) {
      if (s.kind == Span::Kind::job) served.insert(s.at.value);
    }
    EXPECT_GE(served.size(), 3u);
    EXPECT_LE(served.size(), 4u);
  }
}

/// Parses a trace file as trace viewers do, and fails on anything that a viewer would drop.
struct Viewer {
  explicit Viewer(const Json& trace) {
    std::vector<Json> events(trace.at("traceEvents").begin(), trace.at("traceEvents").end());
    std::ranges::stable_sort(events, {}, [](const Json& e) { return e.value("ts", -1.0); });
    for (const Json& e : events) take(e);
    for (const auto& [track, slices] : open) EXPECT_TRUE(slices.empty()) << "never ends";
    for (const auto& [id, ends] : arrows) EXPECT_EQ(ends, 2) << "arrow " << id;
  }

  void take(const Json& e) {
    const std::string phase = e.at("ph");
    if (phase == "M") {
      names.insert(e.at("args").at("name").get<std::string>());
    } else if (phase == "C") {
      ++counters;
    } else {
      std::vector<std::string>& slices = open[{e.at("pid"), e.at("tid")}];
      if (phase == "B") {
        slices.push_back(e.at("name"));
        ++count[slices.back()];
      } else {
        ASSERT_FALSE(slices.empty()) << e;
        if (phase == "E") slices.pop_back();
        if (phase == "s" || phase == "f") {
          EXPECT_EQ(arrows[e.at("id")]++, phase == "s" ? 0 : 1) << e;
        }
      }
    }
  }

  std::map<std::pair<int, int>, std::vector<std::string>> open;
  std::map<int, int> arrows;
  std::map<std::string, int> count;  ///< of slices, by name
  std::set<std::string> names;       ///< of processes and tracks
  int counters{};
};

TEST(TraceOut, TraceFileHasViewerFormatAndDoesNotChangeTheResult) {
  const InFreshFolder folder{"trace_out"};
  std::ofstream{"c.json"} << kBusy;
  const auto run = [](std::vector<std::string> more) {
    more.insert(more.begin(), {"run", "c.json", "--set", "workload.arrivals.rate=10k/s"});
    return say(std::move(more));
  };
  ASSERT_EQ(run({"--out", "plain.json"}).status, 0);
  const Spoken said = run({"--out", "traced.json", "--trace-out", "t.json"});
  ASSERT_EQ(said.status, 0) << said.err;
  EXPECT_NE(said.out.find("Trace: t.json (the 10 slowest requests and"), std::string::npos)
      << said.out;
  const Json plain = Json::parse(read_entire_file("plain.json"));
  EXPECT_EQ(plain.at("metrics"), Json::parse(read_entire_file("traced.json")).at("metrics"));

  const Json trace = Json::parse(read_entire_file("t.json"));
  const Viewer viewer{trace};
  EXPECT_GT(viewer.arrows.size(), 50u);
  EXPECT_GT(viewer.counters, 50);
  EXPECT_TRUE(viewer.names.contains("slowest requests"));
  EXPECT_TRUE(viewer.names.contains("node 4 in region0/zone1/rack1"));
  EXPECT_GT(viewer.count.at("queue"), 0);
  EXPECT_GT(viewer.count.at("service"), 30);
  // The slowest request in the trace is the slowest request of the run.
  double slowest = 0;
  for (const Json& e : trace.at("traceEvents")) {
    if (e.contains("args") && e["args"].contains("latency_us")) {
      slowest = std::max(slowest, e["args"]["latency_us"].get<double>());
    }
  }
  const auto max = plain.at("/metrics/requests/latency_us/max"_json_pointer).get<double>();
  EXPECT_NEAR(slowest, max, 1e-5 * max);  // metrics have six digits
}

TEST(TraceOut, RequestTracingRejectsLabConfigsSweepsAndUnwritablePaths) {
  const InFreshFolder folder{"trace_out_wrong"};
  std::ofstream{"study.json"} << R"({ "system": "lab" })";
  std::ofstream{"sweep.json"}
      << R"({ "duration": "1s", "sweep": { "grid": { "/cluster/nodes": [3, 4] } } })";
  EXPECT_EQ(say({"run", "study.json", "--live"}).err,
            "shardsim: error: --live: study.json is a study, which has no nodes or requests\n");
  EXPECT_EQ(say({"run", "sweep.json", "--trace-out", "t.json"}).err,
            "shardsim: error: --trace-out t.json: needs a single run, but sweep.json has 2 "
            "points; to choose the first, add --set " +
                quote_for_shell("/cluster/nodes=3") + "\n");
  EXPECT_EQ(
      say({"run", "sweep.json", "--set", "/cluster/nodes=3", "--trace-out", "sweep.json/t.json"})
          .status,
      1);
  EXPECT_FALSE(std::filesystem::exists("results")) << "nothing runs after a usage error";
}

}  // namespace
}  // namespace shardsim
