#include "advisor/plan_search/plan_space.h"

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <tuple>
#include <utility>

#include "advisor/plan_search/global_indexes.h"
#include "advisor/plan_search/key_use.h"
#include "models/table/routing/tenant_rule.h"

namespace shardsim {

namespace {

bool has_nulls(const SchemaTable& table, std::size_t column) {
  return table.config.columns.items[column].null_share > 0;
}

/// Whether a plan can name the foreign key, and the key identifies one row of another table.
bool can_supply_shard_key(const Schema& schema, std::size_t table, std::size_t index) {
  const std::vector<SchemaForeignKey>& keys = schema.tables()[table].foreign_keys;
  const SchemaForeignKey& key = keys[index];
  for (std::size_t i = 0; i < index; ++i) {
    if (keys[i].columns[0] == key.columns[0]) return false;
  }
  const auto is_null = [&](std::size_t c) { return has_nulls(schema.tables()[table], c); };
  return key.table != table && std::ranges::none_of(key.columns, is_null) &&
         std::ranges::any_of(schema.tables()[key.table].unique_keys, [&](const auto& unique) {
           return std::ranges::is_permutation(unique, key.referenced);
         });
}

/// The foreign keys that can supply a shard key, the most reliable first: mandatory, declared, and
/// with many values. An inferred reference with few values is often 0 in place of NULL.
std::vector<std::size_t> key_suppliers(const Schema& schema, std::size_t index) {
  const SchemaTable& table = schema.tables()[index];
  std::vector<std::size_t> keys;
  for (std::size_t k = 0; k < table.foreign_keys.size(); ++k) {
    if (can_supply_shard_key(schema, index, k)) keys.push_back(k);
  }
  std::ranges::stable_sort(keys, std::greater{}, [&](std::size_t k) {
    const std::size_t c = table.foreign_keys[k].columns[0];
    const bool is_inferred = table.config.foreign_keys[k].inferred;
    return std::tuple{!is_inferred && !table.config.columns.items[c].nullable, !is_inferred,
                      table.columns[c].distinct};
  });
  return keys;
}

/// By table and column: whether a primary key, a foreign key or a call has the column.
std::vector<std::vector<bool>> columns_in_keys_or_calls(const Schema& schema) {
  std::vector<std::vector<bool>> is_used;
  for (const SchemaTable& table : schema.tables()) is_used.emplace_back(table.domains.size());
  for (std::size_t t = 0; t < is_used.size(); ++t) {
    const SchemaTable& table = schema.tables()[t];
    if (!table.unique_keys.empty()) {
      for (const std::size_t c : table.unique_keys[0]) is_used[t][c] = true;
    }
    for (const SchemaForeignKey& key : table.foreign_keys) {
      for (const std::size_t c : key.columns) is_used[t][c] = true;
      for (const std::size_t c : key.referenced) is_used[key.table][c] = true;
    }
  }
  for (const SchemaCall& call : schema.calls()) {
    for (const SchemaStep& step : call.steps) {
      for (const SchemaAccess& access : step.accesses) {
        for (const ColumnBinding& b : access.bindings) is_used[access.table][b.column] = true;
        if (access.list_column != kNoIndex) is_used[access.table][access.list_column] = true;
      }
    }
  }
  return is_used;
}

/// By table: whether a statement picks rows of it and locks them, as the workers of a job queue do.
std::vector<bool> find_queue_tables(const Schema& schema) {
  std::vector<bool> is_queue(schema.tables().size());
  for (const SchemaCall& call : schema.calls()) {
    for (const SchemaStep& step : call.steps) {
      for (const SchemaAccess& access : step.accesses) {
        if (access.config->lock != SqlLockStrength::none && access.estimate.unique_key.empty())
          is_queue[access.table] = true;
      }
    }
  }
  return is_queue;
}

SchemaPlan plan_of_family(const PlanSpace::Family& family) {
  SchemaPlan plan;
  for (const auto& placement : family) plan.push_back(placement.value_or(TableAssignment{}));
  return plan;
}

}  // namespace

PlanSpace::PlanSpace(const Schema& schema, const PlanTarget& target)
    : schema_(schema),
      placements_(schema.tables().size()),
      children_(placements_.size()),
      calls_(placements_.size()),
      filtered_columns_(placements_.size()),
      is_small_(placements_.size()),
      belongs_to_main_key_(placements_.size()) {
  for (std::size_t c = 0; c < schema.calls().size(); ++c) {
    for (const SchemaStep& step : schema.calls()[c].steps) {
      for (const SchemaAccess& access : step.accesses) {
        std::vector<std::size_t>& calls = calls_[access.table];
        if (calls.empty() || calls.back() != c) calls.push_back(c);
      }
    }
  }
  find_small_tables();
  find_placements(target);
  if (target.has_lookup_indexes) find_filtered_columns();
  find_leading_keys(target);
  apply_chosen_key();
  find_finer_keys(target);
}

double PlanSpace::call_share(std::size_t table) const {
  double share = 0;
  for (const std::size_t call : calls_[table]) share += schema_.calls()[call].share;
  return share;
}

bool PlanSpace::is_minor(std::size_t table) const {
  constexpr double kMaxCallShare = 0.005;
  constexpr double kMaxBytes = 1e6;
  return (is_small_[table] || schema_.tables()[table].bytes() <= kMaxBytes) &&
         call_share(table) < kMaxCallShare;
}

void PlanSpace::find_small_tables() {
  std::map<double, double> bytes_by_size;  // tables of equal size are all small, or none is
  double total = 0;
  for (const SchemaTable& table : schema_.tables()) {
    if (table.config.size_unknown) continue;
    bytes_by_size[table.bytes()] += table.bytes();
    total += table.bytes();
  }
  double limit = 0;
  double sum = 0;
  for (const auto& [size, bytes] : bytes_by_size) {
    sum += bytes;
    if (sum <= kMaxSmallTablesShare * total && size <= kMaxSmallTableBytes) limit = size;
  }
  for (std::size_t t = 0; t < is_small_.size(); ++t) {
    is_small_[t] = schema_.tables()[t].bytes() <= limit && !schema_.tables()[t].config.size_unknown;
  }
}

void PlanSpace::find_placements(const PlanTarget& target) {
  const std::vector<std::vector<bool>> is_used = columns_in_keys_or_calls(schema_);
  const std::vector<bool> is_queue = find_queue_tables(schema_);
  SchemaPlan& naive = naive_plan_ = schema_.naive_plan();
  for (std::size_t t = 0; t < placements_.size(); ++t) {
    const SchemaTable& table = schema_.tables()[t];
    std::vector<TableAssignment>& own = placements_[t];
    if (naive[t].role == TableRole::distributed) own.push_back(naive[t]);
    for (std::size_t c = 0; c < table.domains.size(); ++c) {
      const bool is_key = is_used[t][c] || !table.config.columns.items[c].key.empty();
      const bool is_candidate =
          table.domains[c] == schema_.chosen_key() ||
          (is_key && schema_.domains()[table.domains[c]].values >= target.shards);
      if (is_candidate && !has_nulls(table, c) && c != naive[t].key_column) {
        own.push_back({.role = TableRole::distributed, .key_column = c});
      }
    }
    const bool has_key_column = !own.empty();
    for (const std::size_t k : key_suppliers(schema_, t))
      own.push_back({.role = TableRole::distributed, .through = k});
    if (is_small_[t] && table.config.partitioned_by.empty())
      own.push_back({.role = TableRole::reference});
    const bool may_stay_whole = is_small_[t] || is_minor(t) || table.config.size_unknown ||
                                (is_queue[t] && table.bytes() <= kMaxSmallTableBytes);
    if (may_stay_whole || !has_key_column) own.push_back({.role = TableRole::single_shard});
    if (const std::optional<TableAssignment>& fixed = schema_.fixed_tables()[t])
      own = {naive[t] = *fixed};
  }
  const NeededGlobalIndexes indexes{schema_, target};
  for (std::size_t t = 0; t < placements_.size(); ++t) {
    indexes.add_to(t, naive[t]);
    for (TableAssignment& placement : placements_[t]) {
      indexes.add_to(t, placement);
      if (placement.through != kNoIndex)
        children_[schema_.tables()[t].foreign_keys[placement.through].table].push_back(t);
    }
  }
}

void PlanSpace::find_filtered_columns() {
  std::vector<std::map<std::size_t, double>> shares(placements_.size());
  for (const SchemaCall& call : schema_.calls()) {
    for (const SchemaStep& step : call.steps) {
      for (const SchemaAccess& access : step.accesses) {
        for (const ColumnBinding& b : access.bindings) {
          if (b.is_filter && !access.config->insert) shares[access.table][b.column] += call.share;
        }
      }
    }
  }
  for (std::size_t t = 0; t < shares.size(); ++t) {
    for (const auto& entry : shares[t]) filtered_columns_[t].push_back(entry.first);
    std::ranges::stable_sort(filtered_columns_[t], std::greater{},
                             [&](std::size_t c) { return shares[t][c]; });
  }
}

void PlanSpace::find_leading_keys(const PlanTarget& target) {
  const std::vector<KeyUse> uses = measure_key_use(schema_);
  std::vector<std::size_t> domains(uses.size());
  std::iota(domains.begin(), domains.end(), 0);
  std::ranges::stable_sort(domains, std::greater{}, [&](std::size_t d) { return uses[d].any; });
  std::size_t main_key = schema_.chosen_key();
  double main_share = 0;
  for (const std::size_t domain : domains) {
    if (uses[domain].any == 0 || schema_.chosen_key() != kNoIndex) break;
    // The first key needs no minimum share, so that a schema with many tables has one.
    const bool leads = leading_keys_.empty() || uses[domain].any > kMinLeadingKeyShare;
    const bool is_known = target.changes_statements && uses[domain].as_reference >= kMinTenantShare;
    if (!(leads || is_known) || schema_.domains()[domain].values < target.shards) continue;
    const Family family = family_of(domain);
    bool has_large_table = false;
    for (std::size_t t = 0; t < family.size(); ++t) has_large_table |= family[t] && !is_small_[t];
    if (!has_large_table) continue;
    if (leads) leading_keys_.push_back(domain);
    const double share =
        is_known ? share_of_calls_with_tenant(schema_, plan_of_family(family)) : uses[domain].any;
    if (share <= main_share) continue;
    main_key = domain;
    main_share = share;
  }
  if (main_key == kNoIndex) return;
  std::erase(leading_keys_, main_key);
  leading_keys_.insert(leading_keys_.begin(), main_key);
  leading_keys_.resize(std::min(leading_keys_.size(), kMaxLeadingKeys));
  const Family family = family_of(main_key);
  for (std::size_t t = 0; t < family.size(); ++t)
    belongs_to_main_key_[t] = family[t] && !schema_.fixed_tables()[t];
}

void PlanSpace::apply_chosen_key() {
  const Family family = family_of(schema_.chosen_key());
  for (std::size_t t = 0; t < family.size(); ++t) {
    if (family[t]) placements_[t] = {naive_plan_[t] = *family[t]};
  }
}

/// A finer key is the table's own ID or that of a parent in the family. It routes no statement that
/// the tenant does not route, and only spreads the largest tenants.
void PlanSpace::find_finer_keys(const PlanTarget& target) {
  finer_keys_.resize(placements_.size());
  if (!target.changes_statements || leading_keys_.empty()) return;
  const KeyDomain& main_key = schema_.domains()[leading_keys_[0]];
  if (!main_key.is_tenant || main_key.top_share * target.shards > kDominantValueLoad) return;
  const SchemaPlan family = plan_of_family(family_of(leading_keys_[0]));
  const auto lacks_tenant = [&](std::size_t call) {
    return std::ranges::any_of(schema_.calls()[call].steps, [&](const SchemaStep& step) {
      const StatementConfig& statement = schema_.config().statements.items[step.statement];
      return statement.overrides_tenant_rule && !statement.knows_tenant;
    });
  };
  for (std::size_t t = 0; t < family.size(); ++t) {
    if (!belongs_to_main_key_[t] || std::ranges::any_of(calls_[t], lacks_tenant)) continue;
    const SchemaTable& table = schema_.tables()[t];
    ColumnList& finer = finer_keys_[t];
    if (table.config.primary_key.size() == 1) finer.push_back(table.unique_keys[0][0]);
    for (std::size_t k = 0; k < table.foreign_keys.size(); ++k) {
      if (shares_tenant_with_parent(schema_, family, t, k))
        finer.insert(finer.end(), table.foreign_keys[k].columns.begin(),
                     table.foreign_keys[k].columns.end());
    }
    std::erase_if(finer, [&](std::size_t c) { return table.domains[c] == leading_keys_[0]; });
  }
}

bool PlanSpace::has_finer_key(std::size_t table, const TableAssignment& placement) const {
  return has_column(finer_keys_[table], placement.key_column);
}

std::vector<std::size_t> PlanSpace::lookup_columns(std::size_t table,
                                                   const TableAssignment& placement) const {
  std::vector<std::size_t> columns;
  for (const std::size_t c : filtered_columns_[table]) {
    if (columns.size() < TableConfig::kMaxIndexes &&
        can_have_lookup_index(schema_.tables()[table], placement, c)) {
      columns.push_back(c);
    }
  }
  std::ranges::sort(columns);
  return columns;
}

PlanSpace::Family PlanSpace::family_of(std::size_t domain) const {
  Family family(placements_.size());
  std::vector<std::size_t> newest;  // of a breadth-first search, which gives the shortest paths
  const auto join = [&](std::size_t table, const auto& is_in_family) {
    const auto placement = std::ranges::find_if(placements_[table], is_in_family);
    if (family[table] || placement == placements_[table].end()) return;
    family[table] = *placement;
    newest.push_back(table);
  };
  for (std::size_t t = 0; t < family.size(); ++t) {
    join(t, [&](const TableAssignment& p) {
      return p.key_column != kNoIndex && schema_.tables()[t].domains[p.key_column] == domain;
    });
  }
  std::vector<bool> is_parent(family.size());
  for (std::size_t hops = 0; hops < kMaxKeyHops; ++hops) {
    const std::vector<std::size_t> parents = std::exchange(newest, {});
    for (const std::size_t parent : parents) is_parent[parent] = true;
    for (const std::size_t parent : parents) {
      for (const std::size_t child : children_[parent]) {
        join(child, [&](const TableAssignment& p) {
          return p.through != kNoIndex &&
                 is_parent[schema_.tables()[child].foreign_keys[p.through].table];
        });
      }
    }
  }
  return family;
}

bool PlanSpace::has_valid_key(const SchemaPlan& plan, std::size_t table) const {
  if (plan[table].through == kNoIndex) return true;
  std::size_t owner = table;
  for (std::size_t hops = 0; plan[owner].through != kNoIndex; ++hops) {
    if (hops == kMaxKeyHops) return false;
    owner = schema_.tables()[owner].foreign_keys[plan[owner].through].table;
  }
  return plan[owner].role == TableRole::distributed &&
         (schema_.fixed_tables()[table] ||
          !std::ranges::contains(schema_.tables()[table].domains, schema_.key_domain(plan, owner)));
}

bool PlanSpace::allows(const SchemaPlan& plan) const {
  bool uses_main_key = false;
  bool omits_member = false;
  bool uses_references = false;
  bool uses_finer_key = false;
  for (std::size_t t = 0; t < plan.size(); ++t) {
    if (!has_valid_key(plan, t)) return false;
    if (!belongs_to_main_key_[t]) continue;
    omits_member |= plan[t].role != TableRole::distributed;
    uses_finer_key |= has_finer_key(t, plan[t]);
    if (!is_main_key(t, plan[t])) continue;
    uses_main_key = true;
    uses_references |= !schema_.tables()[t].columns[plan[t].key_column].is_unique;
  }
  return !(uses_main_key && omits_member) && !(uses_references && uses_finer_key);
}

bool PlanSpace::is_main_key(std::size_t table, const TableAssignment& placement) const {
  return belongs_to_main_key_[table] && placement.key_column != kNoIndex &&
         schema_.tables()[table].domains[placement.key_column] == leading_keys_[0];
}

void PlanSpace::repair_around(SchemaPlan& plan, std::size_t table) const {
  const auto omits_member = [&](std::size_t t) {
    return belongs_to_main_key_[t] && plan[t].role != TableRole::distributed;
  };
  const bool uses_main_key = is_main_key(table, plan[table]);
  const bool avoids_main_key = omits_member(table) || has_finer_key(table, plan[table]);
  for (std::size_t t = 0; t < plan.size(); ++t) {
    const bool conflicts = (uses_main_key && (omits_member(t) || has_finer_key(t, plan[t]))) ||
                           (avoids_main_key && is_main_key(t, plan[t])) || !has_valid_key(plan, t);
    if (t == table || !conflicts) continue;
    const auto other = std::ranges::find_if(placements_[t], [&](const TableAssignment& p) {
      return p.through == kNoIndex && !(avoids_main_key && is_main_key(t, p)) &&
             !(uses_main_key && has_finer_key(t, p));
    });
    if (other != placements_[t].end()) plan[t] = *other;
  }
}

}  // namespace shardsim
