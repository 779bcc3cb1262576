#include "sim/tools/config/program_files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdint>

#if __has_include(<mach-o/dyld.h>)
#include <mach-o/dyld.h>
#endif

#include "sim/engine/error.h"
#include "sim/records/whole_file.h"

namespace shardsim {

namespace {

std::filesystem::path executable_path() {
  std::error_code unknown;
#if __has_include(<mach-o/dyld.h>)
  std::array<char, 4096> path{};
  std::uint32_t size = path.size();
  if (_NSGetExecutablePath(path.data(), &size) != 0) return {};
  return std::filesystem::canonical(path.data(), unknown);
#else
  return std::filesystem::canonical("/proc/self/exe", unknown);
#endif
}

/// `report` runs scripts from these folders. Below /tmp, anybody could create one at the expected
/// path, so it must belong to the user, to root or to the owner of the binary.
std::filesystem::path folder_if_owner_is_trusted(const std::filesystem::path& folder) {
  struct stat status{};
  if (::stat(folder.c_str(), &status) != 0 || !S_ISDIR(status.st_mode)) return {};
  const uid_t owner = status.st_uid;
  const bool trusted = owner == 0 || owner == ::geteuid() ||
                       (::stat(executable_path().c_str(), &status) == 0 && owner == status.st_uid);
  return trusted ? folder : std::filesystem::path{};
}

}  // namespace

std::span<const EmbeddedFile>& bundled_files() {
  static std::span<const EmbeddedFile> files;
  return files;
}

std::optional<std::string_view> bundled_file(std::string_view path) {
  const auto found = std::ranges::find(bundled_files(), path, &EmbeddedFile::path);
  if (found == bundled_files().end()) return {};
  return found->text;
}

std::filesystem::path source_folder() { return folder_if_owner_is_trusted(build_paths().source); }

std::filesystem::path installed_folder() {
  const std::filesystem::path executable = executable_path();
  if (executable.empty()) return {};
  return folder_if_owner_is_trusted(
      (executable.parent_path() / build_paths().share_from_bin).lexically_normal());
}

std::string file_text_or_empty(const std::filesystem::path& path) {
  try {
    std::error_code error;
    return std::filesystem::is_regular_file(path, error) ? read_entire_file(path) : "";
  } catch (const UsageError&) {  // for example without read permission
    return {};
  }
}

}  // namespace shardsim
