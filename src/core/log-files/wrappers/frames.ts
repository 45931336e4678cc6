/** What a wrapper puts around a program's line, and the frames that mark their own end, whatever the line is. */
import { stampOf, type Stamp } from '../stamps'

export interface Framed {
  readonly text: string
  /** The host, service or pod. */
  readonly member?: string | undefined
  /** It counts only if the file has several members, since it may be the same for all. */
  readonly isGuess?: boolean | undefined
  /** The file or stream that the line was taken from. */
  readonly path?: string | undefined
  readonly stamp?: Stamp | null | undefined
  /** The name under which a program has logged to syslog. */
  readonly tag?: string | undefined
  /** A container runtime has split the line, and the next frame of the same `stream` continues it. */
  readonly isPartial?: boolean | undefined
  readonly stream?: string | undefined
  /** Set if the line is not the engine's. */
  readonly program?: 'systemd' | 'kernel' | 'runtime' | undefined
}

/** Removes one wrapper. Returns null for a line without it. */
export type Unframe = (line: string) => Framed | null

const SERVICE = /^(?:([a-z][\w.-]{0,99}) +\||\[pod\/([\w.-]{1,253})\/[\w-]+\])(?: |$)/i
const EXITED = /^([\w.-]{1,100}) exited with code (\d+)/
/** Engines print at most microseconds. Before the name of a stream, a time may have any precision. */
const RUNTIME_TIME =
  /^[\d-]{10}T[\d:]{8}(?:(?:\.\d{1,9})?(?:Z|[+-][\d:]+) (std(?:out|err)) ([FP])|\.\d{7,9}(?:Z|[+-][\d:]+))(?: |$)/
const JOURNAL =
  /^(\w{3} +\d+ [\d:.]+|[\d-]{10}T\S+|\w{3} [\d-]{10} [\d:]+ \S+|\d{10}\.\d+) (?:([a-z\d][\w.-]{0,99}) )?(?:([\w./@()-]+)\[\d+\]|(kernel)):(?: |$)/i
/** Syslog numbers the lines of an entry, and escapes tabs. */
const NUMBERED = /^\[\d+-\d+\] (#011)?/

const TAG_CHARACTERS_MAX = 32

export function writerOf(name: unknown): Pick<Framed, 'tag' | 'program'> {
  if (name === 'systemd' || name === 'kernel') return { program: name }
  return typeof name === 'string' ? { tag: name.slice(0, TAG_CHARACTERS_MAX) } : {}
}

/** Syslog's header, and the prefixes of container runtimes. The line behind them need not have a time. */
export const unframeStandard: Unframe = (line) => {
  const journal = JOURNAL.exec(line)
  if (journal) {
    const [prefix, time = '', member, name, kernel] = journal
    const text = line.slice(prefix.length).replace(NUMBERED, (_all, tab) => (tab ? '\t' : ''))
    return { text, member, stamp: stampOf(time), ...writerOf(name ?? kernel) }
  }
  const [prefix = '', service, pod] = SERVICE.exec(line) ?? []
  const [time = '', stream, part] = RUNTIME_TIME.exec(line.slice(prefix.length)) ?? []
  if (prefix || time) {
    const text = line.slice(prefix.length + time.length)
    return { text, member: service ?? pod, stamp: stampOf(time), stream, isPartial: part === 'P' }
  }
  const [, member, exitCode] = EXITED.exec(line) ?? []
  if (member === undefined) return null
  const text = JSON.stringify({ level: exitCode === '0' ? 'info' : 'error', msg: 'Container terminated', exitCode })
  return { text, member, program: 'runtime' }
}

/** How programs begin an entry: with a time, which a bracket, a process ID or a letter may precede. */
const DATED = new RegExp(
  [
    /(?:\[|\[\d+\] (?=\d{4}\/)|time="|raft ?)?2\d{3}[-/]\d\d[-/]\d\d[T ] ?\d\d?:\d\d/,
    /\d+:(?:[XCSM] \d|signal-handler)/,
    /(?:[IWEF]\d{4}|\d{6}) +\d\d?:\d\d:/,
    /(?:[A-Z][a-z]{2} ){1,2} ?\d\d? \d\d:\d\d:/,
    /\{ ?"/,
  ]
    .map(({ source }) => `^${source}`)
    .join('|'),
)
const LEVELLED = /^\[?(?:LOG|INFO|NOTICE|WARN(?:ING)?|ERROR|FATAL|PANIC|CRITICAL|DETAIL|HINT|STATEMENT)[\]:]/i

export const beginsDated = (text: string): boolean => DATED.test(text)
export const beginsEntry = (text: string): boolean => DATED.test(text) || LEVELLED.test(text)

/** A client's statement has fewer lines, as a server logs it. */
const AFTER_PLAIN = { countMin: 50, ratioMin: 4 }

/**
 * Tells whether the framed lines of a sample are a wrapper's. After a program's own entries, they may be lines of a
 * client's text instead.
 */
export function isWrapper(lines: readonly string[], isFramed: readonly boolean[]): boolean {
  const plain = lines.flatMap((line, at) => (!isFramed[at] && beginsEntry(line) ? at : []))
  const count = isFramed.filter(Boolean).length
  return (plain[0] ?? Infinity) < isFramed.indexOf(true)
    ? count >= Math.max(AFTER_PLAIN.countMin, AFTER_PLAIN.ratioMin * plain.length)
    : count > plain.length
}
