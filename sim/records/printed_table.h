#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/line_reader.h"

namespace shardsim {

/// The layout of a table that a SQL client printed for reading: with a rule below its header, as in
/// psql's aligned and wrapped formats and in Markdown, or as psql's expanded records. Borders may
/// be ASCII or Unicode.
struct PrintedLayout {
  std::uint64_t header_line{};
  std::vector<std::string> names{};
  std::vector<std::size_t> widths{};  ///< of the columns; empty for expanded records
  bool has_bars{true};                ///< false for psql's border 0
  bool has_left_border{};
  bool has_right_border{};
  bool is_unicode{};
  bool marks_line_breaks{};  ///< a cell that continues ends in "+", or in "." if it is wrapped
};

/// Looks for a printed table below any banners and echoed queries. Rewinds `lines` afterwards.
std::optional<PrintedLayout> detect_printed_layout(LineReader& lines);

/// Reads the header or the next row, which may span lines. `first` receives only the row's `number`
/// and `too_long`. Returns false at the end of the file.
bool read_printed_row(LineReader& lines, const PrintedLayout& layout,
                      std::vector<std::string>& cells, TextLine& first);

/// Whether a trimmed line is a rule of dashes, psql's "(4 rows)", a Markdown fence or Excel's
/// "sep=,". Unlike other decoration, these can be told from the values of a single column.
bool is_table_markup(std::string_view text);

/// Whether a line is decoration that a SQL client prints around a result set: a horizontal rule, a
/// row count, a query time, a prompt or the confirmation of a setting.
bool is_sql_client_decoration(std::string_view text);

}  // namespace shardsim
