"""Ledgers and clusters that earlier programs wrote."""
