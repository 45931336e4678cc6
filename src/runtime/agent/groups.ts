/** The groups of one process. Each has a driver and a log of its own; they share the transport and the ticks (ADR 22). */
import { present } from '../../core/base'
import { ALARM_CODES, type Alarm, type GroupObservation, type MemberClaim } from '../../core/observation'
import type { Driver } from '../driver'
import type { Wal } from '../wal'
import { AGENT_PROCESS_LIMITS } from './limits'

/** The numbers by which frames name their group. */
export const GROUP = { data: 0, configuration: 1 } as const

/** In place of a group's number: the frame says whether its sender may rest. */
export const REST_FRAMES = 127

export interface Group {
  readonly driver: Driver
  readonly wal: Wal
  /** The driver itself, or what stands around it. */
  readonly runner: { tick(): void; flush(): void; describe(): GroupObservation }
}

export class Groups {
  /** How many frames named a group that does not run here. */
  unknownFrames = 0
  isStopped = false
  private readonly running = new Map<number, Group>()
  private readonly nowMs: () => number
  private lastUnknown: { readonly from: string; readonly number: number; readonly atMs: number } | null = null

  constructor(nowMs: () => number) {
    this.nowMs = nowMs
  }

  add(number: number, group: Group): void {
    this.running.set(number, group)
  }

  get(number: number): Group | undefined {
    return this.running.get(number)
  }

  /** In the order in which they were added. */
  get all(): readonly Group[] {
    return [...this.running.values()]
  }

  /** The group whose figures are those of the member: that of the data, or on a witness the configuration group. */
  get main(): Group {
    return present(this.all[0], 'a node runs a group')
  }

  receive(from: string, frame: Uint8Array, number: number): void {
    const group = this.running.get(number)
    if (group !== undefined) return group.driver.receive(from, frame)
    this.unknownFrames += 1
    this.lastUnknown = { from, number, atMs: this.nowMs() }
  }

  tick(): void {
    for (const { runner } of this.running.values()) runner.tick()
  }

  gone(memberId: string): void {
    for (const { driver } of this.running.values()) driver.gone(memberId)
  }

  /** Of all groups; a member may come twice. */
  get members(): readonly MemberClaim[] {
    return this.all.flatMap(({ driver }) => driver.machine.members)
  }

  stop(): void {
    this.isStopped = true
    for (const { driver } of this.running.values()) driver.stop()
  }

  alarms(): readonly Alarm[] {
    const last = this.lastUnknown
    if (last === null || this.nowMs() - last.atMs > AGENT_PROCESS_LIMITS.unknownGroupAlarmMs) return []
    return [{ code: ALARM_CODES.unknownGroup, text: `${last.from} sends frames of group ${last.number}, which this member does not run. Check that both run the same version.` }]
  }
}
