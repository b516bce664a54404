"""Removing old details, archives and erasure."""
