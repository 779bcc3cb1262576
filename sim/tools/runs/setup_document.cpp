#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>

#include "sim/cluster/stated_assumptions.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/text.h"
#include "sim/config/value_origin.h"
#include "sim/products/products.h"
#include "sim/scenario/product_defaults.h"
#include "sim/scenario/stored_space.h"
#include "sim/tools/assessment/not_modeled.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/event_text.h"
#include "sim/tools/runs/run_document.h"
#include "sim/tools/runs/stated_values.h"
#include "sim/tools/settings/schema_settings.h"

namespace shardsim {

namespace {

/// A header has the user's numbers, not what the challenges make of them.
std::optional<ConfigFile> with_first_challenge_only(const ConfigFile& config) {
  if (config.challenges.size() < 2) return {};
  ConfigFile first = config;
  std::erase_if(first.points, [&](const Point& p) { return p.challenge != config.challenges[0]; });
  return first;
}

class ConfigFormatter {
 public:
  ConfigFormatter(const ConfigFile& config, const MetricValues& run,
                  std::vector<std::string> varied, std::size_t point = 0)
      : first_challenge_(with_first_challenge_only(config)),
        config_(first_challenge_ ? *first_challenge_ : config),
        run_(run),
        scenario_(config_.known_scenario(point)),
        varied_(std::move(varied)),
        challenges_have_events_(first_challenge_ &&
                                std::ranges::any_of(config.points, &Point::has_events)) {
    ReadReport report =
        read_scenario(config_.points[point].config, config.file, config.folder, *config.registries)
            .report;
    values_ = std::move(report.values);
    supplied_ = std::move(report.supplied);
    std::ranges::copy(config_.settings_varying_across_sweep(), std::back_inserter(varied_));
    if (std::ranges::count(varied_, "/product") == 0 && !has_schema()) add_derived_variations();
    stated_ = stated_values_of(config_, [this](std::string_view s) { return is_swept(s); });
  }

  std::string describe_simulated_setup() const {
    const std::string nodes = describe_nodes();
    const std::string cores = format_setting_as_count("/cluster/node/servers", "core");
    std::vector<std::string> parts{describe_system(),
                                   cores.empty()   ? nodes
                                   : nodes.empty() ? cores + " per node"
                                                   : nodes + " x " + cores,
                                   describe_topology(false),
                                   describe_routers(),
                                   describe_replica_settings(),
                                   describe_spread(),
                                   describe_placement(),
                                   data_size_text(),
                                   describe_offered_load()};
    std::erase(parts, "");
    const bool has_events_of_one_challenge =
        first_challenge_ && config_.challenges[0] != kNormalChallenge;
    const std::string events = has_events_of_one_challenge ? "" : describe_events_and_faults();
    return join_with_commas(parts) + (events.empty() ? "" : "; " + events);
  }

  std::string describe_given_values() const {
    std::vector<std::string> parts = stated_.given;
    if (stated_.has_given_mix && shows_mix() &&
        (stated_.has_mix_from_option || !config_.challenges.empty()))
      parts.push_back(describe_operation_mix());
    if (parts.empty() || !stated_.rate_replaces_devices) return join_with_commas(parts);
    return join_with_commas(parts) + "; the load follows rate, not devices and interval";
  }

  /// Empty unless `shards` gives nodes that form no replica sets.
  std::string describe_shards_without_replica_sets() const {
    const std::string sets = setting_as_text("/store/replication/replica_sets");
    if (stated_.shards.empty() || sets.empty() || sets == "dedicated" ||
        scenario_->system_properties().replicas == 1)
      return {};
    return fmt::format(
        "Note: shards={0} gives {1} nodes, and each node is a shard; for {0} replica sets, add "
        "--set store.replication.replica_sets=dedicated",
        stated_.shards, scenario_->cluster.nodes);
  }

  std::string describe_assumed_defaults() const {
    std::vector<std::string> parts = stated_.assumed;
    if (!parts.empty() && !stated_.has_given_mix && shows_mix() && !is_default(kMixTarget))
      parts.push_back(describe_operation_mix());
    const auto add = [&](std::string_view setting, const std::string& text) {
      if (is_default(setting) && !is_supplied_workload(setting) && !text.empty())
        parts.push_back(text);
    };
    const auto add_value = [&](std::string_view setting, const char* pattern) {
      add(setting, format_setting(setting, pattern));
    };
    const auto add_size = [&](std::string_view setting) {
      if (data_size_text() != key_count_text()) add(setting, key_count_text());
    };
    const bool has_trace = replays_trace();
    const bool imported = find_setting("/store/shards/file") != nullptr;
    const bool has_table = has_schema() || find_setting("/table/rows") != nullptr;
    if (has_table) add("/product", "a generic Dynamo-style store (\"product\" names yours)");
    if (!has_schema()) {
      add_size("/table/rows");
      add_value("/table/row_size", "{} rows");
    }
    if (!has_trace && !has_schema() && is_default("/workload/preset") &&
        is_default("/workload/profile")) {
      if (!has_table && !imported) add("/workload/keys/distribution", describe_key_distribution());
      if (has_distribution_from_shorthand()) parts.push_back(describe_key_distribution());
      add("/workload/mix", describe_operation_mix());
    }
    if (!has_trace && !has_table) {
      add_size("/workload/keys/count");
      add_value("/workload/value_size", "{} values");
    }
    add_value("/" + setting_as_text("/system") + "/compression", "{}x compression");
    if (setting_as_text("/workload/history/size") == "0B" &&
        value_at(config_.points[0].config, "/orders/retention") == nullptr)
      add_value("/orders/past_orders", "{} stored orders per customer");
    if (is_listed(setting_as_text("/system"), "orders time_series") &&
        setting_as_text("/workload/history/follows_skew") == "false")
      parts.emplace_back("skew affects only the load, not the stored data");
    if (!has_trace && !is_swept("/workload/keys/count") &&
        !is_swept("/" + setting_as_text("/system") + "/followers")) {
      std::ranges::move(
          scenario_->system_part<StatedAssumptions>().derived_assumptions(
              std::strtoull(setting_as_text("/workload/keys/count").c_str(), nullptr, 10)),
          std::back_inserter(parts));
    }
    if (!config_.challenges.empty())
      std::ranges::move(describe_terms_of_scorecard(), std::back_inserter(parts));
    if (const std::string costs = describe_deciding_costs(); !costs.empty()) parts.push_back(costs);
    std::ranges::move(std::ranges::count(varied_, "/product") > 0
                          ? describe_each_product()
                          : describe_servers_and_routers(false),
                      std::back_inserter(parts));
    if (const std::string topology = describe_topology(true); !topology.empty())
      parts.push_back(topology);
    if (const std::string caches = describe_free_caches(); !caches.empty()) parts.push_back(caches);
    add("/cluster/node/contention", describe_contention());
    add("/cluster/node/memory", "all data in memory");
    if (has_limited_space(scenario_->cluster)) {
      parts.emplace_back("no space for compaction or snapshots");
    } else if (scenario_->challenge.on) {
      parts.emplace_back("unlimited disks");
    }
    if (setting_as_text("/store/replication/replicas") != "1") {
      if (has_replica_sets()) {
        add_value("/store/replication/read_quorum", "R={}");
        add_value("/store/replication/write_quorum", "W={}");
      }
      if (setting_as_text("/store/replication/read_from") == "all")
        add("/store/replication/read_from", "reads go to all replicas");
    }
    if (has_trace && !is_swept("/system") && !is_swept("/store/key_scheme") &&
        !scenario_->system_properties().key_hash &&
        setting_as_text("/store/placement/strategy") != "range")
      parts.emplace_back("a random hash of partition keys");
    if (setting_as_text("/store/subrequests") == "per_partition") {
      add_value("/store/placement/slots", "{} partitions");
      add("/store/subrequests", "one subrequest per partition");
    }
    if (!imported && find_setting("/store/placement/epsilon") != nullptr)
      parts.emplace_back("epsilon bounds partitions per node, not requests as in HAProxy");
    if (run_["/metrics/rebalance/count"] > 0 || challenges_have_events_) {
      if (setting_as_text("/store/rebalance/on_join") == "stay")
        add("/store/rebalance/on_join", "a join moves no data");
      if (setting_as_text("/store/rebalance/receive_throttle") != "0B")
        add_value("/store/rebalance/receive_throttle", "at most {}/s into a node");
      if (setting_as_text("/store/rebalance/instant") == "true") {
        parts.emplace_back("data moves at once and at no cost");
      } else if (setting_as_text("/store/rebalance/batch") == "0") {
        add_value("/store/rebalance/throttle", "rebalancing at {}/s per node");
      } else {
        add_value("/store/rebalance/batch", "rebalancing {} records per call");
      }
    }
    const bool nodes_marked_down = run_["/metrics/faults/suspected"] > 0 || challenges_have_events_;
    if (run_[kErrorRate] > 0 || nodes_marked_down) {
      add_value("/clients/timeout", "{} timeout");
      if (scenario_->clients.batch_timeout)
        add_value("/clients/batch_timeout", "{} for batch work");
      add_value("/clients/retries", "up to {} retries");
    }
    // A shard list can set this default after the config has been read.
    if (nodes_marked_down && !is_swept("/cluster/node/database") && !is_swept("/store/shards")) {
      const Duration delay = failure_detection_delay(scenario_->cluster);
      if (scenario_->cluster.detector == DetectorKind::timeout) {
        add("/cluster/failure_detection", "failure detection in " + text_of(delay));
      } else if (!is_swept("/cluster/detector") && !is_swept("/cluster/phi") &&
                 !is_swept("/cluster/heartbeat") && !is_swept("/cluster/network/loss")) {
        parts.push_back(
            fmt::format("failure detection in {} (phi accrual)", readable_us(microseconds(delay))));
      }
    }
    if (run_["/metrics/replication/leaders/elections"] > 0 && !is_swept("/cluster/node/database")) {
      add_value("/store/replication/election_timeout_max", "elections within {}");
      if (setting_as_text("/store/replication/lease") != "0s")
        add_value("/store/replication/lease", "a lease of {}");
    }
    return join_with_commas(parts);
  }

 private:
  /// What a verdict rests on besides the load, the machines and the strengths.
  std::vector<std::string> describe_terms_of_scorecard() const {
    std::vector<std::string> terms =
        scenario_->system_part<StatedAssumptions>().deciding_settings();
    const auto is_assumed = [this](const std::string& setting) {
      const JsonValue* value = value_at(config_.points[0].config, setting);
      return !is_swept(setting) &&
             (value == nullptr || (value->is_assumed && !is_from_option(*value)));
    };
    for (const std::string name : {"at", "adapt"}) {  // "normal" has no time to adapt
      if (const JsonValue* time =
              config_.resolution ? value_at(config_.resolution->first.config, "/challenge/" + name)
                                 : nullptr)
        terms.push_back(fmt::format("challenge.{}={}", name, time->text));
    }
    terms.push_back("challenge.window=" + text_of(scenario_->challenge.window));
    if (const NodeConfig& node = scenario_->cluster.node; node.storage.reads_from_disk()) {
      terms.push_back("disk.read=" + text_of(node.storage.read.mean()));
      terms.push_back(fmt::format("disk.places={}", node.storage.places));
    }
    std::erase_if(terms, [&](const std::string& term) {
      const std::string setting =
          to_json_pointer(full_setting_name(term.substr(0, term.find('=')), ""));
      return !is_assumed(setting) ||
             (is_swept("/cluster/nodes") && setting_as_text(setting) == "auto");
    });
    return terms;
  }

  /// " (get 190us, put 250us)" for a scorecard, whose verdict depends on the absolute times.
  std::string describe_default_service_times(const std::vector<std::string>& given) const {
    const ServiceConfig& service = scenario_->cluster.node.service;
    std::vector<std::string> parts;
    for (const auto& [name, time] : {std::pair{"coordinate", service.coordinate.mean()},
                                     {"get", service.get.mean()},
                                     {"put", service.put.mean()},
                                     {"scan", service.scan.mean()},
                                     {"scan_row", service.scan_row.mean()},
                                     {"multi_put", service.multi_put.mean()},
                                     {"read_kib", service.read_kib}}) {
      if (time > Duration{0} && std::ranges::count(given, name) == 0)
        parts.push_back(fmt::format("{} {}", name, text_of(time)));
    }
    return config_.challenges.empty() || parts.empty() ? "" : " (" + join_with_commas(parts) + ")";
  }

  std::string describe_deciding_costs() const {
    const auto* size = find_setting("/workload/value_size");
    if (size == nullptr || is_swept("/workload/value_size") || is_swept("/cluster/node/service") ||
        is_swept("/feed/page"))
      return {};
    const auto sizes = parse_sizes(parse_json(size->value, config_.file)).value;
    if (!sizes) return {};
    return scenario_->system_part<StatedAssumptions>().deciding_costs(
        scenario_->cluster.node.service, Bytes{std::llround(sizes->bytes().mean())});
  }

  /// Adds the settings whose defaults follow a swept one, as quorums follow the replication factor.
  void add_derived_variations() {
    constexpr std::size_t kMaxResolved = 16;
    const std::size_t designs = config_.points.size() / config_.replications;
    const std::size_t count = std::min(designs, kMaxResolved);
    for (std::size_t i = 1; i < count; ++i) {
      const Point& point = config_.points[i * (designs - 1) / (count - 1) * config_.replications];
      for (const ResolvedValue& v :
           read_scenario(point.config, config_.file, config_.folder, *config_.registries)
               .report.values) {
        const ResolvedValue* first = find_setting(v.pointer);
        if (first != nullptr && first->value != v.value) append_unique(varied_, v.pointer);
      }
    }
  }

  std::vector<std::string> describe_servers_and_routers(bool is_product_swept) const {
    std::vector<std::string> parts;
    if (const DatabaseProduct& product = *scenario_->cluster.product; !product.version.empty())
      parts.push_back(
          fmt::format("{} {}", is_product_swept ? "version" : product.name, product.version));
    if (const std::string times = describe_service_times(); !times.empty()) parts.push_back(times);
    if (setting_as_text("/cluster/routers/enabled") == "true" &&
        !is_swept("/cluster/routers/count") && !scenario_->cluster.routers.count)
      parts.emplace_back("enough routers");
    return parts;
  }

  /// For a sweep over products: "citus (default postgresql service times, enough routers)".
  std::vector<std::string> describe_each_product() const {
    std::vector<std::string> names;
    std::vector<std::string> parts;
    for (std::size_t point = 0; point < config_.points.size(); ++point) {
      const JsonValue* product = value_at(config_.points[point].config, "/product");
      const std::string name = product == nullptr ? "generic" : product->text;
      if (std::ranges::count(names, name) > 0) continue;
      names.push_back(name);
      ConfigFormatter own{config_, run_, varied_, point};
      std::erase(own.varied_, "/product");
      if (const auto assumed = own.describe_servers_and_routers(true); !assumed.empty())
        parts.push_back(fmt::format("{} ({})", name, join_with_commas(assumed)));
    }
    return parts;
  }

  const ResolvedValue* find_setting(std::string_view setting) const {
    const auto found = std::ranges::find(values_, setting, &ResolvedValue::pointer);
    return found == values_.end() ? nullptr : &*found;
  }

  bool replays_trace() const { return find_setting("/workload/trace/file") != nullptr; }
  bool has_schema() const { return has_several_tables(config_.points.front().config); }

  static bool is_default_value(const ResolvedValue& v) {
    return v.origin == "default" || is_product_origin(v.origin);
  }

  /// Whether the sweep sets the setting, or a product on which its default depends.
  bool is_swept(std::string_view setting) const {
    const ResolvedValue* value = find_setting(setting);
    const bool products_may_set = is_within(setting, "/store") || is_within(setting, "/cluster");
    if (value != nullptr && is_default_value(*value) && products_may_set &&
        std::ranges::count(varied_, "/product") > 0)
      return true;
    return std::ranges::any_of(varied_,
                               [&](const std::string& v) { return settings_overlap(setting, v); });
  }

  /// A setting's value as text; empty if the setting is swept or does not apply.
  std::string setting_as_text(std::string_view setting) const {
    const ResolvedValue* v = find_setting(setting);
    return v == nullptr || is_swept(setting) ? "" : value_text(v->value);
  }

  /// Whether the config sets neither this setting nor one below it.
  bool is_default(std::string_view setting) const {
    return find_setting(setting) != nullptr && !is_swept(setting) &&
           std::ranges::none_of(values_, [&](const ResolvedValue& v) {
             return is_within(v.pointer, setting) && !is_default_value(v);
           });
  }

  /// Whether a preset, profile, trace or data file supplies this setting of the workload.
  bool is_supplied_workload(std::string_view setting) const {
    return is_within(setting, "/workload") &&
           std::ranges::count(supplied_, setting, &SuppliedSetting::setting) > 0;
  }

  std::string format_setting(std::string_view setting, const char* pattern) const {
    const std::string text = setting_as_text(setting);
    return text.empty() ? "" : fmt::format(fmt::runtime(pattern), text);
  }

  std::string format_setting_as_count(std::string_view setting, std::string_view noun) const {
    const std::string text = setting_as_text(setting);
    return text.empty() ? "" : fmt::format("{} {}{}", text, noun, text == "1" ? "" : "s");
  }

  std::string describe_system() const {
    const std::string product = setting_as_text("/product");
    const bool is_named = !product.empty() && !scenario_->cluster.product->is_generic();
    // The title begins with the name, which for a design problem is that of its system.
    if (!is_named && !config_.challenges.empty() && config_.name == setting_as_text("/system"))
      return {};
    return setting_as_text("/system") + (is_named ? " on " + product : "");
  }

  /// Whether each shard is a replica set on its own nodes, of the same size at every point.
  bool has_replica_sets() const {
    return setting_as_text("/store/replication/replica_sets") == "dedicated" &&
           !is_swept("/store/replication/replicas") && !is_swept("/cluster/nodes");
  }

  /// "12 nodes", or "4 shards x 3 nodes".
  std::string describe_nodes() const {
    if (!has_replica_sets()) return format_setting_as_count("/cluster/nodes", "node");
    const std::uint32_t size = scenario_->system_properties().nodes_per_shard;
    const std::uint32_t shards = scenario_->cluster.nodes / size;
    return format_counted_noun(shards, "shard") + " x " + format_counted_noun(size, "node");
  }

  /// "3 zones, 4 racks per zone": the levels that the config leaves at their defaults, or else
  /// those that it or its shard list sets. One region goes without saying.
  std::string describe_topology(bool of_defaults) const {
    const TopologyConfig& topology = scenario_->cluster.topology;
    std::vector<std::string> parts;
    const auto add = [&](const std::string& noun, std::uint32_t TopologyConfig::*count,
                         const char* unit) {
      const std::string setting = "/cluster/topology/" + noun + "s";
      const ResolvedValue* value = find_setting(setting);
      // No product sets the topology, so is_swept() would hide too much.
      const auto overlaps = [&](const std::string& v) {
        return settings_overlap(setting, v) || (is_within(v, "/store/shards"));
      };
      if (value == nullptr || std::ranges::any_of(varied_, overlaps)) return;
      if (of_defaults == (is_default_value(*value) && topology.*count == TopologyConfig{}.*count))
        parts.push_back(format_counted_noun(topology.*count, noun) + unit);
    };
    if (topology.regions > 1) add("region", &TopologyConfig::regions, "");
    add("zone", &TopologyConfig::zones, topology.regions > 1 ? " per region" : "");
    add("rack", &TopologyConfig::racks, " per zone");
    return join_with_commas(parts);
  }

  /// Covers all points of a sweep, since the first often has no mitigation.
  std::string describe_free_caches() const {
    std::uint32_t count = scenario_->system_properties().free_caches;
    const bool may_differ = is_swept("/store/mitigations") || is_swept("/store/caches");
    for (std::size_t point = 0; may_differ && count == 0 && point < config_.points.size(); ++point)
      count = config_.known_scenario(point)->system_properties().free_caches;
    if (count == 0) return {};
    return count == 1
               ? "1 free cache or coalescer that never fails (store.caches)"
               : fmt::format("{} free caches or coalescers that never fail (store.caches)", count);
  }

  std::string describe_routers() const {
    if (setting_as_text("/cluster/routers/enabled") != "true" || !scenario_->cluster.routers.count)
      return {};
    const std::string routers = format_setting_as_count("/cluster/routers/count", "router");
    const std::string cores = format_setting_as_count("/cluster/routers/cores", "core");
    return routers.empty() || cores.empty() ? routers : routers + " x " + cores;
  }

  std::string describe_replica_settings() const {
    if (has_replica_sets()) return {};
    std::string factor = format_setting("/store/replication/replicas", "RF {}");
    if (factor == "RF 1") return factor;
    const auto quorum = [&](const std::string& operation, const char* pattern) {
      const std::string level = "/store/replication/" + operation + "_level";
      if (is_swept(level)) return std::string{};
      const bool is_count = setting_as_text(level) == "count";
      return format_setting(is_count ? "/store/replication/" + operation + "_quorum" : level,
                            pattern);
    };
    std::vector<std::string> how{quorum("read", "R={}"), quorum("write", "W={}"),
                                 setting_as_text("/store/replication/scheme")};
    std::erase_if(how, [](const std::string& s) { return s.empty() || s == "leaderless"; });
    if (how.empty()) return factor;
    const std::string details = join_with_commas(how);
    return factor.empty() ? details : fmt::format("{} ({})", factor, details);
  }

  /// Empty in the usual case, in which each replica has a zone of its own in the only region.
  std::string describe_spread() const {
    const SystemProperties store = scenario_->system_properties();
    const TopologyConfig& topology = scenario_->cluster.topology;
    const bool shares_zones =
        topology.zones > 1 && (store.replicas > topology.zones || store.spread < Spread::zone);
    if (store.replicas == 1 || (topology.regions == 1 && !shares_zones) ||
        is_swept("/cluster/topology") || find_setting("/store/shards/file") != nullptr)
      return {};
    return format_setting("/store/replication/spread", "replicas spread over {}s");
  }

  std::string describe_placement() const {
    if (find_setting("/store/shards/file") != nullptr)
      return format_setting("/store/shards/file", "shards from {}");
    const std::string strategy = setting_as_text("/store/placement/strategy");
    const std::string vnodes = format_setting_as_count("/store/placement/virtual_nodes", "vnode");
    if (strategy.empty()) return {};
    return strategy + (vnodes.empty() ? " placement" : " with " + vnodes) + describe_key_hash();
  }

  /// " (key hash xxh64)" if the names of a trace's keys select their nodes.
  std::string describe_key_hash() const {
    const std::optional<KeyHash> hash = scenario_->system_properties().key_hash;
    if (!replays_trace() || !hash || hash->name == kNoKeyHash ||
        is_swept("/store/placement/hash") || is_swept("/store/placement/partitioner"))
      return {};
    return fmt::format(" (key hash {})", hash->name);
  }

  /// Swept events and faults differ between the points, which the table names.
  std::string describe_events_and_faults() const {
    constexpr std::size_t kMaxListed = 4;
    std::vector<std::string> parts;
    const auto add = [&](const std::string& list, const auto& entries, const auto& describe) {
      std::vector<std::string> own;
      for (std::size_t i = 0; i < entries.size(); ++i) {
        if (!is_swept(fmt::format("/{}/{}", list, i))) own.push_back(describe(entries[i]));
      }
      if (own.size() > kMaxListed + 1) {
        const std::size_t more = own.size() - kMaxListed;
        own.resize(kMaxListed);
        own.push_back(fmt::format("{} more {}", more, list));
      }
      const auto overlaps = [&](const std::string& s) { return settings_overlap("/" + list, s); };
      if (std::ranges::any_of(config_.settings_varying_across_sweep(), overlaps))
        own.push_back("swept " + list);
      parts.insert(parts.end(), own.begin(), own.end());
    };
    add("events", scenario_->events, describe_event);
    add("faults", scenario_->faults, describe_random_fault);
    return join_with_commas(parts);
  }

  std::string key_count_text() const {
    const bool has_table = find_setting("/table/rows") != nullptr;
    const std::string count = setting_as_text(has_table ? "/table/rows" : "/workload/keys/count");
    if (count.empty() || (!has_table && is_supplied_workload(kKeyCountTarget))) return {};
    return readable_count(std::strtod(count.c_str(), nullptr)) + (has_table ? " rows" : " keys");
  }

  std::string data_size_text() const {
    if (has_schema()) {
      const auto tables = value_at(config_.points.front().config, "/table/tables")->members.size();
      return format_counted_noun(static_cast<double>(tables), "table");
    }
    double bytes = 0;
    if (run_.text("/metrics/hotspot/storage/loads_by") == "id") {
      for (const double node : run_.number_list("/metrics/hotspot/storage/loads")) bytes += node;
    }
    const bool same = !is_swept("/workload/keys/count") && !is_swept("/workload/value_size") &&
                      !is_swept("/store/replication/replicas") &&
                      !is_swept("/" + setting_as_text("/system"));
    return bytes > 0 && same ? readable_bytes(bytes) + " stored" : key_count_text();
  }

  std::string closed_loop_text() const {
    std::string clients =
        format_setting_as_count("/workload/arrivals/clients", "closed-loop client");
    const ResolvedValue* v = find_setting("/workload/arrivals/max_rate");
    if (clients.empty() || v == nullptr || is_swept(v->pointer)) return clients;
    const Rate limit = parse_rate(parse_json(v->value, v->pointer)).value.value_or(Rate{0});
    return limit.per_second > 0 ? clients + " at up to " + format_rate(limit.per_second) : clients;
  }

  std::string arrival_rate_text() const {
    const ResolvedValue* v = find_setting("/workload/arrivals/rate");
    if (v == nullptr || is_swept(v->pointer)) return {};
    const Parsed<Rate> constant = parse_rate(parse_json(v->value, v->pointer));
    return constant.value ? format_rate(constant.value->per_second) : "a changing rate";
  }

  std::string describe_offered_load() const {
    std::string text = config_.points.front().closed_loop
                           ? closed_loop_text()
                           : format_setting("/workload/trace/file", "trace {}");
    if (text.empty()) text = arrival_rate_text();
    const std::string duration = scenario_->challenge.on ? "" : setting_as_text("/duration");
    return text.empty() || duration.empty() ? text + duration : text + " for " + duration;
  }

  /// The user then gave a count or a total share, and equal keys are an assumption.
  bool has_distribution_from_shorthand() const {
    constexpr std::string_view kSetting = "/workload/keys/distribution";
    const Point& point = config_.points.front();
    if (!point.given || is_swept(kSetting) || value_at(point.config, kSetting) == nullptr)
      return false;
    const JsonValue given = parse_json(*point.given, config_.file);
    return !config_.resolved && value_at(given, fmt::format("/settings{}", kSetting)) == nullptr;
  }

  std::string describe_key_distribution() const {
    const std::string exponent = setting_as_text("/workload/keys/distribution/zipf/exponent");
    const std::string kind =
        exponent.empty() ? setting_as_text("/workload/keys/distribution") : "Zipf " + exponent;
    const double hottest =
        is_swept("/workload/keys") ? NAN : run_["/metrics/workload/top_1_share/expected"];
    return (kind == "hotspot" ? "two groups of equal" : kind) + " keys" +
           (hottest > 0 ? fmt::format(" (hottest key {})", format_percent(hottest)) : "");
  }

  /// The first point of a selection may have a challenge's mix instead.
  bool shows_mix() const {
    const JsonValue* mix = value_at(config_.points.front().config, kMixTarget);
    return !is_swept(kMixTarget) && (!replays_trace() || !is_supplied_workload(kMixTarget)) &&
           (mix == nullptr || origin_of(*mix).source != ValueSource::challenge);
  }

  std::string describe_operation_mix() const {
    const ResolvedValue* v = find_setting("/workload/mix");
    std::vector<std::string> shares;
    const JsonValue mix = parse_json(v == nullptr ? "{}" : v->value, "mix");
    double total = 0;
    for (const auto& [name, share] : mix.members) total += share.number();
    for (const auto& [name, share] : mix.members)
      shares.push_back(fmt::format("{:.3g}% {}", 100 * share.number() / total, name));
    return fmt::format("{}", fmt::join(shares, " + "));
  }

  /// The contention model. Its absence is stated only where one key has a large share of the load.
  std::string describe_contention() const {
    constexpr double kHotKeyShare = 0.01;
    if (is_swept("/cluster/node/database")) return {};
    const NodeConfig& node = scenario_->cluster.node;
    if (node.contention.kind == Contention::row_locks) return "row locks";
    if (node.contention.kind == Contention::shard_per_core) return "shard per core";
    const bool has_hot_key =
        run_.value_or("/metrics/workload/top_1_share/expected", 0) >= kHotKeyShare;
    return has_hot_key && node.servers > 1 ? "no per-key contention" : "";
  }

  std::string describe_service_times() const {
    if (has_measured_costs(config_.points.front().config))
      return "measured statement times are CPU time";
    const std::string database = setting_as_text("/cluster/node/database");
    if (database.empty() || is_swept("/cluster/node/service")) return {};
    std::vector<std::string> given;
    bool any_default = false;
    for (const ResolvedValue& v : values_) {
      if (!is_within(v.pointer, "/cluster/node/service")) continue;
      any_default = any_default || v.origin == "default";
      if (v.origin != "default") given.push_back(v.pointer.substr(v.pointer.rfind('/') + 1));
    }
    if (!any_default) return {};
    const DatabaseProduct& product = *scenario_->cluster.product;
    const bool is_borrowed = !product.is_generic() && database != product.own_database &&
                             is_default("/cluster/node/database");
    return fmt::format(fmt::runtime(is_borrowed ? "service times borrowed from {}{}{}"
                                                : "default {} service times{}{}"),
                       database, given.empty() ? "" : " except ", fmt::join(given, "/")) +
           describe_default_service_times(given);
  }

  const std::optional<ConfigFile> first_challenge_;
  const ConfigFile& config_;
  const MetricValues& run_;
  std::shared_ptr<const Scenario> scenario_;
  std::vector<ResolvedValue> values_;
  std::vector<SuppliedSetting> supplied_;
  std::vector<std::string> varied_;
  bool challenges_have_events_;  ///< `run_` does not show their effects
  StatedValues stated_;
};

}  // namespace

Document scenario_setup_summary(const ConfigFile& config, const MetricValues& first_run,
                                std::vector<std::string> searched) {
  Document doc;
  if (config.first->study() != nullptr) {
    return doc.title(fmt::format("{}: study {}", config.name, config.first->study_kind().name))
        .text(config.question);
  }
  const bool is_search = !searched.empty();
  const ConfigFormatter setup{config, first_run, std::move(searched)};
  const std::string assumed = setup.describe_assumed_defaults();
  const std::string given =
      is_search && config.challenges.empty() ? "" : setup.describe_given_values();
  return doc.title(config.name + ": " + setup.describe_simulated_setup())
      .text(given.empty() ? "" : "Given: " + given)
      .text(assumed.empty() ? "" : "Assumed: " + assumed)
      .text(is_search ? "" : setup.describe_shards_without_replica_sets())
      .append(not_modeled_document(omissions_of(config)))
      .text(config.question.empty() ? "" : "Question: " + config.question,
            config.notes.common_challenges.empty() ? Verbosity::normal : Verbosity::verbose);
}

nlohmann::ordered_json setup_json(const ConfigFile& config, const MetricValues& first_run,
                                  std::vector<std::string> searched) {
  if (config.first->study() != nullptr) return {};
  const ConfigFormatter setup{config, first_run, std::move(searched)};
  nlohmann::ordered_json all{{"simulated", setup.describe_simulated_setup()},
                             {"assumed", setup.describe_assumed_defaults()}};
  if (const std::vector<AppliedOmission> omissions = omissions_of(config); !omissions.empty())
    all["not_modeled"] = not_modeled_json(omissions);
  return all;
}

}  // namespace shardsim
