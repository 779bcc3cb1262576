#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <utility>
#include <vector>

#include "models/mitigations/cache_tier.h"
#include "models/mitigations/lru_cache.h"
#include "models/mitigations/mitigation.h"
#include "sim/cluster/cache_machines.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/run_history.h"
#include "sim/engine/memory.h"
#include "sim/engine/portable_math.h"

namespace shardsim::mitigation {

namespace {

enum class CachedKeys : std::uint8_t { all, hot };
enum class Filling : std::uint8_t { read_through, look_aside };

struct FrontCacheSettings {
  std::uint32_t entries{1000};
  Duration ttl{1'000'000'000};
  Duration hit_time{10'000};
  CachedKeys keys{CachedKeys::all};
  HotConfig hot{};
  Invalidation invalidation{Invalidation::write};
  bool warm{true};
  Filling filling{Filling::read_through};

  void set_cluster_size(std::uint32_t nodes) { hot.set_cluster_size(nodes); }
  void describe(Fields& settings);
};
void FrontCacheSettings::describe(Fields& settings) {
  static constexpr std::array<Option, 2> kKeys{
      {{"all", "every key that is read"}, {"hot", "only keys detected as hot (./hot)"}}};
  static constexpr std::array<Option, 3> kInvalidation{
      {{"write", "a write also drops the entries of its key from the writer's cache"},
       {"ttl", "entries only expire, so that even a key with many writes stays cached"},
       {"all", "a write drops the entries of its key from every cache that may hold them"}}};
  static constexpr std::array<Option, 2> kFilling{
      {{"read_through", "the cache reads the store, and keeps even a late reply"},
       {"look_aside", "the client reads the store, so a reply after its timeout fills nothing"}}};
  settings.field("entries", entries, "Max number of entries in each cache.", {1, 10'000'000});
  settings.field("ttl", ttl, "Time to live of a cached value, which bounds staleness.",
                 {Duration{1}, Duration::max()});
  settings.field("hit_time", hit_time,
                 "Latency of a cache hit, in addition to that of /store/caches.");
  settings.choice("keys", keys, kKeys, "Which keys are cached.");
  settings.field("hot", hot, "Hot-key detection.");
  settings.choice("invalidation", invalidation, kInvalidation, "What ends an entry's life.");
  settings.field("warm", warm,
                 "Start with the entries that the workload's mean rate keeps in the cache. A trace "
                 "has no earlier requests, so its caches start empty.");
  settings.choice("filling", filling, kFilling, "Who fills the cache after a miss.");
  if (keys == CachedKeys::all) settings.without_effect("hot", "every key is cached (./keys)");
  if (keys == CachedKeys::hot) settings.without_effect("warm", "no key is hot yet (./keys)");
}

/// An LruCache on each machine of the CacheTier. A read miss fills the cache. A cache that a write
/// does not invalidate may serve a stale value until the TTL expires. Stale hits are counted.
class FrontCache final : public Mitigation {
 public:
  FrontCache(const FrontCacheSettings& settings, const MitigationInput& input)
      : Mitigation(input), settings_(settings), tier_(*input.caches), seed_(input.seed) {
    if (settings.keys == CachedKeys::hot) hot_.emplace(settings.hot);
    for (std::uint32_t cache = 0; cache < tier_.count(); ++cache)
      caches_.push_back(
          {.entries = {settings.entries, effective_entries(settings, input.keys), settings.ttl}});
  }
  static std::optional<Duration> effects_last(const FrontCacheSettings& settings) {
    return settings.keys == CachedKeys::all ? std::optional{settings.ttl} : std::nullopt;
  }
  static Duration fills_in(const FrontCacheSettings& settings) { return settings.ttl; }
  static Duration adapts_in(const FrontCacheSettings& settings) {
    return std::max(settings.ttl, settings.keys == CachedKeys::hot ? settings.hot.window : 0s);
  }
  static double memory(const FrontCacheSettings& settings, std::uint32_t cache_count,
                       double key_count) {
    return cache_count * LruCache::memory_bytes_for(effective_entries(settings, key_count));
  }

  void prefetch_page(const Key& page, std::uint32_t cache) override {
    prefetch_line(caches_[cache].entries.address_to_prefetch(page));
    next_.prefetch_page(page, cache);
  }
  void serve(const Attempt& attempt, Join<Reply>::Branch client) override {
    if (RunHistory* history = simulation_.history()) history->front_cache_asked();
    ++counters_.reads;
    CacheReads& timeline = tier_.cluster().unrecorded_cache_reads();
    ++timeline.reads;
    const bool cacheable = should_cache(page_->key);
    if (page_->is_cache_unreachable) {
      ++counters_.fault_misses;
      return next_.serve(attempt, std::move(client));
    }
    LruCache& entries = entries_of(page_->cache);
    const LruCache::Entry* entry = entries.find_and_touch(page_->key);
    if (entry == nullptr || entries.has_expired(*entry, simulation_.now()) ||
        page_->writes.invalidated > entry->current_at) {
      if (entry == nullptr && cacheable) count_miss_if_filling(caches_[page_->cache]);
      fetch_on_miss(&attempt, cacheable, std::move(client));
      return;
    }
    ++counters_.hits;
    ++timeline.hits;
    count_answered_read(attempt.request);
    const bool is_initial = entry->version == kStaleInitialValue;
    Reply reply{.failure = Failure::none, .version = is_initial ? 0 : entry->version};
    reply.stale = count_read_if_stale(
        reply.version, writes_since(is_initial ? kStart : entry->current_at, reply.version));
    reply_from_cache(reply, std::move(client));
  }
  bool lacks_hot_keys() const override { return hot_ && hot_->hot_key_detection_count() == 0; }
  Invalidation invalidation() const override { return settings_.invalidation; }

  Prefill begin_prefill(bool is_trial) override {
    // prefill() looks further back for only 5% of the keys.
    is_prefilling_ = (settings_.warm || is_trial) && !hot_;
    if (!is_prefilling_) return {};
    for (Cache& cache : caches_) cache.entries.clear();
    return {.entries = 1.0 * settings_.entries * tier_.count(),
            .max_age = LruCache::max_prefill_age(settings_.ttl)};
  }
  bool prefill(Duration age) override {
    if (!is_prefilling_) return false;
    LruCache& entries = caches_[page_->cache].entries;
    if (entries.find_and_touch(page_->key) != nullptr || page_->writes.invalidated == kNever)
      return false;
    return entries.prefill(page_->key, age, mix64(page_->key.hash ^ seed_, page_->cache),
                           simulation_.now());
  }
  void end_prefill(bool is_complete) override {
    if (!std::exchange(is_prefilling_, false) || !is_complete) return;
    for (Cache& cache : caches_) cache.filling_since.reset();
  }

 private:
  /// The version of an entry from a replica that lacked all writes of its record. Version 0 cannot
  /// say that, since it also means "unknown".
  static constexpr std::uint64_t kStaleInitialValue = UINT64_MAX;

  struct Cache {
    LruCache entries;
    std::uint32_t losses{};                     ///< the crashes and flushes that `entries` reflects
    std::optional<Time> filling_since{kStart};  ///< empty for a warm cache
  };

  /// Empties the cache first, if its machine has crashed or was flushed since the last call.
  LruCache& entries_of(std::uint32_t number) {
    Cache& cache = caches_[number];
    const CacheMachines* const machines = tier_.machines();
    const Cluster::CacheFlushes& flushes = tier_.cluster().cache_flushes();
    const std::uint32_t losses = machines != nullptr ? machines->loss_count(number) : flushes.count;
    if (losses != cache.losses) {
      cache.entries.clear();
      cache.losses = losses;
      cache.filling_since = machines != nullptr ? machines->emptied_at(number) : flushes.last;
    }
    return cache.entries;
  }

  void count_miss_if_filling(const Cache& cache) {
    if (cache.filling_since && simulation_.now() - *cache.filling_since < settings_.ttl &&
        !cache.entries.is_full())
      ++(cache.losses == 0 ? counters_.cold_misses : counters_.fault_misses);
  }

  static std::size_t effective_entries(const FrontCacheSettings& settings, double key_count) {
    return static_cast<std::size_t>(std::clamp<double>(key_count, 1, settings.entries));
  }

  bool should_cache(const Key& key) {
    if (!hot_) return true;
    const std::uint64_t found = hot_->hot_key_detection_count();
    const bool hot = hot_->record_and_check_hot(key, simulation_.time_under_load());
    counters_.hot_requests += hot ? 1 : 0;
    counters_.hot_keys += hot_->hot_key_detection_count() - found;
    return hot;
  }

  Process reply_from_cache(Reply reply, Join<Reply>::Branch client) {
    reply.parts.service = settings_.hit_time;
    co_await simulation_.delay(reply.parts.sum());
    client.answer(reply);
  }

  /// `attempt` is valid only until the process first waits.
  Process fetch_on_miss(const Attempt* attempt, bool cacheable, Join<Reply>::Branch client) {
    const Time began = simulation_.now();
    const Key key = page_->key;
    const std::uint32_t cache = page_->cache;
    if (settings_.filling == Filling::look_aside)
      page_->handling = {.is_look_aside = true,
                         .fills_before = cacheable ? attempt->context.deadline : kStart};
    const Time fills_before = page_->handling.fills_before;
    const bool is_written_record = page_->writes.version != 0;
    Join<Reply> answer{simulation_, 1};
    answer.prefetch_on_answer(client, caches_[cache].entries.address_to_prefetch(key));
    next_.serve(*attempt, answer.branch());
    const Joined how = co_await answer.first();
    if (how != Joined::reached) co_return;
    const Reply& reply = answer.answers()[0];
    if (cacheable && reply.is_success() && simulation_.now() < fills_before) {
      // A record's version tells whether it has the writes that overlapped its read. A page is
      // assumed to lack them.
      const Time now = simulation_.now();
      const bool has_version = is_written_record && reply.version != 0;
      const bool is_initial = is_written_record && reply.version == 0 && reply.stale > 0ns;
      entries_of(cache).put(
          key, {is_initial ? kStaleInitialValue : reply.version, now, has_version ? now : began});
    }
    client.answer(reply);
  }

  FrontCacheSettings settings_;
  CacheTier& tier_;
  std::uint64_t seed_;
  std::optional<HotKeys> hot_;  ///< empty if all keys are cached
  std::vector<Cache> caches_;   ///< by machine of the tier
  bool is_prefilling_{};
};

}  // namespace

const MitigationKind front_cache{
    .name = "front_cache",
    .summary =
        "a small cache at the router of each client zone; reads may be stale for up to the TTL",
    .source =
        "Fan et al., Small cache, big effect, SoCC 2011; Che et al., Hierarchical web "
        "caching systems, JSAC 2002, for its hit ratio",
    .seam = MitigationSeam::router,
    .make = &MitigationFactoryOf<FrontCacheSettings, FrontCache>::make,
    .why_meaningless = &why_reads_cannot_be_shared,
};

}  // namespace shardsim::mitigation
