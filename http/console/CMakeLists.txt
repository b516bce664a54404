# The web console and the customer portal: esbuild bundles the sources of each, and pack_console
# makes one document of them.

if(NOT KEYLEDGER_CONSOLE)
    add_library(http_console STATIC page.cpp no_console.cpp)
else()
    find_program(ESBUILD esbuild REQUIRED)
    find_library(ZOPFLI zopfli REQUIRED)
    # Where Debian installs React. Elsewhere, what NODE_PATH names.
    set(KEYLEDGER_NODE_PATH /usr/share/nodejs CACHE PATH "The folder that holds react and react-dom")
    set(bundle ${CMAKE_CURRENT_BINARY_DIR}/bundle)
    file(GLOB_RECURSE web_sources CONFIGURE_DEPENDS web/*.ts web/*.tsx web/*.js web/*.css)
    add_executable(pack_console pack_console.cpp)
    target_link_libraries(pack_console PRIVATE project_options PkgConfig::sodium ${ZOPFLI})
    add_library(http_console STATIC page.cpp)
    set(esbuild_options --bundle --minify --charset=utf8 --target=es2022 --log-level=warning)

    # The console must stay below 110 kB compressed. Minified on its own, React doesn't use up the
    # short names, and its internal fields can be shortened without touching those of our code.
    include(react_internals.cmake)
    list(JOIN react_internals "|" react_internals)
    add_custom_command(
        OUTPUT ${bundle}/react.js
        COMMAND ${CMAKE_COMMAND} -E env NODE_PATH=${KEYLEDGER_NODE_PATH} ${ESBUILD}
                ${CMAKE_CURRENT_SOURCE_DIR}/web/view/react_bundle.js ${esbuild_options}
                "--define:process.env.NODE_ENV=\"production\""
                --define:__REACT_DEVTOOLS_GLOBAL_HOOK__=undefined
                "--mangle-props=^(${react_internals})$" --outfile=${bundle}/react.js
        DEPENDS web/view/react_bundle.js react_internals.cmake
        VERBATIM)

    foreach(page console portal)
        set(web ${CMAKE_CURRENT_SOURCE_DIR}/web/${page})
        set(source ${PROJECT_BINARY_DIR}/generated/http/${page}_document.cpp)
        add_custom_command(
            OUTPUT ${source}
            COMMAND ${ESBUILD} ${web}.tsx ${esbuild_options} --outdir=${bundle}
                    --alias:react=./web/view/react.js --alias:react-dom/client=./web/view/react.js
                    --inject:./web/view/jsx.js --jsx-factory=jsxElement --jsx-fragment=JsxFragment
            COMMAND ${CMAKE_COMMAND} -E cat ${bundle}/react.js ${bundle}/${page}.js
                    > ${bundle}/${page}_whole.js
            COMMAND pack_console ${web}.html ${bundle}/${page}.css ${bundle}/${page}_whole.js
                    ${page}_document ${source}
            DEPENDS pack_console ${bundle}/react.js ${web}.html ${web_sources}
            WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
            VERBATIM)
        set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS -Wno-overlength-strings)
        target_sources(http_console PRIVATE ${source})
    endforeach()
endif()
target_link_libraries(http_console PUBLIC http_messages PRIVATE ledger)
