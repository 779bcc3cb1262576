#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/records/input_file.h"

namespace shardsim {

/// Converts JSON Lines or a JSON array of objects into CSV with a header, so that every table
/// reader accepts JSON. Members of nested objects become columns such as user.id, and arrays of
/// scalars become fields such as ["a","b"]. The first kPreviewObjects objects determine the
/// columns.
class JsonTable {
 public:
  /// Reads up to `room` bytes of input into `to` and returns the number read.
  using Source = std::function<std::size_t(char* to, std::size_t room)>;

  static bool looks_like_json(std::string_view input_prefix);
  /// `input_prefix` is the start of the input, and `remaining_input` supplies the rest. Returns
  /// null if the input is not a sequence of such objects. `name` is the file's name in messages.
  static std::unique_ptr<JsonTable> try_create(std::string_view input_prefix,
                                               const std::string& name, Source remaining_input);

  /// Reads up to `room` bytes of CSV into `to` and returns the number read.
  std::size_t read(char* to, std::size_t room);

  // Compatibility aliases.
  static bool may_be(std::string_view begin) { return looks_like_json(begin); }
  static std::unique_ptr<JsonTable> of(std::string_view begin, const std::string& name,
                                       Source more) {
    return try_create(begin, name, std::move(more));
  }

 private:
  static constexpr std::size_t kPreviewObjects = 100;

  JsonTable(std::string_view begin, std::string name, Source more)
      : text_(begin), name_(std::move(name)), more_(std::move(more)) {}
  bool refill_buffer();
  /// Reads the next object; null at the end, or where there is no object.
  JsonValue next_object();
  void append_object_as_row(const JsonValue& object);

  std::string text_;
  std::size_t at_{};
  std::string name_;
  Source more_;
  std::vector<std::string> columns_{};
  std::vector<std::string> fields_{};  ///< the row being converted
  std::string table_{};                ///< buffered CSV output; unread from sent_ on
  std::size_t sent_{};
};

/// Reads a text file and converts it to UTF-8. UTF-16 and UTF-32 are detected by a byte-order mark
/// or by zero bytes at the start. Invalid UTF-8 bytes are assumed to be Windows-1252, which
/// encoding() reports. JSON objects are converted to CSV (JsonTable). Throws UsageError for binary
/// files, such as images.
class TextReader {
 public:
  TextReader(const std::string& path, std::string name);

  /// Reads text into `to`; `room` must be at least 8 bytes. Returns the number of bytes read, which
  /// is 0 only at the end. Never splits a character.
  std::size_t read(char* to, std::size_t room);
  void rewind();
  const std::string& name() const { return bytes_.name(); }
  /// The detected encoding, for display; empty for UTF-8.
  std::string encoding() const;
  /// Whether the reader synthesizes a header line, as it does for JSON.
  bool has_synthetic_header() const { return json_ != nullptr; }
  const InputFile& bytes() const { return bytes_; }

  // Compatibility aliases.
  bool adds_header() const { return has_synthetic_header(); }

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

// Compatibility aliases.
inline std::string as_utf8(std::string text) { return convert_to_utf8(std::move(text)); }

}  // namespace shardsim
