# Turns esbuild's modules shared.js and console.js in FOLDER into the scripts first.js and second.js.
#
# Inline scripts can't import each other, so the first puts what the second imports in a global
# array, and the second copies it into constants. esbuild's own conversion makes each use a property
# access, which costs 2 KB after compression.
cmake_minimum_required(VERSION 4.4)

set(list_of_names "{([A-Za-z0-9_$, ]+)}")

# Sets `${kind}_code`, `${kind}_statement`, and `${kind}_items`, each of which is `a` or `a as b`.
function(read_module module kind pattern)
    file(READ ${FOLDER}/${module} code)
    string(REGEX MATCHALL "${pattern}" statement "${code}")
    if(NOT statement MATCHES "^${pattern}$")
        message(FATAL_ERROR "${module} must have exactly one match of ${pattern}")
    endif()
    string(REPLACE "," ";" items "${CMAKE_MATCH_1}")
    set(${kind}_code "${code}" PARENT_SCOPE)
    set(${kind}_statement "${statement}" PARENT_SCOPE)
    set(${kind}_items "${items}" PARENT_SCOPE)
endfunction()

read_module(shared.js export "export${list_of_names}")
read_module(console.js import "import${list_of_names}from\"./shared.js\"")
list(TRANSFORM export_items REPLACE " as .*" "" OUTPUT_VARIABLE variables)
list(TRANSFORM export_items REPLACE ".* as " "" OUTPUT_VARIABLE exported)
list(TRANSFORM import_items REPLACE " as .*" "" OUTPUT_VARIABLE imported)
list(TRANSFORM import_items REPLACE ".* as " "" OUTPUT_VARIABLE constants)
foreach(name ${imported})
    list(FIND exported ${name} place)
    list(GET variables ${place} variable)
    list(APPEND values ${variable})
endforeach()
list(JOIN values "," values)
list(JOIN constants "," constants)
string(REPLACE "${export_statement}" "return[${values}]" first "${export_code}")
string(REPLACE "${import_statement}" "const[${constants}]=firstScript" second "${import_code}")
file(WRITE ${FOLDER}/first.js "'use strict';const firstScript=(()=>{${first}})()")
file(WRITE ${FOLDER}/second.js "'use strict';(()=>{${second}})()")
