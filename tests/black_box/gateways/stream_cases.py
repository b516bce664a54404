"""Streamed responses pass through an nginx that has nothing but `proxy_pass`."""

from harness.client import Client

from gateways import gateways


class PlainNginx(gateways.Nginx):
    """Speaks HTTP/1.0 to keyledger on its first port, as by default, and 1.1 on the other."""

    def __init__(self, port):
        super().__init__(port, port, {"include conf.d/*.conf;": "include plain.conf;"})

    def command(self):
        location = f"location / {{ proxy_pass http://{self.addresses[gateways.KEYLEDGER]}; }}"
        (self.directory / "plain.conf").write_text(
            f"server {{ listen 127.0.0.1:{self.hostreach}; {location} }}\n"
            f"server {{ listen 127.0.0.1:{self.horneross}; proxy_http_version 1.1; {location} }}\n"
        )
        return super().command()


class Streams:
    def test_each_event_arrives_while_the_stream_is_open(self):
        nginx = PlainNginx(self.server.port)
        self.addCleanup(nginx.close)
        home = self.workspace()
        for port in (nginx.hostreach, nginx.horneross):
            for media_type in ("text/event-stream", "application/x-ndjson"):
                client = Client("127.0.0.1", port, self.server.root_token)
                self.addCleanup(client.close)
                path = f"/v1/events?follow=true&workspace={home}"
                stream = client.open("GET", path, headers={"Accept": media_type})
                key_id = self.key(home).id.encode()
                self.assertTrue(any(key_id in line for line in stream))

    def test_a_backup_is_not_spooled_to_the_disk_of_the_proxy(self):
        self.assertEqual(self.root.post("/v1/backups").header("X-Accel-Buffering"), "no")
