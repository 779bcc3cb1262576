#include "sim/tools/config/top_values.h"

#include <cmath>
#include <cstdint>

#include "sim/config/quantities.h"
#include "sim/config/value_origin.h"
#include "sim/tools/results/shown_metric.h"

namespace shardsim {

namespace {

void read_slo_setting(const JsonValue& value, ConfigFile& config, const ConfigErrors& errors) {
  if (value.is_string() && is_from_option(value)) {  // --set 'slo=p99 < 5ms'
    config.objective.push_back(value.text);
  } else if (!value.is_array() || value.elements.empty()) {
    return errors.add(value, "/objective",
                      "must be a list such as [\"ops.get.p99 < 20ms\", \"failed < 0.1%\"]");
  }
  for (const JsonValue& v : value.elements)
    config.objective.push_back(read_string_setting(v, "/objective", errors));
  try {
    read_objective(config.objective, value_origin_text(value, config.file), *config.registries);
  } catch (const UsageError& e) {
    errors.list.insert(errors.list.end(), e.problems().begin(), e.problems().end());
  }
}

void read_tie_threshold_setting(const JsonValue& value, ConfigFile& config,
                                const ConfigErrors& errors) {
  config.matters = value.is_number() ? value.number() : -1;
  if (config.matters >= 0 && config.matters < 1) return;
  errors.add(value, "/matters",
             compact_json_text(value) + " is not a fraction from 0 to below 1, such as 0.1");
}

void read_headroom_setting(const JsonValue& value, ConfigFile& config, const ConfigErrors& errors) {
  constexpr double kMaxHeadroom = 0.95;
  config.notes.headroom = parse_real(value).value.value_or(-1);
  if (config.notes.headroom >= 0 && config.notes.headroom <= kMaxHeadroom) return;
  errors.add(value, "/headroom",
             compact_json_text(value) + " is not a share from 0% to 95%, such as 20%");
}

void read_rank_by_setting(JsonValue value, ConfigFile& config, const ConfigErrors& errors) {
  for (const std::string_view direction : {"highest ", "lowest "}) {
    if (!value.text.starts_with(direction)) continue;
    config.higher_is_better = direction == "highest ";
    value.text.erase(0, direction.size());
  }
  config.rank_by =
      read_shown_metric(value, "/rank_by", config.file, *config.registries, errors.list);
  if (config.rank_by == kFailedShare) config.rank_by = kErrorRate;
}

void read_replications_setting(const JsonValue& value, ConfigFile& config,
                               const ConfigErrors& errors) {
  const double n = value.is_number() ? value.number() : 0;
  if (!(n >= 1 && n <= 10'000) || n != std::floor(n)) {
    return errors.add(value, "/replications",
                      compact_json_text(value) + " is not a whole number from 1 to 10000");
  }
  config.replications = static_cast<std::uint32_t>(n);
  config.replications_given = config.notes.has_stated_seeds = true;
}

}  // namespace

std::string read_string_setting(const JsonValue& value, std::string_view at,
                                const ConfigErrors& errors) {
  if (!value.is_string()) errors.add(value, std::string{at}, "must be text");
  return value.text;
}

void read_plain_top_settings(const TopSettings& top, ConfigFile& config,
                             const ConfigErrors& errors) {
  if (top.source != nullptr) config.source = read_string_setting(*top.source, "/source", errors);
  if (top.objective != nullptr) read_slo_setting(*top.objective, config, errors);
  if (top.headroom != nullptr) read_headroom_setting(*top.headroom, config, errors);
  if (top.matters != nullptr) read_tie_threshold_setting(*top.matters, config, errors);
  if (top.replications != nullptr) read_replications_setting(*top.replications, config, errors);
}

void read_metric_top_settings(const TopSettings& top, ConfigFile& config,
                              const ConfigErrors& errors) {
  if (top.expect != nullptr)
    config.expectations =
        read_expectations(*top.expect, config.file, *config.registries, errors.list);
  if (top.show != nullptr)
    config.show = read_metrics(*top.show, "/show", config.file, *config.registries, errors.list);
  if (top.rank_by != nullptr) read_rank_by_setting(*top.rank_by, config, errors);
}

}  // namespace shardsim
