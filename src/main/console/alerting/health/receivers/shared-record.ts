/**
 * What the servers of a highly available console have sent to one receiver, so that a successor neither repeats a page
 * nor omits its end. Each server has its own ids and times, so pages are matched by the keys of their alerts.
 */
import * as v from 'valibot'
import type { SharedList } from '#contract/ha'
import { toEntry, type Entry } from './entry'
import { dateMs, letterSchema, type Letter } from './message'

export const SHARED_LIMITS = {
  /** Two servers see the same change within this time. */
  apartMs: 10_000,
  /** The tolerated difference between their clocks. */
  skewMs: 2_000,
  /** A page of which this server sees no alert for this long is over. */
  orphanMs: 15_000,
  /** A standby leaves what has ended this long ago to the active server. */
  standbyMs: 60_000,
  /** An ended page stays recorded for this long. */
  endedMs: 10 * 60_000,
} as const

export const sentPageSchema = v.object({
  id: v.string(),
  receiverId: v.string(),
  /** The process that wrote the record. */
  writerId: v.string(),
  letter: letterSchema,
  heard: v.string(),
  endedAtMs: v.nullable(dateMs),
})
export type SentPage = v.InferOutput<typeof sentPageSchema>

export interface SharedRecordPorts {
  readonly receiverId: string
  readonly writerId: string
  readonly list: Pick<SharedList<SentPage>, 'get' | 'set'>
  readonly mayNotify: () => boolean
  /** False only if this server observes the page's cluster, and has none of its alerts, even as pending. */
  readonly mayBeOpen: (letter: Letter) => boolean
  readonly nowMs: () => number
}

const pageId = ({ fingerprint, startsAtMs }: Letter): string => `${fingerprint}/${startsAtMs}`

const overlaps = ({ letter, resolvedAtMs }: Entry, page: SentPage): boolean =>
  (letter.keys ?? []).some((key) => page.letter.keys?.includes(key)) &&
  letter.startsAtMs - SHARED_LIMITS.skewMs <= (page.endedAtMs ?? Infinity) &&
  page.letter.startsAtMs - SHARED_LIMITS.skewMs <= (resolvedAtMs ?? Infinity)

function counterpartOf(page: SentPage, unsent: ReadonlySet<Entry>): Entry | undefined {
  const candidates = [...unsent].filter((each) => overlaps(each, page))
  return candidates.find(({ letter }) => letter.fingerprint === page.letter.fingerprint) ?? candidates[0]
}

export class SharedRecord {
  private readonly ports: SharedRecordPorts
  /** Since when each open page has had no counterpart here, by its id. */
  private orphanedAtMs = new Map<string, number>()

  constructor(ports: SharedRecordPorts) {
    this.ports = ports
  }

  maySend({ letter }: Entry): boolean {
    return letter.keys === undefined || this.ports.mayNotify()
  }

  /** Call it after each delivery. `endedAtMs` is null unless the end was delivered. */
  record({ letter, heard }: Entry, endedAtMs: number | null): void {
    if (letter.keys === undefined || heard === null) return
    const { receiverId, writerId, list, nowMs } = this.ports
    const id = `${receiverId}/${pageId(letter)}`
    const kept = list
      .get()
      .filter((each) => each.id !== id && nowMs() - (each.endedAtMs ?? Infinity) < SHARED_LIMITS.endedMs)
    list.set([...kept, { id, receiverId, writerId, letter: structuredClone(letter), heard, endedAtMs }])
  }

  /** Brings the entries in line with what other servers have sent. */
  reconcile(entries: Map<string, Entry>): void {
    const { receiverId, writerId, list, nowMs } = this.ports
    const pages = list.get().filter((each) => each.receiverId === receiverId && each.writerId !== writerId)
    const byPage = new Map([...entries.values()].map((entry) => [pageId(entry.letter), entry]))
    const unsent = new Set([...entries.values()].filter(({ heard }) => heard === null))
    const orphans: SentPage[] = []
    for (const page of pages.sort((one, other) => one.letter.startsAtMs - other.letter.startsAtMs)) {
      const entry = byPage.get(pageId(page.letter)) ?? counterpartOf(page, unsent)
      if (entry === undefined) {
        if (page.endedAtMs === null) orphans.push(page)
      } else if (page.endedAtMs === null) {
        adopt(entry, page)
        unsent.delete(entry)
      } else if ((entry.resolvedAtMs ?? Infinity) <= page.endedAtMs + SHARED_LIMITS.apartMs) {
        entries.delete(entry.id)
        unsent.delete(entry)
      } else {
        // It has not ended here. If it does not end soon, it needs a new page.
        if (pageId(entry.letter) === pageId(page.letter))
          entry.letter.startsAtMs = Math.max(page.endedAtMs, page.letter.startsAtMs + 1)
        Object.assign(entry, { heard: null, heldUntilMs: page.endedAtMs + SHARED_LIMITS.apartMs })
        unsent.add(entry)
      }
    }
    for (const entry of entries.values())
      if (nowMs() - (entry.resolvedAtMs ?? Infinity) > SHARED_LIMITS.standbyMs && !this.maySend(entry))
        entries.delete(entry.id)
    this.endOrphans(orphans, entries)
  }

  private endOrphans(pages: readonly SentPage[], entries: Map<string, Entry>): void {
    const { mayBeOpen, mayNotify, nowMs } = this.ports
    const over = pages.filter(({ letter }) => !mayBeOpen(letter))
    this.orphanedAtMs = new Map(over.map(({ id }) => [id, this.orphanedAtMs.get(id) ?? nowMs()]))
    for (const { id, letter, heard } of over) {
      const resolvedAtMs = this.orphanedAtMs.get(id) ?? nowMs()
      if (nowMs() - resolvedAtMs >= SHARED_LIMITS.orphanMs && mayNotify())
        entries.set(id, toEntry({ id, letter: structuredClone(letter), heard, resolvedAtMs }))
    }
  }
}

/** The entry takes the identity under which the receiver knows the page, and keeps its own texts. */
function adopt(entry: Entry, { letter: { labels, fingerprint, startsAtMs }, heard }: SentPage): void {
  const isCritical = entry.letter.labels['severity'] === 'critical'
  entry.letter = {
    ...entry.letter,
    fingerprint,
    startsAtMs,
    labels: { ...labels, ...(isCritical && { severity: 'critical' }) },
  }
  entry.heard = heard
  entry.heldUntilMs = 0
}
