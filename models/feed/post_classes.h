#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "models/feed/social_graph.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// Divides the authors with many followers into classes whose posts cost the same within a factor
/// of two, and within 10% in the first class. The largest posts are rare, so a measurement has to
/// sample them separately.
class PostClasses {
 public:
  /// Authors are ranked as in `popularity`, which may have no groups; then there are no classes.
  /// Those before `first_pushed_author` cause no fan-out, and are in no class.
  PostClasses(const SocialGraph& graph, const Popularity& popularity,
              std::uint64_t first_pushed_author);

  std::size_t size() const { return bounds_.size() - 1; }
  double share_of_posts(std::size_t post_class) const;
  std::optional<std::size_t> class_of(std::uint64_t author) const;
  /// An author of this class, drawn in proportion to how often each one posts.
  std::uint64_t draw_author(std::size_t post_class, std::uint64_t random_bits) const;
  /// This author, or a less followed one if this one is in a class.
  std::uint64_t author_without_class(std::uint64_t author) const;

 private:
  double share_before(std::uint64_t author) const {
    return popularity_.request_share_of_top_keys(static_cast<double>(author));
  }

  const Popularity& popularity_;
  std::vector<std::uint64_t> bounds_;  ///< the first author of each class, and the end of the last
};

}  // namespace shardsim
