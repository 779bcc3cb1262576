// Goal: no parser crashes on the seed inputs, or on inputs that once crashed it. Method: replays
// tests/random/fuzz/corpus, also under the sanitizers. A file's name says what the parser must do:
//   crash_*     once crashed it; may be accepted or rejected
//   rejected_*  is well formed but incomplete, such as CPU time without requests; must be rejected
//   others      must be accepted, so that fuzzing starts from inputs that reach the whole parser
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "sim/records/whole_file.h"
#include "tests/random/fuzz/targets.h"
#include "tests/support/paths.h"

namespace shardsim::fuzz {
namespace {

TEST(FuzzCorpus, SeedsParseAndFormerCrashesDoNotCrash) {
  const auto corpus = std::filesystem::path{kSourceDir} / "tests/random/fuzz/corpus";
  for (const Target& target : targets()) {
    int seeds = 0;
    for (const auto& file : std::filesystem::directory_iterator{corpus / target.name}) {
      SCOPED_TRACE(file.path().string());
      const bool accepted = accepts(target, read_entire_file(file));
      const std::string name = file.path().filename();
      if (name.starts_with("crash_")) continue;
      EXPECT_EQ(accepted, !name.starts_with("rejected_"));
      ++seeds;
    }
    EXPECT_GT(seeds, 0) << target.name;
  }
}

}  // namespace
}  // namespace shardsim::fuzz
