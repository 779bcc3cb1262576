#pragma once

#include <filesystem>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "sim/config/whole_file.h"

namespace shardsim {

struct ConfigFile;

/// A short file name for a run, from its swept values: "003_ring_r2".
std::string point_name(const ConfigFile& config, std::size_t point);
/// The name of the run's result file in the folder of its sweep.
std::string result_name(const ConfigFile& config, std::size_t point);

/// The hash of the config from which a result file was made, and of the version of the model that
/// made it; see config_hash(). Empty if there is no result.
std::string result_config_hash(const std::filesystem::path& file);

/// The version of the simulated model that wrote a result file; nullopt if there is no result.
std::optional<int> result_model(const std::filesystem::path& file);

/// The name of the scenario whose results are in a sweep's folder; empty if it has none. It comes
/// from the summary. If there is none, it comes from the first file that exists among `results` and
/// those that an unfinished sweep has noted.
std::string folder_scenario(const std::filesystem::path& folder, std::set<std::string> results);

/// The folder for the results of a sweep. Only one sweep at a time can write there. When it has
/// finished, the results of earlier sweeps are gone, but files that no sweep has written stay.
///
/// The folder does not change until the first new result exists. Then `index.csv` and
/// `summary.json` are removed, and so are earlier results that this sweep will replace. All other
/// earlier results are removed at the end. So if a sweep is killed, it leaves no index that belongs
/// to another sweep. A hidden file lists the results that must still be removed, for the next
/// sweep.
class ResultFolder {
 public:
  /// `results` are the names of all files that write() will write. Throws RunError if the folder
  /// can't be written to, or if another sweep is writing into it.
  ResultFolder(std::filesystem::path folder, std::set<std::string> results);
  ResultFolder(const ResultFolder&) = delete;
  ResultFolder& operator=(const ResultFolder&) = delete;
  ~ResultFolder();

  /// Adds names of files that write() will write. Throws RunError if the folder can't be written
  /// to.
  void add_results(const std::set<std::string>& more);
  /// Keeps the result file `name` of an earlier sweep, because this sweep would write the same.
  void keep(const std::string& name) { kept_.insert(name); }

  /// Writes a result file. Any thread may call this. Throws RunError if the file can't be written.
  void write(const std::string& name, std::string_view text);
  /// Writes index.csv, points.csv and summary.json, and removes the results of earlier sweeps.
  /// Throws RunError if a file can't be written. Also throws if this sweep has no result at all and
  /// the folder has the index of an earlier one.
  void finish(std::string_view index, std::string_view points, std::string_view summary);

 private:
  void begin();
  void remove_result(const std::string& name) const;

  std::filesystem::path folder_;
  std::set<std::string> results_;
  /// The hidden file that lists results to remove; it is locked as long as the sweep runs.
  std::optional<LockedFile> note_;
  std::mutex mutex_;
  bool begun_{};
  std::set<std::string> earlier_;  ///< results that earlier sweeps may have left in the folder
  std::set<std::string> kept_;     ///< earlier results that are also results of this sweep
};

}  // namespace shardsim
