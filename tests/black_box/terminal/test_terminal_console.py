"""`keyledger console`: a link that signs in to the web console."""

from harness.cases import made_up_token
from harness.program import Server, free_port
from harness.terminal import NOT_AUTHORISED, NOT_FOUND, SUCCESS, UNAVAILABLE, USAGE, TerminalCase


class ConsoleLink(TerminalCase):
    def test_it_prints_a_link_that_works_once(self):
        printed = self.cli("console")
        url = f"http://{self.server.host}:{self.server.port}/console/#/link/"
        self.assertTrue(printed.stdout.startswith(url), printed.stdout)
        self.assertEqual((printed.stdout.count("\n"), printed.stderr), (1, ""))
        holder = self.server.client(printed.stdout.removeprefix(url).strip())
        self.expect(holder.post("/v1/sessions", {}), 201)
        self.problem(holder.post("/v1/sessions", {}), 401)

    def test_on_a_terminal_it_says_how_long_the_link_works(self):
        status, shown = self.on_terminal("console")
        self.assertEqual(status, SUCCESS, shown)
        self.assertIn("/console/#/link/", shown)
        self.assertIn("within 10 minutes", shown)

    def test_it_says_why_there_is_no_link(self):
        for token, status, said in (
            (made_up_token("kl", "admin"), NOT_AUTHORISED, "A valid API key is required"),
            (self.key(self.workspace()).token, NOT_AUTHORISED, "keyledger console: "),
        ):
            with self.subTest(said):
                refused = self.cli("console", status=status, token=token)
                self.assertIn(said, refused.stderr)
                self.assertEqual(refused.stdout, "")
        nowhere = self.cli(
            "console", "--url", f"http://127.0.0.1:{free_port()}", status=UNAVAILABLE
        )
        self.assertIn("keyledger console: ", nowhere.stderr)
        socket = self.cli("console", "--url", "unix:/run/keyledger.sock", status=USAGE)
        self.assertIn("http://", socket.stderr)

    def test_a_server_without_a_console_has_no_link(self):
        server = Server(config="console = false\n")
        self.addCleanup(server.close)
        server.init()
        server.start()
        url = f"http://{server.host}:{server.port}"
        refused = self.cli("console", "--url", url, status=NOT_FOUND, token=server.root_token)
        self.assertIn("no web console", refused.stderr)
