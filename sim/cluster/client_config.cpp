#include "sim/cluster/client_config.h"

#include <fmt/format.h>

#include <array>

namespace shardsim {

void BudgetConfig::describe(Fields& f) {
  f.field("share", share, "Retries allowed per request, counted per client zone.", {0, 100});
  f.field("minimum", minimum, "Retry rate that is always allowed, regardless of the request rate.",
          {Rate{0}, Rate{1e9}});
  f.field("window", window, "How long unused retry budget is kept.",
          {Duration{10'000}, Duration::max()});
  if (on && share == 0 && minimum.per_second == 0) {
    f.objection("share", "an empty budget allows no retries; set /clients/retries to 0 instead");
  }
}

void BreakerConfig::describe(Fields& f) {
  static constexpr std::array<Option, 2> kScopes{
      {{"node", "one breaker per client zone and node; when open, clients use other nodes"},
       {"zone", "one breaker per client zone; when open, its clients send nothing"}}};
  f.choice("scope", scope, kScopes, "What one circuit breaker covers.");
  f.field("failures", failures, "Failure ratio within a window that opens the breaker.",
          {0, 1, true});
  f.field("attempts", attempts, "Minimum attempts in a window before the breaker can open.",
          {1, 1'000'000'000});
  f.field("window", window, "Window over which attempts and failures are counted.",
          {Duration{1}, Duration::max()});
  f.field("cool_down", cool_down, "How long the breaker stays open before it admits one probe.",
          {Duration{1}, Duration::max()});
}

void HedgeConfig::describe(Fields& f) {
  f.field("after", after, "Hedge delay: a hedge is sent after this long without a reply.");
  f.field("quantile", quantile,
          "Without `after`, the hedge delay is this latency quantile of the last 1,000 requests.",
          {0.5, 0.999});
  f.field("at_most_extra", at_most_extra, "Hedge budget: hedges allowed per request.",
          {0, 1, true});
  f.field("cancel", cancel, "Tied requests: the node that starts one attempt cancels the other.");
  if (after) f.without_effect("quantile", "the hedge delay is fixed (./after)");
}

void ClientConfig::describe(Fields& f) {
  static constexpr std::array<Option, 4> kJitters{
      {{"equal", "uniform between half the backoff and the full backoff"},
       {"full", "uniform between zero and the full backoff"},
       {"none", "exactly the backoff"},
       {"decorrelated", "uniform between `backoff` and three times the previous wait"}}};
  f.field("timeout", timeout, "Client timeout of one attempt.", {Duration{1}, Duration::max()});
  f.field("batch_timeout", batch_timeout,
          "Timeout of batch work (the operations `batch` and `across`), after which it is not "
          "retried. Unset: it is treated like other requests.");
  if (batch_timeout == Duration{0})
    f.objection("batch_timeout", "every batch request would fail; above 0s");
  f.field("retries", retries, "Maximum retries after the first attempt fails.",
          {0, ClientConfig::kMaxRetries});
  f.field("backoff", backoff, "Backoff before the first retry, before jitter is applied.");
  f.field("backoff_factor", backoff_factor,
          "Exponential backoff: multiplier for each further retry.", {1, 100});
  f.choice("jitter", jitter, kJitters, "How the backoff is randomized.");
  f.optional_object("retry_budget", retry_budget.on,
                    "Limits retries to a share of the requests; if omitted, there is no budget.",
                    [this](Fields& inner) { inner.add(retry_budget); });
  f.optional_object("circuit_breaker", circuit_breaker.on,
                    "Circuit breaker: after many failures, clients stop sending for a while.",
                    [this](Fields& inner) { inner.add(circuit_breaker); });
  f.optional_object("hedge", hedge.on,
                    "Hedged reads (speculative retry): a slow read is also sent to another node.",
                    [this](Fields& inner) { inner.add(hedge); });
  f.field(
      "count", count,
      "Number of independent clients. Each knows only its own requests when it chooses a replica "
      "(/store/replication/replica_choice). Unset: the clients of a zone share one view.",
      {1, 10'000});
  if (count && *count < zones) {
    f.objection("count",
                fmt::format("each of the {} zones (/cluster/topology) needs a client; at least {}",
                            zones, zones));
  }
  if (retries == 0) {
    for (const char* name : {"backoff", "jitter", "retry_budget"}) {
      f.without_effect(name, "there are no retries (/clients/retries)");
    }
  }
  if (retries <= 1) {
    f.without_effect("backoff_factor", "there is no second retry (/clients/retries)");
  } else if (jitter == Jitter::decorrelated) {
    f.without_effect("backoff_factor",
                     "decorrelated jitter has its own growth rule (/clients/jitter)");
  }
  if (hedge.on && hedge.after && *hedge.after >= timeout) {
    f.objection(
        "hedge/after",
        "the first attempt times out before the hedge is sent; use less than /clients/timeout");
  }
}

}  // namespace shardsim
