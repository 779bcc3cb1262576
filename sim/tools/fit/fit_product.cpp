#include "sim/tools/fit/fit_product.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

#include "sim/config/config_writer.h"
#include "sim/config/nearest.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

/// The JSON text of the product's default for a setting; empty if it has none.
std::string_view value_of_product_fact(const DatabaseProduct& product, std::string_view setting) {
  const auto fact = std::ranges::find(product.facts, setting, &ProductFact::setting);
  return fact == product.facts.end() ? std::string_view{} : fact->value;
}

}  // namespace

const DatabaseProduct* product_by_name(const std::string& name) {
  if (name.empty()) return nullptr;
  if (const DatabaseProduct* product = find_product(name)) return product;
  std::vector<std::string_view> names;
  for (const DatabaseProduct& product : database_products()) names.push_back(product.name);
  throw UsageError(fmt::format("--product: there is no \"{}\"; one of {}{}", name,
                               fmt::join(names, ", "), did_you_mean(name, names)));
}

const DatabaseProduct& fitted_product(const DatabaseProduct* chosen, const SystemKind& system) {
  if (chosen == nullptr) chosen = find_product(system.tables.product);
  if (chosen == nullptr) return database_products().front();
  if (!is_listed(system.name, chosen->refused_systems)) return *chosen;
  throw UsageError(
      fmt::format("--product: {} can't run the system {}: {}. Choose another --product or --system",
                  chosen->name, system.name, chosen->why_refused));
}

bool FittedCluster::has_replica_sets() const {
  return value_of_product_fact(*product_, "/store/replication/replica_sets") == "\"dedicated\"";
}

std::uint32_t FittedCluster::replicas() const {
  std::uint32_t count = 3;  // the setting's default
  const std::string_view text = value_of_product_fact(*product_, "/store/replication/replicas");
  std::from_chars(text.data(), text.data() + text.size(), count);
  return count;
}

FittedCluster FittedCluster::for_pilot_run() const {
  constexpr std::uint32_t kMaxShards = 1000;
  return {*product_, nodes_per_shard() > 1 ? std::min(size_, kMaxShards) : size_};
}

std::string FittedCluster::size_text() const { return format_counted_noun(size_, unit()); }

JsonValue FittedCluster::product_setting() const {
  return product_->is_generic() ? JsonValue{} : json_string(std::string{product_->name});
}

JsonValue FittedCluster::cluster_section() const {
  return json_object({{fmt::format("{}s", unit()), json_number(size_)}});
}

JsonValue FittedCluster::store_section() const {
  if (has_replica_sets() || size_ >= replicas()) return {};
  return json_object({{"replication", json_object({{"replicas", json_number(size_)}})}});
}

std::string FittedCluster::describe_omitted_keys(const FileProfile& facts) const {
  std::vector<std::string> omitted;
  for (const std::vector<std::string>& key : facts.shard_keys) {
    if (!product_->keys.can_hash(key.size()))
      omitted.push_back(fmt::format("{}", fmt::join(key, " + ")));
  }
  if (omitted.empty()) return "";
  return fmt::format("{}: {}", fmt::join(omitted, ", "), product_->keys.why_one_hashed_column);
}

}  // namespace shardsim
