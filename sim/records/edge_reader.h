#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/records/line_reader.h"
#include "sim/records/record_reader.h"
#include "sim/records/table_preview.h"

namespace shardsim {

/// The first line in lowercase, if it is the banner of a Matrix Market file; otherwise empty.
/// Rewinds `lines`.
std::string matrix_market_banner(LineReader& lines);

/// Reads a follower graph as an edge list, such as "ann bob", with any separator. A header
/// identifies the follower and followee columns; without one, the first two columns are used and
/// others are ignored. Lines that start with # or % are comments, and title lines may precede the
/// data. Throws UsageError if the columns are ambiguous.
class EdgeReader {
 public:
  /// `followed_first` sets the column order if the header does not: the followee comes first.
  /// If the graph is `undirected`, or a symmetric matrix, each line is an edge in both directions.
  EdgeReader(const std::string& path, const std::string& name, bool followed_first = false,
             bool undirected = false);

  /// Whether the header names two user columns and, if `require_direction` is set, also the edge
  /// direction.
  static bool has_user_columns(const TablePreview& preview, bool require_direction);

  /// Reads the next (follower, followee) pair, valid until the next call. Self-loops are skipped
  /// and counted. Throws UsageError for a line that is not an edge.
  bool next(std::pair<std::string_view, std::string_view>& edge);
  /// Approximate bytes of the file that the last edge took.
  std::size_t last_line_bytes() const;
  /// The size of the file, as it is on disk.
  std::uint64_t file_size() const { return lines_.text().input_file().size(); }
  /// The detected encoding and columns and the skipped data, for display; empty for a plain edge
  /// list.
  std::string describe_detected_format() const;

 private:
  void detect_user_columns(bool followee_comes_first);
  [[noreturn]] void throw_bad_edge() const;

  LineReader lines_;
  TablePreview preview_;
  RecordReader rows_;
  std::size_t follower_{0};
  std::size_t followed_{1};
  std::uint64_t first_line_{1};  ///< line number of the first edge
  std::uint64_t self_loops_{};
  bool undirected_;
  bool is_reverse_edge_next_{};
};

}  // namespace shardsim
