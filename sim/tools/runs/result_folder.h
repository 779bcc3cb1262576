#pragma once

#include <cstdint>
#include <filesystem>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "sim/records/whole_file.h"
#include "sim/tools/runs/kept_results.h"
#include "sim/tools/runs/own_files.h"

namespace shardsim {

struct ConfigFile;

/// A short file name for a run, from its swept values: "003_ring_r2".
std::string point_name(const ConfigFile& config, std::size_t sweep_point_index);
/// The name of the run's result file in the folder of its sweep.
std::string result_name(const ConfigFile& config, std::size_t sweep_point_index);

/// A result file's model version; nullopt if there is no result.
std::optional<int> result_model_version(const std::filesystem::path& file);

/// Whether a sweep has written results to the folder, and is running or was interrupted.
bool has_unfinished_sweep(const std::filesystem::path& folder);
/// Says where that sweep has moved the earlier one; empty if it has moved none.
std::string note_on_moved_sweep(const std::filesystem::path& folder);

/// Throws UsageError if the config's tables in `csv`, a folder per run, would replace a user's
/// file, and RunError if they can't be written. An empty path means that there are no tables.
void check_sweep_tables(const ConfigFile& config, const std::filesystem::path& csv,
                        const OutputRules& rules);

/// The result folder of a sweep, under the rule of own_files.h. Users' files in it are untouched.
///
/// Nothing changes until the sweep has its first new file. Then the earlier sweep moves to a
/// sibling (see kept_results.h), so that a killed sweep loses nothing and leaves no stale index. A
/// hidden journal names this sweep, that sibling and the results so far, and lets the same command
/// resume. finish() removes the sibling again if it is redundant, or if the rule lets the sweep
/// replace it.
class ResultFolder {
 public:
  /// A `whole` sweep locks the folder against other sweeps. Any number of processes may write
  /// `part`s of one sweep, which a `whole` then finishes.
  enum class Share : std::uint8_t { whole, part };

  /// Throws UsageError if a user's file is in the way, and RunError if the folder is not writable
  /// or another sweep has locked it.
  ResultFolder(std::filesystem::path folder, const ConfigFile& config, OutputRules rules,
               Share share = Share::whole);
  ResultFolder(const ResultFolder&) = delete;
  ResultFolder& operator=(const ResultFolder&) = delete;
  ~ResultFolder();

  const OutputRules& rules() const { return rules_; }
  /// The results that may be reused. Not for use while other threads write.
  const KeptResults& stored() const { return stored_; }
  /// Announces that the sweep reuses a result where it is. Not for use while other threads write.
  void keep(const std::string& name) { reused_.insert(name); }

  // Any thread may call the next three. They throw RunError if a file can't be written.

  void write(const std::string& name, std::string_view text);
  /// Makes the stored result of this point and config_hash() the file `name`. Returns false if
  /// there is none.
  bool reuse(const std::string& name, const std::string& config_hash);
  /// Takes a result out of the folder, if it has one of this name.
  void withdraw(const std::string& name);

  /// Writes index.csv, points.csv and summary.json, and removes the results that the summary does
  /// not list. Throws RunError if a file can't be written. Also throws if this sweep has no result
  /// at all and the folder has the index of an earlier one.
  void finish(std::string_view index_csv_text, std::string_view points_csv_text,
              std::string_view summary_json_text);

 private:
  void lock_journal();
  bool is_own_journal() const;
  /// Whether this sweep has finished in the folder already, and the result changes nothing in it.
  bool is_late_part_with(const std::string& name, std::string_view text) const;
  /// Moves the earlier sweep away, once. The caller holds `mutex_`.
  void begin();
  void start_journal();
  void append_to_journal(const std::string& name) const;
  void resolve_earlier_sweep(std::string_view journal) const;

  std::filesystem::path folder_;
  OutputRules rules_;
  Share share_;
  std::string settings_;              ///< the members `config` and `set` of this sweep's summary
  std::string journal_title_;         ///< the first line of this sweep's journal
  std::set<std::string> in_the_way_;  ///< existing files whose names this sweep may need
  std::optional<LockedFile> journal_;
  KeptResults stored_;
  std::set<std::string> reused_;
  std::mutex mutex_;
  bool begun_{};
};

}  // namespace shardsim
