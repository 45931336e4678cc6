import { expect, test } from 'vitest'
import { Definitions } from './definitions'
import { storagePorts } from './ports.fixture'
import { Vetoes } from './vetoes'

const FREEZE = { name: 'freeze', clusterId: null, on: ['operation.before'], command: ['/bin/freeze', 'sesame'] }
const MISSING = [{ name: 'freeze', server: 'one' }]

/** Two servers with these functions. Both declare the clusters a and b. */
function setUp(...functions) {
  const { sharedVetoes } = storagePorts()
  const [, other] = ['one', 'other'].map((name, index) => {
    const ports = {
      ...storagePorts(functions[index] && [{ ...FREEZE, ...functions[index] }]),
      sharedVetoes,
      ha: { identity: () => name, status: () => ({ name }), nameOf: (id) => (id === 'local' ? null : id) },
      clusters: () => ['a', 'b', 'local'].map((id) => ({ id })),
      notices: { raise() {} },
    }
    const vetoes = new Vetoes(ports, new Definitions(ports))
    vetoes.reconcile()
    return vetoes
  })
  return { other, shared: sharedVetoes.all() }
}

test('a veto guards only its own operations on shared clusters, and its command is not shared', () => {
  const { other, shared } = setUp({ clusterIds: ['a', 'local'], operations: ['switchover'] })
  expect(['a', 'b', 'local'].map((clusterId) => other.missing({ clusterId, verb: 'switchover' }))).toEqual([
    MISSING,
    [],
    [],
  ])
  expect(other.missing({ clusterId: 'a', verb: 'restart' })).toEqual([])
  expect(JSON.stringify(shared)).not.toMatch(/sesame|bin/)
})

const POWERLESS = [{ enabled: false }, { onFailure: 'continue' }, { on: ['operation.after'] }, { clusterId: 'local' }]

test.each(POWERLESS)('a function with %j is not shared', (change) => expect(setUp(change).shared).toEqual([]))

test.each([...POWERLESS, { command: ['true'] }, { env: { A: '1' } }, { host: 'h' }, { operations: ['restart'] }])(
  'a function of the same name with %j does not replace it',
  (change) => expect(setUp({}, change).other.missing()).toEqual(MISSING),
)

test('the same function replaces it, also with other limits and for more clusters', () => {
  expect(setUp({ clusterId: 'a' }, { timeoutMs: 500 }).other.missing()).toEqual([])
})
