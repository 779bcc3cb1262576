#include "sim/tools/config/schema_cost.h"

#include "sim/tools/results/schema_settings.h"

namespace shardsim {

namespace {

double count_json_values(const JsonValue& json) {
  double count = 1;
  for (const JsonValue& element : json.elements) count += count_json_values(element);
  for (const auto& [name, member] : json.members) count += count_json_values(member);
  return count;
}

}  // namespace

double schema_overhead_in_requests(const ConfigFile& config) {
  constexpr double kRequestsPerProbe = 100'000;
  constexpr double kRequestsPerValue = 5;
  const JsonValue& first = config.points.front().config;
  if (!has_several_tables(first)) return 0;
  const auto points = static_cast<double>(config.points.size()) / config.replications;
  return points * (kRequestsPerProbe + kRequestsPerValue * count_json_values(first));
}

SchemaCost schema_cost(const ConfigFile& config) {
  const JsonValue& first = config.points.front().config;
  if (!has_several_tables(first)) return {};
  // Measured on schemas of 200 and 500 tables.
  constexpr SchemaCost kPerValue{20e-6, 300, 2500};
  const double values = count_json_values(first);
  return {values * kPerValue.cpu_s_per_run, values * kPerValue.bytes_per_run,
          values * kPerValue.bytes_per_thread};
}

}  // namespace shardsim
