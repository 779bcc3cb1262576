// The settings of the replication schemes `raft` and `primary_backup`.
#include <fmt/format.h>

#include <array>

#include "models/store/config/store_config.h"

namespace shardsim {

void describe_leader_election_settings(LeaderConfig& config, std::uint32_t replication_factor,
                                       Fields& settings) {
  static constexpr std::array<Option, 3> kReads{
      {{"leader", "lease reads on the leader: never stale, but one node takes all the load"},
       {"follower", "any replica within max_staleness; others forward to the leader"},
       {"read_index", "the leader, after a majority confirms its leadership, as in etcd"}}};
  settings.field(
      "election_timeout_min", config.election_timeout_min,
      "Lower bound of the randomized election timeout: how long a follower waits without "
      "leader contact before it starts an election.",
      {Duration{1'000'000}, Duration{3'600'000'000'000}});
  settings.field("election_timeout_max", config.election_timeout_max,
                 "Upper bound of the randomized election timeout.",
                 {Duration{1'000'000}, Duration{3'600'000'000'000}});
  static constexpr std::array<Option, 2> kFailovers{
      {{"election_timeout", "when the followers last heard from the leader, as in Raft"},
       {"failure_detection",
        "when the leader is marked down (/cluster/failure_detection), as in Redis and Kafka"}}};
  config.has_own_failover |= settings.sets("failover");
  settings.choice(
      "failover", config.failover, kFailovers,
      "When the election timeout starts. Default: \"failure_detection\" under primary_backup "
      "if the config or its product sets a failure detection time.");
  settings.field(
      "heartbeat", config.heartbeat,
      "Heartbeat interval of an idle leader, and its retry interval for an unresponsive follower.",
      {Duration{1'000'000}, Duration{3'600'000'000'000}});
  settings.field("lease", config.lease,
                 "How long a failed leader's lease lasts. Election timeouts start late enough that "
                 "no successor serves before then.",
                 {Duration{0}, Duration{3'600'000'000'000}});
  settings.choice("reads", config.reads, kReads, "Which replicas serve reads.");
  settings.field(
      "merges_reads", config.merges_reads,
      "A read at the leader shares the work of an identical one in progress, as in Vitess.");
  settings.field("restart_delay", config.restart_delay,
                 "How long a restarted leader that needs no election refuses requests.",
                 {Duration{0}, Duration{3'600'000'000'000}});
  settings.field("max_staleness", config.max_staleness, "Max staleness of a follower read.",
                 {Duration{1'000'000}, Duration{3'600'000'000'000}});
  settings.field(
      "return_leaders_every", config.return_leaders_every,
      "How often leadership returns to each group's preferred (first) replica, if that is up "
      "and caught up. Unset: never, so a restarted node leads nothing. Kafka: 5min.",
      {Duration{1'000'000}, Duration::max()});
  if (config.election_timeout_max < config.election_timeout_min) {
    settings.objection("election_timeout_max",
                       fmt::format("{} ms is below election_timeout_min; at least {} ms",
                                   config.election_timeout_max.count() / 1'000'000,
                                   config.election_timeout_min.count() / 1'000'000));
  }
  if (config.heartbeat >= config.election_timeout_min) {
    settings.objection("heartbeat",
                       fmt::format("followers would start elections between heartbeats {} ms "
                                   "apart; use less than the election_timeout_min of {} ms",
                                   config.heartbeat.count() / 1'000'000,
                                   config.election_timeout_min.count() / 1'000'000));
  }
  if (replication_factor == 1) {
    settings.without_effect("failover", "the replication factor is 1 (./replicas)");
    settings.without_effect("lease", "the replication factor is 1 (./replicas)");
    settings.without_effect("reads", "the replication factor is 1 (./replicas)");
    settings.without_effect("return_leaders_every", "the replication factor is 1 (./replicas)");
  }
  if (config.reads != LeaderReads::follower || replication_factor == 1) {
    settings.without_effect("max_staleness", "only follower reads can be stale (./reads)");
  } else if (config.max_staleness <= config.heartbeat) {
    settings.objection(
        "max_staleness",
        fmt::format("an idle leader sends a heartbeat only every {} ms (./heartbeat), so "
                    "followers would forward nearly all reads; use more than that",
                    config.heartbeat.count() / 1'000'000));
  }
}

void describe_primary_backup_settings(LeaderConfig& config, std::uint32_t replication_factor,
                                      Fields& settings) {
  static constexpr std::array<Option, 2> kCommits{
      {{"all", "synchronous: when all backups that are not marked down have stored it"},
       {"none", "asynchronous: when the primary has stored it; a failover can lose it"}}};
  settings.choice("commit", config.commit, kCommits, "When a write is acknowledged.");
  settings.field(
      "min_sync_backups", config.min_sync_backups,
      "With synchronous commits, writes block while fewer backups than this are up. 0: the "
      "primary continues alone. PostgreSQL with a synchronous standby: 1.",
      {0, static_cast<std::uint32_t>(kMaxReplicas) - 1});
  settings.field("full_coverage", config.full_coverage,
                 "All requests fail while any partition's primary is marked down and has no "
                 "successor, as in Redis Cluster.");
  settings.field("majority_of_primaries", config.majority_of_primaries,
                 "A backup is promoted only while a majority of all primaries is up, and all "
                 "requests fail while half of them are marked down, as in Redis Cluster.");
  settings.field("keeps_restarted_leader", config.keeps_restarted_leader,
                 "A primary that restarts with its data before it is marked down stays primary.");
  settings.field(
      "hold_down", config.hold_down,
      "With full_coverage, a primary that was marked down and has no successor stops the "
      "other primaries for this multiple of /cluster/failure_detection, even if it returns.",
      {0, 100});
  if (!config.full_coverage)
    settings.without_effect("hold_down", "no failure stops the other primaries (./full_coverage)");
  if (config.commit == PrimaryCommit::none || replication_factor == 1) {
    settings.without_effect("min_sync_backups",
                            "no commit waits for a backup (./commit, ./replicas)");
  }
  if (config.reads == LeaderReads::read_index) {
    settings.objection(
        "reads",
        "read_index needs a majority, which primary_backup lacks; use \"leader\", or the "
        "scheme \"raft\"");
  }
  if (replication_factor == 1) settings.without_effect("commit", "there is no backup (./replicas)");
}

}  // namespace shardsim
