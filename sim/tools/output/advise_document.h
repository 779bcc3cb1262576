#pragma once

#include <cstddef>
#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/output/document.h"
#include "sim/tools/search/advise.h"

namespace shardsim {

/// What `advise` prints while it searches, from the arguments of AdviseOptions::tried: the setup,
/// the goal and the bottleneck, then each trial that is the best so far.
class AdviceLog {
 public:
  explicit AdviceLog(const ConfigFile& config) : config_(config) {}
  Document add(const Advice& so_far, const RemedyTrial& trial, bool best);

 private:
  const ConfigFile& config_;
  std::size_t no_better_{};  ///< number of trials since the last improvement
};

/// What `advise` prints at the end: the best trials, how to continue an unfinished search, and the
/// recommendation. `arguments` are the shell words of the config and of the options that affect the
/// search. `file` is the written config; it may be empty.
Document advice_document(const ConfigFile& config, const Advice& advice,
                         const std::string& arguments, const std::string& file);

/// The advice as JSON text, for `advise --json`.
std::string advice_json(const ConfigFile& config, const Advice& advice, const std::string& file);

/// The advice as the argument of format_search_report_file(), for `advise --out`.
nlohmann::ordered_json advice_report(const ConfigFile& config, const Advice& advice);

/// The text of the config with the recommended changes and the SLO, to be written to `file`.
std::string format_recommended_config(const ConfigFile& config, const Advice& advice,
                                      const std::filesystem::path& file,
                                      const std::vector<std::string>& slo);

}  // namespace shardsim
