#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/output/data_table.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/ranking.h"

namespace shardsim {

struct DecisionOptions {
  std::vector<std::string> show{};      ///< the config's `show`
  std::vector<std::string> expected{};  ///< the metrics of its expectations
  SettingOfDesign setting{};
  std::uint32_t seeds{};  ///< for headings such as "worst of 20 runs"; 0 if unknown
  /// Keep the columns that repeat another, and the lines of each condition.
  bool verbose{};
  /// The lines are shown without the tables, so they need all values and conditions.
  bool without_tables{};
  std::vector<std::string> writes{};    ///< the operations that write, and so are no scatter-gather
  std::vector<std::string> featured{};  ///< metrics that follow the ranked one, and replace none
};

/// A ranking as the terminal and reports present it, in the order of the members.
struct Decision {
  std::vector<std::string> names{};  ///< the short name of each of Ranking::points
  std::vector<DesignFactor> factors{};
  /// A row per design, the best first. The factors and the flag are followed by the ranked metric,
  /// and then by optional columns, the most important first.
  DataTable designs{};
  std::vector<std::string> metrics{};  ///< the metrics of the last columns of `designs`
  /// A row per query and a column per design; no rows unless keys or queries are compared.
  DataTable queries{};
  /// A row per condition and a column per design; no rows unless there are several conditions.
  /// It has the ranked metric of `designs`, so an output shows one of the two.
  DataTable conditions{};
  std::vector<std::string> caveats{};   ///< harms, "SLO missed: …"
  std::vector<std::string> verdicts{};  ///< under several conditions, the first covers all
  std::string finding{};                ///< the title of the ranked metric's chart; see finding.h
  std::string reason{};                 ///< "Reason: …"; see reason.h
  std::vector<std::string> trade_offs{};
  DataTable scaling{};                ///< see scaling.h
  std::vector<std::string> legend{};  ///< see DesignNames::legend()
};

Decision decide(const Ranking& ranking, const DecisionOptions& options = {});

/// The member `decision` of summary.json, from which reports draw their first page. Cells are text,
/// and its wording may change like the terminal's.
nlohmann::ordered_json decision_json(const Decision& decision);

}  // namespace shardsim
