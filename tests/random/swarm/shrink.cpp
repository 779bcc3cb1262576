#include "tests/random/swarm/shrink.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace shardsim::swarm {

namespace {

using Path = std::vector<std::size_t>;  // indices of members or elements, from the root on

// Settings that every config needs.
constexpr std::array<std::string_view, 4> kRequiredSettings{"name", "system", "seed", "duration"};

JsonValue& at(JsonValue& root, const Path& path, std::size_t steps) {
  JsonValue* v = &root;
  for (std::size_t i = 0; i < steps; ++i) {
    v = v->is_object() ? &v->members[path[i]].second : &v->elements[path[i]];
  }
  return *v;
}
JsonValue& at(JsonValue& root, const Path& path) { return at(root, path, path.size()); }

/// Collects the paths of all values below the root, in pre-order.
void collect_paths(const JsonValue& v, const Path& here, std::vector<Path>& all) {
  const std::size_t n = v.is_object() ? v.members.size() : v.elements.size();
  for (std::size_t i = 0; i < n; ++i) {
    const bool fixed = here.empty() && std::ranges::contains(kRequiredSettings, v.members[i].first);
    if (fixed) continue;
    Path path = here;
    path.push_back(i);
    all.push_back(path);
    collect_paths(v.is_object() ? v.members[i].second : v.elements[i], path, all);
  }
}
std::vector<Path> paths(const JsonValue& root) {
  std::vector<Path> all;
  collect_paths(root, {}, all);
  return all;
}

void remove(JsonValue& root, const Path& path) {
  JsonValue& holder = at(root, path, path.size() - 1);
  const auto i = static_cast<std::ptrdiff_t>(path.back());
  if (holder.is_object()) {
    holder.members.erase(holder.members.begin() + i);
  } else {
    holder.elements.erase(holder.elements.begin() + i);
  }
}

/// Halves a number, or the number at the beginning of a quantity. Returns false if it can't be
/// smaller.
bool halve(JsonValue& v) {
  if (!v.is_number() && !v.is_string()) return false;
  const std::size_t digits = std::min(v.text.find_first_not_of("0123456789"), v.text.size());
  if (digits == 0 || digits > 18 || (digits < v.text.size() && v.text[digits] == '.')) return false;
  const std::uint64_t n = std::stoull(v.text.substr(0, digits));
  if (n < 2) return false;
  v.text = fmt::format("{}{}", n / 2, v.text.substr(digits));
  return true;
}

class Shrinker {
 public:
  Shrinker(JsonValue config, const std::function<bool(const JsonValue&)>& fails, std::size_t budget)
      : config_(std::move(config)), fails_(fails), budget_(budget) {}

  ShrinkResult run() {
    for (bool smaller = true; smaller && tried_ < budget_;) {
      smaller = remove_events();
      smaller = remove_settings() || smaller;
      smaller = halve_duration() || smaller;
      smaller = halve_numbers() || smaller;
    }
    return {std::move(config_), tried_};
  }

 private:
  bool accept_if_still_failing(JsonValue candidate) {
    if (tried_ >= budget_) return false;
    ++tried_;
    if (!fails_(candidate)) return false;
    config_ = std::move(candidate);
    return true;
  }

  bool remove_events() {
    bool smaller = false;
    const JsonValue* events = config_.find("events");
    std::size_t size = events == nullptr ? 0 : (events->elements.size() + 1) / 2;
    for (; size > 0; size = size == 1 ? 0 : (size + 1) / 2) {
      for (std::size_t from = 0; from < config_.find("events")->elements.size();) {
        JsonValue candidate = config_;
        auto& list = candidate.find("events")->elements;
        const auto first = list.begin() + static_cast<std::ptrdiff_t>(from);
        list.erase(first, first + static_cast<std::ptrdiff_t>(std::min(size, list.size() - from)));
        if (accept_if_still_failing(std::move(candidate))) {
          smaller = true;
        } else {
          from += size;
        }
      }
    }
    return smaller;
  }

  bool remove_settings() {
    bool smaller = false;
    for (std::size_t i = 0; i < paths(config_).size();) {
      JsonValue candidate = config_;
      remove(candidate, paths(config_)[i]);
      if (accept_if_still_failing(std::move(candidate))) {
        smaller = true;
      } else {
        ++i;
      }
    }
    return smaller;
  }

  /// Halves the duration of the run and the times of all events.
  bool halve_duration() {
    bool smaller = false;
    for (;;) {
      JsonValue candidate = config_;
      if (JsonValue* d = candidate.find("duration"); d == nullptr || !halve(*d)) return smaller;
      JsonValue alone = candidate;
      if (JsonValue* events = candidate.find("events")) {
        for (JsonValue& e : events->elements) {
          if (JsonValue* at = e.find("at")) halve(*at);
        }
      }
      if (!accept_if_still_failing(std::move(candidate)) &&
          !accept_if_still_failing(std::move(alone)))
        return smaller;
      smaller = true;
    }
  }

  bool halve_numbers() {
    bool smaller = false;
    for (const Path& path : paths(config_)) {
      for (;;) {
        JsonValue candidate = config_;
        if (!halve(at(candidate, path)) || !accept_if_still_failing(std::move(candidate))) break;
        smaller = true;
      }
    }
    return smaller;
  }

  JsonValue config_;
  const std::function<bool(const JsonValue&)>& fails_;
  std::size_t budget_;
  std::size_t tried_{};
};

}  // namespace

ShrinkResult shrink(JsonValue config, const std::function<bool(const JsonValue&)>& fails,
                    std::size_t budget) {
  return Shrinker{std::move(config), fails, budget}.run();
}

}  // namespace shardsim::swarm
