"""The client libraries and generated clients."""
