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
#include "sim/cluster/ties.h"
#include "sim/cluster/workload.h"
#include "sim/engine/join.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"
#include "sim/engine/simulation.h"

namespace shardsim {

/// Limits how many further attempts clients send. Each request allows `share` of an attempt, and
/// `minimum_per_s` attempts a second are allowed in any case. An allowance expires after the
/// window, which is counted in tenths.
///
/// After Finagle's RetryBudget (twitter/finagle, RetryBudget.scala). It counts in whole numbers, so
/// that only the price of an attempt is ever rounded.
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

  void request(Time now) {
    advance(now);
    slices_[at_] += deposit_;
    balance_ += deposit_;
  }
  /// Pays for a further attempt; false where the budget does not allow one.
  bool take(Time now) {
    advance(now);
    if (balance_ + reserve_ < price_) return false;
    slices_[at_] -= price_;
    balance_ -= price_;
    return true;
  }

 private:
  static constexpr std::int64_t kDeposit = 1'000'000;
  static constexpr std::int64_t kMaxAmount = std::int64_t{1} << 60;
  static constexpr std::size_t kSlices = 10;
  void advance(Time now) {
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

/// Decides when a second attempt is sent and whether the budget allows it, and keeps the state of
/// the two attempts that race.
class Hedges {
 public:
  /// `longest` is the time-out of an attempt.
  Hedges(Simulation& simulation, const HedgeConfig& config, Duration longest);

  /// How long a client waits before it sends a hedge; null while too few latencies are known.
  std::optional<Duration> after() const {
    if (config_.after || !latencies_.value()) return config_.after;
    return *latencies_.value() + Duration{1};  // the wait must exceed the quantile
  }
  /// The list of time-outs for most of a wait: at least 8/9 of it. A client that still waits after
  /// that asks for the rest. So a few lists serve waits of any length, and most clients need a
  /// single time-out.
  TimeoutList& timeout_list_for(Duration wait);
  /// Notes that a request was sent, and in record_latency() how long its first answer or its
  /// failure took.
  void request(ZoneId zone) { budget(zone).request(simulation_.now()); }
  void record_latency(Duration latency) { latencies_.add(latency); }
  bool may_send(ZoneId zone) { return budget(zone).take(simulation_.now()); }

  /// A race of two attempts of a request, of which the first answer wins: the first attempt and its
  /// hedge.
  struct Race {
    std::uint32_t slot{};
    std::uint32_t generation{};
  };
  struct Runner {
    NodeId asked{kNoNode};
    bool running{};
    bool trying{};  ///< whether the attempt is the probe of a circuit breaker
  };
  Race open();
  void close(Race race);
  bool over(Race race) const { return races_[race.slot].generation != race.generation; }
  Runner& runner(Race race, bool hedge) { return races_[race.slot].runners[hedge ? 1 : 0]; }
  /// Why the attempt failed that was the last one to fail.
  Failure& failure(Race race) { return races_[race.slot].failure; }

  // Compatibility aliases.
  TimeoutList& most_of(Duration wait) { return timeout_list_for(wait); }
  void took(Duration latency) { record_latency(latency); }

 private:
  struct State {
    std::uint32_t generation{};
    std::array<Runner, 2> runners{};
    Failure failure{Failure::none};
  };
  static constexpr std::size_t kInitialRaces =
      1024;  // number of races for which there is room at first
  AttemptBudget& budget(ZoneId zone);

  Simulation& simulation_;
  HedgeConfig config_;
  RecentQuantile latencies_;
  std::vector<TimeoutList*>
      waits_;  ///< the lists of time-outs from which timeout_list_for() chooses
  std::vector<AttemptBudget> budgets_;  ///< indexed by zone
  std::vector<State> races_;
  std::vector<std::uint32_t> free_;
};

class SpanLog;
class System;

/// How a request ended, in the form that logs of earlier programs take.
struct Completion {
  OperationId operation{};
  Failure failure{Failure::none};
  Time intended_start{};
  Time end{};
  Duration service_time{};  ///< from the last attempt's sending to its answer
  LatencyParts parts{};
  std::uint32_t partitions_touched{1};
  std::uint32_t attempts{1};
  std::uint64_t version{};
};

/// Receives what clients report; the metrics implement it. It costs two virtual calls a request.
class RequestLog {
 public:
  virtual ~RequestLog() = default;
  virtual void offered(const Request& request) = 0;
  /// `last` is the attempt that `reply` answers, or the last one where all have failed.
  virtual void finished(const Attempt& last, const Reply& reply, Time end) {
    const Request& r = last.request;
    finished(
        r, {r.operation, reply.failure, r.intended_start, end, end - last.sent,
            LatencyParts::of(last, reply), reply.partitions_touched, last.attempts, reply.version});
  }
  /// The same for logs of earlier programs. A log defines one of the two.
  virtual void finished(const Request&, const Completion&) {}
};

/// What clients did besides sending each request once, counted from the start of the run.
struct ClientCounters {
  std::uint64_t retries{};
  std::uint64_t retries_refused{};  ///< retries that the retry budget did not allow
  std::uint64_t hedges{};
  std::uint64_t hedges_refused{};  ///< hedges that `at_most_extra` did not allow
  std::uint64_t hedges_won{};      ///< hedges that were answered before the first attempt
  std::uint64_t breaker_openings{};
  std::uint64_t called_off{};  ///< tied attempts that were cancelled before their work began
  ClientCounters since(const ClientCounters& before) const;
};

/// The clients: they send the requests of a workload, wait for answers, and retry with backoff
/// after a failure or a time-out.
///
/// In an open loop, requests start at their intended times, however many are in flight. Latency
/// counts from there, so it includes all waiting. In a closed loop, each client waits for its
/// answer, thinks, and sends its next request. The clients of a zone share what they know of the
/// nodes, and their budgets, as the threads of one process do.
class Clients {
 public:
  /// `ties` is null where hedged requests are not tied.
  Clients(Simulation& simulation, System& system, Workload& workload, const ClientConfig& config,
          std::uint64_t seed, RequestLog& log, Ties* ties = nullptr);
  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;

  Simulation& simulation() { return simulation_; }
  /// Starts the clients; they send no new request at or after `end`.
  void start(Time end);
  ClientCounters counters() const;
  LoadCounters load_counters() { return counters_in(counters_); }
  /// From now on, marks the attempts of the requests that `spans` traces, and reports their
  /// retries.
  void trace(SpanLog& spans) { spans_ = &spans; }

 private:
  /// What clients remember of nodes and attempts; kept only where a setting needs it.
  struct Tracking {
    NodeViews views{};
    std::optional<CircuitBreakers> breakers{};
    std::vector<AttemptBudget> budgets{};  ///< indexed by client zone
    std::optional<Hedges> hedges{};
  };
  /// The first good answer to two attempts that race.
  struct RaceWinner {
    Reply reply{};
    Time sent{};
    bool hedge{};
  };

  Process open_loop(Time end);
  bool draw_ahead(Request& request);
  Process closed_loop(std::uint32_t client, Time end);
  void begin(const Request& request, Join<char>::Branch finished);
  /// The whole life of a request at its client, with all attempts; send_hedged() also sends hedges.
  Process send(Attempt attempt, Join<char>::Branch finished);
  /// Ends an attempt with its answer, or without one. Returns true if the client sends no further
  /// attempt.
  bool finish_attempt(const Attempt& attempt, NodeId node, bool is_probe,
                      std::span<const Reply> answers);
  Process send_hedged(Attempt attempt, Join<char>::Branch finished);
  /// Sends one of the two attempts of a race and waits for its answer.
  Process run_race_attempt(Attempt attempt, Hedges::Race race, Join<RaceWinner>::Branch first);
  void run_hedge(Attempt attempt, Hedges::Race race, Join<RaceWinner>::Branch first);
  void close(const Attempt& attempt, Hedges::Race race);

  void stamp_attempt(Attempt& attempt) const;
  bool on_attempt_sent(const Attempt& attempt, NodeId node);
  void on_attempt_ended(const Attempt& attempt, NodeId node, bool is_probe, const Reply& reply);
  void on_attempt_abandoned(const Attempt& attempt, NodeId node, bool is_probe);
  bool may_retry(const Attempt& failed, Failure why);
  Duration backoff(const Request& request, std::uint16_t retry) const;

  Simulation& simulation_;
  System& system_;
  Workload& workload_;
  ClientConfig config_;
  RandomStream backoff_random_;
  TimeoutList& timeouts_;
  RequestLog& log_;
  Ties* ties_;
  SpanLog* spans_{};
  std::unique_ptr<Tracking> tracking_;
  ClientCounters counters_{};
};

}  // namespace shardsim
