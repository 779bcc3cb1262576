#include "sim/tools/output/setup_settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>

#include "sim/config/parse_double.h"
#include "sim/config/readable.h"
#include "sim/config/value_origin.h"
#include "sim/scenario/product_defaults.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/config/size_units.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/schema_settings.h"

namespace shardsim {

namespace {

/// A header has the user's numbers, not what the challenges make of them.
std::optional<ConfigFile> with_first_challenge_only(const ConfigFile& config) {
  if (config.challenges.size() < 2) return {};
  ConfigFile first = config;
  std::erase_if(first.points, [&](const Point& p) { return p.challenge != config.challenges[0]; });
  return first;
}

bool is_default_value(const ResolvedValue& v) {
  return v.origin == "default" || is_product_origin(v.origin);
}

}  // namespace

SetupSettings::SetupSettings(const ConfigFile& whole_config, const MetricValues& run,
                             std::vector<std::string> varied, std::size_t point)
    : whole_config_(whole_config),
      first_challenge_(with_first_challenge_only(whole_config)),
      run_(run),
      scenario_(config().known_scenario(point)),
      varied_(std::move(varied)),
      challenges_have_events_(first_challenge_ &&
                              std::ranges::any_of(whole_config.points, &Point::has_events)) {
  ReadReport report = read_scenario(config().points[point].config, whole_config.file,
                                    whole_config.folder, *whole_config.registries)
                          .report;
  values_ = std::move(report.values);
  supplied_ = std::move(report.supplied);
  std::ranges::copy(config().settings_varying_across_sweep(), std::back_inserter(varied_));
  if (!is_product_swept() && !has_schema()) add_derived_variations();
  stated_ = stated_values_of(config(), [this](std::string_view s) { return is_swept(s); });
}

SetupSettings SetupSettings::of_product_at(std::size_t point) const {
  SetupSettings own{config(), run_, varied_, point};
  std::erase(own.varied_, "/product");
  return own;
}

bool SetupSettings::is_product_swept() const { return std::ranges::contains(varied_, "/product"); }

void SetupSettings::add_derived_variations() {
  constexpr std::size_t kMaxResolved = 16;
  const std::size_t designs = config().points.size() / config().replications;
  const std::size_t count = std::min(designs, kMaxResolved);
  for (std::size_t i = 1; i < count; ++i) {
    const Point& point = config().points[i * (designs - 1) / (count - 1) * config().replications];
    for (const ResolvedValue& v :
         read_scenario(point.config, config().file, config().folder, *config().registries)
             .report.values) {
      const ResolvedValue* first = find_setting(v.pointer);
      if (first != nullptr && first->value != v.value) append_unique(varied_, v.pointer);
    }
  }
}

const ResolvedValue* SetupSettings::find_setting(std::string_view setting) const {
  const auto found = std::ranges::find(values_, setting, &ResolvedValue::pointer);
  return found == values_.end() ? nullptr : &*found;
}

bool SetupSettings::is_swept(std::string_view setting) const {
  const ResolvedValue* value = find_setting(setting);
  const bool products_may_set = is_within(setting, "/store") || is_within(setting, "/cluster");
  if (value != nullptr && is_default_value(*value) && products_may_set && is_product_swept())
    return true;
  return std::ranges::any_of(varied_,
                             [&](const std::string& v) { return settings_overlap(setting, v); });
}

std::string SetupSettings::setting_as_text(std::string_view setting) const {
  const ResolvedValue* v = find_setting(setting);
  return v == nullptr || is_swept(setting) ? "" : value_text(v->value);
}

bool SetupSettings::is_default(std::string_view setting) const {
  return find_setting(setting) != nullptr && !is_swept(setting) &&
         std::ranges::none_of(values_, [&](const ResolvedValue& v) {
           return is_within(v.pointer, setting) && !is_default_value(v);
         });
}

bool SetupSettings::is_supplied_workload(std::string_view setting) const {
  return is_within(setting, "/workload") &&
         std::ranges::contains(supplied_, setting, &SuppliedSetting::setting);
}

std::string SetupSettings::format_setting(std::string_view setting, const char* pattern) const {
  const std::string text = setting_as_text(setting);
  return text.empty() ? "" : fmt::format(fmt::runtime(pattern), text);
}

std::string SetupSettings::format_setting_as_count(std::string_view setting,
                                                   std::string_view noun) const {
  const std::string text = setting_as_text(setting);
  return text.empty() ? "" : fmt::format("{} {}{}", text, noun, text == "1" ? "" : "s");
}

bool SetupSettings::replays_trace() const {
  return find_setting("/workload/trace/file") != nullptr;
}

bool SetupSettings::has_schema() const {
  return has_several_tables(config().points.front().config);
}

bool SetupSettings::has_replica_sets() const {
  return setting_as_text("/store/replication/replica_sets") == "dedicated" &&
         !is_swept("/store/replication/replicas") && !is_swept("/cluster/nodes");
}

std::string SetupSettings::describe_topology(bool of_defaults) const {
  const TopologyConfig& topology = scenario_->cluster.topology;
  std::vector<std::string> parts;
  const auto add = [&](const std::string& noun, std::uint32_t TopologyConfig::* count,
                       const char* unit) {
    const std::string setting = "/cluster/topology/" + noun + "s";
    const ResolvedValue* value = find_setting(setting);
    // No product sets the topology, so is_swept() would hide too much.
    const auto overlaps = [&](const std::string& v) {
      return settings_overlap(setting, v) || (is_within(v, "/store/shards"));
    };
    if (value == nullptr || std::ranges::any_of(varied_, overlaps)) return;
    if (of_defaults == (is_default_value(*value) && topology.*count == TopologyConfig{}.*count))
      parts.push_back(format_counted_noun(topology.*count, noun) + unit);
  };
  if (topology.regions > 1) add("region", &TopologyConfig::regions, "");
  add("zone", &TopologyConfig::zones, topology.regions > 1 ? " per region" : "");
  add("rack", &TopologyConfig::racks, " per zone");
  return join_with_commas(parts);
}

std::string SetupSettings::key_count_text() const {
  const bool has_table = find_setting("/table/rows") != nullptr;
  const std::string count = setting_as_text(has_table ? "/table/rows" : "/workload/keys/count");
  if (count.empty() || (!has_table && is_supplied_workload(kKeyCountTarget))) return {};
  return readable_count(leading_double(count).value_or(0)) + (has_table ? " rows" : " keys");
}

std::string SetupSettings::data_size_text() const {
  if (has_schema()) {
    const auto tables = value_at(config().points.front().config, "/table/tables")->members.size();
    return format_counted_noun(static_cast<double>(tables), "table");
  }
  double bytes = 0;
  if (run_.text("/metrics/hotspot/storage/loads_by") == "id") {
    for (const double node : run_.number_list("/metrics/hotspot/storage/loads")) bytes += node;
  }
  const bool same = !is_swept("/workload/keys/count") && !is_swept("/workload/value_size") &&
                    !is_swept("/store/replication/replicas") &&
                    !is_swept("/" + setting_as_text("/system"));
  return bytes > 0 && same ? readable_size(bytes, size_units_of(whole_config_)) + " stored"
                           : key_count_text();
}

bool SetupSettings::shows_mix() const {
  const JsonValue* mix = value_at(config().points.front().config, kMixTarget);
  return !is_swept(kMixTarget) && (!replays_trace() || !is_supplied_workload(kMixTarget)) &&
         (mix == nullptr || origin_of(*mix).source != ValueSource::challenge);
}

std::string SetupSettings::describe_operation_mix() const {
  const ResolvedValue* v = find_setting("/workload/mix");
  std::vector<std::string> shares;
  const JsonValue mix = parse_json(v == nullptr ? "{}" : v->value, "mix");
  double total = 0;
  for (const auto& [name, share] : mix.members) total += share.number();
  for (const auto& [name, share] : mix.members)
    shares.push_back(fmt::format("{}% {}", plain_number(100 * share.number() / total, 3), name));
  return fmt::format("{}", fmt::join(shares, " + "));
}

}  // namespace shardsim
