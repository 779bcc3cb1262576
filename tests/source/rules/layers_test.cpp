// Goal: the sources and the diagram in docs/hacking.md follow the layers of
// cmake/layers.cmake.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <optional>
#include <regex>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "tests/source/rules/source_tree.h"

namespace shardsim::tidy {
namespace {

struct Layer {
  std::string name{};
  std::vector<std::string> folders{};
  std::vector<std::string> uses{};
};

std::vector<Layer> declared_layers() {
  const std::string text = read_tree({"cmake"}, {"/layers.cmake"}).at(0).text;
  const std::regex call{R"(\nadd_layer\(([^)]*)\))"};
  std::vector<Layer> layers;
  for (std::sregex_iterator at{text.begin(), text.end(), call}, end; at != end; ++at) {
    Layer& layer = layers.emplace_back();
    std::istringstream words{(*at)[1]};
    words >> layer.name;
    std::vector<std::string>* list = &layer.folders;
    for (std::string word; words >> word;) {
      if (word == "USES") {
        list = &layer.uses;
      } else if (word != "FOLDERS") {
        list->push_back(word);
      }
    }
  }
  return layers;
}

struct PlaceInLayers {
  const Layer* layer{};
  std::size_t folder{};
};

/// The innermost declared folder that has the file.
std::optional<PlaceInLayers> place_in_layers(const std::vector<Layer>& layers,
                                             std::string_view path) {
  std::optional<PlaceInLayers> found;
  std::size_t longest = 0;
  for (const Layer& layer : layers) {
    for (std::size_t i = 0; i < layer.folders.size(); ++i) {
      if (!path.starts_with(layer.folders[i] + "/") || layer.folders[i].size() <= longest) continue;
      found = PlaceInLayers{&layer, i};
      longest = layer.folders[i].size();
    }
  }
  return found;
}

Complaints includes_against_layers(const std::vector<SourceFile>& files) {
  const std::vector<Layer> layers = declared_layers();
  Complaints complaints;
  for (const SourceFile& file : files) {
    if (file.path == "sim/main.cpp") continue;  // not in the library
    const std::optional<PlaceInLayers> from = place_in_layers(layers, file.path);
    if (!from) {
      complaints.push_back(file.path + " is in no layer");
      continue;
    }
    for (const std::string& line : lines_of(file.text)) {
      if (!line.starts_with("#include \"")) continue;
      const std::optional<PlaceInLayers> to = place_in_layers(layers, included(line));
      const bool is_allowed =
          to &&
          (to->layer == from->layer ? to->folder <= from->folder
                                    : std::ranges::contains(from->layer->uses, to->layer->name));
      if (!is_allowed)
        complaints.push_back(fmt::format("{} may not include {}", file.path, included(line)));
    }
  }
  return complaints;
}

TEST(Layers, FilesIncludeOnlyEarlierFoldersAndUsedLayers) {
  const auto sources = read_sources();
  ASSERT_GT(sources.size(), 40U);
  EXPECT_EQ(includes_against_layers(sources), Complaints{});
}

TEST(Layers, EveryFolderOfTheToolsIsDeclared) {
  const std::vector<Layer> layers = declared_layers();
  const Layer& tools = *std::ranges::find(layers, "tools", &Layer::name);
  for (const SourceFile& file : read_sources()) {
    if (!file.path.starts_with("sim/tools/")) continue;
    EXPECT_TRUE(std::ranges::contains(tools.folders, file.path.substr(0, file.path.rfind('/'))))
        << file.path;
  }
}

TEST(Layers, LintDetectsIncludeOfALaterFolderOrAnUnusedLayer) {
  const auto is_refused = [](const std::string& from, const std::string& to) {
    return !includes_against_layers({{from, "#include \"" + to + "\"\n"}}).empty();
  };
  EXPECT_TRUE(is_refused("sim/engine/a.h", "sim/cluster/b.h"));
  EXPECT_TRUE(is_refused("sim/products/a.h", "sim/cluster/b.h"));
  EXPECT_TRUE(is_refused("sim/cluster/a.cpp", "sim/metrics/b.h"));
  EXPECT_TRUE(is_refused("sim/scenario/a.cpp", "sim/tools/config/b.h"));
  EXPECT_TRUE(is_refused("sim/tools/runs/a.cpp", "sim/tools/output/b.h"));
  EXPECT_TRUE(is_refused("sim/tools/cli/a.cpp", "models/placement/b.h"));
  EXPECT_TRUE(is_refused("sim/tools/cli/a.cpp", "advisor/sql/b.h"));
  EXPECT_TRUE(is_refused("models/table/a.cpp", "advisor/plan/b.h"));
  EXPECT_TRUE(is_refused("workloads/a.cpp", "models/store/b.h"));
  EXPECT_TRUE(is_refused("sim/tools/unlisted/a.cpp", "sim/engine/b.h"));
  EXPECT_TRUE(is_refused("sim/engine/a.cpp", "a.h")) << "paths start at the root";

  EXPECT_FALSE(is_refused("sim/tools/output/a.cpp", "sim/tools/runs/b.h"));
  EXPECT_FALSE(is_refused("advisor/hooks.cpp", "advisor/sql/b.h"));
  EXPECT_FALSE(is_refused("advisor/sql/a.cpp", "models/table/b.h"));
}

/// A layer's line of the diagram without its spaces: "core:sim/{cluster,metrics}<-base,products".
std::string diagram_line(const Layer& layer) {
  const std::string& first = layer.folders.front();
  const std::string parent =
      (layer.folders.size() == 1 ? first : first.substr(0, first.rfind('/'))) + "/";
  std::string folders;
  for (const std::string& folder : layer.folders) {
    if (folder.starts_with(parent)) folders += "," + folder.substr(parent.size());
  }
  std::string line = layer.name + ":" + parent;
  if (!folders.empty()) line += "{" + folders.substr(1) + "}";
  for (const std::string& used : layer.uses)
    line += (&used == layer.uses.data() ? "<-" : ",") + used;
  return line;
}

TEST(Layers, DiagramOfTheArchitectureShowsTheDeclaredLayers) {
  std::string page = read_tree({"docs"}, {"/hacking.md"}).at(0).text;
  std::erase_if(page, [](unsigned char c) { return std::isspace(c) != 0; });
  std::string diagram;
  for (const Layer& layer : declared_layers()) diagram += diagram_line(layer);
  EXPECT_NE(page.find("```text" + diagram + "```"), std::string::npos) << diagram;
}

}  // namespace
}  // namespace shardsim::tidy
