#include "sim/metrics/metrics_json.h"

#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/demand_metrics.h"
#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/event_metrics.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/metrics/window_metrics.h"

namespace shardsim {
namespace {

using Json = nlohmann::ordered_json;

/// Builds a JSON Schema from the description of metrics. Every key is required, and no other is
/// allowed.
class JsonSchemaSink final : public MetricSink {
 public:
  JsonSchemaSink() { levels_.push_back({Shape::object, "", object_schema("")}); }
  Json take() { return std::move(levels_.front().schema); }

  void integer(std::string_view metric_name, std::uint64_t /*value*/,
               std::string_view meaning) override {
    add_property(metric_name, {{"type", "integer"}, {"minimum", 0}, {"description", meaning}});
  }
  void number(std::string_view metric_name, double /*value*/, std::string_view meaning,
              Range<double> range) override {
    Json schema = number_schema(range);
    schema["description"] = meaning;
    add_property(metric_name, schema);
  }
  void text(std::string_view metric_name, std::string_view /*value*/,
            std::string_view meaning) override {
    add_property(metric_name, {{"type", "string"}, {"description", meaning}});
  }
  void flag(std::string_view metric_name, bool /*value*/, std::string_view meaning) override {
    add_property(metric_name, {{"type", "boolean"}, {"description", meaning}});
  }
  void numbers(std::string_view metric_name, const std::vector<double>& /*values*/,
               std::string_view description, Range<double> range) override {
    add_property(metric_name, array_schema_of(number_schema(range), description));
  }
  void integers(std::string_view metric_name, const std::vector<std::uint64_t>& /*values*/,
                std::string_view description) override {
    add_property(metric_name, array_schema_of({{"type", "integer"}, {"minimum", 0}}, description));
  }
  void rows(std::string_view metric_name, const std::vector<std::vector<double>>& /*matrix_rows*/,
            std::string_view description) override {
    const Json row = {{"type", "array"}, {"items", {{"type", "number"}}}};
    add_property(metric_name, array_schema_of(row, description));
  }

 private:
  struct Level {
    Shape shape{};
    std::string name{};
    Json schema{};
  };
  static Json object_schema(std::string_view meaning) {
    Json s = {{"type", "object"}};
    if (!meaning.empty()) s["description"] = meaning;
    s["properties"] = Json::object();
    s["required"] = Json::array();
    s["additionalProperties"] = false;
    return s;
  }
  /// The schema of a number. It also allows null (unknown) and, if the range includes infinity,
  /// "Infinity".
  static Json number_schema(const Range<double>& range) {
    Json s = {{"type", {"number", "null"}}, {"minimum", range.least}};
    if (range.most < std::numeric_limits<double>::max()) s["maximum"] = range.most;
    if (std::isfinite(range.most)) return s;
    return {{"anyOf", Json::array({std::move(s), {{"const", number_text(range.most)}}})}};
  }
  static Json array_schema_of(const Json& item, std::string_view meaning) {
    return {{"type", "array"}, {"description", meaning}, {"items", item}};
  }
  void add_property(std::string_view name, const Json& schema) {
    Json& in = levels_.back().schema;
    in["properties"][std::string(name)] = schema;
    in["required"].push_back(name);
  }
  void open(Shape container_shape, std::string_view container_name,
            std::string_view description) override {
    Json schema = container_shape == Shape::object ? object_schema(description)
                  : container_shape == Shape::map
                      ? Json{{"type", "object"}, {"description", description}}
                      : Json{{"type", "array"}, {"description", description}};
    levels_.push_back({container_shape, std::string(container_name), std::move(schema)});
  }
  void close() override {
    const Level done = std::move(levels_.back());
    levels_.pop_back();
    Level& in = levels_.back();
    if (in.shape == Shape::object) {
      add_property(done.name, done.schema);
    } else {
      in.schema[in.shape == Shape::map ? "additionalProperties" : "items"] = done.schema;
    }
  }
  void may_be_missing() override {
    Json& required = levels_.back().schema["required"];
    required.erase(required.size() - 1);
  }
  bool one_sample() const override { return true; }
  std::vector<Level> levels_;
};

// Describes an empty run. That suffices for a schema, since metric names and descriptions do not
// depend on the values.
void describe_empty_run(MetricSink& sink) {
  Recorder recorder(
      {.operations = {"operation"}, .timeline_rows = 2, .heatmap_rows = 1, .heatmap_columns = 2});
  recorder.finish_recording(kStart, {});
  MetricsInput input;
  input.recorder = &recorder;
  describe_metrics(input, sink);
  describe_events({}, sink);
  describe_window({}, sink);
  describe_challenge({}, sink);
}

}  // namespace

std::string metrics_json(const MetricsInput& input) {
  JsonSink sink;
  describe_metrics(input, sink);
  return sink.take();
}

std::string metrics_schema() {
  Json schema = Json::parse(metrics_schema(&describe_empty_run));
  // Results of earlier models lack this list.
  std::erase(schema["required"].get_ref<Json::array_t&>(), Json("events"));
  return json_text(schema, 2);
}

std::string metrics_schema(const std::function<void(MetricSink&)>& describe) {
  JsonSchemaSink sink;
  describe(sink);
  return json_text(sink.take(), 2);
}

std::vector<MetricName> metric_names() {
  NamesSink sink;
  describe_empty_run(sink);
  describe_storage({}, sink);
  sink.object("demand", kDemandDescription, [&] { describe_demand({}, sink); });
  return sink.take();
}

}  // namespace shardsim
