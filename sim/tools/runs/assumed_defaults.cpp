#include "sim/tools/runs/assumed_defaults.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "sim/cluster/stated_assumptions.h"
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
#include "sim/tools/output/metric_text.h"
#include "sim/tools/settings/schema_settings.h"
#include "sim/tools/values/declared_traits.h"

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

/// " (get 190us, put 250us)" for a scorecard, whose verdict depends on the absolute times.
std::string describe_default_service_times(const SetupSettings& setup,
                                           const std::vector<std::string>& given) {
  const ServiceConfig& service = setup.scenario().cluster.node.service;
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
  return setup.config().challenges.empty() || parts.empty() ? ""
                                                            : " (" + join_with_commas(parts) + ")";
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
  const DatabaseProduct& product = *setup.scenario().cluster.product;
  const bool is_borrowed = !product.is_generic() && database != product.own_database &&
                           setup.is_default("/cluster/node/database");
  return fmt::format(fmt::runtime(is_borrowed ? "service times borrowed from {}{}{}"
                                              : "default {} service times{}{}"),
                     database, given.empty() ? "" : " except ", fmt::join(given, "/")) +
         describe_default_service_times(setup, given);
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
    if (std::ranges::count(names, name) > 0) continue;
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

std::string describe_key_distribution(const SetupSettings& setup) {
  const std::string exponent = setup.setting_as_text("/workload/keys/distribution/zipf/exponent");
  const std::string kind =
      exponent.empty() ? setup.setting_as_text("/workload/keys/distribution") : "Zipf " + exponent;
  const double hottest = setup.is_swept("/workload/keys")
                             ? NAN
                             : setup.run()["/metrics/workload/top_1_share/expected"];
  return (kind == "hotspot" ? "two groups of equal" : kind) + " keys" +
         (hottest > 0 ? fmt::format(" (hottest key {})", format_percent(hottest)) : "");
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

}  // namespace

std::string describe_assumed_defaults(const SetupSettings& setup) {
  std::vector<std::string> parts = setup.stated().assumed;
  if (!parts.empty() && !setup.stated().has_given_mix && setup.shows_mix() &&
      !setup.is_default(kMixTarget))
    parts.push_back(setup.describe_operation_mix());
  const auto add = [&](std::string_view setting, const std::string& text) {
    if (setup.is_default(setting) && !setup.is_supplied_workload(setting) && !text.empty())
      parts.push_back(text);
  };
  const auto add_value = [&](std::string_view setting, const char* pattern) {
    add(setting, setup.format_setting(setting, pattern));
  };
  const auto add_size = [&](std::string_view setting) {
    if (setup.data_size_text() != setup.key_count_text()) add(setting, setup.key_count_text());
  };
  const bool has_trace = setup.replays_trace();
  const bool imported = setup.find_setting("/store/shards/file") != nullptr;
  const bool has_table = setup.has_schema() || setup.find_setting("/table/rows") != nullptr;
  if (has_table) add("/product", "a generic Dynamo-style store (\"product\" names yours)");
  if (!setup.has_schema()) {
    add_size("/table/rows");
    add_value("/table/row_size", "{} rows");
  }
  if (!has_trace && !setup.has_schema() && setup.is_default("/workload/preset") &&
      setup.is_default("/workload/profile")) {
    if (!has_table && !imported)
      add("/workload/keys/distribution", describe_key_distribution(setup));
    if (has_distribution_from_shorthand(setup)) parts.push_back(describe_key_distribution(setup));
    add("/workload/mix", setup.describe_operation_mix());
  }
  if (!has_trace && !has_table) {
    add_size("/workload/keys/count");
    add_value("/workload/value_size", "{} values");
  }
  if (const Bytes overhead = setup.scenario().cluster.node.storage.record_overhead;
      overhead.count > 0 && !setup.is_swept("/cluster/node/database"))
    add("/cluster/node/record_overhead", text_of(overhead) + " of overhead per record");
  const bool is_size_stated = setup.setting_as_text("/workload/history/size") != "0B";
  for (const AssumedSetting& assumed :
       setup.scenario().system_part<StatedAssumptions>().settings_of_stored_size(is_size_stated))
    add_value(assumed.pointer, assumed.wording);
  if (const auto& resolution = setup.config().resolution;
      resolution && resolution->data_size_replicas > 0)
    parts.push_back(fmt::format("data_size at RF {} (other RFs store the same records)",
                                resolution->data_size_replicas));
  if (traits_of_setup(setup).has_lists_per_key &&
      setup.setting_as_text("/workload/history/follows_skew") == "false")
    parts.emplace_back("skew affects only the load, not the stored data");
  if (!is_any_swept(setup, traits_of_setup(setup).inputs_of_assumptions)) {
    const bool has_key_count = !has_trace && !setup.is_swept("/workload/keys/count");
    std::ranges::move(
        setup.scenario().system_part<StatedAssumptions>().derived_assumptions(
            has_key_count
                ? std::strtoull(setup.setting_as_text("/workload/keys/count").c_str(), nullptr, 10)
                : 0),
        std::back_inserter(parts));
  }
  if (!setup.config().challenges.empty())
    std::ranges::move(describe_terms_of_scorecard(setup), std::back_inserter(parts));
  if (const std::string costs = describe_deciding_costs(setup); !costs.empty())
    parts.push_back(costs);
  std::ranges::move(setup.is_product_swept() ? describe_each_product(setup)
                                             : describe_servers_and_routers(setup, false),
                    std::back_inserter(parts));
  if (const std::string topology = setup.describe_topology(true); !topology.empty())
    parts.push_back(topology);
  if (const std::string caches = describe_free_caches(setup); !caches.empty())
    parts.push_back(caches);
  add("/cluster/node/contention", describe_contention(setup));
  add("/cluster/node/memory", "all data in memory");
  if (setup.scenario().cluster.node.storage.reads_from_disk()) {
    for (const AssumedSetting& assumed :
         setup.scenario().system_part<StatedAssumptions>().settings_of_disk_reads())
      add_value(assumed.pointer, assumed.wording);
  }
  if (has_limited_space(setup.scenario().cluster)) {
    parts.emplace_back("no space for compaction or snapshots");
  } else if (setup.scenario().challenge.on) {
    parts.emplace_back("unlimited disks");
  }
  if (setup.setting_as_text("/store/replication/replicas") != "1") {
    if (setup.has_replica_sets()) {
      add_value("/store/replication/read_quorum", "R={}");
      add_value("/store/replication/write_quorum", "W={}");
    }
    if (setup.setting_as_text("/store/replication/read_from") == "all")
      add("/store/replication/read_from", "reads go to all replicas");
  }
  if (has_trace && !setup.is_swept("/system") && !setup.is_swept("/store/key_scheme") &&
      !setup.scenario().system_properties().key_hash &&
      setup.setting_as_text("/store/placement/strategy") != "range")
    parts.emplace_back("a random hash of partition keys");
  if (setup.setting_as_text("/store/subrequests") == "per_partition") {
    add_value("/store/placement/slots", "{} partitions");
    add("/store/subrequests", "one subrequest per partition");
  }
  if (!imported && setup.find_setting("/store/placement/epsilon") != nullptr)
    parts.emplace_back("epsilon bounds partitions per node, not requests as in HAProxy");
  if (setup.run()["/metrics/rebalance/count"] > 0 || setup.challenges_have_events()) {
    if (setup.setting_as_text("/store/rebalance/on_join") == "stay")
      add("/store/rebalance/on_join", "a join moves no data");
    if (setup.setting_as_text("/store/rebalance/receive_throttle") != "0B")
      add_value("/store/rebalance/receive_throttle", "at most {}/s into a node");
    if (setup.setting_as_text("/store/rebalance/instant") == "true") {
      parts.emplace_back("data moves at once and at no cost");
    } else if (setup.setting_as_text("/store/rebalance/batch") == "0") {
      add_value("/store/rebalance/throttle", "rebalancing at {}/s per node");
    } else {
      add_value("/store/rebalance/batch", "rebalancing {} records per call");
    }
  }
  const bool nodes_marked_down =
      setup.run()["/metrics/faults/suspected"] > 0 || setup.challenges_have_events();
  if (setup.run()[kErrorRate] > 0 || nodes_marked_down) {
    add_value("/clients/timeout", "{} timeout");
    if (setup.scenario().clients.batch_timeout)
      add_value("/clients/batch_timeout", "{} for batch work");
    add_value("/clients/retries", "up to {} retries");
  }
  // A shard list can set this default after the config has been read.
  if (nodes_marked_down && !setup.is_swept("/cluster/node/database") &&
      !setup.is_swept("/store/shards")) {
    const Duration delay = failure_detection_delay(setup.scenario().cluster);
    if (setup.scenario().cluster.detector == DetectorKind::timeout) {
      add("/cluster/failure_detection", "failure detection in " + text_of(delay));
    } else if (!setup.is_swept("/cluster/detector") && !setup.is_swept("/cluster/phi") &&
               !setup.is_swept("/cluster/heartbeat") && !setup.is_swept("/cluster/network/loss")) {
      parts.push_back(
          fmt::format("failure detection in {} (phi accrual)", readable_us(microseconds(delay))));
    }
  }
  if (setup.run()["/metrics/replication/leaders/elections"] > 0 &&
      !setup.is_swept("/cluster/node/database")) {
    add_value("/store/replication/election_timeout_max", "elections within {}");
    if (setup.setting_as_text("/store/replication/lease") != "0s")
      add_value("/store/replication/lease", "a lease of {}");
  }
  return join_with_commas(parts);
}

}  // namespace shardsim
