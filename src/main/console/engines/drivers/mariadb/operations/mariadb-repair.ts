/** MariaDB's side of a repair. */
import * as v from 'valibot'
import { t, TextError } from '#core/base'
import { isUnknown, knownOr } from '#core/observation'
import { foreignConfiguration, lastReports } from '#console/operations/repair/start-role'
import type { ClusterSnapshot } from '#console/operations/verb'
import { gtidPosition, latestPerDomain, parseGtids } from '../gtid'
import { FIELDS } from '../../mysql-family/responses'
import { needsBootstrap } from '../../mysql-family/operations/bootstrap'
import { whyStartsAlone } from '../../mysql-family/operations/bootstrap-option'
import { quote } from '../../mysql-family/operations/control'
import { addressProof, isSet } from '../../mysql-family/operations/installation'
import { isGalera } from '../../mysql-family/operations/layout'
import { MARIADB_REPLICATION, optionGroups, positionOf } from './mariadb-dialect'
import type { GtidRange, RepairDialect, StoredOptions } from '../../mysql-family/operations/repair-dialect'
import { queryColumn } from '../../mysql-family/operations/state'

/** Undefined if no member has been heard. */
export const wasGalera = (cluster: ClusterSnapshot): boolean | undefined =>
  lastReports(cluster).length === 0
    ? undefined
    : lastReports(cluster).some(({ extras }) => 'wsrep_cluster_status' in extras)

export const primaryComponent = ({ moment }: Pick<ClusterSnapshot, 'moment'>): string[] =>
  moment.observations.flatMap(({ nodeId, extras }) => (extras['wsrep_cluster_status'] === 'Primary' ? nodeId : []))

export const seedsOf = (options: StoredOptions): string[] | undefined =>
  /^gcomm:\/\/([^?]*)/
    .exec(options['wsrep_cluster_address']?.value ?? '')?.[1]
    ?.split(',')
    .filter(Boolean)

export const MARIADB_REPAIR: RepairDialect = {
  replication: MARIADB_REPLICATION,
  programs: { server: 'mariadbd mysqld', client: 'mariadb mysql', decoder: 'mariadb-binlog mysqlbinlog' },
  optionGroups,
  idVariable: 'server_id',
  readStoredId: (_context, _target, options) => Promise.resolve(options['server_id']?.value),
  proof(repair, options) {
    const id = options['server_id']?.value
    // Galera's nodes may share a server ID.
    if (id !== undefined && id !== repair.member.id && !isSet(options, 'wsrep_on'))
      throw foreignConfiguration(repair, `server_id=${id}`)
    // Another cluster may have the same server IDs.
    return addressProof(repair, options)
  },
  // The events of a privileged definer bypass `read_only`.
  fence: { read_only: true, event_scheduler: false },
  async readHeld(context, member, judged) {
    const { server } = await MARIADB_REPLICATION.readState(context, member)
    const [logged, replicated] = [parseGtids(server.gtid_binlog_state), positionOf(server.gtid_slave_pos)]
    if (isUnknown(logged)) throw new TextError(t`A GTID position is malformed, or has too many domains`)
    const ranges = [...logged, ...replicated].map(({ domain, writer, sequence }): GtidRange => [
      `${domain}-${writer}`,
      1,
      Number(sequence),
    ])
    if (judged === undefined) return ranges
    // A copy does not know who wrote its older transactions. That is no proof for the judged member's own.
    return [
      ...ranges,
      ...replicated.flatMap(({ domain, sequence }): GtidRange[] => [
        [domain, 1, Number(sequence)],
        [`${domain}-${judged.id}`, 0, 0],
      ]),
    ]
  },
  async readPurged(context, { id }) {
    const control = context.control(id)
    // Without BINLOG MONITOR, only the attempt to follow tells.
    const logs = v.safeParse(
      v.array(v.object({ Log_name: FIELDS.text })),
      await control.query('SHOW BINARY LOGS').catch(() => null),
    )
    const oldest = logs.success ? logs.output[0]?.Log_name : undefined
    const start =
      oldest === undefined ? [] : await queryColumn(control, `SELECT IFNULL(BINLOG_GTID_POS(${quote(oldest)}, 4), '')`)
    return positionOf(...start).map(({ domain, sequence }) => [domain, 1, Number(sequence)])
  },
  positionOf(ranges) {
    const gtids = parseGtids(ranges.map(([source, , last]) => `${source}-${last}`).join())
    return isUnknown(gtids) ? undefined : knownOr(gtidPosition(latestPerDomain(gtids)), undefined)
  },
  logsUpdates: false,
  exclude: () => [],
  whyNoRejoin: (cluster) =>
    isGalera(cluster)
      ? {
          message: t`A Galera node fetches missing data automatically.`,
          advice: t`Start the node. If all nodes are down, bootstrap the cluster.`,
        }
      : null,
  whyNoGroupStart(repair, options) {
    if (!(wasGalera(repair.cluster) ?? isSet(options, 'wsrep_on'))) return undefined
    // Nodes that wait outside a primary component form it again once the last one is back.
    return whyStartsAlone(repair, options) ?? (isGalera(repair.cluster) ? null : needsBootstrap(repair.cluster))
  },
}
