#include "sim/records/ycsb_properties.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "sim/engine/error.h"
#include "sim/records/record_reader.h"

namespace shardsim {

namespace {

struct PropertyLine {
  std::string_view name;
  std::string_view value;
  bool has_sign{};  ///< `=` or `:` separates them, rather than only spaces
};

/// nullopt for a comment or an empty line.
std::optional<PropertyLine> split_property_line(std::string_view line) {
  line = trimmed_field(line);
  if (line.empty() || line.front() == '#' || line.front() == '!') return {};
  const std::size_t end = std::min(line.find_first_of("=: \t"), line.size());
  const std::string_view rest = trimmed_field(line.substr(end));
  const bool has_sign = rest.starts_with('=') || rest.starts_with(':');
  return PropertyLine{line.substr(0, end), trimmed_field(rest.substr(has_sign ? 1 : 0)), has_sign};
}

}  // namespace

bool is_ycsb_workload(LineReader& lines) {
  constexpr std::uint64_t kMaxLines = 1000;
  static constexpr auto kNames = std::to_array<std::string_view>(
      {"workload", "recordcount", "operationcount", "readproportion", "updateproportion",
       "insertproportion", "scanproportion", "readmodifywriteproportion", "requestdistribution",
       "readallfields", "fieldcount", "fieldlength"});
  std::set<std::string> found;
  bool names_class = false;
  for (TextLine line; lines.next(line) && line.number <= kMaxLines;) {
    const std::optional<PropertyLine> property = split_property_line(line.text());
    if (!property || !std::ranges::contains(kNames, property->name)) continue;
    if (property->has_sign) found.emplace(property->name);
    names_class |= property->value.contains(".ycsb.");
  }
  lines.rewind();
  return names_class || found.size() > 1;
}

void read_ycsb_properties(LineReader& lines, std::vector<YcsbProperty>& properties) {
  for (TextLine line; lines.next(line);) {
    std::string source = fmt::format("{}:{}", lines.name(), line.number);
    if (line.too_long) throw UsageError(source + ": the line is too long for a YCSB property");
    std::string text{trimmed_field(line.text())};
    if (!split_property_line(text)) continue;
    // An unescaped backslash continues the property on the next line.
    while ((text.size() - 1 - text.find_last_not_of('\\')) % 2 == 1) {
      text.pop_back();
      if (!lines.next(line)) break;
      text += trimmed_field(line.text());
    }
    const std::optional<PropertyLine> property = split_property_line(text);
    if (!property) continue;
    std::erase_if(properties, [&](const YcsbProperty& p) { return p.name == property->name; });
    properties.push_back(
        {std::string{property->name}, std::string{property->value}, std::move(source)});
  }
}

}  // namespace shardsim
