/**
 * A model of store and forward: an agent samples a cluster once a second, and hands its history to a centre over a
 * link that loses messages and is cut for a while. All times are whole seconds since the start.
 */
import { applyPatch, diff, seededRandom, toJson, type Patch, type Random } from '#core/base'

export interface EdgeSetup {
  readonly cutSeconds: number
  /** The agent drops the oldest samples beyond this many that the centre has not acknowledged. */
  readonly bufferSeconds: number
  /** Where the alert rule is evaluated. */
  readonly alertsAt: 'site' | 'centre'
  readonly sends: 'changes' | 'samples'
}

export interface Sample {
  readonly leader: string | null
  readonly term: number
  readonly lagEntries: number
}

/** `toSecond` is not included. */
export interface Span {
  readonly fromSecond: number
  readonly toSecond: number
}

export interface EdgeRecord {
  /** What the agent measured, by second. */
  readonly samples: readonly Sample[]
  /** What the centre stored, in the order of arrival. */
  readonly history: readonly { readonly second: number; readonly sample: Sample; readonly arrivedAtSecond: number }[]
  /** The ranges that the centre knows to be lost. */
  readonly gaps: readonly Span[]
  readonly cut: Span
  readonly failedAtSecond: number
  /** Null if nobody was alerted. */
  readonly alertedAtSecond: number | null
  /** Pages that arrived again, because their acknowledgement was lost. */
  readonly duplicates: number
  readonly sentBytes: number
  /** The bytes needed to send each sample once, in full. */
  readonly rawBytes: number
}

/** A batch of samples. `patches` maps an offset to its difference from the previous sample. The first is complete. */
interface Page extends Span {
  readonly patches: Readonly<Record<number, Patch>>
}

export const DURATION_SECONDS = 1_800
const CUT_AT_SECOND = 300
/** The leader fails this long after the cut begins. */
const FAILURE_SECONDS = { least: 20, most: 50 }
/** The size of a page. There is one sample a second. */
const PAGE_SECONDS = { least: 10, most: 120 }
/** The chance of losing a page, and that of losing its acknowledgement. */
const LOSS_SHARE = 0.05
/** The chance that a sample shows replication lag. */
const LAG_SHARE = 0.03

function generateSamples(random: Random, failedAtSecond: number): Sample[] {
  const electedAtSecond = failedAtSecond + random.integer(2, 6)
  return Array.from({ length: DURATION_SECONDS }, (_, second) => ({
    leader: second < failedAtSecond ? 'n1' : second < electedAtSecond ? null : 'n2',
    term: second < electedAtSecond ? 1 : 2,
    lagEntries: random.next() < LAG_SHARE ? random.integer(1, 50) : 0,
  }))
}

function pageOf(samples: readonly Sample[], span: Span, sends: EdgeSetup['sends']): Page {
  const patches: Record<number, Patch> = {}
  samples.slice(span.fromSecond, span.toSecond).forEach((sample, offset, all) => {
    const patch = sends === 'changes' && offset > 0 ? diff(all[offset - 1], sample) : ([sample] as const)
    if (patch !== undefined) patches[offset] = patch
  })
  return { ...span, patches }
}

class Centre {
  readonly history: EdgeRecord['history'][number][] = []
  readonly gaps: Span[] = []
  duplicates = 0
  #nextSecond = 0

  receive({ fromSecond, toSecond, patches }: Page, arrivedAtSecond: number): void {
    if (fromSecond < this.#nextSecond) this.duplicates += 1
    if (fromSecond > this.#nextSecond) this.gaps.push({ fromSecond: this.#nextSecond, toSecond: fromSecond })
    let sample: unknown
    for (let second = fromSecond; second < toSecond; second += 1) {
      const patch = patches[second - fromSecond]
      if (patch !== undefined) sample = applyPatch(sample, patch)
      if (second >= this.#nextSecond) this.history.push({ second, sample: sample as Sample, arrivedAtSecond })
    }
    this.#nextSecond = Math.max(this.#nextSecond, toSecond)
  }
}

export function runSite({ cutSeconds, bufferSeconds, alertsAt, sends }: EdgeSetup, seed: number): EdgeRecord {
  const random = seededRandom(seed)
  const failedAtSecond = CUT_AT_SECOND + random.integer(FAILURE_SECONDS.least, FAILURE_SECONDS.most)
  const samples = generateSamples(random, failedAtSecond)
  const cut = { fromSecond: CUT_AT_SECOND, toSecond: CUT_AT_SECOND + cutSeconds }
  const centre = new Centre()
  let [firstUnacknowledged, sentBytes] = [0, 0]
  for (let now = 1; firstUnacknowledged < samples.length; now += 1) {
    const sampled = Math.min(now, samples.length)
    firstUnacknowledged = Math.max(firstUnacknowledged, sampled - bufferSeconds)
    const isDue = sampled - firstUnacknowledged >= PAGE_SECONDS.least || sampled === samples.length
    if (!isDue || (now >= cut.fromSecond && now < cut.toSecond)) continue
    const toSecond = Math.min(sampled, firstUnacknowledged + PAGE_SECONDS.most)
    const page = pageOf(samples, { fromSecond: firstUnacknowledged, toSecond }, sends)
    sentBytes += toJson(page).length
    if (random.next() < LOSS_SHARE) continue
    centre.receive(page, now)
    const isAcknowledged = random.next() >= LOSS_SHARE
    if (isAcknowledged) firstUnacknowledged = toSecond
  }
  const { history, gaps, duplicates } = centre
  const ruleInput = alertsAt === 'centre' ? history : samples.map((sample, at) => ({ sample, arrivedAtSecond: at + 1 }))
  // The rule fires on the first sample in which n1 no longer leads.
  const alertedAtSecond = ruleInput.find(({ sample }) => sample.leader !== 'n1')?.arrivedAtSecond ?? null
  const rawBytes = samples.reduce((sum, sample) => sum + toJson(sample).length, 0)
  return { samples, history, gaps, cut, failedAtSecond, alertedAtSecond, duplicates, sentBytes, rawBytes }
}
