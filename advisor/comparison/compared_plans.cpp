#include "advisor/comparison/compared_plans.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>
#include <vector>

#include "advisor/comparison/plan_changes.h"
#include "advisor/comparison/plan_choices.h"
#include "advisor/plan/plan_json.h"
#include "sim/tools/output/sweep_document.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// Whether the shard key of a distributed table is a key of the table, or refers to another table.
bool shard_key_identifies_entity(const PlannedTable& table) {
  const auto is_key = [&](const std::vector<std::string>& columns) {
    return columns.size() == 1 && columns[0] == table.shard_key;
  };
  return table.is_key_unique ||
         std::ranges::any_of(table.foreign_keys, is_key, &PlannedForeignKey::columns);
}

/// Lower is simpler: the families whose key is a mere attribute, the foreign keys that cross
/// shards, the families, the lost unique constraints, and the statements to change.
using Complexity = std::array<std::size_t, 5>;
Complexity complexity_of_plan(const ShardingPlan& plan) {
  std::size_t families = 0;
  std::set<std::size_t> of_entities;
  std::size_t crossing = 0;
  std::size_t lost = 0;
  for (const PlannedTable& table : plan.tables) {
    const bool is_distributed = table.role == TableRole::distributed;
    if (is_distributed) families = std::max(families, table.family + 1);
    if (is_distributed && shard_key_identifies_entity(table)) of_entities.insert(table.family);
    for (const PlannedConstraint& constraint : table.unique_constraints)
      lost += constraint.holds ? 0 : 1;
    for (const PlannedForeignKey& key : table.foreign_keys) {
      const PlannedTable& parent = plan.tables[key.table];
      const bool is_local =
          parent.role == TableRole::reference ||
          (parent.role == table.role && (!is_distributed || parent.family == table.family));
      crossing += is_local || key.is_inferred ? 0 : 1;
    }
  }
  return {families - of_entities.size(), crossing, families, lost, plan.changed_statements};
}

}  // namespace

std::optional<ShardingPlan> sharding_plan_of_design(const RankedSweep& ranked, std::size_t design) {
  const Point& point = ranked.sweep_point_of_design(design);
  if (!has_several_tables(point.config)) return {};
  const auto index = static_cast<std::size_t>(&point - ranked.config.points.data());
  return sharding_plan_of(*ranked.config.known_scenario(index));
}

std::size_t design_of_chosen_plan(const RankedSweep& ranked) {
  const RankedGroup& group = ranked.ranking.groups.front();
  if (group.finalists.size() == 1 || ranked.ranking.are_all_flagged(group))
    return group.order.front();
  return group.simplest_finalist([&](std::size_t design) {
    const std::optional<ShardingPlan> plan = sharding_plan_of_design(ranked, design);
    return plan ? complexity_of_plan(*plan) : Complexity{};
  });
}

std::optional<ChosenPlan> choose_plan(const RankedSweep& ranked) {
  const Ranking& ranking = ranked.ranking;
  if (ranking.groups.empty()) return {};
  const std::size_t design = design_of_chosen_plan(ranked);
  const PointRuns& point = ranking.points[design];
  if (!point.runs.front()->has_metrics()) return {};
  std::optional<ShardingPlan> plan = sharding_plan_of_design(ranked, design);
  if (!plan) return {};
  ChosenPlan chosen{.name = point.values.empty() ? "" : design_name(point.values),
                    .plan = std::move(*plan),
                    .is_searched = is_searched_plan(point.values)};
  if (selected_value(point.values, kPlanSetting) == nullptr) {
    // The sweep does not compare plans, unless it sets a part of one.
    const auto is_part = [](const auto& value) { return is_within(value.first, kPlanSetting); };
    if (std::ranges::none_of(point.values, is_part)) chosen.name.clear();
  }
  if (chosen.name.empty()) return chosen;
  std::vector<std::string> reasons;
  const Contest& contest = ranking.groups.front().comparison_that_decided_winner();
  if (contest.leaders.size() > 1) {
    reasons.emplace_back(contest.result == Contest::Result::tie
                             ? "a tie; the simplest leader"
                             : "no clear winner; the simplest leader");
  }
  if (ranking.flags[design] != DesignFlag::none)
    reasons.emplace_back(disqualification_label(ranking.flags[design]));
  if (ranking.groups.size() > 1) reasons.emplace_back("other conditions may favor another plan");
  chosen.reason = join_with_commas(reasons);
  return chosen;
}

Json sharding_json(const RankedSweep& ranked) {
  const std::optional<ChosenPlan> chosen = choose_plan(ranked);
  if (!chosen) return {};
  Json plans = Json::array();
  const std::size_t best = design_of_chosen_plan(ranked);
  plans.push_back(sharding_plan_json(chosen->name, chosen->plan, true,
                                     unchanged_max_throughput(ranked, best, chosen->plan)));
  for (const std::size_t design : ranked.ranking.groups.front().order) {
    if (chosen->name.empty() || plans.size() == kMaxDescribedPlans) break;
    if (design == best) continue;
    if (const std::optional<ShardingPlan> plan = sharding_plan_of_design(ranked, design)) {
      plans.push_back(sharding_plan_json(design_name(ranked.ranking.points[design].values), *plan,
                                         false, unchanged_max_throughput(ranked, design, *plan)));
    }
  }
  return {{"search_rule", chosen->is_searched ? chosen->plan.search_rule : ""},
          {"caveat", chosen->reason},
          {"plans", std::move(plans)},
          {"assumptions", chosen->plan.assumptions}};
}

Json sharding_json(const Scenario& scenario) {
  const std::optional<ShardingPlan> plan = sharding_plan_of(scenario);
  if (!plan) return {};
  Json plans = Json::array();
  plans.push_back(sharding_plan_json("", *plan, true, NAN));
  return {{"search_rule", ""},
          {"caveat", ""},
          {"plans", std::move(plans)},
          {"assumptions", plan->assumptions}};
}

}  // namespace shardsim
