# The manual's page kubernetes.md explains these values. No value is a secret: they name Secrets.

# With false, nothing is rendered. For use as a subchart.
enabled: true

# Built from packaging/container/Dockerfile. Both repository and tag are required.
image:
  repository: ''
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# From 1 to 7. Three tolerate the loss of one, five of two.
members: 3

# 'quorum', 'on' or 'off'. With 'off', a failover may lose the last commits.
synchronousMode: quorum
# Commits wait even if no standby is available.
synchronousModeStrict: false
# How long a primary may be silent before a failover, such as 10 or 1500ms. If it is empty, 2.5 seconds.
leaderLease: ''
# The limit to which that grows under overload or after stalls. If it is empty, ttl.
maxLeaderLease: ''

postgresql:
  # Each upgrade replaces all parameters in the dynamic configuration, and restarts PostgreSQL if necessary.
  parameters:
    max_connections: 100
    # Ends the session of a client whose host has failed, and frees its locks, within 90 seconds.
    tcp_keepalives_idle: 60
    tcp_keepalives_interval: 10
    tcp_keepalives_count: 3
  # Follows the lines for the agents. PostgreSQL sees the address of a router, not that of the client.
  pgHba:
    - hostssl all all all scram-sha-256

app:
  database: app
  user: app
  # Key: password. By default, the chart generates RELEASE-matriarch-app.
  existingSecret: ''

# The agents' passwords. Keys: superuser, replication, rewind, restapi.
passwords:
  existingSecret: ''
  # Only during a rotation.
  nextSecret: ''
  previousSecret: ''

# Keys of both Secrets: tls.crt, tls.key, ca.crt.
tls:
  # For PostgreSQL and the REST API.
  existingSecret: ''
  # For the Raft port. Its CA must issue nothing else.
  raftExistingSecret: ''
  # Lifetime and further DNS names of generated certificates.
  days: 1825
  extraNames: []

storage:
  size: 10Gi
  # By default, the default StorageClass.
  className: ''

# Of each member: the agent and PostgreSQL together. For production, request at least one CPU: on a busy node, a pod
# gets little more than its request, and a hand-over can then take minutes.
resources:
  requests: {cpu: 100m, memory: 512Mi}
# Of the pods that run during an installation, an upgrade and a test.
jobResources:
  requests: {cpu: 50m, memory: 128Mi}
# The limit of /dev/shm, which counts as the pod's memory.
shmSize: 1Gi

backup:
  # A bucket turns backups on.
  s3:
    endpoint: ''
    region: ''
    bucket: ''
    # By default, /NAMESPACE/RELEASE.
    path: ''
    # Keys: key, secret.
    existingSecret: ''
    # Key: ca.crt. For an endpoint with a private CA.
    caSecret: ''
  # Key: passphrase. By default, the chart generates RELEASE-matriarch-backup.
  passphraseSecret: ''
  # Empty values leave Matriarch's defaults.
  full: ''
  incremental: ''
  keep: ''
  test: ''
  # Options of pgBackRest, except secrets.
  options: {}

# A new cluster starts from another's backups, and never writes to that repository.
cloneFrom:
  # The source's release or scope. It turns the clone on.
  scope: ''
  target: latest
  s3:
    endpoint: ''
    region: ''
    bucket: ''
    path: ''
    existingSecret: ''
    caSecret: ''
  # Empty if the repository is not encrypted.
  passphraseSecret: ''
  options: {}

# Of the Services for the primary and the replicas.
service:
  type: ClusterIP
  annotations: {}

# 'required' leaves a pod pending rather than put two members on one node.
antiAffinity: preferred
topologyKey: kubernetes.io/hostname
# Adds to antiAffinity. The Jobs get only its nodeAffinity.
affinity: {}
# Of the members. Without a labelSelector, a constraint selects them.
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ''
podAnnotations: {}
# Of all pods, also those of the Jobs.
podLabels: {}
# An existing account. Its token is not mounted.
serviceAccountName: ''
# Further containers and volumes of each member's pod, as for an exporter.
extraContainers: []
extraVolumes: []
# The volumes need an fsGroup. Set the three IDs to null where the platform assigns them.
podSecurityContext:
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
# Time for the checkpoint, the hand-over and the shutdown.
terminationGracePeriodSeconds: 600
# After this time, the Job of an upgrade begins nothing more, and fails. Keep it a minute below Helm's --timeout.
upgradeDeadlineSeconds: 240
# Lets an upgrade replace pods although that costs the majority, as for the repair of a member that is down,
# and apply settings unchecked, even without a primary.
allowOutage: false
clusterDomain: cluster.local

networkPolicy:
  enabled: false
  # Peers, as in a NetworkPolicy, that may use the Services. By default, the pods of this namespace.
  clients:
    - podSelector: {}
  # Peers that may reach the REST API.
  monitoring: []

# Needs the Prometheus Operator.
podMonitor:
  enabled: false
  labels: {}
