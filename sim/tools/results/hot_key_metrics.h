#pragma once

namespace shardsim {

inline constexpr const char* kHottestKeyShare = "/metrics/hotspot/key/hottest/0/share";

}  // namespace shardsim
