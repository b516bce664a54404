"""The repository itself: its documents, its structure and this test runner."""
