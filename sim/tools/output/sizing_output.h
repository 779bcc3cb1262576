#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/output/document.h"
#include "sim/tools/search/capacity.h"

// What `capacity` says of each design's SizedCluster.

namespace shardsim {

class SizingOutput {
 public:
  SizingOutput(const ConfigFile& config, const Capacities& found, const CapacityOptions& options);

  /// The cheapest design comes first.
  DataTable table(TableIn format = TableIn::markup) const;
  std::string legend() const;
  /// `csv` has a row for each design, in the order of the config.
  void append_columns_to(DataTable& csv) const;
  Document verdict(std::vector<std::string> harms) const;
  nlohmann::ordered_json json_of(const SustainedLoad& design) const;

 private:
  std::string name_of(const SustainedLoad& design) const;
  ChallengeStrength limiting_strength(const SustainedLoad& design) const;
  std::string recommendation(const SustainedLoad& design) const;
  std::string hot_key_clause(const SustainedLoad& design) const;
  std::string no_size_line(const SustainedLoad& design) const;
  std::string what_would_help(const SustainedLoad& design) const;
  std::string run_command(const SustainedLoad& design) const;

  const ConfigFile& config_;
  const Capacities& found_;
  const CapacityOptions& options_;
};

/// "5.00k ops/s", or "a peak of 9.00k ops/s".
std::string sized_load_text(const SizedCluster& sized, Rate rate);

}  // namespace shardsim
