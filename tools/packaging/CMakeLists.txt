# What `cmake --install` puts where. The packages are made of the same files, also from a program that was
# built before, and then this is a project of its own:
#
#     cmake -S tools/packaging -B DIR -DKEYLEDGER_PROGRAM=FILE && cmake --install DIR --prefix /usr
cmake_minimum_required(VERSION 4.4)
if(NOT PROJECT_NAME)
    set(CMAKE_INSTALL_LIBDIR lib)  # asked for by GNUInstallDirs, which has no compiler here to find it by
    project(keyledger LANGUAGES NONE)
endif()
include(GNUInstallDirs)

if(TARGET keyledger)
    # The compiler's libraries are newer than the system's, and may lie in build/.
    foreach(name IN ITEMS libstdc++.so.6 libgcc_s.so.1)
        ask_gcc(-print-file-name=${name} library)
        file(REAL_PATH ${library} library)
        install(FILES ${library} DESTINATION lib/keyledger RENAME ${name})
    endforeach()
    # One search path serves before and after installing, and is then cut short. To switch between two, CMake
    # would pad the first with empty entries, which make the loader search the current folder.
    set_target_properties(keyledger PROPERTIES BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH_USE_LINK_PATH ON
        INSTALL_RPATH "$ORIGIN/../lib/keyledger;${standard_library_folder}")
    install(TARGETS keyledger RUNTIME)
    install(CODE "file(RPATH_SET FILE \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}/keyledger\"
        NEW_RPATH [[$ORIGIN/../lib/keyledger]])")
    set(program $<TARGET_FILE:keyledger>)
else()
    install(PROGRAMS ${KEYLEDGER_PROGRAM} DESTINATION ${CMAKE_INSTALL_BINDIR} RENAME keyledger)
    set(program ${KEYLEDGER_PROGRAM})
endif()

# The manual and the completion are what the program says of itself, and the units name where it is
# installed: all are made when that is known.
get_filename_component(top ${CMAKE_CURRENT_SOURCE_DIR}/../.. ABSOLUTE)
set(made ${CMAKE_CURRENT_BINARY_DIR}/made)
install(CODE "
    set(program \"${program}\")
    set(made \"${made}\")
    file(GLOB units \"${top}/tools/*.service\")
    set(program_folder \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}\")
    include(\"${CMAKE_CURRENT_SOURCE_DIR}/made_files.cmake\")")
install(FILES ${made}/keyledger.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(DIRECTORY ${made}/units/ DESTINATION lib/systemd/system)
install(FILES ${made}/completion.bash
    DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME keyledger)
install(FILES ${made}/completion.zsh
    DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/site-functions RENAME _keyledger)
install(FILES ${made}/completion.fish
    DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d RENAME keyledger.fish)

install(FILES keyledger.toml ../verify_export.py
    DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples)
install(FILES ../../LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR})

# The manual and the files that it links to keep their paths, so that the links work.
file(GLOB pages ${top}/*.md)
file(GLOB_RECURSE waiting ${top}/docs/* ${top}/tools/gateways/* ${top}/tools/profiles/*)
list(APPEND waiting ${pages})
set(installed "")
while(waiting)
    list(POP_FRONT waiting file)
    file(RELATIVE_PATH name ${top} ${file})
    if(name IN_LIST installed OR NOT EXISTS ${file} OR IS_DIRECTORY ${file}
            OR name MATCHES "^(tests/|\\.)|\\.(key|pem|pyc)$")
        continue()
    endif()
    list(APPEND installed ${name})
    get_filename_component(folder ${name} DIRECTORY)
    install(FILES ${top}/${name} DESTINATION ${CMAKE_INSTALL_DOCDIR}/${folder})
    if(name MATCHES "\\.md$")
        file(READ ${file} text)
        string(REPLACE "](" "<link>" text "${text}")  # a bracket would break CMake's lists
        string(REGEX MATCHALL "<link>[A-Za-z0-9_./-]+" links "${text}")
        list(TRANSFORM links REPLACE "<link>" "${top}/${folder}/")
        list(APPEND waiting ${links})
    endif()
endwhile()
