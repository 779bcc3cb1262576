#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shardsim {

/// Converts JSON Lines or a JSON array of objects into CSV with a header, so that every table
/// reader accepts JSON. The array may be wrapped in an object, as in {"orders": […]}. Members of
/// nested objects become columns such as user.id, and arrays become fields such as ["a","b"]. The
/// objects in the first 2 MiB determine the columns. Blank lines pad the output, so that a row has
/// the line number of its object unless several objects share a line.
///
/// The parser is its own because a general one builds a tree for each row, which takes ten times as
/// long, and rejects the NaN that Python writes.
class JsonTable {
 public:
  /// Reads up to `room` bytes of input into `to` and returns the number read.
  using Source = std::function<std::size_t(char* to, std::size_t room)>;
  /// The line that stands for a malformed object. No converted row equals it.
  static constexpr std::string_view kBadRow = "\x01";

  /// Whether the input begins with an object's first member. The key {user1}:cart does not.
  static bool looks_like_json(std::string_view input_prefix);
  /// `input_prefix` is the start of the input, and `remaining_input` supplies the rest. Returns
  /// null unless looks_like_json(), or the input is JSON Lines below a banner. Throws UsageError if
  /// no object can be read. `name` is the file's name in messages.
  static std::unique_ptr<JsonTable> try_create(std::string_view input_prefix,
                                               const std::string& name, Source remaining_input);

  /// Reads up to `room` bytes of CSV into `to` and returns the number read. Throws UsageError for a
  /// malformed object that shares its line with others, since the next one can't be found.
  std::size_t read(char* to, std::size_t room);
  /// "JSON", with the wrapping member and the first member that came too late to be a column.
  std::string describe_format() const;

 private:
  enum class Found : std::uint8_t { object, malformed, end };

  JsonTable(std::string_view begin, std::string name, Source more)
      : text_(begin), name_(std::move(name)), more_(std::move(more)) {}
  /// Ensures that the buffer holds the longest possible object, or the rest of the input.
  void refill_buffer();
  void enter_longest_nested_array();
  void discover_columns();
  /// Moves `at_` forward and counts the lines that it passes.
  void advance_to_byte_offset(std::size_t offset);
  /// Parses the next object into fields_. With `add_new_columns`, unknown members become columns,
  /// and the buffer is not refilled.
  Found parse_next_object(bool add_new_columns);
  void skip_malformed_object();
  void append_row(const std::vector<std::string>& fields);

  std::string text_;
  std::size_t at_{};
  std::string name_;
  Source more_;
  bool input_ended_{};
  std::uint64_t line_{1};        ///< the input line of at_
  std::uint64_t object_line_{};  ///< the input line on which the last object began
  std::uint64_t output_line_{};  ///< the line of the next row; the header is line 0
  std::uint64_t last_banner_line_{};
  std::string wrapper_{};      ///< the quoted name of the member that holds the array
  std::string late_member_{};  ///< describes the first member that is not a column
  std::vector<std::string> columns_{};
  std::vector<std::string> fields_{};  ///< the row being converted
  std::string table_{};                ///< buffered CSV output; unread from sent_ on
  std::size_t sent_{};
};

}  // namespace shardsim
