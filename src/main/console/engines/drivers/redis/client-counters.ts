/** Counts the writes and error replies of a server's clients. */
import type { ClientCounters, ClientErrorKind } from '#core/observation'
import { errorCount } from './activity'
import { MAY_WRITE, totalOf, WRITE, type StatsByCommand } from './command-stats'
import { numericField, type Fields } from './fields'

const PREFIX = 'errorstat_'
/** Clients follow a redirection, load a missing script, and create a group just in case. */
const ROUTINE = /^(MOVED|ASK|REDIRECT|NOSCRIPT|NOPROTO|BUSYGROUP)$/
/** A write command that gets one of these counts as failed or rejected too. */
const RETRIED = ['MOVED', 'ASK', 'REDIRECT', 'NOSCRIPT', 'NOAUTH']
/** Before 7.0, SCRIPT has no statistics for its subcommands. */
const LOADS_SCRIPT = /^(eval(_ro)?|script(\|load)?)$/
/** A script can invent any other code, also from its data. */
const OF_SERVER =
  /^(ERR|WRONG(TYPE|PASS)|NO(AUTH|PERM|REPLICAS|GROUP)|OOM|MISCONF|READONLY|EXECABORT|BUSY(KEY)?|LOADING|CROSSSLOT|TRYAGAIN|(CLUSTER|MASTER)DOWN|UNBLOCKED|DENIED|IOERR)$/
const KINDS: Readonly<Record<string, ClientErrorKind>> = {
  WRONGPASS: 'login',
  NOAUTH: 'login',
  BUSYKEY: 'conflict',
  READONLY: 'write',
}
const COMMAND_STATS_INTERVAL_MS = 1_900
/** A client loads a missing script at once, so NOSCRIPT that is back within this time was not answered. */
const RELOAD_MS = 15_000

/** As of one read of the command statistics. */
interface Totals {
  readonly errors: number
  readonly retried: number
  readonly missingScripts: number
  readonly failedCalls: number
  readonly loads: number
}

export class ClientCounting {
  /** The commands of this session that the server has denied. */
  ownDenials = 0
  readonly #counts = { failedWrites: 0, suspectedWrites: 0, unloadedScripts: 0 }
  /** `ignored`: the NOAUTH errors that are attributed to replicas. */
  #handshakes = { syncs: NaN, errors: NaN, ignored: 0 }
  #last: Totals | undefined
  readonly #lastMs = { read: -Infinity, unloaded: -Infinity }

  /** Reads the command statistics, which tell writes from reads, only while errors rise. */
  async count(
    info: Fields,
    readStats: () => Promise<StatsByCommand | undefined>,
    atMs = performance.now(),
  ): Promise<ClientCounters | undefined> {
    const writes = numericField(info, 'rdb_changes_since_last_save')
    if (info.get('loading') === '1' || Number.isNaN(writes)) return undefined
    if (info.get('role') !== 'master') {
      this.#last = undefined
      const rejected = errorCount(info, 'READONLY') || 0
      return { writes: 0, errors: { READONLY: rejected }, kinds: KINDS, failedWrites: rejected }
    }
    const errors = this.#errorsOf(info)
    const now = {
      errors: Object.entries(errors).reduce((sum, [code, count]) => sum + (KINDS[code] === 'login' ? 0 : count), 0),
      missingScripts: errorCount(info, 'NOSCRIPT') || 0,
    }
    const last = this.#last ?? { ...now, retried: NaN, failedCalls: NaN, loads: NaN }
    if (now.errors <= last.errors && now.missingScripts <= last.missingScripts) this.#last = { ...last, ...now }
    else if (atMs - this.#lastMs.read >= COMMAND_STATS_INTERVAL_MS) {
      const stats = await readStats()
      this.#lastMs.read = atMs
      this.#last = {
        ...now,
        retried: RETRIED.reduce((sum, code) => sum + (errorCount(info, code) || 0), 0),
        failedCalls: stats ? totalOf(stats, 'errors', WRITE, MAY_WRITE) : NaN,
        loads: stats ? totalOf(stats, 'calls', LOADS_SCRIPT) : NaN,
      }
      this.#addFailures(last, this.#last, atMs)
    }
    const { unloadedScripts, ...failures } = this.#counts
    return {
      chart: 'redis.writes',
      writes,
      errors: { ...errors, ...(unloadedScripts > 0 && { NOSCRIPT: unloadedScripts }) },
      kinds: KINDS,
      ...failures,
    }
  }

  /** An unknown command, such as CLIENT SETINFO before 7.2, is an error without a failed call. */
  #addFailures(before: Totals, now: Totals, atMs: number): void {
    const rise = (name: keyof Totals): number => now[name] - before[name]
    const amongErrors = (calls: number): number => Math.max(0, Math.min(calls, rise('errors'))) || 0
    const isUnloaded = rise('missingScripts') > 2 * rise('loads')
    const unloaded = isUnloaded && atMs - this.#lastMs.unloaded < RELOAD_MS ? rise('missingScripts') - rise('loads') : 0
    if (isUnloaded) this.#lastMs.unloaded = atMs
    this.#counts.unloadedScripts += unloaded
    // One load may answer a whole pipeline of calls.
    this.#counts.failedWrites +=
      amongErrors(rise('failedCalls') - rise('retried')) + (rise('loads') === 0 ? unloaded : 0)
    this.#counts.suspectedWrites += amongErrors(rise('failedCalls')) + unloaded
  }

  /** A replica sends PING before it logs in, so each of its attempts to sync counts as NOAUTH. */
  #handshakeErrors(info: Fields): number {
    const last = this.#handshakes
    const syncs = numericField(info, 'sync_full', 0) + numericField(info, 'sync_partial_ok', 0)
    const errors = errorCount(info, 'NOAUTH') || 0
    this.#handshakes = { syncs, errors, ignored: last.ignored + (syncs > last.syncs ? errors - last.errors : 0) }
    return this.#handshakes.ignored
  }

  #errorsOf(info: Fields): Record<string, number> {
    const errors: Record<string, number> = { NOPERM: -this.ownDenials, NOAUTH: -this.#handshakeErrors(info) }
    for (const name of info.keys()) {
      if (!name.startsWith(PREFIX)) continue
      const code = name.slice(PREFIX.length)
      const vetted = OF_SERVER.test(code) ? code : 'errorstats'
      if (!ROUTINE.test(code)) errors[vetted] = (errors[vetted] ?? 0) + (errorCount(info, code) || 0)
    }
    return errors
  }
}
