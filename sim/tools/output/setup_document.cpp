#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <vector>

#include "sim/config/quantities.h"
#include "sim/products/products.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/output/assessment_output.h"
#include "sim/tools/output/assumed_defaults.h"
#include "sim/tools/output/event_text.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/output/setup_settings.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/runs/not_modeled.h"

namespace shardsim {

namespace {

std::string describe_system(const SetupSettings& setup) {
  const std::string product = setup.setting_as_text("/product");
  const bool is_named = !product.empty() && !setup.scenario().cluster.product->is_generic();
  // The title begins with the name, which for a design problem is that of its system.
  if (!setup.config().challenges.empty() && setup.config().name == setup.setting_as_text("/system"))
    return is_named ? product : "";
  return setup.setting_as_text("/system") + (is_named ? " on " + product : "");
}

/// "12 nodes", or "4 shards x 3 nodes".
std::string describe_nodes(const SetupSettings& setup) {
  if (!setup.has_replica_sets()) return setup.format_setting_as_count("/cluster/nodes", "node");
  const std::uint32_t size = setup.scenario().system_properties().nodes_per_shard;
  const std::uint32_t shards = setup.scenario().cluster.nodes / size;
  return format_counted_noun(shards, "shard") + " x " + format_counted_noun(size, "node");
}

std::string describe_routers(const SetupSettings& setup) {
  if (setup.setting_as_text("/cluster/routers/enabled") != "true" ||
      !setup.scenario().cluster.routers.count)
    return {};
  const std::string routers = setup.format_setting_as_count("/cluster/routers/count", "router");
  const std::string cores = setup.format_setting_as_count("/cluster/routers/cores", "core");
  return routers.empty() || cores.empty() ? routers : routers + " x " + cores;
}

std::string describe_replica_settings(const SetupSettings& setup) {
  if (setup.has_replica_sets()) return {};
  std::string factor = setup.format_setting("/store/replication/replicas", "RF {}");
  if (factor == "RF 1") return factor;
  const auto quorum = [&](const std::string& operation, const char* pattern) {
    const std::string level = "/store/replication/" + operation + "_level";
    if (setup.is_swept(level)) return std::string{};
    const bool is_count = setup.setting_as_text(level) == "count";
    return setup.format_setting(is_count ? "/store/replication/" + operation + "_quorum" : level,
                                pattern);
  };
  std::vector<std::string> how{quorum("read", "R={}"), quorum("write", "W={}"),
                               setup.setting_as_text("/store/replication/scheme")};
  std::erase_if(how, [](const std::string& s) { return s.empty() || s == "leaderless"; });
  if (how.empty()) return factor;
  const std::string details = join_with_commas(how);
  return factor.empty() ? details : fmt::format("{} ({})", factor, details);
}

/// Empty in the usual case, in which each replica has a zone of its own in the only region.
std::string describe_spread(const SetupSettings& setup) {
  const SystemProperties store = setup.scenario().system_properties();
  const TopologyConfig& topology = setup.scenario().cluster.topology;
  const bool shares_zones =
      topology.zones > 1 && (store.replicas > topology.zones || store.spread < Spread::zone);
  if (store.replicas == 1 || (topology.regions == 1 && !shares_zones) ||
      setup.is_swept("/cluster/topology") || setup.find_setting("/store/shards/file") != nullptr)
    return {};
  return setup.format_setting("/store/replication/spread", "replicas spread over {}s");
}

/// " (key hash xxh64)" if the names of a trace's keys select their nodes.
std::string describe_key_hash(const SetupSettings& setup) {
  const std::optional<KeyHash> hash = setup.scenario().system_properties().key_hash;
  if (!setup.replays_trace() || !hash || hash->name == kNoKeyHash ||
      setup.is_swept("/store/placement/hash") || setup.is_swept("/store/placement/partitioner"))
    return {};
  return fmt::format(" (key hash {})", hash->name);
}

std::string describe_placement(const SetupSettings& setup) {
  if (setup.find_setting("/store/shards/file") != nullptr)
    return setup.format_setting("/store/shards/file", "shards from {}");
  const std::string strategy = setup.setting_as_text("/store/placement/strategy");
  const std::string vnodes =
      setup.format_setting_as_count("/store/placement/virtual_nodes", "vnode");
  if (strategy.empty()) return {};
  return strategy + (vnodes.empty() ? " placement" : " with " + vnodes) + describe_key_hash(setup);
}

/// Swept events and faults differ between the points, which the table names.
std::string describe_events_and_faults(const SetupSettings& setup) {
  constexpr std::size_t kMaxListed = 4;
  std::vector<std::string> parts;
  const auto add = [&](const std::string& list, const auto& entries, const auto& describe) {
    std::vector<std::string> own;
    for (std::size_t i = 0; i < entries.size(); ++i) {
      if (!setup.is_swept(fmt::format("/{}/{}", list, i))) own.push_back(describe(entries[i]));
    }
    if (own.size() > kMaxListed + 1) {
      const std::size_t more = own.size() - kMaxListed;
      own.resize(kMaxListed);
      own.push_back(fmt::format("{} more {}", more, list));
    }
    const auto overlaps = [&](const std::string& s) { return settings_overlap("/" + list, s); };
    if (std::ranges::any_of(setup.config().settings_varying_across_sweep(), overlaps))
      own.push_back("swept " + list);
    parts.insert(parts.end(), own.begin(), own.end());
  };
  add("events", setup.scenario().events, describe_event);
  if (!setup.scenario().events.empty() && !setup.is_swept("/workload")) {
    add("changes", time_scales_of(setup.scenario()).changes,
        [](const TimedChange& change) { return change.name + " at " + text_of(change.at); });
  }
  add("faults", setup.scenario().faults, describe_random_fault);
  return join_with_commas(parts);
}

std::string closed_loop_text(const SetupSettings& setup) {
  std::string clients =
      setup.format_setting_as_count("/workload/arrivals/clients", "closed-loop client");
  const ResolvedValue* v = setup.find_setting("/workload/arrivals/max_rate");
  if (clients.empty() || v == nullptr || setup.is_swept(v->pointer)) return clients;
  const Rate limit = parse_rate(parse_json(v->value, v->pointer)).value.value_or(Rate{0});
  return limit.per_second > 0 ? clients + " at up to " + format_rate(limit.per_second) : clients;
}

std::string arrival_rate_text(const SetupSettings& setup) {
  const ResolvedValue* v = setup.find_setting("/workload/arrivals/rate");
  if (v == nullptr || setup.is_swept(v->pointer)) return {};
  const JsonValue rate = parse_json(v->value, v->pointer);
  if (const std::optional<Rate> constant = parse_rate(rate).value)
    return format_rate(constant->per_second);
  std::vector<double> steps;
  for (const JsonValue& step : rate.elements) {
    if (step.elements.size() == 2)
      steps.push_back(parse_rate(step.elements[1]).value.value_or(Rate{0}).per_second);
  }
  if (steps.empty()) return "a changing rate";
  const auto [lowest, highest] = std::ranges::minmax(steps);
  return lowest == highest ? format_rate(highest)
                           : format_rate(lowest) + " to " + format_rate(highest);
}

std::string describe_offered_load(const SetupSettings& setup) {
  std::string text = setup.config().points.front().closed_loop
                         ? closed_loop_text(setup)
                         : setup.format_setting("/workload/trace/file", "trace {}");
  if (text.empty()) text = arrival_rate_text(setup);
  const std::string duration =
      setup.scenario().challenge.on ? "" : setup.setting_as_text("/duration");
  return text.empty() || duration.empty()
             ? text + duration
             : text + (setup.scenario().recovery.ends_run ? " until its events settle"
                                                          : " for " + duration);
}

/// A design problem's placement is one of its many defaults.
bool is_placement_assumed(const SetupSettings& setup) {
  return !setup.config().challenges.empty() && setup.is_default("/store/placement/strategy") &&
         setup.is_default("/store/placement/virtual_nodes") &&
         setup.find_setting("/store/shards/file") == nullptr;
}

std::string describe_simulated_setup(const SetupSettings& setup, bool with_placement = true) {
  const std::string nodes = describe_nodes(setup);
  const std::string cores = setup.format_setting_as_count("/cluster/node/servers", "core");
  std::vector<std::string> parts{describe_system(setup),
                                 cores.empty()   ? nodes
                                 : nodes.empty() ? cores + " per node"
                                                 : nodes + " x " + cores,
                                 setup.describe_topology(false),
                                 describe_routers(setup),
                                 describe_replica_settings(setup),
                                 describe_spread(setup),
                                 with_placement ? describe_placement(setup) : "",
                                 setup.data_size_text(),
                                 describe_offered_load(setup)};
  std::erase(parts, "");
  const bool has_events_of_one_challenge =
      setup.has_several_challenges() && setup.config().challenges[0] != kNormalChallenge;
  const std::string events = has_events_of_one_challenge ? "" : describe_events_and_faults(setup);
  return join_with_commas(parts) + (events.empty() ? "" : "; " + events);
}

std::string describe_given_values(const SetupSettings& setup) {
  std::vector<std::string> parts = setup.stated().given;
  std::erase_if(parts, [&](const std::string& part) {
    return is_shown_in_title(part) &&
           !(setup.stated().rate_replaces_devices && part.starts_with("rate="));
  });
  if (setup.stated().has_given_mix && setup.shows_mix() &&
      (setup.stated().has_mix_from_option || !setup.config().challenges.empty()))
    parts.push_back(setup.describe_operation_mix());
  if (parts.empty() || !setup.stated().rate_replaces_devices) return join_with_commas(parts);
  return join_with_commas(parts) + "; the load follows rate, not devices and interval";
}

/// Empty unless `shards` gives nodes that form no replica sets.
std::string describe_shards_without_replica_sets(const SetupSettings& setup) {
  const std::string sets = setup.setting_as_text("/store/replication/replica_sets");
  if (setup.stated().shards.empty() || sets.empty() || sets == "dedicated" ||
      setup.scenario().system_properties().replicas == 1)
    return {};
  return fmt::format(
      "Note: shards={0} gives {1} nodes, and each node is a shard; for {0} replica sets, add "
      "--set store.replication.replica_sets=dedicated",
      setup.stated().shards, setup.scenario().cluster.nodes);
}

}  // namespace

Document scenario_setup_summary(const ConfigFile& config, const MetricValues& first_run,
                                std::vector<std::string> searched,
                                const MetricValues* deciding_run) {
  Document doc;
  if (config.first->study() != nullptr) {
    return doc.title(fmt::format("{}: study {}", config.name, config.first->study_kind().name))
        .text(config.question);
  }
  const bool is_search = !searched.empty();
  const SetupSettings setup{config, first_run, std::move(searched)};
  std::vector<Assumption> assumed =
      assumed_defaults(setup, deciding_run != nullptr ? *deciding_run : first_run);
  if (is_placement_assumed(setup) && !describe_placement(setup).empty())
    assumed.push_back({describe_placement(setup), "/store", Relevance::routine});
  const std::string given =
      is_search && config.challenges.empty() ? "" : describe_given_values(setup);
  return doc
      .title(config.name + ": " + describe_simulated_setup(setup, !is_placement_assumed(setup)))
      .text(given.empty() ? "" : "Given: " + given)
      .append(assumptions_document(assumed))
      .text(is_search ? "" : describe_shards_without_replica_sets(setup))
      .append(not_modeled_document(omissions_of(config)))
      .text(config.question.empty() ? "" : "Question: " + config.question,
            config.notes.common_challenges.empty() && config.omitted_challenges.empty()
                ? Verbosity::normal
                : Verbosity::verbose);
}

nlohmann::ordered_json setup_json(const ConfigFile& config, const MetricValues& first_run,
                                  std::vector<std::string> searched,
                                  const MetricValues* deciding_run) {
  if (config.first->study() != nullptr) return {};
  const SetupSettings setup{config, first_run, std::move(searched)};
  const std::vector<Assumption> assumed =
      assumed_defaults(setup, deciding_run != nullptr ? *deciding_run : first_run);
  nlohmann::ordered_json all{{"simulated", describe_simulated_setup(setup)},
                             {"assumed", assumptions_text(assumed)},
                             {"assumptions", assumptions_json(assumed)}};
  if (std::string given = describe_given_values(setup); !given.empty())
    all["given"] = std::move(given);
  if (const std::vector<AppliedOmission> omissions = omissions_of(config); !omissions.empty())
    all["not_modeled"] = not_modeled_json(omissions);
  return all;
}

}  // namespace shardsim
