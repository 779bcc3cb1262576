#include "sim/tools/search/remedies.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <set>

#include "sim/config/explain.h"
#include "sim/engine/error.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

/// Messages name this as the place from which changed settings come.
constexpr const char* kOrigin = "advise";
/// A pointer that ends like this appends a value to a list.
constexpr std::string_view kNext = "/-";

/// Whether a setting is a part of the design. Others say what clients ask and what happens to the
/// cluster, and a remedy must not change these.
bool is_design(std::string_view pointer) {
  constexpr std::array<std::string_view, 8> kGiven{kPointName, "/workload", "/events", "/faults",
                                                   "/seed",    "/duration", "/warmup", "/metrics"};
  return std::ranges::none_of(kGiven, [&](std::string_view given) {
    return pointer.starts_with(given) &&
           (pointer.size() == given.size() || pointer[given.size()] == '/');
  });
}

/// The points of the config's sweep, as changes of the first one.
std::vector<Remedy> swept_values(const ConfigFile& config) {
  constexpr std::size_t kMostPoints = 24;
  std::vector<Remedy> all;
  const Selection& first = config.points.front().values;
  for (std::size_t i = 0; i < config.points.size(); i += config.replications) {
    Selection changed;
    for (const auto& [pointer, value] : config.points[i].values) {
      const std::string* before = selected_value(first, pointer);
      if (!is_design(pointer) || (before != nullptr && same_value(*before, value))) continue;
      changed.emplace_back(pointer, value);
    }
    if (changed.empty() || std::ranges::find(all, changed, &Remedy::settings) != all.end()) {
      continue;
    }
    all.push_back({full_selection_text(changed), changed});
  }
  // Of a large sweep, combinations of remedies find those points that differ in several settings.
  if (all.size() > kMostPoints) {
    std::erase_if(all, [](const Remedy& r) { return r.settings.size() > 1; });
    all.resize(std::min(all.size(), kMostPoints));
  }
  return all;
}

/// The other keys that the system can partition its records by.
std::vector<Remedy> other_keys(const Scenario& scenario) {
  std::vector<Remedy> all;
  const std::string setting = fmt::format("/{}/partition_by", scenario.system().name);
  for (const FieldRow& row : field_rows(Scenario::all_settings(scenario.registries()))) {
    if (row.pointer != setting) continue;
    for (const auto& [word, meaning] : row.options) {
      all.push_back({"partition_by " + word, {{setting, "\"" + word + "\""}}});
    }
  }
  return all;
}

/// More and fewer partitions, wherever the config has a number of them.
std::vector<Remedy> other_partitions(const Scenario& scenario, const JsonValue& resolved) {
  constexpr double kTimes = 8;
  std::vector<Remedy> all;
  for (const std::string& setting : {std::string{"/store/placement/partitions"},
                                     fmt::format("/{}/partitions", scenario.system().name)}) {
    const JsonValue* now = value_at(resolved, setting);
    if (now == nullptr || !now->is_number()) continue;
    for (const double number : {now->number() * kTimes, std::floor(now->number() / kTimes)}) {
      if (number < scenario.cluster.nodes) continue;
      all.push_back({fmt::format("partitions {}", number), {{setting, fmt::format("{}", number)}}});
    }
  }
  return all;
}

/// Whether nearly all records have another place once the setting has changed.
bool moves_data(std::string_view setting) {
  return setting.starts_with("/store/placement") || setting.ends_with("/partition_by") ||
         setting.ends_with("/partitions");
}

/// Whether one of these settings is, or contains, the other.
bool overlap(std::string_view a, std::string_view b) {
  if (a.size() > b.size()) std::swap(a, b);
  return b.starts_with(a) && (a.size() == b.size() || b[a.size()] == '/');
}

}  // namespace

void refuse_study(const ConfigFile& config) {
  if (config.first->study() == nullptr) return;
  throw UsageError(fmt::format(
      "{}: a study of the lab has no cluster to advise on; only configs with a \"system\" do",
      config.file));
}

Remedies::Remedies(const ConfigFile& config, std::vector<Remedy> likely)
    : registries_(*config.registries),
      file_((std::filesystem::path{config.folder} / std::filesystem::path{config.file}.filename())
                .string()),
      config_(config.points.front().config),
      nodes_(config.first->cluster.nodes) {
  refuse_study(config);
  const Scenario& scenario = *config.first;
  const std::string before = resolved_config(*config.first);
  const auto add = [this](std::vector<Remedy> more) {
    std::ranges::move(more, std::back_inserter(all_));
  };
  add(swept_values(config));
  swept_ = all_.size();
  add(std::move(likely));
  add(scenario.store().remedies(scenario.cluster));
  add(other_keys(scenario));
  add(other_partitions(scenario, parse_json(before, file_)));
  for (Remedy& r : all_) {
    const bool moves = std::ranges::any_of(
        r.settings, [](const auto& setting) { return moves_data(setting.first); });
    if (moves && r.price.empty()) r.price = "nearly all data has to move once";
  }
  const std::uint32_t more = nodes_ + (nodes_ + 1) / 2;
  all_.push_back({fmt::format("{} nodes", more), {{"/cluster/nodes", fmt::format("{}", more)}}});
  remove_repeated(before);
}

void Remedies::remove_repeated(const std::string& before) {
  std::set<std::string> known{before};
  std::vector<Remedy> fresh;
  std::size_t swept = 0;
  for (std::size_t i = 0; i < all_.size(); ++i) {
    const std::optional<ConfigFile> with = applied({i});
    // One that the config refuses may still suit it together with another.
    if (with && !known.insert(resolved_config(*with->first)).second) continue;
    if (i < swept_) ++swept;
    fresh.push_back(all_[i]);
  }
  all_ = std::move(fresh);
  swept_ = swept;
}

bool Remedies::adds_nodes(std::size_t remedy) const {
  return std::ranges::any_of(all_[remedy].settings, [this](const auto& setting) {
    return setting.first == "/cluster/nodes" && std::stod(setting.second) > nodes_;
  });
}

ConfigFile Remedies::read(const ConfigOverrides& overrides) const {
  return config_from_text(compact(config_), file_, overrides, registries_);
}

std::optional<ConfigFile> Remedies::applied(const std::vector<std::size_t>& chosen) const {
  ConfigOverrides overrides;
  for (const std::size_t i : chosen) {
    for (const auto& [pointer, json] : all_[i].settings) {
      const bool adds = pointer.ends_with(kNext);
      const std::string at = adds ? pointer.substr(0, pointer.size() - kNext.size()) : pointer;
      const auto earlier =
          std::ranges::find(overrides.values, at, &std::pair<std::string, JsonValue>::first);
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
    ConfigFile config = read(overrides);
    const bool idle = std::ranges::any_of(config.without_effect,
                                          [](const Problem& p) { return p.place == kOrigin; });
    if (idle) return {};
    return config;
  } catch (const UsageError&) {
    return {};
  }
}

std::vector<std::string> Remedies::prices(const std::vector<std::size_t>& chosen) const {
  std::vector<std::string> paid;
  for (const std::size_t i : chosen) {
    const std::string& price = all_[i].price;
    if (!price.empty() && std::ranges::find(paid, price) == paid.end()) paid.push_back(price);
  }
  return paid;
}

bool Remedies::exclude(std::size_t a, std::size_t b) const {
  return std::ranges::any_of(all_[a].settings, [&](const auto& one) {
    return std::ranges::any_of(all_[b].settings, [&](const auto& other) {
      const bool both_add = one.first.ends_with(kNext) && other.first.ends_with(kNext);
      return !both_add && overlap(one.first, other.first);
    });
  });
}

}  // namespace shardsim
