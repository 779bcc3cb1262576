#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/metric_path.h"
#include "sim/scenario/challenge_requests.h"
#include "sim/scenario/short_run_watch.h"
#include "sim/scenario/window_watch.h"

namespace shardsim {

struct RareRequests;

/// The watch of a challenge, which goes on until its verdict is known.
///
/// Nearly everything is measured when the window closes. The run then continues under the same load
/// until the window's requests have ended, batch work only if the design still holds, and by whole
/// windows while growth is undecided, up to max_growth_watch_time(). Batch requests that outlast
/// half a window reach their full load only later, so the peak utilization covers the further
/// windows until they have ended.
class ChallengeWatch final : public WindowWatch {
 public:
  /// `log` gets the requests that start before the window's end. `rare` has the rare requests that
  /// the window must test, which a short run omits; may be null.
  ChallengeWatch(const Scenario& scenario, RequestLog& log, const RareRequests* rare);

  WindowTraits traits() const override;
  RequestLog& request_log() override { return requests_; }
  Time end_of_load() const override { return kStart + end_of_load_; }
  void add(const SkippedRequests& skipped) override { requests_.add(skipped); }
  void open_window(const System& system) override;
  Duration next_look() const override { return now_ + time_to_next_look(); }
  void observe(RunProgress progress) override;
  bool stops_load() const override {
    return is_overload_certain() || (short_run_ && short_run_->is_over());
  }
  bool ends_window() const override {
    return is_hopeless() || (short_run_ && short_run_->is_over());
  }
  void close_window(const System& system, const SystemReport& report,
                    const JsonSink& metrics) override;
  bool needs_extra_time() const override;
  void report(JsonSink& metrics, ServedDemand& served) const override;

 private:
  Duration time_to_next_look() const;
  /// Whether errors or overload have decided the run.
  bool is_hopeless() const {
    return is_overload_certain() ? now_ > scenario_.warmup + Duration{1}
                                 : requests_.is_hopeless(kStart + now_, hopeless_error_rate_);
  }
  bool is_overload_certain() const { return certain_overload_.has_value(); }
  ChallengeMetrics measured() const;
  bool holds() const;
  /// See corrections_from_followed_requests().
  Numbers corrected_metrics() const;
  void count_losses(const System& system, const SystemReport& report);
  void raise_peak_utilization(const PerResource<double>& utilizations);
  /// Unknown if the cluster has no such quota.
  double quota_utilization(const ResourceDescription& quota) const;
  /// Like measured(), but keeps the failures that a short run is too short to be sure of.
  ChallengeMetrics observations() const;
  void watch_for_certain_overload(const Cluster& cluster);
  void watch_long_batches();
  bool has_open_batches() const;
  /// All error rates cover the same requests: those of the window, or of its settled parts.
  void count_errors(ChallengeMetrics& run) const;
  void decide_growth();
  bool awaits_requests() const;

  Duration window_;
  Duration end_of_growth_watch_;
  Duration end_of_load_;
  ChallengeRequests requests_;
  std::optional<ShortRunWatch> short_run_;
  ChallengeMetrics run_;  ///< without the requests and the values of the bounds
  Numbers numbers_;
  std::map<std::string, double> losses_;  ///< by label
  Duration now_{};
  Duration next_growth_test_{Duration::max()};
  bool is_growth_decided_{};
  bool throttles_only_by_key_rate_{};  ///< so every throttled request is a deliberate rejection
  Duration next_batch_test_{Duration::max()};
  std::uint64_t open_batches_{};  ///< at the last test
  double hopeless_error_rate_{};
  /// The utilizations that begin after the window's start: those of long batch requests, and of
  /// consumers that repartitioning has replaced.
  PerResource<double> later_peaks_;
};

}  // namespace shardsim
