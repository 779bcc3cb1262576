#include "sim/records/edge_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/records/column_roles.h"
#include "sim/records/file_format.h"
#include "sim/records/file_read.h"

namespace shardsim {

namespace {

constexpr ColumnRole user_column_role(std::string_view label, std::string_view names) {
  return {.label = label, .names = names, .parts = names, .identifier = true};
}
constexpr ColumnRole kFollowerRole =
    user_column_role("follower", "follower followed_by subscriber fan");
constexpr ColumnRole kFollowedRole =
    user_column_role("followed", "followed followee following follow friend leader idol");
// Source and target give no follow direction, because posts flow from followee to follower.
constexpr ColumnRole kSourceRole = user_column_role("source", "source src from from_node origin");
constexpr ColumnRole kTargetRole =
    user_column_role("target", "target dst dest destination to to_node");
constexpr ColumnRole kEdgeUserRole = user_column_role(
    "user", "user user1 user2 account member person node node1 node2 id1 id2 graph network edge");

/// Whether a column counts users instead of naming them: follower_count, or numbers under a plural
/// such as followers.
bool is_user_count_column(const ColumnPreview& column) {
  const bool plural =
      rank_name_for_role(column.name, {.names = "follower subscriber fan friend"}) &&
      (column.name.ends_with('s') || column.name.ends_with('S'));
  return column.has_numbers() &&
         (plural || column.has_any_word_in_name("count cnt total num n of"));
}

/// The indexes of the two user columns of an edge list.
struct EdgeColumns {
  std::size_t first{};
  std::size_t second{};
  std::optional<bool> followed_first{};  ///< absent if the header gives no direction
};

/// Finds the two user columns by their names; nullopt if the names don't identify them.
std::optional<EdgeColumns> find_edge_columns(const TablePreview& preview) {
  const std::vector<ColumnPreview>& columns = preview.columns;
  ColumnRoles roles{"", preview.column_names()};
  const auto find = [&](const ColumnRole& role) {
    return roles.assign_role_by_header(
        role,
        [&](std::size_t i) {
          return is_user_count_column(columns[i]) || columns[i].has_dates() ? "no users" : "";
        },
        [](std::size_t) { return true; });  // user_a and user_b: the first
  };
  // Both columns name users, so both have numbers or neither has.
  const auto alike = [&](std::optional<std::size_t> a, std::optional<std::size_t> b) {
    return a && b && (columns[*a].has_numbers() == columns[*b].has_numbers());
  };
  const auto follower = find(kFollowerRole);
  const auto followed = find(kFollowedRole);
  if (follower && followed) return EdgeColumns{*follower, *followed, false};
  const auto source = find(kSourceRole);
  const auto target = find(kTargetRole);
  const auto user = find(kEdgeUserRole);
  if (alike(follower, user)) return EdgeColumns{*user, *follower, true};
  if (alike(followed, user)) return EdgeColumns{*user, *followed, false};
  if (source && target) return EdgeColumns{*source, *target};
  const auto other = find(kEdgeUserRole);
  if (!alike(user, other) || find(kEdgeUserRole)) return {};
  return EdgeColumns{std::min(*user, *other), std::max(*user, *other)};
}

/// Throws UsageError if the file is not a graph.
TablePreview preview_edges(LineReader& lines) {
  FileReading reading = classify_file(lines, {.format = FileFormat::edge_list});
  if (reading.format == FileFormat::undecided) throw UsageError(reading.ambiguity);
  if (reading.format != FileFormat::edge_list && reading.format != FileFormat::table) {
    throw UsageError(fmt::format("{}: has the format \"{}\", but a graph needs two users per row",
                                 lines.name(), reading.is_log() ? reading.log_name() : "key list"));
  }
  return std::move(reading.preview);
}

}  // namespace

std::string matrix_market_banner(LineReader& lines) {
  lines.rewind();
  std::string banner;
  for (TextLine line; banner.empty() && lines.next(line);)
    banner = lower_case(trimmed_field(line.text()));
  lines.rewind();
  if (!banner.starts_with("%%matrixmarket")) banner.clear();
  return banner;
}

bool EdgeReader::has_user_columns(const TablePreview& preview, bool require_direction) {
  const std::optional<EdgeColumns> users =
      preview.names ? find_edge_columns(preview) : std::nullopt;
  return users && (users->followed_first || !require_direction);
}

EdgeReader::EdgeReader(const std::string& path, const std::string& name, bool followed_first,
                       bool undirected)
    : lines_(path, name),
      preview_(preview_edges(lines_)),
      rows_(lines_, preview_.words || preview_.columns.size() < 2 ? ' ' : preview_.separator,
            preview_.printed),
      undirected_(undirected) {
  detect_user_columns(followed_first);
}

void EdgeReader::detect_user_columns(bool followee_comes_first) {
  std::optional<EdgeColumns> users = preview_.names ? find_edge_columns(preview_) : std::nullopt;
  const bool header = users || preview_.header;
  const std::vector<ColumnPreview>& columns = preview_.columns;
  const bool counted = !header && columns.size() > 2 && preview_.rows > 4 && columns[0].whole &&
                       columns[0].rises && columns[0].values.size() == columns[0].filled &&
                       !columns[1].numbers;
  if (!users && columns.size() > 2 && (header || counted)) {
    throw UsageError(
        fmt::format("{}:{}: {} columns, {}, and it is unclear which two hold the users; name them "
                    "follower and followed in a header, or remove the others",
                    lines_.name(), preview_.line, columns.size(),
                    header ? preview_.column_names_text() : "of which the first is a row number"));
  }
  const auto count = std::ranges::find_if(columns, is_user_count_column);
  if (!users && header && count != columns.end()) {
    throw UsageError(fmt::format(
        "{}:{}: the column \"{}\" has counts, but a graph needs two users per row; name them "
        "follower and followed",
        lines_.name(), preview_.line, count->name));
  }
  if (!users) users = EdgeColumns{0, 1};
  if (users->followed_first.value_or(followee_comes_first)) std::swap(users->first, users->second);
  follower_ = users->first;
  followed_ = users->second;
  const std::string banner = matrix_market_banner(lines_);
  const auto declares = [&](std::string_view word) { return banner.find(word) != banner.npos; };
  if (declares("array")) {
    throw UsageError(fmt::format(
        "{}: is a dense matrix; save it in Matrix Market's coordinate format", lines_.name()));
  }
  // These matrices store only their lower triangle.
  if (declares("symmetric") || declares("hermitian")) undirected_ = true;
  // A first row of one field is a title: it is skipped, but names no columns.
  preview_.header = header && columns.size() >= 2;
  // The first data line of a Matrix Market file holds the matrix dimensions. The preview has
  // skipped it if the entries are wider, as complex numbers are.
  const bool has_size_line = !banner.empty() && columns.size() <= 3;
  first_line_ = preview_.line + (header || has_size_line ? 1 : 0);
}

bool EdgeReader::next(std::pair<std::string_view, std::string_view>& edge) {
  if (std::exchange(is_reverse_edge_next_, false)) {
    edge = {trimmed_field(rows_.fields()[followed_]), trimmed_field(rows_.fields()[follower_])};
    return true;
  }
  for (;;) {
    const RecordReader::Found found = rows_.next();
    if (found == RecordReader::Found::end) return false;
    if (rows_.line_number() < first_line_) continue;
    if (found == RecordReader::Found::bad_row) throw_bad_edge();
    const auto fields = rows_.fields();
    if (fields[0].starts_with('#') || fields[0].starts_with('%')) continue;
    const std::size_t max_fields = std::max<std::size_t>(2, preview_.columns.size());
    const bool more = fields.size() > max_fields && !trimmed_field(fields[max_fields]).empty();
    if (more || fields.size() <= std::max(follower_, followed_)) throw_bad_edge();
    edge = {trimmed_field(fields[follower_]), trimmed_field(fields[followed_])};
    if (edge.first.empty() || edge.second.empty()) throw_bad_edge();
    if (edge.first != edge.second) {
      is_reverse_edge_next_ = undirected_;
      return true;
    }
    ++self_loops_;
  }
}

std::size_t EdgeReader::last_line_bytes() const {
  std::size_t bytes = 0;
  for (const std::string_view field : rows_.fields()) bytes += field.size() + 1;
  bytes = std::max(bytes, rows_.text().size() + 1);
  return undirected_ ? bytes / 2 : bytes;
}

void EdgeReader::throw_bad_edge() const {
  throw UsageError(
      fmt::format("{}:{}: \"{}\" is not an edge; expected two users, as in \"ann bob\"",
                  lines_.name(), rows_.line_number(), field_excerpt(rows_.text())));
}

std::string EdgeReader::describe_detected_format() const {
  std::string text = lines_.text().encoding();
  const auto add = [&](const std::string& part) { text += (text.empty() ? "" : ", ") + part; };
  const std::vector<ColumnPreview>& columns = preview_.columns;
  if (undirected_) add("undirected (each line is two edges)");
  if (preview_.header) {
    add(fmt::format("\"{}\" follows \"{}\"", columns[follower_].name, columns[followed_].name));
  } else if (first_line_ > 1) {
    add(fmt::format("from line {} on", first_line_));
  }
  if (columns.size() > 2 && preview_.header) {
    std::vector<ColumnUse> unused;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (i != follower_ && i != followed_) unused.push_back({.name = columns[i].name});
    }
    add(describe_column_uses(unused));
  } else if (columns.size() > 2) {
    add(format_count_with_noun(columns.size() - 2, "extra column") + " ignored");
  }
  if (self_loops_ > 0) {
    add(format_count_with_noun(self_loops_, "self-loop") + " ignored");
  }
  return text;
}

}  // namespace shardsim
