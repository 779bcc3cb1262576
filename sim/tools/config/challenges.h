#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/config/setting_roles.h"
#include "sim/tools/config/known_names.h"
#include "sim/tools/results/sweep_points.h"
#include "sim/tools/results/top_settings.h"

// Turns `challenges` into changes of a run's config. Nothing here reads a file or catches an
// exception.

namespace shardsim {

/// A challenge's member `strength`.
struct DeclaredStrength {
  std::string name{};
  JsonValue setting{};  ///< a text, with its place in the config
  std::string meaning{};
  /// Unless the user states the strength, it is at most this many times the normal writes; 0 for no
  /// limit.
  double max_write_factor{};
  bool is_hot_key{};
};

/// An entry of `challenges`.
struct NamedChallenge {
  std::string name{};
  SweepValues section{};  ///< its settings in the section `challenge`
  /// Its workload and faults. They take precedence over all other forms of the same quantity.
  SweepValues changes{};
  DeclaredStrength strength{};
  std::vector<Problem> unit_errors{};  ///< of the strength that the user has stated
};

/// The challenges, with "normal" first. `config` has the settings of a run.
std::vector<NamedChallenge> read_challenges(const JsonValue& challenges, const JsonValue& config,
                                            const KnownSettings& known, const SettingRoles& roles,
                                            const ConfigErrors& errors);

/// Writes the section `challenge` of a run, where the command line has not. `slo` is the config's,
/// and may be null.
void write_challenge_section(JsonValue& config, const NamedChallenge& challenge,
                             const JsonValue* slo);

/// The value that a change gives its setting in `config`: a list, such as `events`, gains the
/// entries, and rate factors multiply.
JsonValue value_after_change(const JsonValue& config, const std::string& setting, JsonValue change);

/// If a challenge has changed the lasting load of a run, stores the normal one in its config, so
/// that the stored data stays the same. Both configs are without shorthands.
void keep_normal_history(JsonValue& changed, const JsonValue& normal);

// A result's given settings keep the changes apart, so that they still apply last after --set.

void store_challenge_changes(JsonValue& given, const NamedChallenge& challenge);
/// Removes the stored changes from a config, and returns them as a challenge without a name.
std::optional<NamedChallenge> take_stored_challenge(JsonValue& config);

}  // namespace shardsim
