#include "sim/scenario/scenario.h"

#include <fmt/core.h>

#include <algorithm>
#include <limits>

namespace shardsim {

void MetricsConfig::describe(Fields& f) {
  f.field("interval", interval, "Of the timeline; it doubles when a run has too many.",
          {Duration{1'000'000}, Duration::max()});
}

Scenario::Scenario(const Registries& registries) : registries_(&registries) {
  for (const SystemKind* s : registries.systems) systems_.push_back({s->name, s->summary});
  workload_ = registries.make_workload();
  choose_store();
  for (const StudyKind* s : registries.studies) studies_.push_back({s->name, s->summary});
  if (studies_.empty()) return;
  systems_.push_back(kLab);
  study_ = study_kind().make(registries.placements);
}

void Scenario::choose_store() {
  store_ = system().make(registries_->placements);
  store_->set_base_folder(base_folder_);
  store_operations_ = system().operations;
  workload_->set_key_exponent(system().key_exponent);
  cluster.node.run(database_named(system().database));
}

void Scenario::describe(Fields& f) {
  f.field("name", name, "A name for files and tables: that of the file, where none is given.");
  f.field("question", question, "What this experiment answers, in a sentence.");
  f.field("accept", accept,
          "Settings whose doubts are what the config asks about, such as the rate of an overload: "
          "`check` and `run` say nothing of them.");
  const std::size_t before = system_;
  f.choice("system", system_, systems_, "The system under study.");
  if (system_ != before && !in_lab()) choose_store();
  f.field("seed", seed, "Of all that chance decides.");
  f.only_where(!in_lab(), registries_->systems.front()->name,
               [this](Fields& inner) { describe_system(inner); });
  if (!studies_.empty()) {
    f.only_where(in_lab(), kLab.name, [this](Fields& inner) { describe_lab(inner); });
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
        const bool known =
            std::ranges::find(operations, o.name, &Operation::name) != operations.end();
        if (!known) operations.push_back(o);
      }
    }
    blank.store_operations_ = operations;
    f.add(blank);
  };
}

void Scenario::describe_own_settings(Fields& f) {
  for (std::size_t i = 0; i < registries_->systems.size(); ++i) {
    const SystemKind& kind = *registries_->systems[i];
    if (!kind.has_settings) continue;
    const auto describe = [&](SystemFactory& factory) {
      factory.set_cluster(cluster);
      f.only_where(i == system_, kind.name, [&](Fields& here) {
        here.object(kind.name, fmt::format("Of the system \"{}\" alone.", kind.name),
                    [&](Fields& own) { factory.describe_own(own); });
      });
    };
    if (i == system_) {
      describe(*store_);
    } else {
      describe(*kind.make(registries_->placements));
    }
  }
}

void Scenario::describe_lab(Fields& f) {
  f.family("lab", "study", chosen_study_, studies_, "The study and its parameters.",
           [this](std::size_t chosen) -> Fields::Describe {
             chosen_study_ = chosen;
             // If the same study is chosen again, it keeps the values that were read into it.
             if (made_study_ != chosen) study_ = study_kind().make(registries_->placements);
             made_study_ = chosen;
             study_->set_base_folder(base_folder_);
             return [study = study_.get()](Fields& inner) { study->describe(inner); };
           });
}

void Scenario::set_base_folder(const std::string& folder) {
  base_folder_ = folder;
  store_->set_base_folder(folder);
  workload_->set_base_folder(folder);
  if (study_) study_->set_base_folder(folder);
}

std::string Scenario::content_hash() const {
  return in_lab() ? study_->content_hash() : workload_->content_hash() + store_->content_hash();
}

void Scenario::describe_system(Fields& f) {
  f.field("duration", duration,
          "Of the run, in simulated time. Where none is set, a trace that is shorter ends it.",
          {Duration{1}, std::chrono::hours{24 * 366}});
  f.field("warmup", warmup, "Requests that start before this do not count.");
  f.count_or_all("detail", detail,
                 "The most events that a run simulates. Of one with more, samples are simulated. "
                 "\"auto\": a billion, or all where samples would be wrong.",
                 {1'000'000});
  f.field("cluster", cluster, "The machines, where they stand, and their network.");
  describe_own_settings(f);
  f.object("store", "The system's data: placement, replication, moves.",
           [this](Fields& inner) { store_->describe(inner, cluster); });
  f.object("workload", "What clients ask for.",
           [this](Fields& inner) { workload_->describe(inner, store_operations_); });
  f.field("clients", clients, "How clients wait, time out and retry.");
  f.field("metrics", metrics, "What is recorded.");
  // Only a config that is being read has names of nodes: they become numbers.
  const auto node_names = f.sets("events") ? store_->node_names() : std::vector<std::string>{};
  f.list(
      "events", events.size(), "What happens to the cluster, and when.",
      [this](std::size_t n) { events.resize(n); },
      [&](std::size_t i, Fields& inner) {
        EventConfig blank;  // for the schema, which describes an event even if there is none
        (i < events.size() ? events[i] : blank).describe(inner, node_names);
      });
  f.field("faults", faults, "What fails at random: each unit again and again.");
  if (warmup >= duration) {
    f.objection("warmup", "the warm-up must end before the run does (/duration)");
  }
}

namespace {

/// Error messages about faults in the config that the simulated system can't have.
std::vector<std::string> unmodelled(const UnmodelledFaults& no,
                                    const std::vector<EventConfig>& events,
                                    const std::vector<FaultConfig>& faults) {
  std::vector<std::string> wrong;
  const auto refuse = [&](bool present, std::string_view list, std::size_t i, std::string_view key,
                          std::string_view why) {
    if (present && !why.empty()) wrong.push_back(fmt::format("/{}/{}/{}: {}", list, i, key, why));
  };
  for (std::size_t i = 0; i < events.size(); ++i) {
    refuse(!events[i].cut_off.empty(), "events", i, "cut_off", no.cuts);
    refuse(events[i].has_partition, "events", i, "partition", no.cuts);
  }
  for (std::size_t i = 0; i < faults.size(); ++i) {
    refuse(faults[i].what == RandomFault::cut_off, "faults", i, "what", no.cuts);
  }
  return wrong;
}

}  // namespace

namespace {

/// Error messages about events that remove nodes until fewer are left than a record has copies.
std::vector<std::string> removals_below(std::size_t copies, std::uint32_t nodes,
                                        const std::vector<EventConfig>& events) {
  std::vector<std::size_t> order(events.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return events[i].at; });
  std::vector<std::string> wrong;
  std::size_t members = nodes;
  for (const std::size_t i : order) {
    const std::size_t before = members;
    members += events[i].add_nodes.value_or(0);
    members -= std::min(members, events[i].remove.size());
    if (members == 0 || members >= copies || before < copies) continue;
    wrong.push_back(
        fmt::format("/events/{}/remove: {} {} would be left for {} copies of each record "
                    "(/store/replication/replicas); at least {}",
                    i, members, members == 1 ? "node" : "nodes", copies, copies));
  }
  return wrong;
}

}  // namespace

double Scenario::most_events() const {
  if (detail == Fields::kAll) return std::numeric_limits<double>::infinity();
  return detail == Fields::kAuto ? kUsualDetail : static_cast<double>(detail);
}

std::vector<std::string> Scenario::contradictions() const {
  if (in_lab()) return study_->objections();
  std::vector<std::string> wrong = store_->objections(cluster);
  if (wrong.empty()) {
    // Check again with the nodes that join later. They belong to no class of nodes, so only the
    // number of nodes without a class grows.
    ClusterConfig grown = cluster;
    for (const EventConfig& e : events) grown.nodes += e.add_nodes.value_or(0);
    for (const std::string& text : store_->objections(grown)) {
      wrong.push_back(text + " (once the nodes that /events adds have joined)");
    }
  }
  if (cluster.autoscaling.on) {
    const AutoscalingConfig& a = cluster.autoscaling;
    if (cluster.nodes < a.min_nodes || cluster.nodes > a.max_nodes) {
      wrong.push_back(
          fmt::format("/cluster/nodes: {} at the start, but {} to {} later "
                      "(/cluster/autoscaling); a number between them",
                      cluster.nodes, a.min_nodes, a.max_nodes));
    }
    for (std::size_t i = 0; i < events.size(); ++i) {
      if (!events[i].add_nodes && events[i].remove.empty()) continue;
      wrong.push_back(fmt::format(
          "/events/{}/{}: the cluster grows and shrinks by itself (/cluster/autoscaling); one of "
          "the two",
          i, events[i].add_nodes ? "add_nodes" : "remove"));
    }
  }
  for (std::string& e : check_faults(cluster, events, faults, duration)) {
    wrong.push_back(std::move(e));
  }
  for (std::string& e : removals_below(store_->replicas(), cluster.nodes, events)) {
    wrong.push_back(std::move(e));
  }
  for (std::string& e : unmodelled(store_->unmodelled(), events, faults)) {
    wrong.push_back(std::move(e));
  }
  return wrong;
}

}  // namespace shardsim
