#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "models/analytics/analytics_model.h"
#include "models/analytics/analytics_service.h"
#include "models/systems.h"
#include "sim/cluster/system_report.h"
#include "sim/metrics/load.h"

namespace shardsim {

constexpr Analytics::Row Analytics::kOperations[] = {
    {.name = "event",
     .meaning = "append a page event of a client to the log",
     .use = Access::write,
     .share = 0.95,
     .home = &Analytics::route_event,
     .perform = &Analytics::write_event,
     .drawn = &AnalyticsWorkload::set_event_write_size,
     .capacity = &capacity_of_event,
     .writes = &Analytics::append_write_of_event},
    {.name = "dashboard",
     .meaning = "read a client's aggregated counts",
     .use = Access::scan,
     .share = 0.04,
     .home = &Analytics::route_dashboard,
     .perform = &Analytics::read_dashboard,
     .drawn = &AnalyticsWorkload::set_dashboard_query_size,
     .page = &Analytics::page_of_dashboard},
    {.name = "range",
     .meaning = "read a client's raw events in a time range",
     .use = Access::scan,
     .share = 0.01,
     .home = &Analytics::route_to_any_node,
     .perform = &Analytics::scan_time_range,
     .drawn = &AnalyticsWorkload::set_range_query_size,
     .page = &Analytics::page_of_range},
    {.name = "top",
     .meaning = "aggregate the counts of all clients (scatter-gather)",
     .use = Access::scan,
     .share = 0,
     .home = &Analytics::route_to_any_node,
     .perform = &Analytics::aggregate_counts_of_all_clients,
     .drawn = &AnalyticsWorkload::set_top_clients_query_size,
     .page = &Analytics::page_of_top_clients},
    {.name = "batch",
     .meaning = "aggregate the raw events of all clients, like a nightly batch job",
     .use = RecordUse::batch_scan(),
     .share = 0,
     .home = &Analytics::route_to_any_node,
     .perform = &Analytics::run_batch_job,
     .drawn = &AnalyticsWorkload::set_batch_query_size},
};
constexpr auto kAnalyticsOperations = operation_descriptors_of(Analytics::kOperations);

const SystemKind analytics{
    .name = "analytics",
    .summary = "Real-time analytics: a partitioned event log, aggregated into dashboards",
    .theory =
        "A client with most of the traffic makes a hot partition unless its events are salted. "
        "Queries then fan out to several partitions, or these pre-aggregate: one sum per pane "
        "costs the same for any number of events.",
    .source =
        "Nasir et al., When two choices are not enough, ICDE 2016; Akidau et al., The dataflow "
        "model, VLDB 2015; Yang et al., Druid, SIGMOD 2014",
    .operations = kAnalyticsOperations,
    .make = &make_analytics_model,
    .example = R"({
  "name": "my_dashboards",
  "system": "analytics",
  "duration": "20s",
  "cluster": { "nodes": 12 },
  "analytics": { "partition_by": "client", "salts": 8, "heavy_share": 0.02 },
  "workload": { "arrivals": { "rate": "10k/s" }, "value_size": "200B",
                "keys": { "count": "10k", "distribution": { "zipf": 1.2 } } }
})",
    .has_settings = true,
    .describe_metrics = [](MetricSink& sink) { describe_analytics_metrics(EventCounts{}, sink); },
    .tables =
        {.keys = "client tenant site host visitor session user",
         .about = "event page url path referrer click pageview",
         .compare =
             R"({ "/analytics/partition_by": ["client", "page", "time", "client_and_time"] })"},
    // An unbatched event is a whole request.
    .costs = {.append = 200us}};

std::span<const Operation> Analytics::operations_for(const AnalyticsConfig& config) {
  static const std::vector<Operation> batched = with_batched_writes(kAnalyticsOperations);
  return config.write_batch > 1 ? batched : analytics.operations;
}

Analytics::Analytics(const StoreConfig& store, const AnalyticsConfig& config,
                     const SystemInput& input)
    : ServiceByRows(input, store, operations_for(config)),
      config_(config),
      clients_(input.workload),
      limits_capacity_(store.mitigations.limits_capacity()),
      adapted_at_(kStart + std::max(store.mitigations.max_adaptation_time(),
                                    config.detects_heavy_clients()
                                        ? EventPartitioner::kHeavyClientInterval
                                        : Duration{0})),
      log_(config.partitions),
      stored_log_(input, config, log_, store.mitigations),
      clients_at_start_(input.workload, by_client_),
      events_(add_table(kEventsTable, stored_log_,
                        config.stored_size(input.workload.mean_value_size()), log_.scheme(), true)),
      dashboards_(add_table(kDashboardsTable, clients_at_start_, AnalyticsConfig::kCount,
                            by_client_.scheme())),
      source_(config, input.seed),
      partitioner_(config, input.seed),
      dashboard_cache_(config.cache, cluster_),
      consumer_context_(config, cluster_, *this, counts_, input.workload.mean_value_size(),
                        input.seed) {
  consumer_context_.event_operation = operation_named("event");
  events_.accumulate(
      input.workload, operation_named("event"),
      static_cast<double>(config.stored_size(input.workload.mean_value_size()).count) *
          config.write_batch);
  if (ServiceConfig& costs = events_.shards().service_times();
      config.write_batch > 1 && config.batched_append < costs.put.mean())
    costs.multi_put =
        Durations{Distribution::constant(static_cast<double>(config.batched_append.count()))};
  if (TableMitigations* const mitigations = events_.mitigations()) {
    mitigations->set_log_partitioner([this](const Key& key, std::uint32_t salt) {
      return log_.log_record_key(partitioner_.first_partition_of(key, salt), 0);
    });
  }
  // Queries read only the events of the last `range`.
  if (config.retention)
    set_working_set(events_, std::min(1.0, seconds(config.range) / seconds(*config.retention)));
  dashboard_cache_.register_counters(cluster_.counters());
  consumers_.reserve(config.partitions);
  for (std::uint32_t p = 0; p < config.partitions; ++p) {
    consumers_.emplace_back(consumer_context_, p);
    routes_.emplace_back(&events_, log_.log_record_key(p, 0));
  }
  cluster_.counters().add(counts_.events, counts_.shown, counts_.late, counts_.writes,
                          counts_.written, counts_.shuffled);
  cluster_.counters().call_when_warmup_ends([this] {
    counts_.lag.begin_measurement();
    counts_ = {.waiting = counts_.waiting, .lag = std::move(counts_.lag)};
    sent_before_ = partitioner_.events_per_partition();
    client_slo_ = {};
  });
}

void Analytics::start() {
  Service::start();
  dashboard_cache_.warm_up(*this, [this](const Request& request, std::vector<std::uint64_t>& ids) {
    if (request.operation == operation_named("dashboard"))
      ids.push_back(route_dashboard(request).key.hash);
  });
}

void Analytics::prefetch(const Request& request, PrefetchStage when) {
  if (is_event_write(request)) {
    if (when == PrefetchStage::after_next) client_slo_.prefetch(request.key);
  } else {
    Service::prefetch(request, when);
  }
}

NodeId Analytics::serve(const Attempt& attempt, Join<Reply>::Branch client) {
  if (!is_event_write(attempt.request)) return Service::serve(attempt, std::move(client));
  for (std::uint32_t i = 0; i < config_.write_batch; ++i) {
    Attempt of_event = attempt;
    of_event.request = event_of_write(attempt.request, i);
    if (attempt.number == 0) {
      client_slo_.count_sent_event(of_event.request.key);
      // The sender partitions all events, even if the write never reaches a node.
      if (config_.write_batch > 1) log_key_of(of_event.request);
    } else {
      retry_on_next_partition(of_event);
    }
  }
  return Service::serve(attempt, std::move(client));
}

void Analytics::report(SystemReport& report) const {
  Service::report(report);
  dashboard_cache_.report(report);
  // A client's events and counts are on different nodes, so key popularity does not predict node
  // load.
  report.diverted = true;
  std::uint64_t max_events = 0;
  for (const PartitionConsumer& c : consumers_) max_events = std::max(max_events, c.events_read());
  report.busiest_consumer =
      consumer_context_.service_time_per_event() * static_cast<std::int64_t>(max_events);
}

std::vector<Duration> Analytics::log_consumer_cpu_demand() const {
  if (adapted_at_ > kStart && cluster_.simulation().now() <= adapted_at_) return {};
  std::vector<Duration> all;
  for (const PartitionConsumer& c : consumers_) all.push_back(c.cpu_demand());
  return all;
}

void Analytics::describe_metrics(MetricSink& sink) const {
  EventCounts counts = counts_;
  counts.heavy_clients = partitioner_.heavy_client_count();
  std::vector<double> sent(partitioner_.events_per_partition().begin(),
                           partitioner_.events_per_partition().end());
  for (std::size_t p = 0; p < sent_before_.size(); ++p) {
    sent[p] -= static_cast<double>(sent_before_[p]);
  }
  counts.busiest_partition = imbalance(sent).max_over_mean;
  counts.clients_hurt = client_slo_.fraction_missing_slo();
  counts.users = consumer_context_.users.estimated_count();
  counts.users_error = std::abs(counts.users / consumer_context_.users.true_count() - 1);
  const Time now = cluster_.simulation().now();
  // Leave out the newest panes, which are still open or being written: they carry no information
  // about freshness.
  constexpr Duration kDeliveryGrace = 10 * PartitionConsumer::kPoll;
  std::vector<Time> unseen;
  for (const PartitionConsumer& c : consumers_) {
    if (sink.wants_only_background_work()) break;
    c.collect_unpublished_window_panes(now - consumer_context_.allowed_lateness() - kDeliveryGrace,
                                       unseen);
  }
  std::ranges::sort(unseen, std::greater{});
  for (const Time first : unseen) counts.unseen.push_back({now - first, 1});
  describe_analytics_metrics(counts, sink, now);
}

std::vector<HeldCopy> Analytics::copies_of(const Request& request) const {
  const SentEventsByRequest::Sent sent = sent_.find_event_of_request(event_of_write(request, 0).id);
  return events_.shards().replica_versions_of(
      sent.partition == SentEventsByRequest::kNoPartition
          ? log_.log_record_key(random_log_partition(request), UINT32_MAX)
          : log_.log_record_key(sent.partition, sent.number));
}

std::string Analytics::name_of_partition_key(const Table& table, const Key& record,
                                             const Request& request) const {
  if (&table == &events_)
    return fmt::format("log partition {}", LogPartitions::partition_of(record));
  const Key of_client = by_client_.key(request.key.hash, request.key.hash);
  return record == of_client ? name_of_workload_key(request.key) : "";
}

}  // namespace shardsim
