#include "sim/tools/fit/load_generators.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "sim/tools/fit/requests_log.h"
#include "sim/tools/fit/server_counters.h"

namespace shardsim {

namespace {

/// Adds concurrent requests to a span. Its mean latency is exact; its percentiles are the weighted
/// means of the parts', which is exact only for parts with the same distribution.
void merge_concurrent_measurement(MeasuredSpan& whole, const MeasuredSpan& part) {
  const double share = part.requests() / (whole.requests() + part.requests());
  using L = MeasuredLatency;
  for (const auto statistic : {&L::mean, &L::p50, &L::p90, &L::p95, &L::p99, &L::p999}) {
    whole.latency.*statistic += share * (part.latency.*statistic - whole.latency.*statistic);
  }
  for (const auto kind : {&MeasuredSpan::reads, &MeasuredSpan::writes}) {
    (whole.*kind).requests += (part.*kind).requests;
    (whole.*kind).records += (part.*kind).records;
    (whole.*kind).kib += (part.*kind).kib;
  }
  if (whole.operation != part.operation) whole.operation.clear();
}

bool is_locust_total_row(const MeasuredTable& table) {
  return table.cell("Name") == "Aggregated" || table.cell("Name") == "Total";
}

}  // namespace

std::vector<MeasuredSpan> read_locust_stats(MeasuredTable& table, const MeasuredFiles& options,
                                            MeasurementNotes& notes) {
  std::vector<MeasuredSpan> runs;
  bool in_run = false;
  while (table.read_next_row()) {
    const MeasuredSpan row = table.row_as_time_interval(options.writes);
    if (!(row.requests() > 0)) continue;
    if (!is_locust_total_row(table)) notes.add_operation(row.operation, row.writes.requests > 0);
    if (!in_run) {
      runs.push_back(row);
    } else if (!is_locust_total_row(table)) {
      merge_concurrent_measurement(runs.back(), row);
    }
    in_run = !is_locust_total_row(table);
    if (in_run) continue;
    runs.back().latency = row.latency;
    runs.back().seconds = row.seconds;
    const double failed = leading_number(table.cell("Failure Count"));
    notes.warn_of_failures(table.file(), failed, row.requests() - failed);
  }
  return runs;
}

std::vector<MeasuredSpan> read_locust_history(MeasuredTable& table, const MeasuredFiles& options) {
  constexpr double kWindowSeconds = 10;  // Locust's percentiles cover about this much
  std::vector<MeasuredSpan> spans;
  MeasuredSpan before;
  std::string users;
  while (table.read_next_row()) {
    if (!is_locust_total_row(table)) continue;
    const MeasuredSpan now = table.row_as_time_interval(options.writes);
    const double requests = now.requests() - before.requests();
    const bool same_load = table.cell("User Count") == users && requests >= 0;
    if (same_load && now.start_s - before.start_s < kWindowSeconds) continue;
    if (same_load && requests > 0) {
      MeasuredSpan& span = spans.emplace_back(MeasuredSpan{.start_s = before.start_s,
                                                           .seconds = now.start_s - before.start_s,
                                                           .latency = now.latency});
      (options.writes ? span.writes : span.reads) = {.requests = requests, .records = requests};
      span.latency.mean =
          (now.latency.mean * now.requests() - before.latency.mean * before.requests()) / requests;
    }
    before = now;
    users = table.cell("User Count");
  }
  return spans;
}

bool is_ycsb_operation(const std::string& operation) {
  // YCSB counts the read and the update of a READ-MODIFY-WRITE under their own names too.
  return operation == "[READ]" || operation == "[UPDATE]" || operation == "[INSERT]" ||
         operation == "[SCAN]" || operation == "[DELETE]";
}

std::vector<MeasuredSpan> read_ycsb_reports(LineReader& lines, MeasurementNotes& notes) {
  double failed = 0;
  double succeeded = 0;
  std::vector<MeasuredSpan> spans;
  double seconds = kNotMeasured;
  for (TextLine line; lines.next(line);) {
    const std::string_view text = line.text();
    const std::size_t first = text.find(", ");
    const std::size_t last = text.rfind(", ");
    if (!text.starts_with('[') || first == last) continue;
    const std::string operation{text.substr(0, first)};
    const std::string_view statistic = text.substr(first + 2, last - first - 2);
    const double value = leading_number(text.substr(last + 2));
    if (operation == "[OVERALL]" && statistic == "RunTime(ms)") seconds = value / 1000;
    if (operation.ends_with("-FAILED]") && statistic == "Operations") failed += value;
    if (!is_ycsb_operation(operation) || !(seconds > 0)) continue;
    if (statistic == "Operations" && value > 0) {
      succeeded += value;
      MeasuredSpan& span =
          spans.emplace_back(MeasuredSpan{.operation = operation, .seconds = seconds});
      (is_write_operation(operation, false) ? span.writes : span.reads) = {.requests = value,
                                                                           .records = value};
    }
    if (spans.empty() || spans.back().operation != operation) continue;
    using L = MeasuredLatency;
    for (const auto& [name, member] : {std::pair{"AverageLatency(us)", &L::mean},
                                       {"50thPercentileLatency(us)", &L::p50},
                                       {"90thPercentileLatency(us)", &L::p90},
                                       {"95thPercentileLatency(us)", &L::p95},
                                       {"99thPercentileLatency(us)", &L::p99},
                                       {"99.9PercentileLatency(us)", &L::p999}}) {
      if (statistic == name) spans.back().latency.*member = value;
    }
  }
  notes.warn_of_failures(lines.name(), failed, succeeded);
  return spans;
}

std::vector<MeasuredSpan> merge_ycsb_operations(const std::vector<MeasuredSpan>& spans) {
  std::vector<MeasuredSpan> runs;
  std::set<std::string> in_run;
  for (const MeasuredSpan& span : spans) {
    const bool ycsb = is_ycsb_operation(span.operation) && std::isnan(span.processor_s);
    if (ycsb && !in_run.empty() && !in_run.contains(span.operation) &&
        span.seconds == runs.back().seconds) {
      merge_concurrent_measurement(runs.back(), span);
    } else {
      runs.push_back(span);
      in_run.clear();
    }
    if (ycsb) in_run.insert(span.operation);
  }
  return runs;
}

}  // namespace shardsim
