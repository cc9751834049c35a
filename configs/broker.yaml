# Every broker setting with its default value. A broker needs no configuration file; in your own, list only the settings
# that you change, as broker1.yaml to broker3.yaml do.
#
# Flags override environment variables, which override the file. The same setting in each:
#   file         storage.flusher_threads
#   environment  GQ_STORAGE_FLUSHER_THREADS
#   flag         --set storage.flusher_threads=8
# Listener settings include the listener's name: listeners.grpc.bind, GQ_LISTENERS_GRPC_BIND.
# In flags and environment variables, lists are comma-separated: GQ_CONTROLLERS=1@a:9092,2@b:9092,3@c:9092
#
# A duration is an integer followed by ms, s, m, h or d. A size is in bytes, or KB, MB, GB or TB (powers of 1024).
# `gq-broker --print-config` prints the effective settings and the source of each.

# --- Identity -------------------------------------------------------------------------------------------------------------

# Name of the cluster, shown in the console and added to every metric as the cluster label. May be empty.
cluster_name: ""
# Unique ID of this broker, starting at 1. A data directory belongs to one ID. A replacement machine may take over the ID
# only with an empty directory.
node_id: 1
# Rack or availability zone of this broker. The replicas of a partition are spread across racks. May be empty.
rack: ""
# Refuses to start if rack is empty. Set it if the rack comes from a source that can be missing, such as a node's label.
rack_required: false
# Directory for all of the broker's data. It is created on the first start and can be used by one process at a time.
data_dir: data/broker1
# Directory for broker.log and audit.log. If empty, the broker logs to standard output and keeps audit.log in data_dir.
log_dir: ""
# The one, three or five brokers that found the cluster and are the first to vote on its metadata, each as ID@HOST:PORT
# with its gRPC port. Use the same list on all of them. All must be running when the cluster first starts.
controllers: ["1@127.0.0.1:9092"]
# One or more brokers of an existing cluster to join, each as HOST:PORT with its gRPC port. A broker with this setting
# ignores controllers and never founds a cluster. Once it has joined, these addresses need not stay reachable.
join: []

# --- Connections ----------------------------------------------------------------------------------------------------------

# Allows all plaintext listeners to bind to non-loopback addresses. Anyone on the network can then read, write and
# delete data. To expose only one listener, set its own insecure field instead, such as GQ_LISTENERS_HTTP_INSECURE=true
# for Prometheus.
insecure: false
# Common names of the brokers' certificates. Required if gRPC or Raft use TLS. Only these identities may call the
# broker-to-broker API. The broker reloads this list from the file every 10 s; see docs/security/tls.md.
peer_identities: []

# Security; see docs/security/access.md. mode and admin_password_file are only the cluster's initial state, so no file can open a
# cluster that is enforced.
security:
  # open admits any caller. enforced requires a login and denies what no ACL allows; it needs mutual TLS between brokers.
  # observe is open, but audits the calls that enforced would reject. After the cluster has left open for the first time,
  # only gq-admin set-security-mode changes the mode.
  mode: open
  # A file with the password of the first superuser, admin. It is read only while the cluster has no superuser.
  admin_password_file: ""
  # How the broker reaches the identity providers that gq-admin set-issuer adds.
  oidc:
    # Certificates (PEM) that verify providers, in addition to the system trust store.
    ca_file: ""
    # A file with a token for the server of bearer_url, such as the service-account token that Kubernetes requires for its
    # signing keys. It is read before each request.
    bearer_file: ""
    # The token in bearer_file is sent only to URLs with this scheme, host and port.
    bearer_url: https://kubernetes.default.svc
    # Single sign-on for the web console. It needs issuer_url, client_id and redirect_url.
    console:
      # The URL of the issuer at which people sign in, exactly as in gq-admin set-issuer.
      issuer_url: ""
      # The console's client id at that provider. Do not share it with applications.
      client_id: ""
      # A file with the client's secret, which is read for each sign-in. A public client has none.
      client_secret_file: ""
      # Where the provider sends browsers back to, such as https://gq.example.com/api/v1/session/oidc/callback.
      redirect_url: ""
      # The scopes to request. The ID token must then contain the issuer's claims for the user and the roles.
      scopes: [openid, profile, email]

# Five listeners always exist: grpc (clients and brokers), raft (partitions), raft_replicated (partitions of topics with
# durability=replicated), controller (Raft for the cluster metadata) and http (monitoring, API, console). A listener
# with any other name serves clients, and needs at least a bind address. It has the same fields, and also api, which is
# grpc (the default), kafka or amqp. For Kafka clients, add {name: kafka, api: kafka, bind: "127.0.0.1:19092"}, with the same
# name on every broker. For RabbitMQ's clients, add {name: amqp, api: amqp, bind: "127.0.0.1:5672"}.
listeners:
  - name: grpc
    # Address to listen on, as HOST:PORT. Host names must not contain underscores. Write IPv6 addresses as [::1]:9092.
    # 0.0.0.0 listens on all interfaces and requires advertised.
    bind: 127.0.0.1:9092
    # Address that clients and other brokers connect to. If empty, bind is used. In the host and the port, {node_id}
    # stands for this broker's ID and {node_id+N} for that ID plus N, as in gq-{node_id}.example.com:{node_id+30000}.
    advertised: ""
    # Either plaintext or tls.
    protocol: plaintext
    # Allows this listener to bind to a non-loopback address without TLS.
    insecure: false
    tls:
      # Certificate in PEM format. Changes to the three files take effect within 10 s. A broker also presents its grpc
      # certificate when it calls other brokers, so that one must be valid for server and client authentication, and for
      # the hosts in advertised and controllers.
      cert_file: ""
      # Private key of the certificate in PEM format: PKCS#8, unencrypted.
      key_file: ""
      # CA that signs the other side's certificates, in PEM format. If empty, the system trust store is used. The three
      # Raft listeners require it for TLS.
      ca_file: ""
      # Whether clients must present a certificate: none, optional or required. The three Raft listeners need required;
      # grpc needs optional or required.
      client_auth: required
  - name: raft
    bind: 127.0.0.1:8001
    advertised: ""
    protocol: plaintext
    insecure: false
    tls: {cert_file: "", key_file: "", ca_file: "", client_auth: required}
  - name: raft_replicated
    bind: 127.0.0.1:8201
    advertised: ""
    protocol: plaintext
    insecure: false
    tls: {cert_file: "", key_file: "", ca_file: "", client_auth: required}
  - name: controller
    bind: 127.0.0.1:8101
    advertised: ""
    protocol: plaintext
    insecure: false
    tls: {cert_file: "", key_file: "", ca_file: "", client_auth: required}
  - name: http
    bind: 127.0.0.1:8081
    advertised: ""
    protocol: plaintext
    insecure: false
    tls: {cert_file: "", key_file: "", ca_file: "", client_auth: required}

# Limits that apply to each gRPC listener. The connection limit and the idle and handshake timeouts also apply to each
# Kafka listener. Those for connections and the handshake apply to each AMQP listener.
server:
  # Maximum number of open connections. Further connections are rejected, except for health checks and metrics.
  connections_max: 10000
  # Maximum number of concurrent calls per connection.
  calls_per_connection_max: 256
  # Maximum size of a call's headers. A JWT with many groups needs up to 30KB.
  header_bytes_max: 32KB
  # A connection with no calls is closed after this long.
  connection_idle_timeout: 30m
  # Idle time after which the broker sends a keepalive ping. Values below 10s are treated as 10s.
  keepalive_interval: 30s
  # How long the broker waits for the response to a keepalive ping.
  keepalive_timeout: 10s
  # Minimum interval between a client's keepalive pings. A client that pings more often is disconnected.
  keepalive_min: 5s
  # Time limit for the TLS and HTTP/2 handshakes.
  handshake_timeout: 5s
  # Number of threads that handle calls.
  executor_threads: 4
  # Number of event loops, which serve gRPC, Kafka and Raft connections and run most writes. At most 32. With 0, it is half the
  # number of processors, from 1 to 8. Set it in a container that has no CPU limit, where the broker sees all of the host's processors.
  event_loops: 0

# --- Produce and fetch ----------------------------------------------------------------------------------------------------

# Maximum size of a record batch after compression, including its header. At most 16MB. It is the default of every
# topic. A topic can set a lower limit, or up to 12 bytes more, as Kafka's default does. Use the same value on every
# broker.
max_message_size: 1MB

# Timeouts and backpressure for produce requests. When a byte limit is reached, the broker stops reading from the
# affected connections until it has sent responses.
produce:
  # How long a request without its own timeout waits for the commit. It then fails with TIMEOUT, but the batch may still
  # be appended.
  timeout: 30s
  # Maximum timeout that a request can specify.
  timeout_max: 10m
  # Maximum bytes received but not yet acknowledged, per connection.
  connection_bytes_max: 16MB
  # Maximum bytes received but not yet acknowledged, per partition.
  partition_bytes_max: 32MB
  # Maximum bytes received but not yet acknowledged, for the whole broker.
  process_bytes_max: 128MB

# Limits for fetch requests. A single batch that exceeds a response size limit is still returned.
fetch:
  # Maximum duration of a long poll.
  wait_max: 30s
  # Maximum size of a response across all its partitions. Values above 60MB, the most that clients accept, are treated
  # as 60MB.
  response_bytes_max: 8MB
  # Maximum bytes per partition in a response.
  partition_bytes_max: 4MB
  # Maximum number of partitions in a request.
  partitions_max: 1000
  # Maximum bytes of responses waiting to be sent, per connection. Above it, fetches fail with THROTTLED.
  connection_bytes_max: 32MB
  # Maximum bytes of responses waiting to be sent, for the whole broker. Above it, fetches fail with THROTTLED.
  # Records sent with sendfile do not count.
  process_bytes_max: 128MB
  # Maximum memory of all fetch sessions of Kafka consumers, at about 0.6KB per partition. Above it, or with 0, consumers send
  # full fetch requests.
  session_bytes_max: 32MB
  # Lets the operating system send records to Kafka consumers without TLS, if this broker has written or checked them in the last
  # minute. If false, every fetch reads them and checks their CRCs, which takes more CPU.
  sendfile: true
  # Allows followers to serve reads at the committed level, and the Kafka consumers of their rack. If false, only leaders do.
  follower_reads: true
  # How long a replica on this broker must have been in sync before leaders redirect Kafka consumers to it.
  follower_warmup: 30s

# How a partition leader combines record batches into Raft entries.
append:
  # Waiting batches are combined into one entry up to this size. At most 1984KB.
  entry_bytes_max: 1MB
  # While an entry is in flight, the next one waits until it reaches this size or nothing is in flight, because every
  # entry has a fixed cost. 0 disables the wait.
  entry_bytes_min: 512KB
  # How long the next entry of a partition that receives bulk data may wait for the producers that were just acknowledged. It waits
  # at most twice as long as the last commit took, and only below entry_bytes_min. At most 100ms; 0s disables the wait.
  linger_max: 10ms
  # Maximum number of batches per entry. At most 4096.
  entry_batches_max: 4096
  # Maximum number of uncommitted entries per partition. raft.pending_bytes_max must be large enough for this many
  # full entries. A batch above 2MB counts as one entry per 2MB.
  entries_in_flight_max: 8
  # Below feature level 4, payloads up to this size are written to the Raft log as well as the segment, so they need
  # only one fsync. At most 4KB. 0 disables this. From level 4, the write-ahead log does that for up to 128KB.
  inline_bytes_max: 4KB
  # Maximum bytes of batches waiting for an entry, per partition. Above it, produce requests fail with THROTTLED.
  queue_bytes_max: 32MB

# --- Disk -----------------------------------------------------------------------------------------------------------------

# Disk usage and caches.
storage:
  # Maximum step by which a segment file grows. Steps start at 64KB and then match the segment's current size.
  preallocate_bytes: 4MB
  # Maximum number of concurrent fdatasync calls on segments and Raft logs, across all partitions. The write-ahead log, the
  # controller and the state store are exempt. Raise it for disks that handle many syncs in parallel, but note that Linux writeback
  # throttling (/sys/block/DEVICE/queue/wbt_lat_usec) makes hundreds of them wait for each other.
  syncs_max: 4
  # Number of threads that delete and sync files in the background, shared by all partitions. The syncs that
  # acknowledgements wait for do not use them.
  flusher_threads: 4
  # Memory budget for the tables of all partitions (queues, job ids, results, delays). Tables of any size work within it; a larger budget
  # saves disk reads. Half is heap, limited to a quarter of the maximum heap size. The other half is native memory of the state store (RocksDB).
  table_memory_bytes: 192MB
  # The part of the state store's memory that holds changes until they are flushed.
  write_cache_bytes: 16MB
  # Total memory of the state store, including write_cache_bytes. 0 means half of table_memory_bytes, but at least write_cache_bytes.
  read_cache_bytes: 0
  # Interval between retention and compaction checks.
  cleanup_interval: 1m
  # Maximum number of partition replicas on this broker. A request to create partitions beyond it is rejected. 0 derives
  # it: one replica per 128 KB of heap.
  replicas_max: 0
  # Quota for the record batches of all replicas on this broker. It is treated like the size of the disk, so
  # disk_reserve_bytes applies to it too. Followers still accept what their leader has committed, so use a similar value
  # on every broker. 0 is unlimited.
  stored_bytes_max: 0
  # Minimum free space. Below it, leadership moves to brokers with space, and produce requests fail with DISK_FULL if
  # too few replicas have any. Writes resume automatically once free space is 10% above this value.
  disk_reserve_bytes: 512MB
  # Interval between free space checks.
  disk_check_interval: 1s

# The background scrub reads stored records from disk, bypassing the page cache, and verifies their checksums. A damaged
# replica gives up leadership, is quarantined and is rebuilt from its peers. See docs/operate/troubleshooting.md.
scrub:
  # Read rate across all partitions of this broker. At 2MB, 1TB takes six days. 0 disables the scrub.
  bytes_per_second: 2MB
  # Time between the starts of two passes. If a pass takes longer, the next one starts immediately.
  interval: 7d

# The cleaner of topics with cleanup_policy=compact, which works on one replica at a time. See docs/develop/topics.md.
compaction:
  # Limit on the bytes that the cleaner reads and writes, together. 0 pauses it.
  bytes_per_second: 64MB
  # Heap for the keys of one pass, at 30 bytes per key; more keys take more passes. Limited to a quarter of the maximum
  # heap size, and allocated only during a pass.
  key_map_bytes: 128MB

# Replica moves, whether started by an operator, a drain or a rebalance. See docs/operate/scaling.md.
moves:
  # Rate at which this broker sends existing data to new replicas, across all partitions. 0 removes the limit. Records
  # produced during a move, and repairs of corrupt replicas, are not throttled.
  bytes_per_second: 16MB
  # Maximum number of copies that a broker sends or receives at a time. The controller leader's value applies.
  concurrent_max: 4

# The object store that holds the older records of tiered topics.
tiering:
  # An existing directory that all brokers share, or s3://bucket/prefix. It must name the same store on every broker, and
  # no other cluster may use it. Empty disables tiering.
  location: ""
  # Maximum size of the file in data_dir that caches records read from the store. At least 32MB.
  cache_bytes: 1GB
  # Size of an uploaded object, from 16KB to 32MB.
  extent_bytes: 32MB
  # Rate at which this broker uploads records, across all partitions. 0 removes the limit.
  upload_bytes_per_second: 128MB
  # How long an object is kept after its records have expired, for lagging replicas and running backups. May be 0s.
  deletion_delay: 10m
  # For an s3:// location.
  s3:
    # The URL of an S3-compatible server. If empty, AWS_ENDPOINT_URL applies, or else Amazon S3.
    endpoint: ""
    # The bucket's region. If empty, AWS_REGION applies, or else us-east-1 with an endpoint.
    region: ""
    # Whether requests have the bucket in the path (path) or in the host name (virtual). If empty, it is path with an
    # endpoint and virtual without one.
    addressing: ""
    # Certificates (PEM) of CAs to trust in addition to Java's. If empty, AWS_CA_BUNDLE applies.
    ca_file: ""
    # Keys in the format of ~/.aws/credentials; AWS_PROFILE selects the profile. New keys apply without a restart. If empty,
    # the broker uses the first that is set of AWS_ACCESS_KEY_ID, AWS_SHARED_CREDENTIALS_FILE and AWS_WEB_IDENTITY_TOKEN_FILE.
    credentials_file: ""
    # Use the role of the EKS pod or its service account, the ECS task or the EC2 instance. Only this setting lets the broker
    # contact a metadata service.
    instance_role: false
    # The checksum by which the server verifies an upload: crc32c, or md5 for servers that reject x-amz-checksum headers. If
    # empty, it is crc32c.
    checksum: ""
    # The server-side encryption that uploads request, for a bucket policy that demands it: AES256, aws:kms or aws:kms:dsse.
    # If empty, the bucket's default applies.
    encryption: ""
    # The id or ARN of the KMS key for that encryption. If empty, S3 uses the account's key aws/s3.
    kms_key_id: ""

# --- Raft and the cluster -------------------------------------------------------------------------------------------------

# Raft timeouts and log sizes. The liveness mesh usually triggers an election long before an election timeout does. The
# timeouts cover failures that the mesh cannot detect, and are long enough for busy machines.
raft:
  # Lower bound of the random time after which a partition's follower starts an election if it receives nothing from the
  # leader. Leaders send heartbeats at half this interval.
  election_timeout_min: 2s
  # Upper bound of the election timeout for partitions. A leader steps down if no majority responds for this long. While
  # the mesh sees a broker alive and its connection delivers anything, both timeouts extend to 15 times the lower bound.
  election_timeout_max: 4s
  # Lower bound of the election timeout for the controller.
  controller_election_timeout_min: 2s
  # Upper bound of the election timeout for the controller.
  controller_election_timeout_max: 4s
  # Timeout of a Raft request between brokers. A request for a vote waits longer while the voter is alive.
  request_timeout: 1s
  # Adding a replica is aborted if it makes no progress for this long.
  catch_up_timeout: 30s
  # Number of entries between a partition's checkpoints, which allow the Raft log to be trimmed. After a crash, the
  # broker replays the entries since the last checkpoints, which it keeps at about 30,000 for all partitions together,
  # or 30 for each if that is more. On a broker with more than 200 replicas, this and
  # log_entries_kept shrink in proportion, to an eighth at most, because every entry in a Raft log takes heap.
  snapshot_entries: 2000
  # Number of entries retained before the checkpoint for lagging followers. A follower that is further behind receives a
  # snapshot.
  log_entries_kept: 20000
  # Size of a Raft log file. The log holds entry headers and inlined payloads. Keep it small:
  # deleted records stay on disk until the log file that refers to them is removed.
  log_segment_bytes: 64KB
  # Heap for the cached entries of all Raft logs on this broker. Entries that are only in the write-ahead log so far stay
  # in memory regardless.
  log_cache_bytes: 64MB
  # Size of a file of the write-ahead log. Deleting one takes two syncs for each partition that has written to it, so raise
  # this if many partitions are active on a disk with few IOPS. After a crash, the broker reads up to three files into its heap.
  write_ahead_file_bytes: 32MB
  # Number of entries between the controller's checkpoints.
  controller_snapshot_entries: 2000
  # Maximum number of entries waiting to be committed, per partition. Above it, requests fail with THROTTLED.
  pending_entries_max: 1024
  # Maximum bytes of entries waiting to be committed, per partition. Above it, requests fail with THROTTLED. At most
  # 256MB.
  pending_bytes_max: 32MB

# Broker membership.
cluster:
  # Interval between the heartbeats that each broker sends to every other broker.
  heartbeat_interval: 500ms
  # A broker that sends no heartbeat for this long is marked as failed. At least three heartbeat intervals.
  broker_session_timeout: 6s
  # Timeout of a request to another broker, such as a metadata change or a forwarded admin request.
  request_timeout: 10s

# The liveness mesh provides fast failover. Brokers exchange beacons, and when one stops sending them, the partitions it
# led elect new leaders immediately.
mesh:
  # Interval between the beacons that each broker sends to every other broker.
  beacon_interval: 50ms
  # A broker that sends no beacon for this long is considered dead. At least three beacon intervals. A broken connection
  # counts immediately.
  silence: 250ms
  # If beacons arrive irregularly, as on busy machines, the limit rises to twice the longest recent gap, up to this
  # value. While either broker lacks CPU, the limit is five times this value.
  silence_max: 1s
  # A broker gives up leadership while one call to its disk has been outstanding for this long and no log makes progress.
  disk_stall: 1500ms
  # Delay between successive candidates in a failover. The most up-to-date replica goes first.
  election_stagger: 300ms
  # Maximum number of concurrent failover elections per broker.
  elections_max: 128

# Leader balancing returns leadership to each partition's preferred leader, which is its first replica.
balance:
  # Balances leaders automatically. If false, run gq-admin balance-leaders.
  enabled: true
  # How long the preferred leader must be available and caught up before leadership returns to it. This also reverts
  # gq-admin transfer-leader.
  delay: 10s
  # How often each broker checks the partitions it leads.
  interval: 1s
  # Maximum number of concurrent leadership transfers per broker.
  moves_max: 2

# Automatic replica moves. The values on the controller's leader apply, so use the same ones on every broker.
scaling:
  # Starts a rebalance when a broker is available that the last rebalance did not include, such as a new one.
  rebalance_on_join: false
  # How long a broker may be down before its replicas and its controller vote move to other brokers. 0s means never.
  rereplicate_after: 0s

# State that each partition keeps about idempotent producers in order to recognize retried batches.
producers:
  # Maximum number of producers tracked per partition. The least recently active one is evicted first, and a batch that
  # it then retries is appended again. Keep this above the number of producers that write to one partition within a
  # delivery timeout.
  count_max: 10000
  # A producer's state is removed after it has been inactive for this long.
  expiry: 7d
  # Number of producer IDs that a broker reserves from the controller at a time.
  id_block: 1000

# Consumer groups.
groups:
  # Number of partitions of the internal topic that stores consumer groups. The leader of each coordinates the groups
  # stored in it. The value is fixed when the first group is created.
  shards: 16

# Listeners whose api is kafka.
kafka:
  # Creates a topic with the default settings when a Kafka client requests one that does not exist, like Kafka's
  # auto.create.topics.enable. It is on in gq dev and gq-junit.
  auto_create_topics: false
  # Maximum size of a request. A larger one closes its connection. At least 64KB above max_message_size.
  request_bytes_max: 32MB

# --- Topics ---------------------------------------------------------------------------------------------------------------

# Defaults for topics. Use the same values on every broker: each one reads its own configuration, so the replicas of a
# topic would otherwise behave differently.
topics:
  # Number of partitions of a new topic.
  partitions: 1
  # Replication factor of a new topic.
  replicas: 3
  # Maximum number of partitions per topic.
  partitions_max: 1000
  # Records appended longer ago than this are deleted, regardless of their timestamps. Deletion can be late by about an
  # eighth of this time. It pauses, with a warning in the log, while this broker's clock disagrees with the majority of
  # brokers. 0s keeps records forever.
  retention: 7d
  # A partition's oldest segments are deleted when it exceeds this size. Segments are kept small relative to it. 0 is
  # unlimited.
  retention_bytes: 0
  # A segment is sealed at this size. At most 1GB.
  segment_bytes: 256MB
  # A segment is also sealed when its first record is older than this. The topic setting is segment_ms.
  segment_age: 7d
  # Whether records carry the producer's timestamp (create) or the time the broker appended them (append).
  timestamp_type: create
  # Codec used by producers that do not choose one: none, gzip, snappy, lz4 or zstd. With producer, they do not
  # compress. The broker never recompresses.
  compression_type: producer

# --- Operations -----------------------------------------------------------------------------------------------------------

# Health checks, metrics, the REST API and the console, served by the http listener.
http:
  # Enables the http listener, which serves /health/live, /health/ready and the metrics.
  enabled: true
  # Serves metrics in the Prometheus text format.
  metrics_enabled: true
  # URL path of the metrics.
  metrics_path: /metrics
  # What the REST API (/api/v1) and the web console (/console/) allow: off, read or write. auto is write if the http
  # listener binds to a loopback address, and otherwise off. It is also off if all gRPC listeners require client
  # certificates and the http listener does not. In enforced mode it is write if the listener uses TLS or loopback.
  # Health checks and metrics are not affected.
  api: auto
  # Host names by which the API and the console may be addressed, such as a proxy's. IP addresses, localhost and the
  # listener's own hosts are always allowed.
  allowed_hosts: []

# The broker's own log. The rotation settings apply only if log_dir is set, but file_bytes_max and files_max always apply
# to the audit log.
logging:
  # Minimum log level: trace, debug, info, warn or error.
  level: info
  # Levels of individual packages or classes, such as ["io.gq.raft=debug", "org.apache.ratis=info"].
  loggers: []
  # Log format: text or json.
  format: text
  # The log file is rotated at this size.
  file_bytes_max: 64MB
  # Maximum number of rotated files to keep.
  files_max: 10
  # Rotated files older than this are deleted. Counted in whole days.
  age_max: 14d
  # Compresses rotated files with gzip.
  compress: true

# Graceful shutdown on SIGTERM.
shutdown:
  # Time limit for the whole shutdown. Requests that are still running are then aborted. After two thirds of it, replicas
  # close without syncing their own files, and the next start takes their latest records from the write-ahead log.
  timeout: 30s
  # The part of that time allowed for transferring leadership to other brokers.
  transfer_timeout: 10s
