#include "sim/tools/output/trade_offs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "sim/config/readable.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/tools/output/event_tables.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/scorecard_metrics.h"

namespace shardsim {

namespace {

constexpr const char* kTimeToAllFollowers = "/metrics/feed/watched/to_all_us";

class TradeOffWriter {
 public:
  TradeOffWriter(const Ranking& ranking, const Scorecard& card, std::size_t design,
                 std::span<const std::string> names)
      : r_(ranking), card_(card), design_(card.designs[design]), names_(names) {}

  DesignTradeOffs write() && {
    add_harms(true);
    if (parts_.empty() &&
        !std::ranges::all_of(design_.cells, &ScorecardCell::guarantees_fresh_reads))
      parts_.emplace_back("fresh reads not guaranteed");
    add_harms(false);
    if (is_rate_limited()) {
      add_range(kRateLimitedShare, "rejected by key_rate_limit");
      add_range(kOtherErrorShare, "other errors");
    }
    add_transient();
    add_lags();
    add_machines();
    add_storage();
    if (add_highest(kSaltedRequests, "requests for salted keys"))
      parts_.emplace_back("salted writes must be mergeable");
    return {std::move(items_), fmt::format("{}", fmt::join(parts_, "; "))};
  }

 private:
  double mean(const ScorecardCell& cell, const std::string& metric) const {
    return cell.point ? r_.points[*cell.point].mean(metric) : kUnknown;
  }

  /// Lists the metric's highest value; nullopt if none is above zero.
  std::optional<TradeOffItem> add_highest(const std::string& metric, const std::string& label) {
    TradeOffItem highest;
    for (std::size_t c = 0; c < design_.cells.size(); ++c) {
      if (const double value = mean(design_.cells[c], metric); value > highest.value)
        highest = {metric, label, value, c};
    }
    if (highest.value == 0) return {};
    return items_.emplace_back(std::move(highest));
  }

  /// "stale reads 0.5% (39% in hot key)": under normal load, and at worst.
  void add_range(const std::string& metric, const std::string& label, const char* qualifier = "") {
    const std::optional<TradeOffItem> highest = add_highest(metric, label);
    if (!highest) return;
    const ScorecardCell& cell = design_.cells[highest->challenge];
    // Nothing keeps growing in a cell that holds.
    std::string text = std::isinf(highest->value) && cell.holds()
                           ? "longer than the measurement interval"
                           : format_table_value(metric, highest->value);
    if (mean(cell, estimate_marker_of(metric)) > 0) text = "an estimated " + text;
    const double normal =
        card_.challenges[0] == kNormalChallenge ? mean(design_.cells[0], metric) : kUnknown;
    if (!(normal >= (1 - r_.criteria.matters) * highest->value)) {
      text += fmt::format(" in \"{}\"", card_.challenges[highest->challenge]);
      if (normal > 0) text = fmt::format("{} ({})", format_table_value(metric, normal), text);
    }
    parts_.push_back(label + " " + qualifier + text);
  }

  bool is_rate_limited() const {
    return std::ranges::any_of(
        design_.cells, [this](const auto& cell) { return mean(cell, kRateLimitedShare) > 0; });
  }

  void add_harms(bool of_stale_reads) {
    for (const Harm& harm : harms()) {
      if (harm.kind == HarmKind::failed_requests && is_rate_limited()) continue;
      const auto has_it = [&](const ScorecardCell& cell) {
        return cell.point &&
               std::ranges::contains(r_.harms[*cell.point], harm.metric, &Harm::metric);
      };
      if ((harm.kind == HarmKind::stale_reads) == of_stale_reads &&
          std::ranges::any_of(design_.cells, has_it))
        add_range(harm.metric == kErrorRate ? kChallengeErrors : harm.metric, harm.label);
    }
  }

  /// The longest time for which a fault makes the design miss its SLO or error bound.
  void add_transient() {
    const EventMetrics* longest = nullptr;
    std::size_t challenge = 0;
    for (std::size_t c = 0; c < design_.cells.size(); ++c) {
      const ScorecardCell& cell = design_.cells[c];
      const EventMetrics* event = cell.point && !cell.strength.is_of_workload
                                      ? worst_event_of(r_.points[*cell.point])
                                      : nullptr;
      if (event == nullptr || !std::isfinite(event->recovery_s) ||
          event->recovery_s <= (longest == nullptr ? 0 : longest->recovery_s))
        continue;
      longest = event;
      challenge = c;
    }
    if (longest == nullptr) return;
    items_.push_back({kRecoveryTime, "recovery", longest->recovery_s, challenge});
    parts_.push_back(fmt::format("{} to recover in \"{}\" ({}, worst p99 {})",
                                 recovery_text(*longest), card_.challenges[challenge],
                                 format_counted_noun(longest->errors, "error"),
                                 format_value(kP99, longest->worst_p99_us)));
  }

  void add_lags() {
    double stated = 0;
    for (const MetricName& m : background_work_metrics()) {
      if (m.background != Background::lag) continue;
      double highest = 0;
      for (const ScorecardCell& cell : design_.cells)
        highest = std::fmax(highest, mean(cell, m.pointer));
      // A further lag is listed only if it is clearly longer.
      if ((1 - r_.criteria.matters) * highest <= stated) continue;
      add_range(m.pointer,
                m.pointer == kTimeToAllFollowers ? "time to reach all followers" : m.heading);
      if (std::isfinite(highest)) stated = highest;
    }
    // A run that is shorter than a pane understates it.
    add_range(kDashboardFreshness, "p99 dashboard lag", "at least ");
  }

  /// "1.80x the storage of "ring"", which has the least; empty if the difference is a tie.
  std::string excess_over_rivals(const auto& amount_of, const char* what) const {
    const double own = amount_of(design_);
    double least = own;
    std::size_t rival = 0;
    for (std::size_t d = 0; d < card_.designs.size(); ++d) {
      const double amount = amount_of(card_.designs[d]);
      if (!(amount > 0 && amount < least)) continue;
      least = amount;
      rival = d;
    }
    if (!(least < (1 - r_.criteria.matters) * own)) return {};
    return fmt::format("{}x {} of {}", readable_ratio(own / least), what, names_[rival]);
  }

  void add_storage() {
    const auto bytes = [&](const ScoredDesign& d) { return mean(d.cells[0], kMeanStoredBytes); };
    if (!(bytes(design_) > 0)) return;
    items_.push_back({kMeanStoredBytes, "storage per node", bytes(design_)});
    add_highest(kFullestNodeBytes, "max storage");
    if (std::string excess = excess_over_rivals(bytes, "the storage"); !excess.empty())
      parts_.push_back(std::move(excess));
  }

  void add_machines() {
    const auto node_cores = [&](const ScoredDesign& d) {
      const RunRecord* run = d.cells[0].run;
      return run != nullptr && r_.criteria.cores.contains(run->point)
                 ? r_.criteria.cores.at(run->point)
                 : 0;
    };
    if (std::string excess = excess_over_rivals(node_cores, "the cores"); !excess.empty())
      parts_.push_back(std::move(excess));
    const auto caches = add_highest(kCacheMachineCount, "cache machines");
    const auto cores = add_highest(kCacheMachineCores, "cache cores");
    if (caches && cores) {
      parts_.push_back(fmt::format("{} x {}", format_counted_noun(caches->value, "cache machine"),
                                   format_counted_noun(cores->value / caches->value, "core")));
    } else if (mean(design_.cells[0], kCacheReads) > 0) {
      parts_.emplace_back("caches that this run takes to be free (store.caches)");
    }
    add_range(kRouterCores, "router cores");
  }

  const Ranking& r_;
  const Scorecard& card_;
  const ScoredDesign& design_;
  std::span<const std::string> names_;
  std::vector<TradeOffItem> items_;
  std::vector<std::string> parts_;
};

}  // namespace

DesignTradeOffs trade_offs_of_design(const Ranking& ranking, const Scorecard& card,
                                     std::size_t design, std::span<const std::string> names) {
  return TradeOffWriter{ranking, card, design, names}.write();
}

}  // namespace shardsim
