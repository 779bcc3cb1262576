#include "sim/tools/help/gallery.h"

#include <fmt/format.h>

#include <cmath>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <ostream>

#include "sim/config/json_text.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/metric_sink.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/output/table.h"

namespace shardsim {

nlohmann::ordered_json reference_of(const std::string& config) {
  // A config inside the program has the path that it has in the source.
  const std::filesystem::path configs = configs_folder().empty() ? "configs" : configs_folder();
  const std::filesystem::path reference = std::filesystem::path("results/reference") /
                                          std::filesystem::path{config}.lexically_relative(configs);
  std::error_code unknown;
  std::filesystem::path file = reference;
  std::optional<std::string> text{bundled_file(reference.generic_string())};
  for (const auto& folder : {configs / "..", installed_folder(), source_folder()}) {
    if (text || folder.empty()) continue;
    file = (folder / reference).lexically_normal();
    if (std::filesystem::exists(file, unknown)) text = read_whole(file);
  }
  if (!text) return {};
  nlohmann::ordered_json all = nlohmann::ordered_json::parse(*text, nullptr, false);
  const nlohmann::ordered_json::json_pointer first{"/sections/0"};
  if (!all.is_object() || !all.contains(first)) {
    throw UsageError(
        fmt::format("{}: is no reference result; results/reference/make writes it", file.string()));
  }
  return std::move(all[first]);
}

namespace {

std::string allowed_by(const Expectation& e) {
  const auto least = e.at_least ? e.at_least : e.at_least_times;
  const auto most = e.at_most ? e.at_most : e.at_most_times;
  if (e.equals) return "exactly";
  if (least && most) return number_text(*least) + " to " + number_text(*most);
  return least ? "at least " + number_text(*least) : "at most " + number_text(*most);
}

/// Names the metric and the point of an expectation: "max_over_mean: workers 50, scheme d_choices".
/// `text` is what the metric is called.
std::string what_of(const Expectation& e, std::string text) {
  const auto add = [&](const Selection& selection, std::string before) {
    for (const auto& [pointer, value] : selection) {
      text += before + pointer.substr(pointer.rfind('/') + 1) + " " + value_text(value);
      before = ", ";
    }
  };
  add(e.of, ": ");
  add(e.than, " over ");
  return text;
}

/// A metric's name without what all names have in front.
std::string path_in_metrics(const std::string& metric) {
  constexpr std::string_view metrics = "/metrics/";
  return metric.substr(metric.starts_with(metrics) ? metrics.size() : 0);
}

std::string phrase_without_the(const std::string& metric) {
  constexpr std::string_view kArticle = "the ";
  const std::string words = phrase(metric);
  return words.substr(words.starts_with(kArticle) ? kArticle.size() : 0);
}

/// The value that the reference result has measured for an expectation, given by its index. Empty
/// if there is no such value.
std::string measured_in(const nlohmann::ordered_json& reference, std::size_t expectation) {
  const nlohmann::ordered_json::json_pointer at{fmt::format("/expect/{}/measured", expectation)};
  if (!reference.contains(at)) return {};
  return number_text(number_of_json(reference[at]).value_or(std::nan("")));
}

}  // namespace

std::vector<GalleryRow> gallery_rows(const Registries& registries) {
  std::vector<GalleryRow> rows;
  for (const ReadyConfig& ready : ready_configs()) {
    if (std::filesystem::path{ready.path}.parent_path().filename() != "gallery") continue;
    const ConfigFile config = load_config(config_meant(ready.path), {}, registries);
    const nlohmann::ordered_json reference = reference_of(ready.path);
    for (std::size_t i = 0; i < config.expectations.size(); ++i) {
      const Expectation& e = config.expectations[i];
      if (!e.published) continue;
      rows.push_back({.config = ready.path,
                      .source = config.source,
                      .in = e.published->in,
                      .what = what_of(e, path_in_metrics(e.metric)),
                      .words = what_of(e, phrase_without_the(e.metric)),
                      .published = number_text(e.published->value),
                      .allowed = allowed_by(e),
                      .measured = measured_in(reference, i)});
    }
  }
  return rows;
}

int list_gallery(const Session& session, bool json) {
  const std::vector<GalleryRow> rows = gallery_rows(session.registries);
  if (json) {
    nlohmann::ordered_json all = nlohmann::ordered_json::array();
    for (const GalleryRow& r : rows) {
      all.push_back({{"config", r.config},
                     {"source", r.source},
                     {"in", r.in},
                     {"what", r.what},
                     {"published", r.published},
                     {"allowed", r.allowed},
                     {"measured", r.measured}});
    }
    session.terminal.out << json_text(all, 2) << "\n";
    return kGood;
  }
  Terminal wide{session.terminal};
  wide.width = 10'000;  // wide enough to cut no figure
  for (std::size_t i = 0; i < rows.size();) {
    const std::string config = rows[i].config;
    session.terminal.out << (i == 0 ? "" : "\n") << config << "\n  " << rows[i].source << "\n";
    constexpr auto right = TextTable::Side::right;
    TextTable table{
        {{"metric"}, {"from"}, {"published", right}, {"measured", right}, {"allowed", right}}};
    for (; i < rows.size() && rows[i].config == config; ++i) {
      const GalleryRow& r = rows[i];
      table.row({r.what, r.in, r.published, r.measured, r.allowed});
    }
    session.terminal.out << table.text(wide, 2);
  }
  return kGood;
}

}  // namespace shardsim
