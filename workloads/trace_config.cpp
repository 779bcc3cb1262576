#include "workloads/trace_config.h"

#include <array>

namespace shardsim::workloads {

void TraceConfig::describe(Fields& settings) {
  static constexpr std::array<Option, 2> kEqualTimes{
      {{"spread",
        "timestamps are rounded down: rows that share one arrive at random times within the "
        "timestamp resolution (the largest of a day, an hour, a minute, a second or a decimal "
        "fraction of it that divides the timestamps)"},
       {"keep", "timestamps are exact: rows that share one arrive simultaneously"}}};
  static constexpr std::array<Option, 2> kBadRows{
      {{"error", "a malformed row is an error"},
       {"skip", "malformed rows are skipped and counted"}}};
  static constexpr std::array<Option, 2> kFrom{
      {{"start", "at the first row"},
       {"busiest", "at the interval of the run's length that has the most rows"}}};
  static constexpr std::array<Option, 2> kFormats{
      {{"csv", "a table delimited by commas, semicolons, tabs, pipes or spaces"},
       {"common_log",
        "a web server's log, in common log format or an extension of it, optionally with a virtual "
        "host or a proxy list. Its columns are host, user, time, method, path (up to a question "
        "mark), status and size; a line may be up to a minute out of order, since servers log a "
        "request after replying"}}};
  settings.field(
      "file", file,
      "The trace, plain or compressed; relative to the config's folder, or \"-\" for standard "
      "input.");
  settings.choice("format", format, kFormats, "File format of the trace.");
  const bool web_log = format == TraceFormat::common_log;
  if (web_log && columns.time.empty()) columns = TraceColumns::of_access_log();
  settings.optional_object(
      "columns", has_columns,
      "Column names in the trace's header. If omitted, the trace is a web log or has the column "
      "order of Twitter's cache traces: time, key, key size, value size, client, operation, TTL. "
      "For a web log, the default key is the path.",
      [this](Fields& inner) {
        inner.field("time", columns.time, "Time column: dates, or numbers.");
        inner.field("time_of_day", columns.time_of_day,
                    "Column of times such as 08:38:13, if the time column has only the date.");
        inner.field("key", columns.key,
                    "Key column: any text. A table reads each of its columns from the trace's "
                    "column of the same name, and its key cells may be empty.");
        inner.field("operation", columns.operation,
                    "Operation column; without it the mix decides.");
        inner.field("value_size", columns.value_size,
                    "Column of value sizes, in bytes or in the unit of its name (size_kb); without "
                    "it value_size decides.");
        inner.field("client", columns.client,
                    "Client column: all requests of a client come from one zone.");
        inner.field("page", columns.page,
                    "Page column, for analytics events; without it pages are drawn at random.");
        inner.field("order_id", columns.order_id,
                    "Order id column, for files with a row per line item: consecutive rows with "
                    "the same id and key are one request.");
        if (!has_columns) return;
        if (columns.time.empty()) inner.objection("time", "name the timestamp column");
        if (columns.key.empty()) inner.objection("key", "name the key column");
      });
  settings.choice(
      "time_unit", time_unit, kTimeUnitOptions,
      "Unit of a numeric time column. Values too large for this unit are read as Unix time in "
      "a finer unit.");
  if (web_log) settings.without_effect("time_unit", "web logs have dates (./format)");
  settings.choice("equal_times", equal_times, kEqualTimes,
                  "How to replay rows that share a timestamp.");
  settings.field("speed", speed, "Replay speed as a multiple of the recorded speed.",
                 {0, 1e9, true});
  settings.field(
      "peak_rate", peak_rate,
      "Scales the replay speed so that the trace's busiest hour has this request rate (a shorter "
      "interval for traces under five hours); `speed` multiplies it. 0: use `speed` alone.",
      {Rate{0}, Rate{1e12}});
  settings.choice(
      "from", from, kFrom,
      "Where a run that is shorter than the trace begins. With ./loop, the default is \"start\".");
  settings.field("loop", loop, "Restart the trace when it ends; time keeps advancing.");
  if (loop && settings.sets("loop") && !settings.sets("from")) from = TraceFrom::start;
  settings.field(
      "repeat_after", repeat_after,
      "Replay only this much of the run from the trace, then repeat that part. With \"from\": "
      "\"busiest\" it is the busiest part of this length. 0: never.");
  if (repeat_after > Duration{0})
    settings.without_effect("loop", "a part repeats (./repeat_after)");
  settings.choice("bad_rows", bad_rows, kBadRows, "How to handle malformed rows.");
}

}  // namespace shardsim::workloads
