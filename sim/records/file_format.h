#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/key_list.h"
#include "sim/records/line_reader.h"
#include "sim/records/table_preview.h"

// The classifier of the files that `fit`, `partition` and traces read. Its rules, in order:
// 1. A declaration wins: an option, a #Fields line or a Matrix Market banner.
// 2. A reading must explain nearly all sampled lines. A file without a reading is refused.
// 3. If several readings fit, the user chooses. A file that is declared to hold keys is read as a
//    list, with a warning, if that is one of them.

namespace shardsim {

enum class FileFormat : std::uint8_t {
  table,             ///< columns with a header
  numbered_columns,  ///< columns without a header, which the user selected by number
  access_log,
  cache_trace,
  key_list,   ///< one key per line, optionally with a weight
  edge_list,  ///< a graph without a header
  undecided,  ///< no reading fits, or several do
};

/// What the user's options say about a file.
struct FileDeclaration {
  enum class Contents : std::uint8_t { unknown, keys, graph, table_rows, trace };
  Contents contents{};
  std::optional<FileFormat> format{};  ///< a table or an access log
  std::string key{};                   ///< a column's name or number, or "line"
  std::string weight{};                ///< a column's name or number, or "none"
  std::string time{};                  ///< a column's name
};

/// The fields of a line of an access log or cache trace.
using LogFields = std::array<std::string_view, 7>;

/// How to read a file.
struct FileReading {
  FileFormat format{FileFormat::undecided};
  bool is_declared{};
  TablePreview preview{};  ///< empty for an access log, and if the options gave the format
  std::uint64_t last_banner_line{};
  KeyListLayout list{};
  char trace_separator{','};
  bool has_trailing_separator{};  ///< in a cache trace
  /// The possible readings, each with its option. It is the error for an undecided file, and
  /// otherwise a warning; empty if there is one reading.
  std::string ambiguity{};

  /// Whether the format has fixed columns, which split_log_line() separates.
  bool is_log() const {
    return format == FileFormat::access_log || format == FileFormat::cache_trace;
  }
  /// For display; empty unless is_log().
  const char* log_name() const;
  /// Returns false if the line has another format.
  bool split_log_line(std::string_view line, LogFields& fields) const;
  /// The names by which options select columns.
  std::vector<std::string> column_names() const;
};

/// The end of a message about a file that `fit` reads, although it is no list of keys.
std::string advice_to_fit(const std::string& file);

/// Decides from a sample of the lines, and rewinds `lines`. Throws UsageError for a recognized file
/// that has no requests or keys, such as a YCSB workload.
FileReading classify_file(LineReader& lines, const FileDeclaration& declared);

}  // namespace shardsim
