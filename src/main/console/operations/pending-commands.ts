/**
 * The commands of a run that can still act. Each is journaled before it is sent. Once the runner has given up on one,
 * it is cancelled as soon as its member can be reached, by this console or the next.
 */
import type { Service } from '#contract/operation-settings'
import { randomBytes } from 'node:crypto'
import * as v from 'valibot'
import { listedNames, t, TextError, type Translations } from '#core/base'
import { isDown, type ClusterMoment, type Reachability } from '#core/observation'
import { sleep, waitUntil } from '../platform/time/wait'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { isConnectError } from './command-tracker'
import { cancellation, GONE, registration } from './host-command'
import { PENDING_KEY, type Progress } from './progress'
import type { Session, Tracking } from './session'
import { memberName, OperationError } from './verb'

const CANCEL = { timeoutMs: 5_000, intervalMs: 200, waitMs: 2_000 }
const NEXT_POLL = { timeoutMs: 1_500, intervalMs: 20 }
/** A new connection is tried this often, because TCP backs off from one that began during a partition. */
const END_SESSION_TIMEOUT_MS = 3_000
/** A stop outlives the command that requested it. systemd waits as long before it kills a service. */
const STOP_LINGERS_MS = 90_000
/**
 * How long a request that cannot be cancelled may act after its member responds again: as long as the member was away,
 * which bounds the retransmission timeout of a tunnel's far end.
 */
const GRACE_MS = { min: 10_000, max: 120_000 }

const commandSchema = v.object({
  /** `request`: of a control without a tracker. `script`, `stop` and `start` run on the member's host. */
  kind: v.picklist(['session', 'request', 'script', 'stop', 'start']),
  id: v.string(),
  memberId: v.string(),
  stepIndex: v.number(),
  isUndo: v.boolean(),
  atMs: v.number(),
  /** When a stop command ended, or the member of a request responded again. */
  quietSinceMs: v.optional(v.number()),
  /** The member of a stop command was seen down. */
  hasStopped: v.optional(v.boolean()),
})
const journaledSchema = v.pipe(v.string(), v.parseJson(), v.array(commandSchema))
export type PendingCommand = v.InferOutput<typeof commandSchema>
export type Origin = Pick<PendingCommand, 'stepIndex' | 'isUndo'>

export const isLingeringStop = ({ kind, quietSinceMs }: PendingCommand): boolean =>
  kind === 'stop' && quietSinceMs !== undefined

export const reachabilityOf = ({ observations }: ClusterMoment, memberId: string): Reachability | undefined =>
  observations.find(({ nodeId }) => nodeId === memberId)?.reachability

export interface AttemptTracking extends Tracking {
  /** True if a start command has failed, which says nothing about the safety of another try. */
  hasFailedStart: boolean
  /** The last of a service's two commands that it has sent. */
  lastCommand: 'start' | 'stop' | null
  /** The time since it last sent a command; 0 while one is running. */
  idleMs(): number
  /** False if it is known that no command has left the console. */
  hasSent(): boolean
  /** Gives up on what has no reply. `unknown`: the attempt timed out, or lost a connection. */
  end(outcome: 'done' | 'failed' | 'unknown'): void
}

export class PendingCommands {
  readonly #session: Session
  readonly #progress: Progress
  readonly #remember: (key: string, value: string) => void
  readonly #commands: Set<PendingCommand>
  /** Those that are being cancelled. */
  readonly #abandoned = new Map<PendingCommand, Promise<void>>()
  /** Their member refuses connections. A firewall may be why, so they count again once it does not. */
  readonly #dormant = new Set<PendingCommand>()
  readonly #closed = new AbortController()

  constructor(session: Session, progress: Progress, remember: (key: string, value: string) => void) {
    this.#session = session
    this.#progress = progress
    this.#remember = remember
    this.#commands = new Set(v.parse(journaledSchema, progress.memory.get(PENDING_KEY) ?? '[]'))
  }

  /** Tracks the commands of one attempt. */
  track(origin: Origin): AttemptTracking {
    const requests = new Set<{ readonly memberId: string }>()
    const sent = new Set<PendingCommand>()
    let sentAtMs = performance.now()
    const add = async (kind: PendingCommand['kind'], memberId: string, id: string): Promise<PendingCommand> => {
      const command = { kind, id, memberId, ...origin, atMs: Date.now() }
      this.#commands.add(command)
      try {
        this.#save()
        await this.#session.fence.commit()
        if (!this.#session.fence.holds() || this.#abandoned.has(command))
          throw new TextError(t`The attempt has already ended.`)
        sent.add(command)
        sentAtMs = performance.now()
        if (kind === 'start' || kind === 'stop') tracking.lastCommand = kind
        return command
      } catch (error) {
        this.#commands.delete(command)
        throw error
      }
    }
    const tracking: AttemptTracking = {
      hasFailedStart: false,
      lastCommand: null,
      idleMs: () => (this.canAct((each) => sent.has(each)) ? 0 : performance.now() - sentAtMs),
      hasControl: false,
      hasLostHost: false,
      hasSent: () => sent.size + requests.size > 0,
      request(memberId, result) {
        const request = { memberId }
        requests.add(request)
        if (result instanceof Promise)
          result.catch((error: unknown) => isConnectError(error) && requests.delete(request))
      },
      session: async (memberId, id) => {
        const command = await add('session', memberId, id)
        return () => void this.#commands.delete(command)
      },
      script: async (memberId, script) => {
        const { services, newcomer } = this.#session.snapshot
        // No poll would show the end of a newcomer's stop, so its step waits for that.
        const service: Partial<Service> | undefined =
          newcomer?.id === memberId ? { start: newcomer.service.start } : services[memberId]
        const kind = (['start', 'stop'] as const).find((each) => `\n${script}\n`.includes(`\n${service?.[each]}\n`))
        const command = await add(kind ?? 'script', memberId, randomBytes(12).toString('hex'))
        const onExit = (exitCode: number): void => {
          if (kind === 'start' && exitCode !== 0) tracking.hasFailedStart = true
          if (kind === 'stop' && exitCode === 0) command.quietSinceMs = Date.now()
          else this.#commands.delete(command)
        }
        const onNotSent = (): void => {
          sent.delete(command)
          this.#commands.delete(command)
        }
        // A member that is started because it is down has had its stop.
        if (kind === 'start' && [...this.#commands].some((each) => each.kind === 'stop' && each.memberId === memberId))
          await this.#noteStopped(memberId)
        return { prelude: registration(command.id), onExit, onNotSent }
      },
      end: (outcome) => {
        const { memberId: target, command } = this.#progress.plan.steps[origin.stepIndex] ?? {}
        const untracked = new Set(Array.from(requests, ({ memberId }) => memberId))
        // The control of a managed cluster calls this console, which runs one change at a time.
        if (outcome === 'unknown' && command !== '' && !this.#session.cluster.info.isManaged)
          for (const memberId of target && untracked.has(target) ? [target] : untracked) {
            const same = { kind: 'request', id: '', memberId, ...origin } as const
            this.#drop((each) => Object.entries(same).every(([key, value]) => Reflect.get(each, key) === value))
            this.#commands.add({ ...same, atMs: Date.now() })
          }
        // A start command may stay in the foreground.
        if (outcome === 'done') this.#drop((each) => each.kind === 'start' && !this.#abandoned.has(each))
        this.cancelAll()
      },
    }
    return tracking
  }

  /** Begins to cancel every command without a reply, also those of earlier consoles. */
  cancelAll(): void {
    for (const command of this.#commands) {
      if (this.#abandoned.has(command)) continue
      if (command.kind === 'session' || command.kind === 'request') this.#session.close(command.memberId)
      this.#abandoned.set(command, this.#cancel(command))
    }
  }

  /** Waits briefly for the end of the matching commands, and returns those that can still act. */
  async remaining(matches: (command: PendingCommand) => boolean = () => true): Promise<PendingCommand[]> {
    const find = (): PendingCommand[] => [...this.#commands].filter(matches)
    const isSlow = (each: PendingCommand): boolean =>
      this.#dormant.has(each) || (each.kind === 'stop' && !each.hasStopped && !this.#progress.isDone(each.stepIndex))
    const awaited = find().flatMap((each) => (isSlow(each) ? [] : (this.#abandoned.get(each) ?? [])))
    if (awaited.length > 0) await withTimeoutOr<unknown>(Promise.all(awaited), CANCEL.waitMs, null)
    return find().filter((each) => !this.#dormant.has(each))
  }

  /** True while a matching command is not known to have ended, even if its member refuses connections. */
  canAct(matches: (command: PendingCommand) => boolean): boolean {
    return [...this.#commands].some(matches)
  }

  /** Notes that the effect of a step was observed. */
  onDone(stepIndex: number): void {
    this.#drop((each) => each.stepIndex === stepIndex && isLingeringStop(each))
    this.flush()
  }

  /** Journals which commands have ended. Without that, the next console only cancels too many. */
  flush(): void {
    try {
      this.#save()
    } catch (error) {
      if (!(error instanceof OperationError)) throw error
    }
  }

  describe(commands: readonly PendingCommand[]): Translations {
    const names = [...new Set(commands.map(({ memberId }) => memberName(this.#session.snapshot, memberId)))].join(', ')
    return t`A command sent to ${listedNames(names)} may still take effect.`
  }

  /** Goes on cancelling for a while. */
  linger(ms: number): Promise<void> {
    return sleep(ms, this.#closed.signal)
  }

  close(): void {
    this.#closed.abort()
  }

  #save(): void {
    if (this.#commands.size > 0 || this.#progress.memory.has(PENDING_KEY))
      this.#remember(PENDING_KEY, JSON.stringify([...this.#commands]))
  }

  #drop(matches: (command: PendingCommand) => boolean): void {
    for (const command of this.#commands) if (matches(command)) this.#commands.delete(command)
  }

  async #noteStopped(memberId: string): Promise<void> {
    const { cluster } = this.#session
    cluster.observe().catch(() => undefined)
    const isStopped = (): boolean => isDown(reachabilityOf(cluster.view().moment, this.#session.ownId(memberId)))
    if (!(await waitUntil(isStopped, NEXT_POLL))) return
    for (const each of this.#commands) {
      if (each.kind !== 'stop' || each.memberId !== memberId) continue
      if (isLingeringStop(each)) this.#commands.delete(each)
      else each.hasStopped = true
    }
  }

  async #cancel(command: PendingCommand): Promise<void> {
    const { signal } = this.#closed
    let tries = 0
    while (this.#commands.has(command) && !signal.aborted) {
      if (await this.#isGone(command).catch(() => false)) this.#commands.delete(command)
      else await sleep(Math.min(CANCEL.intervalMs, 20 * (tries += 1)), signal)
    }
  }

  async #isGone(command: PendingCommand): Promise<boolean> {
    const [session, { kind, id, memberId, quietSinceMs }] = [this.#session, command]
    const last = session.cluster.view().moment.observations.find(({ nodeId }) => nodeId === session.ownId(memberId))
    const reachability = last !== undefined && last.atMs >= command.atMs ? last.reachability : undefined
    if (kind === 'request') return last === undefined || isDown(reachability) || this.#hasLapsed(command, reachability)
    if (kind === 'session') {
      this.#dormant[isDown(reachability) ? 'add' : 'delete'](command)
      return session.endSession(memberId, id, END_SESSION_TIMEOUT_MS).catch((error: unknown) => {
        // The login may not end sessions.
        if (error instanceof OperationError) command.kind = 'request'
        return false
      })
    }
    const deployment = session.snapshot.services[memberId]?.deployment
    const lingersMs = Math.max(STOP_LINGERS_MS, deployment?.stopTimeoutMs ?? 0)
    // A failover's rollback starts nothing, so a member that is down has had its stop.
    const isFenced = this.#progress.plan.verb === 'failover' && isDown(reachability)
    if (quietSinceMs !== undefined)
      return isFenced || this.#progress.isDone(command.stepIndex) || Date.now() - quietSinceMs >= lingersMs
    const script = cancellation(id, kind !== 'script')
    if (kind === 'start' && reachability === 'ok') return true
    // The stop of a container is a request to its daemon, which nothing withdraws.
    if (kind !== 'stop' || deployment === undefined) {
      const { output } = await session.attempt((context) => context.shell(memberId, script), CANCEL.timeoutMs)
      if (!output.includes(GONE)) return false
    }
    if (kind !== 'stop' || command.hasStopped || this.#progress.isDone(command.stepIndex)) return true
    command.quietSinceMs = Date.now()
    return false
  }

  #hasLapsed(command: PendingCommand, reachability: Reachability | undefined): boolean {
    command.quietSinceMs = reachability === 'ok' ? (command.quietSinceMs ?? Date.now()) : undefined
    if (command.quietSinceMs === undefined) return false
    const awayMs = command.quietSinceMs - command.atMs
    if (awayMs < GRACE_MS.min && !command.isUndo && this.#progress.isDone(command.stepIndex)) return true
    return Date.now() - command.quietSinceMs >= Math.min(GRACE_MS.max, Math.max(GRACE_MS.min, awayMs))
  }
}
