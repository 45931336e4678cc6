/** A Patroni that is killed leaves its PostgreSQL running as primary, and vanishes from the store. The others remember where it was. */
import { once } from 'node:events'
import { orAfter } from '../../time/or-after'
import type { Line } from '../line'
import { endpointAt } from '../membership'
import { apiOf, holderIn, type Cluster, type Listed } from './pages'

const LOOK_INTERVAL_MS = 5_000
const LOOK_TIMEOUT_MS = 5_000
/** GSSENCRequest. PostgreSQL answers it with one letter before any login. */
const KNOCK = Buffer.from('0000000804d21630', 'hex')

/** `ask` is given a line to the endpoint. False if it fails or takes too long. */
async function answersAt(line: Line, endpoint: string, ask: (other: Line) => Promise<boolean>): Promise<boolean> {
  const other = line.beside(endpoint)
  try {
    return await orAfter(ask(other).catch(() => false), LOOK_TIMEOUT_MS, false)
  } finally {
    other.close()
  }
}

async function knock(other: Line): Promise<boolean> {
  const socket = other.plain()
  socket.write(KNOCK)
  return /^[NGE]/.test(String((await once(socket, 'data'))[0]))
}

async function runsUnguarded(line: Line, member: Listed): Promise<boolean> {
  const [api, { host, port }] = [apiOf(member), member]
  if (api === null || !host || !port) return false
  // A Patroni that answers has only lost the store, and speaks for itself.
  if (await answersAt(line, api, async (other) => (await other.pages().read('/patroni', LOOK_TIMEOUT_MS)) !== null)) return false
  return answersAt(line, endpointAt(host, port), knock)
}

export class FormerHolder {
  /** Its name, while its PostgreSQL answers and its Patroni does not. */
  unguarded: string | null = null
  readonly #line: Line
  #holder: Listed | undefined
  #former: Listed | undefined
  #nextLookAtMs = 0

  constructor(line: Line) {
    this.#line = line
  }

  /** True while a former holder has not been seen to step down. */
  get isWatching(): boolean {
    return this.#former !== undefined
  }

  /** Takes each reading of the store. Never rejects. */
  async see(cluster: Cluster): Promise<void> {
    const holder = holderIn(cluster)
    if (this.#holder !== undefined && this.#holder.name !== holder?.name) this.#former = this.#holder
    this.#holder = holder
    const listed = cluster.members.find(({ name }) => name === this.#former?.name)
    // It has stepped down once it is in the timeline of the holder.
    if (listed?.timeline && listed.timeline === holder?.timeline) this.#former = undefined
    if (this.#former === undefined || listed !== undefined) this.unguarded = null
    else if (performance.now() >= this.#nextLookAtMs) await this.#look(this.#former)
  }

  async #look(former: Listed): Promise<void> {
    this.#nextLookAtMs = Infinity
    this.unguarded = (await runsUnguarded(this.#line, former).catch(() => false)) ? former.name : null
    this.#nextLookAtMs = performance.now() + LOOK_INTERVAL_MS
  }
}
