"""Which black-box files each step of tools/test runs. Any other file is in `quick`."""

from harness.budget import budget

# They take long or need more than Debian's small tools. The longest come first and start first.
FULL = (
    "storm",
    "crash_test",
    "cluster_faults",
    "soak",
    "money_model",
    "stripe_meter",
    "terms",
    "client_typescript",
    "description",
    "client_python",
    "authority_model",
    "access_model",
    "damage",
    "portal_customers",
    "portal_replacements",
    "retention_crashes",
    "gateways",
    "client_go",
    "gateway_nodes",
    "statements",
    "bucket_archive",
    "linearizable",
    "flush_backlog",
    "large_flush",
    "power_loss",
    "bucket_backups",
    "bucket_drill",
    "bucket_unrestorable",
    "monitoring",
    "overdrafts",
    "pages",
    "release",
    "verify_export",
    "saved_files",
    "retired_keys",
    "newer_format",
    "terminal_hostile",
    "trial_cluster",
    "workload_backups",
    "oauth_libraries",
    "oidc_provider",
    "overdraft_field",
    "forwarded_checks",
    "hang_ups",
    "stalled_edges",
    "lost_units",
    "membership",
    "report_pieces",
    "edge_restore",
    "stale_for",
    "resource_scopes",
    "route_options",
    "checked_customer",
    "saved_feed",
    "customer_routes",
    "terminal_customers",
    "overdraft_charges",
    "site",
)

# They need the released programs, which tests/released/build makes.
UPGRADE = ("rolling_upgrade", "released_*")
# It needs an older release, which only a long run builds.
OLDER_RELEASE = budget(("released_watch",), ())

# They download whole toolchains, or repeat a long file against a light edge.
LONG = ("edge_gateways", "generated_clients", "keycloak", "real_collector", "real_witnesses")
LONG += ("real_minio",)
# It waits for timeouts, and restarts a cluster.
LONG += ("statement_faults",)
# It downloads Kubernetes' API server, etcd and Helm.
LONG += ("real_kubernetes",)

# Each reaches code of the server that the others don't.
ASAN = (
    "accounts",
    "administration",
    "attacks",
    "authority",
    "authorize",
    "backup_streams",
    "bodies",
    "callers",
    "charges",
    "cluster",
    "conventions",
    "customer_routes",
    "derived_tokens",
    "edge_answers",
    "edge_limits",
    "edge_reload",
    "edge_reports",
    "served_reports",
    "retention_preview",
    "erasure",
    "expired_sessions",
    "ext_authz",
    "feed",
    "hang_ups",
    "health",
    "history",
    "idempotency",
    "import",
    "jobs",
    "key_lists",
    "key_proofs",
    "keys",
    "leaks",
    "leased_quotas",
    "membership",
    "offboarding",
    "old_hashes",
    "portal",
    "portal_limits",
    "portal_self_service",
    "proof_paging",
    "proofs",
    "provider_tokens",
    "quarantine",
    "quotas",
    "rate_windows",
    "request_outcomes",
    "retention",
    "rotation_and_revocation",
    "siem",
    "sign_on",
    "statements",
    "storm",
    "transport",
    "unused_keys",
    "usage",
    "verify_precedence",
    "webhook_credentials",
    "webhook_delivery",
    "webhook_proxy",
    "webhooks",
    "workspaces",
)

# In these, several threads of the server work at once.
TSAN = (
    "authorize",
    "cluster",
    "durable_denials",
    "edge_answers",
    "edge_limits",
    "edge_reload",
    "expired_sessions",
    "feed",
    "hang_ups",
    "idempotency",
    "jobs",
    "keys",
    "old_hashes",
    "programs",
    "quotas",
    "rate_windows",
    "request_outcomes",
    "sign_on",
    "userinfo",
    "statements",
    "unused_keys",
    "usage",
    "verify",
    "webhooks",
)

# Too slow under a sanitizer for every run.
SLOW_ASAN = budget(
    (),
    (
        "cluster_life",
        "crash_test",
        "erasure_reach",
        "event_index",
        "export_reports",
        "joining",
        "key_search",
        "keys_compare",
        "retention_cluster",
        "terminal_migrating",
        "terminal_scanners",
    ),
)
SLOW_TSAN = budget(
    (),
    (
        "cluster_life",
        "event_index",
        "key_search",
        "large_flush",
        "leased_quotas",
        "storm",
        "webhook_delivery",
    ),
)

# The files to run (none means all), and those to leave out.
SUITES = {
    "quick": ((), FULL + UPGRADE + LONG),
    "full": ((), UPGRADE + LONG),
    "long": ((), UPGRADE),
    "upgrade": (UPGRADE, OLDER_RELEASE),
    "asan": (ASAN + SLOW_ASAN, ()),
    "tsan": (TSAN + SLOW_TSAN, ()),
}

# Started before the others, so that none of them is left running alone at the end.
LONGEST = (
    *LONG,
    "cluster_life",
    *FULL,
    "joining",
    "erasure",
    "leased_quotas",
    "retention*",
    "cluster",
)
