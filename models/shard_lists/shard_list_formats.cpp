#include "models/shard_lists/shard_list_formats.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <initializer_list>
#include <set>
#include <utility>

#include "models/shard_lists/shard_list_builder.h"
#include "sim/config/parse_double.h"
#include "sim/engine/error.h"
#include "sim/records/table_reader.h"

namespace shardsim::shard_list_formats {

namespace {

/// The word after the first `label` in `text`, up to one of `terminators`; empty without the label.
std::string value_after_label(std::string_view text, std::string_view label,
                              std::string_view terminators = " \t") {
  const std::size_t at = text.find(label);
  if (at == text.npos) return {};
  text.remove_prefix(std::min(text.find_first_not_of(' ', at + label.size()), text.size()));
  return std::string{text.substr(0, text.find_first_of(terminators))};
}

/// Parses a decimal integer of up to 40 digits, correctly rounded, which preserves order. `what`
/// names it in the error.
double parse_long_integer(std::string_view text, std::string_view what,
                          const std::string& display_name, std::uint64_t line) {
  const std::string_view digits = text.substr(text.starts_with('-') ? 1 : 0);
  if (!is_all_digits(digits) || digits.size() > 40) {
    throw UsageError(fmt::format("{}:{}: {} \"{}\" is not an integer", display_name, line, what,
                                 field_excerpt(text)));
  }
  return text_as_number<double>(text).value();
}

/// Compares decimal integers without leading zeros exactly; adjacent tokens are equal as doubles.
bool is_decimal_less(std::string_view a, std::string_view b) {
  if (a.starts_with('-') != b.starts_with('-')) return a.starts_with('-');
  if (a.starts_with('-')) std::swap(a, b);
  return std::pair{a.size(), a} < std::pair{b.size(), b};
}

/// Events read an all-digit name as a node number, so brokers get a prefix.
std::string kafka_broker_name(std::string_view id) { return fmt::format("broker{}", id); }

bool is_kafka_partition_line(std::string_view line) {
  return std::ranges::all_of(
      std::initializer_list<std::string_view>{"Topic:", "Partition:", "Leader:"},
      [&](std::string_view label) { return line.find(label) != line.npos; });
}

/// Reads the JSON of kafka-log-dirs, on one line or many. It relies on the tool's order of keys:
/// "broker" precedes the broker's partitions, and "partition" precedes "size".
class KafkaLogDirs {
 public:
  struct Replica {
    std::string partition;
    std::string broker;
    double size;
  };
  void read_line(const TextLine& line, const std::string& display_name) {
    const Words words = split_at_any_of(line.text(), " \t,:[]{}");
    for (std::size_t i = 0; i + 1 < words.size(); ++i) {
      const std::string& value = words[i + 1];
      if (words[i] == "\"broker\"") {
        broker_ = kafka_broker_name(value);
      } else if (words[i] == "\"partition\"" && !broker_.empty() && value.size() > 2) {
        replicas_.push_back({value.substr(1, value.size() - 2), broker_, 0});
      } else if (words[i] == "\"size\"" && !replicas_.empty()) {
        replicas_.back().size = parse_long_integer(value, "size", display_name, line.number);
      }
    }
  }
  const std::vector<Replica>& replicas() const { return replicas_; }

 private:
  std::string broker_;
  std::vector<Replica> replicas_;
};

}  // namespace

std::string as_plain_text(std::string_view line) {
  std::string text;
  for (std::size_t at = 0; at < line.size(); ++at) {
    if (line.substr(at).starts_with("\x1b[")) {
      at = std::min(line.find_first_not_of("0123456789;", at + 2), line.size());
    } else if (line.substr(at).starts_with("\xc2\xa0")) {
      text += ' ';
      ++at;
    } else {
      text += line[at];
    }
  }
  return text;
}

bool is_kafka_tools_line(std::string_view line) {
  return is_kafka_partition_line(line) || line.find("\"logDirs\"") != line.npos ||
         line.starts_with("Querying brokers for log directories");
}

ShardList parse_kafka_tools(LineReader& lines, const std::string& display_name) {
  ShardListBuilder all{display_name};
  KafkaLogDirs log_dirs;
  std::set<std::string> described;
  std::multiset<std::string> out_of_sync;  // the broker of each such replica
  std::set<std::uint32_t> min_in_sync;     // of the topics
  for (TextLine line; lines.next(line);) {
    if (line.too_long) {
      throw UsageError(
          fmt::format("{}:{}: the line is longer than 1 MiB; pipe the output of "
                      "kafka-log-dirs through tr , '\\n'",
                      display_name, line.number));
    }
    const std::string_view text = line.text();
    if (text.find("Configs:") != text.npos) {
      const std::string value = value_after_label(text, "min.insync.replicas=", ", \t");
      min_in_sync.insert(text_as_number<std::uint32_t>(value).value_or(1));
    }
    if (is_kafka_partition_line(text)) {
      const std::string partition =
          value_after_label(text, "Topic:") + "-" + value_after_label(text, "Partition:");
      described.insert(partition);
      ShardListBuilder::Shard& shard = all.find_or_add_shard(partition);
      const std::string leader = value_after_label(text, "Leader:");
      const Words in_sync = split_at_any_of(value_after_label(text, "Isr:"), ",");
      for (const std::string& id : split_at_any_of(value_after_label(text, "Replicas:"), ",")) {
        if (text.find("Isr:") != text.npos && !std::ranges::contains(in_sync, id))
          out_of_sync.insert(kafka_broker_name(id));
        parse_long_integer(id, "broker id", display_name, line.number);
        shard.add_replica(kafka_broker_name(id), id == leader);
      }
      shard.has_leader = true;  // an offline partition ("none") returns to its preferred replica
    } else if (const std::string id = value_after_label(text, " (id:"); !id.empty()) {
      const std::string rack = value_after_label(text, " rack:", " )");
      if (rack == "null") continue;
      all.set_node_location(kafka_broker_name(id), {"", "", rack}, line.number);
    } else {
      log_dirs.read_line(line, display_name);
    }
  }
  bool has_sizes = false;
  for (const KafkaLogDirs::Replica& replica : log_dirs.replicas()) {
    if (!described.empty() && !described.contains(replica.partition)) continue;
    ShardListBuilder::Shard& shard = all.find_or_add_shard(replica.partition);
    shard.size = std::max(shard.size, replica.size);
    has_sizes |= replica.size > 0;
    if (described.empty()) shard.add_replica(replica.broker, false);
  }
  ShardList list = all.build(ListedBy::kafka);
  if (has_sizes) list.data_bytes = list.total_size();
  if (!min_in_sync.empty())
    list.min_in_sync_replicas = std::clamp(*min_in_sync.begin(), 1u, list.copies);
  if (min_in_sync.size() > 1) {
    list.warn(
        fmt::format("the topics have min.insync.replicas of {}, and the lowest applies to all",
                    fmt::join(min_in_sync, ", ")),
        "list only topics with the same value");
  }
  if (!out_of_sync.empty()) {
    const std::set<std::string> brokers(out_of_sync.begin(), out_of_sync.end());
    list.unused_columns.push_back(fmt::format("Isr (out of sync: {} of the replicas, on {})",
                                              out_of_sync.size(), fmt::join(brokers, ", ")));
  }
  return list;
}

bool is_cassandra_ring_line(std::string_view line) {
  return line.find("TokenRange(start_token:") != line.npos;
}

ShardList parse_cassandra_ring(LineReader& lines, const std::string& display_name) {
  ShardListBuilder all{display_name};
  for (TextLine line; lines.next(line);) {
    const std::string_view text = line.text();
    if (!is_cassandra_ring_line(text)) continue;
    const std::string start_token = value_after_label(text, "start_token:", ",");
    const double start = parse_long_integer(start_token, "token", display_name, line.number);
    const std::string end_token = value_after_label(text, "end_token:", ",");
    const double end = parse_long_integer(end_token, "token", display_name, line.number);
    // Murmur3Partitioner has signed 64-bit tokens, and RandomPartitioner has 0 to 2^127. Where a
    // range wraps around, `start` is the ring's highest token, which tells the two apart.
    const double ring_size = start >= 0x1p64 ? 0x1p127 : 0x1p64;
    const bool wraps = !is_decimal_less(start_token, end_token);
    ShardListBuilder::Shard& shard = all.find_or_add_shard(start_token);
    shard.size = end - start + (wraps ? ring_size : 0);
    shard.has_leader = true;  // the endpoints are in preference order
    constexpr std::string_view kEndpoint = "EndpointDetails(";
    for (std::size_t at = text.find(kEndpoint); at != text.npos;
         at = text.find(kEndpoint, at + 1)) {
      const std::string_view details = text.substr(at, text.find(')', at) - at);
      const std::string host = value_after_label(details, "host:", ",");
      shard.add_replica(host, false);
      all.set_node_location(host,
                            {value_after_label(details, "datacenter:", ","), "",
                             value_after_label(details, "rack:", ",")},
                            line.number);
    }
  }
  return all.build(ListedBy::cassandra);
}

}  // namespace shardsim::shard_list_formats
