#pragma once

#include <cstddef>
#include <ostream>
#include <streambuf>
#include <string>
#include <string_view>

#include "sim/engine/error.h"

namespace shardsim {

class KeyNames;

/// The output format of tables: terminal text, or a format for export.
enum class TableFormat { text, markdown, latex, csv };

/// A command's output streams and the capabilities of their terminal. Tests pass string streams.
struct Terminal {
  std::ostream& out;
  std::ostream& err;
  bool out_is_terminal{false};
  bool err_is_terminal{false};
  bool utf8{false};
  bool colour{false};  ///< `out` supports colors; NO_COLOR and TERM=dumb turn them off
  std::size_t width{80};
  TableFormat tables{TableFormat::text};
  bool json_messages{};  ///< messages and progress on `err` are JSON lines (SHARDSIM_STDERR=json)
  bool logs_progress{};  ///< the process's stderr is a file or pipe, which gets lines of progress
  const KeyNames* key_names{};  ///< for the placeholders of keys in a document; may be null

  Terminal with_streams(std::ostream& new_out, std::ostream& new_err) const {
    return {new_out, new_err, out_is_terminal, err_is_terminal, utf8,     colour,
            width,   tables,  json_messages,   logs_progress,   key_names};
  }
};

/// stdout and stderr, with their capabilities from isatty, the locale and the environment.
Terminal detect_stdio_terminal();

enum class Ink { plain, bold, dim, red, green, yellow };

/// Wraps a text in the style codes for `ink` (see kMark), unless the terminal has no colors.
std::string with_text_style(const Terminal& terminal, Ink ink, std::string_view text);

/// A bold line after an empty line.
std::string format_heading(const Terminal& terminal, std::string_view text);

/// The columns that a text takes when VisibleText prints it.
std::size_t display_width(std::string_view text);

/// Truncates a text to `width` columns. A truncated text ends in "…", or in "~" without UTF-8.
std::string truncate_to_width(std::string_view text, std::size_t width, bool utf8);
/// A bar that fills `filled_fraction` (0 to 1) of `width` columns, to an eighth of a column with
/// UTF-8.
std::string format_horizontal_bar(double filled_fraction, std::size_t width, bool utf8);

/// Breaks a text at spaces and line breaks into lines of at most `width` columns. Each line begins
/// with `indent` spaces.
std::string wrap_text(std::string_view text, std::size_t width, std::size_t indent = 0);

/// Prints "shardsim: " and a message to `err`. It is word-wrapped only if `err` is a terminal.
/// As a JSON line, its type is its prefix "error: " or "warning: ", or else "note".
void print_message(const Terminal& terminal, std::string_view message);
/// Prints a problem as "error: …" or "warning: …". As a JSON line, it keeps its setting and
/// location.
void print_problem(const Terminal& terminal, Problem::Kind kind, const Problem& problem);

/// A style code is this byte and one character, which VisibleText translates to an ANSI escape
/// sequence. The byte never occurs in valid UTF-8, so configs and escaped keys cannot inject
/// escape sequences.
inline constexpr char kMark = '\xff';

/// A stream that sanitizes terminal output. It translates style codes to ANSI escape sequences, and
/// prints "?" for bidirectional formatting characters and for control characters other than newline
/// and tab, and escapes bytes that are not UTF-8.
class VisibleText final : public std::ostream {
 public:
  explicit VisibleText(std::ostream& to) : std::ostream(nullptr), buffer_(to) { rdbuf(&buffer_); }

 private:
  class Buffer final : public std::streambuf {
   public:
    explicit Buffer(std::ostream& to) : to_(to) {}

   protected:
    int_type overflow(int_type c) override;
    std::streamsize xsputn(const char* text, std::streamsize size) override;
    int sync() override { return to_.flush() ? 0 : -1; }

   private:
    void put(char c);

    std::ostream& to_;
    std::string pending_{};  ///< the first bytes of an incomplete character or style code
  };
  Buffer buffer_;
};

}  // namespace shardsim
