#pragma once

#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace shardsim {

/// A name that other systems or papers use, and the name of the same thing in shardsim.
struct NameSynonym {
  std::string_view theirs;
  std::string_view ours;
};
std::span<const NameSynonym> name_synonyms();

/// The candidate that a user who wrote the wrong `word` most likely meant. If other systems use the
/// word as a name, it is the name that shardsim has for the same thing. Otherwise it is the
/// candidate with the least edit distance (insertions, deletions, changes, swaps of neighbours), if
/// that distance is at most a third of the word's length, or 1 for short words.
std::optional<std::string_view> nearest(std::string_view word,
                                        const std::vector<std::string_view>& candidates);

/// The path that a user who wrote a wrong JSON pointer most likely meant: "/cluster/nodes" for
/// "/nodes". The last step counts most and is compared as by nearest(). Among equals, the path wins
/// that has most of the other steps, and then the shortest. A step "<…>" of a path matches any
/// step.
std::optional<std::string_view> nearest_path(std::string_view written,
                                             const std::vector<std::string>& paths);

/// The text `; did you mean "/a/b"?`, or nothing where no path is similar enough.
std::string did_you_mean_path(std::string_view written, const std::vector<std::string>& paths);

/// The text `; did you mean "x"?`, or nothing where no candidate is similar enough. `candidates` is
/// any range of strings or string views.
template <class Range>
std::string did_you_mean(std::string_view word, const Range& candidates) {
  std::vector<std::string_view> views;
  views.reserve(std::size(candidates));
  for (const auto& c : candidates) views.emplace_back(c);
  const auto found = nearest(word, views);
  return found ? "; did you mean \"" + std::string(*found) + "\"?" : std::string{};
}

// Compatibility aliases.
using OtherName = NameSynonym;
inline constexpr auto& other_names = name_synonyms;

}  // namespace shardsim
