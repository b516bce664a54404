# The program, and a library of all of it that tests need.

add_compile_options(${unfuzzed} ${KEYLEDGER_TOOLS_OPTIONS})

add_library(tools_core STATIC
    cli/audit_commands.cpp
    cli/backup_commands.cpp
    cli/client_commands.cpp
    cli/cluster_commands.cpp
    cli/erasure_commands.cpp
    cli/limit_commands.cpp
    cli/retention_commands.cpp
    cli/webhook_commands.cpp
    cli/command_help.cpp
    cli/command_line.cpp
    cli/commands_table.cpp
    cli/completion.cpp
    cli/completion_fish.cpp
    cli/completion_parts.cpp
    cli/completion_zsh.cpp
    cli/man_page.cpp
    settings/endpoint.cpp
    settings/input_file.cpp
    settings/json_problem.cpp
    cli/key_commands.cpp
    settings/log_line.cpp
    settings/logging.cpp
    terminal/nearest.cpp
    settings/read_file.cpp
    settings/settings.cpp
    settings/settings_check.cpp
    settings/settings_store.cpp
    settings/setting_names.cpp
    settings/settings_table.cpp
    settings/settings_text.cpp
    settings/settings_toml.cpp
    settings/single_byte_text.cpp
    settings/witness_setting.cpp
    datadir/directory_access.cpp
    cli/token_inspect.cpp)
# Each table of commands has its own `rows` and flags, and includes little.
compile_alone(
    cli/audit_commands.cpp cli/backup_commands.cpp cli/client_commands.cpp cli/commands_table.cpp
    cli/erasure_commands.cpp cli/key_commands.cpp cli/retention_commands.cpp cli/limit_commands.cpp
    cli/webhook_commands.cpp cli/completion_fish.cpp)
target_link_libraries(tools_core
    PUBLIC ledger
    PRIVATE http_client spdlog::spdlog tomlplusplus::tomlplusplus CLI11::CLI11)

# The program has the published contracts in it, so that it finds them wherever it is installed.
set(profiles horneross hostreach)
list(LENGTH profiles profiles_count)
set(profiles_text "")
foreach(profile IN LISTS profiles)
    set(profile_file ${CMAKE_CURRENT_SOURCE_DIR}/profiles/${profile}.json)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${profile_file})
    file(READ ${profile_file} profile_text)
    string(APPEND profiles_text "    {\"${profile}\", R\"json(${profile_text})json\"},\n")
endforeach()
set(shipped_profiles_source ${PROJECT_BINARY_DIR}/generated/tools/shipped_profiles.cpp)
configure_file(profiles/shipped_profiles.cpp.in ${shipped_profiles_source} @ONLY)

add_library(tools_profile STATIC profiles/profile.cpp ${shipped_profiles_source})
target_link_libraries(tools_profile PUBLIC ledger PRIVATE tools_core http_documents)

# The terminal: a client of the HTTP API, what it shows, and its commands.
add_library(tools_terminal STATIC
    commands/curl.cpp
    commands/api.cpp
    commands/api_failure.cpp
    commands/api_list.cpp
    commands/cluster.cpp
    commands/cluster_view.cpp
    commands/doctor_certificates.cpp
    commands/doctor_checks.cpp
    commands/doctor_cluster.cpp
    commands/doctor_forgeries.cpp
    commands/doctor_zones.cpp
    commands/event_detail.cpp
    commands/events.cpp
    commands/health.cpp
    commands/import_batches.cpp
    commands/import_cells.cpp
    commands/import_columns.cpp
    commands/import_cutter.cpp
    commands/import_digest.cpp
    commands/import_existing.cpp
    commands/import_first_reading.cpp
    commands/import_format.cpp
    commands/import_item.cpp
    commands/import_state.cpp
    commands/import_time.cpp
    commands/console_link.cpp
    commands/incidents.cpp
    commands/keys.cpp
    commands/keys_import.cpp
    commands/keys_like.cpp
    commands/leaked_text.cpp
    commands/leaked_tokens.cpp
    commands/limits.cpp
    commands/link_advice.cpp
    commands/page_fetcher.cpp
    commands/questions.cpp
    commands/request_body.cpp
    commands/erasures.cpp
    commands/retention.cpp
    commands/revocation.cpp
    audit/heads_file.cpp
    audit/reading_pace.cpp
    audit/watch_state.cpp
    commands/workspaces.cpp
    commands/leak_report.cpp
    commands/webhook_text.cpp
    commands/webhooks.cpp
    terminal/json_build.cpp
    report/csv.cpp
    report/event_reports.cpp
    report/key_reports.cpp
    report/report_kinds.cpp
    report/report_writer.cpp
    terminal/item_stream.cpp
    terminal/json_view.cpp
    terminal/progress.cpp
    terminal/table.cpp
    terminal/terminal.cpp
    terminal/text_width.cpp)
target_link_libraries(tools_terminal
    PUBLIC tools_core http_documents http_client
    PRIVATE http_transport PkgConfig::utf8proc)

# A ledger's directory, for the program and for what fills one for the benchmarks.
add_library(tools_directory STATIC
    datadir/checkpoint_age.cpp
    datadir/copied_ledger.cpp
    datadir/damaged_files.cpp
    datadir/data_directory.cpp
    datadir/directory_in_use.cpp
    datadir/directory_keys.cpp
    datadir/last_events.cpp
    datadir/regular_files.cpp)
target_link_libraries(tools_directory PUBLIC tools_core replication PRIVATE spdlog::spdlog)

# The ledger of `serve --demo`.
add_library(tools_demo STATIC
    demo/demo_ledger.cpp
    demo/dice.cpp
    demo/plan.cpp
    demo/plan_customers.cpp
    demo/plan_scenes.cpp
    demo/products.cpp
    demo/requests.cpp)
target_link_libraries(tools_demo PUBLIC tools_directory)

# What runs and restores a ledger. Apart from the program's other files, since the ledger's names mean other
# things there: a command is what somebody types.
add_library(tools_node STATIC
    backup/recovered_ledger.cpp
    backup/restored_ledger.cpp
    server/newest_backup.cpp
    server/running_node.cpp
    server/running_node_disk.cpp
    server/running_node_notices.cpp
    backup/salvaged_ledger.cpp
    server/serve.cpp
    server/serve_settings.cpp
    server/served_directory.cpp
    server/sign_in_link.cpp
    server/stop_while_starting.cpp
    server/unsaid_file.cpp
    server/witness_client.cpp
    server/witnesses.cpp
    datadir/wanted_root_key.cpp)
target_link_libraries(tools_node PUBLIC tools_directory http http_client PRIVATE tools_profile spdlog::spdlog)
if(KEYLEDGER_TCMALLOC)
    # Its calls take the place of the C library's in the whole process, RocksDB's too.
    target_link_libraries(tools_node PRIVATE PkgConfig::tcmalloc)
    target_compile_definitions(tools_node PRIVATE KEYLEDGER_TCMALLOC)
endif()

add_executable(keyledger
    report/audit_bundle.cpp
    audit/audit_export.cpp
    audit/audit_report.cpp
    audit/audit_rotate_key.cpp
    cli/command_output.cpp
    audit/audit_verify.cpp
    audit/audit_verify_file.cpp
    audit/audit_verify_proof.cpp
    audit/audit_watch.cpp
    audit/event_watch.cpp
    audit/watched_server.cpp
    audit/audit.cpp
    backup/backup.cpp
    server/dev_ledger.cpp
    commands/doctor.cpp
    commands/doctor_ledger.cpp
    commands/doctor_log_files.cpp
    datadir/init.cpp
    backup/kept_backup.cpp
    backup/keys_compare.cpp
    backup/keys_elsewhere.cpp
    backup/other_log_key.cpp
    report/report_events.cpp
    report/consistency.cpp
    report/report_integrity.cpp
    report/report_key_history.cpp
    report/report_keys.cpp
    report/report_output.cpp
    report/report_source.cpp
    datadir/living_cluster.cpp
    backup/recover.cpp
    backup/recover_lost_file.cpp
    backup/recovery_steps.cpp
    backup/missing_erasures.cpp
    backup/removed_details.cpp
    backup/restore_target.cpp
    backup/restore.cpp
    server/cluster_door.cpp
    server/join.cpp
    server/served_ledger.cpp
    keyledger.cpp)
target_link_libraries(keyledger PRIVATE
    tools_node tools_demo tools_profile tools_terminal spdlog::spdlog)
set_target_properties(keyledger PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

# For the benchmarks alone.
add_executable(read_tables EXCLUDE_FROM_ALL bench/read_tables.cpp)
target_link_libraries(read_tables PRIVATE projections)
set_target_properties(read_tables PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
add_executable(fill_ledger EXCLUDE_FROM_ALL bench/fill_ledger.cpp)
target_link_libraries(fill_ledger PRIVATE tools_directory tools_terminal)
set_target_properties(fill_ledger PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
add_executable(record_uses EXCLUDE_FROM_ALL
    bench/record_ledger.cpp bench/record_steps.cpp bench/record_uses.cpp)
target_link_libraries(record_uses PRIVATE tools_directory tools_terminal spdlog::spdlog)
if(KEYLEDGER_TCMALLOC)
    target_link_libraries(record_uses PRIVATE PkgConfig::tcmalloc)  # as in the server
endif()
set_target_properties(record_uses PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
add_executable(compact_ledger EXCLUDE_FROM_ALL bench/compact_ledger.cpp)
target_link_libraries(compact_ledger PRIVATE ledger RocksDB::rocksdb-shared)
set_target_properties(compact_ledger PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
add_executable(bare_server EXCLUDE_FROM_ALL bench/bare_server.cpp)
target_link_libraries(bare_server PRIVATE project_options)
set_target_properties(bare_server PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
if(KEYLEDGER_TESTS)
    # So that whoever changes what they are made of notices.
    set_target_properties(read_tables fill_ledger record_uses compact_ledger
        PROPERTIES EXCLUDE_FROM_ALL OFF)
endif()
