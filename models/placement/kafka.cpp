#include "models/placement/kafka.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <vector>

#include "models/placement/chosen_hash.h"
#include "models/placement/equal_partitions.h"
#include "models/placement/hash_functions.h"
#include "models/placement/partition_count.h"
#include "models/placement/range_assignment.h"
#include "models/placement/registry.h"
#include "models/placement/rendezvous_hash.h"
#include "models/placement/spread.h"
#include "sim/config/fields.h"

namespace shardsim {

std::uint32_t kafka_murmur2(std::string_view key) {
  constexpr std::uint32_t kSeed = 0x9747b28c;
  constexpr std::uint32_t kMultiplier = 0x5bd1e995;
  const auto read_little_endian = [](std::string_view bytes) {
    std::uint32_t word = 0;
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      word |= std::uint32_t{static_cast<unsigned char>(bytes[i])} << (8 * i);
    }
    return word;
  };
  std::uint32_t hash = kSeed ^ static_cast<std::uint32_t>(key.size());
  for (; key.size() >= 4; key.remove_prefix(4)) {
    const std::uint32_t word = read_little_endian(key.substr(0, 4)) * kMultiplier;
    hash = (hash * kMultiplier) ^ ((word ^ (word >> 24)) * kMultiplier);
  }
  if (!key.empty()) hash = (hash ^ read_little_endian(key)) * kMultiplier;
  hash = (hash ^ (hash >> 13)) * kMultiplier;
  return hash ^ (hash >> 15);
}

std::uint32_t librdkafka_crc32(std::string_view key) { return crc32_of(key); }

}  // namespace shardsim

namespace shardsim::placement {

namespace {

/// Has murmur2 in the upper half and CRC-32 in the lower, so that one key serves both partitioners.
std::uint64_t kafka_key_hash(std::string_view name) {
  return (std::uint64_t{kafka_murmur2(name)} << 32) | librdkafka_crc32(name);
}

enum class KafkaPartitioner : std::uint8_t { murmur2, crc32 };

struct KafkaParameters {
  std::optional<std::uint32_t> partitions{};
  KafkaPartitioner partitioner{KafkaPartitioner::murmur2};

  void describe(Fields& settings) {
    static constexpr std::array<Option, 2> kPartitioners{
        {{"murmur2", "the Java producer's default, and librdkafka's murmur2_random"},
         {"crc32", "librdkafka's default, consistent_random"}}};
    settings.field("partitions", partitions,
                   "Number of partitions of the topic; nodes beyond this count lead none. Unset: 4 "
                   "per shard, and at least 1,024.",
                   {1, PartitionCount::kMax});
    settings.choice("partitioner", partitioner, kPartitioners,
                    "The producer's hash function for keys.");
    describe_fixed_hash(
        settings,
        "the hash of \"kafka\" is part of its partitioner; set partitioner to murmur2 or crc32");
  }
  std::uint32_t partition_count(const InitialTable& table) const {
    return partitions.value_or(static_cast<std::uint32_t>(
        std::clamp<std::uint64_t>(std::uint64_t{4} * table.shards, 1024, PartitionCount::kMax)));
  }
  KeyHash key_hash() const {
    return {partitioner == KafkaPartitioner::murmur2 ? "murmur2" : "crc32", &kafka_key_hash};
  }
};

/// A Kafka topic: a key's partition is its hash modulo the partition count.
///
/// A named key gets the partition that a real producer computes; a generated key has a random hash.
/// Partitions are assigned to nodes as in `directory`, so a membership change moves the fewest
/// leaders that restore even shares. That models a reassignment, which Kafka leaves to the
/// operator. A lookup takes O(1). With replication, building takes O(partitions * members).
class KafkaTopic final : public ReplicaTablePlacement {
 public:
  static PlacementSize size(const KafkaParameters& params, const PlacementInput& input) {
    return estimate_size(params.partition_count(input.initial), input);
  }
  KafkaTopic(const KafkaParameters& params, const PlacementInput& input)
      : ReplicaTablePlacement(params.partition_count(input.initial)),
        partitioner_(params.partitioner),
        count_(params.partition_count(input.initial)) {
    const std::vector<Member> members = ordered_members(input);
    const SpreadRule rule{members, input.replicas, input.spread};
    const RendezvousHash rendezvous_hash{members, input.seed};
    const auto* previous = dynamic_cast<const KafkaTopic*>(input.previous);
    const auto leaders = reassign_ranges(count_, previous, members, rendezvous_hash, input.seed);
    const PreviousReplicas before{previous, members};
    assign_partition_replicas(members, rule, [&](std::uint32_t p) {
      return before.keep(p,
                         choose_range_replicas(leaders[p], p, rule, rendezvous_hash, input.seed));
    });
  }

  Located locate(const Key& key) const override {
    // Java clears the sign bit of murmur2; librdkafka's CRC-32 is unsigned.
    const auto hash = static_cast<std::uint32_t>(
        partitioner_ == KafkaPartitioner::murmur2 ? (key.hash >> 32) & INT32_MAX : key.hash);
    const PartitionId partition{hash % count_};
    return {partition, replicas_of(partition)};
  }

 private:
  KafkaPartitioner partitioner_;
  std::uint32_t count_;  ///< of the partitions
};

}  // namespace

constinit const PlacementStrategy kafka{
    .name = "kafka",
    .summary = "Kafka's partitioners: murmur2 or CRC-32 of the key, modulo the partition count",
    .theory =
        "Keys from a file or trace get their Kafka partitions; generated keys are spread evenly. "
        "Every node leads its weighted share of the partitions, within one. O(1) lookup. For a "
        "pipeline with consumers, see the system analytics (analytics.partition_by).",
    .source = "Apache Kafka, Utils.murmur2; librdkafka, the partitioner consistent_random",
    .make = &PlacementFactoryOf<KafkaParameters, KafkaTopic>::make,
    .hash_of_name = &kafka_key_hash};

}  // namespace shardsim::placement
