/** Reads a stopped server's role and GTIDs, or its Galera state, and compares them with those of the other members. */
import { namedDirectory } from '#console/operations/member-facts'
import { remedy, t } from '#core/base'
import type { Files, Shortfall } from '#core/leadership'
import { knownOr } from '#core/observation'
import { lostAmount } from '#core/observe'
import { shellQuote } from '#main/ssh/shell'
import { addressOf } from '#console/operations/repair/address'
import type { Repair } from '#console/operations/repair/hook'
import { directoryOf, fieldsOf, readHost } from '#console/operations/repair/host'
import {
  DECODE_SECONDS,
  EXIT_WITHOUT_DATA,
  inTime,
  parseNoData,
  readEach,
  type Unread,
} from '#console/operations/repair/read-files'
import { proven } from '#console/operations/repair/shell'
import { UnknownConfiguration } from '#console/operations/repair/start-role'
import type { FilesReader } from '#console/operations/restart/hook'
import { isKnownByAddress } from '#console/operations/unidentified'
import type { ClusterSnapshot } from '#console/operations/verb'
import type { SqlContext, SqlControl } from './control'
import { proverOf, isSet, memberIn, readInstallation, targetOf, type Installation } from './installation'
import { membersOf, replicasOf } from './layout'
import { compareGtids, isWrittenBy, LIST_GTIDS, merged, parseGtids, type Gtids } from './logged-gtids'
import type { RepairDialect, StoredOptions } from './repair-dialect'
import { standInDecoder } from './stand-in-decoder'
import { observationOf, respondsIn, type Member } from './state'

/** A state that is much older than the data is left over from an earlier set-up. */
const GALERA_SCRIPT = `echo isGalera=yes
[ -e sst_in_progress ] || [ ! -e grastate.dat ] ||
  [ $(($(stat -c %Y ibdata1) - $(stat -c %Y grastate.dat))) -ge 600 ] || cat grastate.dat`

/** A connection to a source rotates the relay log. RESET REPLICA ALL leaves one relay log at most. */
const logScript = (
  relayLog: string | undefined,
): string => String.raw`echo "uuid=$(sed -n 's/^server-uuid=//p' auto.cnf 2>/dev/null)"
for file in ${relayLog ? shellQuote(relayLog) : '*relay'}*.index; do
  case $file in *group_replication*) echo isInGroup=yes ;; *) [ -z "$(sed -n 2p "$file")" ] || echo hasRelayLogs=yes ;; esac
done 2>/dev/null
[ -z "$(sed -n 4p master.info 2>/dev/null)" ] || echo hasSource=yes
log=$(logs | tail -n 1); [ -n "$log" ] || exit 0
case $decoder in *mariadb-binlog) set -- --loose-gtid-strict-mode=0 ;; esac
{ timeout ${DECODE_SECONDS} "$decoder" --no-defaults "$@" --base64-output=decode-rows "$log" </dev/null && echo decoded; } |
  awk '${LIST_GTIDS}' && echo isDecoded=yes || echo isDecoded=no`

const WITHOUT_DECODER = `${standInDecoder(DECODE_SECONDS)}
{ "$decoder" "$(logs | tail -n 1)" && echo decoded; } | awk '${LIST_GTIDS}' && echo isDecoded=yes || :`

interface Server {
  readonly files: Files
  readonly gtids?: Gtids
  /** The id under which it writes. */
  readonly source?: string
  /** The members that it replicates from, or tries to. */
  readonly followedIds?: readonly string[]
}

/** After a crash the sequence number is -1, and only a recovery, which writes, can find it. */
export function parseGaleraState(output: string): Files {
  const [, lineage, seqno] = /^uuid: +(?![0-]+$)([\da-f-]{36})\nseqno: +(\d{1,20})$/m.exec(output) ?? []
  return lineage && seqno
    ? { end: { unit: 'entries', lineage, value: BigInt(seqno) } }
    : { why: t`The node’s grastate.dat has no current position. Running the server with --wsrep-recover prints it.` }
}

/**
 * MySQL keeps its source in a table, so its files prove no replica. A writable server with a source may have been
 * promoted without RESET REPLICA ALL.
 */
function roleOf(
  { hasSource, hasRelayLogs, isInGroup }: Record<string, string>,
  options: StoredOptions,
): Pick<Files, 'role'> {
  if (isInGroup) return {}
  if (!hasSource) return hasRelayLogs ? {} : { role: 'primary' }
  return isSet(options, 'read_only') ? { role: 'replica' } : {}
}

/** Without the server's options, it takes the directory that the service names, and the engine's defaults. */
async function findInstallation(
  context: SqlContext,
  dialect: RepairDialect,
  repair: Repair,
): Promise<Omit<Installation, 'launch'> & { readonly isAssumed?: true }> {
  const prover = proverOf(dialect, repair)
  return readInstallation(context, prover, repair).catch((error: unknown) => {
    if (!(error instanceof UnknownConfiguration) || namedDirectory(repair) === undefined) throw error
    const options = { port: { value: addressOf(repair.cluster, repair.member.id).port, origin: '' } }
    return { options, directory: directoryOf(repair), proof: prover.proof(repair, options), isAssumed: true }
  })
}

async function readStopped(context: SqlContext, dialect: RepairDialect, repair: Repair): Promise<Server> {
  const member = memberIn(repair.cluster, repair.member)
  const { name, id } = member
  const installation = await findInstallation(context, dialect, repair)
  const { options, isAssumed } = installation
  const target = targetOf(dialect, repair, installation)
  const isGalera = isAssumed ? '[ -e grastate.dat ]' : String(isSet(options, 'wsrep_on'))
  const script = `if ${isGalera}; then\n${GALERA_SCRIPT}\nelse\n${logScript(options['relay_log']?.value)}\nfi`
  const output = await readHost(context, target, [proven(target), EXIT_WITHOUT_DATA, script].join('\n'))
  const noData = parseNoData(output, name)
  if (noData) return { files: noData }
  const fields = fieldsOf(output)
  if (fields['isGalera']) return { files: parseGaleraState(output) }
  const role = roleOf(fields, options)
  const isDecoded = fields['isDecoded'] !== 'no'
  const listed = isDecoded ? output : await readHost(context, target, WITHOUT_DECODER).catch(() => '')
  if (!isDecoded && fieldsOf(listed)['isDecoded'] !== 'yes')
    return {
      files: {
        ...role,
        why: t`${name}’s last binary log could not be decoded in time, or at all. Check that mysqlbinlog is installed, or specify its folder ${remedy.with('cluster service')}`,
      },
    }
  const ranges = parseGtids(listed)
  if (ranges.length === 0)
    return {
      files: {
        ...role,
        why: t`${name} has no binary log with GTIDs, so its data cannot be compared. Compare it yourself.`,
      },
    }
  const option = ['log_replica_updates', 'log_slave_updates'].find((each) => each in options)
  const source = fields['uuid'] || (options['server_id']?.value ?? id)
  // A server logs the transactions of another only as updates.
  const logsByDefault = isAssumed
    ? !isKnownByAddress(member) && !ranges.every(isWrittenBy(source))
    : dialect.logsUpdates
  const isPartial = !(option === undefined ? logsByDefault : isSet(options, option))
  const end = isPartial ? undefined : dialect.positionOf(ranges)
  const why = t`${name} is not known to log what it replicates (log_slave_updates), so its binary log may not show all of its data.`
  return { files: { ...role, ...(end && { end }), ...(isPartial && { why }) }, gtids: { ranges, isPartial }, source }
}

async function readRunning(
  context: SqlContext,
  dialect: RepairDialect,
  cluster: ClusterSnapshot,
  member: Member,
): Promise<Server> {
  const group = observationOf(cluster, member)?.groups[0]
  if (group === undefined) return { files: {} }
  const applied = knownOr(group.log.applied, undefined)
  if (group.rule === 'last-view') return { files: { ...(applied && { end: applied }) } }
  const { gtids } = dialect.replication
  const state = await dialect.replication.readState(context, member)
  // It will still apply what is in its relay log.
  const isPartial = gtids.countMissing(gtids.applied(state), gtids.received(state)) > 0
  const members = membersOf(cluster)
  return {
    files: {},
    gtids: { ranges: merged(await dialect.readHeld(context, member)), isPartial },
    followedIds: members.flatMap((each) => replicasOf(each, [{ ...member, ...state }], members).map(() => each.id)),
  }
}

function shortfallOf(id: string, own: Server, other: Server | Unread | undefined): Shortfall {
  if (other === undefined || 'failure' in other) return 'unknown'
  const isFollower = other.followedIds?.includes(id) === true
  if (own.gtids && other.gtids) return compareGtids(own.gtids, other.gtids, own.source ?? '', isFollower)
  const count = own.files.end && other.files.end ? lostAmount(own.files.end, other.files.end) : null
  if (count === null) return 'unknown'
  return count === 0n ? 'none' : { count: Number(count), unit: 'entries' }
}

export const filesReaderOf =
  (dialect: RepairDialect): FilesReader<SqlControl> =>
  async (context, cluster, memberIds) => {
    const members = cluster.moment.expected
    const running = members.filter((each) => respondsIn(cluster, each) && !memberIds.includes(each.id))
    const stoppedIds = members.flatMap((each) => (running.includes(each) ? [] : each.id))
    const polls = running.map(
      async (member) => [member.id, await inTime(readRunning(context, dialect, cluster, member), member.name)] as const,
    )
    const stopped = await readEach(cluster, stoppedIds, (repair) => readStopped(context, dialect, repair))
    const servers = { ...stopped, ...Object.fromEntries(await Promise.all(polls)) }

    function filesOf(id: string, own: Server | Unread): Files {
      if ('failure' in own) return own
      if (own.gtids === undefined && own.files.end === undefined) return own.files
      const shortfalls = members
        .filter((other) => other.id !== id)
        .map((other) => [other.id, shortfallOf(id, own, servers[other.id])] as const)
      return { ...own.files, shortfalls: Object.fromEntries(shortfalls) }
    }
    const asked = Object.entries(servers).filter(([id]) => memberIds.includes(id))
    return Object.fromEntries(asked.map(([id, own]) => [id, filesOf(id, own)]))
  }
