service {
  name    = "web"
  address = "127.0.0.1"
  port    = 8080

  # The instance is healthy while this address answers with a status of 2xx.
  check {
    http     = "http://127.0.0.1:8080/"
    interval = "1s"
    timeout  = "1s"
  }
}
