# The library planted_store: the sources of ${store_folders}, copied with the edits of bugs.cmake.
set(out ${CMAKE_CURRENT_BINARY_DIR}/planted)
assay_sources(originals LIBRARY ${store_folders})
list(TRANSFORM originals REPLACE "^stores/" "" OUTPUT_VARIABLE files)
list(TRANSFORM files PREPEND ${out}/ OUTPUT_VARIABLE copies)
add_custom_command(OUTPUT ${copies} ${out}/catalog.cc COMMENT "Planting bugs in a copy of the store" VERBATIM
                   COMMAND ${CMAKE_COMMAND} -DSTORES=${CMAKE_CURRENT_SOURCE_DIR}/stores "-DFILES=${files}" -DOUT=${out}
                           -P ${CMAKE_CURRENT_LIST_DIR}/mutate.cmake
                   DEPENDS ${originals} ${CMAKE_CURRENT_LIST_DIR}/mutate.cmake ${CMAKE_CURRENT_LIST_DIR}/bugs.cmake)
add_library(planted_store STATIC)
assay_add_unit(planted_store planted ${copies} ${out}/catalog.cc)
assay_precompiled(planted_store library_headers)
target_link_libraries(planted_store PUBLIC Threads::Threads)
target_compile_options(planted_store PRIVATE -Wno-misleading-indentation)  # edits share their anchor's line

assay_script_test(PlantedBugsApply 120 ${CMAKE_CURRENT_LIST_DIR}/mutate_test.sh)
