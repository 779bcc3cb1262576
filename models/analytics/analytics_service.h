#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "models/analytics/analytics_config.h"
#include "models/analytics/analytics_workload.h"
#include "models/analytics/client_slo_tracker.h"
#include "models/analytics/event_counts.h"
#include "models/analytics/event_partitioner.h"
#include "models/analytics/partition_consumer.h"
#include "models/analytics/sent_events.h"
#include "models/analytics/stored_log.h"
#include "models/store/node_fetch_cache.h"
#include "models/store/operation_rows.h"
#include "models/store/records/collections.h"

namespace shardsim {

inline constexpr const char* kEventsTable = "events";
inline constexpr const char* kDashboardsTable = "dashboards";

/// The analytics system. Events are appended to a partitioned log. One consumer per partition
/// aggregates them by client and writes the sums to a second table, which dashboards read.
class Analytics final : public ServiceByRows<Analytics>, private ConsumerTables {
 public:
  using Row = OperationRow<Analytics, AnalyticsConfig, void (AnalyticsWorkload::*)(Request&) const>;
  static const Row kOperations[];
  /// Without Operation::records_per_request, which only the workload needs.
  static std::span<const Operation> operations_for(const AnalyticsConfig& config);

  Analytics(const StoreConfig& store, const AnalyticsConfig& config, const SystemInput& input);

  void prefetch(const Request& request, PrefetchStage when) override;
  NodeId serve(const Attempt& attempt, Join<Reply>::Branch client) override;

  void start() override;
  void report(SystemReport& report) const override;
  std::vector<Duration> log_consumer_cpu_demand() const override;
  void describe_metrics(MetricSink& sink) const override;
  std::vector<HeldCopy> copies_of(const Request& request) const override;

 protected:
  std::string name_of_partition_key(const Table& table, const Key& record,
                                    const Request& request) const override;

 private:
  bool is_event_write(const Request& request) const { return access_of(request) == Access::write; }

  // Request routing.

  Route route_event(const Request& request) {
    return route_to_log_partition(log_key_of(event_of_write(request, 0)));
  }
  Route route_dashboard(const Request& request);
  /// Routes a scatter-gather request to a random log partition, since any node may coordinate it.
  Route route_to_any_node(const Request& request);

  // Event ingestion.

  /// An event of a write, as a request of its own. The events of a run have consecutive ids.
  Request event_of_write(const Request& write, std::uint32_t index) const;
  Task<Reply> write_event(CoordinatedRequest coordinated);
  /// Consumers get the event once its own replicas have it, even if the rest of the write fails.
  Task<Reply> write_event_of_batch(CoordinatedRequest coordinated, std::uint32_t index);

  /// Names the client instead of the log key, which only sending the event assigns.
  void append_write_of_event(const Request& request, std::vector<Write>& writes) const;

  /// The log key of a request's event. Retries reuse the key unless they go to another partition.
  Key log_key_of(const Request& request);

  /// The salts of the event's partition key that the attempt writes or reads.
  SaltRange salts_of(const PageEvent& event, const Attempt& attempt);
  std::uint32_t suffix_of(const PageEvent& event, std::uint32_t salt) const;

  std::uint32_t random_log_partition(const Request& request) const;
  /// The route to an event's log partition. Routes are cached per partition and refreshed only
  /// after a cluster change.
  const Route& route_to_log_partition(const Key& event);

  /// Redirects a retry to the next of the event's candidate partitions.
  void retry_on_next_partition(const Attempt& attempt);
  void performed(const CoordinatedRequest& coordinated, const Reply& written) override;
  void record_stored_event(const Request& event_request, const Key& log_key);
  void hand_event_to_consumer(const PageEvent& event, std::uint32_t partition);
  void drop_consumed_log_entries();

  // ConsumerTables interface.

  const ReplicaSet& replicas(std::uint32_t partition) override;
  Task<std::uint32_t> write_sum(Attempt* attempt, std::uint64_t client, std::uint64_t record,
                                Bytes size, Duration retry_delay) override;
  Task<std::uint32_t> log_change_after(Task<std::uint32_t> write, std::uint64_t client);

  // Queries.

  void page_of_dashboard(const Request& request, CacheablePage& page);
  void page_of_range(const Request& request, CacheablePage& page);
  void page_of_top_clients(const Request& request, CacheablePage& page);

  /// Reads a client's counts, one row per pane. Closed panes are immutable, so a node that has the
  /// dashboard cached reads only the newer panes.
  Task<Reply> read_dashboard(CoordinatedRequest coordinated);

  /// Aggregates the counts of all clients by scatter-gather.
  Task<Reply> aggregate_counts_of_all_clients(CoordinatedRequest coordinated);

  /// A group-by over all events. Each node pre-aggregates its events into one sum per group, and
  /// the coordinator returns only the merged sums to the client.
  Task<Reply> run_batch_job(CoordinatedRequest coordinated);

  /// Reads a client's events of the last AnalyticsConfig::range.
  Task<Reply> scan_time_range(CoordinatedRequest coordinated);

  const AnalyticsConfig& config_;
  const Workload& clients_;
  bool limits_capacity_;
  Time adapted_at_;  ///< when heavy clients and hot keys are first detected
  LogPartitions log_;
  StoredLog stored_log_;
  Collections by_client_;
  KeysInCollections clients_at_start_;
  Table& events_;
  Table& dashboards_;
  EventSource source_;
  EventPartitioner partitioner_;
  SentEventsByRequest sent_;
  std::uint32_t next_event_number_{};
  std::vector<Route> routes_;  ///< one per log partition
  ClientSloTracker client_slo_;
  /// Per node and client: the newest cached pane of the client's dashboard.
  NodeFetchCache dashboard_cache_;
  EventCounts counts_;
  std::vector<std::uint64_t>
      sent_before_;  ///< events sent to each partition before the measurement
  ConsumerContext consumer_context_;
  std::vector<PartitionConsumer> consumers_;  ///< one per log partition
  // Scratch buffers, reused so that requests do not allocate.
  std::vector<std::uint32_t> partitions_;
  std::vector<Key> scan_keys_;
};

}  // namespace shardsim
