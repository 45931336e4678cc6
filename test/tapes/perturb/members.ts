/** What a tape proves about its hosts and members, whatever a console makes of it. Pure. */
import type { Service } from '#contract/operation-settings'
import type { LogLine, Sample, Tape } from '../tape'

/** A member that takes longer may be frozen. */
const PROMPT_MS = 500
const HANG_MS = 3_000

export interface Cluster {
  readonly name: string
  /** By each name and address that a member may have. */
  readonly members: Readonly<Record<string, { readonly service: Service }>>
}

export interface Log {
  readonly host: string
  readonly file: string
  readonly lines: readonly LogLine[]
}

export const clustersOf = ({ setup }: Tape): readonly Cluster[] =>
  'clusters' in setup ? (setup.clusters as readonly Cluster[]) : []

export const withClusters = (tape: Tape, clusters: readonly object[]): Tape => ({
  ...tape,
  setup: { ...tape.setup, clusters },
})

const servicesOf = (tape: Tape): [string, Service][] =>
  clustersOf(tape).flatMap(({ members }) =>
    Object.entries(members).map(([name, { service }]): [string, Service] => [name, service]),
  )

/** Returns the host of a member's name or address. Anything else stands for itself. */
export const hostOf = (tape: Tape, name: string): string =>
  servicesOf(tape).find(([each]) => each === name)?.[1].host ?? name

export const hostsOf = (tape: Tape): string[] => [
  ...new Set(Object.values(clustersOf(tape)[0]?.members ?? {}).map(({ service }) => service.host)),
]

/** Returns the logs of the first cluster, which has the fault. Another on its hosts fails in its own way. */
export function logsOf(tape: Tape): Log[] {
  const [own = [], ...others] = clustersOf(tape).map(({ members }) =>
    Object.values(members).flatMap(({ service }) => service.logFiles ?? []),
  )
  // A twin has the same logs.
  const foreign = others.filter((files) => files.some((file) => !own.includes(file))).flat()
  return hostsOf(tape).flatMap((host) =>
    Object.entries(tape.logs[host] ?? {}).flatMap(([file, lines]) =>
      lines.length > 0 && !foreign.includes(file) ? { host, file, lines } : [],
    ),
  )
}

/** Replaces or adds a log. Null removes it. */
export function withLog(tape: Tape, { host, file }: Omit<Log, 'lines'>, lines: readonly LogLine[] | null): Tape {
  const { [file]: _replaced, ...others } = tape.logs[host] ?? {}
  return { ...tape, logs: { ...tape.logs, [host]: lines === null ? others : { ...tape.logs[host], [file]: lines } } }
}

export const timeOf = ([writtenMs, stampMs]: LogLine): number => stampMs ?? writtenMs

/** Returns the index of the first entry after this time. Lines without a time stay with the entry that they follow. */
export function indexAfter(lines: readonly LogLine[], atMs: number): number {
  const at = lines.findIndex(
    (line, index) => timeOf(line) > atMs && (line[1] !== null || line[0] !== lines[index - 1]?.[0]),
  )
  return at < 0 ? lines.length : at
}

function samplesOn(tape: Tape, host: string, port?: number): Sample[] {
  return Object.entries(tape.samples).flatMap(([peer, requests]) => {
    const [, address = '', own] = /^(?:postgres|mysql|redis|mongodb|grpc|http) ([\d.]+):(\d+)$/.exec(peer) ?? []
    return hostOf(tape, address) === host && Number(own) === (port ?? Number(own)) ? Object.values(requests).flat() : []
  })
}

/** Returns the times at which the process on this port certainly ran. */
export const runningTimesOf = (tape: Tape, host: string, port: number): number[] =>
  samplesOn(tape, host, port)
    .filter(({ outcome, sentMs, endMs }) => outcome === 'replied' && endMs - sentMs < PROMPT_MS)
    .map(({ sentMs }) => sentMs)

/** True if a process on the host lost its connections or hung. `name` may be a member's, and may have a port. */
export function hasFailed(tape: Tape, name: string): boolean {
  const port = /:(\d+)$/.exec(name)?.[1]
  return samplesOn(tape, hostOf(tape, name), port === undefined ? undefined : Number(port)).some(
    ({ outcome, text, sentMs, endMs }) =>
      sentMs < tape.cues.end &&
      (outcome === 'broken' || text.includes('ECONNREFUSED') || (outcome === 'unanswered' && endMs - sentMs > HANG_MS)),
  )
}
