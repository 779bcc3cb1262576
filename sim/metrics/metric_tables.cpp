#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/metrics/metrics_json.h"
#include "sim/records/csv_text.h"

namespace shardsim {
namespace {

void append_csv_row_text(std::string& text, const std::vector<std::string>& cells) {
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if (i > 0) text += ',';
    text += format_csv_cell(cells[i]);
  }
  text += '\n';
}

// Appends a row with the values that `describe` emits.
template <class Describe>
void add_row_of_metrics(CsvTable& table, const Describe& describe) {
  RowSink sink;
  describe(sink);
  table.columns = std::move(sink.columns);
  table.rows.push_back(std::move(sink.cells));
}

OperationId operation_id_from_index(std::size_t i) {
  return OperationId{static_cast<std::uint8_t>(i)};
}

CsvTable operations_csv(const Recorder& recorder) {
  CsvTable table{.name = "operations"};
  for (std::size_t i = 0; i < recorder.operation_count(); ++i) {
    add_row_of_metrics(table, [&](MetricSink& sink) {
      sink.text("operation", recorder.setup().operations[i], "");
      const OperationId id = operation_id_from_index(i);
      describe_operation(recorder.operation(id), rates_of_operation(recorder, id), recorder, sink);
    });
  }
  return table;
}

CsvTable nodes_csv(const MetricsInput& input) {
  CsvTable table{.name = "nodes"};
  const Recorder& r = *input.recorder;
  for (std::size_t i = 0; i < r.node_count(); ++i) {
    const NodeId id{static_cast<std::uint32_t>(i)};
    const RecordedNode& node = r.node(id);
    const NodeCounters c = r.counters(id);
    const double capacity = r.available_core_seconds(id);
    const double busy = seconds(Duration{c.busy_ns});
    add_row_of_metrics(table, [&](MetricSink& sink) {
      sink.integer("node", i, "");
      sink.text("place", i < input.node_places.size() ? input.node_places[i] : "", "");
      sink.integer("servers", node.servers, "");
      sink.number("weight", node.weight, "");
      sink.number("joined_s", seconds(node.joined - kStart), "");
      sink.text("left_s", node.left == kNever ? "" : number_text(seconds(node.left - kStart)), "");
      sink.integer("jobs", c.jobs, "");
      sink.integer("requests", c.requests, "");
      sink.integer("rejected", c.rejected, "");
      sink.number("busy_s", busy, "");
      sink.number("capacity_s", capacity, "");
      sink.number("utilisation", capacity > 0 ? busy / capacity : 0, "");
      sink.number("over_capacity_s", r.cpu_saturated_s(id), "");
      sink.integer("sent_messages", static_cast<std::uint64_t>(c.messages), "");
      sink.integer("sent_bytes", static_cast<std::uint64_t>(c.bytes), "");
      const auto& stored = input.system.storage_bytes;
      sink.number("stored_bytes", i < stored.size() ? stored[i] : 0, "");
    });
  }
  return table;
}

CsvTable histogram_csv(const Recorder& recorder) {
  CsvTable table{.name = "histogram"};
  const auto add = [&](const std::string& name, const Histogram::Bucket& b) {
    add_row_of_metrics(table, [&](MetricSink& sink) {
      sink.text("operation", name, "");
      sink.number("lower_us", microseconds(b.first), "");
      sink.number("upper_us", microseconds(b.last), "");
      sink.integer("count", b.count, "");
    });
  };
  add("", {});  // Dummy row, so that the header exists even if no request completed.
  table.rows.clear();
  for (std::size_t o = 0; o < recorder.operation_count(); ++o) {
    for (const Histogram::Bucket& b :
         recorder.operation(operation_id_from_index(o)).latency.buckets()) {
      add(recorder.setup().operations[o], b);
    }
  }
  return table;
}

CsvTable rebalances_csv(const MetricsInput& input) {
  CsvTable table{.name = "rebalances"};
  const auto add = [&](const RebalanceOperation& o) {
    add_row_of_metrics(table, [&](MetricSink& sink) {
      sink.text("cause", o.cause, "");
      sink.number("start_s", seconds(o.start - kStart), "");
      sink.number("duration_s", o.finished ? seconds(o.end - o.start) : kInfinite, "");
      sink.flag("finished", o.finished, "");
      sink.number("keys_moved_fraction", o.keys_moved_fraction, "");
      sink.number("least_fraction", o.least_fraction, "");
      sink.number("planned_replicas", o.keys, "");
      sink.integer("sent_bytes", static_cast<std::uint64_t>(o.bytes_moved.count), "");
      sink.integer("chunks", o.chunks, "");
      sink.integer("retries", o.retries, "");
    });
  };
  add({});  // Dummy row, so that the header exists even if nothing moved.
  table.rows.clear();
  for (const RebalanceOperation& o : input.system.rebalances) add(o);
  return table;
}

}  // namespace

std::string CsvTable::csv() const {
  std::string text;
  append_csv_row_text(text, columns);
  for (const std::vector<std::string>& row : rows) append_csv_row_text(text, row);
  return text;
}

CsvTable timeline_csv(const Recorder& recorder) {
  CsvTable table{.name = "timeline"};
  const Timeline& t = recorder.timeline();
  const auto share = [](std::optional<double> u) { return u ? number_text(*u) : std::string(); };
  for (std::size_t row = 0; row < t.interval_count(); ++row) {
    for (std::size_t o = 0; o < t.operation_count(); ++o) {
      const Timeline::Cell& c = t.at(row, operation_id_from_index(o));
      add_row_of_metrics(table, [&](MetricSink& sink) {
        sink.number("start_s", seconds(t.interval_duration()) * static_cast<double>(row), "");
        sink.text("operation", recorder.setup().operations[o], "");
        sink.integer("offered", c.offered, "");
        sink.integer("completed", c.completed, "");
        sink.integer("failed", c.failed, "");
        sink.number("p50_us", t.settled_percentile_us(row, operation_id_from_index(o), 0.5), "");
        sink.number("p99_us", t.settled_percentile_us(row, operation_id_from_index(o), 0.99), "");
        sink.text("max_utilisation", share(t.max_node_utilization(row)), "");
        sink.text("mean_utilisation", share(t.mean_node_utilization(row)), "");
        sink.text("hit_ratio", share(t.hit_ratio(row)), "");
        sink.integer("unfinished", c.unfinished(), "");
      });
    }
  }
  return table;
}

std::vector<CsvTable> metric_tables(const MetricsInput& input) {
  return {operations_csv(*input.recorder), nodes_csv(input), timeline_csv(*input.recorder),
          histogram_csv(*input.recorder), rebalances_csv(input)};
}

}  // namespace shardsim
