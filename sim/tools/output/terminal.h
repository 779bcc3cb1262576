#pragma once

#include <cstddef>
#include <iosfwd>
#include <ostream>
#include <streambuf>
#include <string>
#include <string_view>

namespace shardsim {

/// The format of tables: text for people, or a format for pasting into a document.
enum class TableFormat { text, markdown, latex, csv };

/// Where a command prints, and what the terminal there can show. Tests pass string streams.
struct Terminal {
  std::ostream& out;
  std::ostream& err;
  bool out_is_terminal{false};
  bool err_is_terminal{false};
  bool utf8{false};
  bool colour{false};  ///< `out` can show colours; NO_COLOR and TERM=dumb turn them off
  std::size_t width{80};
  TableFormat tables{TableFormat::text};
};

/// The streams of this process. Whether they are terminals, and what these can show, comes from
/// isatty, the locale and the environment.
Terminal process_terminal();

enum class Ink { plain, bold, dim, red, green, yellow };

/// Puts a text between marks that the terminal shows as the colour `ink`. If the terminal has no
/// colours, the text stays as it is.
std::string inked(const Terminal& terminal, Ink ink, std::string_view text);

/// A heading: an empty line, then a line with the text.
std::string heading(const Terminal& terminal, std::string_view text);

/// How many columns a text takes on a terminal: the number of its code points, without the marks
/// for colours.
std::size_t display_width(std::string_view text);

/// Cuts a text to `width` columns. If something was cut, the last column is "…", or "~" on a
/// terminal without UTF-8.
std::string cut_to(std::string_view text, std::size_t width, bool utf8);
/// A bar that fills `share` (0 to 1) of `width` columns. If the terminal knows UTF-8, its length is
/// exact to an eighth of a column.
std::string bar(double share, std::size_t width, bool utf8);

/// Breaks a text at spaces and line breaks into lines of at most `width` columns. Each line begins
/// with `indent` spaces.
std::string wrapped(std::string_view text, std::size_t width, std::size_t indent = 0);

/// Quotes a text, if it needs that, so that a shell takes it as one word.
std::string shell_word(std::string_view text);

/// Prints a message for the user, such as "error: there is no …", to `err`. A terminal gets lines
/// that break between words; a file or another program gets them as they are.
void tell(const Terminal& terminal, std::string_view message);

/// If the program wants to change the terminal's colour, for example, it writes this byte and a
/// letter of kOrders. No UTF-8 text contains this byte. So no config, key or file name can send a
/// command to the terminal.
inline constexpr char kMark = '\xff';

/// A stream that makes text safe to show on a terminal. It turns the program's own marks into
/// escape sequences, and replaces control characters other than line breaks and tabs, and those
/// that turn the direction of a text, by question marks.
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
    int sync() override;

   private:
    void put(std::string_view text);
    void put(char c);

    std::ostream& to_;
    std::string before_{};  ///< the first bytes of a character or an order that isn't whole yet
  };
  Buffer buffer_;
};

}  // namespace shardsim
