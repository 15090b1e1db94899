# The settings come last, because $(KVD_ID) must follow KVD_ID.
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: KVD_TLS_DIR, value: /etc/quorate/tls/$(KVD_ID)}
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: KVD_CLIENT_CERTS, value: demand}
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: KVCTL_TLS_DIR, value: /etc/quorate/tls/root}
# The probes stay in plain text.
- op: add
  path: /spec/template/metadata/annotations/prometheus.io~1scheme
  value: https
# Without subPath: Kubernetes never updates such a mount, so the node would miss each renewal.
- op: add
  path: /spec/template/spec/containers/0/volumeMounts/-
  value: {name: tls, mountPath: /etc/quorate/tls, readOnly: true}
# All pods have one template, so each gets the secrets of all, and takes the directory of its name.
- op: add
  path: /spec/template/spec/volumes
  value:
    - name: tls
      projected:
        defaultMode: 288 # 0440: the pod's fsGroup reads them.
        sources:
          - secret:
              name: quorate-0-tls
              items:
                - {key: ca.crt, path: quorate-0/ca.crt}
                - {key: tls.crt, path: quorate-0/tls.crt}
                - {key: tls.key, path: quorate-0/tls.key}
          - secret:
              name: quorate-1-tls
              items:
                - {key: ca.crt, path: quorate-1/ca.crt}
                - {key: tls.crt, path: quorate-1/tls.crt}
                - {key: tls.key, path: quorate-1/tls.key}
          - secret:
              name: quorate-2-tls
              items:
                - {key: ca.crt, path: quorate-2/ca.crt}
                - {key: tls.crt, path: quorate-2/tls.crt}
                - {key: tls.key, path: quorate-2/tls.key}
          - secret:
              name: quorate-root-tls
              items:
                - {key: ca.crt, path: root/ca.crt}
                - {key: tls.crt, path: root/tls.crt}
                - {key: tls.key, path: root/tls.key}
