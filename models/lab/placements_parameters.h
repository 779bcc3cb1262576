#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/placement.h"
#include "sim/config/fields.h"

namespace shardsim::study {

struct WeightGroup {
  std::uint32_t count{1};
  double weight{1};
  void describe(Fields& settings);
};

/// The weight that a node gets when weights change.
struct NewWeight {
  std::uint32_t node{};
  double weight{1};
  void describe(Fields& settings);
};

enum class RemoveOrder : std::uint8_t { last, first, random };

/// The settings of the lab experiment `placements`, except for the strategies.
struct PlacementsParameters {
  std::uint64_t keys{1'000'000};
  std::string key_file{};
  std::string key_column{};     ///< column of `key_file`; if empty, detected from the header
  std::string weight_column{};  ///< like `key_column`
  double zipf{0.99};
  std::uint32_t nodes{10};
  std::vector<WeightGroup> weights{};
  std::uint32_t replicas{1};
  Spread spread{Spread::node};
  std::uint32_t zones{3};
  std::uint32_t racks{4};  ///< racks in each zone
  std::uint32_t add{1};
  std::uint32_t remove{1};
  RemoveOrder remove_order{RemoveOrder::last};
  std::vector<std::uint32_t> remove_nodes{};
  std::vector<NewWeight> reweight{};
  std::uint32_t salt{1};
  std::optional<std::uint32_t> salted_keys{};
  std::uint64_t exact_keys{20'000'000};
  /// The largest keys and their total share of the load, in place of `zipf`.
  struct Largest {
    bool on{};
    std::uint64_t count{1};
    double share{};
  } largest{};

  std::size_t leaving_node_count() const {
    return remove_nodes.empty() ? remove : remove_nodes.size();
  }
  void describe(Fields& settings);
};

Membership members_at_start(const PlacementsParameters& params);
/// The members after the nodes of `add` have joined. These have weight 1 and the next free IDs.
Membership members_after_join(const PlacementsParameters& params);
/// The members after nodes have left; `seed` decides which ones if the order is random.
Membership members_after_leave(const PlacementsParameters& params, std::uint64_t seed);
/// The members with the new weights of `reweight`.
Membership members_after_reweight(const PlacementsParameters& params);

}  // namespace shardsim::study
