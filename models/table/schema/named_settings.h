#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/fields.h"
#include "sim/config/json_value.h"

namespace shardsim {

inline std::string path_below(const std::string& parent, const std::string& name) {
  return parent + "/" + escape_pointer_segment(name);
}

/// Config objects under names that the user chooses, in the order of the config.
template <class Settings>
struct NamedSettings {
  std::vector<std::string> names{};
  std::vector<Settings> items{};

  std::size_t size() const { return items.size(); }
  /// Null if there is none with this name.
  const Settings* find(std::string_view name) const {
    const auto at = std::ranges::find(names, name);
    return at == names.end() ? nullptr : items.data() + (at - names.begin());
  }
  void add(const std::string& name, const Settings& item) {
    names.push_back(name);
    items.push_back(item);
  }
};

template <class Settings, class Describe>
void describe_named(Fields& settings, std::string_view name, NamedSettings<Settings>& named,
                    std::string_view short_form, std::string_view help, const Describe& describe) {
  settings.named_objects(
      name, named.names, short_form, help, [&](std::size_t n) { named.items.assign(n, {}); },
      [&](std::size_t i, Fields& inner) {
        Settings blank{};
        describe(i < named.size() ? named.items[i] : blank, inner);
      });
}

template <class Settings>
void describe_named(Fields& settings, std::string_view name, NamedSettings<Settings>& named,
                    std::string_view short_form, std::string_view help) {
  describe_named(settings, name, named, short_form, help,
                 [](Settings& item, Fields& inner) { inner.add(item); });
}

}  // namespace shardsim
