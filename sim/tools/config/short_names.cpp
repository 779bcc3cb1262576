#include "sim/tools/config/short_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <set>

#include "sim/config/outline.h"
#include "sim/config/removed_names.h"
#include "sim/config/spellings.h"
#include "sim/engine/error.h"
#include "sim/tools/config/known_names.h"
#include "sim/tools/results/top_settings.h"

namespace shardsim {

namespace {

constexpr std::string_view kGridAxisPrefix = "/sweep/grid/";

// Released command lines depend on each entry: add names, but change none.
constexpr auto kShortSettingNames = std::to_array<ShortSettingName>({
    {"nodes", "/cluster/nodes"},
    {"nodes", "/lab/nodes", "lab"},
    {"shards", "/cluster/shards"},
    {"cores", "/cluster/node/servers"},
    {"memory", "/cluster/node/memory"},
    {"disk", "/cluster/node/disk/size"},
    {"disk.read", "/cluster/node/disk/read"},
    {"disk.places", "/cluster/node/disk/places"},
    {"disk.write_bandwidth", "/cluster/node/disk/write_bandwidth"},
    {"record_overhead", "/cluster/node/record_overhead"},
    {"node_rate", "/cluster/node/node_rate"},
    {"database", "/cluster/node/database"},
    {"price", "/cluster/prices/node"},
    {"zones", "/cluster/topology/zones"},
    {"zones", "/lab/zones", "lab"},
    {"service", "/cluster/node/service", "", true},
    {"replicas", "/store/replication/replicas"},
    {"replicas", "/lab/replicas", "lab"},
    {"strategy", "/store/placement/strategy"},
    {"vnodes", "/store/placement/virtual_nodes"},
    {"vnodes", "/lab/virtual_nodes", "lab"},
    {"virtual_nodes", "/store/placement/virtual_nodes"},
    {"virtual_nodes", "/lab/virtual_nodes", "lab"},
    {"throttle", "/store/rebalance/throttle"},
    {"mitigations", "/store/mitigations", "", true},
    {"timeout", "/clients/timeout"},
    {"retries", "/clients/retries"},
    {"rate", "/workload/arrivals/rate"},
    {"load", "/workload/load"},
    {"rate_factor", "/workload/rate_factor"},
    {"rates", "/workload/rates", "", true},
    {"mix", "/workload/mix", "", true},
    {"keys", "/workload/keys/count"},
    {"keys", "/lab/keys", "lab"},
    {"zipf", "/workload/keys/distribution/zipf"},
    {"zipf", "/lab/zipf", "lab"},
    {"largest", "/workload/largest", "", true},
    {"largest", "/lab/largest", "lab", true},
    {"value_size", "/workload/value_size"},
    {"scan_length", "/workload/scan_length"},
    {"partition_by", "/orders/partition_by"},
    {"partition_by", "/time_series/partition_by", "time_series"},
    {"partition_by", "/analytics/partition_by", "analytics"},
    {"partition_by", "/feed/partition_by", "feed"},
    {"partition_by", "/video/partition_by", "video"},
    {"salts", "/time_series/salts"},
    {"salts", "/analytics/salts", "analytics"},
    {"retention", "/time_series/retention"},
    {"retention", "/analytics/retention", "analytics"},
    {"retention", "/feed/retention", "feed"},
    {"retention", "/orders/retention", "orders"},
    {"devices", "/time_series/devices"},
    {"interval", "/time_series/interval"},
    {"chatty", "/time_series/chatty", "", true},
    {"users", "/feed/users"},
    {"users", "/analytics/users", "analytics"},
    {"follows", "/feed/followers/mean"},
    {"celebrity", "/feed/followers/celebrity"},
    {"fan_out", "/feed/fan_out"},
    {"videos", "/video/videos"},
    {"clients", "/analytics/clients"},
    {"customers", "/orders/customers"},
});

/// "/video/rising/share" for "rising.share" in `video`, unless the name begins with one of `taken`.
std::string name_in_section_of_system(const std::string& name, std::string_view system,
                                      const std::vector<std::string>& taken,
                                      const Registries& registries) {
  const std::string pointer = to_json_pointer(name);
  if (system.empty() || pointer.size() < 2) return name;
  const std::string first = pointer.substr(1, pointer.find('/', 1) - 1);
  if (std::ranges::contains(taken, first)) return name;
  const std::string section = fmt::format("/{}", system);
  if (!removed_path_hint(section + pointer).empty()) return section + pointer;  // for its error
  return KnownSettings{registries, JsonValue::of_object()}.has(
             to_json_pointer(section + "/" + first))
             ? section + pointer
             : name;
}

}  // namespace

std::vector<std::string> top_level_names(const Registries& registries) {
  Scenario blank{registries};
  std::vector<std::string> names = top_level_field_names([&](Fields& f) { f.add(blank); });
  std::ranges::copy(names_of_fields<TopSettings>(), std::back_inserter(names));
  return names;
}

std::span<const ShortSettingName> short_setting_names() { return kShortSettingNames; }

std::string full_setting_name(const std::string& name, std::string_view system) {
  const std::string pointer = to_json_pointer(name);
  const std::string_view path = std::string_view{pointer}.substr(1);
  const ShortSettingName* found = nullptr;
  for (const ShortSettingName& entry : kShortSettingNames) {
    std::string own{entry.name};
    std::ranges::replace(own, '.', '/');
    const bool matches = entry.has_members ? is_within(path, own) : path == own;
    if (matches && (found == nullptr || is_same_name_respelled(entry.system, system)))
      found = &entry;
  }
  if (found == nullptr) return name;
  return fmt::format("{}{}", found->setting, path.substr(found->name.size()));
}

std::string full_name_for_value(const std::string& name, const JsonValue& value,
                                std::string_view system) {
  const bool is_section = to_json_pointer(name) == "/clients" && value.is_object();
  return is_section ? name : full_setting_name(name, system);
}

std::string setting_of_grid_axis(std::string_view pointer) {
  if (!pointer.starts_with(kGridAxisPrefix)) return {};
  pointer.remove_prefix(kGridAxisPrefix.size());
  if (pointer.find('/') != pointer.npos) return {};
  return to_json_pointer(unescape_pointer_segment(pointer));
}

ConfigOverrides with_full_setting_names(ConfigOverrides overrides, const JsonValue& config,
                                        const Registries& registries,
                                        std::span<const std::string> strengths) {
  if (overrides.set.empty() && overrides.values.empty()) return overrides;
  const std::vector<std::string> taken = top_level_names(registries);
  std::string system = config.find("system") == nullptr ? "" : config.find("system")->text;
  std::vector<Problem> ignored;  // the config's reader reports them
  for (const auto& [setting, value] : override_values(overrides, ignored)) {
    if (setting == "/system") system = value.text;
  }
  const auto full_name = [&](const std::string& name, const JsonValue& value) {
    const std::string full = full_name_for_value(name, value, system);
    const std::string word = full.starts_with('/') ? full.substr(1) : full;
    return std::ranges::contains(strengths, word)
               ? "/strengths/" + word
               : name_in_section_of_system(full, system, taken, registries);
  };
  for (std::string& set : overrides.set) {
    const std::size_t equals = set.find('=');
    if (equals == set.npos) continue;
    const JsonValue value = option_value(set.substr(equals + 1), "--set");
    set.replace(0, equals, full_name(set.substr(0, equals), value));
  }
  std::set<std::string> swept;
  for (auto& [pointer, values] : overrides.values) {
    const std::string name = setting_of_grid_axis(pointer);
    if (name.empty() || values.elements.empty()) continue;
    const std::string setting = full_name(name, values.elements[0]);
    if (!swept.insert(setting).second) {
      throw UsageError(fmt::format("{}: {} is already swept; give all values in one list",
                                   values.origin, setting));
    }
    pointer = fmt::format("{}{}", kGridAxisPrefix, escape_pointer_segment(setting));
  }
  return overrides;
}

}  // namespace shardsim
