#include "sim/tools/output/event_text.h"

#include <fmt/format.h>

#include <array>

#include "sim/config/quantities.h"
#include "sim/scenario/timed_events.h"

namespace shardsim {

std::string describe_event(const EventConfig& event) {
  return event_action_text(event) + " at " + text_of(event.at) +
         (event.lasting ? " for " + text_of(*event.lasting) : "") +
         (event.restarted.size() > 1
              ? " each, " + text_of(event.restart_wait.value_or(Duration{0})) + " apart"
              : "");
}

std::string describe_random_fault(const FaultConfig& fault) {
  constexpr std::array kUnits{"node", "rack", "zone", "region"};
  constexpr std::array kModes{"crashes", "crashes with disk loss", "pauses", "slowdowns",
                              "isolations"};
  return fmt::format(
      "random {} {} (MTBF {}, MTTR {})", kUnits.at(static_cast<std::size_t>(fault.of)),
      kModes.at(static_cast<std::size_t>(fault.what)), text_of(fault.mtbf.value_or(Duration{})),
      text_of(fault.mttr.value_or(Duration{})));
}

}  // namespace shardsim
