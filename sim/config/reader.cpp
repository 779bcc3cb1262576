#include "sim/config/reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/config/in_range.h"
#include "sim/config/nearest.h"
#include "sim/config/outline.h"
#include "sim/config/quantities.h"

namespace shardsim {

namespace {

std::string joined(std::span<const Option> options) {
  std::string all;
  for (const Option& o : options) all += (all.empty() ? "\"" : ", \"") + std::string(o.name) + "\"";
  return all;
}
std::vector<std::string_view> names_of(std::span<const Option> options) {
  std::vector<std::string_view> names;
  for (const Option& o : options) names.push_back(o.name);
  return names;
}

/// The error for a name that is none of `options`. It lists them and suggests the one that was
/// meant. If they are too many to read, it names the `explain` command that lists them.
std::string unknown(std::string_view name, std::span<const Option> options,
                    std::string_view pointer) {
  constexpr std::size_t kReadable = 20;
  const std::string all =
      options.size() <= kReadable
          ? "; one of " + joined(options)
          : fmt::format("; shardsim explain {} has all {} names", pointer, options.size());
  return fmt::format("there is no \"{}\"{}{}", name, all, did_you_mean(name, names_of(options)));
}

std::string no_list(const JsonValue& j) {
  if (j.is_object()) return "an object is not a list [ … ]";
  return fmt::format("{} is not a list; did you mean [{}]?", compact(j), compact(j));
}

/// What all readers of one config share: the name of its file, the report to which they add, and
/// the signposts, which suggest the right place for a misplaced key.
struct Reading {
  const std::string& file;
  ReadReport& report;
  const Signposts* signposts{};  ///< may be null
};

class Reader final : public Fields {
 public:
  Reader(const JsonValue& object, std::string pointer, const Reading& reading)
      : object_(object), pointer_(std::move(pointer)), reading_(reading), report_(reading.report) {}

  /// A setting that only the alternative `member` has, where the config has chosen another one.
  struct Other {
    std::string name;
    std::string_view member;
  };

  /// Reports the keys of the object that no field has. They are errors, except for settings of
  /// `others`, which only get a warning that they have no effect. If the config's choice of a
  /// member is itself an error, `chosen` is false. Those settings may then be right, so nothing is
  /// said of them.
  void finish(std::vector<Other> others = {}, bool chosen = true) {
    others.insert(others.end(), elsewhere_.begin(), elsewhere_.end());
    for (const auto& [name, value] : object_.members) {
      if (known(name) || (pointer_.empty() && name == "$schema")) continue;
      const auto other = std::ranges::find(others, name, &Other::name);
      if (other == others.end()) {
        add(report_.errors, pointer_step(name), value,
            {.what = "there is no such setting" + hint(name, others)});
      } else if (chosen) {
        add(report_.without_effect, pointer_step(name), value,
            {.kind = Problem::Kind::warning,
             .what = fmt::format("it is a setting of \"{}\", which is not chosen here",
                                 other->member)});
      }
    }
  }

  bool sets(std::string_view name) const override { return object_.find(name) != nullptr; }
  void field(std::string_view name, bool& v, std::string_view) override {
    const JsonValue* j = take(name);
    if (j != nullptr) {
      if (j->is_bool()) {
        v = j->boolean;
      } else {
        const bool quoted = j->text == "true" || j->text == "false";
        wrong(name, *j,
              fmt::format("{} is not true or false{}", compact(*j),
                          quoted ? ", which stand without quotes" : ""));
      }
    }
    resolved(name, j, v ? "true" : "false");
  }
  void field(std::string_view name, std::uint32_t& v, std::string_view,
             Range<std::uint32_t> range) override {
    whole(name, v, range);
  }
  void field(std::string_view name, std::uint64_t& v, std::string_view,
             Range<std::uint64_t> range) override {
    whole(name, v, range);
  }
  void field(std::string_view name, double& v, std::string_view, Range<double> range) override {
    read(
        name, v, &parse_real, range, [](double x) { return text_of_real(x); }, false);
  }
  void field(std::string_view name, std::string& v, std::string_view) override {
    const JsonValue* j = take(name);
    if (j != nullptr) {
      if (j->is_string()) {
        v = j->text;
      } else {
        wrong(name, *j, fmt::format("{} is not text in quotes", compact(*j)));
      }
    }
    resolved(name, j, compact(JsonValue::of_string(v)));
  }
  void field(std::string_view name, Duration& v, std::string_view, Range<Duration> range) override {
    read(name, v, &parse_duration, range, [](Duration x) { return text_of(x); });
  }
  void field(std::string_view name, Bytes& v, std::string_view, Range<Bytes> range) override {
    read(name, v, &parse_bytes, range, [](Bytes x) { return text_of(x); });
  }
  void field(std::string_view name, Rate& v, std::string_view, Range<Rate> range) override {
    read(name, v, &parse_rate, range, [](Rate x) { return text_of(x); });
  }
  void field(std::string_view name, Bandwidth& v, std::string_view,
             Range<Bandwidth> range) override {
    read(name, v, &parse_bandwidth, range, [](Bandwidth x) { return text_of(x); });
  }
  void field(std::string_view name, Durations& v, std::string_view) override {
    distribution(name, v, &parse_durations);
  }
  void field(std::string_view name, Sizes& v, std::string_view) override {
    distribution(name, v, &parse_sizes);
  }
  void field(std::string_view name, Rate& v, RateSteps& steps, std::string_view m) override {
    const JsonValue* j = object_.find(name);
    if (j != nullptr) {
      const Parsed<RateSteps> read = parse_rate_steps(*j);
      if (read.value) steps = *read.value;
      if (!read.value) wrong(name, *j, read.wrong);
    }
    if (j == nullptr || !(j->is_array() || steps.any())) {
      field(name, v, m, {Rate{0}, Rate{1e12}, true});
    } else {
      resolved(name, take(name), compact(json_of(steps)));
    }
  }
  void count_or_all(std::string_view name, std::uint64_t& v, std::string_view,
                    Range<std::uint64_t> range) override {
    const JsonValue* j = take(name);
    if (j != nullptr && j->is_string() && (j->text == "all" || j->text == "auto")) {
      v = j->text == "all" ? kAll : kAuto;
    } else if (j != nullptr) {
      settle(name, *j, v, whole_in_range(*j, range, ", \"auto\" or \"all\""));
    }
    resolved(name, j, v == kAll ? "\"all\"" : v == kAuto ? "\"auto\"" : fmt::format("{}", v));
  }
  void choice(std::string_view name, std::size_t& index, std::span<const Option> options,
              std::string_view) override {
    const JsonValue* j = take(name);
    if (j != nullptr) pick(name, *j, index, options);
    resolved(name, j, compact(JsonValue::of_string(std::string(options[index].name))));
  }
  void object(std::string_view name, std::string_view, const Describe& describe) override {
    const JsonValue* j = object_of(name);
    nested(name, j, describe);
  }
  void optional_object(std::string_view name, bool& present, std::string_view,
                       const Describe& describe) override {
    const JsonValue* j = object_of(name);
    present = j != nullptr;
    if (present) nested(name, j, describe);
  }
  void list(std::string_view name, std::size_t size, std::string_view,
            const std::function<void(std::size_t)>& resize,
            const std::function<void(std::size_t, Fields&)>& describe) override {
    const JsonValue* j = take(name);
    if (j != nullptr && !j->is_array()) {
      wrong(name, *j, no_list(*j));
      j = nullptr;
    }
    if (j == nullptr) {
      if (size == 0) resolved(name, j, "[]");
      for (std::size_t i = 0; i < size; ++i) {
        nested(fmt::format("{}/{}", name, i), nullptr, [&](Fields& f) { describe(i, f); });
      }
      return;
    }
    resize(j->elements.size());
    if (j->elements.empty()) resolved(name, j, "[]");
    for (std::size_t i = 0; i < j->elements.size(); ++i) {
      const JsonValue& element = j->elements[i];
      const std::string at = fmt::format("{}/{}", name, i);
      if (!element.is_object()) {
        wrong(at, element, fmt::format("{} is not an object {{ … }}", kind_word(element)));
        continue;
      }
      nested(at, &element, [&](Fields& f) { describe(i, f); });
    }
  }
  void field(std::string_view name, std::vector<std::uint32_t>& v, std::string_view,
             Range<std::uint32_t> range) override {
    const JsonValue* j = take(name);
    if (j != nullptr && !j->is_array()) {
      wrong(name, *j, fmt::format("{} is not a list of numbers such as [3, 17]", compact(*j)));
    } else if (j != nullptr) {
      v.clear();
      for (std::size_t i = 0; i < j->elements.size(); ++i) {
        const JsonValue& element = j->elements[i];
        const Parsed<std::uint32_t> n = whole_in_range(element, range);
        if (n.value) v.push_back(*n.value);
        if (!n.value) wrong(fmt::format("{}/{}", name, i), element, n.wrong);
      }
    }
    resolved(name, j, fmt::format("[{}]", fmt::join(v, ", ")));
  }
  void field(std::string_view name, std::vector<std::string>& v, std::string_view) override {
    const JsonValue* j = take(name);
    if (j != nullptr && !j->is_array()) {
      wrong(name, *j, no_list(*j));
    } else if (j != nullptr) {
      v.clear();
      for (std::size_t i = 0; i < j->elements.size(); ++i) {
        const JsonValue& element = j->elements[i];
        if (element.is_string()) {
          v.push_back(element.text);
        } else if (const Parsed<std::uint32_t> n = whole_in_range<std::uint32_t>(element, {});
                   element.is_number() && n.value) {
          v.push_back(fmt::format("{}", *n.value));
        } else {
          wrong(fmt::format("{}/{}", name, i), element,
                fmt::format("{} is neither a name in quotes nor a whole number", compact(element)));
        }
      }
    }
    std::string all;
    for (const std::string& x : v) {
      all += fmt::format("{}{}", all.empty() ? "" : ", ", compact(JsonValue::of_string(x)));
    }
    resolved(name, j, fmt::format("[{}]", all));
  }
  void field(std::string_view name, std::optional<std::uint32_t>& v, std::string_view,
             Range<std::uint32_t> range) override {
    optional(name, v, [&](std::uint32_t& x) { whole(name, x, range); });
  }
  void field(std::string_view name, std::optional<double>& v, std::string_view m,
             Range<double> range) override {
    optional(name, v, [&](double& x) { field(name, x, m, range); });
  }
  void field(std::string_view name, std::optional<Duration>& v, std::string_view m,
             Range<Duration> range) override {
    optional(name, v, [&](Duration& x) { field(name, x, m, range); });
  }
  void shares(std::string_view name, std::map<std::string, double, std::less<>>& values,
              std::span<const Option> allowed, std::string_view) override {
    const JsonValue* j = object_of(name);
    if (j != nullptr) {
      const std::size_t errors = report_.errors.size();
      std::map<std::string, double, std::less<>> given;
      for (const auto& [key, value] : j->members) {
        const std::string at = fmt::format("{}/{}", name, pointer_step(key));
        if (std::ranges::find(allowed, key, &Option::name) == allowed.end()) {
          wrong(at, value, unknown(key, allowed, pointer_to(name)));
          continue;
        }
        const Parsed<double> share = parse_real(value);
        if (!share.value) {
          wrong(at, value, share.wrong);
        } else if (*share.value < 0 || !std::isfinite(*share.value)) {
          wrong(at, value,
                Problem{.what = fmt::format("{} is out of range", compact(value)),
                        .instead = "at least 0"});
        } else {
          given[key] = *share.value;
        }
      }
      if (report_.errors.size() == errors) values = std::move(given);
    }
    std::string text;
    for (const auto& [key, share] : values) {
      text += fmt::format("{}\"{}\": {}", text.empty() ? "{ " : ", ", key, text_of_real(share));
    }
    resolved(name, j, text.empty() ? "{}" : text + " }");
  }
  void family(std::string_view name, std::string_view tag, std::size_t& index,
              std::span<const Option> members, std::string_view,
              const std::function<Describe(std::size_t)>& select) override {
    member_of_family(name, take(name), tag, index, members, select);
  }
  void families(std::string_view name, std::string_view tag, std::vector<std::size_t>& indices,
                std::span<const Option> members, std::string_view,
                const std::function<Describe(std::size_t, std::size_t)>& select) override {
    const JsonValue* j = take(name);
    if (j != nullptr && !j->is_array()) {
      wrong(name, *j, no_list(*j));
      j = nullptr;
    }
    if (j != nullptr) indices.assign(j->elements.size(), 0);
    if (indices.empty()) resolved(name, j, "[]");
    for (std::size_t i = 0; i < indices.size(); ++i) {
      const JsonValue* element = j == nullptr ? nullptr : &j->elements[i];
      const std::string at = fmt::format("{}/{}", name, i);
      if (element != nullptr && element->is_object() && element->find(tag) == nullptr) {
        wrong(at, *element, fmt::format("has no \"{}\"; one of {}", tag, joined(members)));
        continue;
      }
      member_of_family(at, element, tag, indices[i], members,
                       [&](std::size_t member) { return select(i, member); });
    }
  }
  void json(std::string_view name, const JsonValue*& value, const JsonForm&, std::string_view,
            const Describe&) override {
    value = take(name);
  }
  void keyed_family(std::string_view name, std::size_t& index, std::span<const Option> members,
                    std::string_view, const std::function<Describe(std::size_t)>& select) override {
    const JsonValue* j = take(name);
    const std::string at = fmt::format("{}/{}", pointer_, name);
    const JsonValue* inner_value = nullptr;
    std::string member;
    if (j != nullptr) {
      if (j->is_string()) {
        member = j->text;  // As in "uniform": the member has no settings, or keeps their defaults.
      } else if (j->is_object() && j->members.size() == 1) {
        member = j->members.front().first;
        inner_value = &j->members.front().second;
      } else {
        wrong(name, *j,
              fmt::format("{} must name one of {}, as {{ \"{}\": … }}", compact(*j),
                          joined(members), members.front().name));
        j = nullptr;
      }
    }
    if (j != nullptr) {
      const auto found = std::ranges::find(members, member, &Option::name);
      if (found == members.end()) {
        wrong(name, *j, unknown(member, members, pointer_to(name)));
        j = nullptr;
        inner_value = nullptr;
      } else {
        index = static_cast<std::size_t>(found - members.begin());
      }
    }
    const Describe describe = select(index);
    JsonValue inner_object = nothing();
    if (inner_value != nullptr) {
      if (inner_value->is_object()) {
        inner_object = *inner_value;
      } else {
        const std::vector<std::string> names = top_names(describe);
        if (names.empty()) {
          wrong(fmt::format("{}/{}", name, member), *inner_value,
                fmt::format("\"{}\" has no settings; {{ \"{}\": {{}} }}", member, member));
        } else if (names.size() > 1) {
          wrong(fmt::format("{}/{}", name, member), *inner_value,
                fmt::format("\"{}\" has several settings: {{ \"{}\": {{ \"{}\": … }} }}", member,
                            member, fmt::join(names, "\": …, \"")));
        } else {
          // As in { "zipf": 0.99 }: the plain value is meant for the member's only setting.
          inner_object.line = inner_value->line;
          inner_object.origin = inner_value->origin;
          inner_object.members.emplace_back(names.front(), *inner_value);
        }
      }
    }
    if (j != nullptr && inner_object.line == object_.line) inner_object.line = j->line;
    Reader inner{inner_object, fmt::format("{}/{}", at, members[index].name), reading_};
    resolved(name, j, compact(JsonValue::of_string(std::string(members[index].name))));
    describe(inner);
    inner.finish();
  }

  void only_where(bool here, std::string_view whose, const Describe& describe) override {
    if (here) {
      describe(*this);
      return;
    }
    const auto is_known = [this](const auto& member) { return known(member.first); };
    if (std::ranges::all_of(object_.members, is_known)) return;  // to list the names takes long
    for (std::string& name : top_names(describe)) elsewhere_.push_back({std::move(name), whose});
  }

  void objection(std::string_view name, const std::string& text) override {
    // If a field has an error, it keeps its default. The user did not choose that default, so no
    // contradiction with it is reported.
    if (wrong_here_) return;
    const JsonValue* j = below(name);
    add(report_.errors, name, j == nullptr ? object_ : *j, {.what = with_whole_pointers(text)});
  }
  void without_effect(std::string_view name, const std::string& why) override {
    const JsonValue* j = below(name);
    if (j == nullptr) return;
    add(report_.without_effect, name, *j,
        {.kind = Problem::Kind::warning,
         .what = "it changes nothing here: " + with_whole_pointers(why)});
  }

 private:
  std::string pointer_to(std::string_view name) const {
    return fmt::format("{}/{}", pointer_, name);
  }
  /// The value at the path "a/b" below this object; null where there is none.
  const JsonValue* below(std::string_view path) const {
    return value_at(object_, fmt::format("/{}", path));
  }
  /// Error texts name a neighbour of the setting in question in short, as "(./replicas)". Replaces
  /// that by the whole JSON pointer.
  std::string with_whole_pointers(std::string text) const {
    for (const std::string_view before : {"(", " "}) {
      const std::string shortened = fmt::format("{}./", before);
      for (std::size_t at = text.find(shortened); at != std::string::npos;
           at = text.find(shortened, at)) {
        text.replace(at, shortened.size(), fmt::format("{}{}/", before, pointer_));
      }
    }
    return text;
  }
  bool known(std::string_view name) const {
    return std::ranges::find(described_, name) != described_.end();
  }
  std::string hint(const std::string& name, const std::vector<Other>& others) const {
    std::string text = did_you_mean(name, described_);
    if (text.empty()) {
      std::vector<std::string_view> names;
      names.reserve(others.size());
      for (const Other& o : others) names.push_back(o.name);
      text = did_you_mean(name, names);
    }
    if (text.empty() && reading_.signposts != nullptr) {
      text = reading_.signposts->to(pointer_to(name));
    }
    if (text.empty() && !described_.empty() && described_.size() <= 12) {
      text = fmt::format("; there are {}", fmt::join(described_, ", "));
    }
    return text;
  }
  std::string where(const JsonValue& v) const {
    if (!v.origin.empty()) return v.origin;
    const int line = v.line > 0 ? v.line : object_.line;
    return line > 0 ? fmt::format("{}:{}", reading_.file, line) : reading_.file;
  }
  const JsonValue* take(std::string_view name) {
    if (!known(name)) described_.emplace_back(name);
    return object_.find(name);
  }
  /// Adds a problem with the field `name`, which has the value `at`.
  void add(std::vector<Problem>& list, std::string_view name, const JsonValue& at, Problem p) {
    p.setting = pointer_to(name);
    p.place = where(at);
    list.push_back(std::move(p));
  }
  void wrong(std::string_view name, const JsonValue& at, Problem p) {
    add(report_.errors, name, at, std::move(p));
    wrong_here_ = true;
  }
  void wrong(std::string_view name, const JsonValue& at, std::string what) {
    wrong(name, at, Problem{.what = std::move(what)});
  }
  void resolved(std::string_view name, const JsonValue* at, std::string value) {
    report_.values.push_back({fmt::format("{}/{}", pointer_, name), std::move(value),
                              at == nullptr ? "default" : where(*at)});
  }
  const JsonValue* object_of(std::string_view name) {
    const JsonValue* j = take(name);
    if (j == nullptr || j->is_object()) return j;
    wrong(name, *j, fmt::format("{} is not an object {{ … }}{}", compact(*j), meant_by(name, *j)));
    return nullptr;
  }
  /// A suggestion for a user who gave a plain value where an object belongs; may be empty.
  std::string meant_by(std::string_view name, const JsonValue& value) const {
    return reading_.signposts == nullptr ? std::string{}
                                         : reading_.signposts->for_value(pointer_to(name), value);
  }
  /// An empty object that stands in for a missing one. It has the line of this object, so that
  /// errors name a line.
  JsonValue nothing() const {
    JsonValue none = JsonValue::of_object();
    none.line = object_.line;
    none.origin = object_.origin;
    return none;
  }
  void nested(std::string_view name, const JsonValue* j, const Describe& describe) {
    const JsonValue none = nothing();
    Reader inner{j == nullptr ? none : *j, fmt::format("{}/{}", pointer_, name), reading_};
    describe(inner);
    inner.finish();
  }
  bool pick(std::string_view name, const JsonValue& j, std::size_t& index,
            std::span<const Option> options) {
    if (!j.is_string()) {
      wrong(name, j, fmt::format("{} is not one of {}", compact(j), joined(options)));
      return false;
    }
    const auto found = std::ranges::find(options, j.text, &Option::name);
    if (found == options.end()) {
      wrong(name, j, unknown(j.text, options, pointer_to(name)));
      return false;
    }
    index = static_cast<std::size_t>(found - options.begin());
    return true;
  }

  void member_of_family(std::string_view name, const JsonValue* j, std::string_view tag,
                        std::size_t& index, std::span<const Option> members,
                        const std::function<Describe(std::size_t)>& select) {
    JsonValue short_form;
    // "arrivals": "5k/s" names no member. It is a value for one of the settings.
    const auto is_name = [&](const std::string& text) {
      const bool quantity = !text.empty() && text[0] >= '0' && text[0] <= '9';
      return !quantity || std::ranges::find(members, text, &Option::name) != members.end();
    };
    if (j != nullptr && j->is_string() && is_name(j->text)) {  // the short form "placement": "ring"
      short_form = JsonValue::of_object();
      short_form.line = j->line;
      short_form.origin = j->origin;
      short_form.members.emplace_back(std::string(tag), *j);
      j = &short_form;
    }
    if (j != nullptr && !j->is_object()) {
      wrong(name, *j,
            fmt::format("{} is not an object {{ \"{}\": …, … }}{}", compact(*j), tag,
                        meant_by(name, *j)));
      j = nullptr;
    }
    bool chosen_well = true;
    if (j != nullptr && j->find(tag) != nullptr) {
      chosen_well = pick(fmt::format("{}/{}", name, tag), *j->find(tag), index, members);
    }
    // Collects the settings of the members that are not chosen: they have no effect, but are no
    // errors.
    std::vector<Other> others;
    if (j != nullptr && j->members.size() > 1) {
      const std::size_t chosen = index;
      for (std::size_t i = 0; i < members.size(); ++i) {
        if (i == chosen) continue;
        for (std::string& other : top_names(select(i))) {
          others.push_back({std::move(other), members[i].name});
        }
      }
      index = chosen;
    }
    const Describe describe = select(index);
    const JsonValue none = nothing();
    Reader inner{j == nullptr ? none : *j, fmt::format("{}/{}", pointer_, name), reading_};
    inner.described_.emplace_back(tag);
    inner.resolved(tag, j == nullptr ? nullptr : j->find(tag),
                   compact(JsonValue::of_string(std::string(members[index].name))));
    describe(inner);
    inner.finish(others, chosen_well);
  }

  /// Stores the value that was read from `j`, or reports what is wrong with it.
  template <class T>
  void settle(std::string_view name, const JsonValue& j, T& v, const Parsed<T>& read) {
    if (read.value) {
      v = *read.value;
    } else {
      wrong(name, j, read.wrong);
    }
  }
  template <class T, class Text>
  void read(std::string_view name, T& v, Parsed<T> (*parse)(const JsonValue&),
            const Range<T>& range, const Text& text, bool quoted = true) {
    const JsonValue* j = take(name);
    if (j != nullptr) settle(name, *j, v, in_range(*j, parse(*j), range, text));
    resolved(name, j, quoted ? compact(JsonValue::of_string(text(v))) : text(v));
  }
  template <class T>
  void whole(std::string_view name, T& v, const Range<T>& range) {
    const JsonValue* j = take(name);
    if (j != nullptr) settle(name, *j, v, whole_in_range(*j, range));
    resolved(name, j, fmt::format("{}", v));
  }
  template <class T>
  void distribution(std::string_view name, T& v, Parsed<T> (*parse)(const JsonValue&)) {
    const JsonValue* j = take(name);
    if (j != nullptr) settle(name, *j, v, parse(*j));
    resolved(name, j, compact(json_of(v)));
  }
  template <class T, class Read>
  void optional(std::string_view name, std::optional<T>& v, const Read& read_it) {
    if (object_.find(name) == nullptr) {
      take(name);
      return;
    }
    T value{};
    const std::size_t errors = report_.errors.size();
    read_it(value);
    if (report_.errors.size() == errors) v = value;
  }

  const JsonValue& object_;
  std::string pointer_;
  const Reading& reading_;
  ReadReport& report_;
  std::vector<std::string> described_;
  std::vector<Other> elsewhere_;
  bool wrong_here_{};  ///< a field directly in this object has an error
};

}  // namespace

ReadReport read_fields(const JsonValue& root, const std::string& file,
                       const Fields::Describe& describe, const Signposts* signposts) {
  ReadReport report;
  const Reading reading{file, report, signposts};
  Reader reader{root, "", reading};
  describe(reader);
  reader.finish();
  report.errors = each_once(std::move(report.errors));
  report.without_effect = each_once(std::move(report.without_effect));
  return report;
}

}  // namespace shardsim
