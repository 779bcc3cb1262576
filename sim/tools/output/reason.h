#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/results/design_names.h"
#include "sim/tools/results/ranking.h"

// Why a design lost, from the metrics of its runs. The best design is compared with the best one
// that is clearly behind it, in the metric that put that one behind:
//
//   load (throughput, CPU, imbalance)  the bottleneck, and the factors of its demand: the work per
//                                      request and the imbalance
//   latency                            the part of the latency that differs the most
//   errors                             the most frequent kind of failure
//   data moved                         the excess over the least that has to move
//
// Other metrics, and differences below 10%, get no reason.

namespace shardsim {

/// "with workspace, node 12 saturates first, …"; empty if the metrics show no cause.
/// `writes` are the operations that write. `rival` replaces the best design that is clearly behind.
std::string reason_for_ranking(const Ranking& ranking, const RankedGroup& group,
                               const DesignNames& names, std::span<const std::string> writes = {},
                               std::optional<std::size_t> rival = {});

/// "with channel, mentions is a scatter-gather with fan-out 16", for the query that the group's
/// winner serves worst; empty if another design would not spare it most of these shards.
std::string fan_out_trade_off(const Ranking& ranking, const RankedGroup& group,
                              const DesignNames& names, std::span<const std::string> writes = {});

/// The metrics that reasons and tables of queries read, besides main_metrics() and those of
/// throughput_bottleneck(). `operations` are the names of the system's operations.
std::vector<std::string> reason_metrics(std::span<const std::string> operations = {},
                                        const std::string& ranked_metric = {});

/// An operation's name as its user wrote it.
std::string operation_display_name(const std::string& operation_path);

/// An operation's share of a design's requests.
double share_of_requests(const PointRuns& design, const std::string& operation_path);

/// Formats a fraction of the requests as a percentage, with decimals only below 1%.
std::string format_request_share(double share);

/// A mean number of shards: "16", "1.4".
std::string format_fan_out(double shards);

}  // namespace shardsim
