#pragma once

#include <array>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>

namespace shardsim {

/// The files that a finished sweep has beside its results. The first marks it as finished.
inline constexpr std::array kSweepSummaryFiles{"summary.json", "index.csv", "points.csv"};
/// Lists the results of an unfinished sweep, one per line.
inline constexpr const char* kSweepJournal = ".shardsim-sweep";

/// Whether a name, which may come from an edited summary, is that of a result in this very folder.
bool is_result_in_folder(const std::filesystem::path& folder, const std::string& name);

/// The files of a folder that belong to its finished or unfinished sweep.
class FolderContents {
 public:
  /// The results are those that the summary or the journal lists, and those among `further`.
  explicit FolderContents(std::filesystem::path folder, std::set<std::string> further = {});

  std::set<std::string> results() const;
  bool is_empty() const;
  /// Recognizes the sweep again, even if the folder was renamed.
  std::string fingerprint() const;

  /// `settings` is a JSON object with the members `config` and `set` of a summary.
  bool is_finished_with(std::string_view settings) const;
  /// Whether `other` is redundant: this sweep has its settings and all its results.
  bool covers(const FolderContents& other) const;
  /// Whether this sweep has a result of every run, and is no narrower selection than `other`.
  bool may_replace(const FolderContents& other) const;

  /// Creates the folder `target` with all these files or, after a RunError, with none.
  void copy_to(const std::filesystem::path& target) const;
  /// Removes these files, and the folder unless it has others.
  void remove() const;

 private:
  std::set<std::string> identities() const;

  std::filesystem::path folder_;
  std::string summary_;
  std::string journal_;
  std::set<std::string> further_;
};

}  // namespace shardsim
