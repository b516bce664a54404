"""Notices and the webhooks that deliver them."""
