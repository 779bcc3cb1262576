#include "models/feed/audience.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <utility>

#include "models/store/service.h"
#include "models/systems.h"
#include "sim/engine/poison.h"

namespace shardsim {

namespace {

/// Leaves one part for each batch id, in ascending order. It has the batch's lowest key hash.
void merge_parts_of_same_batch(std::vector<AudiencePart>& parts) {
  std::ranges::sort(parts, {}, &AudiencePart::batch_id);
  std::size_t kept = 0;
  for (const AudiencePart& part : parts) {
    if (kept > 0 && parts[kept - 1].batch_id() == part.batch_id()) {
      parts[kept - 1].followers += part.followers;
      if (part.key.hash < parts[kept - 1].key.hash) parts[kept - 1].key = part.key;
    } else {
      parts[kept++] = part;
    }
  }
  parts.resize(kept);
}

}  // namespace

std::optional<Key> TweetLayout::key(std::uint64_t key_index) const {
  RecordHistory::Owner author = history_.owner_of(key_index, count_);
  if (!history_.is_skewed() && count_ == users_.count() * config_.page)
    author.rank = key_index / config_.page;
  // With a page each, these are the tweets of recent_tweet_id().
  const std::uint64_t tweet =
      hash_integer(users_.key_of_user(author.rank).hash + key_index - author.rank * config_.page);
  const Key record = tweet_key(author.rank, tweet, -static_cast<std::int64_t>(tweet % kBuckets));
  if (config_.partition_by != TweetsBy::user) return record;
  return history_.salted_record(record, scheme(), 0, author.share, key_index);
}

double TweetLayout::largest_partition() const {
  if (config_.partition_by == TweetsBy::tweet) return 1;
  if (config_.partition_by == TweetsBy::user) return count_ * history_.largest_share(0);
  return count_ * (config_.retention
                       ? std::min(seconds(config_.time_bucket) / seconds(*config_.retention), 1.0)
                       : 1.0 / kBuckets);
}

double mean_timeline_entries(const FeedConfig& config, const SocialGraph& graph,
                             const FanOutRule& rule, double tweets) {
  constexpr std::uint64_t kMaxSampledReaders = 1024;
  const std::uint64_t readers = std::min(graph.users(), kMaxSampledReaders);
  const double edges = std::max(static_cast<double>(graph.followers_of_first(graph.users())), 1.0);
  double entries = 0;
  for (std::uint64_t i = 0; i < readers; ++i) {
    const std::uint64_t reader = (2 * i + 1) * graph.users() / (2 * readers);
    const auto pulled_edges =
        static_cast<double>(graph.followers_of_first(rule.first_author_pushing_to_reader(reader)));
    const double pushing_followees =
        static_cast<double>(graph.followed(reader)) * (1 - pulled_edges / edges);
    entries += std::min<double>(config.timeline_length,
                                pushing_followees * tweets / static_cast<double>(graph.users()));
  }
  return entries / static_cast<double>(readers);
}

std::vector<AudiencePart> Audience::followers_by_partition(std::uint64_t user,
                                                           std::uint64_t followers,
                                                           std::uint64_t post) {
  if (epoch_ != timelines_.membership_epoch_number()) begin_epoch();
  parts_.clear();
  if (followers <= kMaxExactFollowersPerPartition * partitions_.size()) {
    count_followers_per_partition(user, followers, post);
  } else {
    if (sampled_ == 0) sample_users_per_partition();
    distribute_followers_over_partitions(followers);
  }
  std::vector<AudiencePart> own;
  if (!spare_.empty()) {
    own = std::move(spare_.back());
    spare_.pop_back();
    asan::unpoison(own.data(), own.capacity() * sizeof(AudiencePart));
  }
  // A minimum capacity keeps pooled buffers from growing one by one as they meet larger audiences.
  constexpr std::size_t kMinCapacity = 32;
  own.reserve(std::bit_ceil(std::max(parts_.size(), std::min(partitions_.size(), kMinCapacity))));
  own.assign(parts_.begin(), parts_.end());
  return own;
}

void Audience::return_buffer_to_pool(std::vector<AudiencePart> parts) {
  asan::poison(parts.data(), parts.capacity() * sizeof(AudiencePart));
  spare_.push_back(std::move(parts));
}

bool Audience::should_receive_post(std::uint64_t follower, std::uint64_t post) const {
  if (max_followed_ == 0) return true;
  const std::uint64_t followed = graph_.followed(follower);
  return followed <= max_followed_ ||
         uniform_int_below(hash_integer(follower ^ hash_integer(post)), followed) < max_followed_;
}

void Audience::count_followers_per_partition(std::uint64_t user, std::uint64_t followers,
                                             std::uint64_t post) {
  for (std::uint64_t i = 0; i < followers; ++i) {
    const std::uint64_t follower = graph_.follower(user, i);
    if (should_receive_post(follower, post))
      parts_.push_back({.followers = 1, .key = users_.key_of_user(follower)});
  }
  for (std::size_t left = parts_.size(); left-- > 0;) {
    prefetch_placement_of_last_follower_groups(std::span{parts_}.first(left));
    locate(parts_[left]);
  }
  merge_parts_of_same_batch(parts_);
  for (AudiencePart& part : parts_) use_key_of_batch(part);
}

void Audience::locate(AudiencePart& part) const {
  const Located located = timelines_.placement().locate(part.key);
  part.partition = located.partition;
  if (!has_replicas_per_key_) return;
  for (const NodeId node : located.replicas)  // a sum, because their order does not matter
    part.replica_set += static_cast<std::uint32_t>(hash_integer(node.value));
}

void Audience::use_key_of_batch(AudiencePart& part) {
  if (!has_replicas_per_key_) {
    Key& key = partitions_[part.partition.index()].key;
    if (key == Key{}) key = part.key;
    part.key = key;
    return;
  }
  const auto at =
      std::ranges::lower_bound(partitions_, part.batch_id(), {}, &AudiencePart::batch_id);
  if (at != partitions_.end() && at->batch_id() == part.batch_id()) part.key = at->key;
}

void Audience::prefetch_placement_of_last_follower_groups(
    std::span<const AudiencePart> parts) const {
  const Placement& placement = timelines_.placement();
  const std::size_t n = parts.size();
  if (n > 0) placement.prefetch(parts[n - 1].key, PrefetchStage::next);
  if (n > 1) placement.prefetch(parts[n - 2].key, PrefetchStage::after_next);
}

void Audience::distribute_followers_over_partitions(std::uint64_t followers) {
  std::uint64_t users = 0;
  std::uint64_t given = 0;
  for (const AudiencePart& partition : partitions_) {
    users += partition.followers;
    const auto until =
        static_cast<std::uint64_t>(static_cast<double>(followers) * static_cast<double>(users) /
                                   static_cast<double>(sampled_));
    if (until > given)
      parts_.push_back({partition.partition, partition.replica_set, until - given, partition.key});
    given = until;
  }
}

void Audience::begin_epoch() {
  epoch_ = timelines_.membership_epoch_number();
  const Placement& placement = timelines_.placement();
  has_replicas_per_key_ =
      placement.replicas_of(placement.locate(users_.key_of_user(0)).partition).empty();
  partitions_.assign(has_replicas_per_key_ ? 0 : placement.partitions(), {});
  sampled_ = 0;
  if (has_replicas_per_key_) sample_users_per_partition();  // to find the replica sets
  parts_.reserve(
      std::min<std::uint64_t>(graph_.users(), kMaxExactFollowersPerPartition * partitions_.size()));
}

void Audience::sample_users_per_partition() {
  sampled_ = std::min<std::uint64_t>(
      graph_.users(), std::max<std::uint64_t>(65'536, 64 * timelines_.placement().partitions()));
  for (std::uint64_t i = 0; i < sampled_; ++i) {
    // Keys are hashes, so the first users are a fair sample.
    AudiencePart user{.followers = 1, .key = users_.key_of_user(i)};
    locate(user);
    if (has_replicas_per_key_) {
      partitions_.push_back(user);
    } else {
      use_key_of_batch(user);
      AudiencePart& known = partitions_[user.partition.index()];
      user.followers += known.followers;
      known = user;
    }
  }
  if (has_replicas_per_key_) merge_parts_of_same_batch(partitions_);
}

FanOutRule::FanOutRule(const FeedConfig& config, const SocialGraph& graph, const Workload& workload)
    : users_(graph.users()),
      active_(static_cast<std::uint64_t>(std::ceil(config.active * static_cast<double>(users_)))) {
  if (config.fan_out == FanOut::read) pulled_authors_ = users_;
  if (config.fan_out == FanOut::hybrid) {
    for (std::uint64_t step = std::bit_floor(users_); step > 0; step /= 2) {
      const std::uint64_t next = pulled_authors_ + step;
      if (next <= users_ && graph.followers(next - 1) > config.threshold) pulled_authors_ = next;
    }
  }
  if (config.fan_out != FanOut::rates) return;

  const double reads = request_share_of_operation(workload, feed.operations, "home");
  const double posts = request_share_of_operation(workload, feed.operations, "post");
  // Tolerance for a read rate exactly at the threshold, where the last bit differs between
  // compilers.
  constexpr double kRoundingSlack = 1 + 1e-9;
  double end = 0;
  for (const PopularityGroup& g : workload.popularity().groups) {
    end += g.keys;
    groups_.push_back({.end = static_cast<std::uint64_t>(end),
                       .reads = g.share_each * reads * kRoundingSlack,
                       .min_reads = g.share_each * posts * config.reads_per_post});
  }
  // A final group for graph users who do not occur in the workload.
  groups_.push_back({.end = UINT64_MAX, .reads = 0, .min_reads = 0});
}

std::uint64_t FanOutRule::user_number_limit_for_push_delivery(std::uint64_t author) const {
  if (groups_.empty()) return author < pulled_authors_ ? 0 : active_;
  const double min_reads = activity_group_of(author).min_reads;
  return std::min(active_, count_users_in_activity_groups(
                               [&](const Group& g) { return g.reads >= min_reads; }));
}

std::uint64_t FanOutRule::first_author_pushing_to_reader(std::uint64_t reader) const {
  if (reader >= active_) return users_;
  if (groups_.empty()) return pulled_authors_;
  const double reads = activity_group_of(reader).reads;
  return count_users_in_activity_groups([&](const Group& g) { return g.min_reads > reads; });
}

template <class Before>
std::uint64_t FanOutRule::count_users_in_activity_groups(const Before& group_predicate) const {
  const auto first = std::ranges::partition_point(groups_, group_predicate);
  return first == groups_.begin() ? 0 : std::min((first - 1)->end, users_);
}

const FanOutRule::Group& FanOutRule::activity_group_of(std::uint64_t user) const {
  return *std::ranges::upper_bound(groups_, std::min(user, UINT64_MAX - 1), {}, &Group::end);
}

}  // namespace shardsim
