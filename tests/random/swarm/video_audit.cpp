#include "tests/random/swarm/video_audit.h"

#include <fmt/format.h>

#include "models/systems.h"

namespace shardsim::swarm {

void VideoAudit::finished(const Attempt& last, const Reply& reply) {
  if (video_store.operations[last.request.operation.index()].name != "view") return;
  sent_ += last.attempts;
  acknowledged_ += reply.is_success() ? 1 : 0;
}

std::string VideoAudit::check_converged(const Numbers& metrics, bool crashed) const {
  for (const char* name : {"index_backlog", "without_entry", "left_over_entries"}) {
    const double left = metrics.at(fmt::format("/metrics/{}", name));
    if (left != 0) return fmt::format("long after the last request {} is {}", name, left);
  }
  const double counted = metrics.at("/metrics/views_counted");
  const double lost = metrics.at("/metrics/views_lost");
  if (lost > 0 && !crashed) return fmt::format("{} views are lost, and no node crashed", lost);
  if (counted + lost >= static_cast<double>(acknowledged_) &&
      counted + lost <= static_cast<double>(sent_)) {
    return {};
  }
  return fmt::format(
      "{} views are counted and {} lost; clients sent {}, of which {} were acknowledged", counted,
      lost, sent_, acknowledged_);
}

}  // namespace shardsim::swarm
