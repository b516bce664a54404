# The program. Each library uses only those above it.

# The command line, settings, input and output, the S3 client and age. Fuzzers reach their parsers.
add_library(tools_base STATIC
    apply/read_documents.cpp
    apply/yaml_text.cpp
    cli/command_help.cpp
    cli/command_line.cpp
    cli/command_output.cpp
    cli/command_settings.cpp
    cli/completion.cpp
    cli/completion_fish.cpp
    cli/completion_parts.cpp
    cli/completion_zsh.cpp
    cli/flag_values.cpp
    cli/flag_warnings.cpp
    cli/flag_words.cpp
    cli/habitual_verbs.cpp
    cli/man_page.cpp
    cli/token_inspect.cpp
    input/client_secret.cpp
    input/command_proxy.cpp
    input/json_sequence.cpp
    input/read_file.cpp
    leaks/scanner_report.cpp
    logging/log_line.cpp
    logging/logging.cpp
    settings/endpoint.cpp
    settings/recorded_settings.cpp
    settings/setting_names.cpp
    settings/settings.cpp
    settings/settings_check.cpp
    settings/settings_store.cpp
    settings/settings_table.cpp
    settings/settings_text.cpp
    settings/settings_toml.cpp
    settings/witness_setting.cpp
    store/age.cpp
    store/age_keys.cpp
    store/bucket.cpp
    store/bucket_address.cpp
    store/program_output.cpp
    store/role_endpoint.cpp
    store/s3_answers.cpp
    store/s3_credentials.cpp
    store/s3_signature.cpp
    terminal/item_stream.cpp
    terminal/nearest.cpp
    terminal/out_of_memory.cpp
    terminal/progress.cpp
    terminal/sign_in_prompt.cpp
    terminal/terminal.cpp)
target_link_libraries(tools_base
    PUBLIC http_documents
    PRIVATE CLI11::CLI11 OpenSSL::Crypto PkgConfig::sodium PkgConfig::yaml pugixml::pugixml
        spdlog::spdlog tomlplusplus::tomlplusplus)

if(KEYLEDGER_FUZZERS)
    instrument_for_fuzzers(tools_base)
endif()

# The program has the published contracts in it, so that it finds them wherever it is installed.
set(profiles horneross hostreach)
list(LENGTH profiles profiles_count)
set(profiles_text "")
foreach(profile IN LISTS profiles)
    set(profile_file ${PROJECT_SOURCE_DIR}/tools/profiles/${profile}.json)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${profile_file})
    file(READ ${profile_file} profile_text)
    string(APPEND profiles_text "    {\"${profile}\", R\"json(${profile_text})json\"},\n")
endforeach()
set(shipped_profiles_source ${PROJECT_BINARY_DIR}/generated/tools/shipped_profiles.cpp)
configure_file(profiles/shipped_profiles.cpp.in ${shipped_profiles_source} @ONLY)

# `keyledger serve`, and the data directory.
add_library(tools_server STATIC
    ${shipped_profiles_source}
    datadir/checkpoint_age.cpp
    datadir/copied_ledger.cpp
    datadir/data_directory.cpp
    datadir/directory_access.cpp
    datadir/directory_in_use.cpp
    datadir/directory_keys.cpp
    datadir/init.cpp
    datadir/last_events.cpp
    datadir/living_cluster.cpp
    datadir/newest_backup.cpp
    datadir/regular_files.cpp
    datadir/safeguards.cpp
    datadir/served_backup.cpp
    datadir/torn_write.cpp
    datadir/trial_copy.cpp
    datadir/wanted_root_key.cpp
    demo/demo_ledger.cpp
    demo/dice.cpp
    demo/plan.cpp
    demo/plan_accounts.cpp
    demo/plan_customers.cpp
    demo/plan_review.cpp
    demo/plan_scenes.cpp
    demo/products.cpp
    demo/requests.cpp
    offline/export_api.cpp
    offline/local_node.cpp
    offline/verified_export.cpp
    profiles/profile.cpp
    server/clock_file.cpp
    server/cluster_door.cpp
    server/dev_ledger.cpp
    server/join.cpp
    server/join_watch.cpp
    server/running_node.cpp
    server/secret_for_issuer.cpp
    server/serve.cpp
    server/serve_edge.cpp
    server/serve_process.cpp
    server/serve_settings.cpp
    server/served_directory.cpp
    server/served_ledger.cpp
    server/sign_in_link.cpp
    server/stop_while_starting.cpp
    server/unsaid_file.cpp
    server/witness_client.cpp
    server/witnesses.cpp)
target_link_libraries(tools_server
    PUBLIC tools_base http
    PRIVATE spdlog::spdlog)
if(KEYLEDGER_TCMALLOC)
    # Its calls take the place of the C library's in the whole process, RocksDB's too.
    target_link_libraries(tools_server PRIVATE PkgConfig::tcmalloc)
    target_compile_definitions(tools_server PRIVATE KEYLEDGER_TCMALLOC)
endif()

# The other commands, and the table of all of them.
add_library(tools_commands STATIC
    api/api.cpp
    api/api_failure.cpp
    api/curl.cpp
    api/own_key.cpp
    api/request_body.cpp
    apply/apply.cpp
    apply/blank_values.cpp
    apply/config_files.cpp
    apply/entry_values.cpp
    apply/edge_group_kind.cpp
    apply/export.cpp
    apply/field_changes.cpp
    apply/identity_kind.cpp
    apply/identity_set.cpp
    apply/meter_order.cpp
    apply/plan_kind.cpp
    apply/planner.cpp
    apply/retention_kind.cpp
    apply/webhook_kind.cpp
    apply/workspace_kind.cpp
    audit/audit.cpp
    audit/actor_names.cpp
    audit/audit_export.cpp
    audit/audit_prove.cpp
    audit/audit_report.cpp
    audit/audit_rotate_key.cpp
    audit/audit_signing_key.cpp
    audit/audit_verify.cpp
    audit/audit_verify_file.cpp
    audit/audit_verify_proof.cpp
    audit/audit_verify_reports.cpp
    audit/audit_verify_review.cpp
    audit/audit_watch.cpp
    audit/bucket_archive.cpp
    audit/event_watch.cpp
    audit/export_source.cpp
    audit/file_trust.cpp
    audit/heads_file.cpp
    audit/reading_pace.cpp
    audit/signed_loss.cpp
    audit/watch_state.cpp
    audit/watched_server.cpp
    backup/backup.cpp
    backup/backup_list.cpp
    backup/backup_source.cpp
    backup/bucket_catalog.cpp
    backup/bucket_locks.cpp
    backup/bucket_versions.cpp
    backup/bucket_writer.cpp
    backup/fetched_backup.cpp
    backup/kept_backup.cpp
    backup/missing_erasures.cpp
    backup/newer_copies.cpp
    backup/other_log_key.cpp
    backup/recover.cpp
    backup/recover_lost_file.cpp
    backup/recovered_ledger.cpp
    backup/recovery_steps.cpp
    backup/removed_details.cpp
    backup/restore.cpp
    backup/restore_target.cpp
    backup/restored_ledger.cpp
    backup/salvaged_ledger.cpp
    compare/bring_back.cpp
    compare/edge_copy.cpp
    compare/edge_reports.cpp
    compare/lost_sign_on.cpp
    compare/lost_units.cpp
    compare/differences.cpp
    compare/key_difference.cpp
    compare/keys_compare.cpp
    compare/lost_changes.cpp
    compare/narrowing.cpp
    compare/other_copy.cpp
    compare/repairs.cpp
    compare/signed_copy.cpp
    commands/checks.cpp
    commands/cluster.cpp
    commands/cluster_view.cpp
    commands/completed_names.cpp
    commands/console_link.cpp
    commands/adoption.cpp
    commands/customers.cpp
    commands/deletion.cpp
    commands/edges.cpp
    commands/erasures.cpp
    commands/event_delivery.cpp
    commands/events.cpp
    commands/otlp_sink.cpp
    commands/identities.cpp
    commands/offboard.cpp
    commands/incidents.cpp
    commands/keys.cpp
    commands/keys_like.cpp
    commands/limits.cpp
    commands/link_advice.cpp
    commands/login.cpp
    commands/many_keys.cpp
    commands/new_secret.cpp
    commands/plans.cpp
    commands/questions.cpp
    commands/retention.cpp
    commands/reviews.cpp
    commands/revocation.cpp
    commands/webhook_headers.cpp
    commands/webhook_text.cpp
    commands/webhooks.cpp
    commands/workspaces.cpp
    credentials/credential.cpp
    credentials/session_files.cpp
    credentials/workload.cpp
    doctor/doctor.cpp
    doctor/doctor_backups.cpp
    doctor/doctor_certificates.cpp
    doctor/doctor_checks.cpp
    doctor/doctor_cluster.cpp
    doctor/doctor_defaults.cpp
    doctor/doctor_edges.cpp
    doctor/doctor_forgeries.cpp
    doctor/doctor_identity.cpp
    doctor/doctor_ledger.cpp
    doctor/doctor_log_files.cpp
    doctor/doctor_safeguards.cpp
    doctor/doctor_webhooks.cpp
    doctor/doctor_workspaces.cpp
    doctor/doctor_zones.cpp
    doctor/health.cpp
    import/import_state.cpp
    import/keys_import.cpp
    import/kong_file.cpp
    leaks/leak_report.cpp
    leaks/leaked_text.cpp
    leaks/leaked_tokens.cpp
    leaks/masked_tokens.cpp
    offline/folder_proof.cpp
    offline/merged_rows.cpp
    offline/personal_check.cpp
    offline/older_cells.cpp
    offline/report_comparison.cpp
    offline/saved_report.cpp
    offline/saved_review.cpp
    program/apply_commands.cpp
    program/audit_commands.cpp
    program/backup_commands.cpp
    program/client_commands.cpp
    program/cluster_commands.cpp
    program/commands_table.cpp
    program/customer_commands.cpp
    program/default_warnings.cpp
    program/edge_commands.cpp
    program/erasure_commands.cpp
    program/identity_commands.cpp
    program/key_commands.cpp
    program/limit_commands.cpp
    program/plan_commands.cpp
    program/retention_commands.cpp
    program/review_commands.cpp
    program/webhook_commands.cpp
    report/folder_salts.cpp
    report/personal_cells.cpp
    report/report_flags.cpp
    report/report_output.cpp
    program/usage_commands.cpp
    usage/billing.cpp
    usage/exported_usage.cpp
    usage/held_rows.cpp
    usage/list_splitter.cpp
    usage/statements.cpp
    doctor/doctor_clocks.cpp)
target_link_libraries(tools_commands PUBLIC tools_base tools_server http_jobs
    PRIVATE http_transport PkgConfig::sodium spdlog::spdlog)

cut_into_batches(tools_base tools_server tools_commands)

add_executable(keyledger main.cpp)
# The linker keeps the first copy of a template. Checks must not run one from a less optimized library.
get_property(hot_objects GLOBAL PROPERTY HOT_OBJECTS)
target_link_libraries(keyledger PRIVATE ${hot_objects})
foreach(library boost_net http_messages http_transport)
    target_link_libraries(keyledger PRIVATE $<TARGET_OBJECTS:${library}>)
endforeach()
target_link_libraries(keyledger PRIVATE tools_commands)
set_target_properties(keyledger PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
