#include "sim/config/reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/config/in_range.h"
#include "sim/config/nearest.h"
#include "sim/config/outline.h"
#include "sim/config/quantities.h"
#include "sim/config/removed_names.h"

namespace shardsim {

namespace {

std::string quoted_option_names(std::span<const Option> options) {
  std::string all;
  for (const Option& o : options) all += (all.empty() ? "\"" : ", \"") + std::string(o.name) + "\"";
  return all;
}
std::vector<std::string_view> option_names_of(std::span<const Option> options) {
  std::vector<std::string_view> names;
  for (const Option& o : options) names.push_back(o.name);
  return names;
}

/// The error message for a name that is not in `options`, with a suggestion. Lists the options, or,
/// if there are too many, the `explain` command that does.
std::string unknown_option_message(std::string_view name, std::span<const Option> options,
                                   std::string_view pointer) {
  constexpr std::size_t kMaxListedOptions = 20;
  const std::string all =
      options.size() <= kMaxListedOptions
          ? "; one of " + quoted_option_names(options)
          : fmt::format("; shardsim explain {} has all {} names", pointer, options.size());
  std::string hint = removed_value_hint(pointer, name);
  if (hint.empty()) hint = all + did_you_mean(name, option_names_of(options));
  return fmt::format("there is no \"{}\"{}", name, hint);
}

std::string not_a_list_message(const JsonValue& json_value) {
  if (json_value.is_object()) return "an object is not a list [ … ]";
  return fmt::format("{} is not a list; did you mean [{}]?", compact_json_text(json_value),
                     compact_json_text(json_value));
}

/// State shared by the Readers of all objects in one config.
struct ConfigReadContext {
  const std::string& file;
  ReadReport& report;
  const SettingHints* hints{};  ///< may be null
  std::optional<Duration> challenge_start{};
};

class JsonSettingsReader final : public Fields {
 public:
  JsonSettingsReader(const JsonValue& object, std::string pointer, ConfigReadContext& context)
      : object_(object), pointer_(std::move(pointer)), context_(context), report_(context.report) {}

  /// A setting that belongs to the unselected alternative `member`.
  struct InactiveSetting {
    std::string name;
    std::string_view member;
  };

  /// Reports the object's unknown keys as errors, and keys in `inactive` as no-effect warnings.
  /// `choice_is_valid` is false if the selected alternative is itself invalid; the warnings are
  /// then suppressed, since those keys may be correct.
  void report_unknown_keys(std::vector<InactiveSetting> inactive = {},
                           bool choice_is_valid = true) {
    inactive.insert(inactive.end(), inactive_.begin(), inactive_.end());
    for (const auto& [name, value] : object_.members) {
      if (is_declared_field(name) || (pointer_.empty() && name == "$schema")) continue;
      const auto other = std::ranges::find(inactive, name, &InactiveSetting::name);
      if (other == inactive.end()) {
        append_problem_at_setting(
            report_.errors, escape_pointer_segment(name), value,
            {.what = "there is no such setting" + unknown_key_hint(name, inactive)});
      } else if (choice_is_valid) {
        append_problem_at_setting(
            report_.without_effect, escape_pointer_segment(name), value,
            {.kind = Problem::Kind::warning,
             .what = fmt::format("it is a setting of \"{}\", which is not chosen here",
                                 other->member)});
      }
    }
  }

  void supplies(std::string_view field_name, std::string_view setting_pointer) override {
    if (sets(field_name))
      report_.supplied.push_back({std::string{setting_pointer}, json_pointer_of_field(field_name)});
  }
  bool sets(std::string_view field_name) const override {
    return object_.find(field_name) != nullptr;
  }
  void field(std::string_view setting_name, bool& value, std::string_view /*help_text*/) override {
    const JsonValue* j = lookup_field(setting_name);
    if (j != nullptr) {
      if (j->is_bool()) {
        value = j->boolean;
      } else {
        const bool quoted = j->text == "true" || j->text == "false";
        report_error(setting_name, *j,
                     fmt::format("{} is not true or false{}", compact_json_text(*j),
                                 quoted ? "; remove the quotes" : ""));
      }
    }
    record_resolved_setting(setting_name, j, value ? "true" : "false");
  }
  void field(std::string_view setting_name, std::uint32_t& value, std::string_view /*help_text*/,
             Range<std::uint32_t> range) override {
    read_integer(setting_name, value, range);
  }
  void field(std::string_view setting_name, std::uint64_t& value, std::string_view /*help_text*/,
             Range<std::uint64_t> range) override {
    read_integer(setting_name, value, range);
  }
  void field(std::string_view setting_name, double& value, std::string_view /*help_text*/,
             Range<double> range) override {
    read_quantity(
        setting_name, value, &parse_real, range, [](double x) { return text_of_real(x); }, false);
  }
  void field(std::string_view setting_name, std::string& value,
             std::string_view /*help_text*/) override {
    const JsonValue* j = lookup_field(setting_name);
    if (j != nullptr) {
      if (j->is_string()) {
        value = j->text;
      } else {
        report_error(setting_name, *j,
                     fmt::format("{} is not a quoted string", compact_json_text(*j)));
      }
    }
    record_resolved_setting(setting_name, j, compact_json_text(JsonValue::of_string(value)));
  }
  void field(std::string_view setting_name, Duration& value, std::string_view /*help_text*/,
             Range<Duration> range) override {
    read_quantity(setting_name, value, &parse_duration, range,
                  [](Duration x) { return text_of(x); });
  }
  void field(std::string_view setting_name, Bytes& value, std::string_view /*help_text*/,
             Range<Bytes> range) override {
    read_quantity(setting_name, value, &parse_bytes, range, [](Bytes x) { return text_of(x); });
  }
  void size_per_second(std::string_view setting_name, Bytes& value, std::string_view /*help_text*/,
                       Range<Bytes> range) override {
    const std::size_t errors = report_.errors.size();
    read_quantity(setting_name, value, &parse_bytes_per_second, range,
                  [](Bytes x) { return text_of(x); });
    if (report_.errors.size() == errors) return;
    std::string& instead = report_.errors.back().instead;
    if (!instead.ends_with('?')) instead = R"(a rate above 0, such as "25MB/s", or "unlimited")";
  }
  void field(std::string_view setting_name, Rate& value, std::string_view /*help_text*/,
             Range<Rate> range) override {
    read_quantity(setting_name, value, &parse_rate, range, [](Rate x) { return text_of(x); });
  }
  void field(std::string_view setting_name, Bandwidth& value, std::string_view /*help_text*/,
             Range<Bandwidth> range) override {
    read_quantity(setting_name, value, &parse_bandwidth, range,
                  [](Bandwidth x) { return text_of(x); });
  }
  void field(std::string_view setting_name, Durations& value,
             std::string_view /*help_text*/) override {
    read_distribution(setting_name, value, &parse_durations);
  }
  void field(std::string_view setting_name, Sizes& value, std::string_view /*help_text*/) override {
    read_distribution(setting_name, value, &parse_sizes);
  }
  void field(std::string_view setting_name, Rate& value, RateSteps& steps,
             std::string_view help_text) override {
    const JsonValue* j = object_.find(setting_name);
    if (j != nullptr) {
      const Parsed<RateSteps> read = parse_rate_steps(*j);
      if (read.value) steps = *read.value;
      if (!read.value) report_error(setting_name, *j, read.wrong);
    }
    if (j == nullptr || !(j->is_array() || steps.has_schedule())) {
      field(setting_name, value, help_text, {Rate{0}, Rate{1e12}, true});
    } else {
      record_resolved_setting(setting_name, lookup_field(setting_name),
                              compact_json_text(json_of(steps)));
    }
  }
  void count_or_all(std::string_view setting_name, std::uint64_t& value,
                    std::string_view /*help_text*/, Range<std::uint64_t> range) override {
    const JsonValue* j = lookup_field(setting_name);
    // "all" stands for the largest count, so a count with a limit does not take it.
    const bool takes_all = range.most == kAll;
    if (j != nullptr && j->is_string() && ((takes_all && j->text == "all") || j->text == "auto")) {
      value = j->text == "all" ? kAll : kAuto;
    } else if (j != nullptr) {
      store_value_or_report_error(
          setting_name, *j, value,
          parse_uint_in_range(*j, range, takes_all ? R"(, "auto" or "all")" : R"( or "auto")"));
    }
    record_resolved_setting(setting_name, j,
                            value == kAll    ? "\"all\""
                            : value == kAuto ? "\"auto\""
                                             : fmt::format("{}", value));
  }
  void count_or_percent(std::string_view setting_name, std::optional<std::uint32_t>& count,
                        std::optional<double>& percent, std::string_view help_text,
                        Range<std::uint32_t> range) override {
    const JsonValue* j = lookup_field(setting_name);
    if (j == nullptr || !j->is_string() || !j->text.ends_with('%'))
      return field(setting_name, count, help_text, range);
    if (const std::optional<double> read = parse_percent(j->text); read > 0.0 && read <= 1000.0) {
      percent = read;
    } else {
      report_error(setting_name, *j,
                   compact_json_text(*j) + " is not a percentage above 0% and up to 1000%");
    }
    record_resolved_setting(setting_name, j, compact_json_text(*j));
  }
  std::optional<Duration> challenge_start() const override { return context_.challenge_start; }
  void set_challenge_start(Duration start) override { context_.challenge_start = start; }
  void choice(std::string_view setting_name, std::size_t& selected_index,
              std::span<const Option> options, std::string_view /*help_text*/) override {
    const JsonValue* j = lookup_field(setting_name);
    if (j != nullptr) read_choice(setting_name, *j, selected_index, options);
    record_resolved_setting(
        setting_name, j,
        compact_json_text(JsonValue::of_string(std::string(options[selected_index].name))));
  }
  void object(std::string_view setting_name, std::string_view /*help_text*/,
              const Describe& describe) override {
    const JsonValue* j = lookup_object_field(setting_name);
    read_nested_object(setting_name, j, describe);
  }
  void optional_object(std::string_view setting_name, bool& present, std::string_view /*help_text*/,
                       const Describe& describe) override {
    const JsonValue* j = lookup_object_field(setting_name);
    present = j != nullptr;
    if (present) read_nested_object(setting_name, j, describe);
  }
  void list(std::string_view setting_name, std::size_t size, std::string_view /*help_text*/,
            const std::function<void(std::size_t)>& resize,
            const std::function<void(std::size_t, Fields&)>& describe) override {
    const JsonValue* j = lookup_field(setting_name);
    if (j != nullptr && !j->is_array()) {
      report_error(setting_name, *j,
                   j->is_object() ? not_a_list_message(*j)
                                  : compact_json_text(*j) + " is not a list of objects [{ … }]");
      j = nullptr;
    }
    if (j == nullptr) {
      if (size == 0) record_resolved_setting(setting_name, j, "[]");
      for (std::size_t i = 0; i < size; ++i) {
        read_nested_object(fmt::format("{}/{}", setting_name, i), nullptr,
                           [&](Fields& f) { describe(i, f); });
      }
      return;
    }
    resize(j->elements.size());
    if (j->elements.empty()) record_resolved_setting(setting_name, j, "[]");
    for (std::size_t i = 0; i < j->elements.size(); ++i) {
      const JsonValue& element = j->elements[i];
      const std::string at = fmt::format("{}/{}", setting_name, i);
      if (!element.is_object()) {
        report_error(at, element,
                     fmt::format("{} is not an object {{ … }}", json_type_name(element)));
        continue;
      }
      read_nested_object(at, &element, [&](Fields& f) { describe(i, f); });
    }
  }
  void named_objects(std::string_view setting_name, std::vector<std::string>& names,
                     std::string_view short_form, std::string_view /*help_text*/,
                     const std::function<void(std::size_t)>& reset,
                     const std::function<void(std::size_t, Fields&)>& describe) override {
    const std::size_t errors = report_.errors.size();
    const JsonValue* j = lookup_object_field(setting_name);
    if (j != nullptr) {
      names.clear();
      for (const auto& member : j->members) names.push_back(member.first);
      reset(names.size());
    }
    for (std::size_t i = 0; i < names.size(); ++i) {
      const std::string at = fmt::format("{}/{}", setting_name, escape_pointer_segment(names[i]));
      const JsonValue* element = j == nullptr ? nullptr : &j->members[i].second;
      JsonValue long_form = JsonValue::of_object();
      if (element != nullptr && element->is_string() && !short_form.empty()) {
        long_form.copy_location_from(*element);
        long_form.members.emplace_back(std::string(short_form), *element);
        element = &long_form;
      }
      if (element != nullptr && !element->is_object()) {
        report_error(at, *element,
                     fmt::format("{} is not an object {{ … }}", compact_json_text(*element)));
        continue;
      }
      read_nested_object(at, element, [&](Fields& f) { describe(i, f); });
    }
    // Sibling settings refer to these objects, so their errors would only repeat the cause.
    has_field_error_ = has_field_error_ || report_.errors.size() > errors;
  }
  void field(std::string_view setting_name, std::vector<std::uint32_t>& value,
             std::string_view /*help_text*/, Range<std::uint32_t> range) override {
    const JsonValue* j = lookup_field(setting_name);
    if (j != nullptr && !j->is_array()) {
      report_error(
          setting_name, *j,
          fmt::format("{} is not a list of numbers such as [3, 17]", compact_json_text(*j)));
    } else if (j != nullptr) {
      value.clear();
      for (std::size_t i = 0; i < j->elements.size(); ++i) {
        const JsonValue& element = j->elements[i];
        const Parsed<std::uint32_t> n = parse_uint_in_range(element, range);
        if (n.value) value.push_back(*n.value);
        if (!n.value) report_error(fmt::format("{}/{}", setting_name, i), element, n.wrong);
      }
    }
    record_resolved_setting(setting_name, j, fmt::format("[{}]", fmt::join(value, ", ")));
  }
  void field(std::string_view setting_name, std::vector<std::string>& value,
             std::string_view /*help_text*/) override {
    const JsonValue* j = lookup_field(setting_name);
    if (j != nullptr && !j->is_array()) {
      report_error(setting_name, *j, not_a_list_message(*j));
    } else if (j != nullptr) {
      value.clear();
      for (std::size_t i = 0; i < j->elements.size(); ++i) {
        const JsonValue& element = j->elements[i];
        if (element.is_string()) {
          value.push_back(element.text);
        } else if (const Parsed<std::uint32_t> n = parse_uint_in_range<std::uint32_t>(element, {});
                   element.is_number() && n.value) {
          value.push_back(fmt::format("{}", *n.value));
        } else {
          report_error(fmt::format("{}/{}", setting_name, i), element,
                       fmt::format("{} is neither a name in quotes nor a whole number",
                                   compact_json_text(element)));
        }
      }
    }
    std::string all;
    for (const std::string& x : value) {
      all +=
          fmt::format("{}{}", all.empty() ? "" : ", ", compact_json_text(JsonValue::of_string(x)));
    }
    record_resolved_setting(setting_name, j, fmt::format("[{}]", all));
  }
  void field(std::string_view setting_name, std::optional<std::uint32_t>& value,
             std::string_view /*help_text*/, Range<std::uint32_t> range) override {
    read_optional(setting_name, value,
                  [&](std::uint32_t& x) { read_integer(setting_name, x, range); });
  }
  void field(std::string_view setting_name, std::optional<double>& value,
             std::string_view help_text, Range<double> range) override {
    read_optional(setting_name, value,
                  [&](double& x) { field(setting_name, x, help_text, range); });
  }
  void field(std::string_view setting_name, std::optional<Duration>& value,
             std::string_view help_text, Range<Duration> range) override {
    read_optional(setting_name, value,
                  [&](Duration& x) { field(setting_name, x, help_text, range); });
  }
  void optional_size(std::string_view setting_name, std::optional<Bytes>& value,
                     std::string_view help_text, Range<Bytes> range) override {
    read_optional(setting_name, value, [&](Bytes& x) { field(setting_name, x, help_text, range); });
  }
  void shares(std::string_view setting_name,
              std::map<std::string, double, std::less<>>& weight_by_name,
              std::span<const Option> allowed_names, std::string_view /*help_text*/) override {
    const JsonValue* j = lookup_object_field(setting_name);
    if (j != nullptr) {
      const std::size_t errors = report_.errors.size();
      std::map<std::string, double, std::less<>> given;
      for (const auto& [key, value] : j->members) {
        const std::string at = fmt::format("{}/{}", setting_name, escape_pointer_segment(key));
        if (!std::ranges::contains(allowed_names, key, &Option::name)) {
          report_error(
              at, value,
              unknown_option_message(key, allowed_names, json_pointer_of_field(setting_name)));
          continue;
        }
        const Parsed<double> share = parse_real(value);
        if (!share.value) {
          report_error(at, value, share.wrong);
        } else if (*share.value < 0 || !std::isfinite(*share.value)) {
          report_error(at, value,
                       Problem{.what = fmt::format("{} is out of range", compact_json_text(value)),
                               .instead = "at least 0"});
        } else {
          given[key] = *share.value;
        }
      }
      if (report_.errors.size() == errors) weight_by_name = std::move(given);
    }
    std::string text;
    for (const auto& [key, share] : weight_by_name) {
      text += fmt::format("{}{}: {}", text.empty() ? "{ " : ", ",
                          compact_json_text(JsonValue::of_string(key)), text_of_real(share));
    }
    record_resolved_setting(setting_name, j, text.empty() ? "{}" : text + " }");
  }
  void family(std::string_view setting_name, std::string_view tag_key, std::size_t& selected_index,
              std::span<const Option> alternatives, std::string_view /*help_text*/,
              const std::function<Describe(std::size_t)>& select_alternative) override {
    read_selected_alternative(setting_name, lookup_field(setting_name), tag_key, selected_index,
                              alternatives, select_alternative);
  }
  void families(
      std::string_view setting_name, std::string_view tag_key,
      std::vector<std::size_t>& selected_indices, std::span<const Option> alternatives,
      std::string_view,
      const std::function<Describe(std::size_t, std::size_t)>& select_alternative) override {
    const JsonValue* j = lookup_field(setting_name);
    if (j != nullptr && !j->is_array()) {
      report_error(setting_name, *j,
                   j->is_string() || j->is_object()
                       ? not_a_list_message(*j)
                       : fmt::format("{} is not a list; each entry is one of {}",
                                     compact_json_text(*j), quoted_option_names(alternatives)));
      j = nullptr;
    }
    if (j != nullptr) selected_indices.assign(j->elements.size(), 0);
    if (selected_indices.empty()) record_resolved_setting(setting_name, j, "[]");
    for (std::size_t i = 0; i < selected_indices.size(); ++i) {
      const JsonValue* element = j == nullptr ? nullptr : &j->elements[i];
      const std::string at = fmt::format("{}/{}", setting_name, i);
      if (element != nullptr && element->is_object() && element->find(tag_key) == nullptr) {
        report_error(
            at, *element,
            fmt::format("has no \"{}\"; one of {}", tag_key, quoted_option_names(alternatives)));
        continue;
      }
      read_selected_alternative(at, element, tag_key, selected_indices[i], alternatives,
                                [&](std::size_t member) { return select_alternative(i, member); });
    }
  }
  void json(std::string_view setting_name, const JsonValue*& value,
            const JsonForm& /*accepted_form*/, std::string_view /*help_text*/,
            const Describe& /*describe_members*/) override {
    value = lookup_field(setting_name);
  }
  void keyed_family(std::string_view setting_name, std::size_t& selected_index,
                    std::span<const Option> alternatives, std::string_view /*help_text*/,
                    const std::function<Describe(std::size_t)>& select_alternative) override {
    const JsonValue* j = lookup_field(setting_name);
    const std::string at = fmt::format("{}/{}", pointer_, setting_name);
    const JsonValue* inner_value = nullptr;
    std::string member;
    if (j != nullptr) {
      if (j->is_string()) {
        member = j->text;  // Short form "uniform": the member's defaults apply.
      } else if (j->is_object() && j->members.size() == 1) {
        member = j->members.front().first;
        inner_value = &j->members.front().second;
      } else if (j->is_number() && alternatives.front().name == "constant") {
        member = "constant";  // As for sizes and durations.
        inner_value = j;
      } else {
        report_error(
            setting_name, *j,
            fmt::format("{} must name one of {}, as {{ \"{}\": … }}", compact_json_text(*j),
                        quoted_option_names(alternatives), alternatives.front().name));
        j = nullptr;
      }
    }
    if (j != nullptr) {
      const auto found = std::ranges::find(alternatives, member, &Option::name);
      if (found == alternatives.end()) {
        report_error(
            setting_name, *j,
            unknown_option_message(member, alternatives, json_pointer_of_field(setting_name)));
        j = nullptr;
        inner_value = nullptr;
      } else {
        selected_index = static_cast<std::size_t>(found - alternatives.begin());
      }
    }
    const Describe describe = select_alternative(selected_index);
    JsonValue inner_object = JsonValue::of_object_at(object_);
    if (inner_value != nullptr) {
      if (inner_value->is_object()) {
        inner_object = *inner_value;
      } else {
        const std::vector<std::string> names = top_level_field_names(describe);
        if (names.empty()) {
          report_error(fmt::format("{}/{}", setting_name, member), *inner_value,
                       fmt::format("\"{}\" has no settings; {{ \"{}\": {{}} }}", member, member));
        } else if (names.size() > 1) {
          report_error(fmt::format("{}/{}", setting_name, member), *inner_value,
                       fmt::format("\"{}\" has several settings: {{ \"{}\": {{ \"{}\": … }} }}",
                                   member, member, fmt::join(names, "\": …, \"")));
        } else {
          // Short form { "zipf": 0.99 }: the scalar sets the member's only field.
          inner_object.copy_location_from(*inner_value);
          inner_object.members.emplace_back(names.front(), *inner_value);
        }
      }
    }
    if (j != nullptr && inner_object.line == object_.line) {
      inner_object.line = j->line;
      inner_object.file = j->file;
    }
    JsonSettingsReader inner{inner_object,
                             fmt::format("{}/{}", at, alternatives[selected_index].name), context_};
    record_resolved_setting(
        setting_name, j,
        compact_json_text(JsonValue::of_string(std::string(alternatives[selected_index].name))));
    describe(inner);
    inner.report_unknown_keys();
  }

  void only_where(bool is_selected, std::string_view alternative,
                  const Describe& describe) override {
    if (is_selected) {
      describe(*this);
      return;
    }
    const auto is_known = [this](const auto& member) { return is_declared_field(member.first); };
    if (std::ranges::all_of(object_.members, is_known)) return;  // top_level_field_names() is slow
    for (std::string& name : top_level_field_names(describe))
      inactive_.push_back({std::move(name), alternative});
  }

  void objection(std::string_view field_name, const std::string& error_message) override {
    // An invalid field keeps its default. The user did not choose that value, so suppress
    // cross-field errors.
    if (has_field_error_) return;
    const JsonValue* j = find_at_relative_path(field_name);
    append_problem_at_setting(report_.errors, field_name, j == nullptr ? object_ : *j,
                              {.what = expand_relative_setting_paths(error_message)});
  }
  void without_effect(std::string_view field_name, const std::string& reason) override {
    const JsonValue* j = find_at_relative_path(field_name);
    if (j == nullptr) return;
    append_problem_at_setting(
        report_.without_effect, field_name, *j,
        {.kind = Problem::Kind::warning,
         .what = "it changes nothing here: " + expand_relative_setting_paths(reason)});
  }

 private:
  std::string json_pointer_of_field(std::string_view name) const {
    return fmt::format("{}/{}", pointer_, name);
  }
  /// The value at the relative path "a/b", or nullptr.
  const JsonValue* find_at_relative_path(std::string_view path) const {
    return value_at(object_, fmt::format("/{}", path));
  }
  /// Expands relative references to sibling settings in a message, such as "(./replicas)", to full
  /// JSON pointers.
  std::string expand_relative_setting_paths(std::string message) const {
    for (const std::string_view before : {"(", " "}) {
      const std::string shortened = fmt::format("{}./", before);
      for (std::size_t at = message.find(shortened); at != std::string::npos;
           at = message.find(shortened, at)) {
        message.replace(at, shortened.size(), fmt::format("{}{}/", before, pointer_));
      }
    }
    return message;
  }
  bool is_declared_field(std::string_view name) const {
    return std::ranges::contains(described_, name);
  }
  std::string unknown_key_hint(const std::string& name,
                               const std::vector<InactiveSetting>& inactive) const {
    std::string text = removed_path_hint(json_pointer_of_field(name));
    if (!text.empty()) return text;
    text = did_you_mean(name, described_);
    // Only the hints know the shorthands: "customer" means "customers" rather than "by_customer".
    // They also know the settings of other studies, which would be wrong here.
    if (!text.empty() && context_.hints != nullptr && !sets("study") &&
        context_.hints->has_setting(json_pointer_of_field(name + "s")))
      text = fmt::format("; did you mean \"{}s\"?", name);
    if (text.empty()) {
      std::vector<std::string_view> names;
      names.reserve(inactive.size());
      for (const InactiveSetting& o : inactive) names.push_back(o.name);
      text = did_you_mean(name, names);
    }
    if (text.empty() && context_.hints != nullptr) {
      text = context_.hints->hint_for_unknown_key(json_pointer_of_field(name));
    }
    if (text.empty() && !described_.empty() && described_.size() <= 12) {
      text = fmt::format("; there are {}", fmt::join(described_, ", "));
    }
    return text;
  }
  std::string source_location_of(const JsonValue& json_value) const {
    if (!json_value.origin.empty()) return json_value.origin;
    const JsonValue& source = json_value.line > 0 ? json_value : object_;
    const std::string& file = source.file ? *source.file : context_.file;
    return source.line > 0 ? fmt::format("{}:{}", file, source.line) : file;
  }
  const JsonValue* lookup_field(std::string_view name) {
    if (!is_declared_field(name)) described_.emplace_back(name);
    return object_.find(name);
  }
  /// Appends an error or warning for the field `name`, located at the value `source_value`.
  void append_problem_at_setting(std::vector<Problem>& list, std::string_view name,
                                 const JsonValue& source_value, Problem p) {
    p.setting = json_pointer_of_field(name);
    p.place = source_location_of(source_value);
    list.push_back(std::move(p));
  }
  void report_error(std::string_view name, const JsonValue& source_value, Problem p) {
    append_problem_at_setting(report_.errors, name, source_value, std::move(p));
    has_field_error_ = true;
  }
  void report_error(std::string_view name, const JsonValue& source_value, std::string what) {
    report_error(name, source_value, Problem{.what = std::move(what)});
  }
  void record_resolved_setting(std::string_view name, const JsonValue* source_value,
                               std::string value) {
    report_.values.push_back(
        {fmt::format("{}/{}", pointer_, name), std::move(value),
         source_value == nullptr ? "default" : source_location_of(*source_value)});
  }
  const JsonValue* lookup_object_field(std::string_view name) {
    const JsonValue* j = lookup_field(name);
    if (j == nullptr || j->is_object()) return j;
    report_error(name, *j,
                 fmt::format("{} is not an object {{ … }}{}", compact_json_text(*j),
                             scalar_instead_of_object_hint(name, *j)));
    return nullptr;
  }
  /// A "did you mean" hint for a scalar given where an object is expected; may be empty.
  std::string scalar_instead_of_object_hint(std::string_view name, const JsonValue& value) const {
    return context_.hints == nullptr
               ? std::string{}
               : context_.hints->hint_for_unexpected_scalar(json_pointer_of_field(name), value);
  }
  void read_nested_object(std::string_view name, const JsonValue* json_value,
                          const Describe& describe) {
    const JsonValue none = JsonValue::of_object_at(object_);
    JsonSettingsReader inner{json_value == nullptr ? none : *json_value,
                             fmt::format("{}/{}", pointer_, name), context_};
    describe(inner);
    inner.report_unknown_keys();
  }
  bool read_choice(std::string_view name, const JsonValue& json_value, std::size_t& selected_index,
                   std::span<const Option> options) {
    if (!json_value.is_string()) {
      report_error(name, json_value,
                   fmt::format("{} is not one of {}", compact_json_text(json_value),
                               quoted_option_names(options)));
      return false;
    }
    const auto found = std::ranges::find(options, json_value.text, &Option::name);
    if (found == options.end()) {
      report_error(name, json_value,
                   unknown_option_message(json_value.text, options, json_pointer_of_field(name)));
      return false;
    }
    selected_index = static_cast<std::size_t>(found - options.begin());
    return true;
  }

  void read_selected_alternative(std::string_view name, const JsonValue* json_value,
                                 std::string_view tag_key, std::size_t& selected_index,
                                 std::span<const Option> alternatives,
                                 const std::function<Describe(std::size_t)>& select) {
    JsonValue short_form;
    // In "arrivals": "5k/s" the string is a quantity, not the name of an alternative.
    const auto is_name = [&](const std::string& text) {
      const bool quantity = !text.empty() && text[0] >= '0' && text[0] <= '9';
      return !quantity || std::ranges::contains(alternatives, text, &Option::name);
    };
    if (json_value != nullptr && json_value->is_string() &&
        is_name(json_value->text)) {  // the short form "placement": "ring"
      short_form = JsonValue::of_object_at(*json_value);
      short_form.members.emplace_back(std::string(tag_key), *json_value);
      json_value = &short_form;
    }
    if (json_value != nullptr && !json_value->is_object()) {
      report_error(
          name, *json_value,
          fmt::format("{} is not an object {{ \"{}\": …, … }}{}", compact_json_text(*json_value),
                      tag_key, scalar_instead_of_object_hint(name, *json_value)));
      json_value = nullptr;
    }
    bool choice_is_valid = true;
    if (json_value != nullptr && json_value->find(tag_key) != nullptr) {
      choice_is_valid = read_choice(fmt::format("{}/{}", name, tag_key), *json_value->find(tag_key),
                                    selected_index, alternatives);
    }
    // Collect the settings of the unselected alternatives, which give warnings instead of errors.
    std::vector<InactiveSetting> inactive;
    if (json_value != nullptr && json_value->members.size() > 1) {
      const std::size_t chosen = selected_index;
      for (std::size_t i = 0; i < alternatives.size(); ++i) {
        if (i == chosen) continue;
        for (std::string& other : top_level_field_names(select(i))) {
          inactive.push_back({std::move(other), alternatives[i].name});
        }
      }
      selected_index = chosen;
    }
    const Describe describe = select(selected_index);
    const JsonValue none = JsonValue::of_object_at(object_);
    JsonSettingsReader inner{json_value == nullptr ? none : *json_value,
                             fmt::format("{}/{}", pointer_, name), context_};
    inner.described_.emplace_back(tag_key);
    inner.record_resolved_setting(
        tag_key, json_value == nullptr ? nullptr : json_value->find(tag_key),
        compact_json_text(JsonValue::of_string(std::string(alternatives[selected_index].name))));
    describe(inner);
    inner.report_unknown_keys(inactive, choice_is_valid);
  }

  /// Stores the value parsed from `json_value`, or reports its error.
  template <class T>
  void store_value_or_report_error(std::string_view name, const JsonValue& json_value, T& value,
                                   const Parsed<T>& read) {
    if (read.value) {
      value = *read.value;
    } else {
      report_error(name, json_value, read.wrong);
    }
  }
  template <class T, class Text>
  void read_quantity(std::string_view name, T& value, Parsed<T> (*parse)(const JsonValue&),
                     const Range<T>& range, const Text& text, bool quoted = true) {
    const JsonValue* j = lookup_field(name);
    if (j != nullptr)
      store_value_or_report_error(name, *j, value,
                                  reject_if_out_of_range(*j, parse(*j), range, text));
    record_resolved_setting(
        name, j, quoted ? compact_json_text(JsonValue::of_string(text(value))) : text(value));
  }
  template <class T>
  void read_integer(std::string_view name, T& value, const Range<T>& range) {
    const JsonValue* j = lookup_field(name);
    if (j != nullptr) store_value_or_report_error(name, *j, value, parse_uint_in_range(*j, range));
    record_resolved_setting(name, j, fmt::format("{}", value));
  }
  template <class T>
  void read_distribution(std::string_view name, T& value, Parsed<T> (*parse)(const JsonValue&)) {
    const JsonValue* j = lookup_field(name);
    if (j != nullptr) store_value_or_report_error(name, *j, value, parse(*j));
    record_resolved_setting(name, j, compact_json_text(json_of(value)));
  }
  template <class T, class Read>
  void read_optional(std::string_view name, std::optional<T>& v, const Read& read_value) {
    if (object_.find(name) == nullptr) {
      lookup_field(name);
      return;
    }
    T value{};
    const std::size_t errors = report_.errors.size();
    read_value(value);
    if (report_.errors.size() == errors) v = value;
  }

  const JsonValue& object_;
  std::string pointer_;
  ConfigReadContext& context_;
  ReadReport& report_;
  std::vector<std::string> described_;
  std::vector<InactiveSetting> inactive_;
  bool has_field_error_{};  ///< a field directly in this object has an error
};

}  // namespace

ReadReport read_fields(const JsonValue& root, const std::string& file,
                       const Fields::Describe& describe, const SettingHints* hints) {
  ReadReport report;
  ConfigReadContext context{file, report, hints};
  JsonSettingsReader reader{root, "", context};
  describe(reader);
  reader.report_unknown_keys();
  report.errors = unique_problems(std::move(report.errors));
  report.without_effect = unique_problems(std::move(report.without_effect));
  return report;
}

}  // namespace shardsim
