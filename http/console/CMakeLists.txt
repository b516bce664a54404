# The web console and the customer portal: esbuild bundles the sources of each, and pack_console
# makes one document of them.

if(NOT KEYLEDGER_CONSOLE)
    add_library(http_console STATIC compression.cpp page.cpp no_console.cpp)
else()
    find_program(ESBUILD esbuild REQUIRED)
    find_library(ZOPFLI zopfli REQUIRED)
    # Where Debian installs React. Elsewhere, what NODE_PATH names.
    set(KEYLEDGER_NODE_PATH /usr/share/nodejs CACHE PATH "The folder that holds react and react-dom")
    set(bundle ${CMAKE_CURRENT_BINARY_DIR}/bundle)
    file(GLOB_RECURSE web_sources CONFIGURE_DEPENDS web/*.ts web/*.tsx web/*.css web/*.json)
    # The Connect screen imports the gateways' recipes and the libraries' examples as text, from
    # `recipes/`. The top CMakeLists.txt hands in that folder and its files.
    list(APPEND web_sources ${recipe_files})
    file(STRINGS text_loaders.txt text_loaders)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS text_loaders.txt)
    add_executable(pack_console pack_console.cpp)
    target_link_libraries(pack_console PRIVATE project_options PkgConfig::sodium ${ZOPFLI})
    target_compile_options(pack_console PRIVATE ${KEYLEDGER_COLD_OPTIONS})
    add_library(http_console STATIC compression.cpp page.cpp)

    set(esbuild ${CMAKE_COMMAND} -E env NODE_PATH=${KEYLEDGER_NODE_PATH} ${ESBUILD}
        --minify --charset=utf8 --target=es2022 --log-level=warning)
    set(web ${CMAKE_CURRENT_SOURCE_DIR}/web)
    include(react_modules.cmake)
    copy_react_as_modules(${KEYLEDGER_NODE_PATH} ${CMAKE_CURRENT_BINARY_DIR}/react react_aliases)
    set(make_bundle ${esbuild} --bundle "--define:process.env.NODE_ENV=\"production\""
        --tsconfig=${web}/tsconfig.build.json --inject:${web}/jsx.ts
        --outdir=${bundle} --alias:recipes=${recipes_folder} ${text_loaders} ${react_aliases})

    set(shortened -DNODE_PATH=${KEYLEDGER_NODE_PATH} -DWEB=${web}
        -P ${CMAKE_CURRENT_SOURCE_DIR}/bundle_console.cmake)
    string(JOIN "$<SEMICOLON>" portal_bundle ${make_bundle} ${web}/portal.tsx)
    set(portal_commands COMMAND ${CMAKE_COMMAND} -DBUNDLE=${portal_bundle} ${shortened})
    set(portal_scripts ${bundle}/portal.js)
    # console.tsx imports start.tsx, so their shared chunk is everything that start.tsx needs.
    string(JOIN "$<SEMICOLON>" split_bundle ${make_bundle} ${web}/console.tsx ${web}/start.tsx
        --splitting --format=esm --chunk-names=shared)
    set(console_commands
        COMMAND ${CMAKE_COMMAND} -DBUNDLE=${split_bundle} -DSHORT_NAMES=${bundle}/names.json
                ${shortened}
        COMMAND ${CMAKE_COMMAND} -DFOLDER=${bundle} -P ${CMAKE_CURRENT_SOURCE_DIR}/link_console.cmake)
    set(console_scripts ${bundle}/first.js ${bundle}/second.js)

    foreach(page console portal)
        set(source ${PROJECT_BINARY_DIR}/generated/http/${page}_document.cpp)
        add_custom_command(
            OUTPUT ${source}
            ${${page}_commands}
            COMMAND pack_console ${page}_document ${source}
                    ${web}/${page}.html ${bundle}/${page}.css ${${page}_scripts}
            DEPENDS pack_console bundle_console.cmake link_console.cmake react_modules.cmake
                    web/${page}.html ${web_sources}
            VERBATIM)
        set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS -Wno-overlength-strings)
        target_sources(http_console PRIVATE ${source})
    endforeach()
endif()
target_link_libraries(http_console PUBLIC http_messages PRIVATE ledger ZLIB::ZLIB)
