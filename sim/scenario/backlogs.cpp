#include "sim/scenario/backlogs.h"

#include <utility>

#include "sim/cluster/system.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

namespace {

/// Lags in microseconds are percentiles over the whole run rather than levels.
class BacklogSink final : public MetricSink {
 public:
  std::vector<Backlog> backlogs;
  std::map<std::string, double> losses;
  std::span<Backlog> updated;  ///< unless it is empty, it gets the values, and nothing is added
  bool wants_losses{};

  bool wants_only_background_work() const override { return !wants_losses; }
  void integer(std::string_view, std::uint64_t value, std::string_view) override {
    last_ = {"", static_cast<double>(value), false};
  }
  void number(std::string_view name, double value, std::string_view, Range<double>) override {
    last_ = {"", value, name.ends_with("_s")};
  }
  void mark_as_background_work(Background kind, std::string_view label) override {
    if (kind != Background::backlog && !last_.in_seconds) return;
    if (updated.empty()) backlogs.emplace_back(last_).label = label;
    for (Backlog& backlog : updated)
      backlog.value = backlog.label == label ? last_.value : backlog.value;
  }
  void mark_as_harm(const HarmDeclaration& harm) override {
    if (harm.kind == HarmKind::data_loss && wants_losses) losses[harm.label] = last_.value;
  }
  void text(std::string_view, std::string_view, std::string_view) override {}
  void flag(std::string_view, bool, std::string_view) override {}
  void numbers(std::string_view, const std::vector<double>&, std::string_view,
               Range<double>) override {}
  void integers(std::string_view, const std::vector<std::uint64_t>&, std::string_view) override {}
  void rows(std::string_view, const std::vector<std::vector<double>>&, std::string_view) override {}

 protected:
  void open(Shape, std::string_view, std::string_view) override {}
  void close() override {}

 private:
  Backlog last_;
};

}  // namespace

std::vector<Backlog> backlogs_of(const System& system) {
  BacklogSink sink;
  system.describe_metrics(sink);
  return std::move(sink.backlogs);
}

void update_backlogs(const System& system, std::span<Backlog> backlogs) {
  if (backlogs.empty()) return;
  BacklogSink sink;
  sink.updated = backlogs;
  system.describe_metrics(sink);
}

std::map<std::string, double> data_losses_of(const System& system) {
  BacklogSink sink;
  sink.wants_losses = true;
  system.describe_metrics(sink);
  return std::move(sink.losses);
}

}  // namespace shardsim
