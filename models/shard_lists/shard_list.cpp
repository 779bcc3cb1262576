#include "models/shard_lists/shard_list.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "models/shard_lists/shard_list_formats.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/records/file_read.h"
#include "sim/records/line_reader.h"
#include "sim/records/tool_reports.h"

namespace shardsim {

namespace {

/// "3 shards with 2 replicas, 1 shard with 1 replica".
std::string describe_replica_counts(const ShardList& list) {
  std::map<std::size_t, std::size_t, std::greater<>> shards_by_replicas;
  for (const ShardList::Shard& shard : list.shards) ++shards_by_replicas[shard.nodes.size()];
  std::string text;
  for (const auto& [replicas, shards] : shards_by_replicas) {
    text += fmt::format("{}{} with {}", text.empty() ? "" : ", ",
                        format_count_with_noun(shards, "shard"),
                        format_count_with_noun(replicas, "replica"));
    if (replicas > kMaxReplicas) text += fmt::format(" ({} are simulated)", kMaxReplicas);
  }
  return text;
}

/// Empty unless a Redis list has too few or too many slots, as after an incomplete paste.
std::string describe_slot_coverage(const ShardList& list) {
  if (list.product != ListedBy::redis) return {};
  const double slots = list.total_size();
  if (slots == kRedisSlotCount) return {};
  return fmt::format("; the shards have {:.0f} slots instead of {}", slots, kRedisSlotCount);
}

}  // namespace

ShardList read_shard_list(const std::string& path, const std::string& display_name) {
  using namespace shard_list_formats;
  // The JSON of Redis and Kafka is nested too deeply for a table.
  LineReader lines{path, display_name, TextReader::Json::as_text};
  bool mentions_slots = false;
  ShardList (*parse_tool_output)(LineReader&, const std::string&) = nullptr;
  const ToolReport* report = nullptr;
  // Prompts, warnings and the output of other tools may precede the lines that identify these
  // formats.
  for (TextLine line; parse_tool_output == nullptr && lines.next(line);) {
    mentions_slots |= line.text().contains("slots");
    if (report == nullptr) report = find_tool_report(line.text());
    if (is_kafka_tools_line(line.text())) parse_tool_output = &parse_kafka_tools;
    if (is_cassandra_ring_line(line.text())) parse_tool_output = &parse_cassandra_ring;
    if (is_redis_cluster_nodes_line(line.text())) parse_tool_output = &parse_redis_cluster_nodes;
  }
  lines.rewind();
  if (parse_tool_output != nullptr) return parse_tool_output(lines, display_name);
  if (report != nullptr) throw UsageError(fmt::format("{}: {}", display_name, report->refusal()));
  if (mentions_slots && is_redis_cluster_shards(lines)) {
    return parse_redis_cluster_shards(lines, display_name);
  }
  LineReader table_lines{path, display_name};
  return parse_tabular_shard_list(table_lines, path, display_name);
}

std::string_view ShardList::product_name() const {
  switch (product) {
    case ListedBy::elasticsearch:
      return "elasticsearch";
    case ListedBy::cockroachdb:
      return "cockroachdb";
    case ListedBy::redis:
      return "redis";
    case ListedBy::kafka:
      return "kafka";
    case ListedBy::cassandra:
      return "cassandra";
    case ListedBy::others:
      break;
  }
  return {};
}

std::vector<std::uint64_t> ShardList::hash_upper_bounds() const {
  const double all = total_size();
  std::vector<std::uint64_t> lasts;
  double sum = 0;
  for (const Shard& shard : shards) {
    sum += shard.size;
    const double end = std::min(sum / all, 1.0) * 0x1p62;
    // Each shard keeps at least one hash, also where its share rounds to zero.
    const std::uint64_t last =
        std::min<std::uint64_t>((static_cast<std::uint64_t>(std::max(1.0, end)) << 2) - 1,
                                UINT64_MAX - (shards.size() - 1 - lasts.size()));
    lasts.push_back(lasts.empty() ? last : std::max(last, lasts.back() + 1));
  }
  lasts.back() = UINT64_MAX;
  return lasts;
}

std::vector<std::uint32_t> ShardList::dedicated_replica_set_of_each_node() const {
  std::vector<const Shard*> first_shard(nodes.size());
  std::vector<std::uint32_t> primaries(nodes.size());
  for (const Shard& shard : shards) {
    for (const std::uint32_t node : shard.nodes) {
      if (first_shard[node] == nullptr) first_shard[node] = &shard;
      const std::vector<std::uint32_t>& set = first_shard[node]->nodes;
      if (set.front() != shard.nodes.front() || !std::ranges::is_permutation(set, shard.nodes))
        return {};
      primaries[node] = set.front();
    }
  }
  return primaries;
}

std::vector<std::string> ShardList::all_node_names() const {
  std::vector<std::string> names = nodes;
  for (const EmptyNode& node : empty_nodes) names.push_back(node.name);
  return names;
}

double ShardList::total_size() const {
  double total = 0;
  for (const Shard& shard : shards) total += shard.size;
  return total;
}

bool ShardList::has_equal_shards() const {
  return std::ranges::all_of(shards, [this](const Shard& shard) {
    return shard.size == shards[0].size && shard.load == shards[0].load;
  });
}

void ShardList::warn(std::string what, std::string instead) {
  warnings.push_back(
      {Problem::Kind::warning, "/store/shards/file", std::move(what), std::move(instead)});
}

std::uint32_t ShardList::max_replicas() const {
  std::size_t count = 0;
  for (const Shard& shard : shards) count = std::max(count, shard.nodes.size());
  return static_cast<std::uint32_t>(count);
}

std::string ShardList::summary() const {
  return fmt::format(
      "{}, on {}: node 0 is {}, node {} is {}, and any further nodes are empty{}{}{}{}{}{}{}",
      describe_replica_counts(*this), format_count_with_noun(nodes.size(), "node"), nodes.front(),
      nodes.size() - 1, nodes.back(),
      empty_nodes.empty() ? "" : fmt::format(", such as the listed {}", empty_nodes.front().name),
      describe_slot_coverage(*this),
      data_bytes > 0
          ? fmt::format("; the list has {} before replication", readable_bytes(data_bytes))
      : has_unitless_sizes ? "; sizes have no unit, so only their ratios count"
                           : "",
      has_loads            ? ""
      : has_equal_shards() ? "; no loads are listed, so all shards are equal"
                           : "; no loads are listed, so load is proportional to size",
      has_assumed_leaders ? "; leaders that are not listed are spread evenly" : "",
      topology.empty() ? "" : "; " + topology.domain_mapping_text(),
      unused_columns.empty()
          ? ""
          : fmt::format("; columns not used: \"{}\"", fmt::join(unused_columns, "\", \"")));
}

std::vector<Placement::Piece> partitions_from_shard_list(const ShardList& list) {
  const std::vector<std::uint64_t> lasts = list.hash_upper_bounds();
  std::vector<Placement::Piece> pieces;
  for (std::uint32_t i = 0; i < lasts.size(); ++i) {
    ReplicaSet replicas;
    for (const std::uint32_t node : list.shards[i].nodes) {
      if (replicas.size() < kMaxReplicas) replicas.push_back(NodeId{node});
    }
    pieces.push_back({lasts[i], {PartitionId{i}, replicas}});
  }
  return pieces;
}

}  // namespace shardsim
