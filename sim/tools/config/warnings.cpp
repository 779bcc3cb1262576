#include "sim/tools/config/warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>

#include "sim/config/json_text.h"
#include "sim/engine/error.h"
#include "sim/scenario/plugin.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/plugins/plugin_names.h"

namespace shardsim {

namespace {

/// The max sweep points to check; each needs a pilot run of up to 0.2 s.
constexpr std::size_t kMaxCheckedPoints = 100;

/// Selects the first point, the last, and others at a golden-ratio stride. A round stride could hit
/// the same value of a grid's last setting every time.
std::vector<bool> sample_sweep_points(std::size_t points) {
  std::vector<bool> chosen(points);
  chosen.back() = true;
  auto step = static_cast<std::size_t>(0.618034 * static_cast<double>(points - 1));
  while (std::gcd(step, points - 1) != 1) ++step;
  for (std::size_t i = 0; i + 1 < kMaxCheckedPoints; ++i) chosen[i * step % (points - 1)] = true;
  return chosen;
}

class WarningCollector {
 public:
  WarningCollector(const ConfigFile& config, std::vector<RunEstimate>& runs)
      : config_(config), runs_(runs) {}

  std::vector<ConfigWarning> collect() {
    const std::size_t points = config_.points.size() / config_.replications;
    const bool all = points <= kMaxCheckedPoints || config_.first->study() != nullptr;
    const std::vector<bool> chosen =
        all ? std::vector<bool>(points, true) : sample_sweep_points(points);
    for (std::size_t i = 0; i < points; ++i) {
      const std::size_t run = i * config_.replications;
      // Another pilot run might wait for the plug-in's timeout again.
      const bool skip =
          plugin_failed_ && uses_any_plugin(config_.points[run].config, *config_.registries);
      if (chosen[i] && !skip) {
        collect_sweep_point_warnings(config_.points[run], *config_.known_scenario(run));
      } else {
        runs_.push_back(runs_.back());
      }
    }
    if (!all) {
      const std::string text = fmt::format(
          "{} of the {} points were sampled: the others may have other warnings, and are assumed "
          "to take as long; --set checks a specific point",
          kMaxCheckedPoints, points);
      warnings_.push_back({{Problem::Kind::note, "/sweep", text, "", config_.file}});
    }
    if (!errors_.empty()) throw UsageError(errors_);
    for (const auto& [about, where] : reported_) {
      if (where.similar == 0) continue;
      ConfigWarning& d = warnings_[where.index];
      (d.instead.empty() ? d.what : d.instead) +=
          fmt::format("; similar at {} more point{}", where.similar, where.similar > 1 ? "s" : "");
    }
    return std::move(warnings_);
  }

 private:
  void collect_sweep_point_warnings(const Point& point, const Scenario& scenario) {
    try {
      for (Problem& p : scenario_warnings(scenario, runs_.emplace_back())) {
        const auto is_it = [&](const std::string& a) { return to_json_pointer(a) == p.setting; };
        if (std::ranges::any_of(scenario.accept, is_it)) continue;
        const std::string text = p.text();
        // Warnings that differ only in their numbers are reported once.
        std::string key = text;
        std::erase_if(key, [](char c) { return c == '.' || (c >= '0' && c <= '9'); });
        const auto [first, is_new] = reported_.try_emplace(key, Reported{warnings_.size(), text});
        if (text != first->second.text) ++first->second.similar;
        if (!is_new) continue;
        warnings_.push_back(
            {with_source_location(std::move(p), point.config, config_.file), point.values});
      }
    } catch (const UsageError& e) {
      for (const Problem& p : e.problems()) add_config_error(point, p);
    } catch (const PluginError& e) {
      if (!config_.swept) throw;
      // The config is valid, so the other points still run. `check` reports this error.
      warnings_.push_back({e.problem(), point.values});
      plugin_failed_ = true;
    } catch (const RunError& e) {
      add_config_error(point, e.problem());
    }
  }

  void add_config_error(const Point& point, Problem p) {
    if (p.setting.empty()) {
      // Older systems throw "/setting: problem" as plain text. A file path looks the same, but does
      // not start with a section of the config.
      Problem objection = parse_validation_error(p.what);
      const std::string section = objection.setting.substr(0, objection.setting.find('/', 1));
      if (value_at(point.config, section) != nullptr) {
        p.setting = std::move(objection.setting);
        p.what = std::move(objection.what);
      }
    }
    // File readers do not know settings, so an error without one belongs to the input file.
    for (const char* file : {"/lab/key_file", "/workload/trace/file"}) {
      if (p.setting.empty() && value_at(point.config, file) != nullptr) p.setting = file;
    }
    errors_.push_back(with_source_location(std::move(p), point.config, config_.file));
  }

  const ConfigFile& config_;
  std::vector<RunEstimate>& runs_;
  std::vector<ConfigWarning> warnings_;
  std::vector<Problem> errors_;
  bool plugin_failed_{};
  struct Reported {
    std::size_t index{};
    std::string text{};
    std::size_t similar{};  ///< further points with the same warning but other numbers
  };
  std::map<std::string, Reported> reported_;
};

}  // namespace

std::vector<ConfigWarning> config_warnings(const ConfigFile& config) {
  std::vector<RunEstimate> runs;
  return config_warnings(config, runs);
}

std::vector<ConfigWarning> config_warnings(const ConfigFile& config,
                                           std::vector<RunEstimate>& runs) {
  return WarningCollector{config, runs}.collect();
}

std::string warnings_json(std::span<const ConfigWarning> warnings) {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const ConfigWarning& d : warnings) {
    if (d.kind != Problem::Kind::warning) continue;
    all.push_back({{"setting", d.setting},
                   {"text", d.problem_and_fix_text()},
                   {"point", selection_json(d.point)}});
  }
  return json_text(all);
}

}  // namespace shardsim
