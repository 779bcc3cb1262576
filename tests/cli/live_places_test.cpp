// Goal: `run --live` shows the outage of a zone in a cluster that has more nodes than a line has
// columns. Method: one of three zones is down for the second half of a run.
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>

#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

TEST(LivePlaces, ZoneOutageAppearsAsAGapInTheLiveNodeDisplay) {
  const InFreshFolder folder{"live_places"};
  std::ofstream{"c.json"} << R"({
    "duration": "1s", "cluster": { "nodes": 300, "topology": { "zones": 3 } },
    "workload": { "arrivals": { "rate": "1k/s" } },
    "events": [{ "at": "500ms", "outage": ["region0/zone1"] }] })";
  const Spoken said = say({"run", "c.json", "--live"});
  ASSERT_EQ(said.status, 0) << said.err;
  int gaps = 0;
  std::istringstream lines{said.err};
  for (std::string line; std::getline(lines, line);) {
    EXPECT_LE(display_width(line), 80u) << line;
    if (!line.contains("; 100 down")) continue;
    EXPECT_NE(line.find("xxxxxxxx"), std::string::npos) << line;
    ++gaps;
  }
  EXPECT_GE(gaps, 9);
}

}  // namespace
}  // namespace shardsim
