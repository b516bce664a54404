"""What the tests of all topics share: servers, clusters, clients, clocks and faults."""
