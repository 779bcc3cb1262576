#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "sim/records/input_file.h"
#include "sim/records/json_table.h"

namespace shardsim {

/// Reads a text file without its byte-order mark. UTF-16, which needs that mark, is converted to
/// UTF-8; the bytes of any other file are passed on, valid UTF-8 or not. JSON objects are converted
/// to CSV (JsonTable). Throws UsageError for a NUL or invalid UTF-16.
class TextReader {
 public:
  enum class Json : std::uint8_t { as_table, as_text };
  TextReader(const std::string& path, std::string name, Json json = Json::as_table);

  /// Reads at most `room` bytes into `to`. Returns their number, which is 0 only at the end.
  std::size_t read(char* to, std::size_t room);
  void rewind();
  const std::string& name() const { return bytes_.name(); }
  /// "UTF-16" or a description of JSON, for display; otherwise empty.
  std::string encoding() const;
  /// Whether the reader synthesizes a header line, as it does for JSON.
  bool has_synthetic_header() const { return json_ != nullptr; }
  const InputFile& input_file() const { return bytes_; }

 private:
  void start_file();
  /// Appends up to `size` bytes of the file to block_.
  void append_bytes(std::size_t size);
  /// Converts and checks the bytes in block_.
  void decode_block();
  std::size_t read_decoded(char* to, std::size_t room);

  InputFile bytes_;
  bool converts_json_;
  std::string_view mark_{};  ///< the file's byte-order mark; empty if it has none
  std::string block_{};      ///< decoded text, consumed up to at_
  std::size_t at_{};
  std::u16string units_{};           ///< the block of a UTF-16 file, before its conversion
  std::uint64_t next_line_{};        ///< the line on which the next block starts
  std::unique_ptr<JsonTable> json_;  ///< JSON-to-CSV converter; null unless the file is JSON
};

/// Removes the byte-order mark of a whole file, and converts UTF-16 to UTF-8. Throws UsageError,
/// which calls the file `name`, for invalid UTF-16.
std::string convert_to_utf8(std::string text, const std::string& name);

}  // namespace shardsim
