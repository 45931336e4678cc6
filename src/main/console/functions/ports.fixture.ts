import { ok } from '#core/base'
import { Collection } from '../platform/resources'
import { functionResource, type Definition } from './resource'
import { vetoCollection } from './vetoes'

function inMemory<Content>(content: Content) {
  return { get: () => content, set: (next: Content) => ((content = next), ok(null)) }
}

/** What the domain stores, in memory. */
export const storagePorts = (functions: readonly Definition[] = []) => ({
  collection: new Collection(functionResource, inMemory(functions)),
  sharedVetoes: new Collection(vetoCollection, inMemory<Parameters<typeof vetoCollection.key>[0][]>([])),
  stored: inMemory<{ functions: Definition[] }>({ functions: [] }),
  config: () => undefined,
})
