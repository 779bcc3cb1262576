#pragma once

#include <filesystem>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "sim/records/whole_file.h"

namespace shardsim {

struct ConfigFile;

/// A short file name for a run, from its swept values: "003_ring_r2".
std::string point_name(const ConfigFile& config, std::size_t sweep_point_index);
/// The name of the run's result file in the folder of its sweep.
std::string result_name(const ConfigFile& config, std::size_t sweep_point_index);
std::set<std::string> result_names(const ConfigFile& config);

/// Whether a name, which may come from an edited summary, is that of a result in this very folder.
bool is_result_in_folder(const std::filesystem::path& folder, const std::string& name);

/// A result file's config_hash(), which covers the model version. Empty if there is no result.
std::string result_config_hash(const std::filesystem::path& file);

/// A result file's model version; nullopt if there is no result.
std::optional<int> result_model_version(const std::filesystem::path& file);

/// The name of the scenario whose results are in a sweep's folder; empty if there are none. Without
/// a summary.json, it comes from the first existing file among `results` and those in the journal
/// of an unfinished sweep.
std::string scenario_name_in_folder(const std::filesystem::path& folder,
                                    std::set<std::string> results);

/// Whether a sweep has written results to the folder, and is running or was interrupted.
bool has_unfinished_sweep(const std::filesystem::path& folder);

/// The result folder of a sweep, locked against other sweeps. When the sweep has finished, the
/// results of earlier sweeps are gone or in subfolders (see kept_results.h), and all other files
/// are untouched.
///
/// The earlier sweep does not change until it is copied and the first new result is on disk. Then
/// `index.csv`, `points.csv`, `summary.json` and the earlier results that this sweep will replace
/// are removed. Other earlier results are removed at the end. A killed sweep therefore never leaves
/// another sweep's index. A hidden journal lists the results that the next sweep must remove.
class ResultFolder {
 public:
  /// `results` are the files that write() will write; add_results() adds more. Throws RunError if
  /// the folder is not writable or another sweep has locked it.
  ResultFolder(std::filesystem::path folder, std::set<std::string> results);
  ResultFolder(const ResultFolder&) = delete;
  ResultFolder& operator=(const ResultFolder&) = delete;
  ~ResultFolder();

  /// Announces more files that write() will write. Throws RunError if the folder is not writable.
  void add_results(const std::set<std::string>& result_file_names);
  /// Keeps an earlier sweep's result file that this sweep reuses. Call it before add_results().
  void keep(const std::string& reused_result_file) { kept_.insert(reused_result_file); }
  /// Has finish() remove a result of a run that this sweep skips, if there is one.
  void discard(const std::string& result_file) { discarded_.insert(result_file); }

  /// Writes a result file. Any thread may call this. Throws RunError if the file can't be written.
  void write(const std::string& name, std::string_view text);
  /// Writes index.csv, points.csv and summary.json, and removes the results of earlier sweeps.
  /// Throws RunError if a file can't be written. Also throws if this sweep has no result at all and
  /// the folder has the index of an earlier one.
  void finish(std::string_view index_csv_text, std::string_view points_csv_text,
              std::string_view summary_json_text);

 private:
  void copy_earlier_sweep();
  void clear_earlier_sweep();
  void remove_result(const std::string& name) const;

  std::filesystem::path folder_;
  std::set<std::string> results_;
  /// The journal of results to remove. Its lock is held while the sweep runs.
  std::optional<LockedFile> journal_;
  std::mutex mutex_;
  bool begun_{};
  std::set<std::string> earlier_;  ///< results that earlier sweeps may have left in the folder
  std::set<std::string> kept_;     ///< earlier results that are also results of this sweep
  std::set<std::string> discarded_;
};

}  // namespace shardsim
