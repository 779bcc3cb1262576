#include "sim/tools/config/node_rate.h"

#include <fmt/format.h>

#include <cmath>
#include <string>
#include <utility>

#include "sim/config/quantities.h"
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
  const NodeConfig& node = point.scenario().cluster.node;
  JsonValue plain = rate;
  const bool is_per_core = plain.text.ends_with(kPerCoreSuffix);
  if (is_per_core) plain.text.resize(plain.text.size() - kPerCoreSuffix.size());
  const Parsed<Rate> parsed = parse_rate(plain);
  if (!parsed.value)
    return point.add_error(kNodeRateSetting, parsed.wrong.what, parsed.wrong.instead);
  const double per_core = parsed.value->per_second / (is_per_core ? 1 : node.servers);
  if (!(per_core >= kMinRatePerCore && per_core <= kMaxRatePerCore)) {
    return point.add_error(kNodeRateSetting, fmt::format("that is {:g} ops/s per core", per_core),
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
  if (!point.scenario().cluster.routers.is_on()) set("coordinate", json_of_nanoseconds(0));
}

JsonValue node_rate_per_core(JsonValue rate, std::uint64_t cores) {
  const Parsed<Rate> parsed = parse_rate(rate);
  if (!parsed.value || cores == 0) return rate;
  const double each = parsed.value->per_second / static_cast<double>(cores);
  return with_source_location_of(
      JsonValue::of_string(fmt::format("{:.10g}/s{}", each, kPerCoreSuffix)), rate);
}

}  // namespace shardsim
