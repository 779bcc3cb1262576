#pragma once

#include <cstdint>
#include <optional>

#include "sim/config/fields.h"

namespace shardsim {

/// How retry backoff is randomized, so that clients that failed together do not retry together
/// (Brooker, Exponential backoff and jitter, 2015).
enum class Jitter : std::uint8_t { equal, full, none, decorrelated };

/// The retry budget: limits retries to a share of each client zone's requests; see AttemptBudget.
struct BudgetConfig {
  bool on{};
  double share{0.1};  ///< retries allowed per request
  Rate minimum{10};   ///< retries/s allowed regardless of the request rate
  Duration window{10'000'000'000};
  void describe(Fields& f);
};

/// Settings of circuit breakers (Nygard, Release It!, 2007): after many failures clients send
/// nothing for a while, then a single attempt as a probe.
enum class BreakerScope : std::uint8_t { node, zone };
struct BreakerConfig {
  bool on{};
  BreakerScope scope{BreakerScope::node};
  double failures{0.5};        ///< failure ratio in a window that opens the breaker
  std::uint32_t attempts{20};  ///< minimum attempts in a window for the breaker to open
  Duration window{10'000'000'000};
  Duration cool_down{5'000'000'000};
  void describe(Fields& f);
};

/// Settings of hedged requests (Dean and Barroso, The Tail at Scale, CACM 2013): a client sends a
/// second attempt to another node while it waits for the first, and takes the first answer.
struct HedgeConfig {
  bool on{};
  std::optional<Duration> after{};  ///< hedge delay; if empty, `quantile` of recent latencies
  double quantile{0.95};
  double at_most_extra{0.05};  ///< hedge budget: hedges allowed per request
  bool cancel{
      true};  ///< whether the node that starts first cancels the other attempt; see TiedRequests
  void describe(Fields& f);
};

/// The `clients` section of a config.
struct ClientConfig {
  static constexpr std::uint32_t kMaxRetries = 100;

  Duration timeout{1'000'000'000};
  std::uint32_t retries{2};
  Duration backoff{10'000'000};
  double backoff_factor{2};
  Jitter jitter{Jitter::equal};
  BudgetConfig retry_budget{};
  BreakerConfig circuit_breaker{};
  HedgeConfig hedge{};
  /// Independent clients, spread evenly over the zones; if empty, one per zone.
  std::optional<std::uint32_t> count{};
  std::uint32_t zones{1};  ///< the cluster's zone count; not a setting
  /// Replaces `timeout` for batch work, which is then neither retried after a timeout nor hedged.
  std::optional<Duration> batch_timeout{};
  void describe(Fields& f);
};

}  // namespace shardsim
