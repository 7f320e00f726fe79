apiVersion: v1
kind: Namespace
metadata:
  name: consul
  labels:
    pod-security.kubernetes.io/enforce: restricted
