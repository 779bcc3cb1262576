#include "sim/tools/config/key_sweep.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/schema_settings.h"

namespace shardsim {

namespace {

constexpr const char* kMixSetting = "/workload/mix";
constexpr const char* kKeysWithoutReads =
    "the workload has no reads, so the keys are compared by writes alone, which hides "
    "scatter-gather queries";

bool workload_has_reads(const Scenario& scenario) {
  const std::vector<double> shares = build_scenario_workload(scenario)->operation_shares();
  for (std::size_t i = 0; i < shares.size(); ++i) {
    if (shares[i] > 0 && scenario.operations()[i].access != Access::write) return true;
  }
  return false;
}

}  // namespace

std::optional<Problem> key_sweep_warning(const ConfigFile& config) {
  const auto varies_key = [&](const std::string& setting) {
    return is_key_setting(setting) && std::ranges::any_of(config.points, [&](const Point& p) {
             return setting_text(p, setting) != setting_text(config.points.front(), setting);
           });
  };
  if (config.first->study() != nullptr || !config.answer.empty() ||
      std::ranges::contains(config.first->accept, kMixSetting, to_json_pointer) ||
      std::ranges::none_of(config.swept_settings(), varies_key)) {
    return {};
  }
  for (std::size_t i = 0; i < config.points.size(); i += config.replications) {
    if (workload_has_reads(*config.known_scenario(i))) return {};
  }
  return with_source_location({.kind = Problem::Kind::warning,
                               .setting = kMixSetting,
                               .what = kKeysWithoutReads,
                               .instead = "add the application's reads"},
                              config.points.front().config, config.file);
}

bool is_key_sweep_warning(const Problem& problem) { return problem.what == kKeysWithoutReads; }

}  // namespace shardsim
