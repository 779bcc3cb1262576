#include "sim/tools/config/supplied_settings.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "sim/config/quantities.h"
#include "sim/config/value_origin.h"
#include "sim/products/products.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/results/declared_traits.h"

namespace shardsim {

namespace {

constexpr std::array<std::string_view, 2> kWorkloadPresets{"/workload/preset", "/workload/profile"};

/// The section of a data file that overrides stated values; empty if the config has none. The
/// workload does not know of that file, and so cannot warn of them.
std::string_view overriding_file_in(const JsonValue& config) {
  const JsonValue* system = config.find("system");
  if (system == nullptr) return {};
  const SettingTraits& traits = traits_of_system(system->text);
  return traits.data_file_overrides && value_at(config, traits.data_file) != nullptr
             ? traits.data_file
             : "";
}

bool yields_to_suppliers(const JsonValue& value) {
  return origin_of(value).source < ValueSource::supplied;
}

bool has_assumed_part(const JsonValue& value) {
  return value.is_assumed ||
         std::ranges::any_of(value.members, has_assumed_part, &SweepValues::value_type::second);
}

/// A problem keeps its cluster and replication factor under any product.
void append_facts_of_product(const DatabaseProduct& product,
                             std::vector<SuppliedSetting>& supplied) {
  if (product.is_generic()) return;
  supplied.push_back({"/cluster/failure_detection", "/product"});
  for (const ProductFact& fact : product.facts) {
    if (fact.setting == "/cluster/node/database" || is_within(fact.setting, "/store/rebalance") ||
        (is_within(fact.setting, "/store/replication") && !fact.setting.ends_with("/replicas")))
      supplied.push_back({std::string{fact.setting}, "/product"});
    // A problem throttles receivers too, which only the product may decide.
    if (fact.setting == kThrottleSetting) supplied.push_back({kReceiveThrottleSetting, "/product"});
  }
}

std::vector<SuppliedSetting> settings_supplied_in(const JsonValue& config,
                                                  const ConfigFile& source) {
  JsonValue plain = config;
  take_shorthands_from_config(plain);
  ReadScenario read = read_scenario(plain, source.file, source.folder, *source.registries);
  std::vector<SuppliedSetting> supplied = std::move(read.report.supplied);
  if (read.scenario.study() != nullptr) return supplied;
  append_facts_of_product(*read.scenario.cluster.product, supplied);
  const auto& files = read.scenario.system_part<InputFiles>();
  if (files.listed_topology() != nullptr && files.listed_data_bytes() > 0 &&
      value_at(config, kKeyCountTarget) != nullptr)
    supplied.push_back({kKeyCountTarget, "/store/shards"});
  if (value_at(config, "/store/replication/scheme") != nullptr ||
      !read.scenario.cluster.product->is_generic())
    return supplied;
  const ProductBehavior* database = read.scenario.cluster.node.product;
  for (const char* of_leaderless : {kConsistencySetting, "/store/replication/replica_choice"}) {
    if (files.listed_topology() != nullptr && files.lists_primaries_with_readable_backups()) {
      supplied.push_back({of_leaderless, "/store/shards"});
    } else if (database != nullptr && database->has_leaders) {
      supplied.push_back({of_leaderless, "/cluster/node/database"});
    }
  }
  return supplied;
}

/// Rewrites assumed rates of operations as a rate and a mix, of which only one may yield.
void split_assumed_rates(JsonValue& config) {
  const JsonValue* rates = value_at(config, kOperationRatesSetting);
  if (rates == nullptr || !yields_to_suppliers(*rates)) return;
  JsonValue mix = *take_setting_from_config(config, kOperationRatesSetting);
  Rate total{0};
  const auto per_s = [](const JsonValue& v) {
    return parse_rate(v).value.value_or(Rate{0}).per_second;
  };
  for (const auto& [name, value] : mix.members) total.per_second += per_s(value);
  for (auto& [name, value] : mix.members) {
    const double share = total.per_second > 0 ? per_s(value) / total.per_second : 0;
    value = with_source_location_of(JsonValue::of_number(text_of_real(share)), value);
  }
  if (value_at(config, kMixTarget) == nullptr) set_value(config, kMixTarget, mix);
  if (const JsonValue* process = value_at(config, "/workload/arrivals");
      process && !process->is_object()) {
    JsonValue arrivals = JsonValue::of_object_at(*process);
    arrivals.members = {{"process", *process}};
    set_value(config, "/workload/arrivals", std::move(arrivals));
  }
  if (value_at(config, kRateTarget) == nullptr)
    set_value(config, kRateTarget,
              with_source_location_of(JsonValue::of_string(text_of(total)), mix));
}

/// `form` is the supplied setting, or a shorthand for it.
void settle_supplied_setting(JsonValue& config, const std::string& form,
                             const SuppliedSetting& supplied, OverriddenValues& overridden) {
  if (value_at(config, form) == nullptr) return;
  const JsonValue value = *value_at(config, form);
  const JsonValue* named = value_at(config, supplied.by);  // a product may name it for the user
  const JsonValue supplier = named != nullptr ? *named : JsonValue{};
  if (yields_to_suppliers(value)) {
    take_setting_from_config(config, form);
    overridden.push_back({form, value, supplied.by, supplier});
    return;
  }
  // A distribution or a mix is one value, even if the user has changed only a part.
  const bool is_one_value =
      form == kMixTarget || form == kOperationRatesSetting || parse_durations(value).value;
  for (const auto& [name, member] : value.members) {
    if (is_one_value || !has_assumed_part(member)) continue;
    settle_supplied_setting(config, form + "/" + escape_pointer_segment(name), supplied,
                            overridden);
  }
  if (supplied.by == overriding_file_in(config)) {
    overridden.push_back({form, value, supplied.by, supplier, "", true});
  } else if (std::ranges::contains(kWorkloadPresets, supplied.by) &&
             origin_of(supplier) > origin_of(value)) {
    overridden.push_back({supplied.by, supplier, form, value, supplied.setting});
  }
}

}  // namespace

bool names_workload_preset(const JsonValue& config) {
  return std::ranges::any_of(kWorkloadPresets, [&](std::string_view setting) {
    return value_at(config, setting) != nullptr;
  });
}

void yield_to_supplied_settings(JsonValue& config, const ConfigFile& source,
                                OverriddenValues& overridden) {
  if (!has_assumed_part(config) && !names_workload_preset(config) &&
      overriding_file_in(config).empty())
    return;
  for (const SuppliedSetting& supplied : settings_supplied_in(config, source)) {
    const std::vector<std::string> shorthands = shorthands_for(supplied.setting);
    if (std::ranges::contains(shorthands, kOperationRatesSetting)) split_assumed_rates(config);
    settle_supplied_setting(config, supplied.setting, supplied, overridden);
    for (const std::string& form : shorthands)
      settle_supplied_setting(config, form, supplied, overridden);
  }
}

}  // namespace shardsim
