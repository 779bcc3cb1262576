#include "models/table/execution/call_expansion.h"

#include <utility>

#include "models/store/records/collections.h"
#include "models/store/two_phase_commit.h"

namespace shardsim {

namespace {

/// Over how many keys an update that does not know them spreads its rows, at most. Four random keys
/// per shard reach 98% of the shards.
std::uint32_t max_keys_of_unrouted_rows(std::uint32_t shards) {
  return std::clamp(4 * shards, 64u, QueryConfig::kMaxBatchRows);
}

}  // namespace

ReadQuery ExpandedCall::query_of(const ShardRead& read) const {
  ReadQuery query{.keys = keys_of(read),
                  .rows = read.rows,
                  .limit = read.limits.limit,
                  .row_size = read.row_size,
                  .seeks = read.limits.seeks,
                  .max_groups = read.limits.max_groups,
                  .groups_per_row = read.limits.groups_per_row,
                  .is_point_read = read.limits.is_point_read};
  if (read.kind == ShardRead::Kind::scan_intervals)
    query.intervals = std::span{intervals}.subspan(read.first, read.count);
  return query;
}

std::uint64_t CallExpansion::summarize(const PreparedCall& call, const CallDraws& draws,
                                       Request& request) {
  rows_.begin_call(call, draws);
  rows_.begin_step(0, 0);
  const PreparedFragment& fragment = call.steps[0].fragments[0];
  const PreparedAccess& first = first_of(fragment);
  const CallRows::Row& row = rows_.row(fragment.accesses[0]);
  request.key = first.records[0].key_of(row, row.identity);
  if (first.identity == RowIdentity::result) request.key.hash = row.identity;
  // Only the reply depends on this count, and no reply has so many rows.
  request.rows = static_cast<std::uint32_t>(
      std::clamp<double>(rows_of_summarized_call(call) + 0.5, 1, UINT32_MAX));
  if (call.starts_at_request_key) return request.key.position;
  if (fragment.route == FragmentRoute::any_shard || fragment.route >= FragmentRoute::scatter) {
    return tables_.stores()[0].any_position(hash_integer(draws.request));
  }
  const KeyLayout& layout = first.records[fragment.by_key.key].layout;
  KeyLayout::Values values = layout.key_values_of(row);
  if (const TimeBuckets buckets = time_buckets(fragment, request.intended_start);
      buckets.are_read_in_turn) {
    values[layout.shape().bucket] = buckets.numbers.last;
  }
  return layout.partition_key_position(values, layout.salt_index_of_row(row, values));
}

double CallExpansion::rows_of_summarized_call(const PreparedCall& call) {
  const double rows = call.rows_written > 0 ? 1 : call.rows_read;
  if (call.access != Access::scan) return rows;
  const PreparedFragment& fragment = call.steps[0].fragments[0];
  const ShardRead read = read_of(fragment);
  return rows + (static_cast<double>(std::min(read.rows, read.limits.limit)) - fragment.mean_rows);
}

void CallExpansion::expand(const PreparedCall& call, const CallDraws& draws, const Request& request,
                           std::span<Table* const> stores, ExpandedCall& out) {
  request_ = &request;
  stores_ = stores;
  out_ = &out;
  const auto clear = [](auto&... lists) { (lists.clear(), ...); };
  clear(out.reads, out.keys, out.intervals, out.writes, out.reference_writes, out.index_writes,
        out.locks, out.unread_writes, out.repeats);
  rows_.begin_call(call, draws);
  for (std::size_t s = 0; s < call.steps.size(); ++s) {
    const SchemaStep& step = call.call.steps[s];
    // Steps with the same range of repeats run equally often, as the statements of one loop do.
    const std::uint64_t repeats =
        step.min_repeats + uniform_int_below(draws.bits, step.max_repeats - step.min_repeats + 1);
    if (is_priced_) out.repeats.push_back(static_cast<std::uint32_t>(repeats));
    is_first_fragment_ = s == 0;
    for (std::uint32_t repetition = 0; repetition < repeats; ++repetition) {
      rows_.begin_step(s, repetition);
      for (const PreparedFragment& fragment : call.steps[s].fragments) {
        const std::size_t first_read = out.reads.size();
        const std::size_t first_write = out.writes.size();
        add_reads(fragment, !call.call.is_transaction);
        for (const std::size_t a : fragment.accesses) {
          if (step.accesses[a].writes()) add_writes(fragment, a);
        }
        if (is_priced_) attribute_work(fragment, s, first_read, first_write);
        is_first_fragment_ = false;
      }
    }
  }
  if (out.locks.size() <= 1) return;
  std::ranges::sort(out.locks, {},
                    [](const Key& key) { return std::pair{key.hash, key.position}; });
  out.locks.erase(std::ranges::unique(out.locks).begin(), out.locks.end());
}

void CallExpansion::attribute_work(const PreparedFragment& fragment, std::size_t step,
                                   std::size_t first_read, std::size_t first_write) {
  const FragmentIndex index{static_cast<std::uint16_t>(step),
                            static_cast<std::uint16_t>(&fragment - rows_.step().fragments.data())};
  if (fragment.route == FragmentRoute::all_shards) {
    out_->reads.resize(first_read);
    return out_->unread_writes.push_back({index});
  }
  bool reads_rows = false;
  for (ShardRead& read : std::span{out_->reads}.subspan(first_read)) {
    read.fragment = index;
    reads_rows = reads_rows || read.records->holds_rows;
  }
  if (reads_rows || first_write == out_->writes.size()) return;
  out_->unread_writes.push_back({index, out_->keys.size(), out_->writes.size() - first_write});
  for (const Write& write : std::span{out_->writes}.subspan(first_write))
    out_->keys.push_back(write.key);
}

Key CallExpansion::key_of_row(const PreparedFragment& fragment, const RecordSet& set,
                              std::uint32_t index) {
  if (is_first_fragment_ && index == 0 && &set == first_of(fragment).records.data())
    return request_->key;
  const CallRows::Row row = rows_.row(fragment.accesses[0], index);
  return set.key_of(row, row.identity);
}

Duration CallExpansion::time_range(const PreparedFragment& fragment) const {
  const Duration history = tables_.schema().config().history;
  return std::min(first_of(fragment).config.last.value_or(history), history);
}

/// The single bucket 0 if the key hashes no time column.
CallExpansion::TimeBuckets CallExpansion::time_buckets(const PreparedFragment& fragment, Time now) {
  const PreparedAccess& first = first_of(fragment);
  if (first.records[fragment.by_key.key].layout.shape().bucket == kNoIndex) return {};
  const auto bucket_before = [&](Duration age) {
    return first.rows.time_bucket_at(now - kStart - age);
  };
  const std::optional<Duration>& last = first.config.last;
  const Interval all{bucket_before(last.value_or(now - kStart + time_range(fragment))),
                     bucket_before({})};
  if (!fragment.by_key.walks_buckets) return {all};
  // Matching rows are spread evenly over time.
  const double needed =
      std::min(first.config.rows / rows_.matching_rows(fragment.accesses[0]), 1.0);
  const Duration span{
      static_cast<std::int64_t>(needed * static_cast<double>(time_range(fragment).count()))};
  const std::uint64_t oldest = needed < 1 ? bucket_before(span) : all.first;
  if (last && oldest <= all.first) return {all};
  return {{oldest, all.last}, true};
}

ShardRead CallExpansion::read_of(const PreparedFragment& fragment) {
  const PreparedAccess& first = first_of(fragment);
  ShardRead read{.records = first.records.data(),
                 .tables = static_cast<std::uint16_t>(fragment.accesses.size()),
                 .rows = fragment.limit,
                 .row_size = fragment.row_size};
  if (fragment.aggregate == kNoIndex) {
    // The values from an earlier fragment ask for no more rows than the join needs.
    if (fragment.values == first.access.list_length()) {
      read.rows = ReadQuery::row_count_of(rows_.matching_rows(fragment.accesses[0]) *
                                          fragment.limit / first.config.rows);
    }
    read.limits = {.limit = fragment.limit, .is_point_read = fragment.is_point_read};
    return read;
  }
  double rows = fragment.limit;
  for (const std::size_t a : fragment.accesses) {
    if (rows_.step().accesses[a].config.aggregate) rows += rows_.matching_rows(a);
  }
  read.rows = ReadQuery::row_count_of(rows);
  const PreparedAccess& grouped = rows_.step().accesses[fragment.aggregate];
  const double groups =
      std::min<double>(grouped.access.estimate.groups, static_cast<double>(read.rows));
  // Unless the groups are pushed down, every shard may have a part of every group, and none can
  // tell which groups are in the result.
  read.limits = fragment.is_pushed_down
                    ? ShardRead::Limits{.max_groups = grouped.config.rows,
                                        .groups_per_row = groups / static_cast<double>(read.rows)}
                    : ShardRead::Limits{.max_groups = static_cast<std::uint64_t>(groups)};
  return read;
}

void CallExpansion::add_reads(const PreparedFragment& fragment, bool is_whole_call) {
  // Each shard that is reached looks up all values of a list that does not choose the shard.
  const auto with_unrouted_values = [&](ShardRead read) {
    read.limits.seeks = fragment.values / fragment.by_key.values;
    return read;
  };
  if (fragment.route == FragmentRoute::scatter)
    return out_->reads.push_back(with_unrouted_values(read_of(fragment)));
  const PreparedAccess& first = first_of(fragment);
  const RecordSet& set = first.records[fragment.by_key.key];
  const bool is_index = fragment.by_key.key > 0;
  const bool knows_keys =
      fragment.has_whole_keys &&
      (fragment.knows_salt ||
       set.layout.salt_count(set.layout.key_values_of(rows_.row(fragment.accesses[0]))) == 1);
  // A write that is the whole call is sent with its commit as soon as its shards are known.
  const bool reads_rows = !is_whole_call || !fragment.only_writes;
  if (!reads_rows && knows_keys && !is_index) return;
  const ShardRead of_rows = read_of(fragment);
  const bool fetches_rows = is_index && (!set.holds_rows || of_rows.tables > 1);
  ShardRead read = of_rows;
  read.records = &set;
  if (fetches_rows) {
    read.tables = 1;
    read.row_size = set.record_size;
    read.limits = {.limit = read.limits.limit, .is_point_read = read.limits.is_point_read};
  }
  if (knows_keys && (fragment.is_point_read || first.config.insert)) {
    add_read_at_rows(fragment, read, fragment.values);
  } else if (knows_keys && (fragment.values == 1 || fragment.by_key.prefix == 0 ||
                            set.layout.shape().is_lookup)) {
    add_read_at_rows(fragment, with_unrouted_values(read), 1);
  } else {
    add_routed_reads(fragment, with_unrouted_values(read));
  }
  if (!fetches_rows || !reads_rows) return;
  read = of_rows;
  read.rows = std::min(read.rows, read.limits.limit);
  const bool has_key_per_value =
      fragment.is_point_read || first.is_unique() || set.layout.shape().is_lookup;
  const auto keys_of_rows =
      static_cast<std::uint32_t>(std::min<std::uint64_t>(read.rows, QueryConfig::kMaxBatchRows));
  add_read_at_rows(fragment, read, has_key_per_value ? fragment.values : keys_of_rows);
}

void CallExpansion::add_read_at_rows(const PreparedFragment& fragment, ShardRead read,
                                     std::uint32_t count) {
  const bool is_lookup = read.records->layout.shape().is_lookup;
  read.kind =
      fragment.is_point_read || is_lookup ? ShardRead::Kind::get : ShardRead::Kind::scan_at_keys;
  read.first = out_->keys.size();
  read.count = is_lookup ? fragment.by_key.values : count;
  for (std::uint32_t i = 0; i < read.count; ++i) {
    Key& key = out_->keys.emplace_back(key_of_row(fragment, *read.records, i));
    if (read.records->copies == 0) continue;
    const std::uint64_t bits =
        is_first_fragment_ ? request_->id.value : rows_.bits(fragment.accesses[0]);
    key = record_key_at(tables_.stores()[0].any_position(hash_integer(bits)), key.hash);
  }
  out_->reads.push_back(read);
}

void CallExpansion::add_routed_reads(const PreparedFragment& fragment, const ShardRead& read) {
  const TimeBuckets buckets = time_buckets(fragment, request_->intended_start);
  if (!add_read_in_buckets(fragment, read, buckets.numbers)) {
    out_->reads.emplace_back(read).limits.seeks = fragment.values;
    return;
  }
  ShardRead part = out_->reads.back();
  if (!buckets.are_read_in_turn) return;
  out_->reads.pop_back();
  part.is_bucket_in_turn = true;
  // Each older bucket is asked for the rows that are still missing.
  const std::uint64_t limit = read.limits.limit;
  std::uint64_t found = 0;
  for (std::uint64_t bucket = buckets.numbers.last + 1; bucket-- > buckets.numbers.first;) {
    const Duration age =
        request_->intended_start - kStart - first_of(fragment).rows.start_of_time_bucket(bucket);
    const std::uint64_t total =
        ReadQuery::row_count_of(static_cast<double>(read.rows) *
                                std::min(seconds(age) / seconds(time_range(fragment)), 1.0));
    part.rows = total - found;
    part.limits = {.limit = limit - std::min(found, limit), .seeks = read.limits.seeks};
    add_read_in_buckets(fragment, part, {bucket, bucket});
    found = total;
  }
}

bool CallExpansion::add_read_in_buckets(const PreparedFragment& fragment, ShardRead read,
                                        Interval buckets) {
  const KeyLayout& layout = read.records->layout;
  const bool is_prefix = fragment.by_key.prefix < layout.shape().columns.size();
  seeks_.clear();
  for (std::uint32_t i = 0; i < fragment.values; ++i) {
    const CallRows::Row row = rows_.row(fragment.accesses[0], i);
    KeyLayout::Values values = layout.key_values_of(row);
    const std::size_t before = seeks_.size();
    for (std::uint64_t bucket = buckets.first; bucket <= buckets.last; ++bucket) {
      if (layout.shape().bucket != kNoIndex) values[layout.shape().bucket] = bucket;
      add_seeks(fragment, row, values);
      if (seeks_.size() - before > kMaxSeeks) return false;
    }
  }
  // The values of a list may repeat, or lie outside the key; a pinned value has one interval.
  if (seeks_.size() > 1 && (fragment.values > 1 || is_prefix)) {
    const auto bounds = [](const Interval& seek) { return std::pair{seek.first, seek.last}; };
    std::ranges::sort(seeks_, {}, bounds);
    seeks_.erase(std::ranges::unique(seeks_, {}, bounds).begin(), seeks_.end());
  }
  if (seeks_.size() > std::max(kMaxSeeks, fragment.values)) return false;
  read.kind = is_prefix ? ShardRead::Kind::scan_intervals : ShardRead::Kind::scan_at_keys;
  read.first = is_prefix ? out_->intervals.size() : out_->keys.size();
  read.count = seeks_.size();
  for (const Interval& seek : seeks_) {
    is_prefix ? out_->intervals.push_back(seek) : out_->keys.push_back(record_key_at(seek.first));
  }
  out_->reads.push_back(read);
  return true;
}

void CallExpansion::add_seeks(const PreparedFragment& fragment, const TableRow& row,
                              KeyLayout::Values values) {
  const KeyRoute& route = fragment.by_key;
  const KeyLayout& layout = first_of(fragment).records[route.key].layout;
  const ColumnList& columns = layout.shape().columns;
  for (std::uint64_t combination = 0; combination < route.combinations; ++combination) {
    std::uint64_t digits = combination;
    for (const std::size_t i : route.enumerated) {
      values[i] = digits % layout.rows().column(columns[i]).domain->values;
      digits /= layout.rows().column(columns[i]).domain->values;
    }
    const std::uint32_t salts = fragment.knows_salt ? 1 : layout.salt_count(values);
    for (std::uint32_t i = 0; i < salts; ++i) {
      const std::uint32_t salt = fragment.knows_salt ? layout.salt_index_of_row(row, values) : i;
      if (route.prefix < columns.size()) {
        seeks_.push_back(layout.positions_with_prefix(values, route.prefix, salt, route.window));
      } else {
        const std::uint64_t position = layout.partition_key_position(values, salt);
        seeks_.push_back({position, position});
      }
    }
  }
}

Write CallExpansion::write_of(const PreparedAccess& access, const Request& request, Table* store,
                              const Key& key, std::uint32_t count) const {
  const std::uint32_t entries =
      access.config.insert ? tables_.plan()[access.access.table].local_indexes : 0;
  const double row =
      static_cast<double>(access.records[0].record_size.count) * double{request.update_share};
  const std::int64_t size =
      static_cast<std::int64_t>(row + 0.5) + TableConfig::kIndexEntry.count * entries;
  return {store, key, Bytes{size * count}, static_cast<std::uint16_t>(count * (1 + entries))};
}

/// The access's rows are divided among the keys of the fragment's first rows.
void CallExpansion::add_writes(const PreparedFragment& fragment, std::size_t access) {
  const PreparedAccess& own = rows_.step().accesses[access];
  const PreparedAccess& first = first_of(fragment);
  const std::uint32_t rows = std::min(own.config.rows, QueryConfig::kMaxBatchRows);
  std::uint32_t keys = std::max(fragment.by_key.values, std::min(fragment.values, rows));
  if (first.access.adds_rows() && first.records[0].copies == 0) {
    keys = std::max(keys, rows);
  } else if (!fragment.has_whole_keys || !fragment.knows_salt || fragment.by_key.key > 0) {
    keys = std::max(
        keys, std::min(first.config.rows, max_keys_of_unrouted_rows(tables_.target().shards)));
  }
  for (std::uint32_t i = 0; i < keys; ++i) {
    const std::uint32_t rows_per_key = std::clamp((own.config.rows + i) / keys, 1u, rows);
    Key key = key_of_row(fragment, first.records[0], i);
    if (&own != &first)
      key = record_key_at(key.position, rows_.row(access, i).identity ^ own.records[0].tag);
    (own.records[0].copies > 0 ? out_->reference_writes : out_->writes)
        .push_back(write_of(own, *request_, stores_[0], key, rows_per_key));
    if (!own.access.adds_rows() && !own.config.skip_locked) out_->locks.push_back(key);
  }
  if (fragment.locks_table && !own.access.adds_rows()) add_table_lock(fragment, own);
  for (std::uint32_t i = 0; i < rows && own.records.size() > 1; ++i) add_index_writes(access, i);
}

/// A scatter-gather update opens a transaction on every shard, so all take part in its commit.
void CallExpansion::add_table_lock(const PreparedFragment& fragment, const PreparedAccess& access) {
  const Key lock = record_key_at(tables_.reference_position(), ~access.records[0].tag);
  out_->locks.push_back(lock);
  if (fragment.route == FragmentRoute::scatter)
    out_->reference_writes.push_back({stores_[0], lock, kCommitRecordSize});
}

/// An update changes no indexed column, so it writes only the indexes that hold the row.
void CallExpansion::add_index_writes(std::size_t access, std::uint32_t row_index) {
  const PreparedAccess& own = rows_.step().accesses[access];
  const CallRows::Row row = rows_.row(access, row_index);
  DueIndexWrites<RowIndexWrites>* due = nullptr;
  for (std::size_t k = 1; k < own.records.size(); ++k) {
    const RecordSet& set = own.records[k];
    if (!own.config.insert && !set.holds_rows) continue;
    Write entry{stores_[set.store], set.key_of(row, row.identity), set.record_size};
    if (!own.config.insert) entry = write_of(own, *request_, entry.table, entry.key, 1);
    if (set.store == 0) {
      out_->writes.push_back(entry);
      continue;
    }
    if (due == nullptr) due = &out_->index_writes.emplace_back();
    const bool is_async = tables_.plan()[own.access.table].indexes[k - 1].is_async;
    (is_async ? due->later : due->now).add(entry.table, entry.key, entry.size);
  }
}

}  // namespace shardsim
