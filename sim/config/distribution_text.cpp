#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <limits>
#include <string>
#include <vector>

#include "sim/config/nearest.h"
#include "sim/config/quantities.h"

namespace shardsim {

namespace {

constexpr std::string_view kDistributionSyntax =
    "a value, or one of { \"constant\": x }, { \"exponential\": mean }, { \"lognormal\": { "
    "\"mean\": m, \"cv\": c } }, { \"uniform\": [a, b] }, { \"pareto\": { \"least\": a, \"shape\": "
    "s } }, { \"gamma\": { \"mean\": m, \"cv\": c } }, { \"weibull\": { \"mean\": m, \"shape\": s "
    "} }, "
    "{ \"poisson\": mean }, { \"mixture\": [{ \"share\": p, \"of\": … }, …] }";

constexpr std::array<std::string_view, 9> kKinds{"constant", "exponential", "lognormal",
                                                 "uniform",  "pareto",      "gamma",
                                                 "weibull",  "poisson",     "mixture"};

Parsed<Distribution> distribution_error(std::string text) {
  return {.wrong = {.what = std::move(text)}};
}

/// Parses a mixture distribution; `one` parses each component.
Parsed<Distribution> parse_mixture(
    const JsonValue& list, const std::function<Parsed<Distribution>(const JsonValue&)>& one) {
  if (!list.is_array() || list.elements.size() < 2) {
    return distribution_error(
        fmt::format("a mixture needs two parts or more, [{{ \"share\": p, \"of\": … }}, …], not {}",
                    compact_json_text(list)));
  }
  std::vector<MixturePart> parts;
  double sum = 0;
  for (const JsonValue& part : list.elements) {
    if (!part.is_object() || part.members.size() != 2 || !part.find("share") || !part.find("of")) {
      return distribution_error(fmt::format(
          "a mixture's part needs {{ \"share\": …, \"of\": … }}, not {}", compact_json_text(part)));
    }
    const Parsed<double> share = parse_real(*part.find("share"));
    if (!share.value) return {.wrong = share.wrong};
    if (!(*share.value > 0 && *share.value < 1)) {
      return distribution_error(
          fmt::format("the share of a mixture's part must be between 0 and 1, not {}",
                      compact_json_text(*part.find("share"))));
    }
    Parsed<Distribution> of = one(*part.find("of"));
    if (!of.value) return of;
    if (of.value->kind() == Distribution::Kind::mixture) {
      return distribution_error("mixtures can't be nested; list all parts in one mixture");
    }
    sum += *share.value;
    parts.push_back({*share.value, *std::move(of.value)});
  }
  // The tolerance allows for shares rounded to about five digits.
  if (std::abs(sum - 1) > 1e-4) {
    return distribution_error(fmt::format("the shares of a mixture must add up to 1, not {}", sum));
  }
  return {.value = Distribution::mixture(std::move(parts))};
}

/// Parses a distribution parameter that has a unit: a duration or a size.
using QuantityParser = Parsed<double> (*)(const JsonValue&);

/// Parses the parameter `parameter_name` of the distribution `distribution_name`, which must be
/// positive.
Parsed<double> parse_positive_parameter(const JsonValue& json_value,
                                        std::string_view distribution_name,
                                        std::string_view parameter_name,
                                        QuantityParser parse_quantity) {
  Parsed<double> p = parse_quantity(json_value);
  if (p.value && *p.value <= 0) {
    return {
        .wrong = {.what = fmt::format("the {} of the {} must be above 0, not {}", parameter_name,
                                      distribution_name, compact_json_text(json_value))}};
  }
  return p;
}

Parsed<Distribution> parse_uniform(const JsonValue& json_value, QuantityParser parse_quantity) {
  if (!json_value.is_array() || json_value.elements.size() != 2) {
    return distribution_error(
        fmt::format("a uniform needs [min, max], not {}", compact_json_text(json_value)));
  }
  const Parsed<double> min = parse_quantity(json_value.elements[0]);
  const Parsed<double> max = parse_quantity(json_value.elements[1]);
  if (!min.value || !max.value) return {.wrong = min.value ? max.wrong : min.wrong};
  if (*min.value < 0 || *min.value > *max.value) {
    return distribution_error(
        fmt::format("a uniform needs 0 <= min <= max, not {}", compact_json_text(json_value)));
  }
  return {.value = Distribution::uniform(*min.value, *max.value)};
}

/// A distribution with two parameters: a duration or size, and a dimensionless spread (coefficient
/// of variation or shape).
struct TwoParameterKind {
  std::string_view name;
  std::string_view value;   ///< config key of the duration or size
  std::string_view spread;  ///< config key of the spread
  double min;               ///< minimum spread; 0 is always excluded
  double max;
  Distribution (*make)(double value, double spread);
};
constexpr double kNoUpperLimit = std::numeric_limits<double>::infinity();
constexpr std::array<TwoParameterKind, 4> kTwoParameterKinds{
    {{"lognormal", "mean", "cv", 0, kNoUpperLimit, &Distribution::lognormal},
     {"gamma", "mean", "cv", 0, Distribution::kMaxCv, &Distribution::gamma},
     {"weibull", "mean", "shape", Distribution::kMinShape, kNoUpperLimit, &Distribution::weibull},
     {"pareto", "least", "shape", 0, kNoUpperLimit, &Distribution::pareto}}};

Parsed<Distribution> parse_two_parameter_distribution(const TwoParameterKind& kind,
                                                      const JsonValue& json_value,
                                                      QuantityParser parse_quantity) {
  const JsonValue* first = json_value.find(kind.value);
  const JsonValue* second = json_value.find(kind.spread);
  if (!json_value.is_object() || json_value.members.size() != 2 || first == nullptr ||
      second == nullptr) {
    return distribution_error(fmt::format("a {} needs {{ \"{}\": …, \"{}\": … }}, not {}",
                                          kind.name, kind.value, kind.spread,
                                          compact_json_text(json_value)));
  }
  const Parsed<double> size =
      parse_positive_parameter(*first, kind.name, kind.value, parse_quantity);
  const Parsed<double> spread =
      parse_positive_parameter(*second, kind.name, kind.spread, &parse_real);
  if (!size.value || !spread.value) return {.wrong = size.value ? spread.wrong : size.wrong};
  const bool small = *spread.value < kind.min;
  if (small || *spread.value > kind.max) {
    return distribution_error(fmt::format("the {} of the {} must be at {} {}, not {}", kind.spread,
                                          kind.name, small ? "least" : "most",
                                          small ? kind.min : kind.max, compact_json_text(*second)));
  }
  return {.value = kind.make(*size.value, *spread.value)};
}

Parsed<Distribution> parse_distribution(const JsonValue& json_value,
                                        QuantityParser parse_quantity) {
  if (!json_value.is_object()) {
    const Parsed<double> constant = parse_quantity(json_value);
    if (!constant.value) return {.wrong = constant.wrong};
    if (*constant.value < 0) {
      return distribution_error(
          fmt::format("{} is out of range; at least 0", compact_json_text(json_value)));
    }
    return {.value = Distribution::constant(*constant.value)};
  }
  if (json_value.members.size() != 1) {
    return distribution_error(fmt::format("{} is not a distribution; {}",
                                          compact_json_text(json_value), kDistributionSyntax));
  }
  const auto& [kind, inner] = json_value.members.front();
  const auto spread = std::ranges::find(kTwoParameterKinds, kind, &TwoParameterKind::name);
  if (spread != kTwoParameterKinds.end())
    return parse_two_parameter_distribution(*spread, inner, parse_quantity);
  if (kind == "constant") return parse_distribution(inner, parse_quantity);
  if (kind == "exponential" || kind == "poisson") {
    const Parsed<double> mean = parse_positive_parameter(inner, kind, "mean", parse_quantity);
    if (!mean.value) return {.wrong = mean.wrong};
    return {.value = kind == "poisson" ? Distribution::poisson(*mean.value)
                                       : Distribution::exponential(*mean.value)};
  }
  if (kind == "uniform") return parse_uniform(inner, parse_quantity);
  if (kind == "mixture") {
    return parse_mixture(inner, [parse_quantity](const JsonValue& part) {
      return parse_distribution(part, parse_quantity);
    });
  }
  return distribution_error(fmt::format("there is no distribution \"{}\"; {}{}", kind,
                                        kDistributionSyntax, did_you_mean(kind, kKinds)));
}

template <class Text>
JsonValue json_of(const Distribution& d, const Text& format_value) {
  const auto value = [&](double x) { return format_value(x); };
  const auto with = [](std::string_view name, JsonValue inner) {
    JsonValue v = JsonValue::of_object();
    v.members.emplace_back(std::string(name), std::move(inner));
    return v;
  };
  const auto pair_of = [&](std::string_view a, JsonValue x, std::string_view b, double y) {
    JsonValue v = JsonValue::of_object();
    v.members.emplace_back(std::string(a), std::move(x));
    v.members.emplace_back(std::string(b), JsonValue::of_number(text_of_real(y)));
    return v;
  };
  switch (d.kind()) {
    case Distribution::Kind::constant:
      return value(d.first_parameter());
    case Distribution::Kind::exponential:
      return with("exponential", value(d.first_parameter()));
    case Distribution::Kind::uniform: {
      JsonValue list;
      list.kind = JsonValue::Kind::array;
      list.elements = {value(d.first_parameter()), value(d.second_parameter())};
      return with("uniform", std::move(list));
    }
    case Distribution::Kind::lognormal:
      return with("lognormal",
                  pair_of("mean", value(d.first_parameter()), "cv", d.second_parameter()));
    case Distribution::Kind::gamma:
      return with("gamma", pair_of("mean", value(d.first_parameter()), "cv", d.second_parameter()));
    case Distribution::Kind::weibull:
      return with("weibull",
                  pair_of("mean", value(d.first_parameter()), "shape", d.second_parameter()));
    case Distribution::Kind::poisson:
      return with("poisson", value(d.first_parameter()));
    case Distribution::Kind::mixture: {
      JsonValue list;
      list.kind = JsonValue::Kind::array;
      for (const MixturePart& part : d.parts()) {
        JsonValue one = JsonValue::of_object();
        one.members.emplace_back("share", JsonValue::of_number(text_of_real(part.share)));
        one.members.emplace_back("of", json_of(part.of, format_value));
        list.elements.push_back(std::move(one));
      }
      return with("mixture", std::move(list));
    }
    case Distribution::Kind::pareto:
      break;
  }
  return with("pareto",
              pair_of("least", value(d.first_parameter()), "shape", d.second_parameter()));
}

}  // namespace

Parsed<Durations> parse_durations(const JsonValue& json_value) {
  const Parsed<Distribution> p = parse_distribution(json_value, &parse_nanoseconds);
  if (!p.value) return {.wrong = p.wrong};
  return {.value = Durations{*p.value}};
}

Parsed<Sizes> parse_sizes(const JsonValue& json_value) {
  const Parsed<Distribution> p = parse_distribution(json_value, &parse_byte_count);
  if (!p.value) return {.wrong = p.wrong};
  return {.value = Sizes{*p.value}};
}

JsonValue json_of(const Durations& d) {
  return json_of(d.nanoseconds(),
                 [](double ns) { return JsonValue::of_string(text_of_nanoseconds(ns)); });
}
JsonValue json_of(const Sizes& s) {
  return json_of(s.bytes(),
                 [](double bytes) { return JsonValue::of_string(text_of_byte_count(bytes)); });
}

}  // namespace shardsim
