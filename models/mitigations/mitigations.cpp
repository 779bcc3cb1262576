#include "models/mitigations/mitigations.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "models/mitigations/mitigation.h"
#include "sim/cluster/cluster.h"

namespace shardsim {

std::span<const MitigationKind* const> built_in_mitigations() {
  static constexpr std::array kKinds{
#define MITIGATION(name) &mitigation::name,
#include "models/mitigations/kinds.inc"
#undef MITIGATION
  };
  return kKinds;
}

namespace {

// A request in flight at the end of the warm-up may be counted by only the store or only the
// mitigations, so the sum can be negative.
std::uint64_t add_clamped_to_zero(std::uint64_t count, std::int64_t delta) {
  const auto sum = static_cast<std::int64_t>(count) + delta;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, sum));
}

}  // namespace

MitigationsConfig::MitigationsConfig() {
  for (const MitigationKind* k : built_in_mitigations()) options_.push_back({k->name, k->summary});
}

void MitigationsConfig::describe(Fields& settings) {
  settings.optional_object(
      "capacity", has_capacity_,
      "Provisioned capacity in units per second; excess requests are throttled.",
      [this](Fields& inner) { inner.add(capacity_); });
  settings.families(
      "mitigations", "kind", chosen_, options_,
      "Mitigations of hot keys and hot partitions; requests pass through them in list order.",
      [this](std::size_t index, std::size_t kind) -> Fields::Describe {
        if (index >= factories_.size()) factories_.resize(index + 1);
        KindAndFactory& entry = factories_[index];
        // The factories hold the parsed settings, so a second visit must keep them.
        if (entry.kind != kind || !entry.factory) {
          entry = {kind, built_in_mitigations()[kind]->make()};
        }
        return [factory = entry.factory.get()](Fields& inner) { factory->describe(inner); };
      });
  factories_.resize(chosen_.size());
  validate_mitigation_settings(settings);
}

void MitigationsConfig::validate_mitigation_settings(Fields& settings) const {
  const auto at = [&](std::string_view name) {
    const auto found = std::ranges::find_if(
        chosen_, [&](std::size_t kind) { return options_[kind].name == name; });
    return static_cast<std::size_t>(found - chosen_.begin());
  };
  for (std::size_t i = 0; i < chosen_.size(); ++i) {
    const MitigationKind& kind = *built_in_mitigations()[chosen_[i]];
    const std::string pointer = fmt::format("mitigations/{}", i);
    if (at(kind.name) != i) {
      settings.objection(
          pointer, fmt::format("{} is already in the list (./mitigations/{}); remove the duplicate",
                               kind.name, at(kind.name)));
    }
    if (kind.seam == MitigationSeam::capacity && !has_capacity_) {
      settings.objection(pointer,
                         fmt::format("{} divides provisioned capacity, and there is none; give "
                                     "./capacity",
                                     kind.name));
    }
  }
  const std::size_t spread = at("salting");
  const std::size_t copied = at("key_copies");
  if (spread < chosen_.size() && copied < chosen_.size()) {
    settings.objection(fmt::format("mitigations/{}", std::max(spread, copied)),
                       "salting and key_copies can't be combined; use only one of them");
  }
}

std::optional<Duration> MitigationsConfig::max_effect_duration() const {
  Duration longest{0};
  for (std::size_t i = 0; i < chosen_.size(); ++i) {
    const std::optional<Duration> one = factories_[i].factory->effects_last();
    if (!one) return {};
    longest = std::max(longest, *one);
  }
  return longest;
}

Duration MitigationsConfig::max_adaptation_time() const {
  Duration longest{0};
  for (std::size_t i = 0; i < chosen_.size(); ++i)
    longest = std::max(longest, factories_[i].factory->adapts_in());
  return longest;
}

double MitigationsConfig::estimated_memory_bytes(std::uint32_t zone_count, double key_count) const {
  double bytes = 0;
  for (std::size_t i = 0; i < chosen_.size(); ++i)
    bytes += factories_[i].factory->memory(zone_count, key_count);
  return bytes;
}

Treatment MitigationsConfig::estimate_hot_key_spreading(double key_request_share) const {
  Treatment all;
  for (std::size_t i = 0; i < chosen_.size(); ++i) {
    const Treatment one = factories_[i].factory->treatment(key_request_share);
    all.names *= one.names;
    all.reads *= one.reads;
    all.writes *= one.writes;
  }
  return all;
}

Treatment MitigationsConfig::estimate_spreading_over_salted_keys(double key_request_share) const {
  // At most one mitigation spreads keys; see validate_mitigation_settings().
  for (const KindAndFactory& entry : factories_) {
    const Treatment one = entry.factory->treatment(key_request_share);
    if (std::isfinite(one.names)) return one;
  }
  return {};
}

bool MitigationsConfig::routers_answer_reads() const {
  return std::ranges::any_of(factories_, [](const KindAndFactory& entry) {
    return built_in_mitigations()[entry.kind]->seam == MitigationSeam::router &&
           std::isinf(entry.factory->treatment(1).names);
  });
}

bool MitigationsConfig::has_mitigation_of_kind(const MitigationKind& kind) const {
  return std::ranges::any_of(chosen_,
                             [&](std::size_t i) { return built_in_mitigations()[i] == &kind; });
}

Mitigations::Mitigations(const MitigationsConfig& config, Cluster& cluster, RouterStep& end,
                         std::span<const Operation> operations, double keys, std::uint64_t seed) {
  const auto zones = static_cast<std::uint32_t>(cluster.topology().zone_count());
  if (config.has_capacity_) {
    capacity_ = std::make_unique<Capacity>(config.capacity_);
    cluster.counters().call_when_warmup_ends([this] { capacity_->begin_measurement(); });
  }
  RouterStep* next = &end;
  for (std::size_t i = config.chosen_.size(); i-- > 0;) {
    const MitigationKind& kind = *built_in_mitigations()[config.chosen_[i]];
    steps_.push_back(config.factories_[i].factory->build({.simulation = cluster.simulation(),
                                                          .next = *next,
                                                          .counters = cluster.counters(),
                                                          .operations = operations,
                                                          .zones = zones,
                                                          .keys = keys,
                                                          .seed = seed,
                                                          .capacity = capacity_.get()}));
    kinds_.push_back(&kind);
    if (kind.seam == MitigationSeam::router) next = first_ = steps_.back().get();
  }
  std::ranges::reverse(steps_);
  std::ranges::reverse(kinds_);
  for (const auto& step : steps_) {
    if (CapacityRule* rule = step->rule(); rule != nullptr) capacity_->add(*rule);
  }
}

void Mitigations::report(SystemReport& report) const {
  if (capacity_ != nullptr) report.capacity = capacity_->counters();
  report.diverted = first_ != nullptr;
  for (std::size_t i = 0; i < steps_.size(); ++i) {
    MitigationCounters c = steps_[i]->counters();
    c.kind = kinds_[i]->name;
    report.mitigations.push_back(c);
    report.stale_reads += c.stale_reads;
    report.staleness += c.staleness;
    apply_client_view_corrections(report, steps_[i]->client_view_corrections());
  }
}

void Mitigations::apply_client_view_corrections(SystemReport& report,
                                                const ClientView& corrections) {
  report.reads = add_clamped_to_zero(report.reads, corrections.reads);
  report.acknowledged_writes = add_clamped_to_zero(report.acknowledged_writes, corrections.writes);
  report.bytes_read =
      Bytes{std::max<std::int64_t>(0, report.bytes_read.count + corrections.bytes_read)};
  report.bytes_written =
      Bytes{std::max<std::int64_t>(0, report.bytes_written.count + corrections.bytes_written)};
  report.stale_reads = add_clamped_to_zero(report.stale_reads, corrections.stale_reads);
  report.staleness = std::max(0ns, report.staleness + corrections.staleness);
}

}  // namespace shardsim
