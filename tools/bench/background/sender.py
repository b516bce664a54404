"""Sends checks and revocations on schedule, whether or not earlier ones were answered.

Runs as a process of its own, so that the benchmark's work doesn't delay it. It reads its plan from
the file in its argument, and prints a line for each request, in the order in which they were due.
"""

import asyncio
import collections
import gc
import json
import pathlib
import random
import re
import sys
import time
from typing import Any

# One second of traffic.
SCHEDULE = (["check", "check", "quota"] * 10 + ["revocation"]) * 5
SECONDS_MAX = 2000  # for all jobs on one ledger
ANSWER_SECONDS = 30

Stream = tuple[asyncio.StreamReader, asyncio.StreamWriter]


class Sender:
    def __init__(self, plan: dict[str, Any]) -> None:
        self.plan = plan
        self.idle: dict[int, collections.deque[Stream]] = collections.defaultdict(collections.deque)

    async def post(self, port: int, path: str, body: object, fields: str = "") -> dict[str, Any]:
        idle, text = self.idle[port], json.dumps(body)
        # Connections take turns, so that all answering threads are asked and none times out.
        reader, writer = (
            idle.popleft() if len(idle) > 3 else await asyncio.open_connection("127.0.0.1", port)
        )
        fields += f"Content-Type: application/json\r\nContent-Length: {len(text)}\r\n"
        writer.write(f"POST {path} HTTP/1.1\r\nHost: bench\r\n{fields}\r\n{text}".encode())
        head = await reader.readuntil(b"\r\n\r\n")
        length = re.search(rb"(?i)content-length: (\d+)", head)
        answer = dict(json.loads(await reader.readexactly(int(length[1]) if length else 0)))
        if not head.startswith(b"HTTP/1.1 200"):
            writer.close()
            raise ValueError(f"{head[9:12].decode()} {answer.get('code')}")
        idle.append((reader, writer))
        return answer

    async def check(self, port: int, token: str, code: str, has_quota: bool = False) -> None:
        answer = await self.post(port, "/v1/verify", self.plan["question"] | {"token": token})
        if answer["code"] != code or bool(answer.get("quota")) != has_quota:
            raise ValueError(f"wrong answer: {answer}")

    async def request(self, kind: str, due: float) -> str:
        late, answered, error = time.monotonic() - due, None, None
        node, port = random.choice(list(self.plan["ports"].items()))
        try:
            async with asyncio.timeout(ANSWER_SECONDS):
                if kind == "check":
                    await self.check(port, str(random.randrange(*self.plan["plain"])), "valid")
                elif kind == "quota":
                    await self.check(port, random.choice(self.plan["quota"]), "valid", True)
                else:
                    node, first = next(iter(self.plan["ports"].items()))
                    token, key = self.plan["revocable"].pop()
                    fields = f"Authorization: Bearer {self.plan['root']}\r\n"
                    await self.post(first, f"/v1/keys/{key}:revoke", {}, fields)
                    answered = time.monotonic()
                    await self.check(port, token, "revoked")
        except (OSError, EOFError, ValueError) as failure:
            error = repr(failure)
        return json.dumps([kind, node, due, (answered or time.monotonic()) - due, late, error])

    async def run(self) -> None:
        began = time.monotonic()
        sent: collections.deque[asyncio.Task[str]] = collections.deque()
        for number, kind in enumerate(SCHEDULE * SECONDS_MAX):
            due = began + number / len(SCHEDULE)
            await asyncio.sleep(due - time.monotonic())
            sent.append(asyncio.create_task(self.request(kind, due)))
            while sent[0].done():
                print(sent.popleft().result())
            if kind == "revocation":
                sys.stdout.flush()


if __name__ == "__main__":
    gc.disable()
    asyncio.run(Sender(json.loads(pathlib.Path(sys.argv[1]).read_text())).run())
