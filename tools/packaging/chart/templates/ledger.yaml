{{- /*
Creates the first node's volume, and the ledger on it. The StatefulSet's pods never create a ledger, because one that
lost its volume would start a second one. This is skipped once the release has pods or a second volume, so that an
installation that failed can be repeated.
*/}}
{{- $name := include "keyledger.name" . }}
{{- $claim := printf "data-%s-0" $name }}
{{- $pods := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $second := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-1" $name) }}
{{- if and .Values.ledger.create (not (.Values.edges).only) (not $pods) (not $second) }}
{{- /*
The claim and the job must come before the nodes. Argo CD deletes a hook when any part of a sync fails, so it gets an
ordinary claim. Helm can order only hooks, and deletes one only if that hook itself fails, while the volume is still
empty. A lookup of a list tells the two apart: it returns an object, even without items, only when Helm has a cluster.
*/}}
{{- $helmInstalls := lookup "batch/v1" "Job" .Release.Namespace "" }}
{{- /* Helm deletes an existing hook before it creates it again, and this volume may hold a ledger. */}}
{{- if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim }}
  labels: {{- include "keyledger.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    # The application stays in sync after ledger.create is turned off.
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    # The job's wave: with WaitForFirstConsumer, a claim isn't healthy until a pod uses it.
    argocd.argoproj.io/sync-wave: "-1"
    {{- if $helmInstalls }}
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
    # The default policy would delete the claim before creating it.
    helm.sh/hook-delete-policy: hook-failed
    {{- end }}
spec: {{- include "keyledger.claim" (list .Values.storage.className .Values.storage.size) | nindent 2 }}
---
{{- end }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-init
  labels: {{- include "keyledger.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    # Argo CD would otherwise run it in the phase PreSync, before the claim exists.
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/sync-wave: "-1"
spec:
  backoffLimit: 2
  template:
    metadata:
      labels: {{- include "keyledger.labels" . | nindent 8 }}
        app.kubernetes.io/component: init
    spec:
      restartPolicy: Never
      # The first volume is bound where this pod runs, so it is scheduled like a node.
      {{- include "keyledger.pod" (list .Values .Values) | nindent 6 }}
      # Argo CD repeats the job in each sync, when the volume is attached to the first node's machine.
      affinity:
        podAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {statefulset.kubernetes.io/pod-name: {{ $name }}-0}
      containers:
        - name: init
          {{- include "keyledger.container" . | nindent 10 }}
          args:
            - init
            - --if-missing
            - --root-key-from=/run/secrets/root-key/root.key
            {{- with .Values.ledger.origin }}
            - {{ print "--origin=" (include "keyledger.text" .) | quote }}
            {{- end }}
          env:
            # If the first volume was lost, init refuses to start a second ledger beside the running nodes.
            - {name: KEYLEDGER_JOIN, value: "https://{{ $name }}.{{ .Release.Namespace }}.svc:8470"}
            {{- with (.Values.settings | default dict).KEYLEDGER_FORMAT_MAX }}
            - {name: KEYLEDGER_FORMAT_MAX, value: {{ int . | quote }} }
            {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/keyledger}
            - {name: root-key, mountPath: /run/secrets/root-key, readOnly: true}
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: {{ $claim }}
        - name: root-key
          secret:
            secretName: {{ .Values.rootKey.secretName }}
            defaultMode: 0440
{{- end }}
