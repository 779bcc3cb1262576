#include "sim/tools/config/find_configs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/config/nearest.h"
#include "sim/config/spellings.h"
#include "sim/engine/error.h"
#include "sim/records/whole_file.h"

namespace shardsim {

namespace fs = std::filesystem;

namespace {

/// Embedded files are unpacked below this folder, with their paths in the source tree. Results of
/// embedded configs store its name.
constexpr std::string_view kUnpackedFolder = "shardsim/embedded";

/// Writes the files to the first writable cache folder, and returns that folder.
fs::path write_files_to_cache_folder(const std::vector<EmbeddedFile>& files) {
  std::vector<fs::path> folders;
  for (const auto& [variable, below] : {std::pair{"XDG_CACHE_HOME", ""}, {"HOME", ".cache"}}) {
    const char* value = std::getenv(variable);
    if (value != nullptr && *value == '/') folders.push_back(fs::path{value} / below);
  }
  std::error_code ignored;
  folders.push_back(fs::temp_directory_path(ignored) / fmt::format("user{}", getuid()));
  for (const fs::path& outer : folders) {
    fs::path folder = outer / kUnpackedFolder;
    try {
      for (const EmbeddedFile& f : files) {
        if (file_text_or_empty(folder / f.path) != f.text)
          write_atomically(folder / f.path, f.text);
      }
      return folder;
    } catch (const RunError&) {
      if (outer == folders.back()) throw;
    }
  }
  return {};
}

const EmbeddedFile* find_embedded_file(std::string_view path) {
  const auto all = embedded_files();
  const auto found = std::ranges::find(all, path, &EmbeddedFile::path);
  return found == all.end() ? nullptr : &*found;
}

/// Adds the data files that `value`, a part of the config `files[0]`, names.
void collect_referenced_data_files(const JsonValue& value, std::vector<EmbeddedFile>& files) {
  for (const JsonValue& element : value.elements) collect_referenced_data_files(element, files);
  for (const auto& [name, member] : value.members) {
    collect_referenced_data_files(member, files);
    if (name != "file" || !member.is_string()) continue;
    const fs::path path = (fs::path{files[0].path}.parent_path() / member.text).lexically_normal();
    const EmbeddedFile* file = find_embedded_file(path.generic_string());
    if (file == nullptr) {
      throw UsageError(
          fmt::format("{}: needs {}, which is too large to be embedded; run the "
                      "config from a checkout of shardsim",
                      files[0].path, path.generic_string()));
    }
    files.push_back(*file);
  }
}

/// Reads a scenario's name and question. An unparsable config is listed under its file name.
BuiltInScenario parse_built_in_scenario(const fs::path& path, std::string_view text) {
  BuiltInScenario scenario{path.string(), path.stem().string(), {}};
  try {
    for (const auto& [key, value] : parse_json(text, path.string()).members) {
      if (key == "name") scenario.name = value.text;
      if (key == "question") scenario.question = value.text;
      if (key == "answer") scenario.answer = value.text;
      if (key == "source") scenario.source = value.text;
    }
  } catch (const UsageError&) {
  }
  return scenario;
}

bool has_configs_folder_override() {
  const char* named = std::getenv("SHARDSIM_CONFIGS");
  return named != nullptr && *named != '\0';
}

/// The paths of the built-in scenarios named `name_or_path`, or else of those whose path ends in
/// it.
std::vector<std::string> matching_scenario_paths(const std::string& name_or_path,
                                                 const std::vector<BuiltInScenario>& scenarios) {
  const std::string suffix = "/" + name_or_path + (name_or_path.ends_with(".json") ? "" : ".json");
  std::vector<std::string> by_name;
  std::vector<std::string> by_path;
  std::vector<std::string> respelled;
  for (const BuiltInScenario& c : scenarios) {
    if (c.name == name_or_path) by_name.push_back(c.path);
    if (("/" + c.path).ends_with(suffix)) by_path.push_back(c.path);
    if (is_same_name_respelled(c.name, name_or_path)) respelled.push_back(c.path);
  }
  std::error_code ignored;
  if (by_path.empty() && !fs::exists(name_or_path, ignored)) by_path = std::move(respelled);
  return by_name.empty() ? by_path : by_name;
}

/// The file that `name_or_path` names, with or without ".json"; empty if there is none.
std::string existing_config_file(const std::string& name_or_path) {
  std::error_code ignored;
  for (const std::string& file : {name_or_path, name_or_path + ".json"}) {
    if (fs::exists(file, ignored) && !fs::is_directory(file, ignored)) return file;
  }
  return {};
}

}  // namespace

fs::path unpack_scenario_to_cache_folder(const EmbeddedFile& config) {
  std::vector<EmbeddedFile> files{config};
  collect_referenced_data_files(parse_json(config.text, std::string{config.path}), files);
  return write_files_to_cache_folder(files) / config.path;
}

void unpack_data_files_for_rerun(std::string_view result_json_text) {
  if (!result_json_text.contains(kUnpackedFolder)) return;
  std::vector<EmbeddedFile> data;
  for (const EmbeddedFile& f : embedded_files()) {
    if (!f.path.starts_with("configs/")) data.push_back(f);
  }
  write_files_to_cache_folder(data);
}

fs::path configs_folder() {
  if (has_configs_folder_override()) return std::getenv("SHARDSIM_CONFIGS");
  std::error_code ignored;
  if (fs::is_directory("configs", ignored)) return "configs";
  const fs::path installed = installed_folder() / "configs";
  return fs::is_directory(installed, ignored) ? installed : fs::path{};
}

std::vector<BuiltInScenario> built_in_scenarios() {
  std::vector<BuiltInScenario> all;
  const fs::path folder = configs_folder();
  std::error_code error;
  std::error_code ignored;
  for (auto at = fs::recursive_directory_iterator{folder, error};
       !error && at != fs::recursive_directory_iterator{}; at.increment(error)) {
    if (!at->is_regular_file(ignored) || at->path().extension() != ".json") continue;
    if (at->path().filename().string().ends_with(".schema.json")) continue;
    all.push_back(parse_built_in_scenario(at->path(), file_text_or_empty(at->path())));
  }
  for (const EmbeddedFile& file : embedded_files()) {
    constexpr std::string_view kConfigs = "configs/";
    if (has_configs_folder_override() || !file.path.starts_with(kConfigs)) continue;
    const bool shadowed =
        !folder.empty() && fs::exists(folder / file.path.substr(kConfigs.size()), ignored);
    if (!shadowed) all.push_back(parse_built_in_scenario(file.path, file.text));
  }
  std::ranges::sort(all, {}, &BuiltInScenario::path);
  return all;
}

std::string built_in_config_to_extend(const std::string& name, const std::string& extending_file) {
  const auto is_named = [&](std::string_view path) { return path.ends_with("/" + name + ".json"); };
  std::error_code error;
  std::vector<std::string> matches;
  for (auto at = fs::recursive_directory_iterator{configs_folder(), error};
       !error && at != fs::recursive_directory_iterator{}; at.increment(error)) {
    std::error_code ignored;
    if (is_named(at->path().generic_string()) &&
        !fs::equivalent(at->path(), extending_file, ignored))
      matches.push_back(at->path().string());
  }
  const bool is_embedded = matches.empty();
  for (const EmbeddedFile& file : embedded_files()) {
    if (is_embedded && is_named(file.path)) matches.emplace_back(file.path);
  }
  std::ranges::sort(matches);
  if (matches.size() > 1) {
    throw UsageError("/extends",
                     fmt::format("\"{}\" is ambiguous: {}", name, fmt::join(matches, ", ")),
                     "put its folder before the name");
  }
  if (matches.empty()) return {};
  return is_embedded ? unpack_scenario_to_cache_folder(*find_embedded_file(matches[0])).string()
                     : matches[0];
}

bool is_built_in_config_of_problem(const std::string& path, std::string_view text) {
  std::error_code ignored;
  const fs::path file = fs::absolute(path, ignored).lexically_normal();
  const EmbeddedFile* problem =
      find_embedded_file(fmt::format("configs/{0}/{0}.json", file.stem().string()));
  return problem != nullptr && problem->text == text &&
         file.parent_path().filename() == file.stem();
}

bool is_built_in_scenario_name(const std::string& name_or_path) {
  return existing_config_file(name_or_path).empty() &&
         !matching_scenario_paths(name_or_path, built_in_scenarios()).empty();
}

std::string resolve_config_path(const std::string& name_or_path, std::string* note) {
  std::error_code ignored;
  std::string file = existing_config_file(name_or_path);
  const bool plain = name_or_path.find('/') == file.npos && !name_or_path.ends_with(".json");
  if (!file.empty()) {
    unpack_data_files_for_rerun(file_text_or_empty(file));
    if (!plain || note == nullptr) return file;
    const auto others = matching_scenario_paths(name_or_path, built_in_scenarios());
    if (!others.empty()) {
      *note = fmt::format("note: {} is the file {} here; the built-in scenario is {}", name_or_path,
                          file, others.front());
    }
    return file;
  }
  const std::vector<BuiltInScenario> scenarios = built_in_scenarios();
  const std::vector<std::string> matches = matching_scenario_paths(name_or_path, scenarios);
  if (matches.size() == 1) {
    const EmbeddedFile* embedded =
        fs::exists(matches[0], ignored) ? nullptr : find_embedded_file(matches[0]);
    return embedded == nullptr ? matches[0] : unpack_scenario_to_cache_folder(*embedded).string();
  }
  if (matches.size() > 1) {
    throw UsageError(fmt::format("{}: the name is ambiguous; use one of these paths: {}",
                                 name_or_path, fmt::join(matches, ", ")));
  }
  if (fs::exists(name_or_path, ignored)) return name_or_path;  // a folder
  std::vector<std::string> names;
  for (const BuiltInScenario& c : scenarios) names.insert(names.end(), {c.name, c.path});
  const std::string hint = did_you_mean(name_or_path, names);
  if (hint.empty()) return name_or_path;  // reading this file then reports the error
  throw UsageError(fmt::format("{}: there is no such file{}", name_or_path, hint));
}

}  // namespace shardsim
