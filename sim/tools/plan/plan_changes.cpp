#include "sim/tools/plan/plan_changes.h"

#include <fmt/format.h>

#include <cmath>
#include <optional>
#include <string>
#include <utility>

#include "sim/scenario/demand.h"
#include "sim/tools/config/top_settings.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/plan/compared_plans.h"
#include "sim/tools/plan/plan_choices.h"
#include "sim/tools/sweep/sweep_document.h"

namespace shardsim {

double unchanged_max_throughput(const RankedSweep& ranked, std::size_t design,
                                const ShardingPlan& plan) {
  constexpr double kPrecision = 0.05;
  const Point& point = ranked.sweep_point_of_design(design);
  if (!plan.is_changed || plan.changed_statements == 0 || point.closed_loop) return NAN;
  JsonValue config = point.config;
  set_value(config, kSqlSetting, JsonValue::of_string("unchanged"));
  const ConfigFile& file = ranked.config;
  const auto [scenario, report] = read_scenario(config, file.file, file.folder, *file.registries);
  return report.errors.empty() ? measure_demand(scenario, kPrecision).bound() : NAN;
}

Document plan_changes_document(const RankedSweep& ranked) {
  if (ranked.ranking.groups.empty()) return {};
  DataTable table{.columns = {{"plan"},
                              {"to change", Align::right},
                              {"ops/s before", Align::right},
                              {"refused before", Align::right}}};
  bool has_change = false;
  for (const std::size_t design : ranked.ranking.groups.front().order) {
    const PointRuns& point = ranked.ranking.points[design];
    if (selected_value(point.values, kPlanSetting) == nullptr ||
        table.rows.size() == kMaxDescribedPlans)
      break;
    const std::optional<ShardingPlan> plan = sharding_plan_of_design(ranked, design);
    if (!plan || !plan->is_changed) continue;
    has_change |= plan->changed_statements > 0;
    const double rate = unchanged_max_throughput(ranked, design, *plan);
    const std::string text = std::isfinite(rate) ? "~" + format_rate(rate) : "the same";
    table.rows.push_back({value_text(*selected_value(point.values, kPlanSetting)),
                          std::to_string(plan->changed_statements),
                          plan->changed_statements > 0 && !std::isfinite(rate)
                              ? ""
                              : text.substr(0, text.find(" ops/s")),
                          format_percent(plan->unchanged_refused_share)});
  }
  if (!has_change) return {};
  Document doc;
  doc.blank_line().table(std::move(table), TableIn::terminal);
  doc.note("Plans are ranked after these statements are changed; ~ marks an estimate");
  return doc;
}

}  // namespace shardsim
