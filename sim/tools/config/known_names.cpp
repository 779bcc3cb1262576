#include "sim/tools/config/known_names.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "sim/config/nearest.h"
#include "sim/config/quantities.h"
#include "sim/config/spellings.h"
#include "sim/config/text.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/results/sweep_points.h"
#include "sim/tools/results/top_settings.h"

namespace shardsim {

namespace {

/// Each operation's share in a config without a mix.
std::vector<std::pair<std::string, double>> default_operation_mix(const JsonValue& config,
                                                                  const Registries& registries) {
  std::vector<std::pair<std::string, double>> mix;
  if (const JsonValue* queries = value_at(config, "/table/queries")) {
    for (const auto& query : queries->members)
      mix.emplace_back(query.first, 1 / static_cast<double>(queries->members.size()));
    return mix;
  }
  const JsonValue* name = config.find("system");
  for (const SystemKind* system : registries.systems) {
    if (name == nullptr ? system != registries.systems[0] : system->name != name->text) continue;
    for (const Operation& o : system->operations) {
      if (o.share != 0) mix.emplace_back(o.name, o.share);
    }
  }
  return mix;
}

std::vector<FieldRow> single_run_settings(const Registries& registries) {
  std::vector<FieldRow> rows = list_all_settings(Scenario::all_settings(registries));
  std::ranges::move(shorthand_setting_descriptions(), std::back_inserter(rows));
  return rows;
}

std::vector<FieldRow> setting_rows_of_chosen_system(std::vector<FieldRow> rows,
                                                    const JsonValue& config,
                                                    const Registries& registries) {
  const JsonValue* system = config.find("system");
  const bool lab = system != nullptr && system->text == kLab.name;
  for (const SystemKind* other : registries.systems) {
    if (!system || is_same_name_respelled(other->name, system->text) || config.find(other->name))
      continue;
    const std::string section = fmt::format("/{}/", other->name);
    std::erase_if(rows, [&](const FieldRow& r) { return r.pointer.starts_with(section); });
  }
  std::erase_if(rows, [lab](const FieldRow& r) {
    const bool top = r.pointer.find('/', 1) == std::string::npos;
    return !top && r.pointer.starts_with("/lab") != lab;
  });
  return rows;
}

/// Whether a text at `pointer` is the value of the row, also in a short form such as "placement":
/// "ring".
bool takes_text_at(const FieldRow& row, const std::string& pointer) {
  return pointer_matches(row.pointer, pointer) &&
         std::ranges::any_of(
             std::array{"", "/strategy", "/process", "/kind", "/0/kind"}, [&](const char* tag) {
               const std::string full = pointer + tag;
               return std::ranges::count(full, '/') == std::ranges::count(row.pointer, '/') &&
                      pointer_matches(row.pointer, full);
             });
}

}  // namespace

KnownSettings::KnownSettings(const Registries& registries, const JsonValue& config)
    : registries_(registries),
      settings_(single_run_settings(registries)),
      hints_(setting_rows_of_chosen_system(settings_, config, registries)) {}

bool KnownSettings::has(const std::string& pointer) const {
  return std::ranges::any_of(settings_, [&](const FieldRow& r) {
    const bool free_form = r.pointer == kConsistencySetting ||
                           r.pointer == kOperationRatesSetting || r.type.starts_with("shares") ||
                           r.type.contains("distribution");
    return pointer_matches(r.pointer, pointer) || (free_form && is_within(pointer, r.pointer));
  });
}

bool KnownSettings::check(const std::string& pointer, const JsonValue& value, const std::string& at,
                          const ConfigErrors& errors) const {
  if (has(pointer)) return true;
  errors.add(value, at, fmt::format("there is no setting {}{}", pointer, hint(pointer)));
  return false;
}

std::vector<std::string> KnownSettings::top_names() const {
  std::vector<std::string> names;
  for (const FieldRow& r : settings_) {
    if (r.pointer.find('/', 1) == std::string::npos) names.push_back(r.pointer.substr(1));
  }
  return names;
}

void KnownSettings::set(JsonValue& config, const std::string& pointer,
                        const JsonValue& value) const {
  hints_.expand_shorthand_settings(config, pointer);
  insert_default_operation_mix(config, pointer);
  set_keeping_other_members(config, pointer, value);
}

void KnownSettings::respell(JsonValue& value, const std::string& pointer) const {
  for (auto& [name, member] : value.members)
    respell(member, pointer + "/" + escape_pointer_segment(name));
  for (JsonValue& element : value.elements) respell(element, pointer + "/0");
  if (!value.is_string() || value.text.empty()) return;
  if (is_within(pointer, "/cluster/prices")) {
    if (const std::string amount{without_currency_and_month(value.text)};
        parse_real(JsonValue::of_string(amount)).value)
      value.text = amount;
  }
  const std::optional<double> ratio = value.text.ends_with('%') || value.text.ends_with('x')
                                          ? parse_real(value).value
                                          : std::nullopt;
  if (!ratio && (is_digit(value.text[0]) || (value.text == lower_case(value.text) &&
                                             value.text.find_first_of("- ") == value.text.npos)))
    return;
  std::string declared = value.text;
  for (const FieldRow& row : settings_) {
    if (ratio &&
        (is_within(pointer, kMixTarget) || (row.type == "number" && takes_text_at(row, pointer)))) {
      value.kind = JsonValue::Kind::number;
      value.text = text_of_real(*ratio);
      return;
    }
    for (const auto& [name, meaning] : row.options) {
      if (!is_same_name_respelled(name, value.text) || !takes_text_at(row, pointer)) continue;
      if (name == value.text) return;
      declared = name;
    }
  }
  value.text = std::move(declared);
}

/// Writes the system's default mix into a config that has none, so that setting the share of one
/// operation keeps the shares of the others.
void KnownSettings::insert_default_operation_mix(JsonValue& config,
                                                 std::string_view setting_pointer) const {
  constexpr std::string_view kMix = "/workload/mix";
  if (!is_within(setting_pointer, kMix) || setting_pointer == kMix) return;
  for (const char* other : {"/workload/mix", "/workload/preset", "/workload/profile"}) {
    if (value_at(config, other) != nullptr) return;
  }
  for (const auto& [operation, share] : default_operation_mix(config, registries_)) {
    set_value(
        config, fmt::format("{}/{}", kMix, escape_pointer_segment(operation)),
        {.kind = JsonValue::Kind::number, .text = fmt::format("{}", share), .is_assumed = true});
  }
}

void KnownMetrics::add(const Scenario& scenario) {
  for (const Operation& o : scenario.operations()) {
    operations_.emplace(o.name);
    if (scenario.workload().may_have(o.name)) requested_.emplace(o.name);
  }
  const bool lab = scenario.study() != nullptr;
  const std::string kind = lab ? fmt::format("the study \"{}\"", scenario.study_kind().name) : "";
  kinds_.insert(lab ? kind : "systems in simulated time");
  if (!known_.emplace(lab ? kind : scenario.system().name).second) return;
  for (const MetricName& m : lab ? metric_names(scenario.registries(), scenario.study_kind())
                                 : metric_names(scenario.system())) {
    metrics_.push_back("/metrics" + m.pointer);
  }
}

std::string KnownMetrics::validate_name(const std::string& metric) const {
  const auto matches = [&](const std::string& m) { return metric_matches_pattern(metric, m); };
  if (std::ranges::any_of(metrics_, matches)) return {};
  return fmt::format("{} is no metric of {}{}", metric, fmt::join(kinds_, " or "),
                     did_you_mean_path(metric, metrics_));
}

std::string KnownMetrics::validate(const std::string& named) const {
  const std::string metric = named == kFailedShare ? "/metrics/requests/failed/total" : named;
  if (std::string text = validate_name(metric); !text.empty()) return text;
  std::vector<std::string> steps = split_json_pointer(metric);
  for (std::string& step : steps) step = unescape_pointer_segment(step);
  const auto absent = std::ranges::find_if(steps, [&](const std::string& step) {
    return operations_.contains(step) && !requested_.contains(step);
  });
  if (absent != steps.end()) {
    return fmt::format("no request is a \"{}\" (/workload/mix); one of {}", *absent,
                       fmt::join(requested_, ", "));
  }
  if (steps.size() < 3 || steps[1] != "ops" || operations_.contains(steps[2])) return {};
  return fmt::format("the system has no operation \"{}\"; one of {}{}", steps[2],
                     fmt::join(operations_, ", "), did_you_mean(steps[2], operations_));
}

}  // namespace shardsim
