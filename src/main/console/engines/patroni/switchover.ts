/**
 * Recognises a switchover. The REST API lists a scheduled one, but an immediate one shows only in how the leader steps
 * down. Pure.
 */
import { DEFAULT_SETTINGS, takesWrites } from './pages'
import { CLOCK_STEP_MS, storeAgeMs, type Told } from './told'

/**
 * A scheduled switchover is due from this long before its time, and a switchover lasts this long beyond its last sign.
 */
const MARGIN_MS = 10_000

type Round = Pick<Told, 'own' | 'cluster' | 'settings' | 'dateMs' | 'askedAtMs'>

function isDue({ cluster, dateMs }: Round): boolean {
  return Math.abs(Date.parse(cluster?.scheduled_switchover?.at ?? '') - dateMs) <= MARGIN_MS
}

/**
 * Patroni also demotes a running leader if it has lost the store, or if PostgreSQL crashes and may not be restarted.
 */
function stepsDownOnRequest(round: Round): boolean {
  const { own } = round
  const { loop_wait, primary_start_timeout, master_start_timeout } = round.settings ?? DEFAULT_SETTINGS
  const isStopping = own.role === 'demoted' || (own.state === 'stopping' && !own.cluster_unlocked)
  return (
    isStopping &&
    (storeAgeMs(round) ?? Infinity) <= loop_wait * 1_000 + CLOCK_STEP_MS &&
    primary_start_timeout > 0 &&
    master_start_timeout > 0
  )
}

/** Returns the function that takes each round of one member, and says whether a switchover is under way. */
export function watchSwitchovers(): (round: Round) => boolean {
  let [ledAtMs, signAtMs] = [-Infinity, -Infinity]
  return (round) => {
    const { own, askedAtMs } = round
    const stepsDown = askedAtMs - ledAtMs <= MARGIN_MS && stepsDownOnRequest(round)
    if (stepsDown || isDue(round)) signAtMs = askedAtMs
    const leads =
      (takesWrites(own) || own.role === 'standby_leader') && own.state === 'running' && !own.cluster_unlocked
    ledAtMs = leads || (stepsDown && own.state === 'stopping') ? askedAtMs : -Infinity
    return askedAtMs - signAtMs <= MARGIN_MS
  }
}
