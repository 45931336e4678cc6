/** The steps of `set`: each member is written, restarted if need be, and verified before the next. */
import type { Assignment } from '#contract/plans'
import { listed, t, TextError, type Translations } from '#core/base'
import { responds } from '../restart/readiness'
import { OperationError, type ClusterSnapshot, type Context, type Step } from '../verb'
import { reasonFor } from './catalogue'
import type { MemberChange, SetHook } from './hook'

/** A reload takes a moment to reach new connections. */
const VERIFY_TIMEOUT_MS = 20_000

export interface Change<Control, Facts> {
  readonly hook: SetHook<Control, Facts>
  readonly cluster: ClusterSnapshot
  readonly assignments: readonly Assignment[]
  /** In the order of their turns, where no restart decides that. */
  readonly changes: readonly MemberChange<Facts>[]
  readonly reversal: Translations
}

export const needsRestart = ({ settings }: MemberChange<unknown>): boolean =>
  settings.some((each) => each.needsRestart && each.running !== each.wanted)

const rescuedKey = (memberId: string): string => `rescued ${memberId}`
const namesIn = ({ settings }: MemberChange<unknown>): string[] => settings.map(({ name }) => name)

function writeSteps<Control, Facts>(
  { hook, cluster }: Change<Control, Facts>,
  own: MemberChange<Facts>,
): Step<Control>[] {
  return hook
    .write(cluster, own)
    .map((step) => ({
      ...step,
      id: `set-${own.memberId}.${step.id}`,
      changesSettings: [...namesIn(own), ...(step.changesSettings ?? [])],
    }))
}

function verifyStep<Control, Facts>(change: Change<Control, Facts>, own: MemberChange<Facts>): Step<Control> {
  const [{ hook, cluster, assignments }, { memberId, name }] = [change, own]
  return {
    id: `set-${memberId}.verify`,
    memberId,
    title: t`Check the running and saved values on ${name}`,
    command: '',
    timeoutMs: VERIFY_TIMEOUT_MS,
    async isDone(context) {
      if (context.recall(rescuedKey(memberId)))
        throw new OperationError({
          message: t`${name} did not start with the new values, so its previous values were restored.`,
          advice: t`Read the log of ${name} for the cause.`,
        })
      context.reconnect?.(memberId)
      const reading = await hook.read(context, cluster, memberId, assignments)
      if ('kind' in reading)
        throw new OperationError({ message: 'message' in reading ? reading.message : reasonFor(reading) })
      for (const { name: setting, running, wanted, isSaved } of reading.settings) {
        if (running !== wanted) throw new TextError(t`${name} is running with ${setting} = ${running}, not ${wanted}.`)
        if (!isSaved) throw new TextError(t`${name} would not keep the new value of ${setting} after a restart.`)
      }
      return true
    },
  }
}

/** A start that fails is repeated with the old values, and a rollback restores them before it starts the member. */
function withRestore<Control, Facts>(
  change: Change<Control, Facts>,
  own: MemberChange<Facts>,
  step: Step<Control>,
): Step<Control> {
  const [{ hook, cluster }, { memberId }] = [change, own]
  if (step.memberId !== memberId) return step
  const restore = async (context: Context<Control>): Promise<void> => hook.restart?.restore(context, cluster, own)
  async function send(context: Context<Control>): Promise<void> {
    async function rescue(): Promise<void> {
      context.remember(rescuedKey(memberId), 'yes')
      await restore(context)
    }
    return step.send?.({ ...context, rescue })
  }
  async function undo(context: Context<Control>): Promise<void> {
    // If the host fails, the start is still tried, and the undo of the write follows.
    if (!responds((await context.observe()).moment, memberId)) await restore(context).catch(() => undefined)
    return step.undo?.(context)
  }
  return { ...step, ...(step.send && { send }), ...(step.undo && step.host !== undefined && { undo }) }
}

/** Cuts the steps of a rolling restart into the turns of its members. A turn ends when its member is whole again. */
function restartTurns<Control>(steps: readonly Step<Control>[]): { memberId: string; steps: Step<Control>[] }[] {
  let first = 0
  return steps.flatMap(({ stopsMember, memberId }, stop) => {
    if (!stopsMember || memberId === null || stop < first) return []
    const next = steps.findIndex((each, i) => i > stop && each.stopsMember && each.memberId !== memberId)
    const ends = steps.flatMap((each, i) => (each.isSafePoint && i >= stop && (next < 0 || i < next) ? i : []))
    const last =
      next < 0 ? steps.length - 1 : (ends.findLast((i) => steps[i]?.memberId === memberId) ?? ends[0] ?? stop)
    // The member is whole only once its values are verified.
    const own = steps
      .slice(first, last + 1)
      .map(({ isSafePoint, ...step }, i) => ({ ...step, ...(isSafePoint && first + i < stop && { isSafePoint }) }))
    first = last + 1
    return { memberId, steps: own }
  })
}

/** `restarts` are the steps that restart the members which need it. The others come first. */
export function stepsOf<Control, Facts>(
  change: Change<Control, Facts>,
  restarts: readonly Step<Control>[],
): Step<Control>[] {
  const { hook, changes, reversal } = change
  const turns = [
    ...changes.filter((each) => !needsRestart(each)).map(({ memberId }) => ({ memberId, steps: [] })),
    ...restartTurns(restarts),
  ]
  const settings = [...new Map(changes.flatMap((each) => each.settings.map((it) => [it.name, it]))).values()]
  const once = hook.writesOnce ? changes.slice(-1).flatMap((each) => writeSteps(change, { ...each, settings })) : []
  const inTurn = turns.flatMap(({ memberId, steps }, turn) =>
    changes
      .filter((each) => each.memberId === memberId)
      .flatMap((own) => {
        const check = verifyStep(change, own)
        const done = turns.slice(0, turn + 1).flatMap((each) => changes.filter((it) => it.memberId === each.memberId))
        const message = t`These members run with the new values: ${listed(done.map(({ name }) => name))}.`
        return [
          ...(hook.writesOnce ? [] : writeSteps(change, own)),
          ...steps.map((step) => withRestore(change, own, step)),
          // Until a member has restarted, a write that reached all of them can be undone for all.
          hook.writesOnce && steps.length === 0
            ? check
            : { ...check, isSafePoint: true as const, leaves: { message, advice: reversal } },
        ]
      }),
  )
  return [...once, ...inTurn]
}

export const describeSettings = (changes: readonly MemberChange<unknown>[]): Translations =>
  listed([
    ...new Set(changes.flatMap(({ settings }) => settings.map(({ name, wanted }) => `${name} = ${wanted || "''"}`))),
  ])
