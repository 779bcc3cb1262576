#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/compat/tools.h"
#include "sim/tools/cli/main_command.h"
#include "sim/tools/cli/run_config.h"

namespace shardsim {

// The commands as functions, for programs that were written for an earlier version. All but run()
// make words of their arguments and give these to run_command().

/// The words of a command line.
class CommandWords {
 public:
  explicit CommandWords(const std::string& command, const std::vector<std::string>& arguments = {})
      : words_{command} {
    words_.insert(words_.end(), arguments.begin(), arguments.end());
  }
  CommandWords& with(const std::string& option, const std::string& value) {
    if (!value.empty()) words_.push_back(option + "=" + value);
    return *this;
  }
  CommandWords& with(const std::string& option, const std::optional<std::string>& value) {
    return with(option, value.value_or(""));
  }
  CommandWords& with(const std::string& option, const std::vector<std::string>& values) {
    for (const std::string& value : values) with(option, value);
    return *this;
  }
  CommandWords& with(const std::string& option, std::uint32_t number) {
    return with(option, std::to_string(number));
  }
  CommandWords& with(const std::string& flag, bool set) {
    if (set) words_.push_back(flag);
    return *this;
  }
  /// The options that most commands have.
  template <class Arguments>
  int run(const Session& session, const Arguments& a) {
    if constexpr (requires { a.set; }) with("--set", a.set).with("--seed", a.seed);
    if constexpr (requires { a.seeds; }) with("--seeds", a.seeds);
    if constexpr (requires { a.jobs; }) {
      if (a.jobs != 0) with("--jobs", a.jobs);
    }
    if constexpr (requires { a.quiet; }) with("--quiet", a.quiet);
    return run_command(with("--json", a.json).words_, session.registries, session.terminal);
  }

 private:
  std::vector<std::string> words_;
};

inline int run(const Session& session, const RunArguments& a) { return run_config(session, a); }

struct CapacityArguments {
  std::string config;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  std::vector<std::string> objective;
  std::string rate;
  std::uint32_t seeds{3};
  std::uint32_t jobs{0};
  bool json{false};
  bool quiet{false};
};
inline int capacity(const Session& session, const CapacityArguments& a) {
  return CommandWords{"capacity", {a.config}}
      .with("--objective", a.objective)
      .with("--rate", a.rate)
      .run(session, a);
}

struct WhyArguments {
  std::string config;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  std::uint32_t requests{10};
  std::string trace_out;
  bool json{false};
  bool quiet{false};
};
inline int why(const Session& session, const WhyArguments& a) {
  return CommandWords{"why", {a.config}}
      .with("--requests", a.requests)
      .with("--trace-out", a.trace_out)
      .run(session, a);
}

struct BreakevenArguments {
  std::string config;
  std::vector<std::string> over;
  std::string metric;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  std::uint32_t seeds{5};
  std::uint32_t jobs{0};
  bool json{false};
  bool quiet{false};
};
inline int breakeven(const Session& session, const BreakevenArguments& a) {
  return CommandWords{"breakeven", {a.config}}
      .with("--over", a.over)
      .with("--metric", a.metric)
      .run(session, a);
}

struct AdviseArguments {
  std::string config;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  std::vector<std::string> objective;
  std::string write;
  std::uint32_t seeds{10};
  std::uint32_t jobs{0};
  bool json{false};
  bool quiet{false};
};
inline int advise(const Session& session, const AdviseArguments& a) {
  return CommandWords{"advise", {a.config}}
      .with("--objective", a.objective)
      .with("--write", a.write)
      .run(session, a);
}

struct CompareArguments {
  std::vector<std::string> results;
  std::string baseline;
  std::vector<std::string> fail_if;
  bool force{false};
  bool json{false};
  bool quiet{false};
};
inline int compare(const Session& session, const CompareArguments& a) {
  return CommandWords{"compare", a.results}
      .with("--baseline", a.baseline)
      .with("--fail-if", a.fail_if)
      .with("--force", a.force)
      .run(session, a);
}

struct CheckArguments {
  std::vector<std::string> configs;
  std::vector<std::string> set;
  std::optional<std::string> seed;
  bool strict{false};
  bool resolved{false};
  bool json{false};
  bool quiet{false};
};
inline int check(const Session& session, const CheckArguments& a) {
  return CommandWords{"check", a.configs}
      .with("--strict", a.strict)
      .with("--resolved", a.resolved)
      .run(session, a);
}

struct ListArguments {
  std::string what;
  bool json{false};
};
inline int list(const Session& session, const ListArguments& a) {
  return CommandWords{"list", {a.what}}.run(session, a);
}

struct ExplainArguments {
  std::string name;
  bool json{false};
};
inline int explain(const Session& session, const ExplainArguments& a) {
  return CommandWords{"explain", {a.name}}.run(session, a);
}

}  // namespace shardsim
