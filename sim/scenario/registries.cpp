#include "sim/scenario/registries.h"

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/metric_sinks.h"

namespace shardsim {

namespace {
using Json = nlohmann::ordered_json;

void describe_system_specific_metrics(const SystemKind& system, MetricSink& sink) {
  sink.object(system.name, "System-specific metrics.", [&] { system.describe_metrics(sink); });
}

/// The JSON Schema of the common metrics and of every system's specific metrics.
Json system_metrics_schema(const Registries& registries) {
  Json all = Json::parse(metrics_schema());
  const Json storage =
      Json::parse(metrics_schema([](MetricSink& sink) { describe_storage({}, sink); }));
  all["properties"].update(storage["properties"]);
  for (const SystemKind* system : registries.systems) {
    if (system->describe_metrics == nullptr) continue;
    const Json own = Json::parse(
        metrics_schema([&](MetricSink& sink) { describe_system_specific_metrics(*system, sink); }));
    all["properties"].update(own["properties"]);
  }
  return all;
}
}  // namespace

std::vector<MetricName> system_specific_metric_names(const SystemKind& system) {
  if (system.describe_metrics == nullptr) return {};
  NamesSink sink;
  describe_system_specific_metrics(system, sink);
  return sink.take();
}

std::vector<MetricName> metric_names(const SystemKind& system) {
  std::vector<MetricName> all = metric_names();
  std::ranges::move(system_specific_metric_names(system), std::back_inserter(all));
  return all;
}

std::vector<MetricName> metric_names(const Registries& registries, const StudyKind& study) {
  NamesSink sink;
  study.make(registries.placements)->describe_metrics(sink);
  return sink.take();
}

std::vector<MetricName> metric_names(const Registries& registries) {
  std::vector<MetricName> all = metric_names();
  for (const SystemKind* system : registries.systems) {
    std::ranges::move(system_specific_metric_names(*system), std::back_inserter(all));
  }
  for (const StudyKind* study : registries.studies) {
    std::ranges::move(metric_names(registries, *study), std::back_inserter(all));
  }
  return all;
}

std::string metrics_schema(const Registries& registries) {
  const Json systems = system_metrics_schema(registries);
  if (registries.studies.empty()) return json_text(systems, 2);
  Json all = Json::array({systems});
  for (const StudyKind* study : registries.studies) {
    all.push_back(Json::parse(metrics_schema(
        [&](MetricSink& sink) { study->make(registries.placements)->describe_metrics(sink); })));
  }
  return json_text(Json{{"anyOf", std::move(all)}}, 2);
}

}  // namespace shardsim
