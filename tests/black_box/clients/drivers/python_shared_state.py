"""Prints what two concurrent requests on one HTTP/2 connection to Hypercorn see, as JSON."""

import asyncio
import json
import socket
import sys

import h2.connection
import h2.events
import hypercorn.asyncio
import hypercorn.config
from keyledger import ASGIMiddleware, Keyledger

url, admin, *tokens = sys.argv[1:]
all_arrived = asyncio.Barrier(len(tokens))
handlers, outside = {}, {}


async def app(scope, receive, send):
    await all_arrived.wait()
    handlers[scope["path"]] = [scope["state"]["key"]["keyId"], scope["state"]["pool"]]
    scope["route"] = scope["path"]  # as Starlette's router does
    await send({"type": "http.response.start", "status": 204})
    await send({"type": "http.response.body"})


guarded = ASGIMiddleware(app, Keyledger(url, admin), workspace="acme")


async def access_log(scope, receive, send):
    """Middleware outside the guard, which reads the scope when the response starts."""
    if scope["type"] == "lifespan":
        await receive()
        scope["state"]["pool"] = "from startup"
        await send({"type": "lifespan.startup.complete"})
        await receive()
        await send({"type": "lifespan.shutdown.complete"})
        return

    async def log_and_send(message):
        if message["type"] == "http.response.start":
            outside[scope["path"]] = [scope["state"]["key"]["keyId"], scope["route"]]
        await send(message)

    await guarded(scope, receive, log_and_send)


async def send_requests(address):
    reader, writer = await asyncio.open_connection(*address)
    connection = h2.connection.H2Connection()
    connection.initiate_connection()
    for number, token in enumerate(tokens):
        headers = {":method": "GET", ":scheme": "http", ":authority": "app", ":path": f"/{number}"}
        stream = connection.get_next_available_stream_id()
        connection.send_headers(stream, [*headers.items(), ("x-api-key", token)], end_stream=True)
    ended = 0
    while ended < len(tokens):
        writer.write(connection.data_to_send())
        data = await reader.read(65536)
        assert data, "Hypercorn closed the connection"
        events = connection.receive_data(data)
        ended += sum(isinstance(event, h2.events.StreamEnded) for event in events)
    writer.close()


listener = socket.create_server(("127.0.0.1", 0))
address = listener.getsockname()
config = hypercorn.config.Config.from_mapping(bind=f"fd://{listener.detach()}")
asyncio.run(
    hypercorn.asyncio.serve(access_log, config, shutdown_trigger=lambda: send_requests(address))
)
print(json.dumps({"handlers": handlers, "outside": outside}))
