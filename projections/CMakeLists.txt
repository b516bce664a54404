# The tables that the events make, and that answer.

add_compile_options(${unfuzzed} ${KEYLEDGER_CORE_OPTIONS})

add_library(projections STATIC
    history/access.cpp
    indexes/access_rows.cpp
    replay/derived_check.cpp
    history/explanation.cpp
    export/cloud_event.cpp
    integrity/chains.cpp
    integrity/erasures.cpp
    export/envelope_json.cpp
    export/event_json.cpp
    export/exported_event.cpp
    export/notice_json.cpp
    export/ocsf_event.cpp
    export/value_json.cpp
    tables/grants.cpp
    history/forged_keys.cpp
    history/history.cpp
    history/pinned_uses.cpp
    history/owner_times.cpp
    history/past_erasures.cpp
    history/erasure_search.cpp
    indexes/event_index.cpp
    indexes/index_cursor.cpp
    indexes/index_rows.cpp
    indexes/index_segment.cpp
    tables/former_values.cpp
    tables/index_feed.cpp
    indexes/notice_rows.cpp
    notices/notice.cpp
    notices/notice_feed.cpp
    integrity/key_proof.cpp
    integrity/lost_totals.cpp
    tables/key_record.cpp
    tables/key_search.cpp
    tables/old_hash_index.cpp
    tables/origin_index.cpp
    replay/plausible.cpp
    tables/rate_cell.cpp
    tables/reclaimer.cpp
    replay/read_ahead.cpp
    tables/record_codec.cpp
    replay/replay.cpp
    integrity/removals.cpp
    integrity/running_check.cpp
    integrity/seal_check.cpp
    tables/secret_uses.cpp
    history/secret_use_search.cpp
    history/use_groups.cpp
    replay/snapshot.cpp
    replay/snapshot_rows.cpp
    replay/snapshot_scrubber.cpp
    integrity/stream_heads.cpp
    tables/status_tree.cpp
    tables/tables.cpp
    tables/term_index.cpp
    indexes/use_list.cpp
    indexes/use_tail.cpp
    integrity/verify.cpp
    integrity/verify_export.cpp)
target_link_libraries(projections PUBLIC ledger)
