#include "sim/tools/output/gallery.h"

#include <fmt/format.h>

#include <cmath>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>

#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/metric_sink.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/settings.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/migrate.h"

namespace shardsim {

nlohmann::ordered_json reference_result(const std::string& built_in_config_path) {
  // An embedded config has its path in the source tree.
  const std::filesystem::path configs = configs_folder().empty() ? "configs" : configs_folder();
  const std::filesystem::path reference =
      std::filesystem::path("results/reference") /
      std::filesystem::path{built_in_config_path}.lexically_relative(configs);
  std::error_code unknown;
  std::filesystem::path file = reference;
  std::optional<std::string> text{bundled_file(reference.generic_string())};
  for (const auto& folder : {configs / "..", installed_folder(), source_folder()}) {
    if (text || folder.empty()) continue;
    file = (folder / reference).lexically_normal();
    if (std::filesystem::exists(file, unknown)) text = read_entire_file(file);
  }
  if (!text) return {};
  nlohmann::ordered_json all = nlohmann::ordered_json::parse(migrate(*text, file), nullptr, false);
  const nlohmann::ordered_json::json_pointer first{"/sections/0"};
  if (!all.is_object() || !all.contains(first)) {
    throw UsageError(fmt::format("{}: is not a reference result; results/reference/make writes it",
                                 file.string()));
  }
  return std::move(all[first]);
}

namespace {

std::string format_expected_range(const Expectation& expectation) {
  const auto low = expectation.at_least ? expectation.at_least : expectation.at_least_times;
  const auto high = expectation.at_most ? expectation.at_most : expectation.at_most_times;
  if (expectation.equals) return "exactly";
  if (low && high) return number_text(*low) + " to " + number_text(*high);
  return low ? "at least " + number_text(*low) : "at most " + number_text(*high);
}

/// Appends the points of an expectation to a metric's name: "max_over_mean: workers 50".
std::string append_sweep_point_labels(const Expectation& expectation, std::string text) {
  const auto add = [&](const Selection& selection, std::string before) {
    for (const auto& [pointer, value] : selection) {
      text += before + pointer.substr(pointer.rfind('/') + 1) + " " + value_text(value);
      before = ", ";
    }
  };
  add(expectation.of, ": ");
  add(expectation.than, " over ");
  return text;
}

/// The measured value of the expectation with this index; empty if the reference result lacks it.
std::string reference_result_value_text(const nlohmann::ordered_json& reference,
                                        std::size_t expectation) {
  const nlohmann::ordered_json::json_pointer at{fmt::format("/expect/{}/measured", expectation)};
  if (!reference.contains(at)) return {};
  return number_text(number_of_json(reference[at]).value_or(std::nan("")));
}

}  // namespace

std::vector<GalleryRow> published_value_rows(const Registries& registries) {
  std::vector<GalleryRow> rows;
  for (const BuiltInScenario& scenario : built_in_scenarios()) {
    if (std::filesystem::path{scenario.path}.parent_path().filename() != "gallery") continue;
    const ConfigFile config = load_config(resolve_config_path(scenario.path), {}, registries);
    const nlohmann::ordered_json reference = reference_result(scenario.path);
    for (std::size_t i = 0; i < config.expectations.size(); ++i) {
      const Expectation& e = config.expectations[i];
      if (!e.published) continue;
      rows.push_back({.config = scenario.path,
                      .source = config.source,
                      .in = e.published->in,
                      .what = append_sweep_point_labels(e, without_prefix(e.metric, "/metrics/")),
                      .words = append_sweep_point_labels(
                          e, without_prefix(metric_prose_name(e.metric), "the ")),
                      .published = number_text(e.published->value),
                      .allowed = format_expected_range(e),
                      .measured = reference_result_value_text(reference, i)});
    }
  }
  return rows;
}

Document published_results_document(const std::vector<GalleryRow>& rows) {
  Document doc;
  for (auto r = rows.begin(); r != rows.end();) {
    const GalleryRow& first = *r;
    DataTable table{{{"metric"},
                     {"from"},
                     {"published", Align::right},
                     {"measured", Align::right},
                     {"allowed", Align::right}}};
    for (; r != rows.end() && r->config == first.config; ++r) {
      table.rows.push_back({r->what, r->in, r->published, r->measured, r->allowed});
    }
    doc.blank_line().verbatim(first.config).verbatim("  " + first.source);
    doc.append(untruncated_table_document(std::move(table), 2));
  }
  return doc;
}

nlohmann::ordered_json published_results_json(const std::vector<GalleryRow>& rows) {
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
  return all;
}

}  // namespace shardsim
