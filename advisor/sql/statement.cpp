#include "advisor/sql/statement.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

namespace shardsim::sql {

namespace {

/// The number of values in a list or in an array such as {1,2,3}; 0 if it is unknown.
double argument_length(const Argument& argument, bool is_array) {
  if (argument.is_open_list) return 0;
  if (!is_array || argument.length > 1) return argument.length;
  return argument.value.starts_with('{')
             ? static_cast<double>(std::ranges::count(argument.value, ',') + 1)
             : 0;
}

void add_values(const ParameterUse& use, const std::vector<Argument>& arguments, double calls,
                Statement::Values& values) {
  const Argument unknown;
  const std::span<const std::size_t> indexes =
      use.alternatives.empty() ? std::span{&use.index, 1} : std::span{use.alternatives};
  std::set<std::pair<std::size_t, std::string_view>> seen;  // by value if it is known
  double length = 0;
  for (const std::size_t index : indexes) {
    const Argument& argument = index < arguments.size() ? arguments[index] : unknown;
    const double own = argument_length(argument, use.is_list);
    values.are_known = values.are_known || !argument.value.empty();
    values.has_open_lists = values.has_open_lists || own == 0;
    if (own == 0) return;
    if (indexes.size() == 1 || index == kNone ||
        seen.emplace(own > 1 || argument.value.empty() ? index : kNone, argument.value).second)
      length += own;
  }
  values.length.add(length, calls);
}

bool is_list(const Statement::Values& values) { return std::round(values.length.value_or(2)) > 1; }

}  // namespace

void Statement::Times::add(const Times& other) {
  for (Mean Times::* mean : {&Times::execution_ms, &Times::io_ms, &Times::planning_ms}) {
    (this->*mean).sum += (other.*mean).sum;
    (this->*mean).weight += (other.*mean).weight;
  }
  if (other.fastest_ms)
    fastest_ms = std::min(*other.fastest_ms, fastest_ms.value_or(*other.fastest_ms));
}

std::vector<ColumnName> Statement::columns_of(std::size_t variable) const {
  std::vector<ColumnName> columns;
  for (const TableAccess& access : translation.accesses) {
    for (const Binding& binding : access.bindings) {
      if (binding.variable == variable) columns.emplace_back(access.table, binding.column);
    }
  }
  return columns;
}

std::size_t Statement::argument_of(std::size_t variable) const {
  for (const ParameterUse& use : translation.variables[variable].parameters) {
    if (!use.is_list && use.index < stored.numbers.size()) return use.index;
  }
  return kNone;
}

double Statement::value_of(const RowCount& count, double if_unknown) const {
  if (!count.is_present || count.constant > 0) return count.constant;
  const auto at = row_counts.find(count.parameter);
  return at == row_counts.end() ? if_unknown : at->second.value_or(if_unknown);
}

void Statement::add_arguments(const NormalizedStatement& normalized, double own_calls) {
  const std::vector<Argument>& arguments = normalized.arguments;
  value_rows.add(static_cast<double>(normalized.value_rows + translation.unlike_value_rows),
                 own_calls);
  values.resize(translation.variables.size());
  for (std::size_t v = 0; v < values.size(); ++v) {
    const std::vector<ParameterUse>& uses = translation.variables[v].parameters;
    values[v].resize(uses.size());
    for (std::size_t u = 0; u < uses.size(); ++u)
      add_values(uses[u], arguments, own_calls, values[v][u]);
  }
  for (const QueryBlock& block : translation.blocks) {
    for (const std::size_t parameter : {block.limit.parameter, block.offset.parameter}) {
      if (parameter >= arguments.size()) continue;
      if (const auto rows = plain_number(arguments[parameter].value))
        row_counts[parameter].add(std::max(*rows, 0.0), own_calls);
    }
  }
}

void Statement::note_approximations(const Catalog& catalog) {
  const auto note_if = [this](bool applies, const char* construct) {
    if (applies) translation.approximations.insert(construct);
  };
  for (const QueryBlock& block : translation.blocks) {
    note_if(value_of(block.offset, -1) < 0, "an OFFSET whose value only a log shows");
    note_if(value_of(block.limit, -1) < 0 && !block.is_correlated && block.parent != kNone &&
                translation.blocks[block.parent].reads_all_rows,
            "a LIMIT below an aggregate whose value only a log shows");
  }
  for (const TableAccess& access : translation.accesses) {
    const Table& table = catalog.tables()[access.table];
    std::size_t lists = 0;
    std::size_t supplied_conflict_columns = 0;
    for (const Binding& binding : access.bindings) {
      const std::vector<ParameterUse>& uses = translation.variables[binding.variable].parameters;
      const std::vector<Values>& own = values[binding.variable];
      const auto is_supplied = [&](const ParameterUse& use) {
        return use.expression.empty() || use.is_of_session || table.is_identifier(binding.column);
      };
      if (std::ranges::contains(access.conflict, binding.column) &&
          std::ranges::any_of(uses, is_supplied))
        ++supplied_conflict_columns;
      if (own.empty() || !std::ranges::all_of(own, is_list)) continue;
      lists += table.is_identifier(binding.column) ? 1 : 0;
      note_if(uses[0].is_of_unlike_branches && !own[0].are_known,
              "an OR whose branches may have the same value");
      note_if(own[0].length.value_or(0) > kMaxListLength, "a list of more than 5,000 values");
    }
    if (access.kind != TableAccess::Kind::insert) {
      note_if(lists > 1, "lists on several columns of a table");
      continue;
    }
    const double rows = std::round(result_rows.value_or(value_rows.value_or(1)));
    note_if(rows > kMaxListLength, "an insert of more than 5,000 rows");
    note_if(translation.verb == "copy" && result_rows.weight == 0,
            "a COPY whose rows only pg_stat_statements shows");
    note_if(access.is_upsert && (rows > 1 || lists > 0), "the locks of an upsert of several rows");
    note_if(access.is_upsert &&
                (access.conflict.empty() || supplied_conflict_columns < access.conflict.size()),
            "an upsert whose conflict target is no parameter");
  }
}

}  // namespace shardsim::sql
