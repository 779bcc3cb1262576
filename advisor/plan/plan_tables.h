#pragma once

#include <nlohmann/json_fwd.hpp>

#include "sim/tools/output/data_table.h"

// The tables of the terminal and of reports. They are built from the member `sharding` of
// summary.json, so that stored results get them too. A table may lack its members.

namespace shardsim {

/// A row for each of `sharding.today.options`. `is_wide` adds what a terminal has no room for.
DataTable scaling_options_table(const nlohmann::ordered_json& options, bool is_wide);

/// For each of `sharding.plans`: how many statements change, and how it does with the SQL as it is.
DataTable plan_changes_table(const nlohmann::ordered_json& plans, bool is_wide);

struct TableRoles {
  DataTable table{};
  bool is_abridged{};
};
/// A plan's `tables` by family and role, the largest first.
TableRoles table_roles(const nlohmann::ordered_json& tables, bool lists_all);

/// All three for a report, as `options`, `changes` and `roles`; a table that says nothing is null.
nlohmann::ordered_json plan_tables_json(const nlohmann::ordered_json& sharding);

}  // namespace shardsim
