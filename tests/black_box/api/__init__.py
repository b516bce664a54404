"""HTTP itself, and the conventions that all routes follow."""
