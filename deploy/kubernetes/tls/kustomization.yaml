# A new cluster with mutual TLS. cert-manager makes and renews the certificates.
# For another namespace than `default`, change the DNS names in quorate.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - quorate.yaml
