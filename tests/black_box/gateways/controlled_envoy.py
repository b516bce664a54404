"""Runs Envoy with the configuration that a Kubernetes controller would make of a recipe.

The translations take the fields of a manifest as keyword arguments, so a field that they don't
know fails the test. Unlike the recipes, they reach keyledger on loopback without TLS.
"""

import json

from harness.yaml_text import parse_yaml

from gateways import gateways

MANAGER = "filters.network.http_connection_manager.v3.HttpConnectionManager"
RBAC = "envoy.filters.http.rbac"
WEBSOCKETS = [{"upgrade_type": "websocket"}]
# Istio's limit. That of Envoy Gateway is higher.
LONG_REGEXES = {"name": "limits", "static_layer": {"re2.max_program_size.error_level": 32768}}


def typed(kind, **fields):
    return {"@type": f"type.googleapis.com/envoy.extensions.{kind}", **fields}


def extension(name, kind, **fields):
    return {"name": name, "typed_config": typed(kind, **fields)}


def rbac(**fields):
    return extension(RBAC, "filters.http.rbac.v3.RBAC", **fields)


def regex(text):
    return {"safe_regex": {"regex": text}}


def header_match(name, matcher):
    return {"name": name, "string_match": matcher}


def header_names(matchers):
    return {"patterns": [one | {"ignore_case": True} for one in matchers]}


def set_header(name, value):
    return {"header": {"key": name, "value": value}, "append_action": "OVERWRITE_IF_EXISTS_OR_ADD"}


def socket_at(address):
    host, port = address.split(":")
    return {"address": {"socket_address": {"address": host, "port_value": int(port)}}}


def tls_socket(certificate, key):
    pair = {
        "certificate_chain": {"filename": str(certificate)},
        "private_key": {"filename": str(key)},
    }
    kind = "transport_sockets.tls.v3.DownstreamTlsContext"
    return extension("tls", kind, common_tls_context={"tls_certificates": [pair]})


def cluster(name, *addresses):
    endpoints = [{"lb_endpoints": [{"endpoint": socket_at(address)} for address in addresses]}]
    return {"name": name, "load_assignment": {"cluster_name": name, "endpoints": endpoints}}


class ControlledEnvoy(gateways.Envoy):
    # The controller's name for keyledger's cluster. It is the default Host of a health check.
    cluster_name = None

    def __init__(self, keyledger_port, app_port, changes=None, tls_files=None):
        """With `tls_files`, a certificate and its key, clients use TLS."""
        self.chain = {"transport_socket": tls_socket(*tls_files)} if tls_files else {}
        super().__init__(keyledger_port, app_port, changes)

    def translate(self, specs):
        """Returns the HTTP filters, the routes, and further fields of the connection manager.

        `specs` has the manifests' specifications by kind and name.
        """
        raise NotImplementedError

    def cluster_settings(self, specs):
        """Returns further fields of keyledger's cluster."""
        raise NotImplementedError

    def read(self, name):
        return parse_yaml((self.directory / name).read_text())

    def _copy_recipe(self):
        self.horneross = self.hostreach
        self._copy_replacing(self.changes)
        specs = {}
        for one in self.read("gateway.yaml")["items"] + self.read("routes.yaml")["items"]:
            specs.setdefault(one["kind"], {})[one["metadata"]["name"]] = one["spec"]
        filters, routes, fields = self.translate(specs)
        manager = extension(
            "manager",
            MANAGER,
            stat_prefix="hostreach",
            use_remote_address=True,
            normalize_path=True,
            http_filters=[*filters, extension("router", "filters.http.router.v3.Router")],
            route_config={"virtual_hosts": [{"name": "all", "domains": ["*"], "routes": routes}]},
            **fields,
        )
        listener = socket_at(self.addresses[gateways.HOSTREACH])
        resources = {
            "listeners": [listener | {"filter_chains": [self.chain | {"filters": [manager]}]}],
            "clusters": [
                cluster(self.cluster_name, *self.nodes) | self.cluster_settings(specs),
                cluster("app:9000", self.addresses[gateways.APP]),
            ],
        }
        bootstrap = {"static_resources": resources, "layered_runtime": {"layers": [LONG_REGEXES]}}
        (self.directory / "envoy.yaml").write_text(json.dumps(bootstrap))
