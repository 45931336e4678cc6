/** Says what a reload has changed. It names entries, and never a value, which may be secret. */
import { isDeepStrictEqual } from 'node:util'
import type { Config } from '#main/config'
import { ANY_REQUEST } from '#main/config/fields'
import { clusterResource } from '../cluster-spec'
import { nameOf, sectionOf, type Resources } from '../platform/resources'

const NAMES_MAX = 50

/** What a file declares, by identity. */
export type Inventory = ReadonlyMap<string, { readonly label: string; readonly value: unknown }>

/** Call it while the file is in force. */
export function inventoryOf(config: Config, { kinds, clusters }: Resources): Inventory {
  const ids = new Map(clusters.list().map(({ id, name }) => [name, id]))
  const entries = kinds.flatMap((resource) =>
    (sectionOf(resource)?.read({ ...config }) ?? []).map((value) => {
      const { name: given, code, from, to } = value as Partial<Record<'name' | 'code' | 'from' | 'to', string>>
      const entry = (given ?? code ?? from) === undefined && resource.entryOf?.(value, clusters)
      const name = entry ? nameOf(resource, entry) : (given ?? code ?? [from, to].join(' to '))
      const label = `${resource.kind} ${name}`
      return [(resource === clusterResource && ids.get(name)) || label, { label, value }] as const
    }),
  )
  const ofResources = kinds.flatMap((each) => Object.keys(sectionOf(each)?.keys(ANY_REQUEST) ?? {}))
  const sections = Object.entries(config)
    .filter(([key]) => key in config.written && !ofResources.includes(key))
    .map(([key, value]) => [key, { label: `section ${key}`, value: value as unknown }] as const)
  return new Map([...entries, ...sections])
}

export function describeChanges(before: Inventory, after: Inventory): string {
  const changes: Record<'Added' | 'Changed' | 'Renamed' | 'Removed', string[]> = {
    Added: [],
    Changed: [],
    Renamed: [],
    Removed: [...before].flatMap(([key, { label }]) => (after.has(key) ? [] : label)),
  }
  for (const [key, { label, value }] of after) {
    const former = before.get(key)
    if (former === undefined) changes.Added.push(label)
    else if (former.label !== label) changes.Renamed.push(`${former.label} to ${label}`)
    else if (!isDeepStrictEqual(former.value, value)) changes.Changed.push(label)
  }
  const sentences = Object.entries(changes).flatMap(([verb, labels]) => {
    const rest = labels.length > NAMES_MAX ? ` and ${labels.length - NAMES_MAX} more` : ''
    return labels.length === 0 ? [] : `${verb}: ${labels.slice(0, NAMES_MAX).join(', ')}${rest}.`
  })
  return sentences.join(' ') || 'Nothing has changed.'
}
