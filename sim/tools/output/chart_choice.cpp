#include "sim/tools/output/chart_choice.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>
#include <optional>
#include <set>

#include "sim/config/json_text.h"
#include "sim/config/json_value.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/removed_names.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/output/common_unit.h"
#include "sim/tools/output/report_run.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/selection.h"
#include "sim/tools/results/shown_metric.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// A swept setting. The lists have an entry for each point of the section.
struct ChartSetting {
  std::string pointer{};
  std::string title{};
  std::vector<std::string> texts{};
  std::vector<double> numbers{};  ///< in the base unit; empty unless all values are numbers
  Dimension dimension{};
  bool has_column{};  ///< tables show it; otherwise the points' names imply it

  /// A value in a legend or a panel's title. A word stands alone.
  std::string phrase(std::size_t point) const {
    const std::string& text = texts[point];
    const bool needs_title = !numbers.empty() || text == "true" || text == "false" || text == "-";
    return needs_title ? (title == "zipf" ? "Zipf" : title) + " " + text : text;
  }

  std::string axis_title() const {
    if (title == "zipf") return "Zipf exponent";
    if (pointer == "/workload/arrivals/rate") return "offered load";
    return title == "cores" ? "cores per node" : title;
  }
};
using ChartSettings = std::vector<const ChartSetting*>;

struct ChartMetric {
  std::string pointer{};  ///< its key in a point's `metrics`
  std::string label{};
};

/// Sets the numbers of a setting if all its values are quantities with a known unit.
void read_setting_numbers(ChartSetting& setting, const Json& points) {
  std::vector<double> numbers;
  for (const Json& point : points) {
    const Json value = point.at("values").value(setting.pointer, Json{});
    const auto number = parse_any_quantity(parse_json(json_text(value), "value"));
    if (!number || setting.pointer == kPointName) return;
    const std::string text = value.is_string() ? value.get<std::string>() : "";
    if (text.ends_with("B/s") || text.ends_with("bit/s") || text.ends_with("bps")) return;
    if (number->time) setting.dimension = Dimension::seconds;
    if (text.ends_with('B')) setting.dimension = Dimension::bytes;
    if (text.ends_with("/s"))
      setting.dimension = setting.title == "rate" ? Dimension::ops_per_s : Dimension::per_s;
    numbers.push_back(number->value);
  }
  // A request rate may be written without its unit: "10k".
  if (setting.pointer == "/workload/arrivals/rate" ||
      setting.pointer.starts_with("/workload/rates/"))
    setting.dimension = Dimension::ops_per_s;
  setting.numbers = std::move(numbers);
}

std::vector<ChartSetting> chart_settings_of(const Json& section) {
  const Json& points = section.at("points");
  std::vector<std::string> pointers;
  for (const Json& setting : section.at("settings")) pointers.push_back(setting.at("pointer"));
  const std::size_t with_column = pointers.size();
  for (const Json& point : points) {
    for (const auto& value : point.at("values").items()) append_unique(pointers, value.key());
  }
  const std::vector<std::string> titles = setting_titles(pointers);
  const Json factors = section.value("/decision/factors"_json_pointer, Json::array());
  const Json names = section.value("/decision/names"_json_pointer, Json::array());
  std::vector<ChartSetting> settings;
  for (std::size_t i = 0; i < pointers.size(); ++i) {
    ChartSetting& setting = settings.emplace_back(
        ChartSetting{.pointer = pointers[i], .title = titles[i], .has_column = i < with_column});
    std::ranges::replace(setting.title, '_', ' ');
    const auto factor = std::find_if(factors.begin(), factors.end(),
                                     [&](const Json& f) { return f.at("setting") == pointers[i]; });
    if (factor != factors.end()) setting.title = factor->at("title");
    if (pointers[i] == kPointName) setting.title = "design";
    if (pointers[i] == kChallengeName) setting.title = "challenge";
    if (pointers[i].ends_with("/zipf/exponent")) setting.title = "zipf";
    for (std::size_t p = 0; p < points.size(); ++p) {
      const Json& values = points[p].at("values");
      if (factor != factors.end()) {
        setting.texts.push_back(factor->at("values").at(p));
      } else if (setting.has_column) {
        const bool has_short_name = pointers[i] == kPointName && p < names.size();
        setting.texts.push_back(has_short_name ? names[p] : points[p].at("names").at(i));
      } else {
        setting.texts.push_back(
            values.contains(pointers[i])
                ? setting_value_label(pointers[i], json_text(values[pointers[i]]))
                : "-");
      }
    }
    read_setting_numbers(setting, points);
  }
  return settings;
}

/// The distinct values of some settings among the chosen points.
struct ChartLevels {
  std::vector<std::size_t> first_points{};        ///< a point with each value
  std::map<std::size_t, std::size_t> of_point{};  ///< indices into `first_points`
};

class SweepLayout {
 public:
  SweepLayout(const Json& section, const ChartChoice& choice)
      : section_(section), settings_(chart_settings_of(section)) {
    points_.resize(section.at("points").size());
    std::iota(points_.begin(), points_.end(), std::size_t{0});
    if (points_.size() < 2 || settings_.empty())
      fail("has one point; a chart or table of a metric needs a sweep or several results");
    for (const std::string& filter : choice.only) keep_only(filter);
    for (const std::string& name : choice.metrics) metrics_.push_back(metric_named(name));
    if (metrics_.empty()) metrics_.push_back(ranked_metric());
    if (!choice.x.empty()) x_.push_back(claim("--x", choice.x));
    for (const std::string& name : choice.series) series_.push_back(claim("--series", name));
    for (const std::string& name : choice.panels) panels_.push_back(claim("--panels", name));
    assign_open_settings();
  }

  Json charts() const {
    Json all = Json::array();
    for (const ChartMetric& metric : metrics_) all.push_back(chart_of(metric));
    return all;
  }

  DataTable table() const {
    ChartSettings keys = panels_;
    keys.insert(keys.end(), series_.begin(), series_.end());
    const bool is_matrix = metrics_.size() == 1 && !keys.empty();
    if (!is_matrix) keys.push_back(x_[0]);
    const ChartLevels rows = levels_of(keys);
    const ChartLevels columns = levels_of(x_);
    DataTable table{.key_columns = keys.size()};
    for (const ChartSetting* key : keys) table.columns.push_back({key->axis_title()});
    for (const std::size_t p : is_matrix ? columns.first_points : std::vector<std::size_t>{}) {
      table.columns.push_back(
          {.title = x_[0]->phrase(p), .align = Align::right, .group = metrics_[0].label});
    }
    for (std::size_t m = 0; m < metrics_.size() && !is_matrix; ++m)
      table.columns.push_back({metrics_[m].label, Align::right});
    for (const std::size_t p : rows.first_points) {
      std::vector<TableCell>& row = table.rows.emplace_back(table.columns.size(), std::string{"-"});
      for (std::size_t k = 0; k < keys.size(); ++k) row[k] = keys[k]->texts[p];
    }
    for (const std::size_t p : points_) {
      for (std::size_t m = 0; m < metrics_.size(); ++m) {
        table.rows[rows.of_point.at(p)][keys.size() + (is_matrix ? columns.of_point.at(p) : m)] =
            NumberCell{.metric = metric_pointer_for_first_strategy(metrics_[m].pointer),
                       .value = estimate_at(p, metrics_[m]),
                       .in_parentheses = !flag_of(p).empty()};
      }
    }
    return table;
  }

  std::string facts() const {
    std::set<std::size_t> seeds;
    std::map<std::string, double> flags;
    bool has_intervals = false;
    for (const std::size_t p : points_) {
      const Json& point = section_["points"][p];
      if (const std::string flag = flag_of(p); !flag.empty()) ++flags[flag];
      for (const ChartMetric& metric : metrics_) {
        seeds.insert(point.at("metrics")
                         .value(metric.pointer, Json::object())
                         .value("seeds", point.value("runs", std::size_t{0})));
        const Estimate e = estimate_at(p, metric);
        has_intervals = has_intervals || !std::isnan(e.within) || !std::isnan(e.low);
      }
    }
    std::string text = has_intervals ? "means with 95% confidence intervals"
                                     : "no intervals (sweep with --seeds 5)";
    if (seeds.size() > 1) text += fmt::format("; {} to {} seeds", *seeds.begin(), *seeds.rbegin());
    if (seeds.size() == 1 && *seeds.begin() > 0)
      text += "; " + format_counted_noun(static_cast<double>(*seeds.begin()), "seed");
    for (const auto& [flag, count] : flags) {
      text += fmt::format("; {} disqualified as \"{}\", in parentheses in a table",
                          format_counted_noun(count, "point"), flag);
    }
    return text;
  }

 private:
  [[noreturn]] void fail(const std::string& text) const {
    throw UsageError(fmt::format("report: {} {}", section_.value("name", ""), text));
  }

  std::string flag_of(std::size_t point) const {
    const Json::json_pointer flag = "/ranking/flags"_json_pointer / point;
    return section_.contains(flag) ? section_[flag].get<std::string>() : "";
  }

  /// A setting by its column title, its path or the end of its path.
  const ChartSetting& setting_named(const char* option, const std::string& name) const {
    const std::string path = to_json_pointer(name);
    std::vector<std::string> all;
    ChartSettings found;
    for (const ChartSetting& s : settings_) {
      if (s.pointer == path || to_json_pointer(s.pointer) == path) return s;
      if (comparable_name(s.title) == comparable_name(name) || s.pointer.ends_with(path))
        found.push_back(&s);
      const bool is_unique = std::ranges::count(settings_, s.title, &ChartSetting::title) == 1;
      all.push_back(is_unique ? s.title : dotted_setting_name(s.pointer));
    }
    if (found.size() == 1) return *found[0];
    fail(fmt::format("sweeps {} setting \"{}\" ({}); choose from {}",
                     found.empty() ? "no" : "more than one", name, option, join_with_commas(all)));
  }

  const ChartSetting* claim(const char* option, const std::string& name) const {
    const ChartSetting* setting = &setting_named(option, name);
    if (std::ranges::contains(assigned(), setting))
      fail(fmt::format("can show {} only once ({})", setting->title, option));
    return setting;
  }

  void keep_only(const std::string& filter) {
    const std::size_t equals = filter.find('=');
    if (equals == std::string::npos)
      throw UsageError(fmt::format("report: --only {}: write SETTING=VALUE", filter));
    const ChartSetting& setting = setting_named("--only", filter.substr(0, equals));
    std::vector<std::string> wanted{filter.substr(equals + 1)};
    // A value may have commas itself.
    if (!std::ranges::contains(setting.texts, wanted[0]))
      wanted = split_at_each(filter.substr(equals + 1), ',');
    const auto has_value = [&](std::size_t p, const std::string& value) {
      const Json& values = section_["points"][p].at("values");
      const auto number = parse_any_quantity(JsonValue::of_string(value));
      return setting.texts[p] == value || values.value(setting.pointer, Json{}) == value ||
             (number && !setting.numbers.empty() && setting.numbers[p] == number->value);
    };
    for (const std::string& value : wanted) {
      if (std::ranges::any_of(points_, [&](std::size_t p) { return has_value(p, value); }))
        continue;
      std::vector<std::string> known;
      for (const std::size_t p : points_) append_unique(known, setting.texts[p]);
      fail(fmt::format("has no point with {} {} (--only); choose from {}", setting.title, value,
                       join_with_commas(known)));
    }
    std::erase_if(points_, [&](std::size_t p) {
      return std::ranges::none_of(wanted, [&](auto& value) { return has_value(p, value); });
    });
    slice_ += " " + filter.substr(equals + 1);
  }

  /// The terminal's heading, which says if max throughput is only an estimate.
  ChartMetric labeled(const std::string& pointer) const {
    std::string label = metric_label(metric_pointer_for_first_strategy(pointer));
    for (const Json& metric : section_.at("metrics")) {
      if (metric.at("pointer") == pointer)
        label = metric.value("label", metric.value("phrase", ""));
    }
    for (const Json& column : section_.value("/decision/designs/columns"_json_pointer, Json{})) {
      if (column.at("title") == "est. " + label) label.insert(0, "est. ");
    }
    return {pointer, without_prefix(label, "the ")};
  }

  ChartMetric metric_named(const std::string& name) const {
    std::vector<std::string> labels;
    for (const Json& metric : section_.at("metrics")) {
      ChartMetric shown = labeled(metric.at("pointer"));
      if (comparable_name(shown.label) == comparable_name(name)) return shown;
      labels.push_back(shown.label);
    }
    const std::string pointer = expand_column_spec(name);
    const auto has_it = [&](std::size_t p) { return !std::isnan(estimate_at(p, {pointer}).value); };
    if (std::ranges::any_of(points_, has_it)) return labeled(pointer);
    if (const std::string hint = removed_path_hint(pointer); !hint.empty())
      fail(fmt::format("has no metric \"{}\" (--metric){}", name, hint));
    fail(
        fmt::format("has no metric \"{}\" (--metric); choose from {}, or give a path such as "
                    "requests.latency_us.p50",
                    name, join_with_commas(labels)));
  }

  ChartMetric ranked_metric() const {
    const Json& metrics = section_.at("metrics");
    if (metrics.empty()) fail("has no metric to show; choose one with --metric");
    const std::string ranked = section_.value("/ranking/metric"_json_pointer, "");
    const bool is_shown = section_["points"][0].at("metrics").contains(ranked);
    return labeled(is_shown ? ranked : metrics[0].at("pointer").get<std::string>());
  }

  Estimate estimate_at(std::size_t point, const ChartMetric& metric) const {
    const Json e = section_["points"][point].at("metrics").value(metric.pointer, Json::object());
    const auto number = [&](const char* name) {
      return number_of_json(e.value(name, Json{})).value_or(NAN);
    };
    return {number("value"), number("within"), number("low"), number("high")};
  }

  ChartSettings assigned() const {
    ChartSettings all = x_;
    for (const ChartSettings* some : {&series_, &panels_})
      all.insert(all.end(), some->begin(), some->end());
    return all;
  }

  ChartLevels levels_of(const ChartSettings& settings) const {
    ChartLevels levels;
    std::map<std::vector<std::string>, std::size_t> known;
    for (const std::size_t p : points_) {
      std::vector<std::string> key;
      for (const ChartSetting* setting : settings) key.push_back(setting->texts[p]);
      const auto [entry, is_new] = known.try_emplace(std::move(key), levels.first_points.size());
      if (is_new) levels.first_points.push_back(p);
      levels.of_point[p] = entry->second;
    }
    return levels;
  }

  /// The settings that tell points apart which the assigned settings do not.
  ChartSettings open_settings() const {
    ChartSettings with = assigned();
    const std::size_t distinguished = levels_of(with).first_points.size();
    with.push_back(nullptr);
    ChartSettings open;
    for (const ChartSetting& setting : settings_) {
      with.back() = &setting;
      if (setting.has_column && levels_of(with).first_points.size() > distinguished)
        open.push_back(&setting);
    }
    return open;
  }

  void assign_open_settings() {
    if (x_.empty()) {
      ChartSettings open = open_settings();
      if (open.empty()) fail("has no setting left for the x axis; choose one with --x");
      const ChartSettings open_before = open;
      std::ranges::stable_sort(open, {}, [&](const ChartSetting* s) {
        // Of settings that change together, the cluster size is the one to chart.
        const std::size_t values = s->numbers.empty() ? 0 : levels_of({s}).first_points.size();
        const bool leads =
            s->pointer == "/cluster/nodes" && std::ranges::any_of(open_before, [&](auto* other) {
              return other != s && levels_of({s, other}).first_points.size() == values;
            });
        return std::pair{values, leads};
      });
      x_.push_back(open.back());
    }
    const bool has_series = !series_.empty();
    const bool has_panels = !panels_.empty();
    for (ChartSettings open = open_settings(); !open.empty(); open = open_settings()) {
      if (has_series && has_panels) {
        fail(
            fmt::format("also sweeps {0}; add it to --series or --panels, or fix it with --only "
                        "'{0}={1}'",
                        open[0]->title, open[0]->texts[points_[0]]));
      }
      std::ranges::stable_partition(open, [](const ChartSetting* s) { return s->numbers.empty(); });
      (series_.empty() || has_panels ? series_ : panels_).push_back(open[0]);
    }
  }

  static Json phrases_json(const ChartSettings& settings, const ChartLevels& levels) {
    Json all = Json::array();
    for (const std::size_t p : levels.first_points) {
      std::vector<std::string> parts;
      for (const ChartSetting* setting : settings) parts.push_back(setting->phrase(p));
      all.push_back(join_with_commas(parts));
    }
    return all;
  }

  Json x_axis_json(const ChartLevels& levels) const {
    const ChartSetting& x = *x_[0];
    const CommonUnit unit = common_unit(x.dimension, x.numbers);
    Json ticks = Json::array();
    for (const std::size_t p : levels.first_points) {
      Json& tick = ticks.emplace_back(Json{{"text", x.texts[p]}});
      if (x.numbers.empty()) continue;
      // Plain numbers stay as the user wrote them: "10k".
      const double at = x.numbers[p] * (x.dimension == Dimension::number ? 1 : unit.factor);
      tick["at"] = at;
      if (x.dimension != Dimension::number) tick["text"] = plain_number(at, 4);
    }
    return {{"title", x.axis_title()},
            {"unit", x.dimension == Dimension::number || x.numbers.empty() ? "" : unit.name},
            {"ticks", std::move(ticks)}};
  }

  Json chart_of(const ChartMetric& metric) const {
    const std::string declared = metric_pointer_for_first_strategy(metric.pointer);
    std::vector<double> values;
    for (const std::size_t p : points_) values.push_back(estimate_at(p, metric).value);
    const Dimension dimension = dimension_of_metric(declared);
    // The ticks of a rate have their own suffix, as in "5M".
    if (dimension == Dimension::ops_per_s || dimension == Dimension::per_s) values = {1};
    const CommonUnit unit = common_unit(dimension, values);
    const ChartLevels x = levels_of(x_);
    const ChartLevels series = levels_of(series_);
    const ChartLevels panels = levels_of(panels_);
    Json marks = Json::array();
    for (const std::size_t p : points_) {
      const Estimate e = estimate_at(p, metric);
      if (std::isnan(e.value)) continue;
      const auto scaled = [&](double bound, double otherwise) {
        return json_of_number((std::isnan(bound) ? otherwise : bound) * unit.factor);
      };
      marks.push_back({{"x", x.of_point.at(p)},
                       {"series", series.of_point.at(p)},
                       {"panel", panels.of_point.at(p)},
                       {"value", scaled(e.value, e.value)},
                       {"low", scaled(e.low, e.value - e.within)},
                       {"high", scaled(e.high, e.value + e.within)},
                       {"text", format_table_estimate(declared, e)}});
    }
    const bool is_latency =
        metric.pointer.contains("/latency_us/p") && !metric.label.contains("latency");
    return {{"id", fmt::format("{} by {}{}", metric.label, x_[0]->title, slice_)},
            {"metric", metric.pointer},
            {"y", {{"title", metric.label + (is_latency ? " latency" : "")}, {"unit", unit.name}}},
            {"x", x_axis_json(x)},
            {"series", phrases_json(series_, series)},
            {"panels", phrases_json(panels_, panels)},
            {"marks", std::move(marks)}};
  }

  const Json& section_;
  std::vector<ChartSetting> settings_;
  std::vector<std::size_t> points_;  ///< the chosen points, as indices into the section's
  std::string slice_;                ///< the values of --only, for the names of files
  std::vector<ChartMetric> metrics_;
  ChartSettings x_;  ///< has one setting
  ChartSettings series_;
  ChartSettings panels_;
};

}  // namespace

std::string comparable_name(std::string name) {
  std::ranges::replace_if(name, [](char c) { return c == '_' || c == '-'; }, ' ');
  return lower_case(name);
}

Json chosen_charts_json(const Json& section, const ChartChoice& choice) {
  return SweepLayout{section, choice}.charts();
}

DataTable chosen_table(const Json& section, const ChartChoice& choice) {
  return SweepLayout{section, choice}.table();
}

std::string caption_facts(const Json& section, const ChartChoice& choice) {
  return SweepLayout{section, choice}.facts();
}

}  // namespace shardsim
