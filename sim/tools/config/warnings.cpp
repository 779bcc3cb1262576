#include "sim/tools/config/warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>

#include "sim/engine/error.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

namespace {

/// What a doubt is about: its text without the figures, which differ from point to point.
std::string without_figures(std::string text) {
  std::erase_if(text, [](char c) { return c == '.' || (c >= '0' && c <= '9'); });
  return text;
}

/// Each point that is looked at takes a pilot run, of up to a fifth of a second.
constexpr std::size_t kMostLookedAt = 100;

/// Says which of so many points are looked at: the first, the last, and others in steps of the
/// golden section. Even steps could meet the same value of a grid's last setting each time.
std::vector<bool> looked_at(std::size_t points) {
  std::vector<bool> chosen(points);
  chosen.back() = true;
  auto step = static_cast<std::size_t>(0.618034 * static_cast<double>(points - 1));
  while (std::gcd(step, points - 1) != 1) ++step;
  for (std::size_t i = 0; i + 1 < kMostLookedAt; ++i) chosen[i * step % (points - 1)] = true;
  return chosen;
}

class Review {
 public:
  Review(const ConfigFile& config, std::vector<RunEstimate>& runs) : config_(config), runs_(runs) {}

  std::vector<Doubt> take() {
    const std::size_t points = config_.points.size() / config_.replications;
    const bool all = points <= kMostLookedAt || config_.first->study() != nullptr;
    const std::vector<bool> chosen = all ? std::vector<bool>(points, true) : looked_at(points);
    for (std::size_t i = 0; i < points; ++i) {
      const std::size_t run = i * config_.replications;
      if (chosen[i]) {
        look_at(config_.points[run], *config_.known_scenario(run));
      } else {
        runs_.push_back(runs_.back());
      }
    }
    if (!all) say_how_many(points);
    if (!errors_.empty()) throw UsageError(errors_);
    for (const auto& [about, where] : reported_) {
      if (where.further == 0) continue;
      Doubt& d = doubts_[where.doubt];
      (d.instead.empty() ? d.what : d.instead) += fmt::format(
          "; it is much the same at {} more point{}", where.further, where.further > 1 ? "s" : "");
    }
    for (Doubt& d : doubts_) {
      d.finding = {d.kind, d.setting, d.sentence()};
      d.said = d.text();
    }
    return std::move(doubts_);
  }

 private:
  void look_at(const Point& point, const Scenario& scenario) {
    try {
      for (Problem& p : scenario_warnings(scenario, runs_.emplace_back())) {
        const auto is_it = [&](const std::string& a) { return as_pointer(a) == p.setting; };
        if (std::ranges::any_of(scenario.accept, is_it)) continue;
        const std::string text = p.text();
        const auto [first, is_new] =
            reported_.try_emplace(without_figures(text), Reported{doubts_.size(), text});
        if (!is_new) {
          first->second.further += text == first->second.text ? 0 : 1;
          continue;
        }
        doubts_.push_back({located(std::move(p), point.config, config_.file), point.values});
      }
    } catch (const UsageError& e) {
      for (const Problem& p : e.problems()) refuse(point, p);
    } catch (const RunError& e) {
      refuse(point, e.problem());
    }
  }

  void refuse(const Point& point, Problem p) {
    if (p.setting.empty()) {
      // Earlier systems throw a text in the form of their objections. The path of a file may look
      // like its setting, but begins with no section of the config.
      Problem objection = parse_objection(p.what);
      const std::string section = objection.setting.substr(0, objection.setting.find('/', 1));
      if (value_at(point.config, section) != nullptr) {
        p.setting = std::move(objection.setting);
        p.what = std::move(objection.what);
      }
    }
    // Readers of files know no settings. So an error without one is about the file of the config.
    for (const char* file : {"/lab/key_file", "/workload/trace/file"}) {
      if (p.setting.empty() && value_at(point.config, file) != nullptr) p.setting = file;
    }
    errors_.push_back(located(std::move(p), point.config, config_.file));
  }

  void say_how_many(std::size_t points) {
    const std::string text = fmt::format(
        "{} of the {} points, from all over the sweep, were tried for a moment: the others may "
        "have doubts of their own, and are taken to need as much time; --set checks any one",
        kMostLookedAt, points);
    doubts_.push_back({{Problem::Kind::note, "/sweep", text, "", config_.file}});
  }

  const ConfigFile& config_;
  std::vector<RunEstimate>& runs_;
  std::vector<Doubt> doubts_;
  std::vector<Problem> errors_;
  struct Reported {
    std::size_t doubt{};
    std::string text{};
    std::size_t further{};  ///< points with other figures
  };
  std::map<std::string, Reported> reported_;
};

}  // namespace

std::vector<Doubt> doubts_of(const ConfigFile& config) {
  std::vector<RunEstimate> runs;
  return doubts_of(config, runs);
}

std::vector<Doubt> doubts_of(const ConfigFile& config, std::vector<RunEstimate>& runs) {
  return Review{config, runs}.take();
}

std::string doubts_json(std::span<const Doubt> doubts) {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const Doubt& d : doubts) {
    if (d.kind != Problem::Kind::warning) continue;
    nlohmann::ordered_json point = nlohmann::ordered_json::object();
    for (const auto& [pointer, value] : d.point) {
      point[pointer] = nlohmann::ordered_json::parse(value, nullptr, false);
    }
    all.push_back({{"setting", d.setting}, {"text", d.sentence()}, {"point", point}});
  }
  return all.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace shardsim
