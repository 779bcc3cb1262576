#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace shardsim {

// Where the program finds its own files: inside the binary, in its installation, or in the source
// tree that it was built from. It never searches for them.

/// A file inside the binary.
struct EmbeddedFile {
  std::string_view path;  ///< as in the source tree: "configs/kv_store/hot_keys.json"
  std::string_view text;
};

/// The built-in scenarios and their data, ordered by path (cmake/embed.cmake).
std::span<const EmbeddedFile> embedded_files();

/// The report page and the reference results. Only the standalone binary has them
/// (cmake/standalone.cmake).
std::span<const EmbeddedFile>& bundled_files();
std::optional<std::string_view> bundled_file(std::string_view path);

/// Paths that CMake fixes at build time.
struct BuildPaths {
  std::string_view source;          ///< empty in packages
  std::string_view share_from_bin;  ///< relative, so that an installation can be moved
};
BuildPaths build_paths();

/// The source tree that this program was built from. Empty if it is gone or not trusted.
std::filesystem::path source_folder();
/// The data folder of this program's installation. Empty if it is missing or not trusted.
std::filesystem::path installed_folder();

/// The text of a regular file; empty if there is no such file or it is unreadable.
std::string file_text_or_empty(const std::filesystem::path& path);

}  // namespace shardsim
