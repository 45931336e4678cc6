import { expect, it } from 'vitest'
import { utf8Encode } from '#core/base'
import { EMPTY_VECTOR } from '../../clock'
import type { MemberChange } from '../../machine'
import type { ConflictPolicy } from '../keys'
import { IDS, LeaderlessGroup } from '../keys/group.fixture'
import { encodeUpdate, encodeMessage, MultiPrimaryMachine, type Update } from './index'
import type { Heartbeat } from './messages'

const groupOf = (conflicts: ConflictPolicy = 'siblings') =>
  new LeaderlessGroup((config, out) => new MultiPrimaryMachine(config, out, { conflicts }))
type Group = ReturnType<typeof groupOf>
const change = (group: Group, id: string, ...changes: MemberChange[]) =>
  group.at(id).control({ kind: 'change-members', mode: 'auto', changes })

it('relays the updates of a member that died after reaching only one peer', () => {
  const group = groupOf()
  group.isolate('n3')
  group.put('n1', 'k', 'tea')
  group.isolate('n1')
  group.wait()
  expect(group.get('n3', 'k')).toBe('tea')
})

it('bounds the backlog for an unreachable member, which later merges a state transfer with its own writes', () => {
  const group = groupOf()
  group.put('n1', 'old', 'x')
  group.wait(2)
  group.isolate('n3')
  group.put('n3', 'k0', 'alone')
  group.operate('n1', { kind: 'delete', key: 'old' })
  for (let i = 0; i < 300; i++) group.put('n1', `k${i}`, 'many')
  group.wait(2)
  expect(group.at('n1').member.replica.backlog.bytes).toBeLessThanOrEqual(4_000)
  expect(group.at('n1').describe()).toMatchObject({
    store: { kept: { waitsFor: ['n3'] }, onlyHere: { updates: 0 } },
    peers: [{ lag: { entries: 0n } }, { lag: { entries: 301n } }],
  })
  expect(group.at('n3').describe().store?.onlyHere.updates).toBe(1)
  group.heal()
  group.start('n3')
  expect([group.get('n3', 'k0'), group.get('n3', 'old'), group.isConverged]).toEqual([
    'many | alone',
    'not-found',
    true,
  ])
  expect(group.at('n1').describe().store?.kept).toEqual({ updates: 0, waitsFor: [] })
})

it.each(['older', 'empty'])('reuses no dot after restarting in isolation with an %s disk', (disk) => {
  const group = groupOf()
  const add = (delta: number): string => group.operate('n1', { kind: 'add', key: 'n', delta })
  add(1)
  const older = [...(group.disks.get('n1') ?? [])]
  add(10)
  group.wait()
  group.isolate('n1')
  group.start('n1', disk === 'older' ? older : [])
  add(100)
  group.heal()
  for (const id of IDS) expect(group.query(id, { kind: 'count', key: 'n' })).toEqual({ kind: 'number', value: 111 })
})

it('keeps its writer name across a restart if all peers respond', () => {
  const group = groupOf()
  group.put('n1', 'a', '1')
  group.start('n1', [], group.at('n1').snapshot())
  group.put('n1', 'b', '2')
  expect([...group.at('n2').member.replica.applied]).toEqual([['n1', 2]])
})

it('raises an alarm about a clock that is an hour ahead, and gives later writes later stamps', () => {
  const group = groupOf('last-write')
  group.aheadMs.set('n3', 3_600_000)
  group.put('n3', 'k', 'early')
  group.put('n1', 'k', 'later')
  group.wait(2)
  expect([group.get('n3', 'k'), ...group.alarms]).toEqual(['later', 'clock-ahead'])
  expect(group.at('n1').member.replica.keys.get('rk').versions[0]?.stamp).toBeGreaterThan(3_600_000_000)
})

it('rejects what needs consensus, and never serves a session from an older state', () => {
  const group = groupOf()
  expect([group.get('n1', 'k', 'strong'), group.operate('n1', { kind: 'dequeue', key: 'q' })]).toEqual([
    'level-refused',
    'needs-agreement',
  ])
  group.isolate('n3')
  group.put('n1', 'k', 'tea')
  expect(['n2', 'n3'].map((id) => group.get(id, 'k', 'causal', new Map([['n1', 1]])))).toEqual(['tea', 'not-yet'])
})

it('lets a new member serve once it has caught up', () => {
  const group = groupOf()
  group.put('n1', 'k', 'tea')
  group.start('n4')
  expect(group.get('n4', 'k')).toBe('not-yet')
  change(group, 'n2', { kind: 'set', id: 'n4', address: 'n4', member: 'voter', promote: false })
  group.wait()
  group.put('n4', 'k', 'cup')
  expect(['n1', 'n4'].map((id) => group.get(id, 'k'))).toEqual(['tea | cup', 'tea | cup'])
})

it('removes a reachable member only after its last write has arrived, and an unreachable one only if it is down', () => {
  const group = groupOf()
  group.passes = ({ kind }) => kind !== 'updates'
  group.put('n3', 'k', 'last')
  change(group, 'n1', { kind: 'remove', id: 'n3' })
  group.wait()
  expect(change(group, 'n1', { kind: 'remove', id: 'n3' })).toMatchObject({ code: 'not-ready' })
  expect(group.put('n3', 'k', 'too late')).toBe('not-yet')
  group.heal()
  expect([change(group, 'n1', { kind: 'remove', id: 'n3' }).kind, group.get('n1', 'k')]).toEqual(['done', 'last'])
  group.isolate('n2')
  group.put('n1', 'other', 'kept')
  group.wait()
  expect(change(group, 'n1', { kind: 'remove', id: 'n2', isRunning: true }).kind).toBe('refused')
  expect(change(group, 'n1', { kind: 'remove', id: 'n2' }).kind).toBe('done')
  expect(group.get('n1', 'k', 'causal', new Map([['n2', 1]]))).toBe('other-lineage')
  group.start('n1')
  group.wait()
  expect(group.at('n1').describe()).toMatchObject({ members: [{ id: 'n1' }], store: { kept: { updates: 0 } } })
})

it('finds the cluster again after all members that it knew were replaced', () => {
  const group = groupOf()
  group.isolate('n3')
  group.start('n4')
  change(group, 'n1', { kind: 'set', id: 'n4', address: 'n4', member: 'voter', promote: false })
  group.wait()
  group.put('n3', 'k', 'tea')
  group.put('n4', 'k', 'cup')
  group.passes = ({ from, to }) => from > 'n2' && to > 'n2'
  group.wait()
  expect(['n3', 'n4'].map((id) => group.get(id, 'k'))).toEqual(['tea | cup', 'tea | cup'])
})

it('drops and reports invalid frames', () => {
  const group = groupOf()
  const n1 = group.at('n1')
  const update: Update = {
    dot: { writer: 'n2', number: 1 },
    stamp: 1,
    atMs: 1,
    by: '0'.repeat(16),
    after: EMPTY_VECTOR,
    name: 'rk',
    change: { kind: 'write', value: utf8Encode('x'), seen: null },
  }
  const corruptions: Partial<Update>[] = [
    { stamp: Number.MAX_SAFE_INTEGER },
    { dot: { writer: 'n2', number: 5 } },
    { dot: { writer: 'n2', number: 2 ** 50 } },
    { dot: { writer: 'n9', number: 1 } },
  ]
  for (const corruption of corruptions)
    n1.receive('n2', encodeMessage({ kind: 'updates', updates: [encodeUpdate({ ...update, ...corruption })] }))
  n1.receive(
    'n2',
    encodeMessage({ ...(n1.member.peers.get('n2')?.lastHeartbeat as Heartbeat), vector: new Map([['n9', 1]]) }),
  )
  expect(group.events).toMatchObject(
    ['contradiction', 'contradiction', 'index-out-of-reach', 'unknown-member'].map((refusal) => ({ refusal })),
  )
  expect([n1.receive('n2', Uint8Array.of(9)), n1.member.replica.applied.size, ...group.alarms]).toEqual([
    null,
    0,
    'unknown-member',
  ])
})
