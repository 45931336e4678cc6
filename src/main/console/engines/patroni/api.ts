/** Asks one member's REST API: its own word in each round, and the store beside it. */
import { orAfter } from '../../time/or-after'
import { isDialable } from '../admitted'
import type { Answer } from '../engine'
import type { PageReader } from '../http'
import { ABANDON_AFTER_MS } from '../limits'
import type { Line } from '../line'
import type { KnownMember } from '../membership'
import { everyFewRounds } from '../paced'
import { createRates } from '../rates'
import { timed } from '../said'
import type { Session } from '../session'
import { noRights, tooOld, TroubleError } from '../trouble'
import { PATRONI } from './description'
import { answerOf } from './observation'
import {
  apiOf,
  clusterOf,
  historyOf,
  holderIn,
  ownOf,
  settingsOf,
  takesWrites,
  walEndOf,
  type Cluster,
  type History,
  type Own,
  type Settings,
} from './pages'
import { watchSwitchovers } from './switchover'
import { selfOf, storeUnseenForMs, type Told } from './told'

/** `/cluster` makes the member read the store. */
const STORE_INTERVAL_MS = 2_000
const STORE_TIMEOUT_MS = 5_000
/** A member does not seem to hang because its store or its leader does. */
const STORE_PATIENCE_MS = 300
const LEADER_TIMEOUT_MS = 500
const TOO_OLD = /^[01]\./

const pageOf = <Value>(
  pages: PageReader,
  path: string,
  parse: (text: string) => Value,
  timeoutMs = STORE_TIMEOUT_MS,
): Promise<Value | null> =>
  pages
    .get(path, timeoutMs)
    .then(({ status, text }) => (status === 200 ? parse(text) : null))
    .catch(() => null)

export class ApiSession implements Session {
  readonly #line: Line
  readonly #pages: PageReader
  readonly #onTold: (told: Told) => void
  #cluster: Cluster | null = null
  #settings: Settings | null = null
  #history: History = []
  #lag: bigint | undefined
  #storeDueAtMs = 0
  #isStoreWanted = false
  #areSettingsWanted = false
  readonly #isStoreDue = everyFewRounds()
  readonly #areSettingsDue = everyFewRounds('rarely')
  readonly #ratesOf = createRates<'wal'>()
  readonly #isSwitchingOver = watchSwitchovers()

  /** `onTold` gets what each answer is made of. */
  constructor(line: Line, onTold: (told: Told) => void) {
    this.#line = line
    this.#pages = line.pages()
    this.#onTold = onTold
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    const { endpoint } = this.#line
    const {
      value: { status, text, dateMs, certificateEndsAtMs },
      ...timing
    } = await timed(() => this.#pages.get('/patroni', ABANDON_AFTER_MS))
    if (status === 401 || status === 403)
      throw new TroubleError(
        noRights(
          endpoint,
          'the right to GET /patroni',
          'let the proxy before Patroni pass GET /patroni, /cluster, /config and /history',
        ),
      )
    if (status !== 200) throw new Error(`/patroni has the status ${status}`)
    const own = ownOf(text)
    if (TOO_OLD.test(own.patroni.version)) throw new TroubleError(tooOld(endpoint, PATRONI, own.patroni.version, '2.0'))
    const signs = [
      known,
      own.role,
      own.state,
      own.timeline,
      own.cluster_unlocked,
      own.pause,
      own.replication.map(({ sync_state }) => sync_state).join(),
    ]
    // A member also seems to miss its store if loop_wait was raised since the settings were read.
    const seemsCutOff = storeUnseenForMs({ own, dateMs, settings: this.#settings }) !== null
    if (this.#isStoreDue(...signs) || seemsCutOff) this.#isStoreWanted = true
    // The settings say whether commits wait, so a primary needs them more often.
    if (this.#areSettingsDue(...signs) || seemsCutOff || this.#lags || (takesWrites(own) && this.#isStoreWanted))
      this.#areSettingsWanted = true
    if ((this.#isStoreWanted || this.#needsEachRound(own)) && performance.now() >= this.#storeDueAtMs) {
      // The first answer has to name the members, if the member has just seen the store.
      const hasSeenStore = !own.cluster_unlocked || (own.pause && !seemsCutOff)
      const patienceMs = this.#storeDueAtMs === 0 && hasSeenStore ? STORE_TIMEOUT_MS : STORE_PATIENCE_MS
      await orAfter(this.#readStore(own, known), patienceMs, undefined)
    }
    const round = {
      ...timing,
      endpoint,
      known,
      own,
      dateMs,
      certificateEndsAtMs,
      cluster: this.#cluster,
      settings: this.#settings,
    }
    const told: Told = {
      ...round,
      history: this.#history,
      lag: own.xlog && !takesWrites(own) ? this.#lag : undefined,
      isSwitchingOver: this.#isSwitchingOver(round),
      walBytesPerSecond: this.#ratesOf({ wal: Number(walEndOf(own) ?? NaN) }).wal,
    }
    this.#onTold(told)
    return answerOf(told)
  }

  get #lags(): boolean {
    return (this.#lag ?? 0n) > (this.#settings?.maximum_lag_on_failover ?? Infinity)
  }

  /**
   * All members read the same store, and each page costs a connection. So a standby reads it less often, as long as
   * nothing is unusual.
   */
  #needsEachRound(own: Own): boolean {
    return (
      takesWrites(own) ||
      own.role === 'standby_leader' ||
      own.cluster_unlocked ||
      this.#cluster === null ||
      Boolean(this.#cluster.scheduled_switchover) ||
      this.#lags
    )
  }

  async #readStore(own: Own, known: readonly KnownMember[]): Promise<void> {
    const withSettings = this.#areSettingsWanted || this.#settings === null
    const lacksFork =
      takesWrites(own) && own.timeline !== 1n && !this.#history.some(([timeline]) => timeline + 1n === own.timeline)
    this.#storeDueAtMs = Infinity
    this.#isStoreWanted = this.#areSettingsWanted = false
    const [cluster, settings, history] = await Promise.all([
      pageOf(this.#pages, '/cluster', clusterOf),
      withSettings ? pageOf(this.#pages, '/config', settingsOf) : null,
      lacksFork && withSettings ? pageOf(this.#pages, '/history', historyOf) : null,
    ])
    this.#cluster = cluster
    this.#settings = settings ?? this.#settings
    this.#history = history?.slice(-1) ?? this.#history
    this.#lag =
      cluster === null
        ? undefined
        : await this.#lagOf(cluster, selfOf({ endpoint: this.#line.endpoint, known, own, cluster })?.name)
    this.#storeDueAtMs = performance.now() + STORE_INTERVAL_MS
  }

  /**
   * Members write their positions to the store up to a loop apart, so on a busy cluster its lag is far too high. A
   * leader race uses the standby's present position. So a lag beyond the limit is measured again, at the leader and
   * then here.
   */
  async #lagOf(cluster: Cluster, name: string | undefined): Promise<bigint | undefined> {
    const [stored, holder] = [cluster.members.find((each) => each.name === name)?.lag ?? undefined, holderIn(cluster)]
    const api = holder && apiOf(holder)
    if (
      stored === undefined ||
      !api ||
      !isDialable(api) ||
      stored <= (this.#settings?.maximum_lag_on_failover ?? Infinity)
    )
      return stored
    const endAt = (pages: PageReader): Promise<bigint | null> =>
      pageOf(pages, '/patroni', (text) => walEndOf(ownOf(text)), LEADER_TIMEOUT_MS)
    const leader = this.#line.beside(api)
    const ahead = await endAt(leader.pages())
    leader.close()
    const behind = ahead === null ? null : await endAt(this.#pages)
    return ahead === null || behind === null ? stored : ahead > behind ? ahead - behind : 0n
  }
}
