#include "models/orders/orders_model.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "models/orders/orders_service.h"
#include "models/orders/orders_workload.h"
#include "models/store/config/store_guarantees.h"
#include "models/store/operation_rows.h"
#include "sim/cluster/access_paths.h"
#include "sim/cluster/read_guarantees.h"
#include "sim/cluster/setting_traits.h"
#include "sim/cluster/stated_assumptions.h"
#include "sim/engine/error.h"

namespace shardsim {

namespace {

class OrdersModel final : public ModelByRows<Orders, OrdersConfig>,
                          public ReadGuarantees,
                          public DeclaredAccessPaths,
                          public DeclaredSettingTraits,
                          public StatedAssumptions {
 public:
  using ModelByRows::ModelByRows;

  bool may_cache_reads() const override { return has_cache_tier(store_); }
  AccessPaths access_paths() const override {
    AccessPaths paths;
    const auto add = [&](OrdersBy by, std::string_view setting,
                         std::initializer_list<std::string_view> operations) {
      if (by == config_.partition_by) return;
      if (config_.index_kind(by) == OrderIndex::global)
        paths.synchronous_indexes.push_back(setting);
      if (config_.index_kind(by) == OrderIndex::local)
        paths.by_local_index.insert(paths.by_local_index.end(), operations);
    };
    add(OrdersBy::customer, "/orders/by_customer", {"list"});
    add(OrdersBy::time, "/orders/by_time", {"range", "batch"});
    const bool id_tells_partition =
        config_.order_ids == OrderIds::with_shard ||
        (config_.order_ids == OrderIds::time_ordered && config_.partition_by == OrdersBy::time);
    if (!id_tells_partition) add(OrdersBy::order, "/orders/by_order", {"get", "update"});
    return paths;
  }
  bool guarantees_fresh_reads() const override {
    return serves_only_fresh_reads(store_) && config_.by_customer != OrderIndex::later &&
           config_.by_order != OrderIndex::later && config_.by_time != OrderIndex::later;
  }
  void describe_section(Fields& settings, const ClusterConfig& cluster) override {
    config_.set_cluster(cluster);
    settings.add(config_);
  }
  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    StoreModel::describe_store(settings, cluster);
    reject_key_layout_settings(settings, "orders", "orders");
  }
  std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& workload) const override {
    const RecordHistory history{workload, store_.mitigations};
    if (!history.follows_skew()) return {};
    const auto size = static_cast<double>(workload.mean_value_size().count);
    PartitionKeyExtremes keys;
    std::size_t indexes = 0;
    for (const OrdersBy by : kOrderPartitionings) {
      const bool is_index = by != config_.partition_by;
      if (is_index && config_.index_kind(by) == OrderIndex::local) continue;
      const PastOrders past{workload, config_, {config_, by}, history, is_index ? ++indexes : 0};
      keys.largest_bytes = std::max(keys.largest_bytes, size * past.largest_partition());
      keys.table_bytes += size * past.count();
    }
    return keys;
  }
  bool has_time_ordered_key() const override {
    return config_.time_shards == 1 &&
           (config_.partition_by == OrdersBy::time || config_.by_time != OrderIndex::local);
  }
  std::vector<DeclaredTable> declared_tables() const override {
    std::vector<DeclaredTable> all{{name_of_order_table(config_, config_.partition_by)}};
    for (const OrdersBy by : kOrderPartitionings) {
      if (by != config_.partition_by && config_.index_kind(by) != OrderIndex::local)
        all.push_back({name_of_order_table(config_, by)});
    }
    return all;
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& cluster) const override {
    return OrdersConfig::candidate_mitigations(cluster);
  }
  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    return std::make_unique<OrdersWorkload>(std::move(base_workload), input, config_,
                                            store_.mitigations);
  }
  SettingTraits setting_traits() const override {
    return {.mechanism_sections = {"/orders/split"},
            .mechanism_values = {"global", "async"},
            .terms = {{"/orders/order_ids", "with_shard", "shard in the order ID"}},
            .inputs_of_fan_out = {"/orders"},
            .stores_by_arrival_rate = true,
            .has_lists_per_key = true};
  }
  std::vector<AssumedSetting> settings_of_stored_size(bool is_size_stated) const override {
    if (is_size_stated || config_.retention) return {};
    return {{"/orders/past_orders", "{} stored orders per customer"}};
  }
  std::vector<AssumedSetting> settings_of_disk_reads() const override {
    return {{"/orders/old_lookups", "no lookup reaches an old order (old_lookups={})"}};
  }
  std::vector<AssumedSetting> settings_of_fan_out() const override {
    if (config_.partition_by == OrdersBy::order || config_.order_ids != OrderIds::random ||
        config_.index_kind(OrdersBy::order) != OrderIndex::local)
      return {};
    return {{"/orders/order_ids", "an order ID does not name its shard (order_ids={})"}};
  }
  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    for (const OrdersBy by : {OrdersBy::customer, OrdersBy::order, OrdersBy::time}) {
      if (config_.index_kind(by) != OrderIndex::local)
        rules.backlog_delay = config_.outbox_interval;
    }
    rules.effects_last = std::max(rules.effects_last, rules.backlog_delay);
    if (config_.split.on) {
      rules.adapts_in = std::max(rules.adapts_in, config_.split.window);
      rules.need_all_requests(Stretch::whole_run,
                              "large customers are detected from their orders (/orders/split)");
    }
    if (config_.partition_by == OrdersBy::time ||
        config_.index_kind(OrdersBy::time) != OrderIndex::local) {
      rules.need_all_requests(Stretch::whole_run,
                              "queries by time read the orders of the last minutes (/orders)");
    }
    if (has_faults)
      rules.need_all_requests(
          Stretch::failures, "a failed request may leave an order half written (/events, /faults)");
    return rules;
  }
  std::vector<Problem> validate(const ClusterConfig& cluster) const override {
    std::vector<Problem> all = StoreModel::validate(cluster);
    std::ranges::move(parse_validation_errors(config_.cluster_compatibility_errors(cluster)),
                      std::back_inserter(all));
    return all;
  }

  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    if (config_.split.on && config_.split.customers > workload.key_count()) {
      throw UsageError("/orders/split/customers",
                       fmt::format("{} customers to split, but there are {:.0f} "
                                   "(/workload/keys/count)",
                                   config_.split.customers, workload.key_count()),
                       "at most as many");
    }
    return size_of_tables(config_.table_count(), cluster, workload, duration);
  }
};

}  // namespace

std::unique_ptr<SystemModel> make_orders_model(const SystemContext& context) {
  return std::make_unique<OrdersModel>(context);
}

SystemFit fit_orders(const FitInput& /*input*/) {
  return {.assumptions = {
              "a lookup by order id does not know its customer, so sharding by customer makes it a "
              "scatter-gather. If ids reveal the customer, set orders.order_ids to with_shard"}};
}

}  // namespace shardsim
