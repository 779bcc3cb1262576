#include "sim/tools/runs/kept_results.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/config/text.h"
#include "sim/records/whole_file.h"
#include "sim/scenario/version.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/runs/own_files.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/settings/top_settings.h"
#include "sim/tools/values/result_members.h"
#include "sim/tools/values/selection.h"

namespace shardsim {

namespace {

namespace fs = std::filesystem;

constexpr const char* kEarlierSweep = "earlier_sweep";
constexpr const char* kWholeSweep = "whole_sweep";
constexpr const char* kWiderSelection = "wider_selection";
constexpr const char* kOtherCells = "other_cells";
constexpr const char* kKeptMarker = ".shardsim-kept";
constexpr std::string_view kUnfinishedCopyPrefix = ".shardsim-copy-";

/// Where the subfolder is, or would be.
fs::path kept_subfolder(const fs::path& folder, const char* name) {
  fs::path path = folder / name;
  std::error_code unknown;
  while (fs::exists(path, unknown) && !fs::exists(path / kKeptMarker, unknown)) path += "_";
  return path;
}

std::vector<fs::path> folder_and_kept_subfolders(const fs::path& folder) {
  return {kept_subfolder(folder, kWholeSweep), kept_subfolder(folder, kWiderSelection),
          kept_subfolder(folder, kOtherCells), folder, kept_subfolder(folder, kEarlierSweep)};
}

std::set<std::string> entry_names_in(const fs::path& folder) {
  std::set<std::string> names;
  std::error_code error;
  for (fs::directory_iterator at{folder, error}, end; !error && at != end; at.increment(error))
    names.insert(at->path().filename().string());
  return names;
}

/// The files that are named like the results of a sweep.
std::set<std::string> numbered_results_in(const fs::path& folder) {
  std::set<std::string> names = entry_names_in(folder);
  std::erase_if(names, [](const std::string& name) {
    return leading_digits(name).empty() || !name.ends_with(".json");
  });
  return names;
}

std::string without_point_number(const std::string& result_name) {
  return result_name.substr(leading_digits(result_name).size());
}

std::set<std::string> config_hashes_in(const fs::path& folder) {
  std::set<std::string> hashes;
  for (const std::string& name : numbered_results_in(folder))
    hashes.insert(result_config_hash(folder / name));
  return hashes;
}

std::string summary_text_in(const fs::path& folder) {
  return file_text_or_empty(folder / "summary.json");
}

/// The options in a summary that select points, or else the others.
std::set<std::string> options_in_summary(std::string_view summary, bool selecting) {
  std::set<std::string> options;
  for (const auto& entry :
       nlohmann::ordered_json::parse(member_text(summary, "set").value_or("[]"), nullptr, false)) {
    if (!entry.is_string()) continue;
    const auto option = entry.get<std::string>();
    if (is_within(to_json_pointer(option.substr(0, option.find('='))), "/select") == selecting)
      options.insert(option);
  }
  return options;
}

bool summaries_have_same_settings(std::string_view a, std::string_view b) {
  const auto settings = [](std::string_view summary) {
    auto config = nlohmann::ordered_json::parse(member_text(summary, "config").value_or("{}"),
                                                nullptr, false);
    for (const char* dropped_by_selection : {"expect", "answer"}) {
      if (config.is_object()) config.erase(dropped_by_selection);
    }
    return std::pair{config, options_in_summary(summary, false)};
  };
  return settings(a) == settings(b);
}

/// Orders selections by their results, except that --quick alone is the widest: its verdict covers
/// all designs and challenges.
std::pair<bool, std::size_t> width_of_selection(std::string_view summary, std::size_t results) {
  const auto is_quick = [](const std::string& option) {
    return option.starts_with(kQuickSelection);
  };
  return {std::ranges::all_of(options_in_summary(summary, true), is_quick), results};
}

std::pair<bool, std::size_t> width_of_selection_in(const fs::path& folder) {
  return width_of_selection(summary_text_in(folder), result_files_in_summary(folder).size());
}

/// The folder stays if it also has the user's files.
void remove_kept_subfolder(const fs::path& path) {
  std::error_code ignored;
  std::set<std::string> own = result_files_in_summary(path);
  for (const char* name : kSweepSummaryFiles) {
    if (!own.empty()) fs::remove(path / name, ignored);
  }
  own.merge(file_names_listed_in(path / kKeptMarker));
  for (const std::string& name : own) {
    if (is_result_in_folder(path, name)) fs::remove(path / name, ignored);
  }
  fs::remove(path / kKeptMarker, ignored);
  fs::remove(path, ignored);
}

void rename_earlier_sweep(const fs::path& folder, const char* name) {
  remove_kept_subfolder(kept_subfolder(folder, name));
  std::error_code error;
  fs::rename(kept_subfolder(folder, kEarlierSweep), kept_subfolder(folder, name), error);
  if (error) throw make_write_error(folder / name, error.value());
}

/// Copies the results of `source` to other_cells/, unless a subfolder besides `source` keeps them.
void keep_as_other_cells(const fs::path& folder, const fs::path& source,
                         const std::set<std::string>& names) {
  std::set<std::string> kept;
  for (const char* name : {kWholeSweep, kWiderSelection, kOtherCells}) {
    if (const fs::path place = kept_subfolder(folder, name); place != source)
      kept.merge(config_hashes_in(place));
  }
  const fs::path cells = kept_subfolder(folder, kOtherCells);
  std::string listed = file_text_or_empty(cells / kKeptMarker);
  for (const std::string& name : names) {
    if (!is_result_in_folder(source, name) || kept.contains(result_config_hash(source / name)))
      continue;
    std::string unused_name = name;  // the point may already be there with other settings
    for (int number = 0; fs::exists(cells / unused_name); ++number)
      unused_name = fmt::format("{:03}{}", number, without_point_number(name));
    listed += unused_name + "\n";
    write_atomically(cells / kKeptMarker, listed);
    write_atomically(cells / unused_name, result_text_for_folder(source / name, cells));
  }
}

/// Whether a kept sweep makes the selection in `finished` redundant.
bool is_covered_by_kept_sweep(const fs::path& folder, const fs::path& finished) {
  const fs::path whole = whole_sweep_in(folder);
  const fs::path wider = wider_selection_in(folder);
  return (!whole.empty() && have_same_settings(whole, finished)) ||
         (!wider.empty() && have_same_settings(wider, finished) &&
          width_of_selection_in(wider) > width_of_selection_in(finished));
}

fs::path create_folder_for_copy(const fs::path& parent) {
  for (int number = 0;; ++number) {
    fs::path path = parent / fmt::format("{}{}", kUnfinishedCopyPrefix, number);
    std::error_code error;
    if (fs::create_directory(path, error)) return path;
    if (error && error != std::errc::file_exists) throw make_write_error(path, error.value());
  }
}

void copy_sweep_files(const fs::path& from, const fs::path& to) {
  write_atomically(to / kKeptMarker, "");
  for (const std::string& name : result_files_in_summary(from)) {
    if (is_result_in_folder(from, name))
      write_atomically(to / name, result_text_for_folder(from / name, to));
  }
  for (const char* name : kSweepSummaryFiles) {
    if (const std::string text = file_text_or_empty(from / name); !text.empty())
      write_atomically(to / name, text);
  }
}

}  // namespace

KeptResults::KeptResults(const fs::path& folder) {
  for (const fs::path& place : folder_and_kept_subfolders(folder)) {
    for (const std::string& name : numbered_results_in(place))
      by_point_.emplace(without_point_number(name), place / name);
  }
}

bool KeptResults::has_point_of(const std::string& result_name) const {
  return by_point_.contains(without_point_number(result_name));
}

fs::path KeptResults::find(const std::string& result_name, const std::string& config_hash) const {
  for (auto [at, end] = by_point_.equal_range(without_point_number(result_name)); at != end; ++at) {
    if (result_config_hash(at->second) == config_hash) return at->second;
  }
  return {};
}

std::string result_text_for_folder(const fs::path& file, const fs::path& folder) {
  std::string text = file_text_or_empty(file);
  const auto stored = member_text(member_text(text, "run").value_or("{}"), "config_folder");
  if (!stored || !stored->starts_with('"')) return text;
  const auto resolved = [](const fs::path& path) {
    std::error_code unknown;
    return fs::weakly_canonical(fs::absolute(path, unknown), unknown);
  };
  const fs::path relative = resolved(file.parent_path() / value_text(std::string{*stored}))
                                .lexically_relative(resolved(folder));
  return text.replace(static_cast<std::size_t>(stored->data() - text.data()), stored->size(),
                      compact_json_text(JsonValue::of_string(relative.generic_string())));
}

void keep_finished_sweep(const fs::path& folder) {
  const std::string summary = summary_text_in(folder);
  const auto earlier = [&] { return kept_subfolder(folder, kEarlierSweep); };
  std::error_code error;
  if (summary.empty()) return;
  if (fs::exists(earlier(), error)) {
    if (summary_text_in(earlier()) == summary) return;
    remove_kept_subfolder(earlier());  // the folder's sweep was killed just as it finished
  }
  const fs::path copy = create_folder_for_copy(folder);
  try {
    copy_sweep_files(folder, copy);
  } catch (const RunError&) {
    fs::remove_all(copy, error);
    throw;
  }
  // Of several processes, the first to rename has copied before any wrote a result.
  fs::rename(copy, earlier(), error);
  if (!error) return;
  remove_kept_subfolder(copy);
  if (summary_text_in(earlier()) != summary) throw make_write_error(earlier(), error.value());
}

fs::path whole_sweep_in(const fs::path& folder) {
  const fs::path whole = kept_subfolder(folder, kWholeSweep);
  return is_sweep_folder(whole) ? whole : fs::path{};
}

fs::path wider_selection_in(const fs::path& folder) {
  const fs::path wider = kept_subfolder(folder, kWiderSelection);
  return is_sweep_folder(wider) ? wider : fs::path{};
}

bool have_same_settings(const fs::path& sweep, const fs::path& other) {
  return summaries_have_same_settings(summary_text_in(sweep), summary_text_in(other));
}

bool is_summary_of_selection(std::string_view summary) {
  return !options_in_summary(summary, true).empty();
}

void keep_unselected_results(const fs::path& folder, std::string_view summary,
                             const std::set<std::string>& results,
                             const std::set<std::string>& earlier) {
  if (const fs::path finished = kept_subfolder(folder, kEarlierSweep); is_sweep_folder(finished)) {
    if (!is_summary_of_selection(summary_text_in(finished))) {
      rename_earlier_sweep(folder, kWholeSweep);
    } else if (width_of_selection_in(finished) > width_of_selection(summary, results.size()) &&
               !is_covered_by_kept_sweep(folder, finished)) {
      const fs::path wider = kept_subfolder(folder, kWiderSelection);
      keep_as_other_cells(folder, wider, result_files_in_summary(wider));
      rename_earlier_sweep(folder, kWiderSelection);
    }
  }
  std::set<std::string> selected;
  for (const std::string& name : results) selected.insert(without_point_number(name));
  std::set<std::string> unselected = earlier;
  std::erase_if(unselected, [&](const std::string& name) {
    return selected.contains(without_point_number(name));
  });
  keep_as_other_cells(folder, folder, unselected);
}

void remove_superseded_results(const fs::path& folder) {
  remove_kept_subfolder(kept_subfolder(folder, kEarlierSweep));
  const std::string summary = summary_text_in(folder);
  for (const char* name : {kWholeSweep, kWiderSelection, kOtherCells}) {
    const fs::path kept = kept_subfolder(folder, name);
    if (!is_summary_of_selection(summary) || summary_text_in(kept) == summary)
      remove_kept_subfolder(kept);
  }
  for (const std::string& name : entry_names_in(folder)) {
    std::error_code ignored;
    if (name.starts_with(kUnfinishedCopyPrefix)) fs::remove_all(folder / name, ignored);
  }
}

ResultInventory::ResultInventory(const fs::path& folder) : folder_(folder) {
  for (const fs::path& path : folder_and_kept_subfolders(folder)) {
    Place& place = places_.emplace_back(Place{summary_text_in(path)});
    for (const std::string& name : numbered_results_in(path)) {
      const std::optional<int> model = result_model_version(path / name);
      if (!model) continue;
      place.hash_by_file[name] = result_config_hash(path / name);
      place.has_other_model |= *model != kModelVersion;
    }
  }
}

bool ResultInventory::has_lost_results(const std::set<std::string>& skipped) const {
  std::set<std::string> remaining;
  for (const fs::path& path : folder_and_kept_subfolders(folder_))
    remaining.merge(config_hashes_in(path));
  const std::string summary = summary_text_in(folder_);
  return std::ranges::any_of(places_, [&](const Place& place) {
    if (!place.has_other_model && is_summary_of_selection(place.summary) &&
        summaries_have_same_settings(place.summary, summary))
      return false;
    return std::ranges::any_of(place.hash_by_file, [&](const auto& result) {
      return !remaining.contains(result.second) && !skipped.contains(result.first);
    });
  });
}

}  // namespace shardsim
