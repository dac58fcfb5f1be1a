# Three nodes of the coordination service, which form one cluster, each with a volume of its own:
#
#   docker compose up --build --detach --wait
#   curl http://127.0.0.1:7481/readyz
#
# --insecure: anyone who can reach a node's port controls the data. Here only the host and these three containers can.
# docs/operations/security.md says how to secure nodes that others can reach.

x-node: &node
  build: .
  # All three nodes use the same command, because the name huck resolves to all their addresses.
  command: [--join, "huck:7481", --expect, "3", --standalone, --insecure]
  restart: unless-stopped
  stop_grace_period: 150s
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  networks:
    default:
      aliases: [huck]

services:
  n1:
    <<: *node
    environment: {HUCK_ID: n1, HUCK_ADVERTISE: "n1:7481"}
    volumes: ["n1:/data"]
    ports: ["127.0.0.1:7481:7481"]
  n2:
    <<: *node
    environment: {HUCK_ID: n2, HUCK_ADVERTISE: "n2:7481"}
    volumes: ["n2:/data"]
    ports: ["127.0.0.1:7482:7481"]
  n3:
    <<: *node
    environment: {HUCK_ID: n3, HUCK_ADVERTISE: "n3:7481"}
    volumes: ["n3:/data"]
    ports: ["127.0.0.1:7483:7481"]

volumes:
  n1:
  n2:
  n3:
