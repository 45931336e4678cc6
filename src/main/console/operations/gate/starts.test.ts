import { describe, expect, test } from 'vitest'
import { returnRiskOf } from '#core/leadership'
import { historyOf } from '#core/leadership/history.fixture'
import { derive } from '#core/observe'
import { expectedMembers, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { KEEPS_INTENT, STARTS_WITH_DATA } from './starts'
import { effectsOf } from './step-effects'

const at = (value, lineage = 'a') => ({ unit: 'bytes', lineage, value: BigInt(value) })
const snapshot = (unsavedChanges, keys = 100) => ({ kind: 'snapshot', unsavedChanges, keys })
const LOG = { kind: 'log', keys: 100 }

function server(id, role, last, persistence?, fields = {}) {
  const report = responding(id, { rule: 'primary', role, leader: role === 'primary' ? id : null })
  const [group] = report.groups
  return { ...report, persistence, groups: [{ ...group, failover: 'manual', log: { ...group.log, last }, ...fields }] }
}

/** `files` are those of n1. */
function clusterOf(observations, lastResponses = [], files?) {
  const moment = momentOf(observations, expectedMembers(observations.map(({ nodeId }) => nodeId)))
  const services = { n1: { host: 'h', stop: 'down', start: 'up' } }
  const leadership = historyOf([{ ...moment, observations: lastResponses }, moment], files && { n1: files })
  const info = { id: 'c', name: 'db' }
  return { info, moment, derivation: derive(moment, NOW), lastResponses, leadership, services }
}

/** The findings on n1, with a question mark before those that a waiver covers. */
const verdict = (rule, cluster, reading = {}, effect = {}) =>
  rule
    .whyNot([{ kind: 'starts', memberId: 'n1', ...effect }], { cluster, starts: new Map([['n1', reading]]) })
    .map(({ isUnknown, message, advice }) => `${isUnknown ? '?' : ''}${message.en} ${advice.en}`)
    .join() || 'sound'

const DOWN = unreachable('n1', 'refused')
const REPLICAS = [server('n2', 'replica', at(900), snapshot(0)), server('n3', 'replica', at(1_000), snapshot(0))]

describe('a failed primary', () => {
  test.each([
    ['with a log', LOG, { data: 'all' }, /^sound/],
    ['whose log was not read', LOG, {}, /^\?/],
    ['with unsaved changes', snapshot(230), {}, /^n1.*at least 230 changes on n3 and n2.*fail over to n3/],
    [
      'that was idle since its snapshot',
      snapshot(0),
      { data: 'snapshot', shortfalls: { n2: 'none', n3: 'none' } },
      /^sound/,
    ],
    ['that saved as it stopped', snapshot(230), { data: 'snapshot', end: at(1_000) }, /^sound/],
    ['with an emptied directory', LOG, { data: 'nothing' }, /^n1.*100 keys/],
    ['whose log was turned on only at run time', LOG, { data: 'snapshot', end: at(500) }, /^n1.*500 B/],
    ['that was never polled', null, {}, /^\?/],
    ['that was never polled, with a log on disk', null, { data: 'all' }, /^\?/],
    ['that was never polled, whose files were compared', null, { end: at(1_000) }, /^sound/],
  ])('%s', (_, persistence, files, expected) => {
    const last = persistence ? [server('n1', 'primary', at(986), persistence)] : []
    expect(verdict(STARTS_WITH_DATA, clusterOf([DOWN, ...REPLICAS], last, files))).toMatch(expected)
  })

  test.each([
    [{}, 'second-primary'],
    [{ sources: ['n2'] }, 'sound'],
  ])('with %o beside another primary is %s', (fields, kind) => {
    const last = [server('n1', 'primary', at(9), undefined, fields)]
    const { moment, leadership } = clusterOf([DOWN, server('n2', 'primary', at(9))], last)
    expect(returnRiskOf('n1', moment, leadership).risk.kind).toBe(kind)
  })
})

test('a replica that holds what the primary lacks is overwritten only once it is saved', () => {
  const beside = (...primary) =>
    clusterOf([DOWN, server('n2', 'primary', ...primary)], [server('n1', 'replica', at(900), LOG)])
  const promoted = beside(at(2_000, 'b'), LOG, { forkedAt: at(600) })
  expect(verdict(STARTS_WITH_DATA, promoted)).toMatch(/^n1 holds 300 B.*rejoin/)
  expect(verdict(STARTS_WITH_DATA, promoted, {}, { isSaved: true })).toBe('sound')
  expect(verdict(STARTS_WITH_DATA, beside(at(0, 'b'), snapshot(0, 0)))).toMatch(/^n1 holds 100 keys/)
  expect(verdict(STARTS_WITH_DATA, beside(at(2_000), LOG, { forkedAt: at(600) }))).toBe('sound')
})

test('a running primary needs its files, unless it hands over', () => {
  const cluster = clusterOf([server('n1', 'primary', at(9), snapshot(7))])
  expect(verdict(STARTS_WITH_DATA, cluster, { data: 'all' })).toBe('sound')
  expect(verdict(STARTS_WITH_DATA, cluster, { data: 'outdated' })).toMatch(/^n1.*7 changes/)
  expect(verdict(STARTS_WITH_DATA, cluster)).toMatch(/^\?/)
  expect(verdict(STARTS_WITH_DATA, cluster, { data: 'nothing' }, { handsOver: true })).toBe('sound')
})

test.each(['starts', 'follows', 'replaces-data'])(
  'a pause is named before a step that %s, also after a crash',
  (kind) => {
    const paused = { ...server('n1', 'standby', at(9)), pausedBy: ['pause()'] }
    for (const cluster of [clusterOf([paused]), clusterOf([DOWN], [paused])])
      expect(verdict(KEEPS_INTENT, cluster, { resets: ['a lock'] }, { kind })).toMatch(/^\?.*pause\(\).*a lock/)
  },
)

test('a start is judged at the last step that can prevent it', () => {
  const running = clusterOf([server('n1', 'standby', at(9))])
  const starts = (step, cluster, verb = 'stop') =>
    effectsOf({ memberId: 'n1', host: 'h', ...step }, verb, cluster).some(({ kind }) => kind === 'starts')
  const reboot = { memberId: null, effects: [{ kind: 'reboots', memberIds: ['n1'], successors: {} }] }
  expect(starts({ command: 'down' }, running)).toBe(true)
  expect(starts(reboot, running)).toBe(true)
  expect(starts({ command: 'up' }, clusterOf([DOWN]))).toBe(true)
  expect(starts({ command: 'down' }, running, 'failover')).toBe(false)
})

test('a member with a bootstrap option is not restarted while another member runs', () => {
  const reading = { bootstrapsBy: '--force-new-cluster' }
  const n1 = responding('n1')
  const beside = (other) => verdict(STARTS_WITH_DATA, clusterOf([n1, other]), reading)
  expect(beside(responding('n2'))).toMatch(/^n1 is configured to start with --force-new-cluster/)
  expect(beside(unreachable('n2', 'refused'))).toBe('sound')
})
