# The same folders again: a test program for each, and the fuzzers.

# Without it each assertion has a handler of its own for exceptions; one that a test throws ends it either way.
add_compile_options(-DCATCH_CONFIG_FAST_COMPILE ${unfuzzed} ${KEYLEDGER_TEST_OPTIONS})

if(KEYLEDGER_TESTS)
    find_package(Catch2 2.13 CONFIG REQUIRED)
    # Catch2's macros use __COUNTER__, which is not standard yet.
    target_compile_options(Catch2::Catch2 INTERFACE $<$<CXX_COMPILER_ID:Clang>:-Wno-c2y-extensions>)

    # Registers each file *_test.cpp of a program as one test of ctest, `ledger/time_test` for example.
    # The tests of a file share a process: a sanitized program takes longer to start than most tests
    # take to run. Further arguments are labels, which choose the steps of tools/test:
    #
    # - `threaded`: the tests run several threads, so the target threaded_tests builds them for the thread
    #   sanitizer. Put tests of one thread elsewhere: they cost minutes there and find nothing.
    # - `whole_program`: the program links the routes or the commands. The target layer_tests has all
    #   others and the fuzzers, which saves CI from compiling those libraries a second time.
    # - `rules` and `simulation` have steps of their own.
    add_custom_target(layer_tests)
    add_custom_target(threaded_tests)
    add_dependencies(threaded_tests keyledger)
    function(add_test_files program)
        get_target_property(sources ${program} SOURCES)
        list(FILTER sources INCLUDE REGEX "_test\\.cpp$")
        set_property(GLOBAL APPEND PROPERTY KEYLEDGER_TEST_FILES ${sources})
        foreach(source IN LISTS sources)
            string(REGEX REPLACE "\\.cpp$" "" name ${source})
            get_filename_component(stem ${name} NAME)
            add_test(NAME ${name} COMMAND ${program} --filenames-as-tags --warn NoTests "[#${stem}]")
            set_tests_properties(${name} PROPERTIES LABELS "${ARGN}")
        endforeach()
        if(threaded IN_LIST ARGN)
            add_dependencies(threaded_tests ${program})
        endif()
        if(NOT whole_program IN_LIST ARGN)
            add_dependencies(layer_tests ${program})
        endif()
    endfunction()

    # A library, so that no other file's compilation depends on where the checkout is: ccache then serves
    # all checkouts.
    add_library(project_root STATIC support/project_root.cpp)
    target_link_libraries(project_root PUBLIC project_options)
    target_compile_definitions(project_root PRIVATE KEYLEDGER_ROOT="${PROJECT_SOURCE_DIR}")

    # What the tests of several folders are made with: events; histories, and the rules as sentences.
    add_library(test_events STATIC support/golden_events.cpp support/random_event.cpp)
    target_link_libraries(test_events PUBLIC ledger Catch2::Catch2)
    add_library(test_support STATIC
        support/failing_disk.cpp
        support/given.cpp
        support/pruned_history.cpp
        support/random_history.cpp
        support/running_sequencer.cpp)
    target_link_libraries(test_support
        PUBLIC test_events replication RocksDB::rocksdb-shared spdlog::spdlog)

    # These only read the sources, so they can run before anything else is built.
    add_executable(rules_tests
        failures_test.cpp folders_test.cpp support/project_sources.cpp tidy_test.cpp)
    target_link_libraries(rules_tests PRIVATE project_root Catch2::Catch2WithMain)
    add_test_files(rules_tests rules)

    add_executable(ledger_tests
        ledger/values/address_test.cpp
        ledger/base/base62_test.cpp
        ledger/base/bytes_test.cpp
        ledger/rules/apply_event_test.cpp
        ledger/rules/authority_test.cpp
        ledger/base/crc_test.cpp
        ledger/rules/restrictions_test.cpp
        ledger/decide/narrower_state_test.cpp
        ledger/decide/decide_administrators_test.cpp
        ledger/decide/decide_edges_test.cpp
        ledger/decide/decide_erasures_test.cpp
        ledger/decide/rule_removal_test.cpp
        ledger/decide/decide_import_test.cpp
        ledger/decide/decide_keys_test.cpp
        ledger/decide/decide_nodes_test.cpp
        ledger/decide/owner_bounds_test.cpp
        ledger/decide/decide_quotas_test.cpp
        ledger/decide/decide_random_test.cpp
        ledger/decide/decide_revocations_test.cpp
        ledger/decide/decide_sizes_test.cpp
        ledger/decide/decide_uses_test.cpp
        ledger/decide/decide_webhooks_test.cpp
        ledger/decide/decide_workspaces_test.cpp
        ledger/rules/evolve_test.cpp
        ledger/rules/key_fields_test.cpp
        ledger/log/file_checksum_test.cpp
        ledger/values/identifiers_test.cpp
        ledger/base/enum_table_test.cpp
        ledger/base/fields_test.cpp
        ledger/base/wide_variant_test.cpp
        ledger/base/json_writer_test.cpp
        ledger/base/keyed_hash_test.cpp
        ledger/rules/judge_test.cpp
        ledger/rules/key_state_test.cpp
        ledger/values/key_past_test.cpp
        ledger/values/limits_test.cpp
        ledger/base/moment_test.cpp
        ledger/rules/node_formats_test.cpp
        ledger/rules/outcome_test.cpp
        ledger/base/random_test.cpp
        ledger/base/result_test.cpp
        ledger/decide/record_uses_test.cpp
        ledger/values/scope_test.cpp
        ledger/values/secret_test.cpp
        ledger/base/text_decoder_test.cpp
        ledger/base/text_test.cpp
        ledger/base/time_test.cpp
        ledger/values/token_finder_test.cpp
        ledger/values/token_text_test.cpp
        ledger/base/unicode_test.cpp
        ledger/base/utf8_test.cpp
        ledger/rules/workspace_test.cpp
        support/random_command.cpp)
    target_link_libraries(ledger_tests PRIVATE
        project_root test_support Boost::json OpenSSL::Crypto Catch2::Catch2WithMain)
    add_test_files(ledger_tests)

    add_executable(limit_tests
        ledger/values/calendar_test.cpp
        ledger/decide/key_lifetime_test.cpp
        ledger/decide/limit_model_test.cpp
        ledger/decide/rehash_test.cpp
        ledger/decide/limit_rules_test.cpp
        ledger/values/web_origin_test.cpp
        projections/limit_replay_test.cpp
        projections/origin_index_test.cpp)
    target_link_libraries(limit_tests PRIVATE test_support Catch2::Catch2WithMain)
    add_test_files(limit_tests)

    add_executable(metering_tests
        metering/books_test.cpp
        metering/customer_meters_test.cpp
        metering/key_terms_test.cpp
        metering/meter_model.cpp
        metering/metered_ledger.cpp
        metering/metering_model_test.cpp
        metering/model_calendar.cpp
        metering/proved_sums_test.cpp
        metering/quota_kinds_test.cpp
        metering/steps.cpp
        metering/stored_split_test.cpp
        metering/units_reading_test.cpp
        metering/unit_model.cpp
        metering/worked_month_test.cpp)
    target_link_libraries(metering_tests PRIVATE
        project_root test_support Boost::json Catch2::Catch2WithMain)
    add_test_files(metering_tests)

    add_executable(proof_tests
        ledger/log/checkpoint_file_test.cpp
        ledger/proof/checkpoint_test.cpp
        ledger/proof/merkle_proof_test.cpp
        ledger/proof/merkle_tree_test.cpp
        ledger/proof/note_key_test.cpp
        ledger/proof/receipt_test.cpp
        ledger/proof/saved_note_test.cpp
        ledger/proof/signed_note_test.cpp
        ledger/proof/tiles_test.cpp
        ledger/proof/witness_policy_test.cpp
        ledger/proof/witness_request_test.cpp)
    target_link_libraries(proof_tests PRIVATE
        project_root ledger Boost::json PkgConfig::sodium Catch2::Catch2WithMain)
    add_test_files(proof_tests)

    # Killed by the test of what a kill leaves.
    add_executable(append_until_killed support/append_until_killed.cpp)
    target_link_libraries(append_until_killed PRIVATE ledger)

    add_executable(stored_tests
        ledger/backup/backup_archive_test.cpp
        ledger/stored/canonical_test.cpp
        ledger/stored/event_codec_test.cpp
        ledger/log/event_log_test.cpp
        ledger/stored/event_schema_test.cpp
        ledger/stored/event_spelling_test.cpp
        ledger/rules/event_test.cpp
        ledger/rules/lost_history_test.cpp
        ledger/stored/golden_events_test.cpp
        ledger/stored/leaf_links_test.cpp
        ledger/log/log_rows_test.cpp
        ledger/rocksdb/packed_log_test.cpp
        ledger/stored/packed_uses_test.cpp
        ledger/stored/personal_test.cpp
        ledger/stored/removed_event_test.cpp
        ledger/rocksdb/rocksdb_check_test.cpp
        ledger/rocksdb/rocksdb_damage_test.cpp
        ledger/rocksdb/rocksdb_fault_test.cpp
        ledger/rocksdb/rocksdb_kill_test.cpp
        ledger/rocksdb/rocksdb_log_test.cpp
        ledger/rocksdb/rocksdb_purge_test.cpp
        ledger/log/tree_reader_test.cpp
        ledger/log/sorted_runs_test.cpp
        ledger/log/tree_rows_test.cpp
        support/database_edit.cpp)
    target_link_libraries(stored_tests PRIVATE
        project_root test_support event_schema RocksDB::rocksdb-shared Catch2::Catch2WithMain)
    set_source_files_properties(ledger/rocksdb/rocksdb_kill_test.cpp PROPERTIES
        COMPILE_DEFINITIONS APPEND_UNTIL_KILLED="$<TARGET_FILE:append_until_killed>")
    add_dependencies(stored_tests append_until_killed)
    add_test_files(stored_tests)

    add_executable(tools_tests
        http/job_runs_test.cpp
        tools/away_notice_test.cpp
        tools/http_client_test.cpp
        tools/import_batches_test.cpp
        tools/import_table_test.cpp
        tools/json_problem_test.cpp
        tools/logging_test.cpp
        tools/page_fetcher_test.cpp
        tools/read_file_test.cpp
        tools/report_folds_test.cpp
        tools/unknown_periods_test.cpp
        tools/settings_check_test.cpp
        tools/settings_test.cpp
        tools/store_test.cpp
        tools/table_test.cpp)
    target_link_libraries(tools_tests PRIVATE
        project_root test_support tools_base http_jobs Catch2::Catch2WithMain)
    add_test_files(tools_tests)

    add_executable(command_tests
        tools/api_failure_test.cpp
        tools/cluster_view_test.cpp
        tools/command_line_test.cpp
        tools/completion_test.cpp
        tools/curl_test.cpp
        tools/flag_words_test.cpp
        tools/golden_records_test.cpp
        tools/heads_file_test.cpp
        tools/import_format_test.cpp
        tools/import_test.cpp
        tools/key_members_test.cpp
        tools/leaked_text_test.cpp
        tools/profile_test.cpp
        tools/reading_pace_test.cpp
        tools/report_form_test.cpp
        tools/watch_state_test.cpp)
    target_link_libraries(command_tests PRIVATE
        project_root test_support tools_commands Catch2::Catch2WithMain)
    add_test_files(command_tests whole_program)

    add_executable(http_transport_tests
        http/client_connection_test.cpp
        http/conversation_test.cpp
        http/message_test.cpp
        http/request_body_test.cpp
        http/request_reader_test.cpp
        http/history_thread_test.cpp
        http/request_refusal_test.cpp
        http/response_writer_test.cpp
        http/server_test.cpp
        http/session_test.cpp
        http/tls_test.cpp
        support/net/running_server.cpp)
    target_link_libraries(http_transport_tests PRIVATE
        http_transport spdlog::spdlog Catch2::Catch2WithMain)
    add_test_files(http_transport_tests threaded)

    add_executable(http_tests
        http/bodies_test.cpp
        http/caller_trust_test.cpp
        http/change_bodies_test.cpp
        http/client_address_test.cpp
        http/courier_test.cpp
        http/deliveries_test.cpp
        http/documents_test.cpp
        http/error_dialect_test.cpp
        http/idempotency_key_test.cpp
        http/if_match_test.cpp
        http/json_document_test.cpp
        http/json_scanner_test.cpp
        http/leaks_test.cpp
        http/limit_headers_test.cpp
        http/messages_test.cpp
        http/node_body_test.cpp
        http/field_reader_test.cpp
        http/own_names_test.cpp
        http/portal_session_test.cpp
        http/page_test.cpp
        http/passed_request_test.cpp
        http/problem_test.cpp
        http/provider_token_test.cpp
        http/profiles_test.cpp
        http/query_test.cpp
        http/retention_body_test.cpp
        http/token_places_test.cpp
        http/check_receipt_test.cpp
        http/verified_tokens_test.cpp
        http/verify_batch_body_test.cpp
        http/verify_body_test.cpp
        http/webhooks_test.cpp
        http/workspace_body_test.cpp
        projections/exported_event_test.cpp)
    target_link_libraries(http_tests PRIVATE
        project_root test_support http_console http_documents
        Catch2::Catch2WithMain)
    add_test_files(http_tests)

    # Whole nodes in one process, and what else needs all of the layer.
    add_executable(http_cluster_tests
        http/cluster_test.cpp
        http/followers_test.cpp
        http/front_door_test.cpp
        http/hash_pool_test.cpp
        http/request_id_test.cpp
        http/retention_test.cpp
        http/revocation_test.cpp
        http/router_test.cpp
        http/door_test.cpp
        http/stale_test.cpp
        support/net/test_node.cpp)
    target_link_libraries(http_cluster_tests
        PRIVATE test_support http spdlog::spdlog Catch2::Catch2WithMain)
    add_test_files(http_cluster_tests threaded whole_program)

    # Histories are made by the sequencer's own batches, so these link more than what they test.
    add_executable(projections_tests
        projections/access_test.cpp
        projections/chains_test.cpp
        projections/packed_heads_test.cpp
        projections/damage_test.cpp
        projections/derived_check_test.cpp
        projections/erasure_search_test.cpp
        projections/erasures_test.cpp
        projections/event_json_test.cpp
        projections/explanation_test.cpp
        projections/export_archive_test.cpp
        projections/history_test.cpp
        projections/index_rows_test.cpp
        projections/key_proof_test.cpp
        projections/grants_test.cpp
        projections/key_record_test.cpp
        projections/owner_times_test.cpp
        projections/key_sieve_test.cpp
        projections/ledger_event_json_test.cpp
        projections/notices_test.cpp
        projections/record_codec_test.cpp
        projections/removed_checks_proof_test.cpp
        projections/removed_details_test.cpp
        projections/seal_check_test.cpp
        projections/secret_use_search_test.cpp
        projections/stream_heads_test.cpp
        projections/tables_test.cpp
        projections/use_list_test.cpp
        projections/verify_test.cpp
        replication/notices/notice_finder_test.cpp
        replication/notices/unused_key_finder_test.cpp
        support/random_state.cpp)
    target_link_libraries(projections_tests PRIVATE test_support Catch2::Catch2WithMain)
    add_test_files(projections_tests)

    # What several threads use at once in the two lower layers.
    add_executable(threads_tests
        ledger/backup/backup_copy_test.cpp
        ledger/log/event_log_threads_test.cpp
        ledger/base/periodic_thread_test.cpp
        ledger/base/sha256_test.cpp
        projections/customer_book_test.cpp
        projections/daily_sums_test.cpp
        projections/event_index_test.cpp
        projections/growing_array_test.cpp
        projections/number_index_test.cpp
        projections/key_search_test.cpp
        projections/text_index_test.cpp
        projections/rate_cell_test.cpp
        projections/read_ahead_test.cpp
        projections/reclaimer_test.cpp
        projections/replay_test.cpp
        projections/session_spill_test.cpp
        projections/snapshot_test.cpp
        projections/tables_threads_test.cpp
        projections/use_tail_test.cpp)
    target_link_libraries(threads_tests PRIVATE
        test_support RocksDB::rocksdb-shared Catch2::Catch2WithMain)
    add_test_files(threads_tests threaded)

    add_executable(replication_tests
        replication/async/reply_test.cpp
        replication/commit/applied_signal_test.cpp
        replication/commit/batch_builder_test.cpp
        replication/commit/check_batches_test.cpp
        replication/cluster/bootstrap_test.cpp
        replication/commit/checkpoint_signer_test.cpp
        replication/cluster/cosigning_test.cpp
        replication/disk/disk_guard_test.cpp
        replication/disk/disk_trend_test.cpp
        replication/leases/held_lease_test.cpp
        replication/commit/idempotency_test.cpp
        replication/cluster/membership_test.cpp
        replication/cluster/passed_command_test.cpp
        replication/commit/old_format_test.cpp
        replication/commit/overdraft_charges_test.cpp
        replication/commit/pending_view_test.cpp
        replication/raft/read_rounds_test.cpp
        replication/retention/retention_plan_test.cpp
        replication/retention/retention_test.cpp
        replication/sequencer/parked_commands_test.cpp
        replication/sequencer/sequencer_disk_test.cpp
        replication/sequencer/sequencer_leading_test.cpp
        replication/sequencer/sequencer_reads_test.cpp
        replication/sequencer/sequencer_test.cpp
        replication/sequencer/sequencer_threads_test.cpp
        replication/sequencer/sequencer_uses_test.cpp
        replication/sequencer/large_flush_test.cpp
        replication/cluster/stale_reason_test.cpp
        replication/sequencer/flush_parts_test.cpp
        replication/sequencer/use_batcher_test.cpp
        replication/retention/values_eraser_test.cpp)
    target_link_libraries(replication_tests PRIVATE test_support Catch2::Catch2WithMain)
    add_test_files(replication_tests threaded)

    add_executable(peer_tests
        replication/net/certificate_watch_test.cpp
        replication/net/peer_frame_test.cpp
        replication/net/peer_hello_test.cpp
        replication/net/peer_lookout_test.cpp
        replication/cluster/peer_manners_test.cpp
        replication/net/peer_network_test.cpp
        replication/cluster/peer_refusal_test.cpp
        replication/net/tls_files_test.cpp
        support/net/test_peer.cpp)
    target_link_libraries(peer_tests PRIVATE net spdlog::spdlog Catch2::Catch2WithMain)
    add_test_files(peer_tests threaded)

    add_executable(lease_tests
        replication/cluster/check_clock_test.cpp
        replication/leases/edge_lease_test.cpp
        replication/simulation/light_fleet.cpp
        replication/cluster/clock_watch_test.cpp
        replication/cluster/leader_questions_test.cpp
        replication/leases/lease_book_test.cpp
        replication/commit/recent_checkpoints_test.cpp
        replication/simulation/lease_life.cpp
        replication/simulation/lease_simulation_test.cpp
        replication/simulation/lease_wiring.cpp
        replication/simulation/lease_world.cpp
        replication/cluster/jump_guard_test.cpp)
    target_link_libraries(lease_tests PRIVATE replication Catch2::Catch2WithMain)
    add_test_files(lease_tests)

    # Told by the test of signals what to do with an engine beside it.
    add_executable(engine_beside support/engine_beside.cpp)
    target_link_libraries(engine_beside PRIVATE replication)

    add_executable(raft_tests
        replication/raft/raft_damage_test.cpp
        replication/raft/raft_disk_test.cpp
        replication/raft/raft_engine_test.cpp
        replication/raft/raft_library_test.cpp
        replication/raft/raft_members_test.cpp
        replication/raft/raft_reads_test.cpp
        replication/raft/raft_signals_test.cpp
        replication/raft/raft_standing_back_test.cpp)
    target_link_libraries(raft_tests PRIVATE
        test_support RocksDB::rocksdb-shared Catch2::Catch2WithMain)
    set_source_files_properties(replication/raft/raft_signals_test.cpp PROPERTIES
        COMPILE_DEFINITIONS ENGINE_BESIDE="$<TARGET_FILE:engine_beside>")
    add_dependencies(raft_tests engine_beside)
    add_test_files(raft_tests)

    add_executable(replica_tests
        replication/raft/entry_codec_test.cpp
        replication/cluster/going_alone_test.cpp
        replication/retention/quarter_test.cpp
        replication/leases/lease_keeper_test.cpp
        replication/leases/quota_purses_test.cpp
        replication/simulation/overdraft_simulation_test.cpp
        replication/edges/rate_shares_test.cpp
        replication/edges/saved_feed_test.cpp
        replication/raft/raft_commit_log_test.cpp
        replication/raft/raft_tail_test.cpp
        replication/raft/replica_of_two_test.cpp
        replication/raft/replica_alone_test.cpp
        replication/raft/replica_test.cpp
        replication/sequencer/read_batcher_test.cpp
        replication/simulation/crashing_log.cpp)
    target_link_libraries(replica_tests PRIVATE test_support Catch2::Catch2WithMain)
    add_test_files(replica_tests)

    add_executable(simulation_tests
        replication/simulation/cluster.cpp
        replication/simulation/cluster_network.cpp
        replication/simulation/directed_test.cpp
        replication/simulation/faults.cpp
        replication/simulation/invariants.cpp
        replication/simulation/simulated_disk.cpp
        replication/simulation/simulation_test.cpp)
    target_link_libraries(simulation_tests PRIVATE replication Catch2::Catch2WithMain)
    add_test_files(simulation_tests simulation)

    add_executable(ledger_simulation_tests
        replication/simulation/crashing_log.cpp
        replication/simulation/ledger_clients.cpp
        replication/simulation/ledger_counters.cpp
        replication/simulation/ledger_cluster.cpp
        replication/simulation/ledger_cluster_members.cpp
        replication/simulation/ledger_cluster_network.cpp
        replication/simulation/ledger_history.cpp
        replication/simulation/ledger_life.cpp
        replication/simulation/ledger_operators.cpp
        replication/simulation/ledger_recovery_test.cpp
        replication/simulation/ledger_simulation_test.cpp
        replication/simulation/slow_voter_test.cpp
        replication/simulation/simulated_commit_log.cpp)
    target_link_libraries(ledger_simulation_tests PRIVATE test_support Catch2::Catch2WithMain)
    add_test_files(ledger_simulation_tests simulation)

    # In a batch, these headers must come before any file's own names and any use of Catch2's printers.
    # They aren't precompiled, because ccache can't share the result between checkouts.
    if(CMAKE_UNITY_BUILD)
        set(first_headers catch2/catch.hpp projections/tables/tables.hpp tests/support/given.hpp)
        list(TRANSFORM first_headers PREPEND "SHELL:-include ")
        foreach(target test_support ledger_tests limit_tests proof_tests stored_tests http_transport_tests
                http_tests http_cluster_tests projections_tests threads_tests replication_tests lease_tests
                raft_tests replica_tests simulation_tests ledger_simulation_tests tools_tests
                command_tests)
            target_compile_options(${target} PRIVATE ${first_headers})
        endforeach()
    endif()
endif()

if(KEYLEDGER_TESTS)
    file(GLOB_RECURSE forgotten CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.cpp)
    get_property(listed GLOBAL PROPERTY KEYLEDGER_TEST_FILES)
    list(REMOVE_ITEM forgotten ${listed})
    if(forgotten)
        message(FATAL_ERROR "These tests would never run, since no program here has them: ${forgotten}")
    endif()
endif()

if(KEYLEDGER_FUZZERS)
    # Target fuzzers: all of them, and not the program.
    # A libFuzzer program from one source and the libraries it tries. fuzz/run runs it as a test.
    add_custom_target(fuzzers)
    if(KEYLEDGER_TESTS)
        add_dependencies(layer_tests fuzzers)
    endif()
    function(add_fuzzer name)
        add_executable(${name} fuzz/${name}.cpp)
        add_dependencies(fuzzers ${name})
        instrument_for_fuzzers(${name})
        target_link_libraries(${name} PRIVATE project_options ${ARGN})
        target_link_options(${name} PRIVATE -fsanitize=fuzzer)
        add_test(NAME fuzz/${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/run $<TARGET_FILE:${name}>)
    endfunction()

    add_fuzzer(fuzz_backup ledger)
    add_fuzzer(fuzz_bodies http_documents)
    target_sources(fuzz_bodies PRIVATE ../http/api/identity/identity_bodies.cpp)
    add_fuzzer(fuzz_derived_token http_documents)
    add_fuzzer(fuzz_feed edge_protocol)
    add_fuzzer(fuzz_usage_report edge_protocol)
    add_fuzzer(fuzz_packed_sums)
    target_sources(fuzz_packed_sums PRIVATE ../projections/usage/packed_sums.cpp)
    add_fuzzer(fuzz_event_codec ledger event_schema)
    add_fuzzer(fuzz_import http_jobs)
    add_fuzzer(fuzz_notes ledger)
    add_fuzzer(fuzz_peer_frame peer_format)
    add_fuzzer(fuzz_passed_request http_documents edge_protocol)
    add_fuzzer(fuzz_proof_text tools_base)
    add_fuzzer(fuzz_provider http_documents)
    add_fuzzer(fuzz_request_reader http_messages)
    add_fuzzer(fuzz_review_report http_jobs tools_base)
    add_fuzzer(fuzz_store tools_base)
    add_fuzzer(fuzz_text ledger)
    add_fuzzer(fuzz_token_finder tools_base)
    add_fuzzer(fuzz_verify_batch http_documents)
    add_fuzzer(fuzz_verify_body http_documents)
    add_fuzzer(fuzz_yaml tools_base)
endif()
