# Precompiled library headers for the sanitizer builds, which otherwise parse and instantiate the same
# templates in every unit. They hide a missing #include, which the g++ build still finds.
option(SHARDSIM_PRECOMPILE "Precompile library headers; needs clang, Ninja and the build type Debug" OFF)

# use_precompiled_header(TARGET GROUP NAME HEADER OPTION...) makes a unity unit start with NAME.pch. The
# first call with a NAME precompiles HEADER with the target's flags and OPTION... All units that share it must
# have that optimization level.
function(use_precompiled_header target group name header)
  if(NOT SHARDSIM_PRECOMPILE)
    return()
  endif()
  set(pch ${CMAKE_CURRENT_BINARY_DIR}/${name}.pch)
  if(NOT TARGET precompile_${name})
    separate_arguments(flags NATIVE_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_DEBUG}")
    set(compile ${CMAKE_CXX_COMPILER} ${flags} $<TARGET_PROPERTY:${target},COMPILE_OPTIONS> ${ARGN}
                -std=c++23 -w -I${PROJECT_SOURCE_DIR}
                "-D$<JOIN:$<TARGET_PROPERTY:${target},COMPILE_DEFINITIONS>,$<SEMICOLON>-D>"
                -x c++-header ${PROJECT_SOURCE_DIR}/${header})
    # ccache hashes NAME.pch.sum instead of NAME.pch, which contains paths of the checkout.
    add_custom_command(
      OUTPUT ${pch} ${pch}.sum
      COMMAND ${compile} -E -P -dD -o ${pch}.sum
      COMMAND ${compile} -fpch-instantiate-templates -MD -MF ${pch}.d -o ${pch}
      DEPFILE ${pch}.d
      COMMAND_EXPAND_LISTS VERBATIM)
    # Without a separate target, the command would wait for the dependencies of the first one.
    add_custom_target(precompile_${name} DEPENDS ${pch})
  endif()
  set(unit ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${target}.dir/Unity/unity_${group}_cxx.cxx)
  set_property(SOURCE ${unit} APPEND PROPERTY COMPILE_OPTIONS -include-pch ${pch})
  set_property(SOURCE ${unit} APPEND PROPERTY OBJECT_DEPENDS ${pch})
endfunction()
