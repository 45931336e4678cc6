/** The kinds of queued events, and the translation of a protocol machine's events into trace events. */
import type { MachineEvent } from '../core/machine'
import type { SimulatedNode } from './node'
import type { Adapter } from './protocols'
import type { Trace } from './trace'

export const EVENTS = {
  tick: 1,
  /** A message arrives. a: its id, b: the sender's twin copy, from: the sender, data: its bytes, note: its kind. */
  deliver: 2,
  /** The end of a turn of a node's event loop. a: incarnation. */
  turn: 3,
  /** A disk operation completes. a: incarnation, data: () => void. */
  disk: 4,
  /** A callback outside any node. data: () => void. */
  call: 5,
  /** A client request arrives at a node. data: (node) => void. */
  request: 6,
} as const

export function traceMachineEvent(
  trace: Trace,
  atMs: number,
  { id: node, isByzantine, machine }: SimulatedNode,
  event: MachineEvent,
  adapter: Adapter,
): void {
  const epochOf = (term: number): string => adapter.epochText(machine, term)
  trace.hash.text(event.kind)
  switch (event.kind) {
    case 'role-changed':
      if (event.role === 'candidate' || event.role === 'preparing' || event.role === 'view-change')
        trace.cover('election')
      if (event.role === 'view-change' || (event.role === 'candidate' && adapter.name === 'pbft'))
        trace.cover('view-change')
      if (event.role === 'leader') trace.cover('leader-change')
      trace.hash.text(event.role)
      trace.hash.number(event.term)
      return trace.emit({ kind: 'role', atMs, node, role: event.role, epoch: epochOf(event.term), why: event.why })
    case 'term-changed':
      trace.hash.number(event.term)
      return trace.emit({ kind: 'term', atMs, node, epoch: epochOf(event.term) })
    case 'leader-changed':
      return trace.emit({ kind: 'leader', atMs, node, leader: event.leaderId, epoch: epochOf(event.term) })
    case 'members-changed':
      trace.cover('config-change')
      trace.hash.number(event.index)
      return trace.emit({
        kind: 'members',
        atMs,
        node,
        members: event.members.map((member) => member.id),
        index: event.index,
      })
    case 'removed':
      trace.cover('member-removed')
      return trace.emit({ kind: 'members', atMs, node, members: [], index: event.index })
    case 'forgot':
      return trace.emit({ kind: 'rotten', atMs, node, why: `its leader knows that it held entry ${event.index}` })
    case 'misbehaviour':
      if (isByzantine) return
      trace.cover('misbehaviour-proved')
      return trace.emit({ kind: 'misbehaviour', atMs, node, of: event.nodeId, what: event.what })
  }
}
