// Names, defaults and meanings are those of YCSB's CoreWorkload.java and Client.java.
#include "sim/tools/fit/ycsb_workload.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <initializer_list>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/records/record_reader.h"

namespace shardsim {

namespace {

constexpr double kYcsbZipfExponent = 0.99;

/// The mean of YCSB's ZipfianGenerator, whose most frequent value is `min`.
double mean_of_ycsb_zipfian(double min, double max) {
  double weights = 0;
  double sum = 0;
  for (std::uint32_t offset = 0; min + offset <= max; ++offset) {
    const double weight = std::pow(offset + 1.0, -kYcsbZipfExponent);
    weights += weight;
    sum += weight * (min + offset);
  }
  return sum / weights;
}

/// A property's name in lowercase and without punctuation, in which the forks' spellings differ.
std::string plain_property_name(std::string_view name) {
  std::string plain;
  for (const char c : name) {
    if (c != '_' && c != '-' && c != '.') plain += lower_case_letter(c);
  }
  return plain;
}

bool is_zipfian_constant(const YcsbProperty& property) {
  const std::string name = plain_property_name(property.name);
  return name == "zipfianconstant" || name == "zipfianconst";
}

/// NaN if the text is not a number.
double parse_property_number(std::string_view text) {
  return text_as_number<double>(text).value_or(std::nan(""));
}

class YcsbTranslator {
 public:
  explicit YcsbTranslator(const std::vector<YcsbProperty>& properties) : properties_(properties) {}

  YcsbWorkload translate(std::optional<Rate> rate) && {
    check_workload_class();
    translate_mix();
    translate_keys();
    translate_record();
    if (mix_.contains("scan")) translate_scan_length();
    out_.rate = rate;
    if (!rate) translate_load();
    // A read returns the whole record.
    if (const YcsbProperty* all = find("readallfields"); all != nullptr && is_true(all->value))
      used_.insert(all->name);
    for (const YcsbProperty& p : properties_) {
      (used_.contains(p.name) ? out_.used : out_.unused).push_back(field_excerpt(p.name));
      if (used_.contains(p.name)) continue;
      if (const std::string_view effect = effect_of_unused_property(p); !effect.empty()) {
        out_.warnings.push_back(
            fmt::format("{}: {} is not applied, {}", p.source, field_excerpt(p.name), effect));
      }
    }
    return std::move(out_);
  }

 private:
  static constexpr double kMaxLength = 1e7;  ///< of a field in bytes, or of a scan in records

  static bool is_true(std::string_view value) {
    return std::ranges::equal(value, std::string_view{"true"}, {}, [](char c) { return c | 0x20; });
  }

  const YcsbProperty* find(std::string_view name) const {
    const auto found = std::ranges::find(properties_, name, &YcsbProperty::name);
    return found == properties_.end() ? nullptr : &*found;
  }

  /// The property's value, or YCSB's default. A default of 0 is not worth a mention.
  std::string_view text(std::string_view name, std::string_view fallback) {
    const YcsbProperty* property = find(name);
    if (property != nullptr) used_.insert(property->name);
    if (property == nullptr && fallback != "0")
      out_.defaults.push_back(fmt::format("{}={}", name, fallback));
    return property == nullptr ? fallback : property->value;
  }

  [[noreturn]] void refuse(std::string_view name, const std::string& problem) const {
    const YcsbProperty* property = find(name);
    throw UsageError(property == nullptr ? fmt::format("{}: its default {}", name, problem)
                                         : fmt::format("{}: {}: \"{}\" {}", property->source, name,
                                                       field_excerpt(property->value), problem));
  }

  double number(std::string_view name, std::string_view fallback, double min, double max,
                bool is_whole = false) {
    const double result = parse_property_number(text(name, fallback));
    if (result >= min && result <= max && (!is_whole || result == std::floor(result)))
      return result;
    refuse(name, fmt::format("is not a {}number from {:.15g} to {:.15g}", is_whole ? "whole " : "",
                             min, max));
  }

  double count(std::string_view name, std::string_view fallback, double min, double max) {
    return number(name, fallback, min, max, true);
  }

  /// The first of `supported` is YCSB's default.
  std::string_view choice(std::string_view name,
                          std::initializer_list<std::string_view> supported) {
    const std::string_view value = text(name, *supported.begin());
    if (!std::ranges::contains(supported, value))
      refuse(name, fmt::format("has no equivalent here; one of {}",
                               fmt::join(std::span{supported}, ", ")));
    return value;
  }

  /// How the config differs from the benchmark without this property; empty if its name suggests no
  /// effect on the skew or the mix.
  std::string_view effect_of_unused_property(const YcsbProperty& property) const {
    // These are unused only where the benchmark ignores them too.
    if (is_zipfian_constant(property) || property.name == "scanlengthdistribution" ||
        property.name == "hotspotdatafraction" || property.name == "hotspotopnfraction")
      return {};
    const std::string name = plain_property_name(property.name);
    const auto has = [&](const char* word) { return name.find(word) != name.npos; };
    const double value = parse_property_number(property.value);
    if (has("proportion") && value != 0)
      return "so the mix lacks these operations; add the closest one to workload.mix";
    if ((name == "insertstart" && value != 0) || (name == "insertcount" && value != records_))
      return "so requests go to all records, while this YCSB client uses only a range of them";
    if (has("zipf") || has("skew") || has("theta") || has("hotspot") || has("distribution") ||
        name.ends_with("dist") || name == "insertorder")
      return "but may change a distribution in a fork of YCSB; check the config's workload";
    return {};
  }

  void check_workload_class() {
    if (find("workload") == nullptr) return;
    const std::string_view name = text("workload", "");
    if (name.ends_with("CoreWorkload") || name == "core") return;
    refuse("workload", "is not supported; fit reads only the properties of CoreWorkload");
  }

  void translate_mix() {
    struct Proportion {
      const char* property;
      const char* fallback;
      const char* operation;
    };
    JsonMembers shares;
    for (const Proportion& p :
         {Proportion{"readproportion", "0.95", "get"},
          Proportion{"updateproportion", "0.05", "put"},
          Proportion{"insertproportion", "0", "insert"}, Proportion{"scanproportion", "0", "scan"},
          Proportion{"readmodifywriteproportion", "0", "read_modify_write"}}) {
      // YCSB divides the proportions by their sum, as `mix` does.
      const double share = number(p.property, p.fallback, 0, 1e9);
      if (share == 0) continue;
      shares.emplace_back(p.operation, json_number(share));
      mix_.insert(p.operation);
    }
    if (shares.empty()) refuse("readproportion", "leaves no operation; set a proportion above 0");
    out_.settings.emplace_back("mix", json_object(std::move(shares)));
  }

  /// Only forks of YCSB can set the exponent. Of several spellings, the last one counts.
  JsonValue zipfian_distribution(bool is_latest) {
    const auto constant =
        std::find_if(properties_.rbegin(), properties_.rend(), is_zipfian_constant);
    const double exponent =
        constant == properties_.rend() ? kYcsbZipfExponent : number(constant->name, "", 0, 10);
    if (exponent == kYcsbZipfExponent) return json_string(is_latest ? "latest" : "ycsb_scrambled");
    out_.warnings.push_back(fmt::format(
        "{}={} becomes the Zipf exponent. Only forks of YCSB read this property; "
        "remove it to model the original, which always uses {}{}",
        field_excerpt(constant->name), exponent, kYcsbZipfExponent,
        is_latest ? ""
                  : ". A fork that keeps YCSB's scrambling of 10 billion ranks has less skew"));
    has_scattered_ranks_ = !is_latest;
    return json_object({{is_latest ? "latest" : "zipf", json_number(exponent)}});
  }

  JsonValue key_distribution(std::string_view name) {
    if (name == "zipfian" || name == "latest") return zipfian_distribution(name == "latest");
    if (name == "sequential") {
      out_.warnings.emplace_back(
          "requestdistribution=sequential becomes uniform: keys are equally popular, but are "
          "requested in random order");
    }
    if (name != "hotspot") return json_string("uniform");
    const double keys = number("hotspotdatafraction", "0.2", 1e-12, 1);
    const double requests = number("hotspotopnfraction", "0.8", keys, 1);
    return json_object({{"hotspot", json_object({{"hot_keys", json_number(keys)},
                                                 {"hot_requests", json_number(requests)}})}});
  }

  /// Whether `zeropadding` gives all ordered keys one length, so that text order is numeric order.
  bool are_keys_padded() {
    const double padding = count("zeropadding", "1", 0, kMaxLength);
    if (padding <= 1) return false;
    const auto digits = [](double n) {
      return static_cast<double>(fmt::formatted_size("{:.0f}", std::max(n, 0.0)));
    };
    const bool is_padded = padding >= digits(records_ - 1);
    if (!is_padded || (mix_.contains("insert") && padding < digits(records_))) {
      out_.warnings.push_back(
          fmt::format("zeropadding={} is shorter than the longest keys; the config sorts the keys "
                      "as if {} were padded",
                      padding, is_padded ? "all" : "none"));
    }
    return is_padded;
  }

  void translate_keys() {
    records_ = count("recordcount", "0", 0, 1e12);
    if (records_ == 0)
      out_.warnings.emplace_back("no recordcount is given; set workload.keys.count in the config");
    const std::string_view name =
        choice("requestdistribution", {"uniform", "zipfian", "latest", "hotspot", "sequential"});
    JsonValue distribution = key_distribution(name);
    const bool is_ordered = text("insertorder", "hashed") != "hashed";
    // These distributions prefer consecutive record numbers, which only hashing scatters.
    const bool prefers_neighbors = name == "hotspot" || name == "latest";
    const bool inserts = mix_.contains("insert");
    const bool is_text =
        is_ordered && (prefers_neighbors || inserts) && !has_scattered_ranks_ && !are_keys_padded();
    const bool has_locality = is_text || (is_ordered && prefers_neighbors);
    const bool places_inserts = inserts && !has_locality;
    out_.settings.emplace_back(
        "keys",
        json_object(
            {{"count", records_ > 0 ? json_number(records_) : JsonValue{}},
             {"distribution", std::move(distribution)},
             {"locality", has_locality ? json_string(is_text ? "text" : "adjacent") : JsonValue{}},
             {"new_keys",
              places_inserts ? json_string(is_ordered ? "last" : "anywhere") : JsonValue{}}}));
  }

  void translate_record() {
    const double fields = count("fieldcount", "10", 1, 1e6);
    double length = count("fieldlength", "100", 1, kMaxLength);
    const std::string_view lengths =
        choice("fieldlengthdistribution", {"constant", "uniform", "zipfian"});
    if (lengths != "constant") {
      const double min = count("minfieldlength", "1", 0, length);
      length = lengths == "uniform" ? (min + length) / 2 : mean_of_ycsb_zipfian(min, length);
      out_.warnings.push_back(
          fmt::format("fieldlengthdistribution={}: every field gets the mean length, {:.0f} bytes",
                      lengths, length));
    }
    out_.settings.emplace_back("value_size",
                               json_string(fmt::format("{:.0f}B", std::ceil(fields * length))));
    const bool updates = mix_.contains("put") || mix_.contains("read_modify_write");
    if (updates && !is_true(text("writeallfields", "false")))
      out_.settings.emplace_back("update_share", json_number(round_significant(1 / fields, 6)));
  }

  void translate_scan_length() {
    const double max = count("maxscanlength", "1000", 1, kMaxLength);
    const double min = count("minscanlength", "1", 1, max);
    JsonValue length = json_object(
        {{"uniform", json_object({{"least", json_number(min)}, {"most", json_number(max)}})}});
    if (choice("scanlengthdistribution", {"uniform", "zipfian"}) == "zipfian") {
      const double mean = std::round(mean_of_ycsb_zipfian(min, max));
      length = json_object({{"constant", json_number(mean)}});
      out_.warnings.push_back(fmt::format(
          "scanlengthdistribution=zipfian: every scan gets the mean length, {} records", mean));
    }
    out_.settings.emplace_back("scan_length", std::move(length));
  }

  void translate_load() {
    if (const double target = count("target", "0", 0, 1e12); target > 0) out_.rate = Rate{target};
    if (find("threadcount") != nullptr) {
      out_.clients = static_cast<std::uint32_t>(count("threadcount", "", 1, 1e7));
    } else if (out_.rate) {
      out_.warnings.emplace_back(
          "target without threadcount becomes Poisson arrivals. In YCSB it only limits the rate of "
          "the threads (1 by default); add threadcount to model them");
    }
  }

  const std::vector<YcsbProperty>& properties_;
  std::set<std::string> used_;
  std::set<std::string_view> mix_;  ///< the operations with a share above 0
  double records_{};
  bool has_scattered_ranks_{};  ///< whether the key distribution needs the locality `scattered`
  YcsbWorkload out_;
};

}  // namespace

YcsbWorkload translate_ycsb_workload(const std::vector<YcsbProperty>& properties,
                                     std::optional<Rate> rate) {
  return YcsbTranslator{properties}.translate(rate);
}

}  // namespace shardsim
