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

/// Writes objects of JSON as a table with commas and a header, which all readers of tables know.
/// The objects stand one a line, as event logs have them, or in a list. Members of inner objects
/// are columns such as user.id, and lists of words or numbers are fields such as ["a","b"]. The
/// first kLookedAt objects tell which columns there are.
class JsonTable {
 public:
  /// Writes the next text to a place with this much room, and returns how much it was.
  using Source = std::function<std::size_t(char* to, std::size_t room)>;

  static bool looks_like_json(std::string_view begin);
  /// `begin` is the beginning of a text, and `more` gives the rest. Returns null if this is no list
  /// of such objects. Messages call the file `name`.
  static std::unique_ptr<JsonTable> of(std::string_view begin, const std::string& name,
                                       Source more);

  /// Reads the next part of the table, as a Source does.
  std::size_t read(char* to, std::size_t room);

  // Compatibility aliases.
  static bool may_be(std::string_view begin) { return looks_like_json(begin); }

 private:
  static constexpr std::size_t kPreviewObjects = 100;

  JsonTable(std::string_view begin, std::string name, Source more)
      : text_(begin), name_(std::move(name)), more_(std::move(more)) {}
  bool fill();
  /// Reads the next object; null at the end, or where there is no object.
  JsonValue next();
  void add_row(const JsonValue& object);

  std::string text_;
  std::size_t at_{};
  std::string name_;
  Source more_;
  std::vector<std::string> columns_{};
  std::vector<std::string> fields_{};  ///< of the row that is written
  std::string table_{};                ///< what was not read yet, from sent_ on
  std::size_t sent_{};
};

/// Reads a file as UTF-8, whatever it is written in. A byte-order mark or zero bytes at the start
/// tell UTF-16 and UTF-32. Letters that are not UTF-8 are taken as Windows-1252, which is a guess:
/// encoding() says so. Objects of JSON become a table (JsonTable). Throws UsageError for what is no
/// text, such as a picture.
class TextReader {
 public:
  TextReader(const std::string& path, std::string name);

  /// Reads the next text into `to`, which has room for at least 8 bytes. Returns how many bytes it
  /// has, and 0 only at the end. Characters are never cut.
  std::size_t read(char* to, std::size_t room);
  void rewind();
  const std::string& name() const { return bytes_.name(); }
  /// What the text was found to be written in, for people; empty for UTF-8.
  std::string encoding() const;
  /// Whether the text has a header that is not in the file.
  bool adds_header() const { return json_ != nullptr; }
  const InputFile& bytes() const { return bytes_; }

 private:
  void begin();
  void read_first();
  void find_encoding();
  /// Reads the next text of the file.
  std::size_t decode(char* to, std::size_t room);
  /// Puts the next bytes behind those that are still unread. Returns false at the end.
  bool fill();
  std::size_t read_wide(char* to, std::size_t room);

  InputFile bytes_;
  const char* wide_{""};     ///< the name of UTF-16 or UTF-32; empty for other text
  bool saw_invalid_utf8_{};  ///< whether some letters were not UTF-8
  std::vector<char> raw_;    ///< bytes that were read but are not decoded yet, from at_ to end_
  std::size_t at_{};
  std::size_t end_{};
  std::string first_{};  ///< the file's first text, of which first_at_ bytes were given
  std::size_t first_at_{};
  std::unique_ptr<JsonTable> json_;  ///< absent if the file is no JSON
};

/// The same text as UTF-8 and without a byte-order mark, if it is UTF-16 or UTF-32; otherwise only
/// the mark is removed.
std::string as_utf8(std::string text);

}  // namespace shardsim
