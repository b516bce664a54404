"""The history of a key, verified in the browser; audit and live events."""

import datetime
import pathlib
import subprocess
import sys
import unittest

from browser_case import BrowserCase, expect

ROOT = pathlib.Path(__file__).resolve().parents[2]
AUDITOR = ["events:read", "keys:read", "workspaces:read"]


def forger(forge, token):
    """Answers for the server, with a proof that was changed on the way."""

    def answer(route):
        # The session's cookie counts only in requests of the page itself.
        headers = {**route.request.headers, "Authorization": f"Bearer {token}"}
        response = route.fetch(headers=headers)
        if response.status == 200:
            proof = response.json()
            forge(proof)
            route.fulfill(response=response, json=proof)
        else:
            route.fulfill(response=response)

    return answer


class History(BrowserCase):
    def act(self, key, action, **body):
        done = self.root.post(f"/v1/keys/{key['id']}:{action}", body)
        self.assertEqual(done.status, 200, done.body)

    def verifier_key(self):
        return self.anonymous.get("/v1/ledger/key").body.decode().strip()

    def test_a_complete_history_says_so_and_its_proof_can_be_saved(self):
        key, _ = self.key(owner="<i>Ana</i>", reason="first \u202e key")
        self.act(key, "suspend", reason="<script>alert(1)</script>")
        page = self.signed_in(f"#/keys/{key['id']}")
        history = page.get_by_role("region", name="History")
        expect(history.get_by_text("Complete and unchanged")).to_be_visible()
        expect(history.get_by_role("listitem")).to_have_count(2)
        expect(history.get_by_text("<script>alert(1)</script>")).to_be_visible()
        self.assert_accessible(page)

        history.get_by_role("button", name="Details").click()
        self.assert_accessible(page)
        with page.expect_download() as saving:
            page.get_by_role("button", name="Save the proof").click()
        command = [ROOT / "tools/verify_export.py", "--key", self.verifier_key(), "--id", key["id"]]
        result = subprocess.run(
            [sys.executable, *command, saving.value.path()], capture_output=True, text=True
        )
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertIn("2 changes", result.stdout)
        self.assert_quiet()

    def test_a_forged_history_is_found(self):
        key, _ = self.key()
        for action in ("suspend", "resume", "revoke"):
            self.act(key, action)

        def drop(proof):
            del proof["items"][1]

        def change(proof):
            entry = proof["items"][2]["entry"]
            proof["items"][2]["entry"] = (
                entry[:60] + ("A" if entry[60] != "A" else "B") + entry[61:]
            )

        def rename(proof):
            shown = next(one for one in proof["items"][0]["disclosed"] if one["name"] == "name")
            shown["value"] = "Another name"

        forgeries = {
            drop: "an event is missing or out of order",
            change: "This event is not in the signed ledger",
            rename: "is not the recorded one",
        }
        for forge, sentence in forgeries.items():
            with self.subTest(forge.__name__):
                context = self.context()
                context.route("**/events?proof=true*", forger(forge, self.server.root_token))
                page = self.signed_in(f"#/keys/{key['id']}", context=context)
                expect(page.get_by_text("This history can’t be trusted")).to_be_visible()
                expect(page.get_by_text(sentence)).to_be_visible()
                expect(page.get_by_text("Complete and unchanged")).to_have_count(0)
        self.assert_accessible(page)

    def test_the_verifier_key_can_come_from_elsewhere(self):
        key, _ = self.key()
        page = self.signed_in(f"#/keys/{key['id']}")

        def trust(verifier_key):
            page.get_by_role("button", name="Details").click()
            page.get_by_label("Verifier key that you trust").fill(verifier_key)
            page.get_by_role("button", name="Verify").click()

        expect(page.get_by_text("the key that this server gives")).to_be_visible()
        trust(self.verifier_key())
        expect(page.get_by_text("the key you entered")).to_be_visible()
        trust("keys.example.com/ledger+1c507ab4+AUkseZhU3mfU3ET2hzAbEvODFOAbQ/a+1jFZLk44JKhB")
        expect(page.get_by_text("not signed by the verifier key that you entered")).to_be_visible()
        trust("")
        expect(page.get_by_text("the key that this server gives")).to_be_visible()

    def test_keys_are_shown_as_they_were(self):
        key, _ = self.key(name="Old name")
        before = self.root.get(f"/v1/keys/{key['id']}/events").json["items"][0]["time"]
        self.root.patch(f"/v1/keys/{key['id']}", {"name": "New name"})
        page = self.signed_in(f"#/keys/{key['id']}?at={before}")
        expect(page.get_by_role("heading", name="Old name")).to_be_visible()
        expect(page.get_by_role("button", name="Rotate…")).to_have_count(0)
        self.assert_accessible(page)
        page.get_by_role("button", name="Back to now").click()
        expect(page.get_by_role("heading", name="New name")).to_be_visible()
        expect(page.get_by_role("button", name="Rotate…")).to_be_visible()


class Requests(BrowserCase):
    def test_the_events_show_refused_requests_and_no_others(self):
        page = self.signed_in("#/events")
        page.get_by_label("Refused requests").check()
        self.server.client("wrong").get("/v1/webhooks")
        expect(page.get_by_role("row", name="GET /v1/webhooks 401")).to_contain_text("Anonymous")
        expect(page.get_by_role("row", name="GET /v1/events 200")).to_have_count(0)


class Audit(BrowserCase):
    def auditor(self):
        body = {"name": "Auditor", "environment": "admin", "scopes": AUDITOR}
        return self.root.post("/v1/workspaces/system/keys", body).json["token"]

    def test_an_auditor_sees_who_could_and_can_change_nothing(self):
        holder, _ = self.key(name="Holder", owner="acme", scopes=["leads:*"])
        self.key(name="Reader", owner="acme", scopes=["leads:read"])
        page = self.signed_in("#/audit", token=self.auditor())
        page.get_by_label("Who could use").fill("leads:write")
        page.get_by_label("on", exact=True).last.fill(datetime.date.today().isoformat())
        page.get_by_role("button", name="Show").click()
        expect(page.get_by_role("heading", name="1 key of 1 owner could")).to_be_visible()
        expect(page.get_by_role("row", name="Holder")).to_contain_text("acme")
        self.assert_accessible(page)

        page.get_by_role("link", name="Holder").click()
        expect(page.get_by_text("Complete and unchanged")).to_be_visible()
        for name in ("Rotate…", "Suspend…", "Revoke…", "Edit"):
            expect(page.get_by_role("button", name=name)).to_have_count(0)
        status = page.evaluate(
            """async (id) => (await fetch(`../v1/keys/${id}:revoke`, {
                method: 'POST', body: '{}',
                headers: {'Content-Type': 'application/json', 'X-Keyledger-Console': '1'},
            })).status""",
            holder["id"],
        )
        self.assertEqual(status, 403)
        self.assert_quiet("403")

    def test_what_happened_and_who_read_it(self):
        key, _ = self.key(name="Witnessed")
        self.root.post(f"/v1/keys/{key['id']}:revoke", {"reason": "laptop stolen"})
        page = self.signed_in("#/changes")
        revoked = page.get_by_role("listitem").filter(has_text="laptop stolen")
        expect(revoked).to_contain_text("Witnessed")
        expect(revoked).to_contain_text("Revoked by root")
        self.assert_accessible(page)
        page.get_by_role("link", name="Who read the history").click()
        expect(page.get_by_role("row", name="List of events").first).to_contain_text(
            "root (signed in as “Ana”, not verified)"
        )
        expect(page.get_by_title("KeyRevoked").first).to_contain_text("type=WorkspaceCreated +")
        self.assert_accessible(page)
        self.assert_quiet()


class Events(BrowserCase):
    def test_events_appear_as_they_happen_unless_paused(self):
        page = self.signed_in("#/events")
        expect(page.get_by_text("Live", exact=True)).to_be_visible()
        self.key(name="First")
        expect(page.get_by_role("row", name="First")).to_contain_text("Created with leads:read")
        page.get_by_role("button", name="Pause").click()
        self.key(name="Second")
        page.get_by_role("button", name="Show 1 new event").click()
        row = page.get_by_role("row", name="Second")
        row.get_by_role("button").click()
        expect(page.get_by_text('"name": "Second"')).to_be_visible()
        self.assert_accessible(page)
        page.get_by_role("button", name="Resume").click()
        self.key(name="Third")
        expect(page.get_by_role("row", name="Third")).to_be_visible()
        self.assert_quiet()


if __name__ == "__main__":
    unittest.main()
