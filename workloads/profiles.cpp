#include "workloads/profiles.h"

#include <fmt/format.h>

#include <array>

namespace shardsim::workloads {

namespace {

/// Sentinel for an unpublished exponent. Sizes, rates and counts use 0 instead.
constexpr double kNoExponent = -1;

std::string profile_summary_text(const Profile& profile) {
  const auto format_value = [](std::string_view format, const std::optional<double>& value) {
    return value ? fmt::format(fmt::runtime(format), *value) : std::string{"not published"};
  };
  std::string mix = "mix not published";
  if (profile.get_percent) {
    const double sum = *profile.get_percent + *profile.put_percent;
    mix = fmt::format("{:.0f}% get", 100 * *profile.get_percent / sum);
  }
  return fmt::format(
      "{} cache: {}, Zipf {}, values {}, {}", profile.category, mix,
      format_value("{}", profile.zipf_exponent), format_value("{} B", profile.value_bytes),
      profile.rate_per_s ? fmt::format("{}/s", *profile.rate_per_s) : "rate not published");
}

}  // namespace

std::span<const Profile> profiles() { return kTwitterProfiles; }

std::string_view profile_citation_text() { return kTwitterSource; }

std::span<const Option> profile_options() {
  static const std::vector<std::string> summaries = [] {
    std::vector<std::string> all;
    for (const Profile& p : profiles()) all.push_back(profile_summary_text(p));
    return all;
  }();
  static const std::vector<Option> options = [] {
    std::vector<Option> all{{"none", "no profile: only the other settings apply"}};
    for (std::size_t i = 0; i < summaries.size(); ++i) {
      all.push_back({profiles()[i].name, summaries[i]});
    }
    return all;
  }();
  return options;
}

void apply_profile(const Profile& profile, GeneratedConfig& config) {
  config.arrivals.process = ArrivalProcess::poisson;
  config.arrivals.rate = Rate{profile.rate_per_s.value_or(0)};
  config.keys.distribution = KeyDistribution::zipf;
  config.keys.exponent = profile.zipf_exponent.value_or(kNoExponent);
  config.keys.count = 0;
  config.value_size = Sizes{Distribution::constant(profile.value_bytes.value_or(0))};
  config.mix.clear();
  if (profile.get_percent)
    config.mix = {{"get", *profile.get_percent / 100}, {"put", *profile.put_percent / 100}};
}

std::vector<MissingValue> missing_profile_values(const Profile& profile,
                                                 const GeneratedConfig& config) {
  std::vector<MissingValue> missing;
  const auto add_missing = [&](std::string_view key, std::string_view what, std::string_view hint) {
    missing.push_back(
        {key, fmt::format("the profile {} has no published {}; {}", profile.name, what, hint)});
  };
  if (config.arrivals.process != ArrivalProcess::closed_loop &&
      config.arrivals.rate.per_second <= 0) {
    add_missing("arrivals", "request rate", "give /workload/arrivals/rate");
  }
  if (config.keys.count == 0) {
    add_missing("keys", "number of keys", "give /workload/keys/count");
  }
  if (config.keys.distribution == KeyDistribution::zipf && config.keys.exponent < 0) {
    add_missing("keys", "Zipf exponent", "give /workload/keys/distribution");
  }
  if (config.mix.empty()) add_missing("mix", "shares of operations", "give /workload/mix");
  if (config.value_size.bytes().kind() == Distribution::Kind::constant &&
      config.value_size.bytes().first_parameter() <= 0) {
    add_missing("value_size", "value size", "give /workload/value_size");
  }
  return missing;
}

}  // namespace shardsim::workloads
