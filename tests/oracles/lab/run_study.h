#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/config/json_value.h"
#include "sim/config/reader.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/scenario/study.h"

/// Helpers that configure and run a lab study: an experiment that needs no cluster simulation.
namespace shardsim::lab_tests {

/// Builds a lab experiment from a JSON object of parameters. Invalid parameters fail the test.
inline std::unique_ptr<Study> study_with(const StudyKind& kind, const std::string& parameters) {
  std::unique_ptr<Study> study = kind.make({});
  const JsonValue root = parse_json(parameters, "test");
  const ReadReport report = read_fields(root, "test", [&](Fields& f) { study->describe(f); });
  EXPECT_TRUE(report.errors.empty()) << report.errors.front().text();
  return study;
}

inline nlohmann::json answer(const StudyKind& kind, const std::string& parameters,
                             std::uint64_t seed = 1) {
  const std::unique_ptr<Study> study = study_with(kind, parameters);
  EXPECT_TRUE(study->objections().empty()) << study->objections().front();
  JsonSink sink;
  study->run({.seed = seed}, sink);
  return nlohmann::json::parse(sink.take());
}

}  // namespace shardsim::lab_tests
