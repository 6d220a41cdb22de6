# What assay::checkers links. Also installed, so that a user's project finds these on its own machine.
find_package(Threads REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
if(NOT TARGET assay::compression)
  # Archives are preferred because the programs that run on nodes are static.
  find_path(ASSAY_ZLIB_INCLUDE zlib.h REQUIRED)
  find_library(ASSAY_ZLIB_LIBRARY NAMES libz.a z REQUIRED)
  find_path(ASSAY_ZSTD_INCLUDE zstd.h REQUIRED)
  find_library(ASSAY_ZSTD_LIBRARY NAMES libzstd.a zstd REQUIRED)
  add_library(assay::compression INTERFACE IMPORTED)
  target_include_directories(assay::compression INTERFACE ${ASSAY_ZLIB_INCLUDE} ${ASSAY_ZSTD_INCLUDE})
  target_link_libraries(assay::compression INTERFACE ${ASSAY_ZLIB_LIBRARY} ${ASSAY_ZSTD_LIBRARY})
endif()
