// Goal: a request with n lookups, records or rows takes the sum of n independent service times, not
// n times one draw. Method: one node with enough cores to avoid queueing, and exponential service
// times. Latency is then gamma-distributed with shape n, with known quantiles.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <boost/math/distributions/gamma.hpp>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

struct Work {
  const char* name;
  const char* operation;
  const char* settings;  ///< members of the config
  const char* service;   ///< the only nonzero service time
  int n;                 ///< draws of that service time per request
};
class SumsOfWork : public testing::TestWithParam<Work> {};
INSTANTIATE_TEST_SUITE_P(
    Every, SumsOfWork,
    testing::Values(Work{"DevicesOfADashboard", "dashboard",
                         R"("system": "time_series", "time_series": { "partition_by": "device" })",
                         "scan", 100},
                    Work{"DevicesOfADashboardInOnePartition", "dashboard",
                         R"("system": "time_series", "time_series": { "partition_by": "window" })",
                         "scan", 100},
                    Work{"FirstWriteInAWindow", "write",
                         R"("system": "time_series",
                "time_series": { "partition_by": "device_and_window", "window": "100ms",
                                 "first_write": 50, "dashboard_devices": 1, "retention": "1min" })",
                         "put", 50},
                    Work{"ShardsOfACounter", "views",
                         R"("system": "video", "video": { "counter_shards": 30 })", "get", 30},
                    Work{"RowsOfAScan", "scan", R"("system": "kv_store")", "scan_row", 200}),
    [](const auto& i) { return i.param.name; });

TEST_P(SumsOfWork, LatencyIsSumOfIndependentServiceTimes) {
  const Work& work = GetParam();
  nlohmann::json service;
  for (const char* free :
       {"coordinate", "get", "put", "scan", "scan_row", "read_kib", "write_kib"}) {
    service[free] = "0s";
  }
  service[work.service] = {{"exponential", "100us"}};
  if (service["scan"] != "0s") service["multi_scan"] = service["scan"];
  if (service["get"] != "0s") service["multi_get"] = service["get"];
  const std::string text = fmt::format(
      R"({{ {}, "seed": 1, "duration": "21s", "warmup": "1s",
            "cluster": {{ "nodes": 1, "node": {{ "servers": 200, "service": {} }},
                          "network": {{ "same_rack": "0s", "same_zone": "0s", "cross_zone": "0s",
                                        "jitter": "0s", "bandwidth": 0 }} }},
            "store": {{ "replication": {{ "replicas": 1, "read_quorum": 1, "write_quorum": 1 }} }},
            "workload": {{ "arrivals": {{ "rate": "1k/s" }}, "value_size": "16B",
                           "keys": {{ "count": "10M", "distribution": "uniform" }},
                           {} "mix": {{ "{}": 1 }} }} }})",
      work.settings, service.dump(),
      std::string_view{work.operation} == "scan" ? R"("scan_length": { "constant": 200 },)" : "",
      work.operation);
  const auto metrics = nlohmann::json::parse(
      run_scenario(config_from_text(text, "c.json", {}, built_in()).scenario(0)).metrics);
  const nlohmann::json& latency = metrics["ops"][work.operation]["latency_us"];
  const boost::math::gamma_distribution<> law{static_cast<double>(work.n), 100.0};
  for (const auto& [name, q] : {std::pair{"p50", 0.5}, std::pair{"p99", 0.99}}) {
    // Of about 20,000 latencies, a share q is below the quantile, within 4.9 standard deviations
    // (false failure rate 1e-6). The histogram is accurate to 0.8%.
    const double off = 4.9 * std::sqrt(q * (1 - q) / 19'000);
    EXPECT_GT(latency[name].get<double>(), 0.992 * boost::math::quantile(law, q - off)) << name;
    EXPECT_LT(latency[name].get<double>(), 1.008 * boost::math::quantile(law, q + off)) << name;
  }
}

}  // namespace
}  // namespace shardsim
