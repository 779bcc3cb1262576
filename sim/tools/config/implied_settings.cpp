#include "sim/tools/config/implied_settings.h"

#include <string>

#include "sim/config/quantities.h"
#include "sim/config/value_origin.h"
#include "sim/engine/error.h"
#include "sim/tools/config/node_rate.h"
#include "sim/tools/config/shorthands.h"

namespace shardsim {

namespace {

constexpr const char* kCoresOfNode = "/cluster/node/servers";

/// 0 if it is unknown.
std::uint32_t replication_factor_in(JsonValue point, const ConfigFile& config) {
  take_shorthands_from_config(point);
  const Scenario scenario =
      read_scenario(point, config.file, config.folder, *config.registries).scenario;
  return scenario.study() != nullptr ? 0 : scenario.system_properties().replicas;
}

std::uint64_t count_or(const JsonValue* value, std::uint64_t otherwise) {
  return value == nullptr ? otherwise : parse_count(*value).value.value_or(otherwise);
}

}  // namespace

std::uint32_t keep_records_of_data_size(JsonValue& point, const JsonValue& unswept,
                                        const ConfigFile& config) {
  if (value_at(point, kDataSizeSetting) == nullptr ||
      value_at(point, kDataSizeReplicasSetting) != nullptr)
    return 0;
  const std::uint32_t replicas = replication_factor_in(unswept, config);
  if (replicas == 0 || replicas == replication_factor_in(point, config)) return 0;
  set_value(point, kDataSizeReplicasSetting, JsonValue::of_number(std::to_string(replicas)));
  return replicas;
}

std::uint32_t keep_core_speed_of_node_rate(JsonValue& point, JsonValue unswept) {
  const JsonValue* rate = value_at(point, kNodeRateSetting);
  if (rate == nullptr || rate->text.ends_with(kPerCoreSuffix) ||
      origin_of(*rate).source == ValueSource::sweep)
    return 0;
  take_assumed_cores_from_classes(unswept);
  const std::uint64_t usual = NodeConfig{}.servers;
  const JsonValue* stated = value_at(unswept, kCoresOfNode);
  const std::uint64_t cores = count_or(stated, usual);
  if (cores == count_or(value_at(point, kCoresOfNode), usual)) return 0;
  if (stated == nullptr || origin_of(*stated).source == ValueSource::problem) {
    throw UsageError(kNodeRateSetting,
                     "the cores are swept, and the config does not say how many serve this rate; "
                     "state it per core, such as \"4k/core\"");
  }
  set_value(point, kNodeRateSetting, node_rate_per_core(*rate, cores));
  return static_cast<std::uint32_t>(cores);
}

void take_assumed_cores_from_classes(JsonValue& point) {
  const JsonValue* assumed = value_at(point, kCoresOfNode);
  const JsonValue* classes = value_at(point, "/cluster/classes");
  if (assumed == nullptr || classes == nullptr ||
      origin_of(*assumed).source != ValueSource::problem)
    return;
  const JsonValue* fewest = nullptr;
  std::uint64_t nodes = 0;
  for (const JsonValue& one : classes->elements) {
    const JsonValue* cores = one.find("servers");
    if (count_or(cores, 0) == 0) return;
    if (count_or(cores, 0) < count_or(fewest, UINT64_MAX)) fewest = cores;
    nodes += count_or(one.find("count"), 1);
  }
  if (fewest != nullptr && nodes >= count_or(value_at(point, "/cluster/nodes"), UINT64_MAX))
    set_value(point, kCoresOfNode, *fewest);
}

}  // namespace shardsim
