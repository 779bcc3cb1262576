#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace shardsim {

/// How a backend walks the table's slots: offset, offset + skip, ... modulo the table's size.
struct MaglevBackend {
  std::uint32_t offset{};  ///< the slot where the walk begins; below the table's size
  std::uint32_t skip{};    ///< step size of the walk: 1 .. size - 1
  double weight{1};        ///< the backend's relative share of the table slots; above 0
};

/// Builds Maglev's table: the backend (by index) of each of `size` slots. `size` must be a prime,
/// so that every walk reaches every slot. It must not be below the number of backends, so that each
/// backend gets a slot.
///
/// Backends take turns. At its turn, a backend walks on to its next free slot and takes it. With
/// weights, the heaviest backend takes a turn in every round. The others skip rounds in proportion
/// to their weight, from the first round on, as in Envoy. Takes O(size * ln(size)) for random walks
/// of equal weights. With different weights, each round also checks the backends that skip it.
/// Source: Eisenbud et al. (Maglev), NSDI 2016, section 3.4, pseudocode 1; weights: Envoy,
/// maglev_lb.cc.
std::vector<std::uint32_t> maglev_table(std::uint32_t size,
                                        std::span<const MaglevBackend> backends);

bool is_prime(std::uint32_t number);

}  // namespace shardsim
