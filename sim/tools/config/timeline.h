#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/scenario.h"
#include "sim/tools/config/challenges.h"

// Reads the events that a config or --at states by name.

namespace shardsim {

/// An entry of `timeline`: "TIME: WHAT [for TIME]".
struct TimelineEntry {
  JsonValue text{};  ///< as written, with its place
  Duration at{};
  std::optional<Duration> lasts{};
  std::string what{};
};

/// The entries of `timeline`, which may be null, in order of time. Also removes the `events` of
/// `root` that name a challenge, a strength or a rate, such as { "at": "2s", "join": 3 }, and adds
/// them. `own` are the config's challenges.
std::vector<TimelineEntry> read_timeline(const JsonValue* timeline, JsonValue& root,
                                         const std::vector<NamedChallenge>& own,
                                         const KnownSettings& known, const Registries& registries,
                                         const ConfigErrors& errors);

/// `own`, and then the built-in challenges of the config's system. A system without any has those
/// of the first one that change only the cluster.
std::vector<NamedChallenge> challenges_for_timeline(std::vector<NamedChallenge> own,
                                                    const JsonValue& root,
                                                    const KnownSettings& known,
                                                    const Registries& registries);

}  // namespace shardsim
