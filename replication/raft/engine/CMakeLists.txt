# The Raft engine: Go behind a C header, as an archive. Debian's library wants Debian's Go and GOPATH
# mode; another Go may stand first in PATH, and its GOROOT breaks this one.
find_program(ENGINE_GO go PATHS /usr/lib/go/bin NO_DEFAULT_PATH REQUIRED)
set(KEYLEDGER_GO_CACHE ${PROJECT_BINARY_DIR}/gocache CACHE PATH
    "What Go has compiled, its own library most of all; several builds can share it")
set(engine_archive ${CMAKE_CURRENT_BINARY_DIR}/raft_engine_go.a)
set(engine_go engine.go reads.go ready.go storage.go)

# `start.c` says why the section of what is called before main is renamed.
add_custom_command(
    OUTPUT ${engine_archive}
    COMMAND ${CMAKE_COMMAND} -E env --unset=GOROOT --unset=GOFLAGS --unset=GOARCH --unset=GOOS
        GO111MODULE=off GOPATH=/usr/share/gocode GOCACHE=${KEYLEDGER_GO_CACHE} CGO_ENABLED=1
        CC=cc CGO_CFLAGS=-O2 CGO_LDFLAGS=
        ${ENGINE_GO} build -buildmode=c-archive -trimpath -ldflags=-w -o ${engine_archive} ${engine_go}
    COMMAND ${CMAKE_OBJCOPY} --rename-section .init_array=engine_runtime ${engine_archive}
    DEPENDS ${engine_go} engine.h
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
    COMMENT "Building the Raft engine"
    VERBATIM)
add_custom_target(raft_engine_go DEPENDS ${engine_archive})

add_library(raft_engine STATIC start.c)
add_dependencies(raft_engine raft_engine_go)
target_link_libraries(raft_engine PUBLIC project_options PRIVATE ${engine_archive} Threads::Threads)
