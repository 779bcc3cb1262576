#include "sim/tools/output/assumed_defaults.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "sim/cluster/derived_quantities.h"
#include "sim/cluster/stated_assumptions.h"
#include "sim/config/parse_double.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/text.h"
#include "sim/config/value_origin.h"
#include "sim/products/products.h"
#include "sim/scenario/stored_space.h"
#include "sim/tools/config/node_rate.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/output/assumed_costs.h"
#include "sim/tools/results/declared_traits.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/schema_settings.h"

namespace shardsim {

namespace {

/// What a verdict rests on besides the load, the machines and the strengths.
std::vector<std::string> describe_terms_of_scorecard(const SetupSettings& setup) {
  std::vector<std::string> terms =
      setup.scenario().system_part<StatedAssumptions>().deciding_settings();
  const auto is_assumed = [&](const std::string& setting) {
    const JsonValue* value = value_at(setup.config().points[0].config, setting);
    return !setup.is_swept(setting) &&
           (value == nullptr || (value->is_assumed && !is_from_option(*value)));
  };
  for (const std::string name : {"at", "adapt"}) {  // "normal" has no time to adapt
    if (const JsonValue* time =
            setup.config().resolution
                ? value_at(setup.config().resolution->first.config, "/challenge/" + name)
                : nullptr)
      terms.push_back(fmt::format("challenge.{}={}", name, time->text));
  }
  terms.push_back("challenge.window=" + text_of(setup.scenario().challenge.window));
  if (const NodeConfig& node = setup.scenario().cluster.node; node.storage.reads_from_disk()) {
    terms.push_back("disk.read=" + text_of(node.storage.read.mean()));
    terms.push_back(fmt::format("disk.places={}", node.storage.places));
  }
  std::erase_if(terms, [&](const std::string& term) {
    const std::string setting =
        to_json_pointer(full_setting_name(term.substr(0, term.find('=')), ""));
    return !is_assumed(setting) ||
           (setup.is_swept("/cluster/nodes") && setup.setting_as_text(setting) == "auto");
  });
  return terms;
}

const SettingTraits& traits_of_setup(const SetupSettings& setup) {
  return traits_of_system(setup.scenario().system().name);
}

bool is_any_swept(const SetupSettings& setup, const std::vector<std::string_view>& settings) {
  return std::ranges::any_of(settings,
                             [&](std::string_view setting) { return setup.is_swept(setting); });
}

std::string describe_deciding_costs(const SetupSettings& setup) {
  const auto* size = setup.find_setting("/workload/value_size");
  if (size == nullptr || setup.is_swept("/workload/value_size") ||
      setup.is_swept("/cluster/node/service") ||
      is_any_swept(setup, traits_of_setup(setup).inputs_of_costs))
    return {};
  const auto sizes = parse_sizes(parse_json(size->value, setup.config().file)).value;
  if (!sizes) return {};
  return setup.scenario().system_part<StatedAssumptions>().deciding_costs(
      setup.scenario().cluster.node.service, Bytes{std::llround(sizes->bytes().mean())});
}

std::string describe_service_times(const SetupSettings& setup) {
  if (has_measured_costs(setup.config().points.front().config))
    return "measured statement times are CPU time";
  const std::string database = setup.setting_as_text("/cluster/node/database");
  if (database.empty() || setup.is_swept("/cluster/node/service")) return {};
  if (const auto& resolution = setup.config().resolution;
      resolution && value_at(resolution->first.config, kNodeRateSetting) != nullptr) {
    const std::uint32_t cores = resolution->node_rate_cores;
    return (cores > 0 ? fmt::format("node_rate at {}, ", format_counted_noun(cores, "core")) : "") +
           fmt::format("default {} costs of scanned rows and streaming", database);
  }
  std::vector<std::string> given;
  bool any_default = false;
  for (const ResolvedValue& v : setup.values()) {
    if (!is_within(v.pointer, "/cluster/node/service")) continue;
    any_default = any_default || v.origin == "default";
    if (v.origin != "default") given.push_back(v.pointer.substr(v.pointer.rfind('/') + 1));
  }
  if (!any_default) return {};
  constexpr std::size_t kMaxNamedSettings = 6;
  if (given.size() > kMaxNamedSettings) given = {fmt::format("{} stated ones", given.size())};
  const DatabaseProduct& product = *setup.scenario().cluster.product;
  const bool is_borrowed = !product.is_generic() && database != product.own_database &&
                           setup.is_default("/cluster/node/database");
  return fmt::format(fmt::runtime(is_borrowed ? "service times borrowed from {}{}{}"
                                              : "default {} service times{}{}"),
                     database, given.empty() ? "" : " except ", fmt::join(given, "/"));
}

std::vector<std::string> describe_servers_and_routers(const SetupSettings& setup,
                                                      bool is_product_swept) {
  std::vector<std::string> parts;
  if (const DatabaseProduct& product = *setup.scenario().cluster.product; !product.version.empty())
    parts.push_back(
        fmt::format("{} {}", is_product_swept ? "version" : product.name, product.version));
  if (const std::string times = describe_service_times(setup); !times.empty())
    parts.push_back(times);
  if (setup.setting_as_text("/cluster/routers/enabled") == "true" &&
      !setup.is_swept("/cluster/routers/count") && !setup.scenario().cluster.routers.count)
    parts.emplace_back("enough routers");
  return parts;
}

/// For a sweep over products: "citus (default postgresql service times, enough routers)".
std::vector<std::string> describe_each_product(const SetupSettings& setup) {
  std::vector<std::string> names;
  std::vector<std::string> parts;
  for (std::size_t point = 0; point < setup.config().points.size(); ++point) {
    const JsonValue* product = value_at(setup.config().points[point].config, "/product");
    const std::string name = product == nullptr ? "generic" : product->text;
    if (std::ranges::contains(names, name)) continue;
    names.push_back(name);
    const SetupSettings own = setup.of_product_at(point);
    if (const auto assumed = describe_servers_and_routers(own, true); !assumed.empty())
      parts.push_back(fmt::format("{} ({})", name, join_with_commas(assumed)));
  }
  return parts;
}

/// Covers all points of a sweep, since the first often has no mitigation.
std::string describe_free_caches(const SetupSettings& setup) {
  std::uint32_t count = setup.scenario().system_properties().free_caches;
  const bool may_differ = setup.is_swept("/store/mitigations") || setup.is_swept("/store/caches");
  for (std::size_t point = 0; may_differ && count == 0 && point < setup.config().points.size();
       ++point)
    count = setup.config().known_scenario(point)->system_properties().free_caches;
  if (count == 0) return {};
  return count == 1
             ? "1 free cache or coalescer that never fails (store.caches)"
             : fmt::format("{} free caches or coalescers that never fail (store.caches)", count);
}

/// The settings that cause a scatter-gather, at the first point of the sweep that has any.
std::vector<AssumedSetting> settings_of_fan_out(const SetupSettings& setup) {
  const ConfigFile& config = setup.config();
  const bool may_differ = is_any_swept(setup, traits_of_setup(setup).inputs_of_fan_out);
  auto settings = setup.scenario().system_part<StatedAssumptions>().settings_of_fan_out();
  for (std::size_t point = config.replications;
       may_differ && settings.empty() && point < config.points.size(); point += config.replications)
    settings = config.known_scenario(point)->system_part<StatedAssumptions>().settings_of_fan_out();
  return settings;
}

/// The user then gave a count or a total share, and equal keys are an assumption.
bool has_distribution_from_shorthand(const SetupSettings& setup) {
  constexpr std::string_view kSetting = "/workload/keys/distribution";
  const Point& point = setup.config().points.front();
  if (!point.given || setup.is_swept(kSetting) || value_at(point.config, kSetting) == nullptr)
    return false;
  const JsonValue given = parse_json(*point.given, setup.config().file);
  return !setup.config().resolved &&
         value_at(given, fmt::format("/settings{}", kSetting)) == nullptr;
}

/// " (hottest key 6.50%)"; empty for a share that loads no node.
std::string describe_hottest_key(const SetupSettings& setup) {
  constexpr double kMinShare = 0.001;
  const double hottest = setup.is_swept("/workload/keys")
                             ? NAN
                             : setup.run()["/metrics/workload/top_1_share/expected"];
  return hottest >= kMinShare ? fmt::format(" (hottest key {})", format_percent(hottest)) : "";
}

std::string describe_key_distribution(const SetupSettings& setup) {
  const std::string exponent = setup.setting_as_text("/workload/keys/distribution/zipf/exponent");
  const std::string kind =
      exponent.empty() ? setup.setting_as_text("/workload/keys/distribution") : "Zipf " + exponent;
  return (kind == "hotspot" ? "two groups of equal" : kind) + " keys" + describe_hottest_key(setup);
}

/// The contention model. Its absence is stated only where one key has a large share of the load.
std::string describe_contention(const SetupSettings& setup) {
  constexpr double kHotKeyShare = 0.01;
  if (setup.is_swept("/cluster/node/database")) return {};
  const NodeConfig& node = setup.scenario().cluster.node;
  if (node.contention.kind == Contention::row_locks) return "row locks";
  if (node.contention.kind == Contention::shard_per_core) return "shard per core";
  const bool has_hot_key =
      setup.run().value_or("/metrics/workload/top_1_share/expected", 0) >= kHotKeyShare;
  return has_hot_key && node.servers > 1 ? "no per-key contention" : "";
}

class AssumedDefaults {
 public:
  AssumedDefaults(const SetupSettings& setup, const MetricValues& run) : setup_(setup), run_(run) {}

  std::vector<Assumption> list() && {
    add_values_of_problem();
    add_load_and_data();
    add_costs();
    add_hardware();
    add_routing();
    add_moves();
    add_failures();
    return std::move(all_);
  }

 private:
  using enum Relevance;

  void add(std::string_view setting, std::string text, Relevance relevance = likely) {
    if (!text.empty()) all_.push_back({std::move(text), std::string{setting}, relevance});
  }
  void add_if_default(std::string_view setting, std::string text, Relevance relevance = likely) {
    if (setup_.is_default(setting) && !setup_.is_supplied_workload(setting))
      add(setting, std::move(text), relevance);
  }
  void add_value(std::string_view setting, const char* pattern, Relevance relevance = likely) {
    add_if_default(setting, setup_.format_setting(setting, pattern), relevance);
  }
  void add_size(std::string_view setting) {
    if (setup_.data_size_text() != setup_.key_count_text())
      add_if_default(setting, setup_.key_count_text(), relevance_of_sizes());
  }

  /// The sizes of the data decide a run whose busiest resource is a disk or its space.
  Relevance relevance_of_sizes() const {
    const ResourceKind busiest = run_.needs().highest().resource;
    return description_of(busiest).is_space() || busiest == ResourceKind::disk ? decisive
                                                                               : possible;
  }
  /// A scorecard states the times of its moves and failovers where they matter.
  Relevance relevance_of_events() const {
    return setup_.scenario().challenge.on ? routine : likely;
  }

  /// `assignment` is "name=value".
  std::string setting_of(const std::string& assignment) const {
    return to_json_pointer(full_setting_name(assignment.substr(0, assignment.find('=')),
                                             setup_.scenario().system().name));
  }

  void add_assignment(std::string assignment) {
    const std::string name = assignment.substr(0, assignment.find('='));
    std::string setting = setting_of(assignment);
    if (name.starts_with("consistency")) setting = "/store";
    Relevance relevance = routine;
    if (name == "zipf") {
      assignment += describe_hottest_key(setup_);
      relevance = likely;
    } else if (name == "value_size" || name == "retention" ||
               is_within(setting, "/cluster/node/disk")) {
      relevance = relevance_of_sizes();
    } else if (name == "interval") {
      relevance = possible;
    } else if (setting == "/cluster/failure_detection" &&
               (setup_.scenario().has_node_failures() ||
                (setup_.has_several_challenges() && setup_.challenges_have_events()))) {
      relevance = decisive;
    }
    add(setting, std::move(assignment), relevance);
  }

  void add_values_of_problem() {
    const StatedValues& stated = setup_.stated();
    for (const std::string& assignment : stated.assumed) {
      // assumed_costs() has the service times.
      if (!assignment.starts_with("service.")) add_assignment(assignment);
    }
    if (!stated.assumed.empty() && !stated.has_given_mix && setup_.shows_mix() &&
        !setup_.is_default(kMixTarget))
      add(kMixTarget, setup_.describe_operation_mix(), possible);
    if (setup_.config().challenges.empty()) return;
    for (std::string& term : describe_terms_of_scorecard(setup_)) add_assignment(std::move(term));
    if (stores_inserts_by_key(setup_.scenario()) && setup_.has_several_challenges() &&
        value_at(setup_.config().points[0].config, "/workload/keys/distribution/hotspot") ==
            nullptr)
      add("/workload", "no permanently large key (largest)");
  }

  void add_load_and_data() {
    const bool has_trace = setup_.replays_trace();
    const bool has_table = setup_.has_schema() || setup_.find_setting("/table/rows") != nullptr;
    if (has_table)
      add_if_default("/product", "a generic Dynamo-style store (\"product\" names yours)",
                     decisive);
    if (!setup_.has_schema()) {
      add_size("/table/rows");
      add_value("/table/row_size", "{} rows", relevance_of_sizes());
    }
    if (!has_trace && !setup_.has_schema() && setup_.is_default("/workload/preset") &&
        setup_.is_default("/workload/profile")) {
      if (!has_table && !is_imported())
        add_if_default("/workload/keys/distribution", describe_key_distribution(setup_));
      if (has_distribution_from_shorthand(setup_))
        add("/workload", describe_key_distribution(setup_));
      add_if_default("/workload/mix", setup_.describe_operation_mix(), possible);
    }
    if (!has_trace && !has_table) {
      add_size("/workload/keys/count");
      add_value("/workload/value_size", "{} values", relevance_of_sizes());
    }
    const auto& system = setup_.scenario().system_part<StatedAssumptions>();
    if (const Bytes overhead = setup_.scenario().cluster.node.storage.record_overhead;
        overhead.count > 0 && !setup_.is_swept("/cluster/node/database"))
      add_if_default("/cluster/node/record_overhead", text_of(overhead) + " of overhead per record",
                     relevance_of_sizes());
    const bool is_size_stated = setup_.setting_as_text("/workload/history/size") != "0B";
    for (const AssumedSetting& assumed : system.settings_of_stored_size(is_size_stated))
      add_value(assumed.pointer, assumed.wording,
                setup_.scenario().challenge.on ? relevance_of_sizes() : likely);
    if (const auto& resolution = setup_.config().resolution;
        resolution && resolution->data_size_replicas > 0)
      add("/workload",
          fmt::format("data_size at RF {} (other RFs store the same records)",
                      resolution->data_size_replicas),
          decisive);
    if (is_any_swept(setup_, traits_of_setup(setup_).inputs_of_assumptions)) return;
    const std::string count = has_trace ? "" : setup_.setting_as_text("/workload/keys/count");
    const std::uint64_t keys = text_as_number<std::uint64_t>(count).value_or(0);
    for (std::string& text : system.derived_assumptions(keys)) add("/workload", std::move(text));
    add_derived_quantities(keys);
  }

  /// Adds each derived workload quantity that the user has not stated, such as "20 followees per
  /// user".
  void add_derived_quantities(std::uint64_t keys) {
    for (const DerivedQuantity& q :
         setup_.scenario().system_part<DerivedQuantities>().derived_quantities(keys)) {
      const auto is_stated = [&](const std::string& assignment) {
        return setting_of(assignment) == q.setting;
      };
      if (std::ranges::any_of(setup_.stated().given, is_stated)) continue;
      add("/workload", fmt::format("{} {}", brief_count(q.value), q.title));
    }
  }

  void add_costs() {
    for (std::string& text : setup_.is_product_swept()
                                 ? describe_each_product(setup_)
                                 : describe_servers_and_routers(setup_, false))
      add(kServiceTimesSetting, std::move(text), decisive);
    const std::vector<Assumption> costs = assumed_costs(setup_, run_);
    all_.insert(all_.end(), costs.begin(), costs.end());
    add(kServiceTimesSetting, describe_deciding_costs(setup_), possible);
  }

  void add_hardware() {
    add("/cluster", setup_.describe_topology(true), routine);
    add("/cluster", describe_free_caches(setup_), decisive);
    add_if_default("/cluster/node/contention", describe_contention(setup_));
    add_if_default("/cluster/node/memory", "all data in memory", decisive);
    if (setup_.scenario().cluster.node.storage.reads_from_disk()) {
      for (const AssumedSetting& assumed :
           setup_.scenario().system_part<StatedAssumptions>().settings_of_disk_reads())
        add_value(assumed.pointer, assumed.wording);
    }
    if (has_limited_space(setup_.scenario().cluster)) {
      add("/cluster", "no space for compaction or snapshots", decisive);
    } else if (setup_.scenario().challenge.on) {
      add("/cluster", "unlimited disks", decisive);
    }
  }

  bool is_imported() const { return setup_.find_setting("/store/shards/file") != nullptr; }

  void add_routing() {
    for (const AssumedSetting& assumed : settings_of_fan_out(setup_))
      add_value(assumed.pointer, assumed.wording, decisive);
    if (setup_.setting_as_text("/store/replication/replicas") != "1") {
      if (setup_.has_replica_sets()) {
        add_value("/store/replication/read_quorum", "R={}");
        add_value("/store/replication/write_quorum", "W={}");
      }
      if (setup_.setting_as_text("/store/replication/read_from") == "all")
        add_if_default("/store/replication/read_from", "reads go to all replicas");
    }
    if (setup_.replays_trace() && !setup_.is_swept("/system") &&
        !setup_.is_swept("/store/key_scheme") && !setup_.scenario().system_properties().key_hash &&
        setup_.setting_as_text("/store/placement/strategy") != "range")
      add("/store", "a random hash of partition keys");
    if (setup_.setting_as_text("/store/subrequests") == "per_partition") {
      add_value("/store/placement/slots", "{} partitions");
      add_if_default("/store/subrequests", "one subrequest per partition");
    }
    if (!is_imported() && setup_.find_setting("/store/placement/epsilon") != nullptr)
      add("/store", "epsilon bounds partitions per node, not requests as in HAProxy", decisive);
  }

  void add_moves() {
    if (!(setup_.run()["/metrics/rebalance/count"] > 0) && !setup_.challenges_have_events()) return;
    const Relevance relevance = relevance_of_events();
    if (setup_.setting_as_text("/store/rebalance/on_join") == "stay")
      add_if_default("/store/rebalance/on_join", "a join moves no data");
    if (setup_.setting_as_text("/store/rebalance/receive_throttle") != "0B")
      add_value("/store/rebalance/receive_throttle", "at most {}/s into a node", relevance);
    if (setup_.setting_as_text("/store/rebalance/instant") == "true") {
      add("/store/rebalance", "data moves at once and at no cost");
    } else if (setup_.setting_as_text("/store/rebalance/batch") == "0") {
      add_value("/store/rebalance/throttle", "rebalancing at {}/s per node", relevance);
    } else {
      add_value("/store/rebalance/batch", "rebalancing {} records per call", relevance);
    }
  }

  void add_failures() {
    const Relevance relevance = relevance_of_events();
    const bool nodes_marked_down =
        setup_.run()["/metrics/faults/suspected"] > 0 || setup_.challenges_have_events();
    if (setup_.run()[kErrorRate] > 0 || nodes_marked_down) {
      add_value("/clients/timeout", "{} timeout", relevance);
      if (setup_.scenario().clients.batch_timeout)
        add_value("/clients/batch_timeout", "{} for batch work", relevance);
      add_value("/clients/retries", "up to {} retries", relevance);
    }
    // A queue that takes longer than the timeout is full of requests that nobody waits for.
    if (setup_.run()[kRecoveryTime] > 0 &&
        (setup_.run()["/metrics/requests/failed/rejected"] > 0 || setup_.run()[kWastedWork] > 0.5))
      add_value("/cluster/node/queue", "queues of {} jobs", decisive);
    if (setup_.is_swept("/cluster/node/database")) return;
    // A shard list can set this default after the config has been read.
    if (nodes_marked_down && !setup_.is_swept("/store/shards")) add_failure_detection(relevance);
    if (setup_.run()["/metrics/replication/leaders/elections"] > 0) {
      add_value("/store/replication/election_timeout_max", "elections within {}", relevance);
      if (setup_.setting_as_text("/store/replication/lease") != "0s")
        add_value("/store/replication/lease", "a lease of {}", relevance);
    }
  }

  void add_failure_detection(Relevance relevance) {
    constexpr const char* kSetting = "/cluster/failure_detection";
    const Duration delay = failure_detection_delay(setup_.scenario().cluster);
    if (setup_.scenario().cluster.detector == DetectorKind::timeout) {
      add_if_default(kSetting, "failure detection in " + text_of(delay), relevance);
    } else if (!is_any_swept(setup_, {"/cluster/detector", "/cluster/phi", "/cluster/heartbeat",
                                      "/cluster/network/loss"})) {
      add(kSetting,
          fmt::format("failure detection in {} (phi accrual)", readable_us(microseconds(delay))),
          relevance);
    }
  }

  const SetupSettings& setup_;
  const MetricValues& run_;
  std::vector<Assumption> all_;
};

}  // namespace

std::vector<Assumption> assumed_defaults(const SetupSettings& setup, const MetricValues& run) {
  return AssumedDefaults{setup, run}.list();
}

}  // namespace shardsim
