# What lets the files of c3b1834 be compiled together; see quick_build.cmake.

move_to(cli replication/net/peer_door.cpp replication/net/peer_network.cpp tools/audit_commands.cpp
    tools/backup_commands.cpp tools/client_commands.cpp tools/cluster_commands.cpp tools/command_help.cpp
    tools/command_line.cpp tools/commands/cluster.cpp tools/commands/token_inspect.cpp tools/commands_table.cpp
    tools/completion.cpp tools/endpoint.cpp tools/key_commands.cpp tools/keyledger.cpp tools/log_line.cpp
    tools/logging.cpp tools/nearest.cpp tools/read_file.cpp tools/settings.cpp tools/settings_check.cpp
    tools/settings_text.cpp tools/settings_toml.cpp)
move_to(rest http/admin/bodies.cpp http/admin/field_reader.cpp http/admin/incident_handlers.cpp
    http/admin/node_body.cpp http/admin/workspace_body.cpp http/data/verify_body.cpp)
move_to(server tools/commands/recovered_ledger.cpp tools/commands/restored_ledger.cpp
    tools/commands/running_node.cpp tools/commands/serve.cpp tools/commands/serve_settings.cpp
    tools/commands/served_directory.cpp tools/commands/unsaid_file.cpp tools/profile.cpp)
move_to(none tools/settings_store.cpp)  # its quoted() would lose to that of <iomanip>
move_to(none tools/settings_table.cpp)  # has an `init` and a `serve`, as keyledger.cpp has

put_last(ledger/rules/decide.cpp ledger/rules/decide_uses.cpp projections/replay.cpp
    replication/cluster/cluster_peers.cpp http/listener.cpp http/passed_request.cpp http/admin/cluster_handlers.cpp
    http/admin/incident_handlers.cpp tools/commands/cluster.cpp tools/commands/audit_watch.cpp
    tools/commands/restored_ledger.cpp)

rename(http/admin/access_handler.cpp cursor_bytes_max cursor_version encode)
rename(http/admin/audit_handlers.cpp read_question view_of)
rename(http/admin/event_query.cpp word_bytes_max)
rename(http/admin/explanation_handler.cpp document_of read_question)
rename(http/admin/key_proof_handler.cpp write_hashes)
rename(http/exchange.cpp error_of)
rename(http/header_parser.cpp method_of)
rename(http/json_document.cpp write)
rename(http/leader.cpp ask)
rename(http/metrics_page.cpp Page)
rename(http/router.cpp matches)
rename(ledger/backup/backup_directory.cpp file_mode sync without_slash write_all)
rename(ledger/backup/backup_manifest.cpp first_line is_plain next_line)
rename(ledger/base/bytes.cpp decode encode no_digit)
rename(ledger/base/json_writer.cpp append_escaped)
rename(ledger/base/log_value.cpp is_plain)
rename(ledger/base/time.cpp is_digit take)
rename(ledger/log/checkpoint_file.cpp failed)
rename(ledger/log/rocksdb_ingest.cpp slice)
rename(ledger/log/rocksdb_log.cpp slice view_of)
rename(ledger/log/rocksdb_options.cpp view_of)
rename(ledger/log/rocksdb_scan.cpp view_of)
rename(ledger/proof/receipt.cpp parse_index)
rename(ledger/proof/signed_note.cpp bytes_of)
rename(ledger/rules/address.cpp append_number)
rename(ledger/rules/decide_keys.cpp difference)
rename(ledger/rules/decide_quotas.cpp on_uses_stream)
rename(ledger/rules/decide_uses.cpp joined)
rename(ledger/rules/identifiers.cpp Halves)
rename(ledger/stored/event_fields.cpp read_body)
rename(ledger/stored/event_writer.cpp text write_texts)
rename(projections/access.cpp no_end number_bytes)
rename(projections/access_rows.cpp number_bytes)
rename(projections/derived_check.cpp name_of)
rename(projections/export/ocsf_event.cpp milliseconds)
rename(projections/key_record.cpp append_time read_all)
rename(projections/verify.cpp at progress_every)
rename(replication/cluster/cluster_member.cpp Steady as_tuple asked_again_after)
rename(replication/cluster/joining.cpp Progress)
rename(replication/cluster/passed_command.cpp join)
rename(replication/cluster/read_batcher.cpp add)
rename(replication/raft/entry_codec.cpp data_of nesting_max readings_max string_of write)
rename(replication/raft/raft_commit_log.cpp rethrow)
rename(replication/raft/raft_disk.cpp fault_of)
rename(replication/raft/raft_engine.cpp answer_of entry_of)
rename(replication/raft/raft_types.cpp holds)
rename(replication/sequencer.cpp as_tuple rethrow)
rename(replication/sequencer_words.cpp as_tuple)
rename(replication/use_batcher.cpp add)
rename(replication/use_indexer.cpp look_every)
rename(tools/audit_commands.cpp rotate_flags rows verify_flags)
rename(tools/backup_commands.cpp rows)
rename(tools/client/link.cpp text_of)
rename(tools/client_commands.cpp create_flags document events_flags rows update_flags workspace)
rename(tools/cluster_commands.cpp rows)
rename(tools/commands/api.cpp first_wait read_token token_file_bytes_max)
rename(tools/commands/audit.cpp say)
rename(tools/commands/audit_report.cpp Asked)
rename(tools/commands/audit_verify.cpp looks_max)
rename(tools/commands/audit_verify_file.cpp report)
rename(tools/commands/doctor.cpp add)
rename(tools/commands/event_detail.cpp number_of text_of)
rename(tools/commands/events.cpp event_columns longest_wait)
rename(tools/commands/import_existing.cpp item_of)
rename(tools/commands/init.cpp say show)
rename(tools/commands/join.cpp open_log token_bytes_max)
rename(tools/commands/kept_backup.cpp exit_code_of)
rename(tools/commands/keys.cpp path_of)
rename(tools/commands/report_integrity.cpp hashes_in)
rename(tools/commands/report_key_history.cpp between_looks)
rename(tools/commands/request_body.cpp add document_bytes_max)
rename(tools/commands/workspaces.cpp path_of)
rename(tools/commands_table.cpp list_flags rows)
rename(tools/log_line.cpp Field)
rename(tools/report/csv.cpp text_of)
rename(tools/report/event_reports.cpp milliseconds)

# These say `as_tuple = asio::as_tuple(...)`, so Asio's function must go by the new name too.
foreach(file replication/cluster/cluster_member.cpp replication/sequencer.cpp replication/sequencer_words.cpp)
    string(MAKE_C_IDENTIFIER ${file} suffix)
    set_property(GLOBAL APPEND_STRING PROPERTY text:server
        "#include <boost/asio/as_tuple.hpp>\n"
        "namespace boost::asio { constexpr auto as_tuple_${suffix}(auto token) { return as_tuple(token); } }\n")
endforeach()
