#include "sim/scenario/recovery_config.h"

namespace shardsim {

void EventName::describe(Fields& f) {
  f.field("at", at, "The time of an event.");
  f.field("name", name, "Its name in the table of events.");
}

void RecoveryConfig::describe(Fields& f) {
  f.field("slo", slo,
          "The bounds that must hold again after an event; those of /objective replace them.");
  f.field("names", names, "Names for the events, in place of their descriptions.");
  f.field(
      "ends_run", ends_run,
      "The run ends before its /duration once the last event has settled, or certainly will not.");
}

}  // namespace shardsim
