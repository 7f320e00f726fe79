apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: consul-server
spec:
  replicas: 3
  serviceName: consul-server
  # No server is ready without a majority, so none may wait for another to start. Updates still replace one at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: consul
      app.kubernetes.io/component: server
  template:
    metadata:
      labels:
        app.kubernetes.io/name: consul
        app.kubernetes.io/component: server
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 100
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch # otherwise each start makes the secrets on the volume group-readable
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: consul
                  app.kubernetes.io/component: server
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: consul
              app.kubernetes.io/component: server
      containers:
        - name: consul
          image: consul-kv
          args:
            - agent
            - -config-dir=/consul/config
            - -data-dir=/consul/data
            - -node=$(POD_NAME)
            - -bind=$(POD_IP)
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
          ports:
            - { name: server, containerPort: 8300 }
            - { name: gossip, containerPort: 8301 }
            - { name: https, containerPort: 8501 }
            - { name: dns, containerPort: 8600, protocol: UDP }
          # The heap is half of the memory limit. A CPU limit would pause the server, and so cause elections.
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          # Ten minutes to load a large state.
          startupProbe:
            httpGet: { path: /v1/agent/version, port: https, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          # Independent of the other servers, because a restart does not bring back a majority.
          livenessProbe:
            httpGet: { path: /v1/agent/version, port: https, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # A voter that has all acknowledged writes. The threshold outlasts an election.
          readinessProbe:
            httpGet: { path: /v1/agent/ready, port: https, scheme: HTTPS }
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 4
          # The server continues to answer while the nodes remove it from the service.
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /consul/data }
            - { name: config, mountPath: /consul/config, readOnly: true }
            - { name: secrets, mountPath: /consul/secrets, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: { name: consul-server }
              - secret: { name: consul-dns, optional: true }
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              - secret: { name: consul-join }
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
