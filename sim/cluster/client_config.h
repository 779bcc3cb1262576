#pragma once

#include <cstdint>
#include <optional>

#include "sim/config/fields.h"

namespace shardsim {

/// How random the wait before a retry is: clients that failed at the same time should not all come
/// back at the same time (Brooker, Exponential backoff and jitter, 2015).
enum class Jitter : std::uint8_t { equal, full, none, decorrelated };

/// Limits retries, as a share of the requests of a zone's clients; see AttemptBudget.
struct BudgetConfig {
  bool on{};
  double share{0.1};  ///< how many retries each request allows
  Rate minimum{10};   ///< how many retries a second are allowed in any case
  Duration window{10'000'000'000};
  void describe(Fields& f);
};

/// Settings of circuit breakers (Nygard, Release It!, 2007): after many failures clients send
/// nothing for a while, then a single attempt as a probe.
enum class BreakerScope : std::uint8_t { node, zone };
struct BreakerConfig {
  bool on{};
  BreakerScope scope{BreakerScope::node};
  double failures{0.5};        ///< which share of a window's attempts must fail to open the breaker
  std::uint32_t attempts{20};  ///< a window with fewer attempts never opens the breaker
  Duration window{10'000'000'000};
  Duration cool_down{5'000'000'000};
  void describe(Fields& f);
};

/// Settings of hedged requests (Dean and Barroso, The Tail at Scale, CACM 2013): a client sends a
/// second attempt to another node while it waits for the first, and takes the first answer.
struct HedgeConfig {
  bool on{};
  std::optional<Duration>
      after{};  ///< when to send the second attempt; empty: after the quantile of recent latencies
  double quantile{0.95};
  double at_most_extra{0.05};  ///< how many hedges each request allows
  bool cancel{true};  ///< whether the node that starts first cancels the other attempt; see Ties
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
  void describe(Fields& f);

  // Compatibility aliases.
  static constexpr std::uint32_t kMostRetries = kMaxRetries;
};

}  // namespace shardsim
