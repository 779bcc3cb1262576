// Goal: only finite decimal numbers are read, to the nearest double. Method: examples at the
// limits.

#include "sim/config/parse_double.h"

#include <gtest/gtest.h>

#include <cfloat>
#include <string_view>

namespace shardsim {
namespace {

TEST(ParseDouble, ReadsTheNearestDouble) {
  EXPECT_EQ(text_as_number<double>("-1.5e3"), -1500.0);
  EXPECT_EQ(text_as_number<double>("0.1"), 0.1);
  EXPECT_EQ(text_as_number<double>("9007199254740993"), 0x1p53);
  EXPECT_EQ(text_as_number<double>("1.7976931348623157e308"), DBL_MAX);
}

TEST(ParseDouble, RejectsWhatIsNoFiniteDecimal) {
  for (const char* text : {"", "nan", "inf", "-infinity", "1e999", "0x10", " 1", "+1", "1x"})
    EXPECT_FALSE(text_as_number<double>(text)) << text;
}

TEST(ParseDouble, ConsumesOnlyTheNumber) {
  std::string_view text = "2.5events";
  EXPECT_EQ(consume_double(text), 2.5);
  EXPECT_EQ(text, "events");
  text = "information";
  EXPECT_FALSE(consume_double(text));
  EXPECT_EQ(text, "information");
}

}  // namespace
}  // namespace shardsim
