#include "advisor/plan_search/plan_optimizer.h"

#include <algorithm>
#include <limits>
#include <map>
#include <numeric>
#include <set>
#include <tuple>

#include "advisor/plan_search/plan_score.h"
#include "sim/engine/random.h"

namespace shardsim {

namespace {

// Work is counted in memo lookups, so that the limits do not depend on the machine.
constexpr std::uint64_t kPlanWorkPerRoutedAccess = 20;
constexpr std::uint64_t kMaxPlanWorkForGroups = 1'000'000;
constexpr std::uint64_t kMaxPlanWorkPerDescent = 8'000'000;
constexpr std::uint64_t kMaxPlanWorkForPerturbing = 1'000'000;
constexpr double kMaxEnumeratedLookups = 2'000'000;
constexpr int kMaxTiePasses = 16;

/// By table: an index into PlanSpace::placements().
using PlacementGroup = std::map<std::size_t, std::size_t>;

template <class Predicate>
bool add_to_placement_group(const PlanSpace& space, PlacementGroup& group, std::size_t table,
                            const Predicate& is_wanted) {
  const std::vector<TableAssignment>& placements = space.placements(table);
  const auto at = std::ranges::find_if(placements, is_wanted);
  return at != placements.end() &&
         group.emplace(table, static_cast<std::size_t>(at - placements.begin())).second;
}

/// Adds those of `tables` that can take their shard key from a table of the group.
void add_children_to_placement_group(const PlanSpace& space, PlacementGroup& group,
                                     const std::vector<std::size_t>& tables) {
  for (bool has_grown = true; has_grown;) {
    has_grown = false;
    for (const std::size_t t : tables) {
      has_grown |= add_to_placement_group(space, group, t, [&](const TableAssignment& p) {
        return p.through != kNoIndex &&
               group.contains(space.schema().tables()[t].foreign_keys[p.through].table);
      });
    }
  }
}

}  // namespace

PlanOptimizer::PlanOptimizer(const PlanSpace& space, const PlanTarget& target)
    : space_(space),
      schema_(space.schema()),
      target_(target),
      tables_of_call_(schema_.calls().size()),
      inputs_of_call_(schema_.calls().size()),
      calls_with_input_(schema_.tables().size()),
      loads_(schema_.calls().size()),
      table_hashes_(schema_.tables().size()),
      is_fixed_(schema_.tables().size()),
      table_marks_(schema_.tables().size()),
      call_marks_(schema_.calls().size()) {
  for (std::size_t t = 0; t < schema_.tables().size(); ++t) {
    for (const std::size_t call : space.calls_of(t)) tables_of_call_[call].push_back(t);
  }
  for (std::size_t call = 0; call < tables_of_call_.size(); ++call) {
    std::set<std::size_t> inputs;
    for (const std::size_t t : tables_of_call_[call]) {
      inputs.insert(t);
      for (const SchemaForeignKey& key : schema_.tables()[t].foreign_keys) inputs.insert(key.table);
    }
    inputs_of_call_[call].assign(inputs.begin(), inputs.end());
    for (const std::size_t t : inputs) calls_with_input_[t].push_back(call);
  }
  find_group_changes();
}

// The groups co-locate the tables of a call, the most frequent call first, or of a key domain.
void PlanOptimizer::find_group_changes() {
  std::set<PlacementGroup> seen;
  const auto add = [&](const PlacementGroup& group) {
    if (group.size() < 2 || !seen.insert(group).second) return;
    Change& change = group_changes_.emplace_back();
    for (const auto& [table, i] : group) change.emplace_back(table, space_.placements(table)[i]);
  };
  std::map<std::size_t, PlacementGroup> by_domain;
  for (std::size_t c = 0; c < tables_of_call_.size(); ++c) {
    std::map<std::size_t, PlacementGroup> by_variable;
    for (const SchemaStep& step : schema_.calls()[c].steps) {
      for (const SchemaAccess& access : step.accesses) {
        for (const ColumnBinding& b : access.bindings) {
          const auto is_key = [&](const TableAssignment& p) { return p.key_column == b.column; };
          const std::size_t domain = schema_.tables()[access.table].domains[b.column];
          add_to_placement_group(space_, by_variable[b.variable], access.table, is_key);
          add_to_placement_group(space_, by_domain[domain], access.table, is_key);
        }
      }
    }
    for (auto& [variable, group] : by_variable) {
      add(group);
      add_children_to_placement_group(space_, group, tables_of_call_[c]);
      add(group);
    }
    for (const TableRole role : {TableRole::reference, TableRole::single_shard}) {
      PlacementGroup group;
      for (const std::size_t t : tables_of_call_[c]) {
        add_to_placement_group(space_, group, t, [&](const auto& p) { return p.role == role; });
      }
      add(group);
    }
  }
  for (const auto& [domain, group] : by_domain) add(group);
}

void PlanOptimizer::start_from(SchemaPlan plan, Constraints constraints) {
  plan_ = std::move(plan);
  constraints_ = constraints;
  changed_at_.assign(plan_.size(), ++changes_);
  for (std::size_t t = 0; t < plan_.size(); ++t) {
    update_table_hash(t);
    is_fixed_[t] = plan_[t].role == TableRole::distributed &&
                   schema_.key_domain(plan_, t) == constraints.fixed_key;
  }
  for (std::size_t c = 0; c < loads_.size(); ++c) loads_[c] = memoized_load(c);
  work_ = 0;
}

ScoredPlan PlanOptimizer::current() const {
  return {plan_, std::accumulate(loads_.begin(), loads_.end(), 0.0)};
}

void PlanOptimizer::update_table_hash(std::size_t table) {
  const TableAssignment& own = plan_[table];
  std::uint64_t hash = mix64(1, static_cast<std::uint64_t>(own.role));
  if (own.role == TableRole::distributed) {
    const std::size_t owner = schema_.key_owner(plan_, table);
    for (const std::size_t part : {own.through, owner, plan_[owner].key_column}) {
      hash = mix64(hash, part);
    }
    for (const std::size_t column : own.lookups) hash = mix64(hash, column);
  }
  table_hashes_[table] = hash;
}

double PlanOptimizer::memoized_load(std::size_t call) {
  std::uint64_t hash = mix64(1, call);
  for (const std::size_t t : inputs_of_call_[call]) hash = mix64(hash, table_hashes_[t]);
  ++work_;
  const auto [at, is_new] = memo_.try_emplace(hash);
  if (is_new) {
    const SchemaCall& own = schema_.calls()[call];
    at->second = own.share * call_load(schema_, plan_, own, target_);
    for (const SchemaStep& step : own.steps) {
      work_ += kPlanWorkPerRoutedAccess * step.accesses.size();
    }
  }
  return at->second;
}

void PlanOptimizer::add_dependent_tables(std::vector<std::size_t>& tables) {
  for (const std::size_t t : tables) table_marks_[t] = attempt_;
  for (std::size_t next = 0; next < tables.size();) {
    const std::size_t parent = tables[next++];
    for (const std::size_t child : space_.children(parent)) {
      const std::size_t through = plan_[child].through;
      if (through == kNoIndex || table_marks_[child] == attempt_ ||
          schema_.tables()[child].foreign_keys[through].table != parent) {
        continue;
      }
      table_marks_[child] = attempt_;
      tables.push_back(child);
    }
  }
  work_ += tables.size();
}

bool PlanOptimizer::try_change(Change change, double max_increase) {
  std::erase_if(change, [this](const auto& entry) { return plan_[entry.first] == entry.second; });
  if (change.empty() || std::ranges::contains(change, forced_table_, &Change::value_type::first)) {
    return false;
  }
  const auto exchange = [&] {
    for (auto& [table, assignment] : change) std::swap(plan_[table], assignment);
  };
  exchange();
  ++attempt_;
  std::vector<std::size_t> tables;
  for (const auto& entry : change) tables.push_back(entry.first);
  add_dependent_tables(tables);
  const auto is_valid = [this](std::size_t t) {
    return space_.has_valid_key(plan_, t) &&
           (!is_fixed_[t] || (plan_[t].role == TableRole::distributed &&
                              schema_.key_domain(plan_, t) == constraints_.fixed_key));
  };
  if (!std::ranges::all_of(tables, is_valid)) {
    exchange();
    return false;
  }
  for (const std::size_t t : tables) update_table_hash(t);
  std::vector<std::pair<std::size_t, double>> new_loads;
  double increase = 0;
  for (const std::size_t t : tables) {
    for (const std::size_t call : calls_with_input_[t]) {
      if (std::exchange(call_marks_[call], attempt_) == attempt_) continue;
      increase += new_loads.emplace_back(call, memoized_load(call)).second - loads_[call];
    }
  }
  if (increase >= max_increase || !space_.allows(plan_)) {
    exchange();
    for (const std::size_t t : tables) update_table_hash(t);
    return false;
  }
  ++changes_;
  for (const auto& [call, load] : new_loads) {
    loads_[call] = load;
    for (const std::size_t t : tables_of_call_[call]) changed_at_[t] = changes_;
  }
  for (const std::size_t t : tables) {
    for (const std::size_t child : space_.children(t)) changed_at_[child] = changes_;
    for (const SchemaForeignKey& key : schema_.tables()[t].foreign_keys) {
      changed_at_[key.table] = changes_;
    }
  }
  return true;
}

// A new placement may pay off only with lookup indexes, so it is tried with none and with all.
bool PlanOptimizer::try_placements(const Change& change) {
  const bool is_better = try_change(change, -kTolerance);
  if (!constraints_.has_lookups) return is_better;
  Change indexed = change;
  for (auto& [table, own] : indexed) own.lookups = space_.lookup_columns(table, own);
  return (indexed != change && try_change(std::move(indexed), -kTolerance)) || is_better;
}

void PlanOptimizer::improve_table(std::size_t table) {
  for (const TableAssignment& placement : space_.placements(table)) {
    try_placements({{table, placement}});
  }
  if (!constraints_.has_lookups) return;
  for (const std::size_t column : space_.lookup_columns(table, plan_[table])) {
    TableAssignment toggled = plan_[table];
    if (std::erase(toggled.lookups, column) == 0) {
      toggled.lookups.insert(std::ranges::lower_bound(toggled.lookups, column), column);
    }
    try_change({{table, std::move(toggled)}}, -kTolerance);
  }
}

void PlanOptimizer::improve_all(std::uint64_t since) {
  std::vector<std::uint64_t> table_tried_at(plan_.size(), since);
  std::vector<std::uint64_t> group_tried_at(group_changes_.size(), since);
  std::uint64_t group_work = 0;
  for (std::uint64_t before = 0; before != changes_;) {
    before = changes_;
    for (std::size_t t = 0; t < plan_.size() && work_ < kMaxPlanWorkPerDescent; ++t) {
      if (changed_at_[t] <= std::exchange(table_tried_at[t], changes_)) continue;
      improve_table(t);
    }
    if (before != changes_) continue;
    for (std::size_t g = 0; g < group_changes_.size() && group_work < kMaxPlanWorkForGroups; ++g) {
      const std::uint64_t tried_at = std::exchange(group_tried_at[g], changes_);
      const auto is_news = [&](const auto& entry) { return changed_at_[entry.first] > tried_at; };
      if (std::ranges::none_of(group_changes_[g], is_news)) continue;
      const std::uint64_t work_before = work_;
      try_placements(group_changes_[g]);
      group_work += work_ - work_before;
    }
  }
}

ScoredPlan PlanOptimizer::descend(SchemaPlan start, Constraints constraints) {
  start_from(std::move(start), constraints);
  improve_all(0);
  return current();
}

ScoredPlan PlanOptimizer::perturb(ScoredPlan best, bool has_lookups) {
  std::uint64_t spent = 0;
  for (std::size_t t = 0; t < best.plan.size(); ++t) {
    for (const TableAssignment& placement : space_.placements(t)) {
      if (spent > kMaxPlanWorkForPerturbing) return best;
      if (space_.calls_of(t).empty() || placement == best.plan[t]) continue;
      SchemaPlan plan = best.plan;
      plan[t] = placement;
      space_.repair_around(plan, t);
      spent += loads_.size() + plan.size();
      if (!space_.allows(plan)) continue;
      Change change;
      for (std::size_t i = 0; i < plan.size(); ++i) change.emplace_back(i, std::move(plan[i]));
      start_from(best.plan, {has_lookups});
      const std::uint64_t since = changes_;
      try_change(std::move(change), std::numeric_limits<double>::infinity());
      for (const std::size_t forced : {t, kNoIndex}) {
        forced_table_ = forced;
        improve_all(since);
      }
      spent += work_;
      if (ScoredPlan own = current(); own.score < best.score - kTolerance) best = std::move(own);
    }
  }
  return best;
}

std::vector<TableAssignment> PlanOptimizer::all_assignments(std::size_t table,
                                                            bool has_lookups) const {
  std::vector<TableAssignment> all;
  for (const TableAssignment& placement : space_.placements(table)) {
    const std::size_t first = all.size();
    all.push_back(placement);
    if (!has_lookups) continue;
    for (const std::size_t column : space_.lookup_columns(table, placement)) {
      for (std::size_t i = first, end = all.size(); i < end; ++i) {
        TableAssignment indexed = all[i];
        indexed.lookups.push_back(column);
        all.push_back(std::move(indexed));
      }
    }
  }
  return all;
}

ScoredPlan PlanOptimizer::enumerate(ScoredPlan best, bool has_lookups) {
  std::vector<std::vector<TableAssignment>> choices;
  auto lookups = static_cast<double>(loads_.size() + best.plan.size());
  for (std::size_t t = 0; t < best.plan.size(); ++t) {
    lookups *= static_cast<double>(choices.emplace_back(all_assignments(t, has_lookups)).size());
    if (lookups > kMaxEnumeratedLookups) return best;
  }
  start_from(best.plan, {});
  for (std::size_t t = 0; t < plan_.size(); ++t) plan_[t] = choices[t][0];
  std::vector<std::size_t> digits(plan_.size());
  for (std::size_t carry = 0; carry < plan_.size() && work_ < 2 * kMaxPlanWorkPerDescent;) {
    if (space_.allows(plan_)) {
      for (std::size_t t = 0; t < plan_.size(); ++t) update_table_hash(t);
      double score = 0;
      for (std::size_t c = 0; c < loads_.size() && score < best.score; ++c) {
        score += memoized_load(c);
      }
      if (score < best.score - kTolerance) best = {plan_, score};
    }
    for (carry = 0; carry < plan_.size(); ++carry) {
      digits[carry] = (digits[carry] + 1) % choices[carry].size();
      plan_[carry] = choices[carry][digits[carry]];
      if (digits[carry] != 0) break;
    }
  }
  return best;
}

/// `family_bytes` is by domain.
bool PlanOptimizer::settle_table(std::size_t table, std::vector<double>& family_bytes) {
  for (const std::size_t column : std::vector{plan_[table].lookups}) {
    TableAssignment fewer = plan_[table];
    std::erase(fewer.lookups, column);
    try_change({{table, std::move(fewer)}}, kTolerance);
  }
  const SchemaTable& own = schema_.tables()[table];
  const auto add_to_family = [&](double bytes) {
    if (plan_[table].role != TableRole::distributed) return;
    family_bytes[schema_.key_domain(plan_, table)] += bytes;
  };
  const auto rank = [&](const TableAssignment& p) {
    double others = 0;  // the bytes of the family's other tables
    if (p.key_column != kNoIndex) {
      others = family_bytes[own.domains[p.key_column]];
    } else if (p.through != kNoIndex) {
      const std::size_t parent = own.foreign_keys[p.through].table;
      const bool has_key = plan_[parent].role == TableRole::distributed;
      others = has_key ? family_bytes[schema_.key_domain(plan_, parent)] : 0;
    }
    return std::tuple{-std::max(others, 0.0), p.role != TableRole::reference,
                      p.role != TableRole::single_shard, p.through != kNoIndex};
  };
  add_to_family(-own.bytes());
  std::vector<TableAssignment> preferred = space_.placements(table);
  const auto present = rank(plan_[table]);
  std::erase_if(preferred, [&](const TableAssignment& p) { return rank(p) >= present; });
  std::ranges::stable_sort(preferred, {}, rank);
  // A minor table leaves a family of its own even if all its calls then go to one shard.
  const bool is_alone = plan_[table].role == TableRole::distributed && std::get<0>(present) > -1;
  const double allowance = is_alone && space_.is_minor(table) ? space_.call_share(table) : 0;
  const bool has_moved = std::ranges::any_of(preferred, [&](const TableAssignment& p) {
    return try_change({{table, p}},
                      kTolerance + (p.role == TableRole::distributed ? 0 : allowance));
  });
  add_to_family(own.bytes());
  return has_moved;
}

ScoredPlan PlanOptimizer::settle_ties(SchemaPlan start, Constraints constraints) {
  start_from(std::move(start), constraints);
  bool has_moved = true;
  for (int pass = 0; pass < kMaxTiePasses && has_moved; ++pass) {
    std::vector<double> family_bytes(schema_.domains().size());
    for (std::size_t t = 0; t < plan_.size(); ++t) {
      if (plan_[t].role != TableRole::distributed) continue;
      family_bytes[schema_.key_domain(plan_, t)] += schema_.tables()[t].bytes();
    }
    has_moved = false;
    for (std::size_t t = 0; t < plan_.size() && work_ < kMaxPlanWorkPerDescent; ++t) {
      has_moved |= settle_table(t, family_bytes);
    }
  }
  return current();
}

}  // namespace shardsim
