# The doors: HTTP in, commands and questions out.

# From bytes to requests and from answers to bytes, without a socket.
add_library(http_messages STATIC
    wire/body_buffer.cpp
    wire/chunk_decoder.cpp
    wire/header_parser.cpp
    wire/idempotency_key.cpp
    wire/message.cpp
    wire/request_reader.cpp
    wire/request_target.cpp
    wire/response_writer.cpp)
target_link_libraries(http_messages PUBLIC project_options boost_net)

# Connections in both directions. They know nothing of routes, keys or JSON.
add_library(http_transport STATIC
    client/address_rules.cpp
    client/client_messages.cpp
    client/client_tls.cpp
    client/connection.cpp
    client/connection_pool.cpp
    client/connector.cpp
    client/guarded_client.cpp
    client/http_client.cpp
    client/own_address.cpp
    client/proxy_rules.cpp
    client/reply_reader.cpp
    client/resolver.cpp
    client/server_url.cpp
    client/webhook_url.cpp
    door/history_thread.cpp
    server/conversation.cpp
    server/listener.cpp
    server/server.cpp
    server/session.cpp
    server/session_pool.cpp
    server/tls.cpp)
target_link_libraries(http_transport
    PUBLIC http_messages ledger net
    PRIVATE spdlog::spdlog)

# What goes in and out as JSON and text, without routes. Commands use it too, and fuzzers reach it.
add_library(http_documents STATIC
    api/accounts/customer_body.cpp
    api/accounts/limit_bodies.cpp
    api/backups/backup_bodies.cpp
    api/cluster/node_body.cpp
    api/edges/edge_signature.cpp
    api/edges/group_body.cpp
    api/identity/claims.cpp
    api/keys/key_bodies.cpp
    api/keys/key_patch.cpp
    api/keys/key_settings.cpp
    api/keys/own_names.cpp
    api/keys/revocation_bodies.cpp
    api/keys/selection_bodies.cpp
    api/keys/shared_issuers.cpp
    api/keys/trust_body.cpp
    api/leaks/github_keys.cpp
    api/leaks/leak_bodies.cpp
    api/oauth/token_form.cpp
    api/plans/plan_body.cpp
    api/portal/portal_brand.cpp
    api/portal/portal_settings.cpp
    api/retention/retention_body.cpp
    api/reviews/review_bodies.cpp
    api/sso/oidc_messages.cpp
    api/sso/provider_keys.cpp
    api/sso/provider_token.cpp
    api/sso/exchanged_tokens.cpp
    api/sso/sign_on_limit.cpp
    api/webhooks/webhook_body.cpp
    api/workspaces/token_from_body.cpp
    api/workspaces/workspace_body.cpp
    api/workspaces/workspace_document.cpp
    edge/edge_identity.cpp
    forward/passed_request.cpp
    hashes/peppers.cpp
    hashes/token_hashing.cpp
    json/json_document.cpp
    json/loose_json.cpp
    json/merge_patch.cpp
    notices/courier.cpp
    notices/deliveries.cpp
    notices/sealed_headers.cpp
    notices/signature.cpp
    requests/bodies.cpp
    requests/client_address.cpp
    requests/common_fields.cpp
    requests/field_reader.cpp
    requests/if_match.cpp
    requests/meter_fields.cpp
    requests/query.cpp
    requests/read_only.cpp
    responses/api_error_rows.cpp
    responses/denial_cause.cpp
    responses/field_problem_rows.cpp
    responses/messages.cpp
    responses/outcome_rows.cpp
    responses/problem.cpp
    responses/refusal_rows.cpp
    responses/transport_fault_rows.cpp
    responses/warning_rows.cpp
    text/csv.cpp
    text/input_file.cpp
    text/json_build.cpp
    text/json_problem.cpp
    text/json_view.cpp
    text/plain_words.cpp
    text/table.cpp
    text/text_width.cpp
    text/written_time.cpp
    text/written_values.cpp
    verify/browser.cpp
    verify/caller_trust.cpp
    verify/credential.cpp
    verify/error_dialect.cpp
    verify/customer_document.cpp
    verify/key_document.cpp
    verify/check.cpp
    verify/limit_headers.cpp
    verify/limit_json.cpp
    verify/portal_session.cpp
    verify/check_headers.cpp
    verify/check_receipt.cpp
    verify/session_cookie.cpp
    verify/token_places.cpp
    verify/verify_batch_body.cpp
    verify/verify_body.cpp)
target_link_libraries(http_documents
    PUBLIC projections http_transport
    PRIVATE passed_schema Boost::json OpenSSL::Crypto PkgConfig::cjose PkgConfig::password_hashes
        PkgConfig::sodium PkgConfig::utf8proc simdjson::simdjson)

# Imports and reports, for commands and routes alike. Fuzzers reach their parsers.
add_library(http_jobs STATIC
    calls/api_calls.cpp
    calls/call_failure.cpp
    calls/page_fetcher.cpp
    import/import_batches.cpp
    import/import_cells.cpp
    import/import_columns.cpp
    import/import_credential.cpp
    import/import_cutter.cpp
    import/import_digest.cpp
    import/import_existing.cpp
    import/import_first_reading.cpp
    import/import_format.cpp
    import/import_harmless.cpp
    import/import_item.cpp
    import/import_labels.cpp
    import/import_limits.cpp
    import/import_lists.cpp
    import/import_options.cpp
    import/import_past.cpp
    import/import_phrases.cpp
    import/import_plan.cpp
    import/import_rehearsal.cpp
    import/import_row.cpp
    import/import_sources.cpp
    import/import_translation.cpp
    import/run_import.cpp
    jobs/job_orders.cpp
    jobs/job_runs.cpp
    reports/audit_bundle.cpp
    reports/consistency.cpp
    reports/event_detail.cpp
    reports/event_reports.cpp
    reports/key_reports.cpp
    reports/proof_download.cpp
    reports/proved_events.cpp
    reports/report_events.cpp
    reports/report_integrity.cpp
    reports/report_key_history.cpp
    reports/report_keys.cpp
    reports/report_kinds.cpp
    reports/report_review.cpp
    reports/report_source.cpp
    reports/report_statements.cpp
    reports/report_writer.cpp
    reports/review_report.cpp
    reports/run_report.cpp
    reports/unknown_periods.cpp
    reports/unknown_reader.cpp
    reports/unknown_text.cpp)
target_link_libraries(http_jobs
    PUBLIC http_documents)
target_compile_options(http_jobs PRIVATE ${KEYLEDGER_TOOLS_OPTIONS})

# What nodes ask each other for their clients.
set(CAPNPC_OUTPUT_DIR ${PROJECT_BINARY_DIR}/generated/http)
file(MAKE_DIRECTORY ${CAPNPC_OUTPUT_DIR})
set(CAPNPC_SRC_PREFIX ${CMAKE_CURRENT_SOURCE_DIR})
capnp_generate_cpp(passed_schema_sources passed_schema_headers forward/passed.capnp)
add_library(passed_schema STATIC ${passed_schema_sources} ${passed_schema_headers})
target_include_directories(passed_schema SYSTEM PUBLIC ${PROJECT_BINARY_DIR}/generated)
target_link_libraries(passed_schema PUBLIC CapnProto::capnp)

# The description of all routes is written as YAML and served as JSON.
add_executable(openapi_to_json openapi_to_json.cpp)
target_link_libraries(openapi_to_json PRIVATE project_options PkgConfig::yaml)
target_compile_options(openapi_to_json PRIVATE ${KEYLEDGER_COLD_OPTIONS})
set(openapi_source ${PROJECT_BINARY_DIR}/generated/http/openapi.cpp)
add_custom_command(
    OUTPUT ${openapi_source}
    COMMAND openapi_to_json ${CMAKE_CURRENT_SOURCE_DIR}/openapi.yaml ${openapi_source}
    DEPENDS openapi_to_json openapi.yaml)
set_source_files_properties(${openapi_source} PROPERTIES COMPILE_OPTIONS -Wno-overlength-strings)

add_subdirectory(console)

# The routes and their handlers.
add_compile_options(${unfuzzed})
add_library(http STATIC
    ${openapi_source}
    api/accounts/adoption_handler.cpp
    api/accounts/customer_handlers.cpp
    api/accounts/limit_handlers.cpp
    api/accounts/lost_units.cpp
    api/audit/access_handler.cpp
    api/audit/audit_handlers.cpp
    api/audit/entry_prover.cpp
    api/audit/event_format.cpp
    api/audit/event_progress.cpp
    api/audit/event_query.cpp
    api/audit/recorded_requests.cpp
    api/audit/salts_handler.cpp
    api/audit/explanation_handler.cpp
    api/audit/key_proof_handler.cpp
    api/audit/ledger_handlers.cpp
    api/audit/proof_cursor.cpp
    api/audit/proof_page.cpp
    api/backups/backup_handler.cpp
    api/cluster/cluster_handlers.cpp
    api/edges/allowance_handlers.cpp
    api/edges/balance_handler.cpp
    api/edges/edge_access.cpp
    api/edges/edge_list_handlers.cpp
    api/edges/feed_handler.cpp
    api/edges/feed_source.cpp
    api/edges/group_handlers.cpp
    api/edges/lease_handler.cpp
    api/edges/rehash_handler.cpp
    api/edges/usage_handler.cpp
    api/identity/identity_bodies.cpp
    api/identity/identity_handlers.cpp
    api/identity/session_handlers.cpp
    api/identity/verified_sign_in.cpp
    api/keys/customer_cursor.cpp
    api/keys/find_tokens_handler.cpp
    api/keys/health_json.cpp
    api/keys/import_handler.cpp
    api/keys/imported_keys.cpp
    api/keys/incident_handlers.cpp
    api/keys/key_counts.cpp
    api/keys/key_handlers.cpp
    api/keys/offboarding.cpp
    api/keys/offboarding_grants.cpp
    api/keys/key_list_handler.cpp
    api/keys/list_request.cpp
    api/keys/masked_texts.cpp
    api/keys/owned_keys.cpp
    api/keys/selection_handlers.cpp
    api/keys/shown_tokens.cpp
    api/leaks/leak_handlers.cpp
    api/oauth/oauth_answers.cpp
    api/oauth/token_handlers.cpp
    api/plans/plan_handlers.cpp
    api/portal/portal_billing.cpp
    api/portal/portal_handlers.cpp
    api/portal/portal_meters.cpp
    api/retention/erasure_handlers.cpp
    api/retention/retention_handlers.cpp
    api/retention/retention_preview.cpp
    api/reviews/review_handlers.cpp
    api/reviews/review_items.cpp
    api/reviews/review_receipts.cpp
    api/sso/issuer_cache.cpp
    api/sso/provider_calls.cpp
    api/sso/relying_party.cpp
    api/sso/sso_handlers.cpp
    api/statements/statement_handlers.cpp
    api/statements/statement_writer.cpp
    api/usage/recent_checks.cpp
    api/usage/usage_export.cpp
    api/usage/usage_handler.cpp
    api/usage/usage_json.cpp
    api/usage/usage_ranking.cpp
    api/usage/usage_refusals.cpp
    api/usage/usage_request.cpp
    api/webhooks/webhook_handlers.cpp
    api/workspaces/workspace_handlers.cpp
    application.cpp
    check_service.cpp
    body_memory.cpp
    door/admin_change.cpp
    door/admin_door.cpp
    door/asked_filters.cpp
    door/paging.cpp
    door/past_reader.cpp
    door/recorded_read.cpp
    door/stale_answers.cpp
    door/stale_horizon.cpp
    edge/background_calls.cpp
    edge/balance_follower.cpp
    edge/edge_checks.cpp
    edge/edge_limits.cpp
    edge/edge_rehasher.cpp
    edge/feed_copy.cpp
    edge/feed_follower.cpp
    edge/feed_keeper.cpp
    edge/lease_client.cpp
    edge/light_edge.cpp
    edge/passed_charge.cpp
    edge/report_spool.cpp
    edge/restriction_keeper.cpp
    edge/run_notes.cpp
    edge/run_registrar.cpp
    edge/saved_balances.cpp
    edge/upstream_client.cpp
    edge/usage_reporter.cpp
    edge_application.cpp
    request_recorder.cpp
    forward/check_forwarder.cpp
    forward/check_list.cpp
    forward/follower_requests.cpp
    forward/leader.cpp
    forward/member_route.cpp
    forward/unsettled_file.cpp
    front_door.cpp
    hashes/hash_pool.cpp
    hashes/hash_search.cpp
    hashes/rehasher.cpp
    jobs/job_handlers.cpp
    jobs/job_stream.cpp
    metrics_page.cpp
    node_pages.cpp
    notices/webhook_channel.cpp
    notices/webhook_sender.cpp
    responses/exchange.cpp
    responses/request_problem.cpp
    responses/transport_answer.cpp
    router.cpp
    routes.cpp
    verify/account_limits.cpp
    verify/answers.cpp
    verify/authenticate.cpp
    verify/check_cause.cpp
    verify/check_reader.cpp
    verify/check_writer.cpp
    verify/checker.cpp
    verify/data_plane.cpp
    verify/derived_lookup.cpp
    verify/portal_sessions.cpp
    verify/receipt_keys.cpp
    verify_batch.cpp)
target_link_libraries(http
    PUBLIC replication http_console http_jobs
    PRIVATE prometheus-cpp::core spdlog::spdlog)

cut_into_batches(http_documents http_jobs http)
