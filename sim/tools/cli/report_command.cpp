#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <ostream>
#include <string>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/scenario/registries.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/help/gallery.h"
#include "sim/tools/report/report_data.h"
#include "sim/tools/report/report_page.h"

namespace shardsim {

/// Writes the atlas, a set of HTML pages, into a folder. Each folder of ready configs has a page,
/// which shows each config's question and the answer of its reference result (gallery.h).
/// index.html links to the pages. Returns the configs that are missing because they have no
/// reference result. Throws UsageError if no config has one, and RunError as report_page() does.
std::vector<std::string> write_atlas(const std::filesystem::path& folder,
                                     const Registries& registries);

namespace {

using Json = nlohmann::ordered_json;

/// A page of the atlas: the configs of a folder. On the first page, a figure of one of them stands
/// for it.
struct Chapter {
  std::string_view folder{};
  std::string_view title{};
  std::string_view config{};  ///< the name of its file
  std::string_view figure{};  ///< its id in `report/src`; empty: the first one
};

/// The pages in their order: the classic problems of partitioning, and then published results.
constexpr std::array<Chapter, 8> kChapters{{
    {"kv_store", "Key-value store", "zone_outage", ""},
    {"time_series", "Time series", "newest_window", ""},
    {"feed", "News feed", "celebrities", ""},
    {"video", "Videos", "which_key_for_videos", ""},
    {"analytics", "Analytics", "one_large_client", ""},
    {"orders", "Orders", "which_key_for_orders", ""},
    {"lab", "Placement of keys", "small_ring", "ring"},
    {"gallery", "Published results", "", ""},
}};

/// The config that the first page begins with: where keys go, and what moves.
constexpr std::string_view kFirst = "keys_on_nodes";

/// The chapter of a folder. One that is not listed is called by the folder's name.
Chapter chapter_of(const std::string& folder) {
  const auto* const found = std::ranges::find(kChapters, folder, &Chapter::folder);
  return found != kChapters.end() ? *found : Chapter{.folder = folder, .title = folder};
}

/// What the configs in a folder are about. If the folder has the name of a system, they are about
/// that system.
std::string about(const std::string& folder, const Registries& registries) {
  for (const SystemKind* system : registries.systems) {
    if (system->name == folder) return std::string{system->summary};
  }
  if (folder == kLab.name) return std::string{kLab.meaning};
  return folder == "gallery" ? "figures from papers and manuals, simulated again" : "";
}

/// The published figures that a config repeats, each with the measured one, for the config's
/// section of the page.
Json published_in(const std::vector<GalleryRow>& gallery, const std::string& config) {
  Json rows = Json::array();
  for (const GalleryRow& row : gallery) {
    if (row.config != config) continue;
    rows.push_back({{"what", row.words},
                    {"in", row.in},
                    {"published", row.published},
                    {"allowed", row.allowed},
                    {"measured", row.measured}});
  }
  return rows;
}

struct AtlasPage {
  std::string folder;  ///< the folder of its configs
  Json sections = Json::array();
  std::vector<std::string> files{};  ///< for each section: the name of its config's file
};

/// Sorts the pages as kChapters lists them. Those that it does not list come last.
void put_in_order(std::vector<AtlasPage>& pages) {
  std::ranges::stable_sort(pages, {}, [](const AtlasPage& page) {
    return std::ranges::find(kChapters, page.folder, &Chapter::folder) - kChapters.begin();
  });
}

/// The sections whose figures the first page shows.
Json shown_first(const std::vector<AtlasPage>& pages) {
  Json shown = Json::array();
  for (const AtlasPage& page : pages) {
    for (std::size_t i = 0; i < page.files.size(); ++i) {
      const std::string& file = page.files[i];
      if (file != kFirst && file != chapter_of(page.folder).config) continue;
      shown.push_back(page.sections[i]);
      shown.back()["figure"] = file == kFirst ? "" : chapter_of(page.folder).figure;
      shown.back()["page"] = file == kFirst ? "index.html" : page.folder + ".html";
    }
  }
  return shown;
}

/// For each page that repeats published results: the published figures with the measured ones. The
/// first page shows how near they are.
Json published_by_page(const std::vector<AtlasPage>& pages) {
  Json all = Json::object();
  for (const AtlasPage& page : pages) {
    for (const Json& section : page.sections) {
      for (const Json& row : section.value("published", Json::array())) {
        all[page.folder + ".html"].push_back({{"published", row.at("published")},
                                              {"measured", row.at("measured")},
                                              {"allowed", row.at("allowed")}});
      }
    }
  }
  return all;
}

}  // namespace

std::vector<std::string> write_atlas(const std::filesystem::path& folder,
                                     const Registries& registries) {
  const std::vector<GalleryRow> gallery = gallery_rows(registries);
  std::vector<AtlasPage> pages;
  std::vector<std::string> missing;
  for (const ReadyConfig& config : ready_configs()) {
    Json section = reference_of(config.path);
    if (section.is_null()) {
      missing.push_back(config.path);
      continue;
    }
    const std::filesystem::path path{config.path};
    const std::string in = path.parent_path().filename().string();
    section["command"] = fmt::format("./shardsim run {}/{}", in, path.stem().string());
    if (Json rows = published_in(gallery, config.path); !rows.empty()) {
      section["source"] = std::ranges::find(gallery, config.path, &GalleryRow::config)->source;
      section["published"] = std::move(rows);
    }
    auto page = std::ranges::find(pages, in, &AtlasPage::folder);
    if (page == pages.end()) page = pages.insert(pages.end(), {.folder = in});
    page->sections.push_back(std::move(section));
    page->files.push_back(path.stem().string());
  }
  if (pages.empty()) {
    throw UsageError(
        "--atlas: no ready config has a reference result; results/reference/make "
        "writes them");
  }
  put_in_order(pages);

  Json site = Json::array();
  for (const AtlasPage& page : pages) {
    Json questions = Json::array();
    for (const Json& s : page.sections) {
      questions.push_back(
          {{"name", s.at("name")}, {"question", s.at("question")}, {"answer", s.at("answer")}});
    }
    site.push_back({{"file", page.folder + ".html"},
                    {"title", chapter_of(page.folder).title},
                    {"about", about(page.folder, registries)},
                    {"questions", std::move(questions)}});
  }
  const auto write = [&](const std::string& file, Json sections) {
    Json data{{"site", site}, {"file", file}, {"sections", std::move(sections)}};
    if (file == "index.html") data["published"] = published_by_page(pages);
    write_atomically(folder / file, report_page(json_text(data), file == "laboratory.html"));
  };
  write("index.html", shown_first(pages));
  write("laboratory.html", Json::array());
  for (AtlasPage& page : pages) write(page.folder + ".html", std::move(page.sections));
  return missing;
}

namespace {

struct ReportArguments {
  /// Result files, folders of sweeps, or folders that contain these.
  std::vector<std::string> results;
  std::string out;      ///< the HTML file, or the folder of the atlas; empty for the default
  std::string figures;  ///< the folder for figures as SVG files; if empty, none are written
  bool pdf{false};      ///< also write the figures as PDF files
  bool narrow{false};   ///< draw the figures for one column of a two-column paper
  /// A JSON file for the data that the report shows; if empty, none is written.
  std::string data;
  bool atlas{false};       ///< show the ready configs instead of results
  bool laboratory{false};  ///< show the laboratory alone

  void add_options(CLI::App& c) {
    c.add_option("results", results, "Results' files, sweeps' folders, or folders with such")
        ->type_name("");
    c.add_option("-o,--out", out, "The HTML file [report.html], the atlas's folder [atlas]")
        ->type_name("PATH");
    c.add_option("--figures", figures, "Write the figures as SVG files instead, or too")
        ->type_name("DIR");
    c.add_flag("--pdf", pdf, "Write these as PDF files too");
    c.add_flag("--narrow", narrow, "Make these as wide as a column of a paper that has two");
    c.add_option("--data", data, "Write what figures and tables show as JSON instead, or too")
        ->type_name("FILE");
    c.add_flag("--atlas", atlas,
               "Make a site of the ready configs instead: their questions, answered and explained "
               "by figures, without a run");
    c.add_flag("--laboratory", laboratory,
               "Make a page to try placements out instead: sliders, and a box for your keys");
  }
};

int report_atlas(const Session& session, const ReportArguments& a) {
  if (!a.results.empty() || !a.figures.empty() || !a.data.empty()) {
    throw UsageError("report: --atlas shows the ready configs: give it no results, only --out");
  }
  const std::filesystem::path folder = a.out.empty() ? "atlas" : a.out;
  check_writable(folder / "index.html");
  for (const std::string& config : write_atlas(folder, session.registries)) {
    tell(session.terminal, fmt::format("warning: left out: {}: has no reference result; "
                                       "results/reference/make --missing writes it",
                                       config));
  }
  session.terminal.out << "Atlas: " << (folder / "index.html").string() << "\n";
  return kGood;
}

int report_laboratory(const Session& session, const ReportArguments& a) {
  if (a.atlas || !a.results.empty() || !a.figures.empty() || !a.data.empty()) {
    throw UsageError(
        "report: --laboratory shows no results, and reports of `partition` have it too: give it "
        "only --out");
  }
  const std::string out = a.out.empty() ? "laboratory.html" : a.out;
  check_writable(out);
  check_laboratory();
  write_atomically(out, report_page("{}", true));
  session.terminal.out << "Laboratory: " << out << "\n";
  return kGood;
}

int write_report(const Session& session, const ReportArguments& a) {
  if (a.laboratory) return report_laboratory(session, a);
  if (a.atlas) return report_atlas(session, a);
  if (a.results.empty()) {
    throw UsageError(
        "report: give results' files, sweeps' folders, or folders with such; or --atlas, or "
        "--laboratory");
  }
  if ((a.pdf || a.narrow) && a.figures.empty()) {
    throw UsageError(fmt::format("report: --{} is of figures: --figures DIR says where to",
                                 a.pdf ? "pdf" : "narrow"));
  }
  const ReportData data = report_data(a.results, &session.registries);
  const Terminal& t = session.terminal;
  for (const std::string& what : data.left_out) {
    tell(t, "warning: left out: " + what);
  }
  const bool page = !a.out.empty() || (a.figures.empty() && a.data.empty());
  const std::string out = a.out.empty() ? "report.html" : a.out;
  // To build the page may take a while, so check first whether it can be written.
  if (page) check_writable(out);
  if (!a.data.empty()) {
    write_atomically(a.data, report_file(data));
    t.out << "Data: " << a.data << "\n";
  }
  if (!a.figures.empty()) check_writable(std::filesystem::path{a.figures} / "figure.svg");
  if (page) {
    const bool placements = data.json.find("\"placed\":") != std::string::npos;
    write_atomically(out, report_page(data.json, placements));
    t.out << "Report: " << out << "\n";
  }
  if (!a.figures.empty()) {
    draw_figures(data.json, a.figures, {.pdf = a.pdf, .narrow = a.narrow});
    t.out << "Figures: " << a.figures << "\n";
  }
  return kGood;
}

}  // namespace

constinit const Command commands::report{
    .name = "report",
    .summary = "Show results as a page with figures, in one HTML file",
    .examples = R"(Examples:
  shardsim report results/hot_keys                  report.html, to be opened in a browser
  shardsim report a.json b.json -o a_and_b.html     results side by side
  shardsim report results/hot_keys --figures docs   SVG files, for a paper or a README
  shardsim report --atlas                           atlas/index.html: all ready configs
  shardsim report --laboratory                      laboratory.html: placements with sliders)",
    .add_options = &add_options<ReportArguments, write_report>};

}  // namespace shardsim
