#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/record_reader.h"

namespace shardsim {

/// Reads a table with a header, as spreadsheets and databases write CSV. The header is the first
/// row that has the wanted columns, whatever stands above it; it also tells whether commas,
/// semicolons, tabs, bars or blanks separate the fields. Names match in any letter case, and with
/// or without blanks. Passed over are: blank rows, repeated headers, and rows that begin with # or
/// % and have another number of fields. Fields at a row's end for which there is no name must be
/// empty.
class TableReader {
 public:
  /// `name` names the file in messages, and `thing` says what it is, such as "trace". Throws
  /// UsageError where the file lacks one of the `wanted` columns or is empty. If none is wanted,
  /// it looks for the header as look_at_table() does.
  TableReader(const std::string& path, const std::string& name, std::string thing,
              std::vector<std::string> wanted);

  using Found = RecordReader::Found;
  Found next();
  /// The fields of the row that was read last. They are valid until the next row is read.
  std::span<const std::string_view> fields() const { return records_->fields(); }
  std::uint64_t line() const { return records_->line(); }
  const std::string& problem() const { return problem_; }
  /// Starts again with the first row after the header.
  void rewind();

  /// The names of all columns, as the file has them.
  const std::vector<std::string>& columns() const { return columns_; }
  /// The place of a wanted column, counted from 0, by its place among the wanted ones.
  std::size_t column_index(std::size_t wanted) const { return column_indexes_[wanted]; }

  /// Reads a field by the rules of its column, a TimeColumn or a NumberColumn. If it has two
  /// meanings, the whole column is asked which one is right. Throws UsageError if no row tells.
  template <class Column, class Value>
  typename Column::Outcome read_field(Column& column, std::size_t index, Value& value) const {
    const std::string_view text = trimmed_field(fields()[index]);
    const auto outcome = column.read(text, value);
    if (outcome != Column::Outcome::undecided) return outcome;
    const auto undecided = [&] { return column.read(text, value) == Column::Outcome::undecided; };
    const bool resolved = scan_column(index, [&](std::string_view field) {
      column.learn(field);
      return undecided();
    });
    if (!resolved) column.end_learning();
    if (undecided()) throw_ambiguous(index, column.both_readings(text), Column::kClear);
    return column.read(text, value);
  }
  /// Calls `learn` with each field of a column, until that returns false. Returns whether it did.
  bool scan_column(std::size_t index, const std::function<bool(std::string_view)>& learn) const;

  char separator() const { return separator_; }
  const TextReader& text() const { return lines_->text(); }
  /// How the file was read, for people: "UTF-16, semicolons, header on line 3".
  std::string layout() const;

  // Compatibility aliases.
  std::size_t place(std::size_t wanted) const { return column_index(wanted); }
  bool ask_column(std::size_t index, const std::function<bool(std::string_view)>& visit) const {
    return scan_column(index, visit);
  }

 private:
  void find_header();
  /// Looks for a row with all wanted columns under this separator. `skip_first` skips a "sep="
  /// line.
  bool find_header_with(char separator, bool skip_first);
  /// Sets places_ from columns_. Returns the first wanted column that is missing, or null.
  const std::string* locate_wanted();
  [[noreturn]] void throw_ambiguous(std::size_t index, const std::string& readings,
                                    const char* clear) const;
  bool has_wrong_field_count();

  std::string path_;
  std::string name_;
  std::string thing_;
  std::vector<std::string> wanted_;
  std::unique_ptr<LineReader> lines_;
  std::unique_ptr<RecordReader> records_;
  char separator_{','};
  std::uint64_t header_line_{};
  std::vector<std::string> columns_;
  std::vector<std::size_t> column_indexes_;
  std::string problem_;
};

/// The place of a column among the names of a header; `names.size()` if it is not there. An equal
/// name comes first, then one that differs in letter case, blanks, hyphens and underscores. Throws
/// UsageError, which begins with `where`, if two do.
std::size_t find_column_index(std::span<const std::string> names, std::string_view column,
                              const std::string& where);

// Compatibility aliases.
inline constexpr auto& place_of_column = find_column_index;

}  // namespace shardsim
