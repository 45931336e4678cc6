/** Finds where proxies and poolers listen, on a host or in a Compose project. Pure. */
import { isLoopbackHost } from '#contract/loopback'
import type { EntrySuggestion } from '#contract/setup'
import { joinHostPort } from '#core/base'
import { isRunning, type Container } from '#main/docker'
import { factsOf, listenersOf } from '../../hosts/detection/probe'

const PROGRAMS = [
  'haproxy',
  'pgbouncer',
  'pgpool',
  'pgcat',
  'odyssey',
  'proxysql',
  'maxscale',
  'nutcracker',
  'predixy',
  'envoy',
]
const [LISTENERS_MAX, PROCESSES_MAX, SOCKETS_MAX] = [500, 64, 200]
/** Lower ports belong to SSH, mail and the web. */
const PORT_MIN = 1_024

/** Needs no privileges, and reads no configuration. A process opens its listeners first, so they have low numbers. */
export const LISTENERS_SCRIPT = String.raw`exec 2>/dev/null
cat /proc/net/tcp /proc/net/tcp6 | awk '$4 == "0A" { print "listens", $2, $8, $10 }' | head -n ${LISTENERS_MAX}
for p in /proc/[0-9]*; do
  read -r name <$p/comm || continue
  case $name in ${PROGRAMS.join('|')}) ;; *) continue ;; esac
  echo proxy $name $(awk '$1 == "Uid:" { print $2 }' $p/status) $(ls -l $p/fd |
    sed -n 's/.*socket:\[\([0-9]*\)\]$/\1/p' | sort -n | head -n ${SOCKETS_MAX})
done | head -n ${PROCESSES_MAX}`

/** `host` is how the members on that host are reached, and `memberPorts` are theirs. */
export function proxiesOnHost(output: string, host: string, memberPorts: readonly number[]): EntrySuggestion[] {
  const facts = factsOf(output)
  const proxies = facts('proxy')
    .slice(0, PROCESSES_MAX)
    .map((line) => line.split(' '))
    .flatMap(([program = '', uid, ...sockets]) => (PROGRAMS.includes(program) ? { program, uid, sockets } : []))
  return listenersOf({ facts })
    .slice(0, LISTENERS_MAX)
    .filter(({ port }) => port >= PORT_MIN && !memberPorts.includes(port))
    .flatMap(({ ip, port, uid, socket }) => {
      // Without root, the sockets of another user's process are hidden. Any port of that user may then belong to it.
      const owner =
        proxies.find(({ sockets }) => sockets.includes(socket)) ??
        proxies.find((each) => each.sockets.length === 0 && each.uid === uid)
      if (owner === undefined || (isLoopbackHost(ip) && !isLoopbackHost(host))) return []
      const isAnyAddress = /^[0.:]+$/.test(ip)
      return { address: joinHostPort(isAnyAddress ? host : ip, port), program: owner.program }
    })
}

export const proxiesInProject = (containers: readonly Container[]): EntrySuggestion[] =>
  containers.filter(isRunning).flatMap(({ name, service, image, command, published, exposedPorts }) => {
    const words = [service, image, command[0]].join(' ').toLowerCase()
    const program = PROGRAMS.find((each) => words.includes(each))
    if (program === undefined || words.includes('exporter')) return []
    // An image that the members share also exposes their ports.
    const ports = published.length > 0 ? published.map(({ port }) => port) : exposedPorts
    return ports.map((port) => ({ address: joinHostPort(name, port), program }))
  })
