"""Fetches the pages of a key's proof, and saves them as the command line does."""

import json

from harness.program import eventually, run_program


def proof_path(key_id, query=""):
    return f"/v1/keys/{key_id}/events?proof=true{query}"


def page_of(client, key_id, query, headers=()):
    def sealed():
        answer = client.get(proof_path(key_id, query), headers=headers)
        assert answer.status in (200, 202, 503), answer
        return answer.status == 200 and answer.json

    return eventually(sealed, 20, "a page of a proof")


def first_page(client, key_id, limit, query="&uses=true"):
    # A follower that has asked the leader may name an event that it has not applied yet.
    seq = client.get("/v1/me").seq
    reached = {"X-Ledger-At-Least": str(seq)}
    return page_of(client, key_id, f"&limit={limit}&covers={seq}{query}", reached)


def followed(client, page, limit):
    """Returns the page and all after it."""
    pages = [page]
    while cursor := pages[-1].get("nextCursor"):
        pages.append(page_of(client, page["keyId"], f"&limit={limit}&cursor={cursor}"))
    return pages


def all_pages(client, key_id, limit, query="&uses=true"):
    return followed(client, first_page(client, key_id, limit, query), limit)


def check_durably(client, token):
    """Returns the seq of the event, which holds no other check of this client."""
    answer = client.post("/v1/verify", {"token": token, "durable": True})
    assert answer.json["valid"], answer
    return answer.seq


def saved(server, pages):
    path = server.directory / "pages.json"
    path.write_text("".join(json.dumps(page) + "\n" for page in pages))
    return path


def verifier_key(server):
    return server.client().get("/v1/ledger/key").body.decode().strip()


def verified(server, path, *flags, **named):
    key = verifier_key(server)
    return run_program("audit", "verify", "--file", path, "--key", key, *flags, **named)
