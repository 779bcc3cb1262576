#include "sim/tools/runs/assessment.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/scenario/resources.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/results/broken_limits.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/scorecard_metrics.h"
#include "sim/tools/results/served_cpu.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/runs/refuted_warnings.h"
#include "sim/tools/runs/uneven_domains_warning.h"

namespace shardsim {

namespace {

std::vector<ConfigWarning> warnings_for_search(const ConfigFile& config,
                                               const std::vector<std::string>& searched) {
  try {
    std::vector<RunEstimate> estimates;
    std::vector<ConfigWarning> warnings =
        config_warnings(config, estimates, PilotGoal::detect_saturation);
    std::erase_if(warnings, [&](const ConfigWarning& w) {
      const bool is_sized_away = std::ranges::contains(searched, "/cluster/nodes") &&
                                 w.predicts == Problem::Prediction::lack_of_space;
      return is_sized_away || w.predicts == Problem::Prediction::lasting_overload ||
             std::ranges::contains(searched, w.setting);
    });
    return warnings;
  } catch (const UsageError&) {  // a search does not make the configured run, and checks its own
    return {};
  }
}

Assessment assess_runs(const ConfigFile& config, std::span<const RunRecord> runs,
                       const RankingCriteria& criteria, std::vector<ConfigWarning> warnings,
                       double alpha) {
  return {.ranking = rank_designs(runs, criteria, alpha),
          .without_effect = config.without_effect,
          .warnings = warnings_after_runs(config, std::move(warnings), runs),
          .omissions = omissions_of(config)};
}

}  // namespace

Assessment assess(const ConfigFile& config, std::span<const RunRecord> runs,
                  const RankingCriteria& criteria, std::vector<ConfigWarning> warnings,
                  double alpha) {
  Assessment assessment = assess_runs(config, runs, criteria, std::move(warnings), alpha);
  // A search names uneven domains beside the cluster size that it has found.
  if (const auto uneven = uneven_domains_warning(config, runs))
    assessment.warnings.push_back({*uneven});
  return assessment;
}

std::shared_ptr<const Assessment> assess_search(const ConfigFile& config,
                                                std::vector<RunRecord> runs,
                                                const RankingCriteria& criteria,
                                                const std::vector<std::string>& searched) {
  auto owned = std::make_shared<const std::vector<RunRecord>>(std::move(runs));
  Assessment assessment =
      assess_runs(config, *owned, criteria, warnings_for_search(config, searched), kDefaultAlpha);
  assessment.owned_runs = std::move(owned);
  return std::make_shared<const Assessment>(std::move(assessment));
}

Assessment assess_stored(const nlohmann::ordered_json& stored, std::vector<RunRecord> runs) {
  const auto none = nlohmann::ordered_json::array();
  Assessment assessment{
      .omissions = omissions_from_json(stored.value("not_modeled", none)),
      .owned_runs = std::make_shared<const std::vector<RunRecord>>(std::move(runs))};
  assessment.ranking = rank_designs(*assessment.owned_runs, {});
  for (const auto& w : stored_warnings_json(stored)) {
    ConfigWarning warning{{Problem::Kind::warning, w.value("setting", ""), w.value("text", "")}};
    for (const auto& entry : w.at("point").items())
      warning.point.emplace_back(entry.key(), json_text(entry.value()));
    assessment.warnings.push_back(std::move(warning));
  }
  return assessment;
}

nlohmann::ordered_json stored_warnings_json(const nlohmann::ordered_json& stored) {
  // The assessment is optional. It adds the settings without effect to `warnings`.
  return stored.contains("assessment") ? stored["assessment"].at("warnings")
                                       : stored.value("warnings", nlohmann::ordered_json::array());
}

std::vector<std::string> flag_metrics() {
  std::vector<std::string> all = harm_metrics();
  std::ranges::move(limit_metrics(), std::back_inserter(all));
  all.insert(all.end(), {kOfferedRequests, kOfferedRate});
  return all;
}

std::vector<std::string> challenge_columns() {
  return {kChallengeHolds, kChallengePeak, kChallengeErrors, kChallengeErrorsBefore};
}

std::vector<std::string> assessed_metrics(const ConfigFile& config,
                                          const RankingCriteria& criteria) {
  std::vector<std::string> all = flag_metrics();
  std::ranges::move(ranking_metrics(), std::back_inserter(all));
  for (const Expectation& part : criteria.objective) {
    const std::string operation = operation_of_metric(all.emplace_back(slo_metric(part)));
    if (!operation.empty()) all.push_back("/metrics/ops/" + operation + "/offered");
  }
  for (const MetricName& m : background_work_metrics())
    all.insert(all.end(), {m.pointer, estimate_marker_of(m.pointer)});
  for (const ResourceDescription& r : kResourceKinds) all.emplace_back(r.utilization);
  all.insert(all.end(), {kMeanStoredBytes, kMaxServedCpu, kPeakDemand, kImbalanceOfAllNodes,
                         kDemandIsCapped, kDemandIsUpperBound, kRecoveryTime, kWorstEventP99});
  std::ranges::move(move_time_metrics(), std::back_inserter(all));
  if (config.first->challenge.on) {
    std::ranges::move(scorecard_metrics(*config.first), std::back_inserter(all));
    all.insert(all.end(), {kExpectedTop10Share, kServingCpuDemand});
    std::ranges::move(hottest_key_share_metrics(), std::back_inserter(all));
    std::ranges::move(challenge_columns(), std::back_inserter(all));
  }
  if (!criteria.rank_by.empty()) {
    const std::string ranked =
        operation_of_metric(all.emplace_back(column_metric(criteria.rank_by)));
    if (!ranked.empty()) all.push_back(operation_error_rate(ranked));
  }
  for (const Operation& operation : config.first->operations()) {
    all.push_back(operation_error_rate(escape_pointer_segment(operation.name)));
    all.push_back(busiest_node_share_metric(operation.name));
  }
  return all;
}

}  // namespace shardsim
