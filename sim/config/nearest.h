#pragma once

#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace shardsim {

/// A term from other systems or papers (`theirs`) and its equivalent in shardsim (`ours`).
struct NameSynonym {
  std::string_view theirs;
  std::string_view ours;
};
std::span<const NameSynonym> name_synonyms();

/// The best "did you mean" candidate for an unknown `word`. A known synonym wins. Otherwise the
/// candidate with the smallest edit distance (insertions, deletions, substitutions, adjacent
/// transpositions) is returned, if that distance is at most max(1, word length / 3).
std::optional<std::string_view> most_similar_name(std::string_view word,
                                                  const std::vector<std::string_view>& candidates);

/// The best "did you mean" path for an unknown JSON pointer: "/cluster/nodes" for "/nodes". Paths
/// are ranked by their last segment, compared as in most_similar_name(), then by the number of
/// matching parent segments, then by length. A segment "<…>" in `paths` is a wildcard.
std::optional<std::string_view> nearest_path(std::string_view unknown_path,
                                             const std::vector<std::string>& paths);

/// The error message suffix `; did you mean "/a/b"?`, or an empty string if no path is close
/// enough.
std::string did_you_mean_path(std::string_view unknown_path, const std::vector<std::string>& paths);

/// The error message suffix `; did you mean "x"?`, or an empty string if no candidate is close
/// enough. `candidates` is any range of strings or string views.
template <class Range>
std::string did_you_mean(std::string_view word, const Range& candidates) {
  std::vector<std::string_view> views;
  views.reserve(std::size(candidates));
  for (const auto& c : candidates) views.emplace_back(c);
  const auto found = most_similar_name(word, views);
  return found ? "; did you mean \"" + std::string(*found) + "\"?" : std::string{};
}

}  // namespace shardsim
