"""Clients that hang up, on a fleet whose links stall and whose processes fail."""
