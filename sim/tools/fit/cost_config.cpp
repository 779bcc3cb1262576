#include "sim/tools/fit/cost_config.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/cluster/cluster_config.h"
#include "sim/config/json_value.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/runner.h"

namespace shardsim {

std::string cost_text(double us) {
  return us < 1 ? fmt::format("{:.0f}ns", us * 1000) : readable_us(us);
}

std::string half_width_text(double half_width_us) {
  return std::isnan(half_width_us) ? "unknown" : cost_text(half_width_us);
}

namespace {

std::string confidence_interval_comment(const CostEstimate& cost) {
  return "± " + half_width_text(cost.within_us);
}

/// A line of the config's `service`, with its interval as a comment.
struct ServiceLine {
  std::string setting;
  std::string value;
  std::string note;
};

/// Adds the settings of reads or of writes. Costs that the measurements do not separate are
/// included in the per-request cost.
void add_service_time_settings(const CalibratedWork& work, const char* per_request_setting,
                               const char* per_record_setting, const char* per_kib_setting,
                               bool is_multi_key_request, const std::string& note,
                               std::vector<ServiceLine>& lines) {
  const std::string within = fmt::format("included in \"{}\"", per_request_setting);
  lines.push_back({per_request_setting,
                   work.has_cv
                       ? fmt::format(R"({{ "gamma": {{ "mean": "{}", "cv": {:.3g} }} }})",
                                     cost_text(work.request.us), work.cv)
                       : fmt::format(R"({{ "exponential": "{}" }})", cost_text(work.request.us)),
                   note.empty() ? confidence_interval_comment(work.request) : note});
  if (work.record.known || is_multi_key_request) {
    lines.push_back({per_record_setting, fmt::format("\"{}\"", cost_text(work.record.us)),
                     work.record.known ? confidence_interval_comment(work.record) : within});
  }
  lines.push_back({per_kib_setting, fmt::format("\"{}\"", cost_text(work.kib.us)),
                   work.kib.known ? confidence_interval_comment(work.kib) : within});
}

std::string format_service_time_settings(const CalibratedCosts& costs) {
  // Unmeasured reads get the service times of writes and vice versa, not database defaults.
  const bool reads = costs.reads.request.known;
  const bool writes = costs.writes.request.known;
  std::vector<ServiceLine> lines{{"coordinate", "\"0s\"", ""}};
  add_service_time_settings(reads ? costs.reads : costs.writes, "get", "multi_get", "read_kib",
                            costs.mix.multi_get > 0,
                            reads ? "" : "as \"put\": no reads were measured", lines);
  add_service_time_settings(writes ? costs.writes : costs.reads, "put", "multi_put", "write_kib",
                            costs.mix.multi_put > 0,
                            writes ? "" : "as \"get\": no writes were measured", lines);
  std::string text;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const ServiceLine& l = lines[i];
    text += fmt::format("        \"{}\": {}{}{}{}\n", l.setting, l.value,
                        i + 1 < lines.size() ? "," : "", l.note.empty() ? "" : "  // ", l.note);
  }
  return text;
}

std::string format_write_ahead_log_settings(const CalibratedLog& log) {
  if (!log.flush.known) return {};
  const std::string stalls =
      log.stall_us > 0
          ? fmt::format(R"(, "stall": "{}", "stall_every": "{}")", cost_text(log.stall_us),
                        cost_text(log.stall_us / CalibratedLog::kStalled))
          : std::string{};
  return fmt::format(
      "      // Writes wait for a log flush (group commit).\n"
      "      \"log\": {{ \"flush\": \"{}\"{} }},  // {}\n",
      cost_text(log.flush.us), stalls, confidence_interval_comment(log.flush));
}

std::string format_wakeup_and_pause_settings(const CalibratedCosts& costs) {
  std::string text;
  if (costs.wake.known) {
    text += fmt::format("      \"wake\": \"{}\",  // {}; for a request that finds a core idle\n",
                        cost_text(costs.wake.us), confidence_interval_comment(costs.wake));
  }
  if (costs.pauses.share > 0) {
    text += fmt::format(
        R"(      // Stop-the-world pauses take {} of the time and explain the tail latency.
      "pauses": {{ "every": "{}", "length": {{ "lognormal": {{ "mean": "{}", "cv": {} }} }} }},
)",
        readable_percent(costs.pauses.share), cost_text(costs.pauses.every_us()),
        cost_text(costs.pauses.length_us), CalibratedPauses::kCv);
  }
  return text;
}

std::string network_text(const CalibratedWork& usual) {
  // Latency must not decrease with distance, so a long round trip also raises `cross_region`.
  const std::string one_way = cost_text(usual.way_us / 2);
  const std::string further = usual.way_us / 2 > 0.99 * microseconds(NetworkConfig{}.cross_region)
                                  ? fmt::format(R"( "cross_region": "{}",)", one_way)
                                  : "";
  return fmt::format(
      R"(    // One-way latency, including all other non-CPU delays; ± {} for the round trip.
    "network": {{ "same_rack": "0s", "same_zone": "{}", "cross_zone": "{}",{}
      "jitter": "0s" }})",
      half_width_text(usual.way_within_us), one_way, one_way, further);
}

constexpr double kMaxKeys = 1000;  ///< limit of `multi_keys`

/// Caps the keys per request at the config's limit, and scales up the cost per record to match.
CalibratedCosts with_capped_keys_per_request(CalibratedCosts costs) {
  if (costs.mix.keys <= kMaxKeys) return costs;
  const double more = (costs.mix.keys - 1) / (kMaxKeys - 1);
  for (CostEstimate* cost : {&costs.reads.record, &costs.writes.record}) {
    cost->us *= more;
    cost->within_us *= more;
  }
  costs.mix.keys = kMaxKeys;
  return costs;
}

/// The settings of `workload`. Sets `records` to the mean records per request.
std::string workload_text(const CalibratedCosts& costs, double rate, double& records) {
  const MeasuredMix& mix = costs.mix;
  const double all = mix.get + mix.put + mix.multi_get + mix.multi_put;
  records = 1;
  std::vector<std::string> shares;
  const auto add = [&](const char* operation, double requests, double its_keys) {
    const double share = std::round(1000 * requests / all) / 1000;
    if (share > 0) shares.push_back(fmt::format("\"{}\": {:.3g}", operation, share));
    records += share * (its_keys - 1);
  };
  add("get", mix.get, 1);
  add("put", mix.put, 1);
  add("multi_get", mix.multi_get, mix.keys);
  add("multi_put", mix.multi_put, mix.keys);
  return fmt::format(R"("arrivals": {{ "rate": "{}/s" }}, "mix": {{ {} }},
    {}"value_size": "{:.0f}B"{})",
                     rate, fmt::join(shares, ", "),
                     records > 1 ? fmt::format("\"multi_keys\": {:.0f}, ", mix.keys) : "",
                     std::max(1.0, std::round(costs.record_kib * 1024)),
                     records > 1 && mix.keys_differ ? "  // multi_keys is a mean" : "");
}

}  // namespace

std::string cost_config(const CalibratedCosts& calibrated, std::uint32_t cores, double rate,
                        const std::string& name, const std::string& files) {
  const CalibratedCosts costs = with_capped_keys_per_request(calibrated);
  const bool reads = costs.mix.get + costs.mix.multi_get > 0 && costs.reads.has_cv;
  double records = 1;
  const std::string workload = workload_text(costs, rate, records);
  // Each record is an event, so runs with multi-key requests get fewer requests.
  double requests = std::clamp(2e6 / records, 20'000.0, 200'000.0);
  // A few long pauses decide the p99, so a run should contain about 2,000 pauses.
  if (costs.pauses.share > 0) {
    const double for_pauses = 2000 * costs.pauses.every_us() * 1e-6 * rate;
    requests = std::max(requests, std::min(for_pauses, 1e6 / records));
  }
  const double run_s = std::clamp(std::round(requests / rate), 2.0, 600.0);
  // Queues reach their steady state after a few hundred requests. A short warm-up lets users
  // shorten the run.
  const double warmup_ms = std::min(10 * run_s, std::ceil(2e6 / rate));
  return fmt::format(
      R"({{
  "name": {},
  "system": "kv_store",
  "duration": "{}s", "warmup": "{}ms",
  "cluster": {{
    "nodes": 1, "topology": {{ "zones": 1, "racks": 1 }},
    "node": {{
      "servers": {},
{}      // Service times, calibrated from {}
      "service": {{
{}      }}
    }},
{}
  }},
  "store": {{ "replication": {{ "replicas": 1, "read_quorum": 1, "write_quorum": 1 }} }},
  "workload": {{
    {}
  }}
}}
)",
      compact_json_text(JsonValue::of_string(name)), run_s, warmup_ms, cores,
      format_wakeup_and_pause_settings(costs) + format_write_ahead_log_settings(costs.log), files,
      format_service_time_settings(costs), network_text(reads ? costs.reads : costs.writes),
      workload);
}

SimulatedCosts simulate_costs(const CalibratedCosts& costs, std::uint32_t cores, double rate,
                              const Registries& registries, const std::string& operation) {
  // Each record is an event.
  const double keys = costs.mix.multi_get + costs.mix.multi_put > 0 ? costs.mix.keys : 1;
  const double all = std::clamp(1e6 / keys, 4'000.0, 40'000.0);
  const auto seconds = [&](double requests) { return fmt::format("{:.6f}s", requests / rate); };
  const ConfigFile config = config_from_text(
      cost_config(costs, cores, rate, "fit", ""), "fit",
      {.set = {"duration=" + seconds(1.1 * all), "warmup=" + seconds(0.1 * all),
               "clients.timeout=1h", "clients.retries=0", "cluster.node.queue=1000000",
               "workload.keys.count=1000", "workload.keys.distribution=uniform"},
       .seed = {}},
      registries);
  const MetricValues metrics = simulate(*config.first, {}).metrics;
  const auto latency = [&](const char* name) {
    return metrics["/metrics/" + operation + "/latency_us/" + name];
  };
  return {.latency = {.mean = latency("mean"),
                      .p50 = latency("p50"),
                      .p90 = latency("p90"),
                      .p99 = latency("p99"),
                      .p999 = latency("p999")},
          .busy = metrics["/metrics/hotspot/node/mean"]};
}

}  // namespace shardsim
