"""The builder of the site, on a small manual. A step of tools/test builds the real one."""

import html
import json
import re
import subprocess

from harness.program import ROOT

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
    "docs/backup.md": "This page is now [operate/backup.md](operate/backup.md).\n",
    "docs/operate/backup.md": "# Backup\n\n[Gateways](../../tools/gateways/#a-nodes---url)\n",
    "tools/gateways/README.md": "# A node's `--url`\n\n[Recipe](nginx/)\n",
    "tools/gateways/nginx/conf.d/a.conf": "auth_request",
    "tools/gateways/nginx/root.key": "secret",
    "http/openapi.yaml": API,
    "program": PROGRAM,
}


class Site(TreeCase):
    def build(self, changes):
        subprocess.run([ROOT / "tools/python-tools", "mkdocs"], check=True)
        root = self.plant(MANUAL | changes).root
        (root / "program").chmod(0o755)
        self.site = root / "site"
        command = [ROOT / "build/mkdocs/bin/python", ROOT / "tools/manual/build_site.py"]
        command += [root, root / "program", self.site]
        return subprocess.run(command, capture_output=True, text=True)

    def text(self, path):
        return (self.site / path).read_text()

    def assert_fails(self, changes, named):
        result = self.build(changes)
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, f"tools/site: .*{named}")

    def test_it_has_the_references_the_linked_files_and_the_old_addresses(self):
        result = self.build({})
        self.assertEqual(result.returncode, 0, result.stderr)
        index = json.loads(self.text("search/search_index.json"))["docs"]
        for text in ("GET /v1/keys", "The unused units", "End old tokens", "The data directory"):
            self.assertIn(text, " ".join(section["text"] for section in index))
        self.assertIn('href="conf.d/a.conf.html"', self.text("tools/gateways/nginx/index.html"))
        self.assertEqual(self.text("tools/gateways/nginx/conf.d/a.conf"), "auth_request")
        self.assertEqual(list(self.site.rglob("root.key*")), [])
        self.assertIn('href="../operate/backup.html"', self.text("docs/backup.md/index.html"))
        self.assertNotRegex(self.text("index.html"), r'<(link|script|img)[^>]*"(https?:)?//')

    def test_a_route_has_a_curl_command_that_a_shell_reads_as_meant(self):
        self.assertEqual(self.build({}).returncode, 0)
        blocks = re.findall(r"<code>(.*?)</code>", self.text("docs/reference/api/keys.html"), re.S)
        texts = [html.unescape(re.sub("<.*?>", "", block)) for block in blocks]
        (command,) = (text for text in texts if text.startswith("curl -X"))
        setup = 'curl() { printf "%s\\n" "$@"; }; KEYLEDGER_URL=U KEYLEDGER_TOKEN=T id=7; '
        words = subprocess.check_output(["sh", "-uc", setup + command], text=True).splitlines()
        request = ["-X", "POST", "U/v1/keys/7:suspend", "-H", "Authorization: Bearer T"]
        self.assertEqual(words, [*request, "--json", json.dumps({"reason": "it's $HOME"})])

    def test_a_broken_link_fails_the_build(self):
        self.assert_fails({"README.md": "[a](docs/gone.md)"}, "gone.md")

    def test_a_broken_anchor_fails_the_build(self):
        self.assert_fails({"tools/gateways/README.md": "# Renamed"}, "#a-nodes---url")

    def test_a_missing_picture_fails_the_build(self):
        self.assert_fails({"README.md": '<img src="gone.webp">'}, "gone.webp")

    def test_a_description_that_no_page_shows_fails_the_build(self):
        hidden = API + "    Odd: {contains: {description: Overlooked.}}"
        self.assert_fails({"http/openapi.yaml": hidden}, "Overlooked")
