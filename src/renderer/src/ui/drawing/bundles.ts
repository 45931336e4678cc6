/**
 * Links between two failure domains of a large cluster. Healthy links are only counted; broken ones are also listed
 * individually.
 */
import type { CanvasLink } from './glyphs'

export interface Bundle {
  readonly fromDomain: string
  readonly toDomain: string
  readonly links: number
  readonly down: number
}

export interface BundledLinks {
  readonly bundles: readonly Bundle[]
  /** Directed links that are down, drawn individually. */
  readonly broken: readonly CanvasLink[]
}

export function bundleLinks(
  links: readonly CanvasLink[],
  domainOf: ReadonlyMap<string, string | undefined>,
): BundledLinks {
  const bundles = new Map<string, { fromDomain: string; toDomain: string; links: number; down: number }>()
  const broken: CanvasLink[] = []
  for (const link of links) {
    if (link.state === 'down') broken.push(link)
    const [a, b] = [domainOf.get(link.from), domainOf.get(link.to)]
    if (a === undefined || b === undefined || a === b) continue
    const [fromDomain, toDomain] = a < b ? [a, b] : [b, a]
    const key = `${fromDomain}\n${toDomain}`
    const bundle = bundles.get(key) ?? { fromDomain, toDomain, links: 0, down: 0 }
    bundle.links += 1
    if (link.state === 'down') bundle.down += 1
    bundles.set(key, bundle)
  }
  return { bundles: [...bundles.values()], broken }
}
