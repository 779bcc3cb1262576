#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/migration_steps.h"
#include "sim/tools/results/selection.h"
#include "sim/tools/results/summarize_run.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

void prepend_members(Json& object, Json members) {
  members.update(object);
  object = std::move(members);
}

/// 1, 0, or NaN if the file has no verdict. Only an assessment knows the SLO of a plain run.
double stored_verdict(const Json& assessed_design) {
  const Json holds = assessed_design.value("holds", Json{});
  return holds.is_boolean() ? static_cast<double>(holds.get<bool>()) : NAN;
}

void add_summary_of_result(Json& result) {
  Json metrics = result.at("metrics");
  if (result.contains("demand")) metrics["demand"] = result["demand"];
  RunRecord run{.status = RunStatus::ok,
                .metrics = MetricValues{RunMetrics{{}, std::move(metrics)}},
                .throughput = measured_throughput_in(result)};
  for (const Json& rate : result.value("max_throughput_per_s", Json::array()))
    run.max_throughputs.push_back(number_of_json(rate).value_or(NAN));
  const auto known = summarize_run(run, json_text(result.at("config")), {});
  if (!known) return;
  ResultSummary summary = *known;
  if (!result["metrics"].contains("challenge")) {
    const double stored =
        stored_verdict(result.value("/assessment/designs/0"_json_pointer, Json::object()));
    // A failure needs no SLO.
    if (summary[SummaryField::holds] > 0) summary.set(SummaryField::holds, {stored});
  }
  prepend_members(result, {{"summary", summary.json()}, {"bounds", summary.bounds_json()}});
}

/// The means of the few metrics that a sweep lists for each of its runs.
ResultSummary summary_of_listed_runs(const std::vector<MetricValues>& runs) {
  const bool is_capped = std::ranges::any_of(runs, is_imbalance_capped);
  ResultSummary summary;
  for (const SummaryFieldDescription& f : kSummaryFields) {
    if (f.metric == nullptr) continue;
    double sum = 0;
    for (const MetricValues& run : runs) sum += run.find(f.metric).value_or(NAN);
    summary.set(f.field, {sum / static_cast<double>(runs.size())},
                is_capped && f.field == SummaryField::load_imbalance ? ValueBound::at_least
                                                                     : ValueBound::exact);
  }
  if (std::ranges::any_of(runs, imbalance_omits_idle_nodes))
    summary.set(SummaryField::load_imbalance_lower_bound, {NAN});
  return summary;
}

void add_summary_of_sweep(Json& sweep) {
  Json rows = Json::array();
  for (const Json& design : sweep.value("compared", Json::array())) {
    std::vector<MetricValues> runs;
    for (const Json& run : sweep.at("points")) {
      if (run.at("values") != design.at("values") || run.contains("error")) continue;
      Numbers numbers;
      for (const auto& metric : run.at("metrics").items())
        numbers[metric.key()] = number_of_json(metric.value()).value_or(NAN);
      runs.emplace_back(std::move(numbers));
    }
    Selection values;
    for (const auto& setting : design.at("values").items())
      values.emplace_back(setting.key(), json_text(setting.value()));
    const Selection own = without_challenge(values);
    Json row{{"design", own.empty() ? sweep.value("name", "") : design_name(own)},
             {"challenge", design["values"].value(std::string{kChallengeName}, "normal")},
             {"values", design["values"]},
             {"seeds", runs.size()},
             {"rank", nullptr}};
    if (!runs.empty() && runs[0].find(kImbalance)) {
      const ResultSummary summary = summary_of_listed_runs(runs);
      row.update(summary.json());
      row["bounds"] = summary.bounds_json();
    }
    rows.push_back(std::move(row));
  }
  prepend_members(sweep, {{"summary", std::move(rows)}});
}

}  // namespace

void add_missing_summary(const StoredFile& file) {
  if (file.json.contains("summary")) return;
  if (file.kind == StoredFile::Kind::result) return add_summary_of_result(file.json);
  add_summary_of_sweep(file.json);
}

}  // namespace shardsim
