/**
 * A switchover under Sentinel. SENTINEL FAILOVER alone leaves the old primary writable for seconds, so the primary is
 * first drained and made a replica. From then on no server accepts writes, and if the console exits, the sentinels
 * promote the candidate by themselves.
 */
import type { Explanation } from '#contract/plans'
import { remedy, t, TextError } from '#core/base'
import { askOrNull, mayBystandersHang } from '#console/operations/members'
import { OperationError, type ClusterSnapshot, type Step, type VerbRequest } from '#console/operations/verb'
import { sleep } from '#console/platform/time/wait'
import { splitEndpoint } from '#console/engines/connection/transport'
import { lastingAddress } from '#console/operations/deployment'
import { addressOf, numericField } from '../fields'
import { isPrimary } from '../info'
import { hasFlag, isSwitchingPrimary } from '../sentinel'
import {
  disconnectClients,
  follows,
  redirectClients,
  rewriteLine,
  saveConfiguration,
  SETTLE_TIMEOUT_MS,
  tryToSave,
  unsavedWarnings,
} from './aftermath'
import {
  candidateReady,
  catchUp,
  offsetOf,
  primaryCanFollow,
  readBoth,
  sharesHistory,
  whyNotLeading,
  whyNotPromotable,
  whyNotReady,
  writableReplica,
  type Handover,
  type Roles,
} from './candidate'
import type { RedisContext, RedisControl } from './control'
import { bystandersRespond, holdsForAll, permitted, PROBES } from './members'
import { preferCandidate, priorityChanges, prioritiesUnchanged, restorePriorities } from './priorities'
import {
  entryOf,
  epochIn,
  explainTilt,
  isElectable,
  isElecting,
  prefers,
  readView,
  readViews,
  sentinelsReady,
  whyUnsettled,
  type Sentinels,
  type SentinelView,
} from './sentinels'

/** A sentinel notices the promotion at its next INFO, which it sends every second during a failover. */
const EXPECTED_PAUSE_MS = 1_500
/**
 * Fractions of down-after-milliseconds. A pause also blocks the sentinels' connections, so it must lapse before they
 * take the primary for failed, and only after the budget has run out.
 */
const PAUSE_SHARES = { budget: 0.5, margin: 0.25 }
const PAUSE_MARGIN_MS_MAX = 2_000
/**
 * Sentinels replace a primary that has reported being a replica for down-after-milliseconds plus 20 s, and take up to
 * 10 s to see that it is a primary again.
 */
const UNDO_GRACE_MS = 8_000
const POLL_INTERVAL_MS = 10
/** The journal's key for a demotion that may be in the configuration file. */
const SAVED = 'demotion-saved'

const CONTINUE = t`Continue the operation instead${remedy.by('operations', 'continue')}`

interface Parties extends Roles {
  readonly sentinels: Sentinels
  /** The candidate's, as the sentinels know it. */
  readonly address: string
}

const readLead = (context: RedisContext, { lead, master }: Sentinels): Promise<SentinelView> =>
  readView(context.control(lead.id), lead, master)

const namesCandidate = ({ primary }: SentinelView, { address }: Parties): boolean =>
  addressOf(primary.get('ip'), primary.get('port')) === address

/** The pause lapses by itself, so a user who may not end it early can still finish. */
const unpause = (context: RedisContext, { primary }: Roles): Promise<unknown> =>
  context
    .control(primary.id)
    .send('client', 'unpause')
    .catch((error: unknown) => {
      if (!(error instanceof OperationError)) throw error
    })

async function isDrained(context: RedisContext, roles: Roles): Promise<boolean> {
  const [was, is] = await readBoth(context, roles)
  return isPrimary(is) ? !isPrimary(was) : sharesHistory(was, is) && offsetOf(is) >= offsetOf(was)
}

function pause(parties: Parties): Step<RedisControl> {
  const { primary, sentinels } = parties
  const marginMs = Math.min(PAUSE_MARGIN_MS_MAX, sentinels.downAfterMs * PAUSE_SHARES.margin)
  return {
    id: 'pause',
    memberId: primary.id,
    title: t`Pause writes on ${primary.name}`,
    command: 'CLIENT PAUSE',
    commandWith: (budgetMs) => `CLIENT PAUSE ${Math.ceil(budgetMs + marginMs)} WRITE`,
    pausesWrites: true,
    lapses: true,
    timeoutMs: 10_000,
    async send(context) {
      const control = context.control(primary.id)
      if (isPrimary(await control.info()))
        await control.send('client', 'pause', String(Math.ceil(context.pauseLeftMs() + marginMs)), 'write')
    },
    undo: async (context) => void (await unpause(context, parties)),
  }
}

/** Returns why the old primary must not accept writes again, or null. */
async function whyUndoIsUnsafe(context: RedisContext, parties: Parties): Promise<Explanation | null> {
  const { primary, candidate, bystanders, sentinels } = parties
  const [views, infos] = await Promise.all([
    readViews(context, sentinels),
    Promise.all([candidate, ...bystanders].map((each) => askOrNull(context, each, (control) => control.info()))),
  ])
  if (views.length <= sentinels.all.length / 2) throw new TextError(t`too few sentinels are responding`)
  const isAboutToElect = ({ primary: seen, replicas }: SentinelView): boolean =>
    replicas.some(isElectable) &&
    (hasFlag(seen, 's_down') ||
      (seen.get('role-reported') === 'slave' &&
        numericField(seen, 'role-reported-time') > sentinels.downAfterMs + UNDO_GRACE_MS))
  const isUnsafe =
    infos.some((info) => info !== null && isPrimary(info)) ||
    views.some((view) => epochIn(view) !== sentinels.epoch || isElecting(view) || isAboutToElect(view))
  if (!isUnsafe) return null
  const message = t`The sentinels are replacing ${primary.name}, or have already done so. ${primary.name} would become a second primary.`
  return { message, advice: CONTINUE }
}

function demote(cluster: ClusterSnapshot, parties: Parties): Step<RedisControl> {
  const { primary, candidate, address } = parties
  const { host, port } = lastingAddress(cluster, candidate.id, splitEndpoint(address))
  return {
    id: 'demote',
    memberId: primary.id,
    title: t`Make ${primary.name} a replica of ${candidate.name}`,
    command: `REPLICAOF ${host} ${port}`,
    async send(context) {
      // Someone may have ended the pause. One failure proves nothing: a paused primary still replicates its pings.
      if ((await isDrained(context, parties)) || (await isDrained(context, parties)))
        return void (await context.control(primary.id).send('replicaof', host, String(port)))
      throw new OperationError({
        message: t`${primary.name} is still accepting writes, although it was paused.`,
        advice: t`Find out what is sending CLIENT UNPAUSE, and make a new plan.`,
      })
    },
    async isDone(context) {
      const info = await context.control(primary.id).info()
      if (info.get('slave_read_only') === '0') throw new OperationError(writableReplica(primary))
      return !isPrimary(info)
    },
    async undo(context) {
      const control = context.control(primary.id)
      if (!isPrimary(await control.info())) {
        const unsafe = await whyUndoIsUnsafe(context, parties)
        if (unsafe !== null) throw new OperationError(unsafe)
        await control.send('replicaof', 'no', 'one')
      }
      if (context.recall(SAVED) !== undefined) await tryToSave(context, primary)
    },
  }
}

function promote(parties: Parties): Step<RedisControl> {
  const { candidate, sentinels } = parties
  const { lead, master, epoch } = sentinels
  return {
    id: 'promote',
    memberId: lead.id,
    title: t`Have the sentinels promote ${candidate.name}`,
    command: `SENTINEL FAILOVER ${master}`,
    isPointOfNoReturn: true,
    resumesWrites: true,
    advice: t`Check the candidate and the sentinels. The sentinels promote a replica automatically, 20 s to 30 s after down-after-milliseconds has passed.`,
    async send(context) {
      // A second failover would demote the new primary without draining it.
      const view = await readLead(context, sentinels)
      if (isElecting(view) || epochIn(view) !== epoch || isPrimary(await context.control(candidate.id).info())) return
      await context.control(lead.id).send('sentinel', 'failover', master)
    },
    async isDone(context) {
      const view =
        (await askOrNull(context, lead, () => readLead(context, sentinels))) ??
        (await readViews(context, sentinels)).sort((a, b) => epochIn(b) - epochIn(a))[0]
      if (view === undefined) throw new TextError(t`No sentinel is responding`)
      if (epochIn(view) === epoch) return false
      if (namesCandidate(view, parties) || isSwitchingPrimary(view.primary))
        return isPrimary(await context.control(candidate.id).info())
      const other = addressOf(view.primary.get('ip'), view.primary.get('port')) ?? ''
      throw new OperationError({
        message: t`The sentinels have promoted ${other} instead.`,
        advice: t`Check replication, and restore the replica-priority values shown in the plan. Then cancel the operation.`,
      })
    },
  }
}

function settle(parties: Parties, request: VerbRequest): Step<RedisControl> {
  const { primary, candidate, bystanders, sentinels } = parties
  const linked = bystanders.filter(({ runId, address }) => runId !== '' && address !== null)
  /** A replica that does not respond keeps the failover open until failover-timeout. */
  const mayStayOpen = mayBystandersHang(request) || linked.length < bystanders.length
  return {
    id: 'settle',
    memberId: null,
    title: t`Wait until the sentinels and replicas follow ${candidate.name}`,
    command: '',
    timeoutMs: SETTLE_TIMEOUT_MS,
    isOptional: true,
    async isDone(context) {
      const [was, is] = await readBoth(context, parties)
      const agrees = (view: SentinelView): boolean =>
        isSwitchingPrimary(view.primary)
          ? mayStayOpen
          : view.primary.get('runid') === is.get('run_id') &&
            entryOf(view, { ...primary, runId: was.get('run_id') ?? '' }) !== undefined
      const results = await Promise.all([
        holdsForAll(context, request, linked, async (control) => follows(await control.info(), is)),
        holdsForAll(context, request, sentinels.all, async (control, each) =>
          agrees(await readView(control, each, sentinels.master)),
        ),
      ])
      return follows(was, is) && results.every(Boolean)
    },
  }
}

/** Asks only the primary, the candidate and one sentinel, so that no other member can prolong the pause. */
async function whyNotGoOn(context: RedisContext, parties: Parties, stepId: string): Promise<Explanation | null> {
  const { primary, candidate, sentinels } = parties
  const [view, [was, is]] = await Promise.all([readLead(context, sentinels), readBoth(context, parties)])
  const isDemoted = !isPrimary(was)
  if (stepId === 'promote' && !isDemoted)
    return {
      message: t`${primary.name} is accepting writes again, and promoting a replica now would lose those writes.`,
      advice: t`Restore the replica-priority values shown in the plan, cancel the operation, and make a new plan.`,
    }
  // A continued run may find the sentinels at work.
  if (isDemoted && (isPrimary(is) || isElecting(view) || epochIn(view) !== sentinels.epoch)) return null
  const changed = isDemoted
    ? null
    : (whyNotLeading(primary, was) ?? whyUnsettled(view, sentinels, primary) ?? whyNotPromotable(candidate, is, was))
  if (changed !== null) return changed
  if (view.isTilted) return explainTilt(sentinels.lead)
  if (prefers(view, candidate)) return null
  return {
    message: t`The sentinels would no longer promote ${candidate.name}.`,
    advice: t`Check the replicas and their replica-priority.`,
  }
}

export function sentinelSwitchover(
  cluster: ClusterSnapshot,
  roles: Roles,
  sentinels: Sentinels,
  request: VerbRequest,
): Handover {
  const { primary, candidate, bystanders } = roles
  const parties = { ...roles, sentinels, address: sentinels.addresses[candidate.runId] ?? candidate.name }
  const changes = priorityChanges(roles)
  const announced = splitEndpoint(parties.address)
  const { host } = lastingAddress(cluster, candidate.id, announced)
  const unnamed = t`The sentinels know ${candidate.name} as ${announced.host} and pass that address to the replicas, but the address may be reassigned to another container. Set replica-announce-ip ${host} on ${candidate.name}, and enable resolve-hostnames and announce-hostnames on the sentinels.`
  const drain: Step<RedisControl> = {
    id: 'drain',
    memberId: candidate.id,
    title: t`Wait until ${candidate.name} has applied every write`,
    command: '',
    isDone: (context) => isDrained(context, roles),
  }
  const release: Step<RedisControl> = {
    id: 'release',
    memberId: primary.id,
    title: t`Disconnect the clients of ${primary.name}, and compare the offsets again`,
    command: `CLIENT KILL TYPE normal\nCLIENT UNPAUSE${rewriteLine(primary)}`,
    async send(context) {
      await disconnectClients(context, primary)
      await unpause(context, roles)
      context.remember(SAVED, 'yes')
      await tryToSave(context, primary)
      while (!(await isDrained(context, roles))) await sleep(POLL_INTERVAL_MS)
    },
  }
  return {
    pause: { expectedMs: EXPECTED_PAUSE_MS, capMs: Math.floor(sentinels.downAfterMs * PAUSE_SHARES.budget) },
    warnings: [...unsavedWarnings([primary]), ...(host === announced.host ? [] : [unnamed])],
    conditions: [
      candidateReady(roles),
      primaryCanFollow(roles),
      sentinelsReady(roles, sentinels),
      ...(changes.length > 0 ? [prioritiesUnchanged(changes)] : []),
      permitted([
        [
          primary,
          PROBES.pause,
          PROBES.unpause,
          PROBES.replicaOf,
          PROBES.kill,
          ...(primary.hasConfigFile ? [PROBES.configRewrite] : []),
        ],
        ...changes.map(({ server }) => [server, PROBES.configSet] as const),
        [sentinels.lead, PROBES.sentinelFailover],
      ]),
      bystandersRespond([...bystanders, ...sentinels.all.filter(({ id }) => id !== sentinels.lead.id)]),
    ],
    steps: [
      preferCandidate(changes, candidate, sentinels, request),
      catchUp(roles),
      pause(parties),
      drain,
      demote(cluster, parties),
      release,
      promote(parties),
      ...restorePriorities(changes),
      // The sentinels rewrite the files of the replicas, with the temporary priorities.
      ...saveConfiguration([primary, ...changes.map(({ server }) => server)]),
      settle(parties, request),
      { ...redirectClients(roles), isSafePoint: true },
    ],
    async guard(context, { id }) {
      if (id === 'pause' && isPrimary(await context.control(primary.id).info())) {
        const unready = await whyNotReady(context, roles)
        if (unready !== null) return unready
      }
      return ['pause', 'demote', 'promote'].includes(id) ? whyNotGoOn(context, parties, id) : null
    },
  }
}
