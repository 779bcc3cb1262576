#include "advisor/plan_search/plan_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "advisor/plan_search/plan_optimizer.h"
#include "advisor/plan_search/plan_score.h"
#include "advisor/plan_search/refusal_repair.h"
#include "models/table/schema/key_domains.h"
#include "sim/config/config_writer.h"

namespace shardsim {

namespace {

constexpr std::size_t kMaxSearchedPlans = 5;
/// Two plans differ substantially if this share of the calls accesses a table in which they differ.
constexpr double kMinDifferingCallShare = 0.1;
constexpr const char* kNaivePlanName = "by primary key";

struct PlanCandidate {
  ScoredPlan scored{};
  /// Unless kNoIndex, every table that can join this key's family is in it.
  std::size_t whole_family{kNoIndex};
};

bool plan_has_lookups(const SchemaPlan& plan) {
  return std::ranges::any_of(plan, [](const TableAssignment& t) { return !t.lookups.empty(); });
}

/// With one shard all plans would tie.
PlanTarget with_several_shards(PlanTarget target) {
  target.shards = std::max(target.shards, 2U);
  return target;
}

/// A plan to start from: the whole family of `key`, if any, and the other small tables replicated.
/// Those of the main key are distributed instead if `uses_main_key`; otherwise that key is avoided.
SchemaPlan starting_plan(const PlanSpace& space, std::size_t key, bool uses_main_key) {
  const Schema& schema = space.schema();
  const PlanSpace::Family family = space.family_of(key);
  const std::size_t main_key = space.leading_keys().empty() ? kNoIndex : space.leading_keys()[0];
  const PlanSpace::Family main_family = space.family_of(uses_main_key ? main_key : kNoIndex);
  SchemaPlan plan(family.size());
  for (std::size_t t = 0; t < plan.size(); ++t) {
    const std::vector<TableAssignment>& placements = space.placements(t);
    const auto other_key = std::ranges::find_if(placements, [&](const TableAssignment& p) {
      return p.key_column != kNoIndex && schema.tables()[t].domains[p.key_column] != main_key;
    });
    if (family[t] || main_family[t]) {
      plan[t] = family[t] ? *family[t] : *main_family[t];
    } else if (std::ranges::contains(placements, TableRole::reference, &TableAssignment::role)) {
      plan[t].role = TableRole::reference;
    } else if (other_key != placements.end()) {
      plan[t] = *other_key;
    } else if (placements.size() == 1 || placements[0].key_column != kNoIndex) {
      plan[t] = placements[0];
    }
  }
  return plan;
}

/// For each leading key, the best plan with its whole family and the local optimum next to it, each
/// without and with lookup indexes. The best first; among equals, the first found.
std::vector<PlanCandidate> find_plan_candidates(const PlanSpace& space, const PlanTarget& target,
                                                bool may_enumerate) {
  PlanOptimizer optimizer{space, target};
  std::vector<std::pair<std::size_t, SchemaPlan>> starts;
  std::vector<std::size_t> keys = space.leading_keys();
  keys.push_back(kNoIndex);
  for (const std::size_t key : keys) {
    for (const bool uses_main_key : {true, false}) {
      SchemaPlan plan = starting_plan(space, key, uses_main_key);
      const auto is_same = [&](const auto& start) { return start.second == plan; };
      if (space.allows(plan) && std::ranges::none_of(starts, is_same)) {
        starts.emplace_back(key, std::move(plan));
      }
    }
  }
  if (starts.empty()) starts.emplace_back(kNoIndex, space.naive_plan());
  std::vector<PlanCandidate> found;
  const auto add = [&](ScoredPlan scored, PlanOptimizer::Constraints constraints) {
    const auto is_same = [&](const PlanCandidate& c) { return c.scored.plan == scored.plan; };
    if (std::ranges::any_of(found, is_same)) return;
    scored = optimizer.settle_ties(std::move(scored.plan), constraints);
    if (std::ranges::any_of(found, is_same)) return;
    const auto worse = std::ranges::find_if(found, [&](const PlanCandidate& c) {
      return c.scored.score > scored.score + PlanOptimizer::kTolerance;
    });
    found.insert(worse, {std::move(scored), constraints.fixed_key});
  };
  for (const bool has_lookups : {false, true}) {
    if (has_lookups && !target.has_lookup_indexes) break;
    for (auto& [key, plan] : starts) {
      if (key == kNoIndex) continue;
      ScoredPlan whole = optimizer.descend(plan, {has_lookups, key});
      plan = whole.plan;
      add(std::move(whole), {has_lookups, key});
    }
    for (const auto& [key, plan] : starts)
      add(optimizer.descend(plan, {has_lookups}), {has_lookups});
    add(optimizer.perturb(found[0].scored, has_lookups), {has_lookups});
    if (may_enumerate) add(optimizer.enumerate(found[0].scored, has_lookups), {has_lookups});
  }
  return found;
}

bool plans_differ_substantially(const Schema& schema, const SchemaPlan& a, const SchemaPlan& b) {
  const auto is_placed_differently = [&](const SchemaAccess& access) {
    const std::size_t t = access.table;
    return a[t].role != b[t].role || (a[t].role == TableRole::distributed &&
                                      schema.key_domain(a, t) != schema.key_domain(b, t));
  };
  double share = 0;
  for (const SchemaCall& call : schema.calls()) {
    const bool differs = std::ranges::any_of(call.steps, [&](const SchemaStep& step) {
      return std::ranges::any_of(step.accesses, is_placed_differently);
    });
    share += differs ? call.share : 0;
  }
  return share >= kMinDifferingCallShare;
}

/// Keeps the best plan, the best without lookup indexes, and then the best with each whole family.
/// Fills up with the next best plans that differ substantially from all of these.
std::vector<PlanCandidate> select_plan_candidates(const Schema& schema,
                                                  const std::vector<PlanCandidate>& all) {
  std::vector<std::size_t> chosen{0};
  const auto choose_each = [&](const auto& is_wanted, const auto& is_covered_by) {
    for (std::size_t i = 1; i < all.size() && chosen.size() < kMaxSearchedPlans; ++i) {
      const auto covers = [&](std::size_t j) { return i == j || is_covered_by(all[i], all[j]); };
      if (is_wanted(all[i]) && std::ranges::none_of(chosen, covers)) chosen.push_back(i);
    }
  };
  const auto lacks_lookups = [](const PlanCandidate& c) {
    return !plan_has_lookups(c.scored.plan);
  };
  const auto are_alike = [&](const PlanCandidate& a, const PlanCandidate& b) {
    return !plans_differ_substantially(schema, a.scored.plan, b.scored.plan);
  };
  choose_each(lacks_lookups, [&](const auto&, const auto& other) { return lacks_lookups(other); });
  choose_each([](const PlanCandidate& c) { return c.whole_family != kNoIndex; },
              [&](const PlanCandidate& c, const PlanCandidate& other) {
                return other.whole_family == c.whole_family ||
                       (other.whole_family != kNoIndex && are_alike(c, other));
              });
  choose_each([](const PlanCandidate&) { return true; }, are_alike);
  std::ranges::sort(chosen);
  std::vector<PlanCandidate> selected;
  for (const std::size_t i : chosen) selected.push_back(all[i]);
  return selected;
}

/// The plan's key domains, the one with the most table accesses first.
std::vector<std::size_t> plan_keys_by_use(const Schema& schema, const SchemaPlan& plan) {
  std::map<std::size_t, double> use;
  for (const SchemaCall& call : schema.calls()) {
    for (const SchemaStep& step : call.steps) {
      for (const SchemaAccess& access : step.accesses) {
        if (plan[access.table].role != TableRole::distributed) continue;
        use[schema.key_domain(plan, access.table)] += call.share * step.mean_repeats();
      }
    }
  }
  std::vector<std::size_t> keys;
  for (const auto& entry : use) keys.push_back(entry.first);
  std::ranges::stable_sort(keys, std::greater{}, [&](std::size_t key) { return use[key]; });
  return keys;
}

/// Keeps the best candidate first.
void repair_refusals(const PlanSpace& space, const PlanTarget& target,
                     std::vector<PlanCandidate>& candidates) {
  const Schema& schema = space.schema();
  bool has_changed = false;
  for (PlanCandidate& candidate : candidates) {
    if (candidate.whole_family == kNoIndex) continue;
    SchemaPlan plan =
        with_refusals_repaired(schema, candidate.scored.plan, candidate.whole_family, target);
    if (plan == candidate.scored.plan || !space.allows(plan)) continue;
    const double score = plan_score(schema, plan, target);
    if (score >= candidate.scored.score) continue;
    candidate.scored.score = score;
    candidate.scored.plan = std::move(plan);
    has_changed = true;
  }
  if (has_changed)
    std::ranges::stable_sort(candidates, {}, [](const PlanCandidate& c) { return c.scored.score; });
}

std::string plan_candidate_name(const PlanSpace& space, const PlanCandidate& candidate) {
  const Schema& schema = space.schema();
  const SchemaPlan& plan = candidate.scored.plan;
  std::vector<std::size_t> keys = plan_keys_by_use(schema, plan);
  if (keys.size() > 1 && plan == space.naive_plan() && schema.chosen_key() == kNoIndex)
    return kNaivePlanName;
  if (keys.empty()) return "unsharded";
  if (candidate.whole_family == keys[0]) keys.resize(1);
  // A family that is not the most used one still names the plan that was built around it.
  if (keys.size() > 1 && candidate.whole_family != kNoIndex) {
    keys = {candidate.whole_family, keys[0]};
  }
  return fmt::format("by {}{}{}", key_domain_name(schema, keys[0]),
                     keys.size() > 1 ? " and " + key_domain_name(schema, keys[1]) : "",
                     plan_has_lookups(plan) ? " with lookups" : "");
}

}  // namespace

std::vector<NamedPlan> search_schema_plans(const Schema& schema, const PlanTarget& target) {
  std::vector<NamedPlan> plans;
  const auto add = [&](const std::string& name, const SchemaPlan& plan) {
    if (std::ranges::contains(plans, plan, &NamedPlan::plan)) return;
    std::string unique = name;
    for (int n = 2; std::ranges::contains(plans, unique, &NamedPlan::name); ++n) {
      unique = fmt::format("{}, variant {}", name, n);
    }
    plans.push_back({std::move(unique), plan});
  };
  const PlanTarget scored = with_several_shards(target);
  const PlanSpace space{schema, scored};
  std::vector<PlanCandidate> candidates = find_plan_candidates(space, scored, true);
  repair_refusals(space, scored, candidates);
  for (const PlanCandidate& candidate : select_plan_candidates(schema, candidates)) {
    add(plan_candidate_name(space, candidate), candidate.scored.plan);
  }
  if (schema.chosen_key() == kNoIndex) add(kNaivePlanName, space.naive_plan());
  return plans;
}

SchemaPlan best_plan_by_local_search(const Schema& schema, const PlanTarget& target) {
  const PlanTarget scored = with_several_shards(target);
  return find_plan_candidates({schema, scored}, scored, false)[0].scored.plan;
}

std::string plan_search_rule(const PlanTarget& target) {
  return fmt::format(
      "Plans are scored by the load on the most loaded {}, with refusals and table locks. Up to {} "
      "that differ substantially are simulated, and the plan by primary key.",
      target.shards > 1 ? fmt::format("of {} shards", target.shards)
                        : "shard, as if there were two",
      kMaxSearchedPlans);
}

std::string plan_setting_json(const Schema& schema, const SchemaPlan& plan) {
  JsonValue all = JsonValue::of_object();
  for (std::size_t t = 0; t < plan.size(); ++t) {
    const SchemaTable& table = schema.tables()[t];
    const auto name_of = [&](std::size_t c) { return json_string(table.column_name(c)); };
    JsonValue own = JsonValue::of_object();
    if (plan[t].role != TableRole::distributed) {
      own = json_string(plan[t].role == TableRole::reference ? "reference" : "single_shard");
    } else if (plan[t].through != kNoIndex) {
      own.members.emplace_back("through", name_of(table.foreign_keys[plan[t].through].columns[0]));
    } else {
      own.members.emplace_back("shard_key", name_of(plan[t].key_column));
    }
    if (!plan[t].lookups.empty()) {
      own.members.emplace_back("lookups", json_names(table.column_names(plan[t].lookups)));
    }
    JsonValue indexes{.kind = JsonValue::Kind::array};
    for (const GlobalIndex& index : plan[t].indexes) {
      JsonValue& item = indexes.elements.emplace_back(JsonValue::of_object());
      item.members.emplace_back("columns", json_names(table.column_names(index.columns)));
      item.members.emplace_back("kind", json_string("global"));
    }
    if (!indexes.elements.empty()) own.members.emplace_back("indexes", std::move(indexes));
    all.members.emplace_back(table.name, std::move(own));
  }
  return compact_json_text(all);
}

}  // namespace shardsim
