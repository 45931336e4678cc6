/** One server. VARZ tells that it lives. JSZ grows with the streams and consumers, so it is read in the background. */
import { unknown, type Reading } from '../../../../core/observation'
import { orAfter } from '../../time/or-after'
import type { Answer } from '../engine'
import { fitted } from '../json'
import { KeptGroups } from '../kept-groups'
import { MEMBERS_MAX } from '../limits'
import type { Line } from '../line'
import { endpointAt, idOfName, memberAt, type KnownMember } from '../membership'
import { Paced } from '../paced'
import { clockOffsetMs, NOT_REPORTED, saidWith, timed } from '../said'
import { driverOf, type Session } from '../session'
import { splitEndpoint } from '../transport'
import { tooOld, trouble, TroubleError } from '../trouble'
import { jszSchema, varzSchema, type Jsz, type Varz } from './answers'
import { NATS } from './description'
import { streamingOf, type Streaming } from './groups'
import { sourceAt, type Source } from './source'

/** The first version with JetStream. */
const OLDEST = '2.2'
/** How long a round may take to wait for JSZ, so that a small cluster is told as of now. */
const ROUND_MS = 900
const FRESH_MS = 90_000
/** How long after the start a single look still waits for JSZ. */
const PATIENCE_MS = 20_000
const SLOW_CONSUMERS_WITHIN_MS = 5 * 60_000

/** The client ports that the servers announce. No server tells the monitoring ports of the others: these are guessed, unless a password would go there. */
function hintsOf({ connect_urls: announced, port: clientPort }: Varz, { monitoringPort }: Source, line: Line, known: readonly KnownMember[]): string[] {
  const unknowns = announced.filter((endpoint) => memberAt(known, endpoint) === undefined)
  if (monitoringPort === null || line.access.auth !== null) return unknowns
  return unknowns.flatMap((endpoint) => {
    const { host, port } = splitEndpoint(endpoint)
    return [...new Set([endpoint, endpointAt(host, monitoringPort), endpointAt(host, monitoringPort + port - clientPort)])]
  })
}

class ServerSession implements Session {
  readonly #line: Line
  readonly #kept = new KeptGroups()
  readonly #startedAtMs = performance.now()
  readonly #jsz = new Paced(async () => fitted(jszSchema, await this.#source?.ask('JSZ')))
  #source: Source | null = null
  #derived: { readonly jsz: Jsz; readonly names: string; readonly streaming: Streaming } | null = null
  /** The count of slow consumers before its latest rises, and after them. */
  #slow: { readonly from: number; readonly to: number; readonly atMs: number } | null = null

  constructor(line: Line) {
    this.#line = line
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    const [line, endMs] = [this.#line, performance.now() + ROUND_MS]
    const source = (this.#source ??= await sourceAt(line))
    const asked = await timed(() => source.ask('VARZ'))
    const varz = this.#admitted(fitted(varzSchema, asked.value))
    await orAfter(this.#jsz.refresh(), endMs - performance.now(), undefined)
    if (this.#jsz.failure !== null) throw this.#jsz.failure
    const self = varz.server_name ?? varz.server_id
    // JetStream can hang, as on a dead disk, while VARZ is answered.
    const jsz = this.#jsz.hangs ? undefined : this.#jsz.within(FRESH_MS)?.value
    const { groups = [], readings = [], isAway = new Map<string, boolean>() } = jsz === undefined ? {} : this.#streamingOf(jsz, self, known)
    const found = new Set(known.flatMap(({ name, addresses }) => (addresses.length > 0 ? [name] : [])))
    const lacksOne = found.size <= varz.remotes || [...isAway.keys()].some((name) => !found.has(name))
    const leftMs = this.#jsz.isNew ? this.#startedAtMs + PATIENCE_MS - performance.now() : 0
    return {
      // The clusters that gateways join share one meta group.
      clusterId: varz.gateway?.name === undefined ? (varz.cluster?.name ?? self) : 'supercluster', memberId: idOfName(self), hints: lacksOne ? hintsOf(varz, source, line, known) : [],
      // A server that is away is announced no more. The others become members by answering.
      members: [self, ...[...isAway].flatMap(([name, away]) => (away ? [name] : []))].slice(0, MEMBERS_MAX)
        .map((name) => ({ id: idOfName(name), name, voter: true, addresses: name === self ? [...new Set([line.endpoint, endpointAt(line.host, varz.port)])] : [] })),
      ...(leftMs > 0 && this.#jsz.reading !== null && { moreToTell: orAfter(this.#jsz.reading, leftMs, undefined) }),
      said: saidWith({
        rttMs: asked.rttMs, version: varz.version, groups, readings: [...readings, ...this.#slowConsumers(varz), ...(jsz === undefined && leftMs <= 0 ? [{ rule: 'nats.streams-unread' as const }] : [])],
        storage: { usedBytes: jsz?.storage ?? NOT_REPORTED, inUseBytes: NOT_REPORTED, quotaBytes: jsz !== undefined && jsz.config.max_storage > 0n ? jsz.config.max_storage : NOT_REPORTED },
        vitals: {
          'memory-bytes': varz.mem, 'clock-offset-ms': clockOffsetMs(asked, Date.parse(varz.now)),
          'certificate-ends-at': Number.isFinite(source.certificateEndsAtMs) ? source.certificateEndsAtMs : unknown('not-supported'),
        },
      }),
    }
  }

  #admitted(varz: Varz): Varz {
    const { endpoint } = this.#line
    if (varz.version.localeCompare(OLDEST, 'en', { numeric: true }) < 0) throw new TroubleError(tooOld(endpoint, NATS, varz.version, OLDEST))
    if (varz.jetstream?.config !== undefined) return varz
    throw new TroubleError(trouble('wrong-engine', 'unknown', 'status', `${endpoint} runs NATS without JetStream.`, 'Give a server that has JetStream. If this one had it, its log tells why it was switched off.'))
  }

  #streamingOf(jsz: Jsz, self: string, known: readonly KnownMember[]): Streaming {
    const names = known.map(({ name, addresses }) => `${name} ${addresses.length}`).join()
    if (this.#derived?.jsz !== jsz || this.#derived.names !== names) this.#derived = { jsz, names, streaming: streamingOf(jsz, self, known, this.#kept) }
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

export const { connect, examine } = driverOf(NATS, (line) => new ServerSession(line))
