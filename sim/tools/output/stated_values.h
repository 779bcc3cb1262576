#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/config/config_file.h"

namespace shardsim {

/// The main values that are in effect, as --set takes them: "nodes=30", "service.put=10us".
struct StatedValues {
  std::vector<std::string> given{};    ///< by the user
  std::vector<std::string> assumed{};  ///< by a built-in problem
  bool has_given_mix{};                ///< the user's rates, shares or preset decide the mix
  bool has_mix_from_option{};
  bool rate_replaces_devices{};
  std::string shards{};  ///< the value of that shorthand; empty if it does not apply
};

/// Whether a header's title has this value, "nodes=30", in its own words.
bool is_shown_in_title(std::string_view assignment);

StatedValues stated_values_of(const ConfigFile& config,
                              const std::function<bool(std::string_view)>& is_swept);

}  // namespace shardsim
