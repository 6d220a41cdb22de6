# The compiler's flags, the same for every folder.
find_path(FMT_INCLUDE fmt/format.h REQUIRED)
include_directories(${PROJECT_SOURCE_DIR})
include_directories(SYSTEM ${FMT_INCLUDE})
add_compile_definitions(ASSAY_VERSION="${PROJECT_VERSION}" BOOST_ASIO_NO_DEPRECATED
                        BOOST_PROCESS_V2_SEPARATE_COMPILATION BOOST_ASIO_SEPARATE_COMPILATION
                        BOOST_BEAST_SEPARATE_COMPILATION)
add_compile_options(-Wall -Wextra -Wno-missing-field-initializers -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # False alarms of g++ 12: on string + string, on files of a unit, and on inlined optionals.
  add_compile_options(-Wno-restrict -Wno-subobject-linkage -Wno-maybe-uninitialized)
endif()

if(ASSAY_SANITIZE)
  add_compile_options(-fsanitize=${ASSAY_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all -O1)
  add_link_options(-fsanitize=${ASSAY_SANITIZE})
endif()
if(ASSAY_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)  # the libraries count coverage too
endif()

find_program(CCACHE ccache)
if(CCACHE)
  # A fresh clone in another folder finds what was compiled in an earlier one. ccache requires the
  # sloppiness for precompiled headers.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
                                  CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
endif()
