#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "sim/cluster/attempt.h"
#include "sim/cluster/client_config.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/node_views.h"
#include "sim/cluster/recent_quantile.h"
#include "sim/cluster/request_log.h"
#include "sim/cluster/ties.h"
#include "sim/cluster/workload.h"
#include "sim/engine/join.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"
#include "sim/engine/simulation.h"

namespace shardsim {

/// A budget for retries or hedges. Each request earns `share` of an extra attempt, and
/// `minimum_per_s` attempts per second are always allowed. Unused credit expires after a sliding
/// window of ten slices.
///
/// Modeled on Finagle's RetryBudget (twitter/finagle, RetryBudget.scala). It uses integer
/// arithmetic, so only the price of an attempt is rounded.
class AttemptBudget {
 public:
  struct Setup {
    double share{};
    double minimum_per_s{};
    Duration window{};
  };
  AttemptBudget() = default;
  explicit AttemptBudget(const Setup& setup)
      : deposit_(setup.share > 0 ? kDeposit : 0),
        price_(setup.share > 0 ? round_capped(kDeposit / setup.share, kMaxAmount) : 1),
        reserve_(round_capped(
            setup.minimum_per_s * seconds(setup.window) * static_cast<double>(price_), kMaxAmount)),
        slice_(std::max(Duration{1}, setup.window / std::int64_t{kSlices})) {}

  void deposit_credit_for_request(Time now) {
    expire_old_credit(now);
    slices_[at_] += deposit_;
    balance_ += deposit_;
  }
  /// Withdraws one extra attempt; false if the budget is exhausted.
  bool try_withdraw_attempt(Time now) {
    expire_old_credit(now);
    if (balance_ + reserve_ < price_) return false;
    slices_[at_] -= price_;
    balance_ -= price_;
    return true;
  }

 private:
  static constexpr std::int64_t kDeposit = 1'000'000;
  static constexpr std::int64_t kMaxAmount = std::int64_t{1} << 60;
  static constexpr std::size_t kSlices = 10;
  void expire_old_credit(Time now) {
    const std::int64_t slice = (now - kStart) / slice_;
    const std::int64_t passed = std::min<std::int64_t>(slice - slice_number_, kSlices);
    for (std::int64_t i = 0; i < passed; ++i) {
      at_ = (at_ + 1) % kSlices;
      balance_ -= slices_[at_];
      slices_[at_] = 0;
    }
    slice_number_ = slice;
  }
  std::int64_t deposit_{};
  std::int64_t price_{1};
  std::int64_t reserve_{};
  Duration slice_{1};
  std::array<std::int64_t, kSlices> slices_{};
  std::int64_t balance_{};
  std::int64_t slice_number_{};
  std::size_t at_{};
};

/// Hedged requests: computes the hedge delay, enforces the hedge budget, and tracks each race
/// between a first attempt and its hedge.
class Hedges {
 public:
  static constexpr Duration kBudgetWindow{10'000'000'000};

  /// `longest` is the upper bound of the hedge delay: the client's timeout for one attempt.
  Hedges(Simulation& simulation, const HedgeConfig& config, Duration longest);

  /// The hedge delay; empty while there are too few latency samples.
  std::optional<Duration> hedge_delay() const {
    if (config_.after || !latencies_.value()) return config_.after;
    return *latencies_.value() + Duration{1};  // the delay must exceed the quantile
  }
  /// A timeout list whose duration covers at least 8/9 of `wait`. A client that is still waiting
  /// afterwards calls again for the remainder. A few lists thus serve delays of any length, and
  /// most clients need one timeout.
  TimeoutList& timeout_list_for(Duration wait);
  /// Credits the hedge budget for a request.
  void deposit_credit_for_request(ZoneId zone) {
    hedge_budget(zone).deposit_credit_for_request(simulation_.now());
  }
  /// Records the time to a request's first reply or failure, for the hedge delay.
  void record_latency(Duration latency) { latencies_.add(latency); }
  bool try_withdraw_hedge(ZoneId zone) {
    return hedge_budget(zone).try_withdraw_attempt(simulation_.now());
  }

  /// Handle of a race between a first attempt and its hedge; the first successful reply wins.
  struct Race {
    std::uint32_t slot{};
    std::uint32_t generation{};
  };
  struct Runner {
    NodeId asked{kNoNode};
    bool running{};
    bool trying{};  ///< whether the attempt is the probe of a circuit breaker
  };
  Race begin_hedged_request();
  void end_hedged_request(Race race);
  bool has_hedged_request_ended(Race race) const {
    return races_[race.slot].generation != race.generation;
  }
  Runner& primary_or_hedge_attempt(Race race, bool is_hedge) {
    return races_[race.slot].runners[is_hedge ? 1 : 0];
  }
  /// The failure reason of the race's most recently failed attempt.
  Failure& last_failure_in_race(Race race) { return races_[race.slot].failure; }

 private:
  struct State {
    std::uint32_t generation{};
    std::array<Runner, 2> runners{};
    Failure failure{Failure::none};
  };
  static constexpr std::size_t kInitialRaces = 1024;  // initial capacity of races_
  AttemptBudget& hedge_budget(ZoneId zone);

  Simulation& simulation_;
  HedgeConfig config_;
  RecentQuantile latencies_;
  std::vector<TimeoutList*> waits_;     ///< timeout lists for the possible hedge delays
  std::vector<AttemptBudget> budgets_;  ///< hedge budget of each client zone
  std::vector<State> races_;
  std::vector<std::uint32_t> free_;
};

class SpanLog;
class System;
class WaitLog;

/// Retry, hedge and circuit breaker counts since the start of the run.
struct ClientCounters {
  std::uint64_t retries{};
  std::uint64_t retries_refused{};  ///< retries that the retry budget did not allow
  std::uint64_t hedges{};
  std::uint64_t hedges_refused{};  ///< hedges that the hedge budget did not allow
  std::uint64_t hedges_won{};      ///< hedges that were answered before the first attempt
  std::uint64_t breaker_openings{};
  std::uint64_t called_off{};  ///< tied attempts that were canceled before their work began
  ClientCounters since(const ClientCounters& earlier_snapshot) const;
};

/// The clients: they send the requests of a workload, wait for answers, and retry with backoff
/// after a failure or a timeout.
///
/// In an open loop, requests start at their intended times however many are in flight, and latency
/// is measured from the intended start, which avoids coordinated omission. In a closed loop, each
/// client waits for its reply and a think time before its next request. The clients of a zone share
/// node statistics and budgets, like the threads of one process.
class Clients {
 public:
  /// `ties` lets a hedge and its first attempt cancel each other; null if that is disabled.
  Clients(Simulation& simulation, System& system, Workload& workload, const ClientConfig& config,
          std::uint64_t seed, RequestLog& log, TiedRequests* ties = nullptr,
          std::span<const Operation> operations = {});
  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;

  Simulation& simulation() { return simulation_; }
  /// Starts the clients; they send no new request at or after `stop_sending_at`.
  void start(Time stop_sending_at);
  void stop_open_loop() { is_stopped_ = true; }
  /// Ends the open loop at once, so that start() can begin another.
  void pause() { ++pauses_; }
  ClientCounters counters() const;
  LoadCounters load_counters() { return view_struct_as_load_counters(counters_); }
  /// Enters all requests into `waits`. Call it before start().
  void attach(WaitLog& waits) { waits_ = &waits; }
  /// From now on, marks the attempts of the requests that `spans` traces, and reports their
  /// retries.
  void enable_tracing(SpanLog& spans) { spans_ = &spans; }

 private:
  /// Client-side state about nodes and attempts; allocated only if a setting needs it.
  struct Tracking {
    NodeViews views{};
    std::optional<CircuitBreakers> breakers{};
    std::vector<AttemptBudget> budgets{};  ///< retry budget of each client zone
    std::optional<Hedges> hedges{};
  };
  /// The first successful reply of a hedged race.
  struct RaceWinner {
    Reply reply{};
    Time sent{};
    bool hedge{};
  };

  Process run_open_loop(Time stop_sending_at);
  bool draw_and_prefetch_request(Request& request);
  Process run_closed_loop_client(std::uint32_t client, Time stop_sending_at);
  std::uint32_t sending_client_index(const Request& request) const;
  void start_request(const Request& request, Join<char>::Branch on_finished);
  /// Runs a request to completion, including retries; send_hedged() also sends hedges.
  Process send_with_retries(Attempt attempt, Join<char>::Branch on_finished);
  /// Handles an attempt's reply or timeout. Returns true if the request is finished, false if it
  /// will be retried.
  bool finish_request_unless_retrying(const Attempt& attempt, NodeId node, bool is_probe,
                                      std::span<const Reply> answers);
  Process send_hedged(Attempt attempt, Join<char>::Branch on_finished);
  /// Sends the first attempt or the hedge of a hedged request and waits for its reply.
  Process run_attempt_in_hedge_race(Attempt attempt, Hedges::Race race,
                                    Join<RaceWinner>::Branch winner);
  void run_hedge(Attempt attempt, Hedges::Race race, Join<RaceWinner>::Branch winner);
  void finish_hedged_attempts(const Attempt& attempt, Hedges::Race race);

  /// `attempt` must live until end_request().
  void begin_request(Attempt& attempt);
  void end_request(const Attempt& last_attempt, const Reply& reply);
  TimeoutList& timeouts_of(const Request& request) const {
    return *timeouts_by_operation_[request.operation.index()];
  }
  bool has_batch_timeout(const Request& request) const {
    return &timeouts_of(request) != &timeouts_;
  }
  void set_send_time_and_deadline(Attempt& attempt) const;
  bool record_attempt_sent(const Attempt& attempt, NodeId node);
  void record_attempt_result(const Attempt& attempt, NodeId node, bool is_probe,
                             const Reply& reply);
  void record_attempt_abandoned(const Attempt& attempt, NodeId node, bool is_probe);
  bool may_retry(const Attempt& failed_attempt, Failure failure);
  Duration retry_backoff(const Request& request, std::uint16_t retry_number) const;

  Simulation& simulation_;
  System& system_;
  bool is_stopped_{};
  std::uint32_t pauses_{};
  Workload& workload_;
  ClientConfig config_;
  RandomStream backoff_random_;
  TimeoutList& timeouts_;
  RequestLog& log_;
  TiedRequests* ties_;
  SpanLog* spans_{};
  WaitLog* waits_{};
  std::unique_ptr<Tracking> tracking_;
  ClientCounters counters_{};
  std::array<TimeoutList*, UINT8_MAX + 1> timeouts_by_operation_{};
};

}  // namespace shardsim
