#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "models/store/collections.h"
#include "models/store/keys.h"
#include "models/table/schema/schema.h"

namespace shardsim {

/// The records of all tables of a schema under a plan, in one key space.
///
/// A record's position depends only on the domain and the value of its shard key. Co-located rows
/// thus share a partition under every placement, and move together. The copies of reference tables
/// and the entries of lookup indexes have random positions.
class SchemaRows final : public Keys {
 public:
  /// `schema` must outlive the rows. Each of `shards` stores every reference table.
  SchemaRows(const Schema& schema, SchemaPlan plan, std::uint32_t shards, std::uint64_t seed);

  const Schema& schema() const { return schema_; }
  const SchemaPlan& plan() const { return plan_; }

  /// The value of a domain that these random bits select, by its share.
  ColumnValue draw_value(std::size_t domain, std::uint64_t bits) const {
    return distributions_[domain].value_at_quantile(uniform_unit_interval(bits));
  }
  const ValueDistribution& distribution_of(std::size_t domain) const {
    return distributions_[domain];
  }
  std::uint64_t position_of(std::size_t domain, std::uint64_t value) const {
    return mix64(mix64(seed_, domain), value);
  }
  /// The position of all single-shard tables.
  std::uint64_t home_position() const { return hash_integer(seed_); }
  static Key record_key(std::uint64_t row, std::uint64_t position) {
    return {.hash = mix64(position, row), .position = position};
  }

  double bytes() const { return bytes_; }
  Bytes mean_record_size() const;
  /// The number of shard key values, summed over all families.
  double key_values() const { return key_values_; }
  /// The size of all rows of the largest key value, or of the single-shard tables.
  double largest_partition_bytes() const { return largest_partition_bytes_; }

  double count() const override { return count_; }
  /// Since all records count with the mean size, each table gets indexes in proportion to its
  /// bytes.
  std::optional<Key> key(std::uint64_t key_index) const override;
  std::vector<std::uint64_t> sorted_positions() const override;

 private:
  /// The records of a table or of a lookup index.
  struct Segment {
    enum class Positions : std::uint8_t { random, home, by_share, one_per_value };
    double end_byte{};  ///< the total size of this segment and the earlier ones
    Positions positions{};
    std::size_t domain{};
  };
  void add_segment(double records, Bytes size, Segment::Positions positions,
                   std::size_t domain = 0);

  const Schema& schema_;
  SchemaPlan plan_;
  std::uint64_t seed_;
  std::vector<ValueDistribution> distributions_;  ///< by domain
  std::vector<Segment> segments_;
  double count_{};
  double bytes_{};
  double key_values_{};
  double largest_partition_bytes_{};
  mutable std::vector<std::uint64_t> sorted_positions_;  ///< computed on first use
};

}  // namespace shardsim
