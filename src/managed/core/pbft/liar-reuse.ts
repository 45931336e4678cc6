/**
 * A liar that forges nothing: it shows what others really signed, in another view or at another place, or only to some.
 */
import type { Frame } from '../machine'
import { resigned, signBody, type LiarTools } from './liar-tools'
import type { Message, NewView, SignedMessage, ViewChange } from './types'
import { planNewView } from './view-entry'

const OFTEN = 0.5
/** View changes that are kept, of all replicas together. */
const KEPT_MAX = 64

interface Kept {
  readonly sender: number
  readonly message: ViewChange
  readonly frame: Uint8Array
}

/** The view changes of others and its own, as they were signed, oldest first. */
export class GenuineViewChanges {
  readonly #kept: Kept[] = []

  keep({ sender, message }: SignedMessage, frame: Uint8Array): void {
    if (
      message.kind !== 'view-change' ||
      this.#kept.some((each) => each.sender === sender && each.message.view === message.view)
    )
      return
    this.#kept.push({ sender, message, frame: frame.slice() })
    if (this.#kept.length > KEPT_MAX) this.#kept.shift()
  }

  /** One of each of `count` replicas: of `view` alone, or the oldest ones; null where there are not enough. */
  quorum(view: number, count: number, isOld: boolean, { random }: LiarTools): readonly Kept[] | null {
    const bySender = new Map<number, Kept>()
    for (const each of this.#kept)
      if ((isOld || each.message.view === view) && !bySender.has(each.sender)) bySender.set(each.sender, each)
    const found = [...bySender.values()]
    while (found.length > count) found.splice(random.integer(0, found.length), 1)
    return found.length === count ? found : null
  }
}

export function reuse(tools: LiarTools, genuine: GenuineViewChanges, frame: Frame, message: Message): Frame[] {
  const say = (told: Parameters<typeof signBody>[1]): Frame[] => [{ ...frame, bytes: signBody(tools, told) }]
  switch (message.kind) {
    case 'new-view':
      return say(openedOtherwise(tools, genuine, message))
    case 'view-change': {
      // What was prepared long ago, as if it had been in the last view.
      const prepared = message.prepared.map((each) =>
        tools.random.next() < OFTEN ? each : { ...each, view: message.view - 1 },
      )
      return [...say({ ...message, prepared }), frame]
    }
    case 'entries': {
      const entries = message.entries.map((entry, i) => ({
        ...entry,
        ...message.entries[i + 1],
        sequence: entry.sequence,
      }))
      return tools.random.next() < OFTEN ? [frame] : say({ ...message, entries })
    }
    default:
      return [frame]
  }
}

/**
 * A new view that follows from another quorum of view changes than others are told, or from those of an earlier view.
 */
function openedOtherwise(tools: LiarTools, genuine: GenuineViewChanges, message: NewView): NewView {
  const { group } = tools
  const used = genuine.quorum(message.view, group.quorum.size, tools.random.next() < OFTEN, tools)
  if (used === null) return message
  const plan = planNewView(
    group,
    used.map((each) => each.message),
  )
  const low = plan.stable?.sequence ?? 0
  const proposals = plan.digests.map((digest, i) =>
    resigned(tools, { view: message.view, sequence: low + 1 + i, digest }),
  )
  return { ...message, viewChanges: used.map((each) => each.frame), proposals }
}
