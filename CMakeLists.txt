cmake_minimum_required(VERSION 3.25)
project(keyledger VERSION 0.2.0 LANGUAGES C CXX)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

option(KEYLEDGER_TESTS "Build the tests" ON)
option(KEYLEDGER_FUZZERS "Build the fuzzers (Clang)" OFF)
option(KEYLEDGER_MODELS "Check models of protocols as a test (spin)" OFF)
option(KEYLEDGER_CONSOLE "Build the web console (esbuild, react)" ON)
option(KEYLEDGER_TCMALLOC "Give the program tcmalloc for its memory; not with a sanitizer" OFF)
option(KEYLEDGER_PRECOMPILE "Read the headers that most files include once a target, not once a file" OFF)
option(KEYLEDGER_COMMIT_STAMP "Have the program name its commit: each one links it anew" ON)
set(KEYLEDGER_CORE_OPTIONS "" CACHE STRING
    "More options for the compiler in ledger and projections, where tests spend most of their time")
set(KEYLEDGER_TOOLS_OPTIONS "" CACHE STRING
    "More options for the compiler in tools, where no time is spent but its own")

find_package(Threads REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json)
find_package(OpenSSL 3.0 REQUIRED)
find_package(ZLIB REQUIRED)
# Without a version: these two say that they are compatible with their own major version alone.
find_package(RocksDB CONFIG REQUIRED)
find_package(CapnProto CONFIG REQUIRED)
find_package(spdlog CONFIG REQUIRED)
find_package(simdjson CONFIG REQUIRED)
find_package(prometheus-cpp CONFIG REQUIRED)
find_package(tomlplusplus CONFIG REQUIRED)
find_package(CLI11 CONFIG REQUIRED)
find_package(yaml-cpp CONFIG REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(sodium REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(utf8proc REQUIRED IMPORTED_TARGET libutf8proc)
find_library(cctz_library cctz REQUIRED)  # Debian 12 has no CMake or pkg-config file for it
if(KEYLEDGER_TCMALLOC)
    pkg_check_modules(tcmalloc REQUIRED IMPORTED_TARGET libtcmalloc_minimal)
endif()

# Two warnings that are false in a batch of files (CMAKE_UNITY_BUILD): a local variable with the name of another
# file's global one, and GCC's about types that only one file knows, which it takes for a header's.
set(batch_warnings
    "$<IF:$<COMPILE_LANG_AND_ID:CXX,GNU>,-Wno-shadow;-Wshadow=local;-Wno-subobject-linkage,-Wno-shadow>")

# What every target of this project is held to; nothing below repeats it. Asserts stay on: no preset
# defines NDEBUG. The -Wno flags silence warnings that GCC gives falsely under optimisation, the last one
# from GCC 13 on, and one about fences inside Asio.
add_library(project_options INTERFACE)
target_compile_features(project_options INTERFACE cxx_std_20)
target_compile_options(project_options INTERFACE -Wall -Wextra -Wpedantic -Wconversion -Wshadow
    $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds;-Wno-restrict;-Wno-stringop-overflow;-Wno-stringop-overread;-Wno-tsan>
    $<$<AND:$<CXX_COMPILER_ID:GNU>,$<VERSION_GREATER_EQUAL:$<CXX_COMPILER_VERSION>,13>>:-Wno-maybe-uninitialized>
    "$<$<BOOL:${CMAKE_UNITY_BUILD}>:${batch_warnings}>")
target_include_directories(project_options INTERFACE ${PROJECT_SOURCE_DIR})

# For folders and targets that no fuzzer tries: they need not count their branches.
set(unfuzzed $<$<BOOL:${KEYLEDGER_FUZZERS}>:-fno-sanitize=fuzzer-no-link>)

# Headers that most files of a target include: those of other projects, and of ours those that it is
# built on. A build without it (dev) finds an include that is missing.
function(precompile target)
    if(KEYLEDGER_PRECOMPILE)
        target_precompile_headers(${target} PRIVATE ${ARGN})
        # Without it ccache can't tell what a precompiled header was made from.
        target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>)
    endif()
endfunction()
function(precompile_as other)
    if(KEYLEDGER_PRECOMPILE)
        foreach(target IN LISTS ARGN)
            target_precompile_headers(${target} REUSE_FROM ${other})
            target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>)
        endforeach()
    endif()
endfunction()

# All presets but dev compile the files of a target in batches (CMAKE_UNITY_BUILD), which read each header and
# instantiate each template once. This takes files out of the batches whose names in anonymous namespaces
# clash with those of others.
function(compile_alone)
    set_source_files_properties(${ARGN} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()
set(standard_headers
    <algorithm> <array> <chrono> <functional> <map> <memory> <mutex> <optional> <string> <string_view>
    <unordered_map> <utility> <variant> <vector>)
set(net_headers
    <boost/asio/awaitable.hpp> <boost/asio/co_spawn.hpp> <boost/asio/io_context.hpp> <boost/asio/post.hpp>
    <boost/asio/steady_timer.hpp> <boost/asio/use_awaitable.hpp> <spdlog/spdlog.h>)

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
