"""The soak test: every feature at once, on a cluster that suffers faults."""
