#pragma once

#include <array>
#include <filesystem>
#include <set>
#include <string>

namespace shardsim {

// Which files of a result folder shardsim has written. It removes or overwrites no other.

/// The files that a finished sweep has beside its results. The first marks it as finished.
inline constexpr std::array kSweepSummaryFiles{"summary.json", "index.csv", "points.csv"};
/// Lists the results of an unfinished sweep, and those that it must remove.
inline constexpr const char* kSweepJournal = ".shardsim-sweep";

/// The result files that the folder's summary.json lists.
std::set<std::string> result_files_in_summary(const std::filesystem::path& folder);

/// The lines of a list of file names, such as the journal.
std::set<std::string> file_names_listed_in(const std::filesystem::path& list);

/// Throws UsageError if the file has other content than a result or the start of one.
void refuse_to_replace_foreign_result(const std::filesystem::path& file);

/// Throws UsageError if a sweep with these `results` would overwrite a file of the user's.
void refuse_to_replace_foreign_files(const std::filesystem::path& folder,
                                     const std::set<std::string>& results);

}  // namespace shardsim
