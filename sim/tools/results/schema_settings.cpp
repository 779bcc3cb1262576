#include "sim/tools/results/schema_settings.h"

#include <algorithm>

#include "sim/tools/results/metric_values.h"

namespace shardsim {

std::vector<std::string> plan_comparison_metrics() {
  return {kMaxThroughput,   kP99, kImbalance, kSingleShardCalls, kScatterGatherCalls,
          kDistributedCalls};
}

bool has_several_tables(const JsonValue& run_config) {
  const JsonValue* system = run_config.find("system");
  const JsonValue* tables = value_at(run_config, "/table/tables");
  return system != nullptr && system->text == "table" && tables != nullptr &&
         !tables->members.empty();
}

bool has_measured_costs(const JsonValue& run_config) {
  const JsonValue* statements = value_at(run_config, "/table/statements");
  return statements != nullptr && std::ranges::any_of(statements->members, [](const auto& s) {
           const JsonValue* cost = s.second.find("cost");
           return cost != nullptr && cost->is_object();
         });
}

bool is_key_setting(std::string_view setting) {
  return is_within(setting, "/table/shard_key") || is_within(setting, "/table/sort_key") ||
         setting.ends_with("/partition_by");
}

}  // namespace shardsim
