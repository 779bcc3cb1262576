#include "models/table/schema/schema.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "models/table/schema/key_domains.h"
#include "models/table/schema/row_estimate.h"
#include "sim/config/nearest.h"

namespace shardsim {

namespace {

bool is_parameter_name(std::string_view name) { return name.starts_with('$'); }

/// Whether a transaction's steps share the parameter: "$user", but not "$1".
bool is_shared_parameter_name(std::string_view name) {
  return is_parameter_name(name) &&
         !std::ranges::all_of(name.substr(1), [](unsigned char c) { return std::isdigit(c) != 0; });
}

}  // namespace

/// Fills a Schema from its config. Each stage runs only if the earlier ones found no problem.
class SchemaResolver {
 public:
  SchemaResolver(Schema& schema, Objections& problems)
      : schema_(schema),
        config_(schema.config_),
        problems_(problems),
        table_names_(config_.tables.names),
        statement_names_(config_.statements.names) {}

  void resolve() {
    for (const auto stage : {&SchemaResolver::check_counts, &SchemaResolver::resolve_tables,
                             &SchemaResolver::resolve_statements, &SchemaResolver::resolve_calls,
                             &SchemaResolver::find_domains, &SchemaResolver::resolve_search,
                             &SchemaResolver::resolve_plan}) {
      if (schema_.is_valid_) (this->*stage)();
    }
  }

 private:
  /// Finds config objects by name.
  struct NameIndex {
    explicit NameIndex(const std::vector<std::string>& all) : names(all) {
      for (std::size_t i = 0; i < all.size(); ++i) indexes.emplace(all[i], i);
    }
    const std::vector<std::string>& names;
    std::unordered_map<std::string_view, std::size_t> indexes;
  };

  /// The variables of the call that is being resolved, by name and, unless shared, by step.
  using VariableIndex = std::map<std::pair<std::string, std::size_t>, std::size_t>;

  void object(const std::string& path, const std::string& message) {
    problems_.objection(path, message);
    schema_.is_valid_ = false;
  }

  std::size_t find(const NameIndex& index, const std::string& name, std::string_view what,
                   const std::string& path) {
    if (const auto at = index.indexes.find(name); at != index.indexes.end()) return at->second;
    object(path,
           fmt::format(R"(there is no {} "{}"{})", what, name, did_you_mean(name, index.names)));
    return kNoIndex;
  }
  std::size_t find_column(std::size_t table, const std::string& name, const std::string& path) {
    const NameIndex& columns = column_names_[table];
    if (const auto at = columns.indexes.find(name); at != columns.indexes.end()) return at->second;
    const std::string problem =
        config_.is_single_table
            ? fmt::format(R"(there is no column "{}"; one of "{}")", name,
                          fmt::join(columns.names, "\", \""))
            : fmt::format(R"("{}" has no column "{}")", config_.tables.names[table], name);
    object(path, problem + did_you_mean(name, columns.names));
    return kNoIndex;
  }
  ColumnList find_columns(std::size_t table, const std::vector<std::string>& names,
                          const std::string& path) {
    ColumnList columns;
    for (const std::string& name : names) {
      const std::string at =
          config_.is_single_table ? fmt::format("{}/{}", path, columns.size()) : path;
      const std::size_t column = find_column(table, name, at);
      if (column != kNoIndex && std::ranges::count(columns, column) > 0) {
        object(at, fmt::format(R"("{}" is listed twice)", name));
      }
      columns.push_back(column);
    }
    return columns;
  }
  void check_count(const std::string& path, std::string_view what, std::size_t count,
                   std::size_t min, std::size_t max) {
    if (count >= min && count <= max) return;
    object(path, fmt::format("there are {} {}; {} to {}", count, what, min, max));
  }

  void check_counts() {
    if (config_.is_single_table) {  // TableConfig::check() reports its counts
      schema_.is_valid_ =
          config_.statements.size() > 0 && config_.tables.items[0].columns.size() > 0;
      return;
    }
    check_count("tables", "tables", config_.tables.size(), 1, SchemaConfig::kMaxTables);
    check_count("statements", "statements", config_.statements.size(), 1,
                SchemaConfig::kMaxStatements);
    check_count("transactions", "transactions", config_.transactions.size(), 0,
                SchemaConfig::kMaxTransactions);
    for (const auto& [path, names] : {std::pair{"tables", &config_.tables.names},
                                      std::pair{"statements", &config_.statements.names},
                                      std::pair{"transactions", &config_.transactions.names}}) {
      if (std::ranges::count(*names, "") > 0) object(path, "a name is empty");
    }
  }

  void resolve_tables() {
    for (std::size_t t = 0; t < config_.tables.size(); ++t) {
      schema_.tables_.push_back({config_.tables.names[t], config_.tables.items[t]});
      column_names_.emplace_back(config_.tables.items[t].columns.names);
    }
    for (std::size_t t = 0; t < config_.tables.size(); ++t) {
      const std::string path = path_below("tables", config_.tables.names[t]);
      const SchemaTableConfig& config = config_.tables.items[t];
      check_count(path + "/columns", "columns", config.columns.size(), 0,
                  SchemaConfig::kMaxColumnsPerTable);
      resolve_columns(t, config_.is_single_table ? "columns" : path + "/columns");
      resolve_unique_keys(t, path);
      for (std::size_t i = 0; i < config.foreign_keys.size(); ++i) {
        resolve_foreign_key(t, config.foreign_keys[i], fmt::format("{}/foreign_keys/{}", path, i));
      }
    }
  }

  void resolve_columns(std::size_t t, const std::string& path) {
    SchemaTable& table = schema_.tables_[t];
    for (const SchemaColumnConfig& column : table.config.columns.items) {
      const ColumnConfig& c = column.values;
      table.columns.push_back(
          {c.kind, c.distinct > 0 ? c.distinct : table.config.rows, c.has_unique_values()});
    }
    for (std::size_t c = 0; c < table.columns.size(); ++c) {
      const std::string& name = table.config.columns.items[c].values.within;
      if (name.empty()) continue;
      const std::string at = path_below(path, table.column_name(c)) + "/within";
      const std::size_t parent = find_column(t, name, at);
      if (parent == kNoIndex) continue;
      if (table.columns[parent].kind != ColumnKind::values) {
        object(at,
               fmt::format(R"("{}" is a unique, growing or time column, which contains no other)",
                           name));
      } else if (table.columns[parent].distinct > table.columns[c].distinct) {
        object(at,
               fmt::format(R"({} values can't lie within the {} values of "{}"; the containing )"
                           "column has fewer values",
                           table.columns[c].distinct, table.columns[parent].distinct, name));
      } else if (has_column(table.with_ancestors({parent}), c)) {
        object(at, fmt::format(R"("{}" would lie within itself)", table.column_name(c)));
      } else {
        table.columns[c].parent = parent;
      }
    }
  }

  void resolve_unique_keys(std::size_t table, const std::string& path) {
    const SchemaTableConfig& config = config_.tables.items[table];
    std::vector<ColumnList>& keys = schema_.tables_[table].unique_keys;
    if (!config.primary_key.empty()) {
      keys.push_back(find_columns(table, config.primary_key, path + "/primary_key"));
    }
    for (std::size_t i = 0; i < config.unique.size(); ++i) {
      const std::string at = fmt::format("{}/unique/{}", path, i);
      if (config.unique[i].columns.empty()) object(at, "list its `columns`");
      keys.push_back(find_columns(table, config.unique[i].columns, at + "/columns"));
    }
    for (std::size_t c = 0; c < config.columns.size(); ++c) {
      const ColumnList key{c};
      if (config.columns.items[c].values.has_unique_values() && std::ranges::count(keys, key) == 0)
        keys.push_back(key);
    }
  }

  void resolve_foreign_key(std::size_t table, const ForeignKeyConfig& config,
                           const std::string& path) {
    const std::size_t parent = find(table_names_, config.table, "table", path + "/table");
    if (parent == kNoIndex) return;
    const std::vector<std::string>& referenced =
        config.references.empty() ? config_.tables.items[parent].primary_key : config.references;
    if (config.columns.empty() || referenced.size() != config.columns.size()) {
      return object(path, fmt::format(R"({} columns refer to {} of "{}"; give as many `columns` )"
                                      "as `references`",
                                      config.columns.size(), referenced.size(), config.table));
    }
    SchemaForeignKey& key = schema_.tables_[table].foreign_keys.emplace_back();
    key.columns = find_columns(table, config.columns, path + "/columns");
    key.table = parent;
    key.referenced = find_columns(parent, referenced, path + "/references");
  }

  /// Resolves everything but the variables, which depend on the call.
  void resolve_statements() {
    for (std::size_t s = 0; s < config_.statements.size(); ++s) {
      const std::string path = path_below("statements", config_.statements.names[s]) + "/tables";
      const std::vector<AccessConfig>& tables = config_.statements.items[s].tables;
      check_count(path, "tables", tables.size(), 1, SchemaConfig::kMaxTablesPerStatement);
      SchemaStep& step = statements_.emplace_back(SchemaStep{.statement = s});
      for (std::size_t i = 0; i < tables.size(); ++i) {
        step.accesses.push_back(resolve_access(
            tables[i], config_.is_single_table ? path_below("queries", config_.statements.names[s])
                                               : fmt::format("{}/{}", path, i)));
      }
    }
  }

  SchemaAccess resolve_access(const AccessConfig& config, const std::string& path) {
    SchemaAccess access{&config, find(table_names_, config.table, "table", path + "/table")};
    if (access.table == kNoIndex) return access;
    for (const std::size_t c : find_columns(access.table, config.where.names, path + "/where")) {
      access.bindings.push_back({.column = c, .is_filter = true});
    }
    for (const std::size_t c :
         find_columns(access.table, config.returns.names, path + "/returns")) {
      access.bindings.push_back({.column = c});
    }
    if (!config.in.empty()) access.list_column = find_column(access.table, config.in, path + "/in");
    access.group_by = find_columns(access.table, config.group_by, path + "/group_by");
    access.conflict = find_columns(access.table, config.conflict, path + "/conflict");
    const auto is_bound = [&](const std::string& name) {
      return config.where.find(name) != nullptr;
    };
    if (!config.upsert || !std::ranges::all_of(config.conflict, is_bound)) access.conflict.clear();
    for (const std::size_t c : find_columns(access.table, config.range.names, path + "/range")) {
      access.ranges.push_back({c, config.range.items[access.ranges.size()]});
    }
    if (!config.last) return access;
    const std::vector<SchemaColumn>& columns = schema_.tables_[access.table].columns;
    const auto time = std::ranges::find(columns, ColumnKind::time, &SchemaColumn::kind);
    if (time == columns.end()) {
      object(path + "/last", R"(a time range needs a time column, as "created": "time")");
    }
    access.ranges.push_back({static_cast<std::size_t>(time - columns.begin()),
                             std::min(seconds(*config.last) / seconds(config_.history), 1.0),
                             true});
    return access;
  }

  void resolve_calls() {
    std::vector<SchemaCall>& calls = schema_.calls_;
    std::vector<bool> is_in_transaction(statements_.size());
    for (std::size_t t = 0; t < config_.transactions.size(); ++t) {
      calls.push_back(resolve_transaction(t));
      for (const SchemaStep& step : calls.back().steps) is_in_transaction[step.statement] = true;
    }
    for (std::size_t s = 0; s < statements_.size(); ++s) {
      const double count = config_.statements.items[s].calls.value_or(is_in_transaction[s] ? 0 : 1);
      VariableIndex variables;
      add_step(calls.emplace_back(SchemaCall{config_.statements.names[s], count}), s, {},
               variables);
    }
    std::erase_if(calls, [](const SchemaCall& call) { return call.share == 0; });
    if (calls.empty()) return object("statements", "nothing is called; set `calls` above 0");
    std::ranges::stable_sort(calls, std::greater{}, &SchemaCall::share);
    double total = 0;
    for (const SchemaCall& call : calls) total += call.share;
    for (SchemaCall& call : calls) call.share /= total;
    average_measured_costs();
  }

  void average_measured_costs() {
    double executions = 0;
    for (const SchemaCall& call : schema_.calls_) {
      for (const SchemaStep& step : call.steps) {
        const StatementCostConfig& cost = config_.statements.items[step.statement].cost;
        if (!cost.is_measured) continue;
        executions += call.share * step.mean_repeats();
        schema_.mean_measured_cost_s_ += call.share * step.mean_repeats() * cost.total_s();
      }
    }
    if (executions > 0) schema_.mean_measured_cost_s_ /= executions;
  }

  SchemaCall resolve_transaction(std::size_t index) {
    const TransactionConfig& config = config_.transactions.items[index];
    SchemaCall call{config_.transactions.names[index], config.calls, true};
    const std::string path = path_below("transactions", call.name);
    if (statement_names_.indexes.contains(call.name)) {
      object(path, "a statement has this name too; rename one of them");
    }
    check_count(path + "/steps", "steps", config.steps.size(), 1, SchemaConfig::kMaxSteps);
    VariableIndex variables;
    for (std::size_t i = 0; i < config.steps.size(); ++i) {
      const std::string at = fmt::format("{}/steps/{}", path, i);
      const StepConfig& step = config.steps[i];
      const std::size_t statement =
          find(statement_names_, step.statement, "statement", at + "/statement");
      if (statement == kNoIndex) continue;
      check_renamed_parameters(step, statement, at + "/parameters");
      add_step(call, statement, step, variables);
    }
    if (schema_.is_valid_) resolve_remote_parameters(config, variables, call, path + "/remote");
    return call;
  }

  void check_renamed_parameters(const StepConfig& step, std::size_t statement,
                                const std::string& path) {
    for (std::size_t i = 0; i < step.parameters.size(); ++i) {
      const std::string& name = step.parameters.names[i];
      const auto has_name = [&](const AccessConfig& access) {
        return std::ranges::count(access.where.items, name, &VariableConfig::variable) > 0 ||
               std::ranges::count(access.returns.items, name, &VariableConfig::variable) > 0;
      };
      if (!is_parameter_name(name) ||
          std::ranges::none_of(config_.statements.items[statement].tables, has_name)) {
        object(path_below(path, name),
               fmt::format(R"("{}" has no parameter "{}")", step.statement, name));
      } else if (!is_shared_parameter_name(step.parameters.items[i].variable)) {
        object(path_below(path, name), R"(a shared parameter has a name such as "$user")");
      }
    }
  }

  void add_step(SchemaCall& call, std::size_t statement, const StepConfig& config,
                VariableIndex& variables) const {
    const auto variable_of = [&](std::string name) {
      if (const VariableConfig* renamed = config.parameters.find(name)) name = renamed->variable;
      const bool is_shared = is_shared_parameter_name(name);
      const auto [at, is_new] = variables.try_emplace(
          {name, is_shared ? kNoIndex : call.steps.size()}, call.variables.size());
      if (is_new) call.variables.push_back({is_parameter_name(name), is_shared});
      return at->second;
    };
    SchemaStep step = statements_[statement];
    if (!config.repeat.empty()) {
      step.min_repeats = config.repeat.front();
      step.max_repeats = config.repeat.back();
    }
    for (SchemaAccess& access : step.accesses) {
      auto binding = access.bindings.begin();
      for (const auto* variables_by_column : {&access.config->where, &access.config->returns}) {
        for (const VariableConfig& v : variables_by_column->items) {
          binding++->variable = variable_of(v.variable);
        }
      }
    }
    call.steps.push_back(std::move(step));
  }

  void resolve_remote_parameters(const TransactionConfig& config, const VariableIndex& variables,
                                 SchemaCall& call, const std::string& path) {
    for (std::size_t i = 0; i < config.remote.size(); ++i) {
      const std::string& name = config.remote.names[i];
      const RemoteConfig& remote = config.remote.items[i];
      const auto own = variables.find({name, kNoIndex});
      const auto usual = variables.find({remote.of, kNoIndex});
      if (own == variables.end() || usual == variables.end()) {
        object(path_below(path, name), fmt::format(R"(no step has a shared parameter "{}")",
                                                   own == variables.end() ? name : remote.of));
      } else if (std::ranges::count(config.remote.names, remote.of) > 0) {
        object(path_below(path, name),
               fmt::format(R"("{}" is remote itself; name a parameter that is not)", remote.of));
      } else {
        call.variables[own->second] = {true, false, kNoIndex, usual->second, remote.probability};
      }
    }
  }

  void find_domains() {
    schema_.domains_ = find_key_domains(config_, schema_.tables_, schema_.calls_, problems_);
    for (SchemaCall& call : schema_.calls_) {
      for (SchemaStep& step : call.steps) estimate_rows(schema_, call.variables, step);
    }
  }

  void resolve_search() {
    const PlanSearchConfig& search = config_.search;
    if (!search.key.empty()) {
      schema_.chosen_key_ = find_named_key(schema_.tables_, search.key, "search/key", problems_);
      if (schema_.chosen_key_ == kNoIndex) schema_.is_valid_ = false;
      if (schema_.is_valid_) schema_.domains_[schema_.chosen_key_].is_tenant = true;
    }
    schema_.fixed_tables_.resize(schema_.tables_.size());
    SchemaPlan plan = schema_.naive_plan();
    for (std::size_t i = 0; i < search.tables.size(); ++i) {
      const std::string path = path_below("search/tables", search.tables.names[i]);
      const TablePlanConfig& own = search.tables.items[i];
      const std::size_t table = find(table_names_, search.tables.names[i], "table", path);
      if (table == kNoIndex) continue;
      if (own.lookups.size() + own.compound_key.size() + own.sort_key.size() + own.indexes.size() >
          0)
        object(
            path,
            "only a role, `shard_key` or `through` can be fixed; write the others in /table/plan");
      assign_table(table, own, path, plan[table]);
      schema_.fixed_tables_[table] = plan[table];
    }
    for (std::size_t t = 0; t < plan.size() && schema_.is_valid_; ++t)
      check_key_ancestry(plan, t, "search/tables");
  }

  void resolve_plan() {
    if (config_.plan.size() == 0) return;
    SchemaPlan plan = schema_.naive_plan();
    for (std::size_t i = 0; i < config_.plan.size(); ++i) {
      const std::string path = path_below("plan", config_.plan.names[i]);
      const std::size_t table = find(table_names_, config_.plan.names[i], "table", path);
      if (table == kNoIndex) continue;
      assign_table(table, config_.plan.items[i], path, plan[table]);
      assign_sort_key_and_indexes(table, config_.plan.items[i], plan[table]);
    }
    for (std::size_t t = 0; t < plan.size() && schema_.is_valid_; ++t)
      check_key_ancestry(plan, t, "plan");
    for (std::size_t t = 0; t < plan.size() && schema_.is_valid_; ++t) {
      const std::optional<TableAssignment>& fixed = schema_.fixed_tables_[t];
      if (!fixed || std::tie(fixed->role, fixed->key_column, fixed->through) ==
                        std::tie(plan[t].role, plan[t].key_column, plan[t].through))
        continue;
      problems_.without_effect(path_below("search/tables", config_.tables.names[t]),
                               "the plan is written out (/table/plan)");
    }
    schema_.configured_plan_ = std::move(plan);
  }

  void assign_table(std::size_t table, const TablePlanConfig& config, const std::string& path,
                    TableAssignment& assignment) {
    if (config.role != TableRole::distributed) {
      assignment = {.role = config.role};
      return;
    }
    if (!config.through.empty()) {
      const std::vector<SchemaForeignKey>& keys = schema_.tables_[table].foreign_keys;
      const std::size_t column = find_column(table, config.through, path + "/through");
      const auto key = std::ranges::find_if(
          keys, [&](const SchemaForeignKey& k) { return k.columns[0] == column; });
      if (column != kNoIndex && key == keys.end()) {
        object(path + "/through",
               fmt::format(R"(no foreign key of the table starts with "{}")", config.through));
      }
      assignment = {.through = static_cast<std::size_t>(key - keys.begin())};
    } else if (!config.shard_key.empty()) {
      assignment.key_column = find_column(table, config.shard_key, path + "/shard_key");
    } else if (!config.compound_key.empty() || config_.is_single_table) {
      const ColumnList key =
          find_key(table, config.compound_key,
                   config_.is_single_table ? "shard_key" : path + "/compound_key");
      if (key.empty()) return;
      assignment = {.key_column = key[0], .further_key_columns = {key.begin() + 1, key.end()}};
    } else if (assignment.key_column == kNoIndex) {
      object(path, "the table has no primary key; name its `shard_key`");
    }
    assignment.role = TableRole::distributed;
    check_count(path + "/lookups", "lookups", config.lookups.size(), 0, TableConfig::kMaxIndexes);
    assignment.lookups = find_columns(table, config.lookups, path + "/lookups");
    for (const std::size_t column : assignment.lookups) {
      if (!schema_.is_valid_ || can_have_lookup_index(schema_.tables_[table], assignment, column))
        continue;
      object(path + "/lookups",
             fmt::format(R"(a lookup index can't route by "{}"; list unique columns other than )"
                         "the shard key, or the column of `through`",
                         schema_.tables_[table].column_name(column)));
    }
  }

  ColumnList find_key(std::size_t table, const std::vector<std::string>& names,
                      const std::string& path) {
    if (names.empty() || names.size() > TableConfig::kMaxKeyColumns) {
      object(path, fmt::format("the key has {} columns; 1 to {}", names.size(),
                               TableConfig::kMaxKeyColumns));
    }
    return find_columns(table, names, path);
  }

  ColumnList find_sort_key(std::size_t t, const std::vector<std::string>& names,
                           const ColumnList& partition, const std::string& path) {
    ColumnList key = names.empty() ? ColumnList{} : find_key(t, names, path);
    for (const std::size_t c : key) {
      if (c == kNoIndex || !has_column(partition, c)) continue;
      if (schema_.tables_[t].columns[c].kind == ColumnKind::time) continue;  // orders a bucket
      object(path, fmt::format(R"("{}" is in the key's partition part already; remove it here)",
                               schema_.tables_[t].column_name(c)));
    }
    return key;
  }

  void assign_sort_key_and_indexes(std::size_t table, const TablePlanConfig& config,
                                   TableAssignment& assignment) {
    const std::string path = schema_.plan_path(table);
    ColumnList key = assignment.further_key_columns;
    key.push_back(assignment.key_column);
    assignment.sort_key = find_sort_key(table, config.sort_key, key, path + "sort_key");
    check_count(path + "indexes", "indexes", config.indexes.size(), 0, TableConfig::kMaxIndexes);
    for (std::size_t i = 0; i < config.indexes.size(); ++i) {
      const TableIndexConfig& index = config.indexes[i];
      const std::string at = fmt::format("{}indexes/{}", path, i);
      key = find_key(table, index.columns, at + "/columns");
      const ColumnList sort_key = find_sort_key(table, index.sort_key, key, at + "/sort_key");
      if (index.kind == TableIndexKind::local) {
        ++assignment.local_indexes;
      } else {
        assignment.indexes.push_back(
            {key, sort_key, index.kind == TableIndexKind::async, index.covering, i});
      }
    }
  }

  void check_key_ancestry(const SchemaPlan& plan, std::size_t table, const std::string& section) {
    const std::string path = path_below(section, config_.tables.names[table]) + "/through";
    std::size_t at = table;
    for (std::size_t hops = 0; plan[at].through != kNoIndex; ++hops) {
      at = schema_.tables_[at].foreign_keys[plan[at].through].table;
      if (hops == plan.size()) return object(path, "the references form a cycle");
      if (!plan[at].has_simple_key() || !plan[table].has_simple_key()) {
        return object(path,
                      "it takes a key of one column, without `sort_key`; list the key's columns in "
                      "both tables");
      }
      if (plan[at].role != TableRole::distributed) {
        return object(path, fmt::format(R"("{}" is not distributed, so it has no shard key)",
                                        config_.tables.names[at]));
      }
    }
  }

  Schema& schema_;
  const SchemaConfig& config_;
  Objections& problems_;
  NameIndex table_names_;
  NameIndex statement_names_;
  std::vector<NameIndex> column_names_;  ///< by table
  std::vector<SchemaStep> statements_;
};

ColumnList SchemaTable::with_ancestors(ColumnList list) const {
  for (std::size_t i = 0; i < list.size(); ++i) {
    const std::size_t parent = list[i] < columns.size() ? columns[list[i]].parent : kNoIndex;
    if (parent != kNoIndex && !has_column(list, parent)) list.push_back(parent);
  }
  std::ranges::sort(list);
  return list;
}

const ColumnBinding* SchemaAccess::binding_of(std::size_t column) const {
  const auto at = std::ranges::find(bindings, column, &ColumnBinding::column);
  return at == bindings.end() ? nullptr : &*at;
}

bool can_have_lookup_index(const SchemaTable& table, const TableAssignment& placement,
                           std::size_t column) {
  if (placement.role != TableRole::distributed || column == placement.key_column) return false;
  const auto is_column = [&](const ColumnList& key) { return key.size() == 1 && key[0] == column; };
  return std::ranges::any_of(table.unique_keys, is_column) ||
         (placement.through != kNoIndex &&
          is_column(table.foreign_keys[placement.through].columns));
}

Schema::Schema(const SchemaConfig& config, Objections& problems) : config_(config) {
  SchemaResolver{*this, problems}.resolve();
}

SchemaPlan Schema::naive_plan() const {
  SchemaPlan plan(tables_.size());
  for (std::size_t t = 0; t < plan.size(); ++t) {
    if (tables_[t].config.primary_key.empty()) continue;
    plan[t] = {.role = TableRole::distributed, .key_column = tables_[t].unique_keys[0][0]};
  }
  return plan;
}

std::size_t Schema::key_owner(const SchemaPlan& plan, std::size_t table) const {
  while (plan[table].through != kNoIndex) {
    table = tables_[table].foreign_keys[plan[table].through].table;
  }
  return table;
}

std::size_t Schema::key_domain(const SchemaPlan& plan, std::size_t table) const {
  const std::size_t owner = key_owner(plan, table);
  return tables_[owner].domains[plan[owner].key_column];
}

std::string Schema::plan_path(std::size_t table) const {
  return config_.is_single_table ? "" : path_below("plan", tables_[table].name) + "/";
}

}  // namespace shardsim
