#include "sim/tools/config/find_configs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/config/nearest.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

namespace {

/// Below this folder the embedded files have the same paths as in the source. Its name is in the
/// results of embedded configs.
constexpr std::string_view kUnpackedFolder = "shardsim/embedded";

/// Folders that may take the files, the best first.
std::vector<std::filesystem::path> folders_for_files() {
  std::vector<std::filesystem::path> all;
  const auto add = [&all](const char* variable, const char* below) {
    const char* value = std::getenv(variable);
    if (value != nullptr && *value == '/') all.push_back(std::filesystem::path{value} / below);
  };
  add("XDG_CACHE_HOME", "");
  add("HOME", ".cache");
  std::error_code ignored;
  all.push_back(std::filesystem::temp_directory_path(ignored) / fmt::format("user{}", getuid()));
  return all;
}

/// Writes these files, unless they are there already, and returns their folder.
std::filesystem::path write_below_cache(const std::vector<EmbeddedFile>& files) {
  const std::vector<std::filesystem::path> folders = folders_for_files();
  for (const std::filesystem::path& outer : folders) {
    std::filesystem::path folder = outer / kUnpackedFolder;
    try {
      for (const EmbeddedFile& f : files) {
        std::error_code ignored;
        const std::filesystem::path file = folder / f.path;
        if (std::filesystem::is_regular_file(file, ignored) && read_whole(file) == f.text) continue;
        write_atomically(file, f.text);
      }
      return folder;
    } catch (const RunError&) {
      if (outer == folders.back()) throw;
    }
  }
  return {};
}

/// The values of all members "file" in a config.
void add_named_files(const JsonValue& value, std::vector<std::string>& files) {
  for (const auto& [name, member] : value.members) {
    if (name == "file" && member.is_string()) files.push_back(member.text);
    add_named_files(member, files);
  }
  for (const JsonValue& element : value.elements) add_named_files(element, files);
}

const EmbeddedFile* embedded_file(std::string_view path) {
  const auto all = embedded_files();
  const auto found = std::ranges::find(all, path, &EmbeddedFile::path);
  return found == all.end() ? nullptr : &*found;
}

}  // namespace

std::filesystem::path unpacked(const EmbeddedFile& config) {
  const std::filesystem::path path{config.path};
  std::vector<std::string> named;
  add_named_files(parse_json(config.text, path.string()), named);
  std::vector<EmbeddedFile> files{config};
  for (const std::string& name : named) {
    const std::string needed = (path.parent_path() / name).lexically_normal().generic_string();
    const EmbeddedFile* file = embedded_file(needed);
    if (file == nullptr) {
      throw UsageError(fmt::format(
          "{}: needs {}, which is too large to be a part of this program; get the source of "
          "shardsim, and run the config in its folder",
          config.path, needed));
    }
    files.push_back(*file);
  }
  return write_below_cache(files) / path;
}

void unpack_data_for(std::string_view text) {
  if (text.find(kUnpackedFolder) == std::string_view::npos) return;
  std::vector<EmbeddedFile> data;
  for (const EmbeddedFile& f : embedded_files()) {
    if (!f.path.starts_with("configs/")) data.push_back(f);
  }
  write_below_cache(data);
}

namespace {

/// The name and the question of a config. If the config can't be read, it still gets a name, so
/// that it is listed.
ReadyConfig ready_config(const std::filesystem::path& path, std::string_view text) {
  ReadyConfig ready{path.string(), path.stem().string(), {}};
  try {
    const JsonValue config = parse_json(text, path.string());
    if (const JsonValue* name = config.find("name")) ready.name = name->text;
    if (const JsonValue* question = config.find("question")) ready.question = question->text;
  } catch (const UsageError&) {  // the name of the file is enough
  }
  return ready;
}

std::string text_if_readable(const std::filesystem::path& path) {
  try {
    return read_whole(path);
  } catch (const UsageError&) {
    return {};
  }
}

bool folder_is_chosen() {
  const char* named = std::getenv("SHARDSIM_CONFIGS");
  return named != nullptr && *named != '\0';
}

/// The configs inside the program, unless `folder` has a file in the same place.
void add_embedded(const std::filesystem::path& folder, std::vector<ReadyConfig>& all) {
  std::error_code ignored;
  for (const EmbeddedFile& file : embedded_files()) {
    constexpr std::string_view kConfigs = "configs/";
    if (!file.path.starts_with(kConfigs)) continue;
    const std::filesystem::path same = folder / file.path.substr(kConfigs.size());
    if (!folder.empty() && std::filesystem::exists(same, ignored)) continue;
    all.push_back(ready_config(file.path, file.text));
  }
}

/// The path of a ready config that can be read.
std::string readable_path(const std::string& path) {
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored)) return path;
  const auto files = embedded_files();
  const auto file = std::ranges::find(files, path, &EmbeddedFile::path);
  return file == files.end() ? path : unpacked(*file).string();
}

/// Whether a path ends in `written`, with or without ".json".
bool ends_in(std::string path, const std::string& written) {
  if (!written.ends_with(".json")) path.resize(path.size() - std::string_view{".json"}.size());
  return path == written || path.ends_with("/" + written);
}

}  // namespace

std::filesystem::path configs_folder() {
  if (folder_is_chosen()) return std::getenv("SHARDSIM_CONFIGS");
  std::error_code ignored;
  if (std::filesystem::is_directory("configs", ignored)) return "configs";
  const std::filesystem::path installed = installed_folder() / "configs";
  return std::filesystem::is_directory(installed, ignored) ? installed : std::filesystem::path{};
}

std::vector<ReadyConfig> ready_configs() {
  std::vector<ReadyConfig> all;
  const std::filesystem::path folder = configs_folder();
  std::error_code error;
  std::error_code ignored;
  for (auto at = std::filesystem::recursive_directory_iterator{folder, error};
       !error && at != std::filesystem::recursive_directory_iterator{}; at.increment(error)) {
    if (!at->is_regular_file(ignored) || at->path().extension() != ".json") continue;
    if (at->path().filename().string().ends_with(".schema.json")) continue;
    all.push_back(ready_config(at->path(), text_if_readable(at->path())));
  }
  if (!folder_is_chosen()) add_embedded(folder, all);
  std::ranges::sort(all, {}, &ReadyConfig::path);
  return all;
}

namespace {

/// The ready configs that `written` may mean: those with this name, or else those whose path ends
/// like this.
std::vector<std::string> ready_paths(const std::string& written,
                                     const std::vector<ReadyConfig>& ready) {
  std::vector<std::string> called;
  std::vector<std::string> ending;
  for (const ReadyConfig& c : ready) {
    if (c.name == written) called.push_back(c.path);
    if (ends_in(c.path, written)) ending.push_back(c.path);
  }
  return called.empty() ? ending : called;
}

/// The file that `written` names, with or without ".json"; empty if there is none.
std::string file_meant(const std::string& written) {
  std::error_code ignored;
  for (const std::string& file : {written, written + ".json"}) {
    if (std::filesystem::exists(file, ignored) && !std::filesystem::is_directory(file, ignored)) {
      return file;
    }
  }
  return {};
}

}  // namespace

bool names_built_in(const std::string& written) {
  return file_meant(written).empty() && !ready_paths(written, ready_configs()).empty();
}

std::string config_meant(const std::string& written, const Terminal* notes) {
  std::error_code ignored;
  std::string file = file_meant(written);
  const bool plain = written.find('/') == std::string::npos && !written.ends_with(".json");
  if (!file.empty()) {
    if (std::filesystem::is_regular_file(file, ignored)) unpack_data_for(read_whole(file));
    if (!plain || notes == nullptr) return file;
    const std::vector<std::string> others = ready_paths(written, ready_configs());
    if (!others.empty()) {
      notes->err << fmt::format("shardsim: note: {} is the file {} here; the ready config is {}\n",
                                written, file, others.front());
    }
    return file;
  }
  const std::vector<ReadyConfig> ready = ready_configs();
  const std::vector<std::string> meant = ready_paths(written, ready);
  if (meant.size() == 1) return readable_path(meant.front());
  if (meant.size() > 1) {
    throw UsageError(fmt::format("{}: there is more than one; name it by its path: {}", written,
                                 fmt::join(meant, ", ")));
  }
  if (std::filesystem::exists(written, ignored)) return written;  // a folder
  std::vector<std::string> names;
  for (const ReadyConfig& c : ready) names.insert(names.end(), {c.name, c.path});
  const std::string hint = did_you_mean(written, names);
  if (hint.empty()) return written;  // reading this file then reports the error
  throw UsageError(fmt::format("{}: there is no such file{}", written, hint));
}

}  // namespace shardsim
