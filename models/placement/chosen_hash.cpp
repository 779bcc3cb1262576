#include "models/placement/chosen_hash.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdlib>
#include <span>
#include <utility>

#include "models/placement/hash_functions.h"
#include "models/placement/ketama.h"
#include "sim/config/parse_double.h"
#include "sim/engine/error.h"
#include "sim/engine/random.h"
#include "sim/records/record_reader.h"

namespace shardsim {

namespace {

constexpr std::uint64_t kScrambleFactor = 0xd6e8feb86659fd93;
constexpr std::uint64_t kUnscrambleFactor = 0xcfee444d8b59a89b;
static_assert(kScrambleFactor * kUnscrambleFactor == 1);

/// A bijection for every odd `factor`. The factor's multiplicative inverse undoes it.
constexpr std::uint64_t scramble_with(std::uint64_t factor, std::uint64_t bits) {
  bits = (bits ^ (bits >> 32)) * factor;
  bits = (bits ^ (bits >> 32)) * factor;
  return bits ^ (bits >> 32);
}

std::uint64_t key_as_integer(std::string_view name) {
  if (const auto number = text_as_number<std::uint64_t>(name)) return *number;
  throw UsageError(
      fmt::format("the key \"{}\" is not an integer from 0 to 2^64 - 1, which the hashes identity "
                  "and java_long need; choose a hash of text, such as murmur3 or java_string",
                  field_excerpt(name)));
}

/// The 64 bits of the MD5 digest from this byte on, as a big-endian number.
template <std::size_t FirstByte>
std::uint64_t half_of_md5(std::string_view name) {
  const std::array<std::uint8_t, 16> digest = md5_digest(name);
  std::uint64_t value = 0;
  for (const std::uint8_t byte : std::span{digest}.subspan(FirstByte, 8)) value = value << 8 | byte;
  return value;
}

std::int32_t java_long_hash_code(std::string_view name) {
  const std::uint64_t number = key_as_integer(name);
  return static_cast<std::int32_t>(number ^ (number >> 32));
}

template <auto HashCode>
std::uint32_t magnitude_of_hash_code(std::string_view name) {
  return static_cast<std::uint32_t>(std::abs(std::int64_t{HashCode(name)}));
}

template <auto Function>
constexpr int kHashValueBits = 8 * sizeof(Function({}));

template <auto Function>
std::uint64_t scrambled_hash_value(std::string_view name) {
  constexpr int kBits = kHashValueBits<Function>;
  const std::uint64_t value = Function(name);
  return scramble_with(kScrambleFactor, kBits < 64 ? hash_with_prefix(value, kBits, name) : value);
}

template <auto Function, int LowestBit = 0>
std::uint64_t hash_value_as_position(std::string_view name) {
  return hash_with_prefix(static_cast<std::uint32_t>(Function(name) >> LowestBit), 32, name);
}

/// A hash function, and the Key::hash of a name for each HashUse.
struct KeyHashFunction {
  Option option;
  int value_bits;
  NameHash as_number;
  NameHash as_position;
  NameHash on_ketama;
};

template <auto Number, auto Position = Number>
constexpr KeyHashFunction key_hash_function(
    std::string_view name, std::string_view meaning,
    NameHash on_ketama = &hash_value_as_position<Position>) {
  return {{name, meaning},
          kHashValueBits<Number>,
          &scrambled_hash_value<Number>,
          &hash_value_as_position<Position, kHashValueBits<Position> - 32>,
          on_ketama};
}

/// In the order of ChosenHash::Function.
constexpr std::array kKeyHashFunctions{
    KeyHashFunction{{"xxh64", "XXH64 with seed 0"},
                    64,
                    &xxhash_of_name,
                    &xxhash_of_name,
                    &hash_value_as_position<xxhash_of_name>},
    key_hash_function<key_as_integer>("identity", "the key itself, a non-negative integer"),
    key_hash_function<murmur3_32>("murmur3", "MurmurHash3_x86_32 with seed 0, unsigned"),
    key_hash_function<crc32_of>("crc32", "the CRC-32 of zlib"),
    key_hash_function<fnv1a_32>("fnv1a_32", "32-bit FNV-1a",
                                &hash_value_as_position<twemproxy_fnv1a_32>),
    key_hash_function<fnv1a_64>("fnv1a_64", "64-bit FNV-1a; with ketama, twemproxy's default",
                                &hash_value_as_position<twemproxy_fnv1a_64>),
    key_hash_function<half_of_md5<8>, half_of_md5<0>>(
        "md5", "the MD5 digest: its start on rings and hash ranges, else its last 64 bits",
        &ketama_md5_of_name),
    key_hash_function<magnitude_of_hash_code<java_string_hash_code>, java_string_hash_code>(
        "java_string",
        "Java's String.hashCode(): unsigned on rings and hash ranges, else its absolute value"),
    key_hash_function<magnitude_of_hash_code<java_long_hash_code>, java_long_hash_code>(
        "java_long", "Java's Long.hashCode(), used like java_string"),
    key_hash_function<murmur3_32_of_utf16>(
        "elasticsearch", "Elasticsearch's routing in indexes created before 7.0 or since 9.4"),
    key_hash_function<murmur3_32_of_utf16>(
        "elasticsearch_7",
        "Elasticsearch's routing from 7.0 to 9.3, with the default number_of_routing_shards")};

constexpr auto kKeyHashOptions = [] {
  std::array<Option, kKeyHashFunctions.size()> options{};
  std::ranges::transform(kKeyHashFunctions, options.begin(), &KeyHashFunction::option);
  return options;
}();

/// Looks keys up by ChosenHash::strategy_input(). It has no pieces(), because intervals of that
/// input are not intervals of Key::hash.
class PlacementByHashValue final : public Placement {
 public:
  PlacementByHashValue(ChosenHash hash, const PlacementFactory& strategy, PlacementInput input)
      : hash_(hash) {
    if (const auto* previous = dynamic_cast<const PlacementByHashValue*>(input.previous))
      input.previous = previous->inner_.get();
    inner_ = strategy.build(input);
  }
  Located locate(const Key& key) const override {
    return inner_->locate({.hash = hash_.strategy_input(key), .position = key.position});
  }
  Located locate_after(const Key& key, const ReplicaSet& previous) const override {
    return inner_->locate_after({.hash = hash_.strategy_input(key), .position = key.position},
                                previous);
  }
  std::size_t partitions() const override { return inner_->partitions(); }
  ReplicaSet replicas_of(PartitionId partition) const override {
    return inner_->replicas_of(partition);
  }
  Bytes memory() const override { return inner_->memory(); }

 private:
  ChosenHash hash_;
  std::unique_ptr<Placement> inner_;
};

class FactoryWithChosenHash final : public PlacementFactory {
 public:
  FactoryWithChosenHash(std::unique_ptr<PlacementFactory> strategy, HashUse use)
      : strategy_(std::move(strategy)), hash_(use) {}
  void describe(Fields& settings) override {
    strategy_->describe(settings);
    hash_.describe(settings);
  }
  std::unique_ptr<Placement> build(const PlacementInput& input) const override {
    if (!hash_.needs_translation()) return strategy_->build(input);
    return std::make_unique<PlacementByHashValue>(hash_, *strategy_, input);
  }
  std::optional<std::string> objection(const PlacementInput& input) const override {
    return strategy_->objection(input);
  }
  std::optional<PlacementSize> size(const PlacementInput& input) const override {
    return strategy_->size(input);
  }
  bool needs_request_sample() const override { return strategy_->needs_request_sample(); }
  std::optional<KeyHash> key_hash() const override { return hash_.key_hash(); }

 private:
  std::unique_ptr<PlacementFactory> strategy_;
  ChosenHash hash_;
};

}  // namespace

std::unique_ptr<PlacementFactory> with_chosen_hash(std::unique_ptr<PlacementFactory> strategy,
                                                   HashUse use) {
  return std::make_unique<FactoryWithChosenHash>(std::move(strategy), use);
}

void describe_fixed_hash(Fields& settings, const std::string& reason) {
  if (!settings.sets("hash")) return;
  ChosenHash{}.describe(settings);
  settings.without_effect("hash", reason);
}

std::uint64_t ketama_md5_of_name(std::string_view name) {
  return hash_value_as_position<ketama_hash>(name);
}

void ChosenHash::describe(Fields& settings) {
  settings.choice("hash", function_, kKeyHashOptions,
                  "The hash function for the named keys of a key file or trace.");
}

KeyHash ChosenHash::key_hash() const {
  const KeyHashFunction& function = kKeyHashFunctions[static_cast<std::size_t>(function_)];
  const bool is_ketama = use_ == HashUse::ketama;
  return {.name = is_ketama && function_ == Function::md5 ? "ketama_md5" : function.option.name,
          .of_name = is_ketama                   ? function.on_ketama
                     : use_ == HashUse::position ? function.as_position
                                                 : function.as_number,
          .is_reversible = function_ == Function::identity || function_ == Function::java_string ||
                           function_ == Function::java_long};
}

std::uint64_t ChosenHash::strategy_input(const Key& key) const {
  return use_ == HashUse::rehashed ? mix64(value_of(key), HashStream::scatter) : value_of(key);
}

std::uint64_t ChosenHash::unscrambled_value_of(const Key& key) const {
  const int bits = kKeyHashFunctions[static_cast<std::size_t>(function_)].value_bits;
  return scramble_with(kUnscrambleFactor, key.hash) >> (64 - bits);
}

// Sources: Elasticsearch, IndexRouting.hashToShardId and
// MetadataCreateIndexService.calculateNumRoutingShards.
std::uint64_t ChosenHash::elasticsearch_shard_of(const Key& key, std::uint64_t shards) const {
  // By default an index can be doubled up to 1,024 shards, and at least once.
  const int splits = function_ == Function::elasticsearch_7
                         ? std::max(1, 10 - std::countr_zero(std::bit_ceil(shards)))
                         : 0;
  const auto routing_shards = static_cast<std::int64_t>(shards << splits);
  const std::int64_t remainder = static_cast<std::int32_t>(value_of(key)) % routing_shards;
  return static_cast<std::uint64_t>(remainder < 0 ? remainder + routing_shards : remainder) >>
         splits;
}

}  // namespace shardsim
