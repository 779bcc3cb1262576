#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "sim/config/fields.h"

namespace shardsim {

/// The roles that settings declare with Fields::role(), by JSON pointer.
class SettingRoles {
 public:
  explicit SettingRoles(const Fields::Describe& describe);

  void declare(std::string pointer, SettingRole role) { declared_[std::move(pointer)] = role; }
  const std::map<std::string, SettingRole, std::less<>>& declared() const { return declared_; }

  /// The role that the setting declares or inherits. An object that has none is hardware if one of
  /// its settings is, and has no role otherwise.
  std::optional<SettingRole> find(std::string_view pointer) const;
  /// Whether the setting is a condition under which designs run: their workload or faults.
  bool is_condition(std::string_view pointer) const {
    const std::optional<SettingRole> role = find(pointer);
    return role == SettingRole::workload || role == SettingRole::fault;
  }

 private:
  std::map<std::string, SettingRole, std::less<>> declared_;
};

}  // namespace shardsim
