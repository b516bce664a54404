# Three nodes on one machine, as a pattern for three machines. `./secrets` makes the root key and the
# certificates that they know each other by:
#
#     docker load --input keyledger-VERSION-image.tar
#     ./secrets
#     docker compose --file cluster.yaml run --rm init
#     docker compose --file cluster.yaml up --detach --wait
#     export KEYLEDGER_URL=https://localhost:8471 KEYLEDGER_CA=secrets.d/cluster.pem
#     KEYLEDGER_TOKEN=$(cat secrets.d/root.key) keyledger cluster status
#
# `init` makes the ledger of the first node, and the others join it. A node that has a ledger joins nobody.
name: keyledger-cluster

x-node: &node
  image: ${KEYLEDGER_IMAGE:-keyledger:latest}
  read_only: true
  tmpfs: ["/tmp"]
  cap_drop: ["ALL"]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 60s
  secrets: ["root.key", "cluster.pem", "node.pem", "node.key"]

x-settings: &settings
  KEYLEDGER_TLS_CERT: /run/secrets/node.pem
  KEYLEDGER_TLS_KEY: /run/secrets/node.key
  KEYLEDGER_PEER_LISTEN: 0.0.0.0:8480
  KEYLEDGER_PEER_CERT: /run/secrets/node.pem
  KEYLEDGER_PEER_KEY: /run/secrets/node.key
  KEYLEDGER_PEER_CA: /run/secrets/cluster.pem
  KEYLEDGER_JOIN_TOKEN_FILE: /run/secrets/root.key
  # Not loopback, the default: some container runtimes forward published ports from there.
  KEYLEDGER_TRUSTED_NETWORKS: ""
  KEYLEDGER_TRUSTED_PROXIES: ""

services:
  node-1:
    <<: *node
    environment:
      <<: *settings
      KEYLEDGER_PEER_ADDRESS: node-1:8480
      KEYLEDGER_API_ADDRESS: https://node-1:8470
      # Until `init` has run, it waits for one of the others.
      KEYLEDGER_JOIN: https://node-2:8470
    ports: ["127.0.0.1:8471:8470"]
    volumes: ["data-1:/var/lib/keyledger"]

  node-2:
    <<: *node
    environment:
      <<: *settings
      KEYLEDGER_PEER_ADDRESS: node-2:8480
      KEYLEDGER_API_ADDRESS: https://node-2:8470
      KEYLEDGER_JOIN: https://node-1:8470
    ports: ["127.0.0.1:8472:8470"]
    volumes: ["data-2:/var/lib/keyledger"]

  node-3:
    <<: *node
    environment:
      <<: *settings
      KEYLEDGER_PEER_ADDRESS: node-3:8480
      KEYLEDGER_API_ADDRESS: https://node-3:8470
      KEYLEDGER_JOIN: https://node-1:8470
    ports: ["127.0.0.1:8473:8470"]
    volumes: ["data-3:/var/lib/keyledger"]

  # Runs once.
  init:
    <<: *node
    profiles: ["init"]
    restart: "no"
    command: ["init", "--root-key-from", "/run/secrets/root.key"]
    volumes: ["data-1:/var/lib/keyledger"]

secrets:
  root.key:
    file: secrets.d/root.key
  cluster.pem:
    file: secrets.d/cluster.pem
  node.pem:
    file: secrets.d/node.pem
  node.key:
    file: secrets.d/node.key

volumes:
  data-1:
  data-2:
  data-3:
