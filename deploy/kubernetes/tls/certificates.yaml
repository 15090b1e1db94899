# A CA for this cluster alone, a certificate for each node, and one for the user `root`. To use a CA that
# you have, drop the first three objects and name its issuer in each issuerRef. It must fill in ca.crt.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: quorate-self-signed
  labels: {app.kubernetes.io/name: quorate}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-ca
  labels: {app.kubernetes.io/name: quorate}
spec:
  isCA: true
  commonName: Quorate CA
  secretName: quorate-ca
  duration: 87600h
  # With a new key, the nodes would refuse each other until all certificates are renewed.
  privateKey: {algorithm: ECDSA, rotationPolicy: Never}
  issuerRef: {name: quorate-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: quorate
  labels: {app.kubernetes.io/name: quorate}
spec:
  ca: {secretName: quorate-ca}
---
# Members know each other by the URI: the cluster's name, and the node's id. Clients check the DNS names.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-0
  labels: {app.kubernetes.io/name: quorate}
spec:
  secretName: quorate-0-tls
  commonName: quorate-0
  uris: ["quorate://quorate/node/quorate-0"]
  dnsNames:
    - quorate-0.quorate
    - quorate-0.quorate.default.svc
    - quorate-client
    - quorate-client.default
    - quorate-client.default.svc
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  issuerRef: {name: quorate}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-1
  labels: {app.kubernetes.io/name: quorate}
spec:
  secretName: quorate-1-tls
  commonName: quorate-1
  uris: ["quorate://quorate/node/quorate-1"]
  dnsNames:
    - quorate-1.quorate
    - quorate-1.quorate.default.svc
    - quorate-client
    - quorate-client.default
    - quorate-client.default.svc
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  issuerRef: {name: quorate}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-2
  labels: {app.kubernetes.io/name: quorate}
spec:
  secretName: quorate-2-tls
  commonName: quorate-2
  uris: ["quorate://quorate/node/quorate-2"]
  dnsNames:
    - quorate-2.quorate
    - quorate-2.quorate.default.svc
    - quorate-client
    - quorate-client.default
    - quorate-client.default.svc
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  issuerRef: {name: quorate}
---
# For kvctl in the pods. Give each application a Certificate like this one, with its own name.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-root
  labels: {app.kubernetes.io/name: quorate}
spec:
  secretName: quorate-root-tls
  commonName: root
  uris: ["quorate://quorate/user/root"]
  usages: [digital signature, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  issuerRef: {name: quorate}
