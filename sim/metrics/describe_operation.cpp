#include <fmt/format.h>

#include <array>
#include <cmath>
#include <string>

#include "sim/metrics/describe_metrics.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {
namespace {

struct Percentile {
  double q;
  const char* name;
  const char* title;
  const char* label;
};
constexpr std::array kPercentiles{
    Percentile{0.5, "p50", "p50", "Median"},     Percentile{0.9, "p90", "p90", "p90"},
    Percentile{0.95, "p95", "p95", "p95"},       Percentile{0.99, "p99", "p99", "p99"},
    Percentile{0.999, "p999", "p99.9", "p99.9"}, Percentile{0.9999, "p9999", "p99.99", "p99.99"},
};

/// Label templates for a duration metric; "{}" is replaced by "p99", "mean" or "max".
struct DurationLabels {
  std::string phrase{};
  std::string title{};
};

/// Describes the mean, percentiles and maximum of a duration, over all requests (`all_requests`) or
/// only completed ones.
void describe_duration_distribution(const KaplanMeier& times, bool all_requests,
                                    const DurationLabels& labels, MetricSink& sink) {
  const auto called = [&](const char* which) {
    sink.called(labels.phrase.empty() ? "" : fmt::format(fmt::runtime(labels.phrase), which),
                fmt::format(fmt::runtime(labels.title), which));
  };
  const Range<double> range = all_requests ? kLatency : Range<double>{};
  const std::string whose = all_requests ? "the requests" : "the completed requests";
  const char* note = all_requests ? "; failed requests count as infinite" : "";
  const double longest = microseconds(times.max_duration());
  sink.number("mean", std::isfinite(longest) ? times.mean_ns() * 1e-3 : longest,
              fmt::format("Mean over {}{}.", whose, note), range);
  called("mean");
  for (const Percentile& p : kPercentiles) {
    sink.number(p.name, microseconds(times.percentile(p.q)),
                fmt::format("{} over {}{}.", p.label, whose, note), range);
    called(p.title);
  }
  sink.number("max", longest, fmt::format("Maximum over {}{}.", whose, note), range);
  called("max");
}

void describe_latency_breakdown(const PartsByLatency& parts, double latency_quantile,
                                MetricSink& sink) {
  const PartsByLatency::Means m = parts.mean_parts_above(latency_quantile);
  sink.number("client_wait", m[0] * 1e-3,
              "Client-side wait, from the intended start to the first send.");
  sink.number("network", m[1] * 1e-3, "Network time, in transit and at interfaces.");
  sink.number("queue", m[2] * 1e-3, "Queueing for a CPU core.");
  sink.number("service", m[3] * 1e-3, "Service time on a CPU core.");
  sink.number("retry", m[4] * 1e-3, "Time spent on failed attempts and backoff.");
  sink.number("straggler", m[5] * 1e-3,
              "Straggler wait: from the first response of a fan-out to the one that completed it.");
  sink.number("lock", m[6] * 1e-3, "Waiting for row locks, plus /cluster/node/lock_hold.");
}

void describe_latency(const OperationRecord& operation_record, const KaplanMeier& times,
                      const OperationLabels& labels, MetricSink& sink) {
  sink.members_called(labels.title);
  describe_duration_distribution(times, true,
                                 {.phrase = fmt::format("the {{}} latency of {}", labels.all),
                                  .title = fmt::format("{} {{}}", labels.title)},
                                 sink);
  sink.object("completed", "Latency of completed requests only.", [&] {
    describe_duration_distribution(
        KaplanMeier{operation_record.latency, {}}, false,
        {.phrase = fmt::format("the {{}} latency of completed {}", labels.several),
         .title = fmt::format("{} {{}} completed", labels.title)},
        sink);
  });
  std::vector<std::vector<double>> pairs;
  for (const Histogram::Bucket& b : operation_record.latency.buckets()) {
    pairs.push_back({microseconds(b.last), static_cast<double>(b.count)});
  }
  sink.rows("histogram", pairs,
            "Latency histogram as pairs [upper, count]: `count` completed requests had a latency "
            "above 0.992 * `upper` and at most `upper`.");
}

}  // namespace

OperationRates rates_of_operation(const Recorder& run, OperationId operation) {
  const OperationRecord& record = run.operation(operation);
  const std::vector<std::uint32_t>& batches = run.setup().records_per_request;
  const std::uint64_t records = batches.empty() ? 1 : batches[operation.index()];
  const double sending_s = measured_sending_duration_s(run);
  return {ratio(records * record.offered, sending_s),
          ratio(records * (record.completed() + record.completed_from_warmup), sending_s)};
}

OperationRates rates_of_all_operations(const Recorder& run) {
  OperationRates all;
  for (std::size_t i = 0; i < run.operation_count(); ++i) {
    const OperationRates own = rates_of_operation(run, OperationId{static_cast<std::uint8_t>(i)});
    all.offered_per_s += own.offered_per_s;
    all.completed_per_s += own.completed_per_s;
  }
  return all;
}

void describe_operation(const OperationRecord& operation_record, OperationRates rates,
                        const Recorder& run, MetricSink& sink, const OperationLabels& labels) {
  const std::string title{labels.title};
  const std::string of = fmt::format(" of {}", labels.all);
  sink.members_called(title);
  const auto mean = [](std::uint64_t sum, std::uint64_t n) {
    return n == 0 ? kUnknown : static_cast<double>(sum) / static_cast<double>(n);
  };
  sink.integer("offered", operation_record.offered,
               "Requests with an intended start in the measurement window; equals completed + "
               "failed/total + in_flight.");
  sink.integer("completed", operation_record.completed(), "Offered requests that succeeded.");
  sink.more_is_better();
  sink.object("failed", "Offered requests that failed, by the error of their last attempt.", [&] {
    sink.members_called(title);
    sink.integer("total", operation_record.failed(), "All failed requests.");
    const auto called = [&](const char* which, const char* column) {
      sink.called(
          fmt::format("the number of {} requests{}", which, labels.all == "requests" ? "" : of),
          fmt::format("{} {}", title, column));
    };
    called("failed", "failed");
    sink.integer("timeout", operation_record.ended[static_cast<std::size_t>(Failure::timeout)],
                 "Requests that timed out.");
    called("timed-out", "timeout");
    sink.integer("rejected", operation_record.ended[static_cast<std::size_t>(Failure::rejected)],
                 "Requests rejected by a full queue.");
    called("rejected", "rejected");
    sink.integer(
        "throttled", operation_record.ended[static_cast<std::size_t>(Failure::throttled)],
        "Requests throttled because their partition's provisioned capacity was exhausted.");
    called("throttled", "throttled");
    if (labels.all == kAllOperations.all)
      sink.mark_as_harm({HarmKind::failed_requests, "throttled requests"});
    sink.integer("unavailable",
                 operation_record.ended[static_cast<std::size_t>(Failure::unavailable)],
                 "Requests that failed because too few replicas were marked up.");
    called("unavailable", "unavailable");
  });
  sink.integer("in_flight", operation_record.in_flight(),
               "Offered requests still in flight at the end of the run.");
  const KaplanMeier times = latency_distribution_of(operation_record, run.run_end_time());
  sink.number("error_fraction", times.never_completed_fraction(),
              "Fraction of requests that failed or never completed; percentiles that fall among "
              "them are infinite.",
              kFraction);
  sink.called(fmt::format("the share of {} that never completed", labels.all), title + " errors");
  if (labels.all == kAllOperations.all) sink.mark_as_harm({HarmKind::failed_requests, "errors"});
  sink.number("offered_per_s", rates.offered_per_s,
              "Offered load in the unit of the stated rate: a write of write_batch records counts "
              "that many times.");
  sink.called("", title + " offered/s");
  sink.more_is_better();
  sink.number("throughput_per_s", rates.completed_per_s,
              "Successes in the measurement window, whenever they started, in the same unit.");
  sink.called("the throughput" + of, title + " throughput/s");
  sink.more_is_better();
  sink.number("goodput_per_s", rates.completed_per_s, "The same as throughput_per_s.");
  sink.called("the goodput" + of, title + " goodput/s");
  sink.more_is_better();
  sink.object("latency_us",
              "Latency from the intended start to the response. Failed requests count as infinite, "
              "and requests in flight at the end of the run as longer than their age (censored).",
              [&] { describe_latency(operation_record, times, labels, sink); });
  sink.object("service_time_us",
              "Response time of the last attempt of completed requests. This is what a closed-loop "
              "client would report.",
              [&] {
                describe_duration_distribution(KaplanMeier{operation_record.service_time, {}},
                                               false, {.title = title + " service {}"}, sink);
              });
  sink.object(
      "latency_parts_us", "Breakdown of latency_us/completed; the components add up to it.", [&] {
        sink.members_called(title);
        sink.object("all", "Means over all completed requests.",
                    [&] { describe_latency_breakdown(operation_record.parts, 0, sink); });
        sink.object("slowest_1_percent",
                    "Means over the slowest 1% of completed requests (tail latency), chosen to "
                    "within an eighth of their latency.",
                    [&] { describe_latency_breakdown(operation_record.parts, 0.99, sink); });
      });
  sink.number("partitions_touched",
              mean(operation_record.partitions_touched, operation_record.completed()),
              "Fan-out: mean number of partitions touched per completed request.");
  sink.called(fmt::format("the number of partitions touched per {}", labels.one),
              title + " partitions");
  sink.number(
      "attempts",
      mean(operation_record.attempts, operation_record.completed() + operation_record.failed()),
      "Mean attempts per finished request.");
}

KaplanMeier latency_distribution_of(const OperationRecord& record, Time end) {
  return {record.latency, record.open.in_flight_ages(end), record.failed()};
}

OperationRecord merged_operation_record(const Recorder& recorder) {
  OperationRecord all;
  for (std::size_t i = 0; i < recorder.operation_count(); ++i) {
    const OperationRecord& r = recorder.operation(OperationId{static_cast<std::uint8_t>(i)});
    all.offered += r.offered;
    for (std::size_t f = 0; f < kFailures; ++f) all.ended[f] += r.ended[f];
    all.attempts += r.attempts;
    all.partitions_touched += r.partitions_touched;
    all.failed_ns += r.failed_ns;
    all.latency.merge(r.latency);
    all.service_time.merge(r.service_time);
    all.parts.merge(r.parts);
    all.open.merge(r.open);
    all.completed_from_warmup += r.completed_from_warmup;
  }
  return all;
}

}  // namespace shardsim
