#include "sim/tools/output/report_page.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>

#include "sim/config/json_text.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin_process.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/output/advisor_hooks.h"
#include "sim/tools/output/report_run.h"
#include "sim/tools/output/report_scorecard.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

/// The laboratory's WebAssembly module and its initial results.
constexpr const char* kLaboratoryFile = "laboratory.json";

/// Runs the report page's build script, which installs the packages that are missing and does
/// nothing if the page is up to date.
void build_report_page_assets(const std::filesystem::path& script, bool needs_laboratory) {
  std::optional<FinishedProgram> build = run_program(
      {"/bin/sh", script.string(), needs_laboratory ? "--install-laboratory" : "--install"});
  if (!build) throw RunError(fmt::format("{}: can't be run", script.string()));
  if (build->succeeded) return;
  while (build->output.ends_with('\n')) build->output.pop_back();
  throw RunError(build->output);
}

/// The folder with page.html and figures.mjs: $SHARDSIM_REPORT, else the installed one, else that
/// of the source tree, where they are built first. Empty if they are inside the binary.
std::filesystem::path report_assets_folder(bool needs_laboratory = false) {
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
        "this binary has no report page, and the source tree is not available; "
        "use a package or the standalone binary (cmake --workflow --preset package)");
  }
  build_report_page_assets(source / "report/build", needs_laboratory);
  return source / "build/report";
}

/// A file from report_assets_folder(); empty if there is none.
std::string read_report_asset(const std::filesystem::path& folder, const std::string& name) {
  if (folder.empty()) return std::string{bundled_file("report/" + name).value_or("")};
  std::error_code unknown;
  return std::filesystem::exists(folder / name, unknown) ? read_entire_file(folder / name) : "";
}

/// Names the point of each warning as the terminal does.
void add_points_of_warnings(nlohmann::ordered_json& warnings) {
  for (nlohmann::ordered_json& warning : warnings) {
    const auto values = warning.value("point", nlohmann::ordered_json::object());
    Selection point;
    for (const auto& [setting, value] : values.items())
      point.emplace_back(setting, json_text(value));
    if (!point.empty()) warning["at"] = full_selection_text(point);
  }
}

/// Adds what data files do not store: the dimension of each metric, the names of the warnings'
/// points, the tables of a sharding plan, and what the files of earlier releases lack.
std::string with_derived_members(const std::string& data) try {
  nlohmann::ordered_json report = nlohmann::ordered_json::parse(data);
  if (!report.contains("sections")) return data;
  for (nlohmann::ordered_json& section : report["sections"]) {
    for (nlohmann::ordered_json& metric : section.at("metrics")) {
      const std::string pointer = metric_pointer_for_first_strategy(metric.at("pointer"));
      metric["dimension"] = dimension_name(dimension_of_metric(pointer));
    }
    if (section.contains("warnings")) add_points_of_warnings(section["warnings"]);
    if (section.contains("scorecards")) add_missing_marks(section["scorecards"]);
    if (section.contains("event_effects")) {
      nlohmann::ordered_json table{{"table", section["event_effects"]}};
      section["findings"].push_back(std::move(table));
    }
    if (section.contains("sharding"))
      section["sharding"]["tables"] = advisor::report_tables(section["sharding"]);
  }
  return json_text(report);
} catch (const nlohmann::json::exception& e) {
  throw UsageError(fmt::format("report: a result was edited or is damaged: {}", e.what()));
}

/// A private temporary folder, which is removed with its files.
struct TemporaryFolder {
  std::string path = std::filesystem::temp_directory_path() / "shardsim-XXXXXX";

  TemporaryFolder() {
    if (::mkdtemp(path.data()) == nullptr) throw make_write_error(path, errno);
  }
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  ~TemporaryFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
  }
};

/// Runs figures.mjs on a report's data. `report/src/files.js` describes `request` and the result.
nlohmann::json run_figure_program(const std::string& data, const nlohmann::ordered_json& request) {
  const std::string name = "figures.mjs";
  const std::filesystem::path page = report_assets_folder();
  std::optional<TemporaryFolder> copy;
  const std::string program = (page.empty() ? copy.emplace().path : page.string()) + "/" + name;
  if (page.empty()) write_atomically(program, read_report_asset(page, name));
  // A pipe would raise SIGPIPE here if node exited before reading the data.
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file{std::tmpfile(), &std::fclose};
  if (file == nullptr) throw make_write_error(std::filesystem::temp_directory_path(), errno);
  write_all(fileno(file.get()), with_derived_members(data), std::filesystem::temp_directory_path());
  ::lseek(fileno(file.get()), 0, SEEK_SET);
  const std::optional<FinishedProgram> node =
      run_program({"node", std::filesystem::absolute(program).string(), json_text(request)},
                  fileno(file.get()));
  if (!node) {
    throw RunError(
        "--figures and --format markdown need node (Node.js 26), which is not installed");
  }
  nlohmann::json drawn = nlohmann::json::parse(node->output, nullptr, false);
  if (!node->succeeded || !drawn.is_object()) throw RunError("the charts could not be drawn");
  if (drawn.contains("refusal")) throw UsageError("report: " + drawn["refusal"].get<std::string>());
  return drawn;
}

/// Writes charts into `folder`, and then the Markdown file unless its path is empty.
std::vector<std::string> write_charts_and_markdown(const std::string& data,
                                                   const std::filesystem::path& folder,
                                                   const FigureFiles& files, bool all_charts,
                                                   const std::filesystem::path& markdown) {
  if (files.pdf && !run_program({"rsvg-convert", "--version"})) {
    throw RunError(
        "--pdf needs rsvg-convert, which is not installed: sudo apt-get install -y librsvg2-bin");
  }
  const nlohmann::json drawn = run_figure_program(data, {{"folder", folder.string()},
                                                         {"style", files.paper    ? "paper"
                                                                   : files.narrow ? "narrow"
                                                                                  : "wide"},
                                                         {"all", all_charts},
                                                         {"report", markdown.string()}});
  const auto stem_of = [&](const nlohmann::json& chart) {
    return (folder / chart.at("name").get<std::string>()).string();
  };
  for (const nlohmann::json& chart : drawn.at("charts")) {
    check_replaceable(stem_of(chart) + ".svg", Output::svg, files.outputs);
    if (files.pdf) check_replaceable(stem_of(chart) + ".pdf", Output::pdf, files.outputs);
  }
  std::vector<std::string> written;
  for (const nlohmann::json& chart : drawn.at("charts")) {
    const std::string stem = stem_of(chart);
    write_output(written.emplace_back(stem + ".svg"), Output::svg,
                 chart.at("svg").get<std::string>(), files.outputs);
    if (!files.pdf) continue;
    const std::optional<FinishedProgram> pdf = run_program(
        {"rsvg-convert", "--format=pdf", std::filesystem::absolute(written.back()).string()});
    if (!pdf || !pdf->succeeded) throw RunError(written.back() + ": can't be converted to PDF");
    write_output(written.emplace_back(stem + ".pdf"), Output::pdf, pdf->output, files.outputs);
  }
  if (markdown.empty()) return written;
  write_output(markdown, Output::markdown,
               fmt::format("{}\n{}\n", drawn.at("markdown").get<std::string>(), kMarkdownSignature),
               files.outputs);
  return written;
}

}  // namespace

void require_laboratory_wasm_module() {
  if (!read_report_asset(report_assets_folder(true), kLaboratoryFile).empty()) return;
  throw RunError(
      "the laboratory was not compiled, which needs clang for WebAssembly; run this command in a "
      "checkout");
}

std::string render_html_report(const std::string& data, bool laboratory) {
  constexpr std::string_view kDataMarker = "{{data}}";
  constexpr std::string_view kLaboratoryMarker = "{{laboratory}}";
  const std::filesystem::path folder = report_assets_folder();
  std::string page = folder.empty() ? read_report_asset(folder, "page.html")
                                    : read_entire_file(folder / "page.html");
  if (const std::size_t at = page.find(kLaboratoryMarker); at != std::string::npos) {
    const std::string module = laboratory ? read_report_asset(folder, kLaboratoryFile) : "";
    page.replace(at, kLaboratoryMarker.size(),
                 module.empty() ? ""
                                : R"(<script type="application/json" id="laboratory">)" + module +
                                      "</script>");
  }
  const std::size_t place = page.find(kDataMarker);
  if (place == std::string::npos) throw RunError("page.html has no {{data}} placeholder");
  // An unescaped "<" could close the script element that holds the data.
  std::string escaped;
  for (const char c : with_derived_members(data))
    escaped += c == '<' ? std::string{"\\u003c"} : std::string{c};
  return page.replace(place, kDataMarker.size(), escaped);
}

std::vector<std::string> write_svgs(const std::string& data, const std::filesystem::path& folder,
                                    const FigureFiles& files) {
  return write_charts_and_markdown(data, folder, files, true, {});
}

std::vector<std::string> write_markdown_report(const std::string& data,
                                               const std::filesystem::path& file,
                                               const std::filesystem::path& chart_folder,
                                               const FigureFiles& files) {
  return write_charts_and_markdown(data, chart_folder.empty() ? file.parent_path() : chart_folder,
                                   files, !chart_folder.empty(), file);
}

}  // namespace shardsim
