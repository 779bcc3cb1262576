#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "models/shard_lists/shard_list.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {

/// A temporary folder for shard lists and the configs that name them.
class ListedShards : public testing::Test {
 protected:
  using Json = nlohmann::json;
  using Names = std::vector<std::string>;

  ListedShards() : folder_(fmt::format("{}listed_shards_{}/", testing::TempDir(), ::getpid())) {
    std::filesystem::create_directories(folder_);
  }
  ~ListedShards() override { std::filesystem::remove_all(folder_); }
  /// Writes `text` to the file "list" and parses it.
  ShardList read(const std::string& text) {
    std::ofstream{folder_ + "list"} << text;
    return read_shard_list(folder_ + "list", "list");
  }
  /// Runs a config whose files are in `folder`, and returns its metrics.
  static Json run(const std::string& text, const std::string& folder) {
    const ConfigFile file = config_from_text(text, folder + "c.json", {}, built_in());
    return Json::parse(run_scenario(file.scenario(0)).metrics);
  }
  static Names leaders_of(const ShardList& list) {
    Names leaders;
    for (const ShardList::Shard& shard : list.shards) leaders.push_back(list.nodes[shard.nodes[0]]);
    return leaders;
  }
  static Names racks_of(const ShardList& list) {
    return list.topology.topology_with_listed_domains({}).node_racks;
  }

  std::string folder_;
};

}  // namespace shardsim
