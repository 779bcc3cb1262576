#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "sim/tools/results/estimate.h"

namespace shardsim {

struct Terminal;

/// A table cell with a metric's value, which each output format renders itself.
struct NumberCell {
  std::string metric{};  ///< the JSON pointer that gives the unit; empty for a plain ratio
  Estimate value{};
  std::string letters{};  ///< see significance_letters(); shown with --verbose
  /// Without --verbose, an interval is shown only if this is set or if it exceeds 10% of the value.
  bool always_interval{true};
  bool in_parentheses{};  ///< marks the value of a flagged design
  bool few_samples{};  ///< puts "~" before a percentile, except in CSV and LaTeX; see few_samples.h
  std::string_view sign{};            ///< ">" or "<" before a bound, except in CSV and LaTeX
  std::optional<std::string> text{};  ///< if set, it stands for the value in all formats but CSV
};

using TableCell = std::variant<std::string, NumberCell>;

enum class Align : std::uint8_t { left, right };

struct TableColumn {
  std::string title{};
  Align align{Align::left};
  std::string csv_title{};  ///< the header in CSV, with the unit; empty for the title
  bool optional{};          ///< the terminal drops the column rather than fold the table
  /// A heading that LaTeX sets above adjacent columns of one quantity, with their common unit.
  std::string group{};
};

/// A table of typed cells. A row may have fewer cells than the table has columns.
struct DataTable {
  std::vector<TableColumn> columns{};
  std::vector<std::vector<TableCell>> rows{};
  /// The file that has all rows. If it is set, the terminal shows only the first 40.
  std::string all_rows_in{};
  std::size_t key_columns{1};  ///< the first columns, which identify a row
  /// The indices of the rows in the order for LaTeX, if `rows` are in another.
  std::vector<std::size_t> fixed_order{};
};

/// A cell as the terminal and Markdown show it.
std::string cell_text(const TableCell& cell, bool verbose);

/// Fits a table to the terminal's width: it drops optional columns, shortens the longest labels,
/// and continues columns that still do not fit in a second table. Numbers are never shortened.
std::string terminal_table(const DataTable& table, const Terminal& terminal, std::size_t indent = 2,
                           bool verbose = false);
std::string markdown_table(const DataTable& table, bool verbose = false);
/// Formats a table as LaTeX, which needs the package booktabs. Units are in the header, and
/// every known interval is shown. `verbose` adds the significance letters.
std::string latex_table(const DataTable& table, bool verbose = false);
/// The table as CSV has it, with texts only: a NumberCell is a plain number, or empty if it is
/// unknown. Each column with an interval gets `NAME_low` and `NAME_high` after the last one.
DataTable with_plain_numbers(const DataTable& table);
std::string csv_table(const DataTable& table);
/// A number as a cell of a CSV table; empty if it is unknown.
std::string csv_number(double value);
/// The columns and the cells' texts, for reports; null if there is no row.
nlohmann::ordered_json data_table_json(const DataTable& table);

}  // namespace shardsim
