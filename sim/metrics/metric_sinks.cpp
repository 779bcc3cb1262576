#include "sim/metrics/metric_sinks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/config/text.h"
#include "sim/engine/check.h"
#include "sim/metrics/metric_unit.h"

namespace shardsim {
namespace {

std::string json_string_text(std::string_view text) {
  return compact_json_text(JsonValue::of_string(std::string{text}));
}

template <class Values, class Text>
std::string format_inline_json_list(const Values& values, const Text& text_of) {
  std::string s = "[";
  for (const auto& v : values) {
    if (s.size() > 1) s += ',';
    s += text_of(v);
  }
  return s + ']';
}

// JSON has no infinite numbers, so they are written as text.
std::string format_json_number(double value) {
  const std::string text = number_text(value);
  return std::isinf(value) ? '"' + text + '"' : text;
}

/// Where the text of a JsonSink has a member: from the line break before its key to its value.
struct WrittenKey {
  std::size_t begin{};
  std::size_t end{};
  std::string indent{"\n"};
};

WrittenKey find_written_key(std::string_view json, std::string_view metric) {
  WrittenKey found;
  for (const std::string& segment :
       split_at_each(metric.substr(std::string_view{"/metrics/"}.size()), '/')) {
    found.indent += "  ";
    const std::string key =
        found.indent + json_string_text(unescape_pointer_segment(segment)) + ": ";
    found.begin = json.find(key, found.end);
    SHARDSIM_CHECK(found.begin != std::string::npos, "only a written metric is replaced");
    found.end = found.begin + key.size();
  }
  return found;
}

// Formats a table cell. Integers keep all their digits.
std::string cell_text(double v) {
  if (std::isfinite(v) && v == std::floor(v) && std::abs(v) < 1e15) {
    return fmt::format("{}", static_cast<std::int64_t>(v));
  }
  return number_text(v);
}

}  // namespace

std::string number_text(double value) {
  if (std::isnan(value)) return "null";
  if (std::isinf(value)) return value > 0 ? "Infinity" : "-Infinity";
  if (value == 0) return "0";  // also for -0, which would be written "-0"
  return fmt::format("{:.6g}", value);
}

std::string MetricName::unit_and_range() const {
  if (std::isinf(range.most)) return fmt::format("{}, or {}", unit, number_text(range.most));
  if (range.most < std::numeric_limits<double>::max()) {
    return fmt::format("{}, {} to {}", unit, range.least, range.most);
  }
  return range.least > 0 ? fmt::format("{}, at least {}", unit, range.least) : unit;
}

void JsonSink::begin_json_member(std::string_view name) {
  Level& level = levels_.back();
  if (!std::exchange(level.empty, false)) text_ += ',';
  text_ += '\n';
  text_.append(2 * levels_.size(), ' ');
  if (level.shape == Shape::list) return;
  SHARDSIM_CHECK(!std::ranges::contains(level.keys, name), "object keys are unique");
  level.keys.emplace_back(name);
  text_ += json_string_text(name) + ": ";
}

void JsonSink::open(Shape container_shape, std::string_view container_name, std::string_view) {
  if (!levels_.empty()) begin_json_member(container_name);
  text_ += container_shape == Shape::list ? '[' : '{';
  levels_.push_back({.shape = container_shape});
}

void JsonSink::close() {
  const Level level = levels_.back();
  levels_.pop_back();
  if (!level.empty) {
    text_ += '\n';
    text_.append(2 * levels_.size(), ' ');
  }
  text_ += level.shape == Shape::list ? ']' : '}';
}

void JsonSink::integer(std::string_view metric_name, std::uint64_t value,
                       std::string_view /*description*/) {
  begin_json_member(metric_name);
  text_ += fmt::format("{}", value);
}

void JsonSink::number(std::string_view metric_name, double value, std::string_view /*description*/,
                      Range<double> /*range*/) {
  begin_json_member(metric_name);
  text_ += format_json_number(value);
}

void JsonSink::replace_number(std::string_view metric, double value) {
  const std::size_t at = find_written_key(text_, metric).end;
  text_.replace(at, text_.find_first_of(",\n", at) - at, format_json_number(value));
}

void replace_metrics(std::string& json, std::string_view first, std::string_view end,
                     const std::function<void(MetricSink&)>& describe) {
  const WrittenKey from = find_written_key(json, first);
  const std::size_t to = json.find("," + from.indent + json_string_text(end) + ": ", from.end);
  SHARDSIM_CHECK(to != std::string::npos, "a member follows the replaced ones");
  JsonSink sink;
  describe(sink);
  const std::vector<std::string> lines = split_at_each(sink.take(), '\n');
  std::string members;
  for (std::size_t i = 1; i + 1 < lines.size(); ++i)  // without the braces, and their indent
    members += from.indent + lines[i].substr(2);
  json.replace(from.begin, to - from.begin, members);
}

void JsonSink::text(std::string_view metric_name, std::string_view value,
                    std::string_view /*description*/) {
  begin_json_member(metric_name);
  text_ += json_string_text(value);
}

void JsonSink::flag(std::string_view metric_name, bool value, std::string_view /*description*/) {
  begin_json_member(metric_name);
  text_ += value ? "true" : "false";
}

void JsonSink::numbers(std::string_view metric_name, const std::vector<double>& values,
                       std::string_view /*description*/, Range<double> /*range*/) {
  begin_json_member(metric_name);
  text_ += format_inline_json_list(values, format_json_number);
}

void JsonSink::integers(std::string_view metric_name, const std::vector<std::uint64_t>& values,
                        std::string_view /*description*/) {
  begin_json_member(metric_name);
  text_ += format_inline_json_list(values, [](std::uint64_t v) { return fmt::format("{}", v); });
}

void JsonSink::rows(std::string_view metric_name, const std::vector<std::vector<double>>& values,
                    std::string_view /*description*/) {
  const auto row_text = [](const std::vector<double>& row) {
    return format_inline_json_list(row, cell_text);
  };
  if (std::ranges::all_of(values, [](const auto& row) { return row.size() <= 2; })) {
    begin_json_member(metric_name);
    text_ += format_inline_json_list(values, row_text);
    return;
  }
  open(Shape::list, metric_name, "");
  for (const std::vector<double>& row : values) {
    begin_json_member("");
    text_ += row_text(row);
  }
  close();
}

void NamesSink::open(Shape container_shape, std::string_view container_name, std::string_view) {
  path_.emplace_back(container_name.empty() && container_shape == Shape::object ? "<index>"
                                                                                : container_name);
}

void NamesSink::close() {
  while (!labels_.empty() && labels_.back().depth == path_.size()) labels_.pop_back();
  path_.pop_back();
}

void NamesSink::called(std::string_view prose_label, std::string_view column_title,
                       std::string_view screen_heading) {
  names_.back().phrase = prose_label;
  names_.back().title = column_title;
  names_.back().heading = screen_heading;
}

void NamesSink::members_called(std::string_view title_prefix, std::string_view prose_label_suffix) {
  labels_.push_back({.depth = path_.size(),
                     .title = std::string(title_prefix),
                     .phrase = std::string(prose_label_suffix)});
}

/// The default title of a metric: the prefix from the innermost members_called(), followed by the
/// path below that object, as in "node hottest <index> load". Without a prefix, it is the metric's
/// name.
std::string NamesSink::default_column_title(std::string_view name) const {
  std::string title;
  if (!labels_.empty() && !labels_.back().title.empty()) {
    title = labels_.back().title + " ";
    for (std::size_t i = labels_.back().depth; i < path_.size(); ++i) title += path_[i] + " ";
  }
  title += name;
  std::ranges::replace(title, '_', ' ');
  return title;
}

void NamesSink::add_metric_name(std::string_view name, std::string_view default_unit,
                                std::string_view description, Range<double> range) {
  std::string title = default_column_title(name);
  path_.emplace_back(name);
  std::string pointer;
  for (const std::string& part : path_) pointer += "/" + part;
  std::string unit{unit_of_metric_path(pointer, default_unit)};
  names_.push_back({std::move(pointer), std::move(unit), std::string(description), range, "",
                    labels_.empty() ? "" : labels_.back().phrase, "", std::move(title)});
  path_.pop_back();
}

void RowSink::open(Shape container_shape, std::string_view container_name, std::string_view) {
  if (container_shape != Shape::object || in_lists_ > 0) ++in_lists_;
  path_.emplace_back(container_name);
}

void RowSink::close() {
  if (in_lists_ > 0) --in_lists_;
  path_.pop_back();
}

void RowSink::add_cell(std::string_view name, std::string cell) {
  if (in_lists_ > 0) return;
  std::string column;
  for (const std::string& part : path_) column += part + "_";
  columns.push_back(column + std::string(name));
  cells.push_back(std::move(cell));
}

void RowSink::integer(std::string_view metric_name, std::uint64_t value,
                      std::string_view /*description*/) {
  add_cell(metric_name, fmt::format("{}", value));
}
void RowSink::number(std::string_view metric_name, double value, std::string_view /*description*/,
                     Range<double> /*range*/) {
  add_cell(metric_name, std::isnan(value) ? std::string() : number_text(value));
}
void RowSink::text(std::string_view metric_name, std::string_view value,
                   std::string_view /*description*/) {
  add_cell(metric_name, std::string(value));
}
void RowSink::flag(std::string_view metric_name, bool value, std::string_view /*description*/) {
  add_cell(metric_name, value ? "true" : "false");
}

}  // namespace shardsim
