// Goal: a config that `fit` formats parses back to the same value, whatever text it holds.
#include "sim/config/config_writer.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace shardsim {
namespace {

void expect_round_trip(const JsonValue& config) {
  const std::string text = format_config(config);
  EXPECT_EQ(compact_json_text(parse_json(text, "c.json")), compact_json_text(config)) << text;
}

TEST(ConfigWriter, PutsAShortValueOnOneLineAndItsCommentAfterTheComma) {
  const JsonValue config = json_object({{"rows", with_comment(json_number(1e8), "assumed")},
                                        {"absent", JsonValue{}},
                                        {"key", json_object({{"of", json_names({"a", "b"})}})}});
  EXPECT_EQ(format_config(config),
            "{\n  \"rows\": 100000000,  // assumed\n  \"key\": { \"of\": [\"a\", \"b\"] }\n}\n");
}

TEST(ConfigWriter, LineBreakInACommentDoesNotEndIt) {
  expect_round_trip(json_object({{"a", with_comment(json_number(1), "x\n\"b\": 2,\r\"c\": 3,")},
                                 {"d\"\n", json_list({with_comment(json_number(4), "y")})}}));
}

TEST(ConfigWriter, FillsLinesOf100ColumnsWithTheElementsOfALongList) {
  const JsonValue config =
      json_object({{"names", json_names(std::vector<std::string>(50, "column"))}});
  expect_round_trip(config);
  // A line has room for 9 elements of 10 characters.
  EXPECT_EQ(std::ranges::count(format_config(config), '\n'), 4 + 6);
}

}  // namespace
}  // namespace shardsim
