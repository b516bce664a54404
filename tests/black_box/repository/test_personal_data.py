"""Everything that is stored can be erased, is declared as left, or can't name a person.

A new record, text field or column family fails these tests until it is one of the three.
"""

import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).parents[3]

# An erasure searches every value that ledger/stored/personal.cpp keeps beside an event.
ERASABLE = """Event.actorAddress Event.reason Settings.name Settings.owner Settings.metadata
    UseRow.address WebhookSet.url"""
# By their codes in `notErased`.
DECLARED = {
    "allowed_ips": "AddressRange",
    "allowed_origins": "Settings.allowedOrigins",
    "identity_rules": """IdentitySet.url SsoSettings.issuer SsoSettings.clientId SsoSettings.label
        SsoSettings.scopes SsoSettings.subjectClaim RoleRule.role RoleRule.scopes RoleRule.workspace
        ClaimRule.name ClaimRule.value TrustedIssuer.issuer TrustedIssuer.jwks WorkloadTrust.issuer
        WorkloadTrust.audience""",
    "operator_labels": """EventsArchived.label ReviewOpened.name
        NodeAdded.peer NodeAdded.api NodeAdded.cosigner
        LogKeyRotated.before LogKeyRotated.after EdgeGroupSet.name EdgeStarted.name
        WebhookSet.name NodeSetting.name NodeSetting.value""",
    "read_filters": "HistoryRead.filter",
    "request_hashes": "Idempotency.slot Idempotency.request SharedCheck.slot SharedCheck.request",
    "request_ids": "Event.requestId",
    "resources": "Resource.kind Resource.id UseRow.resource",
    "workspaces": """Event.workspace HistoryRead.ofWorkspace WebhookSet.ofWorkspace UseRow.scope
        UseRow.environment RequestAnswered.ofWorkspace RequestAnswered.target
        KeyCreated.environment KeyCreated.scopes KeyScoped.before KeyScoped.after
        WorkspaceDocument.slug WorkspaceDocument.name WorkspaceDocument.prefix Portal.origins
        Environment.name Environment.tag ScopeEntry.name ScopeEntry.description
        ResourceScopes.kind ResourceScopes.scopes
        TokenPlace.header TokenPlace.scheme TokenPlace.query
        ErrorDialect.contentType ErrorDialect.body NamedText.name NamedText.text
        StatementTerms.plan StatementLine.environment StatementLine.plan PlanSpan.plan
        PaidDay.environment UseRow.refundedTo
        Meter.name Meter.scopes MeterAmount.meter PlanScopes.scopes KeyCredited.meter
        NamedLimit.name NamedLimit.meter NamedLimit.except NoticeRaised.limitName NoticeRaised.meter
        UseRow.meters StatedUse.meters Statement.meters
        EdgeGroupSet.workspaces ReviewOpened.environment ReviewOpened.scope
        ReviewedGrant.scopes ReviewedGrant.workspace ReviewedGrant.unknown
        PlanSet.slug PlanTerms.name Settings.plan Settings.nextPlan
        WorkspaceDocument.defaultPlan""",
}
# Hashes, texts that the server chooses, and records of only numbers and other records.
IMPERSONAL = """Event.previous KeyCreated.digest KeyCreated.hint KeyCreated.oldHash ActorIdentity
    KeyPast.hint
    KeyRotated.digest KeyRotated.hint KeyRehashed.digest KeyRehashed.proof LedgerStarted.version
    HistoryRead.route StreamHeadsSealed.root QuotaLimit.timeZone WorkspaceCreated WorkspaceChanged
    KeyChanged KeySuspended KeyResumed KeyRevoked KeysUsed UsageGap LedgerStopped
    TablesDigest NodeRemoved QuotaLeased QuotaReturned RetentionSet UsageSummarized DetailsRemoved
    ValuesErased ErasureFinished DeliveriesStated StatedLease StatedSecret
    DayOfUse StatedRun ErasedKey ErasedValue KeyRef EventSeq Moment RateLimit OlderWebhookSecret
    EdgeGroupSet.token OlderEdgeToken.digest EdgeStarted.publicKey EdgeStarted.version EdgeStopped
    StatementsPosted FinalStatement CustomerBook StatementTerms.timeZone
    QuotaOverride.timeZone NamedLimit.timeZone FormatRaised SettingsStated QuotaRecounted
    RequestAnswered.method RequestAnswered.route RequestAnswered.cause RequestAnswered.credential
    UsageReported ReportHeader.rows ReportHeader.signatureR ReportHeader.signatureS FeedSealed
    ReviewOpened.root ReviewListed KeyRevision ReviewDecided KeyDecision ReviewClosed
    EffectiveAccess RuleEvent
    SealedFeed.hash TokenKeySet.publicKey AnchoredEnd Settings.billingAnchor"""
FAMILIES_WITHOUT_ERASABLE_VALUES = "streams history idempotency usage meta tree access index"


def source(path):
    return (ROOT / path).read_text()


def stored_places():
    """Each field that can hold text, and each record that has no such field."""
    schema = re.sub(r"#.*", "", source("ledger/stored/event.capnp"))
    for record in re.split(r"\bstruct\s+", schema)[1:]:
        name = re.match(r"\w+", record)[0]
        fields = re.findall(r"(\w+)\s*@\d+\s*:\s*(?:List\()*(?:Text|Data|UInt8\))", record)
        yield from [f"{name}.{field}" for field in fields] or [name]


class PersonalData(unittest.TestCase):
    def test_every_record_and_text_is_erasable_declared_or_impersonal(self):
        known = " ".join([ERASABLE, IMPERSONAL, *DECLARED.values()]).split()
        self.assertCountEqual(stored_places(), known)

    def test_erasable_fields_are_stored_as_commitments(self):
        links = source("ledger/stored/leaf_links.cpp")
        counted = " ".join(re.findall(r"count_commitments\((.*?)\);", links, re.DOTALL))
        for place in ERASABLE.split():
            self.assertRegex(counted.replace("_", ""), rf"[.:]{place.split('.')[1].lower()}\b")

    def test_every_column_family_is_purged_or_has_no_erasable_values(self):
        families = re.search(r"enum class Family[^{]*\{([^}]*)", source("ledger/log/event_log.hpp"))
        purged = ["snapshots", "raft"]  # by EventLog::purge
        known = purged + FAMILIES_WITHOUT_ERASABLE_VALUES.split()
        self.assertCountEqual(re.findall(r"(?m)^ +(\w+)", families[1]), known)

    def test_what_is_left_is_declared_everywhere(self):
        codes = set(re.findall(r'\{"(\w+)", "', source("ledger/rules/erasure.cpp")))
        self.assertLessEqual(set(DECLARED), codes)
        for path, spelling in (
            ("docs/administer/erasure.md", r"`(\w+)`"),
            ("http/openapi.yaml", r"`(\w+)`"),
            ("http/console/web/text/texts.ts", r"(?m)^    (\w+):"),
        ):
            self.assertEqual(codes - set(re.findall(spelling, source(path))), set(), path)
