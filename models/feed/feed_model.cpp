#include "models/feed/feed_model.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "models/feed/feed_service.h"
#include "models/store/config/store_guarantees.h"
#include "models/store/node_fetch_cache.h"
#include "models/store/operation_rows.h"
#include "sim/cluster/access_paths.h"
#include "sim/cluster/declared_time_scales.h"
#include "sim/cluster/derived_quantities.h"
#include "sim/cluster/featured_metrics.h"
#include "sim/cluster/read_guarantees.h"
#include "sim/cluster/setting_traits.h"
#include "sim/cluster/stated_assumptions.h"
#include "sim/config/config_writer.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/engine/shared_values.h"
#include "sim/records/input_file.h"

namespace shardsim {

namespace {

class FeedModel final : public ModelByRows<Feed, FeedConfig>,
                        public StatedAssumptions,
                        public DerivedQuantities,
                        public FeaturedMetrics,
                        public ReadGuarantees,
                        public DeclaredAccessPaths,
                        public DeclaredTimeScales,
                        public DeclaredSettingTraits {
 public:
  explicit FeedModel(const SystemContext& context) : ModelByRows(context) {
    // A timeline that lacks the newest post does no harm, so one replica answers.
    store_.replication.read_quorum = 1;
    store_.replication.read_from = ReadFrom::quorum;
  }

  bool may_cache_reads() const override { return has_cache_tier(store_) || has_node_caches(); }
  bool has_node_caches() const override { return config_.cache > Duration{0}; }
  AccessPaths access_paths() const override {
    if (config_.partition_by != TweetsBy::tweet) return {};
    AccessPaths paths{.by_local_index = {"user"}};
    if (config_.fan_out != FanOut::write) paths.by_local_index.emplace_back("home");
    return paths;
  }
  bool guarantees_fresh_reads() const override {
    return serves_only_fresh_reads(store_) && !may_cache_reads() && config_.fan_out == FanOut::read;
  }
  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    StoreModel::describe_store(settings, cluster);
    reject_key_layout_settings(settings, "feed", "tweets");
  }
  bool has_time_ordered_key() const override { return config_.partition_by == TweetsBy::time; }
  std::vector<DeclaredTable> declared_tables() const override {
    return {{kTweetsTable},
            {kTimelinesTable, TableUse::fan_out},
            {kFollowsTable, TableUse::write_only}};
  }
  std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& workload) const override {
    RecordHistory history{workload, store_.mitigations};
    if (!history.follows_skew()) return {};
    const SocialGraph& graph = dynamic_cast<const FeedStream&>(workload).graph();
    const UserKeys users{graph.users(), 0};
    const TweetLayout tweets{config_, users, std::move(history)};
    const auto size = static_cast<double>(workload.mean_value_size().count);
    const double bytes_per_user =
        mean_graph_entries(graph) * FeedConfig::kEntry +
        mean_timeline_entries(config_, graph, {config_, graph, workload}, tweets.count()) *
            static_cast<double>(config_.entry_size.count);
    return PartitionKeyExtremes{
        .largest_bytes = size * tweets.largest_partition(),
        .table_bytes = size * tweets.count() + users.count() * bytes_per_user};
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& /*cluster*/) const override {
    return FeedConfig::candidate_mitigations();
  }
  std::vector<std::string> featured_metrics() const override {
    if (!config_.watch.on) return {};
    return {"/metrics/feed/watched/to_all_us"};
  }
  std::vector<std::string> deciding_settings() const override {
    return {fmt::format("feed.page={}", config_.page)};
  }
  std::string deciding_costs(const ServiceConfig& service, Bytes value_size) const override {
    const Duration page =
        service.multi_scan.mean() +
        config_.page * (service.scan_row.mean() + service.read_time_for_size(value_size));
    const Duration entry =
        service.multi_put.mean() + service.write_time_for_size(config_.entry_size);
    if (entry <= Duration{0}) return {};
    const double writes = seconds(page) / seconds(entry);
    return fmt::format("reading a page costs {:.{}f} timeline writes", writes, writes < 10 ? 1 : 0);
  }
  std::vector<DerivedQuantity> derived_quantities(std::uint64_t users) const override {
    if (config_.graph.on || users == 0) return {};
    const FollowersConfig& law = config_.followers;
    if (law.mean == 0) {
      return {{"/feed/followers/mean", "followees per user",
               *mean_followers(users, law.most, law.exponent)}};
    }
    return {{"/feed/followers/celebrity", "followers of the top user",
             static_cast<double>(make_power_law_follower_graph(law, users)->followers(0))}};
  }
  std::optional<double> mean_followers(std::uint64_t users, double top_share,
                                       double exponent) const override {
    if (config_.graph.on) return {};
    // Every point and trial solves for the same exponent, and each step builds a graph.
    static SharedValues<double> means{1024};
    return *means.get(fmt::format("{} {} {}", users, top_share, exponent), [&] {
      const auto graph = make_power_law_follower_graph({exponent, top_share}, users);
      return std::make_shared<double>(static_cast<double>(graph->followers_of_first(users)) /
                                      static_cast<double>(users));
    });
  }
  std::string content_hash() const override {
    return config_.graph.on ? hash_of_file(graph_file_path(), config_.graph.file) : std::string{};
  }

  std::optional<std::uint64_t> listed_key_count() const override {
    if (!config_.graph.on) return {};
    return load_graph_file(store_.placement_strategy().hash_of_name)->users();
  }
  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    auto graph = make_follower_graph(*base_workload, input);
    if (config_.fan_out == FanOut::rates && (base_workload->popularity().groups.empty() ||
                                             (config_.graph.on && !base_workload->key(0)))) {
      throw UsageError("/feed/fan_out",
                       "\"rates\" needs each user's read and post rates, which this workload does "
                       "not provide in advance",
                       "\"hybrid\", or users drawn from one distribution (/workload/keys)");
    }
    const std::optional<std::uint64_t> watched =
        resolve_watched_user(*graph, *base_workload, input);
    return std::make_unique<FeedStream>(std::move(base_workload), input, config_, std::move(graph),
                                        watched);
  }
  void add_time_scales(TimeScales& scales) const override {
    // A fan-out lasts long, but begins at once.
    scales.deferred_work = store_time_sampling_rules(false).effects_last;
    if (config_.watch.on)
      scales.changes.push_back({.setting = "/feed/watch/posts_at",
                                .at = config_.watch.posts_at,
                                .lasts = Duration{0},
                                .name = "watched post"});
  }
  SettingTraits setting_traits() const override {
    return {.terms = {{"/feed/fan_out", "write", "fan-out on write"},
                      {"/feed/fan_out", "read", "fan-out on read"},
                      {"/feed/fan_out", "hybrid", "hybrid fan-out"},
                      {"/feed/fan_out", "rates", "fan-out by rates"},
                      {"/feed/cache", "0s", "no cache"}},
            .timed_sections = {{"/feed/watch"}},
            .timed_settings = {{"/feed/watch", "/feed/watch/posts_at"}},
            .data_file = "/feed/graph",
            .inputs_of_costs = {"/feed/page"},
            .inputs_of_assumptions = {"/feed/followers"},
            .stores_by_arrival_rate = true};
  }
  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    // Typical duration of a fan-out, unless the author has millions of followers.
    const Duration delivery = config_.fan_out == FanOut::read ? 0ms : 200ms;
    rules.effects_last = std::max({rules.effects_last, config_.cache, delivery});
    if (config_.watch.on)
      rules.need_all_requests(Stretch::adaptation, "a single post is measured (/feed/watch)");
    return rules;
  }
  std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                bool migrates_data) const override {
    std::vector<Problem> all = StoreModel::warnings(workload, duration, migrates_data);
    if (config_.watch.on && config_.watch.posts_at >= duration) {
      all.push_back({Problem::Kind::warning, "/feed/watch/posts_at",
                     "the run ends before this time; choose one below /duration"});
    }
    return all;
  }
  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override;

 private:
  std::string graph_file_path() const {
    return resolve_data_file_path(context_.base_folder, config_.graph.file);
  }

  std::shared_ptr<const SocialGraph> load_graph_file(NameHash hash_of_name) const {
    try {
      return read_edge_list(graph_file_path(), config_.graph.file, hash_of_name,
                            config_.graph.order);
    } catch (const UsageError& e) {
      throw UsageError("/feed/graph/file", e.what());
    }
  }
  std::shared_ptr<const SocialGraph> make_follower_graph(const Workload& base_workload,
                                                         const WorkloadInput& input) const {
    const double users = base_workload.key_count();
    if (!config_.graph.on) {
      auto drawn_graph =
          make_power_law_follower_graph(config_.followers, static_cast<std::uint64_t>(users));
      const double mean = static_cast<double>(drawn_graph->followers_of_first(UINT64_MAX)) / users;
      if (mean < 0.99 * config_.followers.mean) {
        throw UsageError(
            "/feed/followers/mean",
            fmt::format("{:.0f} users (/workload/keys/count) allow a mean of at most {} "
                        "followers with this exponent (/feed/followers/exponent)",
                        users, plain_number(mean, 3)),
            "raise the exponent, or leave it out");
      }
      return drawn_graph;
    }
    std::shared_ptr<const SocialGraph> graph = load_graph_file(input.hash_of_name);
    // Only generated users are checked; a trace names its own.
    if (base_workload.key(0) && users > static_cast<double>(graph->users())) {
      throw UsageError(
          "/workload/keys/count",
          fmt::format("{:.0f} users, but {} has {}", users, config_.graph.file, graph->users()),
          "at most as many");
    }
    return graph;
  }
  std::optional<std::uint64_t> resolve_watched_user(const SocialGraph& graph,
                                                    const Workload& base_workload,
                                                    const WorkloadInput& input) const {
    const FeedConfig::Watch& watch = config_.watch;
    if (!watch.on) return {};
    if (request_share_of_operation(base_workload, input.operations, "post") == 0) {
      throw UsageError(
          "/feed/watch: the workload has no posts; give \"post\" a share (/workload/mix)");
    }
    if (watch.name.empty()) {
      if (watch.rank <= graph.users()) return watch.rank - 1;
      throw UsageError(
          fmt::format("/feed/watch/rank: there are {0} users; at most {0}", graph.users()));
    }
    if (const auto user = graph.named(input.hash_of_name(watch.name))) return user;
    throw UsageError(
        fmt::format("/feed/watch/name: {} has no user \"{}\"; use a name from that file",
                    config_.graph.file, watch.name));
  }
};

SystemSize FeedModel::size(const ClusterConfig& cluster, const Workload& workload,
                           Duration duration) const {
  SystemSize all = size_of_tables(3, cluster, workload, duration);
  if (config_.cache > Duration{0}) {
    all.memory.push_back(
        {.pointer = "/cluster/nodes",
         .what = fmt::format("caches of {} nodes (/feed/cache)", cluster.nodes),
         .bytes = NodeFetchCache::memory_bytes(cluster.nodes, config_.cache,
                                               workload.mean_rate().per_second * config_.page)});
  }
  return all;
}

}  // namespace

std::unique_ptr<SystemModel> make_feed_model(const SystemContext& context) {
  return std::make_unique<FeedModel>(context);
}

SystemFit fit_feed(const FitInput& input) {
  if (input.profile.kind != FileKind::followers) return {};
  return {.section =
              json_object({{"graph", json_object({{"file", json_string(input.data_path)}})}})};
}

CapacityUse capacity_of_tweet(const FeedConfig& config, CapacityUse use) {
  use.by_workload_key = config.partition_by == TweetsBy::user;
  return use;
}

}  // namespace shardsim
