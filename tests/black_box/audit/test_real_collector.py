"""`events forward` against the OpenTelemetry Collector, which tests/collector/build compiles."""

import json

from harness.cases import LedgerCase
from harness.forwarding import TRACE, TRACEPARENT, Follower, forwarder_of, records_in
from harness.program import ROOT, Child, eventually, free_port, run_program

BUILD_SECONDS = 3600


class RealCollector(LedgerCase):
    def start_collector(self, program, address, output):
        configuration = {
            "receivers": {"otlp": {"protocols": {"http": {"endpoint": address}}}},
            "exporters": {"file": {"path": str(output)}},
            "service": {
                "pipelines": {"logs": {"receivers": ["otlp"], "exporters": ["file"]}},
                # Otherwise it opens a second port for its own metrics.
                "telemetry": {"metrics": {"level": "none"}},
            },
        }
        file = self.server.directory / "collector.yaml"
        file.write_text(json.dumps(configuration))
        collector = Child(["--config", file], self.server.log_path, binary=program)
        self.addCleanup(collector.end)
        return collector

    def test_a_collector_that_starts_late_understands_every_field_of_every_record(self):
        built = run_program(binary=ROOT / "tests/collector/build", timeout=BUILD_SECONDS)
        self.assertEqual(built.returncode, 0, built.stderr)
        key = self.key(self.workspace(), name='Zoë "Z" \\ 鍵 🔑')
        self.verify(key.token, scopes=["a:b"], durable=True)
        headers = {"traceparent": TRACEPARENT}
        last = self.root.post(f"/v1/keys/{key.id}:revoke", {}, headers=headers).seq
        everything = ("--checks", "all", "--personal")
        to_mock, mock = forwarder_of(self, self.server, *everything)
        to_mock.start().passes(last).stop()

        address, output = f"127.0.0.1:{free_port()}", self.server.directory / "logs.json"
        forwarder = Follower(self, self.server, "forward", "--otlp", f"http://{address}")
        forwarder.start(*everything)
        eventually(lambda: "retrying" in forwarder.log.read_text())
        collector = self.start_collector(built.stdout.strip(), address, output)
        forwarder.passes(last).stop()
        collector.process.terminate()
        self.assertEqual(collector.wait(), 0)

        requests = map(json.loads, output.read_bytes().splitlines())
        records = [record for request in requests for record in records_in(request)]
        self.assertEqual(records[: last + 1], mock.records()[: last + 1])
        self.assertEqual(records[last]["eventName"], "keyledger.KeyRevoked")
        self.assertEqual(records[last]["traceId"], TRACE)
