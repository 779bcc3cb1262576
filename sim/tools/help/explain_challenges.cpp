#include "sim/tools/help/explain_challenges.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/config/text.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/scorecard/decision/challenge_strength.h"

namespace shardsim {

namespace {

JsonValue built_in_problem_of(const SystemKind& system) {
  const std::string path = fmt::format("configs/{0}/{0}.json", system.name);
  const auto file = std::ranges::find(embedded_files(), path, &EmbeddedFile::path);
  return file == embedded_files().end() ? JsonValue::of_object() : parse_json(file->text, path);
}

Explanation explain_challenge(const std::string& name, JsonValue challenge,
                              const JsonValue& problem) {
  Explanation explanation{name, "challenge of ", "It has no strength."};
  if (const JsonValue* declared = challenge.find("strength")) {
    const std::string setting = to_json_pointer(declared->find("of")->text);
    const JsonValue& value =
        *value_at(value_at(challenge, setting) != nullptr ? challenge : problem, setting);
    const std::string text =
        value.is_number() ? fmt::format("{:g}%", 100 * value.number()) : value.text;
    std::string meaning = declared->find("means")->text;
    explanation.summary = fmt::format("By default, {}. That is its strength: --set {}={}",
                                      meaning.replace(meaning.find("{}"), 2, text),
                                      declared->find("name")->text, text);
  }
  std::erase_if(challenge.members, [](const auto& member) { return member.first == "strength"; });
  explanation.theory = "It sets " + compact_json_text(challenge);
  return explanation;
}

}  // namespace

std::vector<Explanation> explain_challenges(const std::string& name, const Registries& registries) {
  std::vector<Explanation> found;
  for (const SystemKind* system : registries.systems) {
    const JsonValue problem = built_in_problem_of(*system);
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

std::string describe_problem_of(const SystemKind& system) {
  const JsonValue problem = built_in_problem_of(system);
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
