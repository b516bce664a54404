cmake_minimum_required(VERSION 4.4)
# The version of everything. `tools/release --sync` copies it to the API description, the libraries and the chart.
project(keyledger VERSION 0.6.0 LANGUAGES C CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # There are none, and the scan would preprocess each batch twice.
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

option(CMAKE_UNITY_BUILD "Compile the files of a target in batches" ON)
option(KEYLEDGER_TESTS "Build the tests" ON)
option(KEYLEDGER_FUZZERS "Build the fuzzers (Clang)" OFF)
option(KEYLEDGER_FUZZ_COMPARISONS "Let the fuzzers see the operands of comparisons" OFF)
option(KEYLEDGER_CONSOLE "Build the web console (esbuild, react)" ON)
option(KEYLEDGER_TCMALLOC "Give the program tcmalloc for its memory; not with a sanitizer" OFF)
option(KEYLEDGER_COMMIT_STAMP "Have the program name its commit: each one links it anew" ON)
set(KEYLEDGER_CORE_OPTIONS "" CACHE STRING
    "More options for the compiler in ledger and projections, where tests spend most of their time")
set(KEYLEDGER_TEST_OPTIONS "" CACHE STRING "More options for the compiler in the code of tests")
set(KEYLEDGER_TOOLS_OPTIONS "" CACHE STRING
    "More options for the compiler in tools, where no time is spent but its own")
set(KEYLEDGER_COLD_OPTIONS "" CACHE STRING
    "More options for the compiler in the files that tools/hot_files.txt leaves out")
option(KEYLEDGER_FOLDER_BATCHES "Compile one batch for each folder of the program" OFF)

include(tools/standard_library.cmake)

find_package(Threads REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json)
find_package(OpenSSL 3.0 REQUIRED)
find_package(ZLIB REQUIRED)
# Without a version: these two say that they are compatible with their own major version alone.
find_package(RocksDB CONFIG REQUIRED)
find_package(CapnProto CONFIG REQUIRED)
if(CapnProto_VERSION VERSION_LESS 1.0.1)
    target_compile_options(CapnProto::capnp INTERFACE
        "SHELL:-include ${PROJECT_SOURCE_DIR}/ledger/stored/capnp_prelude.hpp")
endif()
find_package(spdlog CONFIG REQUIRED)
find_package(simdjson CONFIG REQUIRED)
find_package(prometheus-cpp CONFIG REQUIRED)
find_package(tomlplusplus CONFIG REQUIRED)
find_package(CLI11 CONFIG REQUIRED)
find_package(pugixml CONFIG REQUIRED)
find_package(absl CONFIG REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(sodium REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(password_hashes REQUIRED IMPORTED_TARGET libargon2 libxcrypt)
pkg_check_modules(cjose REQUIRED IMPORTED_TARGET cjose)
pkg_check_modules(utf8proc REQUIRED IMPORTED_TARGET libutf8proc)
pkg_check_modules(yaml REQUIRED IMPORTED_TARGET yaml-0.1)
if(KEYLEDGER_TCMALLOC)
    pkg_check_modules(tcmalloc REQUIRED IMPORTED_TARGET libtcmalloc_minimal)
endif()

# Two warnings that are false in a batch of files (CMAKE_UNITY_BUILD): a local variable with the name of another
# file's global one, and GCC's about types that only one file knows, which it takes for a header's.
set(batch_warnings
    "$<IF:$<COMPILE_LANG_AND_ID:CXX,GNU>,-Wno-shadow;-Wshadow=local;-Wno-subobject-linkage,-Wno-shadow>")

# What every target of this project is held to; nothing below repeats it. Asserts stay on: no preset
# defines NDEBUG. The -Wno flags silence warnings that GCC gives falsely under optimisation, and one about
# fences inside Asio.
add_library(project_options INTERFACE)
target_compile_options(project_options INTERFACE -Wall -Wextra -Wpedantic -Wconversion -Wshadow
    $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds;-Wno-restrict;-Wno-stringop-overflow;-Wno-stringop-overread;-Wno-tsan>
    $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>
    "$<$<BOOL:${CMAKE_UNITY_BUILD}>:${batch_warnings}>")
# Debian 12's Abseil includes <ciso646>, which warns that it has left the standard.
target_compile_options(project_options INTERFACE -Wno-cpp)
target_include_directories(project_options INTERFACE ${PROJECT_SOURCE_DIR})
# A batch includes its files by absolute paths. With `__FILE__` relative, ccache still finds it in another
# checkout, by its preprocessed text. ccache's depend mode would skip that step.
target_compile_options(project_options INTERFACE -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)

# Every node must replay a ledger to the same tables. On Arm, `char` is unsigned by default, and the compiler
# fuses multiplications with additions, which rounds differently.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    add_compile_options(-fsigned-char -ffp-contract=off -Wno-psabi)
endif()

# Fuzzers are guided by branch counters. Tracing comparisons as well finds more in a long run, but slows
# down every other test of the same build, so it is an option.
if(KEYLEDGER_FUZZERS)
    set(coverage inline-8bit-counters,pc-table,trace-cmp)
    add_compile_options(-fsanitize-coverage=${coverage})
    if(NOT KEYLEDGER_FUZZ_COMPARISONS)
        add_compile_options(-fno-sanitize-coverage=trace-cmp)
    endif()
    set(unfuzzed -fno-sanitize-coverage=${coverage})  # for folders that no fuzzer reaches
endif()

# Gives the branch counters back to targets in such a folder.
function(instrument_for_fuzzers)
    foreach(target IN LISTS ARGN)
        get_target_property(options ${target} COMPILE_OPTIONS)
        list(REMOVE_ITEM options ${unfuzzed})
        set_target_properties(${target} PROPERTIES COMPILE_OPTIONS "${options}")
    endforeach()
endfunction()

include(tools/batches.cmake)

# What lower layers need from tools/, which they don't name themselves.
set(KEYLEDGER_GO ${PROJECT_SOURCE_DIR}/tools/run-go CACHE FILEPATH "The Go for the Raft engine")
set(go_pins ${PROJECT_SOURCE_DIR}/tools/packages/build-go.txt)
set(recipes_folder ${PROJECT_SOURCE_DIR}/tools)
file(GLOB_RECURSE recipe_files CONFIGURE_DEPENDS ${recipes_folder}/gateways/*)
foreach(example go/example/main.go python/example.py typescript/example.mjs)
    list(APPEND recipe_files ${recipes_folder}/clients/${example})
endforeach()

# In the order of the layers: each may use those before it.
add_subdirectory(ledger)
add_subdirectory(projections)
add_subdirectory(replication)
add_subdirectory(http)
add_subdirectory(tools)

add_subdirectory(tools/packaging)

if(KEYLEDGER_TESTS OR KEYLEDGER_FUZZERS)
    enable_testing()
    add_subdirectory(tests)
endif()
