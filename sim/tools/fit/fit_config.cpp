#include "sim/tools/fit/fit_config.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <filesystem>

#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/records/names.h"
#include "sim/scenario/plausibility.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/metric_text.h"

namespace shardsim {

namespace {

double round_significant(double number, int digits) {
  if (number == 0) return 0;
  const double unit = std::pow(10, std::floor(std::log10(std::abs(number))) - digits + 1);
  // Dividing by an integer gives 0.3 where multiplying gives 0.30000000000000004.
  return unit < 1 ? std::round(number / unit) / std::round(1 / unit)
                  : std::round(number / unit) * unit;
}
std::string format_three_digits(Rate rate) {
  return text_of(Rate{round_significant(rate.per_second, 3)});
}
std::string format_three_digits(Duration d) {
  return text_of(Duration{static_cast<std::int64_t>(
      std::max(1.0, round_significant(static_cast<double>(d.count()), 3)))});
}

std::string json_quoted(const std::string& text) {
  return compact_json_text(JsonValue::of_string(text));
}

/// Joins items with commas, in lines of at most 100 characters.
std::string comma_separated_lines(const std::vector<std::string>& items, std::size_t indent) {
  std::string text;
  std::size_t column = 1000;
  for (const std::string& item : items) {
    if (!text.empty()) text += ',';
    if (column + item.size() + 2 > 100) {
      text += '\n' + std::string(indent, ' ');
      column = indent;
    } else {
      text += ' ';
      ++column;
    }
    text += item;
    column += item.size() + 1;
  }
  return text;
}

/// Keys often identify people, and configs get shared, so keys are numbered unless
/// `include_key_names` is set.
std::string format_key_settings(const FileFacts& facts, bool include_key_names) {
  // A steep Zipf law extrapolates to a huge number of keys that are almost never requested.
  const double count = std::round(std::min(facts.keys_in_all, 10 * facts.keys));
  std::string text = fmt::format("\"keys\": {{ \"count\": {:.0f}, ", count);
  if (facts.hottest.empty()) {
    return text + fmt::format("\"distribution\": {{ \"zipf\": {} }} }}",
                              round_significant(facts.exponent, 4));
  }
  std::vector<std::string> keys;
  for (const FileFacts::HotKey& key : facts.hottest) {
    const std::string name = include_key_names ? key.name : fmt::format("{}", keys.size() + 1);
    keys.push_back(fmt::format("{{ \"name\": {}, \"share\": {} }}", json_quoted(name),
                               round_significant(key.share, 5)));
  }
  return text + fmt::format(
                    "\"distribution\": {{ \"measured\": {{\n      \"exponent\": {},\n      "
                    "\"hottest\": [{}\n      ] }} }} }}",
                    round_significant(facts.tail_exponent, 4), comma_separated_lines(keys, 8));
}

/// The file's operation counts as JSON members; empty unless over 95% of the rows name operations
/// of the system.
std::string format_measured_operation_mix(const FileFacts& facts, const SystemKind& system) {
  std::string mix;
  double known = 0;
  double all = 0;
  for (const auto& [word, rows] : facts.operations) {
    std::string name = word;
    std::ranges::transform(name, name.begin(), [](unsigned char c) { return std::tolower(c); });
    all += static_cast<double>(rows);
    if (std::ranges::find(system.operations, name, &Operation::name) == system.operations.end()) {
      continue;
    }
    known += static_cast<double>(rows);
    mix += fmt::format("{}{}: {}", mix.empty() ? "" : ", ", json_quoted(name), rows);
  }
  return known > 0.95 * all ? mix : "";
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

std::string format_operation_mix_setting(const FileFacts& facts, const SystemKind& system) {
  const std::string own = format_measured_operation_mix(facts, system);
  const std::string mix = own.empty() ? format_default_operation_mix(system) : own;
  return mix.empty() ? "" : fmt::format(",\n    \"mix\": {{ {} }}", mix);
}

bool can_replay_operations_from_file(const FileFacts& facts, const SystemKind& system) {
  return facts.kind == FileKind::cache_trace ||
         (!facts.operation.empty() && !format_measured_operation_mix(facts, system).empty());
}

/// The speedup that compresses the file's time span to `whole`.
double replay_speedup(const FileFacts& facts, Duration whole) {
  return static_cast<double>(facts.times->last_ns - facts.times->first_ns) /
         static_cast<double>(whole.count());
}

std::string arrivals_text(const FileFacts& facts, const FitChoices& choices, double rate) {
  const FileFacts::Times* times = facts.times ? &*facts.times : nullptr;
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

std::string format_trace_setting(const FileFacts& facts, const SystemKind& system,
                                 const FitChoices& choices, double rate) {
  std::string columns;
  bool some_bad = facts.bad_rows > 0;
  if (facts.kind != FileKind::cache_trace) {
    columns = fmt::format(
        ",\n      \"columns\": {{ \"time\": {}, \"key\": {}{}", json_quoted(facts.time),
        json_quoted(facts.key),
        facts.size.empty() ? "" : fmt::format(", \"value_size\": {}", json_quoted(facts.size)));
    if (can_replay_operations_from_file(facts, system)) {
      columns += fmt::format(", \"operation\": {}", json_quoted(facts.operation));
      some_bad = true;  // a few rows may have unknown operations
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

/// The setting that loads a follower graph or a video catalog; empty for other files.
std::string format_dataset_setting(const FileFacts& facts, const SystemKind& system,
                                   const FitChoices& choices) {
  const char* setting = facts.kind == FileKind::followers ? "graph"
                        : facts.kind == FileKind::videos  ? "catalogue"
                                                          : nullptr;
  if (setting == nullptr) return "";
  return fmt::format("  \"{}\": {{ \"{}\": {{ \"file\": {} }} }},\n", system.name, setting,
                     json_quoted(data_path_relative_to_config(choices)));
}

std::string fitted_config_text(const FileFacts& facts, const SystemKind& system,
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
  if (!choices.replay || !can_replay_operations_from_file(facts, system))
    workload += format_operation_mix_setting(facts, system);
  if (facts.sizes && !choices.replay) {
    workload += ",\n    \"value_size\": " + compact_json_text(json_of(facts.sizes->measured));
  }
  std::string sweep;
  if (!system.tables.compare.empty()) {
    sweep = fmt::format(",\n  \"sweep\": {{ \"grid\": {} }}", system.tables.compare);
  }
  return fmt::format(
      "{{\n  \"name\": {},\n  \"system\": \"{}\",\n  \"duration\": \"{}\", \"warmup\": \"{}\",\n"
      "  \"cluster\": {{ \"nodes\": {} }},\n{}  \"workload\": {{\n    {}\n  }}{}\n}}\n",
      json_quoted(name), system.name, text_of(run), text_of(choices.whole ? Duration{0} : run / 10),
      choices.nodes, format_dataset_setting(facts, system, choices), workload, sweep);
}

}  // namespace

std::string describe_assumed_mix(const FileFacts& facts, const SystemKind& system) {
  if (!format_measured_operation_mix(facts, system).empty()) return "";
  double all = 0;
  for (const Operation& o : system.operations) all += o.share;
  std::vector<std::string> shares;
  for (const Operation& o : system.operations) {
    if (o.share > 0) shares.push_back(fmt::format("{} {}", o.name, format_percent(o.share / all)));
  }
  if (shares.size() < 2) return "";
  return fmt::format(
      "the file has none, so the config assumes {}. Set workload.mix, since it decides which shard "
      "key is best",
      fmt::join(shares, ", "));
}

const SystemKind* detect_system(const FileFacts& facts, const std::string& file,
                                const Registries& registries) {
  std::string names = std::filesystem::path{file}.stem().string();
  for (const std::string& column : facts.columns) names += " " + column;
  // The column names of lists and logs come from their format, so fixed words stand in.
  switch (facts.kind) {
    case FileKind::table:
      break;
    case FileKind::web_log:
      names = "client page";
      break;
    case FileKind::cache_trace:
    case FileKind::keys:
      names = "key cache";
      break;
    case FileKind::followers:
      names = "author follower";
      break;
    case FileKind::videos:
      names = "video creator";
      break;
  }
  const std::vector<std::string> words = split_into_words(names);
  const SystemKind* best = nullptr;
  int max_score = 1;
  for (const SystemKind* system : registries.systems) {
    int score = 0;
    const std::vector<std::string> keys = split_into_words(system->tables.keys);
    for (const std::string& word : split_into_words(system->tables.about)) {
      if (std::ranges::find(words, word) != words.end()) score += 2;
    }
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (std::ranges::find(words, keys[i]) == words.end()) continue;
      score += i == 0 ? 2 : 1;
      break;
    }
    if (score == max_score) best = nullptr;
    if (score > max_score) best = system;
    max_score = std::max(max_score, score);
  }
  return best;
}

FittedConfig fitted_config(const FileFacts& facts, const SystemKind& system,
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
  const double utilization_per_op =
      estimate_run_cost(*config.first).mean_utilisation / kProbeRate;  // at 1 op/s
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
