#include "models/table/plan_search/plan_space.h"

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <set>
#include <utility>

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

/// By domain: the share of the calls that supply a value of it.
std::vector<double> filter_shares_of_domains(const Schema& schema) {
  std::vector<double> shares(schema.domains().size());
  for (const SchemaCall& call : schema.calls()) {
    std::set<std::size_t> filtered;
    for (const SchemaStep& step : call.steps) {
      for (const SchemaAccess& access : step.accesses) {
        const std::vector<std::size_t>& domains = schema.tables()[access.table].domains;
        for (const ColumnBinding& b : access.bindings) {
          if (b.is_filter && call.variables[b.variable].is_parameter) {
            filtered.insert(domains[b.column]);
          }
        }
        if (access.list_column != kNoIndex) filtered.insert(domains[access.list_column]);
      }
    }
    for (const std::size_t domain : filtered) shares[domain] += call.share;
  }
  return shares;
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
  const SchemaPlan naive = schema_.naive_plan();
  for (std::size_t t = 0; t < placements_.size(); ++t) {
    const SchemaTable& table = schema_.tables()[t];
    std::vector<TableAssignment>& own = placements_[t];
    if (naive[t].role == TableRole::distributed) own.push_back(naive[t]);
    for (std::size_t c = 0; c < table.domains.size(); ++c) {
      const bool is_key = is_used[t][c] || !table.config.columns.items[c].key.empty();
      if (is_key && !has_nulls(table, c) && c != naive[t].key_column &&
          schema_.domains()[table.domains[c]].values >= target.shards) {
        own.push_back({.role = TableRole::distributed, .key_column = c});
      }
    }
    const bool has_key_column = !own.empty();
    for (std::size_t k = 0; k < table.foreign_keys.size(); ++k) {
      if (!can_supply_shard_key(schema_, t, k)) continue;
      own.push_back({.role = TableRole::distributed, .through = k});
      children_[table.foreign_keys[k].table].push_back(t);
    }
    if (is_small_[t]) own.push_back({.role = TableRole::reference});
    if (is_small_[t] || !has_key_column) own.push_back({.role = TableRole::single_shard});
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
  const std::vector<double> shares = filter_shares_of_domains(schema_);
  std::vector<std::size_t> domains(shares.size());
  std::iota(domains.begin(), domains.end(), 0);
  std::ranges::stable_sort(domains, std::greater{}, [&](std::size_t d) { return shares[d]; });
  for (const std::size_t domain : domains) {
    // The main key needs no minimum share, so that a schema with many tables has one.
    const double min_share = leading_keys_.empty() ? 0 : kMinLeadingKeyShare;
    if (shares[domain] <= min_share || leading_keys_.size() == kMaxLeadingKeys) break;
    if (schema_.domains()[domain].values < target.shards) continue;
    const Family family = family_of(domain);
    bool has_large_table = false;
    for (std::size_t t = 0; t < family.size(); ++t) has_large_table |= family[t] && !is_small_[t];
    if (!has_large_table) continue;
    for (std::size_t t = 0; t < family.size() && leading_keys_.empty(); ++t) {
      belongs_to_main_key_[t] = family[t].has_value();
    }
    leading_keys_.push_back(domain);
  }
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
  for (std::size_t hops = 0; hops < kMaxKeyHops; ++hops) {
    for (const std::size_t parent : std::exchange(newest, {})) {
      for (const std::size_t child : children_[parent]) {
        join(child, [&](const TableAssignment& p) {
          return p.through != kNoIndex &&
                 schema_.tables()[child].foreign_keys[p.through].table == parent;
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
         std::ranges::count(schema_.tables()[table].domains, schema_.key_domain(plan, owner)) == 0;
}

bool PlanSpace::allows(const SchemaPlan& plan) const {
  bool uses_main_key = false;
  bool omits_member = false;
  for (std::size_t t = 0; t < plan.size(); ++t) {
    if (!has_valid_key(plan, t)) return false;
    if (!belongs_to_main_key_[t]) continue;
    omits_member |= plan[t].role != TableRole::distributed;
    uses_main_key |= is_main_key(t, plan[t]);
  }
  return !(uses_main_key && omits_member);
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
  const bool avoids_main_key = omits_member(table);
  for (std::size_t t = 0; t < plan.size(); ++t) {
    const bool conflicts = (uses_main_key && omits_member(t)) ||
                           (avoids_main_key && is_main_key(t, plan[t])) || !has_valid_key(plan, t);
    if (t == table || !conflicts) continue;
    const auto other = std::ranges::find_if(placements_[t], [&](const TableAssignment& p) {
      return p.through == kNoIndex && !(avoids_main_key && is_main_key(t, p));
    });
    if (other != placements_[t].end()) plan[t] = *other;
  }
}

}  // namespace shardsim
