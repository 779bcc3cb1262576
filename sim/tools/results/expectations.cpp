#include "sim/tools/results/expectations.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>

#include "sim/config/json_value.h"
#include "sim/config/metric_bound.h"
#include "sim/config/nearest.h"
#include "sim/config/parse_double.h"
#include "sim/config/quantities.h"
#include "sim/config/removed_names.h"
#include "sim/metrics/metric_names.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/sweep_points.h"
#include "sim/tools/results/top_settings.h"

namespace shardsim {

namespace {

/// `value` with this text instead, as a number if the text is one.
JsonValue json_value_with_text(JsonValue value, std::string_view text) {
  value.text = text;
  if (text_as_number<double>(value.text)) value.kind = JsonValue::Kind::number;
  return value;
}

class ExpectReader {
 public:
  ExpectReader(const ConfigErrors& errors, const Registries& registries)
      : errors_(errors), operation_(registries.systems.front()->operations.front().name) {
    for (MetricName& m : metric_names(registries)) {
      known_.push_back("/metrics" + m.pointer);
      units_.push_back(std::move(m.unit));
    }
  }

  Expectation read_expectation(const JsonValue& entry, const std::string& json_pointer) {
    Expectation e;
    e.where = fmt::format("{}: {}", value_origin_text(entry, errors_.file), json_pointer);
    if (entry.is_object()) {
      read_expectation_object(e, entry, json_pointer);
    } else if (!entry.is_string()) {
      add_error(
          entry, json_pointer,
          R"(must be an object with a "metric" and a bound, or text like "ops.get.p99 < 20ms")");
    } else if (const std::optional<MetricBound> parts = split_metric_bound(entry.text)) {
      e.metric = read_metric_pointer(entry, json_pointer, parts->metric);
      const JsonValue bound = json_value_with_text(entry, parts->bound);
      e.assumed = describe_assumed_unit(bound, e.metric);
      (parts->sign == '<'   ? e.at_most
       : parts->sign == '>' ? e.at_least
                            : e.equals) = read_bound_in_metric_unit(bound, json_pointer, e.metric);
    } else {
      add_error(entry, json_pointer,
                R"(must be a metric, <, > or =, and a bound, such as "ops.get.p99 < 20ms")");
    }
    return e;
  }

  std::string read_result_column_spec(const JsonValue& value, const std::string& json_pointer) {
    std::string_view written = trimmed(value.text);
    ShownMetric shown{.metric = {}, .worst = written.starts_with(ShownMetric::kWorst)};
    if (shown.worst) written = trimmed(written.substr(ShownMetric::kWorst.size()));
    const std::optional<MetricBound> condition = split_metric_bound(written);
    if (shown.worst && condition) {
      add_error(
          value, json_pointer,
          "can show either the worst run or the share of runs that meet a condition, not both");
      return {};
    }
    shown.metric =
        read_metric_pointer(value, json_pointer, condition ? condition->metric : written);
    if (condition) {
      shown.bound = read_bound_in_metric_unit(json_value_with_text(value, condition->bound),
                                              json_pointer, shown.metric)
                        .value_or(0);
      shown.sign = std::string{condition->sign} + (condition->or_equal ? "=" : "");
    }
    return shown.name();
  }

 private:
  std::nullopt_t add_error(const JsonValue& value, const std::string& at,
                           std::string message) const {
    errors_.add(value, at, std::move(message));
    return std::nullopt;
  }

  /// Resolves `name`, which is the text of `value` or a part of it.
  std::string read_metric_pointer(const JsonValue& value, const std::string& json_pointer,
                                  std::string_view name) {
    if (!value.is_string()) {
      add_error(value, json_pointer, "must be text, a metric's name");
      return {};
    }
    if (name == kFailedShare) return kFailedShare;
    std::string pointer = resolve_metric_pointer(name);
    if (!metric_unit(pointer)) pointer = metric_with_label(name).value_or(pointer);
    const std::optional<std::string> unit = metric_unit(pointer);
    if (unit == "text" || unit == "flag")
      add_error(value, json_pointer, pointer + " is not a number");
    if (!unit)
      add_error(value, json_pointer,
                fmt::format("there is no metric {}; see shardsim list metrics{}", pointer,
                            suggest_similar_metric(pointer)));
    return pointer;
  }

  /// The only metric that tables label so: "storage imbalance", "scan fan-out".
  std::optional<std::string> metric_with_label(std::string_view label) const {
    constexpr std::string_view kOperation = "<operation>";
    std::vector<std::string> found;
    for (std::string pointer : known_) {
      if (const std::size_t at = pointer.find(kOperation); at != std::string::npos)
        pointer.replace(at, kOperation.size(),
                        escape_pointer_segment(label.substr(0, label.find(' '))));
      if (!pointer.contains('<') && metric_label(pointer) == label) append_unique(found, pointer);
    }
    return found.size() == 1 ? std::optional{found[0]} : std::nullopt;
  }

  std::optional<std::string> metric_unit(const std::string& metric) const {
    for (std::size_t i = 0; i < known_.size(); ++i) {
      if (metric_matches_pattern(metric, known_[i])) return units_[i];
    }
    return {};
  }

  /// "; did you mean …?", or empty. Wildcards are filled in from `written` where possible.
  std::string suggest_similar_metric(std::string_view written) const {
    if (std::string hint = removed_path_hint(written); !hint.empty()) return hint;
    const auto pattern = nearest_path(written, known_);
    if (!pattern) return {};
    const std::vector<std::string> steps = split_json_pointer(written);
    std::vector<std::string> all = split_json_pointer(*pattern);
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!all[i].starts_with('<')) continue;
      all[i] = i + 1 < steps.size() ? steps[i] : all[i] == "<operation>" ? operation_ : "0";
    }
    return fmt::format("; did you mean \"/{}\"?", fmt::join(all, "/"));
  }

  /// For a bound on a time without a unit, a note on the assumed unit; otherwise empty.
  std::string describe_assumed_unit(const JsonValue& value, const std::string& metric) const {
    const std::optional<std::string> unit = metric_unit(metric);
    if (!value.is_number() || value.number() == 0) return {};
    if (unit != "us" && unit != "s" && unit != "hours") return {};
    return fmt::format("{0} was taken as {0} {1}", value.text, unit == "us" ? "µs" : *unit);
  }

  std::optional<double> read_fraction(const JsonValue& value, const std::string& json_pointer) {
    const bool percent = value.text.ends_with('%');
    const JsonValue number =
        json_value_with_text(value, value.text.substr(0, value.text.size() - (percent ? 1 : 0)));
    if (number.is_number()) return number.number() / (percent ? 100 : 1);
    return add_error(value, json_pointer,
                     fmt::format("\"{}\" is not a share such as 0.1%", value.text));
  }

  std::optional<double> read_number(const JsonValue& value, const std::string& json_pointer) {
    if (!value.is_number()) return add_error(value, json_pointer, "must be a number");
    return value.number();
  }

  /// Reads a bound and converts it to the metric's unit. A bare number is in that unit already; a
  /// text has a unit of its own.
  std::optional<double> read_bound_in_metric_unit(const JsonValue& value,
                                                  const std::string& json_pointer,
                                                  const std::string& metric) {
    if (metric == kFailedShare) return read_fraction(value, json_pointer);
    if (value.is_number()) return value.number();
    const std::optional<std::string> unit = metric_unit(metric);
    if (!unit) return {};  // read_metric_pointer() has reported that there is no such metric
    const Parsed<double> read = parse_bound_in_unit(value, *unit);
    if (read.value) return read.value;
    return add_error(value, json_pointer, read.wrong.what);
  }

  std::optional<Published> read_cited_reference_value(const JsonValue& value,
                                                      const std::string& json_pointer) {
    const JsonValue* number = value.find("value");
    const JsonValue* in = value.find("in");
    if (number && in && value.members.size() == 2 && number->is_number() && in->is_string())
      return Published{.value = number->number(), .in = in->text};
    return add_error(value, json_pointer,
                     R"(must be { "value": a number, "in": the table, figure or formula })");
  }

  void read_expectation_object(Expectation& e, const JsonValue& entry,
                               const std::string& json_pointer) {
    const auto given = settings_in<ExpectSettings>(entry);
    // The unit of the bounds is that of the metric, so the metric is read first.
    if (given.metric)
      e.metric = read_metric_pointer(*given.metric, json_pointer + "/metric", given.metric->text);
    for (const auto& [name, value] : entry.members) {
      const std::string key = fmt::format("{}/{}", json_pointer, name);
      if (name == "of" || name == "than") {
        (name == "of" ? e.of : e.than) = to_selection(value.members);
        if (!value.members.empty()) continue;
        add_error(value, key,
                  R"(must be an object of swept pointers with values, such as )"
                  R"({"/store/placement/strategy": "ring"})");
      } else if (name == "at_most" || name == "at_least" || name == "equals") {
        e.assumed = describe_assumed_unit(value, e.metric);
        (name == "at_most"    ? e.at_most
         : name == "at_least" ? e.at_least
                              : e.equals) = read_bound_in_metric_unit(value, key, e.metric);
      } else if (name == "at_most_times" || name == "at_least_times") {
        (name == "at_most_times" ? e.at_most_times : e.at_least_times) = read_number(value, key);
      } else if (name == "published") {
        e.published = read_cited_reference_value(value, key);
      } else if (name != "metric") {
        add_error(value, key, unknown_key_message<ExpectSettings>(name));
      }
    }
    const auto reject = [&](std::string message) {
      add_error(entry, json_pointer, std::move(message));
    };
    const bool absolute = given.at_most || given.at_least || given.equals;
    const bool ratio = given.at_most_times || given.at_least_times;
    if (!given.metric) reject(R"(needs a "metric")");
    if (!absolute && !ratio)
      reject("needs a bound: at_most, at_least, equals, at_most_times or at_least_times");
    if (ratio && !given.than) reject(R"(a ratio bound needs "than", the points to compare with)");
    if (!ratio && given.than) {
      reject(R"("than" needs a ratio bound: at_most_times or at_least_times )"
             "(1 for no more or no less)");
    }
    if (absolute && ratio) reject("has both an absolute and a ratio bound; use two entries");
    if (e.at_most && e.at_least && *e.at_most < *e.at_least)
      reject(fmt::format("no value is at most {} and at least {}", *e.at_most, *e.at_least));
  }

  ConfigErrors errors_;
  std::string operation_;           ///< an example of an operation, for messages
  std::vector<std::string> known_;  ///< all metrics, by JSON pointer
  std::vector<std::string> units_;  ///< for each metric in known_: its unit
};

}  // namespace

std::vector<std::string> read_metrics(const JsonValue& list, const std::string& json_pointer,
                                      const std::string& file, const Registries& registries,
                                      std::vector<Problem>& errors) {
  ExpectReader reader{{file, errors}, registries};
  std::vector<std::string> columns;
  if (list.elements.empty())
    ConfigErrors{file, errors}.add(list, json_pointer,
                                   R"(must be a list of metrics, such as ["ops.get.p99"])");
  for (std::size_t i = 0; i < list.elements.size(); ++i) {
    columns.push_back(
        reader.read_result_column_spec(list.elements[i], fmt::format("{}/{}", json_pointer, i)));
  }
  return columns;
}

std::string read_shown_metric(const JsonValue& value, const std::string& json_pointer,
                              const std::string& file, const Registries& registries,
                              std::vector<Problem>& errors) {
  return ExpectReader{{file, errors}, registries}.read_result_column_spec(value, json_pointer);
}

std::vector<Expectation> read_objective(const std::vector<std::string>& texts,
                                        const std::string& origin, const Registries& registries) {
  std::vector<Problem> errors;
  ExpectReader reader{{origin, errors}, registries};
  std::vector<Expectation> all;
  for (const std::string& text : texts) {
    JsonValue entry = JsonValue::of_string(text);
    entry.origin = origin;
    all.push_back(reader.read_expectation(entry, text));
    const Expectation& e = all.back();
    if (errors.empty() && !e.at_most && !e.at_least) {
      errors.push_back({.setting = text, .what = "needs < or >", .place = origin});
    }
  }
  if (!errors.empty()) throw UsageError(errors);
  return all;
}

std::vector<Expectation> read_expectations(const JsonValue& list, const std::string& file,
                                           const Registries& registries,
                                           std::vector<Problem>& errors) {
  ExpectReader reader{{file, errors}, registries};
  std::vector<Expectation> all;
  if (!list.is_array())
    ConfigErrors{file, errors}.add(list, "/expect", "must be a list of expectations");
  for (std::size_t i = 0; i < list.elements.size(); ++i) {
    all.push_back(reader.read_expectation(list.elements[i], fmt::format("/expect/{}", i)));
  }
  return all;
}

}  // namespace shardsim
