/**
 * The contract of stores: groups without an order of commands, in which every member takes requests and answers them
 * itself (ADR 23).
 *
 * A store changes its memory at once and writes a record of the change. Nothing that it says, to a member or to a
 * client, leaves before all that it wrote until the end of that turn is durable. So nobody ever hears of a state, a
 * number or a stamp that a crash could take back.
 */
import type { GroupObservation } from '#core/observation'
import type { Control, ControlOutcome } from './control'
import type { Frame, MachineConfig, MachineEvent } from './machine'
import type { LogRecord } from './records'
import type { StoreOutcome, StoreRequest, StoreState } from './store-requests'

export interface StoreConfig extends Pick<
  MachineConfig,
  'groupId' | 'nodeId' | 'members' | 'timing' | 'random' | 'limits'
> {
  /** The wall clock of this member, in whole milliseconds. It may jump, also back. */
  readonly wallMs: () => number
}

export interface StoreOutput {
  write(record: LogRecord): void
  send(frame: Frame): void
  /** Exactly once for each request. */
  answer(token: number, outcome: StoreOutcome): void
  tell(event: MachineEvent): void
  /** Raises an alarm, which lapses unless it is raised again. */
  alarm(code: string, text: string): void
}

/**
 * At its start a store gets `restore` if there is a snapshot, `replay` for each record after the snapshot, then
 * `start`.
 */
export interface StoreMachine extends StoreState {
  /** Makes the change of a record again. Returns false if the record cannot be read. */
  replay(record: LogRecord): boolean
  start(): void
  tick(): void
  /** Returns the kind of the message, for counts; null if the bytes are no message. */
  receive(from: string, bytes: Uint8Array): string | null
  request(request: StoreRequest): void
  /** Called after the inputs of a turn, so that they can share a message. */
  endTurn?(): void
  /** Left out: the store supports no control. */
  control?(control: Control): ControlOutcome
  /** Left out: the members are those that the group was created with. */
  readonly members?: MachineConfig['members']
  describe(): GroupObservation
}
