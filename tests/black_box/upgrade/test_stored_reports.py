"""Auditors have stored folders of reports from 0.4.0 and 0.5.0. True ones verify, and no others.

The archive has the folders, forged copies of them, and exports of their ledgers. Its notes list the
verifications by subject, each with its exit status and a pattern for its output.
"""

from harness.program import run_program

from upgrade.stored import StoredCase


class StoredReports(StoredCase):
    def test_each_folder_gets_its_verdict(self) -> None:
        self.unpack("reports-6b93a22-b31b9bd")
        cases = [(subject, one) for subject, listed in self.notes.items() for one in listed]
        self.assertEqual({case["status"] for _, case in cases}, {0, 6})
        for subject, case in cases:
            with self.subTest(subject, folder=case["folder"]):
                arguments = case["folder"], "--export", case["export"], *case["flags"]
                result = run_program("audit", "verify-reports", *arguments, cwd=self.kept)
                said = result.stdout + result.stderr
                self.assertEqual(result.returncode, case["status"], said)
                self.assertEqual("verified: " in result.stdout, case["status"] == 0)
                self.assertRegex(said, case["says"])
