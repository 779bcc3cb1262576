#include "workloads/trace_config.h"

#include <array>

namespace shardsim::workloads {

void TraceConfig::describe(Fields& f) {
  static constexpr std::array<Option, 5> kUnits{
      {{"s", "seconds"},
       {"ms", "milliseconds"},
       {"us", "microseconds"},
       {"ns", "nanoseconds"},
       {"days", "days, as spreadsheets count them: 45352.5 is noon on 1 March 2024"}}};
  static constexpr std::array<Option, 2> kEqualTimes{
      {{"spread",
        "times are rounded down: where rows share one, each request comes at a random moment of "
        "what was cut off (the coarsest of a day, an hour, a minute, a second and its decimals "
        "that divides all times)"},
       {"keep", "times are exact: such requests come at one moment"}}};
  static constexpr std::array<Option, 2> kBadRows{
      {{"error", "a row that can't be read ends the run"},
       {"skip", "rows that can't be read are left out and counted"}}};
  static constexpr std::array<Option, 2> kFrom{
      {{"start", "at the first row"},
       {"busiest", "where the most rows come in the time that the run takes"}}};
  static constexpr std::array<Option, 2> kFormats{
      {{"csv", "rows of columns that are separated by commas, semicolons, tabs, bars or blanks"},
       {"common_log",
        "a web server's log, in common log format or in one that goes on after it, also behind a "
        "virtual host or with a list of proxies. Its columns are host, user, time, method, path "
        "(up to a question mark), status and size; a line may be up "
        "to a minute late, since servers write it when they have answered"}}};
  f.field("file", file,
          "The trace, plain or compressed; relative to the config's folder, or \"-\" for standard "
          "input.");
  f.choice("format", format, kFormats, "How it is written.");
  const bool web_log = format == TraceFormat::common_log;
  if (web_log && columns.time.empty()) {
    columns = {.time = "time", .key = "path", .value_size = "size", .client = "host"};
  }
  f.optional_object(
      "columns", has_columns,
      "Names in the trace's header. Without it there is no header and columns stand as in "
      "Twitter's cache traces: time, key, key size, value size, client, operation, TTL. Of a web "
      "log, the key is the path then.",
      [this](Fields& inner) {
        inner.field("time", columns.time, "Time column: dates, or numbers.");
        inner.field("key", columns.key, "Key column: any text.");
        inner.field("operation", columns.operation,
                    "Operation column; without it the mix decides.");
        inner.field("value_size", columns.value_size,
                    "Column of value sizes in bytes; without it value_size decides.");
        inner.field("client", columns.client,
                    "Client column: all requests of a client come from one zone.");
        inner.field("page", columns.page,
                    "Column of the pages that analytics' events are about; without it they are "
                    "drawn.");
        inner.field("order_id", columns.order_id,
                    "Order id column, for files with a row per line item: consecutive rows with "
                    "the same id and key are one request.");
        if (!has_columns) return;
        if (columns.time.empty()) inner.objection("time", "name the column that has the times");
        if (columns.key.empty()) inner.objection("key", "name the column that has the keys");
      });
  f.choice("time_unit", time_unit, kUnits,
           "Of a time column that has numbers. Those too large for it count from 1970 in a smaller "
           "one.");
  if (web_log) f.without_effect("time_unit", "web logs have dates (./format)");
  f.choice("equal_times", equal_times, kEqualTimes, "What it means that rows share a time.");
  f.field("speed", speed, "How many times faster than it was recorded.", {0, 1e9, true});
  f.field(
      "peak_rate", peak_rate,
      "Requests a second in the trace's busiest hour, or in a shorter time if the trace has less "
      "than five hours: it is replayed as fast as that takes, times `speed`. 0: as `speed` "
      "says.",
      {Rate{0}, Rate{1e12}});
  f.choice("from", from, kFrom, "Where the run begins.");
  f.field("loop", loop, "Start again at the end of the trace, at the times that follow.");
  f.field("repeat_after", repeat_after,
          "Replay only this much of the run from the trace, then repeat that part. With \"from\": "
          "\"busiest\" it is the busiest part of this length. 0: never.");
  if (repeat_after > Duration{0}) f.without_effect("loop", "a part repeats (./repeat_after)");
  f.choice("bad_rows", bad_rows, kBadRows, "What a row that can't be read does.");
}

}  // namespace shardsim::workloads
