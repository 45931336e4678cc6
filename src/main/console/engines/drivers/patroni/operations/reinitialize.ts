import { remedy, t } from '#core/base'
import type { Repair } from '#console/operations/repair/hook'
import { survey, type Survey } from '#console/operations/repair/host'
import { rehearsalStep } from '#console/operations/repair/replace-data'
import { repairOf } from '#console/operations/repair/request'
import { HOST_TIMEOUT_MS, provenCondition, takesSpace } from '#console/operations/repair/steps'
import type { Condition, Step, Verb } from '#console/operations/verb'
import { copySize, type Sizes } from '../../postgres/operations/repair/basebackup'
import { DELAY, readDelay } from '../../postgres/operations/repair/delay'
import { targetOf, type Identity } from '../../postgres/operations/repair/directory'
import { readOwnFiles, type OwnFiles } from '../../postgres/operations/repair/own-files'
import { whyDelayed } from './candidate'
import {
  formatChange,
  mayChange,
  rejection,
  type Change,
  type Member,
  type PatroniContext,
  type PatroniControl,
} from './control'
import { findLogin, NOT_REHEARSED, readLeaderSizes, rehearsalOf, replacedByPatroni, type Login } from './basebackup'
import { blocksCommits, canBeSpared, downtimeWarnings, hasRestarted } from './downtime'
import { rejoinStep, rememberStart, whyNotSpare } from './downtime'
import { inspectRescue, locate, planRescue, type Rescue } from './files'
import { inspectTopology, leaderUnchanged, toleranceWithoutOne, whyChanged, type Topology } from './members'

const COPY_TIMEOUT_MS = 3_600_000
const REHEARSED = 'copy-rehearsed'
const ACCEPTED = 'accepted'
/** Without `force`, Patroni interrupts no recovery or rewind. It always declines on the leader. */
const REQUEST: Change = { method: 'POST', path: '/reinitialize', body: {} }

const wipeStep = (member: Member): Step<PatroniControl> => ({
  id: 'reinitialize',
  memberId: member.id,
  title: t`Delete ${member.name}’s data, and start a new copy`,
  command: formatChange(REQUEST),
  isPointOfNoReturn: true,
  isDone: async (context) => context.recall(ACCEPTED) !== undefined || hasRestarted(context, member),
  async send(context) {
    await rememberStart(context, member)
    const answer = await context.control(member.id).send(REQUEST)
    if (answer.status === 200 || answer.reason.startsWith('reinitialize already')) context.remember(ACCEPTED, 'yes')
    // A gateway's error says nothing about the request.
    else if (![502, 504].includes(answer.status)) throw rejection(member, answer)
  },
})

/** What the member's host shows. */
interface OnHost {
  readonly identity: Identity
  readonly found: Survey
  readonly own: OwnFiles
  readonly delayedBy?: string | undefined
  readonly login: Login | null
  readonly sizes: Sizes | null
}

async function inspectHost(context: PatroniContext, { leader, ...repair }: Repair): Promise<OnHost | null> {
  if (leader === null) return null
  const { identity } = await locate(context, { ...repair, leader })
  const target = targetOf({ ...repair, leader }, identity)
  const [found, own, login, sizes] = await Promise.all([
    survey(context, target),
    readOwnFiles(context, target),
    findLogin(context, target, identity.systemId),
    readLeaderSizes(context, target),
    provenCondition(target).check(context),
  ])
  return { identity, found, own, login, sizes, delayedBy: await readDelay(context, target) }
}

/** Its waiver leaves the step out, for a Patroni that restores from a backup and not from the leader. */
const rehearsedCondition: Condition<PatroniControl> = {
  code: REHEARSED,
  text: t`A base backup is tested before the data is deleted`,
  canWaive: true,
  check: () => null,
}

interface Facts extends Topology {
  readonly rescue?: Rescue
  readonly onHost?: OnHost | null
}

export const REINITIALIZE: Verb<PatroniControl, Facts> = {
  id: 'reinitialize',
  title: t`Reinitialize`,
  description: t`Deletes a standby’s data through Patroni, and copies it again.`,
  risk: 'can-lose-data',
  inputs: { member: 'required', saveTo: 'optional' },
  inspectTimeoutMs: 2 * HOST_TIMEOUT_MS,
  async inspect(context, snapshot, request) {
    const [{ topology }, repair] = [await inspectTopology(context, snapshot), repairOf(snapshot, request)]
    const isAstray = topology.standbys.some(({ id, isStreaming }) => id === request.member && !isStreaming)
    if ('code' in repair) return topology
    const onHost = await inspectHost(context, repair).catch(() => null)
    return { ...topology, onHost, ...(isAstray && { rescue: await inspectRescue(context, repair) }) }
  },
  plan(snapshot, request, topology) {
    const [{ leader }, { member }, repair] = [topology, request, repairOf(snapshot, request)]
    if ('code' in repair && request.saveTo !== undefined) return repair
    const rescue =
      'code' in repair || !topology.rescue ? null : planRescue(repair, topology.rescue, request.saveTo === undefined)
    const standby = topology.standbys.find(({ id }) => id === member)
    if (standby === undefined)
      return {
        code: 'conditions-not-met',
        message: t`${leader.name} is the primary, and only a standby can be reinitialized.`,
        advice: t`Choose a standby, or switch over first.`,
      }
    const { name, isStreaming } = standby
    if (isStreaming && blocksCommits(topology, standby))
      return {
        code: 'conditions-not-met',
        message: t`Because synchronous_mode_strict is on and there is no other standby, commits would wait until ${name} has been reinitialized.`,
        advice: t`Add a standby first, or turn that setting off.`,
      }
    const { during, after } = toleranceWithoutOne(snapshot)
    const { onHost } = topology
    const target = onHost && !('code' in repair) ? targetOf(repair, onHost.identity) : null
    const rehearsal =
      target && onHost?.login && !request.waive.includes(REHEARSED)
        ? [rehearsalStep<PatroniControl>(target, { script: rehearsalOf(target, onHost.login) })]
        : []
    const delayedBy = whyDelayed(snapshot, standby) ? DELAY : onHost?.delayedBy
    const wipe: Step<PatroniControl> = {
      ...wipeStep(standby),
      effects: [
        { kind: 'replaces-data', memberId: standby.id, leaderId: leader.id, ...(delayedBy && { delayedBy }) },
        ...(target && onHost?.sizes ? [takesSpace(target, copySize(onHost.sizes).bytes - onHost.found.bytes)] : []),
      ],
    }
    return {
      summary: t`The data directory of ${name} will be deleted, and copied again from the cluster.`,
      tolerates: { during: isStreaming ? during : after, after },
      loss: t`Any data that exists only on ${name}, such as writes from its time as a primary that never reached ${leader.name}.`,
      undo: t`None. To keep the old data until the new copy is complete, use rejoin with ${remedy.flag('--rebuild')} instead.`,
      warnings: [
        ...new Set([
          ...downtimeWarnings(topology, standby),
          ...(rescue?.warnings ?? []),
          ...(onHost?.login ? [] : [NOT_REHEARSED]),
          ...replacedByPatroni(onHost?.own, onHost?.found.links),
        ]),
      ],
      conditions: [
        mayChange([standby]),
        leaderUnchanged(topology),
        canBeSpared(topology, standby),
        ...(rescue?.conditions ?? []),
        ...(onHost?.login ? [rehearsedCondition] : []),
      ],
      steps: [
        ...(rescue?.steps ?? []),
        ...rehearsal,
        wipe,
        {
          ...rejoinStep(topology, standby, () => leader, COPY_TIMEOUT_MS),
          effects: [{ kind: 'copies-from', memberId: leader.id }],
        },
      ],
      guard: async (context, { id }) =>
        id === wipe.id
          ? ((await whyChanged(context, topology)) ?? whyNotSpare(context, topology, leader, standby))
          : null,
    }
  },
}
