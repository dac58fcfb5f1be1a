# The manifest of the releases before the Helm chart. HelmChartIT moves its cluster to the chart.
#
# Gives each pod a DNS name. The pods have to find each other before they are ready.
apiVersion: v1
kind: Service
metadata: {name: huck}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: huck}
  ports: [{name: huck, port: 7481}]
---
# The service for clients, which routes to any ready node.
apiVersion: v1
kind: Service
metadata: {name: huck-clients}
spec:
  selector: {app: huck}
  ports: [{name: huck, port: 7481}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: huck}
spec:
  serviceName: huck
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: huck}}
  template:
    metadata: {labels: {app: huck}}
    spec:
      # Five minutes for the preStop hook, and half a minute for stopping.
      terminationGracePeriodSeconds: 330
      securityContext: {runAsNonRoot: true, runAsUser: 7481, fsGroup: 7481}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: {matchLabels: {app: huck}}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app: huck}}
      containers:
        - name: huck
          image: huck-coordinator
          args: [--join, "huck:7481", --expect, "3", --readmit, --standalone]
          env:
            - {name: HUCK_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: HUCK_ADVERTISE, value: "$(HUCK_ID).huck:7481"}
            - {name: HUCK_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
            - {name: HUCK_AUTH, valueFrom: {secretKeyRef: {name: huck, key: auth}}}
            - {name: HUCK_PEER_SECRET, valueFrom: {secretKeyRef: {name: huck, key: peers}}}
            - {name: HUCK_HTTP_NAMES, value: "huck-clients.default.svc,huck-clients.default.svc.cluster.local"}
          ports: [{name: huck, containerPort: 7481}]
          # There is no CPU limit, because a throttled leader misses its heartbeats.
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          startupProbe: {httpGet: {path: /livez, port: huck}, periodSeconds: 2, failureThreshold: 900}
          livenessProbe: {httpGet: {path: /livez, port: huck}, periodSeconds: 10, failureThreshold: 6}
          readinessProbe: {httpGet: {path: "/readyz?noleader", port: huck}, periodSeconds: 2}
          # The node keeps running while a group needs it for its majority.
          lifecycle:
            preStop:
              exec:
                command:
                  - timeout
                  - "300"
                  - bash
                  - -c
                  - |
                    while exec 3<>/dev/tcp/127.0.0.1/7481; do
                      printf 'GET /canstop HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3
                      read -r status <&3
                      [[ $status == *' 503 '* ]] || break
                      sleep 2
                    done
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
---
# Maintenance may evict only one node at a time, so that a majority stays available.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: huck}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: huck}}
