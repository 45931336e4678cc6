/** The logs on a member's host: files, the journal, a container's output and the kernel's messages. */
import { posix } from 'node:path'
import type { LogProblem, LogSourceKind } from '#contract/logs'
import type { Service } from '#contract/operation-settings'
import { fail, localize, ok, t, type Failure, type Result, type Translations } from '#core/base'
import { missingLogPermission } from '#main/ssh/shell'
import { intercept } from '../../platform/seam'
import type { LogLine, PoolerLogs } from '../../engines/log-format'
import type { MemberHosts } from '../../hosts/member-hosts'
import { findCurrentLogs, NO_CURRENT_LOGS, type CurrentLogs } from '../../hosts/places/current-logs'
import { hostScript, isDated, isSameSeries, POOLER } from './host-script'
import {
  LINE_BYTES_MAX,
  shifted,
  terminationLine,
  unreadable,
  type RawLog,
  type Selection,
} from '../../hosts/places/log-source'

const CLOCK_TIMEOUT_MS = 6_000
const SCRIPT_TIMEOUT_MS = 20_000
/** A slower reading of the clock included connecting, and is repeated. */
const ROUND_TRIP_MS_MAX = 150

const SYSLOG = /^(?:\w{3} +\d+ [\d:.]+|[\d-]{10}T\S+) [a-z][\w.-]* ([\w./@-]+(?=\[)|kernel)(?:\[(\d+)\])?: /i
const JOURNAL = /^\d+\.\d+ (.+?)(?:\[(\d+)\])?: ?/

/** Removes the prefix that the source, not the program, wrote. */
export function unwrap(kind: LogSourceKind, atMs: number | null, whole: string): LogLine {
  if (kind === 'container') return { atMs, text: atMs === null ? whole : whole.replace(/^\S+ ?/, '') }
  const [prefix = '', name, pid] = (kind === 'file' ? null : JOURNAL.exec(whole)) ?? SYSLOG.exec(whole) ?? []
  const text = whole.slice(prefix.length)
  if (kind === 'kernel') return { atMs, program: 'kernel', text: text.replace(/^(?:[\d-]{10}T\S+|\[ *[\d.]+\]) /, '') }
  const program = (name === 'systemd' && pid === '1') || (name === 'kernel' && !pid) ? name : null
  // Syslog numbers the lines of an entry.
  const indented = prefix === '' ? text : text.replace(/^\[\d+-\d+\] (?:#011|\t)/, '\t')
  return { atMs, text: indented, ...(program && { program }), ...(pid && { pid: Number(pid) }) }
}

function problemOf(name: string, marks: ReadonlyMap<string, string>, errors: string): LogProblem | null {
  const [hint, absent] = [missingLogPermission(errors), marks.get('absent')]
  if (hint !== null || marks.has('denied'))
    return {
      code: 'permission',
      ...localize({ message: t`The SSH user lacks permission to read ${name}.`, ...(hint && { hint }) }),
    }
  if (absent !== undefined)
    return { code: 'missing', ...localize({ message: t`${absent} is not available on the host.` }) }
  if (marks.has('missing')) return { code: 'missing', ...localize({ message: t`${name} does not exist on the host.` }) }
  if (marks.has('irregular')) return { code: 'missing', ...localize({ message: t`${name} is not a regular file.` }) }
  if (marks.has('late'))
    return { code: 'failed', ...localize({ message: t`Quorate timed out before it could read ${name} to the end.` }) }
  if (!marks.has('failed') && errors === '') return null
  return { code: 'failed', ...localize({ message: t`Reading ${name} failed.` }), ...(errors && { hint: errors }) }
}

function parseSection(section: string, offsetMs: number): RawLog {
  const [heading = '', ...rows] = section.split('\n')
  const [word, ...words] = heading.split(' ')
  const [kind, name] = [word === POOLER ? 'file' : (word as LogSourceKind), words.join(' ')]
  const [lines, errors, marks] = [[] as LogLine[], [] as string[], new Map<string, string>()]
  let cutAtMs = -Infinity
  for (const row of rows) {
    const [, label, rest = ''] = /^(\d*(?= )|@\w+) ?([^]*)/.exec(row) ?? []
    if (label === undefined) errors.push(row)
    else if (label.startsWith('@')) marks.set(label.slice(1), rest)
    else {
      const line = unwrap(kind, label === '' ? null : Number(label), rest)
      // The journal splits a long line into several, which begin with whatever a client chose.
      if (kind !== 'journal' || Number(label) - cutAtMs > 100) lines.push(line)
      cutAtMs = kind === 'journal' && Buffer.byteLength(rest) >= LINE_BYTES_MAX ? Number(label) : -Infinity
    }
  }
  const [status, finishedAt = '', exitCode, isOom] = marks.get('state')?.split(' ') ?? []
  if (status === 'exited' || status === 'restarting') {
    const reason = isOom === 'true' ? 'OOMKilled' : exitCode === '0' ? 'Completed' : 'Error'
    lines.push(terminationLine(Date.parse(finishedAt), Number(exitCode), reason))
  }
  const complaints = errors.filter((row) => row !== '' && !/Broken pipe|^sudo: unable to (resolve|send)/.test(row))
  return {
    kind,
    name,
    lines,
    offsetMs,
    ...(word === POOLER && { isOfPooler: true }),
    problem: problemOf(name, marks, complaints.slice(0, 5).join('\n')),
    isTruncated: marks.has('truncated'),
    ...(marks.has('modified') && { modifiedAtMs: Number(marks.get('modified')) * 1_000 + 999 }),
  }
}

/** Adds the current logs. One replaces the earlier names of its own series, whose files are read with it. */
function withCurrentLogs(service: Service, { own }: CurrentLogs): Service {
  const others = (service.logFiles ?? []).filter((file) => !own.some((each) => isSameSeries(each, file)))
  return own.length === 0 ? service : { ...service, logFiles: [...others, ...own] }
}

/** A saved file that is gone is no problem if it was an earlier log: one with a date, or beside the current one. */
function withoutExpired(logs: readonly RawLog[]): RawLog[] {
  const folders = logs.flatMap(({ isCurrent, problem, name }) => (isCurrent && !problem ? posix.dirname(name) : []))
  const isExpired = ({ kind, name, problem }: RawLog): boolean =>
    kind === 'file' &&
    problem?.code === 'missing' &&
    folders.some((folder) => folder === posix.dirname(name) || isDated(posix.basename(name)))
  return logs.filter((log) => !isExpired(log))
}

const refusedLog = (file: string, message: Translations): RawLog =>
  unreadable('file', file, {
    code: 'permission',
    ...localize({ message, hint: t`If that is its log, add it to the member’s host access settings.` }),
  })

const refusedLogs = ({ foreign, unapproved }: CurrentLogs): RawLog[] => [
  ...foreign.map((file) =>
    refusedLog(
      file,
      t`The server says that it logs to ${file}, but that file does not belong to the owner of its data.`,
    ),
  ),
  ...unapproved.map((file) =>
    refusedLog(
      file,
      t`The server says that it logs to ${file}, but a file with such a name is read only after approval.`,
    ),
  ),
]

export interface HostLogFormat {
  readonly pooler?: PoolerLogs | undefined
  readonly loadLogList?: () => Promise<string | undefined>
}

/** Serves one query. The members of a host take turns, since an SSH server allows few sessions on a connection. */
export class HostReader {
  readonly #hosts: Pick<MemberHosts, 'read'>
  readonly #nowMs: () => number
  readonly #signal: AbortSignal
  /** By host: resolves to its clock's offset once it is free. */
  readonly #turns = new Map<string, Promise<Result<number>>>()

  constructor(hosts: Pick<MemberHosts, 'read'>, nowMs: () => number, signal: AbortSignal) {
    this.#hosts = hosts
    this.#nowMs = nowMs
    this.#signal = signal
  }

  read(service: Service, selection: Selection, { pooler, loadLogList }: HostLogFormat = {}): Promise<RawLog[]> {
    const key = JSON.stringify([service.host, service.sshConfig])
    const lost = (error: Failure): RawLog[] => [unreadable('host', service.host, { ...error, code: 'unreachable' })]
    const turn = this.#turns.get(key) ?? this.#measureOffset(service)
    const logs = turn.then(async (offset) => {
      if (!offset.ok) return lost(offset.error)
      const onHost = shifted(selection, offset.value)
      let current = NO_CURRENT_LOGS
      const ran = await intercept('host-logs', { service, selection: onHost }, async () => {
        current = await findCurrentLogs((script) => this.#outputOf(service, script), service, await loadLogList?.())
        const whole = withCurrentLogs(service, current)
        return this.#hosts.read(service, hostScript(whole, onHost, pooler), {
          signal: this.#signal,
          timeoutMs: SCRIPT_TIMEOUT_MS,
          charactersMax: selection.bytesMax * ((whole.logFiles?.length ?? 0) + 5),
        })
      })
      if (!ran.ok) return lost(ran.error)
      // Not `^` with the flag m, which also matches after a carriage return within a log's line.
      const sections = `\n${ran.value.output}`.split('\n@source ').slice(1)
      const read = sections
        .map((section) => parseSection(section, offset.value))
        .map((log): RawLog => (current.own.includes(log.name) ? { ...log, isCurrent: true } : log))
      return [...withoutExpired(read), ...refusedLogs(current)]
    })
    this.#turns.set(
      key,
      logs.then(() => turn),
    )
    return logs
  }

  async #outputOf(service: Service, script: string): Promise<string> {
    const ran = await this.#hosts.read(service, script, { signal: this.#signal })
    return ran.ok ? ran.value.output : ''
  }

  /** An offset that the round trip can explain counts as none: synchronised clocks are better than this measurement. */
  async #measureOffset(service: Service, mayRepeat = true): Promise<Result<number>> {
    const sentAtMs = this.#nowMs()
    const ran = await this.#hosts.read(service, 'date +%s.%N', { signal: this.#signal, timeoutMs: CLOCK_TIMEOUT_MS })
    const receivedAtMs = this.#nowMs()
    if (!ran.ok) return ran
    if (mayRepeat && receivedAtMs - sentAtMs > ROUND_TRIP_MS_MAX) return this.#measureOffset(service, false)
    const atMs = Math.floor(Number.parseFloat(ran.value.output) * 1_000)
    if (!Number.isSafeInteger(atMs)) return fail('bad-answer', t`The host did not report its time.`)
    const resolutionMs = /\.\d/.test(ran.value.output) ? 1 : 1_000
    return ok(atMs + resolutionMs >= sentAtMs && atMs <= receivedAtMs ? 0 : atMs - receivedAtMs)
  }
}
