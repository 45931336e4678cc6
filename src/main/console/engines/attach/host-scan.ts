/**
 * Scans a host for engines by process, listening port and configuration file, and confirms each by connecting to its
 * port. Changes nothing on the host, and needs no root.
 */
import { randomBytes } from 'node:crypto'
import * as v from 'valibot'
import type { DiscoveredEngine } from '#contract/attaching'
import { givenEndpointSchema, type ConnectionErrorCode } from '#contract/engines'
import { fail, joinHostPort, ok, t, type Result } from '#core/base'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import type { HostSignature } from './discovery'
import type { Engine } from '../engine'
import type { Shell, Tunnels } from '../ports'
import { detectEngine } from './detect-engine'
import { splitEndpoint } from '../connection/transport'
import { withTunnel } from '../connection/tunnel'
import type { EngineParser } from './parse-input'

const SCRIPT_TIMEOUT_MS = 30_000
const OUTPUT_CHARACTERS_MAX = 1024 * 1024
/**
 * The script truncates to these limits. They are applied again in case the host returns something else, because the
 * patterns are slow on long texts.
 */
const [COMMAND_CHARACTERS_MAX, LINE_CHARACTERS_MAX, LINES_MAX] = [16_000, 300, 40]
const PROCESSES_MAX = 32
/** The maximum number of ports tried per process. */
const PORTS_MAX = 6
const LOOPBACK = '127.0.0.1'
/** The process that publishes a container's port. Any user can read both ports in its command line. */
const PORT_PROXY = {
  programs: ['docker-proxy'],
  files: [],
  port: /-proto tcp -host-ip \S+ -host-port (\d+) -container-ip \S+ -container-port (\d+)/,
} satisfies HostSignature

/**
 * Returns a POSIX shell script that reads Linux's /proc. It skips forks with their parent's name, because some engines
 * fork for each client. A launcher's child has executed a program, which clears bit 64 of its flags. Only the lines
 * about ports are sent from each file.
 */
export const hostScanScript = (
  signature: readonly HostSignature[],
  marker: string,
): string => String.raw`exec 2>/dev/null </dev/null
LC_ALL=C; export LC_ALL
settings() { [ -f "$1" ] || return 0; printf 'file %s\n' "$1"; grep -iE '^[^#]*(port|listen)' "$1" | grep -viE '^[^=]*(jaas|password|user_)[^=]*=' | head -n ${LINES_MAX} | cut -c 1-${LINE_CHARACTERS_MAX} | sed 's/^/line /'; }
echo; echo ${marker}
for p in /proc/[0-9]*; do
  read -r name <"$p/comm" || continue
  case $name in ${signature.flatMap(({ programs }) => programs).join('|')}) ;; *) continue ;; esac
  uid= parent= above=
  while read -r key value rest; do case $key in PPid:) parent=$value ;; Uid:) uid=$value; break ;; esac; done <"$p/status"
  read -r above <"/proc/$parent/comm"
  read -r _ _ _ _ _ _ _ _ flags _ <"$p/stat" || continue
  [ "$above" = "$name" ] && [ $((flags & 64)) != 0 ] && continue
  words=$(tr '\000\n' '  ' <"$p/cmdline" | cut -c 1-${COMMAND_CHARACTERS_MAX})
  printf 'process %s %s %s\n' "$uid" "$name" "$words"
  ls -l "$p/fd" | sed -n 's/.*socket:\[\([0-9]*\)\]$/socket \1/p' | head -n 2000
  set -f
  for word in $(printf '%s\n' "$words" | sed -E 's/ -(D[a-z0-9]+\.|javaagent:)[^ ]*//g' | tr = ' '); do case $word in /*.conf|/*.cfg|/*.cnf|/*.yml|/*.yaml|/*.properties) settings "$word" ;; esac; done
  set +f
done
echo usual
for f in ${signature.flatMap(({ files }) => files).join(' ')}; do settings "$f"; done
cat /proc/net/tcp /proc/net/tcp6 | grep ' 0A ' | sed 's/^/listens /'
echo ${marker}`

interface File {
  readonly path: string
  text: string
}
interface Process {
  readonly uid: string
  readonly name: string
  readonly command: string
  readonly sockets: string[]
  readonly files: File[]
}
interface Listener {
  readonly host: string
  readonly port: number
  readonly uid: string
  readonly socket: string
}
interface ScanOutput {
  readonly processes: Process[]
  readonly files: File[]
  readonly listeners: Listener[]
}

/** The kernel prints each 32-bit word of an address in host byte order, which is assumed to be little-endian. */
function decodeProcAddress(hex: string): string {
  const bytes = Buffer.from(hex, 'hex').swap32()
  if (bytes.every((each) => each === 0)) return LOOPBACK
  if (bytes.length === 4 || bytes.toString('hex').startsWith(`${'0'.repeat(20)}ffff`))
    return bytes.subarray(-4).join('.')
  return new URL(`http://[${bytes.toString('hex').replace(/.{4}(?=.)/g, '$&:')}]`).hostname.slice(1, -1)
}

export function parseScanOutput(output: string): ScanOutput {
  const scan: ScanOutput = { processes: [], files: [], listeners: [] }
  let files = scan.files
  for (const line of output.split('\n')) {
    const [kind, ...words] = line.split(/ +/)
    const [uid = '', name = '', ...command] = words
    const listens = /^listens +\d+: ([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4}) \S+ 0A \S+ \S+ \S+ +(\d+) +\d+ (\d+)/.exec(
      line,
    )
    const file = files.at(-1)
    if (kind === 'process')
      scan.processes.push({
        uid,
        name,
        command: command.join(' ').slice(0, COMMAND_CHARACTERS_MAX),
        sockets: [],
        files: (files = []),
      })
    else if (kind === 'socket') scan.processes.at(-1)?.sockets.push(words.join(''))
    else if (kind === 'usual') files = scan.files
    else if (kind === 'file') files.push({ path: words.join(' '), text: '' })
    else if (kind === 'line' && file && file.text.split('\n').length <= LINES_MAX)
      file.text += `${words.join(' ').slice(0, LINE_CHARACTERS_MAX)}\n`
    else if (listens)
      scan.listeners.push({
        host: decodeProcAddress(listens[1] ?? ''),
        port: Number.parseInt(listens[2] ?? '', 16),
        uid: listens[3] ?? '',
        socket: listens[4] ?? '',
      })
  }
  return scan
}

/** A possible server. */
interface Candidate extends Pick<DiscoveredEngine, 'hasProcess' | 'file'> {
  readonly engine: Engine
  /** The addresses to try, likeliest first. */
  readonly places: readonly Pick<Listener, 'host' | 'port'>[]
  /** Tried before the addresses. */
  readonly socketFile?: string
}

const matchesGlob = (patterns: readonly string[], text: string): boolean =>
  patterns.some((each) => new RegExp(`^${each.replaceAll('.', String.raw`\.`).replaceAll('*', '.*')}$`).test(text))

export function findCandidates(
  engine: Engine,
  signature: HostSignature | undefined,
  { processes, files, listeners }: ScanOutput,
): readonly Candidate[] {
  const portsIn = (texts: readonly string[]): number[] =>
    texts.flatMap((text) =>
      signature ? [...text.matchAll(new RegExp(signature.port, 'gm'))].map((match) => Number(match[1])) : [],
    )
  const at = (ports: readonly number[], among: readonly Listener[]): Listener[] =>
    [...new Set(ports)].flatMap(
      (port) =>
        among.find((each) => each.port === port && each.host === LOOPBACK) ??
        among.find((each) => each.port === port) ??
        [],
    )
  const usual = files.filter(({ path }) => matchesGlob(signature?.files ?? [], path))
  const usualPorts = [...portsIn(usual.map(({ text }) => text)), engine.defaultPort]
  const published = processes.flatMap(({ command }) => {
    const [, outer, inner] = PORT_PROXY.port.exec(command) ?? []
    return outer === undefined ? [] : { outer: Number(outer), inner: Number(inner) }
  })
  const running = processes
    .filter(
      ({ name, command }) =>
        matchesGlob(signature?.programs ?? [], name) && signature?.command?.test(command) !== false,
    )
    .slice(0, PROCESSES_MAX)
    .map((process): Candidate => {
      // Without root, the sockets of another user's process are hidden. Any port of that user may then belong to it.
      const own = listeners.filter(({ socket, uid }) =>
        process.sockets.length > 0 ? process.sockets.includes(socket) : uid === process.uid,
      )
      const namedPorts = portsIn([process.command, ...process.files.map(({ text }) => text)])
      const named = at(namedPorts, own)
      const socketFile = signature?.socketFile?.exec(process.command)?.[1] ?? engine.defaultSocket
      if (socketFile !== undefined) return { engine, hasProcess: true, file: null, places: named, socketFile }
      // A process in a container has no listener on the host.
      const innerPorts = namedPorts.length > 0 ? namedPorts : usualPorts
      const outerPorts = published.flatMap(({ outer, inner }) => (innerPorts.includes(inner) ? outer : []))
      // Peer ports are not contacted if the client port is known.
      const places =
        named.length > 0 ? named : at([...usualPorts, ...own.map(({ port }) => port).sort((a, b) => a - b)], own)
      return {
        engine,
        hasProcess: true,
        file: process.files[0]?.path ?? null,
        places: [...places, ...at(outerPorts, listeners)],
      }
    })
  // A container hides its process; a system without /proc hides all ports too.
  const open =
    listeners.length === 0
      ? [...new Set(usualPorts)].slice(0, PORTS_MAX).map((port) => ({ host: LOOPBACK, port }))
      : at(usualPorts, listeners).slice(0, PORTS_MAX)
  const file = usual[0]?.path ?? null
  return [
    ...running,
    ...open.map((place) => ({ engine, hasProcess: false, file, places: [place] })),
    ...(running.length === 0 && file !== null ? [{ engine, hasProcess: false, file, places: [] }] : []),
  ]
}

/** Tries the ports sequentially, each once. */
async function confirmCandidates(
  engine: Engine,
  candidates: readonly Candidate[],
  tunnels: Tunnels,
): Promise<DiscoveredEngine[]> {
  const triedPorts = new Set<number>()
  const findings: DiscoveredEngine[] = []
  for (const { places, socketFile, hasProcess, file } of candidates) {
    let found: DiscoveredEngine = {
      engine: engine.id,
      endpoint: null,
      answers: false,
      isSecure: false,
      hasProcess,
      file,
    }
    const endpoints = places.flatMap(({ host, port }) => (triedPorts.has(port) ? [] : joinHostPort(host, port)))
    if (v.is(givenEndpointSchema, socketFile)) endpoints.unshift(socketFile)
    for (const [at, endpoint] of endpoints.slice(0, PORTS_MAX).entries()) {
      triedPorts.add(splitEndpoint(endpoint).port)
      const detection = await withTunnel(tunnels, endpoint, (tunnel) =>
        detectEngine(endpoint, { tls: null, tunnel }, [engine]),
      )
      // A port that requires a client certificate does not identify its engine. It is still offered, but only if it is
      // the likeliest port.
      if (detection.engine === null && !(detection.isSecure && at === 0)) continue
      found = { ...found, endpoint, answers: detection.engine !== null, isSecure: detection.isSecure }
      break
    }
    if (found.endpoint !== null || hasProcess || (places.length === 0 && findings.length === 0)) findings.push(found)
  }
  return findings
}

async function runScanScript(
  shell: Shell,
  signature: readonly HostSignature[],
): Promise<Result<string, ConnectionErrorCode>> {
  const marker = randomBytes(16).toString('hex')
  const started = await shell.run(hostScanScript(signature, marker))
  if (!started.ok) return started
  const { stream } = started.value
  let output = ''
  await withTimeoutOr(
    new Promise((resolve) => {
      stream
        .setEncoding('utf8')
        .on('error', resolve)
        .on('end', resolve)
        .on('close', resolve)
        .on('data', (part: string) => {
          output += part
          if (output.length > OUTPUT_CHARACTERS_MAX) resolve(null)
        })
    }),
    SCRIPT_TIMEOUT_MS,
    null,
  )
  stream.destroy()
  // A login script may print something first.
  const [, scriptOutput = '', after] = output.split(marker)
  return after === undefined
    ? fail(
        'refused',
        t`The host’s processes and ports could not be listed.`,
        t`Check that your user has a shell on that host, or enter the address manually.`,
      )
    : ok(scriptOutput)
}

export async function scanHost(
  shell: Shell,
  tunnels: Tunnels,
  parsers: readonly EngineParser[],
): Promise<Result<readonly DiscoveredEngine[], ConnectionErrorCode>> {
  const output = await runScanScript(
    shell,
    parsers.flatMap(({ traces: signature }) => signature ?? []),
  )
  if (!output.ok) return output
  const scan = parseScanOutput(output.value)
  const isHidden = ({ sockets }: Process): boolean => !scan.listeners.some(({ socket }) => sockets.includes(socket))
  const proxies = scan.processes.some(isHidden) ? await runScanScript(shell, [PORT_PROXY]) : null
  if (proxies?.ok) scan.processes.push(...parseScanOutput(proxies.value).processes)
  const findings = await Promise.all(
    parsers.map(({ engine, traces: signature }) =>
      confirmCandidates(engine, findCandidates(engine, signature, scan), tunnels),
    ),
  )
  const rankOf = ({ endpoint, hasProcess }: DiscoveredEngine): number => (endpoint === null ? (hasProcess ? 1 : 2) : 0)
  const all = findings.flat().sort((one, other) => rankOf(one) - rankOf(other))
  // An engine and its fork have the same programs and files, so only the better finding explains them.
  const areRelated = (one: string, other: string): boolean =>
    parsers.some(({ engine: { id, fork } }) => (id === one && fork === other) || (id === other && fork === one))
  return ok(
    all.filter(
      ({ engine, endpoint }, at) =>
        endpoint !== null || !all.slice(0, at).some((each) => areRelated(each.engine, engine)),
    ),
  )
}
