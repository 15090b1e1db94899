# Generated from deploy/helm/quorate by deploy/helm/manifests.sh.
# docs/operators/kubernetes.md says how to use it.
---
# Keeps a drain of machines from stopping a majority of the nodes.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
  labels: {app.kubernetes.io/name: quorate}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: quorate}
---
# The member id of each pod that has joined the cluster later. It stays as long as the volumes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorate-members
  labels: {app.kubernetes.io/name: quorate}
  annotations: {helm.sh/resource-policy: keep}
data: {}
---
apiVersion: v1
kind: Service
metadata:
  name: quorate
  labels: {app.kubernetes.io/name: quorate}
spec:
  # Headless: each node has its own name. The members connect to each other before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: quorate}
  ports:
    - {name: clients, port: 7101, targetPort: clients}
    - {name: peers, port: 7201, targetPort: peers}
    - {name: http, port: 7301, targetPort: http}
---
# Clients connect here, and reach any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: quorate-client
  labels: {app.kubernetes.io/name: quorate}
spec:
  selector: {app.kubernetes.io/name: quorate}
  ports:
    - {name: clients, port: 7101, targetPort: clients}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
  labels: {app.kubernetes.io/name: quorate}
spec:
  serviceName: quorate
  replicas: 3
  # Starts all nodes at once, because a single member never becomes ready. An update restarts one node
  # after the other, and waits for each to be ready.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {app.kubernetes.io/name: quorate}
  template:
    metadata:
      labels: {app.kubernetes.io/name: quorate}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7301"
        prometheus.io/path: /metrics
    spec:
      # On SIGTERM the node hands its leadership over and ends. After this time Kubernetes kills it.
      terminationGracePeriodSeconds: 30
      # Otherwise each container gets variables for every Service of the namespace. Those for a Service
      # named kvd-... begin with KVD_, and kvd would read them as settings.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7101
        runAsGroup: 7101
        # Kubernetes gives the volume's root directory to this group, and root still owns it (mode 2775).
        # kvd cannot restrict access to that directory, but restricts access to all files that it makes
        # there. With OnRootMismatch, Kubernetes changes the files only once, not at each start.
        fsGroup: 7101
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # Members that share a machine fail together. This is only a preference, so that the pods also
      # start on fewer than three machines.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: quorate}
      containers:
        - name: kvd
          image: quorate:0.5.0
          # It needs no privilege, and writes only to its volumes.
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          command:
            - sh
            - -ec
            - |
              # A pod with an entry in the ConfigMap joins under that id. Its volume may hold the data of a
              # removed member, so each id has its own directory.
              if [ -e "/etc/quorate/members/$KVD_ID" ]; then
                  export KVD_ADVERTISE_PEER="$KVD_ID.$SERVICE:7201" KVD_JOIN="$SERVICE-client:7101"
                  KVD_ID=$(cat "/etc/quorate/members/$KVD_ID")
                  export KVD_DATA_DIR="$KVD_DATA_DIR/$KVD_ID"
                  unset KVD_INITIAL_CLUSTER
              fi
              # The pod has no label for its zone before Kubernetes 1.35.
              [ -n "${KVD_ZONE-}" ] || unset KVD_ZONE
              exec kvd "$@"
            - kvd
          ports:
            - {name: clients, containerPort: 7101}
            # The members also probe each other over UDP on this port, so a NetworkPolicy should allow
            # both. It needs no entry, and `kubectl apply` would confuse two entries of one number.
            - {name: peers, containerPort: 7201}
            - {name: http, containerPort: 7301}
          env:
            - name: KVD_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: KVD_INITIAL_CLUSTER
              value: quorate-0=quorate-0.quorate:7201,quorate-1=quorate-1.quorate:7201,quorate-2=quorate-2.quorate:7201
            # A name such as quorate-0.quorate resolves only in this namespace. With the longer name,
            # clients in other namespaces reach the leader too, and no follower forwards their writes.
            # Kubernetes replaces $(NAME) only if NAME comes earlier in this list.
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: KVD_ADVERTISE_CLIENT
              value: $(KVD_ID).quorate.$(POD_NAMESPACE).svc:7101
            - name: KVCTL_ENDPOINTS
              value: quorate-0.quorate:7101,quorate-1.quorate:7101,quorate-2.quorate:7101
            - name: KVD_CLUSTER_NAME
              value: quorate
            - name: KVD_HISTORY_KEEP
              value: 24h
            - name: KVD_HTTP_HOSTS
              value: quorate-client,quorate-client.$(POD_NAMESPACE),quorate-client.$(POD_NAMESPACE).svc,quorate-client.$(POD_NAMESPACE).svc.cluster.local
            - name: SERVICE
              value: quorate
          # A start can take minutes, because the node may replay its journal.
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            failureThreshold: 150
          # Tests whether the process works. It needs no quorum, so a lost quorum restarts no node.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Tests whether the node has caught up since its start, and can serve a keyspace. So the client
          # Service keeps the pods that serve a quorum keyspace without a majority.
          readinessProbe:
            httpGet: {path: /readyz/any, port: http}
            periodSeconds: 2
            timeoutSeconds: 3
          # Raise the memory limit with the heap or the caches. A CPU limit would delay heartbeats.
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 500m
              memory: 768Mi
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            - {name: members, mountPath: /etc/quorate/members, readOnly: true}
      volumes:
        - name: members
          configMap: {name: quorate-members}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
