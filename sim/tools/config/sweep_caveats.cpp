#include "sim/tools/config/sweep_caveats.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "sim/tools/config/node_rate.h"
#include "sim/tools/config/resolver.h"

namespace shardsim {

namespace {

bool differs_between_points(const ConfigFile& config, std::string_view setting) {
  const auto text_at = [&](const Point& point) {
    const JsonValue* value = value_at(point.config, setting);
    return value == nullptr ? std::string{} : compact_json_text(*value);
  };
  const std::string first = text_at(config.points.front());
  return std::ranges::any_of(config.points, [&](const Point& p) { return text_at(p) != first; });
}

}  // namespace

std::vector<Problem> sweep_caveats(const ConfigFile& config) {
  std::vector<Problem> warnings;
  if (config.first->study() != nullptr) return warnings;
  if (config.resolution && value_at(config.resolution->first.config, kNodeRateSetting) != nullptr &&
      differs_between_points(config, "/workload/value_size")) {
    warnings.push_back({Problem::Kind::warning, kNodeRateSetting,
                        "it applies at each value size, so larger values take no more CPU time",
                        "state /cluster/node/service instead", config.file});
  }
  return warnings;
}

}  // namespace shardsim
