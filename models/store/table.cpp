#include "models/store/table.h"

#include <algorithm>
#include <iterator>

#include "sim/cluster/node_storage.h"
#include "sim/cluster/system_report.h"

namespace shardsim {

namespace {
Bytes rows_size(Bytes row_size, std::uint32_t rows) {
  return Bytes{row_size.count * std::int64_t{rows}};
}
}  // namespace

Task<Reply> Scans::scan_range(CoordinatedRequest coordinated, Key first, Key last,
                              std::uint32_t rows, Bytes row_size, std::uint32_t max_result_rows) {
  parts_.clear();
  if (!shards_.plan_scan_parts(coordinated.coordinator, first, last, rows, parts_)) {
    co_return Reply{.failure = Failure::unavailable};
  }
  // Copy the count: another scan may reuse parts_ during the wait.
  const std::size_t parts = parts_.size();
  Join<Reply> answers{simulation_, parts};
  send_scan_parts(coordinated, row_size, max_result_rows, answers);
  const Joined how = co_await answers.first();
  co_return merge_scan_replies(rows_size(row_size, rows), static_cast<std::uint32_t>(parts), how,
                               answers);
}

Task<Reply> Scans::scan_at_keys(CoordinatedRequest coordinated, std::span<const Key> seek_keys,
                                std::uint32_t rows, Bytes row_size) {
  parts_.clear();
  const std::size_t asked = seek_keys.size();
  for (std::size_t i = 0; i < asked; ++i) {
    const ReplicaSet replicas = shards_.route(seek_keys[i]).replicas;
    const NodeId* up = std::ranges::find_if(replicas, [&](NodeId node) {
      return cluster_.is_believed_up(coordinated.coordinator, node);
    });
    if (up == replicas.end()) co_return Reply{.failure = Failure::unavailable};
    const std::uint64_t before = rows * std::uint64_t{i} / asked;
    const std::uint64_t until = rows * std::uint64_t{i + 1} / asked;
    const auto part = std::ranges::find(parts_, *up, &Shards::ScanPart::node);
    if (part == parts_.end()) {
      parts_.push_back({*up, static_cast<std::uint32_t>(until - before)});
    } else {
      part->rows += static_cast<std::uint32_t>(until - before);
      ++part->places;
    }
  }
  const std::size_t parts = parts_.size();
  Join<Reply> answers{simulation_, parts};
  send_scan_parts(coordinated, row_size, UINT32_MAX, answers);
  const Joined how = co_await answers.first();
  co_return merge_scan_replies(rows_size(row_size, rows), static_cast<std::uint32_t>(asked), how,
                               answers);
}

void Scans::send_scan_parts(const CoordinatedRequest& coordinated, Bytes row_size,
                            std::uint32_t max_result_rows, Join<Reply>& answers) {
  // The request's key identifies the scanned rows in a replica's memory, so a repeated scan hits
  // the cache.
  ReplicaRequest request = request_to_replica(
      coordinated, row_size, static_cast<Versions::Index>(coordinated.request().key.hash));
  request.context = with_hedge_cancellation(request.context);
  for (const Shards::ScanPart& part : parts_) {
    request.to = part.node;
    scan_part(request, part, max_result_rows, answers.branch());
    ++request.draws.replica;
  }
}

Reply Scans::merge_scan_replies(Bytes result_size, std::uint32_t part_count, Joined join_outcome,
                                const Join<Reply>& answers) {
  if (join_outcome != Joined::reached) return quorum_failure_reply(join_outcome);
  shards_.work().read += result_size;
  Reply reply = merge_quorum_replies(answers);
  reply.partitions_touched = part_count;
  return reply;
}

void Scans::add_page_io(Node::Job& job, const ReplicaRequest& request, const Shards::ScanPart& part,
                        std::uint32_t first_row, std::uint32_t page_row_count) {
  NodeStorage& storage = *cluster_[request.to].storage();
  const std::uint32_t until = first_row + page_row_count;
  const std::uint64_t rows = part.rows;
  const std::uint64_t places = part.places;
  std::uint32_t accesses = 0;
  // Each seek position has an equal share of the rows, and costs a lookup even if that share is
  // empty.
  for (std::uint64_t i = rows == 0 ? 0 : first_row * places / rows; i < places; ++i) {
    const auto first = static_cast<std::uint32_t>(rows * i / places);
    const auto end = static_cast<std::uint32_t>(rows * (i + 1) / places);
    if (first >= until && until < part.rows) break;
    if (first < first_row && end <= first_row) continue;
    const std::uint32_t begin = std::max(first, first_row);
    const std::uint64_t place =
        i == 0 ? request.record : mix64(request.record, HashStream::place, i);
    accesses += storage.look_up_and_count_disk_reads(
        mix64(place, part.rows - first_row), rows_size(request.size, std::min(end, until) - begin),
        rows_size(request.size, begin - first));
  }
  job.accesses(std::min(accesses, Node::Job::kMaxAccesses));
}

Process Scans::scan_part(ReplicaRequest request, Shards::ScanPart part,
                         std::uint32_t max_result_rows, Join<Reply>::Branch all) {
  const RandomBits bits = network_random_bits(request);
  const Time sent = simulation_.now();
  Network::Message hop = network_.send(request.from, request.to, kHeader, bits.a, &request.context);
  if (const bool arrived = co_await hop; !arrived) co_return;
  cluster_[request.to].count_request();
  ++shards_.work().scan_parts;
  Duration demand = draw_total_service_time(part.places, costs_.scan, request);
  std::uint64_t rows_bits = service_time_random_bits(request, DrawFor::scanned_row);
  Reply reply;
  for (std::uint32_t left = part.rows;;) {
    const std::uint32_t page = std::min(left, shards_.config().scan_page);
    demand += costs_.scan_row.draw_sum(page, rows_bits) +
              costs_.read_time_for_size(request.size) * std::int64_t{page};
    Node::Job job = cluster_[request.to].serve(demand, &request.context);
    if (stores_) [[unlikely]]
      add_page_io(job, request, part, part.rows - left, page);
    co_await job;
    if (job.sends_no_reply()) co_return;
    reply = reply_of(job).with_latency_of(reply);
    left -= page;
    if (left == 0 || !reply.is_success()) break;
    demand = Duration{0};
    rows_bits = mix64(rows_bits, 1);
    // Yield the core to other jobs between pages.
    co_await simulation_.until(simulation_.now());
  }
  const Bytes found = rows_size(request.size, std::min(part.rows, max_result_rows));
  if (reply.is_success()) {
    shards_.work().fetched += found;
    shards_.work().unplaced += reply.parts.service;
  }
  hop = network_.send(request.to, request.from, reply.is_success() ? kHeader + found : kHeader,
                      bits.b, &request.context);
  if (const bool arrived = co_await hop; !arrived) co_return;
  answer_coordinator(reply, sent, all);
}

Table::Table(const TableSetup& setup)
    : shards_(setup),
      replication_(make_replication(shards_, setup.seed)),
      scans_(shards_, setup.seed),
      partition_requests_(shards_.placement().partitions()),
      samples_(shards_.balancer().needs_key_samples()) {
  RunCounters& counters = setup.cluster.counters();
  counters.add(shards_.work());
  counters.add_without_warmup_reset([this] { return partition_requests_.load_counters(); });
  counters.after_warmup([this] { before_measurement_ = partition_requests_.counts(); });
}

void Table::start() {
  replication_->start();
  shards_.start(partition_requests_);
}

void Table::handle_disk_loss(NodeId node) {
  shards_.versions().drop_versions_on_node(node);
  replication_->disk_lost(node);
}

std::vector<std::uint64_t> Table::request_counts_by_partition() const {
  const LargeVector<std::uint64_t>& since_start = partition_requests_.counts();
  std::vector<std::uint64_t> requests(since_start.begin(), since_start.end());
  for (std::size_t i = 0; i < before_measurement_.size(); ++i) {
    requests[i] -= before_measurement_[i];
  }
  requests.resize(std::max(requests.size(), shards_.placement().partitions()));
  return requests;
}

void Table::report(SystemReport& report) const {
  const ConsistencyCounters& c = replication_->consistency();
  report.reads += c.reads;
  report.stale_reads += c.stale_reads;
  report.staleness += c.staleness;
  report.acknowledged_writes += c.writes;
  report.acknowledged_writes_lost += shards_.lost_write_count(replication_->kept_for_others());
  report.visibility.add(c.visibility);
  report.session_reads += c.session_reads;
  report.monotonic_violations += c.monotonic_violations;
  replication_->report(report);

  const TableWork& work = shards_.work();
  report.bytes_written += work.written;
  report.bytes_stored += work.stored;
  report.bytes_read += work.read;
  report.bytes_fetched += work.fetched;
  report.unplaced_work += work.unplaced;
  report.unplaced_requests += work.scan_parts;
  const ReplicationConfig& replication = shards_.config().replication;
  if (!replication.leaderless()) {
    // Clients send requests to leaders, except for reads that followers may answer.
    const bool leaders_read = replication.leader.reads != LeaderReads::follower;
    report.leaders_work +=
        work.led + work.routed[0] + (leaders_read ? work.routed[1] : Duration{0});
    report.leaders_requests += work.led_reads;
  }
  const std::vector<double> stored =
      report.wants_storage ? shards_.storage_bytes() : std::vector<double>{};
  report.storage_bytes.resize(stored.size());
  for (std::size_t i = 0; i < stored.size(); ++i) report.storage_bytes[i] += stored[i];
  std::ranges::copy(request_counts_by_partition(), std::back_inserter(report.partition_requests));
  std::ranges::copy(shards_.rebalancer().migration_log(), std::back_inserter(report.rebalances));
  if (const std::optional<ReplacementReport> one = shards_.replacements().report()) {
    // All tables replace the same nodes but finish re-replication at different times, so take the
    // max.
    ReplacementReport& all =
        report.replacement ? *report.replacement : report.replacement.emplace();
    all.nodes = std::max(all.nodes, one->nodes);
    all.returned = std::max(all.returned, one->returned);
    all.at_risk = std::max(all.at_risk, one->at_risk);
    all.longest = std::max(all.longest, one->longest);
  }
  report.thrash = std::max(report.thrash, shards_.balancer().undone_move_fraction());
}

}  // namespace shardsim
