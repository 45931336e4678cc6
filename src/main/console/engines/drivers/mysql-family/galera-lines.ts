/** Galera's lines. Percona XtraDB Cluster 8 names the subsystem instead of the prefix `WSREP:`. */
import type { EventRule, LineRule } from '../../cause-table'

const galera = ({ source }: RegExp): RegExp => new RegExp(`^(?:WSREP: )?(?:${source})`)

export const GALERA_LINES: readonly LineRule[] = [
  ['peer-lost', galera(/(evs::|\().*(suspecting node|timed out, no messages seen)/), { isTimeout: true }],
  ['quorum-lost', galera(/Received NON-PRIMARY/), { isLeaderless: true }],
  ['exited', galera(/\S*(mysqld|mariadbd): Terminated\.$/), { isLast: true }],
]

const EVENTS: readonly EventRule[] = [
  ['bootstrapped', /gcomm: bootstrapping new group/],
  ['view', /New COMPONENT: primary = yes, .*memb_num = (?<size>\d+)/],
  ['minority-view', /New COMPONENT: primary = no, .*memb_num = (?<size>\d+)/],
  ['state', /(Shifting|Restored state) (?<from>\S+) -> (?<to>\S+)/],
  ['peer-left', /forgetting \S+ \((\w+:\/\/)?(?<peer>[^)]+)\)/],
  ['transfer-started', /Member \S+ \((?<joiner>[^)]*)\) requested state transfer .*Selected \S+ \((?<donor>[^)]*)\)/],
  ['no-donor', /Member \S+ \((?<joiner>[^)]*)\) requested state transfer .*impossible to select/],
  ['transfer-done', /\S+ \((?<donor>[^)]*)\): State transfer to \S+ \((left the group|(?<joiner>[^)]*))\) complete/],
  ['transfer-failed', /\S+ \((?<donor>[^)]*)\): State transfer to \S+ \((left the group|(?<joiner>[^)]*))\) failed/],
  ['transfer-failed', /Process completed with error: wsrep_sst|Will never receive state/],
  ['transfer-failed', /(Receiving|async) (?<method>IST) (sender )?failed/],
  ['transfer-sending', /async (?<method>IST) sender starting to serve/],
  ['transfer-sending', /Streaming the backup to joiner/],
  ['transfer-receiving', /Receiving (?<method>IST): \d/],
  ['transfer-receiving', /Proceeding with (?<method>SST)/],
  ['transfer-received', /(?<method>IST) received/],
]

export const GALERA_EVENTS = EVENTS.map(([kind, match]): EventRule => [kind, galera(match)])
