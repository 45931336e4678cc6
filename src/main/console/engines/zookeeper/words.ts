/**
 * Reads the answers to four-letter words. Pure. An answer ends with its connection, so each reader checks that the last
 * line has come.
 */
import { endpointAt } from '../membership'
import { MEMBERS_MAX } from '../limits'

const MODES = ['leader', 'follower', 'observer', 'standalone', 'read-only'] as const

/** What `srvr` tells. */
export interface Status {
  readonly version: string
  readonly mode: (typeof MODES)[number]
  /** The upper half of the last zxid that the server has applied. */
  readonly epoch: bigint
  /** Its lower half, which begins at 0 in each epoch. */
  readonly counter: bigint
  /** By the names of their lines, such as `Received`. */
  readonly figures: ReadonlyMap<string, number>
}

export interface Server {
  readonly id: string
  /** The host and port at which the other servers reach it. */
  readonly host: string
  readonly quorumPort: string
  readonly isObserver: boolean
  /** A participant whose weight is not 0. Only a voter counts toward a quorum, or can be elected. */
  readonly voter: boolean
  /** Its endpoint for clients; null if the configuration does not tell it. */
  readonly endpoint: string | null
}

export interface Ensemble {
  readonly servers: readonly Server[]
  /** The zxid of the configuration in hexadecimal. */
  readonly version: string
  /** For each group that has any weight, the weights of its voters by their ids. Null: a plain majority decides. */
  readonly groups: readonly Readonly<Record<string, number>>[] | null
}

export interface Configuration {
  readonly serverId: string
  readonly ensemble: Ensemble
}

export const isRefused = (answer: string): boolean =>
  /^\w{4} is not executed because it is not in the whitelist/.test(answer)
export const isNotServing = (answer: string): boolean =>
  answer.startsWith('This ZooKeeper instance is not currently serving requests')

const figuresIn = (answer: string, line: RegExp): ReadonlyMap<string, number> =>
  new Map(Array.from(answer.matchAll(line), ([, name = '', value]) => [name, Number(value)]))

export function statusOf(answer: string): Status {
  // Debian leaves `${mvngit.commit.id}` behind the numbers.
  const version = /^Zookeeper version: (\d{1,3}\.\d{1,3}\.\d{1,4})/.exec(answer)?.[1]
  if (version === undefined)
    throw new Error(
      answer === ''
        ? 'it is empty, as when this address has more than maxClientCnxns connections'
        : 'it names no version of ZooKeeper',
    )
  const zxid = /^Zxid: (0x[0-9a-f]{1,16})\r?\n/m.exec(answer)?.[1]
  const mode = MODES.find((each) => each === /^Mode: (\S+)\r?\n/m.exec(answer)?.[1])
  if (zxid === undefined || mode === undefined || !/^Node count: \d+\r?\n/m.test(answer))
    throw new Error('it lacks the zxid, the mode or the count of znodes')
  const figures = figuresIn(
    answer.replace(/^Latency min\/avg\/max: [^/]*\/([^/]*)\/.*/m, 'Latency: $1'),
    /^([A-Za-z ]{1,20}): (\d{1,19}(?:\.\d{1,9})?)\r?\n/gm,
  )
  return { version, mode, epoch: BigInt(zxid) >> 32n, counter: BigInt.asUintN(32, BigInt(zxid)), figures }
}

/** The numbers among the 500 of `mntr` that fit a pattern of `wanted`, by their names without `zk_`. */
export const monitorOf = (answer: string, wanted: readonly string[]): ReadonlyMap<string, number> =>
  figuresIn(answer, new RegExp(String.raw`^zk_(${wanted.join('|')})\t(\d{1,19}(?:\.\d{1,9})?)\r?\n`, 'gm'))

const HOST = String.raw`\[[0-9a-fA-F:.%]{2,64}\]|[\w.-]{1,253}`
/** `server.1=host:2888:3888[|other:2888:3888]:participant[;[host:]2181]` */
const SERVER = new RegExp(
  String.raw`^server\.(\d{1,19})=(${HOST}):(\d{1,5})[^;]*:(participant|observer)(?:;(?:(${HOST}):)?(\d{1,5}))?`,
)
const ANY_ADDRESS = /^(0\.0\.0\.0|\[[0:]+\])$/

function serverOf(line: string, weights: ReadonlyMap<string, number>): Server {
  const [, id, host = '', quorumPort = '', type, clientHost = host, clientPort] = SERVER.exec(line) ?? []
  if (id === undefined) throw new Error('a line of its configuration names no server')
  return {
    id,
    host,
    quorumPort,
    isObserver: type === 'observer',
    voter: type === 'participant' && weights.get(id) !== 0,
    endpoint:
      clientPort === undefined ? null : endpointAt(ANY_ADDRESS.test(clientHost) ? host : clientHost, clientPort),
  }
}

/** Reads the znode /zookeeper/config, or the same lines at the end of `conf`. */
export function ensembleOf(text: string): Ensemble {
  const lines = text.split(/\r?\n/).filter((line) => line.startsWith('server.'))
  const version = /^version=([0-9a-f]{1,16})\r?$/m.exec(text)?.[1]
  if (version === undefined || lines.length === 0) throw new Error('its configuration is not whole')
  if (lines.length > MEMBERS_MAX) throw new Error(`it names more than ${MEMBERS_MAX} servers`)
  const weights = figuresIn(text, /^weight\.(\d{1,19})=(\d{1,15})\r?$/gm)
  const servers = lines
    .map((line) => serverOf(line, weights))
    .sort((one, other) => Number(BigInt(one.id) - BigInt(other.id)))
  const groups = Array.from(text.matchAll(/^group\.\d+=([\d:]+)/gm), ([, ids = '']) => ids.split(':'))
    .slice(0, MEMBERS_MAX)
    .map((ids) => servers.filter(({ id, voter }) => voter && ids.includes(id)))
    .filter((voters) => voters.length > 0)
    .map((voters) => Object.fromEntries(voters.map(({ id }) => [id, weights.get(id) ?? 1])))
  return { servers, version, groups: groups.length === 0 ? null : groups }
}

/** Null if `conf` does not name the members: it is refused, or the server has no quorum. */
export function configurationOf(answer: string): Configuration | null {
  const serverId = /^serverId=(\d{1,19})\r?\n/m.exec(answer)?.[1]
  return serverId === undefined || !/^membership:/m.test(answer) ? null : { serverId, ensemble: ensembleOf(answer) }
}
