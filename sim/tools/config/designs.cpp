#include "sim/tools/config/designs.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "sim/tools/config/design_order.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/merged_config.h"
#include "sim/tools/config/point_selection.h"

namespace shardsim {

namespace {

constexpr const char* kDesignOfPoint = "/design";

class DesignExpander {
 public:
  DesignExpander(const std::vector<std::string>& columns, const ConfigErrors& errors)
      : columns_(columns), errors_(errors) {}

  void read(const JsonValue* designs, const JsonValue& config, const KnownSettings& known) {
    for (const auto& [name, object] : named_objects_of(designs, "/designs", errors_)) {
      NamedDesign design{with_source_location_of(JsonValue::of_string(name), object), {}};
      replace_setting_values(design.values, settings_of_design(object, config));
      drop_sections_already_on(design.values, config);
      const std::string at = "/designs/" + escape_pointer_segment(name);
      if (const JsonValue* after = find_swept_value(design.values, "/after")) design.after = *after;
      for (const char* no_setting : {"/after", "/description"})
        replace_setting_value(design.values, no_setting, {});
      std::erase_if(design.values, [&](const auto& v) {
        if (v.first != kPointName && !is_within(v.first, "/challenge"))
          return !known.check(v.first, v.second, at, errors_);
        errors_.add(v.second, at, "a design cannot set " + v.first, "remove it");
        return true;
      });
      designs_.push_back(std::move(design));
    }
    for (const NamedDesign& design : designs_) {
      if (!design.after.is_null() && !is_inherited(design.after))
        find(design.after, "/designs/" + escape_pointer_segment(design.name.text) + "/after");
    }
    sweep_.by_simplicity = names_by_simplicity(designs_);
    std::ranges::stable_sort(designs_, {}, &NamedDesign::is_late_addition);
  }

  DesignedSweep expand(std::vector<SweepValues> combinations, const JsonValue* only,
                       const JsonValue* selected) {
    const auto names_design = [](const SweepValues& values) {
      return find_swept_value(values, kDesignOfPoint) != nullptr;
    };
    sweep_.compares_all_designs =
        !designs_.empty() && only == nullptr && std::ranges::none_of(combinations, names_design);
    if (sweep_.compares_all_designs && (selected == nullptr || selected->elements.empty())) {
      sweep_.replaces_designs = design_setting_swept_by_option(combinations);
      sweep_.compares_all_designs = sweep_.replaces_designs.empty();
    }
    if (sweep_.compares_all_designs) {
      for (const NamedDesign& design : designs_) {
        for (const SweepValues& own : combinations) {
          if (may_run(design, selected)) reject_swept_settings_of(design, own);
          add(design, own, true);
        }
      }
    } else {
      for (const NamedDesign& design : designs_) {
        if (only != nullptr && design.name.text == only->text)
          record_swept_values_of(design, combinations);
      }
      for (SweepValues& own : combinations) add_with_named_design(std::move(own), only);
    }
    for (const std::string& setting : recorded_) sweep_.unrecorded.erase(setting);
    return std::move(sweep_);
  }

 private:
  /// A setting that the command line sweeps and some design sets; empty if there is none.
  std::string design_setting_swept_by_option(const std::vector<SweepValues>& combinations) const {
    for (const SweepValues& own : combinations) {
      for (const auto& swept : own) {
        const auto sets_it = [&](const NamedDesign& design) { return design.sets(swept.first); };
        if (is_from_option(swept.second) && std::ranges::any_of(designs_, sets_it))
          return swept.first;
      }
    }
    return {};
  }

  const NamedDesign* find(const JsonValue& name, const std::string& at = kDesignOfPoint) const {
    std::vector<std::string> names;
    for (const NamedDesign& design : designs_) {
      if (design.name.text == name.text) return &design;
      names.push_back(design.name.text);
    }
    errors_.add(name, at, unknown_selection_text("design", name, names));
    return nullptr;
  }

  /// A selected name that is no design's may be the displayed name of any point.
  bool may_run(const NamedDesign& design, const JsonValue* selected) const {
    if (selected == nullptr || selected->elements.empty()) return true;
    return std::ranges::any_of(selected->elements, [&](const JsonValue& name) {
      const auto has_name = [&](const NamedDesign& d) { return d.name.text == name.text; };
      return has_name(design) || std::ranges::none_of(designs_, has_name);
    });
  }

  /// Such a sweep would give different names to equal points.
  void reject_swept_settings_of(const NamedDesign& design, const SweepValues& own) const {
    for (const auto& swept : own) {
      if (swept.first == kPointName) {
        errors_.add(swept.second, "/sweep", "names its points, as /designs does",
                    R"(give each point a "/design", or set "designs": null)");
      } else if (design.sets(swept.first)) {
        errors_.add(swept.second, "/sweep", fmt::format("the designs also set {}", swept.first),
                    "sweep it for one of them, with --set design=NAME");
      }
    }
  }

  void record_swept_values_of(const NamedDesign& design,
                              const std::vector<SweepValues>& combinations) {
    for (const auto& value : design.values) {
      const auto swept = [&](const SweepValues& own) { return find_swept_value(own, value.first); };
      if (combinations.empty() || !std::ranges::all_of(combinations, swept)) continue;
      sweep_.overridden.push_back(
          {value.first, value.second, value.first, *swept(combinations.front())});
    }
  }

  void add_with_named_design(SweepValues own, const JsonValue* only) {
    const JsonValue* swept = find_swept_value(own, kDesignOfPoint);
    const bool is_swept = swept != nullptr;
    if (is_swept && only != nullptr && is_from_option(*only)) {
      errors_.add(*only, kDesignOfPoint, "the points of the sweep name their designs",
                  "--design selects among them");
    }
    const NamedDesign* design = is_swept ? find(*swept) : only != nullptr ? find(*only) : nullptr;
    std::erase_if(own, [](const auto& v) { return v.first == kDesignOfPoint; });
    if (design != nullptr) return add(*design, own, is_swept);
    for (const auto& value : own) recorded_.insert(value.first);
    sweep_.combinations.push_back(std::move(own));
  }

  bool is_column(const std::string& setting) const {
    return std::ranges::contains(columns_, setting);
  }

  /// Writes a value that has no column of its own into the design's value that has one.
  bool write_into_column(SweepValues& values, const std::string& setting,
                         const JsonValue& value) const {
    if (is_column(setting) || is_from_option(value)) return false;
    for (auto& [column, whole] : values) {
      if (!is_column(column) || !is_within(setting, column)) continue;
      const std::string inner = setting.substr(column.size());
      const JsonValue* parent = value_at(whole, inner.substr(0, inner.rfind('/')));
      if (parent == nullptr || !parent->is_object()) return false;
      set_value(whole, inner, value);
      return true;
    }
    return false;
  }

  void add(const NamedDesign& design, const SweepValues& own, bool names_point) {
    SweepValues values = design.values;
    for (const auto& value : values) {
      const bool is_recorded = columns_.empty() ? names_point : is_column(value.first);
      (is_recorded ? recorded_ : sweep_.unrecorded).insert(value.first);
    }
    if (names_point) values.emplace(values.begin(), std::string{kPointName}, design.name);
    for (const auto& [setting, value] : own) {
      if (write_into_column(values, setting, value)) continue;
      replace_setting_value(values, setting, value);
      recorded_.insert(setting);
    }
    sweep_.combinations.push_back(std::move(values));
  }

  const std::vector<std::string>& columns_;
  ConfigErrors errors_;
  std::vector<NamedDesign> designs_;
  std::set<std::string> recorded_;
  DesignedSweep sweep_;
};

}  // namespace

DesignedSweep apply_designs(std::vector<SweepValues> combinations, const TopSettings& top,
                            const JsonValue& config, const std::vector<std::string>& columns,
                            const KnownSettings& known, const ConfigErrors& errors) {
  DesignExpander expander{columns, errors};
  expander.read(top.designs, config, known);
  return expander.expand(std::move(combinations), top.design,
                         top.select == nullptr ? nullptr : top.select->find("designs"));
}

}  // namespace shardsim
