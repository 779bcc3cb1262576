#include "sim/tools/output/terminal.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <iostream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "sim/config/text.h"
#include "sim/config/unicode.h"

namespace shardsim {

namespace {

std::string environment_variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

bool locale_is_utf8() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    std::string value = environment_variable(name);
    if (value.empty()) continue;
    value = lower_case(value);
    return value.contains("utf-8") || value.contains("utf8");
  }
  return false;
}

void print_json_message(const Terminal& terminal, std::string_view type, const Problem& problem) {
  const nlohmann::ordered_json line{{"type", type},
                                    {"text", problem.text()},
                                    {"setting", problem.setting},
                                    {"message", problem.problem_and_fix_text()},
                                    {"place", problem.place}};
  // ASCII passes through VisibleText unchanged.
  terminal.err << line.dump(-1, ' ', true, nlohmann::ordered_json::error_handler_t::replace) + "\n"
               << std::flush;
}

/// The characters that may follow kMark: the values of Ink, and K to erase the line.
constexpr std::string_view kStyleCodes = "012345K";
constexpr std::array kAnsiSequences{"\x1b[0m",  "\x1b[1m",  "\x1b[2m", "\x1b[31m",
                                    "\x1b[32m", "\x1b[33m", "\r\x1b[K"};

/// Whether a character is a control other than newline and tab, a line separator or a
/// bidirectional formatting character. UTF-8 sorts like its code points.
bool is_control_character(std::string_view character) {
  const auto is_between = [&](std::string_view first, std::string_view last) {
    return character >= first && character <= last;
  };
  return (character < " " && character != "\n" && character != "\t") ||
         is_between("\x7f", "\xc2\x9f") || is_between("\xe2\x80\x8e", "\xe2\x80\x8f") ||
         is_between("\xe2\x80\xa8", "\xe2\x80\xae") || is_between("\xe2\x81\xa6", "\xe2\x81\xa9");
}

/// Whether a line must not break between two words: a number and its unit or its "±".
bool are_inseparable_words(std::string_view left, std::string_view right) {
  constexpr auto kUnits = std::to_array<std::string_view>(
      {"ops/s", "B", "KiB", "MiB", "GiB", "TiB", "PiB", "KB", "MB", "GB", "TB"});
  const auto is_number = [](std::string_view word) {
    const std::size_t first = word.find_first_not_of("(<>+-");
    return first != std::string_view::npos && is_digit(word[first]) && is_alphanumeric(word.back());
  };
  if (left == "±" || left == "RF") return is_number(right.substr(0, 1));
  if (!is_number(left)) return right == "±" && left.ends_with('%');
  right = right.substr(0, right.find_first_of(",;:.)"));
  const bool is_duration = std::string_view{"dhm"}.find(left.back()) != std::string_view::npos &&
                           is_number(right) && right.find_first_of("hms") == right.size() - 1;
  return right == "±" || is_duration || std::ranges::contains(kUnits, right);
}

/// The end of the word at `at`, and of the words that must stay on its line.
std::size_t end_of_unbreakable_words(std::string_view text, std::size_t at) {
  const auto word_at = [&](std::size_t i) {
    return text.substr(i, text.find_first_of(" \n", i) - i);
  };
  for (std::string_view word = word_at(at);; word = word_at(at)) {
    const std::size_t end = at + word.size();
    if (end + 1 >= text.size() || text[end] != ' ' ||
        !are_inseparable_words(word, word_at(end + 1)))
      return end;
    at = end + 1;
  }
}

bool needs_sanitizing(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return (byte < ' ' && c != '\n' && c != '\t') || byte >= 0x7f;
}

}  // namespace

Terminal detect_stdio_terminal() {
  Terminal t{.out = std::cout, .err = std::cerr};
  t.out_is_terminal = isatty(STDOUT_FILENO) == 1;
  t.err_is_terminal = isatty(STDERR_FILENO) == 1;
  t.utf8 = locale_is_utf8();
  t.json_messages = environment_variable("SHARDSIM_STDERR") == "json";
  t.logs_progress = !t.err_is_terminal && !t.json_messages;
  winsize size{};
  if (t.out_is_terminal && ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) {
    // The output width is capped because longer lines are hard to read.
    t.width = std::clamp<std::size_t>(size.ws_col, 60, 120);
  }
  t.colour = t.out_is_terminal && environment_variable("NO_COLOR").empty() &&
             environment_variable("TERM") != "dumb";
  return t;
}

std::string with_text_style(const Terminal& terminal, Ink ink, std::string_view text) {
  if (!terminal.colour || ink == Ink::plain) return std::string{text};
  const char code = static_cast<char>('0' + static_cast<int>(ink));
  return std::string{kMark, code} + std::string{text} + std::string{kMark, '0'};
}

std::string format_heading(const Terminal& terminal, std::string_view text) {
  return fmt::format("\n{}\n", with_text_style(terminal, Ink::bold, text));
}

std::size_t display_width(std::string_view text) {
  std::string plain{text};
  for (std::size_t at = 0; (at = plain.find(kMark, at)) != std::string::npos;) plain.erase(at, 2);
  return text_columns(escape_invalid_utf8(plain));
}

std::string truncate_to_width(std::string_view text, std::size_t width, bool utf8) {
  if (display_width(text) <= width) return std::string{text};
  if (width == 0) return {};
  return std::string{prefix_within_columns(escape_invalid_utf8(text), width - 1)} +
         (utf8 ? "…" : "~");
}

std::string format_horizontal_bar(double filled_fraction, std::size_t width, bool utf8) {
  static constexpr std::array kEighths{"", "▏", "▎", "▍", "▌", "▋", "▊", "▉"};
  const double clipped =
      filled_fraction > 1 ? 1 : (filled_fraction > 0 ? filled_fraction : 0);  // NaN becomes 0
  const auto eighths = static_cast<std::size_t>(clipped * static_cast<double>(width) * 8 + 0.5);
  std::string drawn;
  if (!utf8) return std::string((eighths + 4) / 8, '#');
  for (std::size_t i = 0; i < eighths / 8; ++i) drawn += "█";
  return drawn + kEighths.at(eighths % 8);
}

std::string wrap_text(std::string_view text, std::size_t width, std::size_t indent) {
  std::string lines;
  std::size_t column = 0;
  for (std::size_t at = 0; (at = text.find_first_not_of(" \n", at)) != std::string_view::npos;) {
    const std::string_view word = text.substr(at, end_of_unbreakable_words(text, at) - at);
    const std::size_t need = display_width(word);
    const bool fits = column > 0 && column + 1 + need <= width;
    lines += fits ? " " : (column > 0 ? "\n" : "") + std::string(indent, ' ');
    lines += word;
    column = (fits ? column + 1 : indent) + need;
    at += word.size();
  }
  return lines;
}

void print_problem(const Terminal& terminal, Problem::Kind kind, const Problem& problem) {
  const std::string type = kind == Problem::Kind::error ? "error" : "warning";
  if (terminal.json_messages) return print_json_message(terminal, type, problem);
  print_message(terminal, type + ": " + problem.text());
}

void print_message(const Terminal& terminal, std::string_view message) {
  if (terminal.json_messages) {
    const std::string_view prefix = message.substr(0, message.find(": "));
    const bool typed =
        prefix != message && (prefix == "error" || prefix == "warning" || prefix == "note");
    return print_json_message(terminal, typed ? prefix : "note",
                              {.what = std::string{message.substr(typed ? prefix.size() + 2 : 0)}});
  }
  std::string text = fmt::format("shardsim: {}", message);
  if (terminal.err_is_terminal) {
    std::istringstream lines{std::exchange(text, {})};
    for (std::string line; std::getline(lines, line);) {
      text += (text.empty() ? "" : "\n") +
              (display_width(line) > terminal.width ? wrap_text(line, terminal.width) : line);
    }
  }
  terminal.err << text << "\n" << std::flush;
}

void VisibleText::Buffer::put(char c) {
  if (pending_.size() == 1 && pending_[0] == kMark && kStyleCodes.find(c) != kStyleCodes.npos) {
    pending_.clear();
    to_ << kAnsiSequences[kStyleCodes.find(c)];
    return;
  }
  if (!is_utf8_continuation_byte(c)) to_ << escape_invalid_utf8(std::exchange(pending_, {}));
  pending_ += c;
  if (!is_valid_utf8(pending_)) return;
  to_ << (is_control_character(pending_) ? "?" : pending_);
  pending_.clear();
}

VisibleText::Buffer::int_type VisibleText::Buffer::overflow(int_type c) {
  if (traits_type::eq_int_type(c, traits_type::eof())) return traits_type::not_eof(c);
  put(traits_type::to_char_type(c));
  return to_ ? c : traits_type::eof();
}

std::streamsize VisibleText::Buffer::xsputn(const char* text, std::streamsize size) {
  for (const char* end = text + size; text != end;) {
    const char* special = pending_.empty() ? std::find_if(text, end, &needs_sanitizing) : text;
    to_.write(text, special - text);
    text = special;
    if (text != end) put(*text++);
  }
  return to_ ? size : 0;
}

}  // namespace shardsim
