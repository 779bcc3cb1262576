#include "sim/tools/output/run_document.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/readable.h"
#include "sim/metrics/event_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/charts.h"
#include "sim/tools/output/demand_document.h"
#include "sim/tools/output/end_state.h"
#include "sim/tools/output/event_markers.h"
#include "sim/tools/output/event_tables.h"
#include "sim/tools/output/few_samples.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/results/cache_findings.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/harm_lines.h"
#include "sim/tools/results/judged_runs.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/result_summary.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/results/served_cpu.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// "79.0% over 1.00s"; empty for a steady run, whose peak is noise, and for an overloaded one.
std::string peak_cpu_text(const Result& result, const MetricValues& m) {
  const double peak = m[kPeakUtilization];
  if (std::isnan(peak) || m[kMaxCpu] > 1 ||
      !(is_distinct_peak(peak, max_served_cpu(m)) ||
        changes_during_run(Json::parse(result.config))))
    return {};
  return format_percent(peak) + " over " + format_duration(m["/metrics/hotspot/peak/interval_s"]);
}

class RunFormatter {
 public:
  RunFormatter(const Result& result, const RunDocumentOptions& options)
      : result_(result),
        options_(options),
        m_(result.metrics),
        summary_(*summary_of(result)),
        batches_(result.batches()),
        sampling_(result.sampling.empty() ? Json::object() : Json::parse(result.sampling)) {}

  Document write() && {
    write_operation_latency_table();
    doc_.append(trace_quality_notes(m_["/metrics/workload/spread_over_s"],
                                    m_["/metrics/workload/bad_rows"]))
        .blank_line();
    if (const DataTable events = event_table(m_.events()); !events.rows.empty()) {
      doc_.table(events, TableIn::terminal).note(event_columns_note(options_.slo));
      if (m_.events()->is_cut_short) doc_.note(cut_short_note("The cluster"));
      doc_.blank_line();
    }
    write_call_shares();
    write_cpu_and_imbalance();
    doc_.append(demand_document(m_, options_.size_units));
    write_disk_per_node();
    write_max_throughput_and_routers();
    doc_.value("Caches", describe_cache_use(m_));
    write_errors();
    for (const auto& [label, text] : end_state_of(m_)) doc_.value(label, text);
    write_fan_out();
    write_failover();
    write_rebalancing();
    write_background_work_metrics();
    write_diagnosis();
    const auto charts = [metrics = m_](const Terminal& t) {
      return latency_chart(metrics.json(), t) + utilization_chart(metrics, t) +
             format_key_heat_map(metrics.json(), t);
    };
    doc_.chart(charts, Verbosity::verbose);
    return std::move(doc_);
  }

 private:
  /// A latency with its interval: from the samples of a sampled run, and otherwise from batches.
  TableCell latency_cell(const std::string& metric) const {
    const double value = m_[metric];
    const Json& error = sampling_.contains("error") ? sampling_["error"] : sampling_;
    const double simulated_share =
        sampling_.value("requests", m_[kOfferedRequests]) / m_[kOfferedRequests];
    const bool few_samples = has_few_samples(
        metric, simulated_share * m_.find(request_count_metric(metric)).value_or(NAN));
    if (!error.contains(metric)) {
      Series s{.values = {value}};
      if (batches_.contains(metric)) s.batches = batches_.at(metric);
      return NumberCell{.metric = metric,
                        .value = mean_of(s, kDefaultAlpha),
                        .always_interval = false,
                        .few_samples = few_samples};
    }
    if (error[metric].is_null() && std::isfinite(value))
      return format_value(metric, value) + " ± ?";
    return NumberCell{.metric = metric,
                      .value = {value, number_of_json(error[metric]).value_or(NAN) * value},
                      .few_samples = few_samples};
  }

  bool has_call_shares() const { return std::isfinite(m_.find(kSingleShardCalls).value_or(NAN)); }

  /// The operations of a schema are many, and the most frequent come first.
  void write_operation_rows(DataTable table) {
    constexpr std::ptrdiff_t kMaxCalls = 12;
    DataTable rest{table.columns};
    if (has_call_shares() && std::ssize(table.rows) > kMaxCalls + 1) {
      rest.rows.assign(table.rows.begin() + kMaxCalls, table.rows.end());
      table.rows.resize(kMaxCalls);
    }
    doc_.blank_line().table(std::move(table), TableIn::all_but_csv);
    if (rest.rows.empty()) return;
    doc_.note(fmt::format("and {} less frequent operations (--verbose)", rest.rows.size()))
        .table(std::move(rest), TableIn::all_but_csv, Verbosity::verbose);
  }

  void write_call_shares() {
    if (!has_call_shares()) return;
    doc_.value("Calls", fmt::format("{} single-shard, {} scatter-gather, {} distributed",
                                    format_percent(m_.find(kSingleShardCalls).value_or(NAN)),
                                    format_percent(m_.find(kScatterGatherCalls).value_or(NAN)),
                                    format_percent(m_.find(kDistributedCalls).value_or(NAN))));
  }

  void write_operation_latency_table() {
    DataTable table{{{"operation"}}};
    for (const char* title : {"ops/s", "p50", "p99", "p99.9", "errors"})
      table.columns.push_back({title, Align::right});
    table.columns.push_back({"busiest node's share", Align::right, "", true});
    for (const auto& [name, unused] : m_.json("/metrics/ops").items()) {
      const std::string op = "/metrics/ops/" + escape_pointer_segment(name);
      if (!(m_[op + "/offered"] > 0)) continue;
      const auto cell = [&](const char* which) {
        return latency_cell(op + "/latency_us/" + which);
      };
      table.rows.push_back({name, readable_count(m_[op + "/offered_per_s"]), cell("p50"),
                            cell("p99"), cell("p999"), format_percent(m_[op + "/error_fraction"]),
                            format_percent(m_[busiest_node_share_metric(name)])});
    }
    write_operation_rows(table);
    doc_.note(table.rows.empty() ? "No request was measured." : few_samples_legend(table));
    if (sampling_.empty()) {
      doc_.note("1 seed; ± is a 95% confidence interval over this run's time", Verbosity::verbose);
      return;
    }
    doc_.note(fmt::format(
        "Sampled: {} samples cover {} of {} and {} of {} requests; totals are for the whole run. ± "
        "is a 95% confidence interval, ? means too few requests.",
        sampling_.value("samples", 0), format_duration(sampling_.value("simulated_s", 0.0)),
        format_duration(m_["/metrics/window/end_s"]),
        readable_count(sampling_.value("requests", 0.0)),
        readable_count(m_["/metrics/requests/offered"])));
  }

  /// The hottest keys or partitions with their load shares: "key 17 (6.50%), key 4 (3.27%)"
  std::string format_hottest_with_load_shares(const std::string& node_partition_or_key,
                                              std::size_t count) const {
    std::vector<std::string> items;
    for (const Json& entry : m_.json("/metrics/hotspot/" + node_partition_or_key + "/hottest")) {
      if (items.size() == count) break;
      std::string name = entry.value("name", "");
      if (node_partition_or_key == "node")
        name = fmt::format("node {} in {}", entry["id"].dump(), name);
      const double share = number_of_json(entry["share"]).value_or(NAN);
      items.push_back(name + " (" + format_percent(share) + ")");
    }
    return join_with_commas(items);
  }

  void write_cpu_and_imbalance() {
    if (!std::isfinite(m_[kImbalance])) return;
    const double serving = m_["/metrics/hotspot/serving_nodes/count"];
    const bool all_serve = std::isnan(serving);
    const bool by_shard = m_[kNodesPerShard] > 1;
    const std::string counted = all_serve  ? ""
                                : by_shard ? " of each shard's busiest node"
                                           : " of " + format_counted_noun(serving, "serving node");
    doc_.value("CPU by node",
               fmt::format("{}mean {}{}, max {} (node {:.0f})",
                           options_.utf8 ? utilization_sparkline(m_) + " " : "",
                           format_percent(m_[kMeanCpu]), counted, format_percent(m_[kMaxCpu]),
                           summary_[SummaryField::busiest_node]));
    if (const std::string peak = peak_cpu_text(result_, m_); !peak.empty()) {
      const double from_s = m_["/metrics/hotspot/peak/from_s"];
      doc_.value("Peak CPU", fmt::format("{} from {} (node {:.0f})", peak,
                                         from_s > 0 ? format_duration(from_s) : "the start",
                                         m_["/metrics/hotspot/peak/node"]));
    }
    const double core = m_[kMaxCoreUtilization];
    if (core > 0) doc_.value("Busiest core", format_percent(core) + " utilization");
    if (const double lock = m_[kMaxLockUtilization]; lock > 0) {
      constexpr double kContended = 0.5;
      doc_.value(
          "Row locks",
          fmt::format(
              "hottest at {} utilization; mean hold {}, mean wait {}{}", format_percent(lock),
              readable_us(m_["/metrics/locks/hold_mean_us"]),
              readable_us(m_["/metrics/locks/wait_mean_us"]),
              lock > kContended
                  ? "; optimistic: waiters cost a real database CPU time, which is not modeled"
                  : ""));
    }
    // The baselines are computed for all nodes.
    std::vector<std::string> baselines;
    for (const auto& [label, value] :
         {std::pair{"random hash", m_["/metrics/hotspot/node/random_hash"]},
          {"lower bound", summary_[SummaryField::load_imbalance_lower_bound]}}) {
      if (!all_serve || !std::isfinite(value)) continue;
      baselines.push_back(fmt::format("{} {}", label, format_table_value(kImbalance, value)));
    }
    doc_.value(
        "Imbalance",
        imbalance_text(m_) + " max/mean" +
            (by_shard && !all_serve ? " over " + format_counted_noun(serving, "shard") : "") +
            (baselines.empty() ? "" : " (" + join_with_commas(baselines) + ")"));
    if (all_serve) write_idle_nodes();
    const double error = m_["/metrics/hotspot/key/count_error"];
    const double top_share = m_["/metrics/hotspot/key/hottest/0/share"];
    const std::string within = error > 0.1 * top_share ? ", each ± " + format_percent(error) : "";
    if (top_share > 0) {
      doc_.value("Hottest keys", format_hottest_with_load_shares("key", 3) + within,
                 top_share >= 0.01 ? Verbosity::normal : Verbosity::verbose);
    }
    doc_.value("Hottest nodes", format_hottest_with_load_shares("node", 5), Verbosity::verbose);
  }

  /// Large clusters have only quantiles of the loads, which give a share of the nodes.
  void write_idle_nodes() {
    const Json& requests = m_.json("/metrics/hotspot/node_requests/loads");
    const auto idle = static_cast<double>(std::count(requests.begin(), requests.end(), Json(0)));
    const auto all = static_cast<double>(requests.size());
    if (idle == 0 || idle == all) return;
    const bool by_id = m_.text("/metrics/hotspot/node_requests/loads_by") == "id";
    doc_.value("Idle nodes",
               (by_id ? fmt::format("{} of {}", idle, all) : format_percent(idle / all)) +
                   " got no request");
  }

  void write_disk_per_node() {
    if (!(m_[kMeanStoredBytes] > 0)) return;
    const Json settings = Json::parse(result_.config).flatten();
    bool has_weights = false;
    for (const auto& setting : settings.items()) {
      const bool is_of_nodes =
          setting.key().starts_with("/cluster/") || setting.key().starts_with("/events/");
      if (is_of_nodes && setting.key().ends_with("/weight") && setting.value().is_number() &&
          setting.value() != 1)
        has_weights = true;
    }
    doc_.value(
        "Disk per node",
        fmt::format("mean {}, max {}{}", readable_size(m_[kMeanStoredBytes], options_.size_units),
                    readable_size(m_["/metrics/hotspot/storage/max"], options_.size_units),
                    has_weights ? ", per unit of node weight" : ""));
  }

  /// A healthy run has no bottleneck, but its tail latency gets a line if requests waited.
  void write_diagnosis() {
    const Diagnosis& found = options_.bottleneck;
    const auto is_one_of = [&](std::initializer_list<Bottleneck> kinds) {
      return std::ranges::contains(kinds, found.what);
    };
    const bool hardly_waited =
        is_one_of({Bottleneck::work, Bottleneck::distance, Bottleneck::straggler});
    const bool waited_at_low_load =
        is_one_of({Bottleneck::bursts}) ||
        (is_one_of({Bottleneck::log, Bottleneck::disk, Bottleneck::row_lock}) &&
         busiest_part(m_).busy < 0.5);
    const bool is_healthy =
        (hardly_waited || waited_at_low_load) && m_[kErrorRate] <= kUsualFailures &&
        busiest_part(m_).busy <= kSaturated && found.others.empty() && !options_.misses_slo;
    doc_.value(is_healthy ? "Tail latency" : "Bottleneck", found.cause,
               is_healthy && hardly_waited ? Verbosity::verbose : Verbosity::normal);
    for (const Diagnosis& other : found.others) doc_.value("Also", other.cause);
    doc_.value("Diagnosis", found.details, Verbosity::verbose);
  }

  void write_max_throughput_and_routers() {
    if (!std::isfinite(m_[kImbalance])) return;
    const double limit = summary_[SummaryField::max_throughput];
    if (std::isfinite(limit)) {
      const BusiestPart bottleneck = throughput_bottleneck(m_);
      const bool is_estimate =
          summary_.at(SummaryField::max_throughput).bound == ValueBound::estimate;
      std::string cause = bottleneck.setting.empty() ? "" : bottleneck.phrase();
      if (result_.throughput && !result_.throughput->burst_of.empty())
        cause = "errors after " + rare_requests_phrase(result_.throughput->burst_of);
      doc_.value("Max throughput", format_rate(limit) + (is_estimate ? " (estimate)" : "") +
                                       (cause.empty() ? "" : ", limited by " + cause));
    } else if (result_.throughput) {
      doc_.value("Max throughput", "none: requests fail at any rate");
    } else if (!options_.capacity.empty()) {
      doc_.value("Max throughput", "needs a search: " + options_.capacity);
    }
    doc_.value("Routers", describe_router_cores(m_, m_[kOfferedRate], limit));
  }

  bool has_event_during_move(const std::string& operation) const {
    const double start_s = m_[operation + "/start_s"];
    const double end_s = start_s + m_[operation + "/duration_s"];
    return m_.events() != nullptr &&
           std::ranges::any_of(m_.events()->events, [&](const EventMetrics& event) {
             return event.at_s > start_s && event.at_s < end_s;
           });
  }

  /// The operations that touch several partitions; a schema has its shares of calls instead.
  void write_fan_out() {
    constexpr double kMinFanOut = 1.5;
    std::vector<std::string> wide;
    for (const auto& [name, work] : m_.json("/metrics/demand/ops").items()) {
      const double partitions = number_of_json(work.at("partitions_touched")).value_or(0);
      if (partitions >= kMinFanOut) wide.push_back(fmt::format("{} {:.0f}", name, partitions));
    }
    if (!wide.empty() && !has_call_shares())
      doc_.value("Fan-out", "partitions per request: " + join_with_commas(wide));
  }

  void write_failover() {
    if (const double longest_s = m_[kTimeWithoutLeader]; longest_s > 0) {
      doc_.value(
          "Failover",
          format_duration(longest_s) + " without a leader (the longest of any replica group)",
          Verbosity::quiet);
    }
  }

  void write_errors() {
    std::vector<std::string> causes;
    for (const auto& [cause, count] : m_.json("/metrics/requests/failed").items()) {
      if (cause != "total" && count > 0)
        causes.push_back(readable_count(count.get<double>()) + " " + cause);
    }
    const double failed = m_["/metrics/requests/failed/total"] / m_["/metrics/requests/offered"];
    if (m_[kErrorRate] > failed + kUsualFailures) {
      causes.push_back(readable_count(m_["/metrics/requests/in_flight"]) +
                       " unanswered at the end");
    }
    doc_.value("Errors", join_with_commas(causes));
  }

  /// The progress of one rebalancing operation, and its estimated duration if it is unfinished.
  std::string describe_rebalancing(const std::string& op) const {
    const double planned = m_[op + "/planned_bytes"];
    const double moved = m_[op + "/sent_bytes"];
    const double ideal = m_[op + "/least_fraction"];
    std::string text = fmt::format("{}: {} of the data", m_.text(op + "/cause"),
                                   format_percent(m_[op + "/keys_moved_fraction"]));
    if (std::isfinite(ideal) && (ideal > 0 || planned > 0))
      text += fmt::format(" (ideal {})", format_percent(ideal));
    if (const double queued_s = m_[op + "/queued_s"]; queued_s > 0)
      text += "; queued for " + format_duration(queued_s);
    if (m_.json(op + "/finished") == true) {
      return text + fmt::format("; {} moved in {}", readable_bytes(moved),
                                format_duration(m_[op + "/duration_s"]));
    }
    const double elapsed_s = m_["/metrics/window/end_s"] - m_[op + "/start_s"];
    text += fmt::format("; {} of {} moved after {}", readable_bytes(moved), readable_bytes(planned),
                        format_duration(elapsed_s));
    if (const double node = m_[op + "/stopped_by"]; node >= 0)
      return text + fmt::format("; stopped while node {:.0f} is unreachable", node);
    const double whole_s = m_[op + "/duration_s"];
    if (std::isnan(m_[op + "/remaining_s"]) || !std::isfinite(whole_s)) return text;
    return text + fmt::format("; about {} in all", format_duration(whole_s));
  }

  void write_rebalancing() {
    constexpr std::size_t kMaxVerbose = 6;
    const std::size_t listed = m_.json("/metrics/rebalance/operations").size();
    const double count = m_["/metrics/rebalance/count"];
    for (const TimedMove& move : kTimedMoves) {
      const std::string text =
          move_time_and_causes_text(move, [this](const std::string& metric) { return m_[metric]; });
      if (!text.empty()) doc_.value(move.title(), text);
    }
    if (listed == 0) return;
    const auto path = [](std::size_t i) {
      return fmt::format("/metrics/rebalance/operations/{}", i);
    };
    if (count > 2) {
      std::string text = format_counted_noun(count, "operation") + " moved " +
                         readable_bytes(m_["/metrics/rebalance/sent_bytes"]);
      for (std::size_t i = 0; i < listed; ++i) {
        if (m_.json(path(i) + "/finished") == false)
          text += "; unfinished: " + describe_rebalancing(path(i));
      }
      doc_.value("Rebalancing", text, Verbosity::quiet);
    }
    for (std::size_t i = 0; i < std::min(listed, kMaxVerbose); ++i) {
      doc_.value("Rebalancing", describe_rebalancing(path(i)),
                 count > 2 ? Verbosity::verbose : Verbosity::quiet);
      if (has_event_during_move(path(i))) continue;  // the table of events tells them apart
      std::vector<std::string> effects;
      for (const auto& [name, unused] : m_.json(path(i) + "/p99_us").items()) {
        const double before = m_[path(i) + "/p99_us/" + name + "/before"];
        const double during = m_[path(i) + "/p99_us/" + name + "/during"];
        if (std::isnan(before) || std::isnan(during)) continue;
        effects.push_back(
            fmt::format("{} {} (before: {})", name, readable_us(during), readable_us(before)));
      }
      doc_.value("p99 meanwhile", join_with_commas(effects),
                 count > 1 ? Verbosity::verbose : Verbosity::normal);
    }
    if (const double queued = m_["/metrics/rebalance/queued/count"]; queued > 0) {
      doc_.value("Queued",
                 fmt::format("{} not started; next: {}", format_counted_noun(queued, "migration"),
                             m_.text("/metrics/rebalance/queued/next")),
                 Verbosity::quiet);
    }
    if (const double repeated = m_["/metrics/rebalance/repeated_moves"]; repeated > 0) {
      doc_.value("Thrashing", fmt::format("{} of {} moves were of replicas that had just moved, "
                                          "and {} went back; {} of the moved data was undone",
                                          readable_count(repeated),
                                          readable_count(m_["/metrics/rebalance/moves"]),
                                          readable_count(m_["/metrics/rebalance/returned_moves"]),
                                          format_percent(m_["/metrics/rebalance/thrash"])));
    }
  }

  void write_background_work_metrics() {
    std::vector<std::string> items;
    for (const MetricName& metric : background_work_metrics()) {
      const double value = m_.find(metric.pointer).value_or(0);
      const char* mark =
          m_.find(estimate_marker_of(metric.pointer)).value_or(0) > 0 ? " (estimate)" : "";
      if (value > 0)
        items.push_back(metric.heading + " " + format_value(metric.pointer, value) + mark);
    }
    const double consumer = m_[kMaxConsumerUtilization];
    if (consumer > 0) items.push_back("max consumer utilization " + format_percent(consumer));
    doc_.value("Background", join_with_commas(items), Verbosity::quiet);
  }

  const Result& result_;
  const RunDocumentOptions& options_;
  MetricValues m_;
  ResultSummary summary_;
  Batches batches_;
  const Json sampling_;
  Document doc_;
};

std::string format_run_headline(const Result& result, const MetricValues& m) {
  if (!(m["/metrics/requests/offered"] > 0)) return "Summary: no request was measured";
  const Json sampling = result.sampling.empty() ? Json::object() : Json::parse(result.sampling);
  const double error =
      number_of_json(sampling.value("error", Json::object()).value(kP99, Json{})).value_or(NAN);
  const std::string peak = peak_cpu_text(result, m);
  const ResultSummary summary = *summary_of(result);
  const double p99 = summary[SummaryField::p99];
  std::string text = fmt::format(
      "Summary: p99 {} at {}, errors {}, {}, imbalance {}",
      format_estimate(kP99, {p99, error * p99}), format_rate(summary[SummaryField::offered]),
      format_percent(summary[SummaryField::errors]),
      peak.empty() ? "max CPU " + format_percent(m[kMaxCpu]) : "peak CPU " + peak,
      imbalance_text(m));
  const bool on_burst = m[kCapacityUtilization] > 1 && m["/metrics/capacity/throttled"] == 0;
  const ResourceNeed load = m.needs().highest_load();
  if (load.demand > 1 && !(on_burst && load.resource == ResourceKind::capacity))
    return text + "; " + excess_demand_clause(m.needs());
  const BusiestPart busiest = busiest_part(m);
  if (busiest.busy > kSaturated) {
    return text +
           fmt::format("; {} {} is saturated", busiest.setting.empty() ? "a" : "the", busiest.name);
  }
  return on_burst ? text + "; the load depends on burst capacity" : text;
}

}  // namespace

std::string describe_router_cores(const MetricValues& run, double rate, double max_throughput) {
  if (std::isnan(run[kRouterCores])) return {};
  const double utilization = run[kRouterUtilization];
  const auto cores_at = [&](double at) { return run[kRouterCores] * at / run[kOfferedRate]; };
  const auto number = [](double cores) {
    return fmt::format("{:.{}f}", cores, cores < 0.995 ? 2 : cores < 100 ? 1 : 0);
  };
  const std::string share =
      format_percent(run["/metrics/routers/cpu_fraction"]) + " of all CPU time";
  const std::string available =
      utilization > 0 ? format_counted_noun(std::round(run[kRouterCores] / utilization), "core")
                      : "";
  if (utilization > kSaturated) return fmt::format("saturated with {}; {}", available, share);
  std::vector<std::string> needs;
  for (const auto& [at, label] : {std::pair{rate, format_rate(rate)},
                                  std::pair{max_throughput, std::string{"max throughput"}}}) {
    if (!std::isfinite(cores_at(at))) continue;
    needs.push_back(number(cores_at(at)) + (needs.empty() ? " cores at " : " at ") + label);
  }
  if (needs.empty()) return {};
  return fmt::format("need {}{}; {}", join_with_commas(needs),
                     available.empty() ? "" : " (they have " + available + ")", share);
}

Document run_document(const Result& result, const RunDocumentOptions& options) {
  return is_study_result(result) ? study_document(result) : RunFormatter{result, options}.write();
}

Document run_summary(const Result& result, std::span<const Expectation> slo, Verbosity level) {
  std::vector<std::string> also;
  for (const Expectation& part : slo) also.push_back(part.metric);
  RunRecord run{.status = RunStatus::ok, .metrics = MetricValues{result.metrics, also}};
  if (!result.max_throughputs.empty()) run.metrics.set(kMaxThroughput, result.max_throughputs[0]);
  const std::string headline =
      is_study_result(result) ? "" : format_run_headline(result, run.metrics);
  Document doc =
      is_study_result(result) ? study_summary(result, level) : Document{}.summary(headline);
  // The headline has the error rate.
  for (const std::string& line : harm_lines_of_design(rank_designs({&run, 1}, {}), 0, true))
    doc.summary(line);
  doc.append(verdicts_document(result.expect));
  // The bounds of a challenge include the SLO.
  if (run.metrics.challenge() != nullptr) return doc.summary(challenge_run_line(run));
  const std::string verdict = verdict_line({.values = {}, .runs = {&run}}, slo);
  return verdict.empty() ? doc : doc.summary(verdict);
}

std::string run_summary_text(const Result& result, std::span<const Expectation> slo) {
  return as_sentences(run_document(result, {}).append(run_summary(result, slo)).summary_lines());
}

Document warnings_and_files_document(std::span<const ConfigWarning> warnings,
                                     const Document& files) {
  Document doc;
  doc.blank_line().append(warnings_document(warnings));
  doc.append(files);
  if (std::ranges::contains(warnings, kNewKeysSetting, &ConfigWarning::setting)) {
    doc.summary(
        fmt::format("Assumed: new keys sort last, as sequential ids do ({})", kNewKeysSetting));
  }
  return doc;
}

Document verdicts_document(std::span<const Verdict> verdicts) {
  Document doc;
  for (const Verdict& v : verdicts) {
    if (v.passed && verdicts.size() > 1)
      doc.text("Expectation passed: " + v.text, Verbosity::verbose);
  }
  for (std::string& line : verdict_lines(verdicts)) doc.summary(std::move(line));
  return doc;
}

Document trace_quality_notes(double timestamp_resolution_s, double unreadable_rows) {
  Document doc;
  if (timestamp_resolution_s > 0) {
    doc.note(fmt::format(
        "The trace's timestamps are rounded to {}s, so requests with equal times were spread "
        "at random over that interval (/workload/trace/equal_times).",
        plain_number(timestamp_resolution_s)));
  }
  if (unreadable_rows > 0)
    doc.note("Unreadable rows of the trace were skipped: " + readable_count(unreadable_rows) + ".");
  return doc;
}

}  // namespace shardsim
