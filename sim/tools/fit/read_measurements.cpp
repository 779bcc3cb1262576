#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>

#include "sim/config/readable.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/records/date_text.h"
#include "sim/records/line_reader.h"
#include "sim/records/line_sample.h"
#include "sim/records/row_numbers.h"
#include "sim/records/tool_reports.h"
#include "sim/records/web_log.h"
#include "sim/tools/fit/load_generators.h"
#include "sim/tools/fit/measured_table.h"
#include "sim/tools/fit/measurements.h"
#include "sim/tools/fit/requests_log.h"
#include "sim/tools/fit/server_counters.h"

namespace shardsim {

namespace {

using Role = MeasuredRole;
using Spans = std::vector<MeasuredSpan>;

/// Parses a line of `pgbench -l`: client, transaction, latency in us, script, Unix time in seconds,
/// its microseconds, and optionally the schedule lag.
std::optional<LoggedRequest> parse_pgbench_line(std::string_view line) {
  const auto words = split_at_any_of<std::string_view>(line, " ");
  if (words.size() < 6 || words.size() > 8) return {};
  std::array<double, 6> numbers{};
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    numbers[i] = leading_number(words[i]);
    // A skipped or failed transaction has a word as its latency.
    if (std::isnan(numbers[i]) && words[i] != "skipped" && words[i] != "failed") return {};
  }
  constexpr double kYear2001 = 1e9;
  if (!(numbers[4] > kYear2001 && numbers[5] < 1e6)) return {};
  return LoggedRequest{.time_s = numbers[4] + numbers[5] * 1e-6,
                       .latency_us = static_cast<float>(numbers[2])};
}

/// An access log line that ends in a duration: fractional seconds (nginx), an integer (Apache), or
/// a number with "ms" (Traefik).
struct AccessLogLine {
  LoggedRequest request{};
  std::string_view method{};
  bool whole{};  ///< the duration is an integer without a unit
  bool failed{};
};

std::optional<AccessLogLine> parse_access_log_line(std::string_view line) {
  const std::size_t begin = line.find(" [");
  const std::size_t end = line.find("] \"", begin == line.npos ? 0 : begin);
  if (begin == line.npos || end == line.npos) return {};
  const std::size_t behind = line.find("\" ", end + 3);
  const auto date = parse_date(line.substr(begin + 2, end - begin - 2));
  if (!date || behind == line.npos) return {};
  const auto words = split_at_any_of<std::string_view>(line.substr(behind + 2), " ");
  const std::optional<std::int64_t> time = ns_since_1970(*date, false);
  if (!time || words.size() < 2) return {};
  std::string_view last = words.back();
  if (last.size() > 2 && last.front() == '"') last = last.substr(1, last.size() - 2);
  const std::size_t digits = std::min(last.find_first_not_of("0123456789."), last.size());
  const std::string_view unit = last.substr(digits);
  const auto points = std::ranges::count(last, '.');
  const bool whole = points == 0 && unit.empty();
  const double unit_us = whole || unit == "us" || unit == "µs" ? 1
                         : unit == "ms"                        ? 1e3
                         : unit.empty() || unit == "s"         ? 1e6
                                                               : kNotMeasured;
  const double duration = words.size() > 2 && points <= 1 ? leading_number(last) : kNotMeasured;
  const double bytes = leading_number(words[1]);
  const std::string_view method = line.substr(end + 3);
  return AccessLogLine{.request = {.time_s = static_cast<double>(*time) * 1e-9,
                                   .latency_us = static_cast<float>(duration * unit_us),
                                   .kib = static_cast<float>(std::isnan(bytes) ? 0 : bytes / 1024)},
                       .method = method.substr(0, method.find(' ')),
                       .whole = whole,
                       .failed = is_failure_status(words[0])};
}

enum class MeasurementFormat : std::uint8_t {
  table,
  pgbench,
  web_log,
  redis_info,
  node_exporter,
  ycsb
};

MeasurementFormat detect_measurement_format(const std::string& file) {
  LineReader lines{file, file};
  if (const std::optional<MeasuringTool> tool = detect_measuring_tool(lines)) {
    // Indexed by MeasuringTool.
    constexpr std::array kFormats{MeasurementFormat::redis_info, MeasurementFormat::node_exporter,
                                  MeasurementFormat::ycsb};
    return kFormats[static_cast<std::size_t>(*tool)];
  }
  const auto is_access = [](std::string_view text) {
    return parse_access_log_line(text).has_value();
  };
  const auto is_transaction = [](std::string_view text) {
    return parse_pgbench_line(text).has_value();
  };
  if (workloads::detect_web_log(lines)) return MeasurementFormat::web_log;
  // Calibration needs no client address, so it accepts more log formats.
  const bool has_accesses = sample_lines(lines, is_access).most_lines_match();
  if (!has_accesses && !sample_lines(lines, is_transaction).most_lines_match())
    return MeasurementFormat::table;
  const TablePreview preview = preview_table(lines);
  if (preview.header) return MeasurementFormat::table;
  if (has_accesses) return MeasurementFormat::web_log;
  // Client numbers count up too, but only while each client logs its first transaction.
  const bool trace = starts_with_row_numbers(preview) && preview.columns[1].values.size() > 1;
  return trace ? MeasurementFormat::table : MeasurementFormat::pgbench;
}

/// Collects the measurements of files in any supported format.
class MeasurementReader {
 public:
  MeasurementReader(const MeasuredFiles& options, MeasurementNotes& notes)
      : options_(options), notes_(notes) {}

  void read(const std::string& file) {
    LineReader lines{file, file};
    switch (detect_measurement_format(file)) {
      case MeasurementFormat::table: {
        MeasuredTable table{file, options_};
        read_table(table, file);
        return table.add_parsing_notes(notes_);
      }
      case MeasurementFormat::ycsb:
        notes_.add("Format", "YCSB");
        return append_measured_intervals(read_ycsb_reports(lines, notes_));
      case MeasurementFormat::pgbench:
        return read_pgbench(lines);
      case MeasurementFormat::web_log:
        return read_web_log(lines);
      case MeasurementFormat::redis_info:
        return append_measured_intervals(
            spans_between_snapshots(read_redis_info(lines, notes_), file));
      case MeasurementFormat::node_exporter:
        return append_measured_intervals(spans_between_snapshots(read_node_exporter(lines), file));
    }
  }
  Spans combine_measurements();

 private:
  void append_measured_intervals(Spans spans) {
    std::ranges::move(spans, std::back_inserter(spans_));
  }
  /// The log to append a file's requests to. Files with Unix timestamps, such as per-thread logs,
  /// share one log; other files each start at 0.
  RequestsLog& request_log_for_next_file(bool has_unix_timestamps) {
    if (logs_.empty() || !has_unix_timestamps || !since_1970_) logs_.emplace_back();
    since_1970_ = has_unix_timestamps;
    return logs_.back();
  }
  void note_skipped_rows(const SkippedRows& skipped, const std::string& file) {
    for (const std::string& rows : skipped.describe_by_cause())
      notes_.add("Skipped", file + ": " + rows);
  }
  bool classify_as_write(std::string_view operation) {
    const bool is_write = is_write_among(operation, options_.operations, options_.writes);
    notes_.add_operation(operation, is_write);
    return is_write;
  }
  void read_pgbench(LineReader& lines);
  void read_web_log(LineReader& lines);
  void read_table(MeasuredTable& table, const std::string& file);
  void read_per_request_rows(MeasuredTable& table);
  Spans read_cpu_time(MeasuredTable& table, const std::string& file) const;
  void utilization_to_cpu_time(Spans& spans, const MeasuredTable& table,
                               const std::string& file) const;

  const MeasuredFiles& options_;
  MeasurementNotes& notes_;
  Spans spans_;
  std::vector<RequestsLog> logs_;
  bool since_1970_{};
};

void MeasurementReader::read_pgbench(LineReader& lines) {
  RequestsLog& log = request_log_for_next_file(true);
  const std::uint32_t operation = log.find_or_add_operation("");
  SkippedRows skipped;
  for (TextLine line; lines.next(line);) {
    std::optional<LoggedRequest> request = parse_pgbench_line(line.text());
    if (!request || std::isnan(request->latency_us)) {
      skipped.add("no latency", line.number);
      continue;
    }
    request->writes = options_.writes;
    request->operation = operation;
    log.requests.push_back(*request);
  }
  note_skipped_rows(skipped, lines.name());
}

void MeasurementReader::read_web_log(LineReader& lines) {
  RequestsLog& log = request_log_for_next_file(true);
  const std::size_t first = log.requests.size();
  float min_latency = INFINITY;
  double failed = 0;
  SkippedRows skipped;
  for (TextLine line; lines.next(line);) {
    std::optional<AccessLogLine> found = parse_access_log_line(line.text());
    if (!found || std::isnan(found->request.latency_us)) {
      skipped.add("no latency", line.number);
      continue;
    }
    if (found->failed) {
      skipped.add("failed request", line.number);
      ++failed;
      continue;
    }
    if (found->whole) min_latency = std::min(min_latency, found->request.latency_us);
    found->request.writes = classify_as_write(found->method);
    found->request.operation = log.find_or_add_operation(found->method);
    log.requests.push_back(found->request);
  }
  note_skipped_rows(skipped, lines.name());
  notes_.warn_of_failures(lines.name(), failed, static_cast<double>(log.requests.size() - first));
  if (log.requests.size() == first && failed == 0) {
    throw UsageError(
        fmt::format("{}: the log's lines don't end in a duration; add $request_time to nginx's "
                    "log_format, or %D to Apache's LogFormat",
                    lines.name()));
  }
  const std::string& unit = options_.latency;
  // No server responds in under 20 us, so smaller values are in another unit.
  if (std::isinf(min_latency) || unit == "%D" || (unit.empty() && min_latency >= 20)) return;
  if (unit != "%T" && unit != "%{ms}T") {
    throw UsageError(
        fmt::format("{}: durations such as {} are too small for microseconds (%D); use --latency "
                    "'%{{ms}}T' for milliseconds or --latency %T for seconds",
                    lines.name(), min_latency));
  }
  for (std::size_t i = first; i < log.requests.size(); ++i) {
    log.requests[i].latency_us *= unit == "%T" ? 1e6F : 1e3F;
  }
}

void MeasurementReader::utilization_to_cpu_time(Spans& spans, const MeasuredTable& table,
                                                const std::string& file) const {
  if (table.has_column(Role::processor) || !table.has_column(Role::processor_share)) return;
  double max_share = 0;
  for (const MeasuredSpan& s : spans) max_share = std::max(max_share, s.processor_s / s.seconds);
  if (options_.cores > 1 && max_share <= 100) {
    throw UsageError(
        fmt::format("{}: the column \"{}\" does not say whether 100% is one core or all {}; write "
                    "the CPU time in seconds instead, in a column cpu_s",
                    file, table.column_name(Role::processor_share), options_.cores));
  }
  for (MeasuredSpan& s : spans) s.processor_s /= max_share > 1 ? 100 : 1;
}

/// Reads CPU time without requests. A row's value covers the time since the previous row. It is
/// cumulative instead if the values never decrease and exceed what the cores can do between rows.
Spans MeasurementReader::read_cpu_time(MeasuredTable& table, const std::string& file) const {
  const bool times = table.has_column(Role::processor);
  std::vector<CounterSnapshot> all;
  Spans spans;
  while (table.read_next_row()) {
    const double at = table.timestamp_s();
    const double processor = times ? table.cpu_time_s() : table.number(Role::processor_share);
    const double seconds = table.duration_s(Role::length, 1);
    if (std::isnan(at)) {
      table.skip_row("no time");
      continue;
    }
    all.push_back({.time_s = at, .processor_s = processor});
    spans.push_back(
        {.start_s = at, .seconds = seconds, .processor_s = processor * (times ? 1 : seconds)});
  }
  if (table.has_column(Role::length)) return spans;
  std::ranges::stable_sort(all, {}, &CounterSnapshot::time_s);
  const auto length = [&](std::size_t i) { return all[i].time_s - all[i - 1].time_s; };
  bool counter = false;
  for (std::size_t i = 1; i < all.size(); ++i) {
    counter |= times && all[i].processor_s > 1.1 * options_.cores * length(i);
  }
  if (!counter || !std::ranges::is_sorted(all, {}, &CounterSnapshot::processor_s)) {
    for (std::size_t i = 1; i < all.size(); ++i) {
      all[i].processor_s = all[i - 1].processor_s + all[i].processor_s * (times ? 1 : length(i));
    }
  }
  return spans_between_snapshots(all, file);
}

void MeasurementReader::read_per_request_rows(MeasuredTable& table) {
  RequestsLog read;
  std::vector<bool> writes;  // by operation
  double failed = 0;
  while (table.read_next_row()) {
    const std::string_view operation = table.text(Role::operation);
    const double time = table.timestamp_s();
    const double latency_us = table.duration_s(Role::latency) * 1e6;
    const bool jmeter = table.exporting_program() == MeasuredBy::jmeter;
    const bool has_failed = table.is_failed_request();
    failed += has_failed ? 1 : 0;
    const char* const cause =
        std::isnan(time) || std::isnan(latency_us) ? "no time or latency"
        : jmeter && table.cell("responseMessage").starts_with("Number of samples in transaction")
            ? "a transaction, which sums up other rows"
        : has_failed ? "failed request"
                     : nullptr;
    if (cause != nullptr) {
      table.skip_row(cause);
      continue;
    }
    const std::uint32_t index = read.find_or_add_operation(operation);
    if (index == writes.size()) writes.push_back(classify_as_write(operation));
    read.requests.push_back(
        {.time_s = time,
         .latency_us = static_cast<float>(latency_us),
         .records = static_cast<float>(std::max(table.number(Role::records, 1), 1.0)),
         .kib = static_cast<float>(table.size_kib()),
         .writes = writes[index],
         .operation = index});
  }
  notes_.warn_of_failures(table.file(), failed, static_cast<double>(read.requests.size()));
  RequestsLog& log = request_log_for_next_file(table.has_unix_timestamps());
  std::vector<std::uint32_t> indices;
  for (const std::string& name : read.operations)
    indices.push_back(log.find_or_add_operation(name));
  for (LoggedRequest& r : read.requests) {
    r.operation = indices[r.operation];
    log.requests.push_back(r);
  }
}

void MeasurementReader::read_table(MeasuredTable& table, const std::string& file) {
  if (table.exporting_program() == MeasuredBy::locust_stats)
    return append_measured_intervals(read_locust_stats(table, options_, notes_));
  if (table.exporting_program() == MeasuredBy::locust_history)
    return append_measured_intervals(read_locust_history(table, options_));
  if (table.is_pg_stat_statements()) {
    Spans spans = spans_between_snapshots(read_pg_stat_statements(table, file), file);
    for (MeasuredSpan& s : spans) s.of_statements = true;
    notes_.warn(
        "pg_stat_statements reports execution time, which excludes parsing, planning and "
        "networking, and includes disk and lock waits. The server's CPU time would be more "
        "accurate.");
    return append_measured_intervals(std::move(spans));
  }
  table.throw_if_columns_unusable();
  const bool processor =
      table.has_column(Role::processor) || table.has_column(Role::processor_share);
  const bool latencies = table.has_column(Role::latency) || table.has_column(Role::p50) ||
                         table.has_column(Role::p99) || table.has_column(Role::mean);
  if (!processor && !latencies) {
    throw UsageError(
        fmt::format("{}: the file has neither latencies nor CPU time; it has {}. Measure latencies "
                    "(pgbench -l, or a column such as latency_ms), or the server's CPU time and "
                    "request count (columns such as cpu_s and requests)",
                    file, table.column_names_text()));
  }
  if (table.rows_are_time_intervals() && options_.latency.empty()) {
    Spans spans;
    Spans totals;
    while (table.read_next_row()) {
      MeasuredSpan span = table.row_as_time_interval(options_.writes);
      const bool counted = span.seconds > 0 && (span.requests() > 0 || options_.apart);
      if (!counted) table.skip_row("no requests");
      if (table.is_summary_row() && !spans.empty()) table.skip_row("a total of other rows");
      if (counted && !table.is_summary_row())
        notes_.add_operation(span.operation, span.writes.requests > 0);
      if (span.seconds > 0) (table.is_summary_row() ? totals : spans).push_back(std::move(span));
    }
    if (spans.empty()) spans = std::move(totals);
    utilization_to_cpu_time(spans, table, file);
    return append_measured_intervals(std::move(spans));
  }
  if (!table.has_column(Role::latency)) {
    Spans spans = read_cpu_time(table, file);
    utilization_to_cpu_time(spans, table, file);
    return append_measured_intervals(std::move(spans));
  }
  if (!table.has_column(Role::time)) {
    throw UsageError(
        fmt::format("{}: without timestamps, the load behind these latencies is unknown; the file "
                    "has {}. Name the timestamp column with --time",
                    file, table.column_names_text()));
  }
  read_per_request_rows(table);
}

Spans MeasurementReader::combine_measurements() {
  const std::string files = fmt::format("{}", fmt::join(options_.files, ", "));
  const auto without_requests = [](const MeasuredSpan& s) { return !(s.requests() > 0); };
  const bool logged =
      std::ranges::any_of(logs_, [](const RequestsLog& l) { return !l.requests.empty(); });
  const auto from_ycsb = [](const MeasuredSpan& s) { return is_ycsb_operation(s.operation); };
  const char* const evenly = std::ranges::any_of(logs_, has_evenly_spaced_requests)
                                 ? "The requests are evenly spaced"
                             : std::ranges::any_of(spans_, from_ycsb)
                                 ? "YCSB's -target spaces each thread's requests evenly"
                                 : nullptr;
  if (evenly != nullptr) {
    notes_.warn(fmt::format(
        "{}, but calibration assumes random arrivals. Evenly spaced requests queue less, so "
        "service "
        "times from latencies come out too low. Send requests at random times (pgbench --rate "
        "does), or add the server's CPU time.",
        evenly));
  }
  if (!options_.apart) spans_ = merge_ycsb_operations(spans_);
  if (logged && spans_.empty()) {
    for (RequestsLog& log : logs_)
      append_measured_intervals(split_log_into_time_intervals(std::move(log), options_.apart));
    return std::move(spans_);
  }
  for (RequestsLog& log : logs_) add_logged_requests_to_intervals(spans_, std::move(log));
  const bool processor =
      std::ranges::any_of(spans_, [](const MeasuredSpan& s) { return !std::isnan(s.processor_s); });
  if (logged || !options_.apart) std::erase_if(spans_, without_requests);
  if (!spans_.empty()) return std::move(spans_);
  throw UsageError(
      logged ? fmt::format("{}: the request log does not overlap the CPU measurements in time; "
                           "measure both at once, and write Unix times or dates with a time zone",
                           files)
      : processor ? fmt::format("{}: there is CPU time but no request count; add the request log: "
                                "shardsim fit {} LOG",
                                files, files)
                  : fmt::format("{}: there is no row with a measurement", files));
}

}  // namespace

bool is_measurement(const std::string& file) {
  const MeasurementFormat form = detect_measurement_format(file);
  if (form == MeasurementFormat::web_log)
    return false;  // it also has keys, so by default it is fitted as a workload
  if (form != MeasurementFormat::table) return true;
  try {
    return MeasuredTable{file, {}}.has_latency_or_cpu_columns();
  } catch (const std::runtime_error&) {
    return false;  // the next reader of the file reports the error
  }
}

void MeasurementNotes::add(const std::string& label, const std::string& text) {
  if (!std::ranges::contains(values, std::pair{label, text})) values.emplace_back(label, text);
}

void MeasurementNotes::add_operation(std::string_view name, bool is_write) {
  MeasuredOperation operation{std::string{name}, is_write};
  if (!name.empty() && !std::ranges::contains(operations, operation))
    operations.push_back(std::move(operation));
}

void MeasurementNotes::warn(const std::string& text) {
  if (!std::ranges::contains(warnings, text)) warnings.push_back(text);
}

void MeasurementNotes::warn_of_failures(const std::string& file, double failed, double succeeded) {
  if (const double share = failed / (failed + succeeded); share > 0.01) {
    warn(fmt::format("{}: {} of the requests failed, which distorts its rates and latencies.", file,
                     readable_percent(share)));
  }
}

std::vector<MeasuredSpan> read_measurements(const MeasuredFiles& options, MeasurementNotes& notes) {
  MeasurementReader all{options, notes};
  for (const std::string& file : options.files) all.read(file);
  return all.combine_measurements();
}

std::vector<MeasuredSpan> read_measurements(const MeasuredFiles& options, std::string* how_read) {
  MeasurementNotes notes;
  std::vector<MeasuredSpan> spans = read_measurements(options, notes);
  for (const auto& [label, text] : notes.values) {
    if (how_read != nullptr && how_read->empty() && label == "Assumed") *how_read = text;
  }
  return spans;
}

}  // namespace shardsim
