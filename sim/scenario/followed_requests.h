#pragma once

#include "sim/metrics/design_checks.h"
#include "sim/metrics/metric_path.h"
#include "sim/scenario/challenge_requests.h"

namespace shardsim {

/// Corrections to the metrics of a challenge's window, by JSON pointer.
///
/// The metrics are taken when the window closes, and must guess the fate of the requests in flight.
/// The challenge follows those requests, so all error rates become those of `seen`. If the window
/// `is_complete`, a latency is corrected where the guess was wrong about whether it is finite, and
/// always for batch work.
Numbers corrections_from_followed_requests(const Numbers& window_metrics,
                                           const ChallengeRequests& requests,
                                           const Measurement& seen, bool is_complete);

}  // namespace shardsim
