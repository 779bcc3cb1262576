#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

/// Throws UsageError if the config is a study, which has no cluster to advise on.
void refuse_study(const ConfigFile& config);

/// The changes that may help the first point of a config. First come the other values of the
/// config's own sweep, then those that the caller adds, then those that its system offers, other
/// keys to partition by, other numbers of partitions, and last more nodes.
class Remedies {
 public:
  /// Leaves out remedies that the config has already, and all but the first of those that give the
  /// same config. Throws UsageError for a study.
  explicit Remedies(const ConfigFile& config, std::vector<Remedy> likely = {});

  const std::vector<Remedy>& all() const { return all_; }
  /// How many of them, the first ones, are values of the config's sweep.
  std::size_t swept() const { return swept_; }
  /// Whether the remedy at this index adds nodes.
  bool adds_nodes(std::size_t remedy) const;
  /// The point with some remedies applied, as a config of its own. `chosen` has the indices of the
  /// remedies in all(), in ascending order. Nullopt if the combination is not a valid config, or if
  /// a remedy would have no effect in it.
  std::optional<ConfigFile> applied(const std::vector<std::size_t>& chosen) const;
  /// What the chosen remedies cost that no metric shows (see Remedy::price). Each price is listed
  /// once.
  std::vector<std::string> prices(const std::vector<std::size_t>& chosen) const;
  /// Whether two remedies change the same setting, so that they can't be combined.
  bool exclude(std::size_t a, std::size_t b) const;

 private:
  ConfigFile read(const ConfigOverrides& overrides) const;
  void remove_repeated(const std::string& before);

  const Registries& registries_;
  std::string file_;
  JsonValue config_;
  std::uint32_t nodes_;
  std::vector<Remedy> all_;
  std::size_t swept_{};
};

}  // namespace shardsim
