#include "sim/tools/runs/folder_contents.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/config/json_value.h"
#include "sim/config/text.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/results/result_members.h"
#include "sim/tools/results/selection.h"
#include "sim/tools/runs/kept_results.h"

namespace shardsim {

namespace {

namespace fs = std::filesystem;

/// "PATH=VALUE" with the value as compact JSON, since a migration keeps no spacing or bare word.
std::string with_compact_value(const std::string& assignment) {
  const std::size_t start = assignment.find('=') + 1;
  const std::string text = assignment.substr(start);
  auto value = nlohmann::ordered_json::parse(text, nullptr, false);
  if (value.is_discarded()) value = text;
  return assignment.substr(0, start) + json_text(value);
}

/// What a summary says of the command that wrote it.
struct SummarySettings {
  nlohmann::ordered_json config;
  std::vector<std::string> options;  ///< apart from the next
  std::set<std::string> selection;   ///< --design, --challenge, --quick and the config's `select`

  explicit SummarySettings(std::string_view summary) : config(member_of(summary, "config")) {
    if (config.contains("select")) selection.insert(json_text(config["select"]));
    for (const char* changed_by_selection : {"select", "expect", "answer"}) {
      if (config.is_object()) config.erase(changed_by_selection);
    }
    for (const auto& entry : member_of(summary, "set")) {
      if (!entry.is_string()) continue;
      std::string option = with_compact_value(entry.get<std::string>());
      if (is_within(to_json_pointer(option.substr(0, option.find('='))), "/select")) {
        selection.insert(std::move(option));
      } else {
        options.push_back(std::move(option));
      }
    }
  }

  bool differs_only_in_selection(const SummarySettings& other) const {
    return config == other.config && options == other.options;
  }
  bool selects_all_of(const SummarySettings& other) const {
    return std::ranges::includes(other.selection, selection);
  }

  static nlohmann::ordered_json member_of(std::string_view summary, std::string_view name) {
    return nlohmann::ordered_json::parse(member_text(summary, name).value_or("null"), nullptr,
                                         false);
  }
};

/// A hidden folder beside `target`, which `report` skips if a kill leaves it behind.
fs::path folder_for_copy(const fs::path& target, int number) {
  return target.parent_path() /
         fmt::format(".shardsim-copy-{}-{}", target.filename().string(), number);
}

/// Returns the number of the new folder.
int create_folder_for_copy(const fs::path& target) {
  for (int number = 0;; ++number) {
    std::error_code error;
    if (fs::create_directory(folder_for_copy(target, number), error)) return number;
    if (error && error != std::errc::file_exists) throw make_write_error(target, error.value());
  }
}

}  // namespace

bool is_result_in_folder(const fs::path& folder, const std::string& name) {
  return !name.contains('/') && name.ends_with(".json") &&
         member_text(file_text_or_empty(folder / name), "shardsim");
}

FolderContents::FolderContents(fs::path folder, std::set<std::string> further)
    : folder_(std::move(folder)),
      summary_(migrate_if_possible(file_text_or_empty(folder_ / kSweepSummaryFiles[0]),
                                   folder_ / kSweepSummaryFiles[0])),
      journal_(file_text_or_empty(folder_ / kSweepJournal)),
      further_(std::move(further)) {}

std::set<std::string> FolderContents::results() const {
  std::set<std::string> names = result_files_in_summary(summary_);
  for (std::string& line : split_at_each(journal_, '\n')) names.insert(std::move(line));
  names.insert(further_.begin(), further_.end());
  std::erase_if(names,
                [&](const std::string& name) { return !is_result_in_folder(folder_, name); });
  return names;
}

bool FolderContents::is_empty() const {
  return result_files_in_summary(summary_).empty() && results().empty();
}

std::set<std::string> FolderContents::identities() const {
  std::set<std::string> all;
  for (const std::string& name : results())
    all.insert(result_identity(file_text_or_empty(folder_ / name)));
  return all;
}

std::string FolderContents::fingerprint() const { return hash_of_text(summary_ + journal_); }

bool FolderContents::is_finished_with(std::string_view settings) const {
  const SummarySettings own{summary_};
  const SummarySettings other{settings};
  return !summary_.empty() && own.differs_only_in_selection(other) &&
         own.selection == other.selection;
}

bool FolderContents::covers(const FolderContents& other) const {
  if (!other.summary_.empty()) {
    const SummarySettings own{summary_};
    const SummarySettings others{other.summary_};
    if (summary_.empty() || !own.differs_only_in_selection(others) || !own.selects_all_of(others))
      return false;
  }
  return std::ranges::includes(identities(), other.identities());
}

bool FolderContents::may_replace(const FolderContents& other) const {
  return std::ranges::includes(results(), result_files_in_summary(summary_)) &&
         SummarySettings{summary_}.selects_all_of(SummarySettings{other.summary_});
}

void FolderContents::copy_to(const fs::path& target) const {
  const int number = create_folder_for_copy(target);
  const fs::path copy = folder_for_copy(target, number);
  std::error_code error;
  const auto write = [&](const std::string& name, std::string_view text) {
    if (!text.empty()) write_atomically(copy / name, text);
  };
  try {
    const std::set<std::string> names = results();
    for (const std::string& name : names)
      write(name, result_text_for_folder(folder_ / name, target));
    for (const char* name : kSweepSummaryFiles) write(name, file_text_or_empty(folder_ / name));
    if (!std::ranges::includes(result_files_in_summary(summary_), names))
      write(kSweepJournal, fmt::format("{}\n", fmt::join(names, "\n")));
    fs::rename(copy, target, error);
    if (error) throw make_write_error(target, error.value());
  } catch (const RunError&) {
    fs::remove_all(copy, error);
    throw;
  }
  for (int killed = 0; killed < number; ++killed)
    fs::remove_all(folder_for_copy(target, killed), error);
}

void FolderContents::remove() const {
  std::error_code ignored;
  const std::set<std::string> names = results();
  for (const char* name : kSweepSummaryFiles) fs::remove(folder_ / name, ignored);
  for (const std::string& name : names) fs::remove(folder_ / name, ignored);
  fs::remove(folder_ / kSweepJournal, ignored);
  fs::remove(folder_, ignored);
}

}  // namespace shardsim
