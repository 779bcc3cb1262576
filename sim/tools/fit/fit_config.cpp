#include "sim/tools/fit/fit_config.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <filesystem>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/records/names.h"
#include "sim/scenario/plausibility.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

namespace {

/// The number rounded to so many digits.
double rounded(double number, int digits) {
  if (number == 0) return 0;
  const double unit = std::pow(10, std::floor(std::log10(std::abs(number))) - digits + 1);
  // A division by a whole number gives 0.3 where a product gives 0.30000000000000004.
  return unit < 1 ? std::round(number / unit) / std::round(1 / unit)
                  : std::round(number / unit) * unit;
}
std::string text_of_rounded(Rate rate) { return text_of(Rate{rounded(rate.per_second, 3)}); }
std::string text_of_rounded(Duration d) {
  return text_of(Duration{
      static_cast<std::int64_t>(std::max(1.0, rounded(static_cast<double>(d.count()), 3)))});
}

std::string as_json(const std::string& text) { return compact(JsonValue::of_string(text)); }

/// Puts the items behind each other, in lines of at most 100 characters.
std::string in_lines(const std::vector<std::string>& items, std::size_t indent) {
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

/// People share configs, and keys are often people, so these get numbers unless `names`.
std::string keys_text(const FileFacts& facts, bool names) {
  // A steep law has so many keys that hardly one of them is ever asked for.
  const double count = std::round(std::min(facts.keys_in_all, 10 * facts.keys));
  std::string text = fmt::format("\"keys\": {{ \"count\": {:.0f}, ", count);
  if (facts.hottest.empty()) {
    return text +
           fmt::format("\"distribution\": {{ \"zipf\": {} }} }}", rounded(facts.exponent, 4));
  }
  std::vector<std::string> keys;
  for (const FileFacts::HotKey& key : facts.hottest) {
    const std::string name = names ? key.name : fmt::format("{}", keys.size() + 1);
    keys.push_back(
        fmt::format("{{ \"name\": {}, \"share\": {} }}", as_json(name), rounded(key.share, 5)));
  }
  return text + fmt::format(
                    "\"distribution\": {{ \"measured\": {{\n      \"exponent\": {},\n      "
                    "\"hottest\": [{}\n      ] }} }} }}",
                    rounded(facts.tail_exponent, 4), in_lines(keys, 8));
}

/// How often each operation comes in the file, as the inside of a JSON object; empty if the file
/// does not have the system's own operations.
std::string own_mix(const FileFacts& facts, const SystemKind& system) {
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
    mix += fmt::format("{}{}: {}", mix.empty() ? "" : ", ", as_json(name), rows);
  }
  return known > 0.95 * all ? mix : "";
}

/// The same with the shares that the system usually has.
std::string usual_mix(const SystemKind& system) {
  std::string mix;
  for (const Operation& o : system.operations) {
    if (o.share <= 0) continue;
    mix += fmt::format("{}{}: {}", mix.empty() ? "" : ", ", as_json(std::string{o.name}), o.share);
  }
  return mix;
}

std::string mix_text(const FileFacts& facts, const SystemKind& system) {
  const std::string own = own_mix(facts, system);
  const std::string mix = own.empty() ? usual_mix(system) : own;
  return mix.empty() ? "" : fmt::format(",\n    \"mix\": {{ {} }}", mix);
}

/// Whether a replay takes from the file what its rows do, and so needs no mix.
bool replays_operations(const FileFacts& facts, const SystemKind& system) {
  return facts.kind == FileKind::cache_trace ||
         (!facts.operation.empty() && !own_mix(facts, system).empty());
}

/// How many times faster the file's time passes if all of it is put into so long a run.
double speed_of(const FileFacts& facts, Duration whole) {
  return static_cast<double>(facts.times->last_ns - facts.times->first_ns) /
         static_cast<double>(whole.count());
}

std::string arrivals_text(const FileFacts& facts, const FitChoices& choices, double rate) {
  const FileFacts::Times* times = facts.times ? &*facts.times : nullptr;
  // How much faster than in the file requests come.
  double faster = times != nullptr ? rate / times->busiest.rate() : 1;
  std::string text = as_json(text_of_rounded(Rate{rate}));
  if (times != nullptr && choices.whole) {
    const double speed = speed_of(facts, *choices.whole);
    std::vector<std::string> steps;
    std::string last;
    for (const RateStep& step : times->steps) {
      constexpr double kMicrosecond = 1000;
      const double at =
          std::round(static_cast<double>(step.at.count()) / speed / kMicrosecond) * kMicrosecond;
      const std::string now = as_json(text_of_rounded(Rate{step.rate.per_second * faster}));
      if (now != last) {
        steps.push_back(fmt::format(
            "[{}, {}]", as_json(text_of(Duration{static_cast<std::int64_t>(at)})), now));
      }
      last = now;
    }
    // A rate that does not change needs no steps.
    text = steps.size() == 1 ? last : fmt::format("[{} ]", in_lines(steps, 6));
    faster = speed;
  }
  if (times == nullptr || !times->bursts) return fmt::format("{{ \"rate\": {} }}", text);
  const auto length = [&](Duration d) {
    return as_json(text_of_rounded(
        Duration{static_cast<std::int64_t>(static_cast<double>(d.count()) / faster)}));
  };
  return fmt::format(
      "{{ \"process\": \"on_off\", \"on\": {{ \"exponential\": {} }}, \"off\": {{ \"exponential\": "
      "{} }},\n      \"off_ratio\": {}, \"rate\": {} }}",
      length(times->bursts->on), length(times->bursts->off), rounded(times->bursts->off_ratio, 3),
      text);
}

/// The path of the user's file from the config's folder.
std::string path_from_config(const FitChoices& choices) {
  namespace fs = std::filesystem;
  const fs::path folder = fs::absolute(fs::path{choices.config}).parent_path();
  const fs::path file = fs::absolute(fs::path{choices.file}).lexically_normal();
  const fs::path relative = file.lexically_relative(folder.lexically_normal());
  return relative.empty() ? file.string() : relative.string();
}

std::string trace_text(const FileFacts& facts, const SystemKind& system, const FitChoices& choices,
                       double rate) {
  std::string columns;
  bool some_bad = facts.bad_rows > 0;
  if (facts.kind != FileKind::cache_trace) {
    columns = fmt::format(
        ",\n      \"columns\": {{ \"time\": {}, \"key\": {}{}", as_json(facts.time),
        as_json(facts.key),
        facts.size.empty() ? "" : fmt::format(", \"value_size\": {}", as_json(facts.size)));
    if (replays_operations(facts, system)) {
      columns += fmt::format(", \"operation\": {}", as_json(facts.operation));
      some_bad = true;  // the system may not know a few of the words
    }
    if (!facts.order_id.empty()) {
      columns += fmt::format(", \"order_id\": {}", as_json(facts.order_id));
    }
    columns += " }";
  }
  const std::string pace =
      choices.whole ? fmt::format("\"speed\": {}", rounded(speed_of(facts, *choices.whole), 12))
                    : fmt::format("\"from\": \"busiest\", \"peak_rate\": {}",
                                  as_json(text_of_rounded(Rate{rate})));
  return fmt::format("\"trace\": {{ \"file\": {}{}{}{},\n      {} }}",
                     as_json(path_from_config(choices)),
                     facts.kind == FileKind::web_log ? ", \"format\": \"common_log\"" : "", columns,
                     some_bad ? ", \"bad_rows\": \"skip\"" : "", pace);
}

/// What a list without times says: who follows whom, or which videos there are.
std::string own_list(const FileFacts& facts, const SystemKind& system, const FitChoices& choices) {
  const char* setting = facts.kind == FileKind::followers ? "graph"
                        : facts.kind == FileKind::videos  ? "catalogue"
                                                          : nullptr;
  if (setting == nullptr) return "";
  return fmt::format("  \"{}\": {{ \"{}\": {{ \"file\": {} }} }},\n", system.name, setting,
                     as_json(path_from_config(choices)));
}

std::string text_at(const FileFacts& facts, const SystemKind& system, const FitChoices& choices,
                    double rate) {
  const std::string name = std::filesystem::path{choices.config}.stem().string();
  const double seconds_of_run =
      choices.whole ? seconds(*choices.whole) : std::clamp(std::round(70'000 / rate), 2.0, 60.0);
  const Duration run{static_cast<std::int64_t>(seconds_of_run * 1e9)};
  std::string workload;
  const bool list = !own_list(facts, system, choices).empty();
  if (choices.replay) {
    workload = trace_text(facts, system, choices, rate);
  } else {
    workload = "\"arrivals\": " + arrivals_text(facts, choices, rate);
    if (!list) workload += ",\n    " + keys_text(facts, choices.names);
  }
  if (!choices.replay || !replays_operations(facts, system)) workload += mix_text(facts, system);
  if (facts.sizes && !choices.replay) {
    workload += ",\n    \"value_size\": " + compact(json_of(facts.sizes->measured));
  }
  std::string sweep;
  if (!system.tables.compare.empty()) {
    sweep = fmt::format(",\n  \"sweep\": {{ \"grid\": {} }}", system.tables.compare);
  }
  return fmt::format(
      "{{\n  \"name\": {},\n  \"system\": \"{}\",\n  \"duration\": \"{}\", \"warmup\": \"{}\",\n"
      "  \"cluster\": {{ \"nodes\": {} }},\n{}  \"workload\": {{\n    {}\n  }}{}\n}}\n",
      as_json(name), system.name, text_of(run), text_of(choices.whole ? Duration{0} : run / 10),
      choices.nodes, own_list(facts, system, choices), workload, sweep);
}

}  // namespace

std::string assumed_mix(const FileFacts& facts, const SystemKind& system) {
  if (!own_mix(facts, system).empty()) return "";
  double all = 0;
  for (const Operation& o : system.operations) all += o.share;
  std::vector<std::string> shares;
  for (const Operation& o : system.operations) {
    if (o.share > 0)
      shares.push_back(fmt::format("{} {}", o.name, readable_percent(o.share / all)));
  }
  if (shares.size() < 2) return "";
  return fmt::format(
      "The file does not say how often each operation comes. The config has the usual shares: {}. "
      "Put yours into its \"mix\", since they decide which key is best.",
      fmt::join(shares, ", "));
}

const SystemKind* system_meant(const FileFacts& facts, const std::string& file,
                               const Registries& registries) {
  std::string names = std::filesystem::path{file}.stem().string();
  for (const std::string& column : facts.columns) names += " " + column;
  // The names of lists and logs come from their format, not from the user.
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
  const std::vector<std::string> words = words_in(names);
  const SystemKind* best = nullptr;
  int most = 1;
  for (const SystemKind* system : registries.systems) {
    int score = 0;
    const std::vector<std::string> keys = words_in(system->tables.keys);
    for (const std::string& word : words_in(system->tables.about)) {
      if (std::ranges::find(words, word) != words.end()) score += 2;
    }
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (std::ranges::find(words, keys[i]) == words.end()) continue;
      score += i == 0 ? 2 : 1;
      break;
    }
    if (score == most) best = nullptr;
    if (score > most) best = system;
    most = std::max(most, score);
  }
  return best;
}

FittedConfig fitted_config(const FileFacts& facts, const SystemKind& system,
                           const FitChoices& choices, const Registries& registries) {
  constexpr double kGuess = 1000;  // a second, only to find out how busy that keeps the nodes
  constexpr double kIdle = 0.05;   // busy nodes, below which there is nothing to compare
  constexpr double kUseful = 0.3;
  if (choices.rate) return {text_at(facts, system, choices, choices.rate->per_second), ""};
  FitChoices drawn = choices;
  drawn.replay = false;
  drawn.whole.reset();
  const std::string text = text_at(facts, system, drawn, kGuess);
  const ConfigFile config = config_from_text(text, choices.config, {}, registries);
  const double busy_each = estimate(*config.first).mean_utilisation / kGuess;  // for 1/s
  const double useful = rounded(kUseful / busy_each, 2);
  const std::string change = fmt::format(
      "So that designs differ, the config has {} a second, which keep them busy for {}: --rate "
      "sets "
      "another rate.",
      readable_count(useful), readable_percent(kUseful));
  const std::string cluster = fmt::format("{} nodes", choices.nodes);
  if (!facts.times) {
    return {
        text_at(facts, system, choices, useful),
        fmt::format("The file has no times, so nobody knows how busy {} are. {}", cluster, change)};
  }
  double own = facts.times->busiest.rate();
  if (choices.whole) own *= speed_of(facts, *choices.whole);
  const double busy = busy_each * own;
  const std::string at_most =
      fmt::format("{}, at its busiest time the file has {} a second, which",
                  choices.whole ? "At that speed" : "As it is", readable_count(own));
  // The speed decides how many rows are replayed in a second.
  const bool fixed = choices.replay && choices.whole;
  if (busy >= 1) {
    const std::string too_many = fmt::format("{} {} can't serve", at_most, cluster);
    if (choices.whole && !fixed) {
      return {text_at(facts, system, choices, useful), fmt::format("{}. {}", too_many, change)};
    }
    return {text_at(facts, system, choices, own),
            fmt::format("{}. `capacity --rate` says how many nodes it takes.", too_many)};
  }
  if (busy >= kIdle || fixed) return {text_at(facts, system, choices, own), ""};
  return {text_at(facts, system, choices, useful),
          fmt::format("{} keep {} busy for {} of the time: any key will do for that. {}", at_most,
                      cluster, readable_percent(busy), change)};
}

}  // namespace shardsim
