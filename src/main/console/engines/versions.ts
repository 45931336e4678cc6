/** Compares members' versions with those that Quorate was tested on. */
import type { Translations } from '#contract/engines'
import { text, type ClusterSnapshot } from '../operations/verb'
import type { EngineSpec } from './engine'

export const isVersionAtLeast = (version: string, minimum: string): boolean =>
  version.localeCompare(minimum, 'en', { numeric: true }) >= 0

/** Returns a plan's warning if a member runs a later release series than any tested. Patch releases do not count. */
export function untestedVersionWarnings(
  { testedUpTo }: Pick<EngineSpec, 'testedUpTo'>,
  { info, moment }: Pick<ClusterSnapshot, 'info' | 'moment'>,
): Translations[] {
  const products = Object.entries(testedUpTo)
  const [product, tested] = products.find(([name]) => info.engine.includes(name)) ?? products[0] ?? ['', '0']
  if (tested === '')
    return [
      text(
        `Quorate was not tested with a real ${product}. Try this operation on a test cluster first.`,
        `Quorate 未在真实的 ${product} 上测试过。请先在测试集群上尝试此操作。`,
      ),
    ]
  const seriesOf = (version: string): string =>
    (version.match(/\d+/g) ?? []).slice(0, tested.split('.').length).join('.')
  const newer = moment.observations.flatMap(({ version }) =>
    typeof version === 'string' && !isVersionAtLeast(tested, seriesOf(version)) ? seriesOf(version) : [],
  )
  return [...new Set(newer)].map((series) =>
    text(
      `${product} ${series} is newer than any version that Quorate was tested with (up to ${tested}). Try this operation on a test cluster first.`,
      `${product} ${series} 比 Quorate 测试过的所有版本（最高 ${tested}）都新。请先在测试集群上尝试此操作。`,
    ),
  )
}
