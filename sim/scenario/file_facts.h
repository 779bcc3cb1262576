#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/engine/distribution.h"
#include "sim/engine/rate_steps.h"

namespace shardsim {

/// A file of a user, and what he says of it. Columns without a name are found by their names and
/// contents.
struct FitFileRequest {
  std::string file{};
  std::string time{};
  std::string key{};
  std::string size{};
  std::string operation{};
  /// Words in the names of columns that have keys, such as "customer"; the best come first.
  std::vector<std::string> key_words{};
  /// The column by which line items are merged into orders; "none" merges nothing.
  std::string order_id{};
};

/// What kind of file it is.
enum class FileKind : std::uint8_t {
  table,        ///< a table with times and keys
  web_log,      ///< the log of a web server
  cache_trace,  ///< a trace in the format of Twitter's caches
  keys,         ///< a key a line
  followers,    ///< two users a line, of whom one follows the other
  videos,       ///< a catalogue of videos
};

/// What `fit` has found in a file.
struct FileFacts {
  FileKind kind{};
  std::vector<std::string> columns{};  ///< the names of all columns; empty if there is no header
  // The columns that were used; empty for those that the file lacks.
  std::string time{};
  std::string key{};
  std::string size{};
  std::string operation{};
  std::string layout{};  ///< how the file was read: "UTF-16, semicolons"; may be empty

  std::uint64_t rows{};
  std::uint64_t bad_rows{};
  std::string first_bad{};  ///< what is wrong with the first bad row

  /// A part of the time, such as an hour.
  struct Part {
    std::int64_t at_ns{};
    std::int64_t length_ns{};
    double rows{};
    double rate() const { return rows / (static_cast<double>(length_ns) * 1e-9); }
  };
  /// When rows come; absent for files without times.
  struct Times {
    bool dates{};  ///< whether times count from 1970
    std::int64_t first_ns{};
    std::int64_t last_ns{};
    std::vector<Part> parts{};
    Part busiest{};
    std::vector<RateStep> steps{};  ///< the rate, from the first row on
    /// Variance over mean of the rows in windows of this length, and its standard error; the length
    /// is 0 if there are too few rows to tell.
    Duration window{};
    double dispersion{1};
    double dispersion_error{};
    /// Bursts that vary the rate in the same way; absent if rows come independently.
    struct Bursts {
      Duration on{};
      Duration off{};
      double off_ratio{};
    };
    std::optional<Bursts> bursts{};
    double mean_rate() const;
  };
  std::optional<Times> times{};

  double keys{};  ///< how many distinct keys there are
  struct HotKey {
    std::string name{};
    double share{};
  };
  std::vector<HotKey> hottest{};  ///< the hottest keys, the hottest first
  double exponent{};              ///< of the best Zipf law
  double keys_of_law{};           ///< the keys that it has, those that did not occur among them
  double gap{};            ///< how far the law's shares of the hottest n keys are off, at most
  double tail_exponent{};  ///< of the law for all keys but `hottest`
  double keys_in_all{};    ///< `hottest` and the keys of that law

  /// The sizes; absent if the file has none.
  struct ValueSizes {
    Sizes measured{};
    double mean{};
    double median{};
    double p99{};
  };
  std::optional<ValueSizes> sizes{};
  /// What rows do, with the number of rows, the most frequent first.
  std::vector<std::pair<std::string, std::uint64_t>> operations{};

  std::string order_id{};       ///< the column by which rows were merged; empty if none were
  std::uint64_t merged_rows{};  ///< line items that `rows` does not count
};

// Compatibility aliases.
using FileQuestion = FitFileRequest;

}  // namespace shardsim
