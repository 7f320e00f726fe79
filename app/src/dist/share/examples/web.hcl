# A service on this machine with two health checks. Copy it to /etc/consul.d and reload the agent.
service {
  name = "web"
  port = 8080
  tags = ["v1"]

  # With ACLs: the SecretID from `consul acl token create -service-identity=web`.
  # token = "…"

  check {
    id       = "web-http"
    name     = "responds over HTTP"
    http     = "http://127.0.0.1:8080/health"
    interval = "10s"
    timeout  = "2s"
  }

  check {
    id       = "web-port"
    name     = "accepts connections"
    tcp      = "127.0.0.1:8080"
    interval = "10s"
  }
}
