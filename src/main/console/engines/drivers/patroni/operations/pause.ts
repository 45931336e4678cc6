/** `pause` and `resume`: Patroni's maintenance mode. Both work without a leader. */
import type { Explanation } from '#contract/plans'
import { listedNames, t, TextError } from '#core/base'
import { namesOf } from '#console/operations/members'
import { OperationError } from '#console/operations/verb'
import type { ClusterSnapshot, Condition, Step, Verb } from '#console/operations/verb'
import { waitUntil } from '#console/platform/time/wait'
import { lockHolderOf } from '../responses'
import { formatChange, mayChange, rejection } from './control'
import type { Change, Member, PatroniContext, PatroniControl } from './control'
import { CHECK_TIMEOUT_MS, leads, membersOf, othersRespond, readCluster, readStatuses, without } from './members'

/** A member notices the change in its next loop. */
const NOTICE = { timeoutMs: 90_000, intervalMs: 100 }
/** Remembers that Patroni has rejected every request. It would reject the needless undo too. */
const REJECTED = 'configure-rejected'

interface Facts {
  /** It receives the request. */
  readonly recipient: Member
  readonly responding: readonly Member[]
}

const patchFor = (isPaused: boolean): Change => ({
  method: 'PATCH',
  path: '/config',
  body: { pause: isPaused || null },
})

/** True if at least one member reports on it, and all that do agree. */
function allReport({ moment }: ClusterSnapshot, isPaused: boolean): boolean {
  const reports = moment.observations.flatMap(({ extras }) => extras?.['paused'] ?? [])
  return reports.length > 0 && reports.every((each) => each === isPaused)
}

async function inspect(context: PatroniContext, snapshot: ClusterSnapshot): Promise<Facts> {
  const members = membersOf(snapshot)
  const statuses = await readStatuses(context, members)
  const responding = members.filter(({ id }) => statuses.has(id))
  const recipient = await Promise.any(
    responding.map(async (member) => {
      await context.control(member.id).cluster()
      return member
    }),
  ).catch(() => {
    throw new OperationError({ message: t`No member can read the store.`, advice: t`Check Patroni and its store.` })
  })
  return { recipient, responding }
}

/** Once resumed, Patroni promotes a standby if nobody holds the lock, and rewinds any primary without it. */
async function whyNotResumable(context: PatroniContext, members: readonly Member[]): Promise<Explanation | null> {
  const [statuses, cluster] = await Promise.all([readStatuses(context, members), readCluster(context, members)])
  const holder = lockHolderOf(cluster)?.name
  const primaries = members.filter(({ id }) => [statuses.get(id)].some((status) => status && leads(status)))
  if (primaries.length > 1 || primaries.some(({ name }) => holder !== undefined && name !== holder))
    return {
      message: t`A primary is running without the leader lock (primaries: ${listedNames(namesOf(primaries))}). Patroni would rewind it, and erase its writes.`,
      advice: t`First save that primary’s writes, and stop PostgreSQL on it.`,
    }
  const silent = namesOf(members.filter(({ id }) => !statuses.has(id)))
  if (silent === '' || primaries.some(({ name }) => name === holder)) return null
  throw new OperationError({
    message: t`No primary is known to hold the leader lock, and Patroni on ${listedNames(silent)} is not responding. A primary may still be running there, and Patroni would promote a second one.`,
    advice: t`Start Patroni on ${listedNames(silent)} first. If you are sure that PostgreSQL is not running there, use patronictl resume.`,
  })
}

function stepsFor(isPaused: boolean, members: readonly Member[], facts: Facts): Step<PatroniControl>[] {
  const { recipient, responding } = facts
  const reports = async (context: PatroniContext, { id }: Member, wanted: boolean): Promise<boolean> =>
    (await context.control(id).status()).pause === wanted
  const patch = async (context: PatroniContext, wanted: boolean): Promise<void> => {
    const answer = await context.control(recipient.id).send(patchFor(wanted))
    if (answer.status >= 400 && answer.status < 500) throw rejection(recipient, answer)
    if (answer.status !== 200) throw new TextError(t`${recipient.name} responded with status ${answer.status}`)
  }
  return [
    {
      id: 'configure',
      memberId: recipient.id,
      title: t`Change the dynamic configuration`,
      command: formatChange(patchFor(isPaused)),
      changesSettings: ['patroni.pause'],
      isDone: (context) => reports(context, recipient, isPaused),
      async send(context) {
        const isFirst = context.recall(REJECTED) !== 'false'
        context.remember(REJECTED, 'false')
        await patch(context, isPaused).catch((error: unknown) => {
          if (isFirst && error instanceof OperationError && error.hadNoEffect) context.remember(REJECTED, 'true')
          throw error
        })
      },
      async undo(context) {
        if (context.recall(REJECTED) === 'true') return
        const unsafe = isPaused ? await whyNotResumable(context, members) : null
        if (unsafe !== null) throw new OperationError(unsafe)
        await patch(context, !isPaused)
        await waitUntil(() => reports(context, recipient, !isPaused), { ...NOTICE, signal: context.signal })
      },
    },
    {
      id: 'confirm',
      memberId: null,
      title: t`Wait until the change is in effect on ${listedNames(namesOf(responding))}`,
      command: '',
      timeoutMs: NOTICE.timeoutMs,
      advice: t`Check that every member can reach the store.`,
      isDone: async (context) =>
        (await Promise.all(responding.map((each) => reports(context, each, isPaused)))).every(Boolean),
    },
  ]
}

const conditionsFor = (members: readonly Member[], { recipient }: Facts): Condition<PatroniControl>[] => [
  mayChange([recipient]),
  othersRespond(without(members, recipient), t`A member learns of the change when it next reads the store.`),
]

export const PAUSE: Verb<PatroniControl, Facts> = {
  id: 'pause',
  title: t`Pause Patroni`,
  description: t`Turns automatic failover off for maintenance. Writes continue.`,
  risk: 'none',
  inputs: {},
  whyNot: (snapshot) => (allReport(snapshot, true) ? { message: t`Patroni is already paused.` } : null),
  inspect,
  plan: (snapshot, _request, facts) => ({
    summary: t`Patroni will stop promoting standbys and restarting PostgreSQL.`,
    tolerates: { during: 0, after: 0 },
    undo: t`Resume Patroni.`,
    warnings: [t`The pause does not expire. Until you resume Patroni, a failed primary will not be replaced.`],
    conditions: conditionsFor(membersOf(snapshot), facts),
    steps: stepsFor(true, membersOf(snapshot), facts),
  }),
}

export const RESUME: Verb<PatroniControl, Facts> = {
  id: 'resume',
  title: t`Resume Patroni`,
  description: t`Turns automatic failover on again.`,
  risk: 'none',
  inputs: {},
  whyNot: (snapshot) => (allReport(snapshot, false) ? { message: t`Patroni is not paused.` } : null),
  inspect,
  plan(snapshot, _request, facts) {
    const members = membersOf(snapshot)
    const onePrimary: Condition<PatroniControl> = {
      code: 'no-unmanaged-primary',
      text: t`No primary is running outside Patroni’s control`,
      timeoutMs: CHECK_TIMEOUT_MS,
      check: (context) => whyNotResumable(context, members),
    }
    return {
      summary: t`Patroni will resume managing the cluster.`,
      tolerates: { during: snapshot.derivation.margin.canLose, after: null },
      undo: t`Pause Patroni.`,
      warnings: [
        t`Patroni will start every stopped PostgreSQL instance, and promote a standby if there is no primary.`,
      ],
      conditions: [...conditionsFor(members, facts), onePrimary],
      steps: stepsFor(false, members, facts),
      guard: async (context, { id }) => (id === 'configure' ? whyNotResumable(context, members) : null),
    }
  },
}
