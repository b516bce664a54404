"""Answers searches without any index, from the whole list of events."""

import json
import urllib.parse

from harness.program import eventually


def all_items(client, path, **query):
    items = []
    while True:
        answer = client.get(f"{path}?{urllib.parse.urlencode(query)}")
        assert answer.status == 200, answer
        page = answer.json
        items += page["items"]
        if not page.get("nextCursor"):
            return items
        query["cursor"] = page["nextCursor"]


def streamed(client, **query):
    path = f"/v1/events?{urllib.parse.urlencode(query)}"
    answer = client.get(path, headers={"Accept": "application/x-ndjson"})
    assert answer.status == 200, answer
    return [json.loads(line) for line in answer.body.splitlines() if line]


def wait_for_index(client):
    built = b"\nkeyledger_index_pending_events 0\n"
    eventually(lambda: built in client.get("/metrics").body, 30, "the event index")


class PlainScan:
    def __init__(self, client):
        self.events = streamed(client)
        self.created = {e["stream"]: e for e in self.events if e["type"] == "KeyCreated"}

    def actors_of(self, event):
        actor = event["actor"].get("id")
        if actor not in self.created:
            return []
        resource = self.created[actor]["data"].get("resource") or {}
        is_session = resource.get("kind") == "session"
        return [actor, *(self.actors_of(self.created[actor]) if is_session else [])]

    def matches(self, event, query):
        if (
            event["type"] not in query.get("type", event["type"]).split(",")
            or not query.get("since", "") <= event["time"] < query.get("until", "9")
            or event["seq"] < query.get("from", 0)
            or ("actor" in query and query["actor"] not in self.actors_of(event))
        ):
            return False
        subjects = [(event["stream"], event["workspace"])]
        if event["type"] == "KeysUsed":
            checks = query.get("checks", "all")
            subjects = [
                (row["keyId"], self.created[row["keyId"]]["workspace"])
                for row in event["data"]["rows"]
                if checks == "all" or (checks == "denied" and row["outcome"] != "valid")
            ]
        return any(
            query.get("key", key) == key and query.get("workspace", home) == home
            for key, home in subjects
        )

    def compare(self, found, query):
        """Events that came after the scan don't count."""
        seqs = [event["seq"] for event in found if event["seq"] <= self.events[-1]["seq"]]
        expected = [event["seq"] for event in self.events if self.matches(event, query)]
        if query.get("order") == "newest":
            expected.reverse()
        assert seqs == expected, f"{query}: found {seqs[:50]}, expected {expected[:50]}"
        return len(seqs)
