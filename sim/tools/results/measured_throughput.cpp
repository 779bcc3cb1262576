#include "sim/tools/results/measured_throughput.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/metrics/run_metrics.h"

namespace shardsim {

namespace {
constexpr std::array<std::string_view, 3> kThroughputBases{"estimate", "confirmed", "searched"};
}

std::string rare_requests_phrase(const std::string& operation) {
  return "rare, expensive " + operation + " requests";
}

std::string measured_throughput_json(const MeasuredThroughput& measured) {
  nlohmann::ordered_json json{{"rate_per_s", json_of_number(measured.rate)},
                              {"basis", kThroughputBases[static_cast<std::size_t>(measured.basis)]},
                              {"bottleneck", measured.demand.bottleneck().name},
                              {"standard_error", measured.demand.standard_error},
                              {"requests", measured.requests}};
  if (measured.requests_per_op < 1) json["requests_per_op"] = measured.requests_per_op;
  if (!measured.burst_of.empty()) json["burst_of"] = measured.burst_of;
  if (measured.omits_events) json["omits_events"] = true;
  if (!std::isnan(measured.p99_us_without_events))
    json["p99_us_without_events"] = json_of_number(measured.p99_us_without_events);
  for (const ResourceDescription& resource : kResourceKinds) {
    const ResourceDemand& demand = measured.demand.resources[resource.kind];
    if (!(demand.max_s > 0)) continue;
    auto& entry = json["demand_s"][std::string{resource.name}];
    entry = {{"max", demand.max_s}, {"mean", demand.mean_s}};
    for (const auto& [name, part] : demand.by_operation_s) entry["by_operation"][name] = part;
  }
  return json_text(json);
}

std::shared_ptr<const MeasuredThroughput> measured_throughput_in(
    const nlohmann::ordered_json& result) {
  if (!result.contains("max_throughput")) return nullptr;
  const nlohmann::ordered_json& json = result["max_throughput"];
  MeasuredThroughput measured{.rate = number_of_json(json.at("rate_per_s")).value_or(NAN),
                              .requests = json.at("requests").get<double>(),
                              .requests_per_op = json.value("requests_per_op", 1.0),
                              .burst_of = json.value("burst_of", ""),
                              .omits_events = json.value("omits_events", false)};
  if (json.contains("p99_us_without_events"))
    measured.p99_us_without_events = number_of_json(json["p99_us_without_events"]).value_or(NAN);
  for (std::size_t i = 0; i < kThroughputBases.size(); ++i) {
    if (json.at("basis").get<std::string>() == kThroughputBases[i])
      measured.basis = static_cast<MeasuredThroughput::Basis>(i);
  }
  measured.demand.standard_error = json.at("standard_error").get<double>();
  for (const ResourceDescription& resource : kResourceKinds) {
    const std::string name{resource.name};
    if (!json.at("demand_s").contains(name)) continue;
    const nlohmann::ordered_json& entry = json["demand_s"][name];
    ResourceDemand& demand = measured.demand.resources[resource.kind];
    demand = {entry.at("max").get<double>(), entry.at("mean").get<double>()};
    if (!entry.contains("by_operation")) continue;
    for (const auto& part : entry["by_operation"].items())
      demand.by_operation_s[part.key()] = part.value().get<double>();
  }
  return std::make_shared<const MeasuredThroughput>(std::move(measured));
}

}  // namespace shardsim
