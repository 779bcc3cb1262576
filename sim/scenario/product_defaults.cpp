#include "sim/scenario/product_defaults.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/config/quantities.h"
#include "sim/products/products.h"

namespace shardsim {

namespace {

constexpr std::string_view kProductOriginPrefix = "product ";
constexpr std::string_view kPlacementSection = "/store/placement";
constexpr std::string_view kStrategyPointer = "/store/placement/strategy";
constexpr std::string_view kSlotsPointer = "/store/placement/slots";
constexpr std::string_view kReplicasPointer = "/store/replication/replicas";
constexpr std::string_view kReplicaSetsPointer = "/store/replication/replica_sets";
constexpr std::string_view kNodesPointer = "/cluster/nodes";
constexpr std::string_view kDatabasePointer = "/cluster/node/database";
constexpr std::string_view kLimitsSection = "/store/limits";

std::string_view text_at(const JsonValue& config, std::string_view pointer) {
  const JsonValue* value = value_at(config, pointer);
  return value == nullptr ? std::string_view{} : value->text;
}

/// Sets a value unless the config has one, or has something other than an object above it.
void set_default_value(JsonValue& config, std::string_view pointer, JsonValue value,
                       std::string_view product) {
  std::string_view existing = pointer;
  while (value_at(config, existing) == nullptr) existing = existing.substr(0, existing.rfind('/'));
  if (existing == pointer || !value_at(config, existing)->is_object()) return;
  value.origin = std::string{kProductOriginPrefix}.append(product);
  set_value(config, pointer, std::move(value));
}

/// The pointers that `pattern` names, where "*" stands for each existing element or member.
std::vector<std::string> expand_wildcards(const JsonValue& config, const std::string& pattern) {
  const std::size_t star = pattern.find("/*/");
  if (star == std::string::npos) return {pattern};
  const JsonValue* parent = value_at(config, pattern.substr(0, star));
  if (parent == nullptr) return {};
  std::vector<std::string> children;
  for (std::size_t i = 0; i < parent->elements.size(); ++i) children.push_back(std::to_string(i));
  for (const auto& [name, value] : parent->members) {
    // Such a name can't be a step of a pattern.
    if (name.find_first_of("*/~") == std::string::npos) children.push_back(name);
  }
  std::vector<std::string> all;
  for (const std::string& child : children) {
    std::ranges::move(expand_wildcards(config, std::string{pattern}.replace(star + 1, 1, child)),
                      std::back_inserter(all));
  }
  return all;
}

class ProductDefaults {
 public:
  ProductDefaults(JsonValue& config, const DatabaseProduct& product,
                  bool with_optional_facts = true)
      : config_(config), product_(product), with_optional_facts_(with_optional_facts) {}

  void apply_all() {
    expand_short_placement();
    // An unsharded server has one node per replica, also in a sweep with sharded products.
    if (JsonValue* cluster = config_.find("cluster"); cluster != nullptr && product_.is_unsharded)
      std::erase_if(cluster->members, [](const auto& member) { return member.first == "nodes"; });
    // The strategy decides which placement settings apply, and other values depend on the sizes.
    for (const std::string_view first :
         {kStrategyPointer, kReplicasPointer, kReplicaSetsPointer, kNodesPointer}) {
      apply_within(first);
    }
    apply_within("");
  }

  void apply_within(std::string_view section) {
    for (const ProductFact& fact : product_.facts) {
      if (!is_within(fact.setting, section) || !applies(fact)) continue;
      for (const std::string& pointer : expand_wildcards(config_, std::string{fact.setting}))
        set_default_value(config_, pointer, value_of(fact), product_.name);
    }
  }

 private:
  /// Turns "placement": "slots" into an object, which can take the product's number of slots.
  void expand_short_placement() {
    const JsonValue* placement = value_at(config_, kPlacementSection);
    if (placement == nullptr || !placement->is_string()) return;
    JsonValue object = JsonValue::of_object_at(*placement);
    object.members.emplace_back("strategy", *placement);
    set_value(config_, kPlacementSection, std::move(object));
  }

  /// Whether this list of the single table, or of a table in a schema's plan, has such an element.
  template <class Test>
  bool some_table_lists(std::string_view list, const Test& test) const {
    const auto lists = [&](const JsonValue& table) {
      const JsonValue* found = value_at(table, list);
      return found != nullptr && std::ranges::any_of(found->elements, test);
    };
    const JsonValue* single = value_at(config_, "/table");
    const JsonValue* plan = value_at(config_, "/table/plan");
    return (single != nullptr && lists(*single)) ||
           (plan != nullptr && std::ranges::any_of(plan->members, [&](const auto& table) {
              return lists(table.second);
            }));
  }

  KeyTraits key_traits() const {
    const auto is_local = [](const JsonValue& index) { return text_at(index, "/kind") == "local"; };
    const auto has_entries = [&](std::string_view list) {
      const JsonValue* found = config_.find(list);
      return found != nullptr && !(found->elements.empty() && found->members.empty());
    };
    const JsonValue* detail = value_at(config_, "/detail");
    const std::string_view reads = text_at(config_, "/store/replication/reads");
    const JsonValue* consistent = value_at(config_, "/store/capacity/consistent_reads");
    return {.has_sort_key = some_table_lists("/sort_key", [](const JsonValue&) { return true; }),
            .has_local_index = some_table_lists("/indexes", is_local),
            .has_incidents = has_entries("events") || has_entries("faults"),
            .has_event_budget = detail != nullptr && parse_count(*detail).value.has_value(),
            .has_consistent_reads = (!reads.empty() && reads != "follower") ||
                                    (consistent != nullptr && consistent->boolean),
            .has_capacity = value_at(config_, "/store/capacity") != nullptr,
            .is_table = text_at(config_, "/system") == "table"};
  }

  bool applies(const ProductFact& fact) const {
    const FactCondition& condition = fact.condition;
    if (condition.is_optional && !with_optional_facts_) return false;
    if (condition.holds != nullptr && !condition.holds(key_traits())) return false;
    if (!condition.unless_set.empty() && value_at(config_, condition.unless_set) != nullptr)
      return false;
    // A shard list gives the nodes, the placement and the replicas, and with them the quorums.
    const bool is_layout = is_within(fact.setting, kPlacementSection) ||
                           fact.setting == kNodesPointer || fact.setting == kReplicasPointer ||
                           fact.setting == kReplicaSetsPointer || fact.setting.ends_with("_quorum");
    return !is_layout || value_at(config_, "/store/shards") == nullptr;
  }

  /// A count of the config. An invalid one yields a value that is safe to compute with.
  std::uint64_t count_at(std::string_view pointer, std::uint64_t otherwise) const {
    const JsonValue* value = value_at(config_, pointer);
    if (value == nullptr) return otherwise;
    return std::clamp<std::uint64_t>(parse_count(*value).value.value_or(otherwise), 1, 1'000'000);
  }

  JsonValue value_of(const ProductFact& fact) const {
    const ClusterConfig usual;
    const std::uint64_t replicas = count_at(kReplicasPointer, 1);
    const std::uint64_t nodes = count_at(kNodesPointer, usual.nodes);
    const auto number = [](std::uint64_t n) { return JsonValue::of_number(std::to_string(n)); };
    if (fact.formula.compute != nullptr) {
      const std::uint64_t cores = count_at("/cluster/node/servers", usual.node.servers);
      return number(
          fact.formula.compute({.nodes = nodes, .cores_per_node = cores, .replicas = replicas}));
    }
    JsonValue value = parse_json(fact.value, std::string{product_.name});
    if (fact.setting != kSlotsPointer) return value;
    // Every shard needs a slot. Those that join get none, since the table exists by then.
    const std::uint64_t per_shard =
        text_at(config_, kReplicaSetsPointer) == "dedicated" ? replicas : 1;
    return number(std::max(parse_count(value).value.value_or(1), nodes / per_shard));
  }

  JsonValue& config_;
  const DatabaseProduct& product_;
  bool with_optional_facts_;
};

/// The settings that the chosen facts gave to this result of with_product_defaults().
std::vector<std::string_view> applied_defaults(const JsonValue& config,
                                               bool (*is_chosen)(const ProductFact&)) {
  std::vector<std::string_view> settings;
  const DatabaseProduct* product = find_product(text_at(config, "/product"));
  if (product == nullptr) return settings;
  for (const ProductFact& fact : product->facts) {
    const JsonValue* value = is_chosen(fact) ? value_at(config, fact.setting) : nullptr;
    if (value != nullptr && is_product_origin(value->origin)) settings.push_back(fact.setting);
  }
  return settings;
}

}  // namespace

bool is_product_origin(std::string_view origin) {
  return origin.starts_with(kProductOriginPrefix) &&
         find_product(origin.substr(kProductOriginPrefix.size())) != nullptr;
}

JsonValue with_product_defaults(JsonValue config, bool with_optional_facts) {
  const DatabaseProduct* product = find_product(text_at(config, "/product"));
  if (product != nullptr && !product->is_generic()) {
    ProductDefaults{config, *product, with_optional_facts}.apply_all();
    return config;
  }
  product = product_of_database(text_at(config, kDatabasePointer));
  if (product == nullptr || value_at(config, kLimitsSection) != nullptr) return config;
  ProductDefaults{config, *product}.apply_within(kLimitsSection);
  return config;
}

std::vector<std::string_view> optional_product_defaults(const JsonValue& config) {
  return applied_defaults(config,
                          [](const ProductFact& fact) { return fact.condition.is_optional; });
}

std::vector<std::string_view> size_dependent_product_defaults(const JsonValue& config) {
  return applied_defaults(config, [](const ProductFact& fact) {
    return fact.condition.is_optional || fact.setting == kSlotsPointer;
  });
}

bool select_product_of_shard_list(JsonValue& config, std::string_view database) {
  const DatabaseProduct* product = product_of_database(database);
  const std::string_view setting = product != nullptr ? "/product" : kDatabasePointer;
  if (config.find("product") != nullptr || value_at(config, setting) != nullptr) return false;
  JsonValue name = JsonValue::of_string(std::string{product != nullptr ? product->name : database});
  name.origin = "shard list";
  set_value(config, setting, std::move(name));
  return true;
}

}  // namespace shardsim
