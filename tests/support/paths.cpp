#include "tests/support/paths.h"

namespace shardsim {

const char* const kSourceDir = SHARDSIM_SOURCE_DIR;
const char* const kBinaryPath = SHARDSIM_BINARY;

}  // namespace shardsim
