#include "sim/cluster/clients.h"

#include <algorithm>
#include <bit>
#include <cstddef>

#include "sim/cluster/span_log.h"
#include "sim/cluster/system.h"
#include "sim/cluster/wait_log.h"
#include "sim/engine/poison.h"

namespace shardsim {

Hedges::Hedges(Simulation& simulation, const HedgeConfig& config, Duration longest)
    : simulation_(simulation), config_(config), latencies_(config.quantile) {
  races_.reserve(kInitialRaces);
  // Creates a timeout list for each duration with at most four significant bits: 0 to 15 ns, then
  // eight per doubling, up to 63 bits.
  constexpr std::int64_t kOctaves = 61;
  for (std::int64_t i = 0; i < 8 * kOctaves; ++i) {
    const std::int64_t zeros = std::max<std::int64_t>(i / 8, 1) - 1;
    const Duration wait{(i - 8 * zeros) << zeros};
    if (wait > longest) break;
    waits_.push_back(&simulation.timeout_list_for(wait));
  }
}

TimeoutList& Hedges::timeout_list_for(Duration wait) {
  const auto ns = static_cast<std::uint64_t>(wait.count());
  const auto zeros = std::max<std::size_t>(static_cast<std::size_t>(std::bit_width(ns)), 4) - 4;
  return *waits_[std::min(8 * zeros + (ns >> zeros), waits_.size() - 1)];
}

AttemptBudget& Hedges::hedge_budget(ZoneId zone) {
  while (budgets_.size() <= zone.index()) {
    budgets_.emplace_back(AttemptBudget::Setup{
        .share = config_.at_most_extra, .minimum_per_s = 0, .window = kBudgetWindow});
  }
  return budgets_[zone.index()];
}

Hedges::Race Hedges::begin_hedged_request() {
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(races_.size()));
    races_.emplace_back();
    // Reserves the free list now, so that releasing a race's slot never allocates.
    free_.reserve(races_.capacity());
  }
  const std::uint32_t slot = free_.back();
  free_.pop_back();
  asan::unpoison(&races_[slot], sizeof(State));
  races_[slot].runners = {};
  races_[slot].failure = Failure::none;
  return {slot, races_[slot].generation};
}

void Hedges::end_hedged_request(Race race) {
  State& state = races_[race.slot];
  ++state.generation;  // stays readable, so that a late attempt can see that its race has ended
  asan::poison(&state.runners, sizeof(State) - offsetof(State, runners));
  free_.push_back(race.slot);
}

ClientCounters ClientCounters::since(const ClientCounters& earlier_snapshot) const {
  return {.retries = retries - earlier_snapshot.retries,
          .retries_refused = retries_refused - earlier_snapshot.retries_refused,
          .hedges = hedges - earlier_snapshot.hedges,
          .hedges_refused = hedges_refused - earlier_snapshot.hedges_refused,
          .hedges_won = hedges_won - earlier_snapshot.hedges_won,
          .breaker_openings = breaker_openings - earlier_snapshot.breaker_openings,
          .called_off = called_off - earlier_snapshot.called_off};
}

Clients::Clients(Simulation& simulation, System& system, Workload& workload,
                 const ClientConfig& config, std::uint64_t seed, RequestLog& log,
                 TiedRequests* ties, std::span<const Operation> operations)
    : simulation_(simulation),
      system_(system),
      workload_(workload),
      config_(config),
      backoff_random_(seed, Purpose::backoff),
      timeouts_(simulation.timeout_list_for(config.timeout)),
      log_(log),
      ties_(ties) {
  timeouts_by_operation_.fill(&timeouts_);
  for (std::size_t i = 0; i < operations.size(); ++i) {
    if (operations[i].is_batch && config.batch_timeout)
      timeouts_by_operation_[i] = &simulation.timeout_list_for(*config.batch_timeout);
  }
  const bool needs_tracking = system.watches_nodes() || config.circuit_breaker.on ||
                              config.retry_budget.on || config.hedge.on;
  if (!needs_tracking) return;
  tracking_ = std::make_unique<Tracking>();
  tracking_->views.concurrency_weight = config.count.value_or(1);
  tracking_->views.keeps_latencies = system.watches_latencies();
  if (config.circuit_breaker.on) tracking_->breakers.emplace(config.circuit_breaker);
  if (config.hedge.on) tracking_->hedges.emplace(simulation, config.hedge, config.timeout);
}

ClientCounters Clients::counters() const {
  ClientCounters c = counters_;
  if (tracking_ && tracking_->breakers) c.breaker_openings = tracking_->breakers->times_opened();
  if (ties_ != nullptr) c.called_off = ties_->canceled_attempts();
  return c;
}

void Clients::start(Time stop_sending_at) {
  const std::uint32_t clients = workload_.closed_loop_clients();
  if (clients == 0) run_open_loop(stop_sending_at);
  for (std::uint32_t c = 0; c < clients; ++c) run_closed_loop_client(c, stop_sending_at);
}

bool Clients::draw_and_prefetch_request(Request& request) {
  if (!workload_.next(request)) return false;
  request.popularity_rank = workload_.last_rank().value_or(UINT64_MAX);
  system_.prefetch(request, PrefetchStage::after_next);
  return true;
}

Process Clients::run_open_loop(Time stop_sending_at) {
  // Draws one request ahead, so that the memory that a request reads can be prefetched in two
  // stages.
  Request after{};
  const std::uint32_t pauses = pauses_;
  bool more = draw_and_prefetch_request(after);
  while (more && after.intended_start < stop_sending_at && !is_stopped_) {
    const Request request = after;
    system_.prefetch(request, PrefetchStage::next);
    more = draw_and_prefetch_request(after);
    if (request.intended_start > simulation_.now()) {
      co_await simulation_.until(request.intended_start);
      if (pauses != pauses_) co_return;
    }
    start_request(request, {});
  }
}

Process Clients::run_closed_loop_client(std::uint32_t client, Time stop_sending_at) {
  // A client's n-th request always has the same id, independent of other clients.
  for (std::uint64_t n = 0;; ++n) {
    Request request{};
    request.id = RequestId{(static_cast<std::uint64_t>(client) << 32) | n};
    const Duration wait = std::max(workload_.think_time(request.id),
                                   workload_.earliest_send_time(client, n) - simulation_.now());
    if (simulation_.now() + wait >= stop_sending_at) co_return;
    co_await simulation_.delay(wait);
    request.intended_start = simulation_.now();
    workload_.draw(request);
    request.popularity_rank = workload_.last_rank().value_or(UINT64_MAX);
    Join<char> done{simulation_, 1};
    start_request(request, done.branch());
    co_await done.first();
  }
}

// Client i is in zone i % zones. A closed-loop user always sends through the same client.
std::uint32_t Clients::sending_client_index(const Request& request) const {
  const std::uint32_t zone = request.zone.value;
  if (!config_.count) return zone;
  const std::uint32_t zones = config_.zones;
  const std::uint32_t in_zone = *config_.count / zones + (zone < *config_.count % zones ? 1 : 0);
  const std::uint64_t sender =
      workload_.closed_loop_clients() > 0 ? request.id.value >> 32 : request.id.value;
  return zone + zones * static_cast<std::uint32_t>(uniform_int_below(mix64(sender, 1), in_zone));
}

void Clients::start_request(const Request& request, Join<char>::Branch on_finished) {
  if (tracking_ == nullptr) [[likely]] {
    send_with_retries({.request = request}, std::move(on_finished));
    return;
  }
  const std::size_t zone = request.zone.index();
  if (config_.retry_budget.on) {
    const BudgetConfig& b = config_.retry_budget;
    while (tracking_->budgets.size() <= zone) {
      tracking_->budgets.emplace_back(AttemptBudget::Setup{
          .share = b.share, .minimum_per_s = b.minimum.per_second, .window = b.window});
    }
    tracking_->budgets[zone].deposit_credit_for_request(simulation_.now());
  }
  Attempt attempt{.request = request};
  attempt.views = &tracking_->views;
  attempt.client = sending_client_index(request);
  if (tracking_->breakers) attempt.breakers = &*tracking_->breakers;
  if (tracking_->hedges && system_.only_reads(request.operation) && !has_batch_timeout(request)) {
    send_hedged(attempt, std::move(on_finished));
  } else {
    send_with_retries(attempt, std::move(on_finished));
  }
}

inline void Clients::begin_request(Attempt& attempt) {
  log_.offered(attempt.request);
  attempt.context.set_operation(attempt.request.operation);
  attempt.first_sent = simulation_.now();
  if (waits_ != nullptr) attempt.context.waits = waits_->begin_request(attempt);
}

inline void Clients::end_request(const Attempt& last_attempt, const Reply& reply) {
  log_.finished(last_attempt, reply, simulation_.now());
  if (waits_ != nullptr) waits_->end_request(last_attempt.context.waits);
}

// Thousands of this coroutine's frames are live at once, and g++ keeps every local variable in the
// frame, so use as few locals as possible.
Process Clients::send_with_retries(Attempt attempt, Join<char>::Branch on_finished) {
  begin_request(attempt);
  for (;; ++attempt.number) {
    set_send_time_and_deadline(attempt);
    Join<Reply> reply{simulation_, 1};
    const NodeId node = system_.serve(attempt, reply.branch());
    const bool is_probe = record_attempt_sent(attempt, node);
    co_await reply.first(timeouts_of(attempt.request));
    if (finish_request_unless_retrying(attempt, node, is_probe, reply.answers())) break;
    attempt.failed = node;
    co_await simulation_.delay(retry_backoff(attempt.request, attempt.number));
  }
  on_finished.answer(0);
}

bool Clients::finish_request_unless_retrying(const Attempt& attempt, NodeId node, bool is_probe,
                                             std::span<const Reply> answers) {
  const Reply outcome = answers.empty() ? Reply{.failure = Failure::timeout} : answers.front();
  record_attempt_result(attempt, node, is_probe, outcome);
  if (outcome.failure != Failure::none && may_retry(attempt, outcome.failure)) return false;
  end_request(attempt, outcome);
  return true;
}

Process Clients::send_hedged(Attempt attempt, Join<char>::Branch on_finished) {
  begin_request(attempt);
  Hedges& hedges = *tracking_->hedges;
  hedges.deposit_credit_for_request(attempt.request.zone);
  for (;; ++attempt.number) {
    set_send_time_and_deadline(attempt);
    if (ties_ != nullptr) {
      ties_->create_tied_attempt_pair(attempt.request.id.value, attempt.number, attempt.context);
    }
    const Hedges::Race race = hedges.begin_hedged_request();
    Join<RaceWinner> first{simulation_, 1};
    run_attempt_in_hedge_race(attempt, race, first.branch());
    const std::optional<Duration> hedge_delay = hedges.hedge_delay();
    Joined how = Joined::timed_out;
    if (hedge_delay) {
      Duration left = *hedge_delay;
      do {
        TimeoutList& list = hedges.timeout_list_for(left);
        left -= list.duration();
        how = co_await first.first(list);
      } while (how == Joined::timed_out && left > 0ns);
      if (how == Joined::timed_out) {
        if (hedges.try_withdraw_hedge(attempt.request.zone)) {
          run_hedge(attempt, race, first.branch());
          if (hedges.primary_or_hedge_attempt(race, true).asked != kNoNode) {
            ++attempt.attempts;
            ++counters_.hedges;
          }
        } else {
          ++counters_.hedges_refused;
        }
      }
    }
    if (how == Joined::timed_out) how = co_await first.first();

    RaceWinner won{.reply = {.failure = hedges.last_failure_in_race(race)},
                   .sent = attempt.sent,
                   .hedge = false};
    if (how == Joined::reached) won = first.answers()[0];
    if (won.hedge) {
      ++counters_.hedges_won;
      if (waits_ != nullptr) waits_->record_failed_attempt(attempt, Failure::timeout, won.sent);
    }
    hedges.record_latency(simulation_.now() - attempt.sent);
    attempt.failed = hedges.primary_or_hedge_attempt(race, false).asked;
    attempt.avoid = hedges.primary_or_hedge_attempt(race, true).asked;
    finish_hedged_attempts(attempt, race);
    attempt.sent = won.sent;
    if (how == Joined::reached || !may_retry(attempt, won.reply.failure)) {
      end_request(attempt, won.reply);
      break;
    }
    co_await simulation_.delay(retry_backoff(attempt.request, attempt.number));
  }
  on_finished.answer(0);
}

Process Clients::run_attempt_in_hedge_race(Attempt attempt, Hedges::Race race,
                                           Join<RaceWinner>::Branch winner) {
  const bool hedge = attempt.context.second;
  Join<Reply> reply{simulation_, 1};
  const NodeId node = system_.serve(attempt, reply.branch());
  const bool is_probe = record_attempt_sent(attempt, node);
  if (ties_ != nullptr) ties_->record_attempt_sent(attempt.context, node);
  tracking_->hedges->primary_or_hedge_attempt(race, hedge) = {
      .asked = node, .running = true, .trying = is_probe};
  const Joined how = co_await reply.first(timeouts_);
  const Reply outcome =
      how == Joined::reached ? reply.answers()[0] : Reply{.failure = Failure::timeout};
  if (ties_ != nullptr) ties_->record_attempt_end(attempt.context);
  if (tracking_->hedges->has_hedged_request_ended(race)) {
    // For tied attempts, finish_hedged_attempts() has already reported this attempt when the other
    // one won.
    if (ties_ == nullptr) record_attempt_result(attempt, node, is_probe, outcome);
    co_return;
  }
  record_attempt_result(attempt, node, is_probe, outcome);
  tracking_->hedges->primary_or_hedge_attempt(race, hedge).running = false;
  if (outcome.failure == Failure::none) {
    winner.answer({.reply = outcome, .sent = attempt.sent, .hedge = hedge});
  } else {
    tracking_->hedges->last_failure_in_race(race) = outcome.failure;
    winner.refuse();
  }
}

void Clients::run_hedge(Attempt attempt, Hedges::Race race, Join<RaceWinner>::Branch winner) {
  attempt.avoid = tracking_->hedges->primary_or_hedge_attempt(race, false).asked;
  attempt.context.second = true;
  set_send_time_and_deadline(attempt);
  run_attempt_in_hedge_race(attempt, race, std::move(winner));
}

void Clients::finish_hedged_attempts(const Attempt& attempt, Hedges::Race race) {
  Hedges& hedges = *tracking_->hedges;
  for (const bool hedge : {false, true}) {
    const Hedges::Runner& r = hedges.primary_or_hedge_attempt(race, hedge);
    if (ties_ != nullptr && r.running) record_attempt_abandoned(attempt, r.asked, r.trying);
  }
  hedges.end_hedged_request(race);
}

void Clients::set_send_time_and_deadline(Attempt& attempt) const {
  attempt.sent = simulation_.now();
  ++attempt.attempts;
  attempt.context.deadline = attempt.sent + timeouts_of(attempt.request).duration();
  if (spans_ != nullptr) [[unlikely]]
    attempt.context.traced =
        spans_->traced_request_number(attempt.request.id) & JobContext::kMaxTraced;
}

bool Clients::record_attempt_sent(const Attempt& attempt, NodeId node) {
  if (tracking_ == nullptr || !is_data_node(node)) [[likely]]
    return false;
  tracking_->views.record_request(attempt.client, node);
  return tracking_->breakers &&
         tracking_->breakers->record_attempt_sent(attempt.request.zone, node);
}

void Clients::record_attempt_result(const Attempt& attempt, NodeId node, bool is_probe,
                                    const Reply& reply) {
  if (tracking_ == nullptr || !is_data_node(node)) [[likely]]
    return;
  const Time now = simulation_.now();
  const bool good = reply.failure == Failure::none;
  if (good) {
    tracking_->views.record_reply(attempt.client, node, now - attempt.sent, reply.parts.service,
                                  reply.waiting);
  } else {
    tracking_->views.record_abandoned_request(attempt.client, node);
  }
  using Result = CircuitBreakers::Result;
  if (tracking_->breakers) {
    tracking_->breakers->record_attempt_result(attempt.request.zone, node, is_probe,
                                               good ? Result::good : Result::failed, now);
  }
}

void Clients::record_attempt_abandoned(const Attempt& attempt, NodeId node, bool is_probe) {
  if (!is_data_node(node)) return;
  tracking_->views.record_abandoned_request(attempt.client, node);
  if (tracking_->breakers) {
    tracking_->breakers->record_attempt_result(attempt.request.zone, node, is_probe,
                                               CircuitBreakers::Result::unknown, simulation_.now());
  }
}

bool Clients::may_retry(const Attempt& failed_attempt, Failure failure) {
  static_assert(ClientConfig::kMaxRetries <= UINT8_MAX, "Attempt::number has 8 bits");
  if (failed_attempt.number >= config_.retries) return false;
  if (failure == Failure::timeout && has_batch_timeout(failed_attempt.request)) return false;
  if (config_.retry_budget.on &&
      !tracking_->budgets[failed_attempt.request.zone.index()].try_withdraw_attempt(
          simulation_.now())) {
    ++counters_.retries_refused;
    return false;
  }
  ++counters_.retries;
  if (waits_ != nullptr) {
    const Duration backoff = retry_backoff(failed_attempt.request, failed_attempt.number);
    waits_->record_failed_attempt(failed_attempt, failure, simulation_.now() + backoff);
  }
  if (failed_attempt.context.traced != 0) [[unlikely]]
    spans_->record_retry(failed_attempt.context, failure, simulation_.now());
  return true;
}

Duration Clients::retry_backoff(const Request& request, std::uint16_t retry_number) const {
  const auto random_unit = [&](std::uint16_t n) {
    return uniform_unit_interval(
        backoff_random_.bits({.request = request.id.value, .attempt = n}).a);
  };
  const auto base = static_cast<double>(config_.backoff.count());
  double wait = base;
  if (config_.jitter == Jitter::decorrelated) {
    for (std::uint16_t i = 0; i <= retry_number; ++i) {
      wait = std::min(base + random_unit(i) * (3 * wait - base), 1e18);
    }
    return Duration{static_cast<std::int64_t>(wait + 0.5)};
  }
  for (std::uint16_t i = 0; i < retry_number; ++i)
    wait = std::min(wait * config_.backoff_factor, 1e18);
  switch (config_.jitter) {
    case Jitter::none:
      break;
    case Jitter::full:
      wait *= random_unit(retry_number);
      break;
    default:
      wait *= 0.5 + random_unit(retry_number) / 2;
  }
  return Duration{static_cast<std::int64_t>(wait + 0.5)};
}

}  // namespace shardsim
