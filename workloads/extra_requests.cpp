#include "workloads/extra_requests.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/engine/portable_math.h"
#include "workloads/mix.h"

namespace shardsim::workloads {

void ExtraConfig::describe(Fields& settings, std::span<const Operation> operations) {
  settings.field("at", at, "When they begin; by default with the challenge.");
  settings.field("for", lasting, "How long they last; by default to the end.",
                 {Duration{1}, std::chrono::hours{24 * 366}});
  from = at.value_or(settings.challenge_start().value_or(from));
  settings.field("operation", operation, "The operation, which need not be in the mix.");
  settings.field("share", share, "Their rate as a multiple of the workload's; Poisson arrivals.",
                 {0, 1000, true});
  settings.field("rate", rate,
                 "Their rate, instead of a share; evenly spaced, like a scheduled job.",
                 {Rate{0}, Rate{1e12}});
  settings.field(
      "keys", keys,
      "Number of keys that get all these requests, each in one partition of what the "
      "operation reads, such as one tag. Keys with 1% of the normal requests come first, "
      "and then random ones. If omitted, keys are drawn as usual.",
      {1, 1'000'000});
  if (share.has_value() == (rate.per_second > 0))
    settings.objection("share", R"(give either a "share", such as 0.3, or a "rate")");
  std::vector<std::string_view> allowed;
  for (const Operation& o : operations) {
    if (!o.new_key) allowed.push_back(o.name);
  }
  if (!std::ranges::contains(allowed, operation)) {
    settings.objection("operation",
                       fmt::format(R"("{}" is no operation on existing keys; one of {})", operation,
                                   fmt::join(allowed, ", ")));
  }
}

ExtraRequests::ExtraRequests(std::span<const ExtraConfig> entries, Rate base_rate,
                             std::uint64_t key_count, std::uint64_t large_key_count,
                             const WorkloadInput& input)
    : key_count_(key_count),
      large_key_count_(large_key_count),
      stream_(input.seed, Purpose::extra),
      window_start_(kStart + input.window_start.value_or(0ns)),
      window_end_(kStart + input.duration) {
  for (const ExtraConfig& entry : entries) {
    const double per_s = entry.share ? *entry.share * base_rate.per_second : entry.rate.per_second;
    if (per_s <= 0) continue;
    const OperationId operation = find_operation(input.operations, entry.operation).value();
    Source& source = sources_.emplace_back(
        Source{.operation = operation,
               .per_s = per_s,
               .is_poisson = entry.share.has_value(),
               .hot_keys = entry.keys.value_or(0),
               .is_batch = input.operations[operation.index()].is_batch,
               .from = kStart + entry.from,
               .until = entry.lasting ? kStart + entry.from + *entry.lasting : kNever});
    // A rare batch job starts in the measured window, so that it runs only once.
    if (source.is_batch && per_s * seconds(window_end_ - window_start_) < 1)
      source.from = std::max(source.from, window_start_);
  }
  find_next_time();
}

Time ExtraRequests::Source::next() const {
  constexpr double kMaxNs = 4e18;
  const Time time = from + Duration{static_cast<std::int64_t>(std::min(next_ns, kMaxNs))};
  return time < until ? time : kNever;
}

void ExtraRequests::find_next_time() {
  next_time_ = kNever;
  for (const Source& source : sources_) next_time_ = std::min(next_time_, source.next());
}

ExtraRequests::Arrival ExtraRequests::take_next() {
  const auto source = std::ranges::find(sources_, next_time_, &Source::next);
  const auto entry = static_cast<std::uint32_t>(source - sources_.begin());
  const RandomBits bits = stream_.bits({.request = source->sent++, .entity = entry});
  source->next_ns += (source->is_poisson ? portable::exponential(bits.a) : 1) * 1e9 / source->per_s;
  if (source->is_batch && next_time_ < window_start_ && source->next() >= window_end_)
    source->next_ns = static_cast<double>((window_start_ - source->from).count());
  find_next_time();
  if (source->hot_keys == 0) return {.operation = source->operation};
  // All entries share one sequence of hot keys, so that a key can be both read and written.
  const DrawKey hot{.request = uniform_int_below(bits.b, source->hot_keys), .attempt = 1};
  if (hot.request < large_key_count_) return {source->operation, hot.request};
  return {source->operation, uniform_int_below(stream_.bits(hot).a, key_count_)};
}

void ExtraRequests::skip_to(Time time) {
  for (std::uint32_t entry = 0; entry < sources_.size(); ++entry) {
    Source& source = sources_[entry];
    const double gaps = std::max(0.0, seconds(time - source.from)) * source.per_s;
    const RandomBits bits = stream_.bits({.request = source.sent++, .entity = entry});
    const double next = source.is_poisson ? gaps + portable::exponential(bits.a) : std::ceil(gaps);
    // Rounding must not lead before `time`.
    source.next_ns =
        std::max(next * 1e9 / source.per_s, static_cast<double>((time - source.from).count()));
  }
  find_next_time();
}

double ExtraRequests::expected_until(Time end_time, std::optional<OperationId> operation) const {
  double requests = 0;
  for (const Source& source : sources_) {
    if (end_time > source.from && operation.value_or(source.operation) == source.operation)
      requests += std::max(source.per_s * seconds(std::min(end_time, source.until) - source.from),
                           source.is_batch ? 1.0 : 0.0);
  }
  return requests;
}

}  // namespace shardsim::workloads
