#include "sim/tools/ranking/broken_limits.h"

#include <fmt/format.h>

#include <cmath>
#include <cstddef>

#include "sim/cluster/limits.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/tools/output/metric_text.h"

namespace shardsim {

namespace {

constexpr const char* kRefusedCalls = "/metrics/table/calls/refused_fraction";

std::string limit_metric_path(const LimitKind& kind, std::string_view member) {
  return fmt::format("/metrics/limits/{}/{}", kind.name, member);
}

/// A size in the unit that documentation and configs give it: "100 MB", not "95.4 MiB".
std::string size_limit_text(double bytes) {
  std::string text = text_of_byte_count(std::round(bytes));
  return text.insert(text.find_first_of("BKMGT"), " ");
}

std::string broken_limit_text(const LimitUse& use) {
  const LimitKind& kind = use.kind();
  return fmt::format(
      "{} {} > {} {}", kind.subject,
      kind.is_rate ? format_rate(use.value) : readable_bytes(use.value),
      kind.is_guideline ? fmt::format("{:g}x the recommended", kind.tolerance()) : "the limit of",
      kind.is_rate ? format_rate(use.limit) : size_limit_text(use.limit));
}

std::vector<LimitUse> broken_limits_of(const PointRuns& point) {
  std::vector<LimitUse> broken;
  for (std::size_t i = 0; i < kLimitKinds.size(); ++i) {
    const LimitUse use{.which = static_cast<Limit>(i),
                       .value = point.mean(limit_metric_path(kLimitKinds[i], "value")),
                       .limit = point.mean(limit_metric_path(kLimitKinds[i], "limit"))};
    if (use.disqualifies()) broken.push_back(use);
  }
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
  for (const LimitUse& use : broken_limits_of(point))
    worst = std::fmax(worst, use.value / (use.limit * use.kind().tolerance()));
  return worst;
}

}  // namespace shardsim
