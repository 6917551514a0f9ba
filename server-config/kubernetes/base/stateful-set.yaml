# Three nodes. Each has an identity of its own, which the registry knows by its name, so they are no
# replicas of one another: a StatefulSet, in which a pod that comes back has the same name and URL.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nova-kms
  labels:
    app.kubernetes.io/name: nova-kms
spec:
  replicas: 3
  serviceName: nova-kms-nodes
  selector:
    matchLabels:
      app.kubernetes.io/name: nova-kms
  # All start at once: one that waits for another's secret is not ready, and must not keep it from
  # starting.
  podManagementPolicy: Parallel
  # With Parallel, a rolling update deletes a pod even while another is down (kubernetes/kubernetes
  # 96218), which costs the majority. So Kubernetes replaces no pod by itself: run ../update.sh.
  updateStrategy:
    type: OnDelete
  minReadySeconds: 30
  template:
    metadata:
      labels:
        app.kubernetes.io/name: nova-kms
    spec:
      serviceAccountName: nova-kms
      automountServiceAccountToken: false
      enableServiceLinks: false
      # With the default of 5, a member's full name is first tried in the machine's search domains, and
      # waits for the upstream DNS. With 2, a name such as POD.nova-kms.svc would go there first.
      dnsConfig:
        options:
          - name: ndots
            value: "3"
      # The native crypto libraries are there for linux-x86_64.
      nodeSelector:
        kubernetes.io/os: linux
        kubernetes.io/arch: amd64
      # Nodes that fail together lose the secret: never two on one machine, and zones that differ where there
      # are some. A pod for which there is no machine waits.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: nova-kms
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: nova-kms
      # For preStop, the requests that are under way, and the last push.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: node
          image: nova-kms
          imagePullPolicy: IfNotPresent
          ports:
            - name: https
              containerPort: 8443
          envFrom:
            - configMapRef:
                name: nova-kms-settings
            - secretRef:
                name: nova-kms-secrets
                optional: true
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NODE_DOMAIN
              valueFrom:
                configMapKeyRef:
                  name: nova-kms-settings
                  key: NODE_DOMAIN
            - name: NODE_INSTANCE_URL
              value: https://$(POD_NAME).$(NODE_DOMAIN)
          # Started: the first tick has ended. Live: ticks come to an end. Ready: the gate is open. A
          # node that is closed is live, and a restart would cost it its memory.
          startupProbe:
            httpGet:
              path: /health/started
              port: https
              scheme: HTTPS
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /health/live
              port: https
              scheme: HTTPS
            periodSeconds: 15
            timeoutSeconds: 5
            failureThreshold: 4
          readinessProbe:
            httpGet:
              path: /health/ready
              port: https
              scheme: HTTPS
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 1
          lifecycle:
            # The Service hears that the pod ends at the same time as the pod does: no app is sent to it
            # any more when the node closes. A command of the image, since Kubernetes itself can only sleep from
            # 1.30 on.
            preStop:
              exec:
                command: ["sleep", "10"]
          resources:
            requests:
              cpu: 500m
              memory: 2Gi
              ephemeral-storage: 1Gi
            limits:
              memory: 2Gi
              ephemeral-storage: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: tls
              mountPath: /etc/nova-kms
              readOnly: true
            - name: state
              mountPath: /var/lib/nova-kms
            - name: log
              mountPath: /var/log/nova-kms
            # Native libraries are unpacked to here, and loaded from here.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tls
          secret:
            secretName: nova-kms-tls
            defaultMode: 288 # 0440
        - name: state
          emptyDir: {}
        - name: log
          emptyDir: {}
        - name: tmp
          emptyDir: {}
