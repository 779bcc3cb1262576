#include "sim/tools/fit/fit_costs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "sim/cluster/cluster_config.h"
#include "sim/config/config_writer.h"
#include "sim/config/readable.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/fit/calibration_warnings.h"
#include "sim/tools/fit/fit_problem.h"
#include "sim/tools/fit/measured_system.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/shell_quoting.h"
#include "sim/tools/runs/own_files.h"
#include "sim/tools/runs/trials.h"

namespace shardsim {

namespace {

std::string confidence_interval_comment(const CostEstimate& cost) {
  return "± " + half_width_text(cost.within_us);
}

JsonValue cost_setting(double us) { return json_string(cost_text(us)); }

/// The mean of a distribution must be above 0.
JsonValue mean_cost_setting(double us) { return cost_setting(std::max(us, 0.001)); }

/// A scanned row took 0.4% to 9% of a get on Redis and PostgreSQL, depending on its size.
constexpr double kAssumedRowsPerGet = 50;

JsonValue further_seek_setting(const CalibratedCosts& costs, double first_seek_us) {
  if (const CostEstimate& own = costs.further_seek; own.known)
    return with_comment(cost_setting(own.us), confidence_interval_comment(own));
  if (costs.rows_include_seeks) return with_comment(cost_setting(0), "included in scan_row");
  if (costs.reads.record.known)
    return with_comment(cost_setting(costs.reads.record.us), "as multi_get");
  return with_comment(cost_setting(first_seek_us), "as scan: no batched reads were measured");
}

void append_scan_service_times(const CalibratedCosts& costs, JsonMembers& service) {
  const CalibratedWork& reads = costs.reads.request.known ? costs.reads : costs.writes;
  const auto comment = [&](const CostEstimate& cost) {
    return cost.known ? confidence_interval_comment(cost)
                      : "derived from get: no scans were measured";
  };
  const double seek_us = costs.scan.known ? costs.scan.us : reads.request.us;
  const double row_us = costs.scan.known ? costs.scan_row.us : seek_us / kAssumedRowsPerGet;
  service.emplace_back("scan",
                       with_comment(json_object({{"exponential", mean_cost_setting(seek_us)}}),
                                    comment(costs.scan)));
  service.emplace_back("multi_scan", further_seek_setting(costs, seek_us));
  service.emplace_back("scan_row", with_comment(cost_setting(row_us), comment(costs.scan_row)));
}

/// The config's `service`, with the confidence intervals as comments. Costs that the measurements
/// do not separate are included in the per-request cost.
JsonValue calibrated_service_times(const CalibratedCosts& costs) {
  JsonMembers service{{"coordinate", json_string("0s")}};
  for (const bool reads : {true, false}) {
    const std::string request = reads ? "get" : "put";
    const auto add = [&](const std::string& setting, const CostEstimate& cost) {
      service.emplace_back(setting, with_comment(cost_setting(cost.us),
                                                 cost.known ? confidence_interval_comment(cost)
                                                            : "included in " + request));
    };
    // Unmeasured reads get the service times of writes and vice versa, not database defaults.
    const bool measured = (reads ? costs.reads : costs.writes).request.known;
    const CalibratedWork& work = reads == measured ? costs.reads : costs.writes;
    const JsonValue mean = mean_cost_setting(work.request.us);
    const JsonValue gamma =
        json_object({{"mean", mean}, {"cv", json_number(round_significant(work.cv, 3))}});
    const JsonValue distribution =
        json_object({{work.has_cv ? "gamma" : "exponential", work.has_cv ? gamma : mean}});
    service.emplace_back(
        request, with_comment(distribution, measured ? confidence_interval_comment(work.request)
                                            : reads  ? "as put: no reads were measured"
                                                     : "as get: no writes were measured"));
    if (work.record.known || (reads ? costs.mix.multi_get : costs.mix.multi_put) > 0)
      add("multi_" + request, work.record);
    // Scans are charged `read_kib` too, but their measured costs already include their bytes.
    const bool only_scans_read = reads && !measured && costs.scan.known;
    add(reads ? "read_kib" : "write_kib", only_scans_read ? CostEstimate{} : work.kib);
  }
  append_scan_service_times(costs, service);
  return json_object(std::move(service));
}

JsonValue calibrated_node(const CalibratedCosts& costs, std::uint32_t cores,
                          const std::string& measurement_files) {
  JsonMembers node{{"servers", json_number(cores)}};
  const auto add = [&](const char* setting, JsonValue value, std::string comment) {
    node.emplace_back(setting, with_comment(std::move(value), std::move(comment)));
  };
  if (costs.wake.known) {
    add("wake", cost_setting(costs.wake.us),
        confidence_interval_comment(costs.wake) + "; for a request that finds a core idle");
  }
  if (costs.pauses.share > 0) {
    const JsonValue length = json_object({{"mean", cost_setting(costs.pauses.length_us)},
                                          {"cv", json_number(CalibratedPauses::kCv)}});
    add("pauses",
        json_object({{"every", cost_setting(costs.pauses.every_us())},
                     {"length", json_object({{"lognormal", length}})}}),
        fmt::format("Stop-the-world pauses take {} of the time and explain the tail latency.",
                    readable_percent(costs.pauses.share)));
  }
  if (const CalibratedLog& log = costs.log; log.flush.known) {
    JsonMembers timings{{"flush", cost_setting(log.flush.us)}};
    if (log.stall_us > 0) {
      timings.emplace_back("stall", cost_setting(log.stall_us));
      timings.emplace_back("stall_every", cost_setting(log.stall_us / CalibratedLog::kStalled));
    }
    add("log", json_object(std::move(timings)),
        "Writes wait for a log flush (group commit); " + confidence_interval_comment(log.flush));
  }
  add("service", calibrated_service_times(costs),
      "Service times, calibrated from " + measurement_files);
  return json_object(std::move(node));
}

/// What a system's design problem gets. `costs` must be in `unit`; see costs_in_unit().
JsonMembers calibrated_problem_settings(const CalibratedCosts& costs, const RecordUnit& unit,
                                        std::uint32_t cores, const std::string& measurement_files) {
  JsonValue node = calibrated_node(costs, cores, measurement_files);
  if (unit.size_in_value.count > 0) {
    set_value(node, "/service/multi_put",
              with_comment(cost_setting(0), fmt::format("{}s cost write_kib", unit.name)));
  }
  if (unit.is_appended) set_value(node, "/service/append", *value_at(node, "/service/put"));
  JsonValue settings = json_object({{"cluster", json_object({{"node", node}})}});
  const JsonValue* further = value_at(node, "/service/multi_put");
  if (further != nullptr && !unit.further_write_setting.empty())
    set_value(settings, unit.further_write_setting, *further);
  return std::move(settings.members);
}

JsonValue calibrated_network(const CalibratedWork& usual) {
  // Latency must not decrease with distance, so a long round trip also raises `cross_region`.
  const JsonValue one_way = cost_setting(usual.way_us / 2);
  const bool is_long = usual.way_us / 2 > 0.99 * microseconds(NetworkConfig{}.cross_region);
  return with_comment(
      json_object({{"same_rack", json_string("0s")},
                   {"same_zone", one_way},
                   {"cross_zone", one_way},
                   {"cross_region", is_long ? one_way : JsonValue{}},
                   {"jitter", json_string("0s")}}),
      fmt::format("One-way latency, including all other non-CPU delays; ± {} for the round trip.",
                  half_width_text(usual.way_within_us)));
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
JsonValue calibrated_workload(const CalibratedCosts& costs, double rate, double& records) {
  const MeasuredMix& mix = costs.mix;
  const double all = mix.get + mix.put + mix.multi_get + mix.multi_put;
  records = 1;
  JsonMembers shares;
  const auto add = [&](const char* operation, double requests, double its_keys) {
    const double share = std::round(1000 * requests / all) / 1000;
    if (share > 0) shares.emplace_back(operation, json_number(share));
    records += share * (its_keys - 1);
  };
  add("get", mix.get, 1);
  add("put", mix.put, 1);
  add("multi_get", mix.multi_get, mix.keys);
  add("multi_put", mix.multi_put, mix.keys);
  const JsonValue keys =
      with_comment(json_number(std::nearbyint(mix.keys)), mix.keys_differ ? "a mean" : "");
  const double bytes = std::max(1.0, std::round(costs.record_kib * 1024));
  return json_object({{"arrivals", json_object({{"rate", json_string(fmt::format("{}/s", rate))}})},
                      {"mix", json_object(std::move(shares))},
                      {"multi_keys", records > 1 ? keys : JsonValue{}},
                      {"value_size", json_string(fmt::format("{:.0f}B", bytes))}});
}

DataTable calibrated_costs_table(const CalibratedCosts& costs, const RecordUnit& unit) {
  DataTable table{{{"cost"}, {"mean", Align::right}, {"±", Align::right}, {"setting"}}};
  const auto add = [&](const std::string& what, const CostEstimate& cost,
                       const std::string& setting) {
    if (!cost.known) return;
    table.rows.push_back({what, cost_text(cost.us), half_width_text(cost.within_us), setting});
  };
  add("read request", costs.reads.request, "get");
  add(fmt::format("per further {} read", unit.name), costs.reads.record, "multi_get");
  add("per KiB read", costs.reads.kib, "read_kib");
  add("seek of a scan", costs.scan, "scan");
  add("per further seek", costs.further_seek, "multi_scan");
  add("per row scanned", costs.scan_row, "scan_row");
  const std::string further{unit.further_write_setting};
  add("write request", costs.writes.request, unit.is_appended ? "put, append" : "put");
  add(fmt::format("per further {} written", unit.name), costs.writes.record,
      further.empty() ? "multi_put" : further.substr(further.rfind('/') + 1));
  const std::int64_t size = unit.size_in_value.count;
  add(size > 0 ? fmt::format("per KiB written ({} {}s)", 1024 / size, unit.name)
               : "per KiB written",
      costs.writes.kib, "write_kib");
  add("waking an idle core", costs.wake, "wake");
  add("log flush", costs.log.flush, "log");
  if (costs.pauses.share > 0) {
    table.rows.push_back({"pause, about every " + cost_text(costs.pauses.every_us()),
                          cost_text(costs.pauses.length_us), "", "pauses"});
  }
  const CalibratedWork& work = costs.reads.has_cv ? costs.reads : costs.writes;
  add("round trip", {work.way_us, work.way_within_us, work.has_cv}, "network");
  if (costs.background >= 0.01) {
    table.rows.push_back(
        {"background CPU, of one core", format_percent(costs.background), "", "left out"});
  }
  return table;
}

/// "1.20ms (+4%)": a measurement, and the relative error of its prediction.
std::string format_with_prediction_error(double measured, double predicted,
                                         std::string (*format)(double)) {
  if (std::isnan(measured)) return "";
  if (std::isnan(predicted)) return format(measured);
  if (std::isinf(predicted)) return format(measured) + " (overload)";
  return fmt::format("{} ({:+.0f}%)", format(measured), 100 * (predicted / measured - 1));
}

DataTable holdout_error_table(const CalibratedCosts& costs) {
  DataTable table{{{"operation"}}};
  for (const char* title : {"ops/s", "CPU", "p50", "p99"})
    table.columns.push_back({title, Align::right});
  for (const HoldoutCheck& h : costs.held_out) {
    table.rows.push_back(
        {h.operation.empty() ? "all" : h.operation, readable_count(h.rate),
         std::isnan(h.busy)
             ? format_percent(h.busy_predicted)
             : format_with_prediction_error(h.busy, h.busy_predicted, &format_percent),
         format_with_prediction_error(h.p50_us, h.p50_predicted_us, &readable_us),
         format_with_prediction_error(h.p99_us, h.p99_predicted_us, &readable_us)});
  }
  return table;
}

std::string describe_calibration_inputs(const CalibratedCosts& costs, std::uint32_t cores) {
  if (costs.by_latency) {
    return fmt::format(
        "the rise of latency with load in {} measurements; the server's CPU time would be more "
        "accurate",
        costs.spans);
  }
  return fmt::format(
      "CPU time in {} of {} measurements, at {} to {} utilization of {}. Requests cost more on an "
      "idle server, and latency is unpredictable near saturation",
      costs.spans, costs.all, format_percent(costs.least_busy), format_percent(costs.most_busy),
      format_counted_noun(cores, "core"));
}

}  // namespace

std::string cost_text(double service_time_us) {
  return service_time_us < 1 ? fmt::format("{:.0f}ns", service_time_us * 1000)
                             : readable_us(service_time_us);
}

std::string half_width_text(double half_width_us) {
  return std::isnan(half_width_us) ? "unknown" : cost_text(half_width_us);
}

std::string one_node_config(const CalibratedCosts& calibrated, std::uint32_t cores, double rate,
                            const std::string& config_name, const std::string& measurement_files) {
  const CalibratedCosts costs = with_capped_keys_per_request(calibrated);
  const bool reads = costs.mix.get + costs.mix.multi_get > 0 && costs.reads.has_cv;
  double records = 1;
  const JsonValue workload = calibrated_workload(costs, rate, records);
  // Each record is an event, so runs with multi-key requests get fewer requests.
  double requests = std::clamp(2e6 / records, 20'000.0, 200'000.0);
  // Rare stop-the-world pauses dominate p99, so a stable estimate needs about 2,000 of them.
  if (costs.pauses.share > 0) {
    const double for_pauses = 2000 * costs.pauses.every_us() * 1e-6 * rate;
    requests = std::max(requests, std::min(for_pauses, 1e6 / records));
  }
  const double run_s = std::clamp(std::round(requests / rate), 2.0, 600.0);
  // Queues reach their steady state after a few hundred requests. A short warm-up lets users
  // shorten the run.
  const double warmup_ms = std::min(10 * run_s, std::ceil(2e6 / rate));
  const JsonValue one = json_number(1);
  const JsonValue replication =
      json_object({{"replicas", one}, {"read_quorum", one}, {"write_quorum", one}});
  return format_config(json_object(
      {{"name", json_string(config_name)},
       {"system", json_string("kv_store")},
       {"duration", json_string(fmt::format("{}s", run_s))},
       {"warmup", json_string(fmt::format("{}ms", warmup_ms))},
       {"cluster",
        json_object({{"nodes", one},
                     {"topology", json_object({{"zones", one}, {"racks", one}})},
                     {"node", calibrated_node(costs, cores, measurement_files)},
                     {"network", calibrated_network(reads ? costs.reads : costs.writes)}})},
       {"store", json_object({{"replication", replication}})},
       {"workload", workload}}));
}

SimulatedCosts simulate_node_latency(const CalibratedCosts& costs, std::uint32_t cores, double rate,
                                     const Registries& registries, const std::string& operation) {
  // Each record is an event.
  const double keys = costs.mix.multi_get + costs.mix.multi_put > 0 ? costs.mix.keys : 1;
  const double all = std::clamp(1e6 / keys, 4'000.0, 40'000.0);
  const auto seconds = [&](double requests) { return fmt::format("{:.6f}s", requests / rate); };
  const ConfigFile config = config_from_text(
      one_node_config(costs, cores, rate, "fit", ""), "fit",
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
          .busy = metrics["/metrics/hotspot/served/mean"]};
}

Document write_calibrated_config(const CostChoices& choices, const Registries& registries) {
  const std::string files = join_with_commas(choices.measured.files);
  MeasurementNotes notes;
  const MeasuredSystem system =
      measured_system(choices.system, fitted_problem_path(choices.config), registries);
  MeasuredFiles measured = choices.measured;
  measured.operations = system.operations;
  std::vector<MeasuredSpan> spans = read_measurements(measured, notes);
  count_as_operations_of(system, measured.writes, spans, notes);
  const CalibratedCosts costs = calibrate_costs(spans, choices.cores, files, registries);
  const CalibratedCosts own_costs = costs_in_unit(system.unit, costs);
  const double digits = costs.rate < 1000 ? 1000 : 1;
  const std::string text = one_node_config(
      costs, choices.cores,
      choices.rate ? choices.rate->per_second : std::round(costs.rate * digits) / digits,
      std::filesystem::path{choices.config}.stem().string(), files);
  const ConfigFile config = config_from_text(text, choices.config, {}, registries);
  write_output(choices.config, Output::fitted_config, text, choices.outputs);

  Document doc;
  doc.title(files);
  for (const auto& [label, value] : notes.values) doc.value(label, value);
  doc.blank_line().text("Calibrated from " + describe_calibration_inputs(costs, choices.cores) +
                        ".");
  doc.blank_line().table(calibrated_costs_table(own_costs, system.unit)).blank_line();
  if (!costs.scan.known) {
    doc.text(fmt::format(
                 "No scans were measured, so their costs are derived: a seek costs one get, and so "
                 "do {} rows. "
                 "Lists decide between most designs; measure an operation \"scan\" at two lengths.",
                 kAssumedRowsPerGet))
        .blank_line();
  }
  for (const std::string& warning : notes.warnings) doc.warning(warning).blank_line();
  doc.text(costs.held_out.empty()
               ? "Holdout check: needs measurements at one more load"
               : "Holdout check: the highest load as measured (error of its prediction "
                 "from the lower loads)");
  if (!costs.held_out.empty()) doc.table(holdout_error_table(costs));
  doc.blank_line();
  for (const std::string& warning : calibration_warnings(costs, system))
    doc.warning(warning).blank_line();
  if (!choices.quiet && !choices.rate && !costs.by_latency) {
    const MetricValues run = simulate(*config.first, {}).metrics;
    doc.text(fmt::format(
        "CPU utilization at {}: {} simulated, {} measured", format_rate(costs.rate),
        format_percent(run["/metrics/hotspot/served/mean"]), format_percent(costs.most_busy)));
  }
  doc.summary(fmt::format("Wrote {}: one node with these costs", choices.config))
      .verbatim("  shardsim run " + quote_for_shell(choices.config))
      .verbatim("  shardsim capacity " + quote_for_shell(choices.config));
  return doc.append(write_fitted_problem(
      choices.config, system.name,
      calibrated_problem_settings(own_costs, system.unit, choices.cores, files)));
}

}  // namespace shardsim
