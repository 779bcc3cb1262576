#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

// Earlier results are kept in numbered siblings: results/shop.1.json of results/shop.json, and
// results/shop.1/ of results/shop/. The highest number is the most recent. Where nothing can be put
// beside a folder, as beside "." or a mount point, its siblings are inside it.

namespace shardsim {

/// A result file's config_hash(), which covers the model version. Empty if there is no result that
/// this version can read.
std::string result_config_hash(const std::filesystem::path& file);

/// Whether a stored file's text states a format that this version can't read.
bool has_later_format(std::string_view text);

/// A hash that is equal for two files only if they hold the same result, apart from wall times.
std::string result_identity(std::string_view text);

/// The result files that the text of a summary.json lists.
std::set<std::string> result_files_in_summary(std::string_view summary);

/// The files of a folder that are named like the results of a sweep.
std::set<std::string> numbered_results_in(const std::filesystem::path& folder);

/// The text of a result file for a copy in `folder`, from which it still finds its input files.
std::string result_text_for_folder(const std::filesystem::path& file,
                                   const std::filesystem::path& folder);

/// Gives a file a second name, unless a sibling has the same result already. Returns that sibling.
/// Throws RunError if it can't be written.
std::filesystem::path keep_file_as_sibling(const std::filesystem::path& file);

/// The siblings that a folder has, the most recent first.
std::vector<std::filesystem::path> sibling_folders(const std::filesystem::path& folder);
/// Where its next sibling goes.
std::filesystem::path next_sibling_folder(const std::filesystem::path& folder);

/// Finds a run's result in a folder and its siblings. A selection numbers its files anew, so their
/// numbers are ignored.
class KeptResults {
 public:
  explicit KeptResults(const std::filesystem::path& folder);

  bool has_point_of(const std::string& result_name) const;
  /// Empty if there is no result of this point with this hash.
  std::filesystem::path find(const std::string& result_name, const std::string& config_hash) const;

 private:
  std::multimap<std::string, std::filesystem::path> by_point_;
};

}  // namespace shardsim
