/** The health of one instance, from its checks or heartbeats. */
import type { Instance, InstanceStatus } from '#contract/discovery'
import { t, type Text } from '#core/base'
import { formatDuration } from '#core/observe'
import type { Probe, ProbedCheck } from './probe'

export interface MonitorPorts {
  readonly probe: Probe
  /** Called after every result. */
  readonly onResult: () => void
}

export class InstanceMonitor {
  instance: Instance
  health: InstanceStatus['health']
  error: Text | null = null
  latencyMs: number | null = null
  readonly #ports: MonitorPorts
  readonly #stop = new AbortController()
  /** Results in a row that contradict `health`. */
  #streak = 0
  #timer: NodeJS.Timeout | undefined
  #first: Promise<void> | undefined

  constructor(instance: Instance, ports: MonitorPorts) {
    this.instance = instance
    this.#ports = ports
    this.health = instance.check.kind === 'none' ? 'passing' : 'pending'
  }

  /** Idempotent. Resolves after the first TCP or HTTP check, which alone decides. */
  start(): Promise<void> {
    const { check } = this.instance
    if (this.#first === undefined && check.kind === 'ttl' && this.health === 'pending')
      this.#expireIn(check.ttlMs, check.ttlMs)
    return (this.#first ??= check.kind === 'tcp' || check.kind === 'http' ? this.#check(check) : Promise.resolve())
  }

  /** Takes a heartbeat that was sent `ageMs` ago. */
  beat(ageMs = 0): void {
    const { check } = this.instance
    if (check.kind !== 'ttl' || ageMs >= check.ttlMs) return
    this.#expireIn(check.ttlMs - Math.max(0, ageMs), check.ttlMs)
    this.#set('passing', null)
  }

  close(): void {
    this.#stop.abort()
    clearTimeout(this.#timer)
  }

  #expireIn(ms: number, ttlMs: number): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#set('failing', t`no heartbeat for ${formatDuration(ttlMs)}`), ms).unref()
  }

  /** The next check is scheduled after this one ends, so that those of a hung instance do not pile up. */
  async #check(check: ProbedCheck): Promise<void> {
    const startedMs = performance.now()
    const error = await this.#ports.probe(check, this.#stop.signal)
    if (this.#stop.signal.aborted) return
    const [result, tookMs] = [error === null ? 'passing' : 'failing', performance.now() - startedMs] as const
    this.latencyMs = error === null ? Math.round(tookMs * 100) / 100 : null
    this.#streak = result === this.health ? 0 : this.#streak + 1
    const flips = this.health === 'pending' || this.#streak >= (error === null ? check.rise : check.fall)
    if (flips) this.#streak = 0
    this.#timer = setTimeout(() => void this.#check(check), Math.max(0, check.intervalMs - tookMs)).unref()
    const health = flips ? result : this.health
    this.#set(health, error ?? (health === 'failing' ? this.error : null))
  }

  #set(health: InstanceStatus['health'], error: Text | null): void {
    this.health = health
    this.error = error
    this.#ports.onResult()
  }
}
