#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/records/text_reader.h"

namespace shardsim {

/// A line of a file without its line break. The text belongs to the reader and is valid until the
/// next line is read; callers may change it.
struct TextLine {
  char* first{};
  std::size_t size{};
  std::uint64_t number{};  ///< the number of the line in the file, from 1
  bool too_long{};         ///< the line exceeds LineReader::kMaxLineBytes and was skipped

  std::string_view text() const { return {first, size}; }
};

/// Reads a text file line by line, as decoded by TextReader. Lines end in LF or CRLF, or
/// all in CR. The reader uses about 1.2 MiB regardless of file size, and allocates only in its
/// constructor.
///
/// Throws RunError, which calls the file `name`, if the file can't be read or decompressed. A line
/// longer than kMaxSkippedBytes is an error too, because a few compressed bytes may expand to one
/// endless line.
class LineReader {
 public:
  static constexpr std::size_t kMaxLineBytes = std::size_t{1} << 20;
  static constexpr std::size_t kMaxSkippedBytes = std::size_t{16} << 20;

  LineReader(const std::string& path, std::string name,
             TextReader::Json json = TextReader::Json::as_table);
  LineReader(const LineReader&) = delete;
  LineReader& operator=(const LineReader&) = delete;

  bool next(TextLine& line);
  /// Appends the next line to `line`, including the line break between them. Returns false at the
  /// end of the file or if the result would exceed kMaxLineBytes; undo_append() then restores
  /// `line`.
  bool append_next_line(TextLine& line);
  /// Restores `line` to what next() returned. The appended lines will be read again.
  void undo_append(TextLine& line);
  /// Starts again with the first line.
  void rewind();

  const std::string& name() const { return text_reader_.name(); }
  const TextReader& text() const { return text_reader_; }

 private:
  void reset_to_first_line();
  /// Moves the buffer's contents from offset `keep_from_offset` on to the front and reads more
  /// after them. Returns false at the end of the file.
  bool refill_buffer(std::size_t keep_from_offset);
  void set_line_bounds(TextLine& line);

  TextReader text_reader_;
  std::vector<char> text_;
  std::size_t begin_{};  ///< offset of the current line
  std::size_t first_{};  ///< its length before append_next_line(), including the line break
  std::size_t at_{};     ///< offset of the next line
  std::size_t end_{};
  bool cr_line_ends_{};  ///< whether lines end in \r alone
  std::uint64_t number_{};
};

}  // namespace shardsim
