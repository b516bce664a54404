"""The changes that each gateway's README in tools/gateways has people make."""

import pathlib

from harness.program import free_port

from gateways.gateways import RECIPES, ApisixNodes, Caddy, Envoy, Gateway, Haproxy, Nginx, Traefik

Changes = dict[type[Gateway], dict[str, str]]


def turned_on(*beginnings: str) -> dict[str, str]:
    return {f"# {beginning}": beginning for beginning in beginnings}


# WebSockets below /leads/live/, escapes below /leads/files/, and large uploads.
OPT_INS: Changes = {
    Nginx: turned_on('"~^/leads/', "client_max_body_size"),
    Caddy: turned_on("import keyledger_allow"),
    Haproxy: turned_on("acl "),
    Traefik: {
        "$websockets := dict": '$websockets := dict "hostreach" "^/leads/live/"',
        "$escapes := dict": '$escapes := dict "hostreach" "^/leads/files/"',
        "&escapes false": "&escapes true",
    },
    Envoy: turned_on('- { name: ":path"'),
}


def own_key(token: str) -> Changes:
    key = {"GATEWAY_KEY": token}
    nginx = turned_on("proxy_set_header X-Keyledger-Caller") | key
    return {
        Nginx: nginx,
        ApisixNodes: nginx,
        Caddy: turned_on("header_up X-Keyledger-Caller") | key,
        Haproxy: turned_on("http-request set-header X-Keyledger-Caller") | key,
        Traefik: {
            '"X-Api-Key" }}': '"X-Api-Key" "X-Keyledger-Caller" }}',
            'X-Keyledger-Caller: ""': f'X-Keyledger-Caller: "{token}"',
        },
        Envoy: turned_on("- { key: x-keyledger-caller") | key,
    }


def block_after(file: str, comment: str) -> dict[str, str]:
    """Turns on the comment lines that follow that comment."""
    lines = (RECIPES / file).read_text().split(comment)[1].splitlines(keepends=True)
    block = "".join(lines[: next(at for at, line in enumerate(lines) if "# " not in line)])
    return {comment + block: comment + block.replace("# ", "")}


def tls_to_nodes(authority: pathlib.Path, ports: list[int]) -> Changes:
    trust = {"/etc/keyledger/ca.pem": str(authority)}
    nginx = turned_on("proxy_ssl") | {"http://keyledger": "https://keyledger"} | trust
    caddy = turned_on("tls_")
    if len(ports) > 1:
        local = {f"127.0.0.1:{port}": free_port() for port in ports}
        lines = (f"import keyledger_tls {port} {node}\n" for node, port in local.items())
        caddy = {f"{node} ": f"127.0.0.1:{port} " for node, port in local.items()}
        caddy["# import keyledger_tls PORT NODE"] = "".join(lines)
    return {
        Nginx: nginx,
        ApisixNodes: nginx,
        Caddy: caddy | trust,
        Haproxy: turned_on("default-server ssl") | trust,
        Traefik: {'$ca := ""': f'$ca := "{authority}"'},
        Envoy: block_after("envoy/envoy.yaml", "For TLS, turn on these lines:\n") | trust,
    }


def tls_to_clients(pem: pathlib.Path) -> Changes:
    """`pem` has a certificate and its key."""
    envoy = f"""\
        - transport_socket:
            name: envoy.transport_sockets.tls
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.{{}}.DownstreamTlsContext
              common_tls_context:
                tls_certificates:
                  - certificate_chain:
                      filename: {pem}
                    private_key:
                      filename: {pem}
          filters:""".format("transport_sockets.tls.v3")
    workspace = ";\n    set $keyledger_workspace"
    return {
        Nginx: {workspace: f" ssl; ssl_certificate {pem}; ssl_certificate_key {pem}{workspace}"},
        Caddy: {
            "admin off\n": "admin off\n\tauto_https off\n",
            "\nhttp://127": "\nhttps://127",
            "\thandle_errors": f"\ttls {pem} {pem}\n\thandle_errors",
        },
        Haproxy: {"\n    http-error status 400": f" ssl crt {pem}\n    http-error status 400"},
        Traefik: {
            "&strict\n": "&strict\n      tls: {}\n",
            "\nhttp:\n": f"\ntls:\n  certificates: [{{certFile: {pem}, keyFile: {pem}}}]\nhttp:\n",
        },
        Envoy: {"- filters:": envoy.lstrip()},
    }
