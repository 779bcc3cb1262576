#include "sim/tools/results/top_settings.h"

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

constexpr JsonForm kObjectOfFields{
    .type = "object", .schema = R"({"type": "object", "additionalProperties": false})"};
constexpr JsonForm kAnyObject{.type = "object", .schema = R"({"type": "object"})"};
constexpr JsonForm kExtends{.type = "text or object",
                            .schema = R"({"type": ["string", "object"]})"};
constexpr JsonForm kNamedChanges{
    .type = "objects by name",
    .schema =
        R"({"type": ["object", "null"], "additionalProperties": {"type": ["object", "null"]}})"};
constexpr JsonForm kExpect{.type = "list of objects",
                           .schema = R"({"type": "array", "items": {"anyOf": [{"type": "string"},
                  {"type": "object", "additionalProperties": false, "required": ["metric"]}]}})",
                           .default_value = "[]",
                           .fields_at = "/items/anyOf/1"};
constexpr JsonForm kPublished{.type = "object", .schema = R"({"type": "object",
                  "properties": {"value": {"type": "number"}, "in": {"type": "string"}},
                  "required": ["value", "in"], "additionalProperties": false})"};

/// Declares the fields of a default-constructed struct, for `explain` and the schema.
template <DescribesFields Struct>
void declare_fields_with_default_values(Fields& f) {
  Struct blank;
  f.add(blank);
}

}  // namespace

void SweepSettings::describe(Fields& f) {
  f.json("grid", grid, kValueLists,
         "Settings with lists of values, as in { \"/cluster/nodes\": [10, 20] }; every "
         "combination is a point.");
  f.json("zip", zip, kValueLists,
         "Settings with lists of equal length; the n-th values form the n-th point.");
  f.json("list", list, kSelections, "Explicit points, each an object of settings and values.");
  f.json("also", also, kValueLists,
         "Settings with further values; each point is repeated with each value in place of its "
         "own. --planner and --placement add their plug-ins here.");
  f.json("names", names, kTexts,
         "Labels of the points in their order, such as [\"no hedging\", \"hedged\"]. Default: "
         "their swept values.");
  f.json(
      "baseline", baseline, kSelection,
      "Selects points, by values of swept settings, that are shown for reference but not ranked.");
  f.json("columns", columns, kTexts,
         "The settings that come first in points.csv and index.csv, in this order. The other "
         "settings of `designs` then get no column.");
}

void SelectSettings::describe(Fields& f) {
  f.json("designs", designs, kTexts,
         "The designs to run, by the names that tables show. Default: all.");
  f.json("challenges", challenges, kTexts, "The challenges to run. Default: all.");
  f.json("quick", quick, {.type = "true or false", .schema = R"({"type": "boolean"})"},
         "Runs only the cells that decide the recommendation; --quick sets it.");
}

void ExpectSettings::describe(Fields& f) {
  f.json("metric", metric, kText,
         "\"/metrics/ops/get/latency_us/p99\", or dotted and short: ops.get.p99. \"failed\" is the "
         "error rate.");
  f.json("of", of, kSelection,
         "Selects the points that must meet the bound, by values of swept settings. Default: all "
         "points.");
  f.json("than", than, kSelection, "Selects the baseline points of a ratio bound in the same way.");
  f.json("at_most", at_most, kBound,
         "Upper bound, in the metric's unit or with a unit: 20000 or \"20ms\" for a latency in "
         "microseconds.");
  f.json("at_least", at_least, kBound, "Lower bound, written like at_most.");
  f.json("equals", equals, kBound, "Exact value, written like at_most.");
  f.json("at_most_times", at_most_times, kNumber,
         "Upper bound on the ratio to the point of `than`.");
  f.json("at_least_times", at_least_times, kNumber,
         "Lower bound on the ratio to the point of `than`.");
  f.json("published", published, kPublished,
         "The published \"value\" that the bound checks, and its location (\"in\"): a table or "
         "figure of `source`, a closed form, or an independent program.");
}

void TopSettings::describe(Fields& f) {
  f.json("sweep", sweep, kObjectOfFields,
         "The points to run: all combinations of \"grid\", \"zip\" and \"list\". \"names\" labels "
         "them.",
         declare_fields_with_default_values<SweepSettings>);
  f.json("replications", replications, kReplications, "Runs of each point, with different seeds.");
  f.json("source", source, kTextOrNothing,
         "The paper or document whose published results `expect` reproduces.");
  f.json("answer", answer, kTextOrNothing,
         "The conclusion, printed if all expectations pass. {0} is replaced by the value that the "
         "first expectation measured, and {ops.get.p99 with ring} by a metric at the point with "
         "that swept value.");
  f.json("objective", objective, kTexts,
         "The SLO, such as [\"ops.get.p99 < 20ms\", \"failed < 0.1%\"]. `run` reports whether it "
         "is met and ranks designs that miss it last; `capacity` and `advise` search within it.");
  f.json(
      "rank_by", rank_by, kTextOrNothing,
      "The metric by which designs are ranked: max_throughput, throughput, p99, errors, "
      "imbalance, data_moved, stale_reads, recovery, or any entry that `show` accepts. The prefix "
      "\"highest \" or \"lowest \" sets the direction. Default: max throughput, but throughput "
      "in a closed loop, and p99 if events raise it or a planner or the autoscaler acts.");
  f.json("matters", matters, kNumber,
         "The relative difference below which two designs tie. Default: 0.1.");
  f.json("show", show, kTexts,
         "The columns of a sweep's table; they do not affect the ranking. Each is the mean of a "
         "metric over a point's runs (\"ops.get.p99\"), its worst value (\"worst ops.get.p99\"), "
         "or the share of runs in which a condition holds (\"failed.unavailable > 0\").");
  f.json("expect", expect, kExpect,
         "Assertions on the results, such as \"ops.get.p99 < 20ms\". An object has a \"metric\" "
         "and a bound (at_most, at_least, equals), or a bound on the ratio (at_most_times, "
         "at_least_times) between the points \"of\" and \"than\". A failure gives exit status 3.",
         declare_fields_with_default_values<ExpectSettings>);
  f.json("extends", extends, kExtends,
         "A built-in scenario, or the path of a config, whose settings this config changes. "
         "Objects merge by member, null removes one, and other values replace. Its name, question, "
         "answer, source and expectations are not inherited.");
  f.json("designs", designs, kNamedChanges,
         "The designs to compare, from simple to elaborate: names with the settings that they "
         "change, as in { \"ring\": {}, \"jump\": { \"strategy\": \"jump\" } }.");
  f.json("design", design, kText,
         "Applies this one of `designs` instead of comparing them. A point of a sweep can set it "
         "too.");
  f.json("challenges", challenges, kNamedChanges,
         "The conditions that each design must hold in: names with their workload changes, events "
         "and settings of `challenge`, as in { \"join\": { \"events\": [{ \"add_nodes\": \"10%\" "
         "}] } }. \"normal\" always comes first.");
  f.json("strengths", strengths, kAnyObject,
         "Strengths of challenges, by the names that they declare, as in { \"huge_customers\": "
         "\"25%\" }. --set and --over take these names too.");
  f.json("timeline", timeline, kTexts,
         "Events over time, in place of the challenges, as in [\"10s: zone outage for 20s\", "
         "\"40s: join=10%\"]; --at sets it.");
  f.json("headroom", headroom, kBound,
         "The share of each resource that a recommended design or cluster size leaves unused. "
         "Default: 20%.");
  f.json("select", select, kObjectOfFields,
         "Runs only some designs or challenges; --design and --challenge set it.",
         declare_fields_with_default_values<SelectSettings>);
  f.json("origins", origins, kAnyObject,
         "Written into stored configs: which values a built-in problem has assumed, and which take "
         "precedence over others.");
}

}  // namespace shardsim
