/** Reads who works on a server, as far as the login's grants reach. */
import type { ActivitySample, Wait, Work } from '#core/observation'
import type { ConnectionConfig } from '#console/engines/engine'
import { sideIntervalMs } from '#console/engines/polling/side-requests'
import type { EngineId } from '../dialect'
import type { OptionalReads } from '../optional-reads'
import type { CommonStatus } from '../responses'
import { lacksOf, readAccess, type Access } from './access'
import { lockWaitsOf, type Sources } from './locks'
import { applyingOf, AWAITS_STANDBY, clientsOf, isLongRead, isSlowWrite, type Sessions } from './samples'
import { activeSchema, activeSql, appliersSchema, appliersSql, censusSchema, censusSql } from './session-queries'
import { namesSchema, namesSql, sessionListOf, type ActiveRow, type CensusRow } from './session-queries'
import { intervalForMs, Tallies, type Rejections } from './tallies'

const ACCESS_INTERVAL_MS = 9_500
const READS_INTERVAL_MS = 2_000
/** A count of more sessions than this is repeated less often, while their number stays the same. */
const SESSIONS_PER_INTERVAL = 100
const PROGRAMS_MAX = 1_000

/** What the rest of the poll has found. */
export interface Polled {
  readonly server: CommonStatus
  /** The number of transactions that it has replicated. */
  readonly applied: number
  /** The counters show that no statement of a client runs, so the sessions need not be listed. */
  readonly isIdle?: boolean
  /** A query of anything but status and the Performance Schema might wait for replication. */
  readonly mayHoldQueries?: boolean
  /** A cluster's commit waits for its peers as well as for the disk, and its state does not tell for which. */
  readonly commitWait: Wait
  /** The members whose acknowledgements a commit needs, slowest first. */
  readonly standbyIds: readonly string[]
  /** Set while replication is behind: the applier's state, if its status has one. */
  readonly applierState: string | undefined
}

export interface ClientFacts {
  readonly activity?: ActivitySample
  /** The writes that the server has rejected while it was read-only. */
  readonly rejected?: Rejections
}

export class ActivityReader {
  readonly #engineId: EngineId
  readonly #reads: OptionalReads
  readonly #config: ConnectionConfig
  readonly #tallies: Tallies
  /** By user: its only program, or else ''. */
  readonly #programs = new Map<string, string>()
  readonly #atMs = { access: -Infinity, census: -Infinity, reads: -Infinity }
  #access: Access | null = null
  #census: readonly CensusRow[] = []
  #countedConnections = 0

  constructor(engineId: EngineId, reads: OptionalReads, config: ConnectionConfig) {
    this.#engineId = engineId
    this.#reads = reads
    this.#config = config
    this.#tallies = new Tallies(reads)
  }

  get hasInitConnect(): boolean {
    return this.#access?.hasInitConnect ?? false
  }

  async read(polled: Polled): Promise<ClientFacts> {
    const { server, applied, applierState, standbyIds } = polled
    if (!polled.mayHoldQueries && this.#isDue('access', ACCESS_INTERVAL_MS))
      this.#access = (await readAccess(this.#engineId, this.#reads, this.#access)) ?? this.#access
    const access = this.#access
    if (access === null) return {}
    const ownUser = this.#config.auth?.user ?? ''
    const paced = (usualMs: number): number => sideIntervalMs(this.#config, usualMs)
    const tally = await this.#tallies.read(access, {
      isReadOnly: server.read_only,
      applied,
      connections: server.threads_connected,
      ownUser,
      paced,
    })
    const list = sessionListOf(access)
    const sources = list && { reads: this.#reads, access, list }
    const sessions = sources && (await this.#readSessions(sources, polled))
    const users = (tally.users ?? []).map((each) => ({ ...each, application: this.#programs.get(each.user) ?? '' }))
    const clients = sessions && clientsOf(sessions, users, ownUser)
    const timed = list?.isCoarse === false ? undefined : tally.standbyWaits
    const awaitsStandbys = timed !== undefined || clients?.some(({ active }) => active?.standby)
    const applying = applierState === undefined ? {} : await this.#readApplier(sources, server, applierState)
    return {
      activity: {
        ...(clients && { clients }),
        ...(timed && { timed }),
        ...(awaitsStandbys && { standbyIds }),
        ...(Object.keys(applying).length > 0 && { applying }),
        lacks: lacksOf(access),
      },
      rejected: { ...this.#tallies.rejected },
    }
  }

  #isDue(part: 'access' | 'census' | 'reads', usualMs: number): boolean {
    if (performance.now() - this.#atMs[part] < sideIntervalMs(this.#config, usualMs)) return false
    this.#atMs[part] = performance.now()
    return true
  }

  /** Only the number of connections is kept from one poll to the next. What they do is never reported twice. */
  async #readSessions(sources: Sources, { server, isIdle, commitWait }: Polled): Promise<Sessions | null> {
    const { reads, list } = sources
    const active = isIdle ? [] : await reads.read('active sessions', activeSchema, activeSql(list))
    if (active === null) return null
    const isUnchanged = server.threads_connected === this.#countedConnections
    const intervalMs = intervalForMs(isUnchanged ? server.threads_connected : 0, SESSIONS_PER_INTERVAL)
    // Each read of MariaDB's list creates a temporary table on disk, which an idle server is spared.
    if (!(isIdle && isUnchanged) && this.#isDue('census', intervalMs)) {
      this.#census = (await reads.read('sessions by client', censusSchema, censusSql(list))) ?? this.#census
      this.#countedConnections = server.threads_connected
    }
    if (this.#programs.size > PROGRAMS_MAX) this.#programs.clear()
    for (const { user, application } of [...this.#census, ...active])
      this.#programs.set(user, (this.#programs.get(user) ?? application) === application ? application : '')
    return {
      census: this.#census,
      active,
      locks: await lockWaitsOf(sources, active.filter(isSlowWrite), server.innodb_row_lock_current_waits ?? 0),
      reads: await this.#readStatements(sources, active.filter(isLongRead)),
      // Only the first of a group commit shows that it waits for a replica.
      commitWait: active.some(({ state }) => AWAITS_STANDBY.test(state)) ? 'standby' : commitWait,
      isReadOnly: server.read_only,
    }
  }

  async #readStatements({ reads, list }: Sources, long: readonly ActiveRow[]): Promise<Map<string, string>> {
    const ids = long.map(({ id }) => id)
    const isDue = ids.length > 0 && this.#isDue('reads', READS_INTERVAL_MS)
    const rows = isDue ? await reads.read('long reads', namesSchema, namesSql(list, ids)) : null
    return new Map(rows?.map(({ id, statement }) => [id, statement]))
  }

  async #readApplier(sources: Sources | null, server: CommonStatus, state: string): Promise<Work> {
    const sql = sources && appliersSql(sources.list, sources.access)
    const applier = sql === null ? undefined : (await this.#reads.read('appliers', appliersSchema, sql))?.[0]
    if (sources === null || applier === undefined) return applyingOf({ state, statement: '', object: '' })
    const locks = await lockWaitsOf(sources, [{ ...applier, sessions: 1 }], server.innodb_row_lock_current_waits ?? 0)
    return { ...applyingOf(applier), ...locks.get(applier.id) }
  }
}
