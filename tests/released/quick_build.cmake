# Makes a released commit cheap to compile, without a change to its sources. `build` has CMake include this after
# the commit's project().
#
# A compiler spends about ten seconds on the headers and templates of almost any file. So the files of all
# targets are included into three, `core`, `server` and `tools`. COMMIT.cmake settles the clashes among them.
# A commit with a unity build of its own keeps it, and its COMMIT.cmake may enlarge the batches.

set(released_folder ${CMAKE_CURRENT_LIST_DIR})

# For COMMIT.cmake: names in the file's anonymous namespace that get a suffix, since others have them too.
function(rename file)
    set_property(GLOBAL PROPERTY renamed:${file} ${ARGN})
endfunction()

# For COMMIT.cmake: files that go into another batch than that of their folder; `none` leaves them in their target.
function(move_to batch)
    foreach(file IN LISTS ARGN)
        set_property(GLOBAL PROPERTY batch:${file} ${batch})
    endforeach()
endfunction()

# For COMMIT.cmake: files that overload a header's function in their anonymous namespace, which hides that function
# from the files after them.
function(put_last)
    set_property(GLOBAL PROPERTY last_files ${ARGN})
endfunction()

function(batch_of file result)
    get_property(batch GLOBAL PROPERTY batch:${file})
    if(batch)
        set(${result} ${batch} PARENT_SCOPE)
    elseif(file MATCHES "^(ledger|projections)/")
        set(${result} core PARENT_SCOPE)
    elseif(file MATCHES "^(replication|http)/")
        set(${result} server PARENT_SCOPE)
    else()
        set(${result} tools PARENT_SCOPE)
    endif()
endfunction()

function(add_to_batch batch file)
    set(text "#include \"${file}\"\n")
    get_property(names GLOBAL PROPERTY renamed:${file})
    if(names)
        string(MAKE_C_IDENTIFIER ${file} suffix)
        foreach(name IN LISTS names)
            set(text "#define ${name} ${name}_${suffix}\n${text}#undef ${name}\n")
        endforeach()
        # Its headers come first, out of the macros' reach.
        file(STRINGS ${PROJECT_SOURCE_DIR}/${file} includes REGEX "^#include")
        list(JOIN includes "\n" includes)
        set(text "${includes}\n${text}")
    endif()
    get_property(last_files GLOBAL PROPERTY last_files)
    if(file IN_LIST last_files)
        set_property(GLOBAL APPEND_STRING PROPERTY end:${batch} "${text}")
    else()
        set_property(GLOBAL APPEND_STRING PROPERTY text:${batch} "${text}")
    endif()
    set_property(GLOBAL APPEND PROPERTY batches ${batch})
endfunction()

# Leaves the target with its generated files, and gives the program what the others need to compile.
function(take_files_of target)
    get_target_property(folder ${target} SOURCE_DIR)
    file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${folder})
    get_target_property(sources ${target} SOURCES)
    set(kept ${PROJECT_BINARY_DIR}/empty.cpp)
    foreach(source IN LISTS sources)
        batch_of(${folder}/${source} batch)
        if(IS_ABSOLUTE ${source} OR batch STREQUAL none)
            list(APPEND kept ${source})
        else()
            add_to_batch(${batch} ${folder}/${source})
        endif()
    endforeach()
    set_property(TARGET ${target} PROPERTY SOURCES ${kept})
    if(NOT target STREQUAL keyledger)
        get_target_property(libraries ${target} LINK_LIBRARIES)
        set_property(TARGET keyledger APPEND PROPERTY LINK_LIBRARIES ${target} ${libraries})
    endif()
endfunction()

function(compile_in_batches)
    include(${released_folder}/${RELEASED_COMMIT}.cmake)
    if(CMAKE_UNITY_BUILD)
        return()
    endif()
    file(CONFIGURE OUTPUT empty.cpp CONTENT "")
    foreach(layer ledger projections replication http tools)
        get_directory_property(targets DIRECTORY ${layer} BUILDSYSTEM_TARGETS)
        list(FILTER targets EXCLUDE REGEX "_schema$")
        foreach(target IN LISTS targets)
            get_target_property(type ${target} TYPE)
            if(type STREQUAL STATIC_LIBRARY OR target STREQUAL keyledger)
                take_files_of(${target})
            endif()
        endforeach()
    endforeach()
    get_property(batches GLOBAL PROPERTY batches)
    list(REMOVE_DUPLICATES batches)
    foreach(batch IN LISTS batches)
        get_property(text GLOBAL PROPERTY text:${batch})
        get_property(end GLOBAL PROPERTY end:${batch})
        file(CONFIGURE OUTPUT ${batch}.cpp CONTENT "${text}${end}")
        target_sources(keyledger PRIVATE ${PROJECT_BINARY_DIR}/${batch}.cpp)
    endforeach()
endfunction()

# The targets exist only once the commit's own CMakeLists.txt has been read.
cmake_language(DEFER CALL compile_in_batches)
