/** Reads the activity of a span at a cost that is bounded: a long one from the digests of its blocks. */
import type { Span } from '#contract/availability'
import { joinedSlowdowns, slowdownsIn, type ActivityBucket, type MergedBucket, type Slowdown } from '#core/activity'
import { UNIT_MS } from '#core/base'
import { distinctBuckets, type Digest } from '../../clusters/history/activity-digest'
import { BLOCK_MS, type ActivityStore } from '../../clusters/history/activity-store'

/** Up to this length, a span is read bucket by bucket. */
const DETAILED_MS_MAX = 6 * UNIT_MS.h

export const isDetailed = ({ fromMs, toMs }: Span): boolean => toMs - fromMs <= DETAILED_MS_MAX

export class StoredActivity {
  readonly #store: ActivityStore
  readonly #clusterId: string
  readonly #recent: readonly ActivityBucket[]
  /** A report asks for some spans more than once. */
  readonly #digests = new Map<string, (Digest & Span)[]>()

  constructor(store: ActivityStore, clusterId: string, recent: readonly ActivityBucket[]) {
    this.#store = store
    this.#clusterId = clusterId
    this.#recent = recent
  }

  /** The buckets of 10 s, oldest first. The span should be short. */
  detailed(span: Span): ActivityBucket[] {
    const recent = this.#recent.filter(({ fromMs }) => fromMs >= span.fromMs && fromMs < span.toMs)
    return distinctBuckets([...this.#store.buckets(this.#clusterId, span), ...recent])
  }

  /** Oldest first. */
  buckets(span: Span): MergedBucket[] {
    return this.#inParts(
      span,
      (part) => this.detailed(part),
      ({ buckets }) => buckets,
    )
  }

  slowdowns(span: Span, before: Span): Slowdown[] {
    const searched = (part: Span): Slowdown[] => {
      const earlier = isDetailed(span) ? before : { fromMs: part.fromMs - BLOCK_MS, toMs: part.fromMs }
      return slowdownsIn(this.detailed(part), this.detailed(earlier))
    }
    const parts = this.#inParts(span, searched, ({ slowdowns }) => slowdowns)
    return joinedSlowdowns(parts.sort((one, other) => one.fromMs - other.fromMs))
  }

  /** Digests cover the middle of a long span, and its ends are read in detail. */
  #inParts<Item>(span: Span, ofPart: (part: Span) => Item[], ofDigest: (digest: Digest) => readonly Item[]): Item[] {
    const key = `${span.fromMs} ${span.toMs}`
    const digests = this.#digests.get(key) ?? (isDetailed(span) ? [] : this.#store.digests(this.#clusterId, span))
    this.#digests.set(key, digests)
    const [first, last] = [digests[0], digests.at(-1)]
    if (first === undefined || last === undefined) return ofPart(span)
    return [
      ...ofPart({ fromMs: span.fromMs, toMs: first.fromMs }),
      ...digests.flatMap(ofDigest),
      ...ofPart({ fromMs: last.toMs, toMs: span.toMs }),
    ]
  }
}
