#include "models/store/replication/hinted_handoff.h"

#include <algorithm>
#include <utility>

namespace shardsim {

namespace {
// A batch of hints is one message and one job on the replica, small enough to interleave with other
// work.
constexpr std::size_t kMaxHintsPerBatch = 64;
constexpr std::int64_t kMaxHintBatchBytes = std::int64_t{64} * 1024;
// Concurrent deliveries per node: Cassandra's max_hints_delivery_threads.
constexpr std::size_t kHintDeliveryThreads = 2;
}  // namespace

HintedHandoff::HintedHandoff(Shards& shards, std::uint64_t seed)
    : ReplicaWork(shards, seed),
      on_(shards.config().replication.repair.hinted_handoff),
      sloppy_(on_ && shards.config().replication.repair.sloppy_quorum) {
  cluster_.counters().add_skipped_state(
      {.begin_sample =
           [this] {
             sampled_hints_.clear();
             repeated_hints_ = 0;
             is_in_sample_ = true;
           },
       .end_sample = [this] { is_in_sample_ = false; },
       .extrapolate = [this](double ratio, double) { repeat_sampled_hints(ratio); }});
  cluster_.counters().call_when_warmup_ends([this] {
    // Hints pending at the end of the warm-up carry over into the measurement.
    counters_ = {.hints_waiting = counters_.hints_waiting,
                 .most_hints_waiting = counters_.hints_waiting,
                 .hint_bytes_waiting = counters_.hint_bytes_waiting};
  });
}

template <class Observer>
bool HintedHandoff::find_fallback(Observer observer, const Key& key, const ReplicaSet& replicas,
                                  std::size_t down_replica_index, NodeId& fallback_node) const {
  const std::vector<Member>& members = shards_.membership().members;
  const std::size_t count = members.size();
  // Fallback node candidates are drawn by key hash, skipping repeats. A linear pass follows in case
  // the draws miss some nodes.
  const std::size_t draws = 4 * count;
  ReplicaSet taken;  // the fallback nodes of the preceding down replicas
  for (std::size_t i = 0; i < draws + count; ++i) {
    const std::size_t at =
        i < draws ? uniform_int_below(mix64(key.hash, HashStream::stand_in, i), count) : i - draws;
    const NodeId candidate = members[at].node;
    if (replicas.contains(candidate) || taken.contains(candidate) ||
        !cluster_.is_believed_up(observer, candidate))
      continue;
    if (down_replica_index-- == 0) {
      fallback_node = candidate;
      return true;
    }
    taken.push_back(candidate);
  }
  return false;
}

template bool HintedHandoff::find_fallback(NodeId, const Key&, const ReplicaSet&, std::size_t,
                                           NodeId&) const;
template bool HintedHandoff::find_fallback(ZoneId, const Key&, const ReplicaSet&, std::size_t,
                                           NodeId&) const;

ReplicaSet HintedHandoff::sloppy_replicas(NodeId coordinator, const Key& key,
                                          const ReplicaSet& replicas) const {
  ReplicaSet nodes;
  std::size_t down = 0;
  for (const NodeId replica : replicas) {
    NodeId node = replica;
    if (cluster_.is_believed_up(coordinator, replica) ||
        find_fallback(coordinator, key, replicas, down++, node)) {
      nodes.push_back(node);
    }
  }
  return nodes;
}

Process HintedHandoff::write_to_fallback(ReplicaRequest request, NodeId target, Version version,
                                         Join<Reply>::Branch quorum) {
  const RandomBits bits = network_random_bits(request, DrawFor::hint);
  const Time sent = simulation_.now();
  Network::Message hop =
      network_.send(request.from, request.to, kHeader + request.size, bits.a, &request.context);
  if (const bool arrived = co_await hop; !arrived) co_return;
  cluster_.count_request(request.to, request.context.origin);
  Node::Job job = cluster_[request.to].serve_ignoring_queue_limit(
      draw_write_time(request, DrawFor::hint), &request.context);
  pin_to_owning_core(job, request.to, request.record);
  add_write_io(job, request);
  co_await job;
  if (job.sends_no_reply()) co_return;
  if (job.served()) {
    shards_.work_counters().stored += request.size;
    store_hint(request.to, target, {request.record, version, request.size});
  }
  hop = network_.send(request.to, request.from, kHeader, bits.b, &request.context);
  if (const bool arrived = co_await hop; !arrived) co_return;
  answer_coordinator(reply_of(job, version), sent, quorum);
}

void HintedHandoff::store_hint(NodeId holder, NodeId target, const Hint& hint) {
  if (is_in_sample_) sampled_hints_.push_back({holder, target, hint});
  if (holder.index() >= holders_.size()) holders_.resize(holder.index() + 1);
  HintQueue& waiting = holders_[holder.index()].for_target[target];
  if (waiting.hints.empty()) waiting.filled_since = simulation_.now();
  enqueue_hint(holder, waiting, hint);
  ++counters_.hints_stored;
  ++counters_.hints_waiting;
  counters_.most_hints_waiting = std::max(counters_.most_hints_waiting, counters_.hints_waiting);
  counters_.hint_bytes_waiting += hint.value;
  if (!std::exchange(waiting.delivery_running, true)) deliver_hints(holder, target);
}

void HintedHandoff::enqueue_hint(NodeId holder, HintQueue& queue, const Hint& hint) {
  queue.hints.push_back(hint);
  HintSummary& summary = summaries_[record_and_holder_key(hint.record, holder)];
  summary.newest = std::max(summary.newest, hint.version);
  ++summary.hints;
}

void HintedHandoff::repeat_sampled_hints(double times) {
  const std::uint64_t count = sampled_hints_.size();
  const auto wanted = static_cast<std::uint64_t>(times * static_cast<double>(count));
  // The repetitions go round the sample, so each of its hints gets every count-th.
  for (std::uint64_t n = repeated_hints_; n < std::min(wanted, repeated_hints_ + count); ++n) {
    const SampledHint& sampled = sampled_hints_[n % count];
    const std::uint64_t further = (wanted - 1 - n) / count;
    if (!should_store_hint(sampled.target)) {
      counters_.hints_expired += further;
    } else if (sampled.holder != kNoNode) {
      HintQueue& queue = holders_[sampled.holder.index()].for_target[sampled.target];
      const bool needs_original = queue.hints.empty();
      if (needs_original) store_hint(sampled.holder, sampled.target, sampled.hint);
      const std::uint64_t copies = needs_original ? further : further + 1;
      const Bytes bytes{static_cast<std::int64_t>(copies) * sampled.hint.value.count};
      queue.skipped += copies;
      queue.skipped_bytes += bytes;
      counters_.hints_stored += copies;
      counters_.hints_waiting += copies;
      counters_.hint_bytes_waiting += bytes;
    }
  }
  repeated_hints_ = std::max(repeated_hints_, wanted);
  counters_.most_hints_waiting = std::max(counters_.most_hints_waiting, counters_.hints_waiting);
}

void HintedHandoff::copy_skipped_hints(NodeId holder, HintQueue& queue) {
  for (std::size_t i = 0; queue.skipped > 0 && queue.hints.size() <= kMaxHintsPerBatch; ++i) {
    Hint copy = queue.hints[i];
    copy.value = Bytes{queue.skipped_bytes.count / static_cast<std::int64_t>(queue.skipped--)};
    queue.skipped_bytes = queue.skipped_bytes - copy.value;
    enqueue_hint(holder, queue, copy);
  }
}

void HintedHandoff::release_hint(NodeId holder, const Hint& hint) {
  const auto summary = summaries_.find(record_and_holder_key(hint.record, holder));
  if (--summary->second.hints == 0) summaries_.erase(summary);
  --counters_.hints_waiting;
  counters_.hint_bytes_waiting = counters_.hint_bytes_waiting - hint.value;
}

Version HintedHandoff::newest_hinted_version(Versions::Index record, NodeId holder) const {
  const auto summary = summaries_.find(record_and_holder_key(record, holder));
  return summary == summaries_.end() ? Version{} : summary->second.newest;
}

std::vector<Version> HintedHandoff::newest_hinted_versions() const {
  std::vector<Version> newest(on_ ? shards_.versions().size() : 0);
  for (const Holder& holder : holders_) {
    for (const auto& [target, waiting] : holder.for_target) {
      for (const Hint& hint : waiting.hints) {
        newest[hint.record] = std::max(newest[hint.record], hint.version);
      }
    }
  }
  return newest;
}

void HintedHandoff::drop_hints_on_disk_loss(NodeId holder) {
  if (holder.index() >= holders_.size()) return;
  ++holders_[holder.index()].disk;
  for (const auto& [target, waiting] : holders_[holder.index()].for_target) {
    drop_hints(holder, target, counters_.hints_lost);
  }
}

bool HintedHandoff::should_store_hint(NodeId target) {
  const bool expired = !sloppy_ && cluster_.condition(target).is_unresponsive() &&
                       simulation_.now() - cluster_.down_since(target) >
                           shards_.config().replication.repair.hint_window;
  if (expired) ++counters_.hints_expired;
  if (expired && is_in_sample_) sampled_hints_.push_back({kNoNode, target});
  return !expired;
}

void HintedHandoff::drop_hints(NodeId holder, NodeId target, std::uint64_t& dropped_hint_count) {
  HintQueue& queue = holders_[holder.index()].for_target[target];
  dropped_hint_count += queue.hints.size() + queue.skipped;
  for (const Hint& hint : queue.hints) release_hint(holder, hint);
  queue.hints.clear();
  counters_.hints_waiting -= std::exchange(queue.skipped, 0);
  counters_.hint_bytes_waiting =
      counters_.hint_bytes_waiting - std::exchange(queue.skipped_bytes, {});
}

Process HintedHandoff::deliver_hints(NodeId holder, NodeId target) {
  const RepairConfig& config = shards_.config().replication.repair;
  Permits& threads = threads_.try_emplace(holder, simulation_, kHintDeliveryThreads).first->second;
  for (;;) {
    co_await simulation_.delay(config.hint_interval);
    if (cluster_.time_when_node_left(target) != kNever)
      drop_hints(holder, target, counters_.hints_expired);
    if (holders_[holder.index()].for_target[target].hints.empty()) break;
    co_await threads.take();
    for (;;) {
      const Time began = simulation_.now();
      const Bytes sent = co_await send_hint_batch(holder, target);
      if (sent.count == 0) break;
      const std::size_t others = std::max<std::size_t>(shards_.membership().members.size(), 2) - 1;
      const double pace = static_cast<double>(sent.count) * static_cast<double>(others) /
                          static_cast<double>(config.hint_throttle.count);
      const Time paced = began + Duration{round_capped(pace * 1e9, Durations::kLongest.count())};
      if (paced > simulation_.now()) co_await simulation_.until(paced);
    }
    threads.give_back();
  }
  holders_[holder.index()].for_target[target].delivery_running = false;
}

Task<Bytes> HintedHandoff::send_hint_batch(NodeId holder, NodeId target) {
  if (!cluster_[holder].is_up() || !cluster_.is_believed_up(holder, target)) co_return Bytes{};
  const std::uint32_t disk = holders_[holder.index()].disk;
  const std::deque<Hint>& hints = holders_[holder.index()].for_target[target].hints;
  if (hints.empty()) co_return Bytes{};
  copy_skipped_hints(holder, holders_[holder.index()].for_target[target]);
  const ReplicaRequest request{{.request = batches_++}, holder, target};
  std::vector<Hint> batch;
  Bytes size = kHeader;
  Duration writing{};
  for (const Hint& hint : hints) {
    if (batch.size() == kMaxHintsPerBatch || size.count >= kMaxHintBatchBytes) break;
    ReplicaRequest one = request;
    one.draws.replica = static_cast<std::uint16_t>(batch.size());
    one.size = hint.value;
    writing += draw_write_time(one, DrawFor::hints_written);
    size += hint.value;
    batch.push_back(hint);
  }
  const RandomBits bits = network_random_bits(request, DrawFor::hints_written);
  const auto kib = static_cast<std::uint64_t>((size.count + 1023) / 1024);
  const Duration reading =
      draw_total_service_time(kib, costs_.stream, request, DrawFor::hints_read);
  Node::Job read = cluster_[holder].serve(reading);
  add_sequential_io(read, holder, size);
  if (const bool served = co_await read; !served) co_return Bytes{};
  shards_.work_counters().unplaced += read.service_time();
  Network::Message hop = network_.send(holder, target, size, bits.a);
  if (const bool arrived = co_await hop; !arrived) co_return Bytes{};
  Node::Job written = cluster_[target].serve(writing);
  if (stores_) {
    for (const Hint& hint : batch) add_storage_write(written, target, hint.record, hint.value);
  }
  if (const bool served = co_await written; !served) co_return Bytes{};
  for (const Hint& hint : batch) {
    // Skip hints for keys that have migrated away from the target replica.
    if (!shards_.route(shards_.versions().key(hint.record)).replicas.contains(target)) continue;
    shards_.versions().apply(hint.record, target, hint.version);
    shards_.work_counters().stored += hint.value;
  }
  hop = network_.send(target, holder, kHeader, bits.b);
  if (const bool arrived = co_await hop; !arrived) co_return Bytes{};
  if (holders_[holder.index()].disk != disk) co_return Bytes{};
  copy_skipped_hints(holder, holders_[holder.index()].for_target[target]);
  // The delivered hints are still at the front of the queue: others only append to it.
  std::deque<Hint>& left = holders_[holder.index()].for_target[target].hints;
  for (const Hint& hint : batch) {
    release_hint(holder, hint);
    left.pop_front();
  }
  counters_.hints_delivered += batch.size();
  if (left.empty())
    catch_up_time_.add_finished(cluster_, target,
                                holders_[holder.index()].for_target[target].filled_since);
  co_return size;
}

void HintedHandoff::report(RepairReport& report) const {
  report.hints_stored += counters_.hints_stored;
  report.hints_delivered += counters_.hints_delivered;
  report.hints_expired += counters_.hints_expired;
  report.hints_lost += counters_.hints_lost;
  report.hints_waiting += counters_.hints_waiting;
  report.most_hints_waiting += counters_.most_hints_waiting;
  report.hint_bytes_waiting += counters_.hint_bytes_waiting;
  CatchUpTime catch_up = catch_up_time_;
  for (const Holder& holder : holders_) {
    for (const auto& [target, waiting] : holder.for_target) {
      if (!waiting.hints.empty()) catch_up.add_unfinished(cluster_, target, waiting.filled_since);
    }
  }
  catch_up.report(report);
}

bool HintedHandoff::has_deliverable_hints() const {
  for (const Holder& holder : holders_) {
    for (const auto& [target, waiting] : holder.for_target) {
      if (!waiting.hints.empty() && cluster_[target].is_up()) return true;
    }
  }
  return false;
}

}  // namespace shardsim
