#include "models/mitigations/mitigations.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "models/mitigations/mitigation.h"
#include "models/mitigations/salted.h"
#include "sim/cluster/cache_machines.h"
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

bool stores_salted_keys(const MitigationKind& kind) {
  return &kind == &mitigation::salting || &kind == &mitigation::key_copies;
}

bool answers_reads(const MitigationKind& kind) {
  return kind.seam == MitigationSeam::router && !stores_salted_keys(kind);
}

constexpr std::string_view kTableNotAccessed = "no operation of /workload/mix accesses its table";

bool is_charged(const Capacity* capacity) {
  if (capacity == nullptr) return false;
  const CapacityCounters counters = capacity->counters();
  return counters.admitted + counters.throttled > 0;
}

void add_capacity_counters(const CapacityCounters& increment, CapacityCounters& total) {
  total.limited = true;
  total.read_units += increment.read_units;
  total.write_units += increment.write_units;
  total.offered_read_units = std::max(total.offered_read_units, increment.offered_read_units);
  total.admitted += increment.admitted;
  total.throttled += increment.throttled;
  total.throttled_while_underused += increment.throttled_while_underused;
  total.budgets += increment.budgets;
  total.sustained.keep_tighter(increment.sustained);
}

void add_mitigation_counters(const MitigationCounters& increment, MitigationCounters& total) {
  using C = MitigationCounters;
  for (const auto counter : {&C::reads, &C::hits, &C::coalesced, &C::stale_reads, &C::hot_keys,
                             &C::hot_requests, &C::extra_reads, &C::extra_writes,
                             &C::partly_written, &C::acted, &C::cold_misses, &C::fault_misses}) {
    total.*counter += increment.*counter;
  }
  total.staleness += increment.staleness;
}

}  // namespace

MitigationsConfig::MitigationsConfig() {
  for (const MitigationKind* k : built_in_mitigations()) options_.push_back({k->name, k->summary});
}

void MitigationsConfig::describe(Fields& settings) {
  settings.optional_object(
      "capacity", has_capacity_,
      "Provisioned capacity in units per second; excess requests are throttled.",
      [this](Fields& inner) {
        inner.add(capacity_);
        inner.field("table", capacity_table_,
                    "The table or index that is limited; if empty, each has this capacity.");
      });
  settings.families(
      "mitigations", "kind", chosen_, options_,
      "Mitigations of hot keys and hot partitions; salts and copies act after caches and "
      "coalescing. One mitigation, or \"none\", needs no list.",
      [this](std::size_t index, std::size_t kind) -> Fields::Describe {
        if (index >= factories_.size()) factories_.resize(index + 1);
        KindAndFactory& entry = factories_[index];
        // The factories hold the parsed settings, so a second visit must keep them.
        if (entry.kind != kind || !entry.factory) {
          entry = {kind, built_in_mitigations()[kind]->make()};
          entry.factory->set_cluster_size(nodes_);
        }
        return [this, index, factory = entry.factory.get()](Fields& inner) {
          factory->describe(inner);
          inner.field("table", factories_[index].table,
                      "The table or index to act on; if empty, each on which the mitigation has "
                      "meaning.");
        };
      });
  factories_.resize(chosen_.size());
  settings.optional_object("caches", caches_.is_described,
                           "The machines that run front_cache and coalescing. Unset: one in each "
                           "zone, which costs nothing and never fails.",
                           [this](Fields& inner) { inner.add(caches_); });
  if (caches_.is_described && !routers_answer_reads()) {
    settings.without_effect("caches", "there is no front_cache or coalescing (./mitigations)");
  }
  validate_mitigation_settings(settings);
}

std::string_view MitigationsConfig::why_meaningless(std::size_t mitigation,
                                                    std::size_t table) const {
  const MitigationKind& kind = kind_of(mitigation);
  if (kind.seam == MitigationSeam::capacity && !limits_table(table))
    return "it has no provisioned capacity (./capacity/table)";
  return kind.why_meaningless == nullptr ? "" : kind.why_meaningless(declared(table).use);
}

bool MitigationsConfig::acts_on(std::size_t mitigation, std::size_t table) const {
  const std::string& name = factories_[mitigation].table;
  return (name.empty() || name == declared(table).name) &&
         why_meaningless(mitigation, table).empty();
}

std::optional<std::size_t> MitigationsConfig::shared_table(std::size_t first,
                                                           std::size_t second) const {
  for (std::size_t t = 0; t < std::max<std::size_t>(tables_.size(), 1); ++t) {
    if (acts_on(first, t) && acts_on(second, t)) return t;
  }
  return {};
}

bool MitigationsConfig::validate_table_name(Fields& settings, const std::string& pointer,
                                            const std::string& name) const {
  if (name.empty() || std::ranges::contains(tables_, name, &DeclaredTable::name)) return true;
  std::vector<std::string> names;
  for (const DeclaredTable& table : tables_) names.push_back(table.name);
  settings.objection(
      pointer, names.empty()
                   ? "this system's mitigations and capacity act on all of its tables; remove it"
                   : fmt::format(R"(there is no table or global index "{}"; one of "{}")", name,
                                 fmt::join(names, R"(", ")")));
  return false;
}

void MitigationsConfig::validate_table_of_mitigation(Fields& settings,
                                                     std::size_t mitigation) const {
  const std::string& name = factories_[mitigation].table;
  const std::string pointer =
      fmt::format("mitigations/{}{}", mitigation, name.empty() ? "" : "/table");
  if (!validate_table_name(settings, pointer, name) || tables_.empty()) return;
  std::vector<std::string> reasons;
  for (std::size_t t = 0; t < tables_.size(); ++t) {
    if (acts_on(mitigation, t)) return;
    if (name.empty() || name == tables_[t].name)
      reasons.push_back(fmt::format("{}: {}", tables_[t].name, why_meaningless(mitigation, t)));
  }
  settings.objection(pointer, fmt::format("{} has no meaning for {}", kind_of(mitigation).name,
                                          fmt::join(reasons, ", nor for ")));
}

void MitigationsConfig::validate_combination(Fields& settings, std::size_t earlier,
                                             std::size_t later) const {
  const bool is_duplicate = chosen_[earlier] == chosen_[later];
  if (!is_duplicate &&
      !(stores_salted_keys(kind_of(earlier)) && stores_salted_keys(kind_of(later))))
    return;
  const std::optional<std::size_t> table = shared_table(earlier, later);
  if (!table) return;
  const std::string on = tables_.size() > 1 ? " for " + tables_[*table].name : "";
  const char* const or_else = tables_.size() > 1 ? ", or give each its \"table\"" : "";
  settings.objection(
      fmt::format("mitigations/{}", later),
      is_duplicate
          ? fmt::format("{} is already in the list{} (./mitigations/{}); remove the duplicate{}",
                        kind_of(later).name, on, earlier, or_else)
          : fmt::format("salting and key_copies can't be combined{}; use only one of them{}", on,
                        or_else));
}

std::vector<Problem> MitigationsConfig::order_notes() const {
  std::vector<Problem> notes;
  for (std::size_t salts = 0; salts < chosen_.size(); ++salts) {
    if (!stores_salted_keys(kind_of(salts))) continue;
    for (std::size_t cache = salts + 1; cache < chosen_.size(); ++cache) {
      if (!answers_reads(kind_of(cache)) || !shared_table(salts, cache)) continue;
      notes.push_back({Problem::Kind::note, fmt::format("/store/mitigations/{}", salts),
                       fmt::format("{} acts after {}, whatever their order in the list",
                                   kind_of(salts).name, kind_of(cache).name)});
      break;
    }
  }
  return notes;
}

void MitigationsConfig::validate_mitigation_settings(Fields& settings) const {
  if (has_capacity_ && !validate_table_name(settings, "capacity/table", capacity_table_)) return;
  for (std::size_t i = 0; i < chosen_.size(); ++i) {
    if (kind_of(i).seam == MitigationSeam::capacity && !has_capacity_) {
      settings.objection(fmt::format("mitigations/{}", i),
                         fmt::format("{} divides provisioned capacity, and there is none; give "
                                     "./capacity",
                                     kind_of(i).name));
      continue;
    }
    validate_table_of_mitigation(settings, i);
    for (std::size_t earlier = 0; earlier < i; ++earlier)
      validate_combination(settings, earlier, i);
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

Duration MitigationsConfig::max_filling_time() const {
  Duration longest{0};
  for (std::size_t i = 0; i < chosen_.size(); ++i)
    longest = std::max(longest, factories_[i].factory->fills_in());
  return longest;
}

bool MitigationsConfig::adapts_only_to_hot_keys() const {
  for (std::size_t i = 0; i < chosen_.size(); ++i) {
    const MitigationFactory& factory = *factories_[i].factory;
    if (!factory.effects_last() && !factory.adapts_only_to_hot_keys()) return false;
  }
  return true;
}

double MitigationsConfig::estimated_memory_bytes(std::uint32_t zone_count, double key_count) const {
  double bytes = 0;
  for (std::size_t i = 0; i < chosen_.size(); ++i)
    bytes += factories_[i].factory->memory(cache_machines() > 0 ? cache_machines() : zone_count,
                                           key_count);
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
  // At most one mitigation spreads the keys of a table; see validate_mitigation_settings().
  for (const KindAndFactory& entry : factories_) {
    const Treatment one = entry.factory->treatment(key_request_share);
    if (std::isfinite(one.names)) return one;
  }
  return {};
}

Treatment MitigationsConfig::estimate_salting(std::size_t table, double key_request_share) const {
  for (std::size_t i = 0; i < chosen_.size(); ++i) {
    if (built_in_mitigations()[chosen_[i]] == &mitigation::salting && acts_on(i, table))
      return factories_[i].factory->treatment(key_request_share);
  }
  return {};
}

std::uint32_t MitigationsConfig::copies_of_every_record(std::size_t table) const {
  double copies = 1;
  for (std::size_t i = 0; i < chosen_.size(); ++i) {
    if (acts_on(i, table)) copies *= factories_[i].factory->treatment(0).writes;
  }
  return static_cast<std::uint32_t>(copies);
}

const CacheTierConfig& MitigationsConfig::cache_tier() const {
  static const CacheTierConfig kFree{};
  return routers_answer_reads() ? caches_ : kFree;
}

bool MitigationsConfig::routers_answer_reads() const {
  return std::ranges::any_of(
      chosen_, [](std::size_t kind) { return answers_reads(*built_in_mitigations()[kind]); });
}

bool MitigationsConfig::has_mitigation_of_kind(const MitigationKind& kind) const {
  return std::ranges::any_of(chosen_,
                             [&](std::size_t i) { return built_in_mitigations()[i] == &kind; });
}

Mitigations::Mitigations(const MitigationsConfig& config, Cluster& cluster, RouterStep& end,
                         std::span<const Operation> operations, double keys, std::uint64_t seed)
    : config_(config),
      caches_(config.cache_tier(), cluster, seed),
      input_{.simulation = cluster.simulation(),
             .next = end,
             .counters = cluster.counters(),
             .operations = operations,
             .zones = static_cast<std::uint32_t>(cluster.topology().zone_count()),
             .keys = keys,
             .seed = seed,
             .page = &page_} {}

const Mitigations::OfTable& Mitigations::add_table() {
  const std::size_t t = tables_.size();
  OfTable& table = tables_.emplace_back();
  table.use = config_.declared(t).use;
  table.page = &page_;
  table.caches = &caches_;
  if (config_.limits_table(t)) {
    table.capacity = std::make_unique<Capacity>(config_.capacity_);
    input_.counters.call_when_warmup_ends([&table] { table.capacity->begin_measurement(); });
  }
  for (std::size_t i = config_.chosen_.size(); i-- > 0;) {
    if (config_.factories_[i].factory->treatment(0).measures_load) table.load = &load_;
    if (!config_.acts_on(i, t)) continue;
    RouterStep& next = table.has_page_readers ? *table.first_router_step : input_.next;
    instances_.push_back(
        {i, t,
         config_.factories_[i].factory->build(
             {input_.simulation, next, input_.counters, input_.operations, input_.zones,
              input_.keys, input_.seed, table.capacity.get(), &page_, t, &caches_})});
    Mitigation& added = *instances_.back().mitigation;
    if (CapacityRule* rule = added.rule()) {
      table.capacity->add_first(*rule);
    } else if (auto* salted = dynamic_cast<Salted*>(&added)) {
      table.salted = salted;
    } else {
      table.has_page_readers = true;
      table.first_router_step = &added;
      if (added.invalidation() != Invalidation::ttl) table.invalidation = added.invalidation();
    }
  }
  if (table.has_page_readers && caches_.machines() != nullptr) {
    table.cache_traffic =
        std::make_unique<CacheTraffic>(caches_, page_, *table.first_router_step, input_.seed);
    table.first_router_step = table.cache_traffic.get();
  }
  return table;
}

Prefill Mitigations::begin_prefill(bool is_trial) {
  Prefill all;
  for (const Instance& instance : instances_) {
    const Prefill one = instance.mitigation->begin_prefill(is_trial);
    all = {std::max(all.entries, one.entries), std::max(all.max_age, one.max_age)};
  }
  return all;
}

bool Mitigations::prefill(Duration age) {
  return std::ranges::any_of(instances_, [&](const Instance& instance) {
    return instance.table == page_.table && instance.mitigation->prefill(age);
  });
}

void Mitigations::end_prefill(bool is_complete) {
  for (const Instance& instance : instances_) instance.mitigation->end_prefill(is_complete);
}

std::string_view Mitigations::why_unreached(std::size_t entry,
                                            const std::vector<bool>& is_accessed) const {
  const MitigationKind& kind = config_.kind_of(entry);
  std::string_view why = kTableNotAccessed;
  if (stores_salted_keys(kind)) why = "no operation of /workload/mix accesses its table by key";
  if (answers_reads(kind)) why = "no operation of /workload/mix has a cacheable read of its table";
  for (const auto& [own_entry, t, mitigation] : instances_) {
    const bool is_reached = answers_reads(kind)        ? mitigation->counters().reads > 0
                            : stores_salted_keys(kind) ? is_accessed[t]
                                                       : is_charged(tables_[t].capacity.get());
    if (own_entry != entry || !is_reached) continue;
    if (!mitigation->lacks_hot_keys()) return {};
    why = "no key had hot.share of its table's accesses in a whole hot.window";
  }
  return why;
}

void Mitigations::report(SystemReport& report, const std::vector<bool>& is_accessed) const {
  if (caches_.machines() != nullptr) report.caches = caches_.machines()->report();
  for (const OfTable& table : tables_) {
    if (table.capacity != nullptr)
      add_capacity_counters(table.capacity->counters(), report.capacity);
    report.diverted = report.diverted || table.has_page_readers || table.salted != nullptr;
  }
  report.has_automatic_salts = !load_.tables.empty();
  if (report.capacity.limited && report.capacity.admitted + report.capacity.throttled == 0)
    report.unreached.push_back({"/store/capacity", kTableNotAccessed});
  for (std::size_t i = 0; i < config_.chosen_.size(); ++i) {
    const std::string_view kind = config_.kind_of(i).name;
    auto sum = std::ranges::find(report.mitigations, kind, &MitigationCounters::kind);
    if (sum == report.mitigations.end()) sum = report.mitigations.insert(sum, {.kind = kind});
    for (const Instance& instance : instances_) {
      if (instance.entry != i) continue;
      const MitigationCounters& c = instance.mitigation->counters();
      add_mitigation_counters(c, *sum);
      report.stale_reads += c.stale_reads;
      report.staleness += c.staleness;
      report.visibility.add(instance.mitigation->visibility());
      apply_client_view_corrections(report, instance.mitigation->client_view_corrections());
    }
    if (const std::string_view why = why_unreached(i, is_accessed); !why.empty())
      report.unreached.push_back({fmt::format("/store/mitigations/{}", i), why});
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
