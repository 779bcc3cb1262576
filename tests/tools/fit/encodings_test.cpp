// Goal: a data file is read as its bytes whatever its code page, and what is not text is refused at
// its line. Method: small files with known counts, through `fit`, `partition` and a replay.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "models/lab/lab_keys.h"
#include "sim/cluster/key_names.h"
#include "sim/cluster/types.h"
#include "sim/engine/error.h"
#include "tests/sim/records/forms.h"
#include "tests/tools/fit/fit_support.h"

namespace shardsim::fit_support {
namespace {

using namespace std::string_literals;

class Encodings : public testing::Test {
 protected:
  static void save(const std::string& bytes) { std::ofstream{"f", std::ios::binary} << bytes; }
  /// "key=share " for each key, by descending share; or the place of the error.
  static std::string shares_of(const std::string& bytes) {
    save(bytes);
    try {
      const auto keys = read_key_file("f", "f");
      std::vector<Key> hashes(keys->count());
      std::vector<double> shares(keys->count());
      keys->fill(0, hashes, shares);
      KeyNames names{true};
      std::string all;
      for (std::size_t i = 0; i < shares.size(); ++i)
        all += fmt::format("{}={} ", keys->name(i, &names), shares[i]);
      return all;
    } catch (const UsageError& error) {
      return error.problems()[0].place;
    }
  }

 private:
  InFreshFolder folder_{"encodings"};
};

TEST_F(Encodings, KeysWithDifferentBytesStayApart) {
  EXPECT_EQ(shares_of("\x81\x41\n\x8d\x41\né\n\xe9\n"),
            R"(\x81A=0.25 \x8DA=0.25 é=0.25 \xE9=0.25 )");
  EXPECT_EQ(shares_of("{\"key\": \"\\\"\xe9\\u00e9\"}\n"), R"("\xE9é=1 )");
}

TEST_F(Encodings, KeyIsHashedAsItsBytes) {
  save("caf\xe9\n");
  Key key{};
  double share = 0;
  read_key_file("f", "f")->fill(0, {&key, 1}, {&share, 1});
  EXPECT_EQ(key.hash, xxhash_of_name("caf\xe9"));
}

TEST_F(Encodings, WindowsSpreadsheetGivesTheSameCounts) {
  EXPECT_EQ(shares_of("Schl\xfcssel;Anzahl\r\nM\xfcller;3\xa0"
                      "000\r\nM\xf6ller;1\xa0"
                      "000\r\n"),
            R"(M\xFCller=0.75 M\xF6ller=0.25 )");
}

TEST_F(Encodings, ConfigOfAWindowsSpreadsheetReplaysIt) {
  std::string log = "time,operation,k\xe4ufer_id\n";
  for (int i = 0; i < 400; ++i)
    log += fmt::format("0.{:03},{},m\xfc{}\n", i, i % 2 == 0 ? "get" : "\xe4ndern", i % 150);
  fit_text(log, {"--replay", "--names", "--system", "table"});
  EXPECT_TRUE(fitted_json()["table"]["columns"].contains(R"(k\xE4ufer_id)"));
  const Spoken checked = say({"check", "fitted.json"});
  EXPECT_EQ(checked.status, 0) << checked.err;
  EXPECT_TRUE(shows(checked.out + checked.err, {"400 rows"}));
}

TEST_F(Encodings, SqlMayHaveTextInACodePage) {
  fit_text(
      "CREATE TABLE t (id bigint PRIMARY KEY, city text DEFAULT 'K\xf6ln');\n"
      "SELECT * FROM t WHERE id = 1 AND city <> 'Z\xfcrich';\n");
  EXPECT_EQ(fitted_json()["table"]["statements"].size(), 1U);
}

TEST_F(Encodings, NulIsRefusedAtItsLine) {
  EXPECT_EQ(shares_of("ann\nbob\ncy\n\0\0\0"s), "f:4");
  EXPECT_EQ(shares_of(forms::wide("a\nb\n", false)), "f:1") << "UTF-16 without its mark";
  EXPECT_EQ(shares_of("\xff\xfe\0\0z\0\0\0"s), "f:1") << "UTF-32";
  std::string lines;
  for (int i = 0; i < 100'000; ++i) lines += "ann\n";
  EXPECT_EQ(shares_of(lines + '\0'), "f:100001");
}

TEST_F(Encodings, InvalidUtf16IsRefusedAtItsLine) {
  const std::string start = "\xff\xfe" + forms::wide("a\nb", false);
  for (const std::string& rest : {"\x3d\xd8"s, "\x3d\xd8x\0"s, "\x01\xdex\0"s, "x"s})
    EXPECT_EQ(shares_of(start + rest), "f:2");
}

TEST_F(Encodings, SurrogatePairsSurviveBlockBoundaries) {
  // Lines of three units put a pair across one of any three consecutive boundaries.
  std::string bytes = "\xff\xfe";
  for (int i = 0; i < 50'000; ++i) bytes += "\x3d\xd8\x00\xde\n\0"s;
  EXPECT_EQ(shares_of(bytes), "😀=1 ");
}

TEST_F(Encodings, TarArchiveIsRefused) {
  std::string archive(1024, '\0');
  archive.replace(0, 5, "a.txt").replace(257, 5, "ustar").replace(512, 4, "a\nb\n");
  for (const std::string& bytes : {archive, forms::gzipped(archive)}) {
    save(bytes);
    for (const Spoken& answer : {say({"fit", "f"}), say({"partition", "--key-file", "f"})}) {
      EXPECT_EQ(answer.status, 2);
      EXPECT_TRUE(shows(answer.err, {"tar archive"}));
    }
  }
}

}  // namespace
}  // namespace shardsim::fit_support
