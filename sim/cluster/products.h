#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "sim/config/fields.h"

namespace shardsim {

/// The configs to which a ProductFact applies.
enum class FactScope : std::uint8_t {
  always,
  with_sort_key,     ///< a table whose partition keys the product can split by sort key
  without_sort_key,  ///< every other config
  with_local_index,  ///< a table with a local index
};

/// The default that a product gives to one setting.
struct ProductFact {
  // Values that depend on the cluster.
  static constexpr std::string_view kMajority = "a majority of the replicas";
  static constexpr std::string_view kFourShards = "4 shards";
  static constexpr std::string_view kTenReplicasPerCore =
      "the power of two with at least 10 replicas per core";

  std::string_view setting;  ///< JSON pointer
  std::string_view value;    ///< JSON text, or one of the constants above
  std::string_view source;   ///< where the product documents it, or why it is assumed
  FactScope scope{FactScope::always};
};

/// The shard keys that a product can express. A reason is empty if the product has no such rule.
struct KeyRules {
  std::string_view why_one_hashed_column{};     ///< why a hashed key can't have several columns
  std::string_view why_no_ordered_key{};        ///< why `shard_key` can't be range-partitioned
  std::string_view why_no_split_by_sort_key{};  ///< why `sort_key` can't have range placement
  std::string_view why_no_lookup_index{};       ///< why the plan search proposes none

  bool can_hash(std::size_t columns) const { return columns == 1 || why_one_hashed_column.empty(); }
};

/// A distributed database that the setting `product` names. Its facts are defaults for other
/// settings; see with_product_defaults().
struct DatabaseProduct {
  std::string_view name;
  std::string_view summary;
  std::span<const ProductFact> facts{};
  KeyRules keys{};
  /// The database preset whose service times were measured or published for this product, or its
  /// storage engine; empty if `facts` borrow another one.
  std::string_view own_database{};
  /// The built-in systems that the product can't run, separated by spaces, and why.
  std::string_view refused_systems{};
  std::string_view why_refused{};

  bool is_generic() const { return facts.empty(); }
};

/// All products. The first is the default, a generic store without facts.
std::span<const DatabaseProduct> database_products();
std::span<const Option> product_options();
/// The product with this name; null if there is none.
const DatabaseProduct* find_product(std::string_view name);
/// The product that consists of this database preset's servers; null if there is none.
const DatabaseProduct* product_of_database(std::string_view database);

}  // namespace shardsim
