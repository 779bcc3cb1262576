#include "sim/tools/results/broken_limits.h"

#include <cmath>

#include "sim/metrics/limit_usage.h"

namespace shardsim {

namespace {

std::vector<LimitUse> broken_limits_of(const PointRuns& point) {
  std::vector<LimitUse> broken =
      measured_limit_usage([&](const std::string& metric) { return point.mean(metric); });
  std::erase_if(broken, [](const LimitUse& use) { return !use.disqualifies(); });
  return broken;
}

}  // namespace

std::vector<std::string> limit_metrics() {
  std::vector<std::string> paths;
  for (const LimitKind& kind : kLimitKinds) {
    paths.push_back(limit_metric_path(kind, "value"));
    paths.push_back(limit_metric_path(kind, "limit"));
  }
  paths.emplace_back(kRefusedCalls);
  return paths;
}

double refused_share(const PointRuns& point) { return std::fmax(point.mean(kRefusedCalls), 0); }

std::vector<std::string> describe_broken_limits(const PointRuns& point) {
  std::vector<std::string> texts;
  for (const LimitUse& use : broken_limits_of(point)) texts.push_back(broken_limit_text(use));
  return texts;
}

double worst_limit_excess(const PointRuns& point) {
  double worst = 1;
  for (const LimitUse& use : broken_limits_of(point)) worst = std::fmax(worst, use.usage());
  return worst;
}

}  // namespace shardsim
