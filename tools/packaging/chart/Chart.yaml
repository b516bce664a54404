apiVersion: v2
name: keyledger
description: API key server, as a cluster of three nodes
type: application
# The chart's own version. `tools/package` has the program's in the image's tag.
version: 0.1.1
kubeVersion: ">=1.25.0-0"
