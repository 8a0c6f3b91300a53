# Three members as a StatefulSet. Build the image from ../compose/Dockerfile, push it, and put its name below. Then:
#
#   npm install --global /path/to/quorate-0.10.0.tgz
#   kubectl create secret generic quorate --from-literal=secret="$(quorate secret)"
#   kubectl apply -f quorate.yaml
#   kubectl exec q-0 -- quorate status
#
# Clients in the same namespace connect to q-0.q:7400, q-1.q:7400 and q-2.q:7400. For clients in other
# namespaces, write the full names, such as q-0.q.NAMESPACE.svc, into "nodes".
# Changing "replicas" does not change the members: see docs/operations/members.md.
# Update the pods with rollout.sh. For that and for work on a volume, see docs/deploy/kubernetes.md.
apiVersion: v1
kind: ConfigMap
metadata:
  # Change the name when you add an option that the running release rejects. Pods that are not updated yet then keep
  # the old ConfigMap, and can still restart.
  name: quorate-config-2
data:
  quorate.json: |
    {
      "nodes": { "q-0": "q-0.q:7400", "q-1": "q-1.q:7400", "q-2": "q-2.q:7400" },
      "listen": ":7400",
      "storage": { "directory": "/var/lib/quorate/data" },
      "http": ":7401",
      "clientsFile": "./clients.json"
    }
  # This entry lets every holder of the client secret read, write and delete all data. Give each app a key and its own
  # rights (docs/operations/security.md), and then remove it. A change needs no restart, but the kubelet may take a
  # minute or two to deliver it: check that "quorate status" no longer lists a revoked client, and is ok.
  clients.json: |
    [{ "name": "shared", "credentials": ["client-secret"], "write": ["*"] }]
---
apiVersion: v1
kind: Service
metadata:
  name: q
spec:
  clusterIP: None
  # A member is not ready without a quorum, and there is no quorum until the members can resolve each other.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: quorate
  ports:
    - { name: members, port: 7400 }
    - { name: http, port: 7401 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: q
spec:
  serviceName: q
  replicas: 3
  # The first pod alone never becomes ready.
  podManagementPolicy: Parallel
  # With Parallel, a RollingUpdate stops q-2 even while q-0 is down, which costs the quorum. Use rollout.sh.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # Two members on one machine would be lost together. Remove this to try it on a single machine.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: quorate
      containers:
        - name: quorate
          image: &image registry.example/quorate:0.10.0
          env: &env
            - name: QUORATE_HERE
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: QUORATE_SECRET
              valueFrom:
                secretKeyRef: { name: quorate, key: secret }
          ports:
            - { name: members, containerPort: 7400 }
            - { name: http, containerPort: 7401 }
          # The next pod is evicted only when this one has caught up.
          readinessProbe:
            httpGet: { path: /ready, port: http }
            periodSeconds: 5
            timeoutSeconds: 3
          # This needs no quorum, so members that wait for one are not killed.
          livenessProbe:
            httpGet: { path: /live, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources: &resources
            requests: { cpu: "1", memory: 1Gi }
          securityContext: &restricted
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/quorate }
            - { name: config, mountPath: /etc/quorate, readOnly: true }
      # While the ConfigMap quorate-hold names this pod, the member does not start, and its volume can be worked on.
      initContainers:
        - name: hold
          image: *image
          command:
            - sh
            - -c
            - trap 'exit 1' TERM; while [ -e "/etc/hold/$QUORATE_HERE" ]; do sleep 1; done
          env: *env
          resources: *resources
          securityContext: *restricted
          volumeMounts:
            - { name: data, mountPath: /var/lib/quorate }
            - { name: config, mountPath: /etc/quorate, readOnly: true }
            - { name: hold, mountPath: /etc/hold, readOnly: true }
      volumes:
        - name: hold
          configMap: { name: quorate-hold, optional: true }
        - name: config
          configMap: { name: quorate-config-2 }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: q
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
