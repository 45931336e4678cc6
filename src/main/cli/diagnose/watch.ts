/** Watches a cluster until its incidents have their evidence. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Incident } from '#contract/incidents'
import type { NodeObservation } from '#core/observation'
import { isCheckingWrites } from '#core/observe'
import { explainsItself } from '#console/diagnosis/causes/symptoms'
import { alertRuleAdvising } from '#console/engines/rule-records'
import { incidentsBetween } from '../alerts/find-incident'
import type { Calls } from '../context'

const CHECK_EVERY_MS = 250
/** An issue that has lasted this long counts, since nobody waits minutes for the delay of its rule. */
const CONFIRMED_AFTER_MS = 5_000
/** After a change, the hosts are read again within this time. */
const SETTLED_AFTER_MS = 3_000
/** What has been read reaches an incident's judgement with the next poll. */
const NEXT_POLL_MS = 1_000
const OVERTIME_MS_MAX = 15_000
/** The verdict on a slow write takes three whole buckets of activity, and its alert a few seconds more. */
const VERDICT_MS_MAX = 55_000
/** The command's own searches can keep a host's processors busy for that long. */
const UNHASTENED_RULES = ['host-cpu']

interface WatchOptions {
  readonly watchMs: number
  readonly progress: (text: string) => void
}

const awaitsEvidence = ({ diagnosis, judgement, cause }: Incident): boolean =>
  (diagnosis === undefined && !explainsItself(cause)) ||
  judgement.nextStep?.code === 'await-logs' ||
  diagnosis?.unread.some(({ code }) => code === 'pending' || code === 'comparing') === true

/** A consumer that fails at each attempt seems absent, until several of its attempts have been seen. */
const mayRetry = ({ advice }: Incident): boolean => alertRuleAdvising(advice)?.namesConsumer === true

/** Both give way to a verdict on the member's writes, if they last. */
const awaitsVerdict = ({ clientWrites }: NodeObservation): boolean =>
  (clientWrites?.hasOldWrite ?? clientWrites?.isInDoubt) === true

/** The watch outlasts `reading`. */
async function watch(calls: Calls, clusterId: string, reading: Promise<unknown>, { watchMs, progress }: WatchOptions) {
  const hastened = new Set<string>()
  const startMs = performance.now()
  const untilMs = startMs + watchMs
  const read = { atMs: Infinity }
  void Promise.allSettled([reading]).then(() => (read.atMs = performance.now()))
  let last = { state: '', atMs: 0 }
  let undecidedAtMs = -Infinity
  const deadlineMs = (): number =>
    Math.max(
      Math.max(untilMs, read.atMs) + OVERTIME_MS_MAX,
      Math.min(undecidedAtMs + OVERTIME_MS_MAX, startMs + VERDICT_MS_MAX),
    )
  for (; performance.now() < deadlineMs(); await sleep(CHECK_EVERY_MS)) {
    const alerts = await calls.call('health.list', { clusterId, resolvedSinceMs: null, limit: 100 })
    const pending = alerts.filter(
      ({ phase, code }) => phase === 'pending' && !hastened.has(code) && !UNHASTENED_RULES.includes(code),
    )
    for (const { code } of pending.filter(({ sinceMs }) => Date.now() - sinceMs >= CONFIRMED_AFTER_MS)) {
      hastened.add(code)
      await calls.attempt('health.setRule', { clusterId, code, pendingForMs: 0 })
    }
    const open = await incidentsBetween(calls, clusterId, Date.now())
    const suspicion = await calls.call('incidents.suspicion', { clusterId })
    // Rejections and stalls become an issue only after a time that is longer than the default watch.
    const isSuspect = open.length === 0 ? Date.now() - (suspicion.atMs ?? 0) < SETTLED_AFTER_MS : open.every(mayRetry)
    const state = JSON.stringify([
      hastened.size,
      suspicion.isReading,
      open.map(({ id, judgement }) => [id, judgement.cause?.kind, judgement.clues?.length]),
    ])
    const { moment, derivation } = await calls.call('clusters.view', { clusterId })
    const nowMs = performance.now()
    if (moment.observations.some(awaitsVerdict)) undecidedAtMs = nowMs
    // Not every poll catches a slow write, and failures may come seconds apart. An outage explains both.
    const isUndecided =
      nowMs - undecidedAtMs < SETTLED_AFTER_MS && open.every(({ judgement }) => judgement.severity !== 'critical')
    if (state !== last.state) last = { state, atMs: nowMs }
    const isSettled = nowMs - last.atMs >= SETTLED_AFTER_MS && !open.some(awaitsEvidence)
    const mayEnd =
      nowMs >= Math.max(untilMs, read.atMs + NEXT_POLL_MS) &&
      isSettled &&
      pending.every(({ severity }) => severity !== 'critical')
    const isChecking = open.length === 0 && isCheckingWrites(derivation)
    if (mayEnd && !isSuspect && !isUndecided && !isChecking && !suspicion.isReading) return
    progress(
      nowMs < untilMs ? `Watching for another ${Math.ceil((untilMs - nowMs) / 1_000)} s` : 'Reading the evidence',
    )
  }
}

/**
 * Watches while `read` reads the members' hosts and past. Both are repeated once if members were found meanwhile, as
 * when a slow member names its peers late. The watch changes rules, so the console must be the command's own.
 */
export async function readAndWatch<Value>(
  calls: Calls,
  clusterId: string,
  read: () => Promise<Value>,
  options: WatchOptions,
): Promise<Value> {
  const memberIds = async (): Promise<string[]> =>
    (await calls.call('clusters.view', { clusterId })).moment.expected.map(({ id }) => id)
  async function round(watchMs: number): Promise<Value> {
    const reading = read()
    const [value] = await Promise.all([reading, watch(calls, clusterId, reading, { ...options, watchMs })])
    return value
  }
  const knownIds = await memberIds()
  const value = await round(options.watchMs)
  return (await memberIds()).every((id) => knownIds.includes(id)) ? value : round(0)
}
