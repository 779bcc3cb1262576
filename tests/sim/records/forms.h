#pragma once

#include <zlib.h>
#include <zstd.h>

#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace shardsim::forms {

/// A named variant of a file's format; `write` converts the plain file into it.
struct Form {
  std::string name;
  std::function<std::string(std::string)> write;
};

inline std::string replaced(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = text.find(from); at != text.npos; at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
  return text;
}

/// Encodes ASCII as UTF-16.
inline std::string wide(const std::string& text, bool big_endian) {
  std::string out;
  for (const char c : text) {
    std::string letter(2, '\0');
    letter[big_endian ? 1 : 0] = c;
    out += letter;
  }
  return out;
}

inline std::string gzipped(std::string text) {
  z_stream z{};
  if (deflateInit2(&z, 6, Z_DEFLATED, 16 + MAX_WBITS, 8, Z_DEFAULT_STRATEGY) != Z_OK) {
    throw std::runtime_error("zlib");
  }
  std::string out(text.size() + 1000, '\0');
  z.next_in = reinterpret_cast<Bytef*>(text.data());
  z.avail_in = static_cast<uInt>(text.size());
  z.next_out = reinterpret_cast<Bytef*>(out.data());
  z.avail_out = static_cast<uInt>(out.size());
  deflate(&z, Z_FINISH);
  out.resize(z.total_out);
  deflateEnd(&z);
  return out;
}

inline std::string zstd(const std::string& text) {
  std::string out(ZSTD_compressBound(text.size()), '\0');
  out.resize(ZSTD_compress(out.data(), out.size(), text.data(), text.size(), 3));
  return out;
}

/// Variants that apply to any text file: encodings, line endings and compression.
inline std::vector<Form> text_file_forms() {
  using namespace std::string_literals;
  const auto half = [](const std::string& t) { return t.find('\n', t.size() / 2) + 1; };
  return {
      {"mark", [](std::string t) { return "\xef\xbb\xbf" + t; }},
      {"utf16le", [](std::string t) { return "\xff\xfe" + wide(t, false); }},
      {"utf16be", [](std::string t) { return "\xfe\xff" + wide(t, true); }},
      {"windows_lines", [](std::string t) { return replaced(t, "\n", "\r\n"); }},
      {"old_mac_lines", [](std::string t) { return replaced(t, "\n", "\r"); }},
      {"no_last_line_break", [](std::string t) { return t.substr(0, t.size() - 1); }},
      {"blank_lines_at_the_end", [](std::string t) { return t + "\n\n"; }},
      {"gzip", gzipped},
      {"two_members_of_gzip",
       [=](std::string t) { return gzipped(t.substr(0, half(t))) + gzipped(t.substr(half(t))); }},
      {"zstd", zstd},
      {"pzstd",
       [=](std::string t) {
         // pzstd precedes each frame with a skippable frame that holds its size.
         return "\x50\x2a\x4d\x18\x04\0\0\0abcd"s + zstd(t.substr(0, half(t))) +
                "\x50\x2a\x4d\x18\x04\0\0\0abcd"s + zstd(t.substr(half(t)));
       }},
      {"utf16_in_gzip", [](std::string t) { return gzipped("\xff\xfe" + wide(t, false)); }},
  };
}

/// Variants of a CSV table with a header, as spreadsheets and databases export them. No field of
/// the input may contain a comma or a quote.
inline std::vector<Form> table_forms() {
  const auto append_to_lines = [](const std::string& t, const std::string& more) {
    return replaced(t, "\n", more + "\n");
  };
  const auto header_ends = [](const std::string& t) { return t.find('\n') + 1; };
  return {
      {"semicolons", [](std::string t) { return replaced(t, ",", ";"); }},
      {"tabs", [](std::string t) { return replaced(t, ",", "\t"); }},
      {"blanks_behind_commas", [](std::string t) { return replaced(t, ",", " , "); }},
      {"all_in_quotes",
       [](std::string t) {
         t = "\"" + replaced(replaced(t, ",", "\",\""), "\n", "\"\n\"");
         return t.substr(0, t.size() - 1);
       }},
      {"sep_line", [](std::string t) { return "sep=;\n" + replaced(t, ",", ";"); }},
      {"title", [](std::string t) { return "Orders of March 2024,,\n,,\n" + t; }},
      {"title_without_commas", [](std::string t) { return "Orders of March 2024\n\n" + t; }},
      {"blank_first", [](std::string t) { return "\n" + t; }},
      {"comment", [](std::string t) { return "# made by a tool\n" + t; }},
      {"comments_between",
       [=](std::string t) { return t.insert(header_ends(t), "# rows\n% more\n"); }},
      {"commas_at_the_end", [=](std::string t) { return append_to_lines(t, ","); }},
      {"commas_behind_rows",
       [=](std::string t) {
         const std::size_t at = header_ends(t);
         return t.substr(0, at) + append_to_lines(t.substr(at), ",");
       }},
      {"rows_of_commas", [](std::string t) { return t + ",,\n,,\n"; }},
      {"more_columns",
       [=](const std::string& t) {
         const std::size_t at = header_ends(t);
         return t.substr(0, at - 1) + ",note\n" +
                append_to_lines(t.substr(at), ",\"said \"\"no\"\",\nthen 1,2,3\"");
       }},
      {"header_again", [=](std::string t) { return t + t.substr(0, header_ends(t)); }},
      {"capitals",
       [=](std::string t) {
         for (std::size_t i = 0; i < header_ends(t); ++i) {
           if (t[i] >= 'a' && t[i] <= 'z') t[i] = static_cast<char>(t[i] - 'a' + 'A');
         }
         return t;
       }},
  };
}

}  // namespace shardsim::forms
