#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/line_reader.h"
#include "sim/records/table_look.h"
#include "sim/records/table_reader.h"

namespace shardsim {

/// Reads keys: from a column of a table, or from a list with one a line. Blanks around a key, and
/// quotes around it, are no part of it, nor are the numbers that redis-cli writes before lines.
/// Where a number stands beside each key, before or behind it, this is the key's weight: how often
/// it is asked for, or how large it is. Comments (# and a blank) may stand above a list.
class KeyReader {
 public:
  /// `name` names the file in messages, and `column` the keys' column; if it is empty, the header
  /// tells. Throws UsageError if it doesn't.
  KeyReader(const std::string& path, const std::string& name, const std::string& column = "");

  /// Reads the next key and its weight, which is 1 if the file has no weights. The key is valid
  /// until the next call. Returns false at the end of the file. Throws UsageError for a line that
  /// can't be read.
  bool next(std::string_view& key, double& weight);
  /// How many bytes the file has; 0 if that is unknown.
  std::uint64_t size() const { return lines_.text().bytes().plain_size(); }
  /// Tells the user what the reader found out about the file, such as "UTF-16, weights beside the
  /// keys"; empty for a plain list.
  std::string how_read() const;

 private:
  bool next_line();
  bool next_row(std::string_view& key, double& weight);
  void open_table(const TablePreview& preview, const std::string& column);
  void find_weights();
  /// Parts a line into a key and its weight.
  bool split(std::string_view line, std::string_view& key, std::string_view& weight) const;
  [[noreturn]] void throw_at_line(std::uint64_t line, const std::string& what) const;

  LineReader lines_;
  TextLine line_{};
  char separator_{};                    ///< between a key and its weight; 0 if there are no weights
  bool weight_first_{};                 ///< whether the weight stands before the key
  bool numbered_{};                     ///< whether redis-cli has written the number of each line
  std::uint64_t header_{};              ///< the line of a list's header; 0 if there is none
  bool seen_key_{};                     ///< whether there was a key
  std::unique_ptr<TableReader> table_;  ///< absent for a list
  std::vector<std::string> wanted_;     ///< its columns with the keys and, if any, their weights
};

}  // namespace shardsim
