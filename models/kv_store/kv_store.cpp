#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "models/kv_store/slot_trace_workload.h"
#include "models/shard_lists/shard_list.h"
#include "models/store/config/store_guarantees.h"
#include "models/store/records/collections.h"
#include "models/store/service.h"
#include "models/store/store_model.h"
#include "models/systems.h"
#include "sim/cluster/access_paths.h"
#include "sim/cluster/key_names.h"
#include "sim/cluster/read_guarantees.h"
#include "sim/cluster/system_fit.h"
#include "sim/cluster/workload.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/engine/random.h"
#include "sim/records/input_file.h"

namespace shardsim {

namespace {

constexpr const char* kRecordsTable = "records";

class KvStore final : public ServiceByTable<KvStore> {
 public:
  static const OperationOf<KvStore> kOperations[];

  KvStore(const StoreConfig& config, const SystemInput& input)
      : ServiceByTable(input, config, kv_store.operations),
        keys_(input.workload),
        records_(add_table(kRecordsTable, keys_, input.workload.mean_value_size(),
                           KeyScheme{config.key_scheme, keys_.count()})) {
    records_.accumulate(input.workload, operation_named("insert"),
                        static_cast<double>(input.workload.mean_value_size().count));
    if (TableMitigations* mitigations = records_.mitigations())
      mitigations->set_range_scan(operation_named("scan"));
    if (CachedPages* pages = records_.cached_pages();
        pages != nullptr &&
        request_share_of_operation(input.workload, kv_store.operations, "scan") > 0)
      pages->track_key_ranges(keys_.count());
  }

  /// Results name the hottest keys themselves.
  std::string partition_name(std::size_t /*index*/) const override { return {}; }

 protected:
  void describe_page(const Request& request, CacheablePage& page) override {
    if (access_of(request) != Access::scan) return Service::describe_page(request, page);
    records_.cached_pages()->describe_key_range(request, page);
  }

 private:
  Route route_to_key(const Request& request) { return {&records_, request.key}; }

  Task<Reply> get(CoordinatedRequest coordinated) {
    const Request& r = coordinated.request();
    return records_.get(coordinated, r.key, r.value_size);
  }
  Task<Reply> put(CoordinatedRequest coordinated) {
    const Request& r = coordinated.request();
    return records_.put(coordinated, r.key, r.written_size());
  }
  Task<Reply> scan(CoordinatedRequest coordinated) {
    const Request& r = coordinated.request();
    return records_.read(
        coordinated, {.range = {{r.key, r.last_key}}, .rows = r.rows, .row_size = r.value_size});
  }
  Task<Reply> read_modify_write(CoordinatedRequest coordinated) {
    const Reply read = co_await get(coordinated);
    if (!read.is_success()) co_return read;
    const Reply written = co_await put(coordinated);
    co_return written.plus_latency_of(read);
  }
  Task<Reply> run_multi_key_request(CoordinatedRequest coordinated) {
    return execute_multi_key_request(coordinated, records_);
  }

  KeysOfWorkload keys_;
  Table& records_;
};

constexpr RecordUse kInsert{Access::write, true};
constexpr RecordUse kUpdate{Access::write, false, true};
constexpr RecordUse kReadAndUpdate{Access::read_and_write, false, true};
constexpr RecordUse kMultiKeyRead{Access::read, false, false, true};
constexpr RecordUse kMultiKeyUpdate{Access::write, false, true, true};

constexpr OperationOf<KvStore> KvStore::kOperations[] = {
    {"get", "read one record by its key", Access::read, 0.95, &KvStore::route_to_key,
     &KvStore::get},
    {"put", "write one record by its key", kUpdate, 0.05, &KvStore::route_to_key, &KvStore::put},
    {"insert", "write a record under a new key (workload.keys.new_keys)", kInsert, 0,
     &KvStore::route_to_key, &KvStore::put},
    {"scan", "read a range of records in key order", Access::scan, 0, &KvStore::route_to_key,
     &KvStore::scan},
    {"read_modify_write", "read one record, then write it", kReadAndUpdate, 0,
     &KvStore::route_to_key, &KvStore::read_modify_write},
    {"multi_get", "read the records of several keys (workload.multi_keys)", kMultiKeyRead, 0,
     &KvStore::route_to_key, &KvStore::run_multi_key_request},
    {"multi_put", "write the records of several keys (workload.multi_keys)", kMultiKeyUpdate, 0,
     &KvStore::route_to_key, &KvStore::run_multi_key_request},
};
constexpr auto kKvStoreOperations = operation_descriptors_of(KvStore::kOperations);

/// The workload for an imported shard list. Each shard gets its listed share of the requests and of
/// the keys (at least one key). Keys within a shard are equally popular.
class ShardListWorkload final : public DerivedWorkload {
 public:
  ShardListWorkload(std::unique_ptr<Workload> drawn, const WorkloadInput& input,
                    std::shared_ptr<const ShardList> list, FileRead read)
      : DerivedWorkload(std::move(drawn), input, "key"),
        list_(std::move(list)),
        read_(std::move(read)),
        key_names_(input.key_names),
        last_hashes_(list_->hash_upper_bounds()),
        keys_(
            std::max<std::uint64_t>(last_hashes_.size(), static_cast<std::uint64_t>(key_count()))),
        shard_(input.seed, Purpose::shard) {
    double sum = 0;
    for (const ShardList::Shard& shard : list_->shards) loads_.push_back(sum += shard.load);
    for (std::size_t s = 0; s < last_hashes_.size(); ++s) {
      const double share = static_cast<double>(last_hashes_[s]) * 0x1p-64;
      const std::uint64_t min_end = (s == 0 ? 0 : ends_.back()) + 1;
      ends_.push_back(std::clamp(static_cast<std::uint64_t>(share * static_cast<double>(keys_)),
                                 min_end, keys_ - (last_hashes_.size() - 1 - s)));
      const auto [first, end] = key_number_range_of_shard(s);
      const auto keys = static_cast<double>(end - first);
      popularity_.groups.push_back({list_->shards[s].load / sum / keys, keys});
      popularity_.key_count += keys;
    }
    std::ranges::stable_sort(popularity_.groups, std::greater<>{}, &PopularityGroup::share_each);
  }

  const Popularity& popularity() const override { return popularity_; }
  std::optional<std::uint64_t> last_rank() const override { return {}; }
  std::optional<Key> key(std::uint64_t key_index) const override {
    // Space keys evenly over the shard's hash range, with random jitter so that they form no
    // pattern.
    const auto at = std::ranges::upper_bound(ends_, key_index) - ends_.begin();
    const std::size_t shard = std::min(static_cast<std::size_t>(at), ends_.size() - 1);
    const auto [first, end] = key_number_range_of_shard(shard);
    const std::uint64_t from = shard == 0 ? 0 : last_hashes_[shard - 1] + 1;
    const std::uint64_t step =
        std::max<std::uint64_t>(1, (last_hashes_[shard] - from) / (end - first));
    const std::uint64_t hash = from + (key_index - first) * step + hash_integer(key_index) % step;
    return Key{.hash = hash, .position = hash};
  }
  std::vector<std::uint64_t> sorted_positions() const override { return {}; }
  std::string name_of(const Key& key) const override {
    // A shard may be named after a tenant or a range of keys.
    const std::size_t shard = shard_of(key.hash);
    return "key of shard " + key_label(key_names_, shard, list_->shards[shard].name);
  }
  std::vector<FileRead> files_read() const override { return {read_}; }

 protected:
  void shape(Request& request) override {
    const RandomBits bits = shard_.bits({.request = request.id.value});
    const auto at = std::ranges::upper_bound(loads_, uniform_unit_interval(bits.a) * loads_.back());
    const auto shard = std::min(static_cast<std::size_t>(at - loads_.begin()), loads_.size() - 1);
    const auto [first, end] = key_number_range_of_shard(shard);
    const std::uint64_t number = first + uniform_int_below(bits.b, end - first);
    request.key = *key(number);
    request.last_key = *key(std::min(number + request.rows - 1, keys_ - 1));
  }

 private:
  std::size_t shard_of(std::uint64_t hash) const {
    return static_cast<std::size_t>(std::ranges::lower_bound(last_hashes_, hash) -
                                    last_hashes_.begin());
  }
  /// The half-open range of a shard's key numbers.
  std::pair<std::uint64_t, std::uint64_t> key_number_range_of_shard(std::size_t shard) const {
    return {shard == 0 ? 0 : ends_[shard - 1], ends_[shard]};
  }

  std::shared_ptr<const ShardList> list_;
  FileRead read_;
  KeyNames* key_names_;
  std::vector<std::uint64_t> last_hashes_;
  std::uint64_t keys_;
  std::vector<std::uint64_t> ends_;  ///< cumulative key count by shard
  std::vector<double> loads_;        ///< cumulative load by shard
  Popularity popularity_{};
  RandomStream shard_;
};

class KvStoreModel final : public StoreModel,
                           public WorkloadMapping,
                           public ReadGuarantees,
                           public DeclaredAccessPaths {
 public:
  using StoreModel::StoreModel;

  bool may_cache_reads() const override { return has_cache_tier(store_); }
  AccessPaths access_paths() const override {
    if (store_.key_scheme.is_composite_key()) return {};
    return {.by_key_order = {"scan"}};
  }
  bool guarantees_fresh_reads() const override { return serves_only_fresh_reads(store_); }
  std::unique_ptr<System> build(const SystemInput& input) const override {
    return std::make_unique<KvStore>(store_, input);
  }
  std::string content_hash() const override {
    return store_.shards.on ? hash_of_file(store_.shards.path(), store_.shards.file)
                            : std::string{};
  }
  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    std::shared_ptr<const ShardList> list = store_.initial_shard_list();
    if (list == nullptr) return base_workload;
    FileRead read{"/store/shards/file", file_read_summary(store_.shards.file, list->summary())};
    if (store_.replication.is_leaderless() && list->max_replicas() > 1 &&
        list->product != ListedBy::cassandra)
      read.text += "; leaders have no effect, since /store/replication/scheme is leaderless";
    if (!base_workload->key(0))
      return std::make_unique<SlotTraceWorkload>(std::move(base_workload), input, *list,
                                                 std::move(read));
    return std::make_unique<ShardListWorkload>(std::move(base_workload), input, std::move(list),
                                               std::move(read));
  }
  SampleRules sample_rules(bool has_faults) const override {
    return store_time_sampling_rules(has_faults);
  }
  double predicted_imbalance(const ClusterConfig& cluster, const Workload& workload,
                             std::uint64_t seed) const override {
    const bool unknown = store_.mitigations.has_any_mitigation() || store_.shards.on;
    return unknown ? NAN : estimate_store_imbalance(store_, cluster, workload, seed);
  }

 protected:
  std::vector<DeclaredTable> declared_tables() const override { return {{kRecordsTable}}; }
  bool places_request_keys() const override { return !store_.key_scheme.is_composite_key(); }
  /// Under a composite key scheme, the hottest record stands for its partition key.
  std::optional<PartitionKeyExtremes> partition_key_extremes(
      const Workload& workload) const override {
    const auto record = static_cast<double>(workload.mean_value_size().count);
    const KeySchemeConfig& scheme = store_.key_scheme;
    PartitionKeyExtremes keys{
        .largest_bytes = record * (scheme.is_composite_key() ? scheme.sort_keys : 1),
        .table_bytes = record * workload.key_count()};
    const std::vector<PopularityGroup>& groups = workload.popularity().groups;
    if (groups.empty() || workload.hottest_key_is_newest()) return keys;
    const double hottest = groups.front().share_each;
    const Treatment spread = store_.mitigations.estimate_spreading_over_salted_keys(hottest);
    const std::vector<double> shares = workload.operation_shares();
    for (std::size_t op = 0; op < shares.size(); ++op) {
      const Operation& operation = operations()[op];
      if (operation.new_key) continue;
      const double share =
          hottest * shares[op] * (operation.several ? workload.mean_keys() : 1) / spread.names;
      const Access access = operation.access;
      const bool is_cached = access == Access::read && store_.mitigations.routers_answer_reads();
      const double rows = access == Access::scan ? workload.mean_rows() : 1;
      if (access != Access::write && !is_cached)
        keys.read_share += share * spread.reads * store_.limits.reads_of(record * rows);
      if (access == Access::write || access == Access::read_and_write)
        keys.write_share += share * spread.writes * store_.limits.writes_of(record);
    }
    return keys;
  }
};

SystemFit fit_kv_store(const FitInput& input) {
  const std::vector<FileProfile::HotKey>& hottest = input.profile.hottest;
  if (hottest.empty() || hottest[0].share * input.shards <= 1) return {};
  return {.warnings = {fmt::format(
              "one key has {} of the requests, more than a node's share, so no placement balances "
              "the load. `advise` tries caching and salting; --system table compares splitting and "
              "pinning.",
              readable_percent(hottest[0].share))}};
}

}  // namespace

const SystemKind kv_store{
    .name = "kv_store",
    .summary = "Dynamo-like key-value store: get, put, range scan; quorums or leaders",
    .theory =
        "With R + W > N a read overlaps the newest acknowledged write. A key's load falls only on "
        "its N replicas, so beyond N / p1 nodes (p1: the hottest key's share) that key limits load "
        "balance.",
    .source = "DeCandia et al., Dynamo: Amazon's highly available key-value store, SOSP 2007",
    .operations = kKvStoreOperations,
    .make = &make_system_model<KvStoreModel>,
    .example = R"({
  "name": "my_store",
  "system": "kv_store",
  "duration": "10s",
  "cluster": { "nodes": 10 },
  "store": { "placement": "ring", "replication": { "replicas": 3 } },
  "workload": { "arrivals": { "rate": "10k/s" }, "mix": { "get": 0.9, "put": 0.1 } }
})",
    .tables = {.keys = "key",
               .about = "cache value ttl",
               .compare = R"({ "/store/placement/strategy": ["ring", "slots", "range"] })"},
    .fit = &fit_kv_store};

std::unique_ptr<System> make_kv_store(const StoreConfig& store, const SystemInput& input) {
  return std::make_unique<KvStore>(store, input);
}

}  // namespace shardsim
