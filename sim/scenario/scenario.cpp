#include "sim/scenario/scenario.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/cluster/failure_domains.h"
#include "sim/cluster/key_names.h"
#include "sim/cluster/listed_topology.h"
#include "sim/cluster/read_guarantees.h"
#include "sim/cluster/setting_traits.h"
#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/scenario/challenge_bounds.h"

namespace shardsim {

void MetricsConfig::describe(Fields& f) {
  f.field("interval", interval,
          "Timeline resolution; it doubles if a run would have too many intervals.",
          {Duration{1'000'000}, Duration::max()});
}

Scenario::Scenario(const Registries& registries)
    : registries_(&registries),
      context_(std::make_unique<SystemContext>(SystemContext{
          .placements = registries.placements, .planner_plugins = registries.planner_plugins})) {
  for (const SystemKind* s : registries.systems) systems_.push_back({s->name, s->summary});
  workload_ = registries.make_workload();
  create_system_model();
  for (const StudyKind* s : registries.studies) studies_.push_back({s->name, s->summary});
  if (studies_.empty()) return;
  systems_.push_back(kLab);
  study_ = study_kind().make(registries.placements);
}

void Scenario::create_system_model() {
  context_->operations = system().operations;
  model_ = system().make(*context_);
  workload_->set_key_exponent(system().key_exponent);
  cluster.node.system_costs = system().costs;
  cluster.node.apply_database_preset(database_preset_index(system().database));
}

void Scenario::declare_section_roles(Fields& f) {
  f.role(SettingRole::design, {"system", "product", "store", "clients"});
  f.role(SettingRole::workload, {"workload", "duration", "warmup", "seed", "lab"});
  f.role(SettingRole::fault, {"events", "faults", "challenge", "challenges", "strengths"});
  f.role(SettingRole::output,
         {"name", "question", "accept", "detail", "sample_above", "metrics", "recovery"});
}

void Scenario::describe(Fields& f) {
  declare_section_roles(f);
  f.field("name", name,
          "Name used for result files and tables; defaults to the config file's name.");
  f.field("question", question, "What this experiment answers, in a sentence.");
  f.field("accept", accept,
          "Settings whose warnings `check` and `run` suppress because the value is intended, such "
          "as the rate in an overload test.");
  const std::size_t before = system_;
  f.choice("system", system_, systems_, "The system under study.");
  if (system_ != before && !is_study()) create_system_model();
  f.field("seed", seed, "Seed for all random draws.");
  f.only_where(!is_study(), registries_->systems.front()->name,
               [this](Fields& inner) { describe_system(inner); });
  if (is_study() && f.sets("product")) {
    f.objection("product", "a study of the lab simulates no database (/system); remove it");
  }
  if (!studies_.empty()) {
    f.only_where(is_study(), kLab.name, [this](Fields& inner) { describe_study_settings(inner); });
  }
}

Fields::Describe Scenario::all_settings(const Registries& registries) {
  return [&registries](Fields& f) {
    Scenario blank{registries};
    std::vector<Operation> operations;
    for (const SystemKind* s : registries.systems) {
      for (Operation o : s->operations) {
        // Only operations of the first system, which is the default, have a share by default.
        if (s != registries.systems.front()) o.share = 0;
        const bool known = std::ranges::contains(operations, o.name, &Operation::name);
        if (!known) operations.push_back(o);
      }
    }
    blank.context_->operations = operations;
    f.add(blank);
  };
}

SettingRoles Scenario::setting_roles(const Registries& registries) {
  return SettingRoles{all_settings(registries)};
}

const SettingRoles& Scenario::common_setting_roles() {
  static const SettingRoles roles{[](Fields& f) {
    declare_section_roles(f);
    ClusterConfig blank;
    f.field("cluster", blank, "");
  }};
  return roles;
}

void Scenario::describe_system_specific_settings(Fields& f) {
  for (std::size_t i = 0; i < registries_->systems.size(); ++i) {
    const SystemKind& kind = *registries_->systems[i];
    if (!kind.has_settings) continue;
    const std::unique_ptr<SystemModel> other = i == system_ ? nullptr : kind.make(*context_);
    SystemModel& model = other ? *other : *model_;
    f.role(SettingRole::design, {kind.name});
    f.only_where(i == system_, kind.name, [&](Fields& here) {
      here.object(kind.name, fmt::format("Settings specific to the system \"{}\".", kind.name),
                  [&](Fields& own) { model.describe_section(own, cluster); });
    });
  }
}

void Scenario::describe_study_settings(Fields& f) {
  f.family("lab", "study", chosen_study_, studies_, "The study and its parameters.",
           [this](std::size_t chosen) -> Fields::Describe {
             chosen_study_ = chosen;
             // If the same study is chosen again, it keeps the values that were read into it.
             if (made_study_ != chosen) study_ = study_kind().make(registries_->placements);
             made_study_ = chosen;
             study_->set_base_folder(context_->base_folder);
             return [study = study_.get()](Fields& inner) { study->describe(inner); };
           });
}

void Scenario::set_base_folder(const std::string& folder) {
  context_->base_folder = folder;
  workload_->set_base_folder(folder);
  if (study_) study_->set_base_folder(folder);
}

std::string Scenario::content_hash() const {
  const std::string files =
      is_study() ? study_->content_hash()
                 : workload_->content_hash() + system_part<InputFiles>().content_hash();
  // A result with the names of keys must not be reused in place of one without them.
  return files.empty() || keeps_key_names(registries_->key_names) ? files : files + "\nno names";
}

void Scenario::describe_product(Fields& f) {
  auto index = static_cast<std::size_t>(cluster.product - database_products().data());
  f.choice("product", index, product_options(),
           "The database whose architecture is simulated. It supplies defaults for placement, "
           "replication, routers, migration, service times and limits.");
  const DatabaseProduct& product = database_products()[index];
  cluster.product = &product;
  if (is_study()) return;
  if (!is_listed(system().name, product.refused_systems)) return;
  f.objection("product", fmt::format(R"({} can't run the system "{}" (/system), since {}; remove )"
                                     "the product, or choose another",
                                     product.name, system().name, product.why_refused));
}

namespace {

void describe_run_duration(Fields& f, Duration& duration) {
  f.field("duration", duration,
          "Length of the run in simulated time. If unset, a shorter trace ends the run early.",
          {Duration{1}, std::chrono::hours{24 * 366}});
}

/// The shortest of 1, 2, 5, 10 … ms that divides a run into at most 50 intervals.
Duration fine_timeline_interval(Duration run) {
  for (Duration decade = std::chrono::milliseconds{1};; decade *= 10) {
    for (const int factor : {1, 2, 5}) {
      if (50 * factor * decade >= run) return factor * decade;
    }
  }
}

}  // namespace

void Scenario::describe_run_length(Fields& f) {
  const bool has_challenge = challenge.on || f.sets("challenge");
  if (!has_challenge) describe_run_duration(f, duration);
  f.field("warmup", has_challenge ? challenge.at : warmup,
          "Warm-up period: requests that start in it are not measured.",
          {Duration{0}, has_challenge ? ChallengeConfig::kMaxPhase : Duration::max()});
  const Duration given_warmup = challenge.at;
  f.optional_object("challenge", challenge.on,
                    "The challenge of one run, which sets the run's length and tests whether the "
                    "design holds.",
                    [this](Fields& inner) { inner.add(challenge); });
  if (!challenge.on) return;
  f.set_challenge_start(challenge.at);
  if (challenge.at != given_warmup)
    f.without_effect("warmup", "the warm-up ends when the challenge begins (/challenge/at)");
}

void Scenario::derive_run_length_from_challenge(Fields& f) {
  if (f.challenge_start()) {
    warmup = challenge.at + challenge.adapt;
    duration = warmup + challenge.window_at(workload_->configured_rate(warmup + challenge.window));
    metrics.interval = fine_timeline_interval(duration);
  }
  Duration given = duration;
  describe_run_duration(f, given);
  if (given != duration)
    f.without_effect("duration", R"(a challenge's "adapt" and "window" set the run's length)");
  if (detail != Fields::kAuto && detail != Fields::kAll)
    f.without_effect("detail", "the window of a challenge is never sampled");
}

void Scenario::describe_system(Fields& f) {
  describe_run_length(f);
  f.count_or_all("detail", detail,
                 "Event budget: a run with more simulator events is sampled. \"auto\": one "
                 "billion, or unlimited where sampling would be inaccurate.",
                 {1'000'000});
  f.field(
      "sample_above", sample_above,
      "A run with more simulator events skips its steady stretches, if possible. `run` sets 25M "
      "for a single run or a timeline without detail and expectations.",
      {100'000, 1'000'000'000});
  if (detail != Fields::kAuto) f.without_effect("sample_above", "/detail is set");
  if (f.sets("challenge"))
    f.without_effect("sample_above", "the window of a challenge is never sampled");
  describe_product(f);
  f.field("cluster", cluster, "The nodes, their topology and their network.");
  if (system_part<DeclaredSettingTraits>().setting_traits().has_own_stored_sizes) {
    cluster.node.storage.record_overhead = Bytes{};
    cluster.node.storage.record_layout = RecordLayout::exact;
    for (const char* setting : {"cluster/node/record_overhead", "cluster/node/record_layout"})
      f.without_effect(setting, "this system's stored sizes include their overhead (/system)");
  }
  describe_system_specific_settings(f);
  f.object("store", "The data store: placement, replication and rebalancing.",
           [this](Fields& inner) { model_->describe_store(inner, cluster); });
  if (cluster.topology.regions > 1) {
    const SystemProperties store = system_properties();
    cluster.topology.alternates_regions = store.nodes_per_shard > 1 &&
                                          store.spread == Spread::region &&
                                          cluster.topology.node_racks.empty();
  }
  const auto& files = system_part<InputFiles>();
  if (const ProductBehavior* product = files.listed_product())
    cluster.apply_product_timeouts(*product);
  f.object("workload", "The requests that clients send: operations, keys and arrivals.",
           [this](Fields& inner) {
             workload_->describe(inner, is_study() ? context_->operations : operations());
             system_part<WorkloadMapping>().report_unused_workload_settings(inner);
           });
  if (challenge.on || f.sets("challenge")) derive_run_length_from_challenge(f);
  const ListedTopology* const listed = files.listed_topology();
  const TopologyConfig topology =
      listed ? listed->topology_with_listed_domains(cluster.topology) : cluster.topology;
  clients.zones = topology.regions * topology.zones;
  f.field("clients", clients, "Client behavior: timeouts, retries and hedging.");
  if (cluster.routers.is_on()) {
    f.without_effect("clients/circuit_breaker", "clients see only routers (/cluster/routers)");
  }
  f.field("metrics", metrics, "How metrics are recorded.");
  // Node names occur only while a config is parsed; they are resolved to node numbers.
  const auto node_names = f.sets("events") ? files.listed_node_names() : std::vector<std::string>{};
  f.list(
      "events", events.size(), "Scheduled cluster events, such as membership changes and faults.",
      [this](std::size_t n) { events.resize(n); },
      [&](std::size_t i, Fields& inner) {
        EventConfig blank;  // for the schema, which describes an event even if there is none
        (i < events.size() ? events[i] : blank).describe(inner, node_names);
        if (i >= events.size()) return;
        const SystemProperties store = system_properties();
        events[i].resolve_percentages(cluster.nodes, store.nodes_per_shard);
        // All designs face the same challenge, with or without caches.
        if (events[i].caches().empty() || store.cache_machines > 0 ||
            (events[i].flushes_all_caches() &&
             (store.free_caches > 0 || system_part<ReadGuarantees>().has_node_caches())) ||
            (challenge.on && store.free_caches == 0))
          return;
        for (const char* event : {"crash_caches", "flush_caches"})
          inner.without_effect(event, "there are no cache machines (/store/caches)");
      });
  resolve_restarts(events, cluster.nodes);
  if (listed != nullptr) {
    listed->override_topology(cluster.topology, f);
    listed->resolve_domain_names(events, cluster.topology, f);
  }
  f.field("faults", faults, "Random faults, which recur independently for each unit.");
  f.only_where(recovery.on || f.sets("recovery"), "challenge", [this](Fields& here) {
    here.optional_object("recovery", recovery.on,
                         "How the recovery from events is judged; /timeline and the SLO set it.",
                         [this](Fields& inner) { inner.add(recovery); });
  });
  if (warmup >= duration) {
    f.objection("warmup", "the warm-up must end before the run does (/duration)");
  }
}

namespace {

/// Adds an error for each configured fault that the system does not model.
void add_unmodeled_fault_errors(const Scenario& scenario, std::vector<Problem>& errors) {
  const std::string why{scenario.system_properties().unsupported_faults.cuts};
  if (why.empty()) return;
  const auto refuse = [&](bool present, std::string_view list, std::size_t i,
                          std::string_view key) {
    if (present) errors.push_back({.setting = fmt::format("/{}/{}/{}", list, i, key), .what = why});
  };
  for (std::size_t i = 0; i < scenario.events.size(); ++i) {
    refuse(!scenario.events[i].cut_off.empty(), "events", i, "cut_off");
    refuse(scenario.events[i].has_partition, "events", i, "partition");
  }
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    refuse(scenario.faults[i].what == RandomFault::cut_off, "faults", i, "what");
  }
}

/// Adds an error for each event that crashes the leader of a system without leaders.
void add_leaderless_crash_errors(const Scenario& scenario, std::vector<Problem>& errors) {
  for (std::size_t i = 0; i < scenario.events.size(); ++i) {
    if (!scenario.events[i].crash_leader || scenario.system_properties().has_leaders) continue;
    errors.push_back({.setting = fmt::format("/events/{}/crash_leader", i),
                      .what = "leaderless replication has no leader (/store/replication/scheme)",
                      .instead = R"(name a node, as in "crash": [0])"});
  }
}

/// Adds an error for each cache of an event that the cache tier lacks.
void add_unknown_cache_errors(const Scenario& scenario, std::vector<Problem>& errors) {
  const std::uint32_t count = scenario.system_properties().cache_machines;
  for (std::size_t i = 0; count > 0 && i < scenario.events.size(); ++i) {
    const EventConfig& e = scenario.events[i];
    for (const std::string& cache : e.caches()) {
      if (!is_node_number(cache) || text_as_number<std::uint32_t>(cache) < count) continue;
      errors.push_back({.setting = fmt::format("/events/{}/{}_caches", i,
                                               e.crash_caches.empty() ? "flush" : "crash"),
                        .what = fmt::format("there is no cache {} (/store/caches/count)", cache),
                        .instead = fmt::format(R"(a number from 0 to {}, or "all")", count - 1)});
    }
  }
}

/// Adds an error for each event that leaves fewer nodes than the replication factor.
void add_too_few_nodes_errors(const Scenario& scenario, std::vector<Problem>& errors) {
  std::vector<std::size_t> order(scenario.events.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return scenario.events[i].at; });
  const std::size_t replicas = scenario.system_properties().replicas;
  std::size_t members = scenario.cluster.nodes;
  for (const std::size_t i : order) {
    const std::size_t before = members;
    members += scenario.events[i].add_nodes.value_or(0);
    members -= std::min(members, scenario.events[i].remove.size());
    if (members == 0 || members >= replicas || before < replicas) continue;
    errors.push_back(
        {.setting = fmt::format("/events/{}/remove", i),
         .what = fmt::format(
             "{} {} would be left for a replication factor of {} (/store/replication/replicas)",
             members, members == 1 ? "node" : "nodes", replicas),
         .instead = fmt::format("at least {}", replicas)});
  }
}

/// Adds an error for each random leave after which too few nodes stay. It cannot draw the nodes
/// that any event removes by name.
void add_random_leave_errors(const Scenario& scenario, std::vector<Problem>& errors) {
  const SystemProperties store = scenario.system_properties();
  for (std::size_t i = 0; i < scenario.events.size(); ++i) {
    const EventConfig& leave = scenario.events[i];
    if (!leave.remove_random) continue;
    std::int64_t staying = scenario.cluster.nodes;
    for (const EventConfig& e : scenario.events) {
      staying -= std::ssize(e.remove);
      if (e.at < leave.at || (e.at == leave.at && &e <= &leave))
        staying += std::int64_t{e.add_nodes.value_or(0)} - e.remove_random.value_or(0);
    }
    const std::string setting = fmt::format("/events/{}/remove_random", i);
    if (*leave.remove_random % store.nodes_per_shard != 0) {
      errors.push_back(
          {.setting = setting,
           .what = fmt::format("a shard is a replica set of {} nodes (/store/replication/replicas)",
                               store.nodes_per_shard),
           .instead = R"(remove a multiple of that, or a share such as "10%")"});
    } else if (staying < store.replicas) {
      errors.push_back(
          {.setting = setting,
           .what = fmt::format("{} of the nodes would be left for a replication factor of {} "
                               "(/store/replication/replicas)",
                               std::max<std::int64_t>(staying, 0), store.replicas),
           .instead = "remove fewer, or start with more (/cluster/nodes)"});
    }
  }
}

/// Adds an error for each event that adds or removes part of a dedicated replica set.
void add_partial_replica_set_errors(const Scenario& scenario, std::vector<Problem>& errors) {
  const std::uint32_t size = scenario.system_properties().nodes_per_shard;
  const std::string why =
      fmt::format("a shard is a replica set of {} nodes (/store/replication/replicas)", size);
  for (std::size_t i = 0; i < scenario.events.size(); ++i) {
    const EventConfig& e = scenario.events[i];
    if (const std::uint32_t added = e.add_nodes.value_or(0); added % size != 0) {
      errors.push_back({.setting = fmt::format("/events/{}/add_nodes", i),
                        .what = why,
                        .instead = fmt::format("add a multiple of {}, such as {}", size,
                                               (added / size + 1) * size)});
    }
    const auto partial = std::ranges::find_if(e.remove, [&](std::uint32_t node) {
      const auto in_same_set = [&](std::uint32_t other) { return other / size == node / size; };
      return std::cmp_less(std::ranges::count_if(e.remove, in_same_set), size);
    });
    if (partial == e.remove.end()) continue;
    const std::uint32_t first = *partial / size * size;
    errors.push_back(
        {.setting = fmt::format("/events/{}/remove", i),
         .what = why,
         .instead = fmt::format("remove nodes {} to {} together", first, first + size - 1)});
  }
}

/// Adds an error for each setting that conflicts with autoscaling.
void add_autoscaling_conflict_errors(const Scenario& scenario, std::vector<Problem>& errors) {
  const AutoscalingConfig& a = scenario.cluster.autoscaling;
  if (!a.on) return;
  if (scenario.cluster.nodes < a.min_nodes || scenario.cluster.nodes > a.max_nodes) {
    errors.push_back(
        {.setting = "/cluster/nodes",
         .what = fmt::format(
             "the initial {} is outside the autoscaling range of {} to {} (/cluster/autoscaling)",
             scenario.cluster.nodes, a.min_nodes, a.max_nodes),
         .instead = "a number in that range"});
  }
  for (std::size_t i = 0; i < scenario.events.size(); ++i) {
    const EventConfig& e = scenario.events[i];
    if (!e.changes_membership()) continue;
    const char* const removal = e.remove_random ? "remove_random" : "remove";
    errors.push_back(
        {.setting = fmt::format("/events/{}/{}", i, e.add_nodes ? "add_nodes" : removal),
         .what = "scheduled membership changes conflict with autoscaling (/cluster/autoscaling)",
         .instead = "use only one of the two"});
  }
}

}  // namespace

bool Scenario::has_node_failures() const {
  return std::ranges::any_of(events, &EventConfig::makes_nodes_unreachable) ||
         std::ranges::any_of(faults,
                             [](const FaultConfig& f) { return f.what != RandomFault::slow; });
}

double Scenario::simulation_event_budget() const {
  if (detail == Fields::kAll || challenge.on) return std::numeric_limits<double>::infinity();
  return detail == Fields::kAuto ? kDefaultMaxEvents : static_cast<double>(detail);
}

std::vector<Problem> Scenario::validation_errors() const {
  if (is_study()) return parse_validation_errors(study_->objections());
  std::vector<Problem> errors = model_->validate(cluster);
  add_partial_replica_set_errors(*this, errors);
  if (errors.empty()) {
    // Check again with the nodes that join later. They belong to no class of nodes, so only the
    // number of nodes without a class grows.
    ClusterConfig grown = cluster;
    for (const EventConfig& e : events) grown.nodes += e.add_nodes.value_or(0);
    errors = model_->validate(grown);
    for (Problem& p : errors) {
      (p.instead.empty() ? p.what : p.instead) += " (once the nodes that /events adds have joined)";
    }
  }
  add_autoscaling_conflict_errors(*this, errors);
  for (Problem& p : check_faults(cluster, events, faults, duration)) {
    if (challenge.on && (p.setting.ends_with("/at") || p.setting.ends_with("/from"))) {
      p.what = "the challenge's window has ended by then";
      p.instead = R"(omit the time, lengthen "adapt" or "window", or play a timeline with --at)";
    }
    errors.push_back(std::move(p));
  }
  add_too_few_nodes_errors(*this, errors);
  add_unmodeled_fault_errors(*this, errors);
  add_leaderless_crash_errors(*this, errors);
  add_unknown_cache_errors(*this, errors);
  add_random_leave_errors(*this, errors);
  read_challenge_bounds(*this, errors);
  return errors;
}

}  // namespace shardsim
