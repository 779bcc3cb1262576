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
  bool too_long{};  ///< the line is longer than LineReader::kLongest, and its rest was skipped

  std::string_view text() const { return {first, size}; }
};

/// Reads a text file line by line, as UTF-8 whatever it is written in (TextReader). Lines end in \n
/// or \r\n, or all in \r. The reader takes about 1.2 MiB whatever the size of the file, and
/// allocates only when it is constructed.
/// Throws RunError, which calls the file `name`, where the file can't be read or decompressed. A
/// line longer than kEndless is an error too, because a few compressed bytes may expand to one
/// endless line.
class LineReader {
 public:
  static constexpr std::size_t kMaxLineBytes = std::size_t{1} << 20;
  static constexpr std::size_t kMaxSkippedBytes = std::size_t{16} << 20;

  LineReader(const std::string& path, std::string name);
  LineReader(const LineReader&) = delete;
  LineReader& operator=(const LineReader&) = delete;

  bool next(TextLine& line);
  /// Adds the next line to the one that was read last, with the line break between them. Returns
  /// false at the end of the file, or if both are longer than kLongest; `line` is as it was then.
  bool extend(TextLine& line);
  /// Undoes extend(): `line` is the line that next() read, and its followers will be read again.
  void undo_extend(TextLine& line);
  /// Starts again with the first line.
  void rewind();

  const std::string& name() const { return text_reader_.name(); }
  const TextReader& text() const { return text_reader_; }

  // Compatibility aliases.
  static constexpr auto kLongest = kMaxLineBytes;
  static constexpr auto kEndless = kMaxSkippedBytes;
  void take_back(TextLine& line) { undo_extend(line); }

 private:
  void begin();
  /// Moves the text from `keep` on to the front of the buffer, and reads more behind it. Returns
  /// false where the file has ended.
  bool refill(std::size_t keep);
  void finish(TextLine& line);

  TextReader text_reader_;
  std::vector<char> text_;
  std::size_t begin_{};  ///< where the line that was read last begins
  std::size_t first_{};  ///< how long it was before extend(), with its line break
  std::size_t at_{};     ///< where the next line begins
  std::size_t end_{};
  bool cr_line_ends_{};  ///< whether lines end in \r alone
  std::uint64_t number_{};
};

}  // namespace shardsim
