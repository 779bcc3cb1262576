#include "sim/tools/results/design_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <set>
#include <string_view>
#include <tuple>

#include "sim/config/json_value.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/results/declared_traits.h"
#include "sim/tools/results/metric_labels.h"

namespace shardsim {

namespace {

constexpr std::string_view kGroupNameSeparator = ": ";
constexpr std::string_view kReadFromPointer = "/store/replication/read_from";

constexpr auto kValueTerms = std::to_array<ValueTerm>({
    {"/store/mitigations", "none", "no mitigation"},
    {"/store/mitigations", "key copies", "hot-key replicas"},
    {kReadFromPointer, "all", "read all replicas"},
    {"/store/rebalance/by", "membership", "balance shard count"},
    {"/store/rebalance/by", "load", "balance load"},
    {"/store/replication/replica_sets", "any", "any replica set"},
});

/// Settings whose values are shardsim's words, which read better with spaces than with underscores.
constexpr auto kSettingsWithOwnWords = std::to_array<std::string_view>(
    {"/partition_by", "/contention", "/counting", "/replica_choice", "/commit", "/new_windows"});

/// Display names of settings, keyed by the last segment of the setting's JSON pointer.
constexpr auto kSettingTerms = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"read_quorum", "R"},
    {"write_quorum", "W"},
    {"replicas", "RF"},
    {"virtual_nodes", "vnodes"},
    {"servers", "cores"},
    {"active", "active share"},
    {"batch", "batch size"},
    {"moves_at_once", "concurrent moves"},
    {"wait_for_late", "allowed lateness"},
});

std::string with_spaces_for_underscores(std::string text) {
  std::ranges::replace(text, '_', ' ');
  return text;
}

bool starts_with_letter(std::string_view text) {
  return !text.empty() && std::isalpha(static_cast<unsigned char>(text[0])) != 0;
}

std::string term_for_value(std::string_view setting, const std::string& value) {
  for (const std::span<const ValueTerm> terms :
       {std::span<const ValueTerm>{kValueTerms}, std::span{traits_for_setting(setting).terms}}) {
    for (const ValueTerm& t : terms) {
      if (t.setting == setting && t.value == value) return std::string{t.term};
    }
  }
  const auto is_it = [&](std::string_view suffix) { return setting.ends_with(suffix); };
  return std::ranges::any_of(kSettingsWithOwnWords, is_it) ? with_spaces_for_underscores(value)
                                                           : value;
}

std::string term_for_step(const std::string& step) {
  const auto found =
      std::ranges::find(kSettingTerms, step, &decltype(kSettingTerms)::value_type::first);
  return found == kSettingTerms.end() ? with_spaces_for_underscores(step)
                                      : std::string{found->second};
}

/// A setting's last step in words, after its parent if it means little alone: "split into".
std::string term_for_setting(const std::string& setting) {
  const std::vector<std::string> steps = split_json_pointer(setting);
  if (steps.size() < 2) return steps.empty() ? setting : term_for_step(steps[0]);
  const std::string& last = steps.back();
  const std::string& parent = steps[steps.size() - 2];
  const bool needs_parent =
      parent == "mix" || (starts_with_letter(parent) &&
                          (last == "by" || last == "into" || last == "count" || last == "share"));
  return (needs_parent ? term_for_step(parent) + " " : "") + term_for_step(last);
}

/// "salts 16", or "R=2".
std::string quantity_phrase(const std::string& term, const std::string& value) {
  return term + (term == "R" || term == "W" ? "=" : " ") + value;
}

/// A value as its kind, such as "front cache", and its parameters, such as "ttl 1s".
struct SplitValue {
  std::string kind{};
  std::vector<std::string> parameters{};

  bool operator<(const SplitValue& other) const {
    return std::tie(kind, parameters) < std::tie(other.kind, other.parameters);
  }

  void add_kind(const std::string& word) { kind += (kind.empty() ? "" : " + ") + word; }

  void add_parameter(const std::string& name, const JsonValue& value) {
    if (!value.is_object()) {
      parameters.push_back(
          quantity_phrase(term_for_step(name), value_text(compact_json_text(value))));
    }
    for (const auto& [inner, member] : value.members)
      add_parameter(fmt::format("{} {}", name, inner), member);
  }

  void add_entry(const std::string& setting, const JsonValue& entry) {
    const auto as_term = [&](const std::string& word) {
      return term_for_value(setting, with_spaces_for_underscores(word));
    };
    if (!entry.is_object()) {
      // Other lists have the user's own names, such as columns.
      const std::string text = value_text(compact_json_text(entry));
      add_kind(setting.ends_with("/mitigations") ? as_term(text) : text);
    }
    for (const auto& member : entry.members) {
      const auto& [name, value] = member;
      if (&member == entry.members.data() && value.is_string() && starts_with_letter(value.text)) {
        add_kind(as_term(value.text));
      } else {
        add_parameter(name, value);
      }
    }
  }
};

SplitValue split_setting_value(const std::string& setting, const std::string& json) {
  if (json.empty()) return {};
  if (!json.starts_with('[') && !json.starts_with('{'))
    return {term_for_value(setting, value_text(json))};
  const JsonValue value = parse_json(json, "value");
  if (setting == "/workload/mix" && value.members.size() == 1)
    return {value.members[0].first + " only"};
  SplitValue split;
  if (value.is_object()) split.add_entry(setting, value);
  for (const JsonValue& entry : value.elements) split.add_entry(setting, entry);
  if (split.kind.empty() && split.parameters.empty()) split.kind = term_for_value(setting, "none");
  return split;
}

/// The kind, and the parameters in which it differs from others of that kind.
std::string distinguishing_text(const SplitValue& value, const std::set<SplitValue>& all) {
  std::vector<std::string> parts;
  if (!value.kind.empty()) parts.push_back(value.kind);
  for (std::size_t i = 0; i < value.parameters.size(); ++i) {
    const auto differs = [&](const SplitValue& other) {
      return (value.kind.empty() || other.kind == value.kind) &&
             (i >= other.parameters.size() || other.parameters[i] != value.parameters[i]);
    };
    if (std::ranges::any_of(all, differs)) parts.push_back(value.parameters[i]);
  }
  return join_with_commas(parts.empty() ? value.parameters : parts);
}

/// `text` as part of a name. A word stands alone, and anything else needs its setting.
std::string phrase_for_value(const std::string& setting, const std::string& text) {
  const std::string name = term_for_setting(setting);
  if (text == "true" || text == "false") return name + (text == "true" ? " on" : " off");
  if (text == "none") return "no " + name;
  return starts_with_letter(text) ? text : quantity_phrase(name, text);
}

/// A value of several words is in parentheses. A long one, such as a list of events, is cut short.
std::string legend_value_text(const std::string& setting, const std::string& json) {
  constexpr std::size_t kMaxLength = 160;
  std::string text = setting_value_label(setting, json);
  if (const std::size_t cut = text.find(' ', kMaxLength); cut != std::string::npos)
    text.replace(cut, std::string::npos, " …");
  return !text.contains(' ') ? text : "(" + text + ")";
}

/// Builds the factor of one setting.
class FactorBuilder {
 public:
  FactorBuilder(const Ranking& ranking, const SettingOfDesign& unswept)
      : points_(ranking.points), unswept_(unswept) {}

  DesignFactor build(const std::string& setting) const {
    const bool is_name = setting == kPointName;
    DesignFactor factor{setting, is_name ? "design" : term_for_setting(setting), {}, {}};
    std::vector<SplitValue> all;
    for (std::size_t d = 0; d < points_.size(); ++d) {
      all.push_back(split_setting_value(setting, json_of(d, setting)));
      if (setting == kReadFromPointer && all.back().kind == "quorum")
        all.back().kind = quorum_read_term(d);
    }
    const std::set<SplitValue> distinct{all.begin(), all.end()};
    for (std::size_t d = 0; d < points_.size(); ++d) {
      const std::string text = distinguishing_text(all[d], distinct);
      const bool is_swept = selected_value(points_[d].values, setting) != nullptr;
      factor.values.push_back(text.empty() ? "-" : text);
      factor.phrases.push_back(!is_swept ? "" : is_name ? text : phrase_for_value(setting, text));
    }
    return factor;
  }

 private:
  std::string json_of(std::size_t design, const std::string& setting) const {
    if (const std::string* json = selected_value(points_[design].values, setting)) return *json;
    return unswept_ ? unswept_(design, setting) : "";
  }

  /// "quorum" contacts R replicas, which need not be a majority.
  std::string quorum_read_term(std::size_t design) const {
    const std::string replicas = json_of(design, "/store/replication/read_quorum");
    if (replicas == "1") return "read one replica";
    const bool is_number = !replicas.empty() && !replicas.starts_with('"');
    return fmt::format("read {} replicas", is_number ? replicas : "R");
  }

  const std::vector<PointRuns>& points_;
  const SettingOfDesign& unswept_;
};

/// Drops the settings that several designs set to one value, such as the parameters of a planner
/// that only they have, as long as the designs remain distinct.
void drop_implied_factors(std::vector<DesignFactor>& factors) {
  for (std::size_t i = factors.size(); i-- > 0;) {
    std::vector<std::string> swept = factors[i].phrases;
    std::erase(swept, "");
    if (factors.size() < 2 || swept.size() < 2 ||
        std::ranges::count(swept, swept[0]) < std::ssize(swept))
      continue;
    std::set<std::vector<std::string>> others;
    for (std::size_t d = 0; d < factors[i].phrases.size(); ++d) {
      std::vector<std::string> phrases;
      for (const DesignFactor& f : factors)
        phrases.push_back(&f == &factors[i] ? "" : f.phrases[d]);
      others.insert(std::move(phrases));
    }
    if (others.size() == factors[i].phrases.size())
      factors.erase(factors.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

/// Removes from names one salt and a share of 0, which turn their setting off, as long as the
/// designs remain distinct.
void drop_neutral_phrases(std::vector<DesignFactor>& factors) {
  const auto distinct_names = [&] {
    std::set<std::string> names;
    for (std::size_t d = 0; d < factors[0].phrases.size(); ++d) {
      std::string name;
      for (const DesignFactor& f : factors) name += f.phrases[d];
      if (!name.empty()) names.insert(std::move(name));
    }
    return names.size();
  };
  for (DesignFactor& factor : factors) {
    if (!factor.setting.ends_with("salts") && !factor.setting.ends_with("_share")) continue;
    const char* const off = factor.setting.ends_with("salts") ? "1" : "0";
    const std::vector<std::string> before = factor.phrases;
    if (!std::ranges::contains(before, "")) continue;  // each design has a value of its own
    const std::size_t distinct = distinct_names();
    for (std::size_t d = 0; d < before.size(); ++d) {
      if (factor.values[d] == off) factor.phrases[d].clear();
    }
    if (distinct_names() < distinct) factor.phrases = before;
  }
}

/// Gives factors of one title the shortest distinct suffixes of their settings instead.
void qualify_ambiguous_titles(std::vector<DesignFactor>& factors) {
  std::vector<std::string> settings;
  for (const DesignFactor& f : factors) settings.push_back(f.setting);
  const std::vector<std::string> suffixes = setting_titles(settings);
  const std::vector<DesignFactor> before = factors;
  for (std::size_t i = 0; i < factors.size(); ++i) {
    DesignFactor& factor = factors[i];
    if (std::ranges::count(before, factor.title, &DesignFactor::title) == 1) continue;
    for (std::string& phrase : factor.phrases) {
      if (phrase.starts_with(factor.title)) phrase.replace(0, factor.title.size(), suffixes[i]);
    }
    factor.title = suffixes[i];
  }
}

/// Puts its setting before each word that several factors have, as in "by tag local".
void qualify_ambiguous_words(std::vector<DesignFactor>& factors) {
  const std::vector<DesignFactor> before = factors;
  for (DesignFactor& factor : factors) {
    const std::set<std::string> words{factor.values.begin(), factor.values.end()};
    const auto shares_a_word = [&](const DesignFactor& other) {
      return other.setting != factor.setting &&
             std::ranges::any_of(other.phrases, [&](auto& p) { return words.contains(p); });
    };
    if (std::ranges::none_of(before, shares_a_word)) continue;
    for (std::string& phrase : factor.phrases) {
      if (words.contains(phrase)) phrase.insert(0, factor.title + " ");
    }
  }
}

}  // namespace

std::string design_name(const Selection& values, const Selection& conditions) {
  if (selected_value(values, kPointName) != nullptr) return selection_text(values);
  std::vector<std::string> parts;
  for (const auto& entry : values) {
    if (selected_value(conditions, entry.first) != nullptr) continue;
    // A list or an object that begins with a kind, such as "front cache", needs no setting name.
    const std::string text = setting_value_label(entry.first, entry.second);
    const bool kind = (entry.second.starts_with('[') || entry.second.starts_with('{')) &&
                      text != "none" && std::isalpha(static_cast<unsigned char>(text[0])) != 0;
    const std::string part = kind ? text : selection_text({entry});
    // Settings of the same name and value appear once; bare words such as "local" are positional.
    const bool has_name = part.contains(' ');
    if (!has_name || !std::ranges::contains(parts, part)) parts.push_back(part);
  }
  return parts.empty() ? "the defaults" : join_with_commas(parts);
}

std::string conditions_name(Selection conditions) {
  for (auto& [setting, value] : conditions) {
    if (setting == "/cluster/node/servers") setting = "/cluster/node/cores";
    if (setting == "/cluster/node/disk/size") setting = "/cluster/node/disk";
  }
  return design_name(conditions);
}

std::vector<std::string> distinguishing_settings(std::span<const Selection> points) {
  std::vector<std::string> settings;
  for (const Selection& point : points) {
    for (const auto& entry : point) append_unique(settings, entry.first);
  }
  if (!std::ranges::contains(settings, kPointName)) return settings;
  const auto text_of_setting = [](const Selection& point, std::string_view setting) {
    const std::string* json = selected_value(point, setting);
    return json == nullptr ? std::string{} : *json;
  };
  std::erase_if(settings, [&](const std::string& setting) {
    std::map<std::string, std::string> by_name;
    return std::ranges::all_of(points, [&](const Selection& point) {
      const std::string value = text_of_setting(point, setting);
      return by_name.try_emplace(text_of_setting(point, kPointName), value).first->second == value;
    });
  });
  settings.emplace(settings.begin(), kPointName);
  return settings;
}

DesignNames::DesignNames(const Ranking& ranking, const SettingOfDesign& unswept)
    : ranking_(ranking) {
  std::vector<Selection> points;
  std::vector<std::string> swept;
  for (const PointRuns& point : ranking.points) {
    points.push_back(point.values);
    for (const auto& entry : point.values) append_unique(swept, entry.first);
  }
  const std::vector<std::string> settings = distinguishing_settings(points);

  const FactorBuilder builder{ranking, unswept};
  for (const std::string& setting : swept) {
    if (!std::ranges::contains(settings, setting))
      implied_factors_.push_back(builder.build(setting));
  }
  qualify_ambiguous_titles(implied_factors_);
  for (const std::string& setting : settings) {
    DesignFactor factor = builder.build(setting);
    // Settings of one name that always have the same value are one factor.
    const auto is_same = [&](const DesignFactor& f) {
      return f.title == factor.title && f.phrases == factor.phrases;
    };
    if (std::ranges::none_of(factors_, is_same)) factors_.push_back(std::move(factor));
  }
  const auto is_constant = [](const DesignFactor& f) {
    return std::ranges::count(f.values, f.values[0]) == std::ssize(f.values);
  };
  if (!std::ranges::all_of(factors_, is_constant)) std::erase_if(factors_, is_constant);
  drop_implied_factors(factors_);
  drop_neutral_phrases(factors_);
  qualify_ambiguous_titles(factors_);
  qualify_ambiguous_words(factors_);
}

std::string DesignNames::name(std::size_t design, const Selection& conditions) const {
  std::vector<std::string> parts;
  for (const DesignFactor& f : factors_) {
    const std::string& phrase = f.phrases[design];
    if (!phrase.empty() && selected_value(conditions, f.setting) == nullptr)
      append_unique(parts, phrase);
  }
  if (parts.empty()) return design_name(ranking_.points[design].values, conditions);
  return join_with_commas(parts);
}

std::string DesignNames::shared_prefix(const RankedGroup& group) const {
  std::string shared;
  for (const std::size_t d : group.order) {
    const std::string* json = selected_value(ranking_.points[d].values, kPointName);
    if (json == nullptr || group.conditions.empty()) return {};
    const std::string text = value_text(*json);
    const std::size_t end = text.find(kGroupNameSeparator);
    if (end == std::string::npos || (d != group.order[0] && text.substr(0, end) != shared))
      return {};
    shared = text.substr(0, end);
  }
  return shared;
}

std::string DesignNames::name_in(const RankedGroup& group, std::size_t design) const {
  const std::string prefix = shared_prefix(group);
  const std::string whole = name(design, group.conditions);
  return prefix.empty() ? whole : without_prefix(whole, prefix + std::string{kGroupNameSeparator});
}

std::string DesignNames::noun_in(const RankedGroup& group, std::size_t design) const {
  const std::string text = name_in(group, design);
  const auto is_by_key = [&](const DesignFactor& f) {
    return f.values[design].starts_with("by ") && text.starts_with("by ");
  };
  return std::ranges::any_of(factors_, is_by_key) ? "sharding " + text : text;
}

std::string DesignNames::contrast_in(const RankedGroup& group, std::size_t design,
                                     std::size_t other) const {
  RankedGroup shared = group;
  for (const auto& entry : ranking_.points[design].values) {
    if (std::ranges::contains(ranking_.points[other].values, entry))
      shared.conditions.push_back(entry);
  }
  const auto differs = [&](const DesignFactor& f) {
    return !f.phrases[design].empty() && selected_value(shared.conditions, f.setting) == nullptr;
  };
  return noun_in(factors_.size() > 1 && std::ranges::any_of(factors_, differs) ? shared : group,
                 design);
}

std::vector<std::string> DesignNames::legend() const {
  std::vector<std::string> settings;
  for (const DesignFactor& f : implied_factors_) {
    const std::string* first = selected_value(ranking_.points[0].values, f.setting);
    const auto differs = [&](const PointRuns& point) {
      const std::string* own = selected_value(point.values, f.setting);
      return first == nullptr || own == nullptr || *own != *first;
    };
    if (std::ranges::any_of(ranking_.points, differs)) settings.push_back(f.setting);
  }
  const std::vector<std::string> titles = setting_titles(settings);
  std::vector<std::string> lines;
  for (const PointRuns& point : ranking_.points) {
    const std::string* name = selected_value(point.values, kPointName);
    if (name == nullptr || settings.empty()) continue;
    std::vector<std::string> parts;
    for (std::size_t i = 0; i < settings.size(); ++i) {
      if (const std::string* json = selected_value(point.values, settings[i]))
        parts.push_back(titles[i] + "=" + legend_value_text(settings[i], *json));
    }
    append_unique(lines,
                  value_text(*name) + ": " +
                      (parts.empty() ? "the config's own settings" : join_with_commas(parts)));
  }
  return lines;
}

std::string DesignNames::conditions_name(const RankedGroup& group) const {
  if (group.conditions.empty()) return {};
  const auto is_condition = [&](const DesignFactor& f) {
    return selected_value(group.conditions, f.setting) != nullptr;
  };
  std::vector<std::string> parts;
  if (std::string prefix = shared_prefix(group); !prefix.empty()) {
    parts.push_back(std::move(prefix));
  } else if (std::ranges::any_of(implied_factors_, is_condition)) {
    return design_name(group.conditions);
  }
  for (const DesignFactor& f : factors_) {
    if (!group.order.empty() && is_condition(f)) append_unique(parts, f.phrases[group.order[0]]);
  }
  return parts.empty() ? design_name(group.conditions) : join_with_commas(parts);
}

}  // namespace shardsim
