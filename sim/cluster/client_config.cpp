#include "sim/cluster/client_config.h"

#include <array>

namespace shardsim {

void BudgetConfig::describe(Fields& f) {
  f.field("share", share, "Retries allowed for each request of a zone's clients.", {0, 100});
  f.field("minimum", minimum, "Retries allowed in any case.", {Rate{0}, Rate{1e9}});
  f.field("window", window, "How long what a request allows may be saved up.",
          {Duration{10'000}, Duration::max()});
  if (on && share == 0 && minimum.per_second == 0) {
    f.objection("share", "a budget of nothing allows no retry: say so by /clients/retries 0");
  }
}

void BreakerConfig::describe(Fields& f) {
  static constexpr std::array<Option, 2> kScopes{
      {{"node", "one for each zone's clients and each node: they go round the node"},
       {"zone", "one for each zone's clients: they send nothing"}}};
  f.choice("scope", scope, kScopes, "What a breaker stands for.");
  f.field("failures", failures, "Share of a window's attempts that must have failed to open it.",
          {0, 1, true});
  f.field("attempts", attempts, "A window with fewer attempts opens nothing.", {1, 1'000'000'000});
  f.field("window", window, "Over which attempts are counted.", {Duration{1}, Duration::max()});
  f.field("cool_down", cool_down, "Open for this long; then one attempt tries.",
          {Duration{1}, Duration::max()});
}

void HedgeConfig::describe(Fields& f) {
  f.field("after", after, "A second attempt is sent after this long without an answer.");
  f.field("quantile", quantile,
          "Without `after`: once it took longer than this share of the last 1,000 requests.",
          {0.5, 0.999});
  f.field("at_most_extra", at_most_extra, "Second attempts allowed for each request.",
          {0, 1, true});
  f.field("cancel", cancel,
          "Tied: the node that begins to work on one of the two calls the other off.");
  if (after) f.without_effect("quantile", "the time is given (./after)");
}

void ClientConfig::describe(Fields& f) {
  static constexpr std::array<Option, 4> kJitters{
      {{"equal", "half of the wait to all of it"},
       {"full", "none of it to all of it"},
       {"none", "the wait itself"},
       {"decorrelated", "backoff to three times the wait before"}}};
  f.field("timeout", timeout, "A client gives an attempt up after this long.",
          {Duration{1}, Duration::max()});
  f.field("retries", retries, "Further attempts after the first one failed.",
          {0, ClientConfig::kMaxRetries});
  f.field("backoff", backoff, "Wait before the first retry, before jitter.");
  f.field("backoff_factor", backoff_factor, "Each further wait is this much longer.", {1, 100});
  f.choice("jitter", jitter, kJitters, "What chance makes of a wait.");
  f.optional_object("retry_budget", retry_budget.on,
                    "No more retries than a share of the requests; without it there is no limit.",
                    [this](Fields& inner) { inner.add(retry_budget); });
  f.optional_object("circuit_breaker", circuit_breaker.on,
                    "Clients that see many failures send nothing for a while.",
                    [this](Fields& inner) { inner.add(circuit_breaker); });
  f.optional_object("hedge", hedge.on,
                    "A second attempt of reads at another node while the first goes on.",
                    [this](Fields& inner) { inner.add(hedge); });
  if (retries == 0) {
    for (const char* name : {"backoff", "jitter", "retry_budget"}) {
      f.without_effect(name, "there are no retries (/clients/retries)");
    }
  }
  if (retries <= 1) {
    f.without_effect("backoff_factor", "there is no second retry (/clients/retries)");
  } else if (jitter == Jitter::decorrelated) {
    f.without_effect("backoff_factor", "decorrelated waits grow by themselves (/clients/jitter)");
  }
  if (hedge.on && hedge.after && *hedge.after >= timeout) {
    f.objection("hedge/after", "the first attempt is given up before (/clients/timeout); less");
  }
}

}  // namespace shardsim
