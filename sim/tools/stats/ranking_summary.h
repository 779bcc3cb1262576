#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/stats/ranking.h"

namespace shardsim {

/// A ranking in words. Every value in it is the mean of one design in one of `metrics`, so a table
/// with these columns has all of them.
struct RankingSummary {
  std::vector<std::string> lines;
  std::vector<std::string> metrics;  ///< the ranked one first
};
/// `label` replaces that of the ranked metric, and `seeds_option` is the option that adds seeds.
RankingSummary summarize(const Ranking& ranking, const std::string& label = {},
                         std::string_view seeds_option = "--set replications=");

/// What tables and summaries call a design: "front cache", "ring, nodes 20". The values in
/// `conditions` are left out.
std::string design_name(const Selection& values, const Selection& conditions = {});

/// The member `ranking` of summary.json and of a report's section.
nlohmann::ordered_json ranking_json(const Ranking& ranking, const std::vector<std::string>& lines);

}  // namespace shardsim
