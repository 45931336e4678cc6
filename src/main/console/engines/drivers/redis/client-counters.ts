/** Counts the writes and error replies of a primary's clients. */
import type { ClientCounters, ClientErrorKind } from '#core/observation'
import { errorCount } from './activity'
import { numericField, parseFields, type Fields } from './fields'

const PREFIX = 'errorstat_'
/** Clients follow a redirection, load a missing script, and create a group just in case. */
const ROUTINE = /^(MOVED|ASK|REDIRECT|NOSCRIPT|NOPROTO|BUSYGROUP)$/
/** A script can invent any other code, also from its data. */
const OF_SERVER =
  /^(ERR|WRONG(TYPE|PASS)|NO(AUTH|PERM|REPLICAS|GROUP)|OOM|MISCONF|READONLY|EXECABORT|BUSY(KEY)?|LOADING|CROSSSLOT|TRYAGAIN|(CLUSTER|MASTER)DOWN|UNBLOCKED|DENIED|IOERR)$/
const KINDS: Readonly<Record<string, ClientErrorKind>> = { WRONGPASS: 'login', NOAUTH: 'login', BUSYKEY: 'conflict' }
const WRITE_COMMAND =
  /^cmdstat_(?!reset)[a-z.]*(set|add|incr|decr|push|pop|del|rem|move|store|append|insert|trim|unlink|rename|expire(at)?$|eval(sha)?$|fcall$|exec$)[a-z]*$/
const COMMAND_STATS_INTERVAL_MS = 1_900

function failedWriteCalls(commandStats: Fields): number {
  let total = 0
  for (const [name, text] of commandStats) {
    if (!WRITE_COMMAND.test(name)) continue
    const stats = parseFields(text, ',', '=')
    total += numericField(stats, 'failed_calls', 0) + numericField(stats, 'rejected_calls', 0)
  }
  return total
}

export class ClientCounting {
  /** The commands of this session that the server has denied. */
  ownDenials = 0
  #failedWrites = 0
  /** `ignored`: the NOAUTH errors that are attributed to replicas. */
  #handshakes = { syncs: NaN, errors: NaN, ignored: 0 }
  /** As of the last read of the command statistics. */
  #last = { errors: NaN, failedCalls: NaN, atMs: -Infinity }

  /** Reads the command statistics, which tell writes from reads, only while errors rise. */
  async count(info: Fields, readCommandStats: () => Promise<Fields | undefined>): Promise<ClientCounters | undefined> {
    const writes = numericField(info, 'rdb_changes_since_last_save')
    if (info.get('role') !== 'master' || info.get('loading') === '1' || Number.isNaN(writes)) return undefined
    const errors = this.#errorsOf(info)
    const total = Object.entries(errors).reduce((sum, [code, count]) => sum + (KINDS[code] === 'login' ? 0 : count), 0)
    const last = this.#last
    if (total > last.errors && performance.now() - last.atMs >= COMMAND_STATS_INTERVAL_MS) {
      const stats = await readCommandStats()
      const failedCalls = stats ? failedWriteCalls(stats) : NaN
      // Rejected calls include redirections, and those without a login.
      this.#failedWrites += Math.max(0, Math.min(failedCalls - last.failedCalls, total - last.errors)) || 0
      this.#last = { errors: total, failedCalls, atMs: performance.now() }
    } else if (!(total > last.errors)) last.errors = total
    return { chart: 'redis.writes', writes, errors, kinds: KINDS, failedWrites: this.#failedWrites }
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
