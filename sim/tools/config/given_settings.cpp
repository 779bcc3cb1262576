#include "sim/tools/config/given_settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/config/explain.h"
#include "sim/config/renamed.h"
#include "sim/config/value_origin.h"
#include "sim/engine/error.h"
#include "sim/tools/config/config_reader.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/config/stored_origins.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

/// Every setting of the config of one run. An invalid one has its default.
JsonValue with_all_defaults(const JsonValue& point, const ConfigFile& source) {
  ReadScenario read = read_scenario(point, source.file, source.folder, *source.registries);
  return resolved_config_json([&](Fields& f) { f.add(read.scenario); });
}

/// The same for a config with shorthands; nullopt unless it is one valid run.
std::optional<JsonValue> derive_all_settings(const JsonValue& config, const ConfigFile& source) {
  ConfigFile read;
  read.file = source.file;
  read.folder = source.folder;
  read.registries = source.registries;
  read.resolved = true;
  std::vector<Problem> errors;
  read_config(read, config, {}, errors);
  if (!errors.empty() || read.points.size() != 1) return {};
  return resolved_config_json([&](Fields& f) { f.add(*read.first); });
}

/// The settings of `to` that `from` lacks or has another value for. An object that shares no member
/// with its counterpart, such as another kind of distribution, is one value.
SweepValues settings_that_differ(const JsonValue& from, const JsonValue& to,
                                 const std::string& pointer = {}) {
  if (std::ranges::none_of(to.members,
                           [&](const auto& m) { return from.find(m.first) != nullptr; })) {
    if (compact_json_text(from) == compact_json_text(to)) return {};
    return {{pointer, to}};
  }
  static const JsonValue kMissing;
  SweepValues all;
  for (const auto& [name, value] : to.members) {
    const JsonValue* before = from.find(name);
    for (auto& setting : settings_that_differ(before != nullptr ? *before : kMissing, value,
                                              pointer + "/" + escape_pointer_segment(name)))
      all.push_back(std::move(setting));
  }
  return all;
}

/// The settings that usually follow the `changes` of the resolved config `stored`: those whose
/// defaults differ between two minimal configs, and those that shorthands derive from the replicas.
std::vector<std::string> settings_that_follow(const SweepValues& changes, const JsonValue& stored,
                                              const ConfigFile& source) {
  JsonValue before = JsonValue::of_object();
  const auto keep = [&](const std::string& pointer) {
    if (const JsonValue* value = value_at(stored, pointer)) set_value(before, pointer, *value);
  };
  for (const char* pointer : {"/system", "/product", "/lab/study"}) keep(pointer);
  for (const auto& change : changes) keep(change.first);
  JsonValue after = before;
  for (const auto& [pointer, value] : changes) set_value(after, pointer, value);
  std::vector<std::string> all;
  for (const auto& [pointer, derived] :
       settings_that_differ(with_all_defaults(before, source), with_all_defaults(after, source))) {
    const JsonValue* kept = value_at(stored, pointer);
    if (kept != nullptr && compact_json_text(*kept) != compact_json_text(derived))
      all.push_back(pointer);
  }
  if (value_at(after, "/store/replication/replicas") != nullptr) {
    const auto is = [&](const char* pointer, std::string_view word) {
      return value_at(stored, pointer) != nullptr && value_at(stored, pointer)->text == word;
    };
    if (is("/store/replication/scheme", "leaderless"))
      all.insert(all.end(), {"/store/replication/read_quorum", "/store/replication/write_quorum"});
    if (is("/store/replication/replica_sets", "dedicated")) all.emplace_back("/cluster/nodes");
  }
  std::erase_if(all,
                [&](const std::string& pointer) { return value_at(after, pointer) != nullptr; });
  return all;
}

}  // namespace

std::string given_settings_json(const JsonValue& point, const SweepValues& swept) {
  std::vector<std::string> pointers;
  for (const auto& value : swept) pointers.push_back(value.first);
  for (const auto& [pointer, value] : leaf_values_at(point)) {
    if (is_from_option(value) && pointer != kPointName) append_unique(pointers, pointer);
  }
  JsonValue list{.kind = JsonValue::Kind::array};
  for (const std::string& pointer : pointers)
    list.elements.push_back(JsonValue::of_string(pointer));
  return fmt::format(R"({{"settings":{},"overrides":{},"origins":{}}})", compact_json_text(point),
                     compact_json_text(list), compact_json_text(origins_to_store(point)));
}

std::optional<JsonValue> config_of_given_settings(const JsonValue& given, const JsonValue& stored,
                                                  const ConfigFile& result) {
  const JsonValue* settings = given.find("settings");
  const JsonValue* origins = given.find("origins");
  if (settings == nullptr || !settings->is_object() || origins == nullptr) return {};
  JsonValue config = *settings;
  set_value(config, kOriginsSetting, *origins);
  try {
    apply_setting_renames(config, result.file);
    // `run` decides again whether to sample the changed config.
    JsonValue unsampled = stored;
    if (config.find("sample_above") == nullptr)
      std::erase_if(unsampled.members, [](const auto& m) { return m.first == "sample_above"; });
    const std::optional<JsonValue> wanted = derive_all_settings(unsampled, result);
    std::optional<JsonValue> derived = derive_all_settings(config, result);
    if (!wanted || !derived) return {};
    const SweepValues lacking = settings_that_differ(*derived, *wanted);
    for (const auto& [pointer, value] : lacking) {
      set_value(config, pointer, value);
      mark_setting_as_stated(config, pointer);
    }
    if (!lacking.empty()) derived = derive_all_settings(config, result);
    if (!derived || compact_json_text(*derived) != compact_json_text(*wanted)) return {};
  } catch (const UsageError&) {  // an edited result
    return {};
  }
  return config;
}

std::optional<Problem> fixed_settings_warning(const JsonValue& stored, const ConfigFile& changed) {
  const JsonValue before = with_all_defaults(stored, changed);
  std::vector<std::string> fixed;
  for (const Point& point : changed.points) {
    if (point.replication > 0) continue;
    const SweepValues changes =
        settings_that_differ(before, with_all_defaults(point.config, changed));
    for (const std::string& pointer : settings_that_follow(changes, before, changed)) {
      const JsonValue* value = value_at(point.config, pointer);
      if (value != nullptr && is_from_option(*value)) continue;
      constexpr const char* kServiceTimes = "/cluster/node/service";
      append_unique(fixed, is_within(pointer, kServiceTimes) ? kServiceTimes : pointer);
    }
  }
  if (fixed.empty()) return {};
  return Problem{.kind = Problem::Kind::warning,
                 .what = fmt::format("{} does not tell which of its settings were given, so these "
                                     "keep their stored values: {}",
                                     changed.file, fmt::join(fixed, ", ")),
                 .instead = "set them too, or run the original config",
                 .place = changed.points.front().values.empty() ? "--set" : "--over"};
}

}  // namespace shardsim
