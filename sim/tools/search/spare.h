#pragma once

#include <cstdint>

namespace shardsim {

/// A permanent worst-case failure that the cluster must survive: some nodes, or its largest zone.
struct Spare {
  std::uint32_t nodes{};
  bool zone{};
  bool any() const { return nodes > 0 || zone; }
};

}  // namespace shardsim
