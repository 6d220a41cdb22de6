# cmake -DSTORES=DIR -DFILES=a.cc;b.cc -DOUT=DIR -P mutate.cmake
# Copies FILES from STORES to OUT with the edits of bugs.cmake, and writes catalog.cc beside them.
# Fails if an edit's anchor is not in its file exactly once.
cmake_minimum_required(VERSION 3.25)

foreach(file ${FILES})
  file(READ ${STORES}/${file} text)
  set_property(GLOBAL PROPERTY text_of_${file} "${text}")
endforeach()
set(bug_index -1)

macro(bug name)
  cmake_parse_arguments(B "NOT_SIMULATED" "CLASS;ROW;REPORT" "SUMMARY;TRIGGER" ${ARGN})
  if(B_UNPARSED_ARGUMENTS OR NOT "${B_CLASS} ${B_ROW} ${B_SUMMARY}" MATCHES "^[NPCRIFD] [0-9]+ [^\"\\]+$")
    message(FATAL_ERROR "planted bug ${name}: expected CLASS, ROW and a SUMMARY without quotes")
  endif()
  set(bug_name ${name})
  math(EXPR bug_index "${bug_index} + 1")
  set(simulated true)
  if(B_NOT_SIMULATED)
    set(simulated false)
  endif()
  string(APPEND catalog "    {\"${name}\", BugClass{'${B_CLASS}'}, ${B_ROW}, ${simulated}, \"${B_SUMMARY}\"},\n")
endmacro()

# Puts BEFORE, CODE and AFTER in place of ANCHOR. Every line keeps its number, so that a failed
# check reads as it does in the correct store.
function(edit file anchor before code after)
  get_property(text GLOBAL PROPERTY text_of_${file})
  string(FIND "${text}" "${anchor}" first)
  string(FIND "${text}" "${anchor}" last REVERSE)
  if(first EQUAL -1 OR NOT first EQUAL last)
    message(FATAL_ERROR "planted bug ${bug_name} no longer applies: expected this exactly once in "
                        "${file}:\n  ${anchor}\nCorrect its entry in ${CMAKE_CURRENT_LIST_FILE}")
  endif()
  if(NOT code MATCHES "ENABLED")
    message(FATAL_ERROR "planted bug ${bug_name}: expected its code to depend on ENABLED")
  endif()
  string(REPLACE "ENABLED" "planted(${bug_index})" code "${code}")
  string(REPLACE "\n" " " code "${code}")
  string(REPLACE "${anchor}" "${before} ${code} ${after}" text "${text}")
  set_property(GLOBAL PROPERTY text_of_${file} "${text}")
endfunction()

function(insert_before file anchor code)
  edit(${file} "${anchor}" "" "${code}" "${anchor}")
endfunction()

function(insert_after file anchor code)
  edit(${file} "${anchor}" "${anchor}" "${code}" "")
endfunction()

function(replace file anchor code)
  string(REGEX REPLACE "[^\n]" "" line_breaks "${anchor}")
  edit(${file} "${anchor}" "" "${code}" "${line_breaks}")
endfunction()

include(${CMAKE_CURRENT_LIST_DIR}/bugs.cmake)

set(prologue "// Generated from bugs.cmake.\n#include \"targets/stores/raft/planted/mutant.h\"\n")
foreach(file ${FILES})
  get_property(text GLOBAL PROPERTY text_of_${file})
  file(WRITE ${OUT}/${file} "${prologue}#line 1 \"targets/stores/${file}\"\n${text}")
endforeach()
file(WRITE ${OUT}/catalog.cc "${prologue}namespace assay {\nconstexpr BugInfo kBugs[] = {\n${catalog}};\n"
                             "constinit const std::span<const BugInfo> kBugCatalog = kBugs;\n}\n")
