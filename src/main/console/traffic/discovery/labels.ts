/** Gives every cluster and service a DNS label. Pure. */
import { domainToASCII } from 'node:url'
import { DNS_LABEL } from '#contract/discovery'

export interface Named {
  readonly name: string
  /** Null for a service. */
  readonly clusterId: string | null
}

/** Spaces and punctuation become hyphens, and other scripts Punycode. Null if no label remains. */
export function labelOf(name: string): string | null {
  const hyphenated = name
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{M}\p{N}-]+/gu, '-')
    .replaceAll(/^-+|-+$/g, '')
  const label = DNS_LABEL.test(hyphenated) ? hyphenated : domainToASCII(hyphenated)
  return DNS_LABEL.test(label) ? label : null
}

/**
 * A newcomer never takes a label from its holder, since that would redirect traffic: services come first, then clusters
 * in the order given. A cluster without a free label has its id.
 */
export function assignLabels(
  services: readonly string[],
  clusters: readonly { readonly id: string; readonly name: string }[],
): Map<string, Named> {
  const labels = new Map<string, Named>(services.map((name) => [name, { name, clusterId: null }]))
  for (const { id, name } of clusters) {
    const label = [labelOf(name), id].find((each) => each !== null && !labels.has(each))
    if (label) labels.set(label, { name, clusterId: id })
  }
  return labels
}
