#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/records/line_reader.h"
#include "sim/records/record_reader.h"
#include "sim/records/table_look.h"

namespace shardsim {

/// Reads who follows whom, such as "ann bob", from a table with any separator. A header says which
/// of its columns have the follower and whom he follows; without one these are the first two, and
/// further ones are left out. Lines that begin with # or % are comments, and titles may stand
/// above. Throws UsageError where columns may be read in two ways.
class EdgeReader {
 public:
  /// Where no name tells who follows, it is the second of the two if `followed_first`.
  EdgeReader(const std::string& path, const std::string& name, bool followed_first = false);

  /// Whether a table has a header that names two users, and, if `follows`, who follows whom.
  static bool has_users(const TablePreview& preview, bool follows);

  /// Reads the next follower, and whom he follows. They are valid until the next call. Edges from a
  /// user to himself are left out and counted. Throws UsageError for a line that is no edge.
  bool next(std::pair<std::string_view, std::string_view>& edge);
  /// How many bytes the line of the last edge had, about.
  std::size_t line_size() const;
  /// The size of the file, as it is on disk.
  std::uint64_t file_size() const { return lines_.text().bytes().size(); }
  /// What was special about the file, for people.
  std::string how_read() const;

 private:
  void find_columns(bool followed_first);
  [[noreturn]] void throw_bad_edge() const;

  LineReader lines_;
  TablePreview preview_;
  RecordReader rows_;
  std::size_t follower_{0};
  std::size_t followed_{1};
  std::uint64_t first_line_{1};  ///< the line that has the first edge
  std::uint64_t self_loops_{};
};

}  // namespace shardsim
