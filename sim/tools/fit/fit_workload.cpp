#include "sim/tools/fit/fit_workload.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <map>
#include <utility>

#include "sim/config/config_writer.h"
#include "sim/config/nearest.h"
#include "sim/config/quantities.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/records/names.h"
#include "sim/records/operation_names.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/fit/fit_problem.h"
#include "sim/tools/fit/fit_product.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/shell_quoting.h"
#include "sim/tools/runs/own_files.h"

namespace shardsim {

namespace {

JsonValue rate_setting(double per_second) {
  return json_string(text_of(Rate{round_significant(per_second, 3)}));
}

JsonValue duration_setting(double ns) {
  return json_string(text_of(Duration{static_cast<std::int64_t>(ns)}));
}

/// Keys often identify people, and configs get shared, so keys are numbered unless
/// `include_key_names` is set.
JsonValue fitted_keys(const FileProfile& facts, bool include_key_names) {
  // A steep Zipf law extrapolates to a huge number of keys that are almost never requested.
  const double count = std::round(std::min(facts.keys_in_all, 10 * facts.keys));
  JsonValue hottest = json_list();
  for (const FileProfile::HotKey& key : facts.hottest) {
    const std::string number = std::to_string(hottest.elements.size() + 1);
    hottest.elements.push_back(
        json_object({{"name", json_string(include_key_names ? key.name : number)},
                     {"share", json_number(round_significant(key.share, 5))}}));
  }
  const JsonValue measured = json_object(
      {{"exponent", json_number(round_significant(facts.tail_exponent, 4))}, {"hottest", hottest}});
  const JsonValue zipf = json_number(round_significant(facts.exponent, 4));
  const bool is_zipf = facts.hottest.empty();
  const JsonValue distribution =
      json_object({{is_zipf ? "zipf" : "measured", is_zipf ? zipf : measured}});
  return json_object({{"count", json_number(count)}, {"distribution", distribution}});
}

/// The system's operation for one of the file: that of the same name, or else get or put for a
/// system that has both. Empty if there is none.
std::string equivalent_operation(std::string logged_operation, const SystemKind& system) {
  const auto has = [&](std::string_view operation) {
    return std::ranges::contains(system.operations, operation, &Operation::name);
  };
  const std::string equivalent{has("get") && has("put") ? map_to_get_or_put(logged_operation) : ""};
  logged_operation = lower_case(logged_operation);
  return has(logged_operation) ? logged_operation : equivalent;
}

/// The file's operation counts; null unless the system has an equivalent for over 95% of the rows.
JsonValue measured_operation_mix(const FileProfile& facts, const SystemKind& system) {
  std::map<std::string, double> counts;
  double all = 0;
  for (const auto& [name, rows] : facts.operations) {
    counts[equivalent_operation(name, system)] += static_cast<double>(rows);
    all += static_cast<double>(rows);
  }
  JsonMembers members;
  for (const auto& [name, rows] : counts) {
    if (!name.empty()) members.emplace_back(name, json_number(rows));
  }
  return 20 * counts[""] < all ? json_object(std::move(members)) : JsonValue{};
}

JsonValue default_operation_mix(const SystemKind& system) {
  JsonMembers shares;
  for (const Operation& o : system.operations) {
    if (o.share > 0) shares.emplace_back(std::string{o.name}, json_number(o.share));
  }
  return shares.empty() ? JsonValue{} : with_comment(json_object(std::move(shares)), "assumed");
}

/// The speedup that compresses the file's time span to `whole`.
double replay_speedup(const FileProfile& facts, Duration whole) {
  return static_cast<double>(facts.times->last_ns - facts.times->first_ns) /
         static_cast<double>(whole.count());
}

JsonValue fitted_arrivals(const FileProfile& facts, const FitChoices& choices, double rate) {
  const FileProfile::Times* times = facts.times ? &*facts.times : nullptr;
  // The speedup of arrivals relative to the file.
  double faster = times != nullptr ? rate / times->busiest.rate() : 1;
  JsonValue rates = rate_setting(rate);
  if (times != nullptr && choices.whole) {
    const double speed = replay_speedup(facts, *choices.whole);
    std::vector<JsonValue> steps;
    for (const RateStep& step : times->steps) {
      constexpr double kMicrosecond = 1000;
      const double at =
          std::round(static_cast<double>(step.at.count()) / speed / kMicrosecond) * kMicrosecond;
      const JsonValue now = rate_setting(step.rate.per_second * faster);
      if (steps.empty() || now.text != steps.back().elements[1].text)
        steps.push_back(json_list({duration_setting(at), now}));
    }
    // A constant rate needs no steps.
    rates = steps.size() == 1 ? steps[0].elements[1] : json_list(steps);
    faster = speed;
  }
  if (times == nullptr || !times->bursts) return json_object({{"rate", rates}});
  const auto length = [&](Duration d) {
    const double ns = round_significant(std::trunc(static_cast<double>(d.count()) / faster), 3);
    return json_object({{"exponential", duration_setting(std::max(1.0, ns))}});
  };
  return json_object({{"process", json_string("on_off")},
                      {"on", length(times->bursts->on)},
                      {"off", length(times->bursts->off)},
                      {"off_ratio", json_number(round_significant(times->bursts->off_ratio, 3))},
                      {"rate", rates}});
}

std::string data_path_relative_to_config(const FitChoices& choices) {
  namespace fs = std::filesystem;
  const fs::path folder = fs::absolute(fs::path{choices.config}).parent_path();
  const fs::path file = fs::absolute(fs::path{choices.file}).lexically_normal();
  const fs::path relative = file.lexically_relative(folder.lexically_normal());
  return relative.empty() ? file.string() : relative.string();
}

/// `has_operations` says whether the system knows the operations in the file's column.
JsonValue fitted_trace(const FileProfile& facts, const FitChoices& choices, double rate,
                       bool has_operations) {
  const auto text_if = [](bool present, const std::string& text) {
    return present && !text.empty() ? json_string(text) : JsonValue{};
  };
  const bool has_columns = facts.kind != FileKind::cache_trace;
  const bool is_table = !facts.shard_keys.empty();
  const JsonValue columns =
      json_object({{"time", json_string(facts.time)},
                   {"key", json_string(is_table ? facts.shard_keys[0][0] : facts.key)},
                   {"value_size", text_if(!is_table, facts.size)},
                   {"operation", text_if(has_operations, facts.operation)},
                   {"time_of_day", text_if(true, facts.time_of_day)},
                   {"order_id", text_if(true, facts.order_id)}});
  // A few operations may be unknown.
  const bool has_bad_rows = facts.bad_rows > 0 || (has_columns && has_operations);
  JsonMembers trace{{"file", json_string(data_path_relative_to_config(choices))},
                    {"format", text_if(facts.kind == FileKind::web_log, "common_log")},
                    {"columns", has_columns ? columns : JsonValue{}},
                    {"time_unit", text_if(true, facts.time_unit)},
                    {"bad_rows", text_if(has_bad_rows, "skip")}};
  if (choices.whole) {
    trace.emplace_back("speed",
                       json_number(round_significant(replay_speedup(facts, *choices.whole), 12)));
  } else {
    trace.emplace_back("from", json_string("busiest"));
    trace.emplace_back("peak_rate", rate_setting(rate));
  }
  return json_object(std::move(trace));
}

FittedCluster cluster_for(const SystemKind& system, const FitChoices& choices) {
  return {fitted_product(choices.product, system), choices.nodes};
}

SystemFit system_part_of_fit(const FileProfile& facts, const SystemKind& system,
                             const FitChoices& choices) {
  const FittedCluster cluster = cluster_for(system, choices);
  if (system.fit == nullptr) return {};
  return system.fit({.profile = facts,
                     .product = cluster.product(),
                     .data_path = data_path_relative_to_config(choices),
                     .keeps_names = choices.names,
                     .replays = choices.replay,
                     .shards = cluster.size(),
                     .nodes_per_shard = cluster.nodes_per_shard(),
                     .replicas = cluster.replicas()});
}

JsonValue fitted_workload(const FileProfile& facts, const SystemKind& system, const SystemFit& own,
                          const FitChoices& choices, double rate) {
  JsonValue mix = own.mix.is_null() ? measured_operation_mix(facts, system) : own.mix;
  const bool has_operations =
      facts.kind == FileKind::cache_trace || (!facts.operation.empty() && !mix.is_null());
  if (mix.is_null()) mix = default_operation_mix(system);
  if (choices.replay) {
    return json_object({{"trace", fitted_trace(facts, choices, rate, has_operations)},
                        {"mix", has_operations ? JsonValue{} : mix}});
  }
  const bool describes_data = own.section.is_null();
  return json_object(
      {{"arrivals", fitted_arrivals(facts, choices, rate)},
       {"keys", describes_data ? fitted_keys(facts, choices.names) : JsonValue{}},
       {"value_size", describes_data && facts.sizes ? json_of(facts.sizes->measured) : JsonValue{}},
       {"mix", mix}});
}

std::string fitted_config_text(const FileProfile& facts, const SystemKind& system,
                               const FitChoices& choices, double rate) {
  const Duration run = choices.whole.value_or(fitted_run_length(rate));
  const FittedCluster cluster = cluster_for(system, choices);
  // A replay that is over sooner ends with its file, and has no rows to spare for a warm-up.
  const bool ends_with_file = choices.replay && !choices.whole && facts.times &&
                              replay_speedup(facts, run) * facts.times->busiest.rate() < rate;
  SystemFit own = system_part_of_fit(facts, system, choices);
  if (own.sweep.is_null() && !system.tables.compare.empty())
    own.sweep = json_object({{"grid", parse_json(system.tables.compare, "fit")}});
  return format_config(json_object(
      {{"name", json_string(std::filesystem::path{choices.config}.stem().string())},
       {"system", json_string(std::string{system.name})},
       {"duration", ends_with_file ? JsonValue{} : json_string(text_of(run))},
       {"warmup", json_string(text_of(choices.whole || ends_with_file ? Duration{0} : run / 10))},
       {"product", cluster.product_setting()},
       {"cluster", cluster.cluster_section()},
       {"store", cluster.store_section()},
       {std::string{system.name}, own.section},
       {"workload", fitted_workload(facts, system, own, choices, rate)},
       {"sweep", own.sweep}}));
}

/// Only what the file or the user has stated. Challenges need a constant rate, so it is the file's
/// peak.
JsonMembers settings_for_problem(const FileProfile& facts, const SystemKind& system,
                                 FitChoices choices) {
  choices.replay = false;
  const SystemFit own = system_part_of_fit(facts, system, choices);
  const FittedCluster cluster = cluster_for(system, choices);
  const double rate = choices.rate  ? choices.rate->per_second
                      : facts.times ? facts.times->busiest.rate()
                                    : 0;
  const bool describes_data = own.section.is_null();
  JsonValue arrivals;
  if (rate > 0) {
    arrivals =
        json_object({{"rate", with_comment(rate_setting(rate),
                                           "the peak; with a retention, set data_size too")}});
  }
  const JsonValue workload = json_object(
      {{"arrivals", arrivals},
       {"keys", describes_data ? fitted_keys(facts, choices.names) : JsonValue{}},
       {"value_size", describes_data && facts.sizes ? json_of(facts.sizes->measured) : JsonValue{}},
       {"mix", measured_operation_mix(facts, system)}});
  return {{"product", cluster.product_setting()},
          {"cluster", choices.has_given_nodes ? cluster.cluster_section() : JsonValue{}},
          {"store", choices.has_given_nodes ? cluster.store_section() : JsonValue{}},
          {std::string{system.name}, own.section},
          {"workload", workload.members.empty() ? JsonValue{} : workload}};
}

/// The utilization at 1 op/s; see SystemFit::sweep.
double probe_utilization_per_op(const FileProfile& facts, const SystemKind& system,
                                FitChoices choices, const Registries& registries) {
  constexpr double kProbeRate = 1000;  // ops/s
  const FittedCluster cluster = cluster_for(system, choices);
  choices.nodes = cluster.for_pilot_run().size();
  choices.replay = false;
  choices.whole.reset();
  const std::string text = fitted_config_text(facts, system, choices, kProbeRate);
  const ConfigFile config = config_from_text(text, choices.config, {}, registries);
  const auto utilization = load_measure_for(cluster.product()).utilization;
  double highest = 0;
  const bool has_own_sweep = !system_part_of_fit(facts, system, choices).sweep.is_null();
  for (std::size_t i = 0; i < (has_own_sweep ? config.points.size() : 1); ++i) {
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

}  // namespace

// A product's backups serve no reads, so the mean over its nodes hides a saturated primary.
const LoadMeasure& load_measure_for(const DatabaseProduct& product) {
  static constexpr LoadMeasure kMean{&Pilot::mean_utilization, 0.3, "CPU utilization"};
  static constexpr LoadMeasure kMax{&Pilot::max_utilization, 0.6, "max utilization"};
  return product.is_generic() ? kMean : kMax;
}

Duration fitted_run_length(double ops_per_s) {
  const double length_s = std::clamp(std::round(70'000 / ops_per_s), 2.0, 60.0);
  return Duration{static_cast<std::int64_t>(length_s * 1e9)};
}

Document written_config_summary(const std::string& config, const SystemKind& system,
                                const FittedCluster& cluster, const std::string& what_run_does) {
  const DatabaseProduct& product = cluster.product();
  const std::string path = quote_for_shell(config);
  return Document{}
      .blank_line()
      .summary(fmt::format("Wrote {}: system {}, {}{}", config, system.name, cluster.size_text(),
                           product.is_generic() ? "" : fmt::format(", product {}", product.name)))
      .verbatim("  shardsim run " + path + "       # " + what_run_does)
      .verbatim("  shardsim capacity " + path + "  # finds the max throughput");
}

std::string describe_assumed_operation_mix(const FileProfile& facts, const SystemKind& system) {
  if (!facts.queries.empty()) return "";
  std::vector<std::string> mapped;
  std::vector<std::string> unknown;
  for (const auto& [name, rows] : facts.operations) {
    const std::string equivalent = equivalent_operation(name, system);
    if (equivalent.empty()) unknown.push_back(name);
    if (!equivalent.empty() && split_into_words(equivalent) != split_into_words(name))
      mapped.push_back(name + " is " + equivalent);
  }
  if (!measured_operation_mix(facts, system).is_null()) {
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
  const SystemFit own = system_part_of_fit(facts, *system, choices);
  const bool is_data_set = facts.kind == FileKind::followers || facts.kind == FileKind::videos;
  if (is_data_set && own.section.is_null()) {
    throw UsageError(fmt::format("{}: the system {} can't use this kind of file; omit --system",
                                 choices.file, system->name));
  }
  if (choices.file == "-" && (choices.replay || is_data_set)) {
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
  write_output(choices.config, Output::fitted_config, fitted.text, choices.outputs);
  Document doc = scenario_setup_summary(config, {});
  if (!facts.system_reason.empty()) {
    doc.value("System", fmt::format("{}: {}; {}", system->name, facts.system_reason,
                                    !facts.profiles.empty()
                                        ? "--system chooses one"
                                        : "--system table compares the file's own columns"));
  }
  const FittedCluster cluster = cluster_for(*system, choices);
  const DatabaseProduct& product = cluster.product();
  doc.value("Product", describe_fitted_product(product, choices))
      .value("Omitted", cluster.describe_omitted_keys(facts));
  doc.value("Rate", fitted.note).value("Mix", describe_assumed_operation_mix(facts, *system));
  for (const std::string& assumption : own.assumptions) doc.value("Assumed", assumption);
  for (const std::string& warning : own.warnings) doc.blank_line().warning(warning);
  return doc.append(written_config_summary(choices.config, *system, cluster, "compares designs"))
      .append(write_fitted_problem(choices.config, std::string{system->name},
                                   settings_for_problem(facts, *system, choices)));
}

}  // namespace shardsim
