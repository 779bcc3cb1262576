#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <map>
#include <optional>

#include "sim/config/parse_double.h"
#include "sim/engine/error.h"
#include "sim/records/date_text.h"
#include "sim/records/line_reader.h"
#include "sim/tools/fit/measured_table.h"
#include "sim/tools/fit/measurements.h"
#include "sim/tools/fit/requests_log.h"

namespace shardsim {

namespace {

using Role = MeasuredRole;
using Spans = std::vector<MeasuredSpan>;

double number_at_front(std::string_view text) {
  double number = kNotMeasured;
  parse_double(text.data(), text.data() + text.size(), number);
  return number;
}

std::vector<std::string_view> split_at_blanks(std::string_view text) {
  std::vector<std::string_view> words;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find(' ', at), text.size());
    if (end > at) words.push_back(text.substr(at, end - at));
    at = end + 1;
  }
  return words;
}

/// What a server has counted since its start, at one moment.
struct Counters {
  double time_s{kNotMeasured};
  double processor_s{};
  MeasuredWork reads{};
  MeasuredWork writes{};
};

/// The spans between the moments at which counters were read. A server that was started anew in
/// between has lower ones; that span is left out.
Spans spans_between(const std::vector<Counters>& counters, const std::string& file) {
  Spans spans;
  for (std::size_t i = 1; i < counters.size(); ++i) {
    const Counters& a = counters[i - 1];
    const Counters& b = counters[i];
    const auto since = [](const MeasuredWork& x, const MeasuredWork& y) -> MeasuredWork {
      return {y.requests - x.requests, y.records - x.records, y.kib - x.kib, y.busy_s - x.busy_s};
    };
    MeasuredSpan span{.start_s = a.time_s,
                      .seconds = b.time_s - a.time_s,
                      .processor_s = b.processor_s - a.processor_s,
                      .reads = since(a.reads, b.reads),
                      .writes = since(a.writes, b.writes)};
    const bool same_start = span.processor_s >= 0 && span.reads.requests >= 0;
    if (span.seconds > 0 && same_start) spans.push_back(std::move(span));
  }
  if (spans.empty()) {
    throw UsageError(
        fmt::format("{}: counters at one moment don't tell what was done in how long; write them "
                    "into the file again and again, such as every 10 seconds",
                    file));
  }
  return spans;
}

/// Whether a command of Redis or a statement of SQL is a request for data. The others begin and end
/// transactions, or come from who watches the server.
bool is_about_data(std::string_view operation) {
  static constexpr std::string_view kCommands{
      " info ping config client cluster hello auth command select dbsize latency slowlog psync "
      "replconf echo time memory monitor multi exec "};
  static constexpr std::string_view kStatements{
      " begin commit end rollback start set savepoint release show discard deallocate close listen "
      "reset "};
  const std::size_t end = std::min(operation.find_first_of(" |;"), operation.size());
  std::string first{" "};
  for (const char c : operation.substr(0, end)) first += static_cast<char>(std::tolower(c));
  first += ' ';
  const bool command = end == operation.size() || operation[end] == '|';
  const bool other =
      (command && kCommands.find(first) != kCommands.npos) ||
      (kStatements.find(first) != kStatements.npos && first != (command ? " set " : ""));
  return !other && operation.find("pg_stat_") == operation.npos;
}

/// Reads what `redis-cli INFO all` prints, several times one behind the other.
std::vector<Counters> read_redis_info(LineReader& lines) {
  std::vector<Counters> all;
  double looked_up = 0;
  for (TextLine line; lines.next(line);) {
    const std::string_view text = line.text();
    const std::size_t colon = text.find(':');
    if (colon == text.npos) continue;
    const std::string_view name = text.substr(0, colon);
    const std::string_view value = text.substr(colon + 1);
    if (name == "redis_version") {
      all.emplace_back();
      looked_up = 0;
    }
    if (all.empty()) continue;
    Counters& now = all.back();
    const double number = number_at_front(value);
    constexpr double kKib = 1024;
    if (name == "server_time_usec") now.time_s = number * 1e-6;
    if (name == "uptime_in_seconds" && std::isnan(now.time_s)) now.time_s = number;
    if (name == "used_cpu_sys" || name == "used_cpu_user") now.processor_s += number;
    if (name == "keyspace_hits" || name == "keyspace_misses") looked_up += number;
    // These are totals, of which replicas have a part.
    if (name == "total_net_output_bytes") now.reads.kib += number / kKib;
    if (name == "total_net_repl_output_bytes") now.reads.kib -= number / kKib;
    if (name == "total_net_input_bytes") now.writes.kib += number / kKib;
    if (name == "total_net_repl_input_bytes") now.writes.kib -= number / kKib;
    constexpr std::string_view kCommand = "cmdstat_";
    const std::size_t usec = value.find("usec=");
    if (!name.starts_with(kCommand) || !value.starts_with("calls=") || usec == value.npos) continue;
    const std::string_view command = name.substr(kCommand.size());
    if (!is_about_data(command)) continue;
    MeasuredWork& work = writes_by_name(command, false) ? now.writes : now.reads;
    work.requests += number_at_front(value.substr(6));
    work.busy_s += number_at_front(value.substr(usec + 5)) * 1e-6;
    now.writes.records = now.writes.requests;
    // A read of several keys looks each of them up.
    now.reads.records = std::max(now.reads.requests, looked_up);
  }
  return all;
}

/// Reads what the metrics page of node_exporter says, several times one behind the other.
std::vector<Counters> read_node_exporter(LineReader& lines) {
  std::vector<Counters> all{{}};
  for (TextLine line; lines.next(line);) {
    const std::string_view text = line.text();
    const std::size_t blank = text.rfind(' ');
    if (text.starts_with('#') || blank == text.npos) continue;
    const double value = number_at_front(text.substr(blank + 1));
    if (text.starts_with("node_cpu_seconds_total{")) {
      // The names are in alphabetical order, so the time ends a page.
      if (!std::isnan(all.back().time_s)) all.emplace_back();
      const auto is = [&](std::string_view mode) { return text.find(mode) != text.npos; };
      if (!is("\"idle\"") && !is("\"iowait\"") && !is("\"steal\"")) all.back().processor_s += value;
    } else if (text.starts_with("node_time_seconds ")) {
      all.back().time_s = value;
    }
  }
  return all;
}

/// pg_stat_statements counts since the server's start, a row a statement.
std::vector<Counters> read_statements(MeasuredTable& table, const std::string& file) {
  if (!table.has(Role::time)) {
    throw UsageError(fmt::format(
        "{}: these counters need the time at which they were read; write them again and again with "
        "SELECT now(), * FROM pg_stat_statements",
        file));
  }
  std::map<double, Counters> moments;
  while (table.next()) {
    const double time = table.moment();
    const double calls = table.number(Role::requests);
    const double busy_s = table.processor_s();
    const std::string_view statement = table.text(Role::operation);
    if (std::isnan(time + calls + busy_s) || !is_about_data(statement)) continue;
    Counters& now = moments[time];
    now.time_s = time;
    now.processor_s += busy_s;
    MeasuredWork& work = writes_by_name(statement, false) ? now.writes : now.reads;
    work.requests += calls;
    work.busy_s += busy_s;
    work.records += std::max(table.number(Role::records, calls), calls);
  }
  std::vector<Counters> counters;
  for (const auto& [time, now] : moments) counters.push_back(now);
  return counters;
}

/// The latency of a line that `pgbench -l` writes: client, transaction, latency in us, script,
/// seconds since 1970 and the microseconds behind them, and perhaps the delay of its start.
std::optional<LoggedRequest> pgbench_line(std::string_view line) {
  const std::vector<std::string_view> words = split_at_blanks(line);
  if (words.size() < 6 || words.size() > 8) return {};
  std::array<double, 6> numbers{};
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    numbers[i] = number_at_front(words[i]);
    // The latency of a transaction that was not run is a word.
    if (std::isnan(numbers[i]) && words[i] != "skipped" && words[i] != "failed") return {};
  }
  constexpr double kYear2001 = 1e9;
  if (!(numbers[4] > kYear2001 && numbers[5] < 1e6)) return {};
  return LoggedRequest{.time_s = numbers[4] + numbers[5] * 1e-6,
                       .latency_us = static_cast<float>(numbers[2])};
}

/// A line of a web server's log that ends in a duration: in seconds with decimals, as nginx writes
/// it, or in a whole number, as Apache does.
struct TimedLine {
  LoggedRequest request{};
  std::string_view method{};
  bool whole{};
};

std::optional<TimedLine> timed_line(std::string_view line) {
  const std::size_t begin = line.find(" [");
  const std::size_t end = line.find("] \"", begin == line.npos ? 0 : begin);
  if (begin == line.npos || end == line.npos) return {};
  const std::size_t behind = line.find("\" ", end + 3);
  const auto date = parse_date(line.substr(begin + 2, end - begin - 2));
  if (!date || behind == line.npos) return {};
  const std::vector<std::string_view> words = split_at_blanks(line.substr(behind + 2));
  const std::optional<std::int64_t> time = ns_since_1970(*date, false);
  if (!time || words.size() < 2) return {};
  std::string_view last = words.back();
  if (last.size() > 2 && last.front() == '"') last = last.substr(1, last.size() - 2);
  const bool whole = last.find('.') == last.npos;
  const double duration = words.size() > 2 ? number_at_front(last) : kNotMeasured;
  const double bytes = number_at_front(words[1]);
  const std::string_view method = line.substr(end + 3);
  return TimedLine{.request = {.time_s = static_cast<double>(*time) * 1e-9,
                               .latency_us = static_cast<float>(duration * (whole ? 1 : 1e6)),
                               .kib = static_cast<float>(std::isnan(bytes) ? 0 : bytes / 1024)},
                   .method = method.substr(0, method.find(' ')),
                   .whole = whole};
}

enum class Form : std::uint8_t { table, pgbench, web_log, redis_info, node_exporter };

Form form_of(const std::string& file) {
  LineReader lines{file, file};
  TextLine line;
  for (int i = 0; i < 2000 && lines.next(line); ++i) {
    const std::string_view text = line.text();
    if (i == 0 && pgbench_line(text)) return Form::pgbench;
    if (i == 0 && timed_line(text)) return Form::web_log;
    if (i < 20 && text.starts_with("redis_version:")) return Form::redis_info;
    if (text.starts_with("node_cpu_") || text.starts_with("# HELP node_")) {
      return Form::node_exporter;
    }
    // Such a page begins with other metrics of the same form.
    const bool metric = text.starts_with('#') || text.find_first_of("{ ") < text.find(',');
    if (i >= 20 && !metric) break;
  }
  return Form::table;
}

/// A row that stands for a span of time.
MeasuredSpan span_of_row(MeasuredTable& table, bool writes) {
  MeasuredSpan span{.operation = std::string{table.text(Role::operation)},
                    .start_s = table.moment(),
                    .seconds = table.time(Role::length, 1)};
  const double throughput = table.number(Role::throughput);
  const double rate = table.number(Role::rate, throughput);
  if (std::isnan(span.seconds)) {
    const double seconds = table.number(Role::requests) / rate;
    span.seconds = std::isfinite(seconds) ? seconds : 1;
  }
  const double requests = table.number(Role::requests, rate * span.seconds);
  if (table.has(Role::rate)) span.done_per_s = throughput;
  span.processor_s = table.has(Role::processor)
                         ? table.processor_s()
                         : table.number(Role::processor_share) * span.seconds;
  MeasuredWork work{
      .requests = requests, .records = table.number(Role::records, requests), .kib = table.kib()};
  if (std::isnan(work.records)) work.records = requests;
  // Fewer records than requests are those of one request.
  if (work.records < requests) work.records *= requests;
  (writes_by_name(span.operation, writes) ? span.writes : span.reads) = work;
  span.latency = {.mean = table.time(Role::mean) * 1e6,
                  .p50 = table.time(Role::p50) * 1e6,
                  .p90 = table.time(Role::p90) * 1e6,
                  .p99 = table.time(Role::p99) * 1e6,
                  .p999 = table.time(Role::p999) * 1e6,
                  .p95 = table.time(Role::p95) * 1e6};
  return span;
}

/// Reads measurements from files of all forms.
class Reader {
 public:
  explicit Reader(const MeasuredFiles& question) : question_(question) {}

  void read(const std::string& file) {
    LineReader lines{file, file};
    switch (form_of(file)) {
      case Form::table:
        return read_table(file);
      case Form::pgbench:
        return read_pgbench(lines);
      case Form::web_log:
        return read_web_log(lines);
      case Form::redis_info:
        return add(spans_between(read_redis_info(lines), file));
      case Form::node_exporter:
        return add(spans_between(read_node_exporter(lines), file));
    }
  }
  Spans finish();
  std::string how_read{};

 private:
  void add(Spans spans) { std::ranges::move(spans, std::back_inserter(spans_)); }
  /// The log of a file. Those whose times count from 1970 are one, such as of several threads; the
  /// others each begin at 0.
  RequestsLog& log(bool since_1970) {
    if (logs_.empty() || !since_1970 || !since_1970_) logs_.emplace_back();
    since_1970_ = since_1970;
    return logs_.back();
  }
  void read_pgbench(LineReader& lines);
  void read_web_log(LineReader& lines);
  void read_table(const std::string& file);
  void read_requests(MeasuredTable& table);
  Spans read_processor(MeasuredTable& table, const std::string& file) const;
  void scale_shares(Spans& spans, const MeasuredTable& table, const std::string& file) const;

  const MeasuredFiles& question_;
  Spans spans_;
  std::vector<RequestsLog> logs_;
  bool since_1970_{};
};

void Reader::read_pgbench(LineReader& lines) {
  RequestsLog& log = this->log(true);
  const std::uint32_t operation = log.operation("");
  for (TextLine line; lines.next(line);) {
    std::optional<LoggedRequest> request = pgbench_line(line.text());
    if (!request || std::isnan(request->latency_us)) continue;
    request->writes = question_.writes;
    request->operation = operation;
    log.requests.push_back(*request);
  }
}

void Reader::read_web_log(LineReader& lines) {
  RequestsLog& log = this->log(true);
  const std::size_t first = log.requests.size();
  float least = INFINITY;
  for (TextLine line; lines.next(line);) {
    std::optional<TimedLine> found = timed_line(line.text());
    if (!found || std::isnan(found->request.latency_us)) continue;
    if (found->whole) least = std::min(least, found->request.latency_us);
    found->request.writes = writes_by_name(found->method, question_.writes);
    found->request.operation = log.operation(found->method);
    log.requests.push_back(found->request);
  }
  if (log.requests.size() == first) {
    throw UsageError(fmt::format(
        "{}: the lines of this log don't end in a duration; add $request_time to nginx' "
        "log_format, or %D to Apache's LogFormat",
        lines.name()));
  }
  const std::string& unit = question_.latency;
  // No server answers within 20 us.
  if (std::isinf(least) || unit == "%D" || (unit.empty() && least >= 20)) return;
  if (unit != "%T" && unit != "%{ms}T") {
    throw UsageError(fmt::format(
        "{}: the lines end in durations such as {}, which are no microseconds (%D), but perhaps "
        "milliseconds or seconds; --latency '%{{ms}}T' or --latency %T says which",
        lines.name(), least));
  }
  for (std::size_t i = first; i < log.requests.size(); ++i) {
    log.requests[i].latency_us *= unit == "%T" ? 1e6F : 1e3F;
  }
}

/// Makes seconds of the processor's shares, which are percents or parts of 1.
void Reader::scale_shares(Spans& spans, const MeasuredTable& table, const std::string& file) const {
  if (table.has(Role::processor) || !table.has(Role::processor_share)) return;
  double most = 0;
  for (const MeasuredSpan& s : spans) most = std::max(most, s.processor_s / s.seconds);
  if (question_.cores > 1 && most <= 100) {
    throw UsageError(fmt::format(
        "{}: the column \"{}\" does not say whether 100% are one core or all {}; write the "
        "processor time in seconds instead, in a column cpu_s",
        file, table.name(Role::processor_share), question_.cores));
  }
  for (MeasuredSpan& s : spans) s.processor_s /= most > 1 ? 100 : 1;
}

/// Reads processor time without requests. That of a moment is the time since the one before, or
/// since the server's start if it never falls and is more than the cores can do in between.
Spans Reader::read_processor(MeasuredTable& table, const std::string& file) const {
  const bool times = table.has(Role::processor);
  std::vector<Counters> all;
  Spans spans;
  while (table.next()) {
    const double at = table.moment();
    const double processor = times ? table.processor_s() : table.number(Role::processor_share);
    const double seconds = table.time(Role::length, 1);
    if (std::isnan(at)) continue;
    all.push_back({.time_s = at, .processor_s = processor});
    spans.push_back(
        {.start_s = at, .seconds = seconds, .processor_s = processor * (times ? 1 : seconds)});
  }
  if (table.has(Role::length)) return spans;
  std::ranges::stable_sort(all, {}, &Counters::time_s);
  const auto length = [&](std::size_t i) { return all[i].time_s - all[i - 1].time_s; };
  bool counter = false;
  for (std::size_t i = 1; i < all.size(); ++i) {
    counter |= times && all[i].processor_s > 1.1 * question_.cores * length(i);
  }
  if (!counter || !std::ranges::is_sorted(all, {}, &Counters::processor_s)) {
    for (std::size_t i = 1; i < all.size(); ++i) {
      all[i].processor_s = all[i - 1].processor_s + all[i].processor_s * (times ? 1 : length(i));
    }
  }
  return spans_between(all, file);
}

void Reader::read_requests(MeasuredTable& table) {
  RequestsLog read;
  while (table.next()) {
    const std::string_view operation = table.text(Role::operation);
    const double time = table.moment();
    const double latency_us = table.time(Role::latency) * 1e6;
    if (std::isnan(time) || std::isnan(latency_us)) continue;
    read.requests.push_back(
        {.time_s = time,
         .latency_us = static_cast<float>(latency_us),
         .records = static_cast<float>(std::max(table.number(Role::records, 1), 1.0)),
         .kib = static_cast<float>(table.kib()),
         .writes = writes_by_name(operation, question_.writes),
         .operation = read.operation(operation)});
  }
  RequestsLog& log = this->log(table.since_1970());
  std::vector<std::uint32_t> places;
  for (const std::string& name : read.operations) places.push_back(log.operation(name));
  for (LoggedRequest& r : read.requests) {
    r.operation = places[r.operation];
    log.requests.push_back(r);
  }
}

void Reader::read_table(const std::string& file) {
  MeasuredTable table{file, question_};
  if (table.statements()) {
    Spans spans = spans_between(read_statements(table, file), file);
    for (MeasuredSpan& s : spans) s.of_statements = true;
    return add(std::move(spans));
  }
  table.check_columns();
  if (how_read.empty()) how_read = table.assumed_unit();
  const bool processor = table.has(Role::processor) || table.has(Role::processor_share);
  const bool latencies = table.has(Role::latency) || table.has(Role::p50) || table.has(Role::p99) ||
                         table.has(Role::mean);
  if (!processor && !latencies) {
    throw UsageError(
        fmt::format("{}: there are neither latencies nor processor time in it; it has {}. Measure "
                    "latencies (pgbench -l, or a column such as latency_ms), or the server's "
                    "processor time and its requests (columns such as cpu_s and requests)",
                    file, table.names()));
  }
  if (table.has_spans() && question_.latency.empty()) {
    Spans spans;
    Spans totals;
    while (table.next()) {
      MeasuredSpan span = span_of_row(table, question_.writes);
      if (span.seconds > 0) (table.is_total() ? totals : spans).push_back(std::move(span));
    }
    if (spans.empty()) spans = std::move(totals);
    scale_shares(spans, table, file);
    return add(std::move(spans));
  }
  if (!table.has(Role::latency)) {
    Spans spans = read_processor(table, file);
    scale_shares(spans, table, file);
    return add(std::move(spans));
  }
  if (!table.has(Role::time)) {
    throw UsageError(
        fmt::format("{}: latencies without times don't say at which load they were measured; it "
                    "has {}. --time names the column with the times",
                    file, table.names()));
  }
  read_requests(table);
}

Spans Reader::finish() {
  const std::string files = fmt::format("{}", fmt::join(question_.files, ", "));
  const auto without_requests = [](const MeasuredSpan& s) { return !(s.requests() > 0); };
  const bool logged =
      std::ranges::any_of(logs_, [](const RequestsLog& l) { return !l.requests.empty(); });
  if (logged && spans_.empty()) {
    for (RequestsLog& log : logs_) add(spans_of(std::move(log), question_.apart));
    return std::move(spans_);
  }
  for (RequestsLog& log : logs_) count_in(spans_, std::move(log));
  const bool processor =
      std::ranges::any_of(spans_, [](const MeasuredSpan& s) { return !std::isnan(s.processor_s); });
  if (logged || !question_.apart) std::erase_if(spans_, without_requests);
  if (!spans_.empty()) return std::move(spans_);
  throw UsageError(
      logged ? fmt::format("{}: no request of the log falls into the time of the processor's "
                           "measurements; measure both at once, and write times since 1970 or "
                           "dates with a zone",
                           files)
      : processor
          ? fmt::format("{}: there is processor time, but nothing says how many requests it "
                        "served; add the log of the requests: shardsim fit {} LOG",
                        files, files)
          : fmt::format("{}: there is no row with a measurement", files));
}

}  // namespace

bool is_measurement(const std::string& file) {
  const Form form = form_of(file);
  if (form == Form::web_log)
    return false;  // it has keys as well, for which there are more questions
  if (form != Form::table) return true;
  try {
    return MeasuredTable{file, {}}.is_measurement();
  } catch (const std::runtime_error&) {
    return false;  // whoever reads the file next says what is wrong with it
  }
}

std::vector<MeasuredSpan> read_measurements(const MeasuredFiles& question, std::string* how_read) {
  Reader all{question};
  for (const std::string& file : question.files) all.read(file);
  if (how_read != nullptr) *how_read = all.how_read;
  return all.finish();
}

}  // namespace shardsim
