/**
 * Tentative execution (OSDI 1999, section 5.1.2): a prepared batch is executed before it commits, if all earlier ones
 * are committed and executed. A quorum of tentative replies in one view is as good as a commit certificate: a quorum
 * has durable prepared certificates, so every later view retains the batch. Only one batch runs ahead, because the next
 * would depend on state that may be rolled back.
 *
 * A batch _item_ is a client `command`, a `marker` (a no-op that linearizable reads wait for) or a `repeat` (a client's
 * retry of an executed command). The _request window_ (`window`) holds the ids of recently executed requests, to skip
 * duplicates. It is part of each checkpoint.
 */
import { decodeBatch } from './batch'
import { isSame } from './group'
import type { PbftState } from './state'
import type { CommittedEntry, Item, Proposal } from './types'

interface Candidate {
  readonly proposal: Proposal
  readonly batch: Uint8Array
}

export const canExecuteTentatively = (state: PbftState): boolean => candidateOf(state) !== null

/** The batch that may be executed tentatively now; null if none. */
function candidateOf(state: PbftState): Candidate | null {
  if (!state.isTentative || state.tentative !== null || state.phase !== 'active' || state.installing !== null)
    return null
  if (state.executed !== state.committed) return null
  const slot = state.slots.get(state.executed + 1)
  // A tentative reply promises as much as a commit, so the certificate must be durable. It is once this replica's own
  // commit has been counted.
  if (!slot?.isPrepared || slot.proposal === null || !slot.commits.has(state.me)) return null
  const batch = slot.batch(slot.proposal.digest)
  return batch === null ? null : { proposal: slot.proposal, batch }
}

export function executeTentatively(state: PbftState): void {
  const candidate = candidateOf(state)
  if (candidate === null) return
  const {
    proposal: { view, sequence, digest },
    batch,
  } = candidate
  const items = executableItems(state, decodeBatch(state.group, batch) ?? [])
  const commands = items.map(({ id, data }) => ({ command: data, token: state.pool.get(id)?.tokens[0] ?? 0 }))
  state.tentative = { sequence, digest }
  state.out.tentative = { index: sequence, term: view, commands }
  state.noteTentative(sequence, view, digest)
}

/** The items that execution.ts will pass to the state machine, computed without changing the request window. */
function executableItems(state: PbftState, items: readonly Item[]): Item[] {
  const commands = items.filter(({ kind }) => kind === 'command')
  const isNew = state.window.wouldAdd(commands.map(({ id }) => id))
  let at = 0
  return items.filter(({ kind }) => kind === 'repeat' || (kind === 'command' && isNew[at++] === true))
}

/** Called before `entry` is executed. Confirms the tentative execution if it matches, or else rolls it back. */
export function settleTentative(state: PbftState, entry: CommittedEntry): void {
  const { tentative } = state
  if (tentative === null) return
  if (tentative.sequence === entry.sequence && isSame(tentative.digest, entry.digest)) state.tentative = null
  else undoTentative(state)
}

/** Rolls back the tentative execution, whose batch may never commit. */
export function undoTentative(state: PbftState): void {
  if (state.tentative === null) return
  state.tentative = null
  state.out.undoTentative = true
}
