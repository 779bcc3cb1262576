#include "sim/tools/config/shorthands.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/text.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/node_rate.h"

namespace shardsim {

namespace {

constexpr const char* kReadQuorumSetting = kShorthandTargets[0];
constexpr const char* kWriteQuorumSetting = kShorthandTargets[1];
constexpr const char* kReadFromSetting = kShorthandTargets[2];
constexpr const char* kNodeCountSetting = kShorthandTargets[4];
constexpr const char* kReadLevelSetting = kShorthandTargets[5];
constexpr const char* kWriteLevelSetting = kShorthandTargets[6];
constexpr const char* kHistorySizeSetting = "/workload/history/size";

struct Shorthand {
  std::string_view setting;
  std::vector<std::string_view> targets;  ///< the settings whose values it can replace
};

std::span<const Shorthand> all_shorthands() {
  static const std::vector<Shorthand> all = [] {
    std::vector<Shorthand> list{
        {kConsistencySetting,
         {kReadQuorumSetting, kWriteQuorumSetting, kReadLevelSetting, kWriteLevelSetting}},
        {kDataSizeSetting, {kKeyCountTarget, kHistorySizeSetting}},
        {kDataSizeReplicasSetting, {}},
        {kShardCountSetting, {kNodeCountSetting}},
        {kNodeRateSetting, {}},
        {kOperationRatesSetting, {kRateTarget, kMixTarget}},
        {kRateFactorSetting, {}},
        {kLoadSetting, {}},
        {kLabVnodesSetting, {}},
        {kLargestKeysSetting, {kDistributionTarget}},
        {kChattySetting, {kDistributionTarget, kLargestKeysSetting}},
        {kCelebritySetting, {kTopFollowersTarget, kFollowerExponentTarget}}};
    for (const std::string_view count : kKeyCountShorthands) {
      list.push_back({count, {kKeyCountTarget}});
      if (count == kDevicesSetting) list.back().targets.emplace_back(kRateTarget);
    }
    return list;
  }();
  return all;
}

/// The long form of a value for which is_short_form() holds.
JsonValue long_form_of(std::string_view setting, const JsonValue& value) {
  JsonValue result = JsonValue::of_object_at(value);
  if (setting == kNodeServiceSetting) {
    result.members = {{"get", value}, {"put", value}};
    return result;
  }
  if (setting == kNodeDiskSetting) {
    result.members = {{"size", value}};
    return result;
  }
  result.kind = JsonValue::Kind::array;
  result.elements = value.is_array() ? value.elements : std::vector{value};
  std::erase_if(result.elements, [](const JsonValue& entry) { return entry.text == "none"; });
  return result;
}

bool is_member_of_setting(std::string_view pointer, std::string_view setting) {
  return pointer != setting && is_within(pointer, setting);
}

/// What a consistency level waits for: a number of replicas, or the name of a regional level. Null
/// if the level is unknown.
JsonValue value_of_consistency_level(std::string level, std::uint64_t replicas) {
  level = lower_case(level);
  const auto count = [](std::uint64_t n) { return JsonValue::of_number(fmt::format("{}", n)); };
  if (level == "one") return count(1);
  if (level == "quorum") return count(replicas / 2 + 1);
  if (level == "all") return count(replicas);
  const bool is_regional =
      level == "local_one" || level == "local_quorum" || level == "each_quorum";
  return is_regional ? JsonValue::of_string(level) : JsonValue{};
}

/// Expands the shorthands that depend on the replication factor.
class ReplicaShorthandExpander {
 public:
  explicit ReplicaShorthandExpander(ExpandingPoint& point)
      : point_(point),
        replicas_(parse_count(point.resolved("/store/replication/replicas")).value.value_or(1)) {}

  void expand_consistency(const JsonValue& value) {
    const JsonValue scheme = point_.resolved("/store/replication/scheme");
    if (scheme.text != "leaderless" && !has_scheme_of_database()) {
      if (!scheme.is_null() && yield_consistency_to_scheme()) return;
      return point_.add_error(kConsistencySetting, "consistency levels need leaderless replication",
                              scheme.is_null()
                                  ? "this system has no replicated store"
                                  : fmt::format("the scheme \"{}\" has a leader, so use "
                                                "/store/replication/reads instead",
                                                scheme.text));
    }
    if (value.members.empty()) {
      set_quorum_from_level(kConsistencySetting, value, kReadQuorumSetting);
      set_quorum_from_level(kConsistencySetting, value, kWriteQuorumSetting);
    }
    for (const auto& [name, level] : value.members) {
      const std::string at =
          fmt::format("{}/{}", kConsistencySetting, escape_pointer_segment(name));
      if (name == "reads" || name == "read" || name == "writes" || name == "write") {
        set_quorum_from_level(at, level, name[0] == 'r' ? kReadQuorumSetting : kWriteQuorumSetting);
      } else {
        point_.add_error(at, "there is no such key", "one of reads, writes");
      }
    }
    set_read_replica_policy();
  }

  void read_replicas_of_data_size(const JsonValue& value) {
    const std::uint64_t replicas = parse_count(value).value.value_or(0);
    if (replicas < 1 || replicas > kMaxReplicas) {
      return point_.add_error(kDataSizeReplicasSetting,
                              compact_json_text(value) + " is not a replication factor",
                              fmt::format("a whole number from 1 to {}", kMaxReplicas));
    }
    if (point_.find(kDataSizeSetting) == nullptr)
      point_.add_error(kDataSizeReplicasSetting, "there is no ./data_size",
                       "state it, or remove this");
    replicas_of_data_size_ = replicas;
  }

  void expand_data_size(const JsonValue& value) {
    const std::string system = point_.resolved("/system").text;
    const std::string retention = "/" + system + "/retention";
    const bool accumulates = std::ranges::contains(kRetentionSettings, retention);
    for (const char* file : {"/workload/trace", "/video/catalog"}) {
      if (point_.find(file) != nullptr)
        return point_.add_error(kDataSizeSetting,
                                fmt::format("the file has its own keys ({})", file), "remove it");
    }
    if (!accumulates && system != "kv_store" && system != "video")
      return point_.add_error(kDataSizeSetting,
                              fmt::format("the system \"{}\" does not support it", system),
                              "remove it");
    const Parsed<Bytes> size = parse_bytes(value);
    if (!size.value) return point_.add_error(kDataSizeSetting, size.wrong.what, size.wrong.instead);
    const Parsed<Sizes> sizes = parse_sizes(point_.resolved("/workload/value_size"));
    if (!sizes.value) return;  // the workload has no value size, which the reader reports
    const double mean = std::clamp(std::round(sizes.value->bytes().mean()), 1.0, 1e15);
    const Bytes record =
        point_.scenario().cluster.node.storage.stored_size_of(Bytes{std::llround(mean)});
    const double per_key =
        static_cast<double>(record.count) * static_cast<double>(replicas_of_data_size_);
    const double keys = static_cast<double>(size.value->count) / per_key;
    if (keys < 1) {
      return point_.add_error(kDataSizeSetting,
                              compact_json_text(value) + " is less than one replicated record",
                              "at least " + readable_bytes(per_key));
    }
    if (point_.find(retention) != nullptr &&
        point_.origin(retention) > point_.origin(kDataSizeSetting)) {
      point_.record_loss(kDataSizeSetting, retention);
      return point_.remove(kDataSizeSetting);
    }
    if (accumulates) {
      // In the other systems, the retention also sets the time that the data spans.
      if ((system == "orders" || system == "feed") && point_.find(retention) != nullptr) {
        point_.record_loss(retention, kDataSizeSetting);
        point_.remove(retention);
      }
      point_.expand(kDataSizeSetting, kHistorySizeSetting,
                    JsonValue::of_string(fmt::format("{:.0f}B", keys * mean)));
    } else {
      point_.expand(kDataSizeSetting, kKeyCountTarget,
                    JsonValue::of_number(fmt::format("{:.0f}", keys)));
    }
  }

  void expand_shard_count(const JsonValue& value) {
    const std::uint64_t max_shards = 1'000'000 / std::max<std::uint64_t>(replicas_, 1);
    const std::uint64_t shards = parse_count(value).value.value_or(0);
    if (shards < 1 || shards > max_shards) {
      return point_.add_error(kShardCountSetting,
                              compact_json_text(value) + " is not a number of shards",
                              fmt::format("a whole number from 1 to {}", max_shards));
    }
    point_.expand(kShardCountSetting, kNodeCountSetting,
                  JsonValue::of_number(fmt::format("{}", shards * replicas_)));
  }

 private:
  /// Whether only the named database chose the scheme, which then yields to a consistency level.
  bool has_scheme_of_database() const {
    return point_.find("/cluster/node/database") != nullptr &&
           point_.find("/store/replication/scheme") == nullptr &&
           point_.find("/store/shards") == nullptr &&
           !point_.resolved("/store/replication/scheme").is_null() &&
           point_.scenario().cluster.product->is_generic();
  }

  bool yield_consistency_to_scheme() {
    const char* const scheme = "/store/replication/scheme";
    const char* const choice = point_.find(scheme) != nullptr ? scheme : "/product";
    if (point_.find(choice) == nullptr ||
        point_.origin(choice) <= point_.origin(kConsistencySetting))
      return false;
    point_.record_loss(kConsistencySetting, choice);
    point_.remove(kConsistencySetting);
    return true;
  }

  void set_quorum_from_level(const std::string& at, const JsonValue& level,
                             std::string_view target) {
    JsonValue value = value_of_consistency_level(level.text, replicas_);
    if (value.is_null()) {
      return point_.add_error(
          at, compact_json_text(level) + " is not a consistency level",
          R"(one of "ONE", "QUORUM", "ALL", "LOCAL_ONE", "LOCAL_QUORUM", "EACH_QUORUM")");
    }
    const bool is_read = target == kReadQuorumSetting;
    if (is_read) read_level_ = at;
    // A count and a regional level exclude each other.
    std::string_view excluded = is_read ? kReadLevelSetting : kWriteLevelSetting;
    if (value.is_string()) std::swap(target, excluded);
    const bool asks_for_count =
        point_.find(excluded) != nullptr && point_.find(excluded)->text == "count";
    if (!asks_for_count && !point_.displace(at, excluded)) return;
    point_.expand(at, target, std::move(value));
  }

  /// As in Cassandra, a read contacts only the replicas that it waits for. If it waits for all,
  /// read_from has no effect, and setting it would cause a warning.
  void set_read_replica_policy() {
    if (read_level_.empty() || point_.find(kReadFromSetting) != nullptr) return;
    const JsonValue* quorum = point_.find(kReadQuorumSetting);
    if (replicas_ == 1 || (quorum != nullptr && parse_count(*quorum).value >= replicas_)) return;
    point_.assign(read_level_, kReadFromSetting, JsonValue::of_string("quorum"));
  }

  ExpandingPoint& point_;
  std::uint64_t replicas_;
  std::uint64_t replicas_of_data_size_{replicas_};
  std::string read_level_;  ///< the pointer of the level for reads; empty if none is valid
};

bool is_relative_throttle(std::string_view setting, const JsonValue* value) {
  return value != nullptr &&
         (value->text.ends_with(kPerCoreSuffix) ||
          (setting == kReceiveThrottleSetting && value->text == kSameAsThrottle));
}

std::uint32_t fewest_cores_of_any_node(const ClusterConfig& cluster) {
  std::uint32_t fewest = UINT32_MAX;
  std::uint64_t in_classes = 0;
  for (const NodeClassConfig& one : cluster.classes) {
    fewest = std::min(fewest, one.servers.value_or(cluster.node.servers));
    in_classes += one.count;
  }
  return in_classes < cluster.nodes ? std::min(fewest, cluster.node.servers) : fewest;
}

void expand_relative_throttle(ExpandingPoint& point, std::string_view setting, JsonValue value) {
  if (value.text == kSameAsThrottle) {
    const JsonValue* stated = point.find(kThrottleSetting);
    value = stated != nullptr ? *stated : point.resolved(kThrottleSetting);
    // The throttle reports its own error.
    if (parse_bytes_per_second(value).value > Bytes{0})
      point.assign(setting, setting, std::move(value));
    return;
  }
  value.text.resize(value.text.size() - kPerCoreSuffix.size());
  const Parsed<Bytes> each = parse_bytes_per_second(value);
  if (!each.value) return point.add_error(setting, each.wrong.what, each.wrong.instead);
  const double cores = fewest_cores_of_any_node(point.scenario().cluster);
  point.assign(
      setting, setting,
      JsonValue::of_string(text_of_byte_count(static_cast<double>(each.value->count) * cores)));
}

void expand_lab_vnodes(ExpandingPoint& point, const JsonValue& count) {
  bool is_used = false;
  for (std::size_t i = 0;; ++i) {
    const std::string entry = fmt::format("/lab/strategies/{}", i);
    const JsonValue strategy = point.resolved(entry + "/strategy");
    if (strategy.is_null()) break;
    if (const JsonValue* written = point.find(entry); written == nullptr || written->is_string()) {
      JsonValue long_form = JsonValue::of_object();
      long_form.members = {{"strategy", written != nullptr ? *written : strategy}};
      point.assign(kLabVnodesSetting, entry, std::move(long_form));
    }
    if (point.resolved(entry + "/virtual_nodes").is_null()) continue;
    point.expand(kLabVnodesSetting, entry + "/virtual_nodes", count);
    is_used = true;
  }
  if (!is_used)
    point.add_error(kLabVnodesSetting, "none of /lab/strategies has virtual nodes", "add \"ring\"");
}

}  // namespace

std::vector<FieldRow> shorthand_setting_descriptions() {
  std::vector<FieldRow> rows{
      {kConsistencySetting,
       "one of ONE, QUORUM, ALL, LOCAL_ONE, LOCAL_QUORUM, EACH_QUORUM, or { \"reads\": …, "
       "\"writes\": … }",
       "",
       "",
       "Consistency level of leaderless replication. Sets read_quorum and write_quorum from "
       "the replication factor, or read_level and write_level, and read_from to \"quorum\" "
       "unless the config sets it.",
       {{"ONE", "wait for one replica"},
        {"QUORUM", "wait for a majority of the replicas"},
        {"ALL", "wait for all replicas"},
        {"LOCAL_ONE", "wait for one replica in the client's region"},
        {"LOCAL_QUORUM", "wait for a majority of the replicas in the client's region"},
        {"EACH_QUORUM", "wait for a majority of the replicas in every region"}}},
      {kDataSizeSetting,
       "size",
       "",
       "",
       "Size of the base records with their replicas and overhead, such as \"4TB\"; a design's "
       "indexes, copies "
       "and timelines come on top. Sets keys.count in kv_store and video, and history.size where "
       "records accumulate.",
       {},
       "",
       /*min_plausible=*/Bytes{100'000'000}},
      {kDataSizeReplicasSetting, "whole number", "", "",
       "The replication factor that ./data_size includes. By default that of the config, so a "
       "design "
       "or swept value with more replicas stores more."},
      {kShardCountSetting, "whole number", "", "",
       "Number of shards. Sets nodes to this number x the replication factor. Each shard is a "
       "replica set only if /store/replication/replica_sets is \"dedicated\"."},
      {kLabVnodesSetting, "whole number", "", "",
       "Sets virtual_nodes of each of ./strategies that has them."},
      node_rate_description()};
  for (FieldRow& row : list_all_settings(declare_workload_shorthands)) {
    if (row.meaning.empty()) continue;  // a section
    if (row.default_value == "0") row.default_value.clear();
    rows.push_back(std::move(row));
  }
  return rows;
}

std::vector<std::string> shorthands_for(std::string_view setting) {
  const auto overlaps = [&](std::string_view target) { return settings_overlap(target, setting); };
  std::vector<std::string> found;
  for (const Shorthand& s : all_shorthands()) {
    if (std::ranges::any_of(s.targets, overlaps)) found.emplace_back(s.setting);
  }
  return found;
}

bool is_either_shorthand_for_other(std::string_view setting_a, std::string_view setting_b) {
  const auto sets = [](std::string_view pointer, std::string_view setting) {
    return std::ranges::any_of(shorthands_for(setting), [&](const std::string& shorthand) {
      return is_within(pointer, shorthand);
    });
  };
  return sets(setting_a, setting_b) || sets(setting_b, setting_a);
}

bool contains_shorthand_setting(std::string_view setting, const JsonValue& value) {
  return is_short_form(setting, value) ||
         std::ranges::any_of(all_shorthands(),
                             [&](const Shorthand& s) {
                               return is_within(s.setting, setting) &&
                                      value_at(value, s.setting.substr(setting.size())) != nullptr;
                             }) ||
         std::ranges::any_of(std::array{"consistency", "data_size"},  // their aliases in /store
                             [&](const char* name) { return value.find(name) != nullptr; });
}

bool is_short_form(std::string_view setting, const JsonValue& value) {
  if (setting == kNodeServiceSetting)
    return value.is_string() || value.is_number() || parse_durations(value).value.has_value();
  if (setting == kNodeDiskSetting) return value.is_string() && parse_bytes(value).value.has_value();
  return setting == kMitigationListSetting &&
         (value.is_string() || value.find("kind") != nullptr ||
          std::ranges::contains(value.elements, "none", &JsonValue::text));
}

void write_long_form(JsonValue& config, std::string_view setting) {
  const JsonValue* value = value_at(config, setting);
  if (value != nullptr && is_short_form(setting, *value))
    set_value(config, setting, long_form_of(setting, *value));
}

void write_both_consistency_levels(JsonValue& config) {
  const JsonValue* level = value_at(config, kConsistencySetting);
  if (level == nullptr || !level->is_string()) return;
  JsonValue both = JsonValue::of_object_at(*level);
  both.members = {{"reads", *level}, {"writes", *level}};
  set_value(config, kConsistencySetting, std::move(both));
}

void set_keeping_other_members(JsonValue& config, std::string_view pointer,
                               const JsonValue& value) {
  if (is_member_of_setting(pointer, kConsistencySetting)) write_both_consistency_levels(config);
  if (pointer != kNodeServiceSetting || !is_short_form(pointer, value))
    return set_value(config, pointer, value);
  const JsonValue times = long_form_of(pointer, value);
  for (const auto& [name, time] : times.members)
    set_value(config, fmt::format("{}/{}", pointer, name), time);
}

SweepValues take_other_forms_of_grid_axis(JsonValue& config, const std::string& setting) {
  const auto quantity = [](std::string_view pointer) {
    if (std::ranges::contains(kKeyCountShorthands, pointer)) return std::string{kKeyCountTarget};
    const bool is_zipf = is_within(pointer, "/workload/keys/distribution/zipf");
    return std::string{is_zipf ? kDistributionTarget : pointer};
  };
  JsonValue* sweep = config.find("sweep");
  JsonValue* grid = sweep == nullptr ? nullptr : sweep->find("grid");
  if (grid == nullptr) return {};
  SweepValues taken;
  for (auto& axis : std::exchange(grid->members, {})) {
    const bool is_other_form = !is_from_option(axis.second) && axis.first != setting &&
                               quantity(to_json_pointer(axis.first)) == quantity(setting);
    (is_other_form ? taken : grid->members).push_back(std::move(axis));
  }
  return taken;
}

JsonValue take_shorthands_from_config(JsonValue& point) {
  write_long_form(point, kNodeServiceSetting);
  write_long_form(point, kMitigationListSetting);
  write_long_form(point, kNodeDiskSetting);
  JsonValue taken = JsonValue::of_object();
  const auto take = [&](std::string_view setting) {
    if (std::optional<JsonValue> value = take_setting_from_config(point, setting))
      set_value(taken, setting, std::move(*value));
  };
  for (const Shorthand& s : all_shorthands()) take(s.setting);
  for (const char* setting : {kThrottleSetting, kReceiveThrottleSetting}) {
    if (is_relative_throttle(setting, value_at(point, setting))) take(setting);
  }
  return taken;
}

std::vector<std::string> expand_shorthands(JsonValue& point, const ConfigFile& config,
                                           std::vector<Problem>& errors,
                                           OverriddenValues& overridden) {
  const auto has = [&](std::string_view setting) { return value_at(point, setting) != nullptr; };
  // The reader warns that the section of another system has no effect.
  const std::string system = has("/system") ? point.find("system")->text : "";
  for (const SystemKind* other : config.registries->systems) {
    for (const Shorthand& s : all_shorthands()) {
      if (other->name != system && is_within(s.setting.substr(1), other->name))
        take_setting_from_config(point, s.setting);
    }
  }
  const JsonValue written = point;
  JsonValue shorthands = take_shorthands_from_config(point);
  if (shorthands.members.empty() && (!has(kIntervalSetting) || has(kDistributionTarget)) &&
      (!has(kMeanFollowersSetting) || has(kFollowerExponentTarget)))
    return {};
  const auto take = [&](const char* setting) {
    return take_setting_from_config(shorthands, setting);
  };
  ExpandingPoint expanding{point, written, config, errors, overridden};
  ReplicaShorthandExpander expander{expanding};
  if (const auto level = take(kConsistencySetting)) expander.expand_consistency(*level);
  if (const auto count = take(kDataSizeReplicasSetting))
    expander.read_replicas_of_data_size(*count);
  if (const auto size = take(kDataSizeSetting)) expander.expand_data_size(*size);
  if (const auto count = take(kShardCountSetting)) expander.expand_shard_count(*count);
  if (const auto rate = take(kNodeRateSetting)) expand_node_rate(expanding, *rate);
  if (const auto count = take(kLabVnodesSetting)) expand_lab_vnodes(expanding, *count);
  for (const char* setting : {kThrottleSetting, kReceiveThrottleSetting}) {
    if (const auto throttle = take(setting))
      expand_relative_throttle(expanding, setting, *throttle);
  }
  for (const char* emptied : {"/store", "/cluster", "/lab"}) take(emptied);
  expand_workload_shorthands(expanding, shorthands);
  return expanding.removed();
}

void apply_input_file_defaults(JsonValue& point_config, Scenario& scenario,
                               const ConfigFile& config, TraceLengths& known_lengths) {
  if (scenario.study() != nullptr) return;
  JsonValue changed = point_config;
  try {
    if (value_at(point_config, "/workload/trace") == nullptr) {
      if (value_at(point_config, kKeyCountTarget) != nullptr) return;
      const std::optional<std::uint64_t> keys =
          scenario.system_part<InputFiles>().listed_key_count();
      if (!keys) return;
      set_value(changed, kKeyCountTarget, JsonValue::of_number(fmt::format("{}", *keys)));
    } else {
      // The run ends soon after a short trace, because idle time would lower the mean utilization.
      if (point_config.find("duration") != nullptr) return;
      const auto [length, is_new] =
          known_lengths.try_emplace(compact_json_text(*point_config.find("workload")));
      if (is_new) length->second = build_scenario_workload(scenario)->length();
      if (!length->second) return;
      constexpr Duration kDrainTime = std::chrono::milliseconds{100};
      const auto end = std::chrono::ceil<std::chrono::milliseconds>(*length->second + kDrainTime);
      if (end >= scenario.duration) return;
      set_value(changed, "/duration", JsonValue::of_string(fmt::format("{}ms", end.count())));
    }
    // The usual default stays if the point would become invalid, as with events beyond the trace.
    ReadScenario read = read_scenario(changed, config.file, config.folder, *config.registries);
    if (!read.report.errors.empty() || !read.scenario.validation_errors().empty()) return;
    point_config = std::move(changed);
    scenario = std::move(read.scenario);
  } catch (const UsageError&) {  // an unreadable file
  }
}

}  // namespace shardsim
