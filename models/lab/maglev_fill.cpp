#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "models/lab/studies.h"
#include "models/placement/maglev.h"
#include "sim/config/fields.h"

namespace shardsim::study {

namespace {

struct BackendPermutation {
  std::uint32_t offset{};
  std::uint32_t skip{1};

  void describe(Fields& settings) {
    settings.field("offset", offset, "First slot in the backend's permutation.", {0, 1u << 26});
    settings.field("skip", skip, "Step size of the backend's permutation.", {1, 1u << 26});
  }
};

struct MaglevFill {
  std::uint32_t table_size{7};
  std::vector<BackendPermutation> backends{{3, 4}, {0, 2}, {3, 1}};
  std::vector<std::uint32_t> without{};

  void describe(Fields& settings);
};
void MaglevFill::describe(Fields& settings) {
  settings.field("table_size", table_size, "Lookup table size, a prime.", {2, 100'000});
  settings.field("backends", backends, "The backends, each with its slot permutation.");
  settings.field("without", without, "Indices of removed backends.", {0, 100'000});
  if (!is_prime(table_size))
    settings.objection("table_size", "it is not prime, so walks miss slots");
  for (const BackendPermutation& b : backends) {
    if (b.offset < table_size && b.skip < table_size) continue;
    settings.objection(
        "backends", fmt::format("offset {} and skip {} must be below {} (./table_size)", b.offset,
                                b.skip, table_size));
  }
  for (const std::uint32_t gone : without) {
    if (gone < backends.size()) continue;
    settings.objection("without",
                       fmt::format("there is no backend {}; they are 0 to {} (./backends)", gone,
                                   backends.size() - 1));
  }
}

/// The numbers of the backends that are present, which are those not listed in `without`.
std::vector<std::uint32_t> present_backends(const MaglevFill& params) {
  std::vector<std::uint32_t> there;
  for (std::uint32_t b = 0; b < params.backends.size(); ++b) {
    if (!std::ranges::contains(params.without, b)) there.push_back(b);
  }
  return there;
}

std::vector<std::string> parameter_errors(const MaglevFill& params) {
  const std::size_t there = present_backends(params).size();
  if (there == 0) return {"/lab/backends: no backend is left; at least one is required"};
  if (there <= params.table_size) return {};
  return {fmt::format("/lab/backends: {} are too many for {} slots (/lab/table_size)", there,
                      params.table_size)};
}

struct MaglevFillAnswer {
  std::vector<std::uint32_t> table{};
};

MaglevFillAnswer compute_study_result(const MaglevFill& params,
                                      [[maybe_unused]] const StudyInput& input) {
  const std::vector<std::uint32_t> there = present_backends(params);
  std::vector<MaglevBackend> backends;
  for (const std::uint32_t b : there) {
    backends.push_back({.offset = params.backends[b].offset, .skip = params.backends[b].skip});
  }
  MaglevFillAnswer a;
  for (const std::uint32_t b : maglev_table(params.table_size, backends))
    a.table.push_back(there[b]);
  return a;
}

void emit_study_metrics(const MaglevFillAnswer& answer, MetricSink& metrics) {
  metrics.list("slots", answer.table, "The table's slots, in order.", [&](std::uint32_t backend) {
    metrics.integer("backend", backend, "The backend that owns the slot.");
    metrics.called("the backend of the <index> slot", "", "slot <index>");
  });
}

}  // namespace

constinit const StudyKind maglev_fill{
    .name = "maglev_fill",
    .summary = "how Maglev's table is filled, slot by slot, and again without some backends",
    .theory =
        "Backends take turns claiming the next free slot in their own permutation. Removing a "
        "backend leaves most of the other slots unchanged, but not all.",
    .source = "Eisenbud et al. (Maglev), NSDI 2016, section 3.4, table 1",
    .make = &StudyOf<MaglevFill, MaglevFillAnswer>::make,
    .main_metric = "/metrics/slots/{}/backend"};

}  // namespace shardsim::study
