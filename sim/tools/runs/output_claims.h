#pragma once

#include <filesystem>
#include <map>

#include "sim/tools/runs/own_files.h"

namespace shardsim {

/// While it exists, the files that this thread's command is going to write.
class OutputClaims {
 public:
  OutputClaims();
  OutputClaims(const OutputClaims&) = delete;
  OutputClaims& operator=(const OutputClaims&) = delete;
  ~OutputClaims();

  /// Throws UsageError if another output of the command has this path, or if one of the two needs
  /// the other's path as a folder. Does nothing outside a command.
  static void claim(const std::filesystem::path& file, Output kind);

 private:
  std::map<std::filesystem::path, Output> files_;
  OutputClaims* outer_;
};

}  // namespace shardsim
