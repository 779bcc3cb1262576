#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/line_reader.h"
#include "sim/records/printed_table.h"

namespace shardsim {

/// Statistics of one column over the first rows of a table, for detecting its type and role.
struct ColumnPreview {
  std::string name{};  ///< the column's field in the first row, with invalid UTF-8 escaped
  std::set<std::string, std::less<>> values{};
  std::size_t filled{};
  bool numbers{true};  ///< whether all fields are numbers
  bool whole{true};    ///< whether all fields are unsigned integers
  bool dates{true};
  bool rises{true};    ///< whether the values are non-decreasing numbers
  double last{};       ///< the last number, or the last date in Unix seconds
  std::size_t runs{};  ///< number of runs of equal consecutive fields
  std::string before{};
  std::size_t number_cells{};
  std::size_t fraction_cells{};  ///< numbers that are negative or not whole
  std::size_t date_cells{};
  std::size_t clock_cells{};  ///< times of day without a date
  std::size_t ascents{};      ///< numbers or dates that are above the one before
  std::size_t descents{};

  /// Adds a field. Missing values, such as NULL, count as empty.
  void add(std::string_view field);
  /// Whether `cell_count` is at least two thirds of the filled cells. The type of a column is that
  /// of most of its cells, so that odd cells don't disqualify it.
  bool covers_two_thirds_of_cells(std::size_t cell_count) const {
    return filled > 0 && 3 * cell_count >= 2 * filled;
  }
  bool has_numbers() const { return covers_two_thirds_of_cells(number_cells); }
  bool has_dates() const { return covers_two_thirds_of_cells(date_cells); }
  bool has_clock_times() const { return covers_two_thirds_of_cells(clock_cells); }
  /// Whether the numbers or dates ascend or descend, with at most 5% exceptions.
  bool is_sorted() const { return 20 * std::min(ascents, descents) < ascents + descents; }
  bool has_text() const {
    return filled > 0 && !has_numbers() && !has_dates() && !has_clock_times();
  }
  /// Whether more than 10% of the fields repeat an earlier value, in a column that is not constant.
  bool has_repeated_values() const { return values.size() > 1 && values.size() * 10 < filled * 9; }
  /// Whether the column name contains one of the space-separated `name_words`.
  bool has_any_word_in_name(std::string_view name_words) const;
};

/// The layout of a table, as detected from its first rows.
struct TablePreview {
  char separator{','};   ///< field separator; a space stands for any word separator
  bool words{};          ///< whether splitting into words gives the same layout
  std::uint64_t line{};  ///< line number of the first row; 0 if there is none
  std::size_t rows{};    ///< number of previewed rows below the header
  /// Whether the first row could be a header: it has no numbers or dates.
  bool names{};
  /// Whether the first row is certainly a header, because a rule or a column of numbers or dates is
  /// below it.
  bool header{};
  std::vector<ColumnPreview> columns{};
  std::optional<PrintedLayout> printed{};
  /// The fields of a row of names that precedes the first row but is too short; 0 if there is none.
  std::size_t short_header_fields{};
  std::size_t first_row_fields{};  ///< may exceed the columns, as with a trailing separator
  bool has_fields_directive{};     ///< whether a #Fields line is the header
  double regular_share{};  ///< the share of the rows that have the most common number of fields

  /// Index of the first column whose name contains one of `name_words`; `columns.size()` if none
  /// does.
  std::size_t find_column_named_any_of(std::string_view name_words) const;
  std::vector<std::string> column_names() const;
  /// The names of the columns for a message: "time, customer".
  std::string column_names_text() const;
};

/// Detects a table's layout from its first rows. It picks the separator that gives most rows the
/// same number of fields, and skips leading titles and comments. Rewinds `lines` afterwards.
TablePreview preview_table(LineReader& lines);

/// Whether a row's first field starts a comment. Order numbers (#1001) and tags (#cats) do not.
inline bool is_comment_start(std::string_view field) {
  return field.starts_with('%') || field == "#" || field.starts_with("# ");
}

}  // namespace shardsim
