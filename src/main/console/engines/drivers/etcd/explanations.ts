/** What the engine's fatal messages mean, and what to do about them. */
import { t, type Translations } from '#core/base'
import type { Advice, LineRule } from '../../cause-table'

const REPLACE = t`While the others have a quorum, remove {name} with etcdctl member remove, move its data directory aside, add it again, and start it with --initial-cluster-state=existing. Without a quorum, restore a snapshot. Do not use --force-new-cluster beside running members.`

/** A fatal line names the phase, and has the reason in its error. */
const wrapped = (kind: LineRule[0], match: RegExp, advice?: Translations): LineRule => [
  kind,
  match,
  { isWrapped: true, ...(advice && { advice }) },
]

export const EXPLAINED: readonly LineRule[] = [
  wrapped('state-lost', /member \w+ has already been bootstrapped/),
  ['not-member', /the member has been permanently removed from the cluster/],
  ['not-member', /server error/, { field: /^error=the member has been permanently removed/ }],
  wrapped(
    'wrong-peers',
    /error validating peerURLs/,
    t`Give {name} the --initial-cluster that etcdctl member add has printed. It must list exactly the members of etcdctl member list, so remove any that were added by mistake.`,
  ),
  wrapped(
    'wrong-peers',
    /couldn't find local name|--initial-(cluster|advertise-peer-urls) has \S+ but missing from|--initial-cluster must include|initial cluster \S+ has duplicate url|failed to resolve \S+ to match --initial-cluster/,
    t`Make --name and --initial-advertise-peer-urls of {name} match its entry in --initial-cluster, and check that those host names resolve.`,
  ),
  [
    'other-cluster',
    /request (cluster ID mismatch|sent was ignored .*cluster ID mismatch)/,
    {
      advice: t`Two clusters share these addresses, as after a member was started empty with the state “new”. Find the one that has your data with etcdctl endpoint status. Move the stray member’s data directory aside, and add it to that cluster with the state “existing”.`,
    },
  ],
  wrapped(
    'wrong-version',
    /cluster cannot be downgraded|invalid downgrade; server version is lower|cannot downgrade storage|version "[\d.]+" is not supported|incompatible with current running cluster|detected disallowed custom content in v2store/,
    t`Run on {name} the minor version that its cluster and its data have. Upgrade one minor version at a time, and downgrade only with etcdctl downgrade. Do not delete the data directory.`,
  ),
  wrapped(
    'data-in-use',
    /fileutil: file already locked|another etcd process is using|db file is flocked by another process/,
  ),
  wrapped(
    'bad-setting',
    /conflicting environment variable|--advertise-client-urls is required|expected IP in URL for binding|--election-timeout\[|TLS key\/cert .*must be provided|cannot listen on TLS for|multiple discovery or bootstrap flags/,
  ),
  [
    'unfit-host',
    /etcd on unsupported platform without|Refusing to run etcd on unsupported architecture/,
    { advice: t`Run on {name} a build for its architecture, or set ETCD_UNSUPPORTED_ARCH as its log says.` },
  ],
  wrapped(
    'corrupt',
    /wal: (file not found|snapshot (not found|mismatch)|max entry size|slice bounds|file sequence)|walpb: crc mismatch|snap: (snapshot file doesn't exist|crc mismatch)|failed to find database snapshot file|recovering backend from snapshot error|database file \S+ of the backend is missing|database file \(.*does not match with snapshot|read wal error/,
  ),
  [
    'corrupt',
    /(panic: )?(recovering backend from snapshot error|invalid (freelist page|page type)|page \d+ already freed|\w+ state\.commit \d+ is out of range)/,
  ],
  wrapped('diverged', /\w+ found data inconsistency with peers|alarm CORRUPT raised/),
  ['diverged', /alarm raised/, { field: /^alarm=CORRUPT/ }],
  wrapped(
    'quota',
    /(etcdserver: )?(mvcc: )?database space exceeded|message exceeded backend quota|backend quota exceeded/,
  ),
  [
    'quota',
    /failed to apply request|apply request took too long/,
    { field: /^error=etcdserver: (no space|mvcc: database space exceeded)/ },
  ],
  wrapped(
    'join-failed',
    /cannot fetch cluster info from peer urls/,
    t`{name} found no running member to join. Check the peer URLs in --initial-cluster, and their TLS. Only the members of a cluster that has never run start with the state “new”.`,
  ),
  [
    'join-failed',
    /failed to publish local member to cluster through raft|publish error: etcdserver: request timed out/,
    {
      advice: t`{name} reaches no quorum. Start a majority of the members, and check their peer URLs, port and certificates. Restore a snapshot only if the majority is lost for good.`,
    },
  ],
  [
    'tls-failure',
    /prober detected unhealthy status|failed to (dial|reach the peer URL)/,
    { field: /^error=.*(x509: |tls: )/ },
  ],
  ['tls-failure', /rejected connection/, { field: /^error=.*(x509: |bad certificate|does not match any of DNSNames)/ }],
  [
    'tls-failure',
    /rejected connection from "[^"]*" \(error "(remote error: )?tls: [^(]*(x509: |bad certificate|does not match any of DNSNames)/,
  ],
  ['clock-skew', /prober found high clock drift|the clock difference against peer \w+ is too high/],
  [
    'stalled',
    /(leader )?failed to send out heartbeat on time/,
    {
      advice: t`The leader {name} was too slow to send heartbeats, most often because of its disk. Check its WAL fsync time and its CPU limit, and give etcd a fast disk of its own.`,
    },
  ],
]

export const ADVICE: Advice = {
  'state-lost': REPLACE,
  'not-member': t`{name} was removed, and its data cannot rejoin. Make sure that the others have a quorum. Then move its data directory aside, run etcdctl member add, and start it with --initial-cluster-state=existing.`,
  corrupt: REPLACE,
  diverged: t`Compare etcdctl endpoint hashkv on all members, and take a snapshot of one that agrees with the majority. Replace the member that differs, and only then disarm the alarm.`,
  quota: t`Writes are refused. Compact the history, defragment one member at a time, and then run etcdctl alarm disarm. Set auto-compaction, or raise --quota-backend-bytes. Do not delete the database file.`,
  'slow-disk': t`Give {name} a fast disk of its own, or move the other load off it: WAL flushes should take under 10 ms. Longer timeouts only hide this.`,
  'tls-failure': t`Check the certificates of {name} and its peer: their expiry, their CA, the names and addresses in them, and that both sides use https. Renew what is wrong, and restart one member at a time.`,
}
