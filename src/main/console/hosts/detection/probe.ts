/** Lists an engine's processes on a Linux host, and finds the one of a member's address. Pure. */
import { isIP } from 'node:net'
import ipaddr from 'ipaddr.js'
import { splitHostPort } from '#core/base'
import type { ProcessSignature } from '#core/host'
import { addressHostOf } from '#core/observe'
import { shellQuote } from '#main/ssh'
import { SOCKET_UNITS_FUNCTION, socketUnitsIn, type SocketUnit } from '#main/ssh/socket-units'

const PROCESSES_MAX = 256
/** The patterns of signatures are slow on long texts. */
const LINE_CHARACTERS_MAX = 16_000

export interface Sought {
  readonly endpoint: string
  readonly signature: ProcessSignature
  /** The address that SSH connects to. Behind NAT, the host does not know it. */
  readonly sshAddress: string
  /** Where the member says that its configuration is. */
  readonly configFile?: string | undefined
  /** The member's data directory, if it is known. It tells a process that does not listen from another instance. */
  readonly dataDir?: string | undefined
}

/** The values of the lines that begin with a word. */
export type Facts = (word: string) => readonly string[]

export interface HostProcess {
  readonly pid: number
  readonly uid: string
  readonly user: string
  readonly name: string
  readonly isStopped: boolean
  /** See `ProcessLayout`. */
  readonly settings: string
  readonly socketUnits: readonly SocketUnit[]
  readonly facts: Facts
}

export interface Probe {
  readonly facts: Facts
  readonly processes: readonly HostProcess[]
}

/** `hidden`: without privileges, the socket cannot be assigned to one of its user's processes, or to a container. */
export type ProcessFinding =
  | { readonly kind: 'found'; readonly main: HostProcess; readonly server: HostProcess | undefined }
  | { readonly kind: 'hidden'; readonly process: HostProcess | null }
  | { readonly kind: 'absent' | 'other-program' | 'other-host' | 'unsupported' }

/** `settings FILE WORD` prints the lines that name a port, a directory or a log, each after the word. */
export const SETTINGS_FUNCTION = String.raw`tag() { cut -c 1-${LINE_CHARACTERS_MAX} | head -n "$2" | sed "s/^/$1 /"; }
wanted='^[^#]*(port|listen|dir|path|log.?(file|error))'
settings() {
  as_reader "$1" grep -D skip -iE "$wanted" "$1" | sed 's/#.*//' | tr '{},' '\n\n\n' | grep -iE "$wanted" |
    grep -viE '^[^/]*(pass|secret|token|jaas|user_)' | cut -c 1-300 | tag "$2" 60
}`

/** Prints the ports on which a process listens, in hexadecimal, if nothing listens on the member's. */
export const BOUND_PORTS = String.raw`
    [ -n "$listeners" ] || { printf '%s\n' "$open" | sed -nE 's/.* socket:\[([0-9]+)\]$/\1/p'; cat /proc/net/tcp /proc/net/tcp6; } |
      awk 'NF == 1 { own[$1] } $4 == "0A" && $10 in own { sub(/.*:/, "", $2); print $2 }' | tag bound 64`

/**
 * Some engines fork for each client, so a fork with its parent's name is left out, unless it has the socket and its
 * parent does not. A launcher's child has executed a program, which clears bit 64 of its flags, and is no fork. Files
 * are read only for those whose user may own the socket, if there is one. A JVM's own options name no configuration
 * of its engine.
 */
export function probeScript({ endpoint, signature, configFile }: Sought): string {
  const { host, port } = splitHostPort(endpoint)
  const programs = [...signature.programs, ...(signature.layout?.server?.programs ?? [])]
  return String.raw`exec 2>/dev/null
${SOCKET_UNITS_FUNCTION}
${SETTINGS_FUNCTION}
[ -r /proc/net/tcp ] && echo "login $(id -un)"
echo "groups $(id -Gn)"
awk '/32 host LOCAL/ { print "local", last } { last = $2 }' /proc/net/fib_trie | head -n 500
cut -c 1-32 /proc/net/if_inet6 | tag local 500
${isIP(host) ? '' : `timeout 3 getent ahosts -- ${shellQuote(host)} | cut -d' ' -f1 | tag resolved 30`}
listeners=$(cat /proc/net/tcp /proc/net/tcp6 |
  awk '$4 == "0A" && $2 ~ /:${port.toString(16).toUpperCase().padStart(4, '0')}$/ { print $2, $8, $10 }')
[ -z "$listeners" ] || echo "$listeners" | tag listens 64
sockets=$(echo "$listeners" | cut -d' ' -f3 | paste -sd'|')
owner=$(echo "$listeners" | head -n 1 | cut -d' ' -f2)
table=$({ cat /proc/[0-9]*/stat | sed 's/ (.*) / /' | awk 'int($8 / 64) % 2 == 0 { print "Executed:", $1 }'
  grep -shE '^(Name|State|Pid|PPid|Uid):' /proc/[0-9]*/status; } | awk '
  { field[$1] = $2 }
  $1 == "Executed:" { executed[$2] = 1 }
  $1 == "Uid:" && field["State:"] != "Z" {
    print field["Pid:"], field["PPid:"], $3, field["State:"], field["Pid:"] in executed, field["Name:"] }' | sort -n)
own=$(echo "$table" | while read -r pid parent uid state executed name; do
  case $name in ${programs.join('|')}) echo "$pid $parent $uid $state $executed $name" ;; esac
done)
files=$(echo "$own" | awk -v uid="$owner" '$3 == uid { print "/proc/" $1 "/fd" }' | head -n ${PROCESSES_MAX})
holders=; [ -z "$files" ] || for who in '' "$(id -un "$owner")" root; do
  holders=$(as_user "$who" find $files -lname 'socket:*' -printf '%h/%l\n' | grep -E "\[($sockets)\]$" | cut -d/ -f3)
  [ -z "$holders" ] || break
done
${configFile === undefined ? '' : `settings ${shellQuote(configFile)} reported`}
echo "$table" | awk -v uid="$owner" '
  { owner[$1] = $3; parent[$1] = $2; executed[$1] = $5; name[$1] = $6 }
  END {
    for (p in name) if (parent[p] in name && name[parent[p]] == name[p]) hidden[executed[p] ? parent[p] : p] = 1
    for (p in name) if (owner[p] == uid && !(p in hidden)) print "peer", p, name[p]
  }' | head -n 200
count=0
echo "$own" | awk -v holders=" $(echo $holders) " '
  function holds(p) { return index(holders, " " p " ") }
  { line[$1] = $0; parent[$1] = $2; executed[$1] = $5; name[$1] = $6 }
  END { for (p in line) if (name[parent[p]] != name[p] || executed[p] || (holds(p) && !holds(parent[p]))) print line[p] }' |
sort -n | while read -r pid parent uid state executed name; do
  [ -n "$pid" ] || continue
  [ $((count += 1)) -le ${PROCESSES_MAX} ] || break
  p=/proc/$pid; user=$(id -un "$uid") || user=$uid
  echo "process $pid $uid $user $state $name"
  words=$(tr '\000\n' '  ' <$p/cmdline)
  printf '%s\n' "$words" | tag setting 1
  children=$(echo "$table" | awk -v pid=$pid '$2 == pid { print $1 }' | head -n 200)
  echo children $children
  unit=$(grep -v /user@ $p/cgroup | sed -n 's#.*/\([^/]*\.service\)$#\1#p' | tail -n 1)
  [ -z "$unit" ] || { printf 'unit %s\n' "$unit"; timeout 2 systemctl show -p MainPID -- "$unit" | tag main 1; }
  [ -z "$unit" ] || socket_units "$unit"
  below=$pid; [ -z "$unit" ] || for level in 1 2 3 4; do
    above=$(echo "$table" | awk -v pid=$below '$1 == pid && $2 > 1 { print $2 }'); [ -n "$above" ] || break
    program=$(tr '\000 ' '\n\n' </proc/$above/cmdline | head -n 1 | sed 's#.*/##')
    echo "$table" | awk -v pid=$above -v below=$below -v program="$program" '
      $1 == pid { name = $6 } $2 == pid && $1 != below { others = others " " $6 }
      END { print pid, name, program others }' | tag ancestor 1
    below=$above
  done
  id=$(grep -oE '[0-9a-f]{64}' $p/cgroup | tail -n 1)
  if [ -n "$id" ] && ! grep -q $id /proc/self/cgroup; then
    echo "contained $id"
    format='{{.Name}} {{json .NetworkSettings.Ports}}{{range .NetworkSettings.Networks}} {{.IPAddress}}{{end}}
{{range .Mounts}}{{.Destination}}:{{.Source}}{{println}}{{end}}'
    grep -q docker $p/cgroup &&
      { docker inspect -f "$format" $id || as_user root docker inspect -f "$format" $id; } | tag docker 40
  else id=; case $listeners in '' | *" $uid "* | *" 0 "*) ;; *) continue ;; esac; fi
  cwd=; for who in '' "$user" root; do cwd=$(as_user "$who" readlink $p/cwd) && break; done
  if [ -n "$cwd" ]; then
    printf '%s\n' "$cwd" | tag cwd 1
    loggers=$(echo "$children" | sed 's#.*#/proc/&/cmdline#' | xargs grep -las ' logger' | sed 's/cmdline$/fd/')
    open=$(as_user "$who" ls -lq $p/exe $p/cwd/ $p/fd $loggers)
    printf '%s\n' "$open" | sed -nE "s/.* socket:\[($sockets)\]$/\1/p" | tag socket 64${BOUND_PORTS}
    printf '%s\n' "$open" | sed -n 's/^l\(...\).* \([^ ]*\) -> \(\/.*\)/\1 \2 \3/p' | sort | tag link 300
  elif as_user "$user" true; then echo "confined $user"; fi
  set -f
  [ -n "$id" ] || for word in $(printf '%s\n' "$words" | sed -E 's/ -(D[a-z0-9]+\.|javaagent:)[^ ]*//g' | tr = ' '); do
    case $word in *.conf | *.cfg | *.cnf | *.yml | *.yaml | *.hcl | *.properties) ;; *) continue ;; esac
    case $word in /*) ;; *) [ -n "$cwd" ] || continue; word=$cwd/$word ;; esac
    printf 'config %s\n' "$word"; settings "$word" setting
  done
done
echo 'process end'
for file in ${signature.files.join(' ')}; do [ -f "$file" ] && settings "$file" usual; done`
}

export const factsOf = (text: string): Facts => {
  const lines = text.split('\n')
  return (word) =>
    lines.flatMap((line) => (line.startsWith(`${word} `) ? line.slice(word.length + 1, LINE_CHARACTERS_MAX) : []))
}

export function parseProbe(output: string): Probe {
  const processes = output
    .split(/^process /m)
    .slice(1, PROCESSES_MAX + 1)
    .flatMap((text) => {
      const [, pid, uid = '', user = '', state, name = ''] = /^(\d+) (\d+) (\S+) (\S) (.*)/.exec(text) ?? []
      const facts = factsOf(text)
      const settings = facts('setting')
        .join('\n')
        .slice(0, 2 * LINE_CHARACTERS_MAX)
      if (pid === undefined) return []
      const socketUnits = socketUnitsIn(text)
      return { pid: Number(pid), uid, user, name, isStopped: state === 'T', settings, socketUnits, facts }
    })
  return { facts: factsOf(output), processes }
}

/** Spells an address in hexadecimal, and an IPv4 address the same whether or not it is mapped to IPv6. */
const hexOf = (address: string): string =>
  isIP(address) ? Buffer.from(ipaddr.process(address.replace(/%.*/, '')).toByteArray()).toString('hex') : address

/** The kernel prints each 32-bit word of an address in the host's byte order, which is taken to be little-endian. */
export const listenersOf = ({ facts }: Pick<Probe, 'facts'>) =>
  facts('listens').flatMap((line) => {
    const [, hex, port = '', uid = '', socket = ''] =
      /^([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4}) (\d+) (\d+)$/.exec(line) ?? []
    if (hex === undefined) return []
    const ip = ipaddr.process(ipaddr.fromByteArray([...Buffer.from(hex, 'hex').swap32()]).toString()).toString()
    return { ip, address: hexOf(ip), port: Number.parseInt(port, 16), uid, socket }
  })

/** Without the launchers that look like the server which they have started. */
export function processesOf({ processes }: Probe, { programs, command }: ProcessSignature): HostProcess[] {
  const matching = processes.filter(
    ({ name, facts }) =>
      programs.some((each) => (each.endsWith('*') ? name.startsWith(each.slice(0, -1)) : name === each)) &&
      command?.test(facts('setting')[0] ?? '') !== false,
  )
  const isLauncher = (process: HostProcess): boolean =>
    process.facts('socket').length === 0 && matching.some(({ pid }) => childrenOf(process).includes(pid))
  return matching.filter((each) => !isLauncher(each))
}

export const childrenOf = ({ facts }: HostProcess): number[] => facts('children')[0]?.split(' ').map(Number) ?? []

/** They listen on no port, though they may run as the member's user. */
const BYSTANDERS =
  /^(\w{0,2}sh|su|sudo|sleep|tail|tee|less|systemd|\(sd-pam\)|\w+_safe|logger|epmd|erl_\w+|inet_gethost)$/
const WRAPPERS = /^((|a|ba|da|k|z)sh|su|sudo|runuser)$/

/** True if the main process of its unit is this one, or a launcher or script that runs nothing else. */
export function leadsUnit({ pid, name, facts }: HostProcess): boolean {
  const isMain = (id: number | string): boolean => facts('main')[0] === `MainPID=${id}`
  if (isMain(pid)) return true
  for (const line of facts('ancestor')) {
    const [id = '', ownName, program = '', ...others] = line.split(' ')
    if ((ownName !== name && !WRAPPERS.test(program)) || !others.every((each) => BYSTANDERS.test(each))) return false
    if (isMain(id)) return true
  }
  return false
}

export const valuesIn = (text: string, pattern: RegExp | undefined): string[] =>
  pattern ? Array.from(text.matchAll(new RegExp(pattern, 'gm')), (match) => match[1] ?? '') : []

export const only = <Item>(items: readonly Item[]): Item | undefined => (items.length === 1 ? items[0] : undefined)

/** A manager detaches its server, so they are paired by data directory, unit or container, or as the only two. */
function serverOf(probe: Probe, main: HostProcess, signature: ProcessSignature): HostProcess | undefined {
  const { layout } = signature
  if (layout?.server === undefined) return main
  const [servers, [dataDir]] = [processesOf(probe, layout.server), valuesIn(main.settings, layout.dataDir)]
  const shares = ({ facts }: HostProcess, word: string): boolean =>
    facts(word).some((each) => main.facts(word).includes(each))
  const isRelated = (server: HostProcess): boolean =>
    dataDir === undefined
      ? shares(server, 'contained') || (shares(server, 'unit') && leadsUnit(main))
      : valuesIn(server.settings, layout.server?.layout?.dataDir)[0] === dataDir
  const isSole = dataDir === undefined && processesOf(probe, signature).length === 1
  return (
    only(servers.filter(isRelated)) ??
    only(servers.filter(({ uid, settings }) => isSole && uid === main.uid && layout.serverMark?.test(settings)))
  )
}

const isLoopback = (hex: string): boolean => /^(7f.{6}|0+1)$/.test(hex)

/**
 * Whether a process that does not listen on the member's address is set up for it, as a server that waits for its
 * peers is. Undefined if that depends on what the SSH user cannot see.
 */
function isMeantFor(probe: Probe, process: HostProcess, sought: Sought, names: readonly string[]): boolean | undefined {
  const { signature, dataDir } = sought
  const { whileJoining, layout } = signature
  const { facts, settings } = process
  const { port } = splitHostPort(sought.endpoint)
  const [cwd] = facts('cwd')
  const [ownDir] = [...(layout?.worksInData && cwd ? [cwd] : []), ...valuesIn(settings, layout?.dataDir)]
  if (facts('contained').length > 0 || (dataDir && ownDir?.startsWith('/') && ownDir !== dataDir)) return false
  const held = listenersOf(probe).filter(({ socket }) => facts('socket').includes(socket))
  const isRemote = !names.map(hexOf).some(isLoopback)
  if (held.length > 0) return isRemote && held.every(({ address }) => isLoopback(address))

  const isUsual = facts('config').length === 0 && processesOf(probe, signature).length === 1
  const usual = whileJoining && isUsual ? probe.facts('usual').join('\n') : ''
  // The command line overrides the files.
  const source = [facts('setting')[0] ?? '', settings, usual].find((each) => valuesIn(each, signature.port).length > 0)
  const naming = Array.from(source?.matchAll(new RegExp(signature.port, 'gm')) ?? []).filter(([text, value]) => {
    const [address = '0.0.0.0'] = /\d+(\.\d+){3}(?=:\d+$)/.exec(text) ?? []
    const isOwn = ['0.0.0.0', ...names].includes(address) || (isRemote && isLoopback(hexOf(address)))
    return value === String(port) && isOwn
  })
  if (source === undefined ? whileJoining?.clientPort !== port : naming.length === 0) return false
  if (source !== undefined && source !== usual) return true
  // A default may be overridden in a file that was not read. The process then serves another port.
  if (cwd === undefined) return undefined
  const peerPorts = [...(whileJoining?.peerPorts ?? []), ...`${settings} ${usual}`.split(/\D+/).map(Number)]
  return facts('bound').every((hex) => peerPorts.includes(Number.parseInt(hex, 16)))
}

export function findProcess(probe: Probe, sought: Sought): ProcessFinding {
  const { endpoint, signature, sshAddress } = sought
  const { host, port } = splitHostPort(endpoint)
  if (port === 0 || probe.facts('login').length === 0) return { kind: 'unsupported' }
  const found = (main: HostProcess): ProcessFinding => ({
    kind: 'found',
    main,
    server: serverOf(probe, main, signature),
  })
  const candidates = processesOf(probe, signature)
  const names = isIP(host) ? [host] : probe.facts('resolved')
  const addresses = names.map(hexOf)
  const isLocal =
    addressHostOf(endpoint) === undefined ||
    [host, ...names].includes(sshAddress) ||
    addresses.some((each) => /^7f.{6}$/.test(each) || probe.facts('local').map(hexOf).includes(each))
  const container = only(
    candidates.filter(({ facts }) => {
      const [, ports = '', ...own] = (facts('docker')[0] ?? '').split(' ')
      const isPublished = ['0.0.0.0', ...names].some((each) => ports.includes(`"${each}","HostPort":"${port}"`))
      return (isLocal && isPublished) || own.some((each) => names.includes(each))
    }),
  )
  if (container) return found(container)
  if (!isLocal) return { kind: 'other-host' }

  const all = listenersOf(probe)
  const listener =
    all.find(({ address }) => addresses.includes(address)) ??
    all.find(({ address }) => /^0+$/.test(address)) ??
    // Behind NAT, or where a host's own name resolves to loopback.
    (host === sshAddress || !isIP(host) ? only(all.filter(({ address }) => !isLoopback(address))) : undefined)
  const owner = listener && candidates.find(({ facts }) => facts('socket').includes(listener.socket))
  if (owner) return found(owner)
  const activated = only(candidates.filter(({ socketUnits }) => socketUnits.some((each) => each.port === port)))
  if (activated && listener?.uid === '0') return found(activated)
  if (listener === undefined) {
    const possible = candidates.filter((each) => isMeantFor(probe, each, sought, names) !== false)
    const sole = only(possible)
    if (sole && isMeantFor(probe, sole, sought, names)) return found(sole)
    if (possible[0]) return { kind: 'hidden', process: possible[0] }
  }
  const hidden = candidates.filter(({ uid, facts }) => uid === listener?.uid && facts('cwd').length === 0)
  if (hidden[0] === undefined) {
    const isInContainer = candidates.some(({ facts }) => facts('contained').length > facts('docker').length)
    return isInContainer ? { kind: 'hidden', process: null } : { kind: listener ? 'other-program' : 'absent' }
  }

  // A pooler may run as the same user, and on the same port of another address.
  const isPortShared = all.filter(({ address }) => address.length === listener?.address.length).length > 1
  const naming = hidden.filter(({ settings, facts }) => {
    const isUsual = candidates.length === 1 && facts('config').length === 0 && !signature.port.test(settings)
    const text = isUsual ? probe.facts('usual').join('\n') : settings
    const namesAddress = text.split(/[^\w.-]+/).includes(host)
    return valuesIn(text, signature.port).includes(String(port)) && (!isPortShared || namesAddress)
  })
  const peers = probe
    .facts('peer')
    .map((line) => line.split(' '))
    .filter(([, name = '']) => !BYSTANDERS.test(name) && !signature.layout?.server?.programs.includes(name))
  const inferred = only(naming) ?? hidden.find(({ pid }) => only(peers)?.[0] === String(pid))
  return inferred ? found(inferred) : { kind: 'hidden', process: hidden[0] }
}
