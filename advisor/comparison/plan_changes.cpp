#include "advisor/comparison/plan_changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "advisor/comparison/compared_plans.h"
#include "advisor/comparison/plan_choices.h"
#include "advisor/plan/plan_json.h"
#include "advisor/plan/plan_tables.h"
#include "sim/engine/error.h"
#include "sim/tools/output/sweep_document.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/top_settings.h"
#include "sim/tools/search/searched_design.h"

namespace shardsim {

namespace {

/// A plan that is ranked last for a few statements may be worth rewriting them.
Document faster_refused_plan_note(const RankedSweep& ranked) {
  const Ranking& ranking = ranked.ranking;
  const std::vector<std::size_t>& order = ranking.groups.front().order;
  const auto rate = [&](std::size_t d) { return ranking.points[d].mean(kMaxThroughput); };
  const auto design = std::ranges::find(order, DesignFlag::refused_calls,
                                        [&](std::size_t d) { return ranking.flags[d]; });
  if (design == order.end() || !(rate(*design) > rate(order.front()))) return {};
  const std::string* name = selected_value(ranking.points[*design].values, kPlanSetting);
  const std::optional<ShardingPlan> plan = sharding_plan_of_design(ranked, *design);
  if (name == nullptr || !plan) return {};
  std::set<std::string> statements;
  for (const WorkItem& item : plan->work) {
    if (item.kind != WorkItem::Kind::refused_statement) continue;
    for (const ListedStatement& statement : item.statements) statements.insert(statement.name);
  }
  if (statements.empty()) return {};
  const WorkItem& first =
      *std::ranges::find(plan->work, WorkItem::Kind::refused_statement, &WorkItem::kind);
  return Document{}.note(
      fmt::format("The plan \"{}\" is faster once {} rewritten by hand. {}: {}. Set table.plan to "
                  "its name for its work list.",
                  value_text(*name),
                  statements.size() == 1 ? "1 statement is"
                                         : fmt::format("{} statements are", statements.size()),
                  first.statements.front().name, first.problem));
}

}  // namespace

double unchanged_max_throughput(const RankedSweep& ranked, std::size_t design,
                                const ShardingPlan& plan) {
  const Point& point = ranked.sweep_point_of_design(design);
  if (!plan.is_changed || plan.changed_statements == 0 || point.closed_loop) return NAN;
  const auto [known, is_new] = ranked.unchanged_rates.try_emplace(design, NAN);
  if (!is_new) return known->second;
  JsonValue config = point.config;
  set_value(config, kSqlSetting, JsonValue::of_string("unchanged"));
  try {
    const SearchedDesign unchanged{ranked.config, config};
    known->second = kJustBelowBound * unchanged.bound(unchanged.rough_demand());
  } catch (const UsageError&) {
    return NAN;  // the estimate is optional, and the ranking has its own errors
  }
  return known->second;
}

Document plan_changes_document(const RankedSweep& ranked, Verbosity level) {
  if (ranked.ranking.groups.empty()) return {};
  if (level != Verbosity::verbose) return faster_refused_plan_note(ranked);
  auto plans = nlohmann::ordered_json::array();
  for (const std::size_t design : ranked.ranking.groups.front().order) {
    const PointRuns& point = ranked.ranking.points[design];
    if (selected_value(point.values, kPlanSetting) == nullptr || plans.size() == kMaxDescribedPlans)
      break;
    const std::optional<ShardingPlan> plan = sharding_plan_of_design(ranked, design);
    if (!plan || !plan->is_changed || plan->changed_statements == 0) continue;
    const double rate = unchanged_max_throughput(ranked, design, *plan);
    std::vector<std::string> label;
    for (const auto& [setting, value] : point.values) label.push_back(value_text(value));
    plans.push_back(sharding_plan_json(join_with_commas(label), *plan, false, rate));
  }
  Document doc = faster_refused_plan_note(ranked);
  if (plans.empty()) return doc;
  doc.blank_line().table(plan_changes_table(plans, false), TableIn::terminal);
  doc.note("Plans are ranked after these statements are changed; ~ marks an estimate");
  return doc;
}

}  // namespace shardsim
