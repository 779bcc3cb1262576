#include "sim/config/outline.h"

#include <fmt/format.h>

#include "sim/config/quantities.h"

namespace shardsim {

namespace {

using Kind = OutlineNode::Kind;

class OutlineBuilder final : public Fields {
 public:
  OutlineBuilder(std::vector<OutlineNode>& nodes, bool all)
      : nodes_(nodes), all_alternatives_(all) {}

  void field(std::string_view name, bool& v, std::string_view m) override {
    add(name, Kind::boolean, "true or false", m).value = JsonValue::of_bool(v);
  }
  void field(std::string_view name, std::uint32_t& v, std::string_view m,
             Range<std::uint32_t> r) override {
    add_integer(name, v, m, r);
  }
  void field(std::string_view name, std::uint64_t& v, std::string_view m,
             Range<std::uint64_t> r) override {
    add_integer(name, v, m, r);
  }
  void field(std::string_view name, double& v, std::string_view m, Range<double> r) override {
    OutlineNode& n = add(name, Kind::real, "number", m);
    n.value = JsonValue::of_number(text_of_real(v));
    set_numeric_range(n, r, [](double x) { return text_of_real(x); });
  }
  void field(std::string_view name, std::string& v, std::string_view m) override {
    add(name, Kind::text, "text", m).value = JsonValue::of_string(v);
  }
  void field(std::string_view name, Duration& v, std::string_view m, Range<Duration> r) override {
    add_quantity(name, v, m, r, "duration", Duration::max());
  }
  void field(std::string_view name, Bytes& v, std::string_view m, Range<Bytes> r) override {
    add_quantity(name, v, m, r, "size", Bytes{INT64_MAX});
  }
  void field(std::string_view name, Rate& v, std::string_view m, Range<Rate> r) override {
    add_quantity(name, v, m, r, "rate", Rate{1e12});
  }
  void field(std::string_view name, Bandwidth& v, std::string_view m, Range<Bandwidth> r) override {
    add_quantity(name, v, m, r, "bandwidth", Bandwidth{1e15});
  }
  void field(std::string_view name, Durations& v, std::string_view m) override {
    OutlineNode& n = add(name, Kind::distribution, "duration or distribution of durations", m);
    n.unit = "duration";
    n.value = json_of(v);
  }
  void field(std::string_view name, Sizes& v, std::string_view m) override {
    OutlineNode& n = add(name, Kind::distribution, "size or distribution of sizes", m);
    n.unit = "size";
    n.value = json_of(v);
  }
  void field(std::string_view name, Rate& v, RateSteps& steps, std::string_view m) override {
    add_quantity(name, v, m, {Rate{0}, Rate{1e12}, true}, "rate", Rate{1e12});
    nodes_.back().kind = Kind::rate_steps;
    nodes_.back().type = "rate or steps of rates";
    if (steps.any()) nodes_.back().value = json_of(steps);
  }
  void count_or_all(std::string_view name, std::uint64_t& v, std::string_view m,
                    Range<std::uint64_t> r) override {
    add_integer(name, v, m, r);
    nodes_.back().kind = Kind::count_or_all;
    nodes_.back().type = "whole number, \"auto\" or \"all\"";
    if (v == kAll) nodes_.back().value = JsonValue::of_string("all");
    if (v == kAuto) nodes_.back().value = JsonValue::of_string("auto");
  }
  void choice(std::string_view name, std::size_t& index, std::span<const Option> options,
              std::string_view m) override {
    OutlineNode& n = add(name, Kind::choice, "one of", m);
    set_options(n, options);
    n.chosen = index;
    n.value = JsonValue::of_string(std::string(options[index].name));
  }
  void object(std::string_view name, std::string_view m, const Describe& describe) override {
    OutlineNode& n = add(name, Kind::object, "object", m);
    describe_nested(n.children, describe);
  }
  void optional_object(std::string_view name, bool& present, std::string_view m,
                       const Describe& describe) override {
    if (!all_alternatives_ && !present) return;
    OutlineNode& n = add(name, Kind::object, "object", m);
    describe_nested(n.children, describe);
  }
  void list(std::string_view name, std::size_t size, std::string_view m,
            const std::function<void(std::size_t)>&,
            const std::function<void(std::size_t, Fields&)>& describe) override {
    OutlineNode& n = add(name, Kind::list, "list of objects", m);
    if (all_alternatives_) {
      describe_nested(n.children, [&](Fields& f) { describe(size, f); });
      return;
    }
    for (std::size_t i = 0; i < size; ++i) {
      describe_nested(n.members.emplace_back(), [&](Fields& f) { describe(i, f); });
    }
  }
  void field(std::string_view name, std::vector<std::uint32_t>& v, std::string_view m,
             Range<std::uint32_t> r) override {
    OutlineNode& n = add(name, Kind::numbers, "list of whole numbers", m);
    set_numeric_range(n, r, [](std::uint32_t x) { return fmt::format("{}", x); });
    if (v.empty() && !all_alternatives_) return;
    JsonValue all;
    all.kind = JsonValue::Kind::array;
    for (const std::uint32_t x : v) {
      all.elements.push_back(JsonValue::of_number(fmt::format("{}", x)));
    }
    n.value = std::move(all);
  }
  void field(std::string_view name, std::vector<std::string>& v, std::string_view m) override {
    OutlineNode& n = add(name, Kind::names, "list of names", m);
    if (v.empty() && !all_alternatives_) return;
    JsonValue all;
    all.kind = JsonValue::Kind::array;
    for (const std::string& x : v) all.elements.push_back(JsonValue::of_string(x));
    n.value = std::move(all);
  }
  void field(std::string_view name, std::optional<std::uint32_t>& v, std::string_view m,
             Range<std::uint32_t> r) override {
    std::uint32_t x = v.value_or(0);
    add_integer(name, x, m, r);
    if (!v) nodes_.back().value.reset();
  }
  void field(std::string_view name, std::optional<double>& v, std::string_view m,
             Range<double> r) override {
    double x = v.value_or(0);
    field(name, x, m, r);
    if (!v) nodes_.back().value.reset();
  }
  void field(std::string_view name, std::optional<Duration>& v, std::string_view m,
             Range<Duration> r) override {
    Duration x = v.value_or(Duration{0});
    field(name, x, m, r);
    if (!v) nodes_.back().value.reset();
  }
  void shares(std::string_view name, std::map<std::string, double, std::less<>>& values,
              std::span<const Option> allowed, std::string_view m) override {
    OutlineNode& n = add(name, Kind::shares, "shares", m);
    set_options(n, allowed);
    JsonValue all = JsonValue::of_object();
    for (const auto& [key, share] : values) {
      all.members.emplace_back(key, JsonValue::of_number(text_of_real(share)));
    }
    n.value = std::move(all);
  }
  void family(std::string_view name, std::string_view tag, std::size_t& index,
              std::span<const Option> members, std::string_view m,
              const std::function<Describe(std::size_t)>& select) override {
    OutlineNode& n = add(name, Kind::family, "one of", m);
    n.tag = tag;
    select_members(n, index, members, select);
  }
  void families(std::string_view name, std::string_view tag, std::vector<std::size_t>& indices,
                std::span<const Option> members, std::string_view m,
                const std::function<Describe(std::size_t, std::size_t)>& select) override {
    OutlineNode& n = add(name, Kind::families, "list", m);
    n.tag = tag;
    set_options(n, members);
    for (std::size_t i = 0; all_alternatives_ && i < members.size(); ++i) {
      describe_nested(n.members.emplace_back(), select(indices.size(), i));
    }
    for (std::size_t i = 0; !all_alternatives_ && i < indices.size(); ++i) {
      describe_nested(n.members.emplace_back(), [&](Fields& f) {
        std::size_t index = indices[i];
        f.choice(tag, index, members, m);
        select(i, index)(f);
      });
    }
  }
  void json(std::string_view name, const JsonValue*&, const JsonForm& form, std::string_view m,
            const Describe& fields) override {
    OutlineNode& n = add(name, Kind::json, form.type, m);
    n.form = form;
    n.range = form.range;
    if (fields) describe_nested(n.children, fields);
  }
  void only_where(bool here, std::string_view, const Describe& describe) override {
    if (all_alternatives_ || here) describe(*this);
  }
  void keyed_family(std::string_view name, std::size_t& index, std::span<const Option> members,
                    std::string_view m,
                    const std::function<Describe(std::size_t)>& select) override {
    select_members(add(name, Kind::keyed, "one of", m), index, members, select);
  }

 private:
  OutlineNode& add(std::string_view name, Kind kind, std::string_view type, std::string_view m) {
    OutlineNode& n = nodes_.emplace_back();
    n.name = name;
    n.kind = kind;
    n.type = type;
    n.meaning = m;
    return n;
  }
  void describe_nested(std::vector<OutlineNode>& nodes, const Describe& describe) {
    OutlineBuilder inner{nodes, all_alternatives_};
    describe(inner);
  }
  static void set_options(OutlineNode& n, std::span<const Option> options) {
    for (const Option& o : options) n.options.emplace_back(o.name, o.meaning);
  }
  void select_members(OutlineNode& n, std::size_t& index, std::span<const Option> members,
                      const std::function<Describe(std::size_t)>& select) {
    set_options(n, members);
    n.chosen = index;
    n.members.resize(members.size());
    const std::size_t chosen = index;
    for (std::size_t i = 0; all_alternatives_ && i < members.size(); ++i) {
      if (i != chosen) describe_nested(n.members[i], select(i));
    }
    index = chosen;
    describe_nested(n.members[chosen], select(chosen));
  }
  static double base_units(Duration d) { return static_cast<double>(d.count()); }
  static double base_units(Bytes b) { return static_cast<double>(b.count); }
  static double base_units(Rate r) { return r.per_second; }
  static double base_units(Bandwidth b) { return b.bits_per_second; }
  template <class T, class Text>
  static void set_numeric_range(OutlineNode& n, const Range<T>& r, const Text& text) {
    n.least = static_cast<double>(r.least);
    n.above = r.above;
    const bool unbounded = r.most == std::numeric_limits<T>::max();
    if (!unbounded) n.most = static_cast<double>(r.most);
    n.range = range_description(r, text, unbounded);
  }
  template <class T, class Text>
  static std::string range_description(const Range<T>& r, const Text& text, bool unbounded) {
    if (r.above) {
      return unbounded ? fmt::format("above {}", text(r.least))
                       : fmt::format("above {}, at most {}", text(r.least), text(r.most));
    }
    return unbounded ? fmt::format("at least {}", text(r.least))
                     : fmt::format("{} to {}", text(r.least), text(r.most));
  }
  template <class T>
  void add_integer(std::string_view name, T& v, std::string_view m, const Range<T>& r) {
    OutlineNode& n = add(name, Kind::integer, "whole number", m);
    n.value = JsonValue::of_number(fmt::format("{}", v));
    set_numeric_range(n, r, [](T x) { return fmt::format("{}", x); });
  }
  template <class T>
  void add_quantity(std::string_view name, T& v, std::string_view m, const Range<T>& r,
                    std::string_view type, T largest) {
    OutlineNode& n = add(name, Kind::quantity, type, m);
    n.unit = type;
    n.value = JsonValue::of_string(text_of(v));
    n.least = base_units(r.least);
    n.above = r.above;
    if (r.most < largest) n.most = base_units(r.most);
    n.range = range_description(
        r, [](T x) { return text_of(x); }, !(r.most < largest));
  }

  std::vector<OutlineNode>& nodes_;
  bool all_alternatives_;
};

OutlineNode build_outline(const Fields::Describe& describe, bool all) {
  OutlineNode root;
  OutlineBuilder builder{root.children, all};
  describe(builder);
  return root;
}

}  // namespace

OutlineNode outline(const Fields::Describe& describe) { return build_outline(describe, true); }
std::vector<std::string> top_names(const Fields::Describe& describe) {
  std::vector<std::string> names;
  for (const OutlineNode& n : outline(describe).children) names.push_back(n.name);
  return names;
}
OutlineNode outline_as_chosen(const Fields::Describe& describe) {
  return build_outline(describe, false);
}

}  // namespace shardsim
