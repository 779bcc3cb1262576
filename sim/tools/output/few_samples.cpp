#include "sim/tools/output/few_samples.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <vector>

namespace shardsim {

namespace {

constexpr std::string_view kPercentileInfix = "/latency_us/p";

}  // namespace

std::string request_count_metric(const std::string& percentile) {
  const std::size_t at = percentile.rfind(kPercentileInfix);
  const bool is_percentile =
      at != std::string::npos && percentile.starts_with('/') &&
      percentile.find_first_not_of("0123456789", at + kPercentileInfix.size()) == std::string::npos;
  return is_percentile ? percentile.substr(0, at) + "/offered" : "";
}

bool has_few_samples(const std::string& metric, double requests) {
  constexpr double kMinRequestsAbove = 10;
  if (request_count_metric(metric).empty()) return false;
  // "p999" has 999 of 1,000 requests below it.
  double below = 0;
  double all = 1;
  for (const char digit : metric.substr(metric.rfind('p') + 1)) {
    below = 10 * below + (digit - '0');
    all *= 10;
  }
  return requests * (all - below) < kMinRequestsAbove * all;
}

std::string few_samples_legend(const DataTable& table) {
  const auto is_marked = [](const TableCell& cell) {
    return (" " + cell_text(cell, false)).contains(" ~");
  };
  for (const std::vector<TableCell>& row : table.rows) {
    if (std::ranges::any_of(row, is_marked))
      return "~ marks a percentile with fewer than 10 requests above it";
  }
  return {};
}

}  // namespace shardsim
