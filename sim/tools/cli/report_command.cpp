#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/engine/error.h"
#include "sim/records/whole_file.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/output/chart_choice.h"
#include "sim/tools/output/report_data.h"
#include "sim/tools/output/report_page.h"
#include "sim/tools/output/report_scorecard.h"
#include "sim/tools/results/selection.h"
#include "sim/tools/runs/output_claims.h"

namespace shardsim {

namespace {

struct ReportArguments {
  std::vector<std::string> results;
  std::string out;
  std::string figures;
  std::string data;
  std::string format;
  ChartChoice choice;
  bool paper{false};
  bool pdf{false};
  bool narrow{false};
  bool atlas{false};
  bool laboratory{false};

  bool reports_results() const {
    return !results.empty() || !figures.empty() || !data.empty() || !format.empty() ||
           !choice.empty() || paper;
  }

  void add_options(CLI::App& command) {
    command
        .add_option("results", results,
                    "Result files, sweep folders, --out files of searches, or folders of these")
        ->type_name("");
    add_output_option(command, "-o,--out", out, "PATH",
                      "The file [report.html, .md or .tex], or the atlas folder [atlas]");
    add_value_option(command, "--format", format, "WORD",
                     "markdown: the record, with its chart as an SVG file; latex: a sweep's table")
        ->check(CLI::IsMember({"markdown", "latex"}));
    add_value_option(
        command, "--metric", choice.metrics, "METRIC",
        "The metric of the verdict, table and chart; may be repeated [the ranked one]");
    add_value_option(command, "--x", choice.x, "SETTING", "The swept setting on the x axis");
    add_value_option(command, "--series", choice.series, "SETTING", "A line or bar for each value")
        ->delimiter(',');
    add_value_option(command, "--panels", choice.panels, "SETTING", "A panel for each value")
        ->delimiter(',');
    add_value_option(command, "--only", choice.only, "SETTING=VALUE",
                     "Chart or tabulate only the points with these values");
    add_output_option(command, "--figures", figures, "DIR",
                      "Write the charts as SVG files; HTML only with --out");
    command.add_flag("--pdf", pdf, "With --figures: also write PDF files");
    command.add_flag("--paper", paper,
                     "With --figures: a sweep's chart, or a run's load by node, for a paper");
    command.add_flag("--narrow", narrow, "With --figures: all charts 3.5 inches wide, with titles")
        ->excludes("--paper");
    add_output_option(command, "--data", data, "FILE",
                      "Write the report's data as JSON; HTML only with --out");
    command.add_flag("--atlas", atlas,
                     "Build a site with the stored results of all built-in scenarios");
    command.add_flag("--laboratory", laboratory,
                     "Build an interactive page with the six systems and the placement strategies");
  }
};

int write_scenario_catalog(const Session& session, const ReportArguments& arguments) {
  if (arguments.reports_results()) {
    throw UsageError("report: --atlas shows the built-in scenarios and takes only --out");
  }
  const std::filesystem::path folder = arguments.out.empty() ? "atlas" : arguments.out;
  check_output(folder / "index.html", Output::page, session.outputs);
  for (const std::string& config :
       write_scenario_html_pages(folder, session.registries, session.outputs)) {
    print_message(session.terminal, fmt::format("warning: left out: {}: has no reference result; "
                                                "results/reference/make --missing writes it",
                                                config));
  }
  print_document(session,
                 Document{}.verbatim("Scenario reports: " + (folder / "index.html").string()));
  return kGood;
}

int write_laboratory_report(const Session& session, const ReportArguments& arguments) {
  if (arguments.atlas || arguments.reports_results()) {
    throw UsageError("report: --laboratory takes only --out; reports of `partition` include it");
  }
  const std::string out = arguments.out.empty() ? "laboratory.html" : arguments.out;
  check_output(out, Output::page, session.outputs);
  require_laboratory_wasm_module();
  write_output(out, Output::page, render_html_report("{}", true), session.outputs);
  print_document(session, Document{}.verbatim("Laboratory: " + out));
  return kGood;
}

/// A sweep with challenges is drawn and tabulated as its scorecard, unless the user lays it out.
bool shows_scorecard(const nlohmann::ordered_json& section, const ChartChoice& choice) {
  return section.contains("scorecards") && choice.empty();
}

std::string caption_of_section(const nlohmann::ordered_json& section, const ChartChoice& choice) {
  return shows_scorecard(section, choice) ? scorecard_caption_facts(section)
                                          : caption_facts(section, choice);
}

/// With --paper, a result that is not a sweep is drawn as its load by node.
bool shows_load_by_node(const nlohmann::ordered_json& section, const ReportArguments& arguments) {
  const nlohmann::ordered_json& points = section.at("points");
  return arguments.paper && arguments.choice.empty() && arguments.format != "latex" &&
         points.size() == 1 && points[0].contains("nodes") && !points[0]["nodes"].is_null();
}

/// Adds to each section the charts that the options ask for; see `report/src/sweep_chart.js`.
void add_requested_charts(nlohmann::ordered_json& sections, const ReportArguments& arguments) {
  for (nlohmann::ordered_json& section : sections) {
    if (shows_scorecard(section, arguments.choice)) {
      if (arguments.paper) section["choosesScorecards"] = true;
    } else if (shows_load_by_node(section, arguments)) {
      section["choosesNodes"] = true;
    } else if (arguments.paper || !arguments.choice.empty()) {
      section["chosen"] = chosen_charts_json(section, arguments.choice);
    } else if (arguments.narrow && section.at("settings").size() > 1) {
      // Panels below each other would fill a page, so those of a grid are set side by side.
      ChartChoice all;
      for (const auto& metric : section.at("metrics"))
        all.metrics.push_back(metric.at("pointer").get<std::string>());
      if (section.at("points").size() > 1 && !all.empty())
        section["compact"] = chosen_charts_json(section, all);
    }
  }
}

std::string latex_tables_of_report(const nlohmann::ordered_json& sections,
                                   const ChartChoice& choice) {
  std::string text;
  for (const nlohmann::ordered_json& section : sections) {
    text +=
        fmt::format("{}% Needs \\usepackage{{booktabs}}; {}.\n{}", text.empty() ? "" : "\n",
                    caption_of_section(section, choice),
                    shows_scorecard(section, choice) ? latex_scorecards(section)
                                                     : latex_table(chosen_table(section, choice)));
  }
  return text;
}

int write_report(const Session& session, const ReportArguments& arguments) {
  if (arguments.laboratory) return write_laboratory_report(session, arguments);
  if (arguments.atlas) return write_scenario_catalog(session, arguments);
  if (arguments.results.empty()) {
    throw UsageError("report: give result files or sweep folders, or --atlas or --laboratory");
  }
  const bool markdown = arguments.format == "markdown";
  const bool latex = arguments.format == "latex";
  if ((arguments.pdf || arguments.narrow || arguments.paper) && arguments.figures.empty() &&
      !markdown) {
    throw UsageError(fmt::format("report: --{} needs --figures DIR", arguments.paper ? "paper"
                                                                     : arguments.pdf ? "pdf"
                                                                                     : "narrow"));
  }
  const ReportData data =
      load_report_data(arguments.results, &session.registries, arguments.choice.metrics);
  for (const std::string& why : data.left_out)
    print_message(session.terminal, "warning: left out: " + why);
  const auto print = [&](const std::string& line) {
    print_document(session, Document{}.verbatim(line));
  };
  nlohmann::ordered_json report = nlohmann::ordered_json::parse(data.json);
  add_requested_charts(report["sections"], arguments);
  const std::string with_charts = json_text(report);
  const bool page = !arguments.format.empty() || !arguments.out.empty() ||
                    (arguments.figures.empty() && arguments.data.empty());
  std::string out = arguments.out;
  if (out.empty()) out = markdown ? "report.md" : latex ? "report.tex" : "report.html";
  // Building the page can take a minute, so the path is checked first.
  const Output kind = markdown ? Output::markdown : latex ? Output::latex : Output::page;
  const std::filesystem::path figures{arguments.figures};
  if (!figures.empty()) OutputClaims::claim(figures / "figure.svg", Output::svg);
  if (page) check_output(out, kind, session.outputs);
  if (!arguments.data.empty()) {
    check_output(arguments.data, Output::report_data, session.outputs);
    write_output(arguments.data, Output::report_data, report_json(data), session.outputs);
    print("Data: " + arguments.data);
  }
  if (!figures.empty()) check_writable(figures / "figure.svg");
  const FigureFiles files{.pdf = arguments.pdf,
                          .narrow = arguments.narrow,
                          .paper = arguments.paper,
                          .outputs = session.outputs};
  std::vector<std::string> charts;
  if (markdown) {
    charts = write_markdown_report(with_charts, out, figures, files);
  } else if (latex) {
    write_output(out, kind, latex_tables_of_report(report["sections"], arguments.choice),
                 session.outputs);
  } else if (page) {
    const bool placements = data.json.contains("\"placed\":");
    write_output(out, kind, render_html_report(with_charts, placements), session.outputs);
  }
  if (page) print((latex ? "Table: " : "Report: ") + out);
  if (!figures.empty()) {
    if (!markdown) charts = write_svgs(with_charts, figures, files);
    const bool is_chosen = arguments.paper || !arguments.choice.empty();
    print("Figures: " + (is_chosen ? join_with_commas(charts) : arguments.figures));
  }
  for (const nlohmann::ordered_json& section : report["sections"]) {
    if (shows_load_by_node(section, arguments)) {
      print("For the caption: the CPU load of each node relative to the mean, under one seed");
    } else if (arguments.paper || latex) {
      print("For the caption: " + caption_of_section(section, arguments.choice));
    }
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
  shardsim report results/hot_keys --figures docs   all charts as SVG files
  shardsim report results/grid --x nodes --panels zipf --figures paper --paper --pdf
  shardsim report results/grid --x nodes --format latex   report.tex: that chart's table
  shardsim report --atlas                           atlas/index.html: all built-in scenarios
  shardsim report --laboratory                      laboratory.html: designs with sliders)",
    .add_options = &add_options<ReportArguments, write_report>};

}  // namespace shardsim
