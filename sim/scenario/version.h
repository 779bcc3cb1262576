#pragma once

#include <string_view>

namespace shardsim {

inline constexpr std::string_view kVersion = "0.2.0";

/// The version of the simulated model. Every commit on main that changes the metrics of an existing
/// config raises it by one and adds a line to tests/determinism/model_versions.txt; a test compares
/// the two. Result files contain the version, and it is part of the config's hash. So results of
/// different versions are never mixed up.
inline constexpr int kModelVersion = 29;

/// The model version that is assumed for result files that don't name one.
inline constexpr int kUnnamedModelVersion = 2;

}  // namespace shardsim
