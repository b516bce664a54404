# How files are put together for the compiler (CMAKE_UNITY_BUILD).
#
# Most of a file's time goes into headers and templates, which a batch pays for once. So a target is one batch, and
# each further one costs about ten seconds a build.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)

set(hot_list ${CMAKE_CURRENT_LIST_DIR}/hot_files.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${hot_list})
file(STRINGS ${hot_list} hot_patterns REGEX "^[^#]")
set(hot_files "")
foreach(pattern IN LISTS hot_patterns)
    file(GLOB matches ${PROJECT_SOURCE_DIR}/${pattern})
    if(NOT matches)
        message(FATAL_ERROR "${hot_list} names ${pattern}, which is not there.")
    endif()
    list(APPEND hot_files ${matches})
endforeach()

# Takes files out of the batches.
function(compile_alone)
    set_source_files_properties(${ARGN} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()

# Gives the library's hot files a batch of their own. The global property HOT_OBJECTS lists the results.
function(batch_hot_files library)
    get_target_property(sources ${library} SOURCES)
    set(hot "")
    foreach(source IN LISTS sources)
        if("${CMAKE_CURRENT_SOURCE_DIR}/${source}" IN_LIST hot_files)
            list(APPEND hot ${source})
        endif()
    endforeach()
    if(NOT hot)
        return()
    endif()

    add_library(${library}_hot OBJECT ${hot})
    foreach(name IN ITEMS COMPILE_DEFINITIONS COMPILE_OPTIONS LINK_LIBRARIES)
        get_property(value TARGET ${library} PROPERTY ${name})
        set_property(TARGET ${library}_hot PROPERTY ${name} "${value}")
    endforeach()

    list(REMOVE_ITEM sources ${hot})
    set_property(TARGET ${library} PROPERTY SOURCES ${sources} $<TARGET_OBJECTS:${library}_hot>)
    set_property(GLOBAL APPEND PROPERTY HOT_OBJECTS $<TARGET_OBJECTS:${library}_hot>)
endfunction()

function(batch_by_folder library)
    set_target_properties(${library} PROPERTIES UNITY_BUILD_MODE GROUP)
    get_target_property(sources ${library} SOURCES)
    foreach(source IN LISTS sources)
        if(IS_ABSOLUTE ${source})  # generated
            continue()
        endif()
        cmake_path(GET source PARENT_PATH folder)
        string(MAKE_C_IDENTIFIER "in_${folder}" group)
        set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
    endforeach()
endfunction()

# Cuts libraries of the program as the preset asks. Call it when they have all their settings. A library that isn't
# named stays one batch, and is hot as a whole.
function(cut_into_batches)
    foreach(library IN LISTS ARGN)
        if(KEYLEDGER_COLD_OPTIONS)
            batch_hot_files(${library})
            target_compile_options(${library} PRIVATE ${KEYLEDGER_COLD_OPTIONS})
            # -Os copies with `rep movsb`, which on many processors takes longer to start than memcpy to finish.
            if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
                target_compile_options(${library} PRIVATE -mstringop-strategy=libcall)
            endif()
        elseif(KEYLEDGER_FOLDER_BATCHES)
            batch_by_folder(${library})
        endif()
    endforeach()
endfunction()
