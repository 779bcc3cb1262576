// Goal: the ranking knows of every setting whether it is a design, hardware, the workload or a
// fault.
#include "sim/config/setting_roles.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "sim/config/explain.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/config/shorthands.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

std::vector<std::string> pointers_of_run_settings() {
  std::vector<std::string> all = all_setting_pointers(Scenario::all_settings(built_in()));
  for (const FieldRow& row : shorthand_setting_descriptions()) all.push_back(row.pointer);
  return all;
}

TEST(SettingRoles, EverySettingHasARole) {
  const SettingRoles roles = Scenario::setting_roles(built_in());
  for (const std::string& setting : pointers_of_run_settings()) {
    EXPECT_TRUE(roles.find(setting)) << setting << ": declare its role with Fields::role()";
  }
}

TEST(SettingRoles, EveryDeclaredRoleNamesASetting) {
  std::vector<std::string> settings = pointers_of_run_settings();
  settings.insert(settings.end(), {"/challenges", "/strengths"});  // a sweep can vary these too
  const SettingRoles roles = Scenario::setting_roles(built_in());
  for (const auto& [pointer, role] : roles.declared()) {
    EXPECT_GT(std::ranges::count(settings, pointer), 0) << pointer;
  }
}

TEST(SettingRoles, NewClusterSettingHasNoRoleUntilItDeclaresOne) {
  const SettingRoles& roles = Scenario::common_setting_roles();
  EXPECT_EQ(roles.find("/cluster/new_policy"), std::nullopt);
  EXPECT_EQ(roles.find("/cluster/node/new_policy"), std::nullopt);
}

TEST(SettingRoles, NestedSettingInheritsUnlessItDeclaresItsOwn) {
  const SettingRoles roles = Scenario::setting_roles(built_in());
  EXPECT_EQ(roles.find("/cluster/node/service/get"), SettingRole::hardware);
  EXPECT_EQ(roles.find("/cluster/node/queue_order"), SettingRole::design);
  EXPECT_EQ(roles.find("/cluster/node"), SettingRole::hardware);
  EXPECT_EQ(roles.find("/events/0/at"), SettingRole::fault);
  EXPECT_EQ(roles.find("/table/shard_key"), SettingRole::design);
  EXPECT_EQ(roles.find("/table/columns/tenant/distinct"), SettingRole::workload);
}

}  // namespace
}  // namespace shardsim
