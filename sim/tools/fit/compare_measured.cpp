#include "sim/tools/fit/compare_measured.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <span>

#include "sim/engine/error.h"
#include "sim/tools/fit/measurements.h"
#include "sim/tools/fit/requests_log.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/runs/stored_results.h"

namespace shardsim {

namespace {

constexpr const char* kAllRequests = "/metrics/requests";
constexpr double kConstantLoadRatio = 1.3;  ///< a load whose max/min is lower counts as constant

/// Adds a statistic if any of the repeated measurements has it. `read` takes it from a span.
template <class Read>
void add_measured_vs_predicted_statistic(MeasuredPoint& point, const char* name,
                                         std::span<const MeasuredSpan> repeated_measurements,
                                         const Read& read, double predicted) {
  std::vector<double> all;
  for (const MeasuredSpan& s : repeated_measurements) {
    if (const double v = read(s); !std::isnan(v)) all.push_back(v);
  }
  if (all.empty()) return;
  std::ranges::sort(all);
  point.statistics.push_back({.name = name,
                              .median = (all[(all.size() - 1) / 2] + all[all.size() / 2]) / 2,
                              .spread = all.back() / all.front() - 1,
                              .predicted = predicted});
}

/// Adds the latency statistics. `predict` maps a name such as "p99" to the simulated value.
template <class Predict>
void add_latency_statistics(MeasuredPoint& point,
                            std::span<const MeasuredSpan> repeated_measurements,
                            const Predict& predict) {
  using L = MeasuredLatency;
  for (const auto& statistic :
       {std::pair{"mean", &L::mean}, std::pair{"p50", &L::p50}, std::pair{"p90", &L::p90},
        std::pair{"p95", &L::p95}, std::pair{"p99", &L::p99}, std::pair{"p999", &L::p999}}) {
    const auto read = [&](const MeasuredSpan& s) { return s.latency.*statistic.second; };
    add_measured_vs_predicted_statistic(point, statistic.first, repeated_measurements, read,
                                        predict(statistic.first));
  }
}

/// Finds the simulated counterparts of measurements in the runs of a result.
class MeasurementMatcher {
 public:
  explicit MeasurementMatcher(const std::string& result) : out_{result} {
    for (const RunRecord& run : load_results(result).runs) {
      const StoredResults stored = load_results(run.file);
      out_.can_sweep_rate =
          runs_.empty() && stored.json->contains("/config/workload/arrivals/rate"_json_pointer);
      if (runs_.emplace_back(stored.metrics).json("/metrics/ops").is_null()) {
        throw UsageError(result + ": a study has no requests to compare");
      }
    }
  }

  MeasuredComparison match(std::vector<MeasuredSpan> spans) && {
    add_rates_of_concurrent_labels(spans);
    const bool rates = std::ranges::all_of(spans, [](const auto& s) { return s.rate() > 0; });
    const bool times =
        std::ranges::none_of(spans, [](const auto& s) { return std::isnan(s.start_s); });
    const auto [min, max] = std::ranges::minmax(spans, {}, &MeasuredSpan::rate);
    const bool constant = rates && max.rate() < kConstantLoadRatio * min.rate();
    if (times && runs_.size() == 1 && !constant && has_varying_simulated_load()) {
      const double first_s = std::ranges::min(spans, {}, &MeasuredSpan::start_s).start_s;
      for (const MeasuredSpan& s : spans) compare_with_simulated_timeline(s, s.start_s - first_s);
    } else {
      match_measurements_by_load(spans, rates);
    }
    for (const MeasuredSpan& s : spans) add_to_latency_curves(s);
    std::erase_if(out_.curves, [](const LatencyCurves& c) { return c.predicted.empty(); });
    for (const auto& [name, unused] : runs_[0].json("/metrics/ops").items()) {
      const std::string op = "/metrics/ops/" + escape_pointer_segment(name);
      const auto covers = [&](const auto& p) {
        return p.metrics == op || p.metrics == kAllRequests;
      };
      if (runs_[0][op + "/offered"] > 0 && std::ranges::none_of(out_.points, covers)) {
        out_.unmeasured.push_back(name);
      }
    }
    return std::move(out_);
  }

 private:
  /// The JSON pointer of the simulated operation with the same name, or else of get or put; of
  /// multi_get or multi_put if the measured requests had several records.
  std::optional<std::string> matching_operation_json_pointer(const MeasuredSpan& span) const {
    if (span.operation.empty()) return kAllRequests;
    const std::string single = is_write_operation(span.operation, false) ? "put" : "get";
    const bool multi = span.reads.records + span.writes.records > 1.5 * span.requests();
    for (const std::string& name : {span.operation, multi ? "multi_" + single : single, single}) {
      if (runs_[0].json("/metrics/ops").contains(name))
        return "/metrics/ops/" + escape_pointer_segment(name);
    }
    return std::nullopt;
  }

  /// Labels such as get_user and get_cart match one simulated operation, whose rate is their sum.
  void add_rates_of_concurrent_labels(std::vector<MeasuredSpan>& spans) {
    using SpansByEnd = std::map<double, MeasuredSpan>;
    std::map<std::optional<std::string>, std::map<std::string, SpansByEnd>> by_match_and_label;
    for (const MeasuredSpan& s : spans) {
      if (std::isnan(s.start_s) || !(s.rate() > 0)) continue;
      by_match_and_label[matching_operation_json_pointer(s)][s.operation][s.start_s + s.seconds] =
          s;
    }
    by_match_and_label.erase(std::nullopt);
    for (MeasuredSpan& s : spans) {
      const double middle_s = s.start_s + s.seconds / 2;
      double factor = 1;
      for (const auto& [label, others] : by_match_and_label[matching_operation_json_pointer(s)]) {
        const auto other = others.upper_bound(middle_s);
        if (label != s.operation && other != others.end() && other->second.start_s <= middle_s)
          factor += other->second.rate() / s.rate();
      }
      if (!(factor > 1) || std::isinf(factor)) continue;
      s.seconds /= factor;
      s.done_per_s *= factor;
      out_.notes = {"Labels that match one simulated operation are shown at their combined rate."};
    }
  }

  MeasuredPoint& add_comparison_row_for_measurement(const MeasuredSpan& span) {
    MeasuredPoint& point = out_.points.emplace_back(
        MeasuredPoint{span.operation, matching_operation_json_pointer(span)});
    if (!point.metrics) point.unmatched = "the result has no such operation";
    return point;
  }

  /// Groups measurements of one operation whose rates are within 10%.
  void match_measurements_by_load(std::vector<MeasuredSpan> spans, bool has_rates) {
    if (std::ranges::any_of(spans, &MeasuredSpan::steady)) {
      std::erase_if(spans, [](const MeasuredSpan& s) { return !s.steady; });
    }
    std::ranges::stable_sort(spans, [&](const MeasuredSpan& a, const MeasuredSpan& b) {
      return a.operation != b.operation ? a.operation < b.operation
                                        : has_rates && a.rate() < b.rate();
    });
    for (auto first = spans.begin(); first != spans.end();) {
      const auto end = std::find_if(first + 1, spans.end(), [&](const MeasuredSpan& s) {
        return s.operation != first->operation || (has_rates && s.rate() >= 1.1 * first->rate());
      });
      compare_at_closest_load({first, end},
                              has_rates ? first[(end - first) / 2].rate() : kNotMeasured);
      first = end;
    }
  }

  void compare_at_closest_load(std::span<const MeasuredSpan> repeated_measurements, double rate) {
    MeasuredPoint& point = add_comparison_row_for_measurement(repeated_measurements[0]);
    point.rate = rate;
    const MetricValues* closest = runs_.data();
    if (point.metrics) {
      const auto offered = [&](const MetricValues& m) {
        return m[*point.metrics + "/offered_per_s"];
      };
      const auto distance = [&](const MetricValues& m) {
        if (!(offered(m) > 0)) return HUGE_VAL;
        return std::isnan(rate) ? 0 : std::abs(std::log(offered(m) / rate));
      };
      closest = &*std::ranges::min_element(runs_, {}, distance);
      if (std::isinf(distance(*closest))) {
        point.unmatched = "the result has no such requests";
      } else if (distance(*closest) > 0.1) {
        point.unmatched = "the closest run has " + format_rate(offered(*closest));
      }
    }
    const auto predict = [&](const std::string& metric) {
      return point.unmatched.empty() ? (*closest)[*point.metrics + metric] : kNotMeasured;
    };
    add_latency_statistics(point, repeated_measurements,
                           [&](const std::string& name) { return predict("/latency_us/" + name); });
    const auto throughput = [](const MeasuredSpan& s) { return s.done_per_s; };
    add_measured_vs_predicted_statistic(point, "throughput", repeated_measurements, throughput,
                                        predict("/throughput_per_s"));
  }

  /// Compares a measurement with the interval of the timeline that contains `time_s`.
  void compare_with_simulated_timeline(const MeasuredSpan& span, double time_s) {
    MeasuredPoint& point = add_comparison_row_for_measurement(span);
    point.time_s = time_s;
    const double interval_s = runs_[0]["/metrics/timeline/interval_s"];
    const auto row = static_cast<std::size_t>(time_s / interval_s);
    if (point.metrics && row >= runs_[0].json("/metrics/timeline/start_s").size()) {
      point.unmatched = "the run has ended by then";
    }
    // The prediction is NaN for latency statistics that the timeline lacks.
    const auto predict = [&](const std::string& column) {
      if (!point.unmatched.empty()) return kNotMeasured;
      const std::string op =
          point.metrics == kAllRequests ? "" : point.metrics->substr(point.metrics->find("/ops/"));
      const std::string path = fmt::format("/metrics/timeline{}/{}/{}", op, column, row);
      return number_of_json(runs_[0].json(path)).value_or(kNotMeasured);
    };
    add_latency_statistics(point, {&span, 1},
                           [&](const std::string& name) { return predict(name + "_us"); });
    const auto throughput = [](const MeasuredSpan& s) {
      return std::isnan(s.done_per_s) ? s.rate() : s.done_per_s;
    };
    add_measured_vs_predicted_statistic(point, "throughput", {&span, 1}, throughput,
                                        predict("completed") / interval_s);
  }

  bool has_varying_simulated_load() const {
    auto offered = runs_[0].json("/metrics/timeline/offered").get<std::vector<double>>();
    if (offered.size() < 3) return false;
    offered.pop_back();  // the last interval may be shorter
    return std::ranges::max(offered) > kConstantLoadRatio * std::ranges::min(offered);
  }

  void add_to_latency_curves(const MeasuredSpan& measurement) {
    const std::optional<std::string> op = matching_operation_json_pointer(measurement);
    if (!op || !measurement.steady || !(measurement.rate() > 0)) return;
    const std::string name = measurement.operation.empty() ? "all" : measurement.operation;
    auto curves = std::ranges::find(out_.curves, name, &LatencyCurves::operation);
    if (curves == out_.curves.end()) {
      curves = out_.curves.insert(curves, LatencyCurves{name});
      for (const MetricValues& m : runs_) {
        const double rate = m[*op + "/offered_per_s"];
        if (!(rate > 0)) continue;
        curves->predicted.push_back({rate, m[*op + "/latency_us/p50"], m[*op + "/latency_us/p99"]});
      }
      std::ranges::stable_sort(curves->predicted, {}, &LatencyCurves::Load::rate_per_s);
    }
    curves->measured.push_back(
        {measurement.rate(), measurement.latency.p50, measurement.latency.p99});
  }

  std::vector<MetricValues> runs_;
  MeasuredComparison out_;
};

}  // namespace

bool may_be_measurement_file(const std::string& path) {
  std::error_code unknown;
  if (!std::filesystem::is_regular_file(path, unknown)) return false;
  std::ifstream file{path};
  char first = '{';
  return (file >> first) && first != '{' && first != '/';
}

MeasuredComparison compare_with_measurements(const std::string& result,
                                             const std::string& measured) {
  MeasurementNotes notes;
  const auto spans = read_measurements({.files = {measured}, .apart = true}, notes);
  MeasuredComparison c = MeasurementMatcher{result}.match(spans);
  for (const auto& [label, text] : notes.values) {
    if (label == "Skipped" || label == "Assumed")
      c.notes.push_back(fmt::format("{}: {}", label, text));
  }
  for (const std::string& warning : notes.warnings) c.notes.push_back("Warning: " + warning);
  if (std::ranges::all_of(c.points, [](const MeasuredPoint& p) { return p.statistics.empty(); })) {
    throw UsageError(measured +
                     ": there is nothing to compare; add latencies, such as the columns p50_us and "
                     "p99_us, or the throughput");
  }
  return c;
}

}  // namespace shardsim
