// CallExecutor: the work of calls that have CallPrices.
#include <algorithm>
#include <cmath>

#include "models/store/access/parallel_accesses.h"
#include "models/table/execution/call_executor.h"
#include "sim/cluster/routers.h"

namespace shardsim {

namespace {

Duration cpu_time_of(double time_s) {
  return Duration{round_capped(1e9 * std::max(time_s, 0.0), Durations::kLongest.count())};
}

bool call_only_reads(const PreparedCall& call) {
  return call.access == Access::read || call.access == Access::scan;
}

}  // namespace

/// The statements are charged on their own, so a put is only a commit.
void CallExecutor::charge_puts_as_commits() {
  ServiceConfig& service = tables_[0]->shards().service_times();
  const double cv =
      std::min(std::sqrt(service.put.nanoseconds().squared_cv()), Distribution::kMaxCv);
  const double mean_ns = 1e9 * prices_->commit_s;
  service.put = Durations{cv > 0 && mean_ns > 0 ? Distribution::lognormal(mean_ns, cv)
                                                : Distribution::constant(mean_ns)};
  service.multi_put = {};
}

const std::vector<StepPrice>& CallExecutor::prices_of(const PreparedCall& call) const {
  return prices_->steps[static_cast<std::size_t>(&call - workload_.calls().data())];
}

NodeId CallExecutor::primary_at(const Key& key) {
  const Key position = record_key_at(key.position);
  const NodeId leader = tables_[0]->leader_of(position);
  return leader != kNoNode ? leader : NodeId{shard_of(position)};
}

/// A client of Citus knows no keys, so it may open its session on any shard.
NodeId CallExecutor::node_of_session(const CoordinatedRequest& coordinated) {
  if (cluster_.routers() != nullptr || !prices_->any_shard_routes) return coordinated.coordinator;
  const std::vector<std::uint64_t>& positions = positions_on_all_shards();
  const std::uint64_t bits =
      price_random_
          .bits(random_draw_key_for(coordinated.attempt->random_draw_key(), DrawFor::router))
          .a;
  const NodeId node =
      primary_at({.position = positions[uniform_int_below(bits, positions.size())]});
  return cluster_[node].is_up() ? node : coordinated.coordinator;
}

double CallExecutor::reach_shards(CallState& state, std::span<const Key> keys) {
  const std::size_t before = state.reached_shards.size();
  const auto reach = [&](std::uint64_t position) {
    const std::uint32_t shard = shard_of({.position = position});
    const auto at = std::ranges::lower_bound(state.reached_shards, shard);
    if (at == state.reached_shards.end() || *at != shard) state.reached_shards.insert(at, shard);
  };
  for (const Key& key : keys) reach(key.position);
  if (keys.empty()) std::ranges::for_each(positions_on_all_shards(), reach);
  return static_cast<double>(state.reached_shards.size() - before) *
         (prices_->shard_of_call_s + (state.is_transaction ? prices_->shard_of_transaction_s : 0));
}

bool CallExecutor::read_at_router(const PreparedCall& call, CallState& state,
                                  const ShardRead& read) {
  const FragmentPrice& price =
      prices_of(call)[read.fragment.step].fragments[read.fragment.fragment];
  if (!price.runs_at_router) return false;
  state.at_router_s +=
      price.per_subrequest_s + price.divided_s +
      price.per_row_s * static_cast<double>(std::min(read.rows, read.limits.limit));
  return true;
}

Task<Reply> CallExecutor::read_at_price(const CoordinatedRequest& coordinated,
                                        const PreparedCall& call, CallState& state,
                                        const ShardRead& read) {
  const FragmentPrice& price =
      read.records->holds_rows
          ? prices_of(call)[read.fragment.step].fragments[read.fragment.fragment]
          : prices_->index_read;
  ReadQuery query = state.call.query_of(read);
  seek_keys_.assign(query.keys.begin(), query.keys.end());
  for (const Interval& interval : query.intervals)
    seek_keys_.push_back({.position = interval.first});
  query.cost = {price.per_subrequest_s, price.per_row_s,
                price.divided_s + reach_shards(state, seek_keys_)};
  query.needs_leader = !call_only_reads(call);
  return tables_[read.records->store]->read(coordinated, query);
}

void CallExecutor::add_jobs_of_write(const Attempt& attempt, const PreparedCall& call,
                                     CallState& state, const UnreadWrite& write) {
  const FragmentIndex at = write.fragment;
  const FragmentPrice& price = prices_of(call)[at.step].fragments[at.fragment];
  const double rows_s =
      price.divided_s + price.per_row_s * call.steps[at.step].fragments[at.fragment].limit;
  if (price.runs_at_router) {
    state.at_router_s += price.per_subrequest_s + rows_s;
    return;
  }
  const auto add = [&](const Key& key, double time_s) {
    jobs_.push_back({primary_at(key), time_s + reach_shards(state, {&key, 1})});
  };
  if (write.count == 0) {
    for (const std::uint64_t position : positions_on_all_shards())
      add({.position = position}, price.per_subrequest_s + rows_s);
    return;
  }
  const Shards& shards = tables_[0]->shards();
  const std::size_t first_job = jobs_.size();
  const double row_share_s = rows_s / static_cast<double>(write.count);
  shard_ids_.clear();
  seek_keys_.clear();
  for (const Key& key : std::span{state.call.keys}.subspan(write.first, write.count))
    tables_[0]->append_keys_of_next_put(key, attempt, seek_keys_);
  for (const Key& key : seek_keys_) {
    const Located where = shards.route(record_key_at(key.position));
    const std::uint32_t id = shards.subrequest_id(where.partition, where.replicas);
    const auto job =
        static_cast<std::size_t>(std::ranges::find(shard_ids_, id) - shard_ids_.begin());
    if (job == shard_ids_.size()) {
      shard_ids_.push_back(id);
      add(key, price.per_subrequest_s);
    }
    jobs_[first_job + job].time_s += row_share_s;
  }
}

Process CallExecutor::run_job(CoordinatedRequest coordinated, NodeId node, Duration cpu_time,
                              Join<Reply>::Branch done) {
  if (is_data_node(node))
    cluster_.work().charge(coordinated.context().origin, ServiceCost::statements, cpu_time);
  Node::Job job = cluster_[node].serve_ignoring_queue_limit(cpu_time, &coordinated.context());
  co_await job;
  Reply reply{.failure = job.sends_no_reply() ? Failure::timeout
                         : job.served()       ? Failure::none
                                              : Failure::rejected};
  reply.parts.queue = job.queue_time();
  reply.parts.service = job.service_time();
  done.answer(reply);
}

Task<Reply> CallExecutor::run_jobs(CoordinatedRequest coordinated) {
  // The commit waits for a new primary.
  std::erase_if(jobs_, [this](const NodeJob& job) { return !cluster_[job.node].is_up(); });
  if (jobs_.empty()) co_return Reply{};
  Join<Reply> all{simulation(), jobs_.size()};
  const Distribution& get = cluster_.config().node.service.get.nanoseconds();
  DrawKey draws = coordinated.for_next_table_operation().random_draw_key();
  for (const NodeJob& job : jobs_) {
    const double drawn =
        get.draw(price_random_.bits(random_draw_key_for(draws, DrawFor::operation)).a);
    const double variation = get.mean() > 0 && !is_router(job.node) ? drawn / get.mean() : 1;
    run_job(coordinated, job.node, cpu_time_of(job.time_s * variation), all.branch());
    ++draws.replica;
  }
  co_await all.first();
  co_return merge_parallel_replies(all.answers());
}

double CallExecutor::router_time_s(const PreparedCall& call, const CallState& state,
                                   const Attempt& attempt) const {
  const CallPrices& prices = *prices_;
  double time_s = prices.router_call_s + state.at_router_s +
                  prices.router_subrequest_s * attempt.subrequests +
                  prices.router_row_s * static_cast<double>(attempt.rows_received);
  for (std::size_t s = 0; s < call.steps.size(); ++s)
    time_s += state.call.repeats[s] * prices_of(call)[s].at_router_s;
  if (state.is_transaction) time_s += prices.router_transaction_s;
  const std::vector<Write>& writes = state.call.writes;
  if (!writes.empty()) time_s += prices.router_commit_s;
  if (state.primary_writes == writes.size()) return time_s;
  double participants = 1;
  for (std::size_t i = 1; i < writes.size(); ++i)
    participants += shard_of(writes[i].key) != shard_of(writes[i - 1].key) ? 1 : 0;
  return time_s + prices.router_two_phase_commit_s + participants * prices.router_participant_s;
}

/// A shard commits once, however many partitions and keys the call has written there.
void CallExecutor::merge_writes_by_shard(CallState& state) const {
  std::vector<Write>& writes = state.call.writes;
  std::size_t merged = 0;
  for (const Write& write : std::span{writes}.subspan(1)) {
    if (shard_of(write.key) == shard_of(writes[merged].key)) {
      writes[merged].size += write.size;
    } else {
      writes[++merged] = write;
    }
  }
  writes.resize(merged + 1);
  state.primary_writes = 1;
}

/// The jobs need no messages: a write travels with its commit.
Task<Reply> CallExecutor::finish_statements(CoordinatedRequest coordinated, CallState* state,
                                            Reply so_far) {
  Attempt& attempt = *coordinated.attempt;
  const PreparedCall& call = workload_.call_of(attempt.request);
  jobs_.clear();
  if (so_far.is_success()) {
    for (const UnreadWrite& write : state->call.unread_writes)
      add_jobs_of_write(*coordinated.attempt, call, *state, write);
    attempt.subrequests += static_cast<std::uint32_t>(jobs_.size());
    if (!jobs_.empty()) so_far = (co_await run_jobs(coordinated)).plus_latency_of(so_far);
  }
  Routers* const routers = cluster_.routers();
  if (so_far.sends_no_reply() || (routers == nullptr && !prices_->any_shard_routes))
    co_return so_far;
  // Service has charged the first part.
  const double time_s = router_time_s(call, *state, attempt) -
                        (routers != nullptr ? seconds(routers->routing_time()) : 0);
  attempt.subrequests = 0;
  attempt.rows_received = 0;
  jobs_.assign(1, {coordinated.coordinator, time_s});
  Reply routed = co_await run_jobs(coordinated);
  if (routers != nullptr) routers->count_work(routed.parts.service);
  if (routed.is_success()) routed.failure = so_far.failure;
  co_return routed.plus_latency_of(so_far);
}

}  // namespace shardsim
