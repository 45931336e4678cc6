/** What the engine's fatal messages mean, and what to do about them. */
import { t } from '#core/base'
import type { Advice, LineRule } from '../../cause-table'

const by = 'Kafka'
const SAME_ID = t`Check that no other broker has the ID of {name}. After a quick restart, wait for the session of its previous process to expire. Do not delete the registration.`

/** Matches an exception, whether it was logged with a message or by itself. */
export const thrown = (rest: string): RegExp =>
  new RegExp(String.raw`(?:Caused by: |Exception in thread "[^"]*" )?(?:[a-z]\w*\.)+${rest}`)

/** The storage tool prints an exception's message alone. */
const saying = ({ source }: RegExp): RegExp => new RegExp(`(${thrown(String.raw`[\w$]+: `).source})?(${source})`)

export const EXPLAINED: readonly LineRule[] = [
  ['other-cluster', saying(/Invalid cluster\.id in|The Cluster ID \S+ doesn't match stored clusterId/)],
  ['other-cluster', /Unexpected error INCONSISTENT_CLUSTER_ID|Unable to register .*error INCONSISTENT_CLUSTER_ID/],
  [
    'other-member',
    saying(/Stored node id \d+ doesn't match|Configured (broker|node)\.id \d+ doesn't match stored/),
    {
      advice: t`Set node.id or broker.id on {name} to the ID in its meta.properties, or mount its own volume. Do not edit or delete that file: the partitions belong to the stored ID.`,
    },
  ],
  [
    'not-initialized',
    saying(/No readable meta\.properties|No `meta\.properties` found/),
    {
      advice: t`Check log.dirs on {name}, and that its volume is mounted. Format only a new, empty node, with kafka-storage.sh format and the cluster’s existing ID.`,
    },
  ],
  ['data-in-use', saying(/Failed to acquire lock on file \.lock/)],
  [
    'not-empty',
    saying(/Found directory \S+ '[^']*' is not in the form of topic-partition/),
    {
      advice: t`Move the directory named in the log out of log.dirs on {name}. For lost+found, use a subdirectory of the mount point. Do not delete the directories of partitions.`,
    },
  ],
  [
    'id-in-use',
    /Error while creating ephemeral at \/brokers\/ids\/\d+, node already exists|Unable to register .*error DUPLICATE_BROKER_REGISTRATION/,
    { advice: SAME_ID },
  ],
  [
    'wrong-version',
    saying(
      /No MetadataVersion with feature level|Can't load metadata|Unable to register .*(error UNSUPPORTED_VERSION|because the broker does not support)/,
    ),
    {
      advice: t`Run on {name} a version that supports the cluster’s metadata.version. Do not format its storage or delete the metadata log.`,
    },
  ],
  [
    'bad-setting',
    thrown(String.raw`(ConfigException|IllegalArgumentException): .*([Ll]istener|security protocol)`),
    {
      advice: t`Correct the listeners of {name} as its log says. Each needs its own name and port, and an entry in listener.security.protocol.map; advertised.listeners needs addresses that others can reach.`,
    },
  ],
  [
    'bad-setting',
    saying(
      /Could not find a '\w+' or '[\w.]+' entry in the JAAS configuration|Failed to load SSL keystore|[Kk]eystore (password was incorrect|was tampered with)/,
    ),
  ],
  [
    'unfit-host',
    thrown('UnsupportedClassVersionError'),
    { advice: t`Run {name} with the newer Java that this release needs.` },
  ],
  [
    'no-memory',
    thrown('(OutOfMemoryError|IOException): Map failed'),
    {
      advice: t`Raise vm.max_map_count on the host of {name}: each log segment needs memory maps. A larger heap does not help.`,
    },
  ],
  [
    'corrupt',
    thrown(String.raw`(CorruptIndexException|CorruptSnapshotException|IOException: Malformed line in checkpoint)`),
  ],
  [
    'corrupt',
    saying(/Duplicate log directories/),
    {
      advice: t`One partition is in two log directories of {name}. Check that its other replicas are in sync, and move the outdated copy out of log.dirs.`,
    },
  ],
  [
    'store-lost',
    saying(/Timed out waiting for connection while in state|Unable to connect to zookeeper server/),
    { by },
  ],
  [
    'store-lost',
    /Unable to reconnect to ZooKeeper service, session \w+ has expired|Client session timed out, have not heard from server/,
    { by },
  ],
  [
    'secret-refused',
    /Connection to node \d+ \S+ failed authentication due to: (?!SSL handshake)|SASL authentication (with Zookeeper Quorum member )?failed/,
  ],
  ['tls-failure', /Connection to node \d+ \S+ failed authentication due to: SSL handshake/],
  [
    'join-failed',
    /Shutting down because we were unable to register with the controller quorum|(Received a fatal error|Timed out) while waiting for the (controller to acknowledge|broker metadata publishers|initial broker metadata)/,
    {
      advice: t`{name} reached no active controller. Start a majority of the controllers, and check controller.quorum.voters, the controller listener and its security. Do not format the storage again.`,
    },
  ],
  ['peer-lost', /Connection to node \d+ (\S+ )?could not be established/, { isOfSource: true }],
  [
    'too-few-replicas',
    thrown('NotEnoughReplicas(AfterAppend)?Exception'),
    {
      advice: t`Bring the missing replicas back into the ISR, and check that min.insync.replicas does not exceed the topic’s replication factor. Lowering it weakens durability.`,
    },
  ],
  [
    'too-few-replicas',
    saying(
      /Number of alive brokers '\d+' does not meet the required replication factor|Replication factor: \d+ larger than available brokers|Unable to replicate the partition \d+ time/,
    ),
    {
      advice: t`Start the missing brokers. In a cluster that is meant to be this small, lower the replication factor, also that of the offsets and transaction topics.`,
    },
  ],
  [
    'unfit-host',
    thrown('IOException: No locks available'),
    {
      advice: t`Move the log directories of {name} to a file system that supports locks, such as a block volume instead of NFS.`,
    },
  ],
  [
    'save-failed',
    /Shutdown broker because (all log dirs|the metadata log dir|none of the specified log dirs)/,
    {
      advice: t`A log directory of {name} has failed. Find the first I/O error before this line, and check the volume’s space, mount and permissions. Do not delete segments or the directory.`,
    },
  ],
]

export const ADVICE: Advice = {
  'other-cluster': t`Check that {name} has the cluster ID, the controllers or the ZooKeeper path that its data was created with, and that ZooKeeper has kept its data. Do not delete meta.properties blindly: under other metadata, the broker can drop its partitions.`,
  'peer-unreachable': t`Check that the node named in the log runs, and that {name} can reach it at its address in advertised.listeners or controller.quorum.voters.`,
  'store-lost': t`Check that ZooKeeper has a quorum, that {name} can reach it at zookeeper.connect, and that the broker has no long pauses for garbage collection.`,
  'disk-full': t`Enlarge the volume of {name}, and then lower the retention of its largest topics. Do not delete segments by hand, least of all those of the metadata log.`,
  'no-memory': t`Enlarge the heap of {name} in KAFKA_HEAP_OPTS, within the memory of its host. Also check for a client that uses TLS on a plaintext listener, which makes the broker allocate huge buffers.`,
  'connection-limit': t`Raise the limit on open files for {name} to at least 100000, and look for a client that leaks connections.`,
  corrupt: t`Stop {name}, and move the damaged index or checkpoint file aside: it is rebuilt at the start. Move a partition’s segments aside only if another replica is in sync.`,
}
