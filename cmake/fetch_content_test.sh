#!/bin/sh
# Builds the counter example in a project that fetches this repository's last commit.
set -eux
root=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cp "$root"/checkers/models/example/* .
cat >CMakeLists.txt <<END
cmake_minimum_required(VERSION 3.25)
project(counter LANGUAGES CXX)
add_custom_target(tests)  # Assay leaves such names to the project
include(FetchContent)
FetchContent_Declare(assay GIT_REPOSITORY "file://$root" GIT_TAG $(git -C "$root" rev-parse HEAD))
FetchContent_MakeAvailable(assay)
add_executable(counter counter.cc)
target_link_libraries(counter PRIVATE assay::checkers)
END
cmake -G Ninja -B build -DCMAKE_BUILD_TYPE=None -DCMAKE_DISABLE_FIND_PACKAGE_Boost=ON
cmake --build build
build/counter valid.jsonl
code=0
build/counter invalid.jsonl || code=$?
test "$code" = 1
