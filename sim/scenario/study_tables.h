#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "sim/metrics/metric_names.h"

namespace shardsim {

/// Turns a lab study's metrics into tables. Each list at the top level becomes a table, with a row
/// for each object in the list. The names of nested members are joined by '_'. Lists inside an
/// object are left out, and null becomes an empty cell.
std::vector<CsvTable> metric_lists_to_csv_tables(const nlohmann::ordered_json& metrics);

}  // namespace shardsim
