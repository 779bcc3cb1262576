// Goal: configs, scripts and programs written for a released version keep working. Method: the
// lists in this folder are the output of the released binary. Each name in them must still be
// accepted, if only as an alias.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <tuple>
#include <vector>

#include "sim/config/renamed.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/renamed_metrics.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/help/settings.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/result_folder.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

const std::filesystem::path kSource{kSourceDir};
const std::filesystem::path kLists = kSource / "tests/released";

std::vector<std::string> lines_of_file(const std::filesystem::path& file) {
  std::vector<std::string> lines;
  std::istringstream text{read_whole(file)};
  for (std::string line; std::getline(text, line);) lines.push_back(line);
  EXPECT_FALSE(lines.empty()) << file;
  return lines;
}

/// A line's first word, and what follows it.
std::pair<std::string, std::string> split_first_word(const std::string& line) {
  const std::size_t space = line.find(' ');
  return {line.substr(0, space), space == std::string::npos ? "" : line.substr(space + 1)};
}

TEST(ReleasedMetrics, AreStillDeclared) {
  std::vector<std::string> known;
  for (const MetricName& m : metric_names(built_in())) known.push_back("/metrics" + m.pointer);
  for (const std::string& name : lines_of_file(kLists / "metrics.txt")) {
    const std::string now = metric_pointer("/metrics" + name);
    EXPECT_TRUE(std::ranges::find(known, now) != known.end())
        << name << ": users have this metric in their configs. Where it was renamed, add both "
        << "names to renamed_metrics() in sim/metrics/renamed_metrics.cpp.";
  }
}

TEST(ReleasedSettings, AreStillAcceptedWithAllTheirChoices) {
  std::map<std::string, std::set<std::string>> words;  // by setting
  for (const FieldRow& r : setting_rows(built_in())) {
    std::set<std::string>& of_setting = words[r.pointer];
    for (const auto& [word, meaning] : r.options) of_setting.insert(word);
  }
  for (const std::string& line : lines_of_file(kLists / "settings.txt")) {
    const auto [setting, word] = split_first_word(line);
    const auto found = words.find(as_pointer(setting));
    if (found == words.end()) {
      ADD_FAILURE() << setting << ": users have this setting in their configs. Where it was "
                    << "renamed, add both names to renamed_settings() in sim/config/renamed.cpp.";
    } else {
      for (const RenamedValue& renamed : kRenamedValues) {
        if (is_within(setting, renamed.setting) && found->second.contains(std::string{renamed.now}))
          found->second.emplace(renamed.before);
      }
      EXPECT_TRUE(word.empty() || found->second.contains(word))
          << setting << ": users' configs have the word \"" << word << "\" here: keep it.";
    }
  }
}

TEST(ReleasedOptions, AreStillAcceptedByTheirCommands) {
  std::map<std::string, std::string> help;  // by command
  for (const std::string& line : lines_of_file(kLists / "options.txt")) {
    const auto [command, option] = split_first_word(line);
    if (!help.contains(command)) {
      const Spoken said = say({command, "--help"});
      EXPECT_EQ(said.status, 0) << command << ": users' scripts call this command: keep it as an "
                                << "alias of the new one (CLI::App::alias).";
      help[command] = said.out;
    }
    if (option.empty()) continue;
    // Matches the whole option, not a prefix of a longer one.
    const std::regex whole{"[ ,]" + option + "[ ,=]"};
    EXPECT_TRUE(std::regex_search(help[command], whole))
        << command << " " << option << ": users' scripts have this option. Where it was renamed, "
        << "name both in add_option: \"--new,--old\".";
  }
}

TEST(ReleasedLists, ListCommandStillPrintsEveryReleasedName) {
  std::map<std::string, std::string> listed;
  for (const std::string& line : lines_of_file(kLists / "names.txt")) {
    std::string list;
    std::string name;
    std::tie(list, name) = split_first_word(line);
    if (!listed.contains(list)) listed[list] = "\n" + say({"list", list}).out;
    const auto starts_a_row = [&](const char* margin) {
      return listed[list].find(margin + name + " ") != std::string::npos;
    };
    EXPECT_TRUE(starts_a_row("\n") || starts_a_row("\n  "))
        << name << " of \"shardsim list " << list << "\": users' configs name it: keep it.";
  }
}

TEST(ReleasedConfigs, AreAccepted) {
  // The oldest comes first. A folder of its name holds the configs that changed later.
  const std::vector<std::string> releases = lines_of_file(kLists / "releases.txt");
  for (const std::string& line : lines_of_file(kLists / "configs.txt")) {
    const auto [hash, path] = split_first_word(line);
    std::vector places{kSource / path};
    for (const std::string& release : releases) places.push_back(kLists / release / path);
    const auto text = std::ranges::find_if(places, [&](const std::filesystem::path& file) {
      std::error_code unknown;
      return std::filesystem::is_regular_file(file, unknown) &&
             hash_of_text(read_whole(file)) == hash;
    });
    if (text == places.end()) {
      ADD_FAILURE() << path << " has changed since a release. Users have its earlier text: keep "
                    << "that as tests/released/" << releases.back() << "/" << path
                    << ", so that it is still checked.";
      continue;
    }
    try {
      // The config's file paths are relative to its current location.
      const ConfigFile config =
          config_from_text(read_whole(*text), (kSource / path).string(), {}, built_in());
      EXPECT_EQ(texts_of(config.without_effect), std::vector<std::string>{}) << path;
    } catch (const UsageError& e) {
      ADD_FAILURE() << path
                    << " was accepted by the released version and is refused now: " << e.what();
    }
  }
}

TEST(ReleasedProblems, KeepTheirDesignsChallengesAndFileNames) {
  std::map<std::string, std::set<std::string>> cells;  // by system
  for (const std::string& line : lines_of_file(kLists / "problems.txt")) {
    const auto [system, cell] = split_first_word(line);
    if (!cells.contains(system)) {
      const ConfigFile config =
          load_config(kSource / "configs" / system / (system + ".json"), {}, built_in());
      for (std::size_t i = 0; i < config.runs(); ++i) {
        cells[system].insert(fmt::format("{} {} | {}", result_name(config, i),
                                         setting_text(config.points[i], "/name"),
                                         config.points[i].challenge));
      }
    }
    EXPECT_EQ(cells[system].erase(cell), 1U)
        << line << ": users select this cell and read its file";
  }
  for (const auto& [system, added] : cells)
    EXPECT_EQ(added, std::set<std::string>{}) << system << ": users' configs would inherit these";
}

TEST(ReleasedHeaders, AreStillAtTheirPaths) {
  std::map<std::string, std::string> moved;
  for (const std::string& line : lines_of_file(kSource / "cmake/moved_headers.txt")) {
    const auto [old_path, rest] = split_first_word(line);
    moved.emplace(old_path, rest.substr(0, rest.find(' ')));
  }
  for (const std::string& header : lines_of_file(kLists / "headers.txt")) {
    std::string now = header;
    while (moved.contains(now)) now = moved.at(now);
    EXPECT_TRUE(std::filesystem::exists(kSource / now))
        << header << ": programs of users include this header. Where it moved, the line \""
        << header << " NEW/PATH.h\" in cmake/moved_headers.txt keeps it in the installation.";
  }
}

}  // namespace
}  // namespace shardsim
