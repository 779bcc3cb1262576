#include "workloads/trace_summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

#include "sim/engine/error.h"
#include "sim/engine/shared_values.h"
#include "sim/records/input_file.h"
#include "sim/records/names.h"
#include "workloads/key_sketch.h"

namespace shardsim::workloads {

namespace {

constexpr std::size_t kMaxBadRowMessages = 10;

/// Common timestamp resolutions, in ns.
constexpr std::array<std::int64_t, 13> kResolutions{86'400'000'000'000,
                                                    3'600'000'000'000,
                                                    60'000'000'000,
                                                    1'000'000'000,
                                                    100'000'000,
                                                    10'000'000,
                                                    1'000'000,
                                                    100'000,
                                                    10'000,
                                                    1'000,
                                                    100,
                                                    10,
                                                    1};

/// Finds the coarsest resolution that divides nearly all timestamps.
class ResolutionDetector {
 public:
  void add(std::int64_t time_ns) {
    // Each resolution is a multiple of the next, and most rows have that of the previous row.
    while (time_ns % kResolutions[last_] != 0) ++last_;
    while (last_ > 0 && time_ns % kResolutions[last_ - 1] == 0) --last_;
    ++rows_[last_];
    ++total_;
  }
  std::int64_t resolution_ns() const {
    std::uint64_t finer = total_;
    for (std::size_t i = 0;; ++i) {
      finer -= rows_[i];
      if (finer <= total_ / kRowsPerOutlier) return kResolutions[i];
    }
  }

 private:
  /// One row in this many may have a finer timestamp than the rest. With exact timestamps, nine in
  /// ten do.
  static constexpr std::uint64_t kRowsPerOutlier = 100;

  /// Row counts by the coarsest resolution that divides the timestamp.
  std::array<std::uint64_t, kResolutions.size()> rows_{};
  std::uint64_t total_{};
  std::size_t last_{};
};

void rank_keys_by_popularity(TraceSummary& summary) {
  struct Count {
    std::uint64_t count{};
    std::uint64_t hash{};
  };
  std::vector<Count> counts;
  for (const auto& [hash, word] : summary.words) counts.push_back({word.count, hash});
  // Break ties by hash, so that ranks do not depend on the map's iteration order.
  std::ranges::sort(counts, [](const Count& a, const Count& b) {
    return a.count != b.count ? a.count > b.count : a.hash < b.hash;
  });
  summary.popularity.key_count = static_cast<double>(counts.size());
  for (std::size_t i = 0; i < counts.size(); ++i) {
    summary.words[counts[i].hash].rank = i;
    if (i > 0 && counts[i].count == counts[i - 1].count) {
      summary.popularity.groups.back().keys += 1;
    } else {
      summary.popularity.groups.push_back(
          {static_cast<double>(counts[i].count) / static_cast<double>(summary.rows), 1});
    }
  }
}

TraceSummary summarize_trace(TraceReader& reader, const TraceConfig& config,
                             const WorkloadInput& input) {
  TraceSummary s;
  s.operations.resize(input.operations.size());
  KeySketch sketch;
  std::vector<std::string> problems;
  TraceRow row;
  // Most keys of a long trace are not tracked. These tables are compact, so that a failed lookup
  // causes no cache miss.
  NameIdTable numbers;
  std::vector<TraceSummary::Word> words;
  bool all_keys_tracked = true;
  ResolutionDetector resolution;
  for (;;) {
    const TraceReader::Found found = reader.next(row);
    if (found == TraceReader::Found::end) break;
    if (found == TraceReader::Found::bad_row) {
      ++s.bad_rows;
      if (problems.size() < kMaxBadRowMessages) problems.push_back(reader.last_bad_row_error());
      continue;
    }
    if (s.rows == 0) s.first_ns = row.time_ns;
    if (s.rows > 0 && row.time_ns == s.last_ns) s.equal_times = true;
    resolution.add(row.time_ns);
    s.rate.add(row.time_ns);
    s.last_ns = row.time_ns;
    ++s.rows;
    if (row.operation) ++s.operations[row.operation->index()];
    s.sized_rows += row.value_size ? 1 : 0;
    if (row.value_size) s.value_bytes += static_cast<double>(row.value_size->count);
    sketch.add(xxhash_of_name(row.key), row.key);
    const std::uint64_t hash = input.hash_of_name(row.key);
    if (const std::optional<std::uint32_t> number = numbers.find(hash)) {
      ++words[*number].count;
    } else if (words.size() < TraceSummary::kMaxTrackedKeys) {
      numbers.add(hash);
      words.push_back(
          {.text = std::string{row.key.substr(0, 64)}, .count = 1, .rank = words.size()});
    } else {
      all_keys_tracked = false;
    }
  }
  if (config.bad_rows == BadRows::error && s.bad_rows > 0) {
    if (s.bad_rows > problems.size()) {
      problems.push_back(
          fmt::format("{}: and {} more bad rows", config.file, s.bad_rows - problems.size()));
    }
    problems.back() += " (\"bad_rows\": \"skip\" leaves bad rows out and counts them)";
    throw UsageError(problems);
  }
  if (s.rows == 0) {
    throw UsageError(s.bad_rows > 0 ? fmt::format("{}: none of the trace's {} rows can be read; "
                                                  "the first: {}",
                                                  config.file, s.bad_rows, problems.front())
                                    : fmt::format("{}: the trace has no rows", config.file));
  }
  s.resolution_ns = s.last_ns > 0 ? resolution.resolution_ns() : unit_ns(config.time_unit);
  s.keys = sketch.distinct_key_count();
  s.common_prefix = sketch.common_prefix_length();
  s.sorted_positions = sketch.sorted_key_space_positions();
  for (std::uint32_t i = 0; i < words.size(); ++i) s.words[numbers.hash(i)] = std::move(words[i]);
  if (all_keys_tracked) rank_keys_by_popularity(s);
  return s;
}

/// All that a scan depends on. The other settings of a trace only say how it is replayed.
std::string identity_of_scan(const TraceConfig& config, const std::string& path,
                             const WorkloadInput& input) {
  const auto& [time, key, operation, value_size, client, page, order_id, time_of_day, weight] =
      config.columns;
  std::vector<std::string_view> operations;
  for (const Operation& o : input.operations) operations.push_back(o.name);
  const std::vector<std::string_view> names{path,      config.file, time,   key,
                                            operation, value_size,  client, page,
                                            order_id,  time_of_day, weight};
  return fmt::format("{} {} {} {} {} {} {} {} {}", hash_of_file(path, config.file), names,
                     operations, input.columns, std::to_underlying(config.format),
                     config.has_columns, std::to_underlying(config.time_unit),
                     std::to_underlying(config.bad_rows),
                     std::bit_cast<std::uintptr_t>(input.hash_of_name));
}

}  // namespace

ScannedTrace::ScannedTrace(const TraceConfig& config, const std::string& path,
                           const WorkloadInput& input)
    : reader(config, path, input.operations, input.columns),
      summary(summarize_trace(reader, config, input)),
      was_sorted(!reader.is_in_time_order()) {
  if (!was_sorted) return;
  const std::uint64_t bad_rows = summary.bad_rows;
  reader.sort_rows_by_time();
  summary = summarize_trace(reader, config, input);
  summary.bad_rows = bad_rows;
}

std::shared_ptr<const ScannedTrace> scan_trace(const TraceConfig& config, const std::string& path,
                                               const WorkloadInput& input) {
  static SharedValues<ScannedTrace> scans{4};  // the designs of a sweep may hash keys differently
  return scans.get(identity_of_scan(config, path, input),
                   [&] { return std::make_shared<ScannedTrace>(config, path, input); });
}

}  // namespace shardsim::workloads
