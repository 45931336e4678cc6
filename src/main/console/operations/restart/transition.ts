/**
 * Runs a planned stop or start, and keeps its step waiting while the host is seen at work on it. systemd enforces a
 * unit's own limits, which a server may also extend, so they are not read. Fencing must not wait like this.
 */
import type { ControlledService, Service } from '#contract/operation-settings'
import type { Explanation } from '#contract/plans'
import { t } from '#core/base'
import { isDown } from '#core/observation'
import { shellQuote } from '#main/ssh/shell'
import { SOCKET_UNITS_FUNCTION, socketUnitsIn, type SocketUnit } from '#main/ssh/socket-units'
import { sleep, waitUntil } from '../../platform/time/wait'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { OperationError, type Context, type ShellResult } from '../verb'
import { observationOf } from './readiness'

/** For a command outside a unit's transition. Debian gives PostgreSQL as long to stop. */
const COMMAND_TIMEOUT_MS = 3_600_000
/** A cancellation lets a quick command end, after which the rollback knows what it has done. */
const QUICK_COMMAND_MS = 5_000
/** After its start command, a server that refuses connections for this long has exited. */
const LISTENS_WITHIN_MS = 10_000
const POLL_INTERVAL_MS = { member: 100, unit: 2_000 }

type Shell = (script: string) => Promise<ShellResult>
type Waiting = Pick<Context<unknown>, 'shell' | 'signal' | 'keepWaiting'>
type Starting = Waiting & Partial<Pick<Context<unknown>, 'observe' | 'rescue'>>
type IsUp = () => Promise<boolean>

interface Unit {
  /** It is making a transition, or has a job that waits for other units. The pause after a crash is neither. */
  readonly isBusy: boolean
  readonly isStopping: boolean
  /** How often systemd has restarted it after a crash. */
  readonly restarts: number
}

export const unitOf = ({ unit, start = '' }: Service): string | undefined =>
  unit ?? /\bsystemctl(?: --no-block)? start(?: --no-block| \S+\.socket)* ['"]?(\w[\w@:.-]*)/.exec(start)?.[1]

/** Null without a unit. */
async function readUnit(shell: Shell, service: Service): Promise<Unit | null> {
  const unit = unitOf(service)
  if (unit === undefined) return null
  const { output } = await shell(`systemctl show -p ActiveState,SubState,Job,NRestarts -- ${shellQuote(unit)}`)
  const hasJob = /^Job=[1-9]/m.test(output)
  const state = /^ActiveState=(\w+)/m.exec(output)?.[1]
  const isChanging = hasJob || state === 'activating' || state === 'deactivating'
  return {
    isBusy: isChanging && !/^SubState=auto-restart/m.test(output),
    isStopping: state === 'deactivating' || (hasJob && state === 'active'),
    restarts: Number(/^NRestarts=(\d+)/m.exec(output)?.[1] ?? 0),
  }
}

export const isUnitBusy = async (shell: Shell, service: Service): Promise<boolean> =>
  (await readUnit(shell, service))?.isBusy ?? false

/** Lists the sockets that start the member's unit. Empty if that is no concern: what a script stops is not known. */
export function socketsScript(service: ControlledService): string {
  const unit = unitOf(service)
  const isAsked = unit !== undefined && /\bsystemctl\b/.test(service.stop)
  return isAsked ? `${SOCKET_UNITS_FUNCTION}\nsocket_units ${shellQuote(unit)}` : ''
}

/** Returns why the member would not stay stopped, or null. */
export async function whyReactivated(shell: Shell, service: ControlledService): Promise<Explanation | null> {
  const script = socketsScript(service)
  return script === '' ? null : reactivationBy(socketUnitsIn((await shell(script)).output), service)
}

export function reactivationBy(sockets: readonly SocketUnit[], service: ControlledService): Explanation | null {
  const unit = unitOf(service)
  const socket = sockets.find(({ name }) => !service.stop.includes(name))?.name
  if (socket === undefined) return null
  return {
    message: t`On ${service.host}, ${socket} would start ${String(unit)} again as soon as a client connects.`,
    advice: t`Include both units in the member’s stop and start commands, as in: systemctl stop ${socket} ${String(unit)}`,
  }
}

/** A host that does not respond shows no progress, and neither does a unit that has crashed meanwhile. */
async function whileUnit(
  context: Waiting,
  memberId: string,
  service: Service,
  goesOn: (unit: Unit) => Promise<boolean> | boolean,
): Promise<void> {
  const read = (): Promise<Unit | null> =>
    readUnit((script) => context.shell(memberId, script), service).catch(() => null)
  const first = await read()
  for (
    let unit = first;
    unit && first && unit.restarts <= first.restarts && (await goesOn(unit));
    unit = await read()
  ) {
    context.keepWaiting()
    await sleep(POLL_INTERVAL_MS.unit, context.signal)
  }
}

/** Returns false if the command still runs: the member is up, or the time is over. */
async function whileCommand(context: Waiting, command: Promise<ShellResult>, isUp?: IsUp): Promise<boolean> {
  const beganMs = performance.now()
  const hasEnded = Promise.allSettled([command]).then(() => true)
  while (!(await withTimeoutOr(hasEnded, POLL_INTERVAL_MS.member, false))) {
    const elapsedMs = performance.now() - beganMs
    if (elapsedMs > COMMAND_TIMEOUT_MS || (await isUp?.())) return false
    if (elapsedMs > QUICK_COMMAND_MS) context.keepWaiting()
  }
  return true
}

export const untilUnitSettles = (context: Waiting, memberId: string, service: Service): Promise<void> =>
  whileUnit(context, memberId, service, ({ isBusy }) => isBusy)

export const untilUnitStops = (context: Waiting, memberId: string, service: Service): Promise<void> =>
  whileUnit(context, memberId, service, ({ isStopping }) => isStopping)

/** Resolves once the command has ended and the unit is no longer stopping. */
export async function runStop(context: Waiting, memberId: string, service: ControlledService): Promise<ShellResult> {
  const reason = await whyReactivated((script) => context.shell(memberId, script), service)
  if (reason !== null) throw new OperationError(reason, { hadNoEffect: true })
  const command = context.shell(memberId, service.stop)
  await whileCommand(context, command)
  await untilUnitStops(context, memberId, service)
  return command
}

/** Waits for as long as the member listens without being up, as during a recovery. */
async function staysDown(context: Starting, memberId: string, isUp: IsUp, hasFailed: boolean): Promise<boolean> {
  const { signal } = context
  const wait = { timeoutMs: hasFailed ? POLL_INTERVAL_MS.unit : LISTENS_WITHIN_MS, intervalMs: POLL_INTERVAL_MS.member }
  while (!(await waitUntil(isUp, { ...wait, signal }))) {
    signal.throwIfAborted()
    const view = await context.observe?.()
    if (view && isDown(observationOf(view.moment, memberId)?.reachability)) return true
  }
  return false
}

/**
 * Resolves once the member is up, or its host no longer works on that. A start command may stay in the foreground; the
 * result is then null.
 */
export async function runStart(
  context: Starting,
  memberId: string,
  service: ControlledService,
  isUp: IsUp,
  script = service.start,
): Promise<ShellResult | null> {
  const command = context.shell(memberId, script)
  const hasEnded = await whileCommand(context, command, isUp)
  if (!(await isUp())) await whileUnit(context, memberId, service, async ({ isBusy }) => isBusy && !(await isUp()))
  if (!hasEnded) return null
  const [{ rescue, ...withoutRescue }, result] = [context, await command]
  if (rescue === undefined || !(await staysDown(context, memberId, isUp, result.exitCode !== 0))) return result
  await rescue(memberId)
  context.keepWaiting()
  return runStart(withoutRescue, memberId, service, isUp, script)
}
