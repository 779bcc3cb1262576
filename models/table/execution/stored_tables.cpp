#include "models/table/execution/stored_tables.h"

#include <map>
#include <utility>

#include "models/store/records/collections.h"
#include "models/table/routing/pinned_placement.h"
#include "models/table/schema/key_domains.h"

namespace shardsim {

void InitialRecords::add(const RecordSet& set, std::uint32_t local_indexes) {
  const double entries = set.count() * local_indexes * double{TableConfig::kIndexEntry.count};
  ends_.push_back((sets_.empty() ? 0 : ends_.back()) + set.bytes() + entries);
  sets_.push_back(&set);
  count_ += set.count();
}

/// Since all records count with the mean size, each set gets indexes in proportion to its bytes.
Key InitialRecords::record(std::uint64_t index) const {
  const RecordSet* set = sets_[0];
  TableRow row{index};
  if (sets_.size() > 1) {
    const double byte = static_cast<double>(index) / count_ * ends_.back();
    const auto end = std::upper_bound(ends_.begin(), ends_.end() - 1, byte);
    const double begin = end == ends_.begin() ? 0 : *(end - 1);
    set = *(sets_.begin() + (end - ends_.begin()));
    row.number = static_cast<std::uint64_t>((byte - begin) / (*end - begin) * set->count());
  }
  if (set->copies == 0) return set->key_of(row, index);
  return record_key_at(mix64(index, HashStream::scatter), index);
}

std::uint64_t InitialRecords::any_position(std::uint64_t bits) const {
  if (!sets_[0]->layout.shape().keeps_order) return bits;
  return record(uniform_int_below(bits, static_cast<std::uint64_t>(count_))).position;
}

std::vector<std::uint64_t> InitialRecords::sorted_positions() const {
  constexpr std::size_t kSampledRecords = 65'536;
  if (sorted_positions_.empty() && partition_keys() == 0) {
    KeySample{*this}.for_each_key(
        kSampledRecords, [this](const Key& key) { sorted_positions_.push_back(key.position); });
    std::ranges::sort(sorted_positions_);
  }
  return sorted_positions_;
}

/// Above 0 only if every record has its own random key, and no node is dedicated.
double InitialRecords::partition_keys() const {
  const KeyLayout& layout = sets_[0]->layout;
  if (sets_.size() > 1 || pinned.pinned_values > 0 || layout.shape().columns.empty()) return 0;
  const RowModel::Column& first = layout.rows().column(layout.shape().columns[0]);
  return first.is_unique && !first.domain->is_ordered ? count_ : 0;
}

std::unique_ptr<Placement> InitialRecords::build_placement(const PlacementInput& input,
                                                           const BuildPlacement& strategy) const {
  if (pinned.pinned_values == 0) return strategy(input);
  return std::make_unique<PinnedPlacement>(pinned.pinned_values, pinned.nodes_per_pinned_value,
                                           input, strategy);
}

std::size_t domain_of_large_values(const Schema& schema, const SchemaPlan& plan,
                                   const LargeValuesConfig& setting) {
  if (!setting.on) return kNoIndex;
  const std::vector<std::size_t> named = key_domains_named(schema.tables(), setting.key);
  std::map<std::size_t, double> bytes;  // of the largest value, by domain
  for (std::size_t t = 0; t < plan.size(); ++t) {
    if (plan[t].role != TableRole::distributed) continue;
    const SchemaTable& table = schema.tables()[t];
    const std::size_t d = schema.key_domain(plan, t);
    if (plan[t].through == kNoIndex && table.columns[plan[t].key_column].kind != ColumnKind::values)
      continue;
    if (setting.key.empty() || std::ranges::contains(named, d))
      bytes[d] += table.bytes() * schema.domains()[d].top_share;
  }
  if (bytes.empty()) return kNoIndex;
  return std::ranges::max_element(bytes, {}, [](const auto& b) { return b.second; })->first;
}

StoredTables::StoredTables(const Schema& schema, SchemaPlan plan, const PlanTarget& target,
                           std::uint64_t seed)
    : schema_(schema),
      plan_(std::move(plan)),
      target_(target),
      home_position_(hash_integer(seed) % PinnedPlacement::kFirstPosition),
      records_(plan_.size()),
      stores_(1) {
  for (const KeyDomain& d : schema.domains()) distributions_.emplace_back(d.distribution, d.values);
  for (std::size_t t = 0; t < plan_.size(); ++t)
    rows_.emplace_back(schema, t, distributions_, seed);
  inherit_shard_keys();
  add_record_sets();
}

void StoredTables::inherit_shard_keys() {
  for (std::size_t t = 0; t < plan_.size(); ++t) {
    if (plan_[t].through == kNoIndex) continue;
    const SchemaForeignKey& key = schema_.tables()[t].foreign_keys[plan_[t].through];
    const std::size_t owner = schema_.key_owner(plan_, t);
    const KeyShape parent{schema_.tables()[key.table], plan_[key.table], 0, target_};
    rows_[t].inherit_column(rows_[owner], plan_[owner].key_column, key, rows_[key.table],
                            parent.columns[0]);
  }
}

void StoredTables::add_record_sets() {
  const SchemaConfig& config = schema_.config();
  const std::size_t split = domain_of_large_values(schema_, plan_, config.split);
  const std::size_t pinned = domain_of_large_values(schema_, plan_, config.pin);
  KeySpace common{.split_into = config.split_into};
  if (pinned != kNoIndex) {
    common.pinned_values = config.pin.values;
    common.nodes_per_pinned_value =
        std::max(config.nodes_per_pinned_value, target_.replicas) / target_.nodes_per_shard;
  }
  std::map<std::size_t, std::size_t> slices;  // by ordered domain of a shard key
  for (std::size_t t = 0; t < plan_.size(); ++t) {
    if (plan_[t].role != TableRole::distributed) continue;
    const std::size_t domain = schema_.key_domain(plan_, t);
    if (schema_.domains()[domain].is_ordered) slices.try_emplace(domain, slices.size());
  }
  std::map<std::vector<std::uint64_t>, std::size_t> families;
  for (std::size_t t = 0; t < plan_.size(); ++t) {
    const TableAssignment& own = plan_[t];
    const bool is_reference = own.role == TableRole::reference;
    for (std::size_t k = 0; k <= own.indexes.size() + own.lookups.size(); ++k) {
      const KeyShape shape{schema_.tables()[t], own, k, target_};
      KeySpace space{.nodes_per_pinned_value = common.nodes_per_pinned_value,
                     .fixed_position = is_reference ? reference_position() : home_position_};
      if (k == 0 && own.role == TableRole::distributed) {
        const std::size_t domain = schema_.key_domain(plan_, t);
        space = common;
        if (domain == split) space.split_values = config.split.values;
        if (domain != pinned) space.pinned_values = 0;
        if (slices.contains(domain)) space.slice = slices[domain];
        space.slices = slices.size();
      }
      const bool is_global = k > 0 && !shape.is_lookup;
      const bool holds_rows = k == 0 || (is_global && own.indexes[k - 1].is_covering);
      const std::size_t store = is_global ? stores_.size() : 0;
      if (is_global) stores_.emplace_back();
      std::vector<std::uint64_t> family{store, shape.hashed_columns};
      for (const std::size_t c : shape.columns) family.push_back(rows_[t].column(c).domain_seed);
      records_[t].push_back(
          {.layout = {rows_[t], shape, space},
           .store = store,
           .family = families.try_emplace(family, families.size()).first->second,
           .tag = is_global ? 0 : (std::uint64_t{t} << 52) | (std::uint64_t{k} << 46),
           .record_size =
               holds_rows ? schema_.tables()[t].config.row_size : TableConfig::kIndexEntry,
           .holds_rows = holds_rows,
           .copies = is_reference ? std::max(target_.nodes / target_.replicas, 1u) : 0});
    }
    for (const RecordSet& set : records_[t]) {
      stores_[set.store].add(set, &set == records_[t].data() ? own.local_indexes : 0);
      stores_[set.store].pinned = common;
    }
  }
}

StoredTables::Sizes StoredTables::sizes_of_store(std::size_t store) const {
  Sizes all;
  std::map<std::size_t, Sizes> families;
  for (const std::vector<RecordSet>& sets : records_) {
    for (const RecordSet& set : sets) {
      if (set.store != store) continue;
      all.bytes += set.bytes();
      if (set.copies > 0 || set.layout.shape().is_lookup) continue;
      Sizes& own = families[set.family];
      own.partition_keys = std::max(own.partition_keys, set.layout.key_count());
      own.largest_partition_bytes += set.layout.largest_partition_row_fraction() * set.bytes();
    }
  }
  for (const auto& [family, own] : families) {
    all.partition_keys += own.partition_keys;
    all.largest_partition_bytes =
        std::max(all.largest_partition_bytes, own.largest_partition_bytes);
  }
  return all;
}

}  // namespace shardsim
