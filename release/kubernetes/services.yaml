# Gives each server a name, such as consul-server-0.consul-server.
apiVersion: v1
kind: Service
metadata:
  name: consul-server
spec:
  clusterIP: None
  # Servers become ready only after they have found each other by these names.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: consul
    app.kubernetes.io/component: server
  ports:
    - { name: server, port: 8300 }
    - { name: gossip, port: 8301 }
---
# The API and DNS of the servers that are ready.
apiVersion: v1
kind: Service
metadata:
  name: consul
spec:
  selector:
    app.kubernetes.io/name: consul
    app.kubernetes.io/component: server
  ports:
    - { name: https, port: 8501 }
    - { name: dns-udp, port: 53, targetPort: 8600, protocol: UDP }
    - { name: dns-tcp, port: 53, targetPort: 8600 }
