#include "sim/tools/fit/fit_config.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <filesystem>
#include <map>

#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/records/names.h"
#include "sim/records/operation_names.h"
#include "sim/scenario/plausibility.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/fit/config_text.h"
#include "sim/tools/fit/table_config.h"
#include "sim/tools/output/metric_text.h"

namespace shardsim {

namespace {

/// Keys often identify people, and configs get shared, so keys are numbered unless
/// `include_key_names` is set.
std::string format_key_settings(const FileProfile& facts, bool include_key_names) {
  // A steep Zipf law extrapolates to a huge number of keys that are almost never requested.
  const double count = std::round(std::min(facts.keys_in_all, 10 * facts.keys));
  std::string text = fmt::format("\"keys\": {{ \"count\": {:.0f}, ", count);
  if (facts.hottest.empty()) {
    return text + fmt::format("\"distribution\": {{ \"zipf\": {} }} }}",
                              round_significant(facts.exponent, 4));
  }
  std::vector<std::string> keys;
  for (const FileProfile::HotKey& key : facts.hottest) {
    const std::string name = include_key_names ? key.name : fmt::format("{}", keys.size() + 1);
    keys.push_back(fmt::format("{{ \"name\": {}, \"share\": {} }}", json_quoted(name),
                               round_significant(key.share, 5)));
  }
  return text + fmt::format(
                    "\"distribution\": {{ \"measured\": {{\n      \"exponent\": {},\n      "
                    "\"hottest\": [{}\n      ] }} }} }}",
                    round_significant(facts.tail_exponent, 4), comma_separated_lines(keys, 8));
}

/// The system's operation for one of the file: that of the same name, or else get or put for a
/// system that has both. Empty if there is none.
std::string equivalent_operation(std::string name, const SystemKind& system) {
  const auto has = [&](std::string_view operation) {
    return std::ranges::count(system.operations, operation, &Operation::name) > 0;
  };
  const std::string equivalent{has("get") && has("put") ? key_value_operation(name) : ""};
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return std::tolower(c); });
  return has(name) ? name : equivalent;
}

/// The file's operation counts as JSON members; empty unless the system has an equivalent for over
/// 95% of the rows.
std::string format_measured_operation_mix(const FileProfile& facts, const SystemKind& system) {
  std::map<std::string, std::uint64_t> counts;
  std::uint64_t all = 0;
  for (const auto& [name, rows] : facts.operations) {
    counts[equivalent_operation(name, system)] += rows;
    all += rows;
  }
  std::vector<std::string> members;
  for (const auto& [name, rows] : counts) {
    if (!name.empty()) members.push_back(fmt::format("{}: {}", json_quoted(name), rows));
  }
  return 20 * counts[""] < all ? fmt::format("{}", fmt::join(members, ", ")) : "";
}

std::string format_default_operation_mix(const SystemKind& system) {
  std::string mix;
  for (const Operation& o : system.operations) {
    if (o.share <= 0) continue;
    mix +=
        fmt::format("{}{}: {}", mix.empty() ? "" : ", ", json_quoted(std::string{o.name}), o.share);
  }
  return mix;
}

std::string format_operation_mix_setting(const FileProfile& facts, const SystemKind& system) {
  const std::string own = facts.queries.empty() ? format_measured_operation_mix(facts, system)
                                                : format_query_mix(facts);
  const std::string mix = own.empty() ? format_default_operation_mix(system) : own;
  return mix.empty()
             ? ""
             : fmt::format(",\n    \"mix\": {{ {} }}{}", mix, own.empty() ? "  // assumed" : "");
}

bool can_replay_operations_from_file(const FileProfile& facts, const SystemKind& system) {
  return facts.kind == FileKind::cache_trace ||
         (!facts.operation.empty() &&
          (!facts.queries.empty() || !format_measured_operation_mix(facts, system).empty()));
}

/// The speedup that compresses the file's time span to `whole`.
double replay_speedup(const FileProfile& facts, Duration whole) {
  return static_cast<double>(facts.times->last_ns - facts.times->first_ns) /
         static_cast<double>(whole.count());
}

std::string arrivals_text(const FileProfile& facts, const FitChoices& choices, double rate) {
  const FileProfile::Times* times = facts.times ? &*facts.times : nullptr;
  // The speedup of arrivals relative to the file.
  double faster = times != nullptr ? rate / times->busiest.rate() : 1;
  std::string text = json_quoted(format_three_digits(Rate{rate}));
  if (times != nullptr && choices.whole) {
    const double speed = replay_speedup(facts, *choices.whole);
    std::vector<std::string> steps;
    std::string last;
    for (const RateStep& step : times->steps) {
      constexpr double kMicrosecond = 1000;
      const double at =
          std::round(static_cast<double>(step.at.count()) / speed / kMicrosecond) * kMicrosecond;
      const std::string now = json_quoted(format_three_digits(Rate{step.rate.per_second * faster}));
      if (now != last) {
        steps.push_back(fmt::format(
            "[{}, {}]", json_quoted(text_of(Duration{static_cast<std::int64_t>(at)})), now));
      }
      last = now;
    }
    // A constant rate needs no steps.
    text = steps.size() == 1 ? last : fmt::format("[{} ]", comma_separated_lines(steps, 6));
    faster = speed;
  }
  if (times == nullptr || !times->bursts) return fmt::format("{{ \"rate\": {} }}", text);
  const auto length = [&](Duration d) {
    return json_quoted(format_three_digits(
        Duration{static_cast<std::int64_t>(static_cast<double>(d.count()) / faster)}));
  };
  return fmt::format(
      "{{ \"process\": \"on_off\", \"on\": {{ \"exponential\": {} }}, \"off\": {{ \"exponential\": "
      "{} }},\n      \"off_ratio\": {}, \"rate\": {} }}",
      length(times->bursts->on), length(times->bursts->off),
      round_significant(times->bursts->off_ratio, 3), text);
}

std::string data_path_relative_to_config(const FitChoices& choices) {
  namespace fs = std::filesystem;
  const fs::path folder = fs::absolute(fs::path{choices.config}).parent_path();
  const fs::path file = fs::absolute(fs::path{choices.file}).lexically_normal();
  const fs::path relative = file.lexically_relative(folder.lexically_normal());
  return relative.empty() ? file.string() : relative.string();
}

std::string format_trace_setting(const FileProfile& facts, const SystemKind& system,
                                 const FitChoices& choices, double rate) {
  std::string columns;
  bool some_bad = facts.bad_rows > 0;
  if (facts.kind != FileKind::cache_trace) {
    columns =
        fmt::format(",\n      \"columns\": {{ \"time\": {}, \"key\": {}{}", json_quoted(facts.time),
                    json_quoted(facts.shard_keys.empty() ? facts.key : facts.shard_keys[0][0]),
                    facts.size.empty() || !facts.shard_keys.empty()
                        ? ""
                        : fmt::format(", \"value_size\": {}", json_quoted(facts.size)));
    if (can_replay_operations_from_file(facts, system)) {
      columns += fmt::format(", \"operation\": {}", json_quoted(facts.operation));
      some_bad = true;  // a few rows may have unknown operations
    }
    if (!facts.time_of_day.empty()) {
      columns += fmt::format(", \"time_of_day\": {}", json_quoted(facts.time_of_day));
    }
    if (!facts.order_id.empty()) {
      columns += fmt::format(", \"order_id\": {}", json_quoted(facts.order_id));
    }
    columns += " }";
  }
  const std::string pace =
      choices.whole ? fmt::format("\"speed\": {}",
                                  round_significant(replay_speedup(facts, *choices.whole), 12))
                    : fmt::format("\"from\": \"busiest\", \"peak_rate\": {}",
                                  json_quoted(format_three_digits(Rate{rate})));
  return fmt::format("\"trace\": {{ \"file\": {}{}{}{},\n      {} }}",
                     json_quoted(data_path_relative_to_config(choices)),
                     facts.kind == FileKind::web_log ? ", \"format\": \"common_log\"" : "", columns,
                     some_bad ? ", \"bad_rows\": \"skip\"" : "", pace);
}

/// The section that describes a table, or loads a follower graph or a video catalog; empty for
/// other files.
std::string format_dataset_setting(const FileProfile& facts, const SystemKind& system,
                                   const FitChoices& choices) {
  if (system.name == kTableSystem) return format_table_section(facts, choices);
  const char* setting = facts.kind == FileKind::followers ? "graph"
                        : facts.kind == FileKind::videos  ? "catalogue"
                                                          : nullptr;
  if (setting == nullptr) return "";
  return fmt::format("  \"{}\": {{ \"{}\": {{ \"file\": {} }} }},\n", system.name, setting,
                     json_quoted(data_path_relative_to_config(choices)));
}

std::string fitted_config_text(const FileProfile& facts, const SystemKind& system,
                               const FitChoices& choices, double rate) {
  const std::string name = std::filesystem::path{choices.config}.stem().string();
  const double seconds_of_run =
      choices.whole ? seconds(*choices.whole) : std::clamp(std::round(70'000 / rate), 2.0, 60.0);
  const Duration run{static_cast<std::int64_t>(seconds_of_run * 1e9)};
  std::string workload;
  const bool list = !format_dataset_setting(facts, system, choices).empty();
  if (choices.replay) {
    workload = format_trace_setting(facts, system, choices, rate);
  } else {
    workload = "\"arrivals\": " + arrivals_text(facts, choices, rate);
    if (!list) workload += ",\n    " + format_key_settings(facts, choices.names);
  }
  if (facts.sizes && !choices.replay && system.name != kTableSystem) {
    workload += ",\n    \"value_size\": " + compact_json_text(json_of(facts.sizes->measured));
  }
  if (!choices.replay || !can_replay_operations_from_file(facts, system))
    workload += format_operation_mix_setting(facts, system);
  std::string sweep;
  if (system.name == kTableSystem) {
    sweep = format_shard_key_sweep(facts, choices.nodes);
  } else if (!system.tables.compare.empty()) {
    sweep = fmt::format(",\n  \"sweep\": {{ \"grid\": {} }}", system.tables.compare);
  }
  return fmt::format(
      "{{\n  \"name\": {},\n  \"system\": \"{}\",\n  \"duration\": \"{}\", \"warmup\": \"{}\",\n"
      "  \"cluster\": {{ \"nodes\": {} }},\n{}  \"workload\": {{\n    {}\n  }}{}\n}}\n",
      json_quoted(name), system.name, text_of(run), text_of(choices.whole ? Duration{0} : run / 10),
      choices.nodes, format_dataset_setting(facts, system, choices), workload, sweep);
}

}  // namespace

std::string describe_assumed_mix(const FileProfile& facts, const SystemKind& system) {
  if (system.name == kTableSystem) return "";
  std::vector<std::string> mapped;
  std::vector<std::string> unknown;
  for (const auto& [name, rows] : facts.operations) {
    const std::string equivalent = equivalent_operation(name, system);
    if (equivalent.empty()) unknown.push_back(name);
    if (!equivalent.empty() && split_into_words(equivalent) != split_into_words(name))
      mapped.push_back(name + " is " + equivalent);
  }
  if (!format_measured_operation_mix(facts, system).empty()) {
    if (!unknown.empty()) mapped.push_back(fmt::format("left out: {}", fmt::join(unknown, ", ")));
    return fmt::format("{}", fmt::join(mapped, ", "));
  }
  double all = 0;
  for (const Operation& o : system.operations) all += o.share;
  std::vector<std::string> shares;
  for (const Operation& o : system.operations) {
    if (o.share > 0) shares.push_back(fmt::format("{} {}", o.name, format_percent(o.share / all)));
  }
  return fmt::format(
      "{}, so the config assumes {}. Set workload.mix, since it decides which shard key is best{}",
      unknown.empty()
          ? "the file has no operations"
          : fmt::format("{} has no operation {}", system.name, fmt::join(unknown, ", ")),
      fmt::join(shares, ", "),
      unknown.empty() ? "" : ", or keep the file's operations with --system table");
}

const SystemKind* detect_system(const FileProfile& facts, const std::string&,
                                const Registries& registries) {
  const auto found = std::ranges::find(registries.systems, facts.system, &SystemKind::name);
  return found == registries.systems.end() ? nullptr : *found;
}

FittedConfig fitted_config(const FileProfile& facts, const SystemKind& system,
                           const FitChoices& choices, const Registries& registries) {
  constexpr double kProbeRate = 1000;  // ops/s; only used to estimate the CPU cost per request
  constexpr double kIdle = 0.05;       // below this CPU utilization, designs hardly differ
  constexpr double kTargetUtilization = 0.3;
  if (choices.rate)
    return {fitted_config_text(facts, system, choices, choices.rate->per_second), ""};
  FitChoices drawn = choices;
  drawn.replay = false;
  drawn.whole.reset();
  const std::string text = fitted_config_text(facts, system, drawn, kProbeRate);
  const ConfigFile config = config_from_text(text, choices.config, {}, registries);
  double utilization_per_op = 0;  // at 1 op/s
  // A table's keys differ widely in cost, and the most expensive one must not overload the nodes.
  for (std::size_t i = 0; i < (system.name == kTableSystem ? config.points.size() : 1); ++i) {
    utilization_per_op =
        std::max(utilization_per_op,
                 estimate_run_cost(*config.known_scenario(i)).mean_utilisation / kProbeRate);
  }
  const double target_rate = round_significant(kTargetUtilization / utilization_per_op, 2);
  const std::string change = fmt::format(
      "The config uses {} ({} CPU utilization) so that designs differ; --rate sets another",
      format_rate(target_rate), format_percent(kTargetUtilization));
  const auto at_rate = [&](double rate, std::string note) {
    return FittedConfig{fitted_config_text(facts, system, choices, rate), std::move(note)};
  };
  if (!facts.times) return at_rate(target_rate, "the file has no timestamps. " + change);
  double own = facts.times->busiest.rate();
  if (choices.whole) own *= replay_speedup(facts, *choices.whole);
  const double utilization = utilization_per_op * own;
  const std::string cluster = format_counted_noun(choices.nodes, "node");
  const std::string peak =
      fmt::format("the file peaks at {}{}", format_rate(own), choices.whole ? " when sped up" : "");
  // The replay speed then determines the rate.
  const bool fixed = choices.replay && choices.whole;
  if (utilization >= 1) {
    const std::string overload = fmt::format("{}, which saturates {}. ", peak, cluster);
    return choices.whole && !fixed
               ? at_rate(target_rate, overload + change)
               : at_rate(own, overload + "`capacity --rate` finds the number of nodes needed");
  }
  if (utilization >= kIdle || fixed) return at_rate(own, "");
  return at_rate(target_rate,
                 fmt::format("{}, or {} CPU utilization on {}; any shard key will do for that. {}",
                             peak, format_percent(utilization), cluster, change));
}

}  // namespace shardsim
