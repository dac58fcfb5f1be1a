# Gives each pod a DNS name. The pods have to find each other before they are ready.
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ .Release.Name }}}
  ports: [{name: huck, port: 7481}]
---
# Routes clients to any ready node.
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}-clients}
spec:
  selector: {app: {{ .Release.Name }}}
  ports:
    - {name: huck, port: 7481}
    {{- if .Values.shards }}
    # A cluster client starts here, and then connects to the pods.
    - {name: cluster, port: {{ .Values.firstClusterPort }}}
    {{- end }}
