#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/line_reader.h"

namespace shardsim {

/// Reads rows of fields, as RFC 4180 describes CSV. One character separates the fields; where it is
/// a blank, any run of blanks, tabs, commas, semicolons or arrows does. A quoted field may contain
/// separators, doubled quotes and, unless blanks separate, line breaks. Rows whose fields are all
/// empty are skipped. The fields are valid until the next row is read.
///
/// Of Debian's parsers, libcsv does not go on after a quote that is never closed, and libfccp knows
/// neither line breaks in fields nor headers that are found while reading.
class RecordReader {
 public:
  RecordReader(LineReader& lines, char separator) : lines_(lines), separator_(separator) {}

  enum class Found : std::uint8_t { row, bad_row, end };
  /// After a bad row, reading goes on with the line after its first one.
  Found next();
  std::span<const std::string_view> fields() const { return fields_; }
  std::uint64_t line() const { return line_.number; }
  /// The text of the row, without the quotes that were taken out of it.
  std::string_view text() const { return line_.text(); }
  /// Says how many fields a row has. A quote that is closed lines later, but in a row of another
  /// number, was no opening one.
  void set_fields_in_a_row(std::size_t fields) { expected_ = fields; }
  /// What is wrong with a bad row.
  const char* problem() const { return problem_; }

  // Compatibility aliases.
  void expect(std::size_t fields) { set_fields_in_a_row(fields); }

 private:
  /// Whether quotes that open in the line are closed. Adds further lines until they are.
  bool close_quotes();
  void split();
  void split_words();
  void split_quoted();

  LineReader& lines_;
  char separator_;
  std::size_t expected_{};
  TextLine line_{};
  std::vector<std::string_view> fields_;
  const char* problem_{""};
};

/// The field without the blanks and tabs at its ends.
std::string_view trimmed_field(std::string_view field);
/// The beginning of a field for a message: at most 40 bytes, with control characters replaced.
std::string field_excerpt(std::string_view field);

/// Whether a line is one of those that clients of databases print around rows: a rule, how many
/// there were, and how long it took.
inline bool is_sql_client_decoration(std::string_view text) {
  text = trimmed_field(text);
  const bool counts =
      text.ends_with(" row)") || text.ends_with(" rows)") || text.find(" in set (") != text.npos;
  return text.starts_with("---") || text.starts_with("+--") || text.starts_with("Time: ") ||
         (counts && text.find_first_of("0123456789") <= 1);
}

// Compatibility aliases.
inline constexpr auto& shown_field = field_excerpt;
inline constexpr auto& is_of_client = is_sql_client_decoration;

}  // namespace shardsim
