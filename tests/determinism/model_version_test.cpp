// Goal: every change of results bumps the model version, so that results of different models are
// never mixed. Method: model_versions.txt has one line per model version with the XXH64 of its
// fingerprints.txt. The last line must match kModelVersion and the current fingerprints.txt.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/version.h"
#include "sim/tools/runs/result_file.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

const std::string kFolder = source_path("tests/determinism/");

std::vector<std::pair<int, std::string>> model_versions() {
  std::vector<std::pair<int, std::string>> all;
  std::ifstream in{kFolder + "model_versions.txt"};
  int version = 0;
  std::string hash;
  while (in >> version >> hash) all.emplace_back(version, hash);
  return all;
}

TEST(ModelVersion, IsBumpedWhenFingerprintsChange) {
  const auto versions = model_versions();
  ASSERT_FALSE(versions.empty());
  const std::string hash = hash_of_text(read_entire_file(kFolder + "fingerprints.txt"));
  const int last = versions.back().first;
  EXPECT_EQ(hash, versions.back().second) << fmt::format(
      "fingerprints.txt is not that of model version {0}.\nIf the fingerprint of a config changed, "
      "the model did. Raise kModelVersion in sim/scenario/version.h to {1} and append this line to "
      "tests/determinism/model_versions.txt:\n{1} {2}\nRaise the version once per merge: if {0} is "
      "not on main yet, replace its line instead.\nIf configs were only added or removed, replace "
      "the hash in the last line.",
      last, last + 1, hash);
  EXPECT_EQ(kModelVersion, last)
      << "kModelVersion in sim/scenario/version.h must be that of the last line of "
         "tests/determinism/model_versions.txt.";
}

TEST(ModelVersion, IsThatOfTheReferenceResults) {
  EXPECT_EQ(read_entire_file(source_path("results/reference/model_version")),
            fmt::format("{}\n", kModelVersion))
      << "Regenerate the reference results with results/reference/make.";
}

TEST(ModelVersion, VersionHistoryIsNumberedConsecutively) {
  const auto versions = model_versions();
  for (std::size_t i = 1; i < versions.size(); ++i) {
    EXPECT_EQ(versions[i].first, versions[i - 1].first + 1);
  }
}

TEST(ModelVersion, ReleasedVersionHashIsUnchanged) {
  const std::pair<int, std::string> released{kUnnamedModelVersion, "69d4281618cf4504"};
  ASSERT_FALSE(model_versions().empty());
  EXPECT_EQ(model_versions().front(), released)
      << "Users have results of this version: its line stays as it is.";
}

}  // namespace
}  // namespace shardsim
