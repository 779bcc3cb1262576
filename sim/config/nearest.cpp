#include "sim/config/nearest.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "sim/config/removed_names.h"
#include "sim/config/text.h"

namespace shardsim {

namespace {

// Optimal string alignment distance: Levenshtein plus adjacent transpositions at cost 1. Keeps only
// the last three rows of the dynamic-programming table.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before(b.size() + 1);
  std::vector<std::size_t> row(b.size() + 1);
  std::vector<std::size_t> next(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    next[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t change = row[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      next[j] = std::min({row[j] + 1, next[j - 1] + 1, change});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) {
        next[j] = std::min(next[j], before[j - 2] + 1);
      }
    }
    std::swap(before, row);
    std::swap(row, next);
  }
  return row[b.size()];
}

/// Converts to lower snake_case: "Virtual-Nodes" and "virtual nodes" become "virtual_nodes".
std::string normalize_name_for_matching(std::string_view s) {
  std::string out{s};
  for (char& c : out) {
    c = c == ' ' || c == '-' ? '_' : lower_case_letter(c);
  }
  return out;
}

constexpr std::array<NameSynonym, 67> kNameSynonyms{{
    {"read", "get"},
    {"reads", "get"},
    {"lookup", "get"},
    {"write", "put"},
    {"writes", "put"},
    {"update", "put"},
    {"set", "put"},
    {"range_read", "scan"},
    {"rmw", "read_modify_write"},
    {"consistent_hashing", "ring"},
    {"consistent_hash", "ring"},
    {"hash", "modulo"},
    {"mod", "modulo"},
    {"hrw", "rendezvous"},
    {"highest_random_weight", "rendezvous"},
    {"crush", "straw2"},
    {"redis", "slots"},
    {"vnodes", "virtual_nodes"},
    {"zipfian", "zipf"},
    {"skew", "zipf"},
    {"alpha", "exponent"},
    {"theta", "exponent"},
    {"replication_factor", "replicas"},
    {"rf", "replicas"},
    {"copies", "replicas"},
    {"r", "read_quorum"},
    {"w", "write_quorum"},
    {"qps", "rate"},
    {"rps", "rate"},
    {"ops_per_second", "rate"},
    {"requests_per_second", "rate"},
    {"throughput", "rate"},
    {"machines", "nodes"},
    {"hosts", "nodes"},
    {"node_count", "nodes"},
    {"num_nodes", "nodes"},
    {"key_count", "count"},
    {"num_keys", "count"},
    {"records", "count"},
    {"record_count", "count"},
    {"shards", "partitions"},
    {"availability_zones", "zones"},
    {"azs", "zones"},
    {"datacenters", "regions"},
    {"cores", "servers"},
    {"cpus", "servers"},
    {"threads", "servers"},
    {"runtime", "duration"},
    {"length", "duration"},
    {"size", "nodes"},
    {"time", "at"},
    {"when", "at"},
    {"kill", "crash"},
    {"stop", "crash"},
    {"fail", "crash"},
    {"retry", "retries"},
    {"title", "name"},
    {"description", "question"},
    {"latency", "p99"},
    {"deadline", "timeout"},
    {"operations", "mix"},
    {"record_size", "value_size"},
    {"object_size", "value_size"},
    {"median", "p50"},
    {"average", "mean"},
    {"avg", "mean"},
    {"strategies", "placements"},
}};

/// The shardsim name for the synonym `word`, or `word` itself if it is not a known synonym.
std::string_view resolve_synonym(std::string_view word) {
  const auto found = std::ranges::find(kNameSynonyms, word, &NameSynonym::theirs);
  return found == kNameSynonyms.end() ? word : found->ours;
}

/// The maximum edit distance at which a name is suggested for `word`.
std::size_t max_suggestion_distance(std::string_view word) {
  return std::max<std::size_t>(1, word.size() / 3);
}

/// The edit distance between `word` and `name`, capped at max_suggestion_distance() if the word is
/// a component of the name, as "quorum" is of "read_quorum".
std::size_t edit_distance_to_name(std::string_view word, std::string_view name) {
  const std::string normalized = normalize_name_for_matching(name);
  const std::size_t d = edit_distance(word, normalized);
  if (d <= max_suggestion_distance(word) || word.empty()) return d;
  const std::string words = "_" + normalized + "_";
  return !words.contains("_" + std::string{word} + "_") ? d : max_suggestion_distance(word);
}

std::vector<std::string_view> path_segments(std::string_view pointer) {
  std::vector<std::string_view> steps;
  while (!pointer.empty()) {
    pointer.remove_prefix(pointer.front() == '/' ? 1 : 0);
    steps.push_back(pointer.substr(0, pointer.find('/')));
    pointer.remove_prefix(steps.back().size());
  }
  return steps;
}

/// Counts the parent segments in `unknown_segments` that are missing from `candidate_segments` or
/// out of order.
std::size_t count_unmatched_segments(const std::vector<std::string_view>& unknown_segments,
                                     const std::vector<std::string_view>& candidate_segments) {
  std::size_t count = 0;
  auto from = candidate_segments.begin();
  for (std::size_t i = 0; i + 1 < unknown_segments.size(); ++i) {
    const auto found = std::find_if(from, candidate_segments.end(), [&](std::string_view step) {
      return step == unknown_segments[i] || step.starts_with('<');
    });
    if (found == candidate_segments.end()) {
      ++count;
    } else {
      from = found + 1;
    }
  }
  return count;
}

}  // namespace

std::span<const NameSynonym> name_synonyms() { return kNameSynonyms; }

std::optional<std::string_view> most_similar_name(std::string_view word,
                                                  const std::vector<std::string_view>& candidates) {
  const std::string written = normalize_name_for_matching(word);
  const std::string_view canonical = resolve_synonym(written);
  const auto known = std::ranges::find(candidates, canonical);
  if (canonical != written && known != candidates.end()) return *known;
  std::optional<std::string_view> best;
  std::size_t min_cost = max_suggestion_distance(word) + 1;
  for (const std::string_view c : candidates) {
    const std::size_t d = edit_distance_to_name(written, c);
    if (d < min_cost && d < std::max(word.size(), c.size())) {
      min_cost = d;
      best = c;
    }
  }
  return best;
}

std::optional<std::string_view> nearest_path(std::string_view unknown_path,
                                             const std::vector<std::string>& paths) {
  const std::vector<std::string_view> steps = path_segments(unknown_path);
  if (steps.empty()) return {};
  const std::string last = normalize_name_for_matching(steps.back());
  const std::string_view canonical = resolve_synonym(last);
  std::optional<std::string_view> best;
  std::tuple<std::size_t, std::size_t, std::size_t> min_cost{max_suggestion_distance(last) + 1, 0,
                                                             0};
  for (const std::string& p : paths) {
    const std::vector<std::string_view> path = path_segments(p);
    // Suggest a setting inside a list only if the user's path has a list index too.
    const bool in_list = std::ranges::count(path, "#") > std::ranges::count(steps, "#");
    if (path.empty() || in_list) continue;
    const std::size_t d = path.back() == canonical ? 0 : edit_distance_to_name(last, path.back());
    const std::size_t missing = count_unmatched_segments(steps, path);
    // A setting under a different parent must match within one edit.
    if (d > 1 && (missing > 0 || path.size() != steps.size())) continue;
    const std::tuple cost{d, missing, path.size()};
    if (cost < min_cost && d < std::max(last.size(), path.back().size())) {
      min_cost = cost;
      best = p;
    }
  }
  return best;
}

std::string did_you_mean_path(std::string_view unknown_path,
                              const std::vector<std::string>& paths) {
  if (std::string hint = removed_path_hint(unknown_path); !hint.empty()) return hint;
  const auto found = nearest_path(unknown_path, paths);
  if (!found) return {};
  std::string path{*found};
  constexpr std::string_view any = "<index>";
  const std::size_t at = path.find(any);
  if (at != std::string::npos) path.replace(at, any.size(), "0");
  return "; did you mean \"" + path + "\"?";
}

}  // namespace shardsim
