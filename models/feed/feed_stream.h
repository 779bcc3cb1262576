#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "models/feed/post_classes.h"
#include "models/feed/social_graph.h"
#include "models/store/records/collections.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// Turns requests whose keys are users into feed requests. Users are numbered, the most active
/// first. Request::system_payload() holds a random tweet id and the user number.
class FeedStream final : public DerivedWorkload {
 public:
  /// `watched` is the user whose delivery lag is reported separately (FeedConfig::watch), if any.
  FeedStream(std::unique_ptr<Workload> users, const WorkloadInput& input, const FeedConfig& config,
             std::shared_ptr<const SocialGraph> graph, std::optional<std::uint64_t> watched = {});

  const SocialGraph& graph() const { return *graph_; }
  const PostClasses& post_classes() const { return post_classes_; }
  std::optional<std::uint64_t> watched_user() const { return watched_; }
  std::vector<FileRead> files_read() const override {
    std::vector<FileRead> files = DerivedWorkload::files_read();
    if (const std::string how = graph_->how_read(); !how.empty()) {
      files.push_back({"/feed/graph/file", how});
    }
    return files;
  }

  /// The operations, followed by the PostClasses.
  std::vector<RequestClass> request_classes() const override;
  std::size_t class_of(const Request& request) const override;
  void draw_of_class(Request& request, std::size_t request_class) override;

  static std::uint64_t user_number_of(const Request& request) {
    return request.system_payload().position;
  }
  static std::uint64_t tweet_id_of(const Request& request) { return request.system_payload().hash; }

 protected:
  void shape(Request& request) override {
    request.rows = operations_[request.operation.index()].access == Access::scan ? page_ : 1;
    // The id also chooses a followee, which must be the same for all requests aimed at a user.
    const bool is_aimed = request.operation.index() != post_ && is_last_request_aimed();
    request.system_payload() = {
        .hash = hash_integer(request.key.hash ^ hash_integer(is_aimed ? 0 : request.id.value)),
        .position = user_number_for_key(request.key)};
    if (watched_ && request.intended_start >= watched_post_time_ &&
        request.operation.index() == post_) {
      request.system_payload().position = *watched_;
      watched_post_time_ = kNever;
    }
  }

 private:
  std::uint64_t user_number_for_key(const Key& user) const {
    // A trace user who is not in the graph gets a number beyond its range, and has no followers.
    if (by_name_) return graph_->named(user.hash).value_or(graph_->users() + (user.hash >> 1));
    // If popularity changes over time, users have no rank; derive the number from the user's hash.
    return last_rank().value_or(uniform_int_below(hash_integer(user.hash), graph_->users()));
  }

  std::span<const Operation> operations_;
  std::size_t post_;  ///< the index of that operation
  std::uint32_t page_;
  std::shared_ptr<const SocialGraph> graph_;
  PostClasses post_classes_;
  bool by_name_;  ///< whether trace keys are looked up by name in the graph file
  std::optional<std::uint64_t> watched_;
  Time watched_post_time_;  ///< the first post from this time on is the watched user's
};

}  // namespace shardsim
