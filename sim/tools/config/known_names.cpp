#include "sim/tools/config/known_names.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "sim/config/nearest.h"
#include "sim/metrics/metric_path.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/config/sweep_points.h"

namespace shardsim {

namespace {

std::vector<std::string> all_pointers(const std::vector<FieldRow>& rows) {
  std::vector<std::string> pointers;
  for (const FieldRow& r : rows) pointers.push_back(r.pointer);
  return pointers;
}

/// Settings in which users write keys that no description lists: the operations in
/// "/workload/mix/get", and the parts of a distribution.
std::vector<std::string> open_pointers(const std::vector<FieldRow>& rows) {
  std::vector<std::string> pointers;
  for (const FieldRow& r : rows) {
    if (r.type.starts_with("shares") || r.type.find("distribution") != std::string::npos) {
      pointers.push_back(r.pointer);
    }
  }
  return pointers;
}

/// The settings that a hint may name: those of the lab or of a simulated system, and of the systems
/// only the one that the config chooses.
std::vector<FieldRow> useful_rows(std::vector<FieldRow> rows, const JsonValue& config,
                                  const Registries& registries) {
  const JsonValue* system = config.find("system");
  const bool lab = system != nullptr && system->text == kLab.name;
  for (const SystemKind* other : registries.systems) {
    if (system == nullptr || other->name == system->text || config.find(other->name) != nullptr) {
      continue;
    }
    const std::string section = fmt::format("/{}/", other->name);
    std::erase_if(rows, [&](const FieldRow& r) { return r.pointer.starts_with(section); });
  }
  std::erase_if(rows, [lab](const FieldRow& r) {
    const bool top = r.pointer.find('/', 1) == std::string::npos;
    return !top && r.pointer.starts_with("/lab") != lab;
  });
  return rows;
}

}  // namespace

KnownSettings::KnownSettings(const Registries& registries, const JsonValue& config)
    : KnownSettings(registries, config, field_rows(Scenario::all_settings(registries))) {}

KnownSettings::KnownSettings(const Registries& registries, const JsonValue& config,
                             std::vector<FieldRow> rows)
    : registries_(registries),
      pointers_(all_pointers(rows)),
      open_(open_pointers(rows)),
      signposts_(useful_rows(std::move(rows), config, registries)) {}

bool KnownSettings::has(const std::string& pointer) const {
  const auto is_it = [&](const std::string& p) { return pointer_matches(p, pointer); };
  const auto is_above = [&](const std::string& p) {
    return pointer.size() > p.size() && is_within(pointer, p);
  };
  return std::ranges::any_of(pointers_, is_it) || std::ranges::any_of(open_, is_above);
}

std::vector<std::string> KnownSettings::top_names() const {
  std::vector<std::string> names;
  for (const std::string& p : pointers_) {
    if (p.find('/', 1) == std::string::npos) names.push_back(p.substr(1));
  }
  return names;
}

void KnownSettings::set(JsonValue& config, const std::string& pointer,
                        const JsonValue& value) const {
  signposts_.write_out(config, pointer);
  write_out_mix(config, pointer);
  set_value(config, pointer, value);
}

/// If the user sets the share of a single operation, the others should keep their default shares.
/// So this writes the system's default mix into a config that has none.
void KnownSettings::write_out_mix(JsonValue& config, std::string_view pointer) const {
  constexpr std::string_view kMix = "/workload/mix";
  if (!is_within(pointer, kMix) || pointer == kMix) return;
  for (const std::string_view other :
       {kMix, std::string_view{"/workload/preset"}, std::string_view{"/workload/profile"}}) {
    if (value_at(config, other) != nullptr) return;
  }
  const JsonValue* name = config.find("system");
  for (const SystemKind* system : registries_.systems) {
    const bool chosen =
        name == nullptr ? system == registries_.systems.front() : system->name == name->text;
    if (!chosen) continue;
    for (const Operation& o : system->operations) {
      if (o.share == 0) continue;
      set_value(config, fmt::format("{}/{}", kMix, o.name),
                JsonValue::of_number(fmt::format("{}", o.share)));
    }
  }
}

void NamedMetrics::add(const Scenario& scenario) {
  for (const Operation& o : scenario.operations()) {
    operations_.emplace(o.name);
    if (scenario.workload().may_have(o.name)) requested_.emplace(o.name);
  }
  const bool lab = scenario.study() != nullptr;
  const std::string kind{lab ? scenario.study_kind().name : ""};
  const std::string_view system = lab ? kLab.name : scenario.system().name;
  kinds_.insert(kind);
  if (!known_.insert(fmt::format("{} {}", system, kind)).second) return;
  for (const MetricName& m : lab ? metric_names(scenario.registries(), scenario.study_kind())
                                 : metric_names(scenario.system())) {
    metrics_.push_back("/metrics" + m.pointer);
  }
}

std::string NamedMetrics::unknown(const std::string& metric) const {
  const auto is_it = [&](const std::string& m) { return metric_matches_pattern(metric, m); };
  if (std::ranges::any_of(metrics_, is_it)) return {};
  return fmt::format("{} is no metric of {}{}", metric, kinds_text(),
                     did_you_mean_path(metric, metrics_));
}

std::string NamedMetrics::objection(const std::string& named) const {
  const std::string metric = named == kFailedShare ? "/metrics/requests/failed/total" : named;
  if (std::string text = unknown(metric); !text.empty()) return text;
  const std::vector<std::string> steps = pointer_steps(metric);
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

std::string NamedMetrics::kinds_text() const {
  std::string text;
  for (const std::string& kind : kinds_) {
    text += (text.empty() ? "" : " or ") +
            (kind.empty() ? "systems in simulated time" : "the study \"" + kind + "\"");
  }
  return text;
}

}  // namespace shardsim
