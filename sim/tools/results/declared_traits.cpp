#include "sim/tools/results/declared_traits.h"

#include <functional>
#include <map>
#include <mutex>
#include <string>

#include "sim/cluster/system_kind.h"
#include "sim/cluster/system_parts.h"

namespace shardsim {

namespace {

/// Entries never change, so references to them need no lock.
struct TraitCatalog {
  std::mutex mutex;
  std::map<std::string, SettingTraits, std::less<>> by_system;
};

TraitCatalog& trait_catalog() {
  static TraitCatalog catalog;
  return catalog;
}

}  // namespace

void register_setting_traits(const Registries& registries) {
  const std::lock_guard lock{trait_catalog().mutex};
  for (const SystemKind* kind : registries.systems) {
    if (!kind->has_settings || trait_catalog().by_system.contains(kind->name)) continue;
    const SystemContext context{.placements = registries.placements,
                                .operations = kind->operations};
    trait_catalog().by_system.emplace(
        kind->name, part_of_model<DeclaredSettingTraits>(*kind->make(context)).setting_traits());
  }
}

const SettingTraits& traits_of_system(std::string_view name) {
  static const SettingTraits kNone;
  const std::lock_guard lock{trait_catalog().mutex};
  const auto found = trait_catalog().by_system.find(name);
  return found == trait_catalog().by_system.end() ? kNone : found->second;
}

const SettingTraits& traits_for_setting(std::string_view pointer) {
  if (pointer.starts_with('/')) pointer.remove_prefix(1);
  return traits_of_system(pointer.substr(0, pointer.find('/')));
}

}  // namespace shardsim
