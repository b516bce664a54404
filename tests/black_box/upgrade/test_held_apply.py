"""`keyledger apply` refuses early what a server's `format_max` forbids."""

from apply.apply_case import ApplyCase
from harness.terminal import CONFLICT


class HeldServer(ApplyCase):
    arguments = (*ApplyCase.arguments, "--format-max", "3")

    def test_a_webhooks_name_needs_format_4(self):
        self.apply({"workspaces": [self.shop], "webhooks": [self.hook]}, status=CONFLICT)
        self.assertEqual(
            self.root.post("/v1/webhooks", self.hook).json["rule"], "upgrade_unfinished"
        )
        self.assertEqual(list(self.secrets.iterdir()), [])
        self.expect(self.root.post("/v1/webhooks", self.hook | {"name": None}), 201)
