#include "sim/tools/search/candidate_changes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <set>

#include "sim/config/explain.h"
#include "sim/config/parse_double.h"
#include "sim/engine/error.h"
#include "sim/tools/config/challenge_errors.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/search/cluster_size.h"

namespace shardsim {

namespace {

/// The source location that messages give for changed settings.
constexpr const char* kOrigin = "advise";
/// The JSON pointer suffix that appends a value to a list.
constexpr std::string_view kListAppend = "/-";

/// The config's other sweep points, each expressed as a change to the first sweep point.
std::vector<CandidateChange> changes_from_sweep(const ConfigFile& config) {
  constexpr std::size_t kMaxSweptChanges = 24;
  std::vector<CandidateChange> all;
  const Selection& first = config.points.front().values;
  const SettingRoles roles = Scenario::setting_roles(*config.registries);
  for (std::size_t i = 0; i < config.points.size(); i += config.replications) {
    Selection changed = config.points[i].values;
    std::erase_if(changed, [&](const auto& v) {
      return roles.is_condition(v.first) || roles.find(v.first) == SettingRole::output ||
             selection_matches_sweep_point({v}, first);
    });
    const std::string name = full_selection_text(changed);
    for (auto& [setting, json] : changed) {
      const JsonValue* plan = value_at(config.points[i].config, kPlanSetting);
      if (setting == kPlanSetting && plan != nullptr) json = compact_json_text(*plan);
    }
    const bool is_new = !std::ranges::contains(all, changed, &CandidateChange::settings);
    if (is_new && !changed.empty()) all.push_back({name, changed});
  }
  // In a large sweep, the points that differ in several settings are left to the combinations.
  if (all.size() > kMaxSweptChanges) {
    std::erase_if(all, [](const CandidateChange& r) { return r.settings.size() > 1; });
    all.resize(std::min(all.size(), kMaxSweptChanges));
  }
  return all;
}

CandidateChange change_of_partition_count(const std::string& setting, double count) {
  return {fmt::format("partitions {}", count), {{setting, fmt::format("{}", count)}}};
}

/// Each partition key that the system supports, then a higher and a lower value of each partition
/// count in the resolved config. The higher count is the largest of 8, 4 and 2 times the present
/// one that `is_valid` accepts.
template <class IsValid>
std::vector<CandidateChange> partitioning_changes(const Scenario& scenario,
                                                  const JsonValue& resolved,
                                                  const IsValid& is_valid) {
  std::vector<CandidateChange> all;
  const std::string system = fmt::format("/{}", scenario.system().name);
  for (const FieldRow& row : list_all_settings(Scenario::all_settings(scenario.registries()))) {
    if (row.pointer != system + "/partition_by") continue;
    for (const auto& [word, meaning] : row.options)
      all.push_back({"partition_by " + word, {{row.pointer, "\"" + word + "\""}}});
  }
  constexpr double kFactor = 8;
  for (const std::string& setting :
       {std::string{"/store/placement/partitions"}, system + "/partitions"}) {
    const double now = partition_count_at(resolved, setting, scenario);
    if (now == 0) continue;
    double higher = now * kFactor;
    while (higher > now && !is_valid(change_of_partition_count(setting, higher))) higher /= 2;
    for (const double number : {higher, std::floor(now / kFactor)}) {
      if (number != now && number >= scenario.cluster.nodes)
        all.push_back(change_of_partition_count(setting, number));
    }
  }
  return all;
}

/// Whether changing the setting moves nearly all records to other nodes.
bool changing_setting_moves_all_data(std::string_view setting) {
  return setting.starts_with("/store/placement") || setting.ends_with("/partition_by") ||
         setting.ends_with("/shard_key") || setting.ends_with("/partitions") ||
         is_within(setting, kPlanSetting);
}

}  // namespace

CandidateChange change_of_cluster_size(const Scenario& scenario, double min_nodes) {
  const std::uint32_t per_shard = scenario.system_properties().nodes_per_shard;
  const std::uint32_t nodes = round_up_to_whole_shards(min_nodes, per_shard);
  return {format_cluster_size(nodes, per_shard), {{"/cluster/nodes", fmt::format("{}", nodes)}}};
}

std::string name_of_changes(const std::vector<std::string>& names) {
  return names.empty() ? "unchanged" : fmt::format("{}", fmt::join(names, " + "));
}

void throw_if_lab_study(const ConfigFile& config) {
  if (config.first->study() == nullptr) return;
  throw UsageError(
      fmt::format("{}: a study has no cluster to change; advise needs a \"system\"", config.file));
}

CandidateChanges::CandidateChanges(const ConfigFile& config, std::vector<CandidateChange> likely)
    : registries_(*config.registries),
      file_((std::filesystem::path{config.folder} / std::filesystem::path{config.file}.filename())
                .string()),
      config_(config.points.front().config),
      nodes_(config.first->cluster.nodes) {
  throw_if_lab_study(config);
  const Scenario& scenario = *config.first;
  const std::string unchanged = resolved_config(*config.first);
  all_ = changes_from_sweep(config);
  swept_ = all_.size();
  const auto is_valid = [this](const CandidateChange& change) {
    all_.push_back(change);
    std::string error;
    config_with_changes({all_.size() - 1}, &error);
    all_.pop_back();
    return error.empty();
  };
  for (const auto& more :
       {std::move(likely), scenario.system_part<SystemAdvice>().candidate_changes(scenario.cluster),
        partitioning_changes(scenario, parse_json(unchanged, file_), is_valid)}) {
    all_.insert(all_.end(), more.begin(), more.end());
  }
  for (CandidateChange& r : all_) {
    const bool moves = std::ranges::any_of(r.settings, changing_setting_moves_all_data,
                                           &Selection::value_type::first);
    if (moves && r.price.empty()) r.price = "a one-time migration of nearly all data";
  }
  all_.push_back(change_of_cluster_size(scenario, 1.5 * nodes_));
  remove_duplicates(unchanged);
}

void CandidateChanges::remove_duplicates(const std::string& unchanged_config_text) {
  std::set<std::string> known{unchanged_config_text};
  std::vector<CandidateChange> distinct;
  std::size_t swept = 0;
  for (std::size_t i = 0; i < all_.size(); ++i) {
    const std::optional<ConfigFile> with = config_with_changes({i});
    // A change that is invalid alone may be valid in a combination.
    if (with && !known.insert(resolved_config(*with->first)).second) continue;
    if (i < swept_) ++swept;
    distinct.push_back(all_[i]);
  }
  all_ = std::move(distinct);
  swept_ = swept;
}

bool CandidateChanges::adds_nodes(std::size_t change) const {
  return std::ranges::any_of(all_[change].settings, [this](const auto& setting) {
    return setting.first == "/cluster/nodes" && leading_double(setting.second).value_or(0) > nodes_;
  });
}

std::optional<ConfigFile> CandidateChanges::config_with_changes(const ChangeSet& set,
                                                                std::string* error) const {
  ConfigOverrides overrides;
  for (const std::size_t i : set) {
    for (const auto& [pointer, json] : all_[i].settings) {
      const bool adds = pointer.ends_with(kListAppend);
      const std::string at =
          adds ? pointer.substr(0, pointer.size() - kListAppend.size()) : pointer;
      const auto earlier = std::ranges::find(overrides.values, at, &SweepValues::value_type::first);
      JsonValue value = option_value(json, kOrigin);
      if (earlier != overrides.values.end()) {
        if (!adds) return {};
        earlier->second.elements.push_back(std::move(value));
        continue;
      }
      if (adds) {
        JsonValue list = option_value("[]", kOrigin);
        if (const JsonValue* now = value_at(config_, at)) list.elements = now->elements;
        list.elements.push_back(std::move(value));
        value = std::move(list);
      }
      overrides.values.emplace_back(at, std::move(value));
    }
  }
  try {
    ConfigFile config = config_from_text(compact_json_text(config_), file_, overrides, registries_);
    if (std::ranges::contains(config.without_effect, kOrigin, &Problem::place)) return {};
    return config;
  } catch (const UsageError& e) {
    if (error != nullptr) *error = reason_of_first_problem(e.problems());
    return {};
  }
}

std::vector<std::string> CandidateChanges::drawbacks_of(const ChangeSet& set) const {
  std::vector<std::string> distinct;
  for (const std::size_t i : set) {
    if (!all_[i].price.empty()) append_unique(distinct, all_[i].price);
  }
  return distinct;
}

bool CandidateChanges::are_mutually_exclusive(std::size_t a, std::size_t b) const {
  return std::ranges::any_of(all_[a].settings, [&](const auto& one) {
    return std::ranges::any_of(all_[b].settings, [&](const auto& other) {
      const bool both_add = one.first.ends_with(kListAppend) && other.first.ends_with(kListAppend);
      return !both_add && settings_overlap(one.first, other.first);
    });
  });
}

double partition_count_at(const JsonValue& resolved, const std::string& setting,
                          const Scenario& scenario) {
  const JsonValue* count = value_at(resolved, setting);
  if (count == nullptr || count->is_number()) return count == nullptr ? 0 : count->number();
  if (!count->is_null()) return 0;
  return static_cast<double>(default_partition_count(scenario.cluster.nodes /
                                                     scenario.system_properties().nodes_per_shard));
}

}  // namespace shardsim
