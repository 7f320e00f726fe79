# Draining nodes evicts a server only while all others are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: consul-server
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: consul
      app.kubernetes.io/component: server
