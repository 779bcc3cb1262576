#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

// The results that a sweep's folder keeps in subfolders, beside those of its latest sweep:
//
//   earlier_sweep/    the last finished sweep, until the next one has finished
//   whole_sweep/      the sweep from which --design, --challenge or --quick has selected
//   wider_selection/  a selection that a narrower one has followed
//   other_cells/      the other results that a selection would have removed
//
// A hidden file marks these subfolders, so that a user's folder of the same name is never touched.
// In other_cells/, which has no summary, it lists the results.

namespace shardsim {

/// Finds a run's result in a folder and those subfolders. A selection numbers its files anew, so
/// their numbers are ignored.
class KeptResults {
 public:
  explicit KeptResults(const std::filesystem::path& folder);

  bool has_point_of(const std::string& result_name) const;
  /// Empty if there is no result of this point with this hash.
  std::filesystem::path find(const std::string& result_name, const std::string& config_hash) const;

 private:
  std::multimap<std::string, std::filesystem::path> by_point_;
};

/// The text of a result file for a copy in `folder`, from which it still finds its input files.
std::string result_text_for_folder(const std::filesystem::path& file,
                                   const std::filesystem::path& folder);

/// Copies the folder's finished sweep, if it has one, to earlier_sweep/. Several processes may call
/// this at once. Throws RunError if a file can't be written.
void keep_finished_sweep(const std::filesystem::path& folder);

/// Empty if the folder has no whole_sweep/.
std::filesystem::path whole_sweep_in(const std::filesystem::path& folder);
/// Empty if the folder has no wider_selection/.
std::filesystem::path wider_selection_in(const std::filesystem::path& folder);

/// Whether two folders have sweeps of the same config and options, apart from a selection.
bool have_same_settings(const std::filesystem::path& sweep, const std::filesystem::path& other);

/// Whether the text of a summary.json is that of a selection.
bool is_summary_of_selection(std::string_view summary);

/// Keeps what a selection with this `summary` and these `results` does not replace: a wider sweep,
/// and the `earlier` results of other points. Throws RunError if a file can't be written.
void keep_unselected_results(const std::filesystem::path& folder, std::string_view summary,
                             const std::set<std::string>& results,
                             const std::set<std::string>& earlier);

/// Removes the subfolders that the folder's finished sweep supersedes.
void remove_superseded_results(const std::filesystem::path& folder);

/// The results that a folder and those subfolders have before a sweep.
class ResultInventory {
 public:
  explicit ResultInventory(const std::filesystem::path& folder);

  /// Whether any of them is gone after the sweep. Those that the sweep's own settings have produced
  /// do not count: the short runs of --quick, and what other tasks have run of the `skipped` files.
  bool has_lost_results(const std::set<std::string>& skipped) const;

 private:
  struct Place {
    std::string summary;
    std::map<std::string, std::string> hash_by_file{};
    bool has_other_model{};
  };

  std::filesystem::path folder_;
  std::vector<Place> places_;
};

}  // namespace shardsim
