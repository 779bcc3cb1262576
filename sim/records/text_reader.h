#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/records/input_file.h"
#include "sim/records/json_table.h"

namespace shardsim {

/// Reads a text file and converts it to UTF-8. UTF-16 and UTF-32 are detected by a byte-order mark
/// or by zero bytes at the start. Invalid UTF-8 bytes are assumed to be Windows-1252, which
/// encoding() reports. JSON objects are converted to CSV (JsonTable). Throws UsageError for binary
/// files, such as images.
class TextReader {
 public:
  enum class Json : std::uint8_t { as_table, as_text };
  TextReader(const std::string& path, std::string name, Json json = Json::as_table);

  /// Reads text into `to`; `room` must be at least 8 bytes. Returns the number of bytes read, which
  /// is 0 only at the end. Never splits a character.
  std::size_t read(char* to, std::size_t room);
  void rewind();
  const std::string& name() const { return bytes_.name(); }
  /// The detected encoding, for display; empty for UTF-8.
  std::string encoding() const;
  /// Whether the reader synthesizes a header line, as it does for JSON.
  bool has_synthetic_header() const { return json_ != nullptr; }
  const InputFile& input_file() const { return bytes_; }

 private:
  void start_decoding_file();
  void decode_first_block();
  void detect_encoding();
  /// Decodes the next bytes of the file into UTF-8.
  std::size_t decode_to_utf8(char* to, std::size_t room);
  /// Refills raw_, keeping its undecoded bytes. Returns false at the end of the file.
  bool refill_buffer();
  std::size_t decode_wide_to_utf8(char* to, std::size_t room);

  InputFile bytes_;
  bool converts_json_;
  const char* wide_{""};     ///< encoding name if UTF-16 or UTF-32, otherwise empty
  bool saw_invalid_utf8_{};  ///< whether any byte was decoded as Windows-1252
  std::vector<char> raw_;    ///< bytes that were read but are not decoded yet, from at_ to end_
  std::size_t at_{};
  std::size_t end_{};
  std::string first_{};  ///< the first decoded block, consumed up to first_at_
  std::size_t first_at_{};
  std::unique_ptr<JsonTable> json_;  ///< JSON-to-CSV converter; null unless the file is JSON
};

/// Converts UTF-16 or UTF-32 text to UTF-8, and strips any byte-order mark.
std::string convert_to_utf8(std::string text);

}  // namespace shardsim
