#include "sim/tools/config/listed_defaults.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/records/file_read.h"

namespace shardsim {

namespace {

std::vector<Problem> errors_of_point(const ReadScenario& read) {
  return read.report.errors.empty() ? read.scenario.validation_errors() : read.report.errors;
}

/// The first setting that has a problem in `after`, but none in `before`.
std::optional<std::string> newly_affected_setting(const std::vector<Problem>& before,
                                                  const std::vector<Problem>& after) {
  for (const Problem& p : after) {
    if (!std::ranges::contains(before, p.setting, &Problem::setting)) return p.setting;
  }
  return {};
}

/// The keys that take `bytes`; nullopt if the workload has no value size.
std::optional<double> key_count_for_bytes(double bytes, const ReadScenario& read) {
  const auto& values = read.report.values;
  const auto size = std::ranges::find(values, "/workload/value_size", &ResolvedValue::pointer);
  if (size == values.end()) return {};
  const Parsed<Sizes> sizes = parse_sizes(parse_json(size->value, size->pointer));
  if (!sizes.value) return {};
  const Bytes value{std::llround(std::clamp(sizes.value->bytes().mean(), 1.0, 1e15))};
  const Bytes record = read.scenario.cluster.node.storage.stored_size_of(value);
  return std::max(1.0, bytes / static_cast<double>(record.count));
}

}  // namespace

std::vector<Problem> apply_shard_list_defaults(JsonValue& point_config, ReadScenario& read,
                                               const ConfigFile& config) {
  if (read.scenario.study() != nullptr) return {};
  const auto& files = read.scenario.system_part<InputFiles>();
  if (files.listed_topology() == nullptr) return {};  // no list, or a malformed one
  const std::size_t nodes = files.listed_node_names().size();
  const bool has_primaries = files.lists_primaries_with_readable_backups();
  const double bytes = files.listed_data_bytes();

  std::vector<Problem> warnings;
  using Settings = std::vector<JsonValue::Member>;
  enum class YieldsTo : std::uint8_t { errors, errors_and_unused_settings };
  const auto apply = [&](const Settings& settings, YieldsTo yields, const std::string& otherwise,
                         const char* instead = "set it explicitly") {
    if (value_at(point_config, settings.front().first) != nullptr) return;
    JsonValue changed = point_config;
    try {
      for (const auto& [setting, value] : settings) {
        if (value_at(changed, setting) == nullptr) set_value(changed, setting, value);
      }
    } catch (const UsageError&) {  // a section is not an object, which `read` reports
      return;
    }
    ReadScenario next = read_scenario(changed, config.file, config.folder, *config.registries);
    if (yields == YieldsTo::errors_and_unused_settings &&
        newly_affected_setting(read.report.without_effect, next.report.without_effect))
      return;
    if (const auto cause = newly_affected_setting(errors_of_point(read), errors_of_point(next))) {
      warnings.push_back(
          {Problem::Kind::warning, settings.front().first,
           fmt::format("{}, because {} would otherwise be invalid", otherwise, *cause), instead,
           config.file});
    } else if (next.report.errors.empty()) {  // the errors in `read` have spelling hints
      point_config = std::move(changed);
      read = std::move(next);
    }
  };
  if (nodes > 0 && !read.scenario.cluster.product->is_unsharded) {
    apply({{"/cluster/nodes", JsonValue::of_number(std::to_string(nodes))}}, YieldsTo::errors,
          fmt::format("the cluster has {} instead of the listed {}",
                      format_count_with_noun(read.scenario.cluster.nodes, "node"), nodes));
  }
  if (has_primaries && read.scenario.cluster.product->is_generic()) {
    apply({{"/store/replication/scheme", JsonValue::of_string("primary_backup")},
           {"/store/replication/reads", JsonValue::of_string("follower")}},
          YieldsTo::errors_and_unused_settings,
          "replication is leaderless and ignores the listed primaries");
  }
  if (const auto keys = bytes > 0 ? key_count_for_bytes(bytes, read) : std::nullopt) {
    apply({{"/workload/keys/count", JsonValue::of_number(fmt::format("{:.0f}", *keys))}},
          YieldsTo::errors,
          fmt::format("the data has its default size instead of the listed {}",
                      readable_bytes(bytes)),
          "raise /workload/value_size, so that fewer keys hold the data");
  }
  return warnings;
}

}  // namespace shardsim
