#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/records/line_reader.h"
#include "sim/tools/fit/measured_table.h"

namespace shardsim {

/// A snapshot of a server's cumulative counters.
struct CounterSnapshot {
  double time_s{kNotMeasured};
  double processor_s{};
  MeasuredWork reads{};
  MeasuredWork writes{};
};

/// Reads concatenated outputs of `redis-cli INFO all`. Redis counts the commands in a script again,
/// so if the scripts' time covers that of all other commands, only scripts count as requests.
std::vector<CounterSnapshot> read_redis_info(LineReader& lines, MeasurementNotes& notes);
/// Reads concatenated scrapes of node_exporter's metrics page.
std::vector<CounterSnapshot> read_node_exporter(LineReader& lines);
/// Reads dumps of pg_stat_statements, which has a row of cumulative counters per statement. Nested
/// statements (toplevel = f) are part of others, and are skipped.
std::vector<CounterSnapshot> read_pg_stat_statements(MeasuredTable& table, const std::string& file);

/// The spans between consecutive snapshots, except those in which the server restarted. Throws
/// UsageError if there are none.
std::vector<MeasuredSpan> spans_between_snapshots(const std::vector<CounterSnapshot>& counters,
                                                  const std::string& file);

/// The number at the start of a text; NaN if there is none.
double leading_number(std::string_view text);

}  // namespace shardsim
