"""`keys import` keeps what ends or restricts a key, or stops.

The columns of other products are those of their public schemas. All rows are made up.
"""

import base64
import csv
import hashlib
import io
import json
import secrets

from harness.terminal import CONFLICT, ERROR, USAGE, TerminalCase

UNKEY = """pk id key_auth_id hash start workspace_id for_workspace_id name owner_id identity_id meta
    expires created_at_m updated_at_m deleted_at_m refill_day refill_amount last_refill_at enabled
    remaining_requests ratelimit_async ratelimit_limit ratelimit_duration environment last_used_at
    pending_migration_id"""
BETTER_AUTH = """id configId name start referenceId prefix key refillInterval refillAmount
    lastRefillAt enabled rateLimitEnabled rateLimitTimeWindow rateLimitMax requestCount remaining
    lastRequest expiresAt createdAt updatedAt permissions metadata"""
LITELLM = """token key_name key_alias soft_budget_cooldown spend expires models aliases config
    user_id team_id permissions max_parallel_requests metadata blocked tpm_limit rpm_limit
    max_budget budget_duration budget_reset_at allowed_routes model_spend model_max_budget budget_id
    organization_id created_at created_by updated_at last_active rotation_count auto_rotate"""
SANCTUM = "id tokenable_type tokenable_id name token abilities last_used_at expires_at created_at"
VAGUE_NAMES = "category segment source region platform info"
RESTRICTING = f"""repository_id=42 device_id=ab12 bundle_id=com.acme.app package_name=com.acme.app
    cert_thumbprint={"a" * 40} indexes=products collections=orders verbs=list rotated_to_id=7
    successor_id=7 payment=past_due contract=2020-01-01 st=D stat_cd=I rec_flag=D reason=fraud
    product=maps service=billing source_project_id=4 allowed_country=DE health=red location_id=L1"""
SCOPES = ("--scopes", "a:b")
PAST = "2020-01-01 00:00:00+00"


def sha256(token):
    return hashlib.sha256(token.encode()).hexdigest()


def sha256_base64(token):
    return base64.b64encode(bytes.fromhex(sha256(token))).decode()


def table(columns, *rows):
    return [dict.fromkeys(columns.split()) | row for row in rows]


def cell(value):
    return json.dumps(value) if isinstance(value, (dict, list)) else value


def as_csv(rows):
    out = io.StringIO()
    csv.writer(out).writerows([rows[0], *(map(cell, row.values()) for row in rows)])
    return out.getvalue()


def as_mysql(rows):
    def escaped(value):
        return "NULL" if value is None else str(cell(value)).replace("\\", "\\\\")

    lines = [rows[0], *(map(escaped, row.values()) for row in rows)]
    return "".join("\t".join(line) + "\n" for line in lines)


FORMS = (as_csv, as_mysql, json.dumps)


class Migrating(TerminalCase):
    def setUp(self):
        super().setUp()
        self.begin()

    def begin(self):
        self.slug = self.workspace()
        self.a, self.b, self.c = (secrets.token_hex(32) for _ in range(3))

    def move(self, text, *flags, **named):
        where = ("--workspace", self.slug, "--environment", "live")
        return self.cli("keys", "import", "-", *where, *flags, text_in=text, **named)

    def keys(self):
        listed = self.expect(self.root.get(f"/v1/workspaces/{self.slug}/keys"))["items"]
        return sorted(listed, key=lambda key: key["id"])

    def stops(self, text, message, *flags):
        before = len(self.keys())
        errors = self.move(text, *SCOPES, *flags, status=ERROR).stderr
        self.assertIn(message, errors)
        self.assertNotIn(self.a, errors)
        self.assertEqual(len(self.keys()), before)

    def one_key(self, **columns):
        return as_csv([{"hash": sha256(self.a)} | columns])

    def has(self, key, **fields):
        self.assertEqual({name: key[name] for name in fields}, fields)

    def quota(self, token):
        quota = self.verify(token, cost=0)["quota"]
        return quota["limit"], quota.get("window"), quota["remaining"]

    def test_an_unknown_column_stops_the_import_unless_it_is_empty_or_harmless(self):
        unknown = {"killed_on": PAST, "usable": False, "calls_left": 0, "ttl": 5, "last_day": PAST}
        unknown |= {"client_ip": "::1", "used": 1, "salt": "x", "role_id": 2, "create": 0}
        harmless = ["id", "createdAt", "last_used_ip", "Notes", "team", "updated_by_user_id"]
        rows = table(
            " ".join([*unknown, *harmless]),
            {"hash": sha256(self.a)} | dict.fromkeys(harmless, "x"),
            {"hash": sha256(self.b)} | unknown,
        )
        for form in FORMS:
            self.stops(form(rows), "column calls_left is not understood")
        plan = json.loads(self.move(as_csv(rows), "--dry-run", status=ERROR).stdout)
        stopping = [one["name"] for one in plan["columns"] if one["becomes"] == "stops the import"]
        self.assertEqual(stopping, list(unknown))
        plan = json.loads(self.move(as_csv(rows[:1]), *SCOPES, "--dry-run").stdout)
        self.assertEqual((plan["keys"], self.keys()), (1, []))
        self.move(as_csv(rows[:1]), *SCOPES)
        self.assertEqual(self.code(self.a), "valid")

    def test_harmless_names_need_no_flag_in_any_spelling(self):
        names = ["KEYID", "datecreated", "LASTUSEDIP", "notes2", "key_last4", "Unnamed: 0", "__v"]
        columns = dict.fromkeys([*names, "create_time", "last_update", "times_used"], 1)
        self.move(self.one_key(**columns, client={"active": True}, activated_at=PAST), *SCOPES)
        self.assertEqual(self.code(self.a), "valid")

    def test_a_restriction_behind_a_familiar_name_stops_the_import(self):
        for name in ("project_id", "organizationId", "tenant_id", "team_uuid"):
            self.stops(self.one_key(**{name: 7}), f"column {name} ")
        self.stops(self.one_key(deleted_by=7), "leave the row out")
        self.stops(self.one_key(create_project=False), "column create_project is not understood")
        self.stops(self.one_key(client={"disabled": True}), "column client is not understood")
        self.stops(self.one_key(tags=[{"expires": PAST}]), "column tags is not understood")
        self.stops(self.one_key(activated_at="2099-01-01"), "--column notBefore=activated_at")
        self.stops(self.one_key(activated_at="0000-00-00 00:00:00"), "is not understood")

    def test_a_table_that_only_resembles_a_product_must_say_what_it_holds(self):
        self.stops(f"key,reference_id\n{self.a},7\n", "--tokens")
        self.stops(f"token,key_alias\n{secrets.token_urlsafe(32)},n\n", "--tokens")
        self.stops(f"key,consumer_id\n{self.a}{self.b},7\n", "--tokens")

    def test_ended_keys_stay_ended(self):
        marks = {"deleted_at_m": 1760000000000, "revoked_ts": 1760000000, "discarded_at": PAST}
        marks |= {"is_valid": False, "gone": 1, "expire_ts": 1760000000}
        rows = table(" ".join(marks), *({"hash": sha256(self.b), n: v} for n, v in marks.items()))
        rows[-1] |= {"hash": sha256(self.a), "is_valid": True}
        result = self.move(as_csv(rows), *SCOPES, "--column", "revoked=gone")
        self.assertIn("5 keys were left out", result.stderr)
        self.assertEqual(self.code(self.a), "expired")

    def test_an_empty_state_among_others_stops_the_import(self):
        for name, value in (("is_active", "t"), ("enabled", "f")):
            text = f"hash,{name}\n{sha256(self.a)},NULL\n{sha256(self.b)},{value}\n"
            self.stops(text, f":2: column {name} is empty here")
        self.move(f"hash,status\n{sha256(self.a)},\n{sha256(self.b)},revoked\n", *SCOPES)
        self.assertEqual([self.code(self.a), self.code(self.b)], ["valid", "malformed"])

    def test_an_empty_status_is_active_with_a_notice(self):
        states = {self.a: "active", self.b: "", self.c: "revoked"}
        rows = [{"hash": sha256(token), "status": state} for token, state in states.items()]
        self.assertIn("column status is empty in line 3", self.move(as_csv(rows), *SCOPES).stderr)
        self.assertEqual([self.code(token) for token in states], ["valid", "valid", "malformed"])

    def test_labels_are_ignored_with_a_notice(self):
        labels = {"color": "blue", "bgColor": "#003366", "account": "Acme Inc.", "priority": 3}
        labels |= {"vendor": "Müller & Söhne", "region": "eu-west-1", "category": "mobile app"}
        labels |= {"stripe_customer_id": "cus_9", "manager": "admin@example.com", "starred": True}
        labels |= {"website": "https://example.com", "mascot": "n/a", "city": "Київ"}
        labels |= {"hash_algorithm": "SHA-256", "reviewed_at": PAST, "country": "NO"}
        labels |= {"teamleadid": 7, "language": "ro", "dept": "Admin", "supplier": "Archive GmbH"}
        text = self.one_key(**labels)
        plan = json.loads(self.move(text, *SCOPES, "--dry-run").stdout)
        self.assertEqual({one["becomes"] for one in plan["columns"][1:]}, {"ignored: a label"})
        notices = self.move(text, *SCOPES).stderr
        for name in labels:
            self.assertIn(f"column {name} is taken for a label", notices)
        self.assertEqual(self.code(self.a), "valid")

    def test_a_name_or_a_value_that_could_restrict_is_no_label(self):
        names = "sunset allowedmodels userRole tier ip_range tenant account_id ban_note состояние"
        values = [PAST, "Jan 5, 2020", 0, 100, "$5", False, "yes", "Revoked", "was disabled", "::1"]
        values += ["read-only", "a:b", "10.0.0.0/8", "example.com", "/v1/*", {"a": 1}, "禁用", "❌"]
        columns = dict.fromkeys(names.split(), "blue") | {"color": "revoked", "account": "closed"}
        columns |= {"algorithm": "hmac-sha256"}
        vague = [f"{a}_{b}" for a in ("key", "user", "app") for b in VAGUE_NAMES.split()]
        columns |= dict(zip(vague, values, strict=True))
        columns |= dict(pair.split("=") for pair in RESTRICTING.split())
        rows = [{"hash": sha256(self.b)} | dict.fromkeys(columns, "blue")]
        text = as_csv([*rows, {"hash": sha256(self.a)} | columns])
        plan = json.loads(self.move(text, "--dry-run", status=ERROR).stdout)
        stopping = [one["name"] for one in plan["columns"] if one["becomes"] == "stops the import"]
        self.assertEqual(stopping, list(columns))
        self.stops(text, "could end or restrict a key")

    def test_a_label_among_the_ids_of_accounts_stops_the_import(self):
        text = self.one_key(account="Acme")
        self.stops(f"{text}{sha256(self.b)},key_{'0' * 26}\n", ":2: column account may name an")
        self.stops(text, "/account", "--column", "account=account", "--dry-run")

    def test_an_account_is_no_label_in_a_workspace_with_accounts(self):
        body = {"name": "acme", "owner": "acme", "environment": "live"}
        self.expect(self.root.post(f"/v1/workspaces/{self.slug}/accounts", body), 201)
        self.stops(self.one_key(account="acme"), ":2: column account may name an")
        self.move(self.one_key(account="acme"), *SCOPES, "--ignore-column", "account")

    def test_a_word_for_no_limit_sets_none(self):
        text = self.one_key(quota="Unlimited", rate_limit="-", allowed_ips="*", resource="all")
        self.stops(self.one_key(resource="NA"), "is not KIND/ID")
        self.assertIn("column resource sets no restriction", self.move(text, *SCOPES).stderr)
        self.has(self.keys()[0], quota=None, rateLimit=None, resource=None)
        self.assertEqual(self.code(self.a), "valid")

    def test_an_ended_key_that_works_here_is_no_success(self):
        ended = self.one_key(revoked=1)
        self.stops(ended + f"{sha256(self.a)},0\n", ":2: marks a key as ended")
        self.move(self.one_key(revoked=0), *SCOPES)
        key = self.keys()[0]["id"]
        errors = self.move(ended, *SCOPES, "--skip-existing", status=CONFLICT).stderr
        self.assertIn(f":2: has ended, but works here as {key}", errors)
        self.act(key, "rotate", {"grace": "0s"})
        self.assertIn("1 key was left out", self.move(ended, *SCOPES).stderr)

    def test_only_a_mapping_makes_tokens_of_a_column_named_hash(self):
        self.stops(f"hash\n{self.a}\n", "--column token=hash", "--tokens")
        self.move(f"hash\n{self.a}\n", *SCOPES, "--tokens", "--column", "token=hash")
        self.assertEqual(self.code(self.a), "valid")

    def test_an_environment_of_the_file_that_is_refused_is_named(self):
        self.stops(self.one_key(environment="qa"), "the file's qa overrides --environment")

    def test_unclear_values_stop_the_import(self):
        self.stops(self.one_key(expires="#####"), "is not a date")
        self.stops(self.one_key(deleted="\x01"), "is not understood")
        self.stops(self.one_key(expires="2099-01-01", valid_until=PAST), "are both expiresAt")
        self.stops(self.one_key(rate_limit=5), "has no window")
        self.stops(self.one_key(quota=5.0, usage_count=5), "--column used=NAME")
        self.stops(self.one_key(quota=5, spend=5), "map it to used")
        self.stops(self.one_key(max_budget=1, quota_used=100), "map it to spend")
        self.stops(self.one_key(remaining=-1), "is not a whole number")
        self.stops(self.one_key(permissions={"admin": False}), "is not a list")
        self.stops(self.one_key(allowedIps="nowhere"), ":2: /allowedIps/0", "--dry-run")
        self.stops(self.one_key(name="n"), "has no column gone", "--column", "revoked=gone")
        self.move("", "--column", "colour=x", status=USAGE)
        self.move("", "--tokens", "--curl", status=USAGE)

    def test_nested_members_are_columns(self):
        key = {"hash": sha256(self.a), "user": {"id": 7, "plan": "pro"}, "limits": {"daily": 9}}
        self.stops(json.dumps(key), "column user.plan is not understood")
        flags = ("--column", "quota/day=limits.daily", "--column", "metadata.plan=user.plan")
        self.move(json.dumps(key), *SCOPES, *flags)
        self.has(self.keys()[0], owner="7", metadata={"plan": "pro"})
        self.assertEqual(self.quota(self.a), (9, "day", 9))

    def test_each_field_is_imported_from_its_own_name(self):
        where = ("--workspace", self.slug, "--environment", "live")
        fields = {
            "account": self.one("accounts", "create", *where, "--name", "n")["id"],
            "rateLimit": {"limit": 5, "window": "1m"},
            "allowedIps": ["192.0.2.0/24"],
            "allowedOrigins": ["https://example.com"],
            "notBefore": "2020-01-01T00:00:00.000Z",
            "scopes": [],
        }
        self.move(self.one_key(**fields, quota="10/month", resource="agent/a1"), *SCOPES)
        (key,) = self.keys()
        self.has(key, **fields, resource={"kind": "agent", "id": "a1"})
        self.has(key["quota"], limit=10, window="month")

    def test_tokens_are_never_taken_for_digests_nor_headings_for_tokens(self):
        self.stops(f"token\n{self.a}\n", "--tokens")
        self.stops(f"api_key\n{secrets.token_urlsafe(32)}\n", "--tokens")
        self.stops(f"credential\n{self.a}\n", "names no column", "--tokens")
        self.stops("token\nsk-...abcd\n", "masked", "--tokens")
        self.stops(f"token\nsha256:{self.a}\n", "holds a hash", "--tokens")
        self.move(f"token\n{self.a}\ntoken\n", *SCOPES, "--tokens")
        self.move(f"{self.b}\n", *SCOPES, "--tokens")
        self.move(f"token\n{sha256(self.c)}\n", *SCOPES, "--hash", "sha256")
        codes = [self.code(token) for token in (self.a, self.b, self.c, "token")]
        self.assertEqual(codes, ["valid", "valid", "valid", "malformed"])

    def test_balances_are_made_once_and_survive_a_crash(self):
        left = {self.a: 0, self.b: 3, self.c: 10**12 + 5}
        rows = [{"hash": sha256(t), "quota": 10**12, "remaining": n} for t, n in left.items()]
        for _ in range(2):
            self.move(as_csv(rows), *SCOPES)
        self.server.crash()
        self.connect()
        self.assertEqual({token: self.quota(token)[2] for token in left}, left)
        self.assertEqual(self.code(self.a), "quota_exceeded")

    def test_a_balance_needs_a_quota_and_is_not_for_admin_keys(self):
        item = {"digest": "sha256:" + self.a, "name": "n", "scopes": [], "remaining": 5}
        admin = self.expect(self.root.get("/v1/workspaces/system"))["environments"][0]["name"]
        for slug, more in (
            (self.slug, {"environment": "live"}),
            ("system", {"environment": admin, "quota": {"limit": 1}}),
        ):
            answer = self.root.post(f"/v1/workspaces/{slug}/keys:import", {"items": [item | more]})
            self.assertEqual(self.expect(answer, 409)["errors"][0]["pointer"], "/items/0/remaining")

    def test_unkey(self):
        usual = {"pk": 1, "key_auth_id": "ks_1", "start": "uk_1", "enabled": 1, "created_at_m": 1}
        first = {"name": '5" disk', "identity_id": "id_1", "meta": {"a": 'b"'}, "last_used_at": 0}
        first |= {"refill_amount": 100, "refill_day": 1, "remaining_requests": 100}
        first |= {"ratelimit_limit": 10, "ratelimit_duration": 60000}
        for form in FORMS:
            self.begin()
            rows = table(
                UNKEY,
                usual | {"hash": sha256_base64(self.a)} | first,
                usual | {"hash": sha256_base64(self.b), "remaining_requests": 0},
                usual | {"hash": sha256_base64(self.c), "deleted_at_m": 1760000000000},
            )
            self.move(form(rows), *SCOPES)
            key, _ = self.keys()
            self.has(key, name='5" disk', owner="id_1", metadata={"a": 'b"'})
            self.has(key["rateLimit"], limit=10, window="1m")
            self.assertEqual(self.quota(self.a), (100, "month", 100))
            self.assertEqual(self.code(self.b), "quota_exceeded")
        self.stops(as_csv([rows[0], rows[1] | {"key_auth_id": "ks_2"}]), "several values")
        self.stops(as_csv([rows[0] | {"for_workspace_id": "ws_1"}]), "root keys")

    def test_better_auth(self):
        usual = {"configId": "default", "referenceId": "u1", "enabled": True, "metadata": "null"}
        usual |= {"rateLimitTimeWindow": 86400000, "rateLimitMax": 10, "requestCount": 0}
        usual |= {"refillInterval": 366 * 86400000, "refillAmount": 50, "remaining": 2}
        for form in FORMS:
            self.begin()
            a, b = (
                sha256_base64(t).translate({43: "-", 47: "_", 61: ""}) for t in (self.a, self.b)
            )
            rows = table(
                BETTER_AUTH,
                usual | {"key": a, "rateLimitEnabled": 1, "permissions": {"files": ["read"]}},
                usual | {"key": b, "rateLimitEnabled": 0, "lastRefillAt": PAST, "permissions": {}},
            )
            self.move(form(rows), *SCOPES)
            one, two = self.keys()
            self.has(one, owner="u1", scopes=["files:read"])
            self.has(one["rateLimit"], limit=10, window="1d")
            self.has(two, scopes=["a:b"], rateLimit=None)
            self.assertEqual(self.quota(self.a), (50, "366d", 2))
            self.assertEqual(self.quota(self.b), (50, "366d", 50))
        self.stops(as_csv([rows[0] | {"key": self.a, "start": self.a[:6]}]), "--tokens")

    def test_litellm(self):
        usual = dict.fromkeys(["models", "aliases", "permissions", "allowed_routes"], "{}")
        usual |= {"key_name": "sk-...abcd", "key_alias": "Lab", "auto_rotate": "f", "spend": 0}
        usual |= {"soft_budget_cooldown": "f", "rotation_count": 0, "user_id": "ada"}
        first = {"models": "{gpt-4o,x/y}", "max_budget": 0.29, "spend": 1e-05, "rpm_limit": 60}
        for form in FORMS:
            self.begin()
            rows = table(
                LITELLM,
                usual | {"token": sha256(self.a)} | first,
                usual | {"token": sha256(self.b), "max_budget": 5, "budget_duration": "30d"},
                usual | {"token": sha256(self.c), "blocked": "t", "tpm_limit": 5},
            )
            self.move(form(rows), *SCOPES)
            one, two = self.keys()
            self.has(one, name="Lab", owner="ada", scopes=["model:gpt-4o", "model:x_y"])
            self.has(one["rateLimit"], limit=60, window="1m")
            self.has(two, scopes=["a:b"])
            self.assertEqual(self.quota(self.a), (29, None, 28))
            self.assertEqual(self.quota(self.b), (500, "month", 500))
        self.stops(as_csv([rows[0] | {"team_id": "t1"}]), "create accounts")
        self.stops(as_csv([rows[0] | {"models": "{openai/*}"}]), "no scope with the same meaning")
        settings = {"token": sha256(self.c), "metadata": {"model_rpm_limit": {"x": 1}, "a": 1}}
        self.stops(as_csv([rows[0] | settings]), "column metadata.model_rpm_limit")
        self.move(as_csv([rows[0] | settings]), "--ignore-column", "metadata.model_rpm_limit")
        self.has(self.keys()[2], metadata={"a": 1})

    def test_kong(self):
        a, b, c = self.a[:32], self.b[:32], self.c[:32]
        self.move(f"id,consumer_id,key,tags,ttl,ws_id\n1,c0,{c},{{x}},{PAST},w\n", *SCOPES)
        usual = {"id": "1", "consumer": {"id": "c1"}, "created_at": 1, "tags": None}
        first = json.dumps({"next": "/key-auths?offset=x", "data": [usual | {"key": a, "ttl": 60}]})
        last = json.dumps({"data": [usual | {"key": b, "ttl": None}], "next": None})
        self.stops(first, "append the other pages")
        self.move(f"{first}\n{last}", *SCOPES, "--exported-at", "2020-01-01")
        self.assertEqual([self.code(token) for token in (a, b, c)], ["expired", "valid", "expired"])
        self.assertEqual([key["owner"] for key in self.keys()], ["c0", "c1", "c1"])
        self.has(self.keys()[1], expiresAt="2020-01-01T00:01:00.000Z")

    def test_a_list_of_pages_must_have_its_last_one(self):
        def page(token, **members):
            return json.dumps({"data": [{"hash": sha256(token)}]} | members)

        for members in (
            {"object": "list", "has_more": True},
            {"nextCursor": "x"},
            {"meta": {"requestId": "r"}, "pagination": {"cursor": "x", "hasMore": True}},
        ):
            self.stops(page(self.a, **members), "append the other pages")
        last = page(self.b, has_more=False, next_cursor="y")
        self.move(page(self.a, has_more=True) + "\n" + last, *SCOPES)
        self.assertEqual([self.code(self.a), self.code(self.b)], ["valid", "valid"])

    def test_sanctum(self):
        user = {"tokenable_type": r"App\Models\User", "tokenable_id": 7, "abilities": ["edit"]}
        admin = {"tokenable_type": r"App\Models\Admin", "tokenable_id": 7, "abilities": []}
        for form in FORMS:
            self.begin()
            rows = table(
                SANCTUM, user | {"token": sha256(self.a)}, admin | {"token": sha256(self.b)}
            )
            self.move(form(rows), *SCOPES)
            one, two = self.keys()
            self.has(one, owner="7", scopes=["ability:edit"])
            self.has(two, owner=r"App\Models\Admin:7", scopes=[])
            self.assertEqual(self.code(f"7|{self.a}"), "valid")

    def test_hashes_of_django_are_recognized_and_not_imported_twice(self):
        slow = base64.b64encode(
            hashlib.pbkdf2_hmac("sha256", self.b.encode(), b"salt", 10)
        ).decode()
        fast = hashlib.sha512(self.a.encode()).hexdigest()
        rows = [
            {"prefix": self.a[:8], "hashed_key": f"sha512$${fast}"},
            {"prefix": self.b[:8], "hashed_key": f"pbkdf2_sha256$10$salt${slow}"},
        ]
        self.stops(as_csv([rows[1] | {"prefix": ""}]), "--column prefix=NAME")
        self.move(as_csv(rows), *SCOPES)
        self.assertEqual([self.code(self.a), self.code(self.b)], ["valid", "valid"])
        self.move(as_csv(rows[::-1]), *SCOPES, status=CONFLICT)
        again = self.move(as_csv(rows[::-1] * 2), *SCOPES, "--skip-existing")
        self.has(json.loads(again.stdout), keys=0, skipped=4)

    def test_knox_4_needs_its_own_algorithm(self):
        digest = hashlib.sha512(bytes.fromhex(self.a)).hexdigest()
        text = as_csv([{"digest": digest, "token_key": self.a[:8]}])
        self.stops(text, "--hash sha512-unhex")
        self.move(text, *SCOPES, "--hash", "sha512-unhex")
        self.assertEqual(self.code(self.a), "valid")
