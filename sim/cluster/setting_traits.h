#pragma once

#include <string_view>
#include <vector>

namespace shardsim {

/// The field's term for a value of a setting, where the config's word would mislead.
struct ValueTerm {
  std::string_view setting;
  std::string_view value;
  std::string_view term;
};

/// What the tools need to know about a system's own settings, whatever their values. Settings are
/// JSON pointers, and all strings must be literals.
struct SettingTraits {
  /// Each makes a design more elaborate, whatever its members are.
  std::vector<std::string_view> mechanism_sections{};
  /// So does each setting of the system that has one of these values.
  std::vector<std::string_view> mechanism_values{};
  std::vector<ValueTerm> terms{};
  /// The sections that change the workload during a run, for stored results, of which no model is
  /// built.
  struct TimedSection {
    std::string_view setting;
    std::string_view marker{};  ///< its name on a timeline, if it has the members `at` and `share`
  };
  std::vector<TimedSection> timed_sections{};
  /// A setting or section that a challenge may set, with the settings of its start and its end.
  struct TimedSetting {
    std::string_view setting;
    std::string_view start;
    std::string_view end{};  ///< empty if it cannot end
  };
  std::vector<TimedSetting> timed_settings{};
  /// The section whose `file` has the system's data; may be empty.
  std::string_view data_file{};
  /// That file also overrides the stated values of the settings that it supplies.
  bool data_file_overrides{};
  /// A sweep of one of these changes StatedAssumptions::deciding_costs().
  std::vector<std::string_view> inputs_of_costs{};
  /// A sweep of one of these changes StatedAssumptions::derived_assumptions() or DerivedQuantities.
  std::vector<std::string_view> inputs_of_assumptions{};
  /// A sweep of one of these changes StatedAssumptions::settings_of_fan_out().
  std::vector<std::string_view> inputs_of_fan_out{};
  bool stores_by_arrival_rate{};  ///< a retention keeps the inserts of the workload's rate
  bool has_lists_per_key{};       ///< a user expects that a popular key stores a longer list
  bool has_own_stored_sizes{};    ///< to which /cluster/node/record_overhead adds nothing
};

/// An optional part of a SystemModel; see system_parts.h.
class DeclaredSettingTraits {
 public:
  virtual ~DeclaredSettingTraits() = default;
  virtual SettingTraits setting_traits() const { return {}; }
};

}  // namespace shardsim
