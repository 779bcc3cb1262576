#include "sim/scenario/study_tables.h"

#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

void flatten_object_into_cells(const Json& object, const std::string& prefix,
                               std::vector<std::string>& columns, std::vector<std::string>& cells) {
  for (const auto& [name, value] : object.items()) {
    if (value.is_object()) {
      flatten_object_into_cells(value, prefix + name + "_", columns, cells);
    } else if (!value.is_array()) {
      columns.push_back(prefix + name);
      cells.push_back(value.is_null()     ? ""
                      : value.is_string() ? value.get<std::string>()
                                          : json_text(value));
    }
  }
}

}  // namespace

std::vector<CsvTable> metric_lists_to_csv_tables(const Json& metrics) {
  std::vector<CsvTable> tables;
  for (const auto& [name, list] : metrics.items()) {
    if (!list.is_array() || list.empty() || !list.front().is_object()) continue;
    CsvTable table{.name = name};
    for (const Json& object : list) {
      table.columns.clear();
      flatten_object_into_cells(object, "", table.columns, table.rows.emplace_back());
    }
    tables.push_back(std::move(table));
  }
  return tables;
}

}  // namespace shardsim
