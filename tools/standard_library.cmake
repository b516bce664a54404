# Gives every build the C++ library of GCC 16, which is newer than the system's.

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    set(gcc ${CMAKE_CXX_COMPILER})
else()
    find_program(gcc g++ REQUIRED NO_CACHE)
endif()

function(ask_gcc option result)
    execute_process(COMMAND ${gcc} ${option} OUTPUT_VARIABLE ${result}
        OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    return(PROPAGATE ${result})
endfunction()

function(folder_of_gcc_file name result)
    ask_gcc(-print-file-name=${name} path)
    file(REAL_PATH ${path} path)
    cmake_path(GET path PARENT_PATH ${result})
    return(PROPAGATE ${result})
endfunction()

ask_gcc(-dumpfullversion gcc_version)
if(gcc_version VERSION_LESS 16)
    message(FATAL_ERROR "keyledger needs GCC 16 or later, and ${gcc} is ${gcc_version}. "
        "tools/serve and tools/test fetch it; see docs/start/install.md.")
endif()

folder_of_gcc_file(libstdc++.so standard_library_folder)
list(APPEND CMAKE_BUILD_RPATH ${standard_library_folder})

# By itself, Clang finds only a GCC that is installed in /usr.
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    folder_of_gcc_file(libgcc.a gcc_folder)
    add_compile_options(--gcc-install-dir=${gcc_folder})
    add_link_options(--gcc-install-dir=${gcc_folder} -L${standard_library_folder})
endif()

# conda-forge's GCC is configured for a glibc that has no pthread_cond_clockwait. Its condition variables would then
# time out by the wall clock, and setting that back by an hour would stop every periodic thread for an hour.
add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)

# Unlike Debian's GCC, it also links without the ID by which a debugger matches a core file to its program.
add_link_options(LINKER:--build-id)
