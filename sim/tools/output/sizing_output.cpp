#include "sim/tools/output/sizing_output.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/readable.h"
#include "sim/tools/config/node_rate.h"
#include "sim/tools/config/point_challenges.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/output/scorecard_text.h"
#include "sim/tools/output/size_caveats.h"
#include "sim/tools/output/verdict_block.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/shell_quoting.h"
#include "sim/tools/search/assumed_hot_keys.h"
#include "sim/tools/search/cluster_size.h"

namespace shardsim {

namespace {

std::string machine_count_text(double count) {
  return count > 0 ? format_with_thousands_separators(count, 1) : "-";
}

std::string size_limit_text(const SizedCluster& sized) {
  if (sized.limit.empty()) return sized.nodes > 0 ? "the minimum size" : "-";
  return sized.limit + (sized.challenge.empty() ? "" : " in \"" + sized.challenge + '"');
}

std::string brief_size_limit_text(const SizedCluster& sized) {
  if (sized.limit.empty() || sized.challenge.empty()) return size_limit_text(sized);
  return (sized.limit == "disk space"          ? "disk"
          : sized.limit == "disk"              ? "disk I/O"
          : sized.limit == "network interface" ? "network"
                                               : sized.limit) +
         ": " + sized.challenge;
}

/// The swept values that its name does not stand for.
Selection values_beside_design_name(const SustainedLoad& design, const Capacities& found) {
  std::vector<Selection> all;
  for (const SustainedLoad& other : found.points) all.push_back(other.values);
  const std::vector<std::string> settings = distinguishing_settings(all);
  Selection values = design.values;
  std::erase_if(values, [&](const auto& v) {
    return v.first == kPointName || !std::ranges::contains(settings, v.first);
  });
  return values;
}

/// Whether the most loaded instance of the limiting resource has over twice the mean demand.
bool is_limit_uneven(const SizedCluster& sized) {
  return 2 * sized.even_nodes < sized.failing_nodes;
}

/// The setting that makes some keys hot or large under normal load.
std::string_view skew_setting_of(const ConfigFile& config) {
  const JsonValue& stated =
      config.resolution ? config.resolution->first.config : config.points[0].config;
  if (value_at(stated, "/workload/trace/file") != nullptr) return "workload.trace";
  return value_at(stated, "/workload/largest") != nullptr ? "workload.largest"
                                                          : "workload.keys.distribution";
}

/// Whether skew_setting_of() also decides how much each key stores. Otherwise a system's own
/// settings may, such as the distribution of the tags in `video`.
bool does_data_follow_skew(const ConfigFile& config) {
  return skew_setting_of(config) == "workload.largest" || stores_inserts_by_key(*config.first);
}

}  // namespace

SizingOutput::SizingOutput(const ConfigFile& config, const Capacities& found,
                           const CapacityOptions& options)
    : config_(config), found_(found), options_(options) {}

std::string SizingOutput::name_of(const SustainedLoad& design) const {
  const std::string* name = selected_value(design.values, kPointName);
  if (name == nullptr) return design.values.empty() ? "" : design_name(design.values);
  const Selection others = values_beside_design_name(design, found_);
  return value_text(*name) + (others.empty() ? "" : ", " + conditions_name(others));
}

ChallengeStrength SizingOutput::limiting_strength(const SustainedLoad& design) const {
  if (options_.rate && !options_.is_configured_rate)
    return strength_at_rate(config_, {design.values, design.sized.challenge},
                            options_.rate->per_second);
  const auto& strengths = config_.notes.strengths;
  const auto found = strengths.find(with_challenge_name(design.values, design.sized.challenge));
  return found == strengths.end() ? ChallengeStrength{} : found->second;
}

DataTable SizingOutput::table(TableIn format) const {
  std::vector<const SustainedLoad*> designs;
  for (const SustainedLoad& design : found_.points) designs.push_back(&design);
  std::ranges::stable_sort(designs, {}, [](const SustainedLoad* d) {
    return std::tuple{d->sized.nodes == 0, std::fmax(d->sized.price, 0), d->sized.cores};
  });
  DataTable table;
  table.rows.resize(designs.size());
  const auto add = [&](const char* title, Align align,
                       const std::function<std::string(const SustainedLoad*)>& text_of) {
    const bool is_empty = std::ranges::all_of(
        designs, [&](const auto* d) { return text_of(d).empty() || text_of(d) == "-"; });
    if (is_empty && title != std::string_view{"nodes"}) return;
    table.columns.push_back({title, align});
    for (std::size_t i = 0; i < designs.size(); ++i)
      table.rows[i].emplace_back(text_of(designs[i]));
  };
  const auto add_count = [&](const char* title, auto SizedCluster::* count) {
    add(title, Align::right, [&](const auto* d) { return machine_count_text(d->sized.*count); });
  };
  add("design", Align::left, [this](const auto* d) { return name_of(*d); });
  add_count("nodes", &SizedCluster::nodes);
  add_count("caches", &SizedCluster::caches);
  add_count("routers", &SizedCluster::routers);
  if (std::isnan(designs[0]->sized.price)) add_count("cores", &SizedCluster::cores);
  add_count("price", &SizedCluster::price);
  add_count("no challenges", &SizedCluster::normal_nodes);
  add("no headroom", Align::right,
      [](const auto* d) { return machine_count_text(d->sized.is_estimate ? 0 : d->nodes); });
  if (format == TableIn::terminal) {
    add("demand", Align::right,
        [](const auto* d) { return d->sized.nodes > 0 ? demand_text(d->sized.demand) : "-"; });
  }
  add("limited by", Align::left, [](const auto* d) { return brief_size_limit_text(d->sized); });
  return table;
}

std::string SizingOutput::legend() const {
  return fmt::format("nodes: with {:g}% headroom, in even zones{}", 100 * config_.notes.headroom,
                     config_.notes.is_quick ? "" : "; demand: on the busiest resource");
}

nlohmann::ordered_json SizingOutput::json_of(const SustainedLoad& design) const {
  const SizedCluster& sized = design.sized;
  const auto if_sized = [&](double value) { return json_of_number(sized.nodes > 0 ? value : NAN); };
  const ChallengeStrength strength = limiting_strength(design);
  nlohmann::ordered_json by_resource = nlohmann::ordered_json::object();
  for (const auto& [kind, nodes] : sized.nodes_by_resource)
    by_resource[std::string{description_of(kind).name}] = nodes;
  const auto with_hot_keys =
      std::ranges::find(found_.with_hot_keys, design.values, &SustainedLoad::values);
  return {{"nodes", if_sized(sized.nodes)},
          {"caches", if_sized(sized.caches)},
          {"routers", if_sized(sized.routers)},
          {"cores", if_sized(sized.cores)},
          {"price", if_sized(sized.price)},
          {"normal_nodes", sized.normal_nodes > 0 ? json_of_number(sized.normal_nodes) : nullptr},
          {"limit", sized.limit},
          {"challenge", sized.challenge},
          {"strength", strength.name.empty() ? "" : strength.assignment()},
          {"fullest_node_bytes", if_sized(sized.fullest_node_bytes)},
          {"space_utilization", if_sized(sized.space_utilization)},
          {"recommended", sized.is_recommended},
          {"estimate", sized.is_estimate},
          {"peak_rate_per_s", json_of_number(sized.peak_rate)},
          {"nodes_by_resource", std::move(by_resource)},
          {"seed_check", sized.check.seeds > 0 ? seed_check_json(sized.check) : nullptr},
          {"demand", if_sized(sized.demand)},
          {"failed_hot_keys", sized.failed_hot_keys},
          {"nodes_with_hot_keys", with_hot_keys == found_.with_hot_keys.end()
                                      ? nullptr
                                      : json_of_number(with_hot_keys->sized.nodes)}};
}

void SizingOutput::append_columns_to(DataTable& csv) const {
  const std::size_t width = csv.columns.size();
  for (std::size_t i = 0; i < found_.points.size(); ++i) {
    nlohmann::ordered_json members = json_of(found_.points[i]);
    for (const char* nested : {"nodes_by_resource", "seed_check", "failed_hot_keys"})
      members.erase(nested);
    csv.rows[i].resize(width, TableCell{""});
    for (const auto& [name, value] : members.items()) {
      if (i == 0) csv.columns.push_back({"sized." + name});
      csv.rows[i].emplace_back(value.is_string() ? value.get<std::string>()
                               : value.is_null() ? ""
                                                 : json_text(value));
    }
  }
}

std::string SizingOutput::recommendation(const SustainedLoad& design) const {
  const SizedCluster& sized = design.sized;
  std::vector<std::string> machines{format_cluster_size(sized.nodes, design.nodes_per_shard)};
  if (sized.zones > 1) machines[0] += fmt::format(" ({} per zone)", sized.nodes / sized.zones);
  if (sized.caches > 0) machines.push_back(format_counted_noun(sized.caches, "cache"));
  if (sized.routers > 0) machines.push_back(format_counted_noun(sized.routers, "router"));
  const std::string name = name_of(design);
  return fmt::format("Recommended for {} with {:g}% headroom: {}{}, limited by {}{}",
                     sized_load_text(sized, *options_.rate), 100 * config_.notes.headroom,
                     name.empty() ? "" : '"' + name + "\" on ", join_with_and(machines),
                     size_limit_text(sized), sized.is_estimate ? " (estimate)" : "");
}

/// What helps where more nodes do not; empty if that is unknown.
std::string SizingOutput::what_would_help(const SustainedLoad& design) const {
  const SizeLimit limit = design.sized.limit_kind;
  std::vector<std::string> ways;
  if (limit == SizeLimit::cpu) ways.emplace_back("more cores per node");
  if (limit == SizeLimit::space) ways.emplace_back("more space per node");
  if (limit == SizeLimit::space && is_limit_uneven(design.sized))
    ways.emplace_back("a design that splits its largest partition key");
  // A challenge's load stores nothing.
  if (const ChallengeStrength strength = limiting_strength(design);
      strength.is_of_workload && limit != SizeLimit::space)
    ways.push_back("a lower " + strength.name);
  return fmt::format("{}", fmt::join(ways, ", or "));
}

/// Empty unless one key has more than twice a node's share of the requests, and can explain half of
/// the most loaded node's excess over the mean.
std::string SizingOutput::hot_key_clause(const SustainedLoad& design) const {
  const SizedCluster& sized = design.sized;
  if (sized.hottest_key_share * sized.failing_nodes <= 2) return {};
  if (sized.limit_kind == SizeLimit::space) {
    if (!is_limit_uneven(sized)) return {};
    return does_data_follow_skew(config_)
               ? fmt::format(": one key stores too much ({})", skew_setting_of(config_))
               : ": one key stores too much";
  }
  if (2 * sized.hottest_key_share * sized.failing_nodes < sized.imbalance - 1) return {};
  const ChallengeStrength strength = limiting_strength(design);
  return fmt::format(": one key has {} of the requests ({})",
                     format_percent(sized.hottest_key_share),
                     strength.is_of_workload ? strength.assignment()
                     : sized.challenge.empty() || sized.normal_nodes == 0 || !strength.name.empty()
                         ? std::string{skew_setting_of(config_)}
                         : "in \"" + sized.challenge + '"');
}

/// Empty if the design has a size, or if this would add nothing to its error.
std::string SizingOutput::no_size_line(const SustainedLoad& design) const {
  const SizedCluster& sized = design.sized;
  const std::string ways = what_would_help(design);
  const std::string hot_key = hot_key_clause(design);
  if (sized.nodes > 0 || sized.limit.empty() ||
      (design.nodes == 0 && ways.empty() && hot_key.empty() && sized.normal_nodes == 0))
    return {};
  const std::string name = name_of(design);
  std::string line = fmt::format(
      "No size {}{}{}{}", design.nodes > 0 || sized.is_estimate ? "has headroom" : "holds",
      name.empty() ? "" : " for \"" + name + '"', hot_key, ways.empty() ? "" : "; try " + ways);
  if (sized.normal_nodes > 0)
    line +=
        "; normal load needs " + format_cluster_size(sized.normal_nodes, design.nodes_per_shard);
  return line;
}

std::string SizingOutput::run_command(const SustainedLoad& design) const {
  if (options_.run_command.empty() || options_.spare.any()) return {};
  std::string command = "  " + options_.run_command;
  if (const std::string* name = selected_value(design.values, kPointName))
    command += " --design " + quote_for_shell(parse_json(*name, "").text);
  for (const auto& [setting, value] : values_beside_design_name(design, found_)) {
    if (setting != "/cluster/nodes") command += " --set " + quote_for_shell(setting + "=" + value);
  }
  if (const auto& resolution = config_.resolution; resolution && resolution->data_size_replicas > 0)
    command += fmt::format(" --set workload.data_size_replicas={}", resolution->data_size_replicas);
  if (const auto& resolution = config_.resolution; resolution && resolution->node_rate_cores > 0) {
    if (const JsonValue* rate = value_at(resolution->first.config, kNodeRateSetting))
      command += " --set node_rate=" + node_rate_per_core(*rate, resolution->node_rate_cores).text;
  }
  command += fmt::format(" --set nodes={}", design.sized.nodes);
  return command + (design.sized.has_searched_caches
                        ? fmt::format(" --set store.caches.count={}", design.sized.caches)
                        : "");
}

Document SizingOutput::verdict(std::vector<std::string> harms) const {
  Document doc;
  std::vector<std::string> strengths;
  for (const SustainedLoad& design : found_.points) {
    const ChallengeStrength strength = limiting_strength(design);
    if (!strength.name.empty() && !design.sized.limit.empty())
      append_unique(strengths, strength.text);
    doc.summary(no_size_line(design));
  }
  std::vector<std::string> shared = std::move(harms);
  if (!strengths.empty()) shared.push_back("Tested with: " + join_with_commas(strengths));
  for (const SustainedLoad& design : found_.points) {
    if (!design.sized.is_recommended) continue;
    doc.blank_line().title(recommendation(design), Verbosity::quiet);
    if (const std::string line = hot_keys_line(design, found_); !line.empty())
      add_supporting_line(doc, line);
    for (const std::string& line : size_caveats(config_, design)) add_supporting_line(doc, line);
    for (const std::string& line : std::exchange(shared, {})) add_supporting_line(doc, line);
    doc.verbatim(run_command(design));
  }
  for (const std::string& line : shared) doc.summary(line);
  return doc;
}

std::string sized_load_text(const SizedCluster& sized, Rate rate) {
  return std::isnan(sized.peak_rate) ? format_rate(rate.per_second)
                                     : "a peak of " + format_rate(sized.peak_rate);
}

}  // namespace shardsim
