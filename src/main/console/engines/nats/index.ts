/** One server. VARZ tells that it lives. JSZ grows with the streams and consumers, so it is read in the background. */
import { unknown, type GroupObservation, type Reading } from '../../../../core/observation'
import { orAfter } from '../../time/or-after'
import type { Answer, Driver } from '../engine'
import { fitted } from '../json'
import { KeptGroups } from '../kept-groups'
import { MEMBERS_MAX } from '../limits'
import type { Line } from '../line'
import { endpointAt, idOfName, memberAt, type KnownMember } from '../membership'
import { Paced } from '../paced'
import { measured } from '../queueing'
import { createRates } from '../rates'
import { clockOffsetMs, NOT_REPORTED, saidWith, timed } from '../said'
import { driverOf, type Session } from '../session'
import { splitEndpoint } from '../transport'
import { tooOld, trouble, TroubleError } from '../trouble'
import { jszSchema, varzSchema, type Jsz, type Varz } from './answers'
import { NATS } from './description'
import { streamingOf, withoutJetStream, type Server, type Streaming } from './groups'
import { shareOf } from './limits'
import { sourceAt, type Source } from './source'

/** The first version with JetStream. */
const OLDEST = '2.2'
/** How long a round may take to wait for JSZ, so that a small cluster is told as of now. */
const ROUND_MS = 900
const FRESH_MS = 90_000
/** An older JSZ is no sign of life of the other servers. */
const PEERS_FRESH_MS = 5_000
/** How long after the start a single look still waits for JSZ. */
const PATIENCE_MS = 20_000
const SLOW_CONSUMERS_WITHIN_MS = 5 * 60_000

/**
 * The client ports that the servers announce. No server tells the monitoring ports of the others: these are guessed,
 * unless a password would go there.
 */
function hintsOf(
  { connect_urls: announced, port: clientPort }: Varz,
  { monitoringPort }: Source,
  line: Line,
  known: readonly KnownMember[],
): string[] {
  const unknowns = announced.filter((endpoint) => memberAt(known, endpoint) === undefined)
  if (monitoringPort === null || line.access.auth !== null) return unknowns
  return unknowns.flatMap((endpoint) => {
    const { host, port } = splitEndpoint(endpoint)
    return [
      ...new Set([endpoint, endpointAt(host, monitoringPort), endpointAt(host, monitoringPort + port - clientPort)]),
    ]
  })
}

const lacksJetStream = (endpoint: string) =>
  trouble(
    'wrong-engine',
    'unknown',
    'status',
    `${endpoint} runs NATS without JetStream.`,
    'Give a server that has JetStream. If this one had it, its log tells why it was switched off.',
  )

/** Outlives the sessions with one server. */
interface Memory {
  groups: readonly GroupObservation[]
  /** The same groups, while JetStream is off. */
  stopped?: readonly GroupObservation[]
}

class ServerSession implements Session {
  readonly #line: Line
  readonly #memory: Memory
  readonly #rates = createRates<`nats.${string}`>()
  readonly #kept = new KeptGroups()
  readonly #startedAtMs = performance.now()
  readonly #jsz = new Paced(async () => fitted(jszSchema, await this.#source?.ask('JSZ')))
  #source: Source | null = null
  #derived: { readonly jsz: Jsz; readonly names: string; readonly streaming: Streaming } | null = null
  /** The count of slow consumers before its latest rises, and after them. */
  #slow: { readonly from: number; readonly to: number; readonly atMs: number } | null = null

  constructor(line: Line, memory: Memory) {
    this.#line = line
    this.#memory = memory
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    const [line, endMs] = [this.#line, performance.now() + ROUND_MS]
    const source = (this.#source ??= await sourceAt(line))
    const asked = await timed(() => source.ask('VARZ'))
    const varz = this.#admitted(fitted(varzSchema, asked.value))
    const [self, isLameDuck] = [varz.server_name ?? varz.server_id, source.isLameDuck === true]
    const hasJetStream = varz.jetstream?.config !== undefined
    if (hasJetStream) await orAfter(this.#jsz.refresh(), endMs - performance.now(), undefined)
    if (this.#jsz.failure !== null) throw this.#jsz.failure
    const isOff = !hasJetStream || this.#jsz.latest?.value.disabled === true
    // A cluster may have servers that never had JetStream.
    if (isOff && !known.some(({ name }) => name === self)) throw new TroubleError(lacksJetStream(line.endpoint))
    // JetStream can hang, as on a dead disk, while VARZ is answered.
    const jsz = isOff || this.#jsz.hangs ? undefined : this.#jsz.within(FRESH_MS)?.value
    const {
      groups = [],
      readings = [],
      isAway = new Map<string, boolean>(),
      peerStatus,
    } = jsz === undefined ? {} : this.#streamingOf(jsz, { self, known, isLameDuck })
    const found = new Set(known.flatMap(({ name, addresses }) => (addresses.length > 0 ? [name] : [])))
    const lacksOne = found.size <= varz.remotes || [...isAway.keys()].some((name) => !found.has(name))
    const leftMs = this.#jsz.isNew ? this.#startedAtMs + PATIENCE_MS - performance.now() : 0
    return {
      // The clusters that gateways join share one meta group.
      clusterId: varz.gateway?.name === undefined ? (varz.cluster?.name ?? self) : 'supercluster',
      memberId: idOfName(self),
      hints: lacksOne ? hintsOf(varz, source, line, known) : [],
      // A server that is away is announced no more. The others become members by answering.
      members: [self, ...[...isAway].flatMap(([name, away]) => (away ? [name] : []))]
        .slice(0, MEMBERS_MAX)
        .map((name) => ({
          id: idOfName(name),
          name,
          voter: true,
          addresses: name === self ? [...new Set([line.endpoint, endpointAt(line.host, varz.port)])] : [],
        })),
      ...(varz.cluster?.name !== undefined && { clusterName: varz.cluster.name }),
      ...(leftMs > 0 && this.#jsz.reading !== null && { moreToTell: orAfter(this.#jsz.reading, leftMs, undefined) }),
      said: saidWith({
        rttMs: asked.rttMs,
        version: varz.version,
        clientAddress: endpointAt(line.host, varz.port),
        metrics: this.#metricsOf(varz, jsz),
        groups: isOff ? (this.#memory.stopped ??= withoutJetStream(this.#memory.groups)) : groups,
        ...(peerStatus && this.#jsz.within(PEERS_FRESH_MS) && { peerStatus }),
        ...(isLameDuck && { isSwitchingOver: true }),
        readings: [
          ...readings,
          ...this.#slowConsumers(varz),
          ...(isLameDuck ? [{ rule: 'nats.lame-duck' as const }] : []),
          ...(isOff
            ? [{ rule: 'nats.jetstream-off' as const }]
            : jsz === undefined && leftMs <= 0
              ? [{ rule: 'nats.streams-unread' as const }]
              : []),
        ],
        storage: {
          usedBytes: jsz?.storage ?? NOT_REPORTED,
          inUseBytes: NOT_REPORTED,
          quotaBytes: jsz !== undefined && jsz.config.max_storage > 0n ? jsz.config.max_storage : NOT_REPORTED,
        },
        vitals: {
          'memory-bytes': varz.mem,
          'clock-offset-ms': clockOffsetMs(asked, Date.parse(varz.now)),
          'certificate-ends-at': Number.isFinite(source.certificateEndsAtMs)
            ? source.certificateEndsAtMs
            : unknown('not-supported'),
        },
      }),
    }
  }

  #admitted(varz: Varz): Varz {
    const { endpoint } = this.#line
    if (varz.version.localeCompare(OLDEST, 'en', { numeric: true }) < 0)
      throw new TroubleError(tooOld(endpoint, NATS, varz.version, OLDEST))
    return varz
  }

  #metricsOf(varz: Varz, jsz: Jsz | undefined) {
    const counters = {
      'nats.messages-in': varz.in_msgs,
      'nats.messages-out': varz.out_msgs,
      'nats.bytes-in': varz.in_bytes,
      'nats.api-errors': jsz?.api?.errors,
    }
    return measured({
      ...this.#rates(measured(counters)),
      'nats.connections': varz.connections,
      'nats.stored-messages': jsz?.messages,
      'nats.file-store': jsz && shareOf(jsz, 'file'),
      'nats.memory-store': jsz && shareOf(jsz, 'memory'),
    })
  }

  #streamingOf(jsz: Jsz, server: Server): Streaming {
    const names = [
      server.isLameDuck,
      ...server.known.map(({ name, addresses }) => `${name} ${addresses.length}`),
    ].join()
    if (this.#derived?.jsz !== jsz || this.#derived.names !== names)
      this.#derived = { jsz, names, streaming: streamingOf(jsz, server, this.#kept) }
    this.#memory.groups = this.#derived.streaming.groups
    delete this.#memory.stopped
    return this.#derived.streaming
  }

  /** The server counts since its start. */
  #slowConsumers({ slow_consumers: count }: Varz): Reading[] {
    const nowMs = performance.now()
    const before = this.#slow ?? { from: count, to: count, atMs: nowMs }
    const from = nowMs - before.atMs > SLOW_CONSUMERS_WITHIN_MS ? before.to : before.from
    this.#slow = { from, to: count, atMs: count === before.to ? before.atMs : nowMs }
    return count > from ? [{ rule: 'nats.slow-consumers', value: count - from }] : []
  }
}

function ofOneServer(): Driver {
  const memory: Memory = { groups: [] }
  return driverOf(NATS, (line) => new ServerSession(line, memory))
}

export const connect: Driver['connect'] = (...given) => ofOneServer().connect(...given)
export const examine: Driver['examine'] = (...given) => ofOneServer().examine(...given)
