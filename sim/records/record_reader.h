#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/records/line_reader.h"
#include "sim/records/printed_table.h"

namespace shardsim {

/// Parses CSV records (RFC 4180) with a single-character separator. If the separator is a space,
/// any run of spaces, tabs, commas, semicolons or arrows separates fields. A quoted field may
/// contain separators, doubled quotes and, unless the separator is a space, line breaks. Rows with
/// only empty fields are skipped. Fields are valid until the next row is read.
///
/// If the separator is a space, a #Fields line of the W3C extended log format is a header. Below
/// it, only tabs separate fields, or spaces in a line without tabs. If a later #Fields line
/// differs, its rows are rearranged into the columns of the first.
///
/// Debian's parsers do not fit: libcsv cannot recover from an unclosed quote, and libfccp supports
/// neither line breaks in fields nor headers discovered at run time.
class RecordReader {
 public:
  /// A `printed` layout replaces the separator, and its header is the first row.
  RecordReader(LineReader& lines, char separator, std::optional<PrintedLayout> printed = {})
      : lines_(lines), separator_(separator), printed_(std::move(printed)) {}

  enum class Found : std::uint8_t { row, bad_row, end };
  /// Reads the next row. After a bad row, parsing resumes at the line after the row's first line.
  Found next();
  std::span<const std::string_view> fields() const { return fields_; }
  /// Whether a field was in quotes. Unquoting leaves the opening quote in place.
  bool was_quoted(std::size_t field) const {
    const char* const first = fields_[field].data();
    return !printed_ && declared_names_.empty() && first != line_.first && first[-1] == '"';
  }
  std::uint64_t line_number() const { return line_.number; }
  /// The row's text, which unquoting may have modified in place.
  std::string_view text() const { return line_.text(); }
  /// Sets the expected number of fields per row. A multi-line quoted field that yields a different
  /// number is treated as an unclosed quote.
  void set_expected_field_count(std::size_t fields) { expected_ = fields; }
  /// psql's unaligned format quotes nothing. If bars separate the fields, surplus bars and lines
  /// belong to this one. Needs the expected number of fields.
  void set_free_text_field(std::optional<std::size_t> field) { free_text_ = field; }
  /// The error message for the last bad row.
  const char* last_row_error() const { return problem_; }

 private:
  Found next_printed_row();
  bool has_unquoted_free_text() const;
  void split_around_free_text();
  /// Appends lines until all open quotes are closed. Returns false if that fails.
  bool read_until_quotes_close();
  void split_fields();
  void split_into_word_fields();
  void read_fields_directive();
  Found split_declared_fields();
  void split_at_blanks(std::string_view text);
  void split_quoted_fields();

  LineReader& lines_;
  char separator_;
  std::optional<PrintedLayout> printed_;
  std::vector<std::string> printed_cells_;
  std::vector<std::string> declared_names_;  ///< of the first #Fields line
  /// For each field of the last #Fields line, its index in declared_names_, or their number.
  std::vector<std::size_t> declared_columns_;
  std::vector<std::string_view> declared_values_;
  std::optional<std::size_t> free_text_;
  std::size_t expected_{};
  TextLine line_{};
  std::vector<std::string_view> fields_;
  const char* problem_{""};
};

/// The number of the #Fields line among the first lines, if there is one. Rewinds `lines`.
std::optional<std::uint64_t> find_fields_directive(LineReader& lines);

/// The field without leading and trailing spaces and tabs.
std::string_view trimmed_field(std::string_view field);
std::string_view without_enclosing_quotes(std::string_view text);
/// Whether a trimmed field is empty or a marker for a missing value, such as NULL or n/a.
bool is_missing_value(std::string_view field);
/// The beginning of a field for a message: at most 40 bytes, with control characters replaced.
std::string field_excerpt(std::string_view field);

}  // namespace shardsim
