#include <sim/engine/units.h>

namespace units_example {

using namespace shardsim;

Duration time_to_send() { return transmission_time(Bytes{1'000'000}, Bandwidth{1e9}); }

}  // namespace units_example
