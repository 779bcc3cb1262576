#pragma once

#include <optional>
#include <string>

#include "sim/cluster/system_kind.h"
#include "sim/scenario/file_facts.h"
#include "sim/scenario/registries.h"

namespace shardsim {

/// What the user has chosen for a config that stands for his file.
struct FitChoices {
  std::string config{};  ///< the path of the config
  std::string file{};    ///< the user's file
  bool names{};          ///< whether the config has the names of the hottest keys, not numbers
  std::uint32_t nodes{6};
  std::optional<Rate> rate{};       ///< instead of the file's own, at its busiest time
  std::optional<Duration> whole{};  ///< run the file's whole time, in so long
  bool replay{};                    ///< replay the rows themselves
};

/// The system that a file is about, from what it is and the words in the names of its columns. Null
/// if these do not tell.
const SystemKind* system_meant(const FileFacts& facts, const std::string& file,
                               const Registries& registries);

/// Tells the user which shares of operations the config assumes. Empty if the file has them, or if
/// there is only one operation.
std::string assumed_mix(const FileFacts& facts, const SystemKind& system);

/// A config, and what the user has to know of it.
struct FittedConfig {
  std::string text{};
  std::string note{};  ///< why the config has another rate than the file; may be empty
};

/// Writes a config that stands for a file. The file's rate may be so low that the nodes would do
/// nothing; then the config has a higher one, at which they do.
FittedConfig fitted_config(const FileFacts& facts, const SystemKind& system,
                           const FitChoices& choices, const Registries& registries);

}  // namespace shardsim
