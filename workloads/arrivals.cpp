#include "workloads/arrivals.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "sim/engine/portable_math.h"
#include "sim/engine/random.h"

namespace shardsim::workloads {

namespace {

constexpr std::array<Option, 5> kProcesses{{
    {"poisson", "independent arrivals: exponential inter-arrival times"},
    {"constant", "fixed inter-arrival time"},
    {"on_off",
     "bursts: Poisson arrivals that alternate between a high rate and a low or zero rate"},
    {"diurnal", "Poisson arrivals with a sinusoidal rate"},
    {"closed_loop", "each client sends its next request after the reply and a think time"},
}};
constexpr double kTwoPi = 6.283185307179586;
// DrawKey::entity of the draws for burst and pause lengths.
constexpr std::uint32_t kPhases = 1;
// DrawKey::entity of the draws for candidate arrivals, which thinning may reject.
constexpr std::uint32_t kCandidates = 2;

/// A point in time with a resolution of 2^-32 ns.
class SubNanosecondClock {
 public:
  void advance(double nanoseconds) {
    // Saturate instead of overflowing; 1e18 ns is far beyond the end of any run.
    const double step = std::min(nanoseconds, 1e18);
    const double whole = std::floor(step);
    fraction_ += static_cast<std::uint64_t>((step - whole) * 0x1p32);
    whole_ = std::min<std::uint64_t>(whole_ + static_cast<std::uint64_t>(whole) + (fraction_ >> 32),
                                     kEnd);
    fraction_ &= 0xffffffffu;
  }
  void advance_to(Time target_time) {
    whole_ = static_cast<std::uint64_t>((target_time - kStart).count());
    fraction_ = 0;
  }
  void advance_to_end() { whole_ = kEnd; }
  bool is_at_end() const { return whole_ >= kEnd; }
  Time now() const { return Time{Duration{static_cast<std::int64_t>(whole_)}}; }
  double nanoseconds() const { return static_cast<double>(whole_); }

 private:
  static constexpr std::uint64_t kEnd = 4'000'000'000'000'000'000;  // after the end of any run
  std::uint64_t whole_{};
  std::uint64_t fraction_{};
};

class PoissonArrivals final : public Arrivals {
 public:
  PoissonArrivals(Rate rate, std::uint64_t seed)
      : mean_gap_ns_(1e9 / rate.per_second), stream_(seed, Purpose::arrival) {}
  Time next(RequestId request) override {
    const RandomBits bits = stream_.bits({.request = request.value});
    clock_.advance(portable::exponential(bits.a) * mean_gap_ns_);
    return clock_.now();
  }
  Time now() const override { return clock_.now(); }
  void skip_to(Time target_time) override { clock_.advance_to(target_time); }

 private:
  double mean_gap_ns_;
  RandomStream stream_;
  SubNanosecondClock clock_;
};

class ConstantRateArrivals final : public Arrivals {
 public:
  explicit ConstantRateArrivals(Rate rate) : gap_ns_(1e9 / rate.per_second) {}
  Time next(RequestId request) override {
    if (skipped_) first_ = request.value;
    skipped_ = false;
    const double at =
        std::min(static_cast<double>(request.value - first_) * gap_ns_ + first_ns_, 4e18);
    now_ = Time{Duration{static_cast<std::int64_t>(at)}};
    return now_;
  }
  Time now() const override { return now_; }
  void skip_to(Time target_time) override {
    skipped_ = true;
    first_ns_ = static_cast<double>((target_time - kStart).count());
    now_ = target_time;
  }

 private:
  double gap_ns_;
  Time now_{};
  bool skipped_{};
  std::uint64_t first_{};  ///< id of the first request after the last skip_to()
  double first_ns_{};      ///< arrival time of that request
};

/// Arrivals with a piecewise constant rate: rate steps, on/off bursts, or both. A request arrives
/// when the integral of the rate since the previous arrival reaches a target: 1 for the `constant`
/// process, otherwise an exponential draw with mean 1.
class PiecewiseRateArrivals final : public Arrivals {
 public:
  PiecewiseRateArrivals(const ArrivalsConfig& c, std::uint64_t seed)
      : steps_(c.steps.steps),
        on_(c.on),
        off_(c.off),
        off_ratio_(c.off_ratio),
        equal_gaps_(c.process == ArrivalProcess::constant),
        bursts_(c.process == ArrivalProcess::on_off),
        stream_(seed, Purpose::arrival) {
    if (steps_.empty()) steps_ = {{Duration{0}, c.rate}};
    begin_rate_step();
    if (bursts_) begin_on_off_phase();
  }
  Time next(RequestId request) override {
    double target = equal_gaps_ ? (request.value == 0 ? 0.0 : 1.0)
                                : portable::exponential(stream_.bits({.request = request.value}).a);
    for (;;) {
      if (has_stopped()) clock_.advance_to_end();
      const double rate = bursting_ ? on_rate_ : off_rate_;
      const double left = std::min(phase_left_ns_, step_left_ns_);
      const double integral = rate * left;
      if (target < integral || clock_.is_at_end()) {
        const double wait = rate > 0 ? target / rate : 0;
        advance(wait);
        return clock_.now();
      }
      target -= integral;
      advance(left);
      start_next_phase_if_due();
    }
  }
  Time now() const override { return clock_.now(); }
  void skip_to(Time target_time) override {
    double rest = static_cast<double>((target_time - kStart).count()) - clock_.nanoseconds();
    if (rest < 0) undo_interarrival_time(-rest);
    while (rest > 0) {
      const double part = std::min({rest, phase_left_ns_, step_left_ns_});
      advance(part);
      rest -= part;
      start_next_phase_if_due();
    }
    clock_.advance_to(target_time);
  }

 private:
  /// Whether the rate stays 0 from now on.
  bool has_stopped() const { return on_rate_ == 0 && step_ + 1 == steps_.size(); }
  /// Undoes the wait for an arrival that was drawn and is now discarded.
  void undo_interarrival_time(double nanoseconds) {
    phase_left_ns_ += nanoseconds;
    step_left_ns_ += nanoseconds;
  }
  /// Starts the next on/off phase or rate step if the current one has ended.
  void start_next_phase_if_due() {
    if (phase_left_ns_ <= 0 && !bursts_) phase_left_ns_ = kForever;
    if (phase_left_ns_ <= 0) {
      bursting_ = !bursting_;
      begin_on_off_phase();
    }
    if (step_left_ns_ <= 0) {
      if (step_ + 1 < steps_.size()) ++step_;
      begin_rate_step();
    }
  }
  void advance(double nanoseconds) {
    clock_.advance(nanoseconds);
    phase_left_ns_ -= nanoseconds;
    step_left_ns_ -= nanoseconds;
  }
  void begin_on_off_phase() {
    const RandomBits bits = stream_.bits({.request = phase_++, .entity = kPhases});
    phase_left_ns_ = static_cast<double>((bursting_ ? on_ : off_).draw(bits.a).count());
  }
  void begin_rate_step() {
    on_rate_ = steps_[step_].rate.per_second * 1e-9;
    if (bursts_) {
      const double on = on_.nanoseconds().mean();
      const double off = off_.nanoseconds().mean();
      on_rate_ = on_rate_ * (on + off) / (on + off_ratio_ * off);
    }
    off_rate_ = on_rate_ * off_ratio_;
    step_left_ns_ = step_ + 1 < steps_.size()
                        ? static_cast<double>((steps_[step_ + 1].at - steps_[step_].at).count())
                        : kForever;
  }
  static constexpr double kForever = 1e19;  // in nanoseconds: after the end of any run
  std::vector<RateStep> steps_;
  Durations on_;
  Durations off_;
  double off_ratio_;
  bool equal_gaps_;
  bool bursts_;
  RandomStream stream_;
  double on_rate_{};  ///< requests per nanosecond
  double off_rate_{};
  bool bursting_{true};
  std::uint64_t phase_{};
  std::size_t step_{};
  double phase_left_ns_{kForever};
  double step_left_ns_{kForever};
  SubNanosecondClock clock_;
};

/// Sinusoidal rate by thinning (Lewis and Shedler 1979): candidates are drawn at the peak rate, and
/// each is accepted with probability rate(t) / peak rate.
class DiurnalArrivals final : public Arrivals {
 public:
  DiurnalArrivals(const ArrivalsConfig& c, std::uint64_t seed)
      : amplitude_(c.amplitude),
        periods_per_ns_(1 / static_cast<double>(c.period.count())),
        phase_(c.phase),
        gap_ns_(1e9 / (c.rate.per_second * (1 + c.amplitude))),
        stream_(seed, Purpose::arrival) {}
  Time next([[maybe_unused]] RequestId request) override {
    for (;;) {
      const RandomBits bits = stream_.bits({.request = candidate_++, .entity = kCandidates});
      clock_.advance(portable::exponential(bits.a) * gap_ns_);
      const double periods = clock_.nanoseconds() * periods_per_ns_ + phase_;
      const double rate = 1 + amplitude_ * std::sin(kTwoPi * (periods - std::floor(periods)));
      if (uniform_unit_interval(bits.b) * (1 + amplitude_) < rate || clock_.is_at_end()) {
        return clock_.now();
      }
    }
  }
  Time now() const override { return clock_.now(); }
  void skip_to(Time target_time) override { clock_.advance_to(target_time); }

 private:
  double amplitude_;
  double periods_per_ns_;
  double phase_;
  double gap_ns_;
  RandomStream stream_;
  std::uint64_t candidate_{};
  SubNanosecondClock clock_;
};

}  // namespace

std::span<const Option> arrival_processes() { return kProcesses; }

void describe_arrival_process_fields(ArrivalsConfig& config, ArrivalProcess process,
                                     Fields& settings) {
  if (process == ArrivalProcess::closed_loop) {
    settings.field("clients", config.clients, "Number of concurrent clients.", {1, 10'000'000});
    settings.field("think_time", config.think_time,
                   "Delay between a reply and the client's next request.");
    settings.field("max_rate", config.max_rate,
                   "Rate limit, summed over all clients, like YCSB's target. Each client follows "
                   "an evenly spaced schedule, and catches up after slow replies. 0: no limit.",
                   {Rate{0}, Rate{1e12}});
    return;
  }
  if (process == ArrivalProcess::diurnal) {
    settings.field("rate", config.rate, "Mean request rate, summed over all clients.");
  } else {
    settings.field(
        "rate", config.rate, config.steps,
        "Mean request rate, summed over all clients. Also accepts steps: [[\"0s\", \"10k/s\"], "
        "[\"1h\", \"30k/s\"]], or a CSV file with the columns time and rate.");
  }
  if (process == ArrivalProcess::on_off) {
    settings.field("on", config.on, "Length of a burst; the run begins with one.");
    settings.field("off", config.off, "Length of the pause between two bursts.");
    settings.field("off_ratio", config.off_ratio,
                   "Rate between bursts, as a ratio of the rate within them.", {0, 1});
    const double on_ns = config.on.nanoseconds().mean();
    if (!(on_ns > 0)) settings.objection("on", "the mean burst length must be above 0");
    for (const auto& [name, mean] :
         {std::pair{"on", on_ns}, std::pair{"off", config.off.nanoseconds().mean()}}) {
      if (std::isinf(mean)) {
        settings.objection(
            name,
            "this distribution has no finite mean, so the mean rate is undefined; a pareto "
            "needs a shape above 1");
      }
    }
  } else if (process == ArrivalProcess::diurnal) {
    settings.field("amplitude", config.amplitude,
                   "Amplitude of the sine, as a fraction of the mean rate.", {0, 1});
    settings.field("period", config.period, "Period of the sine.",
                   {Duration{1'000'000}, Duration::max()});
    settings.field(
        "phase", config.phase,
        "Fraction of the period that has passed when the run begins; at 0 the rate is the mean "
        "and rises.",
        {0, 1});
  }
}

void describe_arrivals(ArrivalsConfig& config, std::string_view name, Fields& settings) {
  auto index = static_cast<std::size_t>(config.process);
  settings.family(name, "process", index, kProcesses, "Arrival process of requests.",
                  [&config](std::size_t chosen) -> Fields::Describe {
                    const auto process = static_cast<ArrivalProcess>(chosen);
                    return [&config, process](Fields& inner) {
                      describe_arrival_process_fields(config, process, inner);
                    };
                  });
  config.process = static_cast<ArrivalProcess>(index);
}

Rate mean_rate(const ArrivalsConfig& config, Duration run_duration) {
  if (config.process == ArrivalProcess::closed_loop) return Rate{0};
  if (!config.steps.steps.empty()) return shardsim::mean_rate(config.steps.steps, run_duration);
  if (config.process != ArrivalProcess::diurnal || run_duration <= Duration{0}) return config.rate;
  const double periods =
      static_cast<double>(run_duration.count()) / static_cast<double>(config.period.count());
  const double swing =
      std::cos(kTwoPi * config.phase) - std::cos(kTwoPi * (config.phase + periods));
  return Rate{config.rate.per_second * (1 + config.amplitude * swing / (kTwoPi * periods))};
}

std::unique_ptr<Arrivals> make_arrivals(const ArrivalsConfig& config, std::uint64_t seed) {
  const bool steps = !config.steps.steps.empty();
  switch (config.process) {
    case ArrivalProcess::poisson:
      if (steps) return std::make_unique<PiecewiseRateArrivals>(config, seed);
      return std::make_unique<PoissonArrivals>(config.rate, seed);
    case ArrivalProcess::constant:
      if (steps) return std::make_unique<PiecewiseRateArrivals>(config, seed);
      return std::make_unique<ConstantRateArrivals>(config.rate);
    case ArrivalProcess::on_off:
      return std::make_unique<PiecewiseRateArrivals>(config, seed);
    case ArrivalProcess::diurnal:
      return std::make_unique<DiurnalArrivals>(config, seed);
    case ArrivalProcess::closed_loop:
      break;
  }
  return nullptr;
}

}  // namespace shardsim::workloads
