// The stages of SchemaResolver that resolve statements, transactions and their variables.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "models/table/schema/key_domains.h"
#include "models/table/schema/row_estimate.h"
#include "models/table/schema/schema_resolver.h"
#include "sim/config/text.h"

namespace shardsim {

namespace {

bool is_parameter_name(std::string_view name) { return name.starts_with('$'); }

/// Whether a transaction's steps share the parameter: "$user", but not "$1".
bool is_shared_parameter_name(std::string_view name) {
  return is_parameter_name(name) && !std::ranges::all_of(name.substr(1), is_digit);
}

}  // namespace

void SchemaResolver::resolve_statements() {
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

SchemaAccess SchemaResolver::resolve_access(const AccessConfig& config, const std::string& path) {
  SchemaAccess access{&config, find(table_names_, config.table, "table", path + "/table")};
  if (access.table == kNoIndex) return access;
  for (const std::size_t c : find_columns(access.table, config.where.names, path + "/where")) {
    access.bindings.push_back({.column = c, .is_filter = true});
  }
  for (const std::size_t c : find_columns(access.table, config.returns.names, path + "/returns")) {
    access.bindings.push_back({.column = c});
  }
  if (!config.in.empty()) access.list_column = find_column(access.table, config.in, path + "/in");
  access.group_by = find_columns(access.table, config.group_by, path + "/group_by");
  access.conflict = find_columns(access.table, config.conflict, path + "/conflict");
  const auto is_bound = [&](const std::string& name) { return config.where.find(name) != nullptr; };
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
                           std::min(seconds(*config.last) / seconds(config_.history), 1.0), true});
  return access;
}

void SchemaResolver::resolve_calls() {
  std::vector<SchemaCall>& calls = schema_.calls_;
  std::vector<bool> is_in_transaction(statements_.size());
  for (std::size_t t = 0; t < config_.transactions.size(); ++t) {
    calls.push_back(resolve_transaction(t));
    for (const SchemaStep& step : calls.back().steps) is_in_transaction[step.statement] = true;
  }
  for (std::size_t s = 0; s < statements_.size(); ++s) {
    const double count = config_.statements.items[s].calls.value_or(is_in_transaction[s] ? 0 : 1);
    VariableIndex variables;
    add_step(calls.emplace_back(SchemaCall{config_.statements.names[s], count}), s, {}, variables);
  }
  std::erase_if(calls, [](const SchemaCall& call) { return call.share == 0; });
  if (calls.empty()) return object("statements", "nothing is called; set `calls` above 0");
  std::ranges::stable_sort(calls, std::greater{}, &SchemaCall::share);
  double total = 0;
  for (const SchemaCall& call : calls) total += call.share;
  for (SchemaCall& call : calls) call.share /= total;
  average_measured_costs();
}

void SchemaResolver::average_measured_costs() {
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

SchemaCall SchemaResolver::resolve_transaction(std::size_t index) {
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

void SchemaResolver::check_renamed_parameters(const StepConfig& step, std::size_t statement,
                                              const std::string& path) {
  for (std::size_t i = 0; i < step.parameters.size(); ++i) {
    const std::string& name = step.parameters.names[i];
    const auto has_name = [&](const AccessConfig& access) {
      return std::ranges::contains(access.where.items, name, &VariableConfig::variable) ||
             std::ranges::contains(access.returns.items, name, &VariableConfig::variable);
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

void SchemaResolver::add_step(SchemaCall& call, std::size_t statement, const StepConfig& config,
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

void SchemaResolver::resolve_remote_parameters(const TransactionConfig& config,
                                               const VariableIndex& variables, SchemaCall& call,
                                               const std::string& path) {
  for (std::size_t i = 0; i < config.remote.size(); ++i) {
    const std::string& name = config.remote.names[i];
    const RemoteConfig& remote = config.remote.items[i];
    const auto own = variables.find({name, kNoIndex});
    const auto usual = variables.find({remote.of, kNoIndex});
    if (own == variables.end() || usual == variables.end()) {
      object(path_below(path, name), fmt::format(R"(no step has a shared parameter "{}")",
                                                 own == variables.end() ? name : remote.of));
    } else if (std::ranges::contains(config.remote.names, remote.of)) {
      object(path_below(path, name),
             fmt::format(R"("{}" is remote itself; name a parameter that is not)", remote.of));
    } else {
      call.variables[own->second] = {true, false, kNoIndex, usual->second, remote.probability};
    }
  }
}

void SchemaResolver::find_domains() {
  schema_.domains_ = find_key_domains(config_, schema_.tables_, schema_.calls_, problems_);
  for (SchemaCall& call : schema_.calls_) {
    for (SchemaStep& step : call.steps) estimate_rows(schema_, call.variables, step);
  }
}

}  // namespace shardsim
