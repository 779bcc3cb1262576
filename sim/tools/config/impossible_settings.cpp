#include "sim/tools/config/impossible_settings.h"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/config/quantities.h"
#include "sim/products/products.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/workload_shorthands.h"

namespace shardsim {

namespace {

std::optional<Problem> more_replicas_than_nodes(const JsonValue& /*config*/,
                                                const Scenario& scenario) {
  const std::uint32_t replicas = scenario.system_properties().replicas;
  const std::uint32_t nodes = scenario.cluster.nodes;
  if (replicas <= nodes) return {};
  return Problem{
      .setting = "/store/replication/replicas",
      .what = fmt::format("replication factor {} exceeds the number of nodes, {} (/cluster/nodes)",
                          replicas, nodes),
      .instead = fmt::format("set replicas={}, or nodes={}", nodes, replicas)};
}

std::optional<Problem> oversized_record(const JsonValue& config, const Scenario& scenario) {
  constexpr const char* kValueSize = "/workload/value_size";
  const DatabaseProduct& product = *scenario.cluster.product;
  const JsonValue* size = value_at(config, kValueSize);
  if (size == nullptr || product.max_record_size == Bytes{0}) return {};
  const double mean = parse_sizes(*size).value.value_or(Sizes{}).bytes().mean();
  if (mean <= static_cast<double>(product.max_record_size.count)) return {};
  return Problem{
      .setting = kValueSize,
      .what = fmt::format("{} stores at most {} in one record", product.name,
                          text_of(product.max_record_size)),
      .instead = "state the size and the rate of the parts into which you split a value"};
}

std::optional<Problem> interval_without_rate(const JsonValue& config, const Scenario& scenario) {
  const auto has = [&](std::string_view setting) { return value_at(config, setting) != nullptr; };
  if (scenario.system().name != "time_series" || !has(kIntervalSetting) || !has(kKeyCountTarget) ||
      has("/workload/arrivals") || has("/workload/trace"))
    return {};
  return Problem{.setting = kIntervalSetting,
                 .what = "the request rate does not follow from it and the number of keys",
                 .instead = fmt::format("write devices={} in place of the keys, or state a rate",
                                        value_at(config, kKeyCountTarget)->text)};
}

}  // namespace

std::vector<Problem> impossible_setting_errors(const JsonValue& config, const Scenario& scenario,
                                               const std::string& file) {
  std::vector<Problem> errors;
  if (scenario.study() != nullptr) return errors;
  for (const auto check : {more_replicas_than_nodes, oversized_record, interval_without_rate}) {
    if (const std::optional<Problem> error = check(config, scenario))
      errors.push_back(with_source_location(*error, config, file));
  }
  return errors;
}

}  // namespace shardsim
