#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/cluster/client_config.h"
#include "sim/cluster/key_map.h"
#include "sim/cluster/types.h"
#include "sim/engine/random.h"
#include "sim/engine/units.h"

namespace shardsim {

/// Per-node load statistics for replica selection, which each observer gathers from its own
/// requests. An observer is a coordinator, a client, or all clients of a zone. Every call is O(1).
/// Memory grows with the requests in flight and, if latencies are kept, with the pairs of an
/// observer and a node that has answered it.
class NodeViews {
 public:
  struct View {
    double response_ns{};  ///< response time; this and the next two are moving averages
    double service_ns{};
    double queue{};               ///< queue length that the node reported in its replies
    std::uint32_t outstanding{};  ///< requests to the node that are not answered yet
  };

  /// The number of independent observers that an observer assumes; C3 multiplies its own
  /// outstanding requests by it, since the others make similar choices.
  std::uint32_t concurrency_weight{1};

  /// If false, the moving averages of every View stay 0.
  bool keeps_latencies{true};

  /// The mean peak memory for the latencies of one pair, which the hash table reaches as it grows.
  static constexpr double kBytesPerPair = 170;

  View node_stats_seen_by(std::size_t observer, NodeId node) const {
    const std::uint32_t outstanding = outstanding_requests(observer, node);
    const Latencies* seen =
        keeps_latencies ? latencies_.find(key_of_pair(observer, node)) : nullptr;
    if (seen == nullptr) return {.outstanding = outstanding};
    return {seen->response_ns, seen->service_ns, seen->queue, outstanding};
  }
  void record_request(std::size_t observer, NodeId node) {
    if (observer >= kObserversWithRows) {
      ++outstanding_.add(key_of_pair(observer, node));
      return;
    }
    std::vector<std::uint32_t>& row = outstanding_rows_[observer];
    // Grows by powers of two, so that a first request to a node late in a run rarely allocates.
    if (node.index() >= row.size()) [[unlikely]]
      row.resize(std::bit_ceil(std::max<std::size_t>(node.index() + 1, 64)));
    ++row[node.index()];
  }
  /// Records that the observer no longer waits for the answer to a recorded request.
  void record_abandoned_request(std::size_t observer, NodeId node) {
    if (observer < kObserversWithRows) {
      --outstanding_rows_[observer][node.index()];
    } else if (const Key pair = key_of_pair(observer, node); --outstanding_.add(pair) == 0) {
      outstanding_.erase(pair);
    }
  }
  void record_reply(std::size_t observer, NodeId node, Duration response_time,
                    Duration service_time, std::uint32_t queue_length) {
    record_abandoned_request(observer, node);
    if (!keeps_latencies) return;
    Latencies& seen = latencies_.add(key_of_pair(observer, node));
    const bool first = seen.response_ns == 0;
    update_moving_average(seen.response_ns, static_cast<double>(response_time.count()), first);
    update_moving_average(seen.service_ns, static_cast<double>(service_time.count()), first);
    update_moving_average(seen.queue, queue_length, first);
  }

 private:
  // The weight of the newest value in a moving average, as in C3 (NSDI 2015).
  static constexpr double kNewest = 0.9;
  static void update_moving_average(double& mean, double value, bool is_first_value) {
    mean = is_first_value ? value : kNewest * value + (1 - kNewest) * mean;
  }
  static Key key_of_pair(std::size_t observer, NodeId node) {
    return {.hash = mix64((std::uint64_t{observer} << 32) | node.value, 0), .position = 0};
  }
  std::uint32_t outstanding_requests(std::size_t observer, NodeId node) const {
    if (observer < kObserversWithRows) {
      const std::vector<std::uint32_t>& row = outstanding_rows_[observer];
      return node.index() < row.size() ? row[node.index()] : 0;
    }
    const std::uint32_t* count = outstanding_.find(key_of_pair(observer, node));
    return count == nullptr ? 0 : *count;
  }

  struct Latencies {
    double response_ns{};
    double service_ns{};
    double queue{};
  };
  // A few observers, such as the client zones, have requests in flight at most nodes. For them, a
  // row of all nodes is smaller and faster than a hash table.
  static constexpr std::size_t kObserversWithRows = 32;
  static constexpr std::size_t kInitialPairs = 255;
  std::array<std::vector<std::uint32_t>, kObserversWithRows> outstanding_rows_{};
  KeyMap<std::uint32_t> outstanding_{kInitialPairs};  ///< of the other observers; never 0
  KeyMap<Latencies> latencies_{kInitialPairs};
};

/// The circuit breakers of each client zone: one per node, or one for all nodes. A closed breaker
/// counts attempts per window and opens when enough of them fail. An open breaker blocks attempts.
/// After the cool-down it admits one probe (half-open), whose result closes or reopens it.
class CircuitBreakers {
 public:
  explicit CircuitBreakers(const BreakerConfig& config) : config_(config) {}

  /// Whether the zone's circuit breaker lets an attempt through to `node`.
  bool allows_attempt(ZoneId zone, NodeId node, Time now) const {
    const std::size_t n = breaker_index(node);
    if (zone.index() >= rows_.size() || n >= rows_[zone.index()].size()) return true;
    const Breaker& b = rows_[zone.index()][n];
    return !b.open || (now >= b.until && !b.probing);
  }
  /// Records that an attempt is sent; true if it is the probe of an open breaker.
  bool record_attempt_sent(ZoneId zone, NodeId node) {
    Breaker& b = breaker_for(zone, node);
    if (b.open) b.probing = true;
    return b.open;
  }
  enum class Result : std::uint8_t { good, failed, unknown };
  /// Records how an attempt ended; `probing` is what record_attempt_sent() returned for it.
  void record_attempt_result(ZoneId zone, NodeId node, bool probing, Result result, Time now) {
    Breaker& b = breaker_for(zone, node);
    if (probing) {
      b.probing = false;
      if (result == Result::failed) open_breaker(b, now);
      if (result == Result::good) b = Breaker{.until = now + config_.window};
      return;
    }
    // The attempt was sent before the breaker opened, or its result is unknown.
    if (b.open || result == Result::unknown) return;
    if (now >= b.until) b = Breaker{.until = now + config_.window};
    ++b.attempts;
    if (result == Result::failed) ++b.failures;
    if (b.attempts >= config_.attempts && b.failures >= config_.failures * b.attempts)
      open_breaker(b, now);
  }
  std::uint64_t times_opened() const { return openings_; }

 private:
  struct Breaker {
    /// End of the counting window if closed, or of the cool-down if open.
    Time until{};
    std::uint32_t attempts{};
    std::uint32_t failures{};
    bool open{};
    bool probing{};
  };
  std::size_t breaker_index(NodeId node) const {
    return config_.scope == BreakerScope::node ? node.index() : 0;
  }
  Breaker& breaker_for(ZoneId zone, NodeId node) {
    if (zone.index() >= rows_.size()) [[unlikely]]
      rows_.resize(zone.index() + 1);
    std::vector<Breaker>& row = rows_[zone.index()];
    // Grows by powers of two, so that a first request to a node late in a run rarely allocates.
    if (breaker_index(node) >= row.size()) [[unlikely]]
      row.resize(std::bit_ceil(std::max<std::size_t>(breaker_index(node) + 1, 64)));
    return row[breaker_index(node)];
  }
  void open_breaker(Breaker& b, Time now) {
    b = Breaker{.until = now + config_.cool_down, .open = true};
    ++openings_;
  }
  BreakerConfig config_;
  std::vector<std::vector<Breaker>> rows_;
  std::uint64_t openings_{};
};

}  // namespace shardsim
