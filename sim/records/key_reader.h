#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/column_roles.h"
#include "sim/records/file_format.h"
#include "sim/records/line_reader.h"
#include "sim/records/skipped_rows.h"
#include "sim/records/table_reader.h"

namespace shardsim {

/// Whether a row is a total, above or below the others: it has a label such as Total, and at least
/// the weight of the rows before it.
bool is_total_row(std::span<const std::string_view> fields, double weight,
                  double weight_of_earlier_rows);

/// Reads keys from a table column, from an access log or cache trace, or from a list with one key
/// per line. Surrounding whitespace and quotes are stripped, as are redis-cli's line numbers. A
/// number before or after each key is its weight: a request count or a size. A list may start with
/// comment lines ("# "). Banners, rows without a key, totals, rules and row counts are skipped.
/// classify_file() decides the format.
class KeyReader {
 public:
  /// `name` is the file's name in messages. `column` is the key column; if empty, it is inferred
  /// from the header, as is `weight_column`. Throws UsageError if that fails.
  KeyReader(const std::string& path, const std::string& name, const std::string& column = "",
            const std::string& weight_column = "");
  /// For a file that is already classified.
  KeyReader(const std::string& path, const std::string& name, FileReading reading,
            const std::string& column, const std::string& weight_column);

  /// Reads the next key and its weight, which is 1 if the file has no weights. The key is valid
  /// until the next call. Returns false at the end of the file. Throws UsageError for a line that
  /// can't be read.
  bool next(std::string_view& key, double& weight);
  /// The uncompressed file size in bytes; 0 if unknown.
  std::uint64_t uncompressed_file_bytes() const {
    return lines_.text().input_file().uncompressed_size();
  }
  /// The detected encoding, the role of each column and the lines skipped or changed so far, for
  /// display.
  std::string describe_detected_format() const;
  /// A warning if the file has other readings; otherwise empty.
  const std::string& ambiguity() const { return reading_.ambiguity; }
  /// The rows that were skipped so far because they have no key.
  std::uint64_t keyless_row_count() const { return keyless_rows_; }

 private:
  bool read_next_line();
  bool next_key_from_table(std::string_view& key, double& weight);
  bool next_key_from_plain_list(std::string_view& key, double& weight);
  bool next_key_from_log(std::string_view& key);
  void open(const std::string& path, const std::string& key_column,
            const std::string& weight_column);
  void choose_log_column(const std::string& key_column);
  void open_key_table(const std::string& path, const std::string& key_column,
                      const std::string& weight_column);
  std::string_view unquote_key(std::string_view key);
  void count_keyless_row();
  std::string describe_keys_with_spaces() const;
  [[noreturn]] void throw_at_line(std::uint64_t line, const std::string& what) const;

  LineReader lines_;
  TextLine line_{};
  FileReading reading_;
  bool has_weights_{};
  bool ignores_weights_{};
  bool seen_key_{};  ///< whether a key has been read, which ends the leading comments
  std::unique_ptr<TableReader> table_;  ///< reader of a table file; null for a key list
  std::size_t key_index_{};             ///< the key's field in a table row or an access log line
  std::size_t weight_index_{};
  std::vector<ColumnUse> uses_;
  double weight_sum_{};
  std::uint64_t total_line_{};  ///< the line of a skipped total row; 0 if there is none
  std::uint64_t keyless_rows_{};
  std::uint64_t first_keyless_line_{};
  SkippedRows skipped_;  ///< comments and table markup
  std::uint64_t unquoted_keys_{};
  std::string unquoted_;        ///< the last key that had doubled quotes
  std::uint64_t plain_keys_{};  ///< keys of a plain list
  std::uint64_t plain_keys_with_spaces_{};
  std::uint64_t first_line_with_spaces_{};
};

}  // namespace shardsim
