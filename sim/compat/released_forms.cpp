// Adapters that the library itself links: released members of public types, released CSV cells, and
// the configs in results of earlier releases.
#include <fmt/format.h>

#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/tools/advise/candidate_changes.h"
#include "sim/tools/config/config_reader.h"
#include "sim/tools/config/warnings.h"
#include "sim/tools/ranking/ranking.h"
#include "sim/tools/search/limit_search.h"

namespace shardsim {

Doubt::Doubt(const Problem& problem, Selection at)
    : ConfigWarning{problem, std::move(at)},
      finding{kind, setting, problem_and_fix_text()},
      said{text()} {}

std::vector<Doubt> to_doubts(std::span<const ConfigWarning> warnings) {
  std::vector<Doubt> doubts;
  for (const ConfigWarning& w : warnings) doubts.emplace_back(w, w.point);
  return doubts;
}

std::vector<ConfigWarning> to_warnings(std::span<const Doubt> doubts) {
  return {doubts.begin(), doubts.end()};
}

std::vector<std::string> ConfigFile::named_metrics() const {
  std::vector<std::string> names = requested_metrics();
  if (is_seed_count_set_by_ranking() || names.empty())
    names.insert(names.end(), {kP99, kMaxThroughput, kErrorRate, kGoodput});
  return names;
}

std::vector<std::string_view> workload_setting_pointers(const Registries& registries) {
  static std::mutex mutex;
  static std::set<std::string> kept;
  const SettingRoles roles = Scenario::setting_roles(registries);
  const std::scoped_lock lock{mutex};
  std::vector<std::string_view> pointers;
  for (const auto& [pointer, role] : roles.declared()) {
    if (role == SettingRole::workload) pointers.emplace_back(*kept.insert(pointer).first);
  }
  return pointers;
}

void pin_product_settings_of_old_result(JsonValue& config) {
  if (value_at(config, "/cluster/node/database") == nullptr ||
      value_at(config, "/cluster/node/contention") != nullptr) {
    return;
  }
  set_value(config, "/cluster/node/contention", JsonValue::of_string("none"));
  if (value_at(config, "/store/replication/commit") == nullptr) return;
  set_value(config, "/store/replication/failover", JsonValue::of_string("election_timeout"));
  set_value(config, "/store/replication/min_sync_backups", parse_json("0", "config"));
}

std::string csv_change_name(const std::string& name) {
  // "{}" stands for the first number in the name.
  static const std::map<std::string, std::string> released{
      {"salt all keys {} ways", "all in {} places"},
      {"salt heavy clients {} ways", "large clients in {} places"},
      {"pre-aggregation", "counts added up first"},
      {"fan-out on read for celebrities", "fan-out on read for the most followed"},
      {"tweet cache", "nodes keep what they fetched"},
      {"tweets by id", "tweets by their ids"},
      {"split large customers 16 ways", "large customers in 16 places"},
      {"orders by id", "orders by their ids"},
      {"salt time buckets 16 ways", "a time in 16 places"},
      {"read from a quorum only", "reads ask a quorum alone"},
      {"least-loaded replica", "the copy with the least to do"},
      {"hot keys with {} replicas", "hot keys in {} copies"},
      {"salt hot tags 16 ways", "popular tags in 16 places"},
      {"salt creators 4 ways", "creators in 4 places"},
      {"top-list cache", "nodes remember top lists"},
      {"16 counter shards per video", "16 counters a video"},
      {"batched view counts", "nodes add views up"},
      {"longer client timeout", "clients wait longer"},
      {"shorter client timeout", "clients give up sooner"},
      {"read quorum of 1", "reads wait for one copy"},
      {"nearest replica", "the nearest copy"},
      {"hedged reads", "a second attempt for slow reads"},
      {"replication factor {}", "{} copies"},
      {"sloppy quorum", "hints count towards the quorum"},
      {"faster failure detection", "nodes that are away are noticed sooner"},
  };
  if (released.contains(name)) return released.at(name);
  const std::size_t begin = name.find_first_of("0123456789");
  if (begin == std::string::npos) return name;
  const std::string number = name.substr(begin, name.find(' ', begin) - begin);
  const auto found = released.find(std::string{name}.replace(begin, number.size(), "{}"));
  return found == released.end() ? name : fmt::format(fmt::runtime(found->second), number);
}

double search_max_throughput(const LoadProbe& probe, std::uint32_t replication) {
  return measure_max_throughput(probe, replication).rate;
}
double extrapolate_max_throughput(const LoadProbe& probe, const MetricValues& /*own_run*/) {
  return search_max_throughput(probe);
}
double extrapolate_max_throughput(const LoadProbe& probe, std::uint32_t replication,
                                  double /*first_seed_max_throughput*/) {
  return search_max_throughput(probe, replication);
}

}  // namespace shardsim
