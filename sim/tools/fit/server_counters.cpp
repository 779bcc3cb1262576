#include "sim/tools/fit/server_counters.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/tools/fit/requests_log.h"

namespace shardsim {

namespace {

/// Whether a Redis command or SQL statement accesses data, unlike transaction control and
/// monitoring.
bool accesses_stored_data(std::string_view operation) {
  static constexpr std::string_view kRedisCommands{
      " info ping config client cluster hello auth command select dbsize latency slowlog psync "
      "replconf echo time memory monitor multi exec watch unwatch script function acl "};
  static constexpr std::string_view kStatements{
      " begin commit end rollback start set savepoint release show discard deallocate close listen "
      "reset vacuum analyze reindex checkpoint create alter drop "};
  const std::size_t end = std::min(operation.find_first_of(" |;"), operation.size());
  const std::string first = lower_case(operation.substr(0, end));
  const bool command = end == operation.size() || operation[end] == '|';
  const bool other = (command && is_listed(first, kRedisCommands)) ||
                     (is_listed(first, kStatements) && (!command || first != "set"));
  return !other && operation.find("pg_stat_") == operation.npos;
}

bool is_redis_script(std::string_view command) {
  return command.starts_with("eval") || command.starts_with("fcall");
}

/// Adds the calls and time of scripts to the snapshots, whose other commands may have run within
/// them. INFO does not say which did, but the time of a script includes that of its commands.
void add_redis_script_usage(std::vector<CounterSnapshot>& snapshots,
                            const std::vector<MeasuredWork>& scripts, MeasurementNotes& notes) {
  if (snapshots.empty() || !(scripts.back().requests > scripts.front().requests)) return;
  const auto commands_s = [](const CounterSnapshot& s) { return s.reads.busy_s + s.writes.busy_s; };
  const bool all_nested = commands_s(snapshots.back()) - commands_s(snapshots.front()) <=
                          scripts.back().busy_s - scripts.front().busy_s;
  const bool writes = snapshots.back().writes.requests > snapshots.front().writes.requests;
  if (all_nested) {
    notes.add("Assumed", "all commands ran within scripts, so each script is one request");
  } else {
    notes.warn(
        "Redis counts the commands within scripts again, and INFO does not tell them from direct "
        "ones, so the load is overestimated. Measure scripts and direct commands separately.");
  }
  for (std::size_t i = 0; i < snapshots.size(); ++i) {
    if (all_nested) {
      snapshots[i].reads = {.kib = snapshots[i].reads.kib};
      snapshots[i].writes = {.kib = snapshots[i].writes.kib};
    }
    MeasuredWork& work = writes && all_nested ? snapshots[i].writes : snapshots[i].reads;
    work.requests += scripts[i].requests;
    work.records += scripts[i].requests;
    work.busy_s += scripts[i].busy_s;
  }
}

}  // namespace

double leading_number(std::string_view text) { return leading_double(text).value_or(kNotMeasured); }

std::vector<MeasuredSpan> spans_between_snapshots(const std::vector<CounterSnapshot>& counters,
                                                  const std::string& file) {
  std::vector<MeasuredSpan> spans;
  for (std::size_t i = 1; i < counters.size(); ++i) {
    const CounterSnapshot& a = counters[i - 1];
    const CounterSnapshot& b = counters[i];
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
        fmt::format("{}: one snapshot of the counters gives no rates; append snapshots to the file "
                    "repeatedly, such as every 10 seconds",
                    file));
  }
  return spans;
}

std::vector<CounterSnapshot> read_redis_info(LineReader& lines, MeasurementNotes& notes) {
  std::vector<CounterSnapshot> all;
  std::vector<MeasuredWork> scripts;
  double looked_up = 0;
  for (TextLine line; lines.next(line);) {
    const std::string_view text = line.text();
    const std::size_t colon = text.find(':');
    if (colon == text.npos) continue;
    const std::string_view name = text.substr(0, colon);
    const std::string_view value = text.substr(colon + 1);
    if (name == "redis_version") {
      all.emplace_back();
      scripts.emplace_back();
      looked_up = 0;
    }
    if (all.empty()) continue;
    CounterSnapshot& now = all.back();
    const double number = leading_number(value);
    constexpr double kKib = 1024;
    if (name == "server_time_usec") now.time_s = number * 1e-6;
    if (name == "uptime_in_seconds" && std::isnan(now.time_s)) now.time_s = number;
    if (name == "used_cpu_sys" || name == "used_cpu_user") now.processor_s += number;
    if (name == "keyspace_hits" || name == "keyspace_misses") looked_up += number;
    // The totals include replication traffic.
    if (name == "total_net_output_bytes") now.reads.kib += number / kKib;
    if (name == "total_net_repl_output_bytes") now.reads.kib -= number / kKib;
    if (name == "total_net_input_bytes") now.writes.kib += number / kKib;
    if (name == "total_net_repl_input_bytes") now.writes.kib -= number / kKib;
    constexpr std::string_view kCommand = "cmdstat_";
    const std::size_t usec = value.find("usec=");
    if (!name.starts_with(kCommand) || !value.starts_with("calls=") || usec == value.npos) continue;
    const std::string_view command = name.substr(kCommand.size());
    if (!accesses_stored_data(command)) continue;
    MeasuredWork& work = is_redis_script(command)             ? scripts.back()
                         : is_write_operation(command, false) ? now.writes
                                                              : now.reads;
    if (!is_redis_script(command)) notes.add_operation(command, &work == &now.writes);
    work.requests += leading_number(value.substr(6));
    work.busy_s += leading_number(value.substr(usec + 5)) * 1e-6;
    now.writes.records = now.writes.requests;
    // A multi-key read counts one lookup per key.
    now.reads.records = std::max(now.reads.requests, looked_up);
  }
  add_redis_script_usage(all, scripts, notes);
  return all;
}

std::vector<CounterSnapshot> read_node_exporter(LineReader& lines) {
  std::vector<CounterSnapshot> all{{}};
  for (TextLine line; lines.next(line);) {
    const std::string_view text = line.text();
    const std::size_t blank = text.rfind(' ');
    if (text.starts_with('#') || blank == text.npos) continue;
    const double value = leading_number(text.substr(blank + 1));
    if (text.starts_with("node_cpu_seconds_total{")) {
      // Metrics are sorted by name, so node_time_seconds ends a scrape.
      if (!std::isnan(all.back().time_s)) all.emplace_back();
      const auto is = [&](std::string_view mode) { return text.find(mode) != text.npos; };
      if (!is("\"idle\"") && !is("\"iowait\"") && !is("\"steal\"")) all.back().processor_s += value;
    } else if (text.starts_with("node_time_seconds ")) {
      all.back().time_s = value;
    }
  }
  return all;
}

std::vector<CounterSnapshot> read_pg_stat_statements(MeasuredTable& table,
                                                     const std::string& file) {
  if (!table.has_column(MeasuredRole::time)) {
    throw UsageError(
        fmt::format("{}: the counters have no timestamps; dump them repeatedly with SELECT now(), "
                    "* FROM pg_stat_statements",
                    file));
  }
  std::map<double, CounterSnapshot> moments;
  while (table.read_next_row()) {
    const double time = table.timestamp_s();
    const double calls = table.number(MeasuredRole::requests);
    const double busy_s = table.cpu_time_s();
    const std::string_view statement = table.text(MeasuredRole::operation);
    const std::string_view top_level = table.cell("toplevel");
    const bool nested =
        top_level.starts_with('f') || top_level.starts_with('F') || top_level == "0";
    const char* const cause = std::isnan(time + calls + busy_s) ? "no time or counter"
                              : nested                          ? "nested in another statement"
                              : !accesses_stored_data(statement)
                                  ? "transaction control, maintenance or monitoring"
                                  : nullptr;
    if (cause != nullptr) {
      table.skip_row(cause);
      continue;
    }
    CounterSnapshot& now = moments[time];
    now.time_s = time;
    now.processor_s += busy_s;
    MeasuredWork& work = is_write_operation(statement, false) ? now.writes : now.reads;
    work.requests += calls;
    work.busy_s += busy_s;
    work.records += std::max(table.number(MeasuredRole::records, calls), calls);
  }
  std::vector<CounterSnapshot> counters;
  for (const auto& [time, now] : moments) counters.push_back(now);
  return counters;
}

}  // namespace shardsim
