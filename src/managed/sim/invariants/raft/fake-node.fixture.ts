/** Fake Raft nodes whose state a test sets directly, and a runner that checks one invariant against them. */
import type { LogRecord } from '#managed/core/machine'
import {
  encodeEntries,
  RECORD_TYPES,
  type Configuration,
  type Entry,
  type PeerView,
  type RaftInspector,
  type RaftMachine,
} from '#managed/core/raft'
import type { NodeView } from '../../invariant'
import { RAFT_INVARIANTS } from './index'

export const CONFIGURATION: Configuration = {
  members: ['a', 'b', 'c'].map((id) => ({ id, name: id, address: id, kind: 'voter', promote: false })),
  outgoing: null,
  isForced: false,
}
export const entry = (index: number, term: number, text = 'x'): Entry => ({
  index,
  term,
  kind: 'command',
  data: Uint8Array.from(text, (char) => char.charCodeAt(0)),
})

/** Implements the inspected state of a Raft machine as writable fields. */
export class FakeNode {
  readonly id: string
  incarnation = 1
  isUp = true
  readonly isByzantine = false
  term = 1
  vote: string | null = null
  durable: { term: number; vote: string | null } = { term: 0, vote: null }
  role: RaftInspector['role'] = 'follower'
  isTransferCandidate = false
  preVotedTerm = 0
  leaderId: string | null = null
  firstIndex = 1
  persisted = 0
  committed = 0
  applied = 0
  membership = { index: 0, configuration: CONFIGURATION }
  isConfigurationOldest = true
  logVersion = 0
  replacedFrom = 0
  isWitness = false
  installing: RaftInspector['installing'] = null
  peers: PeerView[] = []
  holdsLease = false
  readCount = 0
  servedReads: { index: number; readCount: number }[] = []
  log: Entry[] = []
  /** The entries on its disk, if they differ from what `persisted` reports. */
  onDisk: readonly Entry[] | null = null

  constructor(id: string) {
    this.id = id
  }

  get configuration(): Configuration {
    return this.membership.configuration
  }
  get lastIndex(): number {
    return this.log.length
  }
  termOf(index: number): number | undefined {
    return index === 0 ? 0 : this.log[index - 1]?.term
  }
  entryInMemory(index: number): Entry | undefined {
    return this.log[index - 1]
  }

  write(...entries: Entry[]): this {
    for (const each of entries) {
      if (each.index <= this.log.length) {
        this.log.length = each.index - 1
        this.logVersion++
        this.replacedFrom = each.index
      }
      this.log.push(each)
    }
    this.persisted = this.log.length
    return this
  }

  #records(): readonly LogRecord[] {
    const entries = this.onDisk ?? this.log.slice(0, this.persisted)
    return entries.length === 0 ? [] : [{ type: RECORD_TYPES.entries, payload: encodeEntries(entries) }]
  }

  get view(): NodeView<RaftMachine> {
    const records = (): readonly LogRecord[] => this.#records()
    return {
      id: this.id,
      incarnation: this.incarnation,
      isUp: this.isUp,
      isByzantine: false,
      machine: { inspect: this } as unknown as RaftMachine,
      get durable() {
        return records()
      },
    }
  }
}

/**
 * Runs a scenario and returns the named invariant's result for the last step. Throws if an earlier step violates it.
 */
export function checkScenario(
  name: string,
  scenario: (
    nodes: Record<'a' | 'b' | 'c', FakeNode>,
    step: (node: FakeNode) => void,
    restart: (node: FakeNode) => void,
  ) => void,
): string | null {
  const invariant = RAFT_INVARIANTS.find((each) => each.name === name)
  if (!invariant) throw new Error(`no invariant ${name}`)
  const nodes = { a: new FakeNode('a'), b: new FakeNode('b'), c: new FakeNode('c') }
  const check = invariant.begin({ nodes: Object.values(nodes).map((node) => node.view) })
  let violation: string | null = null
  const next = (result: string | null): void => {
    if (violation !== null) throw new Error(`an earlier step did not please it: ${violation}`)
    violation = result
  }
  scenario(
    nodes,
    (node) => {
      next(check.afterStep(node.view))
    },
    (node) => {
      node.incarnation++
      next(check.afterRestart?.(node.view) ?? null)
    },
  )
  return violation
}
