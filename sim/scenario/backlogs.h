#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

namespace shardsim {

class System;

/// Pending background work: a count, or a lag in seconds.
struct Backlog {
  std::string label{};
  double value{};
  bool in_seconds{};
};

/// The current values of the backlogs that a system declares among its metrics.
std::vector<Backlog> backlogs_of(const System& system);

/// Updates the values of an earlier backlogs_of(), without allocating memory for them.
void update_backlogs(const System& system, std::span<Backlog> backlogs);

/// The counts of lost data that a system declares among its metrics, by label.
std::map<std::string, double> data_losses_of(const System& system);

}  // namespace shardsim
