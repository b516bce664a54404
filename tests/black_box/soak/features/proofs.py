"""An auditor fetches a key's proof so slowly that faults fall between its pages."""

from audit.paged_proof import proof_path, saved, verified

from soak.feature import Feature
from soak.world import wait_for


class Proofs(Feature):
    acts_max = 3

    def begin(self) -> None:
        self.key = self.world.create_key()
        self.pages: list[dict] = []
        self.proofs: list[list[dict]] = []

    def act(self) -> None:
        self.world.expect_code(self.key, "valid", durable=True)
        self.fetch_page()

    def fetch_page(self, limit: int = 1) -> bool:
        """Returns whether a proof of several pages has been fetched so far."""
        query = f"&cursor={self.pages[-1]['nextCursor']}" if self.pages else "&uses=true"
        answer = self.world.call("GET", proof_path(self.key.id, f"{query}&limit={limit}"))
        assert answer.status in (200, 202, 410), answer
        if answer.status == 410:
            self.pages = []
        if answer.status == 200:
            self.pages.append(answer.json)
            if not answer.json.get("nextCursor"):
                self.proofs.append(self.pages)
                self.pages = []
        return any(len(pages) > 1 for pages in self.proofs)

    def check(self) -> None:
        wait_for(lambda: self.fetch_page(1000 if self.pages else 1), "a proof in pages")
        node = next(iter(self.world.members))
        for pages in self.proofs:
            result = verified(node, saved(node, pages))
            assert result.returncode == 0, result
