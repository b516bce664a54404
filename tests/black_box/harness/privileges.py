"""The only reason to skip a test: this user or container may not do what the test needs.

The runner lists such tests, and counts every other skip as a failure.
"""

PREFIX = "needs the privilege to "


def needs_privilege(action):
    """The reason for a skip, as in `self.skipTest(needs_privilege("mount a file system"))`."""
    return PREFIX + action
