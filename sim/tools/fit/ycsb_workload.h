#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/config/config_writer.h"
#include "sim/engine/units.h"
#include "sim/records/ycsb_properties.h"

namespace shardsim {

/// The equivalent of YCSB's CoreWorkload in the operations of `kv_store`.
struct YcsbWorkload {
  JsonMembers settings{};                  ///< the config's `workload`, without `arrivals`
  std::optional<Rate> rate{};              ///< from `target`; with `clients`, their rate limit
  std::optional<std::uint32_t> clients{};  ///< from `threadcount`
  std::vector<std::string> used{};         ///< the names of the properties that were applied
  std::vector<std::string> unused{};       ///< the names of all others
  std::vector<std::string> defaults{};     ///< YCSB's defaults that were applied, as name=value
  std::vector<std::string> warnings{};     ///< approximations
};

/// Translates the properties. `rate` overrides `target` and `threadcount`. Throws UsageError for an
/// invalid value, and for a workload class or distribution without an equivalent.
YcsbWorkload translate_ycsb_workload(const std::vector<YcsbProperty>& properties,
                                     std::optional<Rate> rate);

}  // namespace shardsim
