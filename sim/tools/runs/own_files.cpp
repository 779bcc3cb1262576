#include "sim/tools/runs/own_files.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string_view>

#include "sim/engine/error.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/values/result_members.h"

namespace shardsim {

namespace {

/// Empty unless it is a regular file, since reading a pipe or a device may never end.
std::string text_of_regular_file(const std::filesystem::path& file) {
  std::error_code unknown;
  return std::filesystem::is_regular_file(file, unknown) ? file_text_or_empty(file) : "";
}

[[noreturn]] void throw_foreign_file_error(const std::filesystem::path& file) {
  throw UsageError(
      file.string() +
      ": was not written by shardsim, and would be overwritten; move it, or choose another --out");
}

/// Holds under any delimiter or quoting with which a spreadsheet may have saved the table.
bool has_columns_of_sweep(std::string_view csv) {
  const std::string_view header = csv.substr(0, csv.find('\n'));
  const auto has = [&](const char* column) { return header.find(column) != header.npos; };
  return has("config_hash") ||
         std::ranges::all_of(std::array{"design", "runs", "rank", "flag"}, has);
}

bool is_truncated_summary(const std::string& text) {
  return text.starts_with("{\n \"name\":") && !nlohmann::ordered_json::accept(text, true);
}

}  // namespace

std::set<std::string> result_files_in_summary(const std::filesystem::path& folder) {
  const auto summary = nlohmann::ordered_json::parse(text_of_regular_file(folder / "summary.json"),
                                                     nullptr, false, true);
  std::set<std::string> names;
  if (!summary.contains("points")) return names;
  for (const auto& point : summary["points"]) {
    if (point.contains("file") && point["file"].is_string() && point.contains("seed"))
      names.insert(point["file"].get<std::string>());
  }
  return names;
}

std::set<std::string> file_names_listed_in(const std::filesystem::path& list) {
  std::set<std::string> names;
  std::istringstream lines{file_text_or_empty(list)};
  for (std::string name; std::getline(lines, name);) names.insert(name);
  return names;
}

void refuse_to_replace_foreign_result(const std::filesystem::path& file) {
  const std::string text = text_of_regular_file(file);
  if (!text.empty() && !member_text(text, "shardsim")) throw_foreign_file_error(file);
}

void refuse_to_replace_foreign_files(const std::filesystem::path& folder,
                                     const std::set<std::string>& results) {
  // The summary is read again below, since another task of a shared sweep may just be replacing it.
  const std::string summary = text_of_regular_file(folder / "summary.json");
  std::set<std::string> own = result_files_in_summary(folder);
  if (own.empty()) {
    if (!summary.empty() && !is_truncated_summary(summary) &&
        summary == text_of_regular_file(folder / "summary.json"))
      throw_foreign_file_error(folder / "summary.json");
    for (const char* table : {"index.csv", "points.csv"}) {
      const std::string csv = text_of_regular_file(folder / table);
      if (!csv.empty() && !has_columns_of_sweep(csv)) throw_foreign_file_error(folder / table);
    }
  }
  own.merge(file_names_listed_in(folder / kSweepJournal));
  for (const std::string& name : results) {
    if (!own.contains(name)) refuse_to_replace_foreign_result(folder / name);
  }
}

}  // namespace shardsim
