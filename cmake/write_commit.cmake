# Writes commit.cpp: cmake -D SOURCE=FOLDER -D GIT=PROGRAM -D OUT=FILE -P cmake/write_commit.cmake
# A `git archive` export has no history but records its commit in commit.txt. If neither is available,
# the commit is empty.
file(STRINGS ${SOURCE}/cmake/commit.txt commit)
if(commit MATCHES "Format:")
  set(commit)
  if(GIT AND EXISTS ${SOURCE}/.git)
    execute_process(COMMAND ${GIT} rev-parse HEAD WORKING_DIRECTORY ${SOURCE}
                    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  endif()
endif()
string(SUBSTRING "${commit}" 0 10 commit)
file(WRITE ${OUT} "#include \"sim/tools/cli/commit.h\"\n\n"
                  "std::string_view shardsim::commit() { return \"${commit}\"; }\n")
