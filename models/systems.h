#pragma once

#include <memory>
#include <vector>

#include "models/store/store_config.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_kind.h"

namespace shardsim {

/// A Dynamo-like key-value store with one table. Every node can coordinate requests, and clients
/// know where keys are.
extern const SystemKind kv_store;

std::unique_ptr<System> make_kv_store(const StoreConfig& store, const SystemInput& input);

/// A time-series database: the points that devices report, partitioned by device, by time, or by
/// both.
extern const SystemKind time_series;

/// The feed of a social network: tweets, and the home timelines of those who follow their authors.
extern const SystemKind feed;

/// The metadata of videos, which are looked for by id, by creator and by tag.
extern const SystemKind video_store;

/// Real-time analytics for many websites: their events are stored in a log, and counted for
/// dashboards as they come.
extern const SystemKind analytics;

/// The orders of a shop, which are looked for by customer, by id and by time.
extern const SystemKind orders;

/// The systems that come with the simulator. To add one, make a folder for it beside this file, and
/// declare and name its SystemKind here.
inline std::vector<const SystemKind*> built_in_systems() {
  return {&kv_store, &time_series, &feed, &video_store, &analytics, &orders};
}

}  // namespace shardsim
