#include "sim/tools/config/top_settings.h"

namespace shardsim {

namespace {

constexpr JsonForm kText{.type = "text", .schema = R"({"type": "string"})"};
constexpr JsonForm kTextOrNothing{
    .type = "text", .schema = R"({"type": "string"})", .default_value = R"("")"};
constexpr JsonForm kTexts{
    .type = "list of texts",
    .schema = R"({"type": "array", "items": {"type": "string"}, "minItems": 1})",
    .default_value = "[]"};
constexpr JsonForm kNumber{.type = "number", .schema = R"({"type": "number"})"};
/// A bound for a metric, in the unit of the metric.
constexpr JsonForm kBound{.type = "number or text", .schema = R"({"type": ["number", "string"]})"};
constexpr JsonForm kReplications{
    .type = "whole number",
    .schema = R"({"type": "integer", "minimum": 1, "maximum": 10000, "default": 1})",
    .default_value = "1",
    .range = "1 to 10000"};

/// An object that has a value for each of some settings.
constexpr JsonForm kSelection{.type = "object",
                              .schema = R"({"type": "object", "minProperties": 1})"};
constexpr JsonForm kSelections{
    .type = "list of objects",
    .schema =
        R"({"type": "array", "minItems": 1, "items": {"type": "object", "minProperties": 1}})"};
/// An object that has a list of values for each of some settings.
constexpr JsonForm kValueLists{
    .type = "object",
    .schema = R"({"type": "object", "additionalProperties": {"type": "array", "minItems": 1},
                  "minProperties": 1})"};

constexpr JsonForm kSweep{.type = "object",
                          .schema = R"({"type": "object", "additionalProperties": false})"};
constexpr JsonForm kExpect{.type = "list of objects",
                           .schema = R"({"type": "array", "items": {"anyOf": [{"type": "string"},
                  {"type": "object", "additionalProperties": false, "required": ["metric"]}]}})",
                           .default_value = "[]",
                           .fields_at = "/items/anyOf/1"};
constexpr JsonForm kPublished{.type = "object", .schema = R"({"type": "object",
                  "properties": {"value": {"type": "number"}, "in": {"type": "string"}},
                  "required": ["value", "in"], "additionalProperties": false})"};

/// Describes the fields of a struct of which there is no object, for their names and meanings.
template <DescribesFields Struct>
void describe_blank(Fields& f) {
  Struct blank;
  f.add(blank);
}

}  // namespace

void SweepSettings::describe(Fields& f) {
  f.json("grid", grid, kValueLists,
         "Settings with lists of values, as in { \"/cluster/nodes\": [10, 20] }; every "
         "combination is a point.");
  f.json("zip", zip, kValueLists,
         "Settings with lists of values of one length, which are taken together.");
  f.json("list", list, kSelections, "Points written out: settings with a value each.");
  f.json("names", names, kTexts,
         "What tables and sentences call the points, in their order, such as [\"no hedging\", "
         "\"hedged\"]; left out: the values in which they differ.");
}

void ExpectSettings::describe(Fields& f) {
  f.json("metric", metric, kText,
         "\"/metrics/ops/get/latency_us/p99\", or dotted and short: ops.get.p99. \"failed\" is "
         "the share of requests that did.");
  f.json("of", of, kSelection,
         "Swept settings with a value each: the points that it is about; left out: all.");
  f.json("than", than, kSelection, "The same of the points that each of those is compared with.");
  f.json("at_most", at_most, kBound,
         "In the metric's unit, or with a unit: 20000 or \"20ms\" for a latency in microseconds.");
  f.json("at_least", at_least, kBound, "The same from below.");
  f.json("equals", equals, kBound, "The same from both sides.");
  f.json("at_most_times", at_most_times, kNumber, "So many times what `than` has.");
  f.json("at_least_times", at_least_times, kNumber, "The same from below.");
  f.json("published", published, kPublished,
         "The figure that the bound is around (\"value\"), and where it stands (\"in\"): a table "
         "or figure of `source`, a closed form, an independent program.");
}

void TopSettings::describe(Fields& f) {
  f.json("sweep", sweep, kSweep,
         "Points to run: \"grid\", \"zip\" and \"list\" say which; they multiply. \"names\" names "
         "them.",
         describe_blank<SweepSettings>);
  f.json("replications", replications, kReplications,
         "Runs of each point, each under a seed of its own.");
  f.json("source", source, kTextOrNothing,
         "The paper or document whose published figures `expect` repeats.");
  f.json("answer", answer, kTextOrNothing,
         "The answer in words, for when all that is expected comes true. Figures are filled in: "
         "{0} is what the first expectation measured, {ops.get.p99 with ring} a metric where the "
         "sweep has that value.");
  f.json("objective", objective, kTexts,
         "The SLO, such as [\"ops.get.p99 < 20ms\", \"failed < 0.1%\"]. `run` reports whether it "
         "is met and ranks designs that miss it last; `capacity` and `advise` search within it.");
  f.json("rank_by", rank_by, kTextOrNothing,
         "The metric by which designs are ranked: max_throughput, throughput, p99, errors, "
         "imbalance, data_moved, stale_reads, or any entry that `show` accepts. The prefix "
         "\"highest \" or \"lowest \" sets the direction. Default: max throughput if all designs "
         "have it, throughput in a closed loop, and otherwise p99.");
  f.json("matters", matters, kNumber,
         "The relative difference below which two designs tie. Default: 0.1.");
  f.json("show", show, kTexts,
         "The columns of a sweep's table; they do not affect the ranking. Each is the mean of a "
         "metric "
         "over a point's runs (\"ops.get.p99\"), its worst value (\"worst ops.get.p99\"), or the "
         "share "
         "of runs in which a condition holds (\"failed.unavailable > 0\").");
  f.json("expect", expect, kExpect,
         "What must come out: a \"metric\" with a bound (at_most, at_least, equals), or with one "
         "in times (at_most_times, at_least_times) \"of\" some points of the sweep \"than\" "
         "others; or in short \"ops.get.p99 < 20ms\". A failed one gives exit status 3.",
         describe_blank<ExpectSettings>);
}

}  // namespace shardsim
