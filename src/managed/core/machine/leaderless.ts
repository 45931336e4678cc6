/**
 * The interface of leaderless protocols (ADR 23). Commands have no total order, and every member accepts requests and
 * replies itself. A `LeaderlessMachine` is one member of such a group.
 *
 * It updates its memory immediately, and writes a record of the change. No message or reply is sent until all records
 * up to the end of that turn are durable. So no peer or client sees a state, counter or timestamp that a crash could
 * roll back.
 *
 * A _turn_ is one batch of inputs, after which their effects are executed. A _token_ is the number that identifies a
 * pending local request.
 */
import type { GroupObservation } from '#core/observation'
import type { Control, ControlOutcome } from './control'
import type { Frame, MachineConfig, MachineEvent } from './machine'
import type { LogRecord } from './records'
import type { LeaderlessOutcome, LeaderlessRequest, LeaderlessState } from './leaderless-requests'

export interface LeaderlessConfig extends Pick<
  MachineConfig,
  'groupId' | 'nodeId' | 'members' | 'timing' | 'random' | 'limits'
> {
  /** This member's wall clock, in whole milliseconds. It may jump in either direction. */
  readonly wallMs: () => number
}

export interface LeaderlessOutput {
  write(record: LogRecord): void
  send(frame: Frame): void
  /** Must be called exactly once per request. */
  respond(token: number, outcome: LeaderlessOutcome): void
  emit(event: MachineEvent): void
  /** Raises an alarm, which expires unless it is raised again. */
  alarm(code: string, text: string): void
}

/** Startup order: `restore` if there is a snapshot, `replay` for each later record, then `start`. */
export interface LeaderlessMachine extends LeaderlessState {
  /** Reapplies a record. Returns false if it is malformed. */
  replay(record: LogRecord): boolean
  start(): void
  tick(): void
  /** Returns the message kind, for metrics, or null if the bytes are malformed. */
  receive(from: string, bytes: Uint8Array): string | null
  request(request: LeaderlessRequest): void
  /** Called after all inputs of a turn, so that their messages can be batched. */
  endTurn?(): void
  /** Omitted if the protocol supports no control requests. */
  control?(control: Control): ControlOutcome
  /** If omitted, the initial members apply. */
  readonly members?: MachineConfig['members']
  describe(): GroupObservation
}
