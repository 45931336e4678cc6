/** Reads the role and the data with which a server would start, and compares its AOF with those of its group. */
import { namedDirectory } from '#console/operations/member-facts'
import { t } from '#core/base'
import type { Files, Shortfall } from '#core/leadership'
import type { Persistence } from '#core/observation'
import type { Repair } from '#console/operations/repair/hook'
import { fieldsOf, readHost } from '#console/operations/repair/host'
import { readEach, unread, type Unread } from '#console/operations/repair/read-files'
import { proven } from '#console/operations/repair/shell'
import { IS_ABSENT, lastReportOf, lastReports, UnknownConfiguration } from '#console/operations/repair/start-role'
import type { FilesReader } from '#console/operations/restart/hook'
import { observationOf, responds } from '#console/operations/restart/readiness'
import { memberName, type ClusterSnapshot } from '#console/operations/verb'
import { compareTails, DIGEST_FUNCTION, isEmpty, parseTail, type AofTail } from './aof-tail'
import { readConfiguration, targetOf, type Configuration } from './configuration'
import type { RedisContext, RedisControl } from './control'
import { groupsOf } from './group'
import { rdbField } from './lost-writes'

export type Settings = Readonly<Record<string, string | null | undefined>>

export interface DataFiles {
  readonly aofBytes: number
  /** The RDB's signature and replication fields. Empty if there is none. */
  readonly rdbHead: Buffer
  /** The server's process still exists. */
  readonly isRunning?: boolean
  readonly tail?: AofTail | undefined
}

/** A name in an RDB, as `od` prints it. */
const inHex = (name: string): string => Buffer.from(name).toString('hex').replace(/../g, ' $&')

/** Sets "$@" to the files of the AOF. Since Redis 7, a manifest lists a base and its increments. */
const DESCRIBE_FILES = String.raw`${IS_ABSENT}
head_of() { od -An -v -tx1 -N512 "$1" | tr -d '\n'; }
aof=$dir/$appenddirname; manifest=$aof/$appendfilename.manifest
listed() { sed -n "s/^file \(.*\) seq [0-9]* type $1.*/\1/p" "$manifest" | tr -d '"'; }
set --; base=
if ! is_absent "$manifest"; then
  [ -r "$manifest" ] || fail "$(id -un) may not read $manifest."
  base=$(listed b); IFS='
'; for file in $base $(listed i); do set -- "$@" "$aof/$file"; done; unset IFS
elif ! is_absent "$dir/$appendfilename"; then set -- "$dir/$appendfilename"; fi
for file; do [ -r "$file" ] || fail "$file is missing, or $(id -un) may not read it."; done
for file; do stat -Lc %s "$file"; done | awk '{ sum += $1 } END { printf "aof=%.0f\n", sum }'
if ! is_absent "$dir/$dbfilename"; then
  [ -r "$dir/$dbfilename" ] || fail "$(id -un) may not read $dir/$dbfilename."
  echo "head=$(head_of "$dir/$dbfilename" | grep -oE -e '^( ..){5}' -e ' fa 07${inHex('repl-id')} 28( ..){40}' \
    -e ' fa 0b${inHex('repl-offset')} (c0 ..|c1 .. ..|c2( ..){4}|[01].( 3.)+)' | tr -d ' \n')"
fi
[ -z "$(users)" ] || echo isRunning=yes`

/** In an RDB without keys, the end mark follows the last field of the header. */
const DIGEST_AOF = `${DIGEST_FUNCTION}
if [ -n "$base" ]; then
  if [ ! -s "$1" ] || head_of "$1" | grep -qE '${inHex('aof-base')} c0 0. ff( ..){8}$'; then echo isBaseEmpty=yes; fi
  shift
fi
[ $# = 0 ] || digest "$@"`

export const loadsAof = (settings: Settings): boolean => settings['appendonly']?.toLowerCase() === 'yes'

export async function describeFiles(
  context: RedisContext,
  repair: Repair,
  configuration: Configuration,
  { digestsAof = false } = {},
): Promise<DataFiles> {
  const target = targetOf(repair, configuration)
  const script = [proven(target), DESCRIBE_FILES, digestsAof ? DIGEST_AOF : ''].join('\n')
  const fields = fieldsOf(await readHost(context, target, script))
  return {
    aofBytes: Number(fields['aof']),
    rdbHead: Buffer.from(fields['head'] ?? '', 'hex'),
    isRunning: 'isRunning' in fields,
    tail: parseTail(fields),
  }
}

/** With appendonly, a server ignores its RDB, even if it has no AOF. `last` is from its last poll. */
export function dataInFiles(configured: Settings, files: DataFiles, last?: Persistence): Files {
  const { aofBytes, rdbHead, isRunning } = files
  const isLogged = loadsAof(configured) && aofBytes > 0
  // Files that are empty or old must not pass for all that a frozen server holds.
  if (isRunning && !isLogged)
    return { data: 'unknown', why: t`The member’s process is still running, and may hold more data than its files.` }
  if (isLogged) {
    if (last === undefined) return { data: 'unknown' }
    const isOutdated = last.kind === 'snapshot' || aofBytes < (last.logBytes ?? 0)
    return isOutdated ? { data: 'outdated', why: t`The member’s AOF is not up to date.` } : { data: 'all' }
  }
  if (loadsAof(configured))
    return { data: 'nothing', why: t`The member’s configuration has appendonly yes, but there is no AOF.` }
  if (rdbHead.length === 0)
    return { data: 'nothing', why: t`The member’s configuration lacks appendonly yes, and there is no RDB.` }
  const why = t`The member’s configuration lacks appendonly yes, so it will load its last snapshot when it starts.`
  const lineage = rdbField(rdbHead, 'repl-id')
  const offset = rdbField(rdbHead, 'repl-offset') ?? ''
  if (lineage === undefined || !/^\d+$/.test(offset)) return { data: 'snapshot', why }
  return { data: 'snapshot', end: { unit: 'bytes', lineage, value: BigInt(offset) }, why }
}

interface Server {
  readonly files: Files
  readonly tail?: AofTail | undefined
  /** Its memory may hold writes that its AOF lacks. */
  readonly mayHoldMore?: boolean
  /** Its configuration is unknown, so it may not load its AOF. */
  readonly mayLoadLess?: boolean
}

/** Reads the files with the usual names. They bound what the server holds, but it may not load them. */
async function readUnconfigured(context: RedisContext, repair: Repair, error: Error): Promise<Server | Unread> {
  const found = await describeFiles(context, repair, { file: '', settings: {} }, { digestsAof: true })
  const kind = lastReportOf(repair)?.persistence?.kind
  const { failure } = unread(error)
  if (kind === 'snapshot' && found.rdbHead.length > 0 && found.aofBytes === 0) return { files: dataInFiles({}, found) }
  const isLogged = kind === undefined ? found.rdbHead.length === 0 : kind === 'log'
  if (!isLogged || found.aofBytes === 0) return { failure }
  const files = { data: 'unknown', why: failure } as const
  return { files, tail: found.tail, mayHoldMore: found.isRunning === true, mayLoadLess: true }
}

async function readStopped(context: RedisContext, repair: Repair): Promise<Server | Unread> {
  const configuration = await readConfiguration(context, repair).catch((error: unknown) => {
    if (error instanceof UnknownConfiguration && namedDirectory(repair) !== undefined) return error
    throw error
  })
  if (configuration instanceof Error) return readUnconfigured(context, repair, configuration)
  const { settings } = configuration
  const found = await describeFiles(context, repair, configuration, { digestsAof: loadsAof(settings) })
  const files = dataInFiles(settings, found, lastReportOf(repair)?.persistence)
  const role = /^no\s+one$/i.test(settings['replicaof'] ?? 'no one') ? 'primary' : 'replica'
  // A node of a cluster keeps its role in nodes.conf.
  const isClusterNode = settings['cluster-enabled']?.toLowerCase() === 'yes'
  return {
    files: isClusterNode ? files : { ...files, role },
    tail: found.tail,
    mayHoldMore: found.isRunning === true && files.data === 'outdated',
  }
}

async function readRunning(context: RedisContext, repair: Repair): Promise<Server> {
  const persistence = lastReportOf(repair)?.persistence
  if (persistence?.kind !== 'log') return { files: {} }
  const info = await context.control(repair.member.id).info()
  const found = await describeFiles(context, repair, await readConfiguration(context, repair), { digestsAof: true })
  // After a full sync, the former AOF stays until the rewrite has ended.
  const isBusy = ['aof_buffer_length', 'aof_rewrite_in_progress', 'aof_rewrite_scheduled', 'loading'].some(
    (name) => info.get(name) !== '0',
  )
  const isCurrent = !isBusy && found.aofBytes >= Number(info.get('aof_current_size'))
  return { files: {}, tail: found.tail, mayHoldMore: !isCurrent }
}

/** `keys` is what the other server reports now. */
function shortfallOf(
  { tail: own, mayLoadLess }: Server & { readonly tail: AofTail },
  other: Server | Unread | undefined,
  keys = 0,
): Shortfall {
  const read = other && 'files' in other ? other : undefined
  const shortfall = read?.tail ? compareTails(own, read.tail) : 'unknown'
  if (isEmpty(own) && keys > 0 && typeof shortfall !== 'object') return { count: keys, unit: 'keys' }
  return shortfall === 'none' && (mayLoadLess || read?.mayHoldMore) ? 'unknown' : shortfall
}

/** By the last reports too, since no member may respond. Undefined for a sentinel. */
function peersOf(cluster: ClusterSnapshot, memberId: string): string[] | undefined {
  const observations = lastReports(cluster)
  const groups = groupsOf({ ...cluster, moment: { ...cluster.moment, observations } })
  const isSentinel = (id: string): boolean =>
    cluster.moment.observations.some(({ nodeId, isWatcher }) => nodeId === id && isWatcher) ||
    groups.some(({ mode, others }) => mode === 'sentinel' && others.some((each) => each.id === id))
  if (isSentinel(memberId)) return undefined
  const group = groups.find(({ servers }) => servers.some(({ id }) => id === memberId))
  return (group?.servers ?? []).flatMap(({ id }) => (id === memberId || isSentinel(id) ? [] : id))
}

export const readFiles: FilesReader<RedisControl> = async (context, cluster, memberIds) => {
  const members = memberIds.flatMap((id) => {
    const peerIds = peersOf(cluster, id)
    return peerIds ? { id, peerIds } : []
  })
  const allIds = new Set(members.flatMap(({ id, peerIds }) => [id, ...peerIds]))
  const servers = await readEach(cluster, [...allIds], (repair) =>
    responds(cluster.moment, repair.member.id) ? readRunning(context, repair) : readStopped(context, repair),
  )

  function filesOf(own: Server | Unread, peerIds: readonly string[]): Files {
    if ('failure' in own) return own
    const { files, tail } = own
    if (tail === undefined) return files
    const shortfalls = Object.fromEntries(
      peerIds.map((id) => [
        id,
        shortfallOf({ ...own, tail }, servers[id], observationOf(cluster.moment, id)?.persistence?.keys),
      ]),
    )
    const heldBy = peerIds.filter((id) => {
      const peer = servers[id]
      return peer && 'files' in peer && peer.tail && shortfallOf({ ...peer, tail: peer.tail }, own) === 'none'
    })
    const unknownId = peerIds.find((id) => shortfalls[id] === 'unknown')
    if (unknownId === undefined || files.data !== 'unknown' || files.why) return { ...files, shortfalls, heldBy }
    const other = servers[unknownId]
    const why =
      other && 'failure' in other
        ? other.failure
        : t`An AOF records no offset, and this member’s last commands cannot be matched with those of ${memberName(cluster, unknownId)}. Compare their data yourself.`
    return { ...files, shortfalls, heldBy, why }
  }
  return Object.fromEntries(
    members.flatMap(({ id, peerIds }) => (servers[id] ? [[id, filesOf(servers[id], peerIds)]] : [])),
  )
}
