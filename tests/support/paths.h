#pragma once

#include <string>
#include <string_view>

namespace shardsim {

// Absolute paths. Only paths.cpp contains them, so checkouts share all other objects in ccache.
extern const char* const kSourceDir;
extern const char* const kBinaryPath;

inline std::string source_path(std::string_view relative) {
  return std::string{kSourceDir}.append("/").append(relative);
}

}  // namespace shardsim
