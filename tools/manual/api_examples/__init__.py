"""The examples of the API reference. Acme sells an API for sales leads to Globex and others."""
