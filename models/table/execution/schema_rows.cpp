#include "models/table/execution/schema_rows.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/engine/random.h"

namespace shardsim {

SchemaRows::SchemaRows(const Schema& schema, SchemaPlan plan, std::uint32_t shards,
                       std::uint64_t seed)
    : schema_(schema),
      plan_(std::move(plan)),
      seed_(RandomStream{seed, Purpose::row}.bits({.entity = 1}).a) {
  using Positions = Segment::Positions;
  for (const KeyDomain& domain : schema.domains()) {
    distributions_.emplace_back(domain.distribution, domain.values);
  }
  std::map<std::size_t, double> largest_bytes;  // by domain; kNoIndex for the single shard
  for (std::size_t t = 0; t < plan_.size(); ++t) {
    const SchemaTable& table = schema.tables()[t];
    const auto rows = static_cast<double>(table.config.rows);
    const Bytes size = table.config.row_size;
    if (plan_[t].role == TableRole::reference) {
      add_segment(rows * shards, size, Positions::random);
    } else if (plan_[t].role == TableRole::single_shard) {
      add_segment(rows, size, Positions::home);
      largest_bytes[kNoIndex] += table.bytes();
    } else {
      const std::size_t domain = schema.key_domain(plan_, t);
      const bool is_key_unique =
          std::ranges::count(table.unique_keys, std::vector{plan_[t].key_column}) > 0;
      add_segment(rows, size, is_key_unique ? Positions::one_per_value : Positions::by_share,
                  domain);
      largest_bytes[domain] +=
          table.bytes() * (is_key_unique ? 1 / rows : schema.domains()[domain].top_share);
    }
    for (std::size_t i = 0; i < plan_[t].lookups.size(); ++i) {
      add_segment(rows, TableConfig::kIndexEntry, Positions::random);
    }
  }
  for (const auto& [domain, largest] : largest_bytes) {
    key_values_ += domain == kNoIndex ? 1 : static_cast<double>(schema.domains()[domain].values);
    largest_partition_bytes_ = std::max(largest_partition_bytes_, largest);
  }
}

void SchemaRows::add_segment(double records, Bytes size, Segment::Positions positions,
                             std::size_t domain) {
  count_ += records;
  bytes_ += records * static_cast<double>(size.count);
  segments_.push_back({bytes_, positions, domain});
}

Bytes SchemaRows::mean_record_size() const {
  return Bytes{static_cast<std::int64_t>(bytes_ / count_ + 0.5)};
}

std::optional<Key> SchemaRows::key(std::uint64_t key_index) const {
  const double byte = static_cast<double>(key_index) / count_ * bytes_;
  const Segment& segment = *std::ranges::upper_bound(segments_.begin(), segments_.end() - 1, byte,
                                                     {}, &Segment::end_byte);
  std::uint64_t position = mix64(seed_, HashStream::scatter, key_index);
  switch (segment.positions) {
    case Segment::Positions::random:
      break;
    case Segment::Positions::home:
      position = home_position();
      break;
    case Segment::Positions::by_share:
      position = position_of(segment.domain, draw_value(segment.domain, position).id);
      break;
    case Segment::Positions::one_per_value:
      position = position_of(segment.domain,
                             uniform_int_below(position, distributions_[segment.domain].size()));
      break;
  }
  return record_key(key_index, position);
}

std::vector<std::uint64_t> SchemaRows::sorted_positions() const {
  constexpr std::size_t kSampledRecords = 65'536;
  if (sorted_positions_.empty()) {
    KeySample{*this}.for_each_key(
        kSampledRecords, [this](const Key& key) { sorted_positions_.push_back(key.position); });
    std::ranges::sort(sorted_positions_);
  }
  return sorted_positions_;
}

}  // namespace shardsim
