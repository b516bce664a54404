# The one writer: the order of events, their commitment, and the uses on their way to it.

# The compiled halves of Asio and Beast, once for all; the definitions must reach every user.
add_library(boost_net STATIC net/asio.cpp net/asio_ssl.cpp net/beast.cpp)
target_compile_definitions(boost_net PUBLIC BOOST_ASIO_SEPARATE_COMPILATION
    BOOST_BEAST_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED BOOST_ALL_NO_LIB)
# GCC at -O2 inlines Asio's operator new for coroutines, not its operator delete, and takes them for a
# pair that does not match.
target_compile_options(boost_net INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-mismatched-new-delete>)
target_link_libraries(boost_net PUBLIC Boost::headers OpenSSL::SSL Threads::Threads)

add_subdirectory(raft/engine)

set(CAPNPC_OUTPUT_DIR ${PROJECT_BINARY_DIR}/generated/replication)
file(MAKE_DIRECTORY ${CAPNPC_OUTPUT_DIR})
set(CAPNPC_SRC_PREFIX ${CMAKE_CURRENT_SOURCE_DIR})
capnp_generate_cpp(entry_schema_sources entry_schema_headers raft/entry.capnp)
add_library(entry_schema STATIC ${entry_schema_sources} ${entry_schema_headers})
target_include_directories(entry_schema SYSTEM PUBLIC ${PROJECT_BINARY_DIR}/generated)
target_link_libraries(entry_schema PUBLIC CapnProto::capnp)

# The messages between light edges and voters: apart from `replication`, so that fuzzers see them.
add_library(edge_protocol STATIC
    edges/allowance_messages.cpp
    edges/balance_sync.cpp
    edges/edge_clock.cpp
    edges/feed_messages.cpp
    edges/feed_reader.cpp
    edges/feed_search.cpp
    edges/feed_snapshot.cpp
    edges/lease_messages.cpp
    edges/rate_pools.cpp
    edges/rate_shares.cpp
    edges/report_pieces.cpp
    edges/saved_feed.cpp
    edges/upstream_keys.cpp
    edges/usage_report.cpp)
target_link_libraries(edge_protocol PUBLIC projections)

# What the nodes of a cluster say to each other, as bytes and without a socket.
add_library(peer_format STATIC net/peer_frame.cpp net/peer_hello.cpp)
target_link_libraries(peer_format PUBLIC ledger)
add_compile_options(${unfuzzed})

# Links between nodes, and what they have in common with the connections of clients.
add_library(net STATIC
    async/coroutines.cpp
    async/reply.cpp
    async/reply_state.cpp
    net/certificate_watch.cpp
    net/certificates.cpp
    net/peer_dialer.cpp
    net/peer_door.cpp
    net/peer_hub.cpp
    net/peer_link.cpp
    net/peer_lookout.cpp
    net/peer_network.cpp
    net/peer_outbox.cpp
    net/peer_stream.cpp
    net/tls_files.cpp
    net/tls_identity.cpp)
target_link_libraries(net
    PUBLIC peer_format boost_net
    PRIVATE spdlog::spdlog)

add_library(replication STATIC
    commit/applied_signal.cpp
    commit/applier.cpp
    commit/batch_builder.cpp
    commit/check_batches.cpp
    commit/due_customers.cpp
    cluster/bootstrap.cpp
    commit/checkpoint_signer.cpp
    disk/disk_guard.cpp
    disk/disk_trend.cpp
    disk/disk_watch.cpp
    commit/carried_leases.cpp
    commit/growing_batch.cpp
    sequencer/flush_parts.cpp
    sequencer/head_sealer.cpp
    sequencer/key_indexer.cpp
    commit/pending_view.cpp
    commit/recent_checkpoints.cpp
    sequencer/sequencer.cpp
    sequencer/snapshot_keeper.cpp
    sequencer/use_batcher.cpp
    sequencer/use_tallies.cpp
    commit/pending_flushes.cpp
    commit/pending_history.cpp
    commit/readings.cpp
    sequencer/use_indexer.cpp
    sequencer/index_builder.cpp
    cluster/check_clock.cpp
    cluster/clock_keeper.cpp
    cluster/clock_watch.cpp
    cluster/cluster_member.cpp
    cluster/state_transfer.cpp
    cluster/clock_exchange.cpp
    cluster/peer_directory.cpp
    cluster/cosigning.cpp
    cluster/going_alone.cpp
    cluster/joining.cpp
    cluster/leader_questions.cpp
    cluster/lease_exchange.cpp
    cluster/membership.cpp
    cluster/node_report.cpp
    raft/node_identity.cpp
    cluster/passed_command.cpp
    cluster/peer_events.cpp
    sequencer/read_batcher.cpp
    cluster/round_trips.cpp
    cluster/stale_reason.cpp
    cluster/pending_losses.cpp
    cluster/stopped_node.cpp
    disk/ledger_disk.cpp
    edges/edge_lease.cpp
    leases/boot_clock.cpp
    leases/edge_books.cpp
    leases/edge_lease_keeper.cpp
    leases/held_lease.cpp
    leases/lease_book.cpp
    leases/lease_keeper.cpp
    leases/overdrafts.cpp
    leases/quota_purses.cpp
    notices/due_notices.cpp
    notices/notice_finder.cpp
    notices/notice_raiser.cpp
    statements/bookkeeper.cpp
    notices/plan_keeper.cpp
    notices/unused_key_finder.cpp
    raft/entry_codec.cpp
    raft/raft_commit_log.cpp
    retention/details_remover.cpp
    retention/retention_keeper.cpp
    retention/retention_plan.cpp
    retention/summary_parts.cpp
    retention/values_eraser.cpp
    raft/raft_disk.cpp
    raft/raft_engine.cpp
    raft/raft_rows.cpp
    raft/raft_tail.cpp
    raft/raft_types.cpp
    raft/read_rounds.cpp
    raft/replica.cpp
    cluster/jump_guard.cpp)
target_link_libraries(replication
    PUBLIC projections boost_net edge_protocol net
    PRIVATE entry_schema raft_engine spdlog::spdlog)

cut_into_batches(edge_protocol peer_format net replication)
