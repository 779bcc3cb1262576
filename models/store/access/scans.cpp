#include "models/store/access/scans.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <optional>
#include <utility>

#include "models/store/access/table.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/read_ahead.h"
#include "sim/cluster/run_history.h"
#include "sim/engine/frame_allocator.h"

namespace shardsim {

namespace {

constexpr Duration kSqlTimeSlice{10'000'000};
constexpr std::int64_t kMaxSqlTimeSlices = 32;

/// The groups of a subrequest that reads `rows` rows; these rows unless the query aggregates.
std::uint64_t groups_of_rows(const ReadQuery& query, std::uint64_t rows) {
  if (query.groups_per_row < 1)
    rows = ReadQuery::row_count_of(std::ceil(static_cast<double>(rows) * query.groups_per_row));
  return std::min(rows, query.max_groups);
}

}  // namespace

struct Scans::Scan {
  explicit Scan(FramePool& pool) : keys(pool), intervals(pool), quorums(pool), probes(pool) {}

  FrameVector<KeyRead> keys;
  FrameVector<Interval> intervals;
  ScanQuorums quorums;
  ScanFreshness::Probes probes;
  std::optional<Reply> first_reply;
  std::uint64_t result_rows{};
  std::int64_t results{};
};

Scans::Scans(Table& table, Replication& replication, std::uint64_t seed)
    : ReplicaWork(table.shards(), seed),
      table_(table),
      replication_(replication),
      planner_(shards_),
      freshness_(shards_, replication, planner_),
      route_(seed, Purpose::route),
      choice_(shards_.config().replication.replica_choice, cluster_, route_),
      choice_seed_(route_.bits(random_draw_key_for({}, DrawFor::best_replica)).b),
      records_latencies_(
          shards_.config().replication.any_replica_serves_reads() &&
          ReplicaChoice::needs_node_load_estimates(shards_.config().replication.replica_choice)) {
  views_.keeps_latencies =
      ReplicaChoice::needs_observed_latencies(shards_.config().replication.replica_choice);
}

// At the coordinator.

namespace {

void report_scan_to_history(Shards& shards, Time began, std::int64_t results,
                            std::span<const ScanFreshness::Probe> probes) {
  RunHistory& history = *shards.simulation().history();
  const std::uint64_t first = history.scan_answered(began, results);
  for (const ScanFreshness::Probe& probe : probes) {
    if (probe.has_reply)
      history.row_scanned(first + probe.result, &shards.versions(), probe.key,
                          probe.returned.value);
  }
}

}  // namespace

Task<Reply> Scans::read(CoordinatedRequest coordinated, ReadQuery query) {
  FramePool& pool = simulation_.coroutine_frame_pool();
  const ScanRef scan = std::allocate_shared<Scan>(FrameAllocator<Scan>{pool}, pool);
  take_query(coordinated, query, *scan);
  const std::uint64_t bits = mix64(coordinated.request().id.value, HashStream::scatter);
  planner_.divide(query, scan->keys, bits);
  if (!table_.admit_and_count(coordinated, planner_.accesses(), query.row_size))
    co_return Reply{.failure = Failure::throttled};
  coordinated = coordinated.for_next_table_operation();

  const Time began = simulation_.now();
  const std::uint32_t incarnation = cluster_[coordinated.coordinator].incarnation();
  const ReadOrigin origin = origin_of(coordinated, query);
  for (;;) {
    const ReadTargets::Status status = planner_.assign(replication_, origin, scan->quorums);
    if (status == ReadTargets::Status::ready) break;
    bool has_leader = false;
    // Without a candidate, await_leader() does not suspend, so the planner is still valid.
    if (status == ReadTargets::Status::has_no_leader)
      has_leader = co_await replication_.await_leader(coordinated, planner_.blocking_partition());
    if (!has_leader) {
      co_return unavailable_reply(coordinated, planner_.blocking_partition().replicas,
                                  planner_.targets().needed_replicas);
    }
    if (cluster_[coordinated.coordinator].incarnation() != incarnation ||
        simulation_.now() > coordinated.context().deadline)
      co_return quorum_failure_reply(Joined::abandoned);
    replication_.refresh();
    planner_.divide(query, scan->keys, bits);
  }

  // Other scans reuse the planner during the wait.
  const std::uint32_t partitions = planner_.partitions_touched();
  const Time sent = simulation_.now();
  const Duration confirmation = std::max(planner_.targets().not_before, sent) - sent;
  freshness_.begin(query, scan->keys, origin.random_bits, scan->probes);
  if (planner_.parts().empty()) {
    shards_.work_counters().scatter_seeks +=
        std::ssize(planner_.subrequests()) *
        costs_.mean_batch_service_time(query.is_point_read ? costs_.get : costs_.scan,
                                       static_cast<double>(query.seeks));
  }
  Join<Reply> outcome{simulation_, 1};
  send_subrequests(coordinated, query, scan, outcome);
  if (const Joined how = co_await outcome.first(); how != Joined::reached)
    co_return quorum_failure_reply(how);
  Reply reply = outcome.answers()[0];
  if (!reply.is_success()) co_return reply;
  // The leaders' heartbeat round precedes their reads, but only its length matters.
  if (confirmation > 0ns) co_await simulation_.delay(confirmation);
  reply.parts.straggler = simulation_.now() - sent - reply.parts.sum();
  reply.parts.queue += sent - began;
  reply.partitions_touched = partitions;
  if (simulation_.history() != nullptr) [[unlikely]]
    report_scan_to_history(shards_, sent, scan->results, scan->probes.all);
  reply.stale = freshness_.count_stale_results(scan->probes, table_.read_counts_);
  table_.read_counts_.reads += scan->results;
  const Bytes result = size_of_rows(scan->result_rows, query.row_size);
  table_.read_counts_.bytes_read += result.count;
  co_return reply;
}

void Scans::take_query(const CoordinatedRequest& coordinated, ReadQuery& query, Scan& scan) {
  const bool has_one_result = query.rows_by_key.empty();
  scan.results = has_one_result ? 1 : std::ssize(query.rows_by_key);
  scan.result_rows = has_one_result ? std::min(query.rows, query.limit) : 0;
  scan.keys.reserve(std::bit_ceil(query.keys.size()));  // few sizes, so that the pool reuses them
  for (std::uint32_t i = 0; i < query.keys.size(); ++i) {
    if (has_one_result) {
      scan.keys.push_back({query.keys[i], rows_in_share(query.rows, i, query.keys.size())});
    } else {
      scan.keys.push_back({query.keys[i], query.rows_by_key[i], i});
      scan.result_rows += std::min(query.rows_by_key[i], query.limit);
    }
  }
  scan.intervals.assign(query.intervals.begin(), query.intervals.end());
  query.intervals = scan.intervals;
  query.keys = {};
  query.rows_by_key = {};
  replication_.refresh();  // after the caller's buffers, and before the table's
  if (table_.mitigations() != nullptr && !scan.keys.empty())
    table_.mitigations()->apply_salts(coordinated, query, scan.keys);
}

ReadOrigin Scans::origin_of(const CoordinatedRequest& coordinated, const ReadQuery& query) const {
  // A keyed hash is enough here, and much cheaper than a draw that most scans would not use.
  const DrawKey key = coordinated.random_draw_key();
  return {.coordinator = coordinated.coordinator,
          .choice = &choice_,
          .views = &views_,
          .random_bits =
              mix64(choice_seed_ ^ key.request, std::uint64_t{key.entity} << 16 | key.attempt),
          .needs_leader = query.needs_leader};
}

void Scans::send_subrequests(const CoordinatedRequest& coordinated, const ReadQuery& query,
                             const ScanRef& scan, Join<Reply>& outcome) {
  // The request's key identifies the scanned rows in a replica's memory, so a repeated scan hits
  // the cache.
  ReplicaRequest request = request_to_replica(
      coordinated, query.row_size, static_cast<Versions::Index>(coordinated.request().key.hash));
  request.context = with_hedge_cancellation(request.context);
  std::uint32_t index = 0;
  for (const ScanPlanner::Subrequest& subrequest : planner_.subrequests()) {
    const std::uint64_t groups = groups_of_rows(query, subrequest.rows);
    // A node merges the rows of its salts.
    const std::uint64_t returned = std::min(groups, scan->result_rows);
    const ReplicaScan work{
        .rows = subrequest.rows,
        .seeks = subrequest.seeks,
        .fetched = size_of_rows(groups, query.row_size),
        .returned = size_of_rows(returned, query.row_size),
        .known_cost = query.cost ? draw_known_cost(request, query) : Duration{-1},
        .index = index++,
        .core = subrequest.core,
        .is_point_read = query.is_point_read};
    ++coordinated.attempt->subrequests;
    coordinated.attempt->rows_received += returned;
    request.to = subrequest.node;
    if (records_latencies_) [[unlikely]] {
      run_timed_subrequest(request, work, scan, outcome.branch());
    } else {
      run_subrequest(request, work, scan, outcome.branch(), {});
    }
    ++request.draws.replica;
  }
}

Duration Scans::draw_known_cost(const ReplicaRequest& request, const ReadQuery& query) const {
  const ScanCost& cost = *query.cost;
  const double parts =
      static_cast<double>(planner_.subrequests().size()) / planner_.mean_replicas_asked();
  const auto rows = static_cast<double>(query.rows);
  // A listed value costs as much as a row, also on a shard that does not have it.
  const double sought = query.seeks > 1 ? std::min(static_cast<double>(query.seeks), rows) : 0;
  const double mean_s =
      cost.per_subrequest_s + cost.shared_s / parts +
      cost.per_row_s * std::min(std::max(rows / parts, sought), static_cast<double>(query.limit));
  const Distribution& get = costs_.get.nanoseconds();
  const double drawn = get.draw(service_time_random_bits(request, DrawFor::operation));
  const double variation = get.mean() > 0 ? drawn / get.mean() : 1;
  return Duration{round_capped(1e9 * mean_s * variation, Durations::kLongest.count())};
}

// At a replica.

void Scans::add_page_io(Node::Job& job, const ReplicaRequest& request, const ReplicaScan& work,
                        std::uint64_t first_row, std::uint64_t page_row_count) {
  NodeStorage& storage = *cluster_[request.to].storage();
  const std::uint64_t until = first_row + page_row_count;
  std::uint32_t accesses = 0;
  // Each seek position has an equal share of the rows, and costs a lookup even if that share is
  // empty.
  for (std::uint64_t i = work.rows == 0 ? 0 : rows_before_share(work.seeks, first_row, work.rows);
       i < work.seeks; ++i) {
    const std::uint64_t first = rows_before_share(work.rows, i, work.seeks);
    const std::uint64_t end = rows_before_share(work.rows, i + 1, work.seeks);
    if (first >= until && until < work.rows) break;
    if (first < first_row && end <= first_row) continue;
    const std::uint64_t begin = std::max(first, first_row);
    const std::uint64_t place =
        i == 0 ? request.record : mix64(request.record, HashStream::place, i);
    // Scans from one place share a cache entry if they end within the same disk read.
    const std::int64_t last_block =
        size_of_rows(std::min(end, until) - first, request.size).count / kReadAhead;
    accesses += storage.look_up_and_count_disk_reads(
        mix64(place, static_cast<std::uint64_t>(last_block) + 1),
        size_of_rows(std::min(end, until) - begin, request.size),
        size_of_rows(begin - first, request.size), job.reads_recent_data());
  }
  job.set_disk_reads(std::min(accesses, Node::Job::kMaxAccesses));
}

Process Scans::run_subrequest(ReplicaRequest request, ReplicaScan work, ScanRef scan,
                              Join<Reply>::Branch outcome, Join<Reply>::Branch timer) {
  const RandomBits bits = network_random_bits(request);
  const Time sent = simulation_.now();
  Network::Message hop = network_.send(request.from, request.to, kHeader, bits.a, &request.context);
  if (const bool arrived = co_await hop; !arrived) co_return;
  cluster_.count_request(request.to, request.context.origin);
  ++shards_.work_counters().scan_parts;
  Duration demand{};
  if (work.known_cost < Duration{0}) [[likely]] {
    demand =
        draw_total_service_time(work.seeks, work.is_point_read ? costs_.get : costs_.scan, request);
  } else {
    cluster_.work()[request.context.origin].replica_reads += work.seeks;
  }
  std::uint64_t rows_bits = service_time_random_bits(request, DrawFor::scanned_row);
  // A SQL server runs a process per session, so a long statement does not hold up short ones.
  std::int64_t slices_left =
      std::min<std::int64_t>(work.known_cost / kSqlTimeSlice, kMaxSqlTimeSlices);
  Reply reply;
  for (std::uint64_t left = work.rows;;) {
    std::uint64_t page = std::min<std::uint64_t>(left, shards_.config().scan_page);
    if (work.known_cost >= Duration{0}) [[unlikely]] {
      // Only disk reads need pages.
      if (!stores_) page = left;
      demand = charge(request, ServiceCost::statements, work.known_cost / (slices_left + 1));
      work.known_cost -= demand;
    } else {
      if (!work.is_point_read)
        demand += charge(request, ServiceCost::scan_row, costs_.scan_row.draw_sum(page, rows_bits));
      demand += charge(request, ServiceCost::read_kib,
                       costs_.read_time_for_size(request.size) * static_cast<std::int64_t>(page));
    }
    Node::Job job = cluster_[request.to].serve(demand, &request.context);
    job.pin_to_core(work.core);
    if (stores_ && (page > 0 || reply.parts.service == Duration{0})) [[unlikely]]
      add_page_io(job, request, work, work.rows - left, page);
    co_await job;
    if (job.sends_no_reply()) co_return;
    reply = reply_of(job).plus_latency_of(reply);
    left -= page;
    if ((left == 0 && slices_left == 0) || !reply.is_success()) break;
    slices_left -= slices_left > 0 ? 1 : 0;
    demand = Duration{0};
    rows_bits = mix64(rows_bits, 1);
    // Yield the core to other jobs between pages.
    co_await simulation_.until(simulation_.now());
  }
  if (reply.is_success()) {
    shards_.work_counters().fetched += work.fetched;
    shards_.work_counters().unplaced += reply.parts.service;
    freshness_.record_read_at(request.to, scan->probes);
  }
  hop = network_.send(request.to, request.from,
                      reply.is_success() ? kHeader + work.returned : kHeader, bits.b,
                      &request.context);
  if (const bool arrived = co_await hop; !arrived) co_return;
  answer_coordinator(reply, sent, timer);
  if (reply.is_success()) {
    reply.parts.network = simulation_.now() - sent - reply.parts.sum();
    if (!scan->first_reply) scan->first_reply = reply;
    ScanFreshness::record_reply_from(request.to, scan->probes);
  }
  const ScanQuorums::State state = scan->quorums.record_reply(work.index, reply.is_success());
  if (state == ScanQuorums::State::succeeded) outcome.answer(scan->first_reply.value_or(reply));
  if (state == ScanQuorums::State::failed) outcome.answer(quorum_failure_reply(Joined::refused));
}

Process Scans::run_timed_subrequest(ReplicaRequest request, ReplicaScan work, ScanRef scan,
                                    Join<Reply>::Branch outcome) {
  Join<Reply> timer{simulation_, 1};
  run_subrequest(request, work, std::move(scan), std::move(outcome), timer.branch());
  const Time sent = simulation_.now();
  views_.record_request(request.from.index(), request.to);
  const Joined how = co_await timer.first();
  if (how == Joined::reached) {
    const Reply& reply = timer.answers()[0];
    co_return views_.record_reply(request.from.index(), request.to, simulation_.now() - sent,
                                  reply.parts.service, reply.waiting);
  }
  // The replica is unresponsive: the request stays outstanding until the client's deadline, if any.
  const Time deadline = request.context.deadline;
  if (how == Joined::abandoned && deadline > simulation_.now() && deadline != kNever)
    co_await simulation_.until(deadline);
  views_.record_abandoned_request(request.from.index(), request.to);
}

}  // namespace shardsim
