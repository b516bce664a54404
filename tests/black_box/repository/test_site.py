"""The builder of the site on a small manual, and the search of the real one."""

import json
import re
import runpy
import subprocess

from harness.program import BINARY, ROOT

from repository.tree import TreeCase

API = """
info: {description: Conventions.}
tags: [{name: Keys, description: About keys.}]
paths:
  /v1/keys:
    get: {tags: [Keys], operationId: listKeys, summary: List keys}
  /v1/keys/{id}:suspend:
    post:
      {tags: [Keys], operationId: suspendKey, summary: Suspend a key, requestBody: {content: {
        application/json: {example: {reason: "it's $HOME"}}}}}
components:
  schemas:
    Key: {properties: {quota: {properties: {left: {description: The unused units.}}}}}
"""
PROGRAM = r"""#!/bin/sh
case $* in
    'help --man') printf '%s\n' '.SS keyledger keys end\-grace [KEY...]' ;;
    'keys end-grace --help') printf 'keyledger keys end-grace: End old tokens\n\nusage\n' ;;
    'config table') echo '| `data` | `--data` |  | a path |  | The data directory |' ;;
esac
"""
MANUAL = {
    "README.md": "# Home\n",
    "docs/README.md": "# Manual\n\n## Operate\n\n- [Backup](operate/backup.md)\n",
    "docs/operate/backup.md": "# Backup\n\n[Gateways](../../tools/gateways/#a-nodes---url)\n",
    "tools/gateways/README.md": "# A node's `--url`\n\n[Recipe](nginx/)\n",
    "tools/gateways/nginx/conf.d/a.conf": "auth_request",
    "tools/gateways/nginx/root.key": "secret",
    "http/openapi.yaml": API,
    "docs/reference/conventions.md": "# Conventions\n",
    "docs/build/clients.md": "# Client libraries\n",
    "program": PROGRAM,
}
# What a newcomer types, and the page that must come first.
SEARCHES = {
    "create key": "docs/reference/api/keys.html#createKey",
    "How do I create a key": "docs/reference/api/keys.html#createKey",
    "pagination": "docs/reference/conventions.html#pagination",
    "overage": "docs/build/limits.html#overage",
    "revoking keys": "docs/reference/api/keys-suspend-and-revoke.html#revokeKey",
    "rate limit": "docs/build/limits.html",
    "backup": "docs/operate/backup.html",
    "webh": "docs/build/webhooks.html",
    "sso": "docs/administer/identity.html",
    "--trusted-networks": "docs/reference/settings.html#trusted_networks",
}


def build_site(root, program, folder):
    """Builds it in folder/site, without the API's recorded examples, which need servers."""
    subprocess.run([ROOT / "tools/python-tools", "mkdocs"], check=True)
    operations = re.findall(r"operationId: (\w+)", (root / "http/openapi.yaml").read_text())
    recording = folder / "recording.json"
    recording.write_text(json.dumps({"reasons": dict.fromkeys(operations, "None was made.")}))
    command = [ROOT / "build/mkdocs/bin/python", ROOT / "tools/manual/build_site.py"]
    command += [root, program, folder / "site", recording]
    return subprocess.run(command, capture_output=True, text=True)


class Site(TreeCase):
    def build(self, changes):
        root = self.plant(MANUAL | changes).root
        (root / "program").chmod(0o755)
        self.site = root / "site"
        return build_site(root, root / "program", root)

    def text(self, path):
        return (self.site / path).read_text()

    def assert_fails(self, changes, named):
        result = self.build(changes)
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, f"tools/site: .*{named}")

    def test_it_has_the_references_the_linked_files_and_the_printed_paths(self):
        result = self.build({})
        self.assertEqual(result.returncode, 0, result.stderr)
        index = json.loads(self.text("search/search_index.json"))["docs"]
        for text in ("GET /v1/keys", "The unused units", "End old tokens", "The data directory"):
            self.assertIn(text, " ".join(section["text"] for section in index))
        self.assertIn('href="conf.d/a.conf.html"', self.text("tools/gateways/nginx/index.html"))
        self.assertEqual(self.text("tools/gateways/nginx/conf.d/a.conf"), "auth_request")
        self.assertEqual(list(self.site.rglob("root.key*")), [])
        self.assertIn('href="../backup.html"', self.text("docs/operate/backup.md/index.html"))
        self.assertNotRegex(self.text("index.html"), r'<(link|script|img)[^>]*"(https?:)?//')

    def test_a_split_page_forwards_its_old_anchors(self):
        releases = "".join(f"## {name}\n\n### Fixed\n\n" for name in ("Next", "0.2.0", "0.1.0"))
        result = self.build(
            {
                "CHANGELOG.md": f"# Changelog\n\n{releases}[Up](#next)\n\n```\n## Code\n```\n",
                "docs/README.md": "# Manual\n\n## Reference\n\n- [Changes](../CHANGELOG.md)\n"
                "- [API](reference/api.md)\n",
                "README.md": "[A release](CHANGELOG.md#010)",
            }
        )
        self.assertEqual(result.returncode, 0, result.stderr)
        for page, anchor, part in (
            ("CHANGELOG", "010", "0.1.0"),
            ("CHANGELOG", "fixed_2", "0.1.0"),
            ("docs/reference/api/keys", "suspendKey", "suspend-and-revoke"),
        ):
            with self.subTest(anchor):
                target = f"{page}-{part}.html"
                link = f'<a class="moved" href="{target.split("/")[-1]}#{anchor}" id="{anchor}">'
                self.assertIn(link, self.text(f"{page}.html"))
                self.assertIn("followMovedAnchor", self.text(f"{page}.html"))
                self.assertRegex(self.text(target), f'<h[23] id="{anchor}">')
                self.assertIn(f'href="{target}" class="md-nav__link"', self.text("index.html"))
        self.assertIn('href="CHANGELOG.html#next"', self.text("CHANGELOG-0.1.0.html"))
        self.assertIn('<h3 id="fixed_1">', self.text("CHANGELOG.html"))

    def test_a_broken_link_fails_the_build(self):
        self.assert_fails({"README.md": "[a](docs/gone.md)"}, "gone.md")

    def test_a_broken_anchor_fails_the_build(self):
        self.assert_fails({"tools/gateways/README.md": "# Renamed"}, "#a-nodes---url")

    def test_a_missing_picture_fails_the_build(self):
        self.assert_fails({"README.md": '<img src="gone.webp">'}, "gone.webp")

    def test_a_description_that_no_page_shows_fails_the_build(self):
        hidden = API + "    Odd: {contains: {description: Overlooked.}}"
        self.assert_fails({"http/openapi.yaml": hidden}, "Overlooked")

    def test_it_has_the_colors_and_the_logo_of_the_console(self):
        self.assertEqual(self.build({}).returncode, 0)
        web = ROOT / "http/console/web"
        console = (web / "base.css").read_text()
        pairs = re.findall(r"(--[\w-]+): light-dark\((#\w+), (#\w+)\)", console)
        for column, scheme in enumerate(("default", "slate"), 1):
            rule = re.search(rf"scheme={scheme}\] {{(.*?)}}", self.text("site.css"), re.S)[1]
            colors = set(re.findall(r"(--[\w-]+): (#\w+)", rule))
            self.assertTrue(colors)
            self.assertLessEqual(colors, {(pair[0], pair[column]) for pair in pairs})
        self.assertIn('rel="icon" href="assets/logo.svg"', self.text("index.html"))
        shape = re.search(r"path d='(.*?)'", (web / "console.html").read_text())[1]
        self.assertIn(shape, self.text("assets/logo.svg"))


class Search(TreeCase):
    def test_the_page_that_explains_a_subject_comes_first(self):
        folder = self.plant({}).root
        result = build_site(ROOT, BINARY, folder)
        self.assertEqual(result.returncode, 0, result.stderr)
        script = ROOT / "tests/black_box/repository/site_search.mjs"
        found = json.loads(subprocess.check_output(["node", script, folder / "site", *SEARCHES]))
        for query, page in SEARCHES.items():
            with self.subTest(query):
                self.assertRegex(str(found[query]), f"^{re.escape(page)}(#|$)")

    def test_the_parts_of_the_api_name_operations_that_exist(self):
        subjects = runpy.run_path(ROOT / "tools/manual/api_parts.py")["PARTS"]
        listed = {name for parts in subjects.values() for part in parts.values() for name in part}
        description = (ROOT / "http/openapi.yaml").read_text()
        self.assert_none(listed - set(re.findall(r"operationId: (\w+)", description)))

    def test_keywords_belong_to_pages_that_exist(self):
        pages = runpy.run_path(ROOT / "tools/manual/search_hints.py")["KEYWORDS"]
        self.assert_none(page for page in pages if not (ROOT / page).exists())
