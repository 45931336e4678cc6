/** HAProxy's runtime API: the parsers of its responses, and the commands that change its servers. Pure. */
import type { Traffic } from '#contract/routes'
import { FRONTEND, NOT_PRIMARY, serverName, serverOptions, type ProxySettings, type Server } from './configuration'

export interface ServerState {
  readonly backend: string
  readonly name: string
  readonly address: string
  readonly weight: number
  readonly isDisabled: boolean
  /** Why its check has taken it out; otherwise null. */
  readonly failure: string | null
  /** It accepts no connection, or hangs. Undefined without a result. */
  readonly isDown?: boolean
  /** Its check has not ended yet, or has just failed. */
  readonly isInDoubt: boolean
  readonly traffic: Traffic
}

/** What the script of a steered proxy reports. */
export interface SteeringState {
  readonly id: string
  /** The name of the server that it has chosen. It may have none of that name. */
  readonly current: string
  readonly isOpen: boolean
  /** The authority has named one of its servers once. */
  readonly isFollowing: boolean
  /** The authority names the current one now. */
  readonly isNamed: boolean
  /** The name of a server that the authority names now, and that it does not follow. */
  readonly ignored?: string | undefined
  /** It has had time to ask the authority and the members. */
  readonly isSettled: boolean
  readonly probes: readonly ({ readonly name: string } & Readonly<
    Record<'wasAsked' | 'isHeard' | 'denies' | 'hangs', boolean>
  >)[]
}

export interface WorkerState {
  readonly steering?: SteeringState
  readonly skeleton: string
  /** The limit of connections; 0 while they are held. */
  readonly limit: number
  readonly traffic: Traffic
  readonly servers: readonly ServerState[]
}

/** A connection of a worker that a reload has replaced. It runs until its connections end, and has no statistics. */
export interface FormerSession {
  readonly pid: number
  readonly id: string
  /** The server's name. */
  readonly server: string
}

export interface ProxyState extends WorkerState {
  readonly masterPid: number
  readonly workerPid: number
  readonly formerSessions: readonly FormerSession[]
}

/** Parses `show proc`. The current worker comes first. Null while there is none. */
export function parseProcesses(text: string): { master: number; workers: [number, ...number[]] } | null {
  const pidsIn = (part: string, type: string): number[] =>
    Array.from(part.matchAll(new RegExp(String.raw`^(\d+)\s+${type}\s`, 'gm')), ([, pid]) => Number(pid))
  const [current = '', former = ''] = text.split('# old workers')
  const [[master], [worker]] = [pidsIn(current, 'master'), pidsIn(current, 'worker')]
  return master === undefined || worker === undefined
    ? null
    : { master, workers: [worker, ...pidsIn(former, 'worker')] }
}

type Row = Readonly<Record<string, string | undefined>>

const total = (rows: readonly Row[], ...columns: readonly string[]): number =>
  rows.reduce((sum, row) => columns.reduce((each, column) => each + Number(row[column] ?? 0), sum), 0)

function latencyOf(rows: readonly Row[]): number | null {
  const connects = total(rows, 'lbtot')
  const timeOf = (row: Row): number => total([row], 'ctime', 'rtime') * total([row], 'lbtot')
  return connects === 0 ? null : Math.round(rows.reduce((sum, row) => sum + timeOf(row), 0) / connects)
}

const trafficOf = (counted: readonly Row[], backends: readonly Row[]): Traffic => ({
  connections: total(counted, 'scur'),
  connectionsTotal: total(counted, 'stot'),
  errors: total(backends, 'econ', 'eresp'),
  latencyMs: latencyOf(backends),
})

function serverOf(row: Row): ServerState {
  const { pxname = '', svname = '', addr = '', status = '', check_status: result = '' } = row
  return {
    backend: pxname,
    name: svname,
    address: addr,
    weight: Number(row['weight']),
    isDisabled: status.startsWith('MAINT'),
    // The second holds the reason of an expectation, and is otherwise about the rule at which a connection failed.
    failure: status.startsWith('DOWN')
      ? ((result.endsWith('L7RSP') ? row['last_chk'] : row['check_desc']) ?? status)
      : null,
    ...(/L[467]/.test(result) && { isDown: status.startsWith('DOWN') && /L4|TOUT/.test(result) }),
    isInDoubt: result !== '' && !result.endsWith('OK'),
    traffic: trafficOf([row], [row]),
  }
}

/** Returns the id of the steering in the response to `show info`, if the worker has one. */
export const steeringIdIn = (text: string): string | undefined => /^description: \w+ (\w+)$/m.exec(text)?.[1]

function parseSteering(text: string, id: string): SteeringState | null {
  const linesOf = (kind: string): string[][] =>
    text.split('\n').flatMap((line) => (line.startsWith(`${kind} `) ? [line.split(' ').slice(1)] : []))
  const [current, ...flags] = linesOf('steering')[0] ?? []
  if (current === undefined) return null
  return {
    id,
    current,
    isOpen: flags.includes('open'),
    isFollowing: flags.includes('following'),
    isNamed: flags.includes('named'),
    ignored: linesOf('ignored')[0]?.[0],
    isSettled: flags.includes('settled'),
    probes: linesOf('probe').map(([name = '', ...own]) => ({
      name,
      wasAsked: own.includes('asked'),
      isHeard: own.includes('heard'),
      denies: own.includes('denies'),
      hangs: own.includes('hangs'),
    })),
  }
}

function withProbe(server: ServerState, steering: SteeringState | undefined): ServerState {
  const probe = steering?.probes.find(({ name }) => name === server.name)
  if (probe === undefined) return server
  const reason = probe.hangs ? 'it does not respond' : probe.denies ? NOT_PRIMARY : null
  return {
    ...server,
    ...(probe.hangs && { isDown: true }),
    failure: server.failure ?? reason,
    isInDoubt: !probe.isHeard && (!probe.wasAsked || server.isInDoubt),
  }
}

/** Parses `show info`, `show stat` and, of a steered proxy, `steering show`. Null if one is missing. */
export function parseWorker(text: string): WorkerState | null {
  const start = text.indexOf('# pxname')
  const [heading = '', ...lines] = text.slice(start + 2).split('\n')
  const columns = heading.split(',')
  const rows = lines.map((line): Row => {
    const cells = Array.from(line.matchAll(/(?:"((?:[^"]|"")*)"|([^,]*)),/g), ([, quoted, plain]) => quoted ?? plain)
    return Object.fromEntries(columns.map((column, i) => [column, cells[i]]))
  })
  const frontend = rows.find((row) => row['pxname'] === FRONTEND && row['type'] === '0')
  const id = steeringIdIn(text)
  const steering = id === undefined ? undefined : parseSteering(text, id)
  if (start < 0 || frontend === undefined || steering === null) return null
  // The mesh may add sections of its own.
  const ofType = (type: string): Row[] =>
    rows.filter((row) => row['type'] === type && /^(main|fallback|tag\d+)$/.test(row['pxname'] ?? ''))
  return {
    ...(steering && { steering }),
    skeleton: /^description: (\S*)/m.exec(text)?.[1] ?? '',
    limit: Number(frontend['slim']),
    traffic: trafficOf([frontend], ofType('1')),
    servers: ofType('2').map((row) => withProbe(serverOf(row), steering)),
  }
}

/** Parses `show sess`. */
export const parseSessions = (text: string, pid: number): FormerSession[] =>
  Array.from(text.matchAll(/^(0x[\da-f]+): .* fe=(\S+) be=\S+ srv=(\S+)/gm)).flatMap(([, id = '', from, server = '']) =>
    from === FRONTEND ? { pid, id, server } : [],
  )

export const isSameServer = (state: ServerState, server: Server): boolean =>
  state.backend === server.backend && state.name === serverName(server)

/** Returns the servers that get new connections, as the configuration would name them. */
export const serversInUse = ({ servers }: ProxyState): Server[] =>
  servers.flatMap(({ backend, name, address, weight, isDisabled }) => {
    const [, ip, port] = /_(.+):(\d+)$/.exec(name) ?? []
    return isDisabled || weight === 0
      ? []
      : { backend, address, weight, ...(ip && { check: { ip, port: Number(port) } }) }
  })

/** A session has only its server's name, which begins with the address. */
export const leadsTo = (name: string, address: string): boolean =>
  `${name}_`.startsWith(`${address.replace(/[[\]]/g, '')}_`)

/**
 * Returns the commands that give the proxy these servers. One that no longer qualifies gets no new connections, and is
 * deleted once it has none. Its open ones are closed only if the route has another primary: a moment without one does
 * not prove that it was deposed.
 */
export function serverCommands(state: ProxyState, servers: readonly Server[], settings: ProxySettings): string[] {
  const primary = settings.route.to === 'primary' && servers.length === 1
  const isDeposed = (name: string): boolean => primary && !servers.some(({ address }) => leadsTo(name, address))
  const entering = servers.flatMap((server) => {
    const [path, found] = [
      `${server.backend}/${serverName(server)}`,
      state.servers.find((each) => isSameServer(each, server)),
    ]
    return [
      ...(found ? [] : [`add server ${path} ${serverOptions(server, settings)}`]),
      ...(found || settings.check === 'none' ? [] : [`enable health ${path}`]),
      ...(found && found.weight !== server.weight ? [`set weight ${path} ${server.weight}`] : []),
      ...(found?.isDisabled === false ? [] : [`set server ${path} state ready`]),
    ]
  })
  const leaving = state.servers.flatMap((each) => {
    if (servers.some((server) => isSameServer(each, server))) return []
    const path = `${each.backend}/${each.name}`
    if (each.isDisabled && each.traffic.connections === 0) return `del server ${path}`
    if (isDeposed(each.name)) return [`set server ${path} state maint`, `shutdown sessions server ${path}`]
    // At weight 0 its check goes on, and can still close its connections.
    if (each.weight > 0) return `set weight ${path} 0`
    return each.traffic.connections === 0 ? `set server ${path} state maint` : []
  })
  // A deposed primary leaves first, so that there are never two. Otherwise there is never none.
  return [
    ...(primary ? [...leaving, ...entering] : [...entering, ...leaving]).map((each) => `@!${state.workerPid} ${each}`),
    ...state.formerSessions.flatMap(({ pid, id, server }) =>
      isDeposed(server) ? `@!${pid} shutdown session ${id}` : [],
    ),
  ]
}

/**
 * With a limit of 0, HAProxy accepts nothing, and new connections wait in the kernel's backlog. Only a reload ends the
 * hold: HAProxy 2.6.12 deadlocks if the limit is raised while connections wait.
 */
export const holdCommands = ({ limit, workerPid }: ProxyState, isHolding: boolean): string[] =>
  isHolding && limit > 0 ? [`@!${workerPid} set maxconn frontend ${FRONTEND} 0`] : []
