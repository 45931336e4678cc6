import { expect, test } from 'vitest'
import { expectedMembers, momentOf, NOW, unreachable } from './cluster.fixture'
import { broker, BROKERS, queueReport } from './groups.fixture'
import { derive, renderMessage } from './index'

const LIVE = ['mq1', 'mq2']

/** The queues list mq3 without an address. `given` has the addresses at which no member has ever responded. */
function attachLate(given: Record<string, Parameters<typeof unreachable>[1]>, queues = [0, 1]) {
  const members = BROKERS.map((id) => ({ id, name: id, address: '', voter: true }))
  const reportsOf = (id: string) => queues.map((at) => ({ ...queueReport(id, at), members }))
  const moment = momentOf(
    [
      ...LIVE.map((id) => ({ ...broker(id, reportsOf(id)), peerStatus: { mq3: 'down' as const } })),
      unreachable('mq3', 'unknown'),
      ...Object.entries(given).map(([endpoint, reachability]) => unreachable(endpoint, reachability)),
    ],
    [
      ...expectedMembers(LIVE),
      { id: 'mq3', name: 'mq3', endpoint: '', voter: true },
      ...Object.keys(given).map((id) => ({ id, name: id, endpoint: id, voter: true })),
    ],
  )
  const { topology, issues, sentence, margin } = derive(moment, NOW)
  return {
    nodes: topology.nodes.map(({ id }) => id),
    failed: issues.filter(({ code }) => code === 'node-failed').map(({ nodeId }) => nodeId),
    named: renderMessage(sentence).match(/mq3|dead:\d/g),
    canLose: margin.canLose,
  }
}

test.for(['refused', 'timeout'] as const)('a member that failed before its first poll is reported once: %s', (how) => {
  expect(attachLate({ 'dead:1': how })).toEqual({
    nodes: [...LIVE, 'dead:1'],
    failed: ['dead:1'],
    named: ['dead:1'],
    canLose: 0,
  })
})

test('the summary of a single queue names that member once too', () => {
  expect(attachLate({ 'dead:1': 'refused' }, [0]).named).toHaveLength(1)
})

test('its name stays unless the dead addresses account for it', () => {
  expect(attachLate({}).failed).toEqual(['mq3'])
  expect(attachLate({ 'locked:1': 'auth-failed' }).failed).toEqual(['mq3'])
  expect(attachLate({ 'dead:1': 'refused', 'dead:2': 'refused' }).failed).toContain('mq3')
})
