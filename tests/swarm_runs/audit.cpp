#include "tests/swarm_runs/audit.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>

#include "sim/cluster/cluster.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/workload.h"
#include "sim/engine/simulation.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/metric_sinks.h"
#include "tests/swarm_runs/ranges.h"

namespace shardsim::swarm {

namespace {

// This many keys are read back at the end, enough to ask each node many times.
constexpr std::size_t kKeysReadBack = 200;
// With more keys than this, the audit does not compare the nodes of each key at the start and at
// the end.
constexpr double kKeysCounted = 100'000;
// If a run is not over after this time, something waits forever.
constexpr Duration kPatience = 3600s;

/// Reads keys as a persistent client that waits between attempts. A node with a short queue may
/// refuse many attempts in a row while anti-entropy keeps it busy.
class Reader {
 public:
  Reader(RunParts& run, OperationId get) : run_(run), get_(get) {}
  Simulation& simulation() { return run_.simulation; }

  struct Answer {
    bool done{};
    bool answered{};
    std::uint64_t version{};
  };
  /// Reads the record that the request `asked` was about.
  Process read(Request asked, std::uint64_t number, Answer* answer) {
    Attempt attempt;
    attempt.request.id = RequestId{(std::uint64_t{1} << 62) | number};
    attempt.request.key = asked.key;
    attempt.request.detail() = asked.detail();
    attempt.request.value_size = Bytes{1};
    attempt.request.operation = get_;
    TimeoutList& patience = run_.simulation.timeouts(10s);
    for (; attempt.number < 30 && !answer->answered; ++attempt.number) {
      attempt.sent = run_.simulation.now();
      Join<Reply> reply{run_.simulation, 1};
      run_.system.serve(attempt, reply.branch());
      const Joined how = co_await reply.first(patience);
      if (how == Joined::reached && reply.answers()[0].failure == Failure::none) {
        answer->answered = true;
        answer->version = reply.answers()[0].version;
      } else {
        co_await run_.simulation.delay(Duration{7ms} * (attempt.number + 1));
      }
    }
    answer->done = true;
  }
  Answer wait_for(const Request& asked, std::uint64_t number) {
    Answer answer;
    read(asked, number, &answer);
    while (!answer.done) run_.simulation.run_until(run_.simulation.now() + 10ms);
    return answer;
  }

 private:
  RunParts& run_;
  OperationId get_;
};

}  // namespace

std::size_t Audit::story_of(const Request& request) {
  const Key key = promise_.orders ? request.detail() : request.key;
  const auto [at, fresh] = story_index_.try_emplace(key.hash, stories_.size());
  if (fresh) {
    stories_.emplace_back().key = key;
    stories_.back().request = request;
  }
  return at->second;
}

void Audit::note_first_holders(const Key& key, Time since) {
  const auto [at, fresh] = first_holders_.try_emplace(key.hash);
  if (!fresh) return;
  at->second = {.key = key, .since = since};
  for (const HeldCopy& c : system_->copies_of({.key = key})) at->second.nodes.push_back(c.node);
}

void Audit::begun(RunParts run) {
  workload_ = &run.workload;
  system_ = &run.system;
  if (const auto* feed = dynamic_cast<const FeedStream*>(&run.workload))
    feed_.emplace(feed->graph());
  // With anti-entropy, one process for each table waits for the next round. No client has begun
  // yet, so the frames in use now may already belong to the first round.
  frames_ = promise_.anti_entropy ? promise_.tables() : run.simulation.frames().in_use();
  if (run.workload.name_of({}).starts_with("video")) videos_.emplace();
  if (promise_.orders || promise_.things || run.workload.key_count() > kKeysCounted) return;
  for (std::uint64_t i = 0; i < static_cast<std::uint64_t>(run.workload.key_count()); ++i) {
    note_first_holders(run.workload.key(i).value(), kStart);
  }
}

void Audit::offered(const Request& request) {
  ++requests_;
  books_.resize(promise_.operations.size());
  ++books_[request.operation.index()].offered;
  if (feed_) feed_->offered(request);
  if (!first_holders_.empty() && promise_.operations[request.operation.index()].new_key) {
    note_first_holders(request.key, request.intended_start);
  }
  Open asked;
  const auto ask = [&](const Request& one) {
    const std::size_t story = story_of(one);
    asked.push_back({story, stories_[story].acknowledged});
  };
  if (has_several(request.operation)) {
    Request one = request;
    for (std::uint32_t i = 0; i < request.rows; ++i) {
      if (i > 0) one.key = workload_->further_key(request, i);
      ask(one);
    }
  } else {
    ask(request);
  }
  const bool fresh = open_.try_emplace(request.id.value, std::move(asked)).second;
  if (!fresh) broken("books", fmt::format("request {} was sent twice", request.id.value));
}

std::string Audit::told(const Request& request, Time end) const {
  return fmt::format("{} {} of key {:016x}, which ended {} ns after the start, ",
                     promise_.operations[request.operation.index()].name, request.id.value,
                     promise_.orders ? request.detail().hash : request.key.hash,
                     (end - kStart).count());
}

void Audit::finished(const Attempt& last, const Reply& reply, Time end) {
  const Request& request = last.request;
  const auto at = open_.find(request.id.value);
  if (at == open_.end()) {
    broken("books", fmt::format("request {} ended twice, or never began", request.id.value));
    return;
  }
  if (videos_) videos_->finished(last, reply);
  const Open asked = std::move(at->second);
  open_.erase(at);
  Books& books = books_[request.operation.index()];
  if (feed_) {
    if (std::string wrong = feed_->finished(request, reply); !wrong.empty()) broken("seen", wrong);
  }
  if (!reply.good()) {
    ++books.failed;
    if (!is_write(request.operation)) return;
    for (const Asked& key : asked) stories_[key.story].unknown_writes += last.attempts;
    return;
  }
  ++books.completed;
  if (promise_.things) return;
  if (promise_.orders) {
    // Each table has its own versions, so the audit only checks whether the order is there.
    if (is_write(request.operation)) stories_[asked.front().story].acknowledged = 1;
  } else if (is_read(request.operation)) {
    check_read(request, asked, reply, end);
  } else if (is_write(request.operation)) {
    check_write(last, asked, reply, end);
  }
}

void Audit::check_read(const Request& request, const Open& asked, const Reply& reply, Time end) {
  const std::uint64_t newest = std::ranges::max(asked, {}, &Asked::acknowledged).acknowledged;
  if (promise_.quorums_meet() && (reply.version < newest || reply.stale > Duration{0})) {
    broken("fresh", told(request, end) +
                        fmt::format("gave version {}, but {} had been acknowledged before it "
                                    "began; the store says that an answer was {} ns old",
                                    reply.version, newest, reply.stale.count()));
  }
  if (reply.version == 0) return;
  if (!has_several(request.operation)) {
    stories_[asked.front().story].seen.insert(reply.version);
    return;
  }
  const auto writer = written_.find(reply.version);
  if (writer == written_.end() || writer->second == kOneOfSeveral ||
      std::ranges::find(asked, writer->second, &Asked::story) != asked.end()) {
    return;
  }
  broken("true", told(request, end) +
                     fmt::format("gave version {}, which was written to key {:016x}; it did not "
                                 "ask for that",
                                 reply.version, stories_[writer->second].key.hash));
}

void Audit::check_write(const Attempt& last, const Open& asked, const Reply& reply, Time end) {
  const std::uint64_t newest = std::ranges::max(asked, {}, &Asked::acknowledged).acknowledged;
  if (reply.version <= newest) {
    broken("ordered",
           told(last.request, end) +
               fmt::format("got version {}, but {} had been acknowledged before it began",
                           reply.version, newest));
  }
  const bool several = has_several(last.request.operation);
  const std::size_t writer = several ? kOneOfSeveral : asked.front().story;
  if (!written_.emplace(reply.version, writer).second) {
    broken("ordered", told(last.request, end) +
                          fmt::format("got version {}, which another write has", reply.version));
  }
  for (const Asked& key : asked) {
    KeyStory& story = stories_[key.story];
    // Of the versions of several keys, the client learns only the newest.
    story.unknown_writes += several ? last.attempts : last.attempts - 1;
    const std::uint64_t at_least = promise_.counts_writes || !several
                                       ? reply.version - (asked.size() - 1)
                                       : key.acknowledged + 1;
    story.acknowledged = std::max(story.acknowledged, at_least);
  }
}

void Audit::ended(RunParts run, const std::string& metrics) {
  check_books(metrics);
  if (std::string found = out_of_range(metrics); !found.empty()) broken("in range", found);
  mend_and_wait(run);
  check_quiet(run);
  if (videos_) check_videos(run);
  check_reads();
  check_copies(run);
  check_moves(run);
  read_back(run);
  if (feed_) read_timelines(run);
  check_quiet(run);
}

void Audit::check_books(const std::string& metrics) {
  const Numbers told = numbers_of(metrics);
  books_.resize(promise_.operations.size());
  for (std::size_t op = 0; op < books_.size(); ++op) {
    const Books& seen = books_[op];
    const std::string name = fmt::format("/metrics/ops/{}", promise_.operations[op].name);
    const auto same = [&](std::string_view metric, std::uint64_t n) {
      const auto at = told.find(fmt::format("{}/{}", name, metric));
      const double value = at == told.end() ? 0 : at->second;
      if (value == static_cast<double>(n)) return;
      broken("books", fmt::format("{}/{} is {}; clients saw {}", name, metric, value, n));
    };
    same("offered", seen.offered);
    same("completed", seen.completed);
    same("failed/total", seen.failed);
    same("in_flight", seen.offered - seen.completed - seen.failed);
  }
  if (!promise_.orders) return;
  // An order counts once, however many attempts its client made. Some answers never reach their
  // clients.
  const Books& placed = books_[0];
  const double counted = told.at("/metrics/orders/placed");
  if (counted >= static_cast<double>(placed.completed) &&
      counted <= static_cast<double>(placed.offered)) {
    return;
  }
  broken("found", fmt::format("the result tells of {} orders placed; clients placed {} and were "
                              "told of {}",
                              counted, placed.offered, placed.completed));
}

void Audit::mend_and_wait(RunParts& run) {
  for (std::uint32_t i = 0; i < run.cluster.size(); ++i) {
    if (run.cluster.left_at(NodeId{i}) == kNever) run.cluster.restore(NodeId{i});
  }
  // If rounds of anti-entropy last longer than their interval, only gaps of up to 100 ms are quiet.
  // Small steps find such a gap.
  const Time patient = run.simulation.now() + 60s;
  const Time until = run.simulation.now() + kPatience;
  Duration step = 10ms;
  while (run.simulation.now() < until && run.simulation.frames().in_use() != frames_) {
    run.simulation.run_until(run.simulation.now() + step);
    if (run.simulation.now() > patient) step *= 2;
  }
}

void Audit::check_quiet(RunParts& run) {
  if (!open_.empty()) {
    broken("books", fmt::format("{} requests never ended", open_.size()));
  }
  const std::size_t left = run.simulation.frames().in_use();
  if (left == frames_) return;
  broken("quiet", fmt::format("{} processes or waits are there long after the last request; "
                              "before the first there were {}",
                              left, frames_));
}

void Audit::check_videos(RunParts& run) {
  bool crashed = false;
  for (std::uint32_t i = 0; i < run.cluster.size(); ++i) {
    crashed = crashed || run.cluster[NodeId{i}].life() > 0;
  }
  JsonSink sink;
  run.system.describe_metrics(sink);
  const std::string wrong = videos_->caught_up(numbers_of(sink.take()), crashed);
  if (!wrong.empty()) broken("caught up", wrong);
}

void Audit::check_reads() {
  for (std::size_t i = 0; i < stories_.size(); ++i) {
    const KeyStory& story = stories_[i];
    std::uint64_t unknown = 0;
    for (const std::uint64_t version : story.seen) {
      const auto writer = written_.find(version);
      if (writer == written_.end() || writer->second == kOneOfSeveral) {
        ++unknown;
      } else if (writer->second != i) {
        broken("true", fmt::format("a read of key {:016x} gave version {}, which was written to "
                                   "key {:016x}",
                                   story.key.hash, version, stories_[writer->second].key.hash));
      }
    }
    if (unknown > story.unknown_writes) {
      broken("true", fmt::format("reads of key {:016x} gave {} versions that nobody was told of; "
                                 "{} writes of it may have happened so",
                                 story.key.hash, unknown, story.unknown_writes));
    }
  }
}

void Audit::check_copies(RunParts& run) {
  bool lost = false;
  for (const KeyStory& story : stories_) {
    const std::vector<HeldCopy> all = run.system.copies_of(story.request);
    for (std::uint32_t table = 0; table < promise_.tables(); ++table) {
      std::vector<HeldCopy> copies;
      std::ranges::copy_if(all, std::back_inserter(copies),
                           [&](const HeldCopy& c) { return c.table == table; });
      check_domains(run, story.key, copies);
      if (story.acknowledged > 0) check_held(story, copies, lost);
    }
  }
  SystemReport report;
  run.system.report(report);
  if (lost && report.acknowledged_writes_lost == 0) {
    broken("durable", "acknowledged writes are lost, and the result does not say so");
  }
}

void Audit::check_held(const KeyStory& story, const std::vector<HeldCopy>& copies, bool& lost) {
  std::size_t holding = 0;
  for (const HeldCopy& c : copies) holding += c.version >= story.acknowledged ? 1 : 0;
  const std::size_t need = promise_.holders(copies.size());
  lost = lost || holding == 0;
  if (holding >= need) return;
  if (promise_.orders) {
    broken("found",
           fmt::format("order {:016x} was acknowledged; in table {} {} of its {} nodes "
                       "have it, {} should",
                       story.key.hash, copies.front().table, holding, copies.size(), need));
    return;
  }
  broken("durable", fmt::format("version {} of key {:016x} was acknowledged; {} of its {} nodes "
                                "have it or a newer one, {} should",
                                story.acknowledged, story.key.hash, holding, copies.size(), need));
}

void Audit::check_domains(RunParts& run, const Key& key, const std::vector<HeldCopy>& copies) {
  const auto domain = [&](NodeId node) {
    const Node::Setup& s = run.cluster[node].setup();
    return promise_.spread == Spread::zone   ? s.zone.value
           : promise_.spread == Spread::rack ? s.rack.value
                                             : node.value;
  };
  std::set<std::uint32_t> nodes;
  std::set<std::uint32_t> domains;
  for (const HeldCopy& c : copies) {
    nodes.insert(c.node.value);
    domains.insert(domain(c.node));
    if (!promise_.members.contains(c.node.value)) {
      broken("placed",
             fmt::format("key {:016x} is on node {}, which is no member", key.hash, c.node.value));
    }
  }
  std::set<std::uint32_t> all;
  for (const std::uint32_t m : promise_.members) all.insert(domain(NodeId{m}));
  const std::size_t need = std::min<std::size_t>(promise_.replicas, promise_.members.size());
  const std::size_t spread = std::min<std::size_t>(need, all.size());
  if (nodes.size() == need && copies.size() == need && domains.size() == spread) return;
  broken("placed", fmt::format("key {:016x} is on {} nodes in {} racks or zones; on {} in {} "
                               "would be right",
                               key.hash, nodes.size(), domains.size(), need, spread));
}

void Audit::check_moves(RunParts& run) {
  SystemReport report;
  run.system.report(report);
  const std::size_t tables =
      promise_.things ? report.rebalances.size() / std::max<std::size_t>(promise_.changes, 1)
                      : promise_.tables();
  const std::size_t asked = promise_.changes * tables;
  if (promise_.replaces ? report.rebalances.size() < asked : report.rebalances.size() != asked) {
    broken("moved", fmt::format("{} changes of the membership were asked for, {} are told of",
                                promise_.changes, report.rebalances.size()));
  }
  double planned = 0;
  double rounding = 0;
  for (const RebalanceOperation& r : report.rebalances) {
    planned += static_cast<double>(r.bytes_planned.count);
    // Rounding changes each chunk by up to half a byte, and each transfer has at least one byte.
    const double most = 1 + 0.5 * static_cast<double>(r.chunks) + static_cast<double>(r.flows);
    rounding += most;
    const double off = static_cast<double>(r.bytes_moved.count - r.bytes_planned.count);
    if (!r.finished || std::abs(off) > most) {
      broken("moved", fmt::format("{}: {} bytes of {} arrived{}", r.cause, r.bytes_moved.count,
                                  r.bytes_planned.count, r.finished ? "" : ", and it never ended"));
    }
  }
  for (std::uint32_t i = 0; i < run.cluster.size(); ++i) {
    const bool left = run.cluster.left_at(NodeId{i}) != kNever;
    if (left == promise_.members.contains(i)) {
      broken("moved", fmt::format("node {} {}", i, left ? "left, unasked" : "should have left"));
    }
  }
  if (promise_.changes != 1 || promise_.replaces || first_holders_.empty()) return;
  // After a single change of membership, the copies on new nodes show what had to move: of all
  // records that there were when it began. The planned amount is a share of the hash space, so the
  // number of keys in it varies by chance. Each key has 0 to N copies that move. The sum is farther
  // from its mean than this in one of 10^9 runs (Hoeffding, JASA 1963).
  std::uint64_t fresh = 0;
  std::uint64_t keys = 0;
  for (const auto& [hash, first] : first_holders_) {
    if (first.since > report.rebalances[0].start) continue;
    ++keys;
    for (const HeldCopy& c : run.system.copies_of({.key = first.key})) {
      fresh += std::ranges::find(first.nodes, c.node) == first.nodes.end() ? 1 : 0;
    }
  }
  const double chance =
      promise_.replicas * std::sqrt(static_cast<double>(keys) * std::log(2e9) / 2);
  const double size = static_cast<double>(run.workload.mean_value_size().count);
  const double bytes = static_cast<double>(fresh) * size;
  if (std::abs(bytes - planned) <= chance * size + rounding) return;
  broken("moved", fmt::format("{} copies of keys are at new nodes, {:.0f} bytes; {:.0f} were moved",
                              fresh, bytes, planned));
}

void Audit::read_back(RunParts& run) {
  const auto get = std::ranges::find(promise_.operations, Access::read, &Operation::access);
  Reader reader{run, OperationId{static_cast<std::uint8_t>(get - promise_.operations.begin())}};
  if (promise_.orders && !promise_.orders->found_by_id) return;
  const std::size_t step = stories_.size() / kKeysReadBack + 1;
  for (std::size_t i = 0; i < stories_.size(); i += step) {
    const KeyStory& story = stories_[i];
    if (story.acknowledged == 0) continue;
    const Reader::Answer answer = reader.wait_for(story.request, i);
    if (!answer.answered) {
      broken("durable", fmt::format("key {:016x} can't be read any more", story.key.hash));
    } else if (promise_.quorums_meet() && answer.version < story.acknowledged) {
      broken("durable", fmt::format("key {:016x} reads back version {}; {} was acknowledged",
                                    story.key.hash, answer.version, story.acknowledged));
    }
  }
  mend_and_wait(run);
}

void Audit::read_timelines(RunParts& run) {
  Reader reader{run, OperationId{1}};  // reads home timelines
  const std::vector<Request>& all = feed_->readers();
  const std::size_t step = all.size() / kKeysReadBack + 1;
  for (std::size_t i = 0; i < all.size(); i += step) {
    const Reader::Answer answer = reader.wait_for(all[i], kKeysReadBack + i);
    if (!answer.answered) {
      broken("durable", fmt::format("the home timeline of user {} can't be read any more",
                                    FeedStream::user(all[i])));
    } else if (std::string wrong = feed_->shown(all[i], answer.version); !wrong.empty()) {
      broken("seen", wrong);
    }
  }
  mend_and_wait(run);
}

}  // namespace shardsim::swarm
