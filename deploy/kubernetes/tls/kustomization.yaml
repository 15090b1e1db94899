# Adds mutual TLS to ../quorate.yaml, for a new cluster. cert-manager makes and renews the certificates:
#
#   kubectl kustomize --load-restrictor LoadRestrictionsNone deploy/kubernetes/tls | kubectl apply -f -
#
# For another namespace than `default`, change the names in certificates.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../quorate.yaml
  - certificates.yaml
patches:
  - target: {kind: StatefulSet, name: quorate}
    path: patch.yaml
