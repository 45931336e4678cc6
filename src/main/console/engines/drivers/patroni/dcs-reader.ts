/**
 * Reads the DCS through a member's REST API, for polls and operations alike.
 *
 * Without the DCS, each such request holds one of the API's five threads for `retry_timeout`, even after its client has
 * left. A primary in failsafe mode demotes itself unless every standby has a free thread. So a member that misses the
 * DCS is not asked. Because it notices that only after a loop, a process also has just one `/cluster` in flight per
 * cluster, and after a timeout asks only members that have reached the DCS since.
 */
import { t, TextError } from '#core/base'
import type { HttpClient } from '../../connection/http-client'
import { BACKOFF_MS_MAX, backoffIn, type Backoff } from '../../polling/backoff'
import { CLOCK_RESOLUTION_MS, dcsAgeMs, type ApiPollResult } from './poll-result'
import { DEFAULT_SETTINGS, parseCluster, parseHistory, parseSettings } from './responses'
import type { Cluster, History, Settings } from './responses'

const DCS_TIMEOUT_MS = 4_000
/** How much longer than `loop_wait` the last contact of a healthy member may seem ago. */
const LOOP_SLACK_MS = 2_000

/** A response of `/patroni`, and when it arrived by `performance.now()`. */
export interface Sighting extends Pick<ApiPollResult, 'own' | 'dateMs'> {
  readonly atMs: number
}

interface SharedState {
  queue: Promise<unknown>
  timedOutAtMs: number
  /** By endpoint and path. */
  readonly backoffs: Map<string, Backoff>
  readonly expiry: NodeJS.Timeout
}

/** By cluster. */
const SHARED = new Map<string, SharedState>()

function sharedStateOf({ own }: Sighting): SharedState {
  const key = `${own.patroni.scope} ${own.database_system_identifier}`
  const state = SHARED.get(key) ?? {
    queue: Promise.resolve(),
    timedOutAtMs: -Infinity,
    backoffs: new Map<string, Backoff>(),
    expiry: setTimeout(() => SHARED.delete(key), 2 * BACKOFF_MS_MAX).unref(),
  }
  state.expiry.refresh()
  SHARED.set(key, state)
  return state
}

/** A member that does not report its last contact is taken to have had one within `ttl`. */
const reachedDcsAtMs = (seen: Sighting): number =>
  seen.atMs - (dcsAgeMs(seen) ?? 1_000 * DEFAULT_SETTINGS.ttl) - CLOCK_RESOLUTION_MS

export class DcsReader {
  /** As last read; null if they never were. */
  settings: Settings | null = null
  readonly #endpoint: string
  readonly #http: Pick<HttpClient, 'get'>
  /** The member's `dcs_last_seen` when its `loop_wait` was last in doubt. */
  #doubtedAt = 0

  constructor(endpoint: string, http: Pick<HttpClient, 'get'>) {
    this.#endpoint = endpoint
    this.#http = http
  }

  /** Throws if the request fails, or is not safe to send. */
  async readCluster(seen: Sighting): Promise<Cluster> {
    const { own } = seen
    // Its `loop_wait` may be longer than is known here.
    if (this.#missesDcs(seen) && hasCache(seen) && this.#doubtedAt !== own.dcs_last_seen) {
      this.#doubtedAt = own.dcs_last_seen
      await this.readSettings(seen)
    }
    return parseCluster(await this.#getInTurn('/cluster', seen))
  }

  async readSettings(seen: Sighting): Promise<Settings> {
    return (this.settings = parseSettings(await this.#getCached('/config', seen)))
  }

  /** Returns the whole dynamic configuration as JSON, which may hold passwords. */
  readConfig(seen: Sighting): Promise<string> {
    return this.#getCached('/config', seen)
  }

  async readHistory(seen: Sighting): Promise<History> {
    return parseHistory(await this.#getCached('/history', seen))
  }

  #missesDcs(seen: Sighting): boolean {
    const { own } = seen
    if (own.cluster_unlocked && own.failsafe_mode_is_active) return true
    // A short loop is often late, which alone is no evidence.
    const loopSeconds = Math.max(
      (this.settings ?? DEFAULT_SETTINGS).loop_wait,
      hasCache(seen) ? DEFAULT_SETTINGS.loop_wait : 0,
    )
    return (dcsAgeMs(seen) ?? 0) > 1_000 * loopSeconds + LOOP_SLACK_MS
  }

  #getCached(path: string, seen: Sighting): Promise<string> {
    return hasCache(seen) ? this.#get(path, seen) : this.#getInTurn(path, seen)
  }

  async #getInTurn(path: string, seen: Sighting): Promise<string> {
    if (this.#missesDcs(seen)) throw new TextError(t`${this.#endpoint} cannot reach the store`)
    // A member that keeps timing out must not hold up the others.
    if (this.#backoffOf(path, seen).hasTimedOut) return this.#get(path, seen)
    const shared = sharedStateOf(seen)
    const response = shared.queue.then(() => this.#get(path, seen))
    shared.queue = response.catch(() => undefined)
    return response
  }

  #backoffOf(path: string, seen: Sighting): Backoff {
    return backoffIn(sharedStateOf(seen).backoffs, `${this.#endpoint}${path}`)
  }

  async #get(path: string, seen: Sighting): Promise<string> {
    const [shared, backoff] = [sharedStateOf(seen), this.#backoffOf(path, seen)]
    if (backoff.isWaiting || reachedDcsAtMs(seen) < shared.timedOutAtMs)
      throw new TextError(t`a read from the store timed out, so ${this.#endpoint} is not being queried yet`)
    const isRetry = backoff.hasTimedOut
    try {
      return await backoff.track(async () => {
        const { status, text } = await this.#http.get(path, DCS_TIMEOUT_MS)
        if (status !== 200) throw new TextError(t`${this.#endpoint} responded to GET ${path} with status ${status}`)
        return text
      })
    } finally {
      if (backoff.hasTimedOut && !isRetry) shared.timedOutAtMs = performance.now()
    }
  }
}

/** A member that reports the lock has a copy of the DCS, from which it serves `/config` and `/history`. */
const hasCache = ({ own }: Sighting): boolean => !own.cluster_unlocked && !own.failsafe_mode_is_active
