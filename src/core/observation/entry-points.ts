/** An entry point is an address that applications use: a proxy, a pooler, a virtual IP or a DNS name. */
import type { Localized } from '../base'

export const ENTRY_TARGETS = ['primary', 'replica', 'any'] as const
export type EntryTarget = (typeof ENTRY_TARGETS)[number]

const FAULTS = ['wrong-member', 'read-only', 'rejected', 'hangs'] as const
export type EntryFault = (typeof FAULTS)[number]

/** What one probe has found. */
export interface EntryOutcome extends Localized<'error'> {
  /** `unknown`: the probe has failed for a reason that applications need not share, such as its login. */
  readonly result: 'right' | EntryFault | 'unknown' | 'unchecked'
  /** The member that answered. Omitted if that was none, or a server that no poll knows. */
  readonly memberId?: string
  /** Of the login and the query, which includes a pooler's queue. */
  readonly latencyMs?: number
  readonly error?: string
  /** Only behind a pooler: whether the login may read its pools. */
  readonly arePoolsRead?: boolean
  /** Only while the canary writes to the member itself: how its write through the entry point went. */
  readonly canary?: 'confirmed' | 'refused' | 'blocked' | 'failed'
  /** The pool in which clients have waited longest, if that is too long. */
  readonly queue?: { readonly pool: string; readonly count: number }
}

export interface EntryReport extends EntryOutcome {
  readonly name: string
  readonly address: string
  readonly to: EntryTarget
  /** It is one of Quorate's own routes. */
  readonly isRoute?: true
  /** When it began to fail, or to work. */
  readonly sinceMs: number
  /** Unless it is right now: when it last was. Omitted if it never has been. */
  readonly rightAtMs?: number
}

export const isEntryFault = (result: EntryOutcome['result']): result is EntryFault =>
  FAULTS.some((each) => each === result)
