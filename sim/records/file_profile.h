#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/distribution.h"
#include "sim/engine/rate_steps.h"
#include "sim/records/column_roles.h"
#include "sim/records/operation_names.h"
#include "sim/records/skipped_rows.h"

namespace shardsim {

// The profile of a traffic file: its columns, arrival rate, key skew and value sizes.
// workloads/profiling computes it with the trace reader and the distributions that simulations use.
// The tools include no workloads, so they get it through Registries::look_at_file.

/// The system that takes any columns, and so any log.
inline constexpr std::string_view kTableSystem = "table";

/// The column names that select a system; see TableHints.
struct SystemNames {
  std::string name{};
  std::string keys{};
  std::string subjects{};
  std::string operations{};  ///< space-separated, like the others
};

/// A data file to profile, with the column names that the user gave. Columns left empty
/// here are detected from the file's header and contents.
struct ProfileRequest {
  std::string file{};
  std::string time{};
  std::string key{};
  std::string size{};
  std::string operation{};
  /// Words that identify a key column by its name, such as "customer", in order of preference.
  std::vector<std::string> key_words{};
  /// The column by which line items are merged into orders; "none" merges nothing.
  std::string order_id{};
  std::string time_of_day{};
  std::string weight{};  ///< the column that says how many requests a row stands for
  std::string system{};  ///< empty: one of `systems` by its names, or else the table system
  std::vector<SystemNames> systems{};
  std::uint32_t nodes{6};
  std::function<void(double share_read)> progress{};
  std::string time_unit{};  ///< as in /workload/trace/time_unit; empty: inferred
};

/// The detected type of a data file.
enum class FileKind : std::uint8_t {
  table,        ///< a table with timestamps and keys
  web_log,      ///< a web server access log
  cache_trace,  ///< a trace in Twitter's cache trace format
  keys,         ///< one key per line
  followers,    ///< a follower graph, one edge per line
  videos,       ///< a video catalog
};

/// The statistics of a data file.
struct FileProfile {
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
  std::string first_bad{};  ///< the error message for the first bad row

  /// A time bucket, such as one hour, with its row count.
  struct Part {
    std::int64_t at_ns{};
    std::int64_t length_ns{};
    double rows{};
    double rate() const { return rows / (static_cast<double>(length_ns) * 1e-9); }
  };
  /// Arrival statistics of the rows; absent for files without timestamps.
  struct Times {
    bool dates{};  ///< whether timestamps are relative to the Unix epoch
    std::int64_t first_ns{};
    std::int64_t last_ns{};
    std::vector<Part> parts{};
    Part busiest{};
    std::vector<RateStep> steps{};  ///< the arrival rate, from the first row on
    /// Index of dispersion (variance over mean) of the row counts in windows of this length, and
    /// its standard error. The window is 0 if there are too few rows for an estimate.
    Duration window{};
    double dispersion{1};
    double dispersion_error{};
    /// An on/off burst model with the same dispersion; absent if arrivals are independent.
    struct Bursts {
      Duration on{};
      Duration off{};
      double off_ratio{};
    };
    std::optional<Bursts> bursts{};
    double mean_rate() const;
  };
  std::optional<Times> times{};

  double keys{};  ///< number of distinct keys
  struct HotKey {
    std::string name{};
    double share{};
    std::uint64_t hash{};  ///< xxhash_of_name() of the whole value; only for table columns
  };
  std::vector<HotKey> hottest{};  ///< the hottest keys, in descending order of share
  double exponent{};              ///< exponent of the best-fitting Zipf law
  double keys_of_law{};           ///< key count of the Zipf fit, including unobserved keys
  double gap{};                   ///< max CDF error of the Zipf fit over the key ranks
  double tail_exponent{};         ///< Zipf exponent of the tail: all keys except `hottest`
  double keys_in_all{};           ///< key count of `hottest` plus the tail's Zipf fit

  /// Value size statistics; absent if the file has no sizes.
  struct ValueSizes {
    Sizes measured{};
    double mean{};
    double median{};
    double p99{};
  };
  std::optional<ValueSizes> sizes{};
  /// Operation names with their row counts, the most frequent first.
  std::vector<std::pair<std::string, std::uint64_t>> operations{};

  std::string order_id{};       ///< the column by which rows were merged; empty if none were
  std::uint64_t merged_rows{};  ///< line items merged into orders; not counted in `rows`

  std::string system{};
  std::string system_reason{};  ///< why the system was chosen; empty if the user or the format did
  std::vector<ColumnUse> uses{};  ///< the role of each column of a log
  std::string time_of_day{};
  std::string weight{};
  double requests{};  ///< the sum of the rows' weights
  SkippedRows skipped{};

  /// The profile of a column.
  struct Column {
    std::string name{};
    double distinct{};
    double empty_share{};
    HotKey top{};                   ///< the most frequent value; shares exclude empty cells
    std::vector<HotKey> hottest{};  ///< the values that have a share of their own
    double exponent{};              ///< Zipf exponent of the other values
    bool in_table{};                ///< whether the config has the column; false for the time
    bool unique{};                  ///< each inserted row has a new value
    bool grows{};
    std::string within{};  ///< the column whose value this one's determines; may be empty
  };
  /// An operation of the log as a query of a table.
  struct Query {
    std::string name{};
    double share{};
    OperationEffect effect{};
    bool effect_assumed{};             ///< the name does not state the effect
    std::vector<std::string> where{};  ///< the columns that most of its rows fill
    /// The columns that 5% to 95% of its rows fill, with that share.
    std::vector<std::pair<std::string, double>> partly_filled{};
    double rows{1};  ///< rows that a read returns
    bool rows_assumed{};
  };
  // Only for the table system.
  std::vector<Column> profiles{};                      ///< in the order of `uses`
  std::vector<Query> queries{};                        ///< the most frequent first
  std::vector<std::vector<std::string>> shard_keys{};  ///< the candidates, the most promising first

  std::string time_unit{};  ///< as requested
  std::string warning{};    ///< empty unless the file has other readings
};

}  // namespace shardsim
