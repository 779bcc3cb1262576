#include "sim/tools/config/implied_settings.h"

#include <string>

#include "sim/config/quantities.h"
#include "sim/config/value_origin.h"
#include "sim/tools/config/shorthands.h"

namespace shardsim {

namespace {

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

void take_assumed_cores_from_classes(JsonValue& point) {
  constexpr const char* kCores = "/cluster/node/servers";
  const JsonValue* assumed = value_at(point, kCores);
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
    set_value(point, kCores, *fewest);
}

}  // namespace shardsim
