#include "sim/metrics/limit_usage.h"

#include <fmt/format.h>

#include <cmath>
#include <cstddef>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"

namespace shardsim {

namespace {

/// A size in the unit that documentation and configs give it: "100 MB", not "95.4 MiB".
std::string size_limit_text(double bytes) {
  std::string text = text_of_byte_count(std::round(bytes));
  return text.insert(text.find_first_of("BKMGT"), " ");
}

}  // namespace

std::string limit_metric_path(const LimitKind& kind, std::string_view member) {
  return fmt::format("/metrics/limits/{}/{}", kind.name, member);
}

std::vector<LimitUse> measured_limit_usage(
    const std::function<double(const std::string&)>& value_of) {
  std::vector<LimitUse> usage;
  for (std::size_t i = 0; i < kLimitKinds.size(); ++i) {
    const LimitUse use{.which = static_cast<Limit>(i),
                       .value = value_of(limit_metric_path(kLimitKinds[i], "value")),
                       .limit = value_of(limit_metric_path(kLimitKinds[i], "limit"))};
    if (use.limit > 0) usage.push_back(use);
  }
  return usage;
}

std::string broken_limit_text(const LimitUse& use) {
  const LimitKind& kind = use.kind();
  return fmt::format(
      "{} {} > {} {}", kind.subject,
      kind.is_rate ? readable_count(use.value) + " ops/s" : readable_bytes(use.value),
      kind.tolerance > 1  ? fmt::format("{:g}x the recommended", kind.tolerance)
      : kind.is_guideline ? "the recommended"
                          : "the limit of",
      kind.is_rate ? readable_count(use.limit) + " ops/s" : size_limit_text(use.limit));
}

double key_quota_utilization(const std::vector<LimitUse>& limits) {
  double utilization = NAN;
  for (const LimitUse& use : limits) {
    if (use.kind().is_rate) utilization = std::fmax(utilization, use.value / use.limit);
  }
  return utilization;
}

}  // namespace shardsim
