#include "sim/tools/config/expectations.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>

#include "sim/config/json_value.h"
#include "sim/config/metric_bound.h"
#include "sim/config/nearest.h"
#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_names.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/config/shown_metric.h"
#include "sim/tools/config/top_settings.h"

namespace shardsim {

namespace {

class ExpectReader {
 public:
  ExpectReader(const std::string& file, const Registries& registries, std::vector<Problem>& errors)
      : file_(file), errors_(errors) {
    for (MetricName& m : metric_names(registries)) {
      known_.push_back("/metrics" + m.pointer);
      units_.push_back(std::move(m.unit));
    }
    operation_ = registries.systems.front()->operations.front().name;
  }

  Expectation read(const JsonValue& entry, const std::string& at) {
    Expectation e;
    e.where = fmt::format("{}: {}", source_of(entry, file_), at);
    if (entry.is_string()) return read_short(std::move(e), entry, at);
    if (!entry.is_object()) {
      refuse(
          entry, at,
          "must be an object with a \"metric\" and a bound, or text like \"ops.get.p99 < 20ms\"");
      return e;
    }
    const auto known = settings_in<ExpectSettings>(entry);
    // The unit of the bounds is that of the metric, so the metric is read first.
    if (known.metric != nullptr) e.metric = metric(*known.metric, at + "/metric");
    for (const auto& [name, value] : entry.members) {
      if (&value != known.metric) read_key(e, known, name, value, fmt::format("{}/{}", at, name));
    }
    check_bounds(e, known, entry, at);
    return e;
  }
  /// The JSON pointer of the metric that `value` names.
  std::string metric(const JsonValue& value, const std::string& at) {
    if (!value.is_string()) {
      refuse(value, at, "must be text, a metric's name");
      return {};
    }
    if (value.text == kFailedShare) return kFailedShare;
    std::string pointer = named_metric(value.text);
    if (const std::string* unit = unit_of(pointer)) {
      if (*unit == "text" || *unit == "flag") {
        refuse(value, at, fmt::format("{} is not a number", pointer));
      }
      return pointer;
    }
    const auto suggestion = nearest_path(pointer, known_);
    refuse(value, at,
           fmt::format("there is no metric {}; see shardsim list metrics{}", pointer,
                       suggestion ? fmt::format("; did you mean \"{}\"?",
                                                example_metric(*suggestion, pointer))
                                  : ""));
    return pointer;
  }
  /// The name of the ShownMetric that a column of a table shows.
  std::string column(const JsonValue& value, const std::string& at) {
    if (!value.is_string()) return metric(value, at);
    constexpr std::string_view kWorst = "worst ";
    std::string_view written = trimmed(value.text);
    ShownMetric shown{.metric = {}, .worst = written.starts_with(kWorst)};
    if (shown.worst) written = trimmed(written.substr(kWorst.size()));
    const std::optional<MetricBound> condition = split_metric_bound(written);
    if (shown.worst && condition) {
      refuse(value, at,
             "can show either the worst run or the share of runs that meet a condition, not both");
      return {};
    }
    JsonValue name = value;
    name.text = condition ? condition->metric : written;
    shown.metric = metric(name, at);
    if (condition) {
      const JsonValue text = number_or_text(value, std::string{condition->bound});
      shown.bound = bound(text, at, shown.metric).value_or(0);
      shown.sign = std::string{condition->sign} + (condition->or_equal ? "=" : "");
    }
    return shown.name();
  }
  void refuse(const JsonValue& value, const std::string& at, const std::string& what) {
    errors_.push_back({.setting = at, .what = what, .place = source_of(value, file_)});
  }

 private:
  /// Reads an expectation in its short form, such as "ops.get.p99 < 20ms".
  Expectation read_short(Expectation e, const JsonValue& entry, const std::string& at) {
    const std::optional<MetricBound> parts = split_metric_bound(entry.text);
    if (!parts) {
      refuse(entry, at, "must be a metric, <, > or =, and a bound, such as \"ops.get.p99 < 20ms\"");
      return e;
    }
    JsonValue name = entry;
    name.text = parts->metric;
    e.metric = metric(name, at);
    const JsonValue written = number_or_text(entry, std::string{parts->bound});
    const std::optional<double> value = bound(written, at, e.metric);
    e.assumed = assumed_unit(written, e.metric);
    (parts->sign == '<' ? e.at_most : parts->sign == '>' ? e.at_least : e.equals) = value;
    return e;
  }

  static JsonValue number_or_text(JsonValue value, std::string text) {
    char* end = nullptr;
    std::strtod(text.c_str(), &end);
    if (*end == '\0') value.kind = JsonValue::Kind::number;
    value.text = std::move(text);
    return value;
  }
  /// Reads a fraction, such as 0.001 or "0.1%".
  std::optional<double> share(const JsonValue& value, const std::string& at) {
    const bool percent = value.text.ends_with('%');
    const JsonValue number =
        number_or_text(value, percent ? value.text.substr(0, value.text.size() - 1) : value.text);
    if (number.is_number()) return number.number() / (percent ? 100 : 1);
    refuse(value, at, fmt::format("\"{}\" is not a share such as 0.1%", value.text));
    return {};
  }

  /// For a bound on a time without a unit, a note on the assumed unit; otherwise empty.
  std::string assumed_unit(const JsonValue& value, const std::string& metric) const {
    const std::string* unit = unit_of(metric);
    if (unit == nullptr || !value.is_number() || value.number() == 0) return {};
    if (*unit != "us" && *unit != "s" && *unit != "hours") return {};
    return fmt::format("{0} was taken as {0} {1}", value.text, *unit == "us" ? "µs" : *unit);
  }

  void read_key(Expectation& e, const ExpectSettings& known, const std::string& name,
                const JsonValue& value, const std::string& at) {
    if (&value == known.at_most || &value == known.at_least || &value == known.equals) {
      e.assumed = assumed_unit(value, e.metric);
    }
    if (&value == known.of) {
      e.of = selection(value, at);
    } else if (&value == known.than) {
      e.than = selection(value, at);
    } else if (&value == known.at_most) {
      e.at_most = bound(value, at, e.metric);
    } else if (&value == known.at_least) {
      e.at_least = bound(value, at, e.metric);
    } else if (&value == known.at_most_times) {
      e.at_most_times = number(value, at);
    } else if (&value == known.at_least_times) {
      e.at_least_times = number(value, at);
    } else if (&value == known.equals) {
      e.equals = bound(value, at, e.metric);
    } else if (&value == known.published) {
      e.published = published(value, at);
    } else {
      const std::vector<std::string> names = names_of_fields<ExpectSettings>();
      refuse(value, at,
             fmt::format("there is no such key; one of {}{}", fmt::join(names, ", "),
                         did_you_mean(name, names)));
    }
  }
  /// The unit of a metric; null if there is no such metric.
  const std::string* unit_of(const std::string& metric) const {
    const auto matches = [&](const std::string& k) { return metric_matches_pattern(metric, k); };
    const auto known = std::ranges::find_if(known_, matches);
    return known == known_.end() ? nullptr
                                 : &units_[static_cast<std::size_t>(known - known_.begin())];
  }
  /// An example of a metric that fits `pattern`, for a message. Wildcards are filled in from
  /// `written` where possible.
  std::string example_metric(std::string_view pattern, std::string_view written) const {
    const std::vector<std::string> steps = pointer_steps(written);
    const std::vector<std::string> all = pointer_steps(pattern);
    std::string name;
    for (std::size_t i = 0; i < all.size(); ++i) {
      const bool is_written = i + 1 < steps.size();
      name += "/" + (!all[i].starts_with('<')  ? all[i]
                     : is_written              ? steps[i]
                     : all[i] == "<operation>" ? operation_
                                               : "0");
    }
    return name;
  }
  std::optional<double> number(const JsonValue& value, const std::string& at) {
    if (!value.is_number()) {
      refuse(value, at, "must be a number");
      return {};
    }
    return value.number();
  }
  /// Reads a bound and converts it to the metric's unit. A bare number is in that unit already; a
  /// text has a unit of its own.
  std::optional<double> bound(const JsonValue& value, const std::string& at,
                              const std::string& metric) {
    if (metric == kFailedShare) return share(value, at);
    if (value.is_number()) return value.number();
    const std::string* known = unit_of(metric);
    if (known == nullptr) return {};  // metric() has already reported that there is no such metric
    const std::string& unit = *known;
    Parsed<double> read;
    double divisor = 1;
    if (unit == "us" || unit == "s" || unit == "hours") {
      read = parse_nanoseconds(value);
      divisor = unit == "us" ? 1e3 : unit == "s" ? 1e9 : 3.6e12;
    } else if (unit == "bytes") {
      read = parse_byte_count(value);
    } else if (unit == "1/s") {
      const Parsed<Rate> rate = parse_rate(value);
      read = {rate.value ? std::optional{rate.value->per_second} : std::nullopt, rate.wrong};
    } else {
      read = parse_real(value);
    }
    if (read.value) return *read.value / divisor;
    refuse(value, at, fmt::format("{}; the metric's unit is {}", read.wrong.text(), unit));
    return {};
  }
  std::optional<Published> published(const JsonValue& value, const std::string& at) {
    const JsonValue* number_value = value.find("value");
    const JsonValue* in = value.find("in");
    if (number_value == nullptr || in == nullptr || value.members.size() != 2 ||
        !number_value->is_number() || !in->is_string()) {
      refuse(value, at, "must be { \"value\": a number, \"in\": the table, figure or formula }");
      return {};
    }
    return Published{.value = number_value->number(), .in = in->text};
  }
  Selection selection(const JsonValue& value, const std::string& at) {
    Selection s;
    if (!value.is_object() || value.members.empty()) {
      refuse(value, at,
             "must be an object of swept pointers with values, such as "
             "{\"/store/placement/strategy\": \"ring\"}");
      return s;
    }
    for (const auto& [pointer, wanted] : value.members) {
      s.emplace_back(as_pointer(pointer), compact(wanted));
    }
    return s;
  }
  void check_bounds(const Expectation& e, const ExpectSettings& given, const JsonValue& entry,
                    const std::string& at) {
    if (given.metric == nullptr) refuse(entry, at, "needs a \"metric\"");
    const bool absolute = given.at_most || given.at_least || given.equals;
    const bool ratio = given.at_most_times || given.at_least_times;
    if (!absolute && !ratio) {
      refuse(entry, at,
             "needs a bound: at_most, at_least, equals, at_most_times or at_least_times");
    }
    if (ratio && given.than == nullptr) {
      refuse(entry, at, "a ratio bound needs \"than\", the points to compare with");
    }
    if (!ratio && given.than != nullptr) {
      refuse(entry, at,
             "\"than\" needs a ratio bound: at_most_times or at_least_times (1 for no more or no "
             "less)");
    }
    if (absolute && ratio) {
      refuse(entry, at, "has both an absolute and a ratio bound; use two entries");
    }
    if (e.at_most && e.at_least && *e.at_most < *e.at_least) {
      refuse(entry, at,
             fmt::format("no value is at most {} and at least {}", *e.at_most, *e.at_least));
    }
  }

  const std::string& file_;
  std::vector<Problem>& errors_;
  std::vector<std::string> known_;  ///< all metrics, by JSON pointer
  std::vector<std::string> units_;  ///< for each metric in known_: its unit
  std::string operation_;
};

}  // namespace

std::vector<std::string> read_metrics(const JsonValue& list, const std::string& at,
                                      const std::string& file, const Registries& registries,
                                      std::vector<Problem>& errors) {
  ExpectReader reader{file, registries, errors};
  std::vector<std::string> columns;
  if (!list.is_array() || list.elements.empty()) {
    reader.refuse(list, at, "must be a list of metrics, such as [\"ops.get.p99\"]");
    return columns;
  }
  for (std::size_t i = 0; i < list.elements.size(); ++i) {
    columns.push_back(reader.column(list.elements[i], fmt::format("{}/{}", at, i)));
  }
  return columns;
}

std::string read_shown_metric(const JsonValue& value, const std::string& at,
                              const std::string& file, const Registries& registries,
                              std::vector<Problem>& errors) {
  return ExpectReader{file, registries, errors}.column(value, at);
}

std::vector<Expectation> read_objective(const std::vector<std::string>& texts,
                                        const std::string& origin, const Registries& registries) {
  std::vector<Problem> errors;
  ExpectReader reader{origin, registries, errors};
  std::vector<Expectation> all;
  for (const std::string& text : texts) {
    JsonValue entry = JsonValue::of_string(text);
    entry.origin = origin;
    all.push_back(reader.read(entry, text));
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
  ExpectReader reader{file, registries, errors};
  std::vector<Expectation> all;
  if (!list.is_array()) {
    reader.refuse(list, "/expect", "must be a list of expectations");
    return all;
  }
  for (std::size_t i = 0; i < list.elements.size(); ++i) {
    all.push_back(reader.read(list.elements[i], fmt::format("/expect/{}", i)));
  }
  return all;
}

}  // namespace shardsim
