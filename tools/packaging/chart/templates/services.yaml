{{- if not (.Values.edges).only }}
{{- $name := include "keyledger.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "keyledger.labels" . | nindent 4 }}
spec:
  selector: {{- include "keyledger.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
  ports:
    - {name: api, port: 8470, targetPort: api}
---
# Gives each pod a name. The nodes must find each other before one of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
  labels: {{- include "keyledger.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "keyledger.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
  ports:
    - {name: api, port: 8470, targetPort: api}
    - {name: peers, port: 8480, targetPort: peers}
{{- end }}
