podLabels: {team: shop}
serviceAccountName: database
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node1, node2]}]}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule}]
extraVolumes: [{name: scratch, emptyDir: {}}]
extraContainers:
  - name: exporter
    image: localhost/matriarch:test
    imagePullPolicy: Never
    command: [bash, -c, 'trap exit TERM; sleep infinity & wait']
    volumeMounts: [{name: sockets, mountPath: /run/postgresql}, {name: scratch, mountPath: /scratch}]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
