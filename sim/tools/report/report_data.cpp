#include "sim/tools/report/report_data.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/renamed_metrics.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/report/report_run.h"
#include "sim/tools/report/report_study.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/run_document.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/stats/slo.h"
#include "sim/tools/sweep/sweep_files.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

// With more files, it would take too long to read them and to open the page.
constexpr std::size_t kMostFiles = 2000;

/// A section of the report: results that answer one question. They are those of a sweep, or single
/// results with the same question.
struct Section {
  Json headline;  ///< what a sweep's summary.json has: name, question, answer, compared …
  std::vector<RunRecord> runs;  ///< the runs, each with all its metrics
  std::vector<Json>
      shown;  ///< the data for figures of each run; null for all runs of a point but the first
  std::vector<Json> configs;           ///< the configs of single results; empty for a sweep
  std::vector<std::string> files;      ///< the files of single results
  std::vector<std::string> answers;    ///< their answers
  Json written;                        ///< the section itself, if a file has it: see report_file()
  std::vector<Expectation> objective;  ///< of the config of a sweep
};

/// The name, question, answer, verdicts and doubts of a result or a summary. Earlier versions wrote
/// no doubts.
Json headline_of(const Json& json) {
  Json headline = Json::object();
  for (const char* name : {"name", "question", "answer", "expect"}) headline[name] = json.at(name);
  headline["doubts"] = json.value("doubts", Json::array());
  return headline;
}

/// Compares the points of a section by the metrics for which the config has expectations.
Json comparison_of(const Section& section) {
  std::vector<Expectation> expected;
  for (const Json& verdict : section.headline.at("expect")) {
    expected.emplace_back().metric = current_metric_name(verdict.at("metric").get<std::string>());
  }
  return compared_json(section.runs, compared_metrics(expected, section.runs), kDefaultAlpha);
}

/// The answer that `run` printed for a result. The result file contains it only if the config has
/// expectations.
std::string answer_of_result(const Json& json, const RunMetrics& metrics) {
  Result result;
  result.answer = json.value("answer", "");
  result.metrics = metrics;
  for (const Json& v : json.at("expect")) {
    Verdict& verdict = result.expect.emplace_back();
    verdict.text = v.at("text").get<std::string>();
    verdict.passed = v.at("passed").get<bool>();
  }
  return result_answer(result);
}

/// Finds results, reads them, and lists those that can't be read.
class Gathering {
 public:
  explicit Gathering(const Registries* registries) : registries_(registries) {}

  void add(const std::string& path) {
    std::error_code unknown;
    if (!std::filesystem::is_directory(path, unknown)) {
      attempt(path, [&] { add_result(path); });
    } else if (is_sweep_folder(path)) {
      attempt(path, [&] { add_sweep(path); });
    } else {
      add_folder(path);
    }
  }
  std::vector<Section>& sections() { return sections_; }
  std::vector<std::string>& left_out() { return left_out_; }

 private:
  template <class Action>
  void attempt(const std::string& path, const Action& action) {
    if (files_ == kMostFiles) return;
    try {
      action();
    } catch (const UsageError& e) {
      for (const std::string& m : e.messages()) left_out_.push_back(m);
    } catch (const nlohmann::json::exception&) {
      left_out_.push_back(fmt::format(
          "{0}: is by another version of shardsim and lacks what a report needs; run it again "
          "(shardsim run {0} --out NEW)",
          path));
    }
  }

  StoredResults read_one(const std::string& path) {
    if (++files_ == kMostFiles) {
      left_out_.push_back(
          fmt::format("all after the first {} results, {} the last of them: name "
                      "fewer at once",
                      kMostFiles, path));
    }
    return load_results(path);
  }

  /// Adds all sweeps and single results in a folder.
  void add_folder(const std::string& folder) {
    std::vector<std::filesystem::path> inside;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{folder, error}) {
      const bool hidden = entry.path().filename().string().starts_with('.');
      if (hidden) continue;
      if (entry.is_directory(error) || entry.path().extension() == ".json") {
        inside.push_back(entry.path());
      }
    }
    std::ranges::sort(inside);
    for (const std::filesystem::path& path : inside) add(path.string());
    if (inside.empty()) {
      left_out_.push_back(fmt::format(
          "{}: has no results; \"shardsim run CONFIG --out PATH\" writes some", folder));
    }
  }

  void add_sweep(const std::string& folder) {
    const StoredResults read = load_results(folder);
    Section section;
    section.headline = headline_of(*read.json);
    const Json::json_pointer objective{"/config/objective"};
    if (registries_ != nullptr && read.json->contains(objective)) {
      const auto texts = read.json->at(objective).get<std::vector<std::string>>();
      attempt(folder, [&] { section.objective = read_objective(texts, folder, *registries_); });
    }
    for (std::size_t i = 0; i < read.files.size(); ++i) {
      const std::string file = read.files[i].string();
      attempt(file, [&] {
        const StoredResults one = read_one(file);
        const Selection& values = read.runs[i].values;
        const bool first =
            std::ranges::find(section.runs, values, &RunRecord::values) == section.runs.end();
        section.shown.push_back(first ? shown_of_run(one.metrics.json(), one.json->at("config"))
                                      : Json{});
        section.runs.push_back({values, one.runs[0].numbers});
      });
    }
    // Earlier versions left the comparison out of the summary.
    section.headline["compared"] =
        read.json->contains("compared") ? read.json->at("compared") : comparison_of(section);
    sections_.push_back(std::move(section));
  }

  void add_result(const std::string& path) {
    if (const std::string text = read_whole(path);
        const auto written = member_text(text, "sections")) {
      for (Json& section : Json::parse(*written)) {
        sections_.emplace_back().written = std::move(section);
      }
      return;
    }
    const StoredResults read = read_one(path);
    Json json = *read.json;
    json["answer"] = answer_of_result(json, read.metrics);
    if (StudiedStrategies study = studied_strategies(read.metrics.json(), json["config"]);
        !study.runs.empty()) {
      Section section;
      section.headline = headline_of(json);
      section.headline["compared"] = compared_json(study.runs, study_metrics(), kDefaultAlpha);
      section.runs = std::move(study.runs);
      section.shown = std::move(study.shown);
      sections_.push_back(std::move(section));
      return;
    }
    Json shown = shown_of_run(read.metrics.json(), json["config"]);
    shown.update(drawn_of_only_strategy(read.metrics.json(), json["config"]));
    Json headline = headline_of(json);
    const auto same = std::ranges::find_if(sections_, [&](const Section& s) {
      return !s.configs.empty() && s.headline["name"] == json["name"] &&
             s.headline["question"] == json["question"];
    });
    Section& section = same == sections_.end() ? sections_.emplace_back() : *same;
    if (section.headline.is_null()) section.headline = std::move(headline);
    section.configs.push_back(std::move(json["config"]));
    section.files.push_back(path);
    section.answers.push_back(json["answer"].get<std::string>());
    section.runs.push_back(read.runs[0]);
    section.shown.push_back(std::move(shown));
  }

  const Registries* registries_;
  std::vector<Section> sections_;
  std::vector<std::string> left_out_;
  std::size_t files_{};
};

/// The settings in which configs differ. None if there are many, or if only some configs have a
/// setting, such as a cache or a crash.
std::optional<std::vector<std::string>> few_that_differ(const std::vector<Json>& flat_configs) {
  constexpr std::size_t kMostSettings = 3;
  std::vector<std::string> differ;
  for (const Json& config : flat_configs) {
    if (config.size() != flat_configs[0].size()) return std::nullopt;
    for (const auto& [pointer, value] : flat_configs[0].items()) {
      if (!config.contains(pointer)) return std::nullopt;
      const bool known = std::ranges::find(differ, pointer) != differ.end();
      if (!known && config[pointer] != value) differ.push_back(pointer);
    }
  }
  if (differ.size() > kMostSettings) return std::nullopt;
  return differ;
}

/// What files are called without their folders and endings, or their whole paths if some of these
/// names are the same.
std::vector<std::string> names_of(const std::vector<std::string>& files) {
  std::vector<std::string> names;
  for (const std::string& file : files) {
    std::string name = std::filesystem::path{file}.stem().string();
    if (std::ranges::find(names, name) != names.end()) return files;
    names.push_back(std::move(name));
  }
  return names;
}

/// Makes single results points of one comparison. Those that differ only in their seeds are runs of
/// one point. A point is called by the few settings in which the configs differ, or else by its
/// first file.
void compare_single_results(Section& section) {
  std::vector<Json> flat;
  for (const Json& config : section.configs) {
    flat.push_back(config.flatten());
    flat.back().erase("/seed");
  }
  const auto differ = few_that_differ(flat);
  const std::vector<std::string> names = names_of(section.files);
  for (std::size_t i = 0; i < flat.size(); ++i) {
    Selection& values = section.runs[i].values;
    if (differ) {
      for (const std::string& setting : *differ) {
        values.emplace_back(setting, json_text(flat[i][setting]));
      }
    } else {
      const auto first = std::ranges::find(flat, flat[i]) - flat.begin();
      values = {{std::string{kPointName}, json_text(Json(names[static_cast<std::size_t>(first)]))}};
    }
  }
  section.headline["compared"] = comparison_of(section);
  // A few answers stand beside each other. Of many, the figures say more.
  constexpr std::size_t kMostAnswers = 4;
  if (section.answers.size() == 1) return;
  std::string answer;
  for (std::size_t i = 0; i < section.answers.size() && section.answers.size() <= kMostAnswers;
       ++i) {
    if (section.answers[i].empty()) continue;
    const std::string name = selection_text(section.runs[i].values);
    answer +=
        (answer.empty() ? "" : " ") + (name.empty() ? names[i] : name) + ": " + section.answers[i];
  }
  section.headline["answer"] = answer;
}

/// The latencies of a point, by operation and percentile. Each is the mean over the point's runs.
Json latencies_of(const PointRuns& point) {
  Json operations = Json::object();
  for (const auto& [metric, number] : point.runs[0]->numbers) {
    const std::vector<std::string> steps = pointer_steps(metric);
    const bool latency = steps.size() == 5 && steps[1] == "ops" && steps[3] == "latency_us";
    if (!latency || !steps[4].starts_with('p')) continue;
    const Estimate mean = mean_of(point.series(metric), kDefaultAlpha);
    if (!std::isnan(mean.value)) operations[steps[2]][steps[4]] = json_of_number(mean.value);
  }
  return operations;
}

/// Whether the runs of a point keep to each part of an objective, on average.
bool point_holds(const PointRuns& point, const std::vector<Expectation>& objective) {
  return std::ranges::all_of(objective, [&](const Expectation& part) {
    double used = 0;
    for (const RunRecord* run : point.runs) used += limit_used(part, run->numbers);
    return used <= static_cast<double>(point.runs.size());
  });
}

Selection selection_of(const Json& values) {
  Selection selection;
  for (const auto& [setting, value] : values.items()) {
    selection.emplace_back(setting, json_text(value));
  }
  return selection;
}

/// The settings that tell the points apart, in the order in which they first appear. If points have
/// names, or if they don't all have the same settings, it is one: what the point is called.
std::vector<std::string> settings_of(const Json& points) {
  std::vector<std::string> settings;
  for (const Json& point : points) {
    for (const auto& [setting, value] : point.at("values").items()) {
      if (std::ranges::find(settings, setting) == settings.end()) settings.push_back(setting);
    }
  }
  const bool called = std::ranges::any_of(points, [&](const Json& point) {
    return point.at("values").contains(kPointName) || point.at("values").size() < settings.size();
  });
  return called ? std::vector<std::string>{std::string{kPointName}} : settings;
}

/// The points of a section, with their metrics as numbers and as text, and with the data for
/// figures. Each point has a list with the name of its value for each setting. A name is empty if
/// the point does not have the setting.
Json points_of(const Section& section, const std::vector<std::string>& settings) {
  const std::vector<PointRuns> read = group_by_point(section.runs);
  Json points = Json::array();
  for (Json point : section.headline.at("compared")) {
    const Selection values = selection_of(point.at("values"));
    if (!point.contains("metrics")) point["metrics"] = Json::object();
    for (auto& [metric, figure] : point["metrics"].items()) {
      const Estimate f{.value = number_of_json(figure.at("value")).value_or(NAN),
                       .within = number_of_json(figure.at("within")).value_or(NAN),
                       .low = number_of_json(figure.value("low", Json{})).value_or(NAN),
                       .high = number_of_json(figure.value("high", Json{})).value_or(NAN)};
      figure["text"] = readable_figure(metric_of_first_strategy(metric), f);
    }
    point["label"] = selection_text(values);
    point["names"] = Json::array();
    for (const std::string& setting : settings) {
      const auto set = std::ranges::find(values, setting, &Selection::value_type::first);
      point["names"].push_back(setting == kPointName ? selection_text(values)
                               : set == values.end() ? ""
                                                     : value_text(set->second));
    }
    const auto found = std::ranges::find(read, values, &PointRuns::values);
    if (found != read.end()) {
      point["latency_us"] = latencies_of(*found);
      if (!section.objective.empty()) point["holds"] = point_holds(*found, section.objective);
      const auto run = static_cast<std::size_t>(found->runs[0] - section.runs.data());
      point.update(section.shown[run]);
      // How requests are spread over the keys is nearly the same for all points, and the data is
      // large. So only the first point has it.
      if (!points.empty()) point.erase("heat");
    }
    points.push_back(std::move(point));
  }
  return points;
}

Json titled(const std::vector<std::string>& pointers, const std::vector<std::string>& titles) {
  Json all = Json::array();
  for (std::size_t i = 0; i < pointers.size(); ++i) {
    all.push_back({{"pointer", pointers[i]}, {"title", titles[i]}});
  }
  return all;
}

Json section_json(const Section& section) {
  Json all = headline_of(section.headline);
  const std::vector<std::string> settings = settings_of(section.headline.at("compared"));
  all["points"] = points_of(section, settings);
  for (const Expectation& part : section.objective) {
    all["objective"].push_back({{"text", objective_text(part)},
                                {"metric", part.metric},
                                {"at_most", json_of_number(part.at_most.value_or(NAN))}});
  }
  std::vector<std::string> metrics;
  std::size_t runs = 0;
  if (!all["points"].empty()) {
    for (const auto& [metric, figure] : all["points"][0]["metrics"].items()) {
      metrics.push_back(metric);
    }
    runs = all["points"][0].value("runs", runs);
  }
  all["settings"] = titled(settings, setting_titles(settings));
  all["metrics"] = titled(metrics, column_titles(metrics, runs));
  for (Json& metric : all["metrics"]) {
    const auto pointer = metric["pointer"].get<std::string>();
    const std::string studied = study_phrase(pointer);
    metric["phrase"] = studied.empty() ? phrase(pointer) : studied;
    if (!studied.empty()) metric["title"] = studied;
    metric["more_is_better"] = more_is_better(pointer);
  }
  return all;
}

/// Appends JSON to the text. In the outermost `lines` levels each member has its own line. Numbers
/// are rounded as in results.
void append(std::string& text, const Json& json, int lines) {
  if (json.is_number_float()) {
    text += number_text(json.get<double>());
    return;
  }
  if (!json.is_structured() || json.empty()) {
    text += json_text(json);
    return;
  }
  const char* line = lines > 0 ? "\n" : "";
  text += json.is_array() ? "[" : "{";
  const char* before = "";
  for (const auto& [key, value] : json.items()) {
    text += before;
    text += line;
    if (json.is_object()) text += json_text(Json(key)) + ":";
    append(text, value, lines - 1);
    before = ",";
  }
  text += line;
  text += json.is_array() ? "]" : "}";
}

}  // namespace

ReportData report_data(const std::vector<std::string>& paths, const Registries* registries) {
  Gathering gathering{registries};
  for (const std::string& path : paths) gathering.add(path);
  std::vector<std::string>& left_out = gathering.left_out();
  if (gathering.sections().empty()) throw UsageError(left_out);
  Json all{{"left_out", left_out}, {"sections", Json::array()}};
  for (Section& section : gathering.sections()) {
    if (!section.written.is_null()) {
      all["sections"].push_back(std::move(section.written));
      continue;
    }
    if (!section.configs.empty()) compare_single_results(section);
    all["sections"].push_back(section_json(section));
  }
  return {.json = json_text(all), .left_out = std::move(left_out)};
}

std::string report_file_of(Json answered) {
  answered.update({{"expect", Json::array()}, {"doubts", Json::array()}});
  if (!answered.contains("compared")) answered["compared"] = Json::array();
  Section found;
  found.headline = answered;
  Json section = section_json(found);
  for (const char* figure : {"load", "turns", "slowest_requests"}) {
    if (answered.contains(figure)) section[figure] = std::move(answered[figure]);
  }
  const Json all{{"left_out", Json::array()}, {"sections", Json::array({std::move(section)})}};
  return report_file({.json = json_text(all), .left_out = {}});
}

std::string report_file(const ReportData& data) {
  constexpr int kLines = 4;  // the members of each point have lines of their own
  std::string text;
  append(text, Json::parse(data.json), kLines);
  return text + "\n";
}

}  // namespace shardsim
