#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/config/challenges.h"
#include "sim/tools/results/challenge_strength.h"

// Reads, sets and sweeps the strengths of challenges. Nothing here reads a file or catches an
// exception.

namespace shardsim {

inline constexpr std::string_view kStrengthsSetting = "/strengths";

/// Whether a sweep over the setting changes the challenges rather than the config that they change.
inline bool is_setting_of_challenges(std::string_view setting) {
  return setting.starts_with("/strengths/") || setting.starts_with("/challenges/");
}

/// Removes `strength` from the settings of the challenge `at`.
DeclaredStrength take_declared_strength(SweepValues& values, const std::string& at,
                                        const ConfigErrors& errors);

/// The names that the challenges of `config` and of those that it extends declare, without those of
/// settings.
std::vector<std::string> usable_strength_names(const JsonValue& config,
                                               const Registries& registries);

/// Reports the members of `strengths` that no challenge declares.
void check_stated_strengths(const JsonValue& strengths,
                            const std::vector<NamedChallenge>& challenges,
                            const ConfigErrors& errors);

/// A design under normal load.
struct NormalLoad {
  const JsonValue& config;  ///< without shorthands
  double per_s{};           ///< NaN without a constant rate
  std::function<double()> write_share{};
};

/// Gives the challenge's changes the strength that `strengths` states, if any, and returns what
/// applies.
ChallengeStrength apply_strength(NamedChallenge& challenge, const JsonValue& strengths,
                                 const NormalLoad& load, const ConfigErrors& errors);

}  // namespace shardsim
