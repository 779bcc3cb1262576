#include "sim/tools/output/explainer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <sstream>

#include "sim/config/readable.h"
#include "sim/config/removed_names.h"
#include "sim/config/renamed.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/output/explain_challenges.h"
#include "sim/tools/output/glossary.h"
#include "sim/tools/output/product_explanation.h"
#include "sim/tools/output/settings.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/metric_values.h"

namespace shardsim {

namespace {

std::vector<FieldRow> setting_rows_under_path(std::vector<FieldRow> rows,
                                              const std::string& pointer) {
  std::erase_if(rows, [&](const FieldRow& r) { return !r.pointer.starts_with(pointer + "/"); });
  return rows;
}

/// Alternatives, such as arrival processes, may declare a setting alike; one row stands for all.
std::vector<FieldRow> distinct_setting_rows(std::vector<FieldRow> rows) {
  std::set<std::array<std::string, 5>> seen;
  std::erase_if(rows, [&](const FieldRow& r) {
    return !seen.insert({r.pointer, r.type, r.range, r.default_value, r.meaning}).second;
  });
  return rows;
}

/// Whether `pointer` contains the whole segments `part`, such as "/max" or "/node/max".
bool contains_path_segments(const std::string& pointer, std::string_view part) {
  return (pointer + "/").contains(std::string{part} + "/");
}

std::string pointer_keeping_aliases(std::string name) {
  std::ranges::replace(name, '.', '/');
  return name.starts_with('/') ? name : "/" + name;
}

/// The setting of which `name` is an alias, or empty.
std::string resolve_setting_alias(const std::string& name) {
  const std::string pointer = pointer_keeping_aliases(name);
  const std::string now = replace_deprecated_name(pointer, renamed_settings());
  return now == pointer ? "" : dotted_name(now);
}

/// The target of the first alias that ends in `name`, or empty.
std::string resolve_end_of_alias(const std::string& name) {
  for (const Renamed& r : renamed_settings()) {
    if (r.before.ends_with(pointer_keeping_aliases(name))) return dotted_name(r.now);
  }
  return {};
}

/// Whether a column title fits a pattern: "get p99" fits "<operation> p99".
bool column_title_matches_pattern(const std::string& pattern, const std::string& title) {
  using Words = std::istream_iterator<std::string>;
  std::istringstream expected{lower_case(pattern)};
  std::istringstream given{title};
  return std::equal(Words{expected}, Words{}, Words{given}, Words{},
                    [](const auto& a, const auto& b) { return a == b || a.starts_with('<'); });
}

/// The row of `workload.mix`, with the default mix of each system as its options.
FieldRow default_operation_mix_row(const FieldRow& mix, const Registries& registries) {
  FieldRow row{mix.pointer, "shares", "", "", mix.meaning};
  for (const SystemKind* s : registries.systems) {
    double total = 0;
    for (const Operation& o : s->operations) total += o.share;
    std::vector<std::string> shares;
    for (const Operation& o : s->operations) {
      shares.push_back(fmt::format("{} {}", o.name, plain_number(o.share / total, 4)));
    }
    row.options.emplace_back(s->name, fmt::format("{}", fmt::join(shares, ", ")));
  }
  return row;
}

/// The explanation of a placement strategy, system, study or workload part.
template <class Kind>
Explanation explain_registry_entry(const Kind& k, std::string kind,
                                   std::vector<FieldRow> settings) {
  return {std::string{k.name},   std::move(kind),       std::string{k.summary},
          std::string{k.theory}, std::string{k.source}, std::move(settings)};
}

/// Strips common suffixes, so that "rebalancing" matches "rebalance", and "saturation" "saturated".
std::string word_stem(std::string word) {
  if (word.size() > 3 && word.ends_with('s') && !word.ends_with("ss")) word.pop_back();
  for (const std::string_view suffix : {"ing", "ed", "ion", "e"}) {
    if (word.size() >= suffix.size() + 4 && word.ends_with(suffix)) {
      word.resize(word.size() - suffix.size());
    }
  }
  return word;
}

/// The lowercase word stems of a text, each between spaces: " hot partit " for "Hot partitions".
/// Empty if the text has no letters or digits.
std::string stemmed_search_text(std::string_view text) {
  std::string key;
  std::string word;
  for (const char c : lower_case(text) + " ") {
    if (is_alphanumeric(c)) {
      word += c;
    } else if (!word.empty()) {
      key += " " + word_stem(std::exchange(word, {}));
    }
  }
  return key.empty() ? key : key + " ";
}

/// Keeps the best matches of one kind. Among equal scores, the first one added wins.
template <class Item>
class BestSearchMatches {
 public:
  explicit BestSearchMatches(const std::string& query) : query_(stemmed_search_text(query)) {}

  void add(std::string_view name, std::string_view description, const Item& item) {
    const std::string in_name = stemmed_search_text(name);
    const std::string in_all = in_name + stemmed_search_text(description);
    int score = in_name.starts_with(query_) ? 20 : in_all.find(query_) != in_all.npos ? 10 : 0;
    std::istringstream words{query_};
    for (std::string word; words >> word;) {
      word = " " + word + " ";
      if (in_all.find(word) == in_all.npos) return;
      score += in_name.find(word) != in_name.npos ? 3 : 1;
    }
    if (!query_.empty()) by_score_.emplace(score, item);
  }

  void append_to(std::vector<Item>& items, std::size_t limit) const {
    for (auto m = by_score_.begin(); m != by_score_.end() && limit > 0; ++m, --limit) {
      items.push_back(m->second);
    }
  }

 private:
  std::string query_;
  std::multimap<int, Item, std::greater<>> by_score_;
};

/// Searches settings, their values, metrics and built-in scenarios, and returns the best few of
/// each kind that `shown` does not have. A match contains every word of the query. A word in its
/// name counts more than one in its description, and the whole phrase counts most, above all at the
/// start of the name.
Explanation search_descriptions(const std::string& query, std::span<const FieldRow> settings,
                                std::span<const MetricName> metrics,
                                std::span<const Explanation> shown) {
  // Many settings and metrics share a description. The first one stands for the others.
  std::set<std::string> seen;
  for (const Explanation& e : shown) {
    seen.insert(e.summary);
    for (const FieldRow& r : e.settings) seen.insert(r.meaning);
    for (const MetricName& m : e.metrics) seen.insert(m.meaning);
  }
  BestSearchMatches<FieldRow> best_settings{query};
  BestSearchMatches<FieldRow> best_values{query};
  for (FieldRow r : settings) {
    for (const auto& [value, meaning] : std::exchange(r.options, {})) {
      if (!seen.insert(meaning).second) continue;
      best_values.add(value, meaning, {r.pointer, fmt::format("\"{}\"", value), "", "", meaning});
    }
    if (!seen.insert(r.meaning).second) continue;
    best_settings.add(r.pointer.substr(r.pointer.rfind('/')), r.pointer + " " + r.meaning, r);
  }
  BestSearchMatches<MetricName> best_metrics{query};
  for (const MetricName& m : metrics) {
    if (seen.insert(m.meaning).second) best_metrics.add(m.pointer + " " + m.heading, m.meaning, m);
  }
  BestSearchMatches<BuiltInScenario> best_scenarios{query};
  for (const BuiltInScenario& s : built_in_scenarios()) {
    best_scenarios.add(s.name + " " + s.question, s.answer + " " + s.source, s);
  }
  Explanation results{query, "search results", ""};
  best_settings.append_to(results.settings, 3);
  best_values.append_to(results.settings, 3);
  best_metrics.append_to(results.metrics, 3);
  best_scenarios.append_to(results.scenarios, 5);
  return results;
}

}  // namespace

Explainer::Explainer(const Registries& registries)
    : registries_(registries),
      rows_(distinct_setting_rows(setting_rows(registries))),
      metrics_(metric_names(registries)) {}

std::vector<Explanation> Explainer::explain(const std::string& query) const {
  const std::string name = lower_case(query);
  for (const std::string& pointer : {pointer_keeping_aliases(name), metric_pointer(name)}) {
    if (const std::string hint = removed_path_hint(pointer); !hint.empty())
      throw UsageError(fmt::format("explain: there is no \"{}\"{}", query, hint));
  }
  Explanations found = explanations_by_name(query);
  if (found.empty() && name != query) found = explanations_by_name(name);
  std::string target = resolve_setting_alias(name);
  if (target.empty() || found.empty()) {
    if (target.empty()) target = resolve_end_of_alias(name);
    const Explanations aliased = target.empty() ? Explanations{} : explanations_by_name(target);
    found.insert(found.begin(), aliased.begin(), aliased.end());
  }
  // "join" names the metrics of a move, but is a term of SQL too.
  if (name == "join") found.clear();
  const bool is_name = !found.empty();
  if (is_name && !found.back().example.empty()) return found;  // the example must come last

  const bool is_headline = add_headline_metric_explanation(name, found);
  if (is_name && !target.empty()) {
    found.front().alias_note = fmt::format("{} is an alias of {}.", query, target);
  }
  add_short_name_explanations(name, found);
  if (!is_name && !is_headline) add_metrics_with_column_title(name, found);
  // A product's name is also that of a database preset, or a term of scenarios.
  const bool is_term = !is_name || find_product(name) != nullptr;
  if (is_term) add_settings_accepting_value(name, found);
  add_glossary_explanations(name, is_term, found);
  for (Explanation& challenge : explain_challenges(name, registries_))
    found.push_back(std::move(challenge));
  // A misspelled path gets a suggestion rather than search results.
  const bool is_path = name.find(' ') == name.npos && name.find_first_of("./") != name.npos;
  if (!is_term || is_path) return found;
  Explanation results = search_descriptions(query, rows_, metrics_, found);
  if (!results.settings.empty() || !results.metrics.empty() || !results.scenarios.empty()) {
    found.push_back(std::move(results));
  }
  return found;
}

std::vector<Explanation> Explainer::explanations_by_name(const std::string& name) const {
  Explanations found;
  if (const DatabaseProduct* product = find_product(name))
    found.push_back(explain_product(*product));
  for (const PlacementStrategy* p : registries_.placements) {
    if (p->name != name) continue;
    const auto factory = p->make();
    found.push_back(explain_registry_entry(
        *p, "placement strategy", list_all_settings([&](Fields& f) { factory->describe(f); })));
  }
  for (const SystemKind* s : registries_.systems) {
    if (s->name != name) continue;
    found.push_back(explain_system(*s));
    return found;  // this includes the settings and metrics of the same name
  }
  for (const SystemKind* s : registries_.systems) {
    for (const Operation& o : s->operations) {
      if (o.name != name) continue;
      found.push_back({name, fmt::format("operation of {}", s->name), std::string{o.meaning}});
    }
  }
  add_mitigation_explanation(name, found);
  add_lab_study_explanations(name, found);
  for (const WorkloadPart& w : registries_.workload_parts) {
    if (w.name != name) continue;
    std::vector<FieldRow> own = rows_;
    std::erase_if(
        own, [&](const FieldRow& r) { return !contains_path_segments(r.pointer, "/" + name); });
    found.push_back(
        explain_registry_entry(w, fmt::format("{} of a workload", w.kind), std::move(own)));
  }
  if (!add_setting_explanation(name, found) && found.empty())
    explain_settings_ending_in_name(name, found);
  add_metric_explanations(name, found);
  return found;
}

void Explainer::add_short_name_explanations(const std::string& name, Explanations& found) const {
  for (const ShortSettingName& entry : short_setting_names()) {
    const auto shows_it = [&](const Explanation& e) {
      return e.name == entry.setting || std::ranges::any_of(e.settings, [&](const FieldRow& r) {
               return is_within(r.pointer, entry.setting);
             });
    };
    if (entry.name != name || std::ranges::any_of(found, shows_it)) continue;
    if (!add_setting_explanation(std::string{entry.setting}, found)) continue;
    found.back().alias_note =
        fmt::format("{} is the short name of {}.", name, dotted_name(std::string{entry.setting}));
  }
}

std::vector<std::string> Explainer::names() const {
  std::vector<std::string> all = component_and_setting_names(registries_);
  for (const FieldRow& r : rows_) {
    all.push_back(r.pointer.substr(r.pointer.rfind('/') + 1));
    for (const auto& [value, meaning] : r.options) all.push_back(value);
  }
  for (const MetricName& m : metrics_) {
    all.push_back(dotted_name(m.pointer));
    all.push_back(m.pointer.substr(m.pointer.rfind('/') + 1));
  }
  for (const auto& [metric, label] : kHeadlineLabels) all.emplace_back(label);
  for (const GlossaryEntry& e : glossary()) all.insert(all.end(), e.terms.begin(), e.terms.end());
  return all;
}

Explanation Explainer::explain_system(const SystemKind& system) const {
  Explanation e = explain_registry_entry(
      system, "system",
      setting_rows_under_path(rows_,
                              system.has_settings ? fmt::format("/{}", system.name) : "/store"));
  for (const FieldRow& r : rows_) {
    if (r.pointer != "/cluster/node/database") continue;
    e.settings.emplace_back(r).default_value = fmt::format("\"{}\"", system.database);
  }
  e.metrics = system_specific_metric_names(system);
  e.operations.assign(system.operations.begin(), system.operations.end());
  for (BuiltInScenario& scenario : built_in_scenarios()) {
    if (scenario.name == system.name) e.scenarios.push_back(std::move(scenario));
  }
  e.problem = describe_problem_of(system);
  e.overview = problem_overview(system);
  e.example = system.example;
  return e;
}

void Explainer::add_mitigation_explanation(const std::string& name, Explanations& found) const {
  const auto kinds = std::ranges::find(rows_, "/store/mitigations/#/kind", &FieldRow::pointer);
  if (kinds == rows_.end()) return;
  for (const auto& [kind, summary] : kinds->options) {
    if (kind != name) continue;
    std::vector<FieldRow> own = setting_rows(registries_);
    std::erase_if(own, [&](const FieldRow& r) { return r.alternative != name; });
    found.push_back(
        {name,
         "mitigation",
         summary,
         fmt::format(R"(In a config: "store": {{ "mitigations": [{{ "kind": "{}" }}] }})", name),
         {},
         distinct_setting_rows(std::move(own))});
  }
}

void Explainer::add_lab_study_explanations(const std::string& name, Explanations& found) const {
  std::vector<std::string_view> studies;
  for (const StudyKind* s : registries_.studies) {
    studies.push_back(s->name);
    if (s->name != name) continue;
    const auto study = s->make(registries_.placements);
    found.push_back(explain_registry_entry(
        *s, "study of the lab", list_all_settings([&](Fields& f) { study->describe(f); })));
    found.back().metrics = metric_names(registries_, *s);
  }
  if (studies.empty() || name != kLab.name) return;
  found.push_back({name, "system", std::string{kLab.meaning},
                   fmt::format("/lab/study chooses one of: {}.", fmt::join(studies, ", "))});
}

bool Explainer::add_setting_explanation(const std::string& name, Explanations& found) const {
  const std::string pointer = to_json_pointer(name);
  std::vector<FieldRow> own = rows_;
  std::erase_if(own, [&](const FieldRow& r) { return r.pointer != pointer; });
  if (own.empty()) return false;
  auto members = setting_rows_under_path(rows_, pointer + "/#");  // of a list's elements
  if (members.empty()) members = setting_rows_under_path(rows_, pointer + "/<name>");
  if (members.empty()) members = setting_rows_under_path(rows_, pointer);
  if (members.empty()) members = own;
  const auto depth = [](const FieldRow& m) { return std::ranges::count(m.pointer, '/'); };
  const auto min_depth = depth(std::ranges::min(members, {}, depth));
  std::erase_if(members, [&](const FieldRow& m) { return depth(m) > min_depth; });
  if (pointer == "/workload/mix") members = {default_operation_mix_row(own[0], registries_)};
  found.push_back({pointer, "setting", own[0].meaning, {}, {}, std::move(members)});
  return true;
}

void Explainer::explain_settings_ending_in_name(const std::string& name,
                                                Explanations& found) const {
  const std::string suffix = to_json_pointer(name);
  std::vector<FieldRow> rows;
  std::string last_object;
  for (const FieldRow& r : rows_) {
    if (!r.pointer.ends_with(suffix) && !r.pointer.starts_with(suffix + "/")) continue;
    if (setting_rows_under_path(rows_, r.pointer).empty()) {
      rows.push_back(r);
    } else if (std::exchange(last_object, r.pointer) != r.pointer) {
      add_setting_explanation(r.pointer, found);
    }
  }
  if (rows.empty()) return;
  found.push_back(
      {dotted_setting_name(suffix), rows.size() == 1 ? "setting" : "settings", "", {}, {}, rows});
}

void Explainer::add_metric_explanations(const std::string& name, Explanations& found) const {
  const std::string pointer = metric_pointer(name);
  const std::string part = pointer.substr(pointer.starts_with("/metrics/") ? 8 : 0);
  std::vector<MetricName> matches;
  const MetricName* exact = nullptr;
  for (const MetricName& m : metrics_) {
    const bool is_exact = dotted_name(m.pointer) == name || m.pointer == name ||
                          metric_matches_pattern(pointer, "/metrics" + m.pointer);
    if (is_exact && exact == nullptr) exact = &m;
    if (is_exact || contains_path_segments(m.pointer, part)) matches.push_back(m);
  }
  // A single word may be the full name of one metric and the last segment of many others.
  if (exact != nullptr && (name.find_first_of("./") != name.npos || matches.size() == 1)) {
    found.push_back(
        {dotted_name(exact->pointer), "metric, in " + exact->unit_and_range(), exact->meaning});
  } else if (!matches.empty()) {
    found.push_back({name, matches.size() == 1 ? "metric" : "metrics", "", {}, {}, {}, matches});
  }
}

bool Explainer::add_headline_metric_explanation(const std::string& name,
                                                Explanations& found) const {
  for (const auto& [pointer, label] : kHeadlineLabels) {
    if (stemmed_search_text(label) != stemmed_search_text(name)) continue;
    for (const MetricName& m : metrics_) {
      if ("/metrics" + m.pointer != pointer) continue;
      found.insert(found.begin(), {std::string{label}, "headline metric", "", {}, {}, {}, {m}});
      return true;
    }
  }
  return false;
}

void Explainer::add_metrics_with_column_title(const std::string& name, Explanations& found) const {
  // "keys moved (first)" is the title "keys moved" of the first entry of a list.
  const std::size_t worst = name.find(", worst ");
  const std::string title = name.substr(0, name.ends_with(')') ? name.find(" (") : worst);
  std::vector<MetricName> matches;
  std::ranges::copy_if(metrics_, std::back_inserter(matches), [&](const MetricName& m) {
    return column_title_matches_pattern(m.title.empty() ? m.usual_title : m.title, title) ||
           column_title_matches_pattern(m.heading, title);
  });
  if (!matches.empty() && !title.empty()) {
    found.push_back({title, "column title", "", {}, {}, {}, std::move(matches)});
  }
  if (name.starts_with("runs with ")) {
    found.push_back({name, "column of a sweep's table",
                     "The share of a point's runs that meet this condition, with its 95% "
                     "confidence interval. In `show`: \"failed.unavailable > 0\"."});
  } else if (worst != name.npos) {
    found.push_back({name, "column of a sweep's table",
                     "The worst value in any run of the point. In `show`: \"worst ops.get.p99\"."});
  }
}

void Explainer::add_settings_accepting_value(const std::string& name, Explanations& found) const {
  for (const FieldRow& r : rows_) {
    for (const auto& [value, meaning] : r.options) {
      if (lower_case(value) != name || r.pointer == "/product") continue;
      found.push_back({value, "value of " + dotted_setting_name(r.pointer), meaning});
    }
  }
}

void Explainer::add_glossary_explanations(const std::string& name, bool with_references,
                                          Explanations& found) const {
  const std::string key = stemmed_search_text(name);
  for (const GlossaryEntry& entry : glossary()) {
    const auto term = std::ranges::find_if(entry.terms, [&](std::string_view t) {
      return t == name || (!key.empty() && stemmed_search_text(t) == key);
    });
    if (term == entry.terms.end()) continue;
    found.push_back({std::string{*term}, "term", std::string{entry.meaning}});
    for (const std::string_view pointer : entry.references) {
      if (!with_references) break;
      const auto row = std::ranges::find(rows_, pointer, &FieldRow::pointer);
      if (row != rows_.end()) found.back().settings.push_back(*row);
      for (const MetricName& m : metrics_) {
        if ("/metrics" + m.pointer == pointer) found.back().metrics.push_back(m);
      }
    }
  }
}

}  // namespace shardsim
