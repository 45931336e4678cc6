/** Compares members' versions with those that Quorate was tested on. */
import { t, type Translations } from '#core/base'
import { untestedIn } from '#core/observation'
import type { ClusterSnapshot } from '../operations/verb'
import type { EngineSpec } from './engine'

/** Shared, since `localeCompare` would build one for each poll. */
const BY_VERSION = new Intl.Collator('en', { numeric: true })

export const isVersionAtLeast = (version: string, minimum: string): boolean => BY_VERSION.compare(version, minimum) >= 0

/** Returns a plan's warning if a member runs a later release series than any tested. Patch releases do not count. */
export function untestedVersionWarnings(
  { testedUpTo }: Pick<EngineSpec, 'testedUpTo'>,
  { info, moment }: Pick<ClusterSnapshot, 'info' | 'moment'>,
): Translations[] {
  const products = Object.entries(testedUpTo)
  const [product, tested] = products.find(([name]) => info.engine.includes(name)) ?? products[0] ?? ['', '0']
  const relative = untestedIn(moment)?.name
  if (relative !== undefined || tested === '')
    return [
      t`Quorate was not tested with a real ${relative ?? product} deployment. Try this operation on a test cluster first.`,
    ]
  const seriesOf = (version: string): string =>
    (version.match(/\d+/g) ?? []).slice(0, tested.split('.').length).join('.')
  const newer = moment.observations.flatMap(({ version }) =>
    typeof version === 'string' && !isVersionAtLeast(tested, seriesOf(version)) ? seriesOf(version) : [],
  )
  return [...new Set(newer)].map(
    (series) =>
      t`${product} ${series} is newer than any version that Quorate was tested with (up to ${tested}). Try this operation on a test cluster first.`,
  )
}
