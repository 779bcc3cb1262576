#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace shardsim {

/// Each node's load after salting if all requests are reads, as a share of the load without salts.
/// `writes` are the nodes' shares of the salted writes, and `of_hot_keys` the parts of those that
/// go to salts. A salt gets 1/salts of its key's writes, but all of its reads.
inline std::vector<double> salted_read_shares(std::span<const double> writes,
                                              std::span<const double> of_hot_keys, double salts) {
  std::vector<double> reads(writes.size());
  for (std::size_t n = 0; n < reads.size(); ++n)
    reads[n] = writes[n] + (salts - 1) * of_hot_keys[n];
  return reads;
}

}  // namespace shardsim
