# Precompiled headers of the standard library, fmt and GoogleTest, which nearly every unit parses.
# Builds without unity leave them out, so that a missing #include still shows there.
if(ASSAY_PROGRAMS AND CMAKE_UNITY_BUILD AND NOT ASSAY_SANITIZE)
  set(headers algorithm array chrono cmath deque filesystem fstream functional map memory optional set span
              sstream string string_view thread unordered_map unordered_set variant vector checkers/base/formatting.h)
  list(TRANSFORM headers REPLACE ".+" "<\\0>")
  file(CONFIGURE OUTPUT empty.cc CONTENT "")
  add_library(library_headers OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/empty.cc)
  target_precompile_headers(library_headers PRIVATE ${headers})
  if(GTest_FOUND)
    add_library(test_headers OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/empty.cc)
    target_precompile_headers(test_headers PRIVATE ${headers} <gmock/gmock.h>)
    target_link_libraries(test_headers PRIVATE GTest::gmock)
    target_compile_options(test_headers PRIVATE -O0)
  endif()
endif()

# assay_precompiled(TARGET library_headers|test_headers). A file that has options of its own needs
# SKIP_PRECOMPILE_HEADERS.
function(assay_precompiled target headers)
  if(TARGET ${headers})
    target_precompile_headers(${target} REUSE_FROM ${headers})
  endif()
endfunction()
