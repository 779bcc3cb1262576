#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/node_config.h"
#include "sim/cluster/system_costs.h"
#include "sim/cluster/work_counters.h"
#include "sim/config/fields.h"
#include "sim/products/databases.h"
#include "sim/products/products.h"

namespace shardsim {

/// Service times: how long one core is busy with each kind of work.
struct ServiceConfig {
  Durations coordinate;  ///< coordinator CPU time per request: parse, route, merge replies
  Durations get;         ///< CPU time to read the first record of a batch
  Durations multi_get;   ///< CPU time to read each additional record of a batch
  Durations put;         ///< CPU time to write the first record of a batch
  Durations multi_put;   ///< CPU time to write each additional record of a batch
  Durations append;      ///< CPU time to append one record of any size to a log
  Durations scan;        ///< time to find the first row of a scan in a partition
  Durations multi_scan;  ///< CPU time of each additional seek in a batch
  Durations scan_row;    ///< time for each row of a scan, in addition to `scan`
  /// Time for each KiB that is read, in addition to `get` and `scan_row`.
  Duration read_kib{10'000};
  Duration write_kib{50'000};  ///< time for each KiB that is written, in addition to `put`
  Durations stream;       ///< time for each KiB of moved data, at both the sender and the receiver
  bool is_append_only{};  ///< no setting: `put` and `multi_put` are copies of `append`

  /// The service times of the default database, database_presets().front().
  ServiceConfig();
  explicit ServiceConfig(const DatabaseCosts& costs);
  /// Service times for an append-only table: every write takes `append`, regardless of size.
  ServiceConfig service_times_for_append_only_table() const;
  /// The service time of each additional record in a batch whose first record takes
  /// `first_record_time`, which must be a member of this struct.
  const Durations& time_per_additional_record(const Durations& first_record_time) const {
    if (&first_record_time == &get) return multi_get;
    if (&first_record_time == &put) return multi_put;
    return &first_record_time == &scan ? multi_scan : first_record_time;
  }
  /// The setting behind `times`, which must be a member of this struct.
  ServiceCost cost_of(const Durations& times) const {
    if (&times == &get) return ServiceCost::get;
    if (&times == &put) return is_append_only ? ServiceCost::append : ServiceCost::put;
    if (&times == &scan) return ServiceCost::scan;
    if (&times == &multi_get) return ServiceCost::multi_get;
    if (&times == &multi_put) return is_append_only ? ServiceCost::append : ServiceCost::multi_put;
    if (&times == &multi_scan) return ServiceCost::multi_scan;
    if (&times == &scan_row) return ServiceCost::scan_row;
    if (&times == &append) return ServiceCost::append;
    return &times == &stream ? ServiceCost::stream : ServiceCost::coordinate;
  }
  /// The mean service time of a batch of `record_count` records, excluding per-KiB costs.
  Duration mean_batch_service_time(const Durations& first_record_time, double record_count) const {
    const double more =
        (record_count - 1) *
        static_cast<double>(time_per_additional_record(first_record_time).mean().count());
    return first_record_time.mean() + Duration{round_capped(more, Durations::kLongest.count())};
  }
  Duration read_time_for_size(Bytes bytes_read) const {
    return time_for_size(read_kib, bytes_read);
  }
  Duration write_time_for_size(Bytes bytes_written) const {
    return time_for_size(write_kib, bytes_written);
  }
  void describe(Fields& f);

 private:
  static Duration time_for_size(Duration time_per_kib, Bytes size) {
    const double ns =
        static_cast<double>(time_per_kib.count()) * 0x1p-10 * static_cast<double>(size.count);
    return Duration{round_capped(ns, Durations::kLongest.count())};
  }
};

struct NodeConfig {
  /// Number of cores.
  std::uint32_t servers{4};
  std::uint32_t queue{1000};
  double weight{1};
  QueueConfig discipline{};
  std::size_t database{};  ///< database preset, as an index into database_presets()
  ServiceConfig service{};
  StorageConfig storage{};
  Duration wake{};
  PausesConfig pauses{};
  ContentionConfig contention{};
  /// The behavior of the database that the config names; null if it relies on the default.
  const ProductBehavior* product{};
  SystemCosts system_costs{};   ///< no setting
  bool is_database_borrowed{};  ///< no setting: the product takes only its costs
  void describe(Fields& f);
  /// Applies the default service times of an entry of database_presets(), as `system_costs` changes
  /// them.
  void apply_database_preset(std::size_t preset_index);
};

/// Settings for nodes that differ from the others. Entries apply to the nodes with the highest
/// numbers, in the order of the list.
struct NodeClassConfig {
  std::string name{"class"};
  std::uint32_t count{1};
  std::optional<std::uint32_t> servers;
  std::optional<std::uint32_t> queue;
  std::optional<double> weight;
  std::optional<double> speed;
  Bytes disk{};  ///< its size; 0: that of the other nodes
  void describe(Fields& f);
};

/// A direct link between two regions, zones or racks, in addition to the topology tree.
struct LinkConfig {
  std::string from{};
  std::string to{};
  Duration latency{};
  void describe(Fields& f);
};

struct TopologyConfig {
  static constexpr std::uint32_t kMaxRegions = 100;
  static constexpr std::uint32_t kMaxZones = 100;
  static constexpr std::uint32_t kMaxRacks = 1000;
  std::uint32_t regions{1};
  std::uint32_t zones{3};  ///< zones in each region
  std::uint32_t racks{4};  ///< racks in each zone
  std::vector<LinkConfig> links{};
  std::vector<std::string> node_racks{};  ///< rack paths of the first nodes
  /// Whether consecutive nodes are in different regions, as replica sets that span regions need.
  bool alternates_regions{};

  /// The cluster-wide zone of a node beyond `node_racks`. The zones take turns.
  std::uint32_t zone_of_node(std::size_t node) const {
    const auto turn = static_cast<std::uint32_t>(node % (std::size_t{regions} * zones));
    return alternates_regions ? turn % regions * zones + turn / regions : turn;
  }
  void describe(Fields& f);
};

struct NetworkConfig {
  Duration same_rack{50'000};
  Duration same_zone{100'000};
  Duration cross_zone{500'000};
  Duration cross_region{35'000'000};
  Durations jitter;
  Bandwidth bandwidth{10e9};
  double loss{0};
  NetworkConfig();
  void describe(Fields& f);
};

/// The failure detector type; see FailureDetector.
enum class DetectorKind : std::uint8_t { timeout, phi_accrual };

/// Autoscaler settings; see autoscaler.h.
struct AutoscalingConfig {
  bool on{};
  double target_utilisation{0.6};
  std::uint32_t min_nodes{3};
  std::uint32_t max_nodes{1000};
  Duration window{60'000'000'000};
  Duration boot{120'000'000'000};
  Duration cool_down{300'000'000'000};
};

/// The router tier, such as mongos, vtgate or the Citus coordinator; see Routers.
struct RoutersConfig {
  bool is_described{};  ///< whether the config or its product has the section
  bool enabled{true};
  std::optional<std::uint32_t> count{};  ///< empty: as many as the load needs
  std::uint32_t cores{4};
  Duration per_request{100'000};
  Duration per_shard{50'000};
  Duration per_row{1'000};

  bool is_on() const { return is_described && enabled; }
  void describe(Fields& f);
};

/// The `cluster` section of a config.
struct ClusterConfig {
  std::uint32_t nodes{10};
  TopologyConfig topology{};
  NodeConfig node{};
  std::vector<NodeClassConfig> classes{};
  NetworkConfig network{};
  DetectorKind detector{DetectorKind::timeout};
  Duration failure_detection{1'000'000'000};
  double agreement_delay{};  ///< as a share of `failure_detection`
  Duration heartbeat{1'000'000'000};
  double phi{8};
  AutoscalingConfig autoscaling{};
  bool has_own_detector_settings{};  ///< whether the config sets the detector or its timeout
  RoutersConfig routers{};
  const DatabaseProduct* product{
      &database_products().front()};  ///< the scenario's product; never null
  /// Per machine and month. Only `capacity` uses them.
  struct Prices {
    std::optional<double> node{};
    std::optional<double> cache{};
    std::optional<double> router{};
  } prices{};
  void describe(Fields& f);
  /// Takes the product's failure detection time, unless the config sets its own.
  void apply_product_timeouts(const ProductBehavior& behavior);
  /// The class of a node. It overrides nothing for a node in no class, such as one added later.
  const NodeClassConfig& class_of_node(std::size_t node_index) const;
  /// The database that the config names; null without one, or if its product only uses the service
  /// times of another database.
  const Database* own_database() const;
};

}  // namespace shardsim
