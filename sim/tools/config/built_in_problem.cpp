#include "sim/tools/config/built_in_problem.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "sim/tools/config/program_files.h"

namespace shardsim {

JsonValue built_in_config_of_system(std::string_view system) {
  const std::string path = fmt::format("configs/{0}/{0}.json", system);
  const auto file = std::ranges::find(embedded_files(), path, &EmbeddedFile::path);
  return file == embedded_files().end() ? JsonValue::of_object() : parse_json(file->text, path);
}

}  // namespace shardsim
