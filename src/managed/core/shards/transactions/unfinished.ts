/**
 * Lists a group's prepared transactions, with all their keys, and its unfinished sagas.
 *
 * The ledger is a group's replicated state of transactions and sagas.
 */
import type { Procedure } from '../procedure'
import { send, type PreparedKeys, type SagaSummary } from './requests'

/** More pages than a full ledger has. */
const PAGES_MAX = 2_048

export interface Unfinished {
  readonly prepared: readonly PreparedKeys[]
  readonly sagas: readonly SagaSummary[]
}

/**
 * Returns null if the group does not respond. `look` is a local read that needs no majority. `withinMs` applies to each
 * page.
 */
export function* listUnfinished(
  group: number,
  withinMs: number,
  how: 'look' | 'read' = 'look',
): Procedure<Unfinished | null> {
  const found = { prepared: new Array<PreparedKeys>(), sagas: new Array<SagaSummary>() }
  for (let pages = 0, from = ''; pages < PAGES_MAX; pages++) {
    const page = yield* send(group, { kind: 'unfinished', from }, withinMs, how)
    if (page.kind !== 'unfinished') break
    found.prepared.push(...page.prepared)
    found.sagas.push(...page.sagas)
    if (page.next === null) return found
    from = page.next
  }
  return null
}
