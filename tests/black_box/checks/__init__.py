"""Checking a key: verify, authorize, their answers, and the usage that they record."""
