#pragma once

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/tools/cli/main_command.h"
#include "tests/support/built_in.h"

namespace shardsim {

/// What a command printed, and its exit status.
struct Spoken {
  int status{};
  std::string out;
  std::string err;
};

/// Runs a shardsim command line in this process and captures its output.
inline Spoken say(std::vector<std::string> arguments) {
  std::ostringstream out;
  std::ostringstream err;
  const Terminal terminal{.out = out, .err = err, .utf8 = true};
  const int status = run_command(std::move(arguments), built_in(), terminal);
  return {status, out.str(), err.str()};
}

/// Makes a new temporary folder the working directory. The destructor restores the previous one and
/// removes the folder.
class InFreshFolder {
 public:
  explicit InFreshFolder(const std::string& name)
      : before_(std::filesystem::current_path()),
        path_(std::filesystem::temp_directory_path() /
              fmt::format("shardsim_{}_{}", name, getpid())) {
    std::filesystem::remove_all(path_);
    std::filesystem::create_directories(path_);
    std::filesystem::current_path(path_);
    clear_protected_input_files();  // a new file may get the inode of an earlier test's input
  }
  InFreshFolder(const InFreshFolder&) = delete;
  InFreshFolder& operator=(const InFreshFolder&) = delete;
  ~InFreshFolder() {
    std::filesystem::current_path(before_);
    std::filesystem::remove_all(path_);
  }

 private:
  std::filesystem::path before_;
  std::filesystem::path path_;
};

}  // namespace shardsim
