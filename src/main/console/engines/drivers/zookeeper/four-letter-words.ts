/**
 * Parses the responses to four-letter words. Pure. A response ends when its connection closes, so each parser checks
 * that the last line has arrived.
 */
import { joinHostPort, t, TextError } from '#core/base'
import { detached, matchingLines } from '../../polling/text'
import { MEMBERS_MAX } from '../../limits'

const MODES = ['leader', 'follower', 'observer', 'standalone', 'read-only'] as const

/** The parsed response to `srvr`. */
export interface SrvrStatus {
  readonly version: string
  readonly mode: (typeof MODES)[number]
  /** The upper half of the last zxid that the server has applied. */
  readonly epoch: bigint
  /** The lower half of that zxid, which starts at 0 in each epoch. */
  readonly counter: bigint
  /** Metrics, by the names of their lines, such as `Received`. */
  readonly metrics: ReadonlyMap<string, number>
}

export interface Server {
  readonly id: string
  /** The host and port at which the other servers reach it. */
  readonly host: string
  readonly quorumPort: string
  readonly isObserver: boolean
  /** A participant whose weight is not 0. Only a voter counts toward a quorum, or can be elected. */
  readonly voter: boolean
  /** Its client endpoint; null if the configuration does not list it. */
  readonly endpoint: string | null
}

export interface Ensemble {
  readonly servers: readonly Server[]
  /** The zxid of the configuration in hexadecimal. */
  readonly version: string
  /** For each group that has any weight, the weights of its voters by ID. Null if a simple majority decides. */
  readonly groups: readonly Readonly<Record<string, number>>[] | null
}

export interface Configuration {
  readonly serverId: string
  readonly ensemble: Ensemble
}

export const isNotWhitelisted = (response: string): boolean =>
  /^\w{4} is not executed because it is not in the whitelist/.test(response)
export const isNotServing = (response: string): boolean =>
  /^This (ZooKeeper )?instance is not currently serving requests/.test(response)

const parseNumbers = (response: string, line: RegExp): ReadonlyMap<string, number> =>
  new Map(matchingLines(response, line).map(([, name = '', value]) => [detached(name), Number(value)]))

export function parseSrvr(response: string): SrvrStatus {
  // Debian's build leaves `${mvngit.commit.id}` after the version number.
  const version = /^(?:Zookeeper|ClickHouse Keeper) version: v?(\d{1,3}\.\d{1,3}\.\d{1,4})/.exec(response)?.[1]
  if (version === undefined)
    throw new TextError(
      response === ''
        ? t`it is empty, as happens when this address has more than maxClientCnxns connections`
        : t`it does not include a ZooKeeper version`,
    )
  // Older versions of ClickHouse Keeper print it in decimal.
  const zxid = /^Zxid: (0x[0-9a-f]{1,16}|\d{1,19})\r?\n/m.exec(response)?.[1]
  const mode = MODES.find((each) => each === /^Mode: (\S+)\r?\n/m.exec(response)?.[1])
  if (zxid === undefined || mode === undefined || !/^Node count: \d+\r?\n/m.test(response))
    throw new TextError(t`it lacks the zxid, the mode or the znode count`)
  const metrics = parseNumbers(
    response.replace(/^Latency min\/avg\/max: [^/]*\/([^/]*)\/.*/m, 'Latency: $1'),
    /^([A-Za-z ]{1,20}): (\d{1,19}(?:\.\d{1,9})?)\r?\n/my,
  )
  return { version, mode, epoch: BigInt(zxid) >> 32n, counter: BigInt.asUintN(32, BigInt(zxid)), metrics }
}

/** Returns the metrics among the 500 of `mntr` that match one of `patterns`, by their names without `zk_`. */
export const parseMntr = (response: string, patterns: readonly string[]): ReadonlyMap<string, number> =>
  parseNumbers(response, new RegExp(String.raw`^zk_(${patterns.join('|')})\t(\d{1,19}(?:\.\d{1,9})?)\r?\n`, 'ym'))

const HOST = String.raw`\[[0-9a-fA-F:.%]{2,64}\]|[\w.-]{1,253}`
/** `server.1=host:2888:3888[|other:2888:3888]:participant[;[host:]2181]` */
const SERVER = new RegExp(
  String.raw`^server\.(\d{1,19})=(${HOST}):(\d{1,5})[^;]*:(participant|observer)(?:;(?:(${HOST}):)?(\d{1,5}))?`,
)
const ANY_ADDRESS = /^(0\.0\.0\.0|\[[0:]+\])$/

function parseServerLine(line: string, weights: ReadonlyMap<string, number>): Server {
  const [, id, host = '', quorumPort = '', type, clientHost = host, clientPort] = SERVER.exec(line) ?? []
  if (id === undefined) throw new TextError(t`a line in its configuration does not specify a server`)
  return {
    id,
    host,
    quorumPort,
    isObserver: type === 'observer',
    voter: type === 'participant' && weights.get(id) !== 0,
    endpoint:
      clientPort === undefined ? null : joinHostPort(ANY_ADDRESS.test(clientHost) ? host : clientHost, clientPort),
  }
}

/** Parses the znode /zookeeper/config, or the same lines at the end of `conf`. */
export function parseEnsemble(text: string): Ensemble {
  const lines = text.split(/\r?\n/).filter((line) => line.startsWith('server.'))
  const version = /^version=([0-9a-f]{1,16})\r?$/m.exec(text)?.[1]
  if (version === undefined || lines.length === 0) throw new TextError(t`its configuration is not complete`)
  if (lines.length > MEMBERS_MAX) throw new TextError(t`it lists more than ${MEMBERS_MAX} servers`)
  const weights = parseNumbers(text, /^weight\.(\d{1,19})=(\d{1,15})\r?$/gm)
  const servers = lines
    .map((line) => parseServerLine(line, weights))
    .sort((one, other) => Number(BigInt(one.id) - BigInt(other.id)))
  const groups = Array.from(text.matchAll(/^group\.\d+=([\d:]+)/gm), ([, ids = '']) => ids.split(':'))
    .slice(0, MEMBERS_MAX)
    .map((ids) => servers.filter(({ id, voter }) => voter && ids.includes(id)))
    .filter((voters) => voters.length > 0)
    .map((voters) => Object.fromEntries(voters.map(({ id }) => [id, weights.get(id) ?? 1])))
  return { servers, version, groups: groups.length === 0 ? null : groups }
}

/** Returns null if `conf` does not list the members: the command is not allowed, or the server has no quorum. */
export function parseConf(response: string): Configuration | null {
  const serverId = /^serverId=(\d{1,19})\r?\n/m.exec(response)?.[1]
  return serverId === undefined || !/^membership:/m.test(response)
    ? null
    : { serverId, ensemble: parseEnsemble(response) }
}

/** Returns the most connections that one address may hold, according to `conf`. Null if there is no known limit. */
export const parseClientLimit = (response: string): number | null =>
  Number(/^maxClientCnxns=(\d{1,9})\r?$/m.exec(response)?.[1]) || null

export interface BusiestClient {
  readonly host: string
  readonly count: number
}

/** Returns the address with the most connections in `cons`, and their number. Null if it lists none. */
export function parseBusiestClient(response: string): BusiestClient | null {
  const counts = new Map<string, number>()
  for (const [, host = ''] of response.matchAll(/^ [\w.-]{0,253}\/([\w.:%[\]]{1,64}):\d{1,5}\[/gm))
    counts.set(host, (counts.get(host) ?? 0) + 1)
  const [busiest] = [...counts].sort(([, one], [, other]) => other - one)
  return busiest === undefined ? null : { host: busiest[0], count: busiest[1] }
}
