#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>

#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/report/atlas.h"
#include "sim/tools/report/report_data.h"
#include "sim/tools/report/report_page.h"

namespace shardsim {

namespace {

struct ReportArguments {
  std::vector<std::string> results;
  std::string out;
  std::string figures;
  std::string data;
  bool pdf{false};
  bool narrow{false};
  bool atlas{false};
  bool laboratory{false};

  void add_options(CLI::App& c) {
    c.add_option("results", results,
                 "Result files, sweep folders, output of `capacity --json`, or folders of these")
        ->type_name("");
    c.add_option("-o,--out", out, "The HTML file [report.html], or the atlas folder [atlas]")
        ->type_name("PATH");
    c.add_option("--figures", figures, "Write the charts as SVG files; HTML only with --out")
        ->type_name("DIR");
    c.add_flag("--pdf", pdf, "With --figures: also write PDF files");
    c.add_flag("--narrow", narrow, "With --figures: fit one column of a two-column paper");
    c.add_option("--data", data, "Write the report's data as JSON; HTML only with --out")
        ->type_name("FILE");
    c.add_flag("--atlas", atlas, "Build a site with the stored results of all built-in scenarios");
    c.add_flag("--laboratory", laboratory,
               "Build an interactive page that compares placement strategies, also on your keys");
  }
};

int write_atlas_report(const Session& session, const ReportArguments& a) {
  if (!a.results.empty() || !a.figures.empty() || !a.data.empty()) {
    throw UsageError("report: --atlas shows the built-in scenarios and takes only --out");
  }
  const std::filesystem::path folder = a.out.empty() ? "atlas" : a.out;
  check_writable(folder / "index.html");
  for (const std::string& config : write_atlas(folder, session.registries)) {
    tell(session.terminal, fmt::format("warning: left out: {}: has no reference result; "
                                       "results/reference/make --missing writes it",
                                       config));
  }
  print(session, Document{}.verbatim("Atlas: " + (folder / "index.html").string()));
  return kGood;
}

int write_laboratory_report(const Session& session, const ReportArguments& a) {
  if (a.atlas || !a.results.empty() || !a.figures.empty() || !a.data.empty()) {
    throw UsageError("report: --laboratory takes only --out; reports of `partition` include it");
  }
  const std::string out = a.out.empty() ? "laboratory.html" : a.out;
  check_writable(out);
  require_laboratory_wasm_module();
  write_atomically(out, report_page("{}", true));
  print(session, Document{}.verbatim("Laboratory: " + out));
  return kGood;
}

int write_report(const Session& session, const ReportArguments& a) {
  if (a.laboratory) return write_laboratory_report(session, a);
  if (a.atlas) return write_atlas_report(session, a);
  if (a.results.empty()) {
    throw UsageError("report: give result files or sweep folders, or --atlas or --laboratory");
  }
  if ((a.pdf || a.narrow) && a.figures.empty()) {
    throw UsageError(fmt::format("report: --{} needs --figures DIR", a.pdf ? "pdf" : "narrow"));
  }
  const ReportData data = report_data(a.results, &session.registries);
  for (const std::string& why : data.left_out) tell(session.terminal, "warning: left out: " + why);
  const bool page = !a.out.empty() || (a.figures.empty() && a.data.empty());
  const std::string out = a.out.empty() ? "report.html" : a.out;
  // Building the page can take a minute, so the path is checked first.
  if (page) check_writable(out);
  if (!a.data.empty()) {
    write_atomically(a.data, report_file(data));
    print(session, Document{}.verbatim("Data: " + a.data));
  }
  if (!a.figures.empty()) check_writable(std::filesystem::path{a.figures} / "figure.svg");
  if (page) {
    const bool placements = data.json.find("\"placed\":") != std::string::npos;
    write_atomically(out, report_page(data.json, placements));
    print(session, Document{}.verbatim("Report: " + out));
  }
  if (!a.figures.empty()) {
    draw_figures(data.json, a.figures, {.pdf = a.pdf, .narrow = a.narrow});
    print(session, Document{}.verbatim("Figures: " + a.figures));
  }
  return kGood;
}

}  // namespace

constinit const Command commands::report{
    .name = "report",
    .summary = "Write results as a self-contained HTML report with charts",
    .examples = R"(Examples:
  shardsim report results/hot_keys                  writes report.html
  shardsim report a.json b.json -o a_and_b.html     results side by side
  shardsim report results/hot_keys --figures docs   SVG files, for a paper or a README
  shardsim report --atlas                           atlas/index.html: all built-in scenarios
  shardsim report --laboratory                      laboratory.html: placements with sliders)",
    .add_options = &add_options<ReportArguments, write_report>};

}  // namespace shardsim
