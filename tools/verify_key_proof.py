"""Lets programs import the verifier of receipts and key proofs under this name.

The code and the command line are in verify_export.py, which doesn't need this file.
"""

from verify_export import *  # noqa: F403
