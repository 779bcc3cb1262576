#include "models/table/execution/sharded_table.h"

#include <algorithm>

#include "models/table/execution/table_metrics.h"
#include "sim/cluster/system_report.h"

namespace shardsim {

ShardedTable::ShardedTable(const StoreConfig& store, std::span<const Operation> operations,
                           const SystemInput& input)
    : Service(input, store, operations),
      workload_(dynamic_cast<const TableWorkload&>(input.workload)),
      plan_(workload_.table_plan()),
      config_(plan_.config()),
      router_(workload_),
      has_mitigations_(store.mitigations.has_any_mitigation()),
      outbox_(*this, config_.outbox_interval) {
  for (std::size_t i = 0; i < plan_.key_layouts().size(); ++i) {
    const Bytes size = i == 0 ? plan_.row_size_with_local_indexes() : plan_.record_size(i);
    tables_.push_back(&add_table(workload_.initial_rows(i), size, KeyLayout::scheme()));
  }
}

void ShardedTable::report(SystemReport& report) const {
  Service::report(report);
  report.diverted = true;  // requests are placed by their partition key, not by their row
}

void ShardedTable::describe_metrics(MetricSink& sink) const {
  const KeyLayout& layout = plan_.key_layouts()[0];
  describe_table_metrics(
      {.partition_keys = layout.key_count(),
       .largest_share = layout.largest_partition_row_fraction(),
       .bytes = static_cast<double>(config_.rows) * static_cast<double>(config_.row_size.count),
       .index_backlog = outbox_.pending_record_count()},
      outbox_.lag_including_pending(), sink);
}

void ShardedTable::describe_blank_metrics(MetricSink& sink) {
  describe_table_metrics({}, {}, sink);
}

Route ShardedTable::home(const Request& request) {
  const QueryPlan& plan = query_plan_of(request);
  if (plan.route.walks_buckets) {
    if (const TimeBuckets buckets = router_.time_buckets(request); buckets.is_sequential) {
      const std::uint64_t newest = router_.position_in_bucket(request, buckets.numbers.last);
      return {tables_[plan.layout], TableWorkload::record_key(0, newest)};
    }
  }
  if (plan.path != AccessPath::scatter) {
    return {tables_[plan.layout], record_key_for_lookup(request)};
  }
  // Any node may coordinate a scatter-gather. Key ranges differ in width, so under range
  // placement only the key of a random row gives each node an equal chance.
  const std::uint64_t hash = hash_integer(request.id.value);
  if (!plan_.key_layouts()[0].keeps_order()) return {tables_[0], {.hash = hash, .position = hash}};
  return {tables_[0], *workload_.key(uniform_int_below(hash, config_.rows))};
}

Task<Reply> ShardedTable::perform(CoordinatedRequest coordinated) {
  switch (access_of(coordinated.request())) {
    case Access::write:
      return write_rows(coordinated);
    case Access::read_and_write:
      return update_rows(coordinated);
    case Access::read:
      if (has_mitigations_ && !needs_base_row_read(coordinated.request())) {
        return read_row_with_version(coordinated);
      }
      break;
    case Access::scan:
      if (query_config_of(coordinated.request()).is_aggregate()) return aggregate_rows(coordinated);
      break;
  }
  return read_rows(coordinated);
}

std::uint32_t ShardedTable::count_subrequests(const Table& table, std::span<const Key> keys) {
  subrequest_ids_.clear();
  for (const Key& key : keys) {
    const Located at = table.shards().route(key);
    subrequest_ids_.push_back(table.shards().subrequest_id(at.partition, at.replicas));
  }
  std::ranges::sort(subrequest_ids_);
  return static_cast<std::uint32_t>(std::ranges::unique(subrequest_ids_).begin() -
                                    subrequest_ids_.begin());
}

}  // namespace shardsim
