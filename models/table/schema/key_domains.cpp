#include "models/table/schema/key_domains.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <unordered_map>

#include "models/table/schema/disjoint_sets.h"

namespace shardsim {

namespace {

/// Returns the number of domains.
std::size_t number_key_domains(std::vector<SchemaTable>& tables, std::vector<SchemaCall>& calls) {
  std::vector<std::size_t> first_column;  // by table, among the columns of all tables
  DisjointSets equal;
  for (const SchemaTable& table : tables) {
    first_column.push_back(equal.add(table.config.columns.size()));
  }
  std::unordered_map<std::string_view, std::size_t> column_of_key;
  for (std::size_t t = 0; t < first_column.size(); ++t) {
    for (std::size_t c = first_column[t]; const auto& column : tables[t].config.columns.items) {
      if (!column.key.empty())
        equal.join(c, column_of_key.try_emplace(column.key, c).first->second);
      ++c;
    }
    for (const SchemaForeignKey& key : tables[t].foreign_keys) {
      for (std::size_t i = 0; i < key.columns.size(); ++i) {
        equal.join(first_column[t] + key.columns[i], first_column[key.table] + key.referenced[i]);
      }
    }
  }
  std::vector<std::size_t> first_variable;  // by call
  for (const SchemaCall& call : calls) {
    const std::size_t first = first_variable.emplace_back(equal.add(call.variables.size()));
    for (const SchemaStep& step : call.steps) {
      for (const SchemaAccess& access : step.accesses) {
        for (const ColumnBinding& b : access.bindings) {
          equal.join(first_column[access.table] + b.column, first + b.variable);
          // Equality selects an instant, not a time bucket.
          SchemaColumn& column = tables[access.table].columns[b.column];
          if (column.kind != ColumnKind::time || !b.is_filter || access.config->insert) continue;
          column = {ColumnKind::growing, column.distinct, true};
        }
      }
    }
    for (std::size_t v = 0; v < call.variables.size(); ++v) {
      const std::size_t usual = call.variables[v].remote_of;
      if (usual != kNoIndex) equal.join(first + v, first + usual);
    }
  }
  std::unordered_map<std::size_t, std::size_t> domain_of_set;
  const auto domain_of = [&](std::size_t element) {
    return domain_of_set.try_emplace(equal.set_of(element), domain_of_set.size()).first->second;
  };
  for (std::size_t t = 0; t < first_column.size(); ++t) {
    for (std::size_t c = 0; c < tables[t].config.columns.size(); ++c) {
      tables[t].domains.push_back(domain_of(first_column[t] + c));
    }
  }
  for (std::size_t c = 0; c < first_variable.size(); ++c) {
    std::size_t element = first_variable[c];
    for (SchemaVariable& v : calls[c].variables) v.domain = domain_of(element++);
  }
  return domain_of_set.size();
}

/// Applies SchemaConfig::keys. Returns, by domain, the setting that has its distribution, if any.
std::vector<std::string> apply_key_settings(const SchemaConfig& config,
                                            const std::vector<SchemaTable>& tables,
                                            std::vector<KeyDomain>& domains, Objections& problems) {
  std::vector<std::string> sources(domains.size());
  std::vector<std::string> paths(domains.size());
  for (std::size_t k = 0; k < config.keys.size(); ++k) {
    const std::string path = path_below("keys", config.keys.names[k]);
    const KeySkewConfig& key = config.keys.items[k];
    const std::size_t d = find_named_key(tables, config.keys.names[k], path, problems);
    if (d == kNoIndex) continue;
    if (!paths[d].empty()) {
      problems.without_effect(path, fmt::format("the skew of this key is set by ./{}", paths[d]));
      continue;
    }
    if (key.distribution.hottest.size() > domains[d].values) {
      problems.objection(path,
                         fmt::format("the key has only {} values; list fewer", domains[d].values));
    }
    paths[d] = path;
    domains[d].distribution = key.distribution;
    if (key.has_distribution) sources[d] = path + "/distribution";
  }
  return sources;
}

}  // namespace

std::vector<std::size_t> key_domains_named(const std::vector<SchemaTable>& tables,
                                           const std::string& name) {
  std::set<std::size_t> found;
  for (const SchemaTable& table : tables) {
    for (std::size_t c = 0; c < table.columns.size(); ++c) {
      if (!name.empty() && table.config.columns.items[c].key == name) return {table.domains[c]};
      const std::string& own = table.column_name(c);
      if (name.ends_with(own) && (name == own || name == table.name + "." + own))
        found.insert(table.domains[c]);
    }
  }
  return {found.begin(), found.end()};
}

std::size_t find_named_key(const std::vector<SchemaTable>& tables, const std::string& name,
                           const std::string& path, Objections& problems) {
  const std::vector<std::size_t> found = key_domains_named(tables, name);
  if (found.size() == 1) return found[0];
  problems.objection(
      path, found.empty()
                ? fmt::format(R"(there is no key or column "{}")", name)
                : fmt::format(R"(unrelated columns are called "{0}"; write "TABLE.{0}")", name));
  return kNoIndex;
}

std::vector<KeyDomain> find_key_domains(const SchemaConfig& config,
                                        std::vector<SchemaTable>& tables,
                                        std::vector<SchemaCall>& calls, Objections& problems) {
  std::vector<KeyDomain> domains(number_key_domains(tables, calls));
  std::vector<std::pair<const SchemaTable*, std::size_t>> skewed;
  for (const SchemaTable& table : tables) {
    for (std::size_t c = 0; c < table.columns.size(); ++c) {
      KeyDomain& domain = domains[table.domains[c]];
      domain.values = std::max(domain.values, table.columns[c].distinct);
      domain.is_ordered |= table.columns[c].is_monotonic();
      const std::string& name = table.column_name(c);
      const bool is_reference =
          !table.columns[c].is_unique && (name.ends_with("_id") || name.ends_with("Id"));
      ++domain.members;
      domain.is_tenant |=
          domain.members > 1 || is_reference || !table.config.columns.items[c].key.empty();
      if (table.config.columns.items[c].values.distribution.is_skewed())
        skewed.emplace_back(&table, c);
    }
  }
  for (const SchemaCall& call : calls) {
    for (const SchemaVariable& v : call.variables)
      domains[v.domain].members += v.remote_of == kNoIndex ? 0 : 1;
  }
  std::vector<std::string> sources = apply_key_settings(config, tables, domains, problems);
  std::ranges::stable_sort(skewed, std::greater{}, [](auto s) { return s.first->config.rows; });
  for (const auto& [table, c] : skewed) {
    const std::size_t d = table->domains[c];
    const std::string owner = config.is_single_table ? "" : path_below("tables", table->name) + "/";
    const std::string path = path_below(owner + "columns", table->column_name(c)) + "/distribution";
    if (!sources[d].empty()) {
      problems.without_effect(path, "the skew of this key is set by ./" + sources[d]);
      continue;
    }
    sources[d] = path;
    const double scale = domains[d].distribution.scale_largest;
    domains[d].distribution = table->config.columns.items[c].values.distribution;
    domains[d].distribution.scale_largest = scale;
  }
  for (KeyDomain& domain : domains) {
    domain.is_ordered &= !domain.distribution.is_skewed();
    domain.top_share =
        ValueDistribution{domain.distribution, domain.values}.value_at_popularity_rank(0).share;
  }
  if (!config.split.key.empty()) find_named_key(tables, config.split.key, "split/key", problems);
  if (!config.pin.key.empty()) find_named_key(tables, config.pin.key, "pin/key", problems);
  return domains;
}

std::string key_domain_name(const Schema& schema, std::size_t domain) {
  std::map<std::string, int> counts;
  std::string qualified;
  for (const SchemaTable& table : schema.tables()) {
    for (std::size_t c = 0; c < table.domains.size(); ++c) {
      if (table.domains[c] != domain) continue;
      if (table.column_name(c) != "id") ++counts[table.column_name(c)];
      if (qualified.empty()) qualified = fmt::format("{}.{}", table.name, table.column_name(c));
    }
  }
  if (counts.empty()) return qualified;
  return std::ranges::min_element(
             counts, {},
             [](const auto& entry) { return std::pair{-entry.second, entry.first.size()}; })
      ->first;
}

}  // namespace shardsim
