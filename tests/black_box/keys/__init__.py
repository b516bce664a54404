"""Keys and workspaces, from creation to revocation."""
