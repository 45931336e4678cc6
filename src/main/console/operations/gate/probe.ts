/** The script by which the gate reads a host, and its output. It only reads. Pure. */
import type { ProcessSignature } from '#core/host'
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { socketUnitsIn } from '#main/ssh/socket-units'
import { HAS_ADDRESS } from '../repair/shell'
import type { HostReading, Server, Volume } from './situation'

const PROCESSES_MAX = 300

export interface Question {
  readonly addresses: readonly string[]
  /** The result of `socketsScript`. */
  readonly sockets: string
  readonly paths: readonly string[]
  /** By engine id. Empty if processes do not matter. */
  readonly signatures: ReadonlyMap<string, ProcessSignature>
}

/** A path that does not exist yet is on the volume of its nearest ancestor. */
const VOLUME = String.raw`volume() {
  set -- sh -c 'p=$2; until [ -e "$p" ]; do p=$(dirname "$p"); done
    echo "volume $1 $(stat -Lc %d "$p") $(stat -fc "%S %b %a" "$p")"' sh "$1" "$2"
  as_reader "$6" "$@" || "$@"
}`

/** A child of the same name is a fork. Command lines may hold secrets, so they are matched on the host. */
function processes(signatures: Question['signatures']): string {
  const cases = [...signatures].map(([kind, { programs, command }]) => {
    const matches = command ? `tr '\\000' ' ' </proc/$pid/cmdline | grep -qE ${shellQuote(command.source)} && ` : ''
    return `  case $name in ${programs.join('|')}) ${matches}echo "server $pid $name ${kind}" ;; esac`
  })
  return `[ -r /proc/1/status ] && echo sees-processes
grep -shE '^(Name|State|Pid|PPid):' /proc/[0-9]*/status | awk '{ field[$1] = $2 }
  $1 == "PPid:" && field["State:"] != "Z" { name[field["Pid:"]] = field["Name:"]; parent[field["Pid:"]] = $2 }
  END { for (p in parent) if (name[parent[p]] != name[p]) print p, name[p] }' | while read -r pid name; do
${cases.join('\n')}
done | head -n ${PROCESSES_MAX}`
}

export const probeScript = ({ addresses, sockets, paths, signatures }: Question): string =>
  [
    'exec 2>/dev/null; cd /',
    ...(signatures.size > 0 ? [processes(signatures)] : []),
    ...(paths.length > 0 ? [PRIVILEGES, VOLUME] : []),
    ...paths.map((path, i) => `volume ${i} ${shellQuote(path)}`),
    sockets,
    HAS_ADDRESS,
    ...addresses.map((address, i) => `has_address ${shellQuote(address || '-')} && echo has ${i}`),
    ':',
  ].join('\n')

/** Each attached member that may run accounts for one process of its engine, and for the server that this starts. */
function unattachedIn(output: string, { signatures }: Question, attached: readonly Server[]): string[] {
  const lines = Array.from(output.matchAll(/^server (\d+) ([\w.-]+) (\w+)$/gm), ([, pid, program = '', kind]) => ({
    pid,
    program,
    kind,
  }))
  const left = new Map(lines.map(({ pid, program }) => [pid, program]))
  const take = (matches: (line: (typeof lines)[number]) => boolean): boolean =>
    left.delete(lines.find((each) => left.has(each.pid) && matches(each))?.pid)
  for (const { kind } of attached.filter(({ state }) => state !== 'down')) {
    take((each) => each.kind === kind)
    take(({ program }) => signatures.get(kind)?.layout?.server?.programs.includes(program) === true)
  }
  return [...left.values()]
}

export function parseProbe(output: string, question: Question, attached: readonly Server[]): HostReading {
  const lines = output.split('\n')
  const volumes = new Map<string, Volume>()
  for (const [, at, device = '', size, total, free] of output.matchAll(/^volume (\d+) (\d+) (\d+) (\d+) (\d+)$/gm))
    volumes.set(question.paths[Number(at)] ?? '', {
      device,
      bytes: Number(size) * Number(total),
      freeBytes: Number(size) * Number(free),
    })
  return {
    addresses: question.addresses.filter((_, i) => lines.includes(`has ${i}`)),
    sockets: socketUnitsIn(output),
    volumes,
    unattached: lines.includes('sees-processes') ? unattachedIn(output, question, attached) : null,
  }
}
