/** Tells which engines a container may run, and on which ports. Pure. */
import type { Container } from '#main/docker'
import { valuesIn } from '../../hosts/detection/probe'
import type { HostSignature } from '../attach/discovery'
import type { EngineParser } from '../attach/parse-input'
import { HELPERS } from '../attach/pod-scan'

const PORTS_MAX = 6
/** Like `HELPERS`, they greet as the server behind them. */
const PROXIES = /^(socat|nginx|envoy|traefik|caddy|pgpool|pgcat|odyssey|maxscale)|router$/
const JOBS = /(^|[-_])(init|setup|seed|migrat|creat|job|test|bench|writer|connect|rest|registry|dashboards)/

/**
 * Needs only a shell, and `cat` for the command lines, which end each word with NUL. The kernel lists listening sockets
 * first.
 */
export const CONTENTS_SCRIPT = String.raw`exec 2>/dev/null
for table in /proc/net/tcp /proc/net/tcp6; do
  while read -r number address _ state _; do
    case $state in 0A) echo "$number $address " ;; st) ;; *) break ;; esac
  done <$table
done
for p in /proc/[0-9]*; do read -r name <$p/comm && printf '\036%s\036' "$name" && cat $p/cmdline; done; :`

export interface Candidate {
  readonly parser: EngineParser
  readonly container: Container
  /** Likeliest first. */
  readonly ports: readonly number[]
  /** It counts as a member also if it does not respond. */
  readonly isServer: boolean
  /** The server that it would manage, which stands alone if this one does not respond. */
  readonly managed?: Candidate
}

interface Process {
  readonly name: string
  /** Empty if it is unknown. */
  readonly line: string
}

interface Contents {
  readonly listening: readonly number[]
  readonly processes: readonly Process[]
}

function processesIn(contents: string): Process[] {
  const [, ...fields] = contents.split('\x1e')
  return fields.flatMap((name, at) =>
    at % 2 === 0 ? { name, line: (fields[at + 1] ?? '').replaceAll('\0', ' ').replaceAll('\n', ' ').trim() } : [],
  )
}

/** Without those on loopback, which no peer can reach. */
const listeningPortsIn = (contents: string): number[] =>
  Array.from(contents.matchAll(/^ *\d+: ([\dA-F]+):([\dA-F]{4}) /gm))
    .filter(([, address = '']) => !/7F$|^0{24}01000000$/.test(address))
    .map(([, , port = '']) => Number.parseInt(port, 16))
    .sort((one, other) => one - other)

const hasName = ({ programs }: HostSignature, name: string): boolean =>
  programs.some((each) => (each.endsWith('*') ? name.startsWith(each.slice(0, -1)) : name === each))

const isProgram = (traces: HostSignature, name: string, line: string): boolean =>
  hasName(traces, name) && traces.command?.test(` ${line}`) !== false

const imageNameOf = ({ image }: Container): string => image.replace(/@.*|:[^/]*$/, '').replace(/.*\//, '')

function portsOf(parser: EngineParser, container: Container, line: string, listening: readonly number[]): number[] {
  const { engine, traces, image } = parser
  const { environment, exposedPorts } = container
  const configured = image?.ports?.(environment, line)
  if (configured?.length === 0) return []
  const variables = Array.from(environment, ([name, value]) => `${name}=${value}`).join('\n')
  const named = valuesIn(` ${line}\n${variables}`, traces?.port).map(Number)
  const likely = [...(configured ?? named), engine.defaultPort, ...exposedPorts]
  const open = [...likely.filter((each) => listening.includes(each)), ...listening]
  // On the machine's network, the other listeners belong to anybody.
  const isOwnNetwork = !/^(host$|container:)/.test(container.networkMode)
  return [...new Set(!isOwnNetwork ? likely.slice(0, 1) : open.length > 0 ? open : likely)].slice(0, PORTS_MAX)
}

/** For a container whose processes are unknown or match no engine, or that has yet to start its server. */
function guess(
  container: Container,
  parsers: readonly EngineParser[],
  { listening, processes }: Contents,
): Candidate[] {
  const line = container.command.join(' ')
  const listeners = listening.length > 0 ? processes.map(({ name }) => name) : []
  const names = [imageNameOf(container), container.service, ...listeners].join(' ').toLowerCase()
  if (HELPERS.test(names) || listeners.some((name) => PROXIES.test(name))) return []
  // A word after an option or a verb is a user, a host or a directory.
  const programs = Array.from(line.matchAll(/(?:^|[;&\n]|\bexec|\.sh|entrypoint| -\w*c| --|su \S+)\s*(?=([^\s;]+))/g))
  const runs = (matches: (program: string) => boolean): boolean =>
    programs.some(([, word = '']) => matches(word.replace(/.*\//, '')))
  const isNamed = ({ engine, traces }: EngineParser): boolean =>
    [engine.id, ...(traces?.command ? [] : (traces?.programs ?? []))].some((each) => names.includes(each.slice(0, 5)))
  const started = parsers.filter(({ traces }) => traces && runs((program) => isProgram(traces, program, line)))
  // An unknown program at an engine's port may be a proxy, which greets like the server behind it.
  const isAtPort = ({ engine }: EngineParser): boolean =>
    listening.length === 0 && container.exposedPorts.includes(engine.defaultPort)
  const hinted = parsers.filter((each) => isNamed(each) || isAtPort(each))
  return (started.length > 0 ? started : hinted).map((parser) => {
    const isClient = runs((program) => [...(parser.tool?.programs ?? []), 'sleep', 'tail'].includes(program))
    const isServer = started.length > 0 || (isNamed(parser) && !isClient && !JOBS.test(container.service))
    const ports = portsOf(parser, container, line, listening)
    return { parser, container, isServer: isServer && listening.length === 0, ports }
  })
}

/** `contents` is the output of `CONTENTS_SCRIPT`, or empty. */
export function candidatesIn(container: Container, contents: string, all: readonly EngineParser[]): Candidate[] {
  const parsers = all.filter(({ engine, traces }) => traces && engine.defaultSocket === undefined)
  const [listening, processes] = [listeningPortsIn(contents), processesIn(contents)]
  const running = processes.flatMap(({ name, line: own }) =>
    parsers.flatMap((parser) => {
      const line = own || container.command.join(' ')
      const isServer = parser.traces !== undefined && isProgram(parser.traces, name, line)
      // Without its command line, only the greeting tells what an interpreter runs.
      const mayBe = own === '' && listening.length > 0 && parser.traces !== undefined && hasName(parser.traces, name)
      return isServer || mayBe
        ? { parser, container, isServer, ports: portsOf(parser, container, line, listening) }
        : []
    }),
  )
  const found = running.length > 0 ? running : guess(container, parsers, { listening, processes })
  const manages = (manager: Candidate, { parser }: Candidate): boolean =>
    manager.parser.traces?.layout?.server === parser.traces
  const usable = found.filter(({ ports }) => ports.length > 0)
  const own = usable
    .filter((each) => !usable.some((manager) => manages(manager, each)))
    .map((each) => {
      const managed = usable.find((other) => manages(each, other))
      return managed && !each.isServer ? { ...each, managed } : each
    })
  const certainLast = own.toSorted((one, other) => Number(one.isServer) - Number(other.isServer))
  return [...new Map(certainLast.map((each) => [`${each.parser.engine.id} ${each.ports[0]}`, each])).values()]
}
