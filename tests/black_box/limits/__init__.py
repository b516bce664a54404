"""Quotas, rate limits, accounts and charges."""
