#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <numeric>
#include <optional>
#include <string>
#include <vector>

#include "models/lab/studies.h"
#include "models/placement/choices.h"
#include "sim/config/fields.h"
#include "sim/config/readable.h"
#include "sim/metrics/load.h"
#include "workloads/zipf.h"

namespace shardsim::study {

namespace {

enum class Scheme : std::uint8_t { key_grouping, partial_key_grouping, d_choices, w_choices };
constexpr std::array<Option, 4> kSchemes{
    {{"key_grouping", "each key has one worker, by its hash"},
     {"partial_key_grouping", "each message goes to the less loaded of its key's two workers"},
     {"d_choices",
      "as partial_key_grouping, but hot keys (the head) have as many workers as they need"},
     {"w_choices", "as partial_key_grouping, but hot keys (the head) may go to every worker"}}};

struct StreamPartitioning {
  Scheme scheme{Scheme::partial_key_grouping};
  std::uint32_t workers{50};
  std::uint64_t keys{10'000};
  double zipf{1.0};
  std::uint64_t messages{2'000'000};
  std::optional<double> theta;
  double epsilon{1e-4};
  bool distinct{true};

  double hot_key_share_threshold() const { return theta.value_or(1.0 / (5.0 * workers)); }

  void describe(Fields& settings);
};
void StreamPartitioning::describe(Fields& settings) {
  settings.choice("scheme", scheme, kSchemes, "How messages are routed to workers.");
  settings.field("workers", workers, "Number of identical workers.", {2, 10'000});
  settings.field("keys", keys, "Number of keys in the stream.", {1, 100'000'000});
  settings.field("zipf", zipf, "Zipf exponent of key popularity; 0 is uniform.",
                 {0, workloads::Zipf::kMaxExponent});
  settings.field("messages", messages, "Number of messages, routed sequentially.",
                 {1, 100'000'000'000});
  settings.field(
      "theta", theta,
      "Minimum message share of a hot (head) key; by default 1 / (5 workers). The study uses "
      "exact shares, which a real system would estimate.",
      {1e-9, 1});
  settings.field("epsilon", epsilon,
                 "d_choices: how far above 1 / workers a worker's share may be.", {0, 1});
  settings.field(
      "distinct", distinct,
      "Whether the workers of a key are distinct; otherwise its hashes are independent and may "
      "collide.");
}
std::vector<std::string> parameter_errors(const StreamPartitioning& params) {
  constexpr double kMaxStates = 1e9;
  if (params.workers / params.hot_key_share_threshold() <= kMaxStates) return {};
  return {fmt::format("/lab/theta: {} allows {} hot keys, each tracking {} workers; at least {}",
                      params.hot_key_share_threshold(),
                      plain_number(1 / params.hot_key_share_threshold(), 3), params.workers,
                      plain_number(params.workers / kMaxStates, 3))};
}

/// Sends messages to workers, and records which workers have seen which key.
class StreamMessageRouter {
 public:
  StreamMessageRouter(const StreamPartitioning& params, std::uint64_t seed)
      : p_(params),
        zipf_(params.keys, params.zipf),
        draws_(seed, Purpose::route),
        keys_(seed, Purpose::key) {
    std::vector<double> head;
    if (params.scheme == Scheme::d_choices || params.scheme == Scheme::w_choices) {
      for (double share = 1; head.size() < params.keys; head.push_back(share)) {
        share = zipf_.probability_of_rank(head.size());
        if (share < params.hot_key_share_threshold()) break;
      }
    }
    head_ = compute_hot_key_choices(head, params.workers, params.epsilon);
    if (params.scheme == Scheme::w_choices) head_.choices = params.workers;
    if (params.scheme == Scheme::key_grouping) head_.choices = 1;
    all_.resize(params.workers);
    std::iota(all_.begin(), all_.end(), 0U);
    for (std::uint64_t key = 0; key < head_.keys && head_.choices < params.workers; ++key) {
      head_workers_.emplace_back(head_.choices);
      draw_choices(draws_, key, params.workers, params.distinct, head_workers_.back());
    }
    loads_.resize(params.workers);
    seen_by_head_.resize(head_.keys * params.workers);
    seen_.resize(params.keys);
  }

  void route_message(std::uint64_t message) {
    const std::uint64_t key = zipf_.draw(keys_, RequestId{message});
    if (key < head_.keys) {
      // A popular key may go to the workers in head_workers_, or to all workers if head_workers_ is
      // empty.
      const std::span<const std::uint32_t> choices =
          head_workers_.empty() ? all_ : head_workers_[key];
      const std::uint32_t worker = least_loaded<std::uint64_t>(choices, loads_);
      ++loads_[worker];
      seen_by_head_[key * p_.workers + worker] = true;
      return;
    }
    std::array<std::uint32_t, 2> drawn{};
    const auto choices = std::span{drawn}.first(std::min(head_.choices, 2U));
    draw_choices(draws_, key, p_.workers, p_.distinct, choices);
    const std::uint32_t worker = least_loaded<std::uint64_t>(choices, loads_);
    ++loads_[worker];
    seen_[key] |= static_cast<std::uint8_t>(worker == drawn[0] ? 1 : 2);
  }

  const HeadChoices& hot_key_worker_choices() const { return head_; }
  double hottest_key_share() const { return zipf_.probability_of_rank(0); }
  std::vector<double> worker_loads() const { return {loads_.begin(), loads_.end()}; }
  /// The number of (key, worker) pairs that hold state.
  std::uint64_t key_worker_pair_count() const {
    std::uint64_t sum = static_cast<std::uint64_t>(std::ranges::count(seen_by_head_, true));
    for (const std::uint8_t workers : seen_) sum += static_cast<unsigned>(std::popcount(workers));
    return sum;
  }
  std::uint64_t distinct_key_count() const {
    std::uint64_t keys = static_cast<std::uint64_t>(
        std::ranges::count_if(seen_, [](std::uint8_t workers) { return workers != 0; }));
    for (std::uint64_t key = 0; key < head_.keys; ++key) {
      const auto row = seen_by_head_.begin() + static_cast<std::ptrdiff_t>(key * p_.workers);
      keys += std::find(row, row + p_.workers, true) != row + p_.workers ? 1 : 0;
    }
    return keys;
  }

 private:
  const StreamPartitioning& p_;
  workloads::Zipf zipf_;
  RandomStream draws_;
  RandomStream keys_;
  HeadChoices head_;
  std::vector<std::uint32_t> all_;
  /// Indexed by head key (see HeadChoices): the workers that its messages may go to. Empty if they
  /// may go to all workers.
  std::vector<std::vector<std::uint32_t>> head_workers_;
  std::vector<std::uint64_t> loads_;
  /// A row for each head key, a column for each worker: whether the worker has seen the key.
  std::vector<bool> seen_by_head_;
  /// Indexed by tail key: bit 0 is set if the first of the key's two workers has seen the key, bit
  /// 1 if the second has.
  std::vector<std::uint8_t> seen_;
};

struct StreamAnswer {
  double workers{};
  double max_over_mean{};
  double cv{};
  double hottest{};
  HeadChoices head{};
  std::uint64_t states{};
  std::uint64_t keys_seen{};
};

StreamAnswer compute_study_result(const StreamPartitioning& params, const StudyInput& input) {
  StreamMessageRouter stream{params, input.seed};
  for (std::uint64_t message = 0; message < params.messages; ++message) {
    report_progress(input, message, params.messages);
    stream.route_message(message);
  }
  const Imbalance spread = imbalance(stream.worker_loads());
  return {.workers = static_cast<double>(params.workers),
          .max_over_mean = spread.max_over_mean,
          .cv = spread.cv,
          .hottest = stream.hottest_key_share(),
          .head = stream.hot_key_worker_choices(),
          .states = stream.key_worker_pair_count(),
          .keys_seen = stream.distinct_key_count()};
}

void emit_study_metrics(const StreamAnswer& answer, MetricSink& metrics) {
  metrics.number("max_over_mean", answer.max_over_mean,
                 "Load imbalance: max/mean messages per worker.", kAtLeastOne);
  metrics.called("the imbalance (max/mean)", "", "max/mean");
  metrics.number(
      "max_over_mean_floor", std::max(1.0, answer.workers * answer.hottest / answer.head.choices),
      "Lower bound on the expected max_over_mean: the hottest key, split evenly over its workers.");
  metrics.called("the lower bound on imbalance (max/mean)", "", "max/mean bound");
  metrics.number("imbalance", (answer.max_over_mean - 1) / answer.workers,
                 "I(m): the largest worker share of the messages, minus 1 / workers.");
  metrics.number("load_cv", answer.cv, "Coefficient of variation of messages per worker.");
  metrics.called("the load's coefficient of variation", "", "load cv");
  metrics.number("hottest_key_share", answer.hottest,
                 "The most popular key's share of the messages.", kFraction);
  metrics.integer("choices", answer.head.choices,
                  "Candidate workers per hot key; per key for schemes without a head.");
  metrics.called("the number of workers that a hot key may go to", "", "workers of a hot key");
  metrics.object(
      "head", "Hot keys, whose share is at least theta; only under d_choices and w_choices.", [&] {
        metrics.integer("keys", answer.head.keys, "Number of hot keys.");
        metrics.number("messages_share", answer.head.share, "The hot keys' share of all messages.",
                       kFraction);
      });
  metrics.object("memory", "Per-key state held by the workers.", [&] {
    metrics.integer("states", answer.states, "Number of (key, worker) pairs that hold state.");
    metrics.integer("keys", answer.keys_seen, "Distinct keys seen.");
    metrics.number("states_per_key",
                   static_cast<double>(answer.states) / static_cast<double>(answer.keys_seen),
                   "Mean number of workers with state for a key: 1 under key grouping.");
  });
}

}  // namespace

constinit const StudyKind stream_partitioning{
    .name = "stream_partitioning",
    .summary = "load balance of a skewed stream over workers with per-key state",
    .theory =
        "The most loaded worker has n p_1 times the mean or more under key grouping, n p_1 / 2 "
        "under partial key grouping, which fails from p_1 > 2/n on; D-Choices and W-Choices are "
        "even.",
    .source =
        "Nasir et al., The power of both choices, ICDE 2015; Nasir et al., When two choices "
        "are not enough, ICDE 2016",
    .make = &StudyOf<StreamPartitioning, StreamAnswer>::make,
    .main_metric = "/metrics/max_over_mean"};

}  // namespace shardsim::study
