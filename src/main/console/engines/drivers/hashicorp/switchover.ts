/** The verb `switchover` of Consul, Nomad and Vault: one request to the leader. Raft loses no acknowledged write. */
import { bySurface, listed, listedNames, remedy, t, TextError, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { knownOr, type ClusterMoment } from '#core/observation'
import { bystandersCondition, namesOf } from '#console/operations/members'
import { stalledLast } from '#console/operations/stalled-members'
import {
  memberName,
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Context,
  type Procedure,
  type Step,
  type Verb,
} from '#console/operations/verb'
import { MemberConnection } from '../../connection/member-connection'
import type { ControlConfig } from '../../engine'
import { Api } from './api'
import type { Product } from './describe'

/** A successor that is further behind would prolong the pause. */
const LAG_ENTRIES_MAX = 1_000n
const OBSERVE_TIMEOUT_MS = 10_000

export class Control {
  /** With the token for changes. */
  readonly operator: Api
  readonly monitor: Api
  readonly #connection: MemberConnection

  constructor(spec: Product, endpoint: string, access: ControlConfig) {
    this.#connection = new MemberConnection(endpoint, access)
    this.operator = new Api(spec, this.#connection)
    this.monitor = new Api(spec, this.#connection, access.monitoringAuth?.password ?? '')
  }

  close(): void {
    this.#connection.close()
  }
}

export interface Transfer {
  /** False if the engine elects the successor. */
  readonly namesSuccessor: boolean
  readonly expectedPauseMs: number
  /** What the token needs, as the object of "needs". */
  readonly privilege: Translations
  /** Default: PUT. */
  readonly method?: 'POST'
  whyNot?(cluster: ClusterSnapshot): Explanation | null
  /** The path of the request, after `/v1/`. */
  path(successorId: string): string
  isPermitted(control: Control): Promise<boolean>
  leads(control: Control): Promise<boolean>
}

interface Member {
  readonly id: string
  readonly name: string
}

const groupOf = ({ observations }: ClusterMoment, id: string) =>
  observations.find(({ nodeId }) => nodeId === id)?.groups[0]

/** Returns how many committed entries a voter has not applied; null unless it follows this leader. */
function lagOf(moment: ClusterMoment, leader: Member, { id }: Member): bigint | null {
  const [led, own] = [groupOf(moment, leader.id), groupOf(moment, id)]
  if (led?.role !== 'leader' || own?.role !== 'follower' || own.leaderId !== leader.id) return null
  const [committed, applied] = [knownOr(led.log.committed, null), knownOr(own.log.applied, null)]
  return committed && applied && committed.value - applied.value
}

const isReady = (moment: ClusterMoment, leader: Member, member: Member): boolean =>
  (lagOf(moment, leader, member) ?? Infinity) <= LAG_ENTRIES_MAX

const notReady = (names: string, leader: Member): Explanation => ({
  message: t`These servers are not following ${leader.name}, or are too far behind: ${listedNames(names)}.`,
  advice: t`Bring those servers back, or wait until they have caught up.`,
})

function conditionsOf(
  transfer: Transfer,
  leader: Member,
  successors: readonly Member[],
  others: readonly Member[],
): Condition<Control>[] {
  const lagging = async (context: Context<Control>, members: readonly Member[]): Promise<Member[]> => {
    const { moment } = await context.observe()
    return members.filter((member) => !isReady(moment, leader, member))
  }
  return [
    {
      code: 'candidate-ready',
      text: t`A successor is following the leader, and has caught up`,
      timeoutMs: OBSERVE_TIMEOUT_MS,
      check: async (context) =>
        (await lagging(context, successors)).length < successors.length ? null : notReady(namesOf(successors), leader),
    },
    {
      code: 'privileges',
      text: t`The token is allowed to transfer leadership`,
      check: async (context) =>
        (await transfer.isPermitted(context.control(leader.id)))
          ? null
          : {
              message: t`The operation needs ${transfer.privilege}.`,
              advice: bySurface(
                t`Enter a token with that permission in the Settings tab, or with: quorate cluster operator CLUSTER --token-file FILE`,
                t`Enter a token with that permission ${remedy.with('cluster operator')}`,
              ),
            },
    },
    bystandersCondition((context) => lagging(context, others), {
      text: t`The other voters are following the leader`,
      timeoutMs: OBSERVE_TIMEOUT_MS,
      describe: (names) => notReady(names, leader).message,
    }),
  ]
}

function stepsOf(transfer: Transfer, leader: Member, successors: readonly Member[]): Step<Control>[] {
  const { method = 'PUT' } = transfer
  const path = transfer.path(successors[0]?.id ?? '')
  const hasTakenOver = async (context: Context<Control>, { id }: Member): Promise<true> => {
    if (await transfer.leads(context.control(id))) return true
    throw new TextError(t`it is not the leader`)
  }
  return [
    {
      id: 'transfer',
      memberId: leader.id,
      title: t`Transfer leadership away from ${leader.name}`,
      command: `${method} /v1/${path}`,
      pausesWrites: true,
      resumesWrites: true,
      isPointOfNoReturn: true,
      advice: t`Check the cluster. If ${leader.name} was elected again, make a new plan.`,
      async send(context) {
        const { operator } = context.control(leader.id)
        const response = await operator.send(method, path)
        if (response.status < 300) return
        const reason = operator.describe(response)
        // After a server error, the transfer may have begun.
        if (response.status >= 500) throw new Error(reason)
        const message = t`${leader.name} rejected the request: ${reason}.`
        throw new OperationError({ message }, { hadNoEffect: true })
      },
      // The old leader is asked first, because a successor that hangs would delay the request.
      isDone: async (context) =>
        !(await transfer.leads(context.control(leader.id)).catch(() => false)) &&
        Promise.any(successors.map((each) => hasTakenOver(context, each))).catch(() => false),
    },
    {
      id: 'settle',
      memberId: null,
      title: t`Wait until ${leader.name} follows the new leader`,
      command: '',
      isSafePoint: true,
      async isDone(context) {
        const { moment } = await context.observe()
        const successor = successors.find((each) => lagOf(moment, each, leader) !== null)
        if (successor) context.report(t`${successor.name} is now the leader.`)
        return successor !== undefined
      },
    },
  ]
}

const noCandidate = (message: Translations, advice: Translations): Refusal => ({
  code: 'no-candidate',
  message,
  advice,
})

const WARNINGS = {
  retry: t`A request that arrives during the change may fail, and its client must retry it.`,
  budget: t`The pause cannot be ended early: it will last until a leader is elected, regardless of ${remedy.flag('--max-pause')}.`,
}

/** The leader that the voters agree on, and its other voters. */
function rolesOf(cluster: ClusterSnapshot): { readonly leader: Member; readonly followers: Member[] } | null {
  const { moment, derivation } = cluster
  const [leading, another] = moment.observations.filter(({ groups }) => groups[0]?.role === 'leader')
  if (leading === undefined || another !== undefined || !['quorate', 'at-risk'].includes(derivation.state)) return null
  const followers = knownOr(leading.groups[0]?.members ?? moment.expected, moment.expected)
    .filter(({ id, voter }) => voter && id !== leading.nodeId)
    .map(({ id }) => ({ id, name: memberName(cluster, id) }))
  return { leader: { id: leading.nodeId, name: leading.name }, followers }
}

export const switchoverVerb = (transfer: Transfer): Verb<Control> => ({
  id: 'switchover',
  title: t`Switch over`,
  description: transfer.namesSuccessor
    ? t`Makes another voter the leader, without losing any writes.`
    : t`Makes the leader step down. The voters elect its successor.`,
  risk: 'pauses-writes',
  inputs: { ...(transfer.namesSuccessor && { to: 'optional' }), maxPauseMs: 'optional' },
  whyNot: (cluster) =>
    cluster.moment.expected.length > 1
      ? (transfer.whyNot?.(cluster) ?? null)
      : { message: t`There is only one server.` },
  plan(cluster, request): Procedure<Control> | Refusal {
    const { moment, derivation } = cluster
    const roles = rolesOf(cluster)
    if (roles === null)
      return noCandidate(
        t`No leader is confirmed by a quorum.`,
        t`Wait for the election, or bring a majority of the servers back.`,
      )
    const { leader, followers } = roles
    const distance = (member: Member): number => Number(lagOf(moment, leader, member) ?? Number.MAX_SAFE_INTEGER)
    const eligible = followers
      .filter(({ id }) => id === (request.to ?? id))
      .sort((one, other) => distance(one) - distance(other))
    const [best] = stalledLast(moment, eligible)
    if (best === undefined)
      return noCandidate(
        t`The successor must be a voter other than the leader.`,
        t`Choose another member, or add a voter first.`,
      )
    const successors = transfer.namesSuccessor ? [best] : eligible
    const [names, { canLose }] = [namesOf(successors), derivation.margin]
    const why = t`No other voter has less lag than ${best.name}.`
    const hasAddress = ({ id }: Member): boolean =>
      moment.expected.some((each) => each.id === id && each.endpoint !== '')
    const others = transfer.namesSuccessor ? followers.filter((each) => each !== best) : followers
    return {
      summary: transfer.namesSuccessor
        ? t`${listedNames(names)} becomes the leader, and ${leader.name} follows it.`
        : t`${leader.name} steps down, and ${listed(
            successors.map((each) => each.name),
            'choices',
          )} is elected.`,
      ...(transfer.namesSuccessor && { candidate: { memberId: best.id, why: request.to === undefined ? why : null } }),
      tolerates: { during: canLose, after: canLose },
      pause: { expectedMs: transfer.expectedPauseMs },
      undo: transfer.namesSuccessor
        ? t`Switch back to ${leader.name}.`
        : t`No undo is needed. If you switch over again, any voter may be elected.`,
      warnings: [WARNINGS.retry, ...(request.maxPauseMs === undefined ? [] : [WARNINGS.budget])],
      conditions: conditionsOf(transfer, leader, successors, others),
      steps: stepsOf(transfer, leader, transfer.namesSuccessor ? successors : successors.filter(hasAddress)),
      // A follower would forward the request, and depose a leader that the plan does not name.
      guard: async (context, { id }) =>
        id !== 'transfer' || (await transfer.leads(context.control(leader.id)))
          ? null
          : { message: t`${leader.name} is no longer the leader.`, advice: t`Check the cluster, and make a new plan.` },
    }
  },
})
