#pragma once

#include <span>
#include <string>

#include "sim/tools/results/ranking.h"

namespace shardsim {

/// The metric that ranks designs in every command. It is the first of these that applies:
///
/// 1. RankingCriteria::rank_by.
/// 2. Throughput, in a closed loop.
/// 3. p99, if events or faults raise it for some design by more than the tie threshold.
/// 4. Max throughput, if it was measured for all designs that meet the SLO, no estimate of it is
///    refuted, and the offered load is not swept.
/// 5. p99.
///
/// Empty if no design has that metric, as in a lab study.
std::string choose_ranking_metric(std::span<const PointRuns> designs,
                                  const RankingCriteria& criteria);

/// Whether two points differ only in the request rate, or in the rates of operations.
bool varies_offered_load(std::span<const PointRuns> points);
/// Whether a design without events fails at a rate clearly below its estimated max throughput.
bool is_estimate_refuted(const PointRuns& design);

/// Whether rule 3 applies to this design. Its first run is compared with a twin without the events,
/// which has the same requests.
bool do_events_raise_p99(const PointRuns& design, const RankingCriteria& criteria);
/// Whether rule 3 chose the metric. Max throughput then decides wherever p99 does not.
bool is_ranked_by_effect_of_events(std::span<const PointRuns> designs,
                                   const RankingCriteria& criteria);

/// " without the events" for a max throughput that omits them; otherwise empty.
std::string qualifier_of_metric(const Ranking& ranking, const std::string& metric);

}  // namespace shardsim
