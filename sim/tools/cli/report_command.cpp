#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>

#include "sim/engine/error.h"
#include "sim/records/whole_file.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/report/report_data.h"
#include "sim/tools/report/report_page.h"

namespace shardsim {

namespace {

struct ReportArguments {
  std::vector<std::string> results;
  std::string out;
  std::string figures;
  std::string data;
  std::string format;
  bool pdf{false};
  bool narrow{false};
  bool atlas{false};
  bool laboratory{false};

  bool reports_results() const {
    return !results.empty() || !figures.empty() || !data.empty() || !format.empty();
  }

  void add_options(CLI::App& command) {
    command
        .add_option("results", results,
                    "Result files, sweep folders, --out files of searches, or folders of these")
        ->type_name("");
    add_value_option(command, "-o,--out", out, "PATH",
                     "The file [report.html or report.md], or the atlas folder [atlas]");
    add_value_option(command, "--format", format, "WORD",
                     "markdown: only the decision record, with its chart as an SVG file")
        ->check(CLI::IsMember({"markdown"}));
    add_value_option(command, "--figures", figures, "DIR",
                     "Write the charts as SVG files; HTML only with --out");
    command.add_flag("--pdf", pdf, "With --figures: also write PDF files");
    command.add_flag("--narrow", narrow, "With --figures: fit one column of a two-column paper");
    add_value_option(command, "--data", data, "FILE",
                     "Write the report's data as JSON; HTML only with --out");
    command.add_flag("--atlas", atlas,
                     "Build a site with the stored results of all built-in scenarios");
    command.add_flag(
        "--laboratory", laboratory,
        "Build an interactive page that compares placement strategies, also on your keys");
  }
};

int write_scenario_catalog(const Session& session, const ReportArguments& arguments) {
  if (arguments.reports_results()) {
    throw UsageError("report: --atlas shows the built-in scenarios and takes only --out");
  }
  const std::filesystem::path folder = arguments.out.empty() ? "atlas" : arguments.out;
  check_writable(folder / "index.html");
  for (const std::string& config : write_scenario_html_pages(folder, session.registries)) {
    print_message(session.terminal, fmt::format("warning: left out: {}: has no reference result; "
                                                "results/reference/make --missing writes it",
                                                config));
  }
  print_document(session, Document{}.verbatim("Atlas: " + (folder / "index.html").string()));
  return kGood;
}

int write_laboratory_report(const Session& session, const ReportArguments& arguments) {
  if (arguments.atlas || arguments.reports_results()) {
    throw UsageError("report: --laboratory takes only --out; reports of `partition` include it");
  }
  const std::string out = arguments.out.empty() ? "laboratory.html" : arguments.out;
  check_writable(out);
  require_laboratory_wasm_module();
  write_atomically(out, render_html_report("{}", true));
  print_document(session, Document{}.verbatim("Laboratory: " + out));
  return kGood;
}

int write_report(const Session& session, const ReportArguments& arguments) {
  if (arguments.laboratory) return write_laboratory_report(session, arguments);
  if (arguments.atlas) return write_scenario_catalog(session, arguments);
  if (arguments.results.empty()) {
    throw UsageError("report: give result files or sweep folders, or --atlas or --laboratory");
  }
  const bool markdown = !arguments.format.empty();
  if ((arguments.pdf || arguments.narrow) && arguments.figures.empty() && !markdown) {
    throw UsageError(
        fmt::format("report: --{} needs --figures DIR", arguments.pdf ? "pdf" : "narrow"));
  }
  const ReportData data = load_report_data(arguments.results, &session.registries);
  for (const std::string& why : data.left_out)
    print_message(session.terminal, "warning: left out: " + why);
  const bool page =
      markdown || !arguments.out.empty() || (arguments.figures.empty() && arguments.data.empty());
  std::string out = arguments.out;
  if (out.empty()) out = markdown ? "report.md" : "report.html";
  // Building the page can take a minute, so the path is checked first.
  if (page) check_writable(out);
  if (!arguments.data.empty()) {
    write_atomically(arguments.data, report_json(data));
    print_document(session, Document{}.verbatim("Data: " + arguments.data));
  }
  const std::filesystem::path figures{arguments.figures};
  if (!figures.empty()) check_writable(figures / "figure.svg");
  const FigureFiles files{.pdf = arguments.pdf, .narrow = arguments.narrow};
  if (markdown) {
    write_markdown_report(data.json, out, figures, files);
  } else if (page) {
    const bool placements = data.json.find("\"placed\":") != std::string::npos;
    write_atomically(out, render_html_report(data.json, placements));
  }
  if (page) print_document(session, Document{}.verbatim("Report: " + out));
  if (!figures.empty()) {
    write_svgs(data.json, figures, files);
    print_document(session, Document{}.verbatim("Figures: " + arguments.figures));
  }
  return kGood;
}

}  // namespace

constinit const Command commands::report{
    .name = "report",
    .summary = "Write results as an HTML or Markdown report with charts",
    .examples = R"(Examples:
  shardsim report results/hot_keys                  writes report.html
  shardsim report results/hot_keys --format markdown   report.md, for a design document
  shardsim report a.json b.json -o a_and_b.html     results side by side
  shardsim report results/hot_keys --figures docs   SVG files, for a paper or a README
  shardsim report --atlas                           atlas/index.html: all built-in scenarios
  shardsim report --laboratory                      laboratory.html: placements with sliders)",
    .add_options = &add_options<ReportArguments, write_report>};

}  // namespace shardsim
