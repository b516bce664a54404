"""Runs requests against a temporary server, and keeps them and their responses for the site."""
