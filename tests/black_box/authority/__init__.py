"""Who may do what: admin keys, sessions, the portal, and a random model of them all."""
