import * as v from 'valibot'
import { expect, test } from 'vitest'
import { marked } from '#contract/marks'
import { ok } from '#core/base'
import { createTopic } from '#wire/topic'
import { SharedLists } from './lists'
import type { KeyValue, Store, Transaction } from './ports'
import { Replica } from './replica'

const schema = v.array(
  v.object({
    id: v.string(),
    note: v.string(),
    clusterId: v.optional(v.string()),
    enabled: v.optional(v.boolean()),
    path: v.optional(marked(v.string(), 'local')),
  }),
)
const entry = (id: string, note = '') => ({ id, note })
const settle = (): Promise<void> => new Promise(setImmediate)

function memoryStore() {
  const [keys, events] = [new Map<string, KeyValue>(), createTopic<KeyValue[]>()]
  const log: KeyValue[][] = []
  const transact = async ({ when, writes, otherwise = [] }: Transaction) => {
    const succeeded = when.every(({ key, revision }) => revision === (keys.get(key)?.revision ?? 0))
    const changes = (succeeded ? writes : otherwise).map((each) => ({ ...each, lease: null, revision: log.length + 1 }))
    for (const each of changes)
      if (each.value === null) keys.delete(each.key)
      else keys.set(each.key, each)
    log.push(changes)
    events.publish(changes)
    return { succeeded, revision: log.length }
  }
  async function* watch(revision: number) {
    for (let at = revision; ; at++) {
      if (at === log.length) await new Promise((resolve) => events.subscribe(resolve))
      yield log[at] ?? []
    }
  }
  return { transact, watch, read: async () => ({ revision: log.length, entries: [...keys.values()] }) }
}
type MemoryStore = ReturnType<typeof memoryStore>

function file<Content>(content: Content) {
  return { isNew: false, get: () => content, set: (next: Content) => ((content = next), ok(null)) }
}

function server(
  entries: object[] = [],
  clusterId = 'c',
  disk = { state: file({ writer: null, pending: [] }), list: file(entries) },
  serverName = 'a',
  listName = 'tokens',
) {
  const [replica, warnings, conflicts] = [new Replica(), [] as string[], [] as string[]]
  const lists = new SharedLists({
    replica,
    serverName,
    state: disk.state as never,
    openFile: () => disk.list as never,
    log: { warn: (text: string) => warnings.push(text) } as never,
    onConflict: (_list, name) => conflicts.push(name),
    clusters: { nameOf: (id) => (id === clusterId ? 'cache' : null), idOf: () => clusterId },
  })
  const list = lists.open(listName, schema, { isEdited: true })
  return {
    list,
    warnings,
    conflicts,
    ids: () =>
      list
        .get()
        .map(({ id }) => id)
        .sort(),
    leave: () => replica.detach(),
    restart: () => (replica.detach(), server([], clusterId, disk, serverName)),
    copy: () => server([], clusterId, { state: file(disk.state.get()), list: file(disk.list.get()) }, 'copy'),
    async join(store: MemoryStore) {
      await replica.attach(store as unknown as Store, () => undefined)
      await settle()
    },
  }
}

async function pair(...entries: object[]) {
  const [store, one, other] = [memoryStore(), server(entries), server()]
  await one.join(store)
  await other.join(store)
  return { store, one, other }
}

test('servers that join contribute their entries, and hear only of the changes of others', async () => {
  const { store, one, other } = await pair(entry('a'))
  await server([entry('密 b/')]).join(store)
  const heard: string[] = []
  one.list.onChange(() => heard.push('one'))
  other.list.onChange(() => heard.push('other'))
  one.list.set([...one.list.get(), entry('c')])
  await settle()
  expect(other.ids()).toEqual(['a', 'c', '密 b/'])
  expect(heard).toEqual(['other'])
})

test('an upgraded server contributes a list that was local, but only once', async () => {
  const { store } = await pair(entry('a'))
  const disk = { state: file({ writer: 'earlier' as never, pending: [] }), list: file<object[]>([entry('quota')]) }
  const start = () => server([], 'c', disk, 'a', 'alert-rules')
  const [upgraded, other] = [start(), server([], 'c', undefined, 'b', 'alert-rules')]
  await upgraded.join(store)
  await other.join(store)
  expect([upgraded.ids(), other.ids()]).toEqual([['quota'], ['quota']])
  upgraded.leave()
  other.list.set([])
  await settle()
  const restarted = start()
  await restarted.join(store)
  expect([restarted.ids(), other.ids()]).toEqual([[], []])
})

test('a server that was away brings back no removed entry, even if it has changed it', async () => {
  const { store, one, other } = await pair(entry('a'), entry('b'))
  other.leave()
  one.list.set([])
  other.list.set([entry('a', 'changed'), entry('b'), entry('new')])
  await settle()
  const restarted = other.restart()
  await restarted.join(store)
  expect([one.ids(), restarted.ids()]).toEqual([['new'], ['new']])
})

test('a removal that was made while the server was stopped wins over a later change', async () => {
  const { store, one, other } = await pair(entry('a'))
  const command = other.restart()
  command.list.set([])
  one.list.set([entry('a', 'changed')])
  await settle()
  await command.restart().join(store)
  expect(one.ids()).toEqual([])
})

const disabled = (note = '') => ({ ...entry('a', note), enabled: false })

test.each([
  ['does not enable what another has disabled', [entry('a', 'stale')], disabled(), disabled()],
  ['does not enable it by undoing its own disabling', [disabled(), entry('a')], disabled(), disabled()],
  ['does not overwrite a change', [entry('a', 'stale')], entry('a', 'first'), entry('a', 'first')],
  ['still disables', [disabled('stale')], entry('a', 'first'), disabled('first')],
])('an edit on an isolated server %s, and the conflict is reported', async (_what, edits, first, expected) => {
  const { store, one, other } = await pair(entry('a'))
  other.leave()
  one.list.set([first])
  for (const edit of edits) other.list.set([edit])
  await settle()
  const restarted = other.restart()
  await restarted.join(store)
  expect([one.list.get(), restarted.list.get()]).toEqual([[expected], [expected]])
  expect([one.conflicts, restarted.conflicts]).toEqual([[], ['a']])
})

test.each([
  ['change', [entry('a')]],
  ['add', []],
])('of two servers that %s an entry at once, the first wins', async (_what, entries) => {
  const { one, other } = await pair(...entries)
  one.list.set([entry('a', 'first')])
  other.list.set([entry('a', 'second')])
  await settle()
  expect([...one.list.get(), ...other.list.get()].map(({ note }) => note)).toEqual(['first', 'first'])
  expect(other.conflicts).toEqual(['a'])
})

test.each([false, true])('successive edits of one server do not conflict (reply lost: %s)', async (isLost) => {
  const { store, one, other } = await pair(entry('a'))
  if (isLost)
    await one.join({ ...store, transact: (each) => store.transact(each).then(() => Promise.reject(new Error('lost'))) })
  for (const note of ['1', '2', '3']) one.list.set([entry('a', note)])
  await settle()
  await one.join(store)
  expect([other.list.get(), one.conflicts]).toEqual([[entry('a', '3')], []])
})

test('the changes of a copied data directory are not taken for those of the original', async () => {
  const { store, one } = await pair(entry('a'))
  const copy = one.copy()
  copy.list.set([])
  one.list.set([entry('a'), entry('b'), entry('c')])
  await settle()
  await copy.join(store)
  expect(one.ids()).toEqual(['b', 'c'])
})

test('a creation whose reply was lost is not repeated after its removal', async () => {
  const { store, one, other } = await pair(entry('a'))
  await other.join({ ...store, transact: (each) => store.transact(each).then(() => Promise.reject(new Error('lost'))) })
  other.list.set([entry('a'), entry('b')])
  await settle()
  expect(one.ids()).toEqual(['a', 'b'])
  one.list.set([entry('a')])
  await settle()
  await other.join(store)
  expect([one.ids(), other.ids()]).toEqual([['a'], ['a']])
})

test('the first server to find the store empty fills it again, and a stale one follows', async () => {
  const { one, other } = await pair(entry('a'), entry('revoked'))
  other.leave()
  one.list.set([entry('a')])
  await settle()
  const empty = memoryStore()
  await one.join(empty)
  await other.join(empty)
  expect([one.ids(), other.ids()]).toEqual([['a'], ['a']])
})

test('a cluster gets the id that it has on each server', async () => {
  const [store, one, other] = [memoryStore(), server([{ ...entry('a'), clusterId: 'old' }], 'old'), server([], 'new')]
  await one.join(store)
  await other.join(store)
  expect([one, other].map(({ list }) => list.get()[0]?.clusterId)).toEqual(['old', 'new'])
})

test.each([
  '{',
  '\x1f',
  'null',
  '{"entry":{"id":"x"},"cluster":null}',
  '{"entry":{"id":"a","note":""},"cluster":null}',
])('the value %j is ignored with a warning', async (value) => {
  const { store, one } = await pair(entry('a', 'kept'))
  await store.transact({ when: [], writes: [{ key: 'lists/tokens/x', value: Buffer.from(value) }] })
  await settle()
  expect(one.list.get()).toEqual([entry('a', 'kept')])
  expect(one.warnings).toHaveLength(1)
})

test('a server takes no name of a local file from another', async () => {
  const [store, own] = [memoryStore(), { ...entry('x'), path: '/own' }]
  const [one, two, fresh] = [server([own]), server([own]), server()]
  for (const each of [one, two, fresh]) await each.join(store)
  expect([fresh.ids(), fresh.warnings[0]]).toEqual([[], expect.stringContaining('names a local file')])
  for (const change of [{ note: 'taken' }, { path: '/other' }]) {
    one.list.set([{ ...own, ...change }])
    await settle()
    expect(two.list.get()).toEqual([{ ...own, note: 'taken' }])
  }
})
