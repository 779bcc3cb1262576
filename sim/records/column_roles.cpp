#include "sim/records/column_roles.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <span>
#include <utility>

#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/records/names.h"
#include "sim/records/table_reader.h"

namespace shardsim {

namespace {

using NameWords = std::vector<std::string>;

/// In order of preference. The empty entry stands for a name without a suffix.
constexpr std::array<std::string_view, 18> kIdSuffixes{
    "id",        "uuid", "key",  "no", "nr",     "num",  "number", "code",  "ref",
    "reference", "",     "name", "ip", "serial", "hash", "handle", "token", "address"};
constexpr std::size_t kNoSuffix = 10;
static_assert(kIdSuffixes[kNoSuffix].empty());

constexpr std::array<std::pair<std::string_view, double>, 11> kByteUnits{{{"kb", 1e3},
                                                                          {"kilobyte", 1e3},
                                                                          {"kbyte", 1e3},
                                                                          {"kib", 0x1p10},
                                                                          {"mb", 1e6},
                                                                          {"megabyte", 1e6},
                                                                          {"mib", 0x1p20},
                                                                          {"gb", 1e9},
                                                                          {"gigabyte", 1e9},
                                                                          {"gib", 0x1p30},
                                                                          {"byte", 1}}};

std::string join_without_spaces(std::span<const std::string> words) {
  return fmt::format("{}", fmt::join(words, ""));
}

/// The words of a name, in which KiB and kB are one word each despite their capitals.
NameWords split_name_keeping_units(std::string_view column_name) {
  NameWords words = split_into_words(column_name);
  if (words.size() < 2 || words.back() != "b") return words;
  const std::string unit = words[words.size() - 2] + "b";
  if (std::ranges::any_of(kByteUnits, [&](const auto& u) { return u.first == unit; })) {
    words.pop_back();
    words.back() = unit;
  }
  return words;
}

bool is_unit_word(const std::string& word) {
  constexpr std::string_view kUnits =
      " in utc b s sec second ms msec milli millisecond us usec micro microsecond ns nano "
      "nanosecond min minute h hour ";
  return kUnits.find(" " + word + " ") != kUnits.npos ||
         std::ranges::any_of(kByteUnits, [&](const auto& u) { return u.first == word; });
}

/// Calls `matches` with the words of each entry of a list; returns the position of the first match.
template <class Matches>
std::optional<std::size_t> index_of_first_matching_name(std::string_view space_separated_names,
                                                        const Matches& matches) {
  for (std::size_t position = 0; !space_separated_names.empty(); ++position) {
    const std::size_t end = std::min(space_separated_names.find(' '), space_separated_names.size());
    if (end > 0 && matches(split_into_words(space_separated_names.substr(0, end)))) return position;
    space_separated_names.remove_prefix(std::min(end + 1, space_separated_names.size()));
  }
  return {};
}

}  // namespace

ColumnNameMatch rank_name_for_role(std::string_view column_name, const ColumnRole& role) {
  const NameWords words = split_name_keeping_units(column_name);
  std::span<const std::string> stem{words};
  while (stem.size() > 1 && is_unit_word(stem.back())) stem = stem.first(stem.size() - 1);
  const std::string whole = join_without_spaces(words);
  const std::string without_unit = join_without_spaces(stem);
  std::size_t suffix = kNoSuffix;
  // Whether `is_name` accepts the entry with one of the suffixes that the role allows.
  const auto with_any_suffix = [&](const NameWords& entry, const auto& is_name) {
    for (std::size_t i = 0; i < kIdSuffixes.size(); ++i) {
      if (i != kNoSuffix && !role.identifier) continue;
      if (!is_name(join_without_spaces(entry).append(kIdSuffixes[i]))) continue;
      suffix = i;
      return true;
    }
    return false;
  };
  const auto is_whole = [&](const NameWords& entry) {
    return with_any_suffix(entry,
                           [&](const std::string& n) { return n == whole || n == without_unit; });
  };
  const auto is_head = [&](const NameWords& entry) {
    return role.identifier && with_any_suffix(entry, [&](const std::string& name) {
             for (std::size_t i = 1; i < words.size(); ++i) {
               if (join_without_spaces(std::span{words}.subspan(i)) == name) return true;
             }
             return false;
           });
  };
  const auto is_part = [&](const NameWords& entry) {
    return !std::ranges::search(words, entry).empty();
  };
  using Match = ColumnNameMatch::Match;
  if (const auto at = index_of_first_matching_name(role.names, is_whole))
    return {Match::whole, *at, suffix};
  if (const auto at = index_of_first_matching_name(role.parts, is_head))
    return {Match::head, *at, suffix};
  if (const auto at = index_of_first_matching_name(role.parts, is_part))
    return {Match::part, *at, suffix};
  return {};
}

bool has_id_suffix(std::string_view column_name) {
  const NameWords words = split_into_words(column_name);
  const std::span strong = std::span{kIdSuffixes}.first(kNoSuffix);
  return !words.empty() && std::ranges::contains(strong, words.back());
}

double bytes_per_unit_in_name(std::string_view column_name) {
  const NameWords words = split_name_keeping_units(column_name);
  for (const auto& [unit, bytes] : kByteUnits) {
    if (std::ranges::contains(words, unit)) return bytes;
  }
  return 0;
}

void throw_ambiguous_column_role(const std::string& file, const std::string& first_column,
                                 const std::string& second_column, const ColumnRole& role) {
  throw UsageError(fmt::format(
      "{}: \"{}\" and \"{}\" could both be the {} column; {}", file, first_column, second_column,
      role.label,
      role.option.empty() ? "rename or remove one" : fmt::format("choose with {}", role.option)));
}

ColumnRoles::ColumnRoles(std::string file, const std::vector<std::string>& names)
    : file_(std::move(file)) {
  for (const std::string& name : names) uses_.push_back({.name = name});
}

std::optional<std::size_t> ColumnRoles::assign_role_by_header(const ColumnRole& role,
                                                              const Objection& objection,
                                                              const TieBreaker& breaks_tie) {
  std::vector<std::pair<ColumnNameMatch, std::size_t>> claims;
  for (std::size_t i = 0; i < uses_.size(); ++i) {
    const ColumnNameMatch rank =
        is_unassigned(i) ? rank_name_for_role(uses_[i].name, role) : ColumnNameMatch{};
    if (!rank) continue;
    const std::string reason = objection ? objection(i) : "";
    if (reason.empty()) {
      claims.emplace_back(rank, i);
    } else if (uses_[i].note.empty() && rank.match == ColumnNameMatch::Match::whole) {
      uses_[i].note = fmt::format("not the {}: {}", role.label, reason);
    }
  }
  if (claims.empty()) return {};
  std::ranges::sort(claims);
  std::size_t winner = claims[0].second;
  if (claims.size() > 1 && claims[1].first == claims[0].first) {
    const auto preferred = std::ranges::find_if(claims, [&](const auto& claim) {
      return claim.first == claims[0].first && breaks_tie && breaks_tie(claim.second);
    });
    if (preferred == claims.end()) {
      throw_ambiguous_column_role(file_, uses_[winner].name, uses_[claims[1].second].name, role);
    }
    winner = preferred->second;
  }
  assign(winner, role.label);
  for (const auto& claim : claims) note_rejected_candidate(claim.second, role);
  return winner;
}

std::optional<std::size_t> ColumnRoles::assign_role_to_named_column(const ColumnRole& role,
                                                                    const std::string& name) {
  if (name.empty()) return {};
  std::vector<std::string> names;
  for (const ColumnUse& use : uses_) names.push_back(use.name);
  const std::size_t column = find_column_index(names, name, file_);
  if (column < names.size()) {
    assign(column, role.label);
    return column;
  }
  if (name == "none") return {};
  throw UsageError(fmt::format("{}: there is no column \"{}\" for {}; it has {}{}", file_,
                               field_excerpt(name), role.option, fmt::join(names, ", "),
                               did_you_mean(name, names)));
}

void ColumnRoles::assign(std::size_t column_index, std::string_view role, std::string note) {
  uses_[column_index].role = role;
  uses_[column_index].note = std::move(note);
}

void ColumnRoles::note_rejected_candidate(std::size_t column, const ColumnRole& role) {
  ColumnUse& use = uses_[column];
  if (!use.role.empty() || !use.note.empty()) return;
  const bool plain = std::ranges::all_of(
      use.name, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '.'; });
  use.note = role.option.empty() ? fmt::format("a rival for the {}", role.label)
                                 : fmt::format("{} {} selects it", role.option,
                                               plain ? use.name : "'" + use.name + "'");
}

std::string describe_column_uses(const std::vector<ColumnUse>& uses) {
  std::vector<std::string> used;
  std::vector<std::string> unused;
  for (const ColumnUse& use : uses) {
    const std::string text = fmt::format("\"{}\"{}", field_excerpt(use.name),
                                         use.note.empty() ? "" : " (" + use.note + ")");
    (use.role.empty() ? unused : used).push_back(use.role.empty() ? text : use.role + " " + text);
  }
  if (!unused.empty()) used.push_back(fmt::format("not used: {}", fmt::join(unused, ", ")));
  return fmt::format("{}", fmt::join(used, ", "));
}

}  // namespace shardsim
