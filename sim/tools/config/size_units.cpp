#include "sim/tools/config/size_units.h"

#include "sim/tools/config/resolver.h"
#include "sim/tools/config/shorthands.h"

namespace shardsim {

SizeUnits size_units_of(const ConfigFile& config) {
  if (!config.resolution) return SizeUnits::binary;
  for (const char* setting : {"/cluster/node/disk/size", "/cluster/node/disk", kDataSizeSetting,
                              "/cluster/node/memory"}) {
    const JsonValue* size = value_at(config.resolution->first.config, setting);
    if (size != nullptr && size->is_string() && size->text.ends_with('B'))
      return size->text.ends_with("iB") ? SizeUnits::binary : SizeUnits::decimal;
  }
  return SizeUnits::binary;
}

}  // namespace shardsim
