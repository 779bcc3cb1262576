#include "sim/scenario/rare_requests.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/engine/random.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

namespace {

class StratifiedWorkload final : public DerivedWorkload {
 public:
  StratifiedWorkload(std::unique_ptr<Workload> workload, const RareRequests& rare,
                     const Scenario& scenario)
      : DerivedWorkload(std::move(workload), {}, ""), classes_(rare.classes) {
    const double measured_from = DerivedWorkload::expected_until(kStart + scenario.warmup);
    const double end = DerivedWorkload::expected_until(kStart + scenario.duration);
    schedule_between(0, measured_from, mix64(scenario.seed, 1));
    schedule_between(measured_from, end, mix64(scenario.seed, 2));
    if (rare.burst != nullptr) burst_ = {kStart + scenario.warmup, rare.burst->index};
    std::ranges::sort(schedule_, std::greater{});
  }

  bool next(Request& request) override {
    while (DerivedWorkload::next(request)) {
      ++drawn_;
      if (request.intended_start >= burst_.first) {
        burst_.first = kNever;
        return redraw(request, burst_.second);
      }
      if (!schedule_.empty() && schedule_.back().first <= drawn_) {
        const std::size_t scheduled = schedule_.back().second;
        schedule_.pop_back();
        return redraw(request, scheduled);
      }
      if (!is_rare_class(classes_, class_of(request))) return true;
    }
    return false;
  }
  void skip_to(Time resume_time) override {
    DerivedWorkload::skip_to(resume_time);
    drawn_ = DerivedWorkload::expected_until(resume_time);
    while (!schedule_.empty() && schedule_.back().first < drawn_) schedule_.pop_back();
  }

 protected:
  void shape(Request& /*request*/) override {}

 private:
  void schedule_between(double first_request, double end, std::uint64_t seed) {
    const double requests = end - first_request;
    for (const RareClass& c : classes_) {
      if (!c.is_expected_among(requests)) continue;
      const auto count = static_cast<std::uint64_t>(std::llround(c.share * requests));
      for (std::uint64_t i = 0; i < count; ++i) {
        const double position = uniform_unit_interval(mix64(mix64(seed, c.index), i));
        schedule_.emplace_back(first_request + position * requests, c.index);
      }
    }
  }
  bool redraw(Request& request, std::size_t request_class) {
    request = {.id = request.id, .intended_start = request.intended_start};
    draw_of_class(request, request_class);
    return true;
  }

  std::span<const RareClass> classes_;
  /// The number and the class of each rare request that is still to come, the last one first.
  std::vector<std::pair<double, std::size_t>> schedule_;
  std::pair<Time, std::size_t> burst_{kNever, 0};
  double drawn_{};
};

}  // namespace

double RareClass::recovery_time_s(double utilization) const {
  constexpr double kMinIdleShare = 0.05;
  return burst_s / std::max(1 - utilization, kMinIdleShare);
}

bool is_rare_class(std::span<const RareClass> rare_classes, std::size_t request_class) {
  return std::ranges::binary_search(rare_classes, request_class, {}, &RareClass::index);
}

std::unique_ptr<Workload> with_rare_requests(std::unique_ptr<Workload> workload,
                                             const RareRequests& rare, const Scenario& scenario) {
  return std::make_unique<StratifiedWorkload>(std::move(workload), rare, scenario);
}

}  // namespace shardsim
