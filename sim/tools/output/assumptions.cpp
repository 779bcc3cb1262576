#include "sim/tools/output/assumptions.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/config/text.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

/// The first entry that contains a setting gives its topic. A system's own settings have none.
constexpr auto kTopicsBySetting = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"/cluster/node/service", "costs"},
    {"/cluster/node/database", "costs"},
    {"/cluster/failure_detection", "failures"},
    {"/cluster", "hardware"},
    {"/store/rebalance", "moves"},
    {"/store", "store"},
    {"/product", "store"},
    {"/clients", "failures"},
    {"/challenge", "timing"},
});
constexpr std::array kTopics{"workload", "costs",    "hardware", "store",
                             "moves",    "failures", "timing"};

std::string_view topic_of(const Assumption& assumption) {
  for (const auto& [setting, topic] : kTopicsBySetting) {
    if (is_within(assumption.setting, setting)) return topic;
  }
  return kTopics[0];
}

std::vector<std::string> texts_on_topic(std::span<const Assumption> all, std::string_view topic) {
  std::vector<std::string> texts;
  for (const Assumption& assumption : all) {
    if (topic_of(assumption) == topic) texts.push_back(assumption.text);
  }
  return texts;
}

std::string assumed_line(std::vector<Assumption> shown) {
  std::ranges::stable_sort(shown, {}, [](const Assumption& assumption) {
    return std::ranges::find(kTopics, topic_of(assumption));
  });
  return shown.empty() ? "" : "Assumed: " + assumptions_text(shown);
}

bool fits_three_lines(const std::string& line) {
  constexpr std::size_t kUsualWidth = 80;
  return std::ranges::count(wrap_text(line, kUsualWidth), '\n') < 3;
}

}  // namespace

Document assumptions_document(std::span<const Assumption> all) {
  std::vector<Assumption> by_relevance{all.begin(), all.end()};
  std::ranges::stable_sort(by_relevance, {}, &Assumption::relevance);
  std::vector<Assumption> shown;
  std::vector<Assumption> others;
  for (const Assumption& assumption : by_relevance) {
    shown.push_back(assumption);
    if (assumption.relevance != Relevance::routine && fits_three_lines(assumed_line(shown)))
      continue;
    shown.pop_back();
    others.push_back(assumption);
  }
  Document doc;
  doc.text(assumed_line(shown)).text(others.empty() ? "" : "Also assumed:", Verbosity::verbose);
  for (const char* topic : kTopics)
    doc.value(topic, join_with_commas(texts_on_topic(others, topic)), Verbosity::verbose);
  return doc;
}

std::string assumptions_text(std::span<const Assumption> all) {
  std::vector<std::string> texts;
  for (const Assumption& assumption : all) texts.push_back(assumption.text);
  return join_with_commas(texts);
}

nlohmann::ordered_json assumptions_json(std::span<const Assumption> all) {
  nlohmann::ordered_json topics = nlohmann::ordered_json::array();
  for (const char* topic : kTopics) {
    if (const std::vector<std::string> texts = texts_on_topic(all, topic); !texts.empty())
      topics.push_back({{"topic", topic}, {"values", texts}});
  }
  return topics;
}

}  // namespace shardsim
