#include "models/feed/feed_stream.h"

#include <algorithm>

#include "models/feed/audience.h"
#include "sim/engine/random.h"

namespace shardsim {

FeedStream::FeedStream(std::unique_ptr<Workload> users, const WorkloadInput& input,
                       const FeedConfig& config, std::shared_ptr<const SocialGraph> graph,
                       std::optional<std::uint64_t> watched)
    : DerivedWorkload(std::move(users), input, "user"),
      operations_(input.operations),
      post_(static_cast<std::size_t>(std::ranges::find(operations_, "post", &Operation::name) -
                                     operations_.begin())),
      page_(config.page),
      graph_(std::move(graph)),
      post_classes_(*graph_, DerivedWorkload::popularity(),
                    FanOutRule{config, *graph_, *this}.first_author_pushing_to_reader(0)),
      by_name_(config.graph.on && !DerivedWorkload::key(0)),
      watched_(watched),
      watched_post_time_(watched ? kStart + config.watch.posts_at : kNever) {}

std::vector<RequestClass> FeedStream::request_classes() const {
  std::vector<RequestClass> classes = DerivedWorkload::request_classes();
  if (classes.empty()) return classes;
  const RequestClass posts = classes[post_];
  for (std::size_t c = 0; c < post_classes_.size(); ++c) {
    const double share = posts.share * post_classes_.share_of_posts(c);
    classes.push_back({posts.operation, share});
    classes[post_].share -= share;
  }
  return classes;
}

std::size_t FeedStream::class_of(const Request& request) const {
  const std::size_t operation = request.operation.index();
  if (operation != post_) return operation;
  const std::optional<std::size_t> large = post_classes_.class_of(user_number_of(request));
  return large ? operations_.size() + *large : post_;
}

void FeedStream::draw_of_class(Request& request, std::size_t request_class) {
  const bool is_large_post = request_class >= operations_.size();
  DerivedWorkload::draw_of_class(request, is_large_post ? post_ : request_class);
  std::uint64_t& user = request.system_payload().position;
  if (is_large_post) {
    user = post_classes_.draw_author(request_class - operations_.size(), tweet_id_of(request));
  } else if (request_class == post_) {
    user = post_classes_.author_without_class(user);
  }
}

}  // namespace shardsim
