import { expect, test } from 'vitest'
import { NO_SPACE, unknown, type ClusterMoment, type NodeObservation } from '../observation'
import { responding, leader, momentOf, NOW, unreachable } from './cluster.fixture'
import { DEFAULT_THRESHOLDS, derive, samplesOf, renderMessage } from './index'

const DAY_MS = 86_400_000
const whereN1 = (says: Partial<NodeObservation>): ClusterMoment =>
  momentOf([{ ...responding('n1'), ...says }, leader('n2'), responding('n3')])
const told = (moment: ClusterMoment, prior: readonly ClusterMoment[] = []): string[] =>
  derive(moment, moment.atMs, DEFAULT_THRESHOLDS, prior).issues.map(
    ({ key, sentence }) => `${key} ${renderMessage(sentence)}`,
  )

test('each figure beyond its limit is an issue of its member', () => {
  expect(
    told(
      whereN1({
        storage: { usedBytes: 95n, inUseBytes: 95n, quotaBytes: 100n },
        vitals: { 'flush-sustained-ms': 250, 'clock-offset-ms': -5_000, 'certificate-ends-at': NOW + 3 * DAY_MS },
      }),
    ),
  ).toEqual([
    expect.stringMatching(/^quota:n1 .* 95 % of its quota/),
    'certificate-expiry:n1 The certificate for n1 expires in 3 d.',
    expect.stringMatching(/^slow-disk:n1 .* 250 ms/),
    expect.stringMatching(/^clock-offset:n1 .* 5 s behind/),
  ])
})

test('what is not known is no issue and no sample', () => {
  const vitals = {
    'flush-p99-ms': 900,
    'flush-sustained-ms': unknown('not-measured'),
    'certificate-ends-at': unknown('not-supported'),
  }
  expect(told(whereN1({ vitals }))).toEqual([])
  expect(samplesOf({ ...responding('n1'), vitals }).filter(({ metric }) => metric in vitals)).toMatchObject([
    { metric: 'flush-p99-ms', value: 900 },
  ])
})

test('a member that is gone is told with its expired certificate, or its full disk', () => {
  expect(told(whereN1(unreachable('n1')), [whereN1({ vitals: { 'certificate-ends-at': NOW - 5_000 } })])).toContain(
    'certificate-expiry:n1 The certificate for n1 expired 5 s ago.',
  )
  expect(told(whereN1({ ...unreachable('n1', 'ended'), alarms: [{ code: NO_SPACE, text: '' }] }))).toContain(
    'quota:n1 The disk on n1 is full.',
  )
})

test('a few elections are ordinary, six in a quarter of an hour are not', () => {
  const reign = (term: number, atMs = NOW + term * 1_000): ClusterMoment => {
    const id = `n${(term % 2) + 1}`
    return momentOf(
      ['n1', 'n2', 'n3'].map((each) => (each === id ? leader : responding)(each, { leader: id, term, atMs })),
      undefined,
      atMs,
    )
  }
  const reigns = [1, 2, 3, 4, 5, 6].map((term) => reign(term))
  expect(told(reign(6), reigns)).toEqual([])
  expect(told(reign(7), reigns)).toEqual(['leader-changes The leader changed 6 times within 15 min; the limit is 5.'])
  expect(told(reign(7, NOW + 16 * 60_000), reigns)).toEqual([])
})
