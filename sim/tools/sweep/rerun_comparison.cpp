#include "sim/tools/sweep/rerun_comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/config/text.h"
#include "sim/scenario/version.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/stored_results.h"

namespace shardsim {

namespace {

/// A design that a later release leaves out changes the numbers of the following files, and a
/// renamed value changes the point, so either may identify the run. Null if it was not repeated.
const RunRecord* rerun_of(const RunRecord& stored, const std::vector<RunRecord>& reruns) {
  const auto name_of = [](const RunRecord& run) {
    return std::string_view{run.file}.substr(run.file.rfind('/') + 1);
  };
  auto found = std::ranges::find(reruns, name_of(stored), name_of);
  if (found == reruns.end())
    found = std::ranges::find_if(reruns, [&](const RunRecord& run) {
      return run.seed == stored.seed && run.point == stored.point;
    });
  return found == reruns.end() ? nullptr : &*found;
}

}  // namespace

Comparison compare_sweep_folders(const std::filesystem::path& earlier,
                                 const std::filesystem::path& now) {
  const std::vector<RunRecord> reruns =
      is_sweep_folder(now) ? load_results(now).runs : std::vector<RunRecord>{};
  std::size_t same = 0;
  std::size_t compared = 0;
  bool as_expected = true;
  std::string first_difference;
  std::vector<std::string> skipped;
  for (const RunRecord& stored : load_results(earlier).runs) {
    const std::string name = std::filesystem::path{stored.file}.filename();
    const RunRecord* rerun = rerun_of(stored, reruns);
    if (rerun == nullptr || !std::filesystem::exists(stored.file) ||
        !std::filesystem::exists(rerun->file)) {
      skipped.push_back(name);
      continue;
    }
    const Comparison c = compare_metrics(read_result_file_json_member(stored.file, "metrics"),
                                         read_result_file_json_member(rerun->file, "metrics"));
    ++compared;
    same += c.same ? 1 : 0;
    if (c.same) continue;
    const int model = result_model_version(stored.file).value_or(kModelVersion);
    as_expected = as_expected && model != kModelVersion;
    if (!first_difference.empty()) continue;
    first_difference = fmt::format("; {}: {}", name, c.text);
    if (model != kModelVersion)
      first_difference +=
          fmt::format(" (it is from model version {}; this is version {})", model, kModelVersion);
  }
  std::string text = compared == 0 ? "No result could be compared with " + earlier.string()
                                   : fmt::format("{} of {} results are the same as in {}{}", same,
                                                 compared, earlier.string(), first_difference);
  if (!skipped.empty())
    text += ". Not compared, because the file is missing or its run was left out: " +
            join_with_commas(skipped);
  return {as_expected && compared > 0, text};
}

}  // namespace shardsim
