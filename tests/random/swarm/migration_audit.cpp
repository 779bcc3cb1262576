#include "tests/random/swarm/migration_audit.h"

#include <fmt/format.h>

#include <algorithm>

namespace shardsim::swarm {

std::string find_wrong_operation_count(const SystemReport& report, const Guarantees& guarantees) {
  const auto changes = static_cast<std::size_t>(
      std::ranges::count_if(report.rebalances, [&](const RebalanceOperation& o) {
        const bool is_round = guarantees.plans_periodically && !o.cause.contains("node");
        return !is_round && !o.cause.contains("rebuilt");
      }));
  if (guarantees.replaces ? changes >= guarantees.changes : changes == guarantees.changes)
    return {};
  return fmt::format("{} membership changes were configured, {} are reported", guarantees.changes,
                     changes);
}

std::string find_exceeded_throttle(const SystemReport& report, const Guarantees& guarantees) {
  Duration moving{};
  Time covered_until = kStart;
  for (const RebalanceOperation& o : report.rebalances) {  // ordered by their start
    if (!o.finished) return {};                            // another invariant
    moving += std::max(o.end, covered_until) - std::max(o.start, covered_until);
    covered_until = std::max(o.end, covered_until);
  }
  // A chunk is sent at the start of its interval, so an operation's last one may be extra.
  const auto limit = [&](Bytes throttle) {
    return static_cast<double>(throttle.count) * seconds(moving) +
           static_cast<double>(guarantees.chunk.count * std::ssize(report.rebalances));
  };
  for (std::size_t node = 0; node < report.streamed.size(); ++node) {
    const auto [sent, received] = report.streamed[node];
    if (static_cast<double>(sent.count) > limit(guarantees.throttle))
      return fmt::format("node {} sent {} bytes in {} s", node, sent.count, seconds(moving));
    if (guarantees.receive_throttle.count > 0 &&
        static_cast<double>(received.count) > limit(guarantees.receive_throttle))
      return fmt::format("node {} received {} bytes in {} s", node, received.count,
                         seconds(moving));
  }
  return {};
}

std::string find_unrestored_write(std::uint64_t version, std::span<const HeldCopy> copies,
                                  const Guarantees& guarantees) {
  const auto holding = static_cast<std::size_t>(
      std::ranges::count_if(copies, [&](const HeldCopy& c) { return c.version >= version; }));
  const std::size_t need = std::min<std::size_t>(guarantees.write_quorum, copies.size());
  if (holding >= need) return {};
  return fmt::format("after the rebuild, {} nodes have version {} or a newer one, {} should",
                     holding, version, need);
}

}  // namespace shardsim::swarm
