# Puts the ready configs, and data that they need, into the program: one object with a tar file,
# which sim/tools/cli/find_configs.cpp reads. The object takes no compiler, and the program reads it only
# when it looks for a ready config.
set(embedded_most 1000000)  # a larger file is left out, and the command says where to get it
file(GLOB_RECURSE embedded RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS configs/*.json
     workloads/data/*)
list(FILTER embedded EXCLUDE REGEX "\\.schema\\.json$")
foreach(file IN LISTS embedded)
  file(SIZE ${PROJECT_SOURCE_DIR}/${file} size)
  if(size GREATER embedded_most)
    list(REMOVE_ITEM embedded ${file})
  endif()
endforeach()
list(TRANSFORM embedded PREPEND ${PROJECT_SOURCE_DIR}/ OUTPUT_VARIABLE embedded_paths)

# The linker names the symbols after the file: _binary_embedded_files_start. It is GNU's, whatever links
# the program, since LLVM's does not know the target of an object that it makes of data alone.
find_program(SHARDSIM_GNU_LINKER NAMES ld.bfd ld REQUIRED)
mark_as_advanced(SHARDSIM_GNU_LINKER)
set(embedded_tar ${PROJECT_BINARY_DIR}/embedded_files)
add_custom_command(
  OUTPUT ${embedded_tar}.o
  COMMAND ${CMAKE_COMMAND} -E tar cf ${embedded_tar} --format=gnutar --mtime=1970-01-01 ${embedded}
  COMMAND ${CMAKE_COMMAND} -E chdir ${PROJECT_BINARY_DIR} ${SHARDSIM_GNU_LINKER} -r -b binary -z noexecstack
          -o embedded_files.o embedded_files
  DEPENDS ${embedded_paths}
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
  VERBATIM)
