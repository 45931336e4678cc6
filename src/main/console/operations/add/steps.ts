/** The steps of `add` that engines share. */
import { serviceArguments, type Service } from '#contract/operation-settings'
import { asTranslations, errorText, joined, t, TextError, type Translations } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { retry, waitUntil } from '../../platform/time/wait'
import { commandFailure } from '../command-failure'
import { addressOf } from '../repair/address'
import type { Target } from '../repair/hook'
import { readHost } from '../repair/host'
import { startStep } from '../repair/steps'
import { responds } from '../restart/readiness'
import { runStop } from '../restart/transition'
import { OperationError, type Context, type Step } from '../verb'
import type { AddPart, Join } from './hook'
import { LISTENS } from './host'
import { foundIn } from './newcomer'

/** The engine may make the whole copy meanwhile. */
const CATCH_UP_TIMEOUT_MS = 14 * 24 * 3_600_000
const STALL_MS_MAX = 60_000
const ENLIST_TIMEOUT_MS = 90_000
const STOPPING = { timeoutMs: 90_000, intervalMs: 500 }
/** Patroni lists a member until its key has expired. */
const FORGETTING = { timeoutMs: 75_000, intervalMs: 500 }
/** Sentinels list a member until they are reset, so the end of a failed run does not wait for that. */
const FORGETTING_BRIEFLY = { ...FORGETTING, timeoutMs: 1_000 }
const WATCHING = { timeoutMs: CATCH_UP_TIMEOUT_MS, intervalMs: 500 }

/** It may have been promoted, or given a follower, while the console was away. */
function assertSpare(moment: ClusterMoment, join: Join): void {
  const id = foundIn(moment, join)?.id
  if (id === undefined || !moment.observations.some(({ groups }) => groups.some(({ leaderId }) => leaderId === id)))
    return
  throw new OperationError({
    message: t`${join.member.name} leads, or another member replicates from it, so it was left running.`,
    advice: t`Check the cluster. To retire the member, switch over first, and then remove it.`,
  })
}

/** Stops the server, and has the console forget it if the polls have found it. */
async function withdraw<Control>(
  context: Context<Control>,
  join: Join,
  target: Target,
  forgetting = FORGETTING,
): Promise<void> {
  const [{ member, service, registrar }, { signal }] = [join, context]
  const probe = `${LISTENS}\nusers; ! listens ${addressOf(join.cluster, member.id).port} || echo listens`
  const isStopped = async (): Promise<boolean> => (await readHost(context, target, probe)).trim() === ''
  assertSpare((await context.observe()).moment, join)
  const result = await runStop(context, member.id, service)
  if (!(result.exitCode === 0 ? await waitUntil(isStopped, { ...STOPPING, signal }) : await isStopped()))
    throw new OperationError(commandFailure({ ...member, service }, result, service.stop), { hadNoEffect: true })
  const forget = async (): Promise<Translations | null> => {
    const found = foundIn((await context.observe()).moment, join)
    return found ? registrar.forget(found.id) : null
  }
  const obstacle = await retry(forget, Boolean, { ...forgetting, signal })
  if (obstacle) context.report(joined(t`${member.name} is stopped, but is still on the list of members.`, obstacle))
}

export interface Start<Control> {
  isUp(this: void, context: Context<Control>): Promise<boolean>
  /** Throws unless the server is still what the plan found. */
  prepare?(this: void, context: Context<Control>): Promise<unknown>
  /** Runs once an undo has stopped the server. */
  discard?(this: void, context: Context<Control>): Promise<unknown>
  readonly effects?: Step<Control>['effects']
}

export function startNewcomer<Control>(join: Join, target: Target, own: Start<Control>): Step<Control> {
  const step = startStep<Control>(join, own.isUp)
  return {
    ...step,
    timeoutMs: STOPPING.timeoutMs + FORGETTING.timeoutMs,
    advice: t`Read the server’s log, check its start command and that it admits Quorate’s login, and make a new plan.`,
    effects: [{ kind: 'runs-commands', memberId: join.member.id }, ...(own.effects ?? [])],
    async send(context) {
      await own.prepare?.(context).catch((error: unknown) => {
        const explanation =
          error instanceof OperationError ? error.explanation : { message: asTranslations(errorText(error)) }
        throw new OperationError(explanation, { hadNoEffect: true })
      })
      await step.send?.(context)
    },
    async undo(context) {
      await withdraw(context, join, target)
      await own.discard?.(context)
    },
  }
}

export function catchUpStep<Control>(
  join: Join,
  { hasCaughtUp, whyStalled, futility }: AddPart<Control>,
): Step<Control> {
  const { id, name } = join.member
  const advice = t`Read ${name}’s log, fix the cause, and make a new plan.`
  let stalledSinceMs = Infinity
  async function isDone(context: Context<Control>): Promise<boolean> {
    try {
      const isCaughtUp = await hasCaughtUp(context)
      stalledSinceMs = Infinity
      return isCaughtUp
    } catch (error) {
      stalledSinceMs = Math.min(stalledSinceMs, performance.now())
      if (error instanceof OperationError || performance.now() - stalledSinceMs < STALL_MS_MAX) throw error
      const cause = await whyStalled?.(context).catch(() => null)
      throw new OperationError({ message: joined(errorText(error), cause?.message), advice: cause?.advice ?? advice })
    }
  }
  /** Nothing is sent while `isDone` throws, and a server whose copies fail is mostly without one. */
  const isKnownDone = (context: Context<Control>): Promise<boolean> =>
    isDone(context).catch((error: unknown) => (error instanceof OperationError ? Promise.reject(error) : false))
  /** Only `send` may change a member, so it is what watches a server that may have to be stopped. */
  async function send(context: Context<Control>): Promise<void> {
    const isOver = async (): Promise<boolean> => {
      if (await isKnownDone(context)) return true
      const cause = await futility?.why(context).catch(() => null)
      if (!futility || !cause) return false
      await withdraw(context, join, futility.target, FORGETTING_BRIEFLY)
      throw new OperationError({
        message: joined(
          t`Quorate has stopped ${name}, so that ${join.leader.name} makes no further copy.`,
          cause.message,
        ),
        advice: joined(cause.advice, t`Fix the cause, start ${name}, and continue the operation.`),
      })
    }
    await waitUntil(isOver, { ...WATCHING, signal: context.signal })
  }
  return {
    id: 'catch-up',
    memberId: id,
    title: t`Wait until ${name} has caught up`,
    command: '',
    timeoutMs: CATCH_UP_TIMEOUT_MS,
    advice,
    // Alerts then expect the member that the polls find.
    blocksMember: true,
    isDone,
    ...(futility && { isDone: isKnownDone, send }),
  }
}

/** For a cluster of the configuration file, whose settings the console does not change. */
export const declareByHand = (endpoint: string, service: Service): Translations =>
  t`This cluster is declared in the configuration file. Add ${endpoint} to its address there, and give that member these host settings: ${serviceArguments(
    service,
  )
    .map(([flag = '', value]) => `${flag.slice(2)} ${JSON.stringify(value)}`)
    .join(', ')}`

/** Makes the newcomer an ordinary member. */
export function enlistStep<Control>(join: Join, { files, cleanUp, isJudgedLast }: AddPart<Control>): Step<Control> {
  const { cluster, member, registrar } = join
  const service = { ...join.service, ...files }
  return {
    id: 'enlist',
    memberId: member.id,
    title: t`List ${member.name} as a member, with its host commands`,
    command: '',
    timeoutMs: ENLIST_TIMEOUT_MS,
    ...(isJudgedLast && { rechecks: [] }),
    isPointOfNoReturn: true,
    advice: t`The replica is running. Check that Quorate can log in to it, and continue the operation.`,
    async send(context) {
      const find = async (): Promise<string | undefined> => {
        const { moment } = await context.observe()
        const id = foundIn(moment, join)?.id
        return id !== undefined && responds(moment, id) ? id : undefined
      }
      await cleanUp?.(context).catch(() => undefined)
      const isFound = (await find()) !== undefined
      if (cluster.info.isDeclared) return context.report(declareByHand(member.name, service))
      const unlisted = isFound ? null : await registrar.addEndpoint(member.name)
      const id = await retry(find, (each) => each === undefined, { ...FORGETTING, signal: context.signal })
      const failure =
        id === undefined ? (unlisted ?? t`${member.name} is not responding.`) : registrar.setService(id, service)
      if (failure) throw new TextError(failure)
    },
  }
}
