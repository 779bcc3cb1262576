#include "sim/tools/fit/fit_workload.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/config/nearest.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/records/names.h"
#include "sim/tools/fit/table_config.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/setup_document.h"

namespace shardsim {

const SystemKind* system_by_name(const std::string& name, const Registries& registries) {
  if (name.empty()) return nullptr;
  std::vector<std::string_view> names;
  for (const SystemKind* system : registries.systems) {
    if (system->name == name) return system;
    names.push_back(system->name);
  }
  throw UsageError(fmt::format("--system: there is no \"{}\"; one of {}{}", name,
                               fmt::join(names, ", "), did_you_mean(name, names)));
}

std::vector<std::string> key_column_words(const SystemKind* chosen, const Registries& registries) {
  std::vector<std::vector<std::string>> all;
  std::vector<std::string> best_first;
  for (const SystemKind* system : registries.systems) {
    all.push_back(split_into_words(system->tables.keys));
    if (system == chosen) best_first = all.back();
  }
  for (std::size_t i = 0; i < 20; ++i) {
    for (const std::vector<std::string>& words : all) {
      if (i < words.size()) best_first.push_back(words[i]);
    }
  }
  return best_first;
}

Document write_fitted_config(const FileProfile& facts, const SystemKind* system,
                             const FitChoices& choices, const Registries& registries) {
  if (system == nullptr) system = detect_system(facts, choices.file, registries);
  if (system == nullptr) {
    std::string message =
        choices.file +
        ": the column names don't identify a system, so no config was written; choose one of";
    for (const SystemKind* s : registries.systems) {
      message += fmt::format("\n  --system {:<12} {}", s->name, s->summary);
    }
    throw UsageError(message);
  }
  const bool config_reads_file =
      choices.replay || facts.kind == FileKind::followers || facts.kind == FileKind::videos;
  if (choices.file == "-" && config_reads_file) {
    throw UsageError(
        "-: the config must read the data again, so save standard input to a file first");
  }
  if (!facts.times && (choices.replay || choices.whole)) {
    throw UsageError(fmt::format("{}: {} needs timestamps, and the file has none", choices.file,
                                 choices.replay ? "--replay" : "--whole"));
  }
  if (choices.replay && !facts.weight.empty()) {
    throw UsageError(
        fmt::format("{}: --replay needs one row per request, but the column \"{}\" has counts; "
                    "--weight none ignores it",
                    choices.file, facts.weight));
  }
  const FittedConfig fitted = fitted_config(facts, *system, choices, registries);
  // The generated config is validated first, so that an invalid one is never written.
  const ConfigFile config = config_from_text(fitted.text, choices.config, {}, registries);
  write_atomically(choices.config, fitted.text);
  const std::string path = quote_for_shell(choices.config);
  Document doc = setup_document(config, {});
  if (!facts.system_reason.empty()) {
    doc.value("System", fmt::format("{}: {}; {}", system->name, facts.system_reason,
                                    system->name == kTableSystem
                                        ? "--system chooses one"
                                        : "--system table compares the file's own columns"));
  }
  doc.value("Rate", fitted.note).value("Mix", describe_assumed_mix(facts, *system));
  if (system->name == kTableSystem) {
    for (const std::string& assumption : table_assumptions(facts)) doc.value("Assumed", assumption);
  } else if (system->name == "orders") {
    doc.value("Assumed",
              "a lookup by order id does not know its customer, so sharding by customer makes it a "
              "scatter-gather. If ids reveal the customer, set orders.order_ids to with_shard");
  } else if (system->name == "kv_store" && !facts.hottest.empty() &&
             facts.hottest[0].share * choices.nodes > 1) {
    doc.gap().warning(fmt::format(
        "one key has {} of the requests, more than a node's share, so no placement balances the "
        "load. "
        "`advise` tries caching and salting; --system table compares splitting and pinning.",
        format_percent(facts.hottest[0].share)));
  }
  return doc.gap()
      .summary(fmt::format("Wrote {}: system {}, {}", choices.config, system->name,
                           format_counted_noun(choices.nodes, "node")))
      .verbatim("  shardsim run " + path + "       # compares designs")
      .verbatim("  shardsim capacity " + path + "  # finds the max throughput");
}

}  // namespace shardsim
