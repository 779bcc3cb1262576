#include "sim/tools/help/text_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <functional>
#include <map>
#include <set>
#include <sstream>

namespace shardsim {

namespace {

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

/// Keeps the best matches of one kind. Among equal scores, the first one added wins.
template <class Item>
class BestMatches {
 public:
  explicit BestMatches(const std::string& query) : query_(search_key(query)) {}

  void add(std::string_view name, std::string_view description, const Item& item) {
    const std::string in_name = search_key(name);
    const std::string in_all = in_name + search_key(description);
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

}  // namespace

std::string lowercase(std::string_view text) {
  std::string lower{text};
  for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return lower;
}

std::string search_key(std::string_view text) {
  std::string key;
  std::string word;
  for (const char c : lowercase(text) + " ") {
    if (std::isalnum(static_cast<unsigned char>(c)) != 0) {
      word += c;
    } else if (!word.empty()) {
      key += " " + word_stem(std::exchange(word, {}));
    }
  }
  return key.empty() ? key : key + " ";
}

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
  BestMatches<FieldRow> best_settings{query};
  BestMatches<FieldRow> best_values{query};
  for (FieldRow r : settings) {
    for (const auto& [value, meaning] : std::exchange(r.options, {})) {
      if (!seen.insert(meaning).second) continue;
      best_values.add(value, meaning, {r.pointer, fmt::format("\"{}\"", value), "", "", meaning});
    }
    if (!seen.insert(r.meaning).second) continue;
    best_settings.add(r.pointer.substr(r.pointer.rfind('/')), r.pointer + " " + r.meaning, r);
  }
  BestMatches<MetricName> best_metrics{query};
  for (const MetricName& m : metrics) {
    if (seen.insert(m.meaning).second) best_metrics.add(m.pointer + " " + m.heading, m.meaning, m);
  }
  BestMatches<BuiltInScenario> best_scenarios{query};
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

}  // namespace shardsim
