#include "sim/tools/stats/main_effect.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <string_view>

#include "sim/config/json_value.h"
#include "sim/config/quantities.h"
#include "sim/tools/output/metric_labels.h"
#include "sim/tools/output/metric_text.h"

namespace shardsim {

namespace {

/// Whether a setting is a parameter of a popularity distribution, such as a Zipf exponent.
bool is_skew_setting(std::string_view setting) {
  return setting.find("/distribution/") != std::string_view::npos || setting.ends_with("/zipf") ||
         setting.ends_with("/heavy_share");
}

/// The smallest and the largest value of a swept number, as JSON text.
struct SweptRange {
  std::string setting{};
  std::string low{};
  std::string high{};
  double growth{};  ///< high over low
};

/// Nullopt unless the setting has at least two values, and only numbers.
std::optional<SweptRange> swept_range(const Ranking& ranking, const std::string& setting) {
  std::map<double, std::string> values;
  for (const PointRuns& point : ranking.points) {
    const std::string* json = selected_value(point.values, setting);
    if (json == nullptr) continue;
    const std::optional<PlainNumber> number = parse_any_quantity(parse_json(*json, "value"));
    if (!number) return {};
    values.emplace(number->value, *json);
  }
  if (values.size() < 2) return {};
  const auto& [low, high] = std::pair{*values.begin(), *values.rbegin()};
  return SweptRange{setting, low.second, high.second, high.first / low.first};
}

class MainEffectWriter {
 public:
  MainEffectWriter(const Ranking& ranking, const DesignNames& names, const std::string& label)
      : ranking_(ranking), names_(names), label_(label) {}

  /// `across` is the skew at whose ends the effect is given.
  std::string line(const SweptRange& varied, const std::optional<SweptRange>& across) const {
    std::vector<std::string> settings;
    std::string text;
    if (across) {
      const auto at = [&](const std::string& value) {
        return ratio_text(varied, {{across->setting, value}}, settings);
      };
      const std::string low = at(across->low);
      const std::string high = at(across->high);
      if (!low.empty() && !high.empty()) {
        text = fmt::format("{} the {} at {}, and {} at {}", low, label_,
                           phrase(across->setting, across->low), high,
                           phrase(across->setting, across->high));
      }
    }
    if (text.empty()) {
      text = ratio_text(varied, {}, settings);
      if (text.empty()) return {};
      text += " the " + label_;
    }
    const std::string cause =
        is_cluster_size(varied.setting)
            ? fmt::format("{:.3g}x the {} ({} to {}) give", varied.growth, title(varied.setting),
                          value_text(varied.low), value_text(varied.high))
            : fmt::format("{} instead of {} gives", phrase(varied.setting, varied.high),
                          value_text(varied.low));
    return fmt::format("Main effect: {} {}{}", cause, text,
                       settings.empty() ? "" : ", depending on " + join_with_commas(settings));
  }

 private:
  std::string title(const std::string& setting) const {
    if (setting == kPointName) return "design";
    if (setting.ends_with("/zipf/exponent")) return "zipf";
    if (setting == "/cluster/node/servers") return "cores per node";
    const auto factor = std::ranges::find(names_.factors(), setting, &DesignFactor::setting);
    return factor == names_.factors().end() ? setting_titles({&setting, 1})[0] : factor->title;
  }

  std::string phrase(const std::string& setting, const std::string& json) const {
    return title(setting) + " " + value_text(json);
  }

  /// The point's values that must be equal in a pair. Names only label the other values.
  static Selection values_besides(const PointRuns& point, const std::string& setting) {
    Selection others = point.values;
    std::erase_if(others, [&](auto& v) { return v.first == setting || v.first == kPointName; });
    std::ranges::sort(others);
    return others;
  }

  /// "3.70 ± 0.10x" for one pair of points that match `at`, and "3.5x to 3.7x" for several. Adds
  /// the titles of the settings in which the pairs differ to `differing`.
  std::string ratio_text(const SweptRange& varied, const Selection& at,
                         std::vector<std::string>& differing) const {
    const auto points_with = [&](const std::string& value) {
      Selection wanted = at;
      wanted.emplace_back(varied.setting, value);
      std::map<Selection, const PointRuns*> found;
      for (const PointRuns& point : ranking_.points) {
        if (selection_matches_sweep_point(wanted, point.values))
          found.emplace(values_besides(point, varied.setting), &point);
      }
      return found;
    };
    const auto smallest = points_with(varied.low);
    std::map<Selection, Estimate> ratios;
    for (const auto& [others, large] : points_with(varied.high)) {
      const auto small = smallest.find(others);
      if (small == smallest.end()) continue;
      const Estimate ratio = ratio_of(large->series(ranking_.metric),
                                      small->second->series(ranking_.metric), ranking_.alpha);
      // A range without the pairs that have no ratio would mislead.
      if (!std::isfinite(ratio.value) || ratio.value <= 0) return {};
      ratios.emplace(others, ratio);
    }
    if (ratios.empty()) return {};
    if (ratios.size() == 1) return format_estimate("", ratios.begin()->second) + "x";
    const auto [min, max] = std::ranges::minmax_element(
        ratios, {}, [](const auto& entry) { return entry.second.value; });
    std::string from = format_value("", min->second.value) + "x";
    const std::string to = format_value("", max->second.value) + "x";
    if (from == to) return from;
    for (const auto& entry : ratios) {
      for (const auto& value : entry.first) {
        if (std::ranges::count(ratios.begin()->first, value) == 0)
          append_unique(differing, title(value.first));
      }
    }
    return from + " to " + to;
  }

  const Ranking& ranking_;
  const DesignNames& names_;
  const std::string& label_;
};

}  // namespace

std::vector<std::string> main_effect_lines(const Ranking& ranking, const DesignNames& names,
                                           const std::string& metric_label) {
  if (ranking.metric.empty()) return {};
  std::vector<std::string> settings;
  for (const PointRuns& point : ranking.points) {
    for (const auto& value : point.values) append_unique(settings, value.first);
  }
  std::vector<SweptRange> sizes;
  std::vector<SweptRange> skews;
  for (const std::string& setting : settings) {
    if (!is_cluster_size(setting) && !is_skew_setting(setting)) continue;
    if (std::optional<SweptRange> range = swept_range(ranking, setting))
      (is_cluster_size(setting) ? sizes : skews).push_back(std::move(*range));
  }
  const MainEffectWriter writer{ranking, names, metric_label};
  std::vector<std::string> lines;
  for (const SweptRange& size : sizes)
    lines.push_back(writer.line(size, skews.empty() ? std::nullopt : std::optional{skews[0]}));
  std::erase(lines, "");
  if (!lines.empty()) return lines;
  for (const SweptRange& skew : skews) lines.push_back(writer.line(skew, std::nullopt));
  std::erase(lines, "");
  return lines;
}

}  // namespace shardsim
