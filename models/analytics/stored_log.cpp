#include "models/analytics/stored_log.h"

#include <algorithm>
#include <numeric>
#include <span>

namespace shardsim {

namespace {

/// The events from before the run; nullopt without a retention and a stated size.
std::optional<double> earlier_event_count(const Workload& workload, const AnalyticsConfig& config,
                                          const RecordHistory& history) {
  // RecordHistory counts writes, or divides a stated size by that of an uncompressed event.
  const std::optional<double> count = history.record_count(config.retention);
  if (!count) return {};
  const Bytes size = workload.mean_value_size();
  const auto stored = static_cast<double>(config.stored_size(size).count);
  constexpr double kMaxBytes = 1e18;
  return std::min(kMaxBytes / stored,
                  *count * (history.has_stated_size() ? static_cast<double>(size.count) / stored
                                                      : config.write_batch));
}

}  // namespace

StoredLog::StoredLog(const SystemInput& input, const AnalyticsConfig& config,
                     const LogPartitions& log, const MitigationsConfig& mitigations)
    : workload_(input.workload),
      history_(input.workload, mitigations),
      seed_(input.seed),
      config_(config),
      log_(log),
      simulation_(input.cluster.simulation()),
      appended_(log.partition_count()),
      assigned_(log.partition_count()),
      ends_(log.partition_count()) {
  input.cluster.counters().add_without_warmup_reset(
      [this] { return std::as_writable_bytes(std::span{appended_}); });
  if (history_.follows_skew() && !config.is_partitioned_by_time()) assign_history();
}

void StoredLog::assign_history() {
  constexpr std::uint64_t kEventsPerPartition = 128;
  constexpr std::uint64_t kMinEvents = 1u << 15;
  const std::uint64_t count = std::max(kMinEvents, kEventsPerPartition * log_.partition_count());
  const EventSource source{config_, seed_};
  EventPartitioner partitioner{config_, seed_};
  std::vector<PageEvent> events;
  KeyMap<double> shares;  // by partition key
  for (std::uint64_t i = 0; i < count; ++i) {
    // A prime stride mixes the clients, for partitioners that choose by load.
    constexpr std::uint64_t kStride = 1'000'003;
    const Key client =
        workload_.key(history_.owner_of(i * kStride % count, static_cast<double>(count)).rank)
            .value();
    const PageEvent& event = events.emplace_back(
        source.page_event_of({.id = RequestId{i}, .key = client, .last_key = client}));
    shares.add(partitioner.partition_key_of(event)) += 1 / static_cast<double>(count);
    if (config_.detects_heavy_clients()) partitioner.assign_partition(event, kStart);
  }
  for (PageEvent& event : events) {
    event.salt = history_.salt_of(0, *shares.find(partitioner.partition_key_of(event)), event.id);
    ++assigned_[partitioner.assign_partition(event,
                                             kStart + EventPartitioner::kHeavyClientInterval)];
  }
}

PartitionKeyExtremes extremes_of_log(const Workload& workload, const AnalyticsConfig& config,
                                     const MitigationsConfig& mitigations) {
  const RecordHistory history{workload, mitigations};
  const double bytes = earlier_event_count(workload, config, history).value_or(0) *
                       static_cast<double>(config.stored_size(workload.mean_value_size()).count);
  double share = 1.0 / config.partitions;
  if (config.partition_by == EventsBy::client) {
    share = history.largest_share(0) / config.salts;
  } else if (config.is_partitioned_by_time() && config.retention) {
    share = std::min(seconds(config.bucket) / seconds(*config.retention), 1.0) / config.salts *
            (config.partition_by == EventsBy::time ? 1 : history.largest_share(0));
  }
  return {.largest_bytes = bytes * share, .table_bytes = bytes};
}

void StoredLog::update_partition_sizes() const {
  if (!is_outdated_ && updated_at_ == simulation_.now()) return;
  is_outdated_ = false;
  updated_at_ = simulation_.now();
  const auto appended =
      static_cast<double>(std::accumulate(appended_.begin(), appended_.end(), std::uint64_t{0}));
  // Closed-loop clients have no rate until they run, and so no history.
  double history = earlier_event_count(workload_, config_, history_)
                       .value_or(config_.retention ? 0 : workload_.key_count());
  double kept = 1;  // the share of the appended events that has not expired
  if (config_.retention) {
    const double retention_s = seconds(*config_.retention);
    const double elapsed_s = seconds(updated_at_ - kStart);
    history *= std::max(1 - elapsed_s / retention_s, 0.0);
    kept = elapsed_s > retention_s ? retention_s / elapsed_s : 1;
  }
  history = std::max(history, 1.0);  // a table is never empty
  const double assigned = std::accumulate(assigned_.begin(), assigned_.end(), 0.0);
  const bool is_history_even = !(config_.retention || history_.has_stated_size()) ||
                               config_.is_partitioned_by_time() || assigned == 0;
  double sum = 0;
  for (std::size_t p = 0; p < appended_.size(); ++p) {
    const auto own = static_cast<double>(appended_[p]);
    sum += kept * own + history * (is_history_even ? 1 / static_cast<double>(appended_.size())
                                                   : assigned_[p] / assigned);
    ends_[p] = sum;
  }
  ends_.back() = history + kept * appended;  // without the rounding errors of the sum
}

double StoredLog::count() const {
  update_partition_sizes();
  return ends_.back();
}

std::optional<Key> StoredLog::key(std::uint64_t key_index) const {
  update_partition_sizes();
  const auto partition =
      std::upper_bound(ends_.begin(), ends_.end() - 1, static_cast<double>(key_index) + 0.5);
  return log_.log_record_key(static_cast<std::uint32_t>(partition - ends_.begin()),
                             static_cast<std::uint32_t>(key_index));
}

}  // namespace shardsim
