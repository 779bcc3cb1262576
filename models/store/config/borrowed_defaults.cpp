#include "models/store/config/borrowed_defaults.h"

#include <fmt/format.h>

#include <string>

#include "sim/config/quantities.h"
#include "sim/products/products.h"

namespace shardsim {

std::vector<Problem> borrowed_default_warnings(const Database& database, const StoreConfig& store,
                                               bool run_migrates_data) {
  const DatabaseProduct* product = product_of_database(database.name);
  const std::string name_product =
      product == nullptr ? "" : fmt::format(R"(set "product": "{}", or )", product->name);
  std::vector<Problem> warnings;
  const ReplicationConfig& replication = store.replication;
  if (database.behavior.has_leaders && replication.is_leaderless() && replication.replicas > 1 &&
      !replication.has_own_scheme) {
    warnings.push_back({Problem::Kind::warning, "/store/replication/scheme",
                        fmt::format("the quorum settings select leaderless replication, but {} "
                                    "sends each write to one primary",
                                    database.name),
                        name_product + "choose the scheme"});
  }
  if (run_migrates_data && !store.rebalance.has_own_throttle && !store.rebalance.instant &&
      !database.streams_at_default_throttle) {
    warnings.push_back(
        {Problem::Kind::warning, "/store/rebalance/throttle",
         fmt::format("the duration of rebalancing follows from Cassandra's streaming "
                     "rate of {}/s per node, not from how {} moves data",
                     text_of(store.rebalance.throttle), database.name),
         name_product + "give the rate"});
  }
  return warnings;
}

}  // namespace shardsim
