"""What clients do during the soak test, and what must be true at its end."""
