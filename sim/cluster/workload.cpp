#include "sim/cluster/workload.h"

#include <fmt/format.h>

#include <algorithm>

namespace shardsim {

double Popularity::request_share_of_top_keys(double top_key_count) const {
  double share = 0;
  for (const PopularityGroup& g : groups) {
    if (top_key_count <= 0) break;
    share += g.share_each * std::min(top_key_count, g.keys);
    top_key_count -= g.keys;
  }
  return std::min(share, 1.0);
}

std::string DerivedWorkload::name_of(const Key& key) const {
  constexpr std::string_view kKey = "key ";
  const std::string name = base_->name_of(key);
  return name.starts_with(kKey) ? fmt::format("{} {}", entity_, name.substr(kKey.size())) : name;
}

double DerivedWorkload::mean_rows() const {
  const std::vector<double> shares = operation_shares();
  double scans = 0;
  double rows = 0;
  for (std::size_t i = 0; i < operations_.size(); ++i) {
    if (operations_[i].access != Access::scan) continue;
    scans += shares[i];
    rows += shares[i] * mean_rows_of(OperationId{static_cast<std::uint8_t>(i)});
  }
  return scans > 0 ? rows / scans : 1;
}

WorkloadHistory Workload::history() const {
  WorkloadHistory history{.per_s = operation_shares()};
  for (double& per_s : history.per_s)
    per_s *= closed_loop_clients() > 0 ? 0 : mean_rate().per_second;
  return history;
}

}  // namespace shardsim
