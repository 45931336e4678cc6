/** Chooses the engine, and decides for each log whether it is that engine's, its store's, or of no use. */
import type { SkipReason } from '#contract/log-files'
import { bySurface, fail, ok, t } from '#core/base'
import { speaksOfFailure } from '#core/evidence'
import type { MemberDigest } from '#core/log-files'
import { ENGINES, type Engine } from '../../engines'
import { fits, likeliestEngine, programOf, rankEngines, storesOf } from './detect'

export interface ChosenLog extends MemberDigest {
  /** `host`: it has only the kernel's and systemd's lines left, which count if the host is a member's. */
  readonly use: 'own' | 'store' | 'host' | Extract<SkipReason, 'empty' | 'not-a-log' | 'other-program'>
  /** The one that it reads best as. */
  readonly engine: Engine | undefined
  readonly program: string | null
}

/** With what the user says about its member and zone. */
export interface CorrectedLog extends ChosenLog {
  readonly detectedName: string
  readonly timeZone: string | undefined
}

/** Of a log in an unknown format, at least this share of the lines has a time. */
const DATED_SHARE_MIN = 0.2
export const ENGINE_IDS = ENGINES.map(({ id }) => id).join(', ')
const NAME_IT = bySurface(
  `If it is a server’s log, name the engine with --engine: ${ENGINE_IDS}.`,
  t`If the file is a server log, choose the engine.`,
)

const isDated = ({ entries, lineCount }: MemberDigest): boolean =>
  entries.reduce((sum, { clock, count }) => sum + (clock === 'none' ? 0 : count), 0) >= DATED_SHARE_MIN * lineCount

const complains = ({ entries }: MemberDigest): boolean => entries.some(({ text }) => speaksOfFailure({ message: text }))

export async function chooseLogs(digests: readonly MemberDigest[], named: Engine | undefined) {
  const rankings = new Map<MemberDigest, ReadonlyMap<Engine, number>>()
  for (const each of digests) if (each.entries.length > 0) rankings.set(each, await rankEngines(each))
  const [first] = rankings.keys()
  if (first === undefined)
    return fail('invalid-input', t`The log is empty.`, t`If the log was rotated, add the earlier file.`)
  const isUnclaimed = (digest: MemberDigest): boolean => rankings.get(digest)?.size === 0
  const byFile = Map.groupBy(rankings.keys(), ({ file }) => file)
  const logs = [...byFile.values()]
    .filter((parts) => parts.some((each) => !isUnclaimed(each) || isDated(each) || (named && complains(each))))
    .flat()
  if (logs.length === 0)
    return fail(
      'invalid-input',
      t`${first.file} does not look like a log: it has no timestamps, and no messages from a supported engine.`,
      named ? undefined : NAME_IT,
    )
  const likeliest = await likeliestEngine([...rankings.values()])
  const engine = named ?? likeliest
  if (engine === undefined) return fail('invalid-input', t`The engine could not be detected from these lines.`, NAME_IT)
  const stores = await storesOf(engine)
  const isFitting = (digest: MemberDigest): boolean => fits(rankings.get(digest), engine)
  // A file of its own may be a kernel's log. One service among several is rather an application.
  const isOwn = (digest: MemberDigest): boolean =>
    isFitting(digest) || (isUnclaimed(digest) && !digest.isFound && byFile.get(digest.file)?.length === 1)
  const hasOwn = logs.some(isOwn)

  function useOf(digest: MemberDigest, best: Engine | undefined): ChosenLog['use'] {
    if (!logs.includes(digest)) return rankings.has(digest) ? 'not-a-log' : 'empty'
    if (isOwn(digest) || !hasOwn) return 'own'
    if (stores.includes(best?.id ?? '')) return 'store'
    return digest.isFound && digest.entries.some(({ program }) => program) ? 'host' : 'other-program'
  }
  const chosen = digests.map(async (digest): Promise<ChosenLog> => {
    const [best] = rankings.get(digest)?.keys() ?? []
    const use = useOf(digest, best)
    const entries = use === 'host' ? digest.entries.filter(({ program }) => program) : digest.entries
    return { ...digest, entries, use, engine: best, program: best ? await programOf(digest, best) : null }
  })
  return ok({ engine, likelier: logs.some(isFitting) ? undefined : likeliest, logs: await Promise.all(chosen) })
}
