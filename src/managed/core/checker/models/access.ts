/** The normal form of an operation on a register or key: the value that it observes, and the value that it writes. */
import type { Value } from '../values'

/** The kind of an operation, independent of aliases such as `get` and `put`. */
export type Effect = 'read' | 'write' | 'cas' | 'append' | 'delete'

export interface Access {
  /** A delete is a write of null. */
  readonly effect: Effect
  /** Read: what was seen. Cas: what was expected. */
  readonly seen: Value
  /** Write, cas: the new value. Append: the suffix. */
  readonly written: Value
}
