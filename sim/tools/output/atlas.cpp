#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/engine/error.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/gallery.h"
#include "sim/tools/output/report_page.h"
#include "sim/tools/output/scenario_list.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// A page of the atlas, with the chart that represents it on the index page.
struct AtlasChapter {
  std::string_view folder{};
  std::string_view title{};
  std::string_view scenario{};
  std::string_view chart{};  ///< an id in `report/src`; empty for the scenario's first chart
};

/// The atlas chapters in page order. Unlisted scenario folders come last, under their own names.
constexpr std::array<AtlasChapter, 9> kAtlasChapters{{
    {"kv_store", "Key-value store", "kv_store_scaling", ""},
    {"time_series", "Time series", "time_series_scaling", ""},
    {"feed", "News feed", "feed_scaling", ""},
    {"video", "Video catalog", "video_scaling", ""},
    {"analytics", "Analytics", "analytics_scaling", ""},
    {"orders", "Orders", "orders_scaling", ""},
    {"table", "Your own table", "which_key_for_chat", ""},
    {"lab", "Key placement", "small_ring", "ring"},
    {"gallery", "Published results", "", ""},
}};

/// The scenario whose charts open the index page.
constexpr std::string_view kOpeningScenario = "keys_on_nodes";

/// A scenario's reference result with its command and its published values; null if it has none.
Json report_section_for_scenario(const std::filesystem::path& config,
                                 const std::vector<GalleryRow>& gallery) {
  Json section = reference_result(config);
  if (section.is_null()) return section;
  section["command"] = fmt::format("./shardsim run {}/{}", config.parent_path().filename().string(),
                                   config.stem().string());
  for (const GalleryRow& row : gallery) {
    if (row.config != config.string()) continue;
    section["source"] = row.source;
    section["published"].push_back({{"what", row.words},
                                    {"in", row.in},
                                    {"published", row.published},
                                    {"allowed", row.allowed},
                                    {"measured", row.measured}});
  }
  return section;
}

struct ScenarioCatalogPage {
  std::string folder;
  Json sections = Json::array();
  std::vector<std::string> scenarios{};  ///< by section

  const AtlasChapter* chapter() const {
    return std::ranges::find(kAtlasChapters, folder, &AtlasChapter::folder);
  }
};

}  // namespace

std::vector<std::string> write_scenario_html_pages(const std::filesystem::path& folder,
                                                   const Registries& registries,
                                                   const OutputRules& rules) {
  const std::vector<GalleryRow> gallery = published_value_rows(registries);
  std::vector<ScenarioCatalogPage> pages;
  std::vector<std::string> missing;
  for (const BuiltInScenario& config : built_in_scenarios()) {
    const std::filesystem::path path{config.path};
    Json section = report_section_for_scenario(path, gallery);
    if (section.is_null()) {
      missing.push_back(config.path);
      continue;
    }
    const std::string name = path.parent_path().filename().string();
    auto page = std::ranges::find(pages, name, &ScenarioCatalogPage::folder);
    if (page == pages.end()) page = pages.insert(page, {.folder = name});
    // A system's page opens with its problem, the scenario of its own name.
    const std::ptrdiff_t at = path.stem() == name ? 0 : std::ssize(page->scenarios);
    page->sections.insert(page->sections.begin() + at, std::move(section));
    page->scenarios.insert(page->scenarios.begin() + at, path.stem().string());
  }
  if (pages.empty()) {
    throw UsageError(
        "--atlas: no built-in scenario has a reference result; results/reference/make writes them");
  }
  std::ranges::stable_sort(pages, {}, &ScenarioCatalogPage::chapter);

  Json site = Json::array();
  Json featured = Json::array();    // the sections whose charts the index page shows
  Json published = Json::object();  // by page
  for (const ScenarioCatalogPage& page : pages) {
    const std::string file = page.folder + ".html";
    const AtlasChapter chapter = page.chapter() != kAtlasChapters.end()
                                     ? *page.chapter()
                                     : AtlasChapter{.title = page.folder};
    Json questions = Json::array();
    for (std::size_t i = 0; i < page.sections.size(); ++i) {
      const Json& s = page.sections[i];
      questions.push_back(
          {{"name", s.at("name")}, {"question", s.at("question")}, {"answer", s.at("answer")}});
      for (const Json& row : s.value("published", Json::array())) published[file].push_back(row);
      const bool opening = page.scenarios[i] == kOpeningScenario;
      if (!opening && page.scenarios[i] != chapter.scenario) continue;
      featured.push_back(s);
      featured.back()["figure"] = opening ? "" : chapter.chart;
      featured.back()["page"] = opening ? "index.html" : file;
    }
    site.push_back({{"file", file},
                    {"title", chapter.title},
                    {"about", scenario_folder_description(page.folder, registries)},
                    {"questions", std::move(questions)}});
  }
  const auto write = [&](const std::string& file, Json sections) {
    Json data{{"site", site}, {"file", file}, {"sections", std::move(sections)}};
    if (file == "index.html") data["published"] = published;
    write_output(folder / file, Output::page,
                 render_html_report(json_text(data), file == "laboratory.html"), rules);
  };
  for (const char* file : {"index.html", "laboratory.html"})
    check_replaceable(folder / file, Output::page, rules);
  for (const ScenarioCatalogPage& page : pages)
    check_replaceable(folder / (page.folder + ".html"), Output::page, rules);
  write("index.html", std::move(featured));
  write("laboratory.html", Json::array());
  for (ScenarioCatalogPage& page : pages) write(page.folder + ".html", std::move(page.sections));
  return missing;
}

}  // namespace shardsim
