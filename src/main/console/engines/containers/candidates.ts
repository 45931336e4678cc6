/** Tells which engines a container may run, and on which ports. Pure. */
import type { Container } from '#main/docker'
import { valuesIn } from '../../hosts/detection/probe'
import type { HostSignature } from '../attach/discovery'
import type { EngineParser } from '../attach/parse-input'
import { HELPERS } from '../attach/pod-scan'

const PORTS_MAX = 6
const JOBS = /(^|[-_])(init|setup|seed|migrat|creat|job|test|bench|writer|connect|rest|registry|dashboards)/

export const CONTENTS_SCRIPT = String.raw`exec 2>/dev/null; cat /proc/net/tcp /proc/net/tcp6 | grep ' 0A '
for p in /proc/[0-9]*; do read -r name <$p/comm && printf 'process %s %s\n' "$name" "$(tr '\000\n' '  ' <$p/cmdline)"; done`

export interface Candidate {
  readonly parser: EngineParser
  readonly container: Container
  /** Likeliest first. */
  readonly ports: readonly number[]
  /** It counts as a member also if it does not respond. */
  readonly isServer: boolean
}

/** Without those on loopback, which no peer can reach. */
const listeningPortsIn = (contents: string): number[] =>
  Array.from(contents.matchAll(/^ *\d+: ([\dA-F]+):([\dA-F]{4}) /gm))
    .filter(([, address = '']) => !/7F$|^0{24}01000000$/.test(address))
    .map(([, , port = '']) => Number.parseInt(port, 16))
    .sort((one, other) => one - other)

const isProgram = ({ programs, command }: HostSignature, name: string, line: string): boolean =>
  programs.some((each) => (each.endsWith('*') ? name.startsWith(each.slice(0, -1)) : name === each)) &&
  command?.test(` ${line}`) !== false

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

/** For a container whose processes are unknown, or that has yet to start its server. */
function guess(container: Container, parsers: readonly EngineParser[]): Candidate[] {
  const line = container.command.join(' ')
  const names = `${imageNameOf(container)} ${container.service}`.toLowerCase()
  if (HELPERS.test(names)) return []
  // A word after an option or a verb is a user, a host or a directory.
  const programs = Array.from(line.matchAll(/(?:^|[;&\n]|\bexec|\.sh|entrypoint| -\w*c| --|su \S+)\s*(?=([^\s;]+))/g))
  const runs = (matches: (program: string) => boolean): boolean =>
    programs.some(([, word = '']) => matches(word.replace(/.*\//, '')))
  const isNamed = ({ engine, traces }: EngineParser): boolean =>
    [engine.id, ...(traces?.command ? [] : (traces?.programs ?? []))].some((each) => names.includes(each.slice(0, 5)))
  const started = parsers.filter(({ traces }) => traces && runs((program) => isProgram(traces, program, line)))
  const hinted = parsers.filter((each) => isNamed(each) || container.exposedPorts.includes(each.engine.defaultPort))
  return (started.length > 0 ? started : hinted).map((parser) => {
    const isClient = runs((program) => [...(parser.tool?.programs ?? []), 'sleep', 'tail'].includes(program))
    const isServer = started.length > 0 || (isNamed(parser) && !isClient && !JOBS.test(container.service))
    return { parser, container, isServer, ports: portsOf(parser, container, line, []) }
  })
}

/** `contents` is the output of `CONTENTS_SCRIPT`, or empty. */
export function candidatesIn(container: Container, contents: string, all: readonly EngineParser[]): Candidate[] {
  const parsers = all.filter(({ engine, traces }) => traces && engine.defaultSocket === undefined)
  const listening = listeningPortsIn(contents)
  const running = Array.from(contents.matchAll(/^process (\S+) (.*)/gm)).flatMap(([, name = '', line = '']) =>
    parsers
      .filter(({ traces }) => traces && isProgram(traces, name, line))
      .map((parser) => ({ parser, container, isServer: true, ports: portsOf(parser, container, line, listening) })),
  )
  const found = running.length + listening.length > 0 ? running : guess(container, parsers)
  const isManaged = ({ parser }: Candidate): boolean =>
    found.some((each) => each.parser.traces?.layout?.server === parser.traces)
  const own = found.filter((each) => each.ports.length > 0 && !isManaged(each))
  return [...new Map(own.map((each) => [`${each.parser.engine.id} ${each.ports[0]}`, each])).values()]
}
