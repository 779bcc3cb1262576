#include "models/video/video_model.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "models/store/config/store_guarantees.h"
#include "models/store/operation_rows.h"
#include "models/systems.h"
#include "models/video/video_service.h"
#include "sim/cluster/access_paths.h"
#include "sim/cluster/declared_time_scales.h"
#include "sim/cluster/read_guarantees.h"
#include "sim/cluster/setting_traits.h"
#include "sim/cluster/stated_assumptions.h"
#include "sim/config/config_writer.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/records/input_file.h"

namespace shardsim {

namespace {

class VideoModel final : public ModelByRows<VideoService, VideoConfig>,
                         public StatedAssumptions,
                         public ReadGuarantees,
                         public DeclaredAccessPaths,
                         public DeclaredTimeScales,
                         public DeclaredSettingTraits {
 public:
  using ModelByRows::ModelByRows;

  bool may_cache_reads() const override { return has_cache_tier(store_) || has_node_caches(); }
  bool has_node_caches() const override { return config_.top_refresh > Duration{0}; }
  AccessPaths access_paths() const override {
    AccessPaths paths;
    const auto add = [&](VideosBy by, std::string_view setting, std::string_view operation) {
      if (by == config_.partition_by) return;
      if (config_.index_kind(by) == VideoIndex::global)
        paths.synchronous_indexes.push_back(setting);
      if (config_.index_kind(by) == VideoIndex::local) paths.by_local_index.push_back(operation);
    };
    add(VideosBy::creator, "/video/by_creator", "creator");
    add(VideosBy::tag, "/video/by_tag", "tag");
    // A query by creator and tag can read either index and filter its rows.
    if (paths.by_local_index.size() == 2 || config_.by_creator_and_tag != VideoIndex::local)
      add(VideosBy::creator_and_tag, "/video/by_creator_and_tag", "creator_tag");
    if (config_.partition_by != VideosBy::video && config_.by_video == VideoLookup::local)
      paths.by_local_index.emplace_back("get");
    return paths;
  }
  bool guarantees_fresh_reads() const override {
    return serves_only_fresh_reads(store_) && !may_cache_reads() &&
           config_.view_batch == Duration{0} &&
           std::ranges::none_of(VideoConfig::kOrders,
                                [this](VideosBy by) { return config_.is_index_asynchronous(by); });
  }
  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    StoreModel::describe_store(settings, cluster);
    reject_key_layout_settings(settings, "video", "videos");
  }
  std::vector<DeclaredTable> declared_tables() const override {
    std::vector<DeclaredTable> all{{kVideosTable}};
    for (const VideosBy by : VideoConfig::kOrders) {
      if (!config_.has_index_table(by)) continue;
      all.push_back(
          {name_of_video_index(by), by == VideosBy::video ? TableUse::lookup : TableUse::keyed});
    }
    all.push_back({kViewsTable});
    return all;
  }
  std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& workload) const override {
    const Catalogue& catalogue = dynamic_cast<const VideoStream&>(workload).catalogue();
    PartitionKeyExtremes keys;
    const auto add_table = [&](VideosBy by, Bytes record) {
      const auto size = static_cast<double>(record.count);
      const bool is_per_tag = by == VideosBy::tag || by == VideosBy::creator_and_tag;
      keys.largest_bytes = std::max(keys.largest_bytes, size * catalogue.largest_partition(by));
      keys.table_bytes +=
          size * (is_per_tag ? catalogue.video_tag_pair_count() : catalogue.video_count());
    };
    add_table(config_.partition_by, workload.mean_value_size());
    for (const VideosBy by : VideoConfig::kOrders) {
      if (config_.has_index_table(by)) add_table(by, VideoConfig::kEntry);
    }
    return keys;
  }
  /// Only further pages, or a filter on another list, can reach the limit on a list's entries.
  std::vector<std::string> derived_assumptions(std::uint64_t /*key_count*/) const override {
    const bool filters_a_list = !config_.has_table_partitioned_by(VideosBy::creator_and_tag) &&
                                (config_.has_table_partitioned_by(VideosBy::creator) ||
                                 config_.has_table_partitioned_by(VideosBy::tag));
    if (config_.next_page == 0 && !filters_a_list) return {};
    return {fmt::format("lists end after {} entries", readable_count(VideoConfig::kMaxRowsRead))};
  }
  std::string content_hash() const override {
    return config_.catalogue.on ? hash_of_file(catalog_file_path(), config_.catalogue.file)
                                : std::string{};
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& /*cluster*/) const override {
    return VideoConfig::candidate_mitigations();
  }
  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    std::optional<VideoList> list;
    if (config_.catalogue.on) list = read_catalog_file(*base_workload, input.hash_of_name);
    const auto ask = [](const VideoStream& stream, Request& request) {
      (stream.*VideoService::kOperations[request.operation.index()].drawn)(request);
    };
    return std::make_unique<VideoStream>(std::move(base_workload), input, config_, std::move(list),
                                         ask);
  }
  void add_time_scales(TimeScales& scales) const override {
    if (!config_.rising.on || config_.rising.share == 0) return;
    scales.changes.push_back({.setting = "/video/rising/at",
                              .at = config_.rising.at,
                              .ramp_setting = "/video/rising/over",
                              .ramp = config_.rising.over,
                              .name = "rising creator"});
  }
  SettingTraits setting_traits() const override {
    return {.mechanism_values = {"global", "async"},
            .terms = {{"/video/top_refresh", "0s", "no top-list cache"},
                      {"/video/view_batch", "0s", "no batching"}},
            .timed_sections = {{"/video/rising", "rising creator"}},
            .timed_settings = {{"/video/rising", "/video/rising/at"},
                               {"/video/trending_tag", "/video/trending_from",
                                "/video/trending_until"}},
            .data_file = "/video/catalog",
            .data_file_overrides = true};
  }
  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    rules.effects_last = std::max({rules.effects_last, config_.view_batch, config_.top_refresh});
    for (const VideosBy by : VideoConfig::kOrders) {
      if (config_.is_index_asynchronous(by)) rules.backlog_delay = config_.outbox_interval;
    }
    rules.effects_last = std::max(rules.effects_last, rules.backlog_delay);
    if (config_.rising.on)
      rules.need_all_requests(Stretch::adaptation, "a creator becomes popular (/video/rising)");
    if (has_faults)
      rules.need_all_requests(Stretch::failures,
                              "a failed request may leave a video half written (/events, /faults)");
    return rules;
  }

  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    return size_of_tables(static_cast<double>(declared_tables().size()), cluster, workload,
                          duration);
  }

 private:
  std::string catalog_file_path() const {
    return resolve_data_file_path(context_.base_folder, config_.catalogue.file);
  }
  VideoList read_catalog_file(const Workload& base_workload, NameHash hash_of_name) const;
};

VideoList VideoModel::read_catalog_file(const Workload& base_workload,
                                        NameHash hash_of_name) const {
  try {
    VideoList list{catalog_file_path(), config_.catalogue, hash_of_name};
    const bool listed =
        request_share_of_operation(base_workload, video_store.operations, "tag") > 0;
    if (list.video_tag_pair_count() == 0 &&
        (listed || config_.has_table_partitioned_by(VideosBy::tag))) {
      throw UsageError(fmt::format("{}: no video has a tag, but {}; fill the column \"{}\"",
                                   config_.catalogue.file,
                                   listed ? "clients list the videos of a tag (/workload/mix/tag)"
                                   : config_.partition_by == VideosBy::tag
                                       ? "videos are partitioned by it (/video/partition_by)"
                                       : "there is an index by tag (/video/by_tag)",
                                   config_.catalogue.tags));
    }
    return list;
  } catch (const std::runtime_error& e) {  // the file can't be read, or its content is wrong
    throw UsageError("/video/catalog/file", e.what());
  }
}

}  // namespace

std::unique_ptr<SystemModel> make_video_model(const SystemContext& context) {
  return std::make_unique<VideoModel>(context);
}

SystemFit fit_videos(const FitInput& input) {
  if (input.profile.kind != FileKind::videos) return {};
  JsonMembers catalog{{"file", json_string(input.data_path)}};
  for (const ColumnUse& column : input.profile.uses) {
    if (!column.role.empty() && column.role != column.name)
      catalog.emplace_back(column.role, json_string(column.name));
  }
  return {.section = json_object({{"catalog", json_object(std::move(catalog))}})};
}

CapacityUse capacity_of_video(const VideoConfig& config, CapacityUse use) {
  use.by_workload_key = use.by_workload_key && config.partition_by == VideosBy::video;
  return use;
}

CapacityUse capacity_of_view(const VideoConfig& config, CapacityUse /*use*/) {
  return {.size = config.view_batch == Duration{0} ? VideoConfig::kCounter : Bytes{},
          .write_table = 1,
          .by_workload_key = config.counter_shards == 1};
}

}  // namespace shardsim
