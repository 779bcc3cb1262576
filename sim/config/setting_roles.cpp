#include "sim/config/setting_roles.h"

#include "sim/config/outline.h"

namespace shardsim {

namespace {

void collect_setting_roles(const OutlineNode& object, const std::string& pointer,
                           SettingRoles& roles) {
  const std::string prefix = pointer + '/';
  for (const auto& [name, role] : object.roles) roles.declare(prefix + name, role);
  for (const OutlineNode& child : object.children)
    collect_setting_roles(child, prefix + child.name, roles);
}

}  // namespace

SettingRoles::SettingRoles(const Fields::Describe& describe) {
  collect_setting_roles(build_settings_tree(describe), "", *this);
}

std::optional<SettingRole> SettingRoles::find(std::string_view pointer) const {
  for (std::string_view at = pointer; at.starts_with('/'); at = at.substr(0, at.rfind('/'))) {
    if (const auto found = declared_.find(at); found != declared_.end()) return found->second;
  }
  for (const auto& [inner, role] : declared_) {
    if (role == SettingRole::hardware && is_within(inner, pointer)) return role;
  }
  return {};
}

}  // namespace shardsim
