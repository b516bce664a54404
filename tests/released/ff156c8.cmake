# What lets the files of ff156c8 be compiled together; see quick_build.cmake.

move_to(cli tools/backup/salvaged_ledger.cpp tools/cli/audit_commands.cpp tools/cli/backup_commands.cpp
    tools/cli/client_commands.cpp tools/cli/cluster_commands.cpp tools/cli/command_help.cpp
    tools/cli/command_line.cpp tools/cli/commands_table.cpp tools/cli/completion.cpp tools/cli/completion_fish.cpp
    tools/cli/completion_parts.cpp tools/cli/completion_zsh.cpp tools/cli/erasure_commands.cpp
    tools/cli/key_commands.cpp tools/cli/limit_commands.cpp tools/cli/man_page.cpp tools/cli/retention_commands.cpp
    tools/cli/token_inspect.cpp tools/cli/webhook_commands.cpp tools/datadir/directory_access.cpp
    tools/server/served_ledger.cpp tools/settings/endpoint.cpp tools/settings/input_file.cpp
    tools/settings/json_problem.cpp tools/settings/log_line.cpp tools/settings/logging.cpp
    tools/settings/read_file.cpp tools/settings/setting_names.cpp tools/settings/settings.cpp
    tools/settings/settings_check.cpp tools/settings/settings_store.cpp tools/settings/settings_table.cpp
    tools/settings/settings_text.cpp tools/settings/settings_toml.cpp tools/settings/single_byte_text.cpp
    tools/settings/witness_setting.cpp tools/terminal/nearest.cpp)
move_to(server ledger/stored/value_writer.cpp projections/history/owner_times.cpp tools/backup/recovered_ledger.cpp
    tools/datadir/checkpoint_age.cpp tools/datadir/copied_ledger.cpp tools/datadir/damaged_files.cpp
    tools/datadir/data_directory.cpp tools/datadir/directory_in_use.cpp tools/datadir/directory_keys.cpp
    tools/datadir/last_events.cpp tools/datadir/regular_files.cpp tools/datadir/wanted_root_key.cpp
    tools/demo/demo_ledger.cpp tools/demo/dice.cpp tools/demo/plan.cpp tools/demo/plan_customers.cpp
    tools/demo/plan_scenes.cpp tools/demo/products.cpp tools/demo/requests.cpp tools/server/newest_backup.cpp
    tools/server/running_node.cpp tools/server/running_node_disk.cpp tools/server/running_node_notices.cpp
    tools/server/serve.cpp tools/server/serve_settings.cpp tools/server/served_directory.cpp
    tools/server/sign_in_link.cpp tools/server/stop_while_starting.cpp tools/server/unsaid_file.cpp
    tools/server/witness_client.cpp tools/server/witnesses.cpp)
move_to(none ledger/base/sha256_many.cpp)  # keeps the macros of <cpuid.h> from other files
move_to(none ledger/base/version.cpp)  # has an include directory of its own

put_last(ledger/log/file_owner.cpp ledger/decide/decide.cpp ledger/stored/event_writer.cpp
    ledger/stored/value_writer.cpp projections/history/owner_times.cpp projections/replay/replay.cpp
    replication/cluster/cluster_peers.cpp http/server/listener.cpp http/forward/passed_request.cpp
    http/admin/cluster_handlers.cpp http/admin/incident_handlers.cpp tools/settings/settings_store.cpp
    tools/commands/cluster.cpp tools/commands/doctor.cpp)

rename(http/admin/admin_door.cpp reason_of)
rename(http/admin/erasure_handlers.cpp require_whole_ledger)
rename(http/admin/find_tokens_handler.cpp answer_bytes_max)
rename(http/admin/key_patch.cpp document_of take_what_was_read)
rename(http/admin/portal_handlers.cpp document_of token_bytes_max)
rename(http/admin/session_handlers.cpp key_for)
rename(http/admin/workspace_body.cpp is_token text_of)
rename(http/audit/access_handler.cpp encode read_time)
rename(http/audit/audit_handlers.cpp format_of read_question view_of)
rename(http/audit/explanation_handler.cpp document_of read_question)
rename(http/client/link.cpp text_of)
rename(http/client/server_url.cpp is_port)
rename(http/forward/leader.cpp ask)
rename(http/forward/passed_request.cpp write)
rename(http/metrics_page.cpp Page)
rename(http/requests/json_document.cpp write)
rename(http/requests/node_body.cpp is_digit)
rename(http/requests/own_names.cpp text_member)
rename(http/responses/error_dialect.cpp look_up)
rename(http/responses/exchange.cpp error_of)
rename(http/router.cpp matches)
rename(http/server/session.cpp TlsStream)
rename(http/verify/check.cpp joined)
rename(http/verify/read_check.cpp decode split_scopes)
rename(http/verify/session_cookie.cpp is_loopback)
rename(http/wire/header_parser.cpp method_of)
rename(ledger/backup/backup_directory.cpp sync write_all)
rename(ledger/backup/backup_manifest.cpp after)
rename(ledger/base/bytes.cpp data_of decode encode is_ascii)
rename(ledger/base/json_writer.cpp append_escaped)
rename(ledger/base/log_value.cpp is_plain)
rename(ledger/base/time.cpp take)
rename(ledger/base/unicode.cpp bytes_of)
rename(ledger/decide/decide_keys.cpp difference require_readable require_room)
rename(ledger/decide/decide_quotas.cpp on_uses_stream)
rename(ledger/decide/decide_uses.cpp joined)
rename(ledger/decide/decide_workspaces.cpp stored_bytes)
rename(ledger/log/checkpoint_file.cpp failed)
rename(ledger/log/file_owner.cpp status_of)
rename(ledger/log/rocksdb_options.cpp KeyRow)
rename(ledger/log/usage_counts.cpp key_bytes)
rename(ledger/proof/signed_note.cpp bytes_of)
rename(ledger/proof/witness_policy.cpp signers_of)
rename(ledger/rules/address.cpp append_number)
rename(ledger/rules/identifiers.cpp Halves)
rename(ledger/stored/event_fields.cpp read_body)
rename(ledger/stored/packed_uses.cpp append_keys read_keys write_texts)
rename(ledger/stored/removed_event.cpp unused)
rename(projections/export/ocsf_event.cpp milliseconds)
rename(projections/history/owner_times.cpp is_in)
rename(projections/history/past_erasures.cpp take_line)
rename(projections/integrity/verify.cpp at)
rename(projections/replay/derived_check.cpp name_of)
rename(projections/tables/key_record.cpp read_all)
rename(projections/tables/owner_index.cpp place_of)
rename(replication/cluster/bootstrap.cpp fault_of)
rename(replication/cluster/cluster_member.cpp Steady)
rename(replication/cluster/cluster_reports.cpp Steady)
rename(replication/cluster/cluster_requests.cpp Steady)
rename(replication/cluster/cluster_status.cpp Steady)
rename(replication/cluster/joining.cpp Progress answer_deadline)
rename(replication/cluster/passed_command.cpp join)
rename(replication/disk/disk_trend.cpp between_looks)
rename(replication/disk/disk_watch.cpp Steady)
rename(replication/leases/boot_clock.cpp read)
rename(replication/net/peer_dialer.cpp Resolver)
rename(replication/net/peer_door.cpp accept_pause find)
rename(replication/net/tls_files.cpp file_bytes_max reader_of)
rename(replication/raft/entry_codec.cpp data_of nesting_max readings_max string_of write)
rename(replication/raft/node_identity.cpp number)
rename(replication/raft/raft_disk.cpp fault_of)
rename(replication/raft/raft_engine.cpp answer_of entry_of)
rename(replication/raft/raft_types.cpp holds)
rename(replication/sequencer/read_batcher.cpp add)
rename(replication/sequencer/use_indexer.cpp look_every)
rename(replication/sequencer/use_tallies.cpp add)
rename(tools/audit/audit.cpp say)
rename(tools/audit/audit_verify_proof.cpp report told_of)
rename(tools/audit/audit_watch.cpp may_pass)
rename(tools/backup/kept_backup.cpp exit_code_of)
rename(tools/backup/recover.cpp text_of)
rename(tools/cli/audit_commands.cpp report_flags rotate_flags rows verify_flags)
rename(tools/cli/backup_commands.cpp rows)
rename(tools/cli/client_commands.cpp create_flags document events_flags get_flags resource rows update_flags
    workspace)
rename(tools/cli/cluster_commands.cpp remove_flags rows yes)
rename(tools/cli/command_line.cpp words_of)
rename(tools/cli/commands_table.cpp list_flags rows)
rename(tools/cli/completion.cpp Words)
rename(tools/cli/completion_fish.cpp in_quotes)
rename(tools/cli/completion_zsh.cpp escaped)
rename(tools/cli/erasure_commands.cpp list_flags rows)
rename(tools/cli/limit_commands.cpp create_flags list_flags rows)
rename(tools/cli/retention_commands.cpp rows)
rename(tools/cli/webhook_commands.cpp change_flags create_flags if_match rows)
rename(tools/commands/api.cpp read_token)
rename(tools/commands/cluster.cpp between_looks)
rename(tools/commands/event_detail.cpp number_of text_of)
rename(tools/commands/events.cpp event_columns)
rename(tools/commands/import_existing.cpp item_of)
rename(tools/commands/import_state.cpp read_text)
rename(tools/commands/keys.cpp path_of)
rename(tools/commands/leaked_tokens.cpp Question)
rename(tools/commands/request_body.cpp add document_bytes_max)
rename(tools/commands/retention.cpp kept_text)
rename(tools/datadir/init.cpp between_looks say)
rename(tools/report/consistency.cpp hashes_in)
rename(tools/report/csv.cpp text_of)
rename(tools/report/event_reports.cpp milliseconds system_workspace)
rename(tools/server/cluster_door.cpp number_of)
rename(tools/server/join.cpp open_log)
rename(tools/server/witness_client.cpp reason_of)
rename(tools/settings/log_line.cpp Field is_digit)
rename(tools/settings/settings_store.cpp joined)
rename(tools/settings/settings_toml.cpp text_of)
rename(tools/terminal/json_view.cpp text_of)
