// Shard lists of Redis and Valkey: CLUSTER SHARDS and CLUSTER NODES.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "models/shard_lists/shard_list_builder.h"
#include "models/shard_lists/shard_list_formats.h"
#include "sim/config/parse_double.h"
#include "sim/engine/error.h"
#include "sim/records/table_reader.h"

namespace shardsim::shard_list_formats {

namespace {

struct RedisNode {
  std::string name{};
  bool is_master{};
  std::string health{};  ///< empty if the node is healthy

  bool has_failed() const { return health == "fail" || health == "failed"; }
};

struct RedisShard {
  std::vector<SlotRange> slots{};
  std::vector<RedisNode> nodes{};
};

SlotRange parse_slot_range(std::string_view first, std::string_view last,
                           const std::string& display_name, std::uint64_t line) {
  const auto from = text_as_number<std::uint32_t>(first);
  const auto to = text_as_number<std::uint32_t>(last);
  if (from && to && *from <= *to && *to < kRedisSlotCount) return {.first = *from, .last = *to};
  throw UsageError(fmt::format(R"({}:{}: "{}" to "{}" is not a range of slots within 0 to {})",
                               display_name, line, field_excerpt(first), field_excerpt(last),
                               kRedisSlotCount - 1));
}

ShardListBuilder::Shard& add_shard_of_slots(const std::vector<SlotRange>& slots,
                                            ShardListBuilder& all) {
  Words names;
  double size = 0;
  for (const auto [first, last] : slots) {
    names.push_back(first == last ? fmt::format("{}", first) : fmt::format("{}-{}", first, last));
    size += last - first + 1;
  }
  ShardListBuilder::Shard& shard = all.find_or_add_shard(fmt::format("{}", fmt::join(names, ",")));
  shard.size = size;
  shard.slots = slots;
  return shard;
}

/// A failed node is left out, unless it is a master with slots and without a successor.
ShardList build_redis_list(const std::vector<RedisShard>& shards, const std::string& display_name) {
  ShardListBuilder all{display_name};
  Words failing;
  for (const RedisShard& shard : shards) {
    ShardListBuilder::Shard* const entry =
        shard.slots.empty() ? nullptr : &add_shard_of_slots(shard.slots, all);
    const bool has_live_master = std::ranges::any_of(
        shard.nodes, [](const RedisNode& node) { return node.is_master && !node.has_failed(); });
    for (const RedisNode& node : shard.nodes) {
      const bool is_left_out =
          node.has_failed() && (!node.is_master || has_live_master || entry == nullptr);
      if (!node.health.empty()) {
        failing.push_back(
            fmt::format("{} ({}{})", node.name, node.health, is_left_out ? "; left out" : ""));
      }
      if (is_left_out) continue;
      if (entry == nullptr) {
        all.add_empty_node({node.name, node.is_master});
      } else {
        entry->add_replica(node.name, node.is_master);
      }
    }
  }
  ShardList list = all.build(ListedBy::redis);
  std::ranges::sort(failing);
  list.failing_nodes = std::move(failing);
  return list;
}

struct ReplyWord {
  std::string text;
  std::uint64_t line;

  bool starts_with_digit() const { return !text.empty() && text[0] >= '0' && text[0] <= '9'; }
};

/// Tokenizes redis-cli output in any format: quoted or not, with type tags, list numbers (`1)`, or
/// `1#` in RESP3) and arrows, or as CSV or JSON. Raw output has no word for an empty value.
std::vector<ReplyWord> tokenize_redis_reply(LineReader& lines) {
  std::vector<ReplyWord> words;
  for (TextLine line; lines.next(line);) {
    const std::string plain = as_plain_text(line.text());
    const std::string_view text = plain;
    for (std::size_t at = 0; at < text.size(); ++at) {
      // Other colons belong to IPv6 addresses.
      if (text[at] == ':' && at > 0 && text[at - 1] == '"') continue;
      const bool quoted = text[at] == '"';
      const std::size_t first = quoted ? at + 1 : at;
      at = std::min(text.find_first_of(quoted ? "\"" : " \t\",[]{}", first), text.size());
      const std::string_view word = text.substr(first, at - first);
      if (!quoted && at < text.size() && text[at] == '"') --at;
      const bool mark = word.empty() || word.starts_with('(') || word.ends_with(')') ||
                        word.ends_with('#') || word == "=>" || word == ":";
      if (quoted || !mark) words.push_back({std::string{word}, line.number});
    }
  }
  return words;
}

bool is_redis_node_field(std::string_view word) {
  static constexpr auto kFields = std::to_array<std::string_view>(
      {"id", "port", "tls-port", "ip", "endpoint", "hostname", "role", "replication-offset",
       "health", "availability-zone"});
  return std::ranges::contains(kFields, word);
}

/// Adds the node that `fields` describe. A lone id is that of the shard, which Valkey 9 prints.
void add_redis_node(std::map<std::string, std::string> fields, RedisShard& shard) {
  if (fields.size() == fields.count("id")) return;
  const std::string& port = fields["port"].empty() ? fields["tls-port"] : fields["port"];
  shard.nodes.push_back({.name = fields["ip"].empty() ? fields["id"] : fields["ip"] + ":" + port,
                         .is_master = fields["role"] == "master" || fields["role"] == "primary",
                         .health = fields["health"] == "online" ? "" : fields["health"]});
}

}  // namespace

bool is_redis_cluster_shards(LineReader& lines) {
  const std::vector<ReplyWord> words = tokenize_redis_reply(lines);
  lines.rewind();
  bool has_slots = false;
  bool has_nodes = false;
  for (std::size_t i = 0; i + 2 < words.size(); ++i) {
    has_slots |= words[i].text == "slots" && words[i + 1].starts_with_digit() &&
                 words[i + 2].starts_with_digit();
    has_nodes |= words[i].text == "nodes" && is_redis_node_field(words[i + 1].text);
  }
  return has_slots && has_nodes;
}

// Raw and CSV output show no nesting, so a node or a shard ends where one of its fields repeats.
ShardList parse_redis_cluster_shards(LineReader& lines, const std::string& display_name) {
  const std::vector<ReplyWord> words = tokenize_redis_reply(lines);
  std::vector<RedisShard> shards(1);
  std::set<std::string> shard_fields;
  std::map<std::string, std::string> node_fields;
  const auto end_node = [&] { add_redis_node(std::exchange(node_fields, {}), shards.back()); };
  for (std::size_t i = 0; i < words.size();) {
    const std::string& field = words[i++].text;
    if (is_redis_node_field(field) && !shard_fields.empty()) {
      if (node_fields.contains(field)) end_node();
      const bool has_value = i < words.size() && !is_redis_node_field(words[i].text);
      node_fields[field] = has_value ? words[i++].text : "";
    }
    if (field != "slots" && field != "nodes") continue;
    end_node();
    if (!shard_fields.insert(field).second) {
      shards.emplace_back();
      shard_fields = {field};
    }
    for (; field == "slots" && i < words.size() && words[i].starts_with_digit(); i += 2) {
      const std::string last = i + 1 < words.size() ? words[i + 1].text : "";
      shards.back().slots.push_back(
          parse_slot_range(words[i].text, last, display_name, words[i].line));
    }
  }
  end_node();
  ShardList list = build_redis_list(shards, display_name);
  if (std::ranges::contains(words, "availability-zone", &ReplyWord::text))
    list.unused_columns.emplace_back("availability-zone");
  return list;
}

bool is_redis_cluster_nodes_line(std::string_view line) {
  if (line.find("connected") == line.npos) return false;
  const Words words = split_at_any_of(as_plain_text(line), " \t\"");
  return words.size() >= 8 && words[1].find(':') != line.npos &&
         (words[7] == "connected" || words[7] == "disconnected");
}

ShardList parse_redis_cluster_nodes(LineReader& lines, const std::string& display_name) {
  std::map<std::string, RedisShard> by_master_id;
  for (TextLine line; lines.next(line);) {
    if (!is_redis_cluster_nodes_line(line.text())) continue;
    const Words words = split_at_any_of(as_plain_text(line.text()), " \t\"");
    const Words flags = split_at_any_of(words[2], ",");
    if (std::ranges::contains(flags, "handshake")) continue;  // not a member yet
    RedisNode node{.name = words[1].substr(0, words[1].find_first_of("@,")),
                   .is_master = std::ranges::contains(flags, "master"),
                   .health = words[7] == "connected" ? "" : words[7]};
    for (const std::string& flag : flags) {
      if (flag.starts_with("fail")) node.health = flag;
    }
    RedisShard& shard = by_master_id[node.is_master ? words[0] : words[3]];
    shard.nodes.push_back(std::move(node));
    for (std::size_t i = 8; i < words.size(); ++i) {
      const std::string_view range = words[i];
      if (range.starts_with('[')) continue;  // a migrating slot is also listed normally
      const std::size_t to = range.find('-');
      shard.slots.push_back(parse_slot_range(range.substr(0, to),
                                             range.substr(to == range.npos ? 0 : to + 1),
                                             display_name, line.number));
    }
  }
  std::vector<RedisShard> shards;
  shards.reserve(by_master_id.size());
  for (auto& [id, shard] : by_master_id) shards.push_back(std::move(shard));
  return build_redis_list(shards, display_name);
}

}  // namespace shardsim::shard_list_formats
