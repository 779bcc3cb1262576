#pragma once

#include <span>
#include <string>

#include "sim/tools/results/ranking.h"

// The lines of a verdict that say what it rests on, and where it changes. Each is empty if it does
// not apply. `names` are those of the scorecard's designs, as a sentence quotes them.

namespace shardsim {

/// With details, it also has their rates and bounds, and the challenges without a named strength.
std::string strengths_line(const Scorecard& card, bool has_details);
std::string breaking_point_line(const ProblemNotes& notes, const Scorecard& card,
                                std::span<const std::string> names);

/// The load up to which more nodes keep the chosen design's headroom, if Growth found a limit.
std::string growth_line(const ProblemNotes& notes, const Scorecard& card);

/// Says so if a join moves no data to the new nodes.
std::string join_relief_line(JoinRelief relief);

/// Names the simpler designs that only just lack headroom under one seed.
std::string close_rivals_line(const Ranking& ranking, const Scorecard& card,
                              std::span<const std::string> names);
/// Names the count of cache machines if the chosen design lacks headroom in them.
std::string cache_count_line(const Scorecard& card);

/// "headroom in "join" under 4 of 5 seeds, with a demand of 71% to 83%"
std::string seed_check_text(const SeedCheck& check);
/// The checks in which a seed has failed, or whose range is wide.
std::string seed_checks_line(const Scorecard& card, std::span<const std::string> names);
/// For a close recommendation that rests on one seed.
std::string unconfirmed_headroom_caution(const Ranking& ranking, const Scorecard& card,
                                         std::span<const std::string> names);
/// Empty unless the recommended design, whose `name` is quoted, has failed that run.
std::string hot_key_in_outage_line(const ProblemNotes& notes, const std::string& name);

}  // namespace shardsim
