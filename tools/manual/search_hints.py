"""What the site's search knows about a page besides its text. site.js ranks the results."""

import json
import re

# The first match sets a page's weight. Pages that explain come before those that list, and pages
# about the project come last. A page with the weight 0 is not searched.
WEIGHTS = (
    (r"docs/reference/api/shared", 0.4),
    (r"docs/reference/api/|tools/clients/", 0.8),
    (r"docs/reference/(commands|settings)", 0.6),
    (r"docs/reference/errors", 1.6),  # It has each code only once, in a table.
    # These have details that users look up.
    (r"docs/contributing/(imports|notices|audit-records|restores)", 0.6),
    (r"docs/contributing/|CHANGELOG|tools/bench/RESULTS", 0.15),
    (r"tools/gateways/(apisix|caddy|envoy|haproxy|nginx|traefik)/README", 0.8),
    (r"docs/README|tools/gateways/.*/", 0),
    (r"docs/|README|SECURITY|tools/gateways/", 1),
    (r"", 0),
)
# What readers call a page's subject, where its title and headings use other words.
KEYWORDS = {
    "docs/start/quick-start.md": ["getting started"],
    "docs/start/first-api.md": ["tutorial"],
    "docs/start/concepts.md": ["tenant", "scopes"],
    "docs/start/comparison.md": ["Unkey", "alternatives"],
    "docs/build/rotating.md": ["key rotation", "expiring keys"],
    "docs/build/gateways.md": ["nginx", "Caddy", "Envoy", "reverse proxy"],
    "docs/build/checking-keys.md": ["verify key", "validate token"],
    "docs/build/clients.md": ["SDK", "middleware", "Python", "TypeScript", "Node.js", "Go"],
    "docs/build/limits.md": ["rate limit", "quota", "throttling"],
    "docs/build/meters.md": ["pricing", "usage-based billing"],
    "docs/build/plans.md": ["subscription", "tier"],
    "docs/build/statements.md": ["invoice", "billing", "usage export"],
    "docs/build/credits.md": ["prepaid", "top-up"],
    "docs/build/portal.md": ["self-service"],
    "docs/build/webhooks.md": ["webhook signature"],
    "docs/build/leaks.md": ["leaked key", "secret scanning"],
    "docs/build/web-pages.md": ["CORS", "publishable key"],
    "docs/build/derived-tokens.md": ["JWT", "OAuth", "short-lived token"],
    "docs/build/migrating.md": ["import keys", "migration", "adoption"],
    "docs/build/migration-recipes.md": ["export keys"],
    "docs/build/from-kong.md": ["Kong"],
    "docs/administer/console.md": ["dashboard", "UI"],
    "docs/administer/command-line.md": ["CLI"],
    "docs/administer/apply.md": ["GitOps", "infrastructure as code"],
    "docs/administer/identity.md": ["SSO", "OIDC", "login"],
    "docs/administer/workloads.md": ["CI", "GitHub Actions"],
    "docs/administer/people.md": ["RBAC", "users"],
    "docs/administer/audit-trail.md": ["audit log", "SIEM", "OTLP", "Splunk"],
    "docs/administer/erasure.md": ["GDPR", "delete personal data"],
    "docs/operate/production.md": ["deploy"],
    "docs/operate/containers.md": ["Docker", "Helm"],
    "docs/operate/cluster.md": ["high availability", "failover", "replication"],
    "docs/operate/monitoring.md": ["Prometheus", "metrics"],
    "docs/operate/restore.md": ["disaster recovery"],
    "docs/operate/object-storage.md": ["S3"],
    "docs/operate/runbooks.md": ["troubleshooting"],
    "docs/reference/conventions.md": ["paging"],
}


def front_matter(page: str) -> str:
    """The page's metadata for MkDocs. JSON is also YAML."""
    weight = next(weight for pattern, weight in WEIGHTS if re.match(pattern, page))
    metadata: dict[str, object] = {"search": {"boost": weight} if weight else {"exclude": True}}
    if page in KEYWORDS:
        metadata["tags"] = KEYWORDS[page]
    return f"---\n{json.dumps(metadata)}\n---\n"


UNSEARCHED = front_matter("")
