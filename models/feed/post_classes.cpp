#include "models/feed/post_classes.h"

#include <algorithm>
#include <functional>

#include "sim/engine/random.h"

namespace shardsim {

namespace {

/// The first author in [from, to) for whom a monotonic test holds; `to` if there is none.
std::uint64_t first_author_where(std::uint64_t from, std::uint64_t to,
                                 const std::function<bool(std::uint64_t)>& holds) {
  while (from < to) {
    const std::uint64_t middle = from + (to - from) / 2;
    if (holds(middle)) {
      to = middle;
    } else {
      from = middle + 1;
    }
  }
  return from;
}

}  // namespace

PostClasses::PostClasses(const SocialGraph& graph, const Popularity& popularity,
                         std::uint64_t first_pushed_author)
    : popularity_(popularity), bounds_{first_pushed_author} {
  // A post to fewer followers costs about as much as the read of a timeline.
  constexpr std::uint64_t kMinFollowers = 100;
  if (popularity.groups.empty()) return;
  const auto authors = static_cast<std::uint64_t>(popularity.key_count);
  while (bounds_.back() < authors && graph.followers(bounds_.back()) >= kMinFollowers) {
    // A trial simulates one random post of a class. The first class is narrow, so that this post
    // is about as large as the largest, which may be the only one that causes timeouts.
    const std::uint64_t most = graph.followers(bounds_.back());
    const std::uint64_t next_most = bounds_.size() == 1 ? most - most / 10 : most / 2;
    bounds_.push_back(first_author_where(bounds_.back(), authors, [&](std::uint64_t author) {
      return graph.followers(author) <= next_most;
    }));
  }
}

double PostClasses::share_of_posts(std::size_t post_class) const {
  return share_before(bounds_[post_class + 1]) - share_before(bounds_[post_class]);
}

std::optional<std::size_t> PostClasses::class_of(std::uint64_t author) const {
  if (author < bounds_.front() || author >= bounds_.back()) return {};
  return static_cast<std::size_t>(std::ranges::upper_bound(bounds_, author) - bounds_.begin()) - 1;
}

std::uint64_t PostClasses::draw_author(std::size_t post_class, std::uint64_t random_bits) const {
  const double share = share_before(bounds_[post_class]) +
                       uniform_unit_interval(random_bits) * share_of_posts(post_class);
  return first_author_where(
      bounds_[post_class], bounds_[post_class + 1] - 1,
      [&](std::uint64_t author) { return share_before(author + 1) >= share; });
}

std::uint64_t PostClasses::author_without_class(std::uint64_t author) const {
  return class_of(author) ? author + (bounds_.back() - bounds_.front()) : author;
}

}  // namespace shardsim
