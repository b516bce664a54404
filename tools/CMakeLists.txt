# The program, and a library of all of it that tests need.

add_compile_options(${unfuzzed} ${KEYLEDGER_TOOLS_OPTIONS})

add_library(tools_core STATIC
    keyledger/cli/audit_commands.cpp
    keyledger/cli/backup_commands.cpp
    keyledger/cli/client_commands.cpp
    keyledger/cli/cluster_commands.cpp
    keyledger/cli/erasure_commands.cpp
    keyledger/cli/limit_commands.cpp
    keyledger/cli/retention_commands.cpp
    keyledger/cli/webhook_commands.cpp
    keyledger/cli/command_help.cpp
    keyledger/cli/command_line.cpp
    keyledger/cli/commands_table.cpp
    keyledger/cli/completion.cpp
    keyledger/cli/completion_fish.cpp
    keyledger/cli/completion_parts.cpp
    keyledger/cli/completion_zsh.cpp
    keyledger/cli/man_page.cpp
    keyledger/settings/endpoint.cpp
    keyledger/input/input_file.cpp
    keyledger/input/json_problem.cpp
    keyledger/cli/key_commands.cpp
    keyledger/logging/log_line.cpp
    keyledger/logging/logging.cpp
    keyledger/terminal/nearest.cpp
    keyledger/input/read_file.cpp
    keyledger/settings/settings.cpp
    keyledger/settings/settings_check.cpp
    keyledger/settings/settings_store.cpp
    keyledger/settings/setting_names.cpp
    keyledger/settings/settings_table.cpp
    keyledger/settings/settings_text.cpp
    keyledger/settings/settings_toml.cpp
    keyledger/input/single_byte_text.cpp
    keyledger/settings/witness_setting.cpp
    keyledger/datadir/directory_access.cpp
    keyledger/cli/token_inspect.cpp)
# Each table of commands has its own `rows` and flags, and includes little.
compile_alone(
    keyledger/cli/audit_commands.cpp keyledger/cli/backup_commands.cpp keyledger/cli/client_commands.cpp keyledger/cli/commands_table.cpp
    keyledger/cli/erasure_commands.cpp keyledger/cli/key_commands.cpp keyledger/cli/retention_commands.cpp keyledger/cli/limit_commands.cpp
    keyledger/cli/webhook_commands.cpp keyledger/cli/completion_fish.cpp)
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
configure_file(keyledger/profiles/shipped_profiles.cpp.in ${shipped_profiles_source} @ONLY)

add_library(tools_profile STATIC keyledger/profiles/profile.cpp ${shipped_profiles_source})
target_link_libraries(tools_profile PUBLIC ledger PRIVATE tools_core http_documents)

# The terminal: a client of the HTTP API, what it shows, and its commands.
add_library(tools_terminal STATIC
    keyledger/commands/curl.cpp
    keyledger/commands/api.cpp
    keyledger/commands/api_failure.cpp
    keyledger/commands/api_list.cpp
    keyledger/commands/cluster.cpp
    keyledger/commands/cluster_view.cpp
    keyledger/doctor/doctor_certificates.cpp
    keyledger/doctor/doctor_checks.cpp
    keyledger/doctor/doctor_cluster.cpp
    keyledger/doctor/doctor_forgeries.cpp
    keyledger/doctor/doctor_zones.cpp
    keyledger/commands/event_detail.cpp
    keyledger/commands/events.cpp
    keyledger/doctor/health.cpp
    keyledger/import/import_batches.cpp
    keyledger/import/import_cells.cpp
    keyledger/import/import_columns.cpp
    keyledger/import/import_cutter.cpp
    keyledger/import/import_digest.cpp
    keyledger/import/import_existing.cpp
    keyledger/import/import_first_reading.cpp
    keyledger/import/import_format.cpp
    keyledger/import/import_item.cpp
    keyledger/import/import_state.cpp
    keyledger/import/import_time.cpp
    keyledger/commands/console_link.cpp
    keyledger/commands/incidents.cpp
    keyledger/commands/keys.cpp
    keyledger/import/keys_import.cpp
    keyledger/commands/keys_like.cpp
    keyledger/leaks/leaked_text.cpp
    keyledger/leaks/leaked_tokens.cpp
    keyledger/commands/limits.cpp
    keyledger/commands/link_advice.cpp
    keyledger/commands/page_fetcher.cpp
    keyledger/commands/questions.cpp
    keyledger/commands/request_body.cpp
    keyledger/commands/erasures.cpp
    keyledger/commands/retention.cpp
    keyledger/commands/revocation.cpp
    keyledger/audit/heads_file.cpp
    keyledger/audit/reading_pace.cpp
    keyledger/audit/watch_state.cpp
    keyledger/commands/workspaces.cpp
    keyledger/leaks/leak_report.cpp
    keyledger/commands/webhook_text.cpp
    keyledger/commands/webhooks.cpp
    keyledger/terminal/json_build.cpp
    keyledger/report/csv.cpp
    keyledger/report/event_reports.cpp
    keyledger/report/key_reports.cpp
    keyledger/report/report_kinds.cpp
    keyledger/report/report_writer.cpp
    keyledger/terminal/item_stream.cpp
    keyledger/terminal/json_view.cpp
    keyledger/terminal/progress.cpp
    keyledger/terminal/table.cpp
    keyledger/terminal/terminal.cpp
    keyledger/terminal/text_width.cpp)
target_link_libraries(tools_terminal
    PUBLIC tools_core http_documents http_client
    PRIVATE http_transport PkgConfig::utf8proc)

# A ledger's directory, for the program and for what fills one for the benchmarks.
add_library(tools_directory STATIC
    keyledger/datadir/checkpoint_age.cpp
    keyledger/datadir/copied_ledger.cpp
    keyledger/datadir/damaged_files.cpp
    keyledger/datadir/data_directory.cpp
    keyledger/datadir/directory_in_use.cpp
    keyledger/datadir/directory_keys.cpp
    keyledger/datadir/last_events.cpp
    keyledger/datadir/regular_files.cpp)
target_link_libraries(tools_directory PUBLIC tools_core replication PRIVATE spdlog::spdlog)

# The ledger of `serve --demo`.
add_library(tools_demo STATIC
    keyledger/demo/demo_ledger.cpp
    keyledger/demo/dice.cpp
    keyledger/demo/plan.cpp
    keyledger/demo/plan_customers.cpp
    keyledger/demo/plan_scenes.cpp
    keyledger/demo/products.cpp
    keyledger/demo/requests.cpp)
target_link_libraries(tools_demo PUBLIC tools_directory)

# What runs and restores a ledger. Apart from the program's other files, since the ledger's names mean other
# things there: a command is what somebody types.
add_library(tools_node STATIC
    keyledger/backup/recovered_ledger.cpp
    keyledger/backup/restored_ledger.cpp
    keyledger/server/newest_backup.cpp
    keyledger/server/running_node.cpp
    keyledger/server/running_node_disk.cpp
    keyledger/server/running_node_notices.cpp
    keyledger/backup/salvaged_ledger.cpp
    keyledger/server/serve.cpp
    keyledger/server/serve_settings.cpp
    keyledger/server/served_directory.cpp
    keyledger/server/sign_in_link.cpp
    keyledger/server/stop_while_starting.cpp
    keyledger/server/unsaid_file.cpp
    keyledger/server/witness_client.cpp
    keyledger/server/witnesses.cpp
    keyledger/datadir/wanted_root_key.cpp)
target_link_libraries(tools_node PUBLIC tools_directory http http_client PRIVATE tools_profile spdlog::spdlog)
if(KEYLEDGER_TCMALLOC)
    # Its calls take the place of the C library's in the whole process, RocksDB's too.
    target_link_libraries(tools_node PRIVATE PkgConfig::tcmalloc)
    target_compile_definitions(tools_node PRIVATE KEYLEDGER_TCMALLOC)
endif()

add_executable(keyledger
    keyledger/report/audit_bundle.cpp
    keyledger/audit/audit_export.cpp
    keyledger/audit/audit_report.cpp
    keyledger/audit/audit_rotate_key.cpp
    keyledger/cli/command_output.cpp
    keyledger/audit/audit_verify.cpp
    keyledger/audit/audit_verify_file.cpp
    keyledger/audit/audit_verify_proof.cpp
    keyledger/audit/audit_watch.cpp
    keyledger/audit/event_watch.cpp
    keyledger/audit/watched_server.cpp
    keyledger/audit/audit.cpp
    keyledger/backup/backup.cpp
    keyledger/server/dev_ledger.cpp
    keyledger/doctor/doctor.cpp
    keyledger/doctor/doctor_ledger.cpp
    keyledger/doctor/doctor_log_files.cpp
    keyledger/datadir/init.cpp
    keyledger/backup/kept_backup.cpp
    keyledger/backup/keys_compare.cpp
    keyledger/backup/keys_elsewhere.cpp
    keyledger/backup/other_log_key.cpp
    keyledger/report/report_events.cpp
    keyledger/report/consistency.cpp
    keyledger/report/report_integrity.cpp
    keyledger/report/report_key_history.cpp
    keyledger/report/report_keys.cpp
    keyledger/report/report_output.cpp
    keyledger/report/report_source.cpp
    keyledger/datadir/living_cluster.cpp
    keyledger/backup/recover.cpp
    keyledger/backup/recover_lost_file.cpp
    keyledger/backup/recovery_steps.cpp
    keyledger/backup/missing_erasures.cpp
    keyledger/backup/removed_details.cpp
    keyledger/backup/restore_target.cpp
    keyledger/backup/restore.cpp
    keyledger/server/cluster_door.cpp
    keyledger/server/join.cpp
    keyledger/server/served_ledger.cpp
    keyledger/main.cpp)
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
