#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/config/challenges.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/top_settings.h"

namespace shardsim {

/// The error for a name that is none of `names`. `noun` is "design" or "challenge".
std::string unknown_selection_text(std::string_view noun, const JsonValue& name,
                                   const std::vector<std::string>& names);

/// Applies `select`, which --design and --challenge set, and records in the config what it omits.
class PointSelector {
 public:
  /// `select` may be null.
  PointSelector(const JsonValue* select, ConfigFile& config, const ConfigErrors& errors);

  /// Lets the selection replace the config's `design`, if it names only entries of `designs`.
  void choose_design(TopSettings& top);
  void select_challenges(std::vector<NamedChallenge>& challenges);
  /// Selects before any point is read, if all selected names are those of combinations. The other
  /// designs then need not be valid.
  void select_named_designs(std::vector<SweepValues>& combinations);
  /// Otherwise selects among the config's points, by the names that tables show.
  void select_displayed_designs();

 private:
  std::vector<JsonValue> read_names(const JsonValue* list, const char* setting, const char* option);
  void report_unknown(std::string_view noun, const JsonValue& name,
                      const std::vector<std::string>& names) const;

  ConfigFile& config_;
  ConfigErrors errors_;
  std::vector<JsonValue> designs_;  ///< empty once they are selected
  std::vector<JsonValue> challenges_;
  JsonValue chosen_design_;
};

}  // namespace shardsim
