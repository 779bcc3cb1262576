#include "sim/tools/config/extended_files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "sim/config/nearest.h"
#include "sim/config/quantities.h"
#include "sim/config/spellings.h"
#include "sim/config/value_origin.h"
#include "sim/engine/error.h"
#include "sim/tools/config/config_text.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/merged_config.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/stored_origins.h"
#include "sim/tools/results/result_members.h"

namespace shardsim {

namespace {

/// `keys` joins the keys that lead to the value. A key of a sweep or design is itself a path.
bool is_path_of_input_file(const std::string& keys, const JsonValue& value) {
  if (!value.is_string() || value.text.empty() || value.text == "-") return false;
  if (keys.ends_with("/rate"))
    return !parse_rate_steps(value).value.value_or(RateSteps{}).file.empty();
  const bool may_be_column = keys.contains("/table/");
  return (keys.ends_with("/file") && !may_be_column) || keys.ends_with("/lab/key_file") ||
         keys.ends_with("/lab/shard_list");
}

void for_each_relative_path(JsonValue& value, const std::string& keys, const auto& visit) {
  if (is_path_of_input_file(keys, value) && std::filesystem::path{value.text}.is_relative())
    visit(value.text);
  for (JsonValue& element : value.elements) for_each_relative_path(element, keys, visit);
  for (auto& [key, member] : value.members)
    for_each_relative_path(member, keys + to_json_pointer(key), visit);
}

/// Returns whether it has changed a path.
bool locate_files_of_option(JsonValue& value, const std::string& pointer,
                            const std::string& config_folder) {
  const std::string axis = setting_of_grid_axis(pointer);
  bool is_changed = false;
  for_each_relative_path(value, axis.empty() ? pointer : axis, [&](std::string& path) {
    std::error_code missing;
    if (std::filesystem::exists(std::filesystem::path{config_folder} / path, missing) ||
        !std::filesystem::exists(path, missing))
      return;
    path = std::filesystem::absolute(path, missing).lexically_normal().string();
    is_changed = true;
  });
  return is_changed;
}

bool is_same_config_file(const std::string& a, const std::string& b) {
  std::error_code missing;
  return std::filesystem::equivalent(a, b, missing);
}

class ExtendedFileReader {
 public:
  void inline_into(JsonValue& config, const std::string& file) {
    JsonValue* extends = config.find("extends");
    if (extends == nullptr) return;
    if (extends->is_object()) inline_into(*extends, file);
    if (extends->is_string()) *extends = extended_config(*extends, file);
    // Short names and the reports of stored sweeps read these without a merge.
    for (const std::string setting : {"/system", "/matters"}) {
      const JsonValue* inherited = value_at(config, "/extends" + setting);
      if (inherited != nullptr && value_at(config, setting) == nullptr)
        set_value(config, setting, *inherited);
    }
  }

 private:
  JsonValue extended_config(const JsonValue& extends, const std::string& file) {
    chain_.push_back(file);
    const std::string path = find_file(extends);
    JsonValue base = read_file(path, extends);
    inline_into(base, path);
    const auto folder_of = [](const std::string& name) {
      return std::filesystem::absolute(name.empty() ? "." : name).parent_path().lexically_normal();
    };
    rebase_config_paths(base, folder_of(path).lexically_proximate(folder_of(file)));
    return base;
  }

  UsageError error_at(const JsonValue& extends, std::string what, std::string instead) const {
    return UsageError{Problem{Problem::Kind::error, "/extends", std::move(what), std::move(instead),
                              value_origin_text(extends, chain_.back())}};
  }

  std::string find_file(const JsonValue& extends) const {
    const std::string& name = extends.text;
    const std::filesystem::path written{name};
    if (!written.has_extension()) {
      if (std::string path = built_in_config_to_extend(name, chain_.back()); !path.empty())
        return path;
    }
    const std::string path =
        (std::filesystem::path{chain_.back()}.parent_path() / written).lexically_normal().string();
    for (const std::string& candidate : {path, path + ".json"}) {
      std::error_code missing;
      if (std::filesystem::is_regular_file(candidate, missing)) return candidate;
    }
    std::vector<std::string> names;
    for (const BuiltInScenario& scenario : built_in_scenarios()) names.push_back(scenario.name);
    for (const std::string& other : names) {
      if (!is_same_name_respelled(other, name)) continue;
      if (std::string found = built_in_config_to_extend(other, chain_.back()); !found.empty())
        return found;
    }
    const std::string hint = did_you_mean(written.stem().string(), names);
    throw error_at(extends,
                   written.has_extension()
                       ? fmt::format("there is no file {}{}", path, hint)
                       : fmt::format("there is no built-in scenario or file \"{}\"{}", name, hint),
                   hint.empty() ? "`shardsim list` shows the scenarios" : "");
  }

  JsonValue read_file(const std::string& path, const JsonValue& extends) const {
    constexpr std::size_t kMaxChain = 20;
    if (std::ranges::any_of(chain_, [&](const auto& f) { return is_same_config_file(f, path); })) {
      throw error_at(extends,
                     fmt::format("a cycle: {} extends {}", fmt::join(chain_, " extends "), path),
                     "remove one \"extends\"");
    }
    if (chain_.size() >= kMaxChain) {
      throw error_at(extends, fmt::format("more than {} configs extend each other", kMaxChain),
                     "merge some");
    }
    const std::string text = read_config_text(path);
    JsonValue base = parse_json(text, path);
    if (is_result_json(text))
      throw error_at(extends, path + " is a result", "extend its config, or run it with --set");
    if (!base.is_object()) throw error_at(extends, path + " is not an object { … }", "");
    drop_uninherited_settings(base);
    if (is_built_in_config_of_problem(path, text)) mark_all_settings_as_assumed(base);
    const auto file = std::make_shared<const std::string>(path);
    for_each_json_value(base, [&](JsonValue& value) { value.file = file; });
    return base;
  }

  std::vector<std::string> chain_;  ///< the files so far, of which each extends the next
};

}  // namespace

void inline_extended_files(JsonValue& config, const std::string& file) {
  ExtendedFileReader{}.inline_into(config, file);
}

void rebase_config_paths(JsonValue& config, const std::filesystem::path& folder) {
  for_each_relative_path(config, "", [&](std::string& path) {
    path = (folder / path).lexically_normal().generic_string();
  });
}

void locate_files_of_options(ConfigOverrides& options, const std::string& config_folder) {
  for (std::string& set : options.set) {
    const std::size_t equals = set.find('=');
    if (equals == set.npos) continue;
    JsonValue value = option_value(set.substr(equals + 1), "--set");
    if (locate_files_of_option(value, to_json_pointer(set.substr(0, equals)), config_folder))
      set.replace(equals + 1, set.npos, value.is_string() ? value.text : compact_json_text(value));
  }
  for (auto& [pointer, value] : options.values)
    locate_files_of_option(value, pointer, config_folder);
}

}  // namespace shardsim
