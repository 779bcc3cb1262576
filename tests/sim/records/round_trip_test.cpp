// Goal: the table reader returns exactly the cells that were written, however the table was saved
// and however it arrives. Method: random tables are written with a random separator, quoting, line
// ending, encoding and compression, and read from a file, a pipe or redirected standard input.
// The check is exact, so there are no false positives. A failure prints its seed.
#include <fcntl.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <fstream>
#include <random>
#include <string>
#include <thread>
#include <vector>

#include "sim/engine/error.h"
#include "sim/records/table_reader.h"
#include "tests/cli/built_in.h"
#include "tests/sim/records/forms.h"

namespace shardsim {
namespace {

using Cells = std::vector<std::vector<std::u32string>>;

enum class Encoding { utf8, utf8_mark, windows_1252, utf16le, utf16be, count };
enum class Arrival { file, pipe, redirect, count };

/// Encodes independently of the reader. Windows-1252 is limited to Latin-1 and the euro sign.
std::string encoded(const std::u32string& text, Encoding encoding) {
  std::string out;
  const auto put = [&](char32_t byte) { out += static_cast<char>(byte); };
  const bool big = encoding == Encoding::utf16be;
  const auto unit = [&](char32_t value, int bytes) {
    for (int i = 0; i < bytes; ++i) put(value >> 8 * (big ? bytes - 1 - i : i) & 0xff);
  };
  const bool mark = encoding != Encoding::utf8 && encoding != Encoding::windows_1252;
  for (const char32_t c : (mark ? U"\ufeff" : U"") + text) {
    if (encoding == Encoding::windows_1252) {
      put(c == U'€' ? 0x80 : c);
    } else if (encoding >= Encoding::utf16le) {
      if (c >= 0x10000) unit(0xd800 + ((c - 0x10000) >> 10), 2);
      unit(c >= 0x10000 ? 0xdc00 + (c & 0x3ff) : c, 2);
    } else {
      const unsigned more = c < 0x80 ? 0 : c < 0x800 ? 1 : c < 0x10000 ? 2 : 3;
      put(more == 0 ? c : (0xff80u >> more & 0xff) | c >> 6 * more);
      for (unsigned i = more; i-- > 0;) put(0x80 | (c >> 6 * i & 0x3f));
    }
  }
  return out;
}

class RandomTable {
 public:
  explicit RandomTable(unsigned seed) : random_(seed) {
    separator = U",;\t| "[below(5)];
    encoding = static_cast<Encoding>(below(static_cast<std::size_t>(Encoding::count)));
    arrival = static_cast<Arrival>(below(static_cast<std::size_t>(Arrival::count)));
    cells = {{U"time", U"key", U"note", U"size"}};
    cells[0].resize(2 + below(3));
    // Some tables span several read buffers.
    const std::size_t rows = below(40) == 0 ? 6000 : 1 + below(30);
    for (std::size_t r = 0; r < rows; ++r) {
      std::vector<std::u32string>& row = cells.emplace_back();
      while (row.size() < cells[0].size()) row.push_back(cell());
    }
  }

  std::string bytes() {
    const bool quote_all = below(3) == 0;
    const std::u32string line_end = below(2) == 0 ? U"\n" : U"\r\n";
    const std::u32string needs_quotes =
        separator == U' ' ? U" \"" : std::u32string{separator} + U"\"\n";
    std::u32string text;
    for (const auto& row : cells) {
      for (std::size_t i = 0; i < row.size(); ++i) {
        if (i > 0) text.append(separator == U' ' ? 1 + below(3) : 1, separator);
        const bool quoted = quote_all || row[i].find_first_of(needs_quotes) != row[i].npos;
        if (quoted) text += U'"';
        for (const char32_t c : row[i]) text.append(c == U'"' ? 2 : 1, c);
        if (quoted) text += U'"';
      }
      text += line_end;
    }
    if (below(4) == 0) text.resize(text.size() - line_end.size());
    std::string plain = encoded(text, encoding);
    const std::size_t cut = below(plain.size());
    const std::size_t compression = below(5);
    const auto pack = compression % 2 == 1 ? +[](const std::string& t) { return forms::gzipped(t); }
                                           : &forms::zstd;
    if (compression == 0) return plain;
    return compression <= 2 ? pack(plain) : pack(plain.substr(0, cut)) + pack(plain.substr(cut));
  }

  char32_t separator{};
  Encoding encoding{};
  Arrival arrival{};
  Cells cells;

 private:
  std::size_t below(std::size_t n) { return random_() % n; }
  /// Begins and ends with a letter, because the reader trims blanks and skips comments.
  std::u32string cell() {
    std::u32string alphabet = U"ab09._ \"é€";
    if (encoding != Encoding::windows_1252) alphabet += U"ж語😀";
    // Blanks separate only in tables that have no other separator.
    if (separator != U' ') alphabet += U",;|\t\n";
    std::u32string text = U"x";
    for (std::size_t n = below(8); n > 0; --n) text += alphabet[below(alphabet.size())];
    return text + U"y";
  }
  std::mt19937 random_;
};

/// Replaces standard input by a file, as `< file` does.
class RedirectedInput {
 public:
  explicit RedirectedInput(const std::string& path, off_t offset = 0) {
    const Descriptor file{::open(path.c_str(), O_RDONLY)};
    ::lseek(file.get(), offset, SEEK_SET);
    ::dup2(file.get(), STDIN_FILENO);
  }
  ~RedirectedInput() { ::dup2(original_.get(), STDIN_FILENO); }

 private:
  Descriptor original_{::dup(STDIN_FILENO)};
};

/// Reads the table with two readers in turn, which must not share an offset. Only UTF-16 is
/// converted.
void expect_cells(const std::string& path, const Cells& cells, Encoding encoding = Encoding::utf8) {
  if (encoding != Encoding::windows_1252) encoding = Encoding::utf8;
  std::array readers{TableReader{path, "t", "table", {"key", "time"}},
                     TableReader{path, "t", "table", {"time"}}};
  ASSERT_EQ(readers[0].file_column_of(0), 1U);
  for (std::size_t row = 1; row < cells.size(); ++row) {
    std::vector<std::string> written;
    for (const std::u32string& cell : cells[row]) written.push_back(encoded(cell, encoding));
    for (TableReader& reader : readers) {
      ASSERT_EQ(reader.next(), TableReader::Found::row) << "row " << row << reader.last_row_error();
      ASSERT_EQ(std::vector<std::string>(reader.fields().begin(), reader.fields().end()), written);
    }
  }
  for (TableReader& reader : readers) ASSERT_EQ(reader.next(), TableReader::Found::end);
}

TEST(TableRoundTrip, ReturnsTheCellsThatWereWritten) {
  const InFreshFolder folder{"round_trip"};
  for (unsigned seed = 1; seed <= 300 && !HasFailure(); ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    RandomTable table{seed};
    const std::string path = fmt::format("table_{}", seed);
    const auto write = [&, bytes = table.bytes()] {
      std::ofstream{path, std::ios::binary} << bytes;
    };
    if (table.arrival == Arrival::pipe) {
      ASSERT_EQ(::mkfifo(path.c_str(), 0600), 0);
      std::thread writer{write};
      EXPECT_NO_THROW(expect_cells(path, table.cells, table.encoding));
      writer.join();
      continue;
    }
    write();
    if (table.arrival == Arrival::file) {
      expect_cells(path, table.cells, table.encoding);
    } else {
      const RedirectedInput input{path};
      expect_cells("-", table.cells, table.encoding);
    }
  }
}

TEST(StandardInput, ReadingStartsAtTheCurrentFileOffset) {
  const InFreshFolder folder{"stdin_offset"};
  std::ofstream{"f"} << "key,time\ntime,key\n1,a\n";
  const RedirectedInput input{"f", 9};
  expect_cells("-", {{U"time", U"key"}, {U"1", U"a"}});
}

TEST(StandardInput, FitAndPartitionCommandsReadRedirectedInput) {
  const InFreshFolder folder{"stdin_commands"};
  std::string text = "time customer\n";
  for (int i = 0; i < 40; ++i) text += fmt::format("{} c{}\n", i, i % 7);
  std::ofstream{"f"} << text;
  const RedirectedInput input{"f"};
  const Spoken fitted = say({"fit", "-", "--system", "kv_store", "-o", "c.json"});
  EXPECT_NE(fitted.out.find("40 rows"), std::string::npos) << fitted.out << fitted.err;
  const Spoken placed = say({"partition", "--key-file", "-", "--key", "customer"});
  EXPECT_EQ(placed.status, 0) << placed.err;
  EXPECT_NE(placed.out.find("c6"), std::string::npos) << placed.out;
}

std::string contents_or_error(const std::string& bytes) {
  std::ofstream{"f", std::ios::binary} << bytes;
  try {
    std::string text(100, '\0');
    text.resize(InputFile{"f", "f"}.read(text.data(), text.size()));
    return text;
  } catch (const UsageError& e) {
    return e.what();
  }
}

TEST(Gzip, AcceptsTrailingZeroPaddingButRejectsTrailingGarbageAndTruncation) {
  const InFreshFolder folder{"gzip_members"};
  const std::string first = forms::gzipped("a\n");
  const std::string second = forms::gzipped("b\n");
  EXPECT_EQ(contents_or_error(first + second + std::string(512, '\0')), "a\nb\n");
  const std::string damaged =
      "f: the compressed data is damaged: what follows gzip member 1 is not gzip data";
  EXPECT_EQ(contents_or_error(first + "X" + second.substr(1)), damaged);
  EXPECT_EQ(contents_or_error(first + "plain text\n"), damaged);
  EXPECT_EQ(contents_or_error(first + second.substr(0, second.size() - 3)),
            "f: the compressed data is truncated");
}

TEST(Zstd, ReadsAFrameWithALongWindow) {
  using namespace std::string_literals;
  const InFreshFolder folder{"zstd_window"};
  // RFC 8878: magic number, no content size, a window of 2^(10 + 18) bytes, one raw block.
  EXPECT_EQ(contents_or_error("\x28\xb5\x2f\xfd\x00\x90\x11\x00\x00"s + "a\n"), "a\n");
}

}  // namespace
}  // namespace shardsim
