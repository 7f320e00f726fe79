# Three servers on one machine, for development and tests: docker compose up --wait
# They have no access control, so the ports are published only on the loopback address.
name: consul

x-server: &server
  image: consul-kv:VERSION
  pull_policy: never
  command: agent -server -bootstrap-expect=3 -ui -client=0.0.0.0
  environment:
    CONSUL_BIND_INTERFACE: eth0
    CONSUL_LOCAL_CONFIG: '{"retry_join": ["server-1", "server-2", "server-3"], "retry_interval": "2s"}'
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  mem_limit: 512m
  # Unlike the image's own check, this one needs a leader. So `--wait` and `service_healthy` wait for a usable cluster.
  healthcheck:
    test: curl -fsS http://127.0.0.1:8500/v1/status/leader | grep -q :8300
    interval: 2s
    start_period: 60s

services:
  server-1:
    <<: *server
    hostname: server-1
    volumes: [server-1:/consul/data]
    ports:
      - 127.0.0.1:8500:8500
      - 127.0.0.1:8600:8600/tcp
      - 127.0.0.1:8600:8600/udp
  server-2:
    <<: *server
    hostname: server-2
    volumes: [server-2:/consul/data]
  server-3:
    <<: *server
    hostname: server-3
    volumes: [server-3:/consul/data]

volumes:
  server-1:
  server-2:
  server-3:
