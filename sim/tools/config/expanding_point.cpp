#include "sim/tools/config/expanding_point.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/tools/config/workload_shorthands.h"

namespace shardsim {

namespace {

bool has_part_from_command_line(const JsonValue& value) {
  return !value.origin.empty() || std::ranges::any_of(value.elements, has_part_from_command_line) ||
         std::ranges::any_of(value.members, has_part_from_command_line,
                             &SweepValues::value_type::second);
}

/// Sections only hold values, so their own layers do not count.
int highest_layer_of(const JsonValue& value) {
  if (value.members.empty()) return value.layer;
  int layer = std::numeric_limits<int>::min();
  for (const auto& member : value.members) layer = std::max(layer, highest_layer_of(member.second));
  return layer;
}

}  // namespace

std::optional<JsonValue> take_setting_from_config(JsonValue& config, std::string_view pointer) {
  const JsonValue* found = value_at(config, pointer);
  if (found == nullptr) return {};
  JsonValue value = *found;
  const std::size_t slash = pointer.rfind('/');
  const std::string key = unescape_pointer_segment(pointer.substr(slash + 1));
  std::erase_if(const_cast<JsonValue*>(value_at(config, pointer.substr(0, slash)))->members,
                [&](const auto& member) { return member.first == key; });
  return value;
}

JsonValue with_source_location_of(JsonValue value, const JsonValue& source) {
  value.copy_location_from(source);
  for (JsonValue& v : value.elements) v = with_source_location_of(std::move(v), source);
  for (auto& [name, v] : value.members) v = with_source_location_of(std::move(v), source);
  return value;
}

ExpandingPoint::ExpandingPoint(JsonValue& point, const JsonValue& written, const SweepValues& swept,
                               const ConfigFile& config, std::vector<Problem>& errors)
    : point_(point),
      written_(written),
      swept_(swept),
      config_(config),
      errors_(errors),
      read_(read_scenario(point, config.file, config.folder, *config.registries)) {}

const JsonValue* ExpandingPoint::find(std::string_view setting) const {
  if (const JsonValue* value = value_at(point_, setting)) return value;
  const auto covers = [&](const std::string& gone) { return is_within(setting, gone); };
  return std::ranges::any_of(removed_, covers) ? nullptr : value_at(written_, setting);
}

JsonValue ExpandingPoint::resolved(std::string_view setting) const {
  const auto found = std::ranges::find(read_.report.values, setting, &ResolvedValue::pointer);
  return found == read_.report.values.end() ? JsonValue{} : parse_json(found->value, file());
}

ExpandingPoint::Source ExpandingPoint::source(std::string_view setting) const {
  const int layer = highest_layer_of(*find(setting));
  if (layer > 0) return Source::challenge;
  if (has_part_from_command_line(*find(setting))) return Source::command_line;
  const auto sets_it = [&](const auto& swept) { return settings_overlap(setting, swept.first); };
  return std::ranges::any_of(swept_, sets_it) ? Source::sweep : Source{layer};
}

bool ExpandingPoint::displace(std::string_view shorthand, std::string_view setting) {
  if (find(setting) == nullptr) return true;
  const Source own = source(shorthand);
  const Source other = source(setting);
  // Searches set the rate, whatever else the command line has.
  if (own == other && (own != Source::command_line || setting != kRateTarget))
    add_error(shorthand, fmt::format("conflicts with {}", setting), "keep only one");
  if (own > other) remove(setting);
  return own > other;
}

void ExpandingPoint::remove(std::string_view setting) {
  take_setting_from_config(point_, setting);
  removed_.emplace_back(setting);
}

void ExpandingPoint::assign(std::string_view shorthand, std::string_view target, JsonValue value) {
  try {
    set_value(point_, target,
              with_source_location_of(std::move(value), *value_at(written_, shorthand)));
  } catch (const UsageError&) {  // a section is not an object, which the reader reports
  }
}

bool ExpandingPoint::expand(std::string_view shorthand, std::string_view target, JsonValue value) {
  if (!displace(shorthand, target)) return false;
  assign(shorthand, target, std::move(value));
  return true;
}

void ExpandingPoint::add_error(std::string_view setting, std::string what, std::string instead) {
  errors_.push_back(with_source_location(
      {Problem::Kind::error, std::string{setting}, std::move(what), std::move(instead)}, written_,
      file()));
}

void ExpandingPoint::add_errors(const std::vector<Problem>& errors) {
  errors_.insert(errors_.end(), errors.begin(), errors.end());
}

}  // namespace shardsim
