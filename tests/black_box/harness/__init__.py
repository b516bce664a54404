"""What the tests of all topics share: servers, clusters, clients, clocks and faults."""

import zoneinfo

# The server reads the system's time zones. Some builds of Python have their own, of another date.
zoneinfo.reset_tzpath(["/usr/share/zoneinfo"])
