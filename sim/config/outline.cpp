#include "sim/config/outline.h"

#include <fmt/format.h>

#include "sim/config/quantities.h"

namespace shardsim {

namespace {

using Kind = OutlineNode::Kind;

class SettingsTreeBuilder final : public Fields {
 public:
  SettingsTreeBuilder(std::vector<OutlineNode>& nodes, bool all)
      : nodes_(nodes), all_alternatives_(all) {}
  using Roles = decltype(OutlineNode::roles);
  const Roles& declared_roles() const { return roles_; }

  void role(SettingRole role, std::initializer_list<std::string_view> field_names) override {
    for (const std::string_view name : field_names) roles_.emplace_back(name, role);
  }
  void plausible_from(Bytes min) override { nodes_.back().min_plausible = min; }
  void field(std::string_view setting_name, bool& value, std::string_view help_text) override {
    add_setting_node(setting_name, Kind::boolean, "true or false", help_text).value =
        JsonValue::of_bool(value);
  }
  void field(std::string_view setting_name, std::uint32_t& value, std::string_view help_text,
             Range<std::uint32_t> range) override {
    add_integer_setting(setting_name, value, help_text, range);
  }
  void field(std::string_view setting_name, std::uint64_t& value, std::string_view help_text,
             Range<std::uint64_t> range) override {
    add_integer_setting(setting_name, value, help_text, range);
  }
  void field(std::string_view setting_name, double& value, std::string_view help_text,
             Range<double> range) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::real, "number", help_text);
    n.value = JsonValue::of_number(text_of_real(value));
    set_numeric_range(n, range, [](double x) { return text_of_real(x); });
  }
  void field(std::string_view setting_name, std::string& value,
             std::string_view help_text) override {
    add_setting_node(setting_name, Kind::text, "text", help_text).value =
        JsonValue::of_string(value);
  }
  void field(std::string_view setting_name, Duration& value, std::string_view help_text,
             Range<Duration> range) override {
    add_quantity_setting(setting_name, value, help_text, range, "duration", Duration::max());
  }
  void field(std::string_view setting_name, Bytes& value, std::string_view help_text,
             Range<Bytes> range) override {
    add_quantity_setting(setting_name, value, help_text, range, "size", Bytes{INT64_MAX});
  }
  void size_per_second(std::string_view setting_name, Bytes& value, std::string_view help_text,
                       Range<Bytes> range) override {
    add_quantity_setting(setting_name, value, help_text, range, "size per second",
                         Bytes{INT64_MAX});
  }
  void field(std::string_view setting_name, Rate& value, std::string_view help_text,
             Range<Rate> range) override {
    add_quantity_setting(setting_name, value, help_text, range, "rate", Rate{1e12});
  }
  void field(std::string_view setting_name, Bandwidth& value, std::string_view help_text,
             Range<Bandwidth> range) override {
    add_quantity_setting(setting_name, value, help_text, range, "bandwidth", Bandwidth{1e15});
  }
  void field(std::string_view setting_name, Durations& value, std::string_view help_text) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::distribution,
                                      "duration or distribution of durations", help_text);
    n.unit = "duration";
    n.value = json_of(value);
  }
  void field(std::string_view setting_name, Sizes& value, std::string_view help_text) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::distribution,
                                      "size or distribution of sizes", help_text);
    n.unit = "size";
    n.value = json_of(value);
  }
  void field(std::string_view setting_name, Rate& value, RateSteps& steps,
             std::string_view help_text) override {
    add_quantity_setting(setting_name, value, help_text, {Rate{0}, Rate{1e12}, true}, "rate",
                         Rate{1e12});
    nodes_.back().kind = Kind::rate_steps;
    nodes_.back().type = "rate or steps of rates";
    if (steps.has_schedule()) nodes_.back().value = json_of(steps);
  }
  void count_or_all(std::string_view setting_name, std::uint64_t& value, std::string_view help_text,
                    Range<std::uint64_t> range) override {
    add_integer_setting(setting_name, value, help_text, range);
    nodes_.back().kind = Kind::count_or_all;
    nodes_.back().type =
        range.most == kAll ? R"(whole number, "auto" or "all")" : R"(whole number or "auto")";
    if (value == kAll) nodes_.back().value = JsonValue::of_string("all");
    if (value == kAuto) nodes_.back().value = JsonValue::of_string("auto");
  }
  void count_or_percent(std::string_view setting_name, std::optional<std::uint32_t>& count,
                        std::optional<double>& percent, std::string_view help_text,
                        Range<std::uint32_t> range) override {
    field(setting_name, count, help_text, range);
    nodes_.back().kind = Kind::count_or_percent;
    nodes_.back().type = "whole number or percentage";
    if (percent) nodes_.back().value = JsonValue::of_string(text_of_real(*percent) + "%");
  }
  void choice(std::string_view setting_name, std::size_t& selected_index,
              std::span<const Option> options, std::string_view help_text) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::choice, "one of", help_text);
    set_allowed_values(n, options);
    n.chosen = selected_index;
    n.value = JsonValue::of_string(std::string(options[selected_index].name));
  }
  void object(std::string_view setting_name, std::string_view help_text,
              const Describe& describe) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::object, "object", help_text);
    n.roles = build_child_nodes(n.children, describe);
  }
  void optional_object(std::string_view setting_name, bool& present, std::string_view help_text,
                       const Describe& describe) override {
    if (!all_alternatives_ && !present) return;
    OutlineNode& n = add_setting_node(setting_name, Kind::object, "object", help_text);
    n.roles = build_child_nodes(n.children, describe);
  }
  void list(std::string_view setting_name, std::size_t size, std::string_view help_text,
            const std::function<void(std::size_t)>& /*resize*/,
            const std::function<void(std::size_t, Fields&)>& describe) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::list, "list of objects", help_text);
    if (all_alternatives_) {
      build_child_nodes(n.children, [&](Fields& f) { describe(size, f); });
      return;
    }
    for (std::size_t i = 0; i < size; ++i) {
      build_child_nodes(n.members.emplace_back(), [&](Fields& f) { describe(i, f); });
    }
  }
  void named_objects(std::string_view setting_name, std::vector<std::string>& names,
                     std::string_view short_form, std::string_view help_text,
                     const std::function<void(std::size_t)>& /*reset*/,
                     const std::function<void(std::size_t, Fields&)>& describe) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::named, "objects by name", help_text);
    n.tag = short_form;
    if (all_alternatives_) {
      build_child_nodes(n.children, [&](Fields& f) { describe(names.size(), f); });
      return;
    }
    for (std::size_t i = 0; i < names.size(); ++i) {
      n.options.emplace_back(names[i], "");
      build_child_nodes(n.members.emplace_back(), [&](Fields& f) { describe(i, f); });
    }
  }
  void field(std::string_view setting_name, std::vector<std::uint32_t>& value,
             std::string_view help_text, Range<std::uint32_t> range) override {
    OutlineNode& n =
        add_setting_node(setting_name, Kind::numbers, "list of whole numbers", help_text);
    set_numeric_range(n, range, [](std::uint32_t x) { return fmt::format("{}", x); });
    if (value.empty() && !all_alternatives_) return;
    JsonValue all;
    all.kind = JsonValue::Kind::array;
    for (const std::uint32_t x : value) {
      all.elements.push_back(JsonValue::of_number(fmt::format("{}", x)));
    }
    n.value = std::move(all);
  }
  void field(std::string_view setting_name, std::vector<std::string>& value,
             std::string_view help_text) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::names, "list of names", help_text);
    if (value.empty() && !all_alternatives_) return;
    JsonValue all;
    all.kind = JsonValue::Kind::array;
    for (const std::string& x : value) all.elements.push_back(JsonValue::of_string(x));
    n.value = std::move(all);
  }
  void field(std::string_view setting_name, std::optional<std::uint32_t>& value,
             std::string_view help_text, Range<std::uint32_t> range) override {
    std::uint32_t x = value.value_or(0);
    add_integer_setting(setting_name, x, help_text, range);
    if (!value) nodes_.back().value.reset();
  }
  void field(std::string_view setting_name, std::optional<double>& value,
             std::string_view help_text, Range<double> range) override {
    double x = value.value_or(0);
    field(setting_name, x, help_text, range);
    if (!value) nodes_.back().value.reset();
  }
  void field(std::string_view setting_name, std::optional<Duration>& value,
             std::string_view help_text, Range<Duration> range) override {
    Duration x = value.value_or(Duration{0});
    field(setting_name, x, help_text, range);
    if (!value) nodes_.back().value.reset();
  }
  void optional_size(std::string_view setting_name, std::optional<Bytes>& value,
                     std::string_view help_text, Range<Bytes> range) override {
    Bytes x = value.value_or(Bytes{0});
    field(setting_name, x, help_text, range);
    if (!value) nodes_.back().value.reset();
  }
  void shares(std::string_view setting_name,
              std::map<std::string, double, std::less<>>& weight_by_name,
              std::span<const Option> allowed_names, std::string_view help_text) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::shares, "shares", help_text);
    set_allowed_values(n, allowed_names);
    JsonValue all = JsonValue::of_object();
    for (const auto& [key, share] : weight_by_name) {
      all.members.emplace_back(key, JsonValue::of_number(text_of_real(share)));
    }
    n.value = std::move(all);
  }
  void family(std::string_view setting_name, std::string_view tag_key, std::size_t& selected_index,
              std::span<const Option> alternatives, std::string_view help_text,
              const std::function<Describe(std::size_t)>& select_alternative) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::family, "one of", help_text);
    n.tag = tag_key;
    add_nodes_for_alternatives(n, selected_index, alternatives, select_alternative);
  }
  void families(
      std::string_view setting_name, std::string_view tag_key,
      std::vector<std::size_t>& selected_indices, std::span<const Option> alternatives,
      std::string_view help_text,
      const std::function<Describe(std::size_t, std::size_t)>& select_alternative) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::families, "list", help_text);
    n.tag = tag_key;
    set_allowed_values(n, alternatives);
    for (std::size_t i = 0; all_alternatives_ && i < alternatives.size(); ++i) {
      build_child_nodes(n.members.emplace_back(), select_alternative(selected_indices.size(), i));
    }
    for (std::size_t i = 0; !all_alternatives_ && i < selected_indices.size(); ++i) {
      build_child_nodes(n.members.emplace_back(), [&](Fields& f) {
        std::size_t index = selected_indices[i];
        f.choice(tag_key, index, alternatives, help_text);
        select_alternative(i, index)(f);
      });
    }
  }
  void json(std::string_view setting_name, const JsonValue*& /*value*/, const JsonForm& form,
            std::string_view help_text, const Describe& fields) override {
    OutlineNode& n = add_setting_node(setting_name, Kind::json, form.type, help_text);
    n.form = form;
    n.range = form.range;
    if (fields) build_child_nodes(n.children, fields);
  }
  void only_where(bool is_selected, std::string_view /*alternative*/,
                  const Describe& describe) override {
    if (all_alternatives_ || is_selected) describe(*this);
  }
  void keyed_family(std::string_view setting_name, std::size_t& selected_index,
                    std::span<const Option> alternatives, std::string_view help_text,
                    const std::function<Describe(std::size_t)>& select_alternative) override {
    add_nodes_for_alternatives(add_setting_node(setting_name, Kind::keyed, "one of", help_text),
                               selected_index, alternatives, select_alternative);
  }

 private:
  OutlineNode& add_setting_node(std::string_view name, Kind kind, std::string_view type,
                                std::string_view help_text) {
    OutlineNode& n = nodes_.emplace_back();
    n.name = name;
    n.kind = kind;
    n.type = type;
    n.meaning = help_text;
    return n;
  }
  Roles build_child_nodes(std::vector<OutlineNode>& nodes, const Describe& describe) {
    SettingsTreeBuilder inner{nodes, all_alternatives_};
    describe(inner);
    return std::move(inner.roles_);
  }
  static void set_allowed_values(OutlineNode& setting, std::span<const Option> options) {
    for (const Option& o : options) setting.options.emplace_back(o.name, o.meaning);
  }
  void add_nodes_for_alternatives(OutlineNode& setting, std::size_t& selected_index,
                                  std::span<const Option> alternatives,
                                  const std::function<Describe(std::size_t)>& select) {
    set_allowed_values(setting, alternatives);
    setting.chosen = selected_index;
    setting.members.resize(alternatives.size());
    const std::size_t chosen = selected_index;
    for (std::size_t i = 0; all_alternatives_ && i < alternatives.size(); ++i) {
      if (i != chosen) build_child_nodes(setting.members[i], select(i));
    }
    selected_index = chosen;
    build_child_nodes(setting.members[chosen], select(chosen));
  }
  static double value_in_base_units(Duration d) { return static_cast<double>(d.count()); }
  static double value_in_base_units(Bytes b) { return static_cast<double>(b.count); }
  static double value_in_base_units(Rate r) { return r.per_second; }
  static double value_in_base_units(Bandwidth b) { return b.bits_per_second; }
  template <class T, class Text>
  static void set_numeric_range(OutlineNode& setting, const Range<T>& range,
                                const Text& format_limit) {
    setting.least = static_cast<double>(range.least);
    setting.above = range.above;
    const bool unbounded = range.most == std::numeric_limits<T>::max();
    if (!unbounded) setting.most = static_cast<double>(range.most);
    setting.range = range_description(range, format_limit, unbounded);
  }
  template <class T, class Text>
  static std::string range_description(const Range<T>& range, const Text& format_limit,
                                       bool unbounded) {
    if (range.above) {
      return unbounded ? fmt::format("above {}", format_limit(range.least))
                       : fmt::format("above {}, at most {}", format_limit(range.least),
                                     format_limit(range.most));
    }
    return unbounded ? fmt::format("at least {}", format_limit(range.least))
                     : fmt::format("{} to {}", format_limit(range.least), format_limit(range.most));
  }
  template <class T>
  void add_integer_setting(std::string_view name, T& value, std::string_view help_text,
                           const Range<T>& range) {
    OutlineNode& n = add_setting_node(name, Kind::integer, "whole number", help_text);
    n.value = JsonValue::of_number(fmt::format("{}", value));
    set_numeric_range(n, range, [](T x) { return fmt::format("{}", x); });
  }
  template <class T>
  void add_quantity_setting(std::string_view name, T& value, std::string_view help_text,
                            const Range<T>& range, std::string_view type, T largest) {
    OutlineNode& n = add_setting_node(name, Kind::quantity, type, help_text);
    n.unit = type;
    n.value = JsonValue::of_string(text_of(value));
    n.least = value_in_base_units(range.least);
    n.above = range.above;
    if (range.most < largest) n.most = value_in_base_units(range.most);
    n.range = range_description(range, [](T x) { return text_of(x); }, !(range.most < largest));
  }

  std::vector<OutlineNode>& nodes_;
  bool all_alternatives_;
  Roles roles_;
};

OutlineNode collect_settings_tree(const Fields::Describe& describe, bool include_unselected) {
  OutlineNode root;
  SettingsTreeBuilder builder{root.children, include_unselected};
  describe(builder);
  root.roles = builder.declared_roles();
  return root;
}

}  // namespace

OutlineNode build_settings_tree(const Fields::Describe& describe) {
  return collect_settings_tree(describe, true);
}
std::vector<std::string> top_level_field_names(const Fields::Describe& describe) {
  std::vector<std::string> names;
  for (const OutlineNode& n : build_settings_tree(describe).children) names.push_back(n.name);
  return names;
}
OutlineNode build_selected_settings_tree(const Fields::Describe& describe) {
  return collect_settings_tree(describe, false);
}

}  // namespace shardsim
