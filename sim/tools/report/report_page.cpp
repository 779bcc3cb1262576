#include "sim/tools/report/report_page.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <optional>

#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

namespace {

/// The module of the laboratory, and what it shows at first, as JSON.
constexpr const char* kLaboratory = "laboratory.json";

/// Runs the script that builds the page. The script does nothing if the page is newer than its
/// sources.
void build(const std::filesystem::path& script) {
  std::FILE* pipe = ::popen(("/bin/sh " + shell_word(script.string())).c_str(), "r");
  if (pipe == nullptr) throw RunError(fmt::format("{}: can't be run", script.string()));
  std::string complaint;
  for (int c = std::fgetc(pipe); c != EOF; c = std::fgetc(pipe)) complaint += static_cast<char>(c);
  if (::pclose(pipe) == 0) return;
  while (complaint.ends_with('\n')) complaint.pop_back();
  throw RunError(complaint);
}

/// The folder with page.html and figures.mjs: $SHARDSIM_REPORT, else the installed one, else that
/// of the source tree, where they are built first. Empty if they are inside the binary.
std::filesystem::path page_folder() {
  const char* named = std::getenv("SHARDSIM_REPORT");
  if (named != nullptr && *named != '\0') return named;
  if (bundled_file("report/page.html")) return {};
  std::error_code ignored;
  const std::filesystem::path installed = installed_folder();
  if (!installed.empty() && std::filesystem::exists(installed / "report/page.html", ignored)) {
    return installed / "report";
  }
  const std::filesystem::path source = source_folder();
  if (source.empty() || !std::filesystem::exists(source / "report/build", ignored)) {
    throw RunError(
        "this binary has no report page, and the source tree that it was built from is not here; "
        "use a package or the standalone binary (cmake --workflow --preset package)");
  }
  build(source / "report/build");
  return source / "build/report";
}

/// A file from page_folder(); empty if there is none.
std::string page_file(const std::filesystem::path& folder, const std::string& name) {
  if (folder.empty()) return std::string{bundled_file("report/" + name).value_or("")};
  std::error_code unknown;
  return std::filesystem::exists(folder / name, unknown) ? read_whole(folder / name) : "";
}

/// A copy of a script in a private temporary folder.
class TemporaryScript {
 public:
  TemporaryScript(const std::string& name, const std::string& text) {
    std::string folder = std::filesystem::temp_directory_path() / "shardsim-XXXXXX";
    if (::mkdtemp(folder.data()) == nullptr) throw cannot_write(folder, errno);
    path_ = std::filesystem::path{folder} / name;
    write_atomically(path_, text);
  }
  TemporaryScript(const TemporaryScript&) = delete;
  TemporaryScript& operator=(const TemporaryScript&) = delete;
  ~TemporaryScript() {
    std::error_code ignored;
    std::filesystem::remove_all(path_.parent_path(), ignored);
  }
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

}  // namespace

void check_laboratory() {
  // The file is empty if the module could not be compiled.
  if (!page_file(page_folder(), kLaboratory).empty()) return;
  throw RunError(
      "there is no laboratory here, since it is compiled by clang for WebAssembly; in the source, "
      "cmake/install_packages laboratory installs what that needs");
}

std::string report_page(const std::string& data, bool laboratory) {
  constexpr std::string_view kPlace = "{{data}}";
  constexpr std::string_view kPlaceOfLaboratory = "{{laboratory}}";
  const std::filesystem::path folder = page_folder();
  std::string page =
      folder.empty() ? page_file(folder, "page.html") : read_whole(folder / "page.html");
  if (const std::size_t at = page.find(kPlaceOfLaboratory); at != std::string::npos) {
    const std::string module = laboratory ? page_file(folder, kLaboratory) : "";
    page.replace(at, kPlaceOfLaboratory.size(),
                 module.empty() ? ""
                                : R"(<script type="application/json" id="laboratory">)" + module +
                                      "</script>");
  }
  const std::size_t place = page.find(kPlace);
  if (place == std::string::npos) throw RunError("the page has no place for the data");
  // The data is put into an HTML element. A "<" in the data might end that element, so it is
  // escaped.
  std::string safe;
  for (const char c : data) safe += c == '<' ? std::string{"\\u003c"} : std::string{c};
  return page.replace(place, kPlace.size(), safe);
}

void draw_figures(const std::string& data, const std::filesystem::path& folder, FigureFiles files) {
  const std::string name = "figures.mjs";
  const std::filesystem::path page = page_folder();
  std::optional<TemporaryScript> copy;
  const std::string program =
      page.empty() ? copy.emplace(name, page_file(page, name)).path() : page / name;
  if (std::system("command -v node >/dev/null") != 0) {
    throw RunError(
        "figures are drawn by node, which is not installed: sudo apt-get install -y nodejs");
  }
  if (files.pdf && std::system("command -v rsvg-convert >/dev/null") != 0) {
    throw RunError(
        "PDF files are made by rsvg-convert, which is not installed: sudo apt-get install -y "
        "librsvg2-bin");
  }
  // The data is passed in a temporary file and not in a pipe. If the other program failed to read
  // the pipe, writing to it would end this process.
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file{std::tmpfile(), &std::fclose};
  if (file == nullptr) throw cannot_write(std::filesystem::temp_directory_path(), errno);
  write_all(fileno(file.get()), data, std::filesystem::temp_directory_path());
  const std::string command =
      fmt::format("node {} {} {} {} </dev/fd/{}", shell_word(program),
                  shell_word(std::filesystem::absolute(folder).string()), files.narrow ? 336 : 720,
                  files.pdf ? "pdf" : "", fileno(file.get()));
  if (std::system(command.c_str()) != 0) {
    throw RunError(fmt::format("{}: the figures could not be drawn", folder.string()));
  }
  remember_written(folder);
}

}  // namespace shardsim
