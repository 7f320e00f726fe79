# A pod in which tests run commands as an application would.
apiVersion: v1
kind: Pod
metadata: { name: shell }
spec:
  containers:
    - name: shell
      image: registry.example.com/consul-kv:next
      args: [sleep, infinity]
      workingDir: /ca
      volumeMounts: [{ name: ca, mountPath: /ca }]
  volumes: [{ name: ca, configMap: { name: ca } }]
