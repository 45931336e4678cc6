/** The record of a cause. Its type, message keys, next step and reference entry derive from it. */
import type { Translations } from '../../base'
import type { Step } from '../steps'

/** What an alert can show to be wrong. Each rule lists its classes in `shows`. */
export type SymptomClass =
  | 'down'
  | 'leadership'
  | 'store'
  | 'writes'
  | 'replication'
  | 'network'
  | 'disk'
  | 'connections'
  | 'quota'
  | 'memory'
  | 'latency'

interface Wording {
  /** Viewers and receivers read it, so no parameter may come from a log or a statement. */
  readonly text: Translations
  /** Omitted if there is nothing to remove, as after a kill: the repair then follows at once. */
  readonly step?: Step
}

export interface Cause extends Wording {
  /** Public, and stored with incidents. */
  readonly kind: string
  /** A fault of a running member counts only if the incident shows one of these. */
  readonly leadsTo?: readonly SymptomClass[]
  /**
   * When a fault's evidence counts. `current`: it was recorded around the incident. `logged-once`: the fault lasts,
   * although the engine does not repeat the line. `event`: it explains only what happened at that time.
   */
  readonly evidence?: 'current' | 'logged-once' | 'event'
  /** A process ends this way. An `imposed` ending outranks the stop, kill or abort by which the system imposed it. */
  readonly ending?: 'plain' | 'imposed'
  /** `start`: the cause fails a start. `running`: it can also end a process. */
  readonly prevents?: 'start' | 'running'
  /** The member cannot follow with the data that it has, and needs this repair. */
  readonly leaves?: 'damaged' | 'diverged' | 'not-replicating'
  /** The step where only log files are known. With it, an engine's own advice is given only there, too. */
  readonly repair?: Step
  /** More exact wordings. The diagnosis prefers `child`, `signal` and `on` wherever it knows enough for them. */
  readonly variants?: Readonly<Record<string, Wording>>
  /** Shown with the step on request. */
  readonly background?: Translations
}
