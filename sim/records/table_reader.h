#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/record_reader.h"
#include "sim/records/table_preview.h"

namespace shardsim {

/// Reads a table with a header, such as a CSV export from a spreadsheet or database.
///
/// This is the top of a stack of streaming readers for user data: InputFile (decompression and
/// pipes), TextReader (encodings and JSON), LineReader (lines) and RecordReader (fields).
/// TimeColumn and NumberColumn parse the values.
///
/// The header is the first row that contains the wanted columns; anything above it is ignored. It
/// also determines the separator: comma, semicolon, tab, pipe or space. Column names match
/// regardless of case and spaces. Blank rows, repeated headers and comments (rows that start with #
/// or % and have a different number of fields) are skipped. Fields beyond the header's columns must
/// be empty. A table that a SQL client printed is read by its PrintedLayout.
class TableReader {
 public:
  /// In messages, `name` is the file's name and `thing` its kind, such as "trace". Throws
  /// UsageError if the file is empty or lacks a `wanted` column. If `wanted` is empty, the header
  /// is detected by preview_table().
  TableReader(const std::string& path, const std::string& name, std::string thing,
              std::vector<std::string> wanted);
  /// How well a row would serve as the header; 0 if not at all.
  using HeaderScore = int (*)(std::span<const std::string> names);
  /// For columns that have several possible names. The header is the first row with the highest
  /// score, or that of preview_table() if none scores.
  TableReader(const std::string& path, const std::string& name, std::string thing,
              std::vector<std::string> wanted, HeaderScore score);

  /// For a file without a header, whose rows start at `preview.line`.
  TableReader(const std::string& path, const std::string& name, const TablePreview& preview,
              std::vector<std::string> column_names);

  /// See RecordReader::set_free_text_field().
  void set_free_text_column(std::size_t column_index);
  /// Makes describe_changes() count the column's quoted fields.
  void set_key_column(std::size_t column_index);
  bool is_printed() const { return printed_.has_value(); }
  std::uint64_t header_line() const { return header_line_; }

  using Found = RecordReader::Found;
  Found next();
  /// The fields of the row that was read last. They are valid until the next row is read.
  std::span<const std::string_view> fields() const { return records_->fields(); }
  std::uint64_t line_number() const { return records_->line_number(); }
  const std::string& last_row_error() const { return problem_; }
  /// Starts again with the first row after the header.
  void rewind();

  /// The names of all columns, as the file has them.
  const std::vector<std::string>& column_names() const { return columns_; }
  /// The 0-based position in the file of a column, given its index in the constructor's list.
  std::size_t file_column_of(std::size_t requested_column) const {
    return column_indexes_[requested_column];
  }

  /// Parses a field of the current row with its column's parser, a TimeColumn or a NumberColumn. An
  /// ambiguous value is resolved by scanning the column. Throws UsageError if no row resolves it.
  template <class Column, class Value>
  typename Column::Outcome read_field(Column& parser, std::size_t column_index,
                                      Value& value) const {
    const std::string_view text = trimmed_field(fields()[column_index]);
    const auto outcome = parser.read(text, value);
    if (outcome != Column::Outcome::undecided) return outcome;
    const auto undecided = [&] { return parser.read(text, value) == Column::Outcome::undecided; };
    const bool resolved = scan_column(column_index, [&](std::string_view field) {
      parser.infer_format_from(field);
      return undecided();
    });
    if (!resolved) parser.finish_format_inference();
    if (undecided())
      throw_ambiguous_value(column_index, parser.describe_ambiguity(text), Column::kClear);
    return parser.read(text, value);
  }
  /// Calls `on_field` with each field of a column until it returns false. Returns whether the scan
  /// stopped early. Needs a header.
  bool scan_column(std::size_t column_index,
                   const std::function<bool(std::string_view)>& on_field) const;

  char separator() const { return separator_; }
  const TextReader& text_reader() const { return lines_->text(); }
  /// The detected format, for display: "UTF-16, semicolons, header on line 3".
  std::string describe_layout() const;
  /// The part of describe_layout() that tells which lines were skipped or changed so far.
  std::string describe_changes() const;

 private:
  void find_header_row();
  bool find_undeclared_header(char excel_separator);
  bool find_header_by_score();
  void take_header(const RecordReader& rows);
  /// Looks for a row with all wanted columns under this separator. `skip_first` skips a "sep="
  /// line.
  bool find_header_with_separator(char separator, bool skip_first);
  /// Sets column_indexes_ from columns_. Returns the first missing wanted column, or null.
  const std::string* locate_requested_columns();
  [[noreturn]] void throw_ambiguous_value(std::size_t column_index, const std::string& readings,
                                          const char* unambiguous_form) const;
  bool has_wrong_field_count();
  void note_skipped_line();

  std::string path_;
  std::string name_;
  std::string thing_;
  std::vector<std::string> wanted_;
  HeaderScore score_;
  std::optional<PrintedLayout> printed_;
  std::optional<std::size_t> free_text_column_;
  std::unique_ptr<LineReader> lines_;
  std::unique_ptr<RecordReader> records_;
  bool has_fields_directive_{};
  char separator_{','};
  std::uint64_t header_line_{};  ///< without a header, the line above the first row
  bool has_header_{true};
  std::vector<std::string> columns_;
  std::vector<std::size_t> column_indexes_;
  std::string problem_;
  std::uint64_t skipped_lines_{};
  std::uint64_t last_skipped_line_{};
  std::optional<std::size_t> key_column_;
  std::uint64_t unquoted_keys_{};
  std::uint64_t last_unquoted_line_{};
};

/// The index of `column` in a header; `names.size()` if absent. An exact match wins over one that
/// ignores case, spaces, hyphens and underscores. Throws UsageError, prefixed with
/// `error_location`, if two names match inexactly.
std::size_t find_column_index(std::span<const std::string> names, std::string_view column,
                              const std::string& error_location);

}  // namespace shardsim
