#include "sim/tools/fit/fit_workload.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <filesystem>
#include <map>
#include <utility>

#include "sim/config/nearest.h"
#include "sim/config/quantities.h"
#include "sim/records/whole_file.h"
#include "sim/engine/error.h"
#include "sim/records/names.h"
#include "sim/records/operation_names.h"
#include "sim/records/table_assumptions.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/fit/config_text.h"
#include "sim/tools/fit/fit_product.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/run_document.h"

namespace shardsim {

namespace {

std::string quoted_rate(double per_second) {
  return json_quoted(text_of(Rate{round_significant(per_second, 3)}));
}

std::string quoted_duration(double ns) {
  return json_quoted(text_of(Duration{static_cast<std::int64_t>(ns)}));
}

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
std::string equivalent_operation(std::string logged_operation, const SystemKind& system) {
  const auto has = [&](std::string_view operation) {
    return std::ranges::count(system.operations, operation, &Operation::name) > 0;
  };
  const std::string equivalent{has("get") && has("put") ? map_to_get_or_put(logged_operation) : ""};
  std::ranges::transform(logged_operation, logged_operation.begin(),
                         [](unsigned char c) { return std::tolower(c); });
  return has(logged_operation) ? logged_operation : equivalent;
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
  return 20 * counts[""] < all ? join_with_commas(members) : "";
}

std::string format_operation_mix_setting(const FileProfile& facts, const SystemKind& system) {
  const std::string own = facts.queries.empty() ? format_measured_operation_mix(facts, system)
                                                : format_query_mix(facts);
  if (!own.empty()) return ",\n    \"mix\": { " + own + " }";
  std::vector<std::string> shares;
  for (const Operation& o : system.operations) {
    if (o.share > 0)
      shares.push_back(fmt::format("{}: {}", json_quoted(std::string{o.name}), o.share));
  }
  if (shares.empty()) return "";
  return fmt::format(",\n    \"mix\": {{ {} }}  // assumed", fmt::join(shares, ", "));
}

bool can_replay_operations(const FileProfile& facts, const SystemKind& system) {
  return facts.kind == FileKind::cache_trace ||
         (!facts.operation.empty() &&
          (!facts.queries.empty() || !format_measured_operation_mix(facts, system).empty()));
}

/// The speedup that compresses the file's time span to `whole`.
double replay_speedup(const FileProfile& facts, Duration whole) {
  return static_cast<double>(facts.times->last_ns - facts.times->first_ns) /
         static_cast<double>(whole.count());
}

std::string format_arrivals_setting(const FileProfile& facts, const FitChoices& choices,
                                    double rate) {
  const FileProfile::Times* times = facts.times ? &*facts.times : nullptr;
  // The speedup of arrivals relative to the file.
  double faster = times != nullptr ? rate / times->busiest.rate() : 1;
  std::string text = quoted_rate(rate);
  if (times != nullptr && choices.whole) {
    const double speed = replay_speedup(facts, *choices.whole);
    std::vector<std::string> steps;
    std::string last;
    for (const RateStep& step : times->steps) {
      constexpr double kMicrosecond = 1000;
      const double at =
          std::round(static_cast<double>(step.at.count()) / speed / kMicrosecond) * kMicrosecond;
      const std::string now = quoted_rate(step.rate.per_second * faster);
      if (now != std::exchange(last, now))
        steps.push_back(fmt::format("[{}, {}]", quoted_duration(at), now));
    }
    // A constant rate needs no steps.
    text = steps.size() == 1 ? last : fmt::format("[{} ]", comma_separated_lines(steps, 6));
    faster = speed;
  }
  if (times == nullptr || !times->bursts) return fmt::format("{{ \"rate\": {} }}", text);
  const auto length = [&](Duration d) {
    const double ns = round_significant(std::trunc(static_cast<double>(d.count()) / faster), 3);
    return quoted_duration(std::max(1.0, ns));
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
  const bool has_columns = facts.kind != FileKind::cache_trace;
  const bool has_operations = has_columns && can_replay_operations(facts, system);
  if (has_columns) {
    const bool table = !facts.shard_keys.empty();
    columns =
        fmt::format(",\n      \"columns\": {{ \"time\": {}, \"key\": {}", json_quoted(facts.time),
                    json_quoted(table ? facts.shard_keys[0][0] : facts.key));
    const auto add = [&](const char* role, const std::string& column) {
      if (!column.empty()) columns += fmt::format(", \"{}\": {}", role, json_quoted(column));
    };
    if (!table) add("value_size", facts.size);
    if (has_operations) add("operation", facts.operation);
    add("time_of_day", facts.time_of_day);
    add("order_id", facts.order_id);
    columns += " }";
  }
  const bool some_bad = facts.bad_rows > 0 || has_operations;  // a few operations may be unknown
  const std::string pace =
      choices.whole ? fmt::format("\"speed\": {}",
                                  round_significant(replay_speedup(facts, *choices.whole), 12))
                    : fmt::format("\"from\": \"busiest\", \"peak_rate\": {}", quoted_rate(rate));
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
  if (facts.kind != FileKind::followers && facts.kind != FileKind::videos) return "";
  const char* setting = facts.kind == FileKind::followers ? "graph" : "catalogue";
  return fmt::format("  \"{}\": {{ \"{}\": {{ \"file\": {} }} }},\n", system.name, setting,
                     json_quoted(data_path_relative_to_config(choices)));
}

FittedCluster cluster_for(const SystemKind& system, const FitChoices& choices) {
  return {fitted_product(choices.product, system), choices.nodes};
}

std::string fitted_config_text(const FileProfile& facts, const SystemKind& system,
                               const FitChoices& choices, double rate) {
  const std::string name = std::filesystem::path{choices.config}.stem().string();
  const double seconds_of_run =
      choices.whole ? seconds(*choices.whole) : std::clamp(std::round(70'000 / rate), 2.0, 60.0);
  const Duration run{static_cast<std::int64_t>(seconds_of_run * 1e9)};
  const std::string dataset = format_dataset_setting(facts, system, choices);
  std::string workload = choices.replay
                             ? format_trace_setting(facts, system, choices, rate)
                             : "\"arrivals\": " + format_arrivals_setting(facts, choices, rate);
  if (!choices.replay && dataset.empty())
    workload += ",\n    " + format_key_settings(facts, choices.names);
  if (facts.sizes && !choices.replay && system.name != kTableSystem) {
    workload += ",\n    \"value_size\": " + compact_json_text(json_of(facts.sizes->measured));
  }
  if (!choices.replay || !can_replay_operations(facts, system))
    workload += format_operation_mix_setting(facts, system);
  const FittedCluster cluster = cluster_for(system, choices);
  std::string sweep;
  if (system.name == kTableSystem) {
    sweep = format_shard_key_sweep(facts, cluster);
  } else if (!system.tables.compare.empty()) {
    sweep = fmt::format(",\n  \"sweep\": {{ \"grid\": {} }}", system.tables.compare);
  }
  return fmt::format(
      "{{\n  \"name\": {},\n  \"system\": \"{}\",\n  \"duration\": \"{}\", \"warmup\": \"{}\",\n"
      "{}{}  \"workload\": {{\n    {}\n  }}{}\n}}\n",
      json_quoted(name), system.name, text_of(run), text_of(choices.whole ? Duration{0} : run / 10),
      cluster.settings_text(), dataset, workload, sweep);
}

/// The utilization by which a config's rate is chosen.
struct LoadMeasure {
  double (Pilot::*utilization)() const;
  double target;
  const char* label;
};

/// A product's backups serve no reads, so the mean over its nodes hides a saturated primary.
const LoadMeasure& load_measure_for(const DatabaseProduct& product) {
  static constexpr LoadMeasure kMean{&Pilot::mean_utilization, 0.3, "CPU utilization"};
  static constexpr LoadMeasure kMax{&Pilot::max_utilization, 0.6, "max utilization"};
  return product.is_generic() ? kMean : kMax;
}

/// The utilization at 1 op/s. A table's keys differ widely in cost, so its costliest key counts.
double probe_utilization_per_op(const FileProfile& facts, const SystemKind& system,
                                FitChoices choices, const Registries& registries) {
  constexpr double kProbeRate = 1000;  // ops/s
  // More replica sets are too many nodes for a pilot run. Fewer shards overestimate the load.
  constexpr std::uint32_t kMaxProbeShards = 1000;
  const FittedCluster cluster = cluster_for(system, choices);
  if (cluster.nodes_per_shard() > 1) choices.nodes = std::min(choices.nodes, kMaxProbeShards);
  choices.replay = false;
  choices.whole.reset();
  const std::string text = fitted_config_text(facts, system, choices, kProbeRate);
  const ConfigFile config = config_from_text(text, choices.config, {}, registries);
  const auto utilization = load_measure_for(cluster.product()).utilization;
  double highest = 0;
  for (std::size_t i = 0; i < (system.name == kTableSystem ? config.points.size() : 1); ++i) {
    const Pilot pilot = estimate_run_cost(*config.known_scenario(i)).pilot;
    highest = std::max(highest, (pilot.*utilization)());
  }
  return highest / kProbeRate;
}

/// Empty unless the user or the default chose a product.
std::string describe_fitted_product(const DatabaseProduct& product, const FitChoices& choices) {
  if (choices.product != nullptr) return std::string{product.name};
  if (product.is_generic()) return "";
  std::vector<std::string_view> others;
  for (const DatabaseProduct& other : database_products()) {
    if (&other != &product) others.push_back(other.name);
  }
  return fmt::format("{} (default); --product chooses one of {}", product.name,
                     fmt::join(others, ", "));
}

/// Warns, also with --quiet, if the file is a poor basis for choosing a table's shard key.
void warn_of_weak_table_evidence(Document& doc, const FileProfile& facts, std::uint32_t nodes) {
  const auto warn = [&](const std::string& text) {
    doc.blank_line().warning(text, Verbosity::quiet);
  };
  if (facts.time.empty() && facts.operation.empty() && facts.weight.empty()) {
    warn(
        "no column has times, operations or request counts, so each row is read as a row of your "
        "table. If it is a request, --time, --operation and --weight name those columns.");
  }
  const auto has_enough_values = [&](const std::vector<std::string>& key) {
    const auto column = std::ranges::find(facts.profiles, key[0], &FileProfile::Column::name);
    return key.size() > 1 ||
           distinct_values_in_table(*column, facts) >= kMinKeyValuesPerNode * nodes;
  };
  if (std::ranges::none_of(facts.shard_keys, has_enough_values)) {
    warn(fmt::format(
        "no candidate key has {} values per node, so hashing balances the nodes poorly. "
        "Add a column with more values, such as a user or row id.",
        kMinKeyValuesPerNode));
  }
}

}  // namespace

std::string describe_assumed_operation_mix(const FileProfile& facts, const SystemKind& system) {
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
    return join_with_commas(mapped);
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

FittedConfig fitted_config(const FileProfile& facts, const SystemKind& system,
                           const FitChoices& choices, const Registries& registries) {
  constexpr double kIdle = 0.05;  // below this utilization, designs hardly differ
  const auto at_rate = [&](double rate, std::string note) {
    return FittedConfig{fitted_config_text(facts, system, choices, rate), std::move(note)};
  };
  if (choices.rate) return at_rate(choices.rate->per_second, "");
  const FittedCluster cluster = cluster_for(system, choices);
  const LoadMeasure& load = load_measure_for(cluster.product());
  const double utilization_per_op = probe_utilization_per_op(facts, system, choices, registries);
  const double target_rate = round_significant(load.target / utilization_per_op, 2);
  const std::string change =
      fmt::format("The config uses {} ({} {}) so that designs differ; --rate sets another",
                  format_rate(target_rate), format_percent(load.target), load.label);
  if (!facts.times) return at_rate(target_rate, "the file has no timestamps. " + change);
  double own = facts.times->busiest.rate();
  if (choices.whole) own *= replay_speedup(facts, *choices.whole);
  const double utilization = utilization_per_op * own;
  const std::string peak =
      fmt::format("the file peaks at {}{}", format_rate(own), choices.whole ? " when sped up" : "");
  // The replay speed then determines the rate.
  const bool fixed = choices.replay && choices.whole;
  if (utilization >= 1) {
    const std::string overload = fmt::format(
        "{}, which saturates {}{}. ", peak,
        cluster.product().is_generic() ? "" : "the most loaded of ", cluster.size_text());
    return choices.whole && !fixed
               ? at_rate(target_rate, overload + change)
               : at_rate(own, overload + "`capacity --rate` finds the number of nodes needed");
  }
  if (utilization >= kIdle || fixed) return at_rate(own, "");
  return at_rate(target_rate,
                 fmt::format("{}, or {} {} on {}; any shard key will do for that. {}", peak,
                             format_percent(utilization), load.label, cluster.size_text(), change));
}

const SystemKind* system_by_name(const std::string& name, const Registries& registries) {
  if (name.empty()) return nullptr;
  std::vector<std::string_view> names;
  for (const SystemKind* system : registries.systems) {
    if (system->name == name) return system;
    names.push_back(system->name);
  }
  throw UsageError(fmt::format("--system: there is no \"{}\"; one of {}{}", name,
                               fmt::join(names, ", "), did_you_mean(name, names)));
}

std::vector<std::string> candidate_key_column_names(const SystemKind* chosen,
                                                    const Registries& registries) {
  std::vector<std::vector<std::string>> all;
  std::vector<std::string> best_first;
  for (const SystemKind* system : registries.systems) {
    all.push_back(split_into_words(system->tables.keys));
    if (system == chosen) best_first = all.back();
  }
  for (std::size_t i = 0; i < 20; ++i) {
    for (const std::vector<std::string>& words : all) {
      if (i < words.size()) best_first.push_back(words[i]);
    }
  }
  return best_first;
}

Document write_fitted_config(const FileProfile& facts, const SystemKind* system,
                             const FitChoices& choices, const Registries& registries) {
  const auto found = std::ranges::find(registries.systems, facts.system, &SystemKind::name);
  if (system == nullptr && found == registries.systems.end()) {
    std::string message =
        ": the column names don't identify a system, so no config was written; choose one of";
    for (const SystemKind* s : registries.systems)
      message += fmt::format("\n  --system {:<12} {}", s->name, s->summary);
    throw UsageError(choices.file + message);
  }
  if (system == nullptr) system = *found;
  const bool config_reads_file =
      choices.replay || facts.kind == FileKind::followers || facts.kind == FileKind::videos;
  if (choices.file == "-" && config_reads_file) {
    throw UsageError(
        "-: the config must read the data again, so save standard input to a file first");
  }
  if (!facts.times && (choices.replay || choices.whole)) {
    throw UsageError(fmt::format("{}: {} needs timestamps, and the file has none", choices.file,
                                 choices.replay ? "--replay" : "--whole"));
  }
  if (choices.replay && !facts.weight.empty()) {
    throw UsageError(
        fmt::format("{}: --replay needs one row per request, but the column \"{}\" has counts; "
                    "--weight none ignores it",
                    choices.file, facts.weight));
  }
  const FittedConfig fitted = fitted_config(facts, *system, choices, registries);
  // The generated config is validated first, so that an invalid one is never written.
  const ConfigFile config = config_from_text(fitted.text, choices.config, {}, registries);
  write_atomically(choices.config, fitted.text);
  const std::string path = quote_for_shell(choices.config);
  Document doc = scenario_setup_summary(config, {});
  if (!facts.system_reason.empty()) {
    doc.value("System", fmt::format("{}: {}; {}", system->name, facts.system_reason,
                                    system->name == kTableSystem
                                        ? "--system chooses one"
                                        : "--system table compares the file's own columns"));
  }
  const FittedCluster cluster = cluster_for(*system, choices);
  const DatabaseProduct& product = cluster.product();
  doc.value("Product", describe_fitted_product(product, choices))
      .value("Omitted", cluster.describe_omitted_keys(facts));
  doc.value("Rate", fitted.note).value("Mix", describe_assumed_operation_mix(facts, *system));
  if (system->name == kTableSystem) {
    for (const std::string& assumption : describe_table_schema_assumptions(facts))
      doc.value("Assumed", assumption);
    warn_of_weak_table_evidence(doc, facts, choices.nodes);
  } else if (system->name == "orders") {
    doc.value("Assumed",
              "a lookup by order id does not know its customer, so sharding by customer makes it a "
              "scatter-gather. If ids reveal the customer, set orders.order_ids to with_shard");
  } else if (system->name == "kv_store" && !facts.hottest.empty() &&
             facts.hottest[0].share * choices.nodes > 1) {
    doc.blank_line().warning(fmt::format(
        "one key has {} of the requests, more than a node's share, so no placement balances the "
        "load. `advise` tries caching and salting; --system table compares splitting and pinning.",
        format_percent(facts.hottest[0].share)));
  }
  return doc.blank_line()
      .summary(fmt::format("Wrote {}: system {}, {}{}", choices.config, system->name,
                           cluster.size_text(),
                           product.is_generic() ? "" : fmt::format(", product {}", product.name)))
      .verbatim("  shardsim run " + path + "       # compares designs")
      .verbatim("  shardsim capacity " + path + "  # finds the max throughput");
}

}  // namespace shardsim
