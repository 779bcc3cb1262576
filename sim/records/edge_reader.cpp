#include "sim/records/edge_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "sim/engine/error.h"
#include "sim/records/file_read.h"

namespace shardsim {

namespace {

/// What the name of a column says of the users in it.
enum class Says : std::uint8_t { nothing, user, comes_first, comes_second, follower, followed };

Says meaning(const ColumnLook& column) {
  if (column.has_word("follower subscriber fan")) return Says::follower;
  if (column.has_word("followed") && column.has_word("by")) return Says::follower;
  if (column.has_word("followed followee following follow friend leader idol")) {
    return Says::followed;
  }
  // Messages go the other way, so these say nothing about who follows.
  if (column.has_word("source src from fromnode origin")) return Says::comes_first;
  if (column.has_word("target dst dest destination to tonode")) return Says::comes_second;
  const bool user = column.has_word(
      "user user1 user2 account member person node node1 node2 id1 id2 graph network edge");
  return user ? Says::user : Says::nothing;
}

/// The columns that have the first and the second user of an edge.
struct Users {
  std::size_t first{};
  std::size_t second{};
  std::optional<bool> followed_first{};  ///< absent if the names don't tell
};

/// Finds the users in a table by the names of its columns; nullopt if these don't tell.
std::optional<Users> users_of(const TableLook& look) {
  std::vector<Says> all;
  for (const ColumnLook& c : look.columns) all.push_back(meaning(c));
  const auto place = [&](Says says) -> std::optional<std::size_t> {
    const auto found = std::ranges::find(all, says);
    if (found == all.end()) return {};
    return static_cast<std::size_t>(found - all.begin());
  };
  const auto follower = place(Says::follower);
  const auto followed = place(Says::followed);
  const auto user = place(Says::user);
  if (follower && followed) return Users{*follower, *followed, false};
  if (follower && user) return Users{*user, *follower, true};
  if (followed && user) return Users{*user, *followed, false};
  const auto first = place(Says::comes_first);
  const auto second = place(Says::comes_second);
  if (first && second) return Users{*first, *second};
  if (std::ranges::count(all, Says::user) != 2) return {};
  const auto last = std::ranges::find(all.rbegin(), all.rend(), Says::user);
  return Users{*user, static_cast<std::size_t>(all.rend() - last) - 1};
}

}  // namespace

bool EdgeReader::has_users(const TableLook& look, bool follows) {
  const std::optional<Users> users = look.names ? users_of(look) : std::nullopt;
  return users && (users->followed_first || !follows);
}

EdgeReader::EdgeReader(const std::string& path, const std::string& name, bool followed_first)
    : lines_(path, name),
      look_(look_at_table(lines_)),
      rows_(lines_, look_.words || look_.columns.size() < 2 ? ' ' : look_.separator) {
  find_columns(followed_first);
}

void EdgeReader::find_columns(bool followed_first) {
  std::optional<Users> users = look_.names ? users_of(look_) : std::nullopt;
  const bool header = users || look_.header;
  const std::vector<ColumnLook>& columns = look_.columns;
  const bool counted = !header && columns.size() > 2 && look_.rows > 4 && columns[0].whole &&
                       columns[0].rises && columns[0].values.size() == columns[0].filled &&
                       !columns[1].numbers;
  if (!users && columns.size() > 2 && (header || counted)) {
    throw UsageError(fmt::format(
        "{}:{}: {} columns, {}, and nothing tells which two have users; name them follower and "
        "followed in a header, or leave out the others",
        lines_.name(), look_.line, columns.size(),
        header ? look_.names_text() : "of which the first counts the rows"));
  }
  if (!users) users = Users{0, 1};
  if (users->followed_first.value_or(followed_first)) std::swap(users->first, users->second);
  follower_ = users->first;
  followed_ = users->second;
  TextLine first;
  const bool matrix = lines_.next(first) && first.text().starts_with("%%MatrixMarket");
  lines_.rewind();
  look_.header = header;
  // The first line of such a matrix has its size.
  first_line_ = look_.line + (header || matrix ? 1 : 0);
}

bool EdgeReader::next(std::pair<std::string_view, std::string_view>& edge) {
  for (;;) {
    const RecordReader::Found found = rows_.next();
    if (found == RecordReader::Found::end) return false;
    if (rows_.line() < first_line_) continue;
    if (found == RecordReader::Found::bad_row) refuse();
    const auto fields = rows_.fields();
    if (fields[0].starts_with('#') || fields[0].starts_with('%')) continue;
    const std::size_t most = std::max<std::size_t>(2, look_.columns.size());
    const bool more = fields.size() > most && !trimmed_field(fields[most]).empty();
    if (more || fields.size() <= std::max(follower_, followed_)) refuse();
    edge = {trimmed_field(fields[follower_]), trimmed_field(fields[followed_])};
    if (edge.first.empty() || edge.second.empty()) refuse();
    if (edge.first != edge.second) return true;
    ++to_themselves_;
  }
}

std::size_t EdgeReader::line_size() const {
  const auto fields = rows_.fields();
  return static_cast<std::size_t>(fields.back().data() - fields[0].data()) + fields.back().size() +
         1;
}

void EdgeReader::refuse() const {
  throw UsageError(fmt::format("{}:{}: \"{}\" is no edge; two users, as in \"ann bob\"",
                               lines_.name(), rows_.line(), shown_field(rows_.text())));
}

std::string EdgeReader::how_read() const {
  std::string text = lines_.text().encoding();
  const auto add = [&](const std::string& part) { text += (text.empty() ? "" : ", ") + part; };
  const std::vector<ColumnLook>& columns = look_.columns;
  if (look_.header) {
    add(fmt::format("\"{}\" follows \"{}\"", columns[follower_].name, columns[followed_].name));
  } else if (first_line_ > 1) {
    add(fmt::format("from line {} on", first_line_));
  }
  if (columns.size() > 2) add(counted(columns.size() - 2, "more column") + " left out");
  if (to_themselves_ > 0) {
    add(counted(to_themselves_, "edge") + " from a user to himself left out");
  }
  return text;
}

}  // namespace shardsim
