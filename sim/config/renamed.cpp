#include "sim/config/renamed.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/error.h"

namespace shardsim {

namespace {

/// Consumes and returns the first segment of a pointer: "a" for "/a/b".
std::string_view take_pointer_segment(std::string_view& pointer) {
  const std::size_t end = pointer.find('/', 1);
  const std::string_view step = pointer.substr(1, end == std::string_view::npos ? end : end - 1);
  pointer.remove_prefix(step.size() + 1);
  return step;
}

bool is_wildcard_segment(std::string_view segment) { return segment.starts_with('<'); }

/// Applies one rename to `setting_pointer`. Returns nullopt unless `setting_pointer` is
/// `old_and_new_path.before` or a descendant.
std::optional<std::string> translate_renamed_setting_path(std::string_view setting_pointer,
                                                          const Renamed& old_and_new_path) {
  std::vector<std::string_view> captured;
  for (std::string_view before = old_and_new_path.before; !before.empty();) {
    if (setting_pointer.empty()) return {};
    const std::string_view wanted = take_pointer_segment(before);
    const std::string_view step = take_pointer_segment(setting_pointer);
    if (is_wildcard_segment(wanted)) {
      captured.push_back(step);
    } else if (wanted != step) {
      return {};
    }
  }
  std::string result;
  std::size_t next = 0;
  for (std::string_view now = old_and_new_path.now; !now.empty();) {
    const std::string_view step = take_pointer_segment(now);
    result += '/';
    result += is_wildcard_segment(step) ? captured.at(next++) : step;
  }
  return result.append(setting_pointer);
}

/// Collects the settings in `value` that are set under an alias. `value_pointer` is the JSON
/// pointer of `value`.
void find_settings_with_old_names(const JsonValue& value, const std::string& value_pointer,
                                  std::vector<Renamed>& found) {
  const auto look = [&](const std::string& step, const JsonValue& inner) {
    std::string pointer = fmt::format("{}/{}", value_pointer, step);
    std::string now = replace_deprecated_name(pointer, renamed_settings());
    if (now != pointer) {
      found.push_back({std::move(pointer), std::move(now)});
    } else {
      find_settings_with_old_names(inner, pointer, found);
    }
  };
  for (const auto& [name, inner] : value.members) look(escape_pointer_segment(name), inner);
  for (std::size_t i = 0; i < value.elements.size(); ++i) {
    look(fmt::format("{}", i), value.elements[i]);
  }
}

}  // namespace

std::string replace_deprecated_name(std::string pointer, std::span<const Renamed> renames) {
  for (const Renamed& name : renames) {
    if (std::optional<std::string> now = translate_renamed_setting_path(pointer, name))
      return *std::move(now);
  }
  return pointer;
}

std::span<const Renamed> renamed_settings() {
  // These are aliases in the field's usual terms; none is deprecated. `consistency` and
  // `data_size` are shorthands, which sim/tools/config/shorthands.h expands.
  static const std::vector<Renamed> names{
      {"/cluster/node/cores", "/cluster/node/servers"},
      {"/cluster/classes/<index>/cores", "/cluster/classes/<index>/servers"},
      {"/events/<index>/cores", "/events/<index>/servers"},
      {"/slo", "/objective"},
      {"/consistency", "/store/replication/consistency"},
      {"/store/consistency", "/store/replication/consistency"},
      {"/data_size", "/workload/data_size"},
      {"/store/data_size", "/workload/data_size"},
  };
  return names;
}

void apply_setting_renames(JsonValue& config, const std::string& file) {
  std::vector<Renamed> found;
  find_settings_with_old_names(config, "", found);
  for (const Renamed& name : found) {
    const std::size_t last = name.before.rfind('/');
    auto& siblings = const_cast<JsonValue*>(value_at(config, name.before.substr(0, last)))->members;
    const auto old_member = std::ranges::find_if(siblings, [&](const auto& member) {
      return escape_pointer_segment(member.first) == name.before.substr(last + 1);
    });
    if (old_member == siblings.end()) continue;
    if (value_at(config, name.now) != nullptr) {
      throw UsageError(fmt::format("{}: {}: is an alias of {}, which is also set; keep only one",
                                   value_origin_text(old_member->second, file), name.before,
                                   name.now));
    }
    JsonValue value = std::move(old_member->second);
    siblings.erase(old_member);
    set_value(config, name.now, std::move(value));
  }
}

}  // namespace shardsim
