#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "sim/config/fields.h"
#include "sim/engine/units.h"
#include "sim/products/product_omissions.h"

namespace shardsim {

/// What a config says about its keys and faults, for a FactCondition.
struct KeyTraits {
  bool has_sort_key{};
  bool has_local_index{};
  bool has_incidents{};         ///< events or random faults
  bool has_event_budget{};      ///< whether /detail is a count
  bool has_consistent_reads{};  ///< whether the config asks for strongly consistent reads
  bool has_capacity{};          ///< whether it has /store/capacity
  bool is_table{};              ///< whether its system is `table`
};

/// The configs to which a ProductFact applies; by default all.
struct FactCondition {
  std::string_view text{};  ///< for `explain`: "with a sort key"
  bool (*holds)(const KeyTraits&){};
  /// The JSON pointer of an alternative setting. A config that sets it does not get the fact.
  std::string_view unless_set{};
  /// Whether a config that would be refused with the fact runs without it. An omission must say so.
  bool is_optional{};
};

/// The sizes of a config, for a FactFormula.
struct ClusterSizes {
  std::uint64_t nodes{};
  std::uint64_t cores_per_node{};
  std::uint64_t replicas{};
};

/// A count that depends on the size of the cluster.
struct FactFormula {
  std::string_view text{};  ///< for `explain`: "a majority of the replicas"
  std::uint64_t (*compute)(const ClusterSizes&){};
};

/// The default that a product gives to one setting.
struct ProductFact {
  std::string_view setting;  ///< JSON pointer; "*" stands for each existing element or member
  std::string_view value;    ///< JSON text, or the text of `formula`
  std::string_view source;   ///< where the product documents it, or why it is assumed
  FactCondition condition{};
  FactFormula formula{};  ///< computes the value, if it is no constant
};

/// The shard keys that a product can express. A reason is empty if the product has no such rule.
struct KeyRules {
  std::string_view why_one_hashed_column{};     ///< why a hashed key can't have several columns
  std::string_view why_no_ordered_key{};        ///< why `shard_key` can't be range-partitioned
  std::string_view why_no_split_by_sort_key{};  ///< why `sort_key` can't have range placement
  std::string_view why_no_lookup_index{};       ///< why the plan search proposes none

  bool can_hash(std::size_t columns) const { return columns == 1 || why_one_hashed_column.empty(); }
};

/// How a product can find records. Each member is the source for what it lacks, or empty if it has
/// that.
struct DataModel {
  std::string_view no_local_index{};        ///< that is searched without the partition key
  std::string_view no_key_order{};          ///< across partition keys
  std::string_view no_synchronous_index{};  ///< its own global indexes lag
};

struct ProductRules;
struct SqlOverheads;
/// The rules of a product that refuses no statement and has no global index.
extern const ProductRules kGenericRules;

/// What `run --format PRODUCT` prints for a sharding plan.
enum class PlanFormat : std::uint8_t { none, ddl, vschema };

/// A distributed database that the setting `product` names. Its facts are defaults for other
/// settings; see with_product_defaults(). Code outside this folder tests its members, never its
/// name.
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
  std::span<const ProductOmission> omissions{};
  const ProductRules* rules{&kGenericRules};  ///< never null
  const SqlOverheads* sql_overheads{};        ///< null if they were never measured
  PlanFormat plan_format{PlanFormat::none};
  bool is_unsharded{};  ///< whether one primary has all data
  /// Whether the router is a database server: it stores the undistributed tables and decides
  /// commits, and any shard can do its work.
  bool router_is_server{};
  std::string_view version{};  ///< the release that the facts and rules describe
  /// The placement strategies that it offers besides its default, separated by spaces.
  std::string_view other_placements{};
  DataModel data_model{};
  Bytes max_record_size{};  ///< 0 if no workload comes near a limit

  bool is_generic() const { return facts.empty(); }
};

/// All products. The first is the default, a generic store without facts.
std::span<const DatabaseProduct> database_products();
std::span<const Option> product_options();
/// The product with this name; null if there is none.
const DatabaseProduct* find_product(std::string_view name);
/// The product that consists of this database preset's servers; null if there is none.
const DatabaseProduct* product_of_database(std::string_view database);
/// The server with which sharded designs are compared.
const DatabaseProduct& unsharded_product();
/// The plan format of the product with this name; `none` for any other word.
PlanFormat plan_format_named(std::string_view name);

}  // namespace shardsim
