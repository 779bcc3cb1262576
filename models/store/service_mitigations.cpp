// The part of Service that connects its tables to mitigations, capacity and hot spot names.
#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "models/store/config/store_config.h"
#include "models/store/earlier_requests.h"
#include "models/store/service.h"
#include "sim/engine/check.h"

namespace shardsim {

void Service::attach_mitigations(Table& table) {
  const Mitigations::OfTable& of_table = mitigations_.add_table();
  if (TableMitigations::is_needed(of_table, config_.limits))
    table.set_mitigations(std::make_unique<TableMitigations>(table, of_table));
  const std::span<const DeclaredTable> declared = config_.mitigations.tables();
  if (declared.empty()) return;
  const std::string& name = table.shards().name();
  SHARDSIM_CHECK(
      table.number() < declared.size() && (name.empty() || name == declared[table.number()].name),
      "a system adds the tables of StoreModel::declared_tables(), in that order");
  table.sample_partition_keys();
}

bool Service::admit_writes(Attempt& attempt) {
  if (only_reads(attempt.request.operation)) return true;
  written_.clear();
  written_by(attempt.request, written_);
  if (written_.size() <= 1) return true;
  for (const Write& write : written_) {
    TableMitigations* const table = write.table->mitigations();
    if (table == nullptr) continue;
    if (!table->has_capacity_for(attempt, write)) return false;
    attempt.admitted_tables |= table->admission_bit();
  }
  return true;
}

// Caches and coalescing.

void Service::describe_page(const Request& request, CacheablePage& page) {
  const Operation& operation = operations_[request.operation.index()];
  if (operation.access != Access::read || operation.several) return;
  const Route route =
      config_.mitigations.tables().empty() ? Route{tables_[0].get(), request.key} : home(request);
  page.set_to_record(*route.table, route.key);
}

void Service::log_write_of_request_key(const Request& request, const Reply& reply) {
  if (only_reads(request.operation) || !config_.mitigations.tables().empty()) return;
  tables_[0]->cached_pages()->log_write(request.key, request, reply.is_success());
}

RouterStep* Service::look_up_page(const Request& request) {
  if (!only_reads(request.operation)) return nullptr;
  page_.clear();
  describe_page(request, page_);
  CachedPages* const pages = page_.table == nullptr ? nullptr : page_.table->cached_pages();
  return pages == nullptr ? nullptr : &pages->begin_read(request, page_);
}

Table* Service::append_parts_of(const Request& request, std::vector<Key>& records) {
  if (!operations_[request.operation.index()].several || !only_reads(request.operation))
    return nullptr;
  records.push_back(request.key);
  for (std::uint32_t i = 1; i < request.rows; ++i)
    records.push_back(input_.workload.further_key(request, i));
  return home(request).table;
}

void Service::log_writes_before_run(const Request& request) {
  written_.clear();
  written_by(request, written_);
  if (written_.empty()) {
    const Route route = home(request);
    written_.push_back({route.table, route.key});
    for (std::uint32_t i = 1; operations_[request.operation.index()].several && i < request.rows;
         ++i)
      written_.push_back({route.table, input_.workload.further_key(request, i)});
  }
  for (const Write& write : written_) {
    if (CachedPages* const pages = write.table->cached_pages())
      pages->log_write_before_run(write.key, request);
  }
}

void Service::prefill_caches() {
  if (!has_earlier_requests(input_)) return;
  const Prefill prefill = mitigations_.begin_prefill(false);
  if (prefill.entries == 0) return;
  constexpr double kRequestsPerEntry = 10;
  const Rate rate = input_.workload.mean_rate();
  double requests = kRequestsPerEntry * prefill.entries;
  if (rate.per_second > 0)
    requests = std::min(requests, rate.per_second * seconds(prefill.max_age));
  replay_earlier_requests(rate, prefill.max_age, requests);
}

void Service::fill_caches_at(Time time, Rate rate) {
  if (has_page_readers_ && has_earlier_requests(input_)) fill_caches_for_trial(time, rate);
}

Process Service::fill_caches_for_trial(Time time, Rate rate) {
  if (time > simulation().now()) co_await simulation().until(time);
  const Prefill prefill = mitigations_.begin_prefill(true);
  if (prefill.entries > 0) replay_earlier_requests(rate, prefill.max_age, 0);
}

void Service::replay_earlier_requests(Rate rate, Duration max_age, double required_requests) {
  std::vector<Key> parts;
  const auto show = [&](const Request& request, Duration age, PrefillCounts& counts) {
    if (!only_reads(request.operation)) log_writes_before_run(request);
    if (look_up_page(request) != nullptr) counts.count_lookup(mitigations_.prefill(age));
    parts.clear();
    const Table* const table = append_parts_of(request, parts);
    counts.reads += static_cast<double>(parts.size());
    if (table == nullptr || table->cached_pages() == nullptr) return;
    for (const Key& record : parts) {
      table->cached_pages()->begin_read_of_record(request, record);
      counts.count_lookup(mitigations_.prefill(age));
    }
  };
  mitigations_.end_prefill(
      show_earlier_requests(*input_.copy_workload(), rate, max_age, required_requests, show));
  for (const auto& table : tables_) {
    if (CachedPages* const pages = table->cached_pages()) pages->end_prefill();
  }
}

// Hot spot names.

std::string Service::name_of_partition_key([[maybe_unused]] const Table& table, const Key& record,
                                           const Request& request) const {
  return record == request.key ? input_.workload.name_of(request.key) : std::string{};
}

std::string Service::partition_name(std::size_t index) const {
  if (config_.mitigations.tables().empty()) return {};
  std::size_t first = 0;
  for (const auto& table : tables_) {
    const std::vector<std::uint64_t> requests = table->request_counts_by_partition();
    const std::size_t own = index - std::exchange(first, first + requests.size());
    if (own >= requests.size()) continue;
    const double all = std::accumulate(requests.begin(), requests.end(), 0.0);
    const auto hot = table->sampled_partition_keys().dominant_key_of(
        PartitionId{static_cast<std::uint32_t>(own)},
        static_cast<double>(requests[own]) / std::max(all, 1.0));
    const std::string key = hot ? name_of_partition_key(*table, hot->record, hot->request) : "";
    return key.empty() ? fmt::format("partition {} of {}", own, table->shards().name())
                       : fmt::format("{} in {}", key, table->shards().name());
  }
  return {};
}

bool Service::stores_partition(NodeId node, std::size_t index) const {
  for (const auto& table : tables_) {
    const Placement& placement = table->shards().placement();
    if (index < placement.partitions())
      return placement.replicas_of(PartitionId{static_cast<std::uint32_t>(index)}).contains(node);
    if (table == tables_.back()) break;
    const std::size_t counted = table->request_counts_by_partition().size();
    if (index < counted) break;  // the partition no longer exists
    index -= counted;
  }
  return false;
}

bool Service::stores_record_of(NodeId node, const Request& request) {
  Route route = home(request);
  route.refresh_replicas();
  return route.replicas.contains(node);
}

}  // namespace shardsim
