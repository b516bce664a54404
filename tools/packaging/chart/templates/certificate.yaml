{{- if and .Values.tls.certManager.enabled (not (.Values.edges).only) }}
{{- $name := include "keyledger.name" . }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .Values.tls.secretName }}
  labels: {{- include "keyledger.labels" . | nindent 4 }}
spec:
  secretName: {{ .Values.tls.secretName }}
  issuerRef: {{- toYaml .Values.tls.certManager.issuerRef | nindent 4 }}
  dnsNames:
    - {{ $name }}.{{ .Release.Namespace }}.svc
    - "*.{{ $name }}-peers.{{ .Release.Namespace }}.svc"
    - localhost
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256}
{{- end }}
