# Copies React as ES modules, so that esbuild can leave out what the pages don't use. From the
# CommonJS originals it has to keep everything, which costs 2.5 KB after compression.
#
# Writes the copies into FOLDER, and sets RESULT to esbuild's flags for them. This works for
# Debian's React, whose files have one statement on each line. Any other is bundled as it is.
function(copy_react_as_modules node_path folder result)
    set(${result} "" PARENT_SCOPE)
    set(flags "")
    foreach(import react react-dom/client scheduler)
        string(REPLACE "/client" "" package ${import})
        set(original ${node_path}/${package}/cjs/${package}.production.min.js)
        if(NOT EXISTS ${original})
            return()
        endif()
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${original})
        file(READ ${original} code)

        string(REGEX REPLACE "\nvar ([A-Za-z]+) = require\\(('[a-z]+')\\)"
            "\nimport * as \\1 from \\2" code "${code}")
        string(REGEX REPLACE "\nvar [A-Za-z]+__namespace = [^\n]*" "" code "${code}")
        string(REPLACE "__namespace." "." code "${code}")
        # This is the only export that gets its value later.
        string(REPLACE "\nexports.unstable_now = void 0" "\nexport let unstable_now" code "${code}")
        string(REPLACE "exports.unstable_now" "unstable_now" code "${code}")
        string(REGEX REPLACE "\nexports\\.([A-Za-z_]+) = ([A-Za-z0-9_$]+)"
            "\nexport { \\2 as \\1 }" code "${code}")
        # React's browser extension still works in watch mode, which uses the originals.
        string(REGEX REPLACE "\ninjectIntoDevTools\\([^)]*\\)" "" code "${code}")

        if(code MATCHES "exports\\.[A-Za-z_]+ ?=")
            return()
        endif()
        file(WRITE ${folder}/${package}.js "${code}")
        list(APPEND flags --alias:${import}=${folder}/${package}.js)
    endforeach()
    set(${result} ${flags} PARENT_SCOPE)
endfunction()
