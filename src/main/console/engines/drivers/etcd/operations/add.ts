/**
 * The verbs `add` and `promote`. A member joins as a learner, so that it counts toward the quorum only once it runs and
 * has caught up.
 */
import { bySurface, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { isUnknown, type ClusterMoment } from '#core/observation'
import { OperationError, type Procedure, type Verb } from '#console/operations/verb'
import { waitUntil } from '#console/platform/time/wait'
import { isUnstarted } from '../availability'
import { decimalId, type EtcdMember } from '../protocol'
import type { EtcdContext, EtcdControl } from './control'
import {
  changeMembership,
  CHECK_TIMEOUT_MS,
  findLeader,
  LEADERLESS,
  leaderOf,
  listMembers,
  majorityOf,
  memberOf,
  noCandidate,
  permitted,
  toleratedBy,
  votersOf,
  whyTooFew,
  type EtcdCondition,
  type EtcdStep,
  type Member,
} from './members'

const START_TIMEOUT_MINUTES = 30
const CATCH_UP_TIMEOUT_MS = 30 * 60_000
/** A learner is caught up if it reaches the leader's index in this time. */
const CATCHING_UP = { timeoutMs: 2_000, intervalMs: 200 }
const PEER_URL = /^https?:\/\/(?:\[[\da-f:.]+\]|[\w.-]+):[1-9]\d*$/i

const plainUrl = (url: string): string => url.replace(/\/$/, '')
export const hasPeerUrl = (url: string) => (member: EtcdMember) =>
  member.peerURLs.some((each) => plainUrl(each).toLowerCase() === url.toLowerCase())
const labelOf = ({ ID, name }: EtcdMember): string => name || ID
const shellWord = (word: string): string => (/^[\w.:/=,-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`)

/** Returns the command that starts the new member. Words in capitals are for the user to replace. */
function startCommand(members: readonly EtcdMember[], peerUrl: string): string {
  const others = members.filter((each) => !hasPeerUrl(peerUrl)(each))
  const entries = others.flatMap((each) => each.peerURLs.map((url) => `${labelOf(each)}=${url}`))
  return [
    'etcd --name NAME --data-dir EMPTY_DIRECTORY --initial-cluster-state existing',
    `--initial-cluster ${shellWord([...entries, `NAME=${peerUrl}`].join(','))}`,
    `--initial-advertise-peer-urls ${shellWord(peerUrl)}`,
    '--listen-peer-urls PEER_LISTEN_URL --listen-client-urls CLIENT_LISTEN_URL --advertise-client-urls CLIENT_URL',
  ].join(' ')
}

/** Returns the learner's applied index. If the console cannot poll it, what the leader has replicated to it must do. */
function positionOf({ observations }: ClusterMoment, id: string): bigint {
  const groups = observations.flatMap(({ nodeId, reachability, groups: own }) =>
    reachability === 'ok' ? own.map((group) => ({ nodeId, ...group })) : [],
  )
  const position =
    groups.find(({ nodeId }) => nodeId === id)?.log.applied ??
    groups.flatMap(({ peers }) => peers).find((peer) => peer.id === id)?.position
  return position === undefined || isUnknown(position) ? -1n : position.value
}

export async function hasCaughtUp(context: EtcdContext, voters: readonly Member[], id: string): Promise<boolean> {
  const leader = await findLeader(context, voters)
  // It appends an entry, so that a learner that is down falls behind even in an idle cluster.
  await leader.send('roleList')
  const { raftIndex } = await leader.status()
  const hasReached = async (): Promise<boolean> => positionOf((await context.observe()).moment, id) >= raftIndex
  return waitUntil(hasReached, { ...CATCHING_UP, signal: context.signal })
}

/** Throws an OperationError if somebody has removed it. */
async function findMember(
  context: EtcdContext,
  voters: readonly Member[],
  matches: (member: EtcdMember) => boolean,
): Promise<EtcdMember> {
  const found = (await listMembers(context, voters)).find(matches)
  if (found !== undefined) return found
  throw new OperationError({
    message: t`The learner has been removed.`,
    advice: t`Add the member again, with an empty data directory.`,
  })
}

const votersReady = (voters: readonly Member[]) =>
  ({
    code: 'voters-ready',
    text: t`All voters are responding and caught up`,
    timeoutMs: CHECK_TIMEOUT_MS,
    check: (context) => whyTooFew(context, voters, voters.length),
  }) satisfies EtcdCondition

/** What `add` and `promote` share. `learner` is null while it has no ID. */
export function promotion(
  voters: readonly Member[],
  learner: Member | null,
  matches: (member: EtcdMember) => boolean,
): Required<Pick<Procedure<EtcdControl>, 'steps' | 'guard' | 'tolerates' | 'warnings'>> {
  const [memberId, count] = [learner?.id ?? null, voters.length + 1]
  const even = t`${count} voters tolerate no more failures than ${voters.length} would. Add or remove a voter afterwards to get an odd number.`
  return {
    tolerates: { during: toleratedBy(voters.length), after: toleratedBy(count) },
    warnings: count % 2 === 0 ? [even] : [],
    steps: [
      {
        id: 'catch-up',
        memberId,
        title: t`Wait until the learner has caught up`,
        command: '',
        timeoutMs: CATCH_UP_TIMEOUT_MS,
        advice: t`Check the learner’s log and disk, and that Quorate can reach its client URL.`,
        isDone: async (context) => hasCaughtUp(context, voters, (await findMember(context, voters, matches)).ID),
      },
      {
        id: 'promote',
        memberId,
        title: t`Promote the learner to a voter`,
        command: `etcdctl member promote ${memberId ?? 'ID'}`,
        isPointOfNoReturn: true,
        async send(context) {
          const { ID } = await findMember(context, voters, matches)
          await changeMembership(context, voters, 'memberPromote', { ID: decimalId(ID) })
        },
        isDone: async (context) => !(await findMember(context, voters, matches)).isLearner,
      },
    ],
    async guard(context, { id }) {
      if (id !== 'promote') return null
      const { ID } = await findMember(context, voters, matches)
      return (await whyLearnerBehind(context, voters, ID)) ?? whyTooFew(context, voters, majorityOf(count) - 1)
    },
  }
}

async function whyLearnerBehind(
  context: EtcdContext,
  voters: readonly Member[],
  id: string,
): Promise<Explanation | null> {
  if (await hasCaughtUp(context, voters, id)) return null
  return {
    message: t`The learner is not running, or has not caught up.`,
    advice: t`Check the learner’s log, and try again once it has caught up.`,
  }
}

function joiningSteps(
  voters: readonly Member[],
  peerUrl: string,
  howToStart: Translations,
  command: string,
): EtcdStep[] {
  const matches = hasPeerUrl(peerUrl)
  return [
    {
      id: 'add-learner',
      memberId: null,
      title: t`Add ${peerUrl} as a learner`,
      command: `etcdctl member add NAME --learner --peer-urls ${shellWord(peerUrl)}`,
      changesTopology: true,
      send: (context) => changeMembership(context, voters, 'memberAdd', { peerURLs: [peerUrl], isLearner: true }),
      isDone: async (context) => (await listMembers(context, voters)).some(matches),
      async undo(context) {
        const added = (await listMembers(context, voters)).find(matches)
        if (added === undefined) return
        if (!added.isLearner)
          throw new OperationError({
            message: t`${labelOf(added)} is already a voter.`,
            advice: t`Keep the member, or plan its removal.`,
          })
        await changeMembership(context, voters, 'memberRemove', { ID: decimalId(added.ID) })
      },
    },
    {
      id: 'start',
      memberId: null,
      title: t`Wait for you to start the new member`,
      command,
      timeoutMs: START_TIMEOUT_MINUTES * 60_000,
      advice: t`Check the new member’s log and peer URL, empty its data directory, and add it again.`,
      send: async (context) => context.report(howToStart),
      isDone: async (context) => !isUnstarted(await findMember(context, voters, matches)),
    },
  ]
}

/** A learner with this peer URL is no obstacle: the operation takes it over. */
export function whyNoRoom(members: readonly EtcdMember[], peerUrl: string): Explanation | null {
  const own = members.find(hasPeerUrl(peerUrl))
  if (own?.isLearner === false)
    return {
      message: t`${peerUrl} belongs to the voter ${labelOf(own)}.`,
      advice: t`To replace that member, remove it first.`,
    }
  const learner = members.find(({ isLearner }) => isLearner)
  if (own !== undefined || learner === undefined) return null
  return {
    message: t`${labelOf(learner)} is a learner, and etcd allows only one by default.`,
    advice: t`Promote or remove that learner first.`,
  }
}

export const ADD: Verb<EtcdControl, readonly EtcdMember[]> = {
  id: 'add',
  title: t`Add member`,
  description: t`Adds a learner, waits until you have started it, and promotes it once it has caught up.`,
  risk: 'none',
  inputs: { peerUrl: 'required' },
  inspect: async (context, cluster) => (leaderOf(cluster) === undefined ? [] : listMembers(context, votersOf(cluster))),
  plan(cluster, request, members): Procedure<EtcdControl> | Refusal {
    const [peerUrl, leader, voters] = [plainUrl(request.peerUrl ?? ''), leaderOf(cluster), votersOf(cluster)]
    if (!PEER_URL.test(peerUrl) || !URL.canParse(peerUrl))
      return {
        code: 'bad-argument',
        message: t`A peer URL must consist of http:// or https://, a host and a port.`,
        advice: bySurface(t`For example: --peer-url https://10.0.0.4:2380`, t`For example: https://10.0.0.4:2380`),
      }
    if (leader === undefined) return LEADERLESS
    const command = startCommand(members, peerUrl)
    const howToStart = t`Start the new member within ${START_TIMEOUT_MINUTES} minutes, with the same TLS and quota settings as the other members: ${command}`
    const scheme = peerUrl.slice(0, peerUrl.indexOf('/')).toLowerCase()
    const otherScheme = t`No other peer URL begins with ${scheme}.`
    const isUsual = members.some(({ peerURLs }) => peerURLs.some((url) => url.startsWith(scheme)))
    const { steps, warnings, ...procedure } = promotion(voters, null, hasPeerUrl(peerUrl))
    return {
      ...procedure,
      summary: t`${peerUrl} joins as a learner, and becomes a voter once you have started it and it has caught up.`,
      undo: t`If you cancel before the promotion, the learner will be removed. After the promotion, you must remove the member yourself.`,
      warnings: [...warnings, ...(isUsual ? [] : [otherScheme])],
      conditions: [
        votersReady(voters),
        {
          code: 'room-for-learner',
          text: t`No voter has this peer URL, and there is no other learner`,
          check: async (context) => whyNoRoom(await listMembers(context, voters), peerUrl),
        },
        permitted(leader),
      ],
      steps: [...joiningSteps(voters, peerUrl, howToStart, command), ...steps],
    }
  },
}

export const PROMOTE: Verb<EtcdControl> = {
  id: 'promote',
  title: t`Promote learner`,
  description: t`Promotes a caught-up learner to a voter.`,
  risk: 'none',
  inputs: { member: 'required' },
  whyNot: ({ moment }) => (moment.expected.some(({ voter }) => !voter) ? null : { message: t`There is no learner.` }),
  plan(cluster, request): Procedure<EtcdControl> | Refusal {
    const [learner, leader, voters] = [memberOf(cluster, request.member), leaderOf(cluster), votersOf(cluster)]
    const { name } = learner
    if (learner.voter) return noCandidate(t`${name} is already a voter.`, t`Specify a learner.`)
    if (leader === undefined) return LEADERLESS
    return {
      ...promotion(voters, learner, ({ ID }) => ID === learner.id),
      summary: t`${name} becomes a voter.`,
      undo: t`A voter cannot be demoted to a learner again, but you can remove it.`,
      conditions: [
        {
          code: 'learner-ready',
          text: t`${name} is running and has caught up`,
          timeoutMs: CHECK_TIMEOUT_MS,
          check: (context) => whyLearnerBehind(context, voters, learner.id),
        },
        votersReady(voters),
        permitted(leader),
      ],
    }
  },
}
