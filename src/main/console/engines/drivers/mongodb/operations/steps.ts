/** The steps of a switchover: freeze the other secondaries, step down, elect the candidate, unfreeze. */
import { t } from '#core/base'
import { retry } from '#console/platform/time/wait'
import { OperationError, type Context, type Step } from '#console/operations/verb'
import { primaryOf } from '../observation'
import { STATE, type Optime } from '../responses'
import type { MongoControl } from './control'

export type MongoContext = Context<MongoControl>

export interface Member {
  readonly id: string
  readonly name: string
  readonly priority: number
}

export interface Roles {
  readonly primary: Member
  readonly candidate: Member
  /** The other responding members that could be elected. */
  readonly rivals: readonly Member[]
}

/** How long a member stays out of elections if the console never unfreezes it. */
export const FROZEN_SECONDS = 30
const CATCH_UP_SECONDS_MAX = 10
const ELECTION = { timeoutMs: 10_000, intervalMs: 50 }

const isBefore = (one: Optime, other: Optime): boolean =>
  (one.t - other.t || one.ts.seconds - other.ts.seconds || one.ts.counter - other.ts.counter) < 0

/** Tries every member before it reports a failure. */
async function freeze(context: MongoContext, members: readonly Member[], seconds: number): Promise<void> {
  const sent = members.map(async ({ id }) => {
    const control = context.control(id)
    // A primary rejects the command, and is not frozen.
    if (seconds > 0 || (await control.status()).myState !== STATE.primary)
      await control.send({ replSetFreeze: seconds })
  })
  await Promise.allSettled(sent)
  await Promise.all(sent)
}

/**
 * The old primary asks a secondary of its own choice to stand for election. If that one is frozen, nobody would stand
 * until the election timeout, so the candidate is asked too, once it holds all writes.
 */
async function elect(context: MongoContext, { primary, candidate, rivals }: Roles): Promise<void> {
  const control = context.control(candidate.id)
  async function attempt(): Promise<boolean> {
    const [own, old] = await Promise.all([
      control.status(),
      context
        .control(primary.id)
        .status()
        .catch(() => null),
    ])
    if (own.myState === STATE.primary) return true
    const [applied, last] = [own.optimes.appliedOpTime, old?.optimes.appliedOpTime]
    if (applied === undefined || (last !== undefined && isBefore(applied, last))) return false
    await control.send({ replSetStepUp: 1 })
    return true
  }
  const tryOnce = (): Promise<boolean> => attempt().catch(() => false)
  if (await retry(tryOnce, (isElected) => !isElected, { ...ELECTION, signal: context.signal })) return
  await freeze(context, [primary, ...rivals], 0).catch(() => undefined)
  throw new OperationError({
    message: t`${candidate.name} was not elected. The other members may stand for election again.`,
    advice: t`Check which member is primary now, and read its log.`,
  })
}

export function stepsOf(roles: Roles): Step<MongoControl>[] {
  const { primary, candidate, rivals } = roles
  // A member of higher priority would take over at once.
  const thawed = [primary, ...rivals].filter(({ priority }) => priority <= candidate.priority)
  return [
    {
      id: 'freeze',
      memberId: null,
      title: t`Let only ${candidate.name} stand for election`,
      command: [
        `${candidate.name}: rs.freeze(0)`,
        ...rivals.map(({ name }) => `${name}: rs.freeze(${FROZEN_SECONDS})`),
      ].join('\n'),
      lapses: true,
      async send(context) {
        await freeze(context, [candidate], 0)
        await freeze(context, rivals, FROZEN_SECONDS)
      },
      undo: (context) => freeze(context, rivals, 0),
    },
    {
      id: 'step-down',
      memberId: primary.id,
      title: t`Make ${primary.name} step down`,
      command: `rs.stepDown(${FROZEN_SECONDS})`,
      pausesWrites: true,
      isPointOfNoReturn: true,
      async send(context) {
        // The primary blocks writes until a majority has caught up, and resumes them if that takes longer.
        const seconds = Math.max(1, Math.min(CATCH_UP_SECONDS_MAX, Math.floor(context.pauseLeftMs() / 1_000) - 1))
        const command = { replSetStepDown: FROZEN_SECONDS, secondaryCatchUpPeriodSecs: seconds }
        await context.control(primary.id).send(command, seconds * 1_000)
      },
      isDone: async (context) => (await context.control(primary.id).status()).myState !== STATE.primary,
    },
    {
      id: 'elect',
      memberId: candidate.id,
      title: t`Elect ${candidate.name}`,
      command: 'db.adminCommand({ replSetStepUp: 1 })',
      resumesWrites: true,
      send: (context) => elect(context, roles),
      isDone: (context) => context.control(candidate.id).isWritable(),
    },
    {
      id: 'unfreeze',
      memberId: null,
      title: t`Let the others stand for election again`,
      command: thawed.map(({ name }) => `${name}: rs.freeze(0)`).join('\n'),
      isOptional: true,
      send: (context) => freeze(context, thawed, 0),
    },
    {
      id: 'settle',
      memberId: null,
      title: t`Wait until the others follow ${candidate.name}`,
      command: '',
      isSafePoint: true,
      async isDone(context) {
        const statuses = await Promise.all([primary, ...rivals].map(({ id }) => context.control(id).status()))
        return statuses.every((status) => primaryOf(status) === candidate.name)
      },
    },
  ]
}
