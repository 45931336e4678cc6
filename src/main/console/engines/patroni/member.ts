/** One member: its REST API, and its PostgreSQL if there is a login or the API does not answer. */
import { orAfter } from '../../time/or-after'
import type { Access, Answer, AskOutcome, Member } from '../engine'
import { memberAt, type KnownMember } from '../membership'
import { driverOf } from '../session'
import { connectMember } from '../through'
import { trouble, type Trouble } from '../trouble'
import { ApiSession } from './api'
import { Database, knock, type Port } from './database'
import { PATRONI } from './description'
import { merged } from './merged'
import { DEFAULT_SETTINGS } from './pages'
import { currentCluster, databaseAt, type Told } from './told'
import { standingBy, standingIn, standingOf, unmanagedAnswer, type Standing } from './unmanaged'

/** So many other members are asked about one whose API does not answer. */
const OTHERS_MAX = 3
/** A Patroni that is only out of sight may change roles. Without the store, what it last said counts for this long. */
const STANDING_LASTS_MS = 10_000

export const apiDriver = (onTold: (told: Told) => void = () => undefined) =>
  driverOf(PATRONI, (line) => new ApiSession(line, onTold))

/** The REST API of another member. `ask` rejects unless that member answers. */
function connectOther(endpoint: string, access: Access) {
  let latest: Told | undefined
  const member = connectMember(
    {
      ...PATRONI,
      driver: async () =>
        apiDriver((told) => {
          latest = told
        }),
    },
    endpoint,
    access,
    access.tunnels ?? null,
  )
  return {
    close: () => {
      member.close()
    },
    ask: async (timeoutMs: number, known: readonly KnownMember[]): Promise<Told> => {
      if (!(await member.ask(timeoutMs, known)).ok || latest === undefined)
        throw new Error(`${endpoint} does not answer.`)
      return latest
    },
  }
}

interface Around {
  readonly port: Port
  readonly other: Told | null
}

export class PatroniMember implements Member {
  readonly #endpoint: string
  readonly #access: Access
  readonly #api: Member
  #database: Database | null = null
  #others: ReturnType<typeof connectOther>[] = []
  #last: Told | null = null
  #standing: Standing | null = null
  #answeredAtMs = performance.now()
  #isClosed = false

  constructor(endpoint: string, access: Access) {
    this.#endpoint = endpoint
    this.#access = access
    this.#api = apiDriver((told) => {
      this.#last = told
    }).connect(endpoint, access)
  }

  async ask(timeoutMs: number, known: readonly KnownMember[]): Promise<AskOutcome> {
    const deadlineMs = performance.now() + timeoutMs
    const leftMs = (): number => deadlineMs - performance.now()
    const self = memberAt(known, this.#endpoint)
    const address = databaseAt(self)
    const [asking, querying] = [this.#api.ask(timeoutMs, known), this.#query(address, timeoutMs, known)]
    const early = await orAfter(asking, timeoutMs / 2, null)
    const isSilent = early === null || (!early.ok && ['unreachable', 'bad-answer'].includes(early.trouble.code))
    const looking = isSilent && address !== undefined ? this.#lookAround(address, leftMs, known, early === null) : null
    const outcome = await asking
    if (outcome.ok) {
      this.#standing = this.#last && standingOf(this.#last)
      this.#answeredAtMs = performance.now()
      this.#closeOthers()
      return { ok: true, answer: this.#merged(outcome.answer, await querying) }
    }
    return self === undefined || looking === null
      ? outcome
      : this.#withoutApi(outcome.trouble, self, known, await looking, await querying)
  }

  close(): void {
    this.#isClosed = true
    this.#api.close()
    this.#database?.close()
    this.#closeOthers()
  }

  #withoutApi(
    failure: Trouble,
    self: KnownMember,
    known: readonly KnownMember[],
    { port, other }: Around,
    database: AskOutcome | null,
  ): AskOutcome {
    const [last, cluster] = [this.#last, other && currentCluster(other)]
    const silentForMs = performance.now() - this.#answeredAtMs
    const isPaused = (other ?? last)?.own.pause === true
    // A server that shuts down still answers a knock.
    const isLeaving = database?.ok === false && database.trouble.reachability === 'refused'
    if (database?.ok || (port === 'answers' && !isLeaving)) {
      const isOutdated =
        cluster === null && !isPaused && failure.reachability !== 'refused' && silentForMs > STANDING_LASTS_MS
      const inferred = standingIn(cluster, self.name) ?? (isOutdated ? null : this.#standing)
      this.#standing = database?.ok && inferred?.role !== 'standby-leader' ? standingBy(database.answer) : inferred
      return {
        ok: true,
        answer: this.#merged(unmanagedAnswer({ self, known, standing: this.#standing, last, other }), database),
      }
    }
    if (port === 'refused') this.#standing = null
    const unseen = (reachability: 'unknown' | 'timeout', more: string): AskOutcome => ({
      ok: false,
      trouble: trouble(
        'unreachable',
        reachability,
        failure.step,
        `${failure.message} ${more}`,
        'Check the route from here to the member.',
      ),
    })
    // Only the database's own port proves that the database is down.
    if (failure.reachability === 'refused' && port === 'silent')
      return unseen(isPaused ? 'unknown' : 'timeout', 'Its PostgreSQL cannot be reached, and may still run.')
    const { ttl, loop_wait } = other?.settings ?? DEFAULT_SETTINGS
    const renewsKey =
      silentForMs > 1_000 * (ttl + 2 * loop_wait) + STANDING_LASTS_MS &&
      cluster?.members.some(({ name }) => name === self.name)
    return renewsKey
      ? unseen('unknown', 'The member still renews its key in the store.')
      : { ok: false, trouble: failure }
  }

  /** A member that refuses connections at both ports is down, so nobody else is asked about it. */
  async #lookAround(
    address: string,
    leftMs: () => number,
    known: readonly KnownMember[],
    isLate: boolean,
  ): Promise<Around> {
    const knocking = knock(address, this.#access, leftMs())
    const other =
      isLate || (await orAfter(knocking, leftMs() / 2, null)) !== 'refused'
        ? await this.#askOthers(leftMs(), known)
        : null
    return { port: await knocking, other }
  }

  /** The first answer that includes the store; else any answer. */
  async #askOthers(timeoutMs: number, known: readonly KnownMember[]): Promise<Told | null> {
    if (this.#others.length === 0 && !this.#isClosed) {
      const others = known
        .filter((member) => member !== memberAt(known, this.#endpoint))
        .flatMap(({ addresses }) => addresses.slice(0, 1))
      this.#others = others.slice(0, OTHERS_MAX).map((endpoint) => connectOther(endpoint, this.#access))
    }
    const answers = this.#others.map((other) => other.ask(timeoutMs, known))
    const withStore = answers.map(async (answer) =>
      currentCluster(await answer) === null ? Promise.reject(new Error('no store')) : answer,
    )
    return Promise.any(withStore)
      .catch(() => Promise.any(answers))
      .catch(() => null)
  }

  #closeOthers(): void {
    for (const other of this.#others.splice(0)) other.close()
  }

  /** Null without a login, and until the address is known. */
  async #query(
    address: string | undefined,
    timeoutMs: number,
    known: readonly KnownMember[],
  ): Promise<AskOutcome | null> {
    if (address === undefined || this.#access.dbAuth === undefined || this.#isClosed) return null
    if (this.#database?.address !== address) {
      this.#database?.close()
      this.#database = new Database(address, this.#access)
    }
    const outcome = await this.#database.ask(timeoutMs, known)
    const system = this.#last?.own.database_system_identifier
    return outcome.ok && system && outcome.answer.clusterId !== system
      ? {
          ok: false,
          trouble: trouble(
            'different-clusters',
            'unknown',
            'status',
            `${address} belongs to another cluster.`,
            'Check postgresql.connect_address.',
          ),
        }
      : outcome
  }

  #merged(answer: Answer, database: AskOutcome | null): Answer {
    return database === null ? answer : merged(answer, database, this.#access.dbAuth?.password !== '')
  }
}
