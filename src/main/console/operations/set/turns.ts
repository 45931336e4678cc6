/** The steps of `set`: each member is written, restarted if need be, and verified before the next. */
import { joined, listed, t, TextError, type Translations } from '#core/base'
import { responds } from '../restart/readiness'
import { OperationError, type Context, type Step } from '../verb'
import { reasonFor } from './catalogue'
import type { MemberChange } from './hook'
import { acceptedCondition, needsRestart, type Request } from './judgement'
import { haveWritesBegunToFail, notingWrites, WRITES_FAIL } from './writes'

/** A reload takes a moment to reach new connections. */
const VERIFY_TIMEOUT_MS = 20_000

export interface Change<Control, Facts> extends Request<Control, Facts> {
  /** In the order of their turns, where no restart decides that. */
  readonly changes: readonly MemberChange<Facts>[]
  readonly reversal: Translations
}

const REVERTED_KEY = 'reverted'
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

function verifyStep<Control, Facts>(
  change: Change<Control, Facts>,
  own: MemberChange<Facts>,
  watchesWrites: boolean,
): Step<Control> {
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
      if (watchesWrites && (await haveWritesBegunToFail(context, cluster))) throw new OperationError(WRITES_FAIL)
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

/** No rollback goes back past a restart, so this step restores the values that need none. */
function revertSteps<Control, Facts>(
  { hook, cluster }: Change<Control, Facts>,
  written: readonly MemberChange<Facts>[],
): Step<Control>[] {
  const dynamic = written
    .map((own) => ({ ...own, settings: own.settings.filter((it) => !it.needsRestart && it.running !== it.wanted) }))
    .filter(({ settings }) => settings.length > 0)
  if (dynamic.length === 0) return []
  const names = listed([...new Set(dynamic.flatMap(namesIn))])
  const step: Step<Control> = {
    id: 'set.revert',
    memberId: null,
    title: t`Restore ${names} only if writes fail`,
    command: '',
    async isDone(context) {
      if (context.recall(REVERTED_KEY) === undefined) return !(await haveWritesBegunToFail(context, cluster))
      const restored = t`The previous values of ${names} were restored.`
      throw new OperationError({ ...WRITES_FAIL, message: joined(WRITES_FAIL.message, restored) })
    },
    async send(context) {
      for (const write of dynamic.flatMap((own) => hook.write(cluster, own)).toReversed()) await write.undo?.(context)
      context.remember(REVERTED_KEY, 'yes')
    },
  }
  return [step]
}

/** What refused the plan, or would now, also keeps a member from taking its turn. */
function withRechecks<Control, Facts>(
  change: Change<Control, Facts>,
  remaining: readonly MemberChange<Facts>[],
  steps: readonly Step<Control>[],
): Step<Control>[] {
  const { conditions = [] } = change.hook.review?.(change.cluster, remaining.slice(0, 1)) ?? {}
  const memberIds = remaining.map(({ memberId }) => memberId)
  const first = steps.find((step) => step.send !== undefined)
  const rechecks = [acceptedCondition(change, memberIds), ...conditions]
  return steps.map((step) => (step === first ? { ...step, rechecks } : step))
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
  const written = hook.writesOnce ? changes.slice(-1).map((each) => ({ ...each, settings })) : changes
  const once = hook.writesOnce ? written.flatMap((each) => writeSteps(change, each)) : []
  const revert = restarts.length > 0 ? revertSteps(change, written) : []
  const ordered = turns.flatMap(({ memberId, steps }) =>
    changes.filter((each) => each.memberId === memberId).map((own) => ({ own, steps })),
  )
  const members = ordered.map(({ own }) => own)
  const inTurn = ordered.flatMap(({ own, steps }, turn) => {
    const check = verifyStep(change, own, turn === ordered.length - 1 && revert.length === 0)
    const done = listed(members.slice(0, turn + 1).map(({ name }) => name))
    const leaves = { message: t`These members run with the new values: ${done}.`, advice: reversal }
    return withRechecks(change, members.slice(turn), [
      ...(hook.writesOnce ? [] : writeSteps(change, own)),
      ...steps.map((step) => withRestore(change, own, step)),
      // Until a member has restarted, the change can be undone for all.
      steps.length === 0 ? check : { ...check, isSafePoint: true, leaves },
    ])
  })
  return [...once, ...inTurn, ...revert].map((step, at) => (at === 0 ? notingWrites(step) : step))
}

export const describeSettings = (changes: readonly MemberChange<unknown>[]): Translations =>
  listed([
    ...new Set(changes.flatMap(({ settings }) => settings.map(({ name, wanted }) => `${name} = ${wanted || "''"}`))),
  ])
