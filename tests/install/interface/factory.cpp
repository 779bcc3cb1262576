#include <workloads/factory.h>

namespace factory_example {

using namespace shardsim;

bool has_parts() {
  return !built_in_workload_parts().empty() && make_built_in_workload_factory() != nullptr;
}

}  // namespace factory_example
