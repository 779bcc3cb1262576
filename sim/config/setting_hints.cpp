#include "sim/config/setting_hints.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/config/nearest.h"
#include "sim/config/quantities.h"
#include "sim/config/text.h"

namespace shardsim {

namespace {

/// Replaces each list index in a pointer with "#", as in FieldRow::pointer.
std::string replace_indexes_with_wildcards(std::string_view pointer) {
  std::string all;
  while (!pointer.empty()) {
    const std::string_view step = pointer.substr(0, pointer.find('/', 1));
    all += is_all_digits(step.substr(1)) ? "/#" : step;
    pointer.remove_prefix(step.size());
  }
  return all;
}

bool setting_has_option(const FieldRow& row, std::string_view name) {
  return std::ranges::any_of(row.options, [&](const auto& o) { return o.first == name; });
}

/// Whether the setting at `row` is a choice, such as { "zipf": … }, that has the alternative
/// `name`.
bool is_choice_with_alternative(const FieldRow* row, std::string_view name) {
  return row != nullptr && row->type.starts_with("one of") && setting_has_option(*row, name);
}

/// Whether the setting accepts the value, such as 1000 or "200k" for a whole number.
bool setting_accepts(const FieldRow& row, const JsonValue& value) {
  if (value.is_string() && setting_has_option(row, value.text)) return true;
  if (row.type == "whole number") return parse_count(value).value.has_value();
  if (row.type == "number") return parse_real(value).value.has_value();
  if (row.type.starts_with("rate")) return parse_rate(value).value.has_value();
  if (row.type.starts_with("size")) return parse_bytes(value).value.has_value();
  return row.type.starts_with("duration") && parse_duration(value).value.has_value();
}

}  // namespace

SettingHints::SettingHints(std::vector<FieldRow> rows) : rows_(std::move(rows)) {
  for (const FieldRow& r : rows_) pointers_.push_back(r.pointer);
}

std::string SettingHints::hint_for_unknown_key(std::string_view pointer) const {
  // An alternative may be at the wrong nesting level: { "ring": … } instead of { "strategy": "ring"
  // }, or { "zipf": … } without the enclosing "distribution".
  const std::string here = replace_indexes_with_wildcards(pointer);
  const std::size_t slash = here.rfind('/');
  const JsonValue word = JsonValue::of_string(here.substr(slash + 1));
  const std::vector<std::string_view> tags =
      child_settings_accepting_value(here.substr(0, slash), word);
  if (!tags.empty()) {
    const std::string member =
        fmt::format("{}/{}{}", here.substr(0, slash), tags.front(), here.substr(slash));
    if (find_setting_row(member) != nullptr) return fmt::format("; did you mean \"{}\"?", member);
    return fmt::format("; did you mean {{ \"{}\": {} }}?", tags.front(), compact_json_text(word));
  }
  return did_you_mean_path(replace_indexes_with_wildcards(pointer), pointers_);
}

std::vector<std::string_view> SettingHints::child_settings_accepting_value(
    std::string_view pointer, const JsonValue& value) const {
  std::vector<std::string_view> names;
  for (const FieldRow& r : rows_) {
    const std::string_view at = r.pointer;
    const std::size_t slash = at.rfind('/');
    if (at.substr(0, slash) == pointer && setting_accepts(r, value))
      names.push_back(at.substr(slash + 1));
  }
  return names;
}

std::string SettingHints::hint_for_unexpected_scalar(std::string_view pointer,
                                                     const JsonValue& value) const {
  const std::string here = replace_indexes_with_wildcards(pointer);
  if (here.ends_with("/#")) return {};
  if (value.is_bool() && value.boolean) return "; did you mean {}?";
  const std::size_t slash = here.rfind('/');
  const std::string name = here.substr(slash + 1);
  std::vector<std::string_view> siblings =
      child_settings_accepting_value(here.substr(0, slash), value);
  std::erase(siblings, name);
  std::vector<std::string_view> below = child_settings_accepting_value(here, value);
  for (const FieldRow& r : rows_) {
    const bool in_it = r.pointer.size() > here.size() && r.pointer.starts_with(here + "/");
    const std::string_view inner = in_it ? std::string_view{r.pointer}.substr(here.size() + 1) : "";
    const bool text = in_it && value.is_string() && r.type == "text";
    if (text && !inner.contains('/')) below.push_back(inner);
  }
  // Suggest a much longer sibling only if no child accepts the value: "keys": 1000 means the key
  // count, not "multi_keys".
  const auto sibling = most_similar_name(name, siblings);
  constexpr std::size_t kMaxTypoLength = 2;
  if (sibling && (below.empty() || sibling->size() <= name.size() + kMaxTypoLength)) {
    return fmt::format("; did you mean \"{}\"?", *sibling);
  }
  if (below.empty()) return {};
  return fmt::format("; did you mean {{ \"{}\": {} }}?", below.front(), compact_json_text(value));
}

const FieldRow* SettingHints::find_setting_row(std::string_view pointer) const {
  const auto found = std::ranges::find(rows_, pointer, &FieldRow::pointer);
  return found == rows_.end() ? nullptr : &*found;
}

void SettingHints::expand_shorthand_settings(JsonValue& config, std::string_view pointer) const {
  for (std::size_t end = pointer.find('/', 1); end != std::string_view::npos;
       end = pointer.find('/', end + 1)) {
    const std::string_view above = pointer.substr(0, end);
    const std::string_view next = pointer.substr(end + 1, pointer.find('/', end + 1) - end - 1);
    auto* at = const_cast<JsonValue*>(value_at(config, above));
    if (at == nullptr) return;
    const bool plain = at->is_string() || at->is_number();
    const bool other_alone = at->members.size() == 1 && at->members.front().first != next;
    if (!plain && !other_alone) continue;
    const std::string here = replace_indexes_with_wildcards(above);
    const std::size_t slash = here.rfind('/');
    if (is_choice_with_alternative(find_setting_row(here), next) ||
        (plain && is_choice_with_alternative(find_setting_row(here.substr(0, slash)),
                                             here.substr(slash + 1)))) {
      *at = JsonValue::of_object_at(*at);  // a new alternative replaces the selected one
    } else if (const auto tags = child_settings_accepting_value(here, *at);
               at->is_string() && !tags.empty()) {
      JsonValue word = *at;
      *at = JsonValue::of_object_at(*at);
      at->members.emplace_back(std::string{tags.front()}, std::move(word));
    }
  }
}

}  // namespace shardsim
