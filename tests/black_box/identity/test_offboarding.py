"""An administrator leaves: what they made ends with them, and nothing of theirs lets them back."""

import concurrent.futures
import hashlib
import socket

from harness.cases import MovedClockCase
from harness.program import eventually

from identity.people_case import ADMIN_KEYS, NEW_ADMIN, ROLES, PeopleCase


def role_for(group: str, role: str) -> dict[str, object]:
    return {"claims": {"groups": group}, "role": role}


class LeaverCase(PeopleCase):
    def admin_by(self, client, scopes=("*",)):
        made = self.expect(client.post(ADMIN_KEYS, NEW_ADMIN | {"scopes": list(scopes)}), 201)
        return self.server.client(made["token"]), made["key"]["id"]

    def status(self, key):
        return self.document(key)["status"]

    def offboard(self, key, query="", client=None, **fields):
        body = {"customerKeys": "keep"} | fields
        return (client or self.root).post(f"/v1/keys/{key}:offboard{query}", body)

    def actions(self, answer):
        return {item["id"]: item["action"] for item in self.expect(answer)["items"]}


class Offboarding(LeaverCase):
    def webhook_by(self, client):
        held = self.enterContext(socket.socket())
        held.bind(("127.0.0.1", 0))
        body = {"url": f"http://127.0.0.1:{held.getsockname()[1]}/", "types": ["review.overdue"]}
        return self.expect(client.post("/v1/webhooks", body), 201)["id"]

    def test_everything_that_came_from_a_person_is_listed_and_ends(self):
        ada, person = self.sign_in()
        first, dead = self.admin_by(ada)
        second, key = self.admin_by(first)
        self.act(dead, "revoke")
        invitation = self.expect(self.invite(second, email=f"a{self.email}"), 201)["id"]
        friend = self.expect(self.invite(ada, email=f"b{self.email}"), 201)["id"]
        self.provider.session(self.anonymous, f"b{self.login}", groups=[])
        workload, untouched = (self.expect(self.add_workload(), 201)["id"] for _ in range(2))
        trust = self.provider.trust() | {"sessionLifetime": "7m"}
        self.expect(ada.patch(f"/v1/keys/{workload}", {"trust": trust}))
        body = {"name": self.login, "workspaces": [self.workspace()]}
        group = self.expect(second.post("/v1/edge-groups", body), 201)
        webhook = self.webhook_by(ada)
        self.expect(second.put("/v1/identity", self.identity(label="hers")))
        keys = (key, invitation, friend, workload)
        expected = dict.fromkeys((*keys, group["id"]), "revoke")
        expected |= {webhook: "remove", None: "review"}

        self.assertEqual(self.actions(self.offboard(person, "?preview=true")), expected)
        left = self.act(person, "suspend")["descendants"]
        self.assertTrue(left["complete"])
        self.assertEqual({item["id"] for item in left["items"]}, set(expected))
        self.assertEqual(self.actions(self.offboard(person)), expected)
        self.assertEqual({self.status(one) for one in (person, *keys)}, {"revoked"})
        self.assertEqual(self.status(untouched), "active")
        self.problem(self.root.get(f"/v1/webhooks/{webhook}"), 404)
        leak = self.expect(self.root.post("/v1/tokens:revoke", {"tokens": [group["token"]]}))
        self.assertEqual(leak["items"][0]["result"], "already_revoked")
        self.assertEqual(self.actions(self.offboard(person)), {None: "review"})

    def test_a_key_counts_only_while_she_has_its_token(self):
        ada, leaver = self.admin_by(self.root)
        bob, shared = self.admin_by(self.root)
        self.admin_by(bob)
        stolen = self.expect(ada.post(f"/v1/keys/{shared}:rotate", {}))["token"]
        _, during = self.admin_by(self.server.client(stolen))
        self.admin_by(self.server.client(self.act(shared, "rotate", {"grace": "0s"})["token"]))
        old, gateway = self.admin_by(ada, ["keys:verify"])
        new = self.act(gateway, "rotate", {"grace": "1h"})["token"]
        self.assertEqual(self.actions(self.offboard(leaver)), {during: "revoke", gateway: "retire"})
        self.problem(old.get("/v1/me"), 401)
        self.expect(self.server.client(new).get("/v1/me"))

    def test_customers_keys_need_a_choice_and_are_finished_after_a_crash(self):
        ada, leaver = self.admin_by(self.root)
        slug = self.workspace()
        other, rotated = self.key(slug), self.key(slug)
        new = {"name": "theirs", "environment": "live", "scopes": []}
        items = [
            new | {"digest": "sha256:" + hashlib.sha256(f"{slug}{n}".encode()).hexdigest()}
            for n in range(3)
        ]
        self.expect(ada.post(f"/v1/workspaces/{slug}/keys:import", {"items": items}), 201)
        self.expect(ada.post(f"/v1/keys/{rotated.id}:rotate", {}))
        opened = ada.post(f"/v1/workspaces/{slug}/portal-sessions", {"owner": "acme"})
        portal = self.server.client(self.expect(opened, 201)["token"])
        self.expect(portal.post(f"/portal/{slug}/v1/workspaces/{slug}/keys", new), 201)

        self.blames(self.root.post(f"/v1/keys/{leaver}:offboard", {}), "/customerKeys")
        self.refused(self.offboard(other.id), 409, "not_an_administrator")
        found = self.expect(self.offboard(leaver))["items"]
        self.assertEqual([one["how"] for one in found], [*["imported"] * 3, "rotated", "portal"])
        self.assertEqual({self.status(one["id"]) for one in found}, {"active"})
        page = self.expect(self.offboard(leaver, "?limit=2", customerKeys="suspend"))
        following = self.offboard(
            leaver, f"?limit=2&cursor={page['nextCursor']}", customerKeys="revoke"
        )
        self.assertEqual(list(self.actions(following)), [one["id"] for one in found[2:4]])
        self.assertEqual(self.status(found[0]["id"]), "suspended")
        self.crash()
        rest = self.many("keys", "offboard", leaver, "--customer-keys", "revoke", "--yes")
        self.assertEqual(len(rest), 3)
        self.assertEqual({self.status(one["id"]) for one in found}, {"revoked"})
        self.assertEqual(self.code(other.token), "valid")

    def test_nothing_changes_unless_the_caller_can_end_all_of_it(self):
        ada, leaver = self.admin_by(self.root)
        heir, own = self.admin_by(ada, ["keys:*", "events:read"])
        _, strong = self.admin_by(ada)
        webhook = self.webhook_by(ada)
        self.expect(self.root.put(f"/v1/keys/{leaver}/scopes", {"scopes": ["keys:read"]}))
        preview = self.expect(self.offboard(leaver, "?preview=true", heir))["items"]
        obstacles = {own: "ends_caller", strong: "beyond_authority", webhook: "beyond_authority"}
        self.assertEqual({one["id"]: one["obstacle"] for one in preview}, obstacles)
        for item, rule in obstacles.items():
            answer = self.offboard(leaver, client=heir, keep=list(obstacles.keys() - {item}))
            self.refused(answer, 409 if item == own else 403, rule)
        self.problem(self.offboard(leaver, keep=[own[:-1]]), 404)
        bound = self.admin(["*"], resource={"kind": "workspace", "id": "system"})
        self.problem(self.offboard(leaver, "?preview=true", self.server.client(bound.token)), 403)
        self.assertEqual({self.status(key) for key in (leaver, own, strong)}, {"active"})
        done = self.offboard(leaver, client=heir, keep=list(obstacles), suspend=True)
        self.assertEqual(set(self.actions(done).values()), {"keep"})
        self.assertEqual(self.status(leaver), "suspended")

    def test_scopes_that_she_added_to_another_key_are_listed_while_it_has_them(self):
        ada, leaver = self.admin_by(self.root)
        _, key = self.admin_by(self.root, ["keys:read"])
        path = f"/v1/keys/{key}/scopes"
        self.expect(ada.put(path, {"scopes": ["*"]}))
        for scope, listed in (("*", True), ("keys:write", True), ("keys:read", False)):
            self.expect(self.root.put(path, {"scopes": [scope]}))
            self.assertEqual(self.actions(self.offboard(leaver)), {key: "review"} if listed else {})
        self.assertEqual(self.status(key), "active")

    def test_keys_that_she_resumed_or_freed_are_listed(self):
        ada, leaver = self.admin_by(self.root)
        resumed, freed, renamed = (self.admin(["keys:read"], expiresAt="+1h").id for _ in range(3))
        self.act(resumed, "suspend")
        self.expect(ada.post(f"/v1/keys/{resumed}:resume", {}))
        self.expect(ada.patch(f"/v1/keys/{freed}", {"expiresAt": None}))
        self.expect(ada.patch(f"/v1/keys/{renamed}", {"name": "other"}))
        self.assertEqual(self.actions(self.offboard(leaver)), {resumed: "review", freed: "review"})

    def test_a_second_account_that_her_rule_admitted_is_listed_with_its_keys(self):
        ada, leaver = self.admin_by(self.root)
        roles = [*ROLES, {"claims": {"groups": "friends"}, "scopes": ["*"]}]
        self.expect(ada.put("/v1/identity", self.identity(roles)))
        second, person = self.sign_in(groups=["friends"])
        _, key = self.admin_by(second)
        self.provider.session(self.anonymous, f"a{self.login}", groups=["support"])
        self.configure()
        self.provider.session(self.anonymous, f"b{self.login}")
        listed = self.actions(self.offboard(leaver))
        self.assertEqual(listed, dict.fromkeys((None, person, key), "review"))
        self.assertEqual({self.status(person), self.status(key)}, {"active"})

    def test_revoking_a_leaked_admin_token_points_to_offboarding(self):
        ada, leaver = self.admin_by(self.root)
        leak = self.server.directory / "leak"
        leak.write_text(ada.token)
        said = self.cli("tokens", "revoke", "--yes", "--file", leak).stderr
        self.assertIn(f"keys offboard {leaver}", said)

    def test_a_kept_person_keeps_what_they_made(self):
        ada, leaver = self.admin_by(self.root)
        self.expect(self.invite(ada, role="administrator"), 201)
        bob, person = self.sign_in(groups=[])
        _, key = self.admin_by(bob)
        self.assertIn(key, self.cli("keys", "suspend", leaver).stderr)
        self.assertEqual(self.actions(self.offboard(leaver, keep=[person])), {person: "keep"})
        self.assertEqual(self.status(key), "active")

    def test_chains_of_new_keys_cant_stay_ahead(self):
        ada, leaver = self.admin_by(self.root)
        made = []

        def multiply():
            client = self.server.client(ada.token)
            for _ in range(1000):
                answer = client.post(ADMIN_KEYS, NEW_ADMIN | {"scopes": ["*"]})
                if answer.status != 201:
                    return
                made.append(answer.json["key"]["id"])
                client.token = answer.json["token"]

        with concurrent.futures.ThreadPoolExecutor() as pool:
            chains = [pool.submit(multiply) for _ in range(3)]
            eventually(lambda: len(made) > 20, what="the first keys")
            ended = self.actions(self.offboard(leaver))
            for chain in chains:
                chain.result()
        self.assertEqual(set(ended), set(made))
        self.assertEqual({self.status(key) for key in made}, {"revoked"})


class Grants(LeaverCase):
    def setUp(self):
        super().setUp()
        self.ada, self.leaver = self.admin_by(self.root)

    def widen(self, key, scopes=("*",)):
        self.expect(self.ada.put(f"/v1/keys/{key}/scopes", {"scopes": list(scopes)}))

    def write_rules(self, *roles):
        self.expect(self.ada.put("/v1/identity", self.identity(list(roles))))

    def groups(self):
        roles = self.expect(self.root.get("/v1/identity"))["sso"]["roles"]
        return [one["claims"]["groups"] for one in roles]

    def preview(self, client=None, **fields):
        answer = self.offboard(self.leaver, "?preview=true", client, **fields)
        return [one for one in self.expect(answer)["items"] if one["id"]]

    def test_widened_keys_end_and_no_invitation_gives_way_to_a_rule(self):
        bob, key = self.admin_by(self.root, ["keys:read"])
        _, kept = self.admin_by(self.root, ["keys:read"])
        _, rotated = self.admin_by(self.ada, ["keys:read"])
        self.act(rotated, "rotate", {"grace": "1h"})
        widened = self.expect(self.invite(email=f"a{self.email}"), 201)["id"]
        for one in (key, kept, rotated):
            self.widen(one)
        self.widen(widened, ["keys:*"])
        invited = self.expect(self.invite(bob), 201)["id"]
        expected = {key: "revoke", rotated: "revoke", kept: "keep"}
        expected |= {widened: "suspend", invited: "suspend"}
        for query in ("?preview=true", ""):
            self.assertEqual(self.status(key), "active")
            answer = self.offboard(self.leaver, query, endWidened=True, keep=[kept])
            self.assertEqual(self.actions(answer), expected)
        self.assertEqual(
            [self.status(one) for one in expected],
            ["revoked", "revoked", "active", "suspended", "suspended"],
        )
        self.refused(self.try_sign_in(), 403, "person_blocked")

    def test_a_caller_ends_nothing_that_they_could_not_end_alone(self):
        _, key = self.admin_by(self.root, ["keys:read"])
        self.widen(key)
        self.write_rules(*ROLES, role_for("friends", "administrator"))
        self.expect(self.root.put(f"/v1/keys/{self.leaver}/scopes", {"scopes": ["keys:read"]}))
        weak, _ = self.admin_by(self.root, ["keys:*", "events:read"])
        expiring = self.server.client(self.admin(["*"], expiresAt="+1h").token)
        person, _ = self.sign_in(groups=["friends"])
        for client, choice, obstacle, status, rule in (
            (weak, "endWidened", "beyond_authority", 403, "beyond_authority"),
            (weak, "endRules", "beyond_authority", 403, "beyond_authority"),
            (expiring, "endRules", "beyond_authority", 403, "exceeds_caller"),
            (person, "endRules", "ends_caller", 409, "ends_caller"),
        ):
            rows = self.preview(client, **{choice: True})
            self.assertEqual([one["obstacle"] for one in rows if "obstacle" in one], [obstacle])
            self.refused(self.offboard(self.leaver, "", client, **{choice: True}), status, rule)
        self.assertEqual({self.status(key), self.status(self.leaver)}, {"active"})
        self.assertIn("friends", self.groups())

    def test_her_rules_go_unless_a_later_one_would_give_more(self):
        first = role_for("friends", "administrator"), role_for("interns", "auditor")
        self.write_rules(*first, *ROLES, role_for("audit", "auditor"))
        friend, _ = self.sign_in(groups=["friends"])
        rules = [one for one in self.preview(endRules=True) if one["kind"] == "sign_on_rule"]
        self.assertEqual(
            [(one["name"], one["action"], one.get("why")) for one in rules],
            [
                ("groups=friends -> administrator", "remove", None),
                ("groups=interns -> auditor", "review", "would_widen"),
                ("groups=audit -> auditor", "remove", None),
            ],
        )
        command = ("keys", "offboard", self.leaver, "--customer-keys", "keep", "--yes")
        self.cli(*command)
        self.assertTrue(self.works(friend))
        self.cli(*command, "--end-rules", "--keep", rules[2]["id"], status=5)
        self.assertEqual(self.groups(), ["interns", "admins", "support", "audit"])
        self.assertFalse(self.works(friend))
        self.refused(self.try_sign_in(groups=["friends"]), 403, "no_role")

    def test_a_rule_that_somebody_restored_is_not_hers(self):
        self.write_rules(ROLES[0], role_for("support", "administrator"))
        self.assertEqual([one["action"] for one in self.preview(endRules=True)], ["remove"])
        self.configure()
        self.assertEqual(self.preview(endRules=True), [])

    def test_a_rule_that_she_added_beside_a_wider_one_is_hers_but_not_one_that_she_narrowed(self):
        added = {"claims": {"groups": "support", "team": "hers"}, "role": "support"}
        narrowed = {"claims": {"groups": "admins", "team": "it"}, "role": "administrator"}
        self.write_rules(narrowed, ROLES[1], added)
        self.configure(roles=[narrowed, added])
        self.expect(self.offboard(self.leaver, endRules=True))
        self.assertEqual(self.groups(), ["admins"])

    def test_a_rule_with_more_claims_is_hers_if_it_also_grants_more(self):
        mine = {"claims": {"groups": "admins", "team": "hers"}, "role": "administrator"}
        self.configure(roles=[*ROLES, {"claims": {"team": "hers"}, "role": "auditor"}])
        self.write_rules(*ROLES, mine)
        self.configure(roles=[ROLES[1], mine])
        self.expect(self.offboard(self.leaver, endRules=True))
        self.assertEqual(self.groups(), ["support"])

    def test_the_command_says_what_its_flags_have_not_ended(self):
        _, key = self.admin_by(self.root, ["keys:read"])
        self.write_rules(role_for("friends", "administrator"), *ROLES)
        friend, _ = self.sign_in(groups=["friends"])
        self.expect(friend.put(f"/v1/keys/{key}/scopes", {"scopes": ["*"]}))
        command = ("keys", "offboard", self.leaver, "--customer-keys", "keep", "--yes")
        self.assertNotIn("marked review", self.cli(*command).stderr)
        self.assertIn("marked review", self.cli(*command, "--end-widened", "--end-rules").stderr)
        self.assertEqual(self.status(key), "active")

    def test_a_repeat_finishes_an_abandoned_run_and_then_signs_nobody_out(self):
        _, key = self.admin_by(self.root, ["keys:read"])
        self.widen(key)
        self.write_rules(*ROLES, role_for("audit", "auditor"))
        slug = self.workspace()
        for _ in range(2):
            self.expect(self.ada.post(f"/v1/keys/{self.key(slug).id}:rotate", {}))
        body = {"customerKeys": "revoke", "endRules": True, "endWidened": True}
        path, once = f"/v1/keys/{self.leaver}:offboard", {"Idempotency-Key": self.login}
        bound = self.admin(["*"], resource={"kind": "workspace", "id": slug})
        self.problem(self.server.client(bound.token).post(path, body), 403)
        self.expect(self.root.post(path + "?limit=1", body, headers=once))
        self.assertEqual((self.status(key), self.groups()[-1]), ("revoked", "audit"))
        self.expect(self.root.post(path, body, headers=once))
        self.assertEqual(self.groups(), ["admins", "support"])
        person, _ = self.sign_in()
        self.expect(self.root.post(path, body, headers=once))
        self.assertTrue(self.works(person))

    def test_a_widened_person_or_workload_loses_its_session_and_gets_no_other(self):
        self.expect(self.invite(), 201)
        person, person_id = self.sign_in()
        workload = self.expect(self.add_workload(), 201)["id"]
        self.widen(person_id)
        self.widen(workload)
        sessions = person, self.sign_in()[0], self.exchange(workload)
        self.expect(self.offboard(self.leaver, endWidened=True))
        self.assertFalse(any(map(self.works, sessions)))
        self.refused(self.try_sign_in(), 403, "person_blocked")
        self.assertNotEqual(self.provider.exchange(self.anonymous, workload).status, 200)

    def test_a_person_is_signed_out_only_after_the_last_page(self):
        self.write_rules(*ROLES, role_for("audit", "auditor"))
        slug = self.workspace()
        keys = [self.key(slug).id for _ in range(2)]
        for key in keys:
            self.expect(self.ada.post(f"/v1/keys/{key}:rotate", {}))
        person, _ = self.sign_in()
        cursor, fields = "", {"customerKeys": "revoke", "endRules": True}
        while cursor is not None:
            page = self.offboard(self.leaver, f"?limit=1&cursor={cursor}", person, **fields)
            cursor = self.expect(page)["nextCursor"]
        self.assertEqual({self.status(key) for key in keys}, {"revoked"})
        self.assertEqual(self.groups(), ["admins", "support"])
        self.assertFalse(self.works(person))


class WidenedRoot(LeaverCase):
    def test_the_last_root_key_stays_although_she_resumed_it(self):
        root = self.expect(self.root.get("/v1/me"))["id"]
        ada, leaver = self.admin_by(self.root)
        for verb in ("suspend", "resume"):
            self.expect(ada.post(f"/v1/keys/{root}:{verb}", {}))
        person, _ = self.sign_in()
        for client, obstacle in ((self.root, "ends_caller"), (person, "last_administrator")):
            rows = self.expect(self.offboard(leaver, "?preview=true", client, endWidened=True))
            self.assertEqual([one["obstacle"] for one in rows["items"]], [obstacle])
            self.refused(self.offboard(leaver, "", client, endWidened=True), 409, obstacle)
        self.blames(self.offboard(leaver, "", person, endWidened=True, force=True), "/endWidened")
        self.assertEqual(self.status(leaver), "active")


class Blocks(LeaverCase):
    def support(self):
        scopes = ["keys:read", "keys:write", "workspaces:read", "events:read"]
        return self.admin_by(self.root, scopes)[0]

    def test_her_own_keys_cant_let_her_back_in(self):
        ada, person = self.sign_in()
        middle, key = self.admin_by(ada)
        hers, _ = self.admin_by(middle)
        for blocked in (key, person):
            self.act(blocked, "suspend")
            self.refused(hers.post(f"/v1/keys/{blocked}:resume", {}), 403, "caller_descends")
        self.refused(hers.post("/v1/erasures", {"owner": self.email}), 403, "caller_descends")
        self.expect(hers.post(f"/v1/keys/{person}:revoke", {}))
        self.refused(self.invite(hers), 403, "caller_descends")
        self.expect(self.invite(hers, email=f"a{self.email}"), 201)
        self.refused(self.try_sign_in(email=f"a{self.email}"), 403, "person_blocked")

    def test_unclaimed_invitations_end_with_their_inviter(self):
        for action in ("suspend", "revoke"):
            inviter, key = self.admin_by(self.root)
            invitation = self.expect(self.invite(inviter), 201)["id"]
            self.act(key, action)
            self.assertEqual(self.status(invitation), "revoked")
            self.refused(self.try_sign_in(groups=[]), 403, "no_role")

    def test_a_bulk_revocation_counts_only_the_keys_that_it_names(self):
        inviter, key = self.admin_by(self.root)
        invitation = self.expect(self.invite(inviter), 201)["id"]
        result = self.expect(self.root.post(f"{ADMIN_KEYS}:revoke", {"ids": [key]}))
        self.assertEqual((result["revoked"], [one["id"] for one in result["items"]]), (1, [key]))
        self.assertEqual(self.status(invitation), "revoked")

    def test_support_cant_lift_roots_suspension(self):
        support = self.support()
        _, person = self.sign_in(groups=["support"])
        for action in ("suspend", "resume"):
            self.expect(support.post(f"/v1/keys/{person}:{action}", {}))
        self.act(person, "suspend")
        self.refused(support.post(f"/v1/keys/{person}:resume", {}), 403, "blocked_by_stronger")
        self.expect(support.post(f"/v1/keys/{person}:revoke", {}))
        self.refused(self.invite(support), 403, "blocked_by_stronger")

    def test_somebody_whom_she_invited_can_lift_their_own_block(self):
        ada, person = self.sign_in()
        self.expect(self.invite(ada, email=f"b{self.email}", role="administrator"), 201)
        bob = self.server.client(self.provider.session(self.anonymous, f"b{self.login}", groups=[]))
        for action in ("suspend", "resume", "revoke"):
            self.expect(bob.post(f"/v1/keys/{person}:{action}", {}))
        self.expect(self.invite(bob), 201)
        self.expect(self.try_sign_in(), 201)

    def test_support_readmits_only_those_whom_no_stronger_admin_revoked(self):
        support = self.support()
        _, person = self.sign_in(groups=["support"])
        self.expect(support.post(f"/v1/keys/{person}:revoke", {}))
        self.expect(self.invite(support), 201)
        self.act(self.sign_in(groups=[])[1], "revoke")
        self.refused(self.invite(support), 403, "blocked_by_stronger")
        self.expect(self.invite(support, email=f"a{self.email}"), 201)
        self.refused(self.try_sign_in(email=f"a{self.email}"), 403, "person_blocked")

    def test_support_can_neither_demote_nor_lock_out_a_new_administrator(self):
        support = self.support()
        invitation = self.expect(self.invite(support), 201)["id"]
        self.assertEqual(self.expect(self.try_sign_in(), 201)["scopes"], ["*"])
        self.expect(support.post(f"/v1/keys/{invitation}:suspend", {}))
        self.assertEqual(self.expect(self.try_sign_in(sub="second"), 201)["scopes"], ["*"])


class ExpiredInvitations(MovedClockCase, LeaverCase):
    def test_they_give_way_to_no_stronger_role(self):
        self.provider.now = self.clock.now
        for email in (self.email, f"a{self.email}"):
            self.expect(self.invite(email=email, role="support", expiresAt="+1h"), 201)
        self.sign_in()
        self.clock.move(7200)
        self.refused(self.try_sign_in(), 403, "person_blocked")
        self.refused(self.try_sign_in(sub="late", email=f"a{self.email}"), 403, "person_blocked")
        self.expect(self.try_sign_in(groups=["support"]), 201)


class RootKey(LeaverCase):
    def setUp(self):
        """It has no identity document, so only keys are administrators."""

    def test_the_last_one_needs_force_and_a_leaked_one_is_offboarded(self):
        root = self.expect(self.root.get("/v1/me"))["id"]
        revoke = f"/v1/keys/{root}:revoke"
        self.assertIn("No administrator key would", self.root.post(revoke, {}).json["detail"])
        expiring = self.admin(["*"], expiresAt="+1h").id
        self.assertIn("would have an expiry", self.root.post(revoke, {}).json["detail"])
        self.act(expiring, "revoke")
        _, ours = self.admin_by(self.root, ["keys:write"])
        for answer in (
            self.root.post(f"/v1/keys/{root}:revoke", {}),
            self.root.post(f"/v1/keys/{root}:suspend", {}),
            self.root.put(f"/v1/keys/{root}/scopes", {"scopes": ["keys:write"]}),
        ):
            self.refused(answer, 409, "last_administrator")
            self.assertIn("last administrator key with the scope `*`", answer.json["detail"])
        heir, own = self.admin_by(self.root)
        self.expect(heir.post(f"/v1/keys/{root}:suspend", {}))
        self.expect(heir.post(f"/v1/keys/{root}:resume", {}))

        def later_key():
            key = self.document(self.admin_by(self.root)[1])
            return key["createdAt"] > self.document(own)["createdAt"] and key

        stolen = eventually(later_key, what="a later millisecond")
        body = {"since": stolen["createdAt"], "customerKeys": "revoke"}
        answer = heir.post(f"/v1/keys/{root}:offboard", body)
        self.assertEqual([one["id"] for one in self.expect(answer)["items"]], [stolen["id"]])
        self.problem(self.root.get("/v1/me"), 401)
        self.assertEqual(self.expect(heir.get(f"/v1/keys/{ours}"))["status"], "active")
