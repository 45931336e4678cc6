/** Reads the logs of a cluster's members on demand, and merges them by corrected time. */
import { setMaxListeners } from 'node:events'
import {
  LOG_LIMITS,
  type LogEntry,
  type LogExcerpt,
  type LogProblem,
  type LogQuery,
  type LogSource,
} from '#contract/logs'
import { commandLine } from '#contract/receivers'
import {
  asSentence,
  bySurface,
  errorText,
  localize,
  mapText,
  oneLine,
  redactMessage,
  t,
  textOf,
  truncate,
} from '#core/base'
import type { Engine } from '../../engines/engine'
import type { EngineLogs } from '../../engines/log-format'
import type { MemberHosts } from '../../hosts/member-hosts'
import { entriesOf } from './entries'
import { HostReader } from './host'
import { shifted, unreadable, type RawLog, type Selection } from '../../hosts/places/log-source'
import { isDenial } from '../../engines/connection/denial'
import type { LogRequest } from '../../hosts/places/place'

const SOURCE_BYTES = { min: 256 * 1024, max: 1024 * 1024, perEntry: 512 }
/** An excerpt fits one message between processes. */
const EXCERPT_BYTES_MAX = 3 * 1024 * 1024
const SERVED_TIMEOUT_MS = 4_000
/** A line that is further ahead has a wrong time, and would stay the newest. */
const FUTURE_MS_MAX = 60_000

const noHost = (cluster: string): LogProblem => ({
  code: 'no-host',
  ...localize({
    message: t`Quorate has no access to this member’s host.`,
    hint: bySurface(
      `Set it up with: ${commandLine(['quorate', 'cluster', 'service', cluster, '--detect'])}`,
      t`Set up host access to read the member’s logs.`,
    ),
  }),
})
const NO_SOURCE: LogProblem = {
  code: 'no-source',
  ...localize({
    message: t`No log source is known for this member.`,
    hint: t`Add the member’s systemd unit, container or log file to its host access settings.`,
  }),
}
const MANAGED: LogProblem = {
  code: 'missing',
  ...localize({ message: t`The members of a managed cluster do not write a server log.` }),
}

export interface LogsPorts {
  readonly nowMs: () => number
  readonly hosts: Pick<MemberHosts, 'placesOf' | 'read'>
  readonly membersOf: (clusterId: string) => readonly { readonly id: string; readonly name: string }[]
  readonly nameOf: (clusterId: string) => string
  readonly storeOf: (clusterId: string) => string | null
  readonly engineOf: (clusterId: string) => Pick<Engine, 'id' | 'loadLogs' | 'loadOperations'> | null
  /** The users as which Quorate polls the cluster. */
  readonly loginsOf?: (clusterId: string) => readonly string[]
  /** As its polls measure it, or else 0. */
  readonly clockOffsetMs: (clusterId: string, nodeId: string) => number
  readonly inspect: <Value>(
    clusterId: string,
    nodeId: string,
    signal: AbortSignal,
    read: (control: unknown) => Promise<Value>,
  ) => Promise<Value>
}

interface Member {
  readonly clusterId: string
  readonly nodeId: string
}

interface Part {
  readonly source: LogSource
  readonly entries: readonly LogEntry[]
}

const printable = (text: string): string => oneLine(redactMessage(truncate(text, 600)))

const sourceOf = (member: Member, { kind, name, problem, isTruncated, isCurrent }: RawLog): LogSource => ({
  ...member,
  kind,
  name: printable(name),
  isTruncated,
  ...(isCurrent && { isCurrent }),
  problem: problem && {
    code: problem.code,
    ...localize({
      message: mapText(textOf(problem, 'message'), printable),
      ...(problem.hint && { hint: mapText(textOf(problem, 'hint') ?? '', printable) }),
    }),
  },
})

/** Keeps the newest entries. One that two sources have, as after a rotation during the read, counts once. */
function merge(parts: readonly Part[], limit: number): LogExcerpt {
  const all = new Map(parts.flatMap(({ entries }) => entries.map((entry) => [entry.id, entry] as const)))
  const newest = [...all.values()].sort((one, other) => one.atMs - other.atMs).slice(-limit)
  let bytes = 0
  const entries = newest.slice(
    newest.findLastIndex((entry) => (bytes += Buffer.byteLength(JSON.stringify(entry))) > EXCERPT_BYTES_MAX) + 1,
  )
  const kept = new Set(entries.map(({ id }) => id))
  const sources = parts.map(({ source, entries: own }): [string, LogSource] => [
    JSON.stringify([source.clusterId, source.nodeId, source.kind, source.name]),
    { ...source, isTruncated: source.isTruncated || own.some(({ id }) => !kept.has(id)) },
  ])
  return { entries, sources: [...new Map(sources).values()] }
}

/**
 * A pooler's log is a source only where it complains, so that it never passes for the member's own. Its path was found
 * on the host, so lines of any other format stay unseen.
 */
function complaintsOf({ source, entries }: Part, { pooler }: EngineLogs): Part[] {
  const complaints = entries.filter(
    ({ program, severity }) => program === pooler?.program && severity !== 'info' && severity !== 'debug',
  )
  return complaints.length > 0 ? [{ source: { ...source, problem: null }, entries: complaints }] : []
}

export class Logs {
  readonly #ports: LogsPorts

  constructor(ports: LogsPorts) {
    this.#ports = ports
  }

  /** Returns the problem of a member that has neither host access nor a pod. */
  noHostProblem(clusterId: string): LogProblem {
    return noHost(this.#ports.nameOf(clusterId))
  }

  /** Never rejects: a source that fails or hangs is listed with its problem. */
  async read(query: LogQuery, cancelled: AbortSignal): Promise<LogExcerpt> {
    const { hosts, nowMs, membersOf, storeOf } = this.#ports
    const { clusterId, nodeId, limit = LOG_LIMITS.entries } = query
    const members =
      nodeId === undefined
        ? [clusterId, storeOf(clusterId) ?? []]
            .flat()
            .flatMap((each) => membersOf(each).map(({ id }) => ({ clusterId: each, nodeId: id })))
        : [{ clusterId, nodeId }]
    const deadline = new AbortController()
    const timer = setTimeout(() => deadline.abort(), LOG_LIMITS.timeoutMs)
    const signal = AbortSignal.any([cancelled, deadline.signal])
    setMaxListeners(0, signal)
    const reader = new HostReader(hosts, nowMs, signal)
    const parts = await Promise.all(members.map((member) => this.#readMember(member, query, reader, signal))).finally(
      () => clearTimeout(timer),
    )
    return merge(parts.flat(), limit)
  }

  async #readMember(member: Member, query: LogQuery, reader: HostReader, signal: AbortSignal): Promise<Part[]> {
    const { hosts, nowMs, engineOf, clockOffsetMs } = this.#ports
    const { clusterId, nodeId } = member
    const { sinceMs, untilMs = nowMs() + FUTURE_MS_MAX, grep = '', limit = LOG_LIMITS.entries } = query
    const engine = engineOf(clusterId)
    if (engine === null) return [{ source: sourceOf(member, unreadable('host', '', MANAGED)), entries: [] }]
    const format = (await engine.loadLogs?.())?.LOGS ?? { parsers: [] }
    const selection: Selection = {
      sinceMs,
      untilMs: untilMs < nowMs() ? untilMs : null,
      // Punctuation may be escaped in the source, and hosts fold only the case of ASCII.
      words: grep.toLowerCase().match(/[a-z\d\p{Lo}]+/gu) ?? [],
      bytesMax: Math.min(SOURCE_BYTES.max, Math.max(SOURCE_BYTES.min, limit * SOURCE_BYTES.perEntry)),
      skipsKernel: query.skipsKernel,
      anyOf: query.anyOf,
    }
    const toPart = async (log: RawLog): Promise<Part> => ({
      source: sourceOf(member, log),
      entries: await entriesOf(
        log,
        { ...member, program: engine.id, format, logins: this.#ports.loginsOf?.(clusterId) ?? [] },
        { clusterId, sinceMs, untilMs, grep, limit },
      ),
    })
    const places = hosts.placesOf(clusterId, nodeId)
    const loadLogList = async () => (await engine.loadOperations?.())?.OPERATIONS.facts?.logList
    const request: LogRequest = {
      selection,
      signal,
      offsetMs: clockOffsetMs(clusterId, nodeId),
      readOnHost: (service) => reader.read(service, selection, { pooler: format.pooler, loadLogList }),
    }
    const found = (await Promise.all(places.map((place) => place.readLogs(request)))).flat()
    const logs = found.filter(({ isOfPooler }) => !isOfPooler)
    if (places.length === 0) logs.push(unreadable('host', '', this.noHostProblem(clusterId)))
    // A unit's journal may hold nothing but what systemd says about it.
    const hasOwnLog = logs.some(
      ({ kind, problem, lines }) => (kind === 'file' && !problem) || lines.some(({ program }) => !program),
    )
    if (!hasOwnLog) logs.push(...(await this.#readServed(member, format, { ...selection, untilMs }, signal)))
    if (logs.every(({ kind }) => kind === 'kernel')) logs.push(unreadable('host', places[0]?.name ?? '', NO_SOURCE))
    const parts: Part[] = []
    for (const log of logs) parts.push(await toPart(log))
    for (const log of found.filter(({ isOfPooler }) => isOfPooler))
      parts.push(...complaintsOf(await toPart(log), format))
    return parts
  }

  async #readServed(
    { clusterId, nodeId }: Member,
    format: EngineLogs,
    selection: Selection,
    signal: AbortSignal,
  ): Promise<RawLog[]> {
    const serve = format.serve?.bind(format)
    if (serve === undefined) return []
    const offsetMs = this.#ports.clockOffsetMs(clusterId, nodeId)
    const { sinceMs, untilMs } = shifted(selection, offsetMs)
    const deadline = AbortSignal.timeout(SERVED_TIMEOUT_MS)
    try {
      const served = await this.#ports.inspect(clusterId, nodeId, AbortSignal.any([signal, deadline]), (control) =>
        serve(control, { sinceMs, untilMs: untilMs ?? Number.MAX_SAFE_INTEGER }),
      )
      return [{ ...served, kind: 'engine', name: '', problem: null, offsetMs }]
    } catch (error) {
      const hint = mapText(errorText(error), asSentence)
      const code = isDenial(error) ? 'permission' : 'unreachable'
      return [unreadable('engine', '', { code, ...localize({ message: t`The member did not return its log.`, hint }) })]
    }
  }
}
