#include "sim/tools/config/problem_fit.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "sim/cluster/access_paths.h"
#include "sim/cluster/read_guarantees.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/text.h"
#include "sim/products/products.h"
#include "sim/scenario/product_defaults.h"
#include "sim/tools/config/challenge_errors.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/merged_config.h"
#include "sim/tools/config/window_placement.h"
#include "sim/tools/results/shell_quoting.h"

namespace shardsim {

namespace {

constexpr const char* kTimeToAdapt = "/challenge/adapt";
constexpr const char* kPlacementOfDesign = "/store/placement";
constexpr const char* kStrategyOfDesign = "/store/placement/strategy";

/// Whether nodes fail as the challenge begins, and the cluster must detect that. Even without
/// replicas, the retries until then would look like a lasting overload.
bool begins_with_failover(const Scenario& scenario) {
  const SystemProperties system = scenario.system_properties();
  const bool elects = system.has_leaders && system.replicas > 1;
  return std::ranges::any_of(scenario.events, [&](const EventConfig& e) {
    const bool ends_undetected =
        e.lasting && *e.lasting <= system.failover_time && !(elects && e.crashes_nodes());
    return e.makes_nodes_unreachable() && e.at == scenario.challenge.at && !ends_undetected;
  });
}

std::string slow_failover_line(const ConfigFile& config, const Point& point,
                               const Scenario& scenario) {
  // On the command line, the common setting overrides a challenge's own.
  const bool is_common =
      point.challenge.empty() || std::ranges::any_of(config.set, [](const std::string& set) {
        return to_json_pointer(set.substr(0, set.find('='))) == kTimeToAdapt;
      });
  const std::string section =
      is_common ? "/challenge" : "/challenges/" + escape_pointer_segment(point.challenge);
  return fmt::format(
      "Cause: in \"{}\", detection and failover take up to {}, longer than the {} to adapt. To "
      "allow for that, add: --set {}",
      scenario.challenge.name,
      readable_us(microseconds(scenario.system_properties().failover_time)),
      text_of(scenario.challenge.adapt),
      quote_for_shell(section + "/adapt=" + text_of(time_to_recover(scenario))));
}

/// Empty if the cluster can face the event, or if the event is wrong for the usual cluster too.
std::string why_cluster_cannot_face(const EventConfig& event, const Scenario& scenario) {
  const ClusterConfig& cluster = scenario.cluster;
  if (event.changes_membership() && cluster.product->is_unsharded)
    return fmt::format("{} has only one shard", cluster.product->name);
  const std::uint32_t replicas = scenario.system_properties().replicas;
  const auto joins = [](const EventConfig& e) { return e.add_nodes.has_value(); };
  if (event.remove_percent && cluster.nodes < replicas + event.remove_random.value_or(0) &&
      std::ranges::none_of(scenario.events, joins))
    return fmt::format("too few nodes would be left for a replication factor of {}", replicas);
  if (event.outage.empty() || cluster.topology.regions * cluster.topology.zones > 1) return {};
  const auto is_valid_with = [&](std::uint32_t zones) {
    ClusterConfig changed = cluster;
    changed.topology.zones = zones;
    return check_faults(changed, {event}, {}, scenario.duration).empty();
  };
  if (!is_valid_with(1) && is_valid_with(TopologyConfig{}.zones))
    return "the cluster has only one zone, whose outage no design survives";
  return {};
}

/// Empty unless a built-in design's `values` place the keys, although a shard list does.
std::string why_shard_list_excludes(const JsonValue& point, const SweepValues& values) {
  const auto places_keys = [](const auto& v) {
    return v.second.is_assumed &&
           (is_within(v.first, kPlacementOfDesign) || is_within(v.first, "/store/key_scheme"));
  };
  return value_at(point, "/store/shards") != nullptr && std::ranges::any_of(values, places_keys)
             ? "the shard list sets the placement"
             : "";
}

/// Empty if the product has the placement that a design's `values` choose.
std::string why_product_lacks_placement(const JsonValue& point, const SweepValues& values) {
  const JsonValue* name = point.find("product");
  const DatabaseProduct* product = name == nullptr ? nullptr : find_product(name->text);
  const auto sets_strategy = [](const auto& v) { return is_within(kStrategyOfDesign, v.first); };
  if (product == nullptr || product->is_generic() || std::ranges::none_of(values, sets_strategy))
    return {};
  const JsonValue complete = with_product_defaults(point);
  JsonValue unchanged = point;
  take_setting_from_config(unchanged, kPlacementOfDesign);
  unchanged = with_product_defaults(std::move(unchanged));
  const JsonValue* own = value_at(complete, kStrategyOfDesign);
  const JsonValue* usual = value_at(unchanged, kStrategyOfDesign);
  if (own == nullptr || usual == nullptr || is_from_option(*own) || own->text == usual->text ||
      is_listed(own->text, product->other_placements))
    return {};
  return fmt::format(R"({} has no such placement; designs that set none use "{}")", product->name,
                     usual->text);
}

bool strikes_only_caches(const NamedChallenge& challenge) {
  const auto is_of_caches = [](const JsonValue& event) {
    return event.find("flush_caches") != nullptr || event.find("crash_caches") != nullptr;
  };
  const JsonValue* events = find_swept_value(challenge.changes, "/events");
  return events != nullptr && challenge.changes.size() == 1 && !events->elements.empty() &&
         std::ranges::all_of(events->elements, is_of_caches);
}

bool states_nonzero_time(const JsonValue& value) {
  return parse_duration(value).value > Duration{0};
}

}  // namespace

bool ProblemFit::admit_design(const JsonValue& point, const SweepValues& values, bool is_selected) {
  const JsonValue* design = find_swept_value(values, kPointName);
  if (config_.challenges.empty() || design == nullptr) return true;
  std::string reason = is_selected ? "" : why_shard_list_excludes(point, values);
  if (reason.empty()) reason = why_product_lacks_placement(point, values);
  if (reason.empty()) return true;
  append_unique(unavailable_[reason], '"' + design->text + '"');
  runs_unavailable_ = is_selected;
  return is_selected;
}

void ProblemFit::fit_to_data_model(Point& point, ReadScenario& read, bool is_selected) {
  if (config_.challenges.empty() || read.scenario.study() != nullptr) return;
  const DatabaseProduct& product = *read.scenario.cluster.product;
  const DataModel& model = product.data_model;
  const AccessPaths paths = read.scenario.system_part<DeclaredAccessPaths>().access_paths();
  const std::string* name = selected_value(point.values, kPointName);
  const auto require = [&](const std::vector<std::string_view>& operations, const char* feature) {
    for (const std::string_view operation : operations) {
      if (!read.scenario.workload().may_have(operation) ||
          !unserved_designs_.insert(without_challenge(point.values)).second)
        continue;
      append_unique(
          unavailable_[fmt::format("{} has no {}, so each `{}` would read the whole table",
                                   product.name, feature, operation)],
          name != nullptr ? '"' + value_text(*name) + '"' : "this design");
      runs_unavailable_ = is_selected || name == nullptr;
    }
  };
  if (!model.no_local_index.empty())
    require(paths.by_local_index, "local index across partition keys");
  if (!model.no_key_order.empty()) require(paths.by_key_order, "order across partition keys");
  if (model.no_synchronous_index.empty() || paths.synchronous_indexes.empty()) return;
  for (const std::string_view setting : paths.synchronous_indexes) {
    const JsonValue* kind = value_at(point.config, setting);
    const bool is_built_in = kind != nullptr && kind->is_assumed && !is_from_option(*kind);
    append_unique(
        config_.notes.lines,
        fmt::format("Indexes: {} updates its global indexes asynchronously, {}", product.name,
                    is_built_in ? "and so do the built-in designs here"
                                : "so the application must write a synchronous one"));
    if (is_built_in)
      set_value(point.config, setting,
                with_source_location_of(JsonValue::of_string("async"), *kind));
  }
  read = read_scenario(point.config, config_.file, config_.folder, *config_.registries);
}

bool ProblemFit::has_fixed_time_to_adapt(const Point& point, const Scenario& scenario) const {
  const auto challenge = std::ranges::find(challenges_, point.challenge, &NamedChallenge::name);
  if (point.challenge.empty() || find_swept_value(challenge->section, kTimeToAdapt) != nullptr ||
      selected_value(point.values, kTimeToAdapt) != nullptr)
    return true;
  // A later window could miss an event that is meant to be in it.
  if (std::ranges::any_of(scenario.events,
                          [&](const EventConfig& e) { return e.at > scenario.challenge.at; }))
    return true;
  const JsonValue* common = value_at(point.config, kTimeToAdapt);
  return common != nullptr &&
         (is_from_option(*common) || is_written_after(*common, *point.config.find("events")));
}

void ProblemFit::allow_for_failover(Point& point, ReadScenario& read) {
  const Scenario& scenario = read.scenario;
  if (!scenario.challenge.on || !begins_with_failover(scenario)) return;
  const Duration needed = time_to_recover(scenario);
  if (needed <= scenario.challenge.adapt) return;
  if (has_fixed_time_to_adapt(point, scenario)) {
    const SystemProperties system = scenario.system_properties();
    if (system.replicas > 1 && system.failover_time > scenario.challenge.adapt)
      config_.notes.slow_failovers[point.values] = slow_failover_line(config_, point, scenario);
    return;
  }
  append_unique(lengthened_, '"' + point.challenge + '"');
  times_to_adapt_.insert(needed);
  set_value(point.config, kTimeToAdapt, JsonValue::of_string(text_of(needed)));
  read = read_scenario(point.config, config_.file, config_.folder, *config_.registries);
}

void ProblemFit::place_window_of(Point& point, ReadScenario& read) {
  if (config_.resolved) return;
  for (const std::string& line : place_window(point.config, read, config_))
    append_unique(config_.notes.lines, line);
}

bool ProblemFit::admit_challenge(const Point& point, const Scenario& scenario) {
  if (point.challenge.empty() || point.challenge == kNormalChallenge || scenario.study() != nullptr)
    return true;
  std::string reason;
  for (const EventConfig& event : scenario.events) {
    if (reason.empty()) reason = why_cluster_cannot_face(event, scenario);
  }
  if (!reason.empty()) impossible_.try_emplace(point.challenge, reason);
  return reason.empty();
}

void ProblemFit::note_read_guarantees(const Point& point, const Scenario& scenario) {
  if (!scenario.challenge.on || scenario.study() != nullptr) return;
  const auto& reads = scenario.system_part<ReadGuarantees>();
  if (reads.guarantees_fresh_reads()) config_.notes.with_fresh_reads.insert(point.values);
  const auto challenge = std::ranges::find(challenges_, point.challenge, &NamedChallenge::name);
  if (challenge != challenges_.end() && strikes_only_caches(*challenge) && !reads.may_cache_reads())
    config_.notes.inapplicable.insert(point.values);
}

void ProblemFit::note_kind_of_challenge(const Point& point) {
  const auto challenge = std::ranges::find(challenges_, point.challenge, &NamedChallenge::name);
  if (challenge == challenges_.end()) return;
  const auto is_stated_by_user = [&](const char* setting) {
    const JsonValue* time = value_at(point.config, setting);
    return time != nullptr && (!time->is_assumed || is_from_option(*time)) &&
           states_nonzero_time(*time);
  };
  if (std::ranges::any_of(std::array{"/warmup", "/challenge/at", kTimeToAdapt, "/challenge/window"},
                          is_stated_by_user))
    config_.notes.with_own_times.insert(point.challenge);
  const JsonValue* events = find_swept_value(challenge->changes, "/events");
  const auto sets_strength = [&](const std::string& set) {
    return !challenge->strength.name.empty() && set.contains(challenge->strength.name + "=");
  };
  if (events != nullptr && events->is_assumed && std::ranges::none_of(config_.set, sets_strength))
    config_.notes.common_challenges.insert(point.challenge);
}

void ProblemFit::finish(std::vector<Problem>& errors) {
  std::vector<std::string>& lines = config_.notes.lines;
  if (!unserved_designs_.empty() && !runs_unavailable_ && errors.empty()) {
    std::erase_if(config_.points, [&](const Point& p) {
      return unserved_designs_.contains(without_challenge(p.values));
    });
    if (!config_.points.empty()) config_.first = std::make_shared<Scenario>(config_.scenario(0));
  }
  if (!lengthened_.empty()) {
    lines.insert(lines.begin(), fmt::format("Time to adapt: {}{} in {}, to cover detection and "
                                            "failover (--set challenge.adapt overrides it)",
                                            times_to_adapt_.size() > 1 ? "up to " : "",
                                            readable_us(microseconds(*times_to_adapt_.rbegin())),
                                            join_with_and(lengthened_)));
  }
  for (const auto& [reason, designs] : unavailable_) {
    lines.push_back(fmt::format("{}: {}, because {}",
                                runs_unavailable_ ? "Hypothetical" : "Left out",
                                join_with_and(designs), reason));
    if (config_.points.empty() && impossible_.empty())
      errors.push_back({.setting = "/designs",
                        .what = "none remains, because " + reason,
                        .instead = "--design runs one anyway",
                        .place = config_.file});
  }
  for (const auto& [challenge, reason] : impossible_) {
    const bool is_possible_elsewhere =
        std::ranges::contains(config_.points, challenge, &Point::challenge);
    if (is_possible_elsewhere || config_.points.empty()) {
      errors.push_back({.setting = "/challenges/" + escape_pointer_segment(challenge),
                        .what = (is_possible_elsewhere ? "at some points, " : "") + reason,
                        .instead = is_possible_elsewhere ? how_to_leave_out(challenge) : "",
                        .place = config_.file});
    }
    std::erase(config_.challenges, challenge);
    config_.notes.impossible_challenges.push_back(challenge);
    lines.push_back(fmt::format("Not possible: \"{}\", because {}", challenge, reason));
  }
}

}  // namespace shardsim
