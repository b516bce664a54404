"""The operations that have no example, each with the reason that its page gives."""

SIGNED_BY_EDGE = (
    "Only a running light edge can send this request, because it is signed with the edge's own key."
)

REASONS = {
    "transferLeadership": "This request needs a second voter, which takes over as the leader.",
    "forgetEdge": "This request needs a light edge that has run and then fallen silent.",
    "askEdgeLease": SIGNED_BY_EDGE,
    "reportEdgeUsage": SIGNED_BY_EDGE,
    "askEdgeAllowance": SIGNED_BY_EDGE,
    "listEdgeBalances": SIGNED_BY_EDGE,
    "commitEdgeCheck": SIGNED_BY_EDGE,
    "rehashEdgeTokens": SIGNED_BY_EDGE,
    "onKeyUnused": "This notice needs a key that has been unused for days.",
}
