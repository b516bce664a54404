apiVersion: v2
name: keyledger
description: API key server, as a cluster of three nodes
type: application
# tools/release copies both versions from CMakeLists.txt.
version: 0.6.0
appVersion: "0.6.0"
kubeVersion: ">=1.25.0-0"
