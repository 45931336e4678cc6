import * as v from 'valibot'
import { beforeEach, describe, expect, it } from 'vitest'
import { fail, ok } from '#core/base'
import type { ClusterInfo } from '#contract/clusters'
import { Collection } from '../../platform/resources'
import { createRegistry, type Registry } from './registry'
import { clusterCollection, registrySchema, type StoredCluster } from './stored'

let content: StoredCluster[]
let full: boolean
let changes: number
let registry: Registry
const cluster = (id: string, name = id): ClusterInfo => ({
  id,
  name,
  kind: 'sandbox',
  isManaged: true,
  engine: 'Raft',
  critical: false,
  group: null,
  createdAtMs: 1,
  paused: false,
})
const ids = (): string[] => registry.list().map((each) => each.id)

beforeEach(() => {
  content = []
  full = false
  changes = 0
  const document = {
    get: () => content,
    set: (next: StoredCluster[]) => {
      if (full) return fail('no-space', 'The disk is full.')
      content = next
      return ok(null)
    },
  }
  registry = createRegistry(new Collection(clusterCollection, document), () => void (changes += 1))
  for (const id of ['a', 'b', 'c']) registry.add(cluster(id))
})

describe('the registry', () => {
  it('keeps names unique, as people read them', () => {
    expect(registry.nameTaken(' A ')).toBe(true)
    expect(registry.rename('b', 'A')).toMatchObject({ error: { code: 'name-taken' } })
    expect(registry.rename('a', 'A')).toMatchObject({ ok: true })
    expect(registry.rename('x', 'new')).toMatchObject({ error: { code: 'not-found' } })
  })

  it('orders what is named first and leaves the rest behind', () => {
    registry.order(['c', 'nobody', 'c'])
    expect(ids()).toEqual(['c', 'a', 'b'])
  })

  it('marks and pauses, and tells of changes only', () => {
    changes = 0
    registry.set('a', { critical: true })
    registry.pause('a', true)
    registry.pause('a', true)
    expect(registry.get('a')).toMatchObject({ critical: true, paused: true })
    expect(changes).toBe(2)
    expect(JSON.stringify(content)).not.toContain('paused')
  })

  it('changes nothing where it cannot be kept', () => {
    full = true
    expect(registry.remove('a')).toMatchObject({ error: { code: 'internal', message: 'The disk is full.' } })
    expect(ids()).toEqual(['a', 'b', 'c'])
  })
})

it('keeps a list that the next start reads, however long a version a member tells', () => {
  registry.add({ ...cluster('c1'), engine: `Broker ${'9'.repeat(250)}` })
  expect(v.safeParse(registrySchema, { version: 2, clusters: content }).issues).toBeUndefined()
})
