# The facts: what they are, the rules that make them, and how they are kept and proved.

add_compile_options(${KEYLEDGER_CORE_OPTIONS})

set(CAPNPC_OUTPUT_DIR ${PROJECT_BINARY_DIR}/generated/ledger/stored)
file(MAKE_DIRECTORY ${CAPNPC_OUTPUT_DIR})
set(CAPNPC_SRC_PREFIX ${CMAKE_CURRENT_SOURCE_DIR}/stored)
capnp_generate_cpp(event_schema_sources event_schema_headers stored/event.capnp)
set(event_layout ${CAPNPC_OUTPUT_DIR}/event_layout.hpp)
add_custom_command(OUTPUT ${event_layout}
    COMMAND ${CMAKE_COMMAND} -DCAPNP=${CAPNP_EXECUTABLE}
        -DSCHEMA=event.capnp -DHEADER=${event_layout} -P event_layout.cmake
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/stored
    DEPENDS stored/event.capnp stored/event_layout.cmake
    VERBATIM)
add_library(event_schema STATIC ${event_schema_sources} ${event_schema_headers} ${event_layout})
target_include_directories(event_schema SYSTEM PUBLIC ${PROJECT_BINARY_DIR}/generated)
target_link_libraries(event_schema PUBLIC CapnProto::capnp)

add_library(ledger STATIC
    backup/backup_copy.cpp
    backup/backup_directory.cpp
    backup/backup_manifest.cpp
    backup/backup_reader.cpp
    backup/backup_spool.cpp
    backup/backup_writer.cpp
    backup/bucket_manifest.cpp
    backup/tar.cpp
    base/base62.cpp
    base/byte_reader.cpp
    base/bytes.cpp
    base/clock.cpp
    base/crc.cpp
    base/fields.cpp
    base/filled_lines.cpp
    base/json_writer.cpp
    base/keyed_hash.cpp
    base/log_value.cpp
    base/openssl_random.cpp
    base/random.cpp
    base/sha256.cpp
    base/shell_word.cpp
    base/text_decoder.cpp
    base/thread_pace.cpp
    base/moment.cpp
    base/time.cpp
    base/unicode.cpp
    base/version.cpp
    log/checkpoint_file.cpp
    log/descriptor.cpp
    log/directory.cpp
    log/expiry.cpp
    log/export_archive.cpp
    log/export_cursor.cpp
    log/export_directory.cpp
    log/export_log.cpp
    log/export_partial.cpp
    log/export_proof.cpp
    log/sorted_runs.cpp
    log/file_checksum.cpp
    log/event_log.cpp
    log/file_owner.cpp
    log/format_row.cpp
    log/idempotency_row.cpp
    log/memory_log.cpp
    rocksdb/rocksdb_check.cpp
    rocksdb/rocksdb_compact.cpp
    rocksdb/rocksdb_copy.cpp
    rocksdb/rocksdb_files.cpp
    rocksdb/rocksdb_ingest.cpp
    rocksdb/rocksdb_leaves.cpp
    rocksdb/rocksdb_log.cpp
    rocksdb/rocksdb_notes.cpp
    rocksdb/rocksdb_options.cpp
    rocksdb/rocksdb_wal.cpp
    rocksdb/torn_record.cpp
    rocksdb/rocksdb_room.cpp
    rocksdb/rocksdb_scan.cpp
    rocksdb/rocksdb_writes.cpp
    log/tree_reader.cpp
    log/tree_rows.cpp
    log/unfinished_directory.cpp
    log/usage_counts.cpp
    proof/checkpoint.cpp
    proof/entry_base64.cpp
    proof/merkle_tree.cpp
    proof/receipt.cpp
    proof/saved_note.cpp
    proof/signed_note.cpp
    proof/signers.cpp
    proof/tiles.cpp
    proof/witness_policy.cpp
    proof/witness_request.cpp
    values/address.cpp
    values/anchor.cpp
    rules/admin_grants.cpp
    rules/authority.cpp
    rules/restrictions.cpp
    rules/sign_in.cpp
    decide/authorize.cpp
    policy/named_terms.cpp
    policy/change_warnings.cpp
    policy/narrower_state.cpp
    policy/reviewed_access.cpp
    policy/reviewed_rules.cpp
    policy/widening.cpp
    policy/billing.cpp
    policy/customer_calendar.cpp
    policy/circumstances.cpp
    policy/last_administrator.cpp
    policy/ledger_view.cpp
    decide/decide_sessions.cpp
    decide/decide_identity.cpp
    decide/decide_sign_ins.cpp
    policy/owner_limits.cpp
    policy/key_change.cpp
    policy/adopted_limits.cpp
    policy/adoption.cpp
    policy/holdings.cpp
    policy/membership.cpp
    policy/rate_succession.cpp
    rules/command.cpp
    rules/edges.cpp
    decide/decide.cpp
    decide/decide_edges.cpp
    decide/decide_erasures.cpp
    decide/decide_keys.cpp
    decide/decide_nodes.cpp
    decide/decide_offboarding.cpp
    decide/decide_quotas.cpp
    decide/decide_refunds.cpp
    decide/decide_reports.cpp
    policy/key_lifetime.cpp
    policy/lineage.cpp
    policy/admission.cpp
    policy/erased_blocks.cpp
    policy/rule_authors.cpp
    policy/rule_removal.cpp
    policy/spending.cpp
    policy/token_bounds.cpp
    decide/decide_retention.cpp
    decide/decide_reviews.cpp
    decide/decide_statements.cpp
    rules/review.cpp
    decide/decide_customers.cpp
    decide/decide_plans.cpp
    rules/plan.cpp
    rules/billing_period.cpp
    rules/statement_sums.cpp
    policy/terms.cpp
    policy/recount.cpp
    policy/payments.cpp
    policy/former_limits.cpp
    policy/settlement.cpp
    policy/terms_span.cpp
    policy/customer_meters.cpp
    values/quota_override.cpp
    decide/decide_revocations.cpp
    decide/decide_uses.cpp
    decide/flush_charges.cpp
    decide/decide_webhooks.cpp
    decide/portal_keys.cpp
    decide/decide_workspaces.cpp
    policy/imported_customers.cpp
    policy/opening_balance.cpp
    policy/owner_bounds.cpp
    rules/apply_event.cpp
    rules/erasure.cpp
    rules/event.cpp
    rules/evolve.cpp
    rules/ledger_state.cpp
    rules/lost_history.cpp
    log/feed_heads.cpp
    values/derived_token.cpp
    values/identifiers.cpp
    rules/judge.cpp
    rules/key_fields.cpp
    rules/key_scopes.cpp
    rules/key_state.cpp
    rules/key_terms.cpp
    values/ledger_format.cpp
    values/key_past.cpp
    values/limits.cpp
    values/meter_balance.cpp
    values/meters.cpp
    values/named_limit.cpp
    rules/node_formats.cpp
    values/outcome.cpp
    values/calendar.cpp
    rules/quota.cpp
    rules/meter_quota.cpp
    rules/quota_lease.cpp
    rules/units.cpp
    values/web_origin.cpp
    rules/retention.cpp
    rules/identity.cpp
    values/old_hash.cpp
    values/old_hash_text.cpp
    values/mentions.cpp
    values/scope.cpp
    values/roles.cpp
    values/secret.cpp
    values/token_finder.cpp
    values/token_text.cpp
    values/trace_context.cpp
    rules/webhook.cpp
    rules/workspace.cpp
    stored/erased_value.cpp
    stored/event_codec.cpp
    stored/leaf_links.cpp
    stored/packed_uses.cpp
    stored/personal.cpp
    stored/removed_event.cpp
    base/periodic_thread.cpp)
compile_alone(base/openssl_random.cpp base/sha256.cpp)  # want OpenSSL without its warnings
target_link_libraries(ledger
    PUBLIC project_options Boost::headers absl::inlined_vector
    PRIVATE event_schema RocksDB::rocksdb-shared OpenSSL::Crypto ZLIB::ZLIB
        PkgConfig::sodium PkgConfig::utf8proc simdjson::simdjson absl::time)
cut_into_batches(ledger)

# Runs in every build, and changes the header only where there is another commit.
set(version_header ${PROJECT_BINARY_DIR}/generated/ledger/base/version_stamp.hpp)
add_custom_target(version_stamp
    COMMAND ${CMAKE_COMMAND} -DVERSION=${PROJECT_VERSION} -DSOURCE=${PROJECT_SOURCE_DIR}
        -DHEADER=${version_header} -DSTAMP=${KEYLEDGER_COMMIT_STAMP}
        -P ${CMAKE_CURRENT_SOURCE_DIR}/base/version.cmake
    BYPRODUCTS ${version_header}
    VERBATIM)
add_dependencies(ledger version_stamp)
compile_alone(base/version.cpp)
set_source_files_properties(base/version.cpp PROPERTIES
    INCLUDE_DIRECTORIES ${PROJECT_BINARY_DIR}/generated
    OBJECT_DEPENDS ${version_header})
