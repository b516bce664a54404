"""History, proofs, reports, exports and witnesses."""
