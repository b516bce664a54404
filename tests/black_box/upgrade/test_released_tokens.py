"""Access reviews and derived tokens wait until the last released node is upgraded."""

from harness.derived import DERIVING, ask_for_token
from harness.program import eventually

from upgrade.released import BEFORE_FORMAT_4, TODAY, add_case, programs_below
from upgrade.test_rolling_upgrade import SECONDS, WORKSPACE, Rolling

REVIEW = {"name": "First quarter", "workspace": WORKSPACE, "dueAt": "+1d"}
OPENING = ("POST", "/v1/reviews", REVIEW)
SETTING = ("PATCH", f"/v1/workspaces/{WORKSPACE}", DERIVING)


class MixedTokens:
    release = None

    def test_reviews_and_derived_tokens_begin_with_the_last_upgrade(self):
        self.begin(self.release)
        key = self.key()
        old, new, third = self.cluster.nodes
        for node in (new, third):
            self.restart(node, TODAY)

        def ask(request):
            return self.asker.ask(*request, (200, 201, 400, 409), node=new)

        def token_answer():
            answer = ask_for_token(new.client(), key)
            return answer.status != 503 and answer

        def refusals():
            answers = ask(OPENING), ask(SETTING), eventually(token_answer, SECONDS)
            return [(one.status, one.json.get("rule") or one.json.get("error")) for one in answers]

        waits = 409, "upgrade_unfinished"
        self.assertEqual(self.led_by(new, refusals), [waits, waits, (400, "unauthorized_client")])
        if self.release in BEFORE_FORMAT_4:
            # The released leader doesn't know the setting's field.
            self.assertEqual(self.led_by(old, refusals), [waits, (400, None), waits])
        self.restart(old, TODAY)
        eventually(lambda: ask(SETTING).status == 200, SECONDS, "format 4")
        self.assertEqual(ask(OPENING).json["counts"]["pending"], 1)
        token = eventually(token_answer, SECONDS).json["access_token"]
        self.cluster.wait_until_applied()
        self.assertEqual(self.code(old, token), "valid")


for release in programs_below(4):
    add_case(globals(), (MixedTokens, Rolling), f"Beside_{release.commit}", release=release)
