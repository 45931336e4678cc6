/** The connections of one preflight or run, and the attempts that use them. */
import { asTranslations, errorText, mapText, redactMessage, t, TextError } from '#core/base'
import type { Explanation } from '#contract/plans'
import { NotSentError } from '#main/ssh'
import { withNewcomer } from './add/newcomer'
import { reportingUses } from './command-tracker'
import { fenced, NO_FENCE, type Fence } from './fence'
import type { Logins, MemberControl, OperableCluster, OperationsPorts } from './ports'
import { isKnownByAddress } from './unidentified'
import { memberName, OperationError, type ClusterSnapshot, type Context } from './verb'

const ERROR_CHARACTERS_MAX = 1_000
/** A shorter password would also match ordinary words. */
const REDACTED_CHARACTERS_MIN = 4

export class AttemptTimeout extends Error {}

/** What only a run gives to its steps. */
export type RunServices = Pick<Context<unknown>, 'remember' | 'recall' | 'report' | 'pauseLeftMs'> & {
  /** Returns the attempt's new timeout. Throws if it must end. */
  readonly renew?: (() => number) | undefined
}

/** Learns what an attempt is about to send. */
export interface Tracking {
  /** It has asked for the connection to a member. */
  hasControl: boolean
  /** One of its scripts has not reached its host, or has lost it. */
  hasLostHost: boolean
  /** It uses a control that has no tracker. `result` is what that has returned. */
  request(memberId: string, result: unknown): void
  /** Resolves to the function to call on the reply. */
  session(memberId: string, id: string): Promise<() => void>
  script(memberId: string, script: string): Promise<TrackedScript>
}

interface TrackedScript {
  readonly prelude: string
  onExit(exitCode: number): void
  onNotSent(): void
}

export class Session {
  readonly cluster: OperableCluster
  readonly snapshot: ClusterSnapshot
  readonly fence: Fence
  readonly #logins: Logins
  readonly #shell: OperationsPorts['shell']
  readonly #controls = new Map<string, MemberControl>()
  /** Whether the open connections are those of a run. */
  #mayChange = false
  /** Ends each attempt in progress. */
  readonly #attempts = new Set<() => void>()

  constructor(
    cluster: OperableCluster,
    snapshot: ClusterSnapshot,
    logins: Logins,
    shell: OperationsPorts['shell'],
    fence: Fence = NO_FENCE,
  ) {
    this.cluster = cluster
    this.snapshot = snapshot
    this.fence = fence
    this.#logins = logins
    this.#shell = shell
    // Its signal never aborts, and would retain every session.
    if (fence === NO_FENCE) return
    fence.signal.addEventListener('abort', () => this.abort())
  }

  /** Ends all attempts and connections. */
  abort(): void {
    this.expire()
    this.close()
  }

  /** Ends all attempts, as their timeouts would. */
  expire(): void {
    for (const expire of this.#attempts) expire()
  }

  /** Ends a session on a member's server, from a connection of its own. True once it is seen gone. */
  async endSession(memberId: string, id: string, timeoutMs: number): Promise<boolean> {
    const control = this.#open(memberId, true)
    return this.attempt(() => control.tracker?.endSession(id) ?? true, timeoutMs).finally(() => control.close())
  }

  /**
   * Runs `work`. After `timeoutMs`, or without the fence, it throws AttemptTimeout, and `work` gets no further
   * connection or shell. Without the `services` of a run, its connections are read-only.
   */
  async attempt<Value>(
    work: (context: Context<unknown>) => Value | Promise<Value>,
    timeoutMs: number,
    services?: RunServices,
    tracking?: Tracking,
  ): Promise<Value> {
    const controller = new AbortController()
    const { signal } = controller
    const throwIfOver = (): void => {
      if (!this.fence.holds()) this.fence.signal.throwIfAborted()
      signal.throwIfAborted()
    }
    const context: Context<unknown> = {
      ...(services ?? { ...preflightServices(), readable: this.cluster.readable?.() ?? {} }),
      signal,
      keepWaiting: () => {
        throwIfOver()
        const renewedMs = services?.renew?.()
        if (renewedMs === undefined) return
        clearTimeout(timer)
        timer = setTimeout(expire, Math.max(0, renewedMs))
      },
      observe: () => this.cluster.observe(),
      reconnect: (memberId) => this.close(memberId),
      control: (memberId) => {
        throwIfOver()
        const control = this.#control(memberId, services !== undefined)
        if (control.tracker) control.tracker.journal = tracking ? (id) => tracking.session(memberId, id) : null
        if (tracking === undefined) return control
        tracking.hasControl = true
        return control.tracker ? control : reportingUses(control, (result) => tracking.request(memberId, result))
      },
      shell: async (memberId, script) => {
        throwIfOver()
        const service = withNewcomer(this.snapshot).services[memberId] ?? context.readable?.[memberId]
        if (service === undefined)
          throw new TextError(t`No host commands are configured for ${memberName(this.snapshot, memberId)}.`)
        if (tracking === undefined) return this.#shell(service, script, signal)
        let tracked: TrackedScript | undefined
        const result = await this.#shell(service, script, signal, async () => {
          throwIfOver()
          tracked = await tracking.script(memberId, script)
          return tracked.prelude
        }).catch((error: unknown) => {
          tracking.hasLostHost = true
          if (error instanceof NotSentError) tracked?.onNotSent()
          throw error
        })
        tracked?.onExit(result.exitCode)
        return result
      },
    }
    let expire = (): void => undefined
    const timeout = new Promise<never>((_resolve, reject) => {
      expire = () => {
        reject(new AttemptTimeout())
        controller.abort()
      }
    })
    let timer = setTimeout(expire, Math.max(0, timeoutMs))
    this.#attempts.add(expire)
    try {
      return await Promise.race([(async () => work(context))(), timeout])
    } finally {
      clearTimeout(timer)
      this.#attempts.delete(expire)
    }
  }

  /** Describes an error of an attempt. It may quote a member or a host, so it is redacted. */
  explain(error: unknown): Explanation {
    if (error instanceof AttemptTimeout) return { message: t`No response was received in time.` }
    if (error instanceof OperationError) return this.redact(error.explanation)
    const message = mapText(asTranslations(errorText(error)), (wording) => {
      const quoted = this.#redact(wording).trim().slice(0, ERROR_CHARACTERS_MAX)
      return /[.。]$/.test(quoted) ? quoted : `${quoted}.`
    })
    return { message }
  }

  redact({ message, advice, isCancellation }: Explanation): Explanation {
    return {
      message: mapText(message, (wording) => this.#redact(wording)),
      ...(advice && { advice }),
      ...(isCancellation && { isCancellation }),
    }
  }

  /** Closes the connection to one member, or all. The next use opens a new one. */
  close(memberId?: string): void {
    for (const [id, control] of this.#controls) {
      if (memberId !== undefined && id !== memberId) continue
      control.close()
      this.#controls.delete(id)
    }
  }

  /**
   * The plan may be another server's. Where ids come from a process's first sight, as Redis's run ids do, that server
   * knows a restarted member under another id, so the member is found by its address. So is one that had
   * never responded when the plan was made.
   */
  ownId(memberId: string): string {
    const planned = this.snapshot.moment.expected.find(({ id }) => id === memberId)
    if (!planned?.endpoint || (this.fence === NO_FENCE && !isKnownByAddress(planned))) return memberId
    const { expected } = this.cluster.view().moment
    if (expected.some(({ id }) => id === memberId)) return memberId
    return expected.find(({ endpoint }) => endpoint === planned.endpoint)?.id ?? memberId
  }

  #open(memberId: string, mayChange: boolean): MemberControl {
    const { newcomer } = this.snapshot
    if (newcomer?.id === memberId && this.cluster.openNewcomer)
      return fenced(this.cluster.openNewcomer(newcomer.endpoint, this.#logins, mayChange), this.fence)
    // The login for changes goes only to the members that the plan names.
    if (!this.snapshot.moment.expected.some(({ id }) => id === memberId))
      throw new TextError(t`${memberId} is not a member in this plan.`)
    return fenced(this.cluster.openControl(this.ownId(memberId), this.#logins, mayChange), this.fence)
  }

  #control(memberId: string, mayChange: boolean): MemberControl {
    if (mayChange !== this.#mayChange) this.close()
    this.#mayChange = mayChange
    const control = this.#controls.get(memberId) ?? this.#open(memberId, mayChange)
    this.#controls.set(memberId, control)
    return control
  }

  #redact(quoted: string): string {
    const withoutLogins = [this.#logins.operator?.password, this.#logins.replication?.password].reduce<string>(
      (clean, password = '') => (password.length < REDACTED_CHARACTERS_MIN ? clean : clean.replaceAll(password, '***')),
      quoted,
    )
    return redactMessage(withoutLogins)
  }
}

/** A preflight has no journal. */
const preflightServices = (): RunServices => ({
  remember: () => undefined,
  recall: () => undefined,
  report: () => undefined,
  pauseLeftMs: () => 0,
})
