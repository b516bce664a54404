"""apps/hello.py under ASGI, guarded by redis_guard.lua through valkey-glide.

That client sends all commands over one connection, where redis-py takes one for each command in
flight. Arguments: PORT REDIS_PORT SCRIPT_SHA, and then those of the script. It may be
redis_quota.lua.
"""

import asyncio
import hashlib
import sys
from collections.abc import Awaitable, Callable
from typing import Any

import glide  # type: ignore[import-not-found]
import uvicorn  # type: ignore[import-not-found]

Message = dict[str, Any]
Send = Callable[[Message], Awaitable[None]]


async def hello(_scope: Message, _receive: object, send: Send) -> None:
    headers = [(b"content-length", b"5")]
    await send({"type": "http.response.start", "status": 200, "headers": headers})
    await send({"type": "http.response.body", "body": b"hello"})


async def serve(port: str, redis_port: str, script: str, *question: str) -> None:
    address = glide.NodeAddress("127.0.0.1", int(redis_port))
    # As long as the library waits.
    settings = glide.GlideClientConfiguration([address], request_timeout=2000)
    redis = await glide.GlideClient.create(settings)

    async def guarded(scope: Message, receive: object, send: Send) -> None:
        digest = hashlib.sha256(dict(scope["headers"]).get(b"x-api-key", b"")).hexdigest()
        check = ["EVALSHA", script, "1", f"key:{digest}", *question]
        code, *verdict = await redis.custom_command(check)
        if code != b"valid":
            empty = [(b"content-length", b"0")]
            await send({"type": "http.response.start", "status": 401, "headers": empty})
            await send({"type": "http.response.body"})
            return
        key_id, owner, scopes, plan, limit, remaining, reset, *quota = verdict
        scope["state"] = {"key": {"id": key_id, "owner": owner, "scopes": scopes, "plan": plan}}
        policy, state = b'"account";q=%d;w=1' % limit, b'"account";r=%d;t=1' % remaining
        if quota:
            policy += b', "account_quota";q=%d' % quota[0]
            state += b', "account_quota";r=%d;t=%d' % (quota[1], quota[2])
        added = [
            (b"x-ratelimit-limit", b"%d" % limit),
            (b"x-ratelimit-remaining", b"%d" % remaining),
            (b"x-ratelimit-reset", b"%d" % reset),
            (b"ratelimit-policy", policy),
            (b"ratelimit", state),
        ]

        async def send_with_limits(message: Message) -> None:
            if message["type"] == "http.response.start":
                message["headers"] += added
            await send(message)

        await hello(scope, receive, send_with_limits)

    config = uvicorn.Config(
        guarded, host="127.0.0.1", port=int(port), lifespan="off", log_level="error"
    )
    await uvicorn.Server(config).serve()


asyncio.run(serve(*sys.argv[1:]))
