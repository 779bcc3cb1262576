#include "sim/metrics/metric_unit.h"

#include <array>
#include <string>

#include "sim/cluster/limits.h"

namespace shardsim {

namespace {

struct UnitSuffix {
  std::string_view suffix;
  Dimension dimension;
  std::string_view unit;
};

/// The first match counts. A suffix that begins with a slash is a whole name.
constexpr auto kUnitSuffixes = std::to_array<UnitSuffix>({
    {"_fraction", Dimension::number, "ratio"},
    {"_over_all", Dimension::share, "ratio"},
    {"max_over_mean", Dimension::imbalance, "ratio"},
    {"/best", Dimension::imbalance, "ratio"},
    {"/lower_bound", Dimension::imbalance, "ratio"},
    {"/chance", Dimension::imbalance, "ratio"},
    {"/random_hash", Dimension::imbalance, "ratio"},
    {"put_per_s", Dimension::ops_per_s, "1/s"},
    {"offered_per_s", Dimension::ops_per_s, "1/s"},
    {"rate_per_s", Dimension::ops_per_s, "1/s"},
    {"_per_s", Dimension::per_s, "1/s"},
    {"_us", Dimension::microseconds, "us"},
    {"_s", Dimension::seconds, "s"},
    {"_hours", Dimension::number, "hours"},
    {"bytes", Dimension::bytes, "bytes"},
    {"/hotspot/storage/mean", Dimension::bytes, "bytes"},
    {"/hotspot/storage/max", Dimension::bytes, "bytes"},
    {"/hotspot/storage/loads", Dimension::bytes, "bytes"},
    {"/hotspot/storage/hottest/<index>/load", Dimension::bytes, "bytes"},
    {"_size/value", Dimension::bytes, "bytes"},
    {"_size/limit", Dimension::bytes, "bytes"},
});

const UnitSuffix* find_unit_suffix(std::string_view pointer) {
  while (!pointer.empty()) {
    for (const UnitSuffix& entry : kUnitSuffixes) {
      if (pointer.ends_with(entry.suffix)) return &entry;
    }
    const std::size_t slash = pointer.rfind('/');
    pointer = pointer.substr(0, slash == std::string_view::npos ? 0 : slash);
  }
  return nullptr;
}

}  // namespace

std::string_view dimension_name(Dimension dimension) {
  constexpr std::array kNames{"number",  "share", "imbalance", "microseconds",
                              "seconds", "bytes", "ops_per_s", "per_s"};
  return kNames.at(static_cast<std::size_t>(dimension));
}

Dimension dimension_of(const MetricName& metric) {
  // These range from 0 to 1, but are inequality indices.
  if (metric.pointer.ends_with("/gini") || metric.pointer.ends_with("/jain"))
    return Dimension::number;
  if (metric.range.most == 1 || metric.in_percent) return Dimension::share;
  for (const LimitKind& limit : kLimitKinds) {
    if (metric.pointer.starts_with("/limits/" + std::string{limit.name} + "/"))
      return limit.is_rate ? Dimension::per_s : Dimension::bytes;
  }
  const UnitSuffix* found = find_unit_suffix(metric.pointer);
  return found != nullptr ? found->dimension : Dimension::number;
}

std::string_view unit_of_metric_path(std::string_view pointer, std::string_view otherwise) {
  const UnitSuffix* found = find_unit_suffix(pointer);
  return found != nullptr ? found->unit : otherwise;
}

}  // namespace shardsim
