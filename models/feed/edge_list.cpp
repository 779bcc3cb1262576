#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <boost/sort/spreadsort/integer_sort.hpp>
#include <functional>
#include <future>
#include <numeric>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "models/feed/social_graph.h"
#include "sim/engine/error.h"
#include "sim/engine/shared_values.h"
#include "sim/engine/threads.h"
#include "sim/records/edge_reader.h"
#include "sim/records/file_read.h"
#include "sim/records/names.h"

namespace shardsim {

namespace {

/// Packs an edge into one word, which sorts faster than a pair: the follower in the high 32 bits,
/// the followee in the low 32 bits.
std::uint64_t pack_edge(std::uint64_t follower, std::uint32_t followed) {
  return follower << 32 | followed;
}
std::uint32_t packed_edge_high_bits(std::uint64_t edge) {
  return static_cast<std::uint32_t>(edge >> 32);
}
std::uint32_t packed_edge_low_bits(std::uint64_t edge) { return static_cast<std::uint32_t>(edge); }

/// A graph read from a file. It may have 10^8 edges, so one array holds both adjacency lists: the
/// low halves of its words are the followees grouped by follower, and the high halves are the
/// followers grouped by followee. Each group is sorted.
class EdgeListFollowerGraph final : public SocialGraph {
 public:
  EdgeListFollowerGraph(std::vector<std::uint64_t> edges, NameIdTable names)
      : names_(std::move(names)), edges_(std::move(edges)) {
    while (!try_renumber_by_follower_count()) {
    }
    names_.rebuild_hash_table();
    follows_.resize(users() + 1);
    for (const std::uint64_t e : edges_) ++follows_[packed_edge_high_bits(e) + 1];
    std::partial_sum(follows_.begin(), follows_.end(), follows_.begin());
    // Split the users so that each thread gets half of the edges; the most followed come first.
    const auto half = static_cast<std::uint32_t>(
        std::ranges::lower_bound(followers_, edges_.size() / 2) - followers_.begin());
    run_tasks_in_parallel(2, 0, [&](std::size_t second) {
      fill_follower_lists(second == 0 ? 0 : half, second == 0 ? half : names_.size());
    });
    std::shift_right(followers_.begin(), followers_.end(), 1);
    followers_.front() = 0;
  }

  std::uint64_t users() const override { return names_.size(); }
  std::uint64_t edge_count() const { return edges_.size(); }
  std::string how_read() const override { return read_; }
  void set_parse_summary(std::string text) { read_ = std::move(text); }
  std::uint64_t followers(std::uint64_t user) const override {
    return adjacency_list_size(followers_, user);
  }
  std::uint64_t follower(std::uint64_t user, std::uint64_t follower_index) const override {
    return packed_edge_high_bits(edges_[followers_[user] + follower_index]);
  }
  std::uint64_t followers_among(std::uint64_t user, std::uint64_t first_n_users) const override {
    if (followers(user) == 0) return 0;
    const auto first = edges_.begin() + followers_[user];
    return static_cast<std::uint64_t>(
        std::partition_point(
            first, edges_.begin() + followers_[user + 1],
            [&](std::uint64_t e) { return packed_edge_high_bits(e) < first_n_users; }) -
        first);
  }
  std::uint64_t followed(std::uint64_t follower_id) const override {
    return adjacency_list_size(follows_, follower_id);
  }
  std::uint64_t followed(std::uint64_t follower_id, std::uint64_t followee_index) const override {
    return packed_edge_low_bits(edges_[follows_[follower_id] + followee_index]);
  }
  std::uint64_t followers_of_first(std::uint64_t first_n_users) const override {
    return followers_[std::min(first_n_users, this->users())];
  }
  std::optional<std::uint64_t> named(std::uint64_t user_name_hash) const override {
    return names_.find(user_name_hash);
  }

 private:
  std::uint64_t adjacency_list_size(const std::vector<std::uint32_t>& list_offsets,
                                    std::uint64_t user) const {
    return user < users() ? list_offsets[user + 1] - list_offsets[user] : 0;
  }
  std::span<std::uint64_t> half_of_edges(std::size_t half_index) {
    const std::size_t middle = edges_.size() / 2;
    return half_index == 0 ? std::span{edges_}.first(middle) : std::span{edges_}.subspan(middle);
  }

  /// Renumbers users by descending follower count and sorts the edges. Returns false if duplicate
  /// edges were removed: the counts have changed then, so the caller must repeat the call.
  bool try_renumber_by_follower_count() {
    std::array<std::vector<std::uint32_t>, 2> counted;
    run_tasks_in_parallel(2, 0, [&](std::size_t half) {
      counted[half].resize(users());
      for (const std::uint64_t e : half_of_edges(half)) ++counted[half][packed_edge_low_bits(e)];
    });
    std::vector<std::uint32_t> numbers = std::move(counted[0]);
    std::ranges::transform(numbers, counted[1], numbers.begin(), std::plus{});
    std::vector<std::uint32_t>{}.swap(counted[1]);
    // Counting sort. `next` is indexed by follower count; it holds first a histogram, then the next
    // user number for that count.
    std::vector<std::uint32_t> next(std::ranges::max(numbers) + 1);
    for (const std::uint32_t followers : numbers) ++next[followers];
    std::exclusive_scan(next.rbegin(), next.rend(), next.rbegin(), 0u);
    for (std::uint32_t& n : numbers) n = next[n]++;

    run_tasks_in_parallel(2, 0, [&](std::size_t half) {
      for (std::uint64_t& e : half_of_edges(half))
        e = pack_edge(numbers[packed_edge_high_bits(e)], numbers[packed_edge_low_bits(e)]);
    });
    names_.renumber(numbers);
    std::vector<std::uint32_t>{}.swap(numbers);
    sort_edges();
    const auto duplicates = std::ranges::unique(edges_);
    if (!duplicates.empty()) {
      edges_.erase(duplicates.begin(), duplicates.end());
      return false;
    }
    // Now next[n] is the number of the first user with fewer than n followers.
    followers_.assign(users() + 1, 0);
    for (std::uint32_t user = 0, n = static_cast<std::uint32_t>(next.size()); n-- > 0;) {
      for (; user < next[n]; ++user) followers_[user + 1] = followers_[user] + n;
    }
    return true;
  }

  /// Partitions the edges at the median user number and sorts both parts in parallel.
  void sort_edges() {
    const auto middle = std::partition(edges_.begin(), edges_.end(), [this](std::uint64_t e) {
      return packed_edge_high_bits(e) < names_.size() / 2;
    });
    run_tasks_in_parallel(2, 0, [&](std::size_t half) {
      boost::sort::spreadsort::integer_sort(half == 0 ? edges_.begin() : middle,
                                            half == 0 ? middle : edges_.end());
    });
  }

  /// Fills the high halves with the followers of users [first, last), while another thread does the
  /// same for the other users. followers_ serves as each user's write cursor, so afterward it holds
  /// the start of the next user's group.
  void fill_follower_lists(std::uint32_t first_user, std::uint32_t end_user) {
    // Builtins, because libc++ has no std::atomic_ref before version 19.
    const auto load = [&](std::size_t i) { return __atomic_load_n(&edges_[i], __ATOMIC_RELAXED); };
    std::array<std::uint64_t, 64> chunk;
    std::size_t n = 0;
    // Cache misses dominate, so edges are prefetched in batches of 64.
    const auto write = [&] {
      const auto now = std::span{chunk}.first(std::exchange(n, 0));
      for (const std::uint64_t e : now) __builtin_prefetch(&followers_[packed_edge_low_bits(e)], 1);
      for (const std::uint64_t e : now)
        __builtin_prefetch(&edges_[followers_[packed_edge_low_bits(e)]], 1);
      for (const std::uint64_t e : now) {
        const std::size_t to = followers_[packed_edge_low_bits(e)]++;
        __atomic_store_n(&edges_[to],
                         pack_edge(packed_edge_high_bits(e), packed_edge_low_bits(load(to))),
                         __ATOMIC_RELAXED);
      }
    };
    for (std::uint32_t user = 0; user < users(); ++user) {
      for (std::size_t i = follows_[user]; i < follows_[user + 1]; ++i) {
        const std::uint32_t followed = packed_edge_low_bits(load(i));
        chunk[n] = pack_edge(user, followed);
        n += followed - first_user < end_user - first_user ? 1 : 0;
        if (n == chunk.size()) write();
      }
    }
    write();
  }

  NameIdTable names_;
  std::vector<std::uint64_t> edges_;
  /// Offsets of each user's followees in edges_, plus an end offset.
  std::vector<std::uint32_t> follows_;
  /// Offsets of each user's followers in edges_, plus an end offset.
  std::vector<std::uint32_t> followers_;
  std::string read_;
};

/// Assigns user numbers to the names in an edge list. Most lists use small integers as names, which
/// index a plain table: hashing 10^8 names would take half a minute.
class UserNames {
 public:
  /// A parsed user name: its value if it is a small integer, otherwise its hash.
  struct Name {
    std::uint64_t value{};
    bool small{};
  };

  explicit UserNames(NameHash hash_of_name) : hash_of_name_(hash_of_name) {}

  static Name parse_name(std::string_view text, NameHash hash_of_name) {
    std::uint64_t value = 0;
    for (const char c : text) {
      if (c < '0' || c > '9' || value >= kSmall) return {hash_of_name(text)};
      value = 10 * value + static_cast<std::uint64_t>(c - '0');
    }
    if (value >= kSmall || (text[0] == '0' && text.size() > 1)) return {hash_of_name(text)};
    return {value, true};
  }
  /// Cache misses dominate, so process names in batches: prefetch_name_table_slot() for each, then
  /// prefetch_stored_name_hash() for each, then find_or_assign_user_id() for each.
  void prefetch_name_table_slot(Name user_name) {
    if (!user_name.small) {
      numbers_.prefetch_slot(user_name.value);
      return;
    }
    if (user_name.value >= small_.size()) small_.resize(user_name.value + 1, kNone);
    __builtin_prefetch(&small_[user_name.value]);
  }
  void prefetch_stored_name_hash(Name user_name) const {
    if (!user_name.small) numbers_.prefetch_stored_hash(user_name.value);
  }
  std::uint32_t find_or_assign_user_id(Name user_name) {
    if (!user_name.small) return numbers_.add(user_name.value);
    std::uint32_t& number = small_[user_name.value];
    if (number == kNone) number = numbers_.append(hash_of_name_(std::to_string(user_name.value)));
    return number;
  }
  NameIdTable take_name_to_id_map() && {
    std::vector<std::uint32_t>{}.swap(small_);
    return std::move(numbers_);
  }

 private:
  /// Numeric names below this limit index a table of at most 128 MiB.
  static constexpr std::uint64_t kSmall = std::uint64_t{1} << 25;
  static constexpr std::uint32_t kNone = UINT32_MAX;
  NameHash hash_of_name_;
  NameIdTable numbers_;
  std::vector<std::uint32_t> small_;  ///< user number by numeric name
};

/// A chunk of parsed follow edges whose user names are not yet mapped to user numbers.
struct NamedEdges {
  std::vector<std::pair<UserNames::Name, UserNames::Name>> edges{};
  std::uint64_t bytes{};  ///< how many bytes of text the edges took in the file
};

/// Numbers the users of each chunk and collects the packed edges.
class NumberedEdges {
 public:
  /// `bytes` is the size of the edge list file, used to estimate the edge count.
  NumberedEdges(std::uint64_t bytes, NameHash hash_of_name) : bytes_(bytes), names_(hash_of_name) {}

  void add(const NamedEdges& edge_chunk) {
    // Extrapolate the edge count from the first chunk: a growing vector would need twice the
    // memory.
    if (edges_.empty()) {
      edges_.reserve(bytes_ / (edge_chunk.bytes / edge_chunk.edges.size()) * 5 / 4);
    }
    // Cache misses dominate, so edges are numbered in batches.
    constexpr std::size_t kPrefetchBatch = 64;
    for (std::size_t i = 0; i < edge_chunk.edges.size(); i += kPrefetchBatch) {
      append_edges_by_user_id(std::span{edge_chunk.edges}.subspan(
          i, std::min(kPrefetchBatch, edge_chunk.edges.size() - i)));
    }
  }
  std::unique_ptr<EdgeListFollowerGraph> build_graph() && {
    if (edges_.empty()) return {};
    return std::make_unique<EdgeListFollowerGraph>(std::move(edges_),
                                                   std::move(names_).take_name_to_id_map());
  }

 private:
  void append_edges_by_user_id(std::span<const std::pair<UserNames::Name, UserNames::Name>> chunk) {
    for (const auto& [follower, followed] : chunk) {
      names_.prefetch_name_table_slot(follower);
      names_.prefetch_name_table_slot(followed);
    }
    for (const auto& [follower, followed] : chunk) {
      names_.prefetch_stored_name_hash(follower);
      names_.prefetch_stored_name_hash(followed);
    }
    for (const auto& [follower, followed] : chunk) {
      const std::uint32_t from = names_.find_or_assign_user_id(follower);
      edges_.push_back(pack_edge(from, names_.find_or_assign_user_id(followed)));
    }
  }

  std::uint64_t bytes_;
  UserNames names_;
  std::vector<std::uint64_t> edges_;
};

/// Chunk size of the read-ahead; large enough to amortize the millisecond that a thread takes to
/// start.
constexpr std::size_t kEdgesPerChunk = std::size_t{1} << 18;

/// Reads the next chunk of edges; `chunk` is empty at the end of the file.
void read_edge_chunk(EdgeReader& reader, NameHash hash_of_name, NamedEdges& chunk) {
  chunk.edges.clear();
  chunk.bytes = 0;
  for (std::pair<std::string_view, std::string_view> users;
       chunk.edges.size() < kEdgesPerChunk && reader.next(users);) {
    chunk.edges.emplace_back(UserNames::parse_name(users.first, hash_of_name),
                             UserNames::parse_name(users.second, hash_of_name));
    chunk.bytes += reader.last_line_bytes();
  }
}

/// Reads all edges. A second thread parses the next chunk while the current one is numbered.
void read_all_edges(EdgeReader& reader, NameHash hash_of_name, NumberedEdges& edges) {
  NamedEdges chunk;
  NamedEdges next;
  chunk.edges.reserve(kEdgesPerChunk);
  next.edges.reserve(kEdgesPerChunk);
  read_edge_chunk(reader, hash_of_name, chunk);
  while (!chunk.edges.empty()) {
    std::future<void> read = std::async([&] { read_edge_chunk(reader, hash_of_name, next); });
    edges.add(chunk);
    read.get();
    std::swap(chunk, next);
  }
}

std::unique_ptr<EdgeListFollowerGraph> read_graph(const std::string& path,
                                                  const std::string& display_name,
                                                  NameHash hash_of_name, EdgeOrder order) {
  EdgeReader reader{path, display_name, order == EdgeOrder::followed_first,
                    order == EdgeOrder::undirected};
  NumberedEdges edges{reader.file_size(), hash_of_name};
  read_all_edges(reader, hash_of_name, edges);
  auto graph = std::move(edges).build_graph();
  if (!graph)
    throw UsageError(
        fmt::format("{}: has no edges; expected lines such as \"ann bob\"", display_name));
  graph->set_parse_summary(file_read_summary(display_name, reader.describe_detected_format(),
                                             format_count_with_noun(graph->edge_count(), "edge"),
                                             format_count_with_noun(graph->users(), "user")));
  return graph;
}

}  // namespace

std::shared_ptr<const SocialGraph> read_edge_list(const std::string& path,
                                                  const std::string& display_name,
                                                  NameHash hash_of_name, EdgeOrder order) {
  static SharedValues<SocialGraph> last{1};  // memory may not hold two graphs
  std::string identity =
      fmt::format("{} {} {}", hash_of_file(path, display_name),
                  std::bit_cast<std::uintptr_t>(hash_of_name), std::to_underlying(order));
  try {
    return last.get(std::move(identity),
                    [&] { return read_graph(path, display_name, hash_of_name, order); });
  } catch (const RunError& e) {
    throw UsageError(e.what());
  }
}

}  // namespace shardsim
