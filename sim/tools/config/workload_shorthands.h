#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "sim/config/fields.h"
#include "sim/config/json_value.h"
#include "sim/engine/error.h"

// The shorthands that describe a workload in a user's quantities; see shorthands.h.

namespace shardsim {

class ExpandingPoint;

inline constexpr const char* kDevicesSetting = "/time_series/devices";
inline constexpr std::array kRetentionSettings{"/time_series/retention", "/analytics/retention",
                                               "/feed/retention", "/orders/retention"};
inline constexpr const char* kIntervalSetting = "/time_series/interval";
inline constexpr const char* kWriteDevicesSetting = "/time_series/write_devices";
inline constexpr const char* kChattySetting = "/time_series/chatty";
inline constexpr const char* kCelebritySetting = "/feed/followers/celebrity";
inline constexpr const char* kOperationRatesSetting = "/workload/rates";
inline constexpr const char* kLargestKeysSetting = "/workload/largest";
inline constexpr const char* kLoadSetting = "/workload/load";
inline constexpr const char* kRateFactorSetting = "/workload/rate_factor";
/// Each system's own name for the key count.
inline constexpr std::array kKeyCountShorthands{kDevicesSetting, "/feed/users", "/video/videos",
                                                "/analytics/clients", "/orders/customers"};

inline constexpr const char* kKeyCountTarget = "/workload/keys/count";
inline constexpr const char* kDistributionTarget = "/workload/keys/distribution";
inline constexpr const char* kRateTarget = "/workload/arrivals/rate";
inline constexpr const char* kMixTarget = "/workload/mix";
inline constexpr const char* kTopFollowersTarget = "/feed/followers/most";
inline constexpr const char* kFollowerExponentTarget = "/feed/followers/exponent";
/// An ordinary setting, which also decides the exponent if the default does not allow its value.
inline constexpr const char* kMeanFollowersSetting = "/feed/followers/mean";

/// Whether a setting is a share of the workload's keys, for which users may know only the count.
constexpr bool is_share_of_keys(std::string_view setting) { return setting == kTopFollowersTarget; }

/// Declares these shorthands, inside their sections.
void declare_workload_shorthands(Fields& settings);

/// `shorthands` is a config that has only those of the point.
void expand_workload_shorthands(ExpandingPoint& point, const JsonValue& shorthands);

}  // namespace shardsim
