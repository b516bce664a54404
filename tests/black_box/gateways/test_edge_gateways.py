"""All tests of the gateway recipes again, with a light edge as the server that they ask."""

from harness.cluster import STEADY_ELECTION
from harness.light_edge import LightEdge, make_group

from gateways import test_gateways


def setUpModule():
    test_gateways.setUpModule()


class AtLightEdge:
    election = STEADY_ELECTION

    @classmethod
    def start_checker(cls):
        workspaces, disclosed = ["hostreach", "horneross"], ["name", "owner", "metadata"]
        group = make_group(cls.server, "gateways", workspaces, disclosed)
        edge = LightEdge(cls.server, group, *cls.arguments)
        cls.addClassCleanup(edge.close)
        return edge.start()


class Nginx(AtLightEdge, test_gateways.Nginx):
    pass


class Caddy(AtLightEdge, test_gateways.Caddy):
    pass


class Haproxy(AtLightEdge, test_gateways.Haproxy):
    pass


class Traefik(AtLightEdge, test_gateways.Traefik):
    pass


class Envoy(AtLightEdge, test_gateways.Envoy):
    pass
