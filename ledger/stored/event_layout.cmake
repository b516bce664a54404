# Writes HEADER, which gives the type and offset of each field of SCHEMA in the terms of wire.hpp.
# The offsets are those that the schema compiler CAPNP prints. A line that this script doesn't
# understand, such as a default value, fails the build.

cmake_minimum_required(VERSION 4.4)

execute_process(COMMAND ${CAPNP} compile -ocapnp ${SCHEMA}
    OUTPUT_VARIABLE listing COMMAND_ERROR_IS_FATAL ANY)
# Semicolons and brackets have a meaning in CMake's lists.
string(REGEX REPLACE "[][; ]+" " " listing "${listing}")
string(REGEX MATCHALL "[^ \n][^\n]*" lines "${listing}")

function(snake_case name result)
    string(REGEX REPLACE "([A-Z])" "_\\1" name "${name}")
    string(TOLOWER "${name}" ${result})
    return(PROPAGATE ${result})
endfunction()

macro(add_field name type offset)
    snake_case(${name} member)
    string(REGEX REPLACE "List\\((.*)\\)" "List<\\1>" cxx_type "${type}")
    string(APPEND structs "    static constexpr Field<${cxx_type}, ${fields}, ${offset}> ${member}{};\n")
    math(EXPR fields "${fields} + 1")
endmacro()

set(field "@[0-9]+ :([A-Za-z0-9()]+) #")
set(depth 0)
foreach(line IN LISTS lines)
    if(DEFINED low_half)
        if(NOT line MATCHES "${low_half}")
            message(FATAL_ERROR "${SCHEMA}: a field xHigh must be followed by xLow, not by: ${line}")
        endif()
        unset(low_half)
    elseif(depth EQUAL 0 AND line MATCHES "^struct ([A-Za-z0-9]+) .* # ([0-9]+) bytes, ([0-9]+) ptrs")
        string(APPEND declarations "struct ${CMAKE_MATCH_1};\n")
        string(APPEND structs "\nstruct ${CMAKE_MATCH_1} {\n"
            "    static constexpr Shape shape{${CMAKE_MATCH_2} / 8, ${CMAKE_MATCH_3}};\n")
        set(fields 0)
        set(depth 1)
    elseif(depth EQUAL 1 AND line MATCHES "^([A-Za-z0-9]+)High @[0-9]+ :UInt64 # bits ([0-9]+), ([0-9]+)")
        set(low_half "^${CMAKE_MATCH_1}Low @[0-9]+ :UInt64 # bits ${CMAKE_MATCH_3},")
        add_field(${CMAKE_MATCH_1} Halves ${CMAKE_MATCH_2})
    elseif(depth EQUAL 1 AND line MATCHES "^([A-Za-z0-9]+) ${field} (bits|ptr) ([0-9]+)")
        add_field(${CMAKE_MATCH_1} "${CMAKE_MATCH_2}" ${CMAKE_MATCH_4})
    elseif(depth EQUAL 1 AND line MATCHES "^([A-Za-z0-9]+) :group {")
        set(union_name ${CMAKE_MATCH_1})
        set(depth 2)
    elseif(depth EQUAL 2 AND line MATCHES "^union { # tag bits ([0-9]+)")
        set(union_arguments ${CMAKE_MATCH_1})
        set(tag 0)
        set(depth 3)
    elseif(depth EQUAL 3 AND line MATCHES "^[A-Za-z0-9]+ ${field} ptr ([0-9]+) , union tag = ${tag}$")
        string(APPEND union_arguments ", ${CMAKE_MATCH_1}")
        set(union_pointer ${CMAKE_MATCH_2})
        math(EXPR tag "${tag} + 1")
    elseif(line STREQUAL "}")
        if(depth EQUAL 3)
            add_field(${union_name} "Union<${union_arguments}>" ${union_pointer})
        elseif(depth EQUAL 1)
            string(APPEND structs "    static constexpr std::size_t field_count = ${fields};\n};\n")
        endif()
        math(EXPR depth "${depth} - 1")
    elseif(NOT line MATCHES "^[#@$]")
        message(FATAL_ERROR "${SCHEMA}: the event codec doesn't support this line: ${line}")
    endif()
endforeach()

file(WRITE ${HEADER} "#pragma once
// Generated from event.capnp by event_layout.cmake.

#include \"ledger/stored/wire.hpp\"

namespace keyledger { inline namespace ledger { namespace schema {

using namespace wire;

${declarations}${structs}
}}}
")
