#include "sim/tools/config/node_rate.h"

#include <fmt/format.h>

#include <cmath>
#include <set>
#include <string>
#include <utility>

#include "sim/cluster/schema_facts.h"
#include "sim/cluster/system_parts.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/tools/config/shorthands.h"

namespace shardsim {

namespace {

JsonValue json_of_nanoseconds(double ns) {
  return JsonValue::of_string(fmt::format("{:.0f}ns", ns));
}

/// Service times vary as those of a preset do.
JsonValue json_of_exponential_time(double mean_ns) {
  if (mean_ns < 1) return json_of_nanoseconds(0);
  JsonValue time = JsonValue::of_object();
  time.members = {{"exponential", json_of_nanoseconds(mean_ns)}};
  return time;
}

double mean_value_kib_of(const ExpandingPoint& point) {
  const Parsed<Sizes> sizes = parse_sizes(point.resolved("/workload/value_size"));
  return sizes.value ? sizes.value->bytes().mean() / 1024 : 0;
}

/// The cores of the machine that has the rate: the stated ones, or else those that all nodes have.
/// 0 if the nodes differ and none has the default.
std::uint32_t cores_of_rated_machine(const ExpandingPoint& point) {
  const ClusterConfig& cluster = point.scenario().cluster;
  if (point.find("/cluster/node/servers") != nullptr) return cluster.node.servers;
  std::set<std::uint32_t> cores;
  for (std::uint32_t n = 0; n < cluster.nodes; ++n)
    cores.insert(cluster.class_of_node(n).servers.value_or(cluster.node.servers));
  if (cores.contains(cluster.node.servers)) return cluster.node.servers;
  return cores.size() == 1 ? *cores.begin() : 0;
}

}  // namespace

FieldRow node_rate_description() {
  return {kNodeRateSetting, "rate", "", "",
          "Replica reads or writes per second that saturate one machine, at the config's value "
          "size and cores, such as \"35k\" or \"4k/core\". Sets ./service so that nothing is "
          "charged on top; scanned rows and streaming keep their costs."};
}

void expand_node_rate(ExpandingPoint& point, const JsonValue& rate) {
  constexpr double kMinRatePerCore = 1;
  constexpr double kMaxRatePerCore = 1e7;
  const Scenario& scenario = point.scenario();
  const NodeConfig& node = scenario.cluster.node;
  if (scenario.system_part<SchemaFacts>().has_several_tables()) {
    return point.add_error(kNodeRateSetting,
                           "the statements of a schema have costs of their own, such as planning",
                           "scale them with table.costs.factor, or with `fit --cpu`");
  }
  JsonValue plain = rate;
  const bool is_per_core = plain.text.ends_with(kPerCoreSuffix);
  if (is_per_core) plain.text.resize(plain.text.size() - kPerCoreSuffix.size());
  const Parsed<Rate> parsed = parse_rate(plain);
  if (!parsed.value)
    return point.add_error(kNodeRateSetting, parsed.wrong.what, parsed.wrong.instead);
  const std::uint32_t cores = is_per_core ? 1 : cores_of_rated_machine(point);
  if (cores == 0) {
    return point.add_error(kNodeRateSetting, "the node classes have different cores",
                           "state the rate per core, such as \"4k/core\"");
  }
  const double per_core = parsed.value->per_second / cores;
  if (!(per_core >= kMinRatePerCore && per_core <= kMaxRatePerCore)) {
    return point.add_error(kNodeRateSetting,
                           fmt::format("that is {} ops/s per core", plain_number(per_core)),
                           "from 1 to 10M per core");
  }
  const auto set = [&](const char* cost, JsonValue time) {
    point.expand(kNodeRateSetting, fmt::format("{}/{}", kNodeServiceSetting, cost),
                 std::move(time));
  };
  const double each_ns = 1e9 / per_core;
  // Gets and scanned rows share `read_kib`. It stays a part of each read if it fits into one.
  double size_ns = static_cast<double>(node.service.read_kib.count()) * mean_value_kib_of(point);
  if (size_ns > each_ns) {
    set("read_kib", json_of_nanoseconds(0));
    set("scan_row",
        json_of_nanoseconds(static_cast<double>(node.service.scan_row.mean().count()) + size_ns));
    size_ns = 0;
  }
  for (const char* cost : {"get", "multi_get"})
    set(cost, json_of_exponential_time(each_ns - size_ns));
  for (const char* cost : {"put", "multi_put", "append", "scan", "multi_scan"})
    set(cost, json_of_exponential_time(each_ns));
  set("write_kib", json_of_nanoseconds(0));
  if (!scenario.cluster.routers.is_on()) set("coordinate", json_of_nanoseconds(0));
  const std::string_view further =
      scenario.system_part<CalibrationUnits>().record_unit().further_write_setting;
  if (!further.empty() && scenario.workload().requests_per_arrival() < 1)
    point.expand(kNodeRateSetting, further, json_of_nanoseconds(each_ns));
}

JsonValue node_rate_per_core(JsonValue rate, std::uint64_t cores) {
  const Parsed<Rate> parsed = parse_rate(rate);
  if (!parsed.value || cores == 0) return rate;
  const double each = parsed.value->per_second / static_cast<double>(cores);
  return with_source_location_of(
      JsonValue::of_string(fmt::format("{:.10g}/s{}", each, kPerCoreSuffix)), rate);
}

}  // namespace shardsim
