/**
 * What runs on a host: engines are found by process, listening port and configuration file, and confirmed by asking the
 * port. Nothing is changed there, and no root is needed.
 */
import { randomBytes } from 'node:crypto'
import type { Finding } from '../../../contract/attaching'
import type { ReachCode } from '../../../contract/reach'
import { fail, ok, type Result } from '../../../core/base'
import { orAfter } from '../time/or-after'
import type { Traces } from './at-hand'
import type { Engine } from './engine'
import { endpointAt } from './membership'
import type { Shell, Tunnels } from './ports'
import { recognise } from './recognise'
import { throughTunnel } from './through'
import type { Reader } from './understand'

const SCRIPT_TIMEOUT_MS = 30_000
const OUTPUT_CHARACTERS_MAX = 1024 * 1024
/** The script cuts as much. They hold also for a host that answers something else: patterns take long on long texts. */
const [COMMAND_CHARACTERS_MAX, LINE_CHARACTERS_MAX, LINES_MAX] = [16_000, 300, 40]
const PROCESSES_MAX = 32
/** Ports of one process that are tried. */
const PORTS_MAX = 6
const HERE = '127.0.0.1'

/**
 * For the POSIX shell; reads Linux's /proc. Children of a process of the same name are passed over, as some engines
 * fork for each client. Of a file only the lines about ports leave the host.
 */
export const surveyScript = (traces: readonly Traces[], mark: string): string => String.raw`exec 2>/dev/null </dev/null
LC_ALL=C; export LC_ALL
settings() { [ -f "$1" ] || return 0; printf 'file %s\n' "$1"; grep -iE '^[^#]*(port|listen)' "$1" | head -n ${LINES_MAX} | cut -c 1-${LINE_CHARACTERS_MAX} | sed 's/^/line /'; }
echo; echo ${mark}
for p in /proc/[0-9]*; do
  read -r name <"$p/comm" || continue
  case $name in ${traces.flatMap(({ programs }) => programs).join('|')}) ;; *) continue ;; esac
  uid= parent= above=
  while read -r key value rest; do case $key in PPid:) parent=$value ;; Uid:) uid=$value; break ;; esac; done <"$p/status"
  read -r above <"/proc/$parent/comm"
  [ "$above" = "$name" ] && continue
  words=$(tr '\000\n' '  ' <"$p/cmdline" | cut -c 1-${COMMAND_CHARACTERS_MAX})
  printf 'process %s %s %s\n' "$uid" "$name" "$words"
  ls -l "$p/fd" | sed -n 's/.*socket:\[\([0-9]*\)\]$/socket \1/p' | head -n 2000
  set -f
  for word in $(printf '%s\n' "$words" | tr = ' '); do case $word in /*.conf|/*.cfg|/*.cnf|/*.yml|/*.yaml) settings "$word" ;; esac; done
  set +f
done
echo usual
for f in ${traces.flatMap(({ files }) => files).join(' ')}; do settings "$f"; done
cat /proc/net/tcp /proc/net/tcp6 | grep ' 0A ' | sed 's/^/listens /'
echo ${mark}`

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
interface Seen {
  readonly processes: Process[]
  readonly files: File[]
  readonly listeners: Listener[]
}

/** The kernel writes each 32 bits of an address in the machine's order, which is taken to be little-endian. */
function hostOf(hex: string): string {
  const bytes = Buffer.from(hex, 'hex').swap32()
  if (bytes.every((each) => each === 0)) return HERE
  if (bytes.length === 4 || bytes.toString('hex').startsWith(`${'0'.repeat(20)}ffff`))
    return bytes.subarray(-4).join('.')
  return new URL(`http://[${bytes.toString('hex').replace(/.{4}(?=.)/g, '$&:')}]`).hostname.slice(1, -1)
}

export function seenIn(output: string): Seen {
  const seen: Seen = { processes: [], files: [], listeners: [] }
  let files = seen.files
  for (const line of output.split('\n')) {
    const [kind, ...words] = line.split(/ +/)
    const [uid = '', name = '', ...command] = words
    const listens = /^listens +\d+: ([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4}) \S+ 0A \S+ \S+ \S+ +(\d+) +\d+ (\d+)/.exec(
      line,
    )
    const file = files.at(-1)
    if (kind === 'process')
      seen.processes.push({
        uid,
        name,
        command: command.join(' ').slice(0, COMMAND_CHARACTERS_MAX),
        sockets: [],
        files: (files = []),
      })
    else if (kind === 'socket') seen.processes.at(-1)?.sockets.push(words.join(''))
    else if (kind === 'usual') files = seen.files
    else if (kind === 'file') files.push({ path: words.join(' '), text: '' })
    else if (kind === 'line' && file && file.text.split('\n').length <= LINES_MAX)
      file.text += `${words.join(' ').slice(0, LINE_CHARACTERS_MAX)}\n`
    else if (listens)
      seen.listeners.push({
        host: hostOf(listens[1] ?? ''),
        port: Number.parseInt(listens[2] ?? '', 16),
        uid: listens[3] ?? '',
        socket: listens[4] ?? '',
      })
  }
  return seen
}

/** One server, perhaps. */
interface Lead extends Pick<Finding, 'hasProcess' | 'file'> {
  readonly engine: Engine
  /** The likeliest first. */
  readonly places: readonly Pick<Listener, 'host' | 'port'>[]
}

const fits = (patterns: readonly string[], text: string): boolean =>
  patterns.some((each) => new RegExp(`^${each.replaceAll('.', String.raw`\.`).replaceAll('*', '.*')}$`).test(text))

export function leadsOf(
  engine: Engine,
  traces: Traces | undefined,
  { processes, files, listeners }: Seen,
): readonly Lead[] {
  const portsIn = (texts: readonly string[]): number[] =>
    texts.flatMap((text) =>
      traces ? [...text.matchAll(new RegExp(traces.port, 'gm'))].map((match) => Number(match[1])) : [],
    )
  const at = (ports: readonly number[], among: readonly Listener[]): Listener[] =>
    [...new Set(ports)].flatMap(
      (port) =>
        among.find((each) => each.port === port && each.host === HERE) ??
        among.find((each) => each.port === port) ??
        [],
    )
  const usual = files.filter(({ path }) => fits(traces?.files ?? [], path))
  const usualPorts = [...portsIn(usual.map(({ text }) => text)), engine.defaultPort]
  const running = processes
    .filter(({ name, command }) => fits(traces?.programs ?? [], name) && traces?.command?.test(command) !== false)
    .slice(0, PROCESSES_MAX)
    .map((process): Lead => {
      // Without root, the sockets of another user's process are not shown. Then any port of that user may be its own.
      const own = listeners.filter(({ socket, uid }) =>
        process.sockets.length > 0 ? process.sockets.includes(socket) : uid === process.uid,
      )
      const named = at(portsIn([process.command, ...process.files.map(({ text }) => text)]), own)
      // Ports between members are left alone as long as the one for clients is known.
      const places =
        named.length > 0 ? named : at([...usualPorts, ...own.map(({ port }) => port).sort((a, b) => a - b)], own)
      return { engine, hasProcess: true, file: process.files[0]?.path ?? null, places }
    })
  // A container hides its process; a system without /proc hides all ports too.
  const open =
    listeners.length === 0
      ? [...new Set(usualPorts)].slice(0, PORTS_MAX).map((port) => ({ host: HERE, port }))
      : at(usualPorts, listeners).slice(0, PORTS_MAX)
  const file = usual[0]?.path ?? null
  return [
    ...running,
    ...open.map((place) => ({ engine, hasProcess: false, file, places: [place] })),
    ...(running.length === 0 && file !== null ? [{ engine, hasProcess: false, file, places: [] }] : []),
  ]
}

/** Asks one port after the other, each once. */
async function confirm(engine: Engine, leads: readonly Lead[], tunnels: Tunnels): Promise<Finding[]> {
  const asked = new Set<number>()
  const findings: Finding[] = []
  for (const { places, hasProcess, file } of leads) {
    let found: Finding = { engine: engine.id, endpoint: null, answers: false, isSecure: false, hasProcess, file }
    for (const [at, { host, port }] of places
      .filter((each) => !asked.has(each.port))
      .slice(0, PORTS_MAX)
      .entries()) {
      asked.add(port)
      const endpoint = endpointAt(host, port)
      const answering = await throughTunnel(tunnels, endpoint, (tunnel) =>
        recognise(endpoint, { tls: null, tunnel }, [engine]),
      )
      // A port that wants a client certificate does not say who it is. Only the likeliest is offered all the same.
      if (answering.engine === null && !(answering.isSecure && at === 0)) continue
      found = { ...found, endpoint, answers: answering.engine !== null, isSecure: answering.isSecure }
      break
    }
    if (found.endpoint !== null || hasProcess || (places.length === 0 && findings.length === 0)) findings.push(found)
  }
  return findings
}

async function outputOf(shell: Shell, traces: readonly Traces[]): Promise<Result<string, ReachCode>> {
  const mark = randomBytes(16).toString('hex')
  const started = await shell.run(surveyScript(traces, mark))
  if (!started.ok) return started
  const { stream } = started.value
  let output = ''
  await orAfter(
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
  const [, said = '', after] = output.split(mark)
  return after === undefined
    ? fail(
        'refused',
        'The host did not list its processes and ports.',
        'Check that your user has a shell there, or type the address.',
      )
    : ok(said)
}

export async function survey(
  tunnels: Tunnels,
  readers: readonly Reader[],
): Promise<Result<readonly Finding[], ReachCode>> {
  const reached = await tunnels.reach()
  const output = reached.ok
    ? await outputOf(
        reached.value,
        readers.flatMap(({ traces }) => traces ?? []),
      )
    : reached
  if (!output.ok) return output
  const seen = seenIn(output.value)
  const findings = await Promise.all(
    readers.map(({ engine, traces }) => confirm(engine, leadsOf(engine, traces, seen), tunnels)),
  )
  const rankOf = ({ endpoint, hasProcess }: Finding): number => (endpoint === null ? (hasProcess ? 1 : 2) : 0)
  return ok(findings.flat().sort((one, other) => rankOf(one) - rankOf(other)))
}
