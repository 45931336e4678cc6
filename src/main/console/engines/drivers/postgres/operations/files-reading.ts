/** Reads the role and the end of the WAL from a data directory. Its control file names only the last checkpoint. */
import { remedy, t } from '#core/base'
import type { Files } from '#core/leadership'
import { knownOr, type Position } from '#core/observation'
import { shellQuote } from '#main/ssh/shell'
import { addressOf } from '#console/operations/repair/address'
import type { Repair } from '#console/operations/repair/hook'
import { assertNotContained, directoryOf, fieldsOf, readHost } from '#console/operations/repair/host'
import { DECODE_SECONDS, EXIT_WITHOUT_DATA, parseNoData, readEach } from '#console/operations/repair/read-files'
import { proven } from '#console/operations/repair/shell'
import { lastReports } from '#console/operations/repair/start-role'
import type { FilesReader } from '#console/operations/restart/hook'
import type { ClusterSnapshot, Context } from '#console/operations/verb'
import type { PostgresControl } from './control'
import { namedDirectory } from '#console/operations/member-facts'
import { directoriesInCommands, findDataDirectory } from './data-directory'
import { targetOf } from './repair/directory'
import { parseLsn, parseSwitches } from './repair/timelines'

/** The sizes of XLogPageHeaderData and XLogLongPageHeaderData, before alignment. */
const PAGE_HEADER_BYTES = 20n
const SEGMENT_HEADER_BYTES = 36n

/**
 * A recycled segment still has the page address of its former name. The last record may begin in a segment before the
 * last, but not in one whose header announces a continuation that fills it. `segments` counts those that a recovery
 * from the last checkpoint would read.
 */
const SCRIPT = String.raw`pg_waldump --version | grep -qE "\) $(cat "$dir/PG_VERSION")([^0-9]|$)" ||
  fail 'No pg_waldump of its version was found. Set --bin-dir.'
control=$(pg_controldata "$dir") || exit; echo "$control"
case $control in *WARNING*) fail 'Its control file is damaged.' ;; esac
for file in standby.signal recovery.signal backup_label; do [ ! -e $file ] || echo "$file=yes" | tr . _; done
cd pg_wal || exit
names=$(ls -r | grep -E '^[0-9A-F]{24}$')
last=$(for file in $names; do
  set -- $(echo "$file" | fold -w 8)
  [ $(($(od -An -tu8 -j8 -N8 "$file") + 0)) != $((0x$2 << 32 | 0x$3 * $(stat -c %s "$file"))) ] || { echo "$file"; break; }
done)
[ -n "$last" ] || exit 0
timeline=$(echo "$last" | cut -c1-8); echo "last=$last"
[ ! -e "$timeline.history" ] || cut -f1,2 "$timeline.history"
redo=$(echo "$control" | sed -n 's/.*REDO WAL file: *//p')
echo "$names" | awk -v redo="$redo" -v last="$last" 'function key(name) { return "x" substr(name, 9) }
  key($0) >= key(redo) && key($0) <= key(last) && !seen[key($0)]++ { n++ } END { print "segments=" n + 0 }'
tries=0
for file in $(echo "$names" | sed -n "/$last/,\$p" | grep "^$timeline"); do
  [ $(($(od -An -tu4 -j16 -N4 "$file") + 0)) -lt "$(stat -c %s "$file")" ] || continue
  [ $((tries += 1)) -le 3 ] || break
  { timeout ${DECODE_SECONDS} pg_waldump -p . "$file" "$last"; [ $? -le 1 ] || printf '\nrmgr: unfinished\n'; } |
    tail -n 1 | cut -c1-200 | sed -E 's/(desc: [A-Z_]*).*/\1/' | grep ^rmgr && break
done; :`

export interface WalLayout {
  readonly alignment: bigint
  readonly pageBytes: bigint
  readonly segmentBytes: bigint
}

const roundUp = (value: bigint, unit: bigint): bigint => ((value + unit - 1n) / unit) * unit

/** Returns the position that a server reports once it has written or replayed the record. */
export function endOfRecord(start: bigint, bytes: bigint, { alignment, pageBytes, segmentBytes }: WalLayout): bigint {
  let end = start + bytes
  for (let page = roundUp(start + 1n, pageBytes); page < end; page += pageBytes)
    end += roundUp(page % segmentBytes === 0n ? SEGMENT_HEADER_BYTES : PAGE_HEADER_BYTES, alignment)
  return roundUp(end, alignment)
}

const controlField = (output: string, name: string): string =>
  new RegExp(`^${name}: *(.*)$`, 'm').exec(output)?.[1] ?? ''

/** Null unless the WAL is unbroken from the last checkpoint on, and covers all that the data files may hold. */
function parseWal(output: string): Pick<Files, 'end' | 'forks' | 'epoch'> | null {
  const field = (name: string): string => controlField(output, name)
  const { last, segments } = fieldsOf(output)
  const [, bytes, start] = /^rmgr:.*?\/ *(\d+), tx:.*? lsn: ([\dA-F]+\/[\dA-F]+),/m.exec(output) ?? []
  if (last === undefined || bytes === undefined) return null
  const segmentBytes = BigInt(field('Bytes per WAL segment'))
  const recordEnd = endOfRecord(parseLsn(start), BigInt(bytes), {
    alignment: BigInt(field('Maximum data alignment')),
    pageBytes: BigInt(field('WAL block size')),
    segmentBytes,
  })
  const end = /^rmgr: XLOG .*desc: SWITCH$/m.test(output) ? roundUp(recordEnd, segmentBytes) : recordEnd
  const switches = parseSwitches(output)
  const lastSegment = (BigInt(`0x${last.slice(8, 16)}`) << 32n) / segmentBytes + BigInt(`0x${last.slice(16)}`)
  const redoSegment = parseLsn(field("Latest checkpoint's REDO location")) / segmentBytes
  const mustReach = [
    parseLsn(field('Latest checkpoint location')) + 1n,
    parseLsn(field('Minimum recovery ending location')),
    ...switches.map(({ at }) => BigInt(at)),
  ]
  if (Number(segments) !== Number(lastSegment - redoSegment) + 1 || mustReach.some((each) => end < each)) return null
  const timeline = parseInt(last.slice(0, 8), 16)
  const positionOn = (each: number, value: bigint): Position => ({
    unit: 'bytes',
    lineage: `${field('Database system identifier')}/${each}`,
    value,
    notation: 'lsn',
  })
  return {
    end: positionOn(timeline, end),
    forks: switches.map((each) => positionOn(each.timeline, BigInt(each.at))),
    epoch: { kind: 'pg-timeline', value: BigInt(timeline) },
  }
}

/** Patroni writes the signal files itself at each start, so only the control file shows what the server was. */
function parseRole(output: string, isUnderPatroni: boolean): Pick<Files, 'role'> {
  const { standby_signal, recovery_signal, backup_label } = fieldsOf(output)
  const wasInRecovery = /^(in archive|shut down in) recovery/.test(controlField(output, 'Database cluster state'))
  if (isUnderPatroni) return { role: wasInRecovery || backup_label ? 'replica' : 'primary' }
  if (standby_signal) return { role: 'replica' }
  // A targeted recovery may end in a promotion.
  return recovery_signal ? {} : { role: 'primary' }
}

export function parseDirectory(output: string, name: string, isUnderPatroni: boolean): Files {
  return {
    ...parseRole(output, isUnderPatroni),
    ...(parseWal(output) ?? {
      why: t`${name}’s pg_wal lacks WAL from its last checkpoint on, so the end of its data is unknown. Restore the missing segments.`,
    }),
  }
}

const systemIdOf = (position: Position | undefined): string | undefined => /^\d+/.exec(position?.lineage ?? '')?.[0]

const reportedSystemId = (cluster: ClusterSnapshot): string | undefined =>
  lastReports(cluster).flatMap(({ groups }) =>
    groups.flatMap(({ log }) => systemIdOf(knownOr(log.applied, undefined)) ?? []),
  )[0]

interface Locator<Control> {
  /** Finds a directory that neither the user nor the server has named. */
  findDirectory(this: void, context: Context<Control>, repair: Repair): Promise<string | undefined>
  /** See `Identity.isOwnPort`. */
  portTest(this: void, repair: Repair): string
  readonly isUnderPatroni: boolean
}

export function filesReaderOf<Control>({
  findDirectory,
  portTest,
  isUnderPatroni,
}: Locator<Control>): FilesReader<Control> {
  async function readMember(context: Context<Control>, repair: Repair): Promise<Files> {
    const { cluster, member, service } = repair
    assertNotContained(repair)
    const target = targetOf(repair, {
      directory: directoryOf(repair, namedDirectory(repair) ?? (await findDirectory(context, repair))),
      systemId: reportedSystemId(cluster),
      // A container's volumes are its own, whatever port is published.
      isOwnPort: service.deployment ? 'true' : portTest(repair),
      mayBeEmpty: true,
      mayBeMissing: true,
    })
    const output = await readHost(context, target, [proven(target), EXIT_WITHOUT_DATA, SCRIPT].join('\n'))
    return parseNoData(output, member.name) ?? parseDirectory(output, member.name, isUnderPatroni)
  }

  return async (context, cluster, memberIds) => {
    const files: Record<string, Files> = await readEach(cluster, memberIds, (repair) => readMember(context, repair))
    const systemIds = new Set(Object.values(files).flatMap(({ end }) => systemIdOf(end) ?? []))
    if (systemIds.size <= 1) return files
    // No report shows which of them is the cluster's, and their timelines must not be compared.
    const failure = t`The members’ data directories have different system identifiers. Check the directories ${remedy.with('cluster service')}`
    return Object.fromEntries(Object.entries(files).map(([id, each]) => [id, each.end ? { failure } : each]))
  }
}

export const readFiles = filesReaderOf<PostgresControl>({
  async findDirectory(context, { cluster, member, service }) {
    if (service.deployment?.launch.dataDirectory !== undefined) return undefined
    const found = await findDataDirectory(context, cluster, member, service)
    const [only, another] = directoriesInCommands(service)
    return found?.path ?? (another === undefined ? only : undefined)
  },
  portTest: ({ cluster, member }) => `[ "$port" = ${shellQuote(addressOf(cluster, member.id).port)} ]`,
  isUnderPatroni: false,
})
