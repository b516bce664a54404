# One server, which answers on this machine alone:
#
#     docker load --input keyledger-VERSION-image.tar
#     docker compose run --rm -T init >root.key
#     docker compose up --detach --wait
#
# Whoever checks keys needs one with the scope keys:check, or an address in KEYLEDGER_TRUSTED_NETWORKS.
name: keyledger

x-keyledger: &keyledger
  image: ${KEYLEDGER_IMAGE:-keyledger:latest}
  volumes: ["data:/var/lib/keyledger"]
  read_only: true
  tmpfs: ["/tmp"]
  cap_drop: ["ALL"]
  security_opt: ["no-new-privileges:true"]

services:
  server:
    <<: *keyledger
    environment:
      KEYLEDGER_PLAIN_HTTP: "true"
      # Not loopback, the default: some container runtimes forward published ports from there.
      KEYLEDGER_TRUSTED_NETWORKS: ""
      KEYLEDGER_TRUSTED_PROXIES: ""
    ports: ["127.0.0.1:8470:8470"]
    restart: unless-stopped
    stop_grace_period: 60s

  # Runs once, and prints the root key.
  init:
    <<: *keyledger
    profiles: ["init"]
    command: ["init"]

volumes:
  data:
