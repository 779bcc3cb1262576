#include "models/store/config/limits_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <string_view>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"

namespace shardsim {

namespace {

const char* remedy_for_exceeded_limit(Limit which) {
  switch (which) {
    case Limit::partition_size:
    case Limit::recommended_partition_size:
      return "add a column or a time bucket to the partition key";
    case Limit::recommended_node_size:
    case Limit::disk_size:
    case Limit::memory_size:
      return "use more nodes";
    case Limit::key_reads:
      return "cache the key, or use a finer partition key";
    case Limit::key_writes:
      break;
  }
  return "salt the key, or use a finer partition key";
}

double started_limit_units(double bytes, Bytes unit) {
  return unit.count == 0 ? 1 : std::max(1.0, std::ceil(bytes / static_cast<double>(unit.count)));
}

}  // namespace

double LimitsConfig::reads_of(double bytes) const { return started_limit_units(bytes, read_unit); }
double LimitsConfig::writes_of(double bytes) const {
  return started_limit_units(bytes, write_unit);
}

void LimitsConfig::describe(Fields& settings) {
  constexpr Range<Rate> kAnyRate{Rate{0}, Rate{1e12}};
  settings.field("partition_size", partition_size,
                 "Hard limit on the size of the records with one partition key. 0: none.");
  settings.field("recommended_partition_size", recommended_partition_size,
                 "The size that the product's manual recommends to stay below; a larger partition "
                 "breaks the limit. 0: none.");
  settings.field("recommended_node_size", recommended_node_size,
                 "Guideline for the mean data per node: more gets a warning, and ten times as much "
                 "breaks the limit. 0: none.");
  settings.field("key_reads", key_reads,
                 "Hard limit on the reads per second of one partition key. 0: none.", kAnyRate);
  settings.field("key_writes", key_writes,
                 "Hard limit on the writes per second of one partition key. 0: none.", kAnyRate);
  settings.field("read_unit", read_unit,
                 "A read counts toward key_reads once for each started unit of this size that it "
                 "reads, over all its rows. 0: once.");
  settings.field("write_unit", write_unit,
                 "A written row counts toward key_writes once for each started unit of this size, "
                 "and so does its entry in each local index. 0: once.");
  settings.field("after_splits", after_splits,
                 "Where a table's partition key can split by sort key, key_reads and key_writes "
                 "apply to each sort key. Otherwise they apply to all together.");
  settings.field(
      "throttles", throttles,
      "Requests beyond key_reads and key_writes fail, as in DynamoDB. Otherwise these limits "
      "are only checked.");
  settings.field("enforced", enforced,
                 "A design that breaks a limit is flagged and ranked last. Otherwise it only gets "
                 "a warning.");
  settings.field(
      "key_rate_limit", key_rate_limit,
      "Rate limit per partition key: reads and writes above this rate are throttled, after a "
      "burst of one second's worth. 0: none.",
      kAnyRate);
  if (!enforced) settings.without_effect("throttles", "limits only give warnings (./enforced)");
  for (const Rate limit : {key_reads, key_writes}) {
    if (throttles && limit.per_second > 0 && limit.per_second < 1)
      settings.objection("throttles", "a limit that throttles must be at least 1/s");
  }
  if (key_rate_limit.per_second > 0 && key_rate_limit.per_second < 1e-3)
    settings.objection("key_rate_limit", "the rate limit is too low; at least 0.001/s, or 0");
}

std::vector<LimitUse> LimitsConfig::usage(const PartitionKeyExtremes& keys, Rate request_rate,
                                          double replicas_per_node) const {
  const auto admitted = [&](double share) {
    const double offered = share * request_rate.per_second;
    return key_rate_limit.per_second > 0 ? std::min(offered, key_rate_limit.per_second) : offered;
  };
  const auto bytes = [](Bytes size) { return static_cast<double>(size.count); };
  std::vector<LimitUse> all{
      {Limit::partition_size, keys.largest_bytes, bytes(partition_size)},
      {Limit::recommended_partition_size, keys.largest_bytes, bytes(recommended_partition_size)},
      {Limit::recommended_node_size, keys.table_bytes * replicas_per_node,
       bytes(recommended_node_size)},
      {Limit::key_reads, admitted(keys.read_share), key_reads.per_second},
      {Limit::key_writes, admitted(keys.write_share), key_writes.per_second}};
  std::erase_if(all, [](const LimitUse& use) { return use.limit == 0; });
  return all;
}

std::vector<Problem> exceeded_limit_warnings(const std::vector<LimitUse>& usage) {
  std::vector<Problem> warnings;
  std::string_view last_subject;
  for (const LimitUse& use : usage) {
    const LimitKind& kind = use.kind();
    if (use.value <= use.limit || kind.subject == last_subject) continue;
    last_subject = kind.subject;
    const std::string value =
        kind.is_rate ? readable_count(use.value) + "/s" : readable_bytes(use.value);
    const std::string limit = kind.is_rate ? readable_count(use.limit) + "/s"
                                           : text_of(Bytes{static_cast<std::int64_t>(use.limit)});
    warnings.push_back(
        {Problem::Kind::warning, fmt::format("/store/limits/{}", kind.name),
         fmt::format("{}: {}, {:.1f} times the {} {}", kind.subject, value, use.value / use.limit,
                     kind.is_guideline ? "recommended" : "limit of", limit),
         remedy_for_exceeded_limit(use.which)});
  }
  return warnings;
}

}  // namespace shardsim
