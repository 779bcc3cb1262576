#include "sim/tools/sweep/sweep_rerun.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/engine/error.h"
#include "sim/scenario/version.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/stored_results.h"

namespace shardsim {

namespace {

/// Rebuilds a sweep from the resolved config in the first result of each point.
ConfigFile config_from_results(const StoredResults& stored, const ConfigOverrides& overrides,
                               const Registries& registries) {
  std::optional<ConfigFile> sweep;
  std::set<Selection> seen;
  for (std::size_t i = 0; i < stored.runs.size(); ++i) {
    const Selection& values = stored.runs[i].point;
    if (!seen.insert(values).second) continue;
    const ConfigFile one = load_config(stored.runs[i].file, overrides, registries);
    if (one.points.size() > one.replications) {
      throw UsageError(fmt::format(
          "{}: its summary.json has no config, so --over cannot extend it; name the config itself",
          stored.path));
    }
    if (!sweep) {
      sweep = one;
      sweep->points.clear();
      if (!one.replications_given) {
        sweep->replications =
            static_cast<std::uint32_t>(std::ranges::count(stored.runs, values, &RunRecord::point));
      }
    }
    Point first = one.points.front();
    for (const auto& [setting, value] : values) {
      first.values.emplace_back(to_json_pointer(setting), value);
    }
    for (std::uint32_t r = 0; r < sweep->replications; ++r) {
      sweep->points.push_back(replicated(first, r));
    }
  }
  sweep->name = stored.json->value("name", sweep->name);
  sweep->text.clear();  // no single config describes these points
  sweep->earlier_metrics.reset();
  sweep->swept = true;
  sweep->replications_given = true;
  return std::move(*sweep);
}

}  // namespace

ConfigFile config_of_sweep(const std::string& folder, ConfigOverrides overrides,
                           const Registries& registries) {
  const StoredResults stored = load_results(folder);
  const nlohmann::ordered_json& summary = *stored.json;
  if (!summary.contains("config") || !summary.contains("set")) {
    return config_from_results(stored, overrides, registries);
  }
  const auto set = summary["set"].get<std::vector<std::string>>();
  overrides.set.insert(overrides.set.begin(), set.begin(), set.end());
  // The config's file paths are relative to its original folder, which each result records.
  const std::filesystem::path from =
      result_json(stored.runs.front().file).at("run").value("config_folder", "");
  const std::filesystem::path file = std::filesystem::path{folder} / from / "summary.json";
  return config_from_text(json_text(summary["config"]), file.lexically_normal().string(), overrides,
                          registries);
}

Comparison compare_sweeps(const ConfigFile& config, const std::filesystem::path& earlier,
                          const std::filesystem::path& now) {
  std::size_t same = 0;
  std::size_t both = 0;
  bool as_expected = true;
  std::string first_difference;
  for (std::size_t i = 0; i < config.points.size(); ++i) {
    const std::string name = result_name(config, i);
    if (!std::filesystem::exists(earlier / name) || !std::filesystem::exists(now / name)) continue;
    const Comparison c = compare_metrics(result_member(earlier / name, "metrics"),
                                         result_member(now / name, "metrics"));
    ++both;
    same += c.same ? 1 : 0;
    if (c.same) continue;
    const int model = result_model_version(earlier / name).value_or(kModelVersion);
    as_expected = as_expected && model != kModelVersion;
    if (!first_difference.empty()) continue;
    first_difference = fmt::format("; {}: {}", name, c.text);
    if (model != kModelVersion) {
      first_difference +=
          fmt::format(" (it is from model version {}; this is version {})", model, kModelVersion);
    }
  }
  return {as_expected, fmt::format("{} of {} results are the same as in {}{}", same, both,
                                   earlier.string(), first_difference)};
}

}  // namespace shardsim
