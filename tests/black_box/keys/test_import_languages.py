"""keys:import-table answers in the language of Accept-Language."""

import base64
import pathlib
import re
import secrets

from harness.client import Answer
from harness.program import ROOT
from harness.terminal import TerminalCase

PHRASES = ROOT / "http/import/import_phrases.cpp"
LITERAL = r'"(?:[^"\\\n]|\\.)*"'
# Values of `becomes`, and what only the command can say.
NOT_TRANSLATED = re.compile(
    r"stops the import|ignored: |digest or token|--resume|already imported has changed"
    r"|not that of an import|has full access here|--batch-size"
)


def texts_in(source: pathlib.Path) -> list[str]:
    """The string literals of a C++ file."""
    pattern = rf"""//.*|'\\?.'|R"\((.*?)\)"|((?:{LITERAL}\s*)+)"""
    return [
        raw or "".join(one[1:-1] for one in re.findall(LITERAL, joined)).replace('\\"', '"')
        for raw, joined in re.findall(pattern, source.read_text())
        if raw or joined
    ]


def is_prose(text: str) -> bool:
    """Lists of names have a blank at each end, and none of the small words of a sentence."""
    if text.startswith(" ") and text.endswith(" ") and not re.search(r"[,:;]| (the|are) ", text):
        return False
    return bool(re.search(r"[a-z]{2} [a-z]+ [a-z]", text))


class ImportLanguages(TerminalCase):
    def send(self, slug: str, table: str, **fields) -> Answer:
        file = base64.b64encode(table.replace("HASH", secrets.token_hex(32)).encode()).decode()
        body = {"file": file, "environment": "live", "scopes": ["a:read"]} | fields
        path = f"/v1/workspaces/{slug}/keys:import-table"
        return self.root.post(path, body, headers={"Accept-Language": "es"})

    def test_problems_are_translated_and_the_files_words_are_not(self) -> None:
        slug = self.workspace()
        for table, said in (
            ("digest,expires\nHASH,is too large\n", 'expires: "is too large" no es una fecha'),
            ("digest,expires\nHASH,01/02/2099 10:00\n", "ninguna otra fila lo aclara"),
            ("digest,column\nHASH,1\n", "columna column no se entiende"),
            ("digest,salt\nHASH,x\n", "tal cual (un hash con la sal aparte"),
            ("digest,status\nHASH,odd\n", "como válida: escriba active solo si"),
            ("digest,name\nHASH,a,b\n", "tiene 3 celdas, pero la primera línea tiene 2"),
            ('{"digest": "HASH",}\n', "tiene una coma de más en la línea 1"),
            ("digest,name\n", "no contiene claves"),
            ("digest,name\nHASH,\0\n", "tiene un byte NUL"),
            (f"digest,name\nHASH,{'n' * 999}\n", "caracteres"),
        ):
            with self.subTest(said):
                self.assertIn(said, self.expect(self.send(slug, table, dryRun=True))["problems"][0])
                detail = self.expect(self.send(slug, table), 400)["detail"]
                self.assertIn(said, detail)
                self.assertIn("no se importó", detail)

    def test_notices_are_translated_with_their_numbers(self) -> None:
        ended = "".join(f"{number:064x},true\n" for number in range(1000))
        done = self.expect(self.send(self.workspace(), "digest,revoked\nHASH,false\n" + ended))
        self.assertIn("se omitieron 1.000 claves", done["notices"][-1])

    def test_every_message_has_its_phrases(self) -> None:
        texts = texts_in(PHRASES)[1:]
        for english, spanish in zip(texts[::2], texts[1::2], strict=True):
            self.assertEqual(english.count("{"), spanish.count("{}"), english)
        known = "\n".join(texts[::2])
        sources = [*ROOT.glob("http/import/*pp"), *ROOT.glob("http/text/written_*.cpp")]
        sources += [ROOT / "http/text/json_problem.cpp"]
        missing = [
            (source.name, clause)
            for source in set(sources) - {PHRASES}
            for text in texts_in(source)
            if is_prose(text) and not NOT_TRANSLATED.search(text)
            for clause in re.split(r"[:;]", text)
            if clause.strip(" `") not in known
        ]
        self.assertEqual(missing, [])
