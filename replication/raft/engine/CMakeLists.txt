# The Raft engine: Go behind a C header, as an archive. go.mod and go.sum pin its libraries.
set(KEYLEDGER_GO_CACHE ${PROJECT_BINARY_DIR}/gocache CACHE PATH
    "What Go has fetched and compiled; several builds can share it")
set(engine_archive ${CMAKE_CURRENT_BINARY_DIR}/raft_engine_go.a)
set(engine_go engine.go only_voter.go output.go pending.go ready.go ready_memory.go storage.go
    timer_slack.go)
set(go_target CC=cc)
if(CMAKE_CROSSCOMPILING AND CMAKE_SYSTEM_PROCESSOR STREQUAL aarch64)
    set(go_target CC=${CMAKE_C_COMPILER} GOARCH=arm64)
endif()

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS go.mod)
file(READ go.mod go_modules)
if(NOT go_modules MATCHES "go.etcd.io/raft/v3 v([0-9.]+)")
    message(FATAL_ERROR "go.mod names no version of the Raft library")
endif()
set(etcd_version ${CMAKE_MATCH_1})

# `start.c` says why the section of what is called before main is renamed.
add_custom_command(
    OUTPUT ${engine_archive}
    COMMAND ${CMAKE_COMMAND} -E env --unset=GOROOT --unset=GOFLAGS --unset=GOARCH --unset=GOOS
        GO111MODULE=on GOWORK=off GOCACHE=${KEYLEDGER_GO_CACHE}
        GOMODCACHE=${KEYLEDGER_GO_CACHE}/modules
        CGO_ENABLED=1 ${go_target} CGO_CFLAGS=-O2 CGO_LDFLAGS=
        ${KEYLEDGER_GO} build -buildmode=c-archive -mod=readonly -modcacherw -buildvcs=false
        -trimpath -gcflags=all=-dwarf=false -ldflags=-w -o ${engine_archive} .
    COMMAND ${CMAKE_OBJCOPY} --rename-section .init_array=engine_runtime ${engine_archive}
    DEPENDS ${engine_go} engine.h go.mod go.sum ${go_pins}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
    COMMENT "Building the Raft engine"
    VERBATIM)
add_custom_target(raft_engine_go DEPENDS ${engine_archive})

add_library(raft_engine STATIC start.c ../raft_library.cpp)
target_compile_definitions(raft_engine PRIVATE KEYLEDGER_ETCD_VERSION="${etcd_version}")
add_dependencies(raft_engine raft_engine_go)
target_link_libraries(raft_engine PUBLIC project_options PRIVATE ${engine_archive} Threads::Threads)
