#include "sim/tools/config/doubts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>
#include <set>
#include <string_view>

#include "sim/engine/error.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

namespace {

/// Puts the name of a setting before a message that lacks one. Such a message is about a file, so
/// the setting is the one that names the file.
std::string about_setting(const std::string& message, const Scenario& scenario) {
  if (scenario.study() != nullptr) return "/lab/key_file: " + message;
  const auto is_of = [&](std::string_view section) { return message.starts_with(section); };
  const bool has_setting =
      is_of(fmt::format("/{}/", scenario.system().name)) ||
      std::ranges::any_of(std::array{"/cluster/", "/store/", "/workload/", "/clients/", "/detail:"},
                          is_of);
  return has_setting ? message : "/workload/trace/file: " + message;
}

/// What a finding is about: its text without the figures, which differ from point to point.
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
      const std::string more = fmt::format("; it is much the same at {} more point{}",
                                           where.further, where.further > 1 ? "s" : "");
      doubts_[where.doubt].finding.text += more;
      doubts_[where.doubt].said += more;
    }
    return std::move(doubts_);
  }

 private:
  void look_at(const Point& point, const Scenario& scenario) {
    try {
      for (Finding& f : plausibility(scenario, runs_.emplace_back())) {
        const auto is_it = [&](const std::string& a) { return as_pointer(a) == f.pointer; };
        if (std::ranges::any_of(scenario.accept, is_it)) continue;
        const std::string text = fmt::format("{}: {}", f.pointer, f.text);
        const auto [first, is_new] =
            reported_.try_emplace(without_figures(text), Reported{doubts_.size(), text});
        if (!is_new) {
          first->second.further += text == first->second.text ? 0 : 1;
          continue;
        }
        doubts_.push_back(
            {std::move(f), point.values, located_message(point.config, config_.file, text)});
      }
    } catch (const UsageError& e) {
      for (const std::string& m : e.messages()) refuse(point, about_setting(m, scenario));
    } catch (const RunError& e) {
      refuse(point, about_setting(e.what(), scenario));
    }
  }

  void say_how_many(std::size_t points) {
    const std::string text = fmt::format(
        "{} of the {} points, from all over the sweep, were tried for a moment: the others may "
        "have doubts of their own, and are taken to need as much time; --set checks any one",
        kMostLookedAt, points);
    doubts_.push_back({{Finding::Kind::note, "/sweep", text},
                       {},
                       fmt::format("{}: /sweep: {}", config_.file, text)});
  }

  void refuse(const Point& point, const std::string& message) {
    std::string text = located_message(point.config, config_.file, message);
    if (refused_.insert(text).second) errors_.push_back(std::move(text));
  }

  const ConfigFile& config_;
  std::vector<RunEstimate>& runs_;
  std::vector<Doubt> doubts_;
  std::vector<std::string> errors_;
  std::set<std::string> refused_;  ///< errors that were reported already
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
    if (d.finding.kind != Finding::Kind::warning) continue;
    nlohmann::ordered_json point = nlohmann::ordered_json::object();
    for (const auto& [pointer, value] : d.point) {
      point[pointer] = nlohmann::ordered_json::parse(value, nullptr, false);
    }
    all.push_back({{"setting", d.finding.pointer}, {"text", d.finding.text}, {"point", point}});
  }
  return all.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace shardsim
