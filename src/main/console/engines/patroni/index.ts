/** Asks one member's REST API: its own word in each round, and the store beside it. */
import { orAfter } from '../../time/or-after'
import type { Answer } from '../engine'
import type { PageReader } from '../http'
import { ABANDON_AFTER_MS } from '../limits'
import type { Line } from '../line'
import type { KnownMember } from '../membership'
import { everyFewRounds } from '../paced'
import { timed } from '../said'
import { driverOf, type Session } from '../session'
import { noRights, tooOld, TroubleError } from '../trouble'
import { PATRONI } from './description'
import { FormerHolder } from './former-holder'
import { answerOf, storeUnseenForMs } from './observation'
import { clusterOf, ownOf, settingsOf, takesWrites, type Cluster, type Own, type Settings } from './pages'

/** `/cluster` makes the member read the store. */
const STORE_INTERVAL_MS = 2_000
const STORE_TIMEOUT_MS = 5_000
/** A member does not seem to hang because its store does. */
const STORE_PATIENCE_MS = 300
const TOO_OLD = /^[01]\./

class MemberSession implements Session {
  readonly #endpoint: string
  readonly #pages: PageReader
  readonly #former: FormerHolder
  #cluster: Cluster | null = null
  #settings: Settings | null = null
  #storeDueAtMs = 0
  #isStoreWanted = false
  readonly #isStoreDue = everyFewRounds()
  readonly #areSettingsDue = everyFewRounds('rarely')

  constructor(line: Line) {
    this.#endpoint = line.endpoint
    this.#pages = line.pages()
    this.#former = new FormerHolder(line)
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    const endpoint = this.#endpoint
    const { value: { status, text, dateMs, certificateEndsAtMs }, ...timing } = await timed(() => this.#pages.get('/patroni', ABANDON_AFTER_MS))
    if (status === 401 || status === 403) throw new TroubleError(noRights(endpoint, 'the right to GET /patroni', 'let the proxy before Patroni pass GET /patroni, /cluster and /config'))
    if (status !== 200) throw new Error(`/patroni has the status ${status}`)
    const own = ownOf(text)
    if (TOO_OLD.test(own.patroni.version)) throw new TroubleError(tooOld(endpoint, PATRONI, own.patroni.version, '2.0'))
    const signs = [known, own.role, own.state, own.timeline, own.cluster_unlocked, own.pause, own.replication.map(({ sync_state }) => sync_state).join()]
    // A member also seems to miss its store if loop_wait was raised since the settings were read.
    const seemsCutOff = storeUnseenForMs({ own, dateMs, settings: this.#settings }) !== null
    if (this.#isStoreDue(...signs) || seemsCutOff) this.#isStoreWanted = true
    if ((this.#isStoreWanted || this.#needsEachRound(own)) && performance.now() >= this.#storeDueAtMs) {
      // The first answer has to name the members, if the member has just seen the store.
      const patienceMs = this.#storeDueAtMs === 0 && !own.cluster_unlocked ? STORE_TIMEOUT_MS : STORE_PATIENCE_MS
      // The settings say whether commits wait, so a primary needs them more often.
      await orAfter(this.#readStore(this.#areSettingsDue(...signs) || seemsCutOff || (takesWrites(own) && this.#isStoreWanted)), patienceMs, undefined)
    }
    return answerOf({ ...timing, endpoint, known, own, dateMs, certificateEndsAtMs, cluster: this.#cluster, settings: this.#settings, unguarded: this.#former.unguarded })
  }

  /** All members read the same store, and each page costs a connection. So a standby reads it less often, as long as nothing is unusual. */
  #needsEachRound(own: Own): boolean {
    return takesWrites(own) || own.role === 'standby_leader' || own.cluster_unlocked || this.#cluster === null || Boolean(this.#cluster.scheduled_switchover) || this.#former.isWatching
  }

  async #readStore(withSettings: boolean): Promise<void> {
    this.#storeDueAtMs = Infinity
    this.#isStoreWanted = false
    const read = <Value>(path: string, parse: (text: string) => Value): Promise<Value | null> =>
      this.#pages.get(path, STORE_TIMEOUT_MS).then(({ status, text }) => (status === 200 ? parse(text) : null)).catch(() => null)
    const [cluster, settings] = await Promise.all([read('/cluster', clusterOf), withSettings || this.#settings === null ? read('/config', settingsOf) : null])
    this.#cluster = cluster
    this.#settings = settings ?? this.#settings
    this.#storeDueAtMs = performance.now() + STORE_INTERVAL_MS
    if (cluster !== null) void this.#former.see(cluster)
  }
}

export const { connect, examine } = driverOf(PATRONI, (line) => new MemberSession(line))
