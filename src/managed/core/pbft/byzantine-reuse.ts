/**
 * The Byzantine `reuse` behaviour: forges no signature, but presents genuine ones for the wrong view or sequence
 * number, or only to some replicas.
 */
import type { Frame } from '../machine'
import { signProposal, signBody, type ByzantineTools } from './byzantine-tools'
import type { Message, NewView, SignedMessage, ViewChange } from './types'
import { planNewView } from './view-entry'

const OFTEN = 0.5
/** View changes retained across all replicas. */
const RECORDED_MAX = 64

interface Recorded {
  readonly sender: number
  readonly message: ViewChange
  readonly frame: Uint8Array
}

/** The genuine view-change messages sent or received, oldest first. */
export class GenuineViewChanges {
  readonly #recorded: Recorded[] = []

  record({ sender, message }: SignedMessage, frame: Uint8Array): void {
    if (
      message.kind !== 'view-change' ||
      this.#recorded.some((each) => each.sender === sender && each.message.view === message.view)
    )
      return
    this.#recorded.push({ sender, message, frame: frame.slice() })
    if (this.#recorded.length > RECORDED_MAX) this.#recorded.shift()
  }

  /** Picks one message from each of `count` replicas: for `view`, or the oldest if `isOld`. Null if too few. */
  quorum(view: number, count: number, isOld: boolean, { random }: ByzantineTools): readonly Recorded[] | null {
    const bySender = new Map<number, Recorded>()
    for (const each of this.#recorded)
      if ((isOld || each.message.view === view) && !bySender.has(each.sender)) bySender.set(each.sender, each)
    const found = [...bySender.values()]
    while (found.length > count) found.splice(random.integer(0, found.length), 1)
    return found.length === count ? found : null
  }
}

/** Returns the frames to send in place of `frame`, whose decoded form is `message`. */
export function reuse(tools: ByzantineTools, genuine: GenuineViewChanges, frame: Frame, message: Message): Frame[] {
  const withBody = (body: Parameters<typeof signBody>[1]): Frame[] => [{ ...frame, bytes: signBody(tools, body) }]
  switch (message.kind) {
    case 'new-view':
      return withBody(conflictingNewView(tools, genuine, message))
    case 'view-change': {
      // Relabel old prepared certificates as being from the previous view.
      const prepared = message.prepared.map((each) =>
        tools.random.next() < OFTEN ? each : { ...each, view: message.view - 1 },
      )
      return [...withBody({ ...message, prepared }), frame]
    }
    case 'entries': {
      // Give each committed entry the batch and certificate of the next one.
      const entries = message.entries.map((entry, i) => ({
        ...entry,
        ...message.entries[i + 1],
        sequence: entry.sequence,
      }))
      return tools.random.next() < OFTEN ? [frame] : withBody({ ...message, entries })
    }
    default:
      return [frame]
  }
}

/** A new-view built from a different quorum of view changes for each receiver, or from those of an earlier view. */
function conflictingNewView(tools: ByzantineTools, genuine: GenuineViewChanges, message: NewView): NewView {
  const { group } = tools
  const selected = genuine.quorum(message.view, group.quorum.size, tools.random.next() < OFTEN, tools)
  if (selected === null) return message
  // Derive the checkpoint and the batch digests from these view changes, as a correct primary would.
  const plan = planNewView(
    group,
    selected.map((each) => each.message),
  )
  const low = plan.stable?.sequence ?? 0
  const proposals = plan.digests.map((digest, i) =>
    signProposal(tools, { view: message.view, sequence: low + 1 + i, digest }),
  )
  return { ...message, viewChanges: selected.map((each) => each.frame), proposals }
}
