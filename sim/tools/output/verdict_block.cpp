#include "sim/tools/output/verdict_block.h"

namespace shardsim {

void add_supporting_line(Document& doc, const std::string& line) {
  constexpr std::size_t kMaxLabelWidth = 13;
  const std::size_t label = line.find(": ");
  if (label > kMaxLabelWidth) {
    doc.note(line, Verbosity::quiet);
  } else {
    doc.value(line.substr(0, label), line.substr(label + 2), Verbosity::quiet);
  }
}

std::size_t start_of_final_command(const std::string& line) {
  if (line.ends_with('.')) return std::string::npos;
  const std::size_t colon = line.find(line.contains("Cause: ") ? ": --set " : ": shardsim ");
  return colon == std::string::npos ? colon : colon + 2;
}

}  // namespace shardsim
