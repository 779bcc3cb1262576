#include "sim/tools/output/explain_challenges.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/config/text.h"
#include "sim/tools/config/built_in_problem.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/results/challenge_strength.h"

namespace shardsim {

namespace {

/// The default of a challenge's strength, and what it means.
struct DefaultStrength {
  std::string assignment;  ///< "hot_reads=50%"
  std::string meaning;     ///< "one key's reads add 50%"
};

DefaultStrength default_strength_of(const JsonValue& challenge, const JsonValue& problem) {
  const JsonValue& declared = *challenge.find("strength");
  const std::string setting = to_json_pointer(declared.find("of")->text);
  const JsonValue& value =
      *value_at(value_at(challenge, setting) != nullptr ? challenge : problem, setting);
  const std::string text =
      value.is_number() ? fmt::format("{:g}%", 100 * value.number()) : value.text;
  std::string meaning = declared.find("means")->text;
  return {declared.find("name")->text + "=" + text, meaning.replace(meaning.find("{}"), 2, text)};
}

/// The short names that apply to this system, after those that all systems share.
std::string everyday_settings_of(const SystemKind& system) {
  std::vector<std::string> names{"nodes",     "cores",   "memory",  "disk",          "node_rate",
                                 "replicas",  "rate",    "zipf",    "largest.share", "value_size",
                                 "data_size", "product", "headroom"};
  for (const ShortSettingName& entry : short_setting_names()) {
    if (is_within(entry.setting, fmt::format("/{}", system.name)))
      append_unique(names, std::string{entry.name});
  }
  if (!system.has_settings) names.emplace_back("keys");
  return join_with_commas(names);
}

Explanation explain_challenge(const std::string& name, JsonValue challenge,
                              const JsonValue& problem) {
  Explanation explanation{name, "challenge of ", "It has no strength."};
  if (challenge.find("strength") != nullptr) {
    const DefaultStrength strength = default_strength_of(challenge, problem);
    explanation.summary = fmt::format("By default, {}. That is its strength: --set {}",
                                      strength.meaning, strength.assignment);
  }
  std::erase_if(challenge.members, [](const auto& member) { return member.first == "strength"; });
  explanation.theory = "It sets " + compact_json_text(challenge);
  return explanation;
}

}  // namespace

std::vector<Explanation> explain_challenges(const std::string& name, const Registries& registries) {
  std::vector<Explanation> found;
  for (const SystemKind* system : registries.systems) {
    const JsonValue problem = built_in_config_of_system(system->name);
    if (problem.find("challenges") == nullptr) continue;
    for (const auto& [own_name, challenge] : problem.find("challenges")->members) {
      const JsonValue* strength = value_at(challenge, "/strength/name");
      if (own_name == kNormalChallenge ||
          (own_name != name && (strength == nullptr || strength->text != name)))
        continue;
      Explanation explanation = explain_challenge(own_name, challenge, problem);
      const auto same = std::ranges::find(found, explanation.theory, &Explanation::theory);
      if (same != found.end()) {
        same->kind += fmt::format(", {}", system->name);
      } else {
        found.emplace_back(std::move(explanation)).kind += system->name;
      }
    }
  }
  return found;
}

Document problem_overview(const SystemKind& system) {
  const JsonValue problem = built_in_config_of_system(system.name);
  if (problem.find("designs") == nullptr || problem.find("challenges") == nullptr) return {};
  Document doc;
  doc.heading("Designs (--design)");
  for (const auto& [name, design] : problem.find("designs")->members) {
    const JsonValue* description = design.find("description");
    doc.value(name, description != nullptr ? description->text : compact_json_text(design));
  }
  doc.heading("Challenges (--challenge)");
  std::vector<std::string> others;
  for (const auto& [name, challenge] : problem.find("challenges")->members) {
    if (challenge.find("strength") == nullptr) {
      others.push_back(name);
      continue;
    }
    const DefaultStrength strength = default_strength_of(challenge, problem);
    doc.value(name, fmt::format("{} ({})", strength.meaning, strength.assignment));
  }
  return doc.value("others", join_with_commas(others))
      .heading("Everyday settings (--set NAME=VALUE, or --over NAME=A,B)")
      .note(everyday_settings_of(system))
      .heading("All operations, settings and metrics");
}

std::vector<std::string> built_in_strength_names(const Registries& registries) {
  std::vector<std::string> names;
  for (const SystemKind* system : registries.systems) {
    const JsonValue problem = built_in_config_of_system(system->name);
    const JsonValue* challenges = problem.find("challenges");
    if (challenges == nullptr) continue;
    for (const auto& [name, challenge] : challenges->members) {
      if (const JsonValue* strength = value_at(challenge, "/strength/name"))
        append_unique(names, strength->text);
    }
  }
  return names;
}

std::string describe_problem_of(const SystemKind& system) {
  const JsonValue problem = built_in_config_of_system(system.name);
  if (problem.find("designs") == nullptr || problem.find("challenges") == nullptr) return {};
  const auto names_in = [&](const char* section) {
    std::vector<std::string> names;
    for (const auto& [name, entry] : problem.find(section)->members) {
      names.push_back('"' + name + '"');
      if (const JsonValue* strength = value_at(entry, "/strength/name"))
        names.back() += " (" + strength->text + ")";
    }
    return join_with_commas(names);
  };
  return fmt::format("Designs: {}. Challenges, with their strengths: {}.", names_in("designs"),
                     names_in("challenges"));
}

}  // namespace shardsim
