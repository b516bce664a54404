{{- define "keyledger.labels" -}}
app.kubernetes.io/name: keyledger
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "keyledger.name" -}}
{{ .Release.Name | trunc 40 | trimSuffix "-" }}
{{- end }}

{{- define "keyledger.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ . }}
{{- end }}
resources:
  requests:
    storage: {{ .Values.storage.size }}
{{- end }}

{{- define "keyledger.podSecurity" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{- define "keyledger.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{- define "keyledger.edgeLabels" -}}
{{ include "keyledger.labels" . }}
app.kubernetes.io/component: edge
{{- end }}

{{- /*
Takes a map of settings. The server trusts loopback by default, but a service mesh's sidecar passes on every caller
from there. These defaults aren't in values.yaml, which `helm upgrade --reuse-values` doesn't read.
*/}}
{{- define "keyledger.settings" -}}
{{- $settings := . | default dict }}
{{- range $variable := list "KEYLEDGER_TRUSTED_NETWORKS" "KEYLEDGER_TRUSTED_PROXIES" }}
{{- if not (hasKey $settings $variable) }}
- {name: {{ $variable }}, value: ""}
{{- end }}
{{- end }}
{{- range $variable, $value := $settings }}
- {name: {{ $variable }}, value: {{ $value | quote }}}
{{- end }}
{{- end }}
