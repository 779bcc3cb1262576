// Goal: text that is not UTF-8 is escaped without loss, and widths are those of a terminal. Method:
// examples of each kind of invalid sequence and of wide characters.

#include "sim/config/unicode.h"

#include <gtest/gtest.h>

namespace shardsim {
namespace {

TEST(Unicode, OnlyInvalidBytesAreEscaped) {
  EXPECT_EQ(escape_invalid_utf8("café 語😀\\"), "café 語😀\\");
  EXPECT_EQ(escape_invalid_utf8("caf\xe9 é"), R"(caf\xE9 é)");
  EXPECT_EQ(escape_invalid_utf8("\xe2\x82"), R"(\xE2\x82)") << "truncated";
  EXPECT_EQ(escape_invalid_utf8("\xc0\xaf"), R"(\xC0\xAF)") << "overlong";
  EXPECT_EQ(escape_invalid_utf8("\xed\xa0\x80"), R"(\xED\xA0\x80)") << "a surrogate";
}

TEST(Unicode, EastAsianCharactersAndEmojiTakeTwoColumns) {
  EXPECT_EQ(text_columns(""), 0U);
  EXPECT_EQ(text_columns("aé█"), 3U);
  EXPECT_EQ(text_columns("日本a😀"), 7U);
  EXPECT_EQ(prefix_within_columns("日本語", 5), "日本");
  EXPECT_EQ(prefix_within_columns("日本語", 6), "日本語");
}

}  // namespace
}  // namespace shardsim
