/**
 * Checks PBFT's prepared, commit and new-view certificates against the messages that replicas really signed.
 *
 * Each replica records its actions in a trace. `entered` is the entry into a new view, and `relayed` a message accepted
 * from someone other than its signer. Checks run after a simulated node's step, and return a description of the
 * violation, or null. A turn is one batch of a node's inputs, whose effects are handled together.
 */
import type { PbftMachine, TraceEntry } from '#managed/core/pbft'
import type { Invariant, NodeView } from '../../invariant'
import { TraceCursor } from './trace-cursor'

type Certified = Extract<TraceEntry, { kind: 'prepared' | 'committed' }>
type SignedStatement = Extract<TraceEntry, { kind: 'said' }>
type Entered = Extract<TraceEntry, { kind: 'entered' }>

/**
 * A certificate has a quorum of distinct signers, and each correct one really made the statement, durably. The same
 * holds for the view-change messages of a new view. A prepared batch also has the primary's pre-prepare.
 */
export const certificates: Invariant<PbftMachine> = {
  name: 'Certificates',
  source:
    'Castro and Liskov, OSDI 1999, section 4.2 (prepared, committed-local) and section 2 (unforgeable signatures)',
  begin(world) {
    const cursor = new TraceCursor()
    const statementCursor = new TraceCursor()
    /** The statements that replicas have signed (trace kind `said`), by sequence number. */
    const statements = new Map<number, { readonly by: string; readonly entry: SignedStatement }[]>()
    /** The highest view for which each replica has sent a view-change (trace kind `left`). */
    const viewChanges = new Map<string, number>()
    const collect = (node: NodeView<PbftMachine>): void => {
      for (const entry of statementCursor.unread(node)) {
        if (entry.kind === 'said') {
          if (!statements.has(entry.sequence)) statements.set(entry.sequence, [])
          statements.get(entry.sequence)?.push({ by: node.id, entry })
        } else if (entry.kind === 'left') viewChanges.set(node.id, Math.max(viewChanges.get(node.id) ?? 0, entry.view))
      }
    }
    const byzantineIds = new Set(world.nodes.filter((node) => node.isByzantine).map((node) => node.id))
    /** Rereads all traces before blaming a replica, which may have signed in a turn that a pause has interrupted. */
    const firstNonSigner = (ids: readonly string[], hasNotSigned: (id: string) => boolean): string | undefined => {
      const isToBlame = (id: string): boolean => !byzantineIds.has(id) && hasNotSigned(id)
      if (!ids.some(isToBlame)) return undefined
      world.nodes.forEach(collect)
      return ids.find(isToBlame)
    }
    const checkNewView = (node: NodeView<PbftMachine>, { view, senders }: Entered): string | null => {
      const needed = node.machine.quorum.size
      if (senders.length < needed)
        return `${node.id} entered view ${view} on the word of ${senders.length} replicas, where ${needed} are needed.`
      const nonSigner = firstNonSigner(senders, (id) => (viewChanges.get(id) ?? 0) < view)
      return nonSigner === undefined
        ? null
        : `${node.id} entered view ${view} by a view change of ${nonSigner}, which has not left for it.`
    }
    const checkCertificate = (node: NodeView<PbftMachine>, entry: Certified): string | null => {
      const { kind, view, sequence, digest, signers, primary } = entry
      // The primary's pre-prepare stands in for its prepare.
      const needed = node.machine.quorum.size - (kind === 'prepared' ? 1 : 0)
      const distinct = new Set(signers)
      if (distinct.size < needed) {
        return `${node.id} took sequence number ${sequence} for ${kind} on the word of ${distinct.size} replicas, where ${needed} are needed.`
      }
      const hasNotSigned =
        (statement: string) =>
        (id: string): boolean =>
          !statements
            .get(sequence)
            ?.some(
              ({ by, entry: signed }) =>
                by === id && signed.statement === statement && signed.view === view && signed.digest === digest,
            )
      const statement = kind === 'prepared' ? 'prepare' : 'commit'
      const nonSigner = firstNonSigner(signers, hasNotSigned(statement))
      if (nonSigner !== undefined)
        return `${node.id} counts a ${statement} of ${nonSigner} for view ${view}, sequence number ${sequence}, which it never gave.`
      if (kind === 'committed' || firstNonSigner([primary], hasNotSigned('pre-prepare')) === undefined) return null
      return `${node.id} counts a pre-prepare of ${primary} for view ${view}, sequence number ${sequence}, which it never gave.`
    }
    return {
      afterStep(node) {
        collect(node)
        for (const entry of cursor.unread(node)) {
          const failure =
            entry.kind === 'relayed'
              ? `${node.id} took a statement of ${entry.sender} from the hands of ${entry.from}.`
              : entry.kind === 'entered'
                ? checkNewView(node, entry)
                : entry.kind === 'prepared' || entry.kind === 'committed'
                  ? checkCertificate(node, entry)
                  : null
          if (failure !== null) return failure
        }
        return null
      },
    }
  },
}
