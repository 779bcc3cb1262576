#pragma once

#include <span>
#include <string_view>

#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim {

/// What some work costs one core of a node, and where the figure comes from.
struct Cost {
  Duration mean{};
  std::string_view source{};
};

/// The costs of a database, under the names of the settings in `cluster.node.service`.
struct DatabaseCosts {
  Cost coordinate{};
  Cost get{};
  Cost multi_get{};
  Cost put{};
  Cost multi_put{};
  Cost append{};
  Cost scan{};
  Cost multi_scan{};
  Cost scan_row{};
  Cost read_kib{};
  Cost write_kib{};
  Cost stream{};
};

/// A database that a config can name in `cluster.node.database`. Its values are the defaults of
/// other settings of a node, so a setting that the config has wins.
struct Database {
  std::string_view name;
  std::string_view summary;
  /// Each member has the name of the object in `cluster.node` whose defaults it sets.
  DatabaseCosts service;
};

/// All databases. The first one is the default of systems that name none.
std::span<const Database> databases();
/// Their names, and what each of them costs, as the options of a config field.
std::span<const Option> database_options();
/// The place of a name in databases().
std::size_t database_named(std::string_view name);

/// One cost of a database, for tables.
struct NamedCost {
  std::string_view setting;  ///< in `cluster.node.service`: "multi_get"
  Cost cost;
};
std::span<const NamedCost> costs_of(const Database& database);

/// How the log of a database's writes behaves: the defaults of `cluster.node.log`, for configs that
/// have one.
struct LogCosts {
  Cost flush{};
  Cost stall{};
  Cost stall_every{};
};

/// Null where no log of this database was measured.
const LogCosts* log_costs_of(const Database& database);

}  // namespace shardsim
