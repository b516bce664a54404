"""How `keyledger apply` reads its files, and what it says about their mistakes."""

from apply.apply_case import UNCHANGED, ApplyCase

SHOP = """workspaces:
  - slug: SLUG
    name: Año
    prefix: no
    environments:
      - name: on
        tag: 010
        rateLimit: {limit: 10, window: 1m}
"""


class Files(ApplyCase):
    def test_words_stay_text_in_every_encoding(self):
        text = SHOP.replace("SLUG", self.slug)
        self.apply(text)
        shown = self.root.get(self.path).json
        (environment,) = shown["environments"]
        self.assertEqual(
            [shown["name"], shown["prefix"], environment["name"], environment["tag"]],
            ["Año", "no", "on", "010"],
        )
        for encoding, end in (("utf-8-sig", "\r"), ("utf-16", "\r\n")):
            self.assertEqual(self.apply(text.replace("\n", end).encode(encoding)), UNCHANGED)
        self.assertEqual(self.cli("apply", "--file", "-", text_in=text).stdout, UNCHANGED)

    def test_documents_files_and_anchors_are_combined(self):
        self.file(
            "---\nx-base: &base {name: Base, prefix: b, environments: [{name: a, tag: a}]}\n"
            "workspaces: [{name: Own, <<: *base, slug: merged}]\n---\n"
            f"edgeGroups: [{{name: g, workspaces: [merged, {self.slug}]}}]\n---\n",
            "a.YML",
        )
        self.file({"workspaces": [self.shop | {"name": "😀"}]}, "b.json")
        for ignored in (".swap.yaml", "README.md"):
            self.file("[", ignored)
        self.cli("apply", "--file", self.folder, "--yes", "--secrets-to", self.secrets)
        slugs = self.items("edge-groups")[0]["workspaces"]
        self.assertEqual(
            [self.root.get(f"/v1/workspaces/{slug}").json["name"] for slug in slugs], ["Own", "😀"]
        )

    def test_mistakes_are_named_with_their_lines(self):
        text = SHOP.replace("SLUG", self.slug)
        aliases = "x-0: &a0 " + "x" * 100_000 + "\n"
        aliases += "".join(f"x-{n + 1}: &a{n + 1} [*a{n}, *a{n}, *a{n}]\n" for n in range(25))
        for content, pattern in (
            (text.replace("limit: 10", "limit: 010"), r":8: environments\[0\].rateLimit.limit: "),
            (text.replace("Año", "2026") + "retention: {detail: 1d}", "(?s):3: name: .*:9: detail"),
            (text + "    name: Again", ":9: .*already set in line 3"),
            (text + "    reason: why", ":9: reason"),
            (text + "    errors: {body: {code: {status}}}", ":9: .*quote a text"),
            (text + "webhook: []", ":9: webhook: unknown section"),
            (text + "webhooks:", ":9: webhooks: must be a list"),
            (text + "webhooks: [{name: a, 'url:/hush': 1}]", ":9: .*unusual characters"),
            (text + "webhooks: [{name: a, urlFile: absent}]", ":9: urlFile: can't be read"),
            (text.replace("    name", "\tname"), ":3: .*tabs"),
            (text.encode("latin-1"), "line 3 is not UTF-8"),
            ('{"retention": {},\n"retention": {}}', ":2: .*already set in line 1"),
            ({"workspaces": [self.shop | {"prefix": "?"}]}, ":6: prefix"),
            ("retention: {}\n---\nretention: {}", ":3: .*already defined"),
            ("retention: !hush a", "tags are not supported"),
            ("workspaces: &a [*a]", "no anchor"),
            (aliases, "too large"),
            ("[" * 10_000, "nested too deeply"),
            ("```yaml\n" + text, ":1: .*Markdown fence"),
            ('// note\n{"retention": {}}', "comments begin with #"),
            ("", "is empty"),
            ("# nothing", "has no section"),
        ):
            with self.subTest(pattern):
                self.refused(content, pattern)
