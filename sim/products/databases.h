#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "sim/config/fields.h"
#include "sim/engine/units.h"
#include "sim/products/contention.h"
#include "sim/products/record_layout.h"

namespace shardsim {

/// The CPU time of a unit of work on one core, and the source of that value.
struct Cost {
  Duration mean{};
  std::string_view source{};
};

/// A database's service times, under the names of the settings in `cluster.node.service`.
struct DatabaseCosts {
  Cost coordinate{};
  Cost get{};
  Cost multi_get{};
  Cost put{};
  Cost multi_put{};
  Cost append{};
  Cost scan{};
  Cost multi_scan{};
  Cost scan_row{};
  Cost read_kib{};
  Cost write_kib{};
  Cost stream{};
};

/// How a product behaves, as defaults for other settings. Unlike service times, these apply only if
/// a config names the product.
struct ProductBehavior {
  Contention contention{Contention::none};
  /// Default of /cluster/failure_detection. A primary-backup failover waits for it.
  std::optional<Duration> failure_detection{};
  std::optional<Range<Duration>> election_timeout{};
  bool reads_only_from_quorum{};     ///< whether `read_from` defaults to "quorum"
  std::uint32_t min_sync_backups{};  ///< default of the setting of that name
  std::string_view source{};         ///< the behavior in words, with its source
  bool has_leaders{};                ///< whether the product sends each write to one primary
  bool joins_move_nothing{};         ///< whether /store/rebalance/on_join defaults to "stay"
  bool is_in_memory{};               ///< whether /cluster/node/memory limits the data
  bool has_serial_joins{};           ///< default of /store/rebalance/serial_joins
  bool throttles_new_writes{};       ///< default of /store/rebalance/throttle_new_writes
  bool has_serial_leaves{};          ///< default of /store/rebalance/serial_leaves
  bool is_unthrottled{};             ///< whether /store/rebalance/throttle defaults to no limit
  bool throttles_receivers{};        ///< whether /store/rebalance/receive_throttle defaults to that
  std::optional<Duration> return_leaders_every{};  ///< default of the setting of that name
};

/// A database's write-ahead log timings: the defaults of `cluster.node.log` if that is enabled.
struct LogCosts {
  Cost flush{};
  Cost stall{};
  Cost stall_every{};
};

/// The space that a database needs beside the bytes of its records.
struct SpaceNeeds {
  /// The default of /cluster/node/record_overhead, if a config names the database.
  Bytes record_overhead{};
  std::string_view overhead_source{};
  double compaction_reserve{};  ///< the share of a disk that its manual keeps free
  std::string_view reserve_source{};
  RecordLayout record_layout{};  ///< the default of /cluster/node/record_layout
  Bytes series_memory{};         ///< the default of /time_series/series_memory
  std::string_view series_source{};
  bool stores_rows_uncompressed{};  ///< by default, at least if they are as small as a report of
                                    ///< points
};

/// The range of predicted over measured CPU time, on benchmarks that the costs were not taken from.
struct KnownError {
  double min_ratio{};
  double max_ratio{};
  std::uint32_t benchmarks{};  ///< 0: the costs are untested
};

/// A database preset for `cluster.node.database`. It supplies defaults for other node settings;
/// explicit settings override them.
struct Database {
  std::string_view name;
  std::string_view summary;
  /// The database's service times: the defaults for `cluster.node.service`.
  DatabaseCosts service;
  ProductBehavior behavior{};
  const LogCosts* log{};  ///< null if not measured
  bool has_cost_units{};  ///< whether the units of /table/costs are times of this database
  bool streams_at_default_throttle{};  ///< whether the default of /store/rebalance/throttle is its
                                       ///< rate
  SpaceNeeds space{};
  KnownError known_error{};
};

/// All database presets. The first is the default for systems that specify none.
std::span<const Database> database_presets();
/// The presets' names and service time summaries, as the options of a config field.
std::span<const Option> database_options();
/// The index of `name` in database_presets().
std::size_t database_preset_index(std::string_view name);

/// One service time of a database with its setting name, for printed tables.
struct NamedCost {
  std::string_view setting;  ///< key under `cluster.node.service`, such as "multi_get"
  Cost cost;
};
std::span<const NamedCost> service_times_of(const Database& database);

/// The database's write-ahead log timings; null if they have not been measured.
const LogCosts* write_ahead_log_timings_of(const Database& database);

}  // namespace shardsim
