import { expect, test } from 'vitest'
import type { AlertState } from '#contract/health'
import { derive } from '#core/observe'
import { responding, leader, momentOf, NOW } from '#core/observe/cluster.fixture'
import { collectSymptoms } from './symptoms'

test('an alert that only informs is no sign of an incident', () => {
  const moment = momentOf([responding('n1'), leader('n2'), responding('n3')])
  const alert = (code: string, severity: AlertState['severity']): AlertState => ({
    id: code,
    clusterId: 'c1',
    issueKey: code,
    code,
    severity,
    phase: 'firing',
    nodeId: 'n1',
    peerId: null,
    sinceMs: NOW,
    firedAtMs: NOW,
    resolvedAtMs: null,
    seenAtMs: NOW,
    by: ['n1'],
    sentence: { key: code, parameters: {} },
    cause: '',
    advice: '',
    acknowledged: null,
    silencedUntilMs: null,
  })
  const signs = collectSymptoms({
    moment,
    derivation: derive(moment, NOW),
    events: [],
    lab: null,
    alerts: [alert('toy.hint', 'info'), alert('toy.full', 'warning')],
  })
  expect(signs.map(({ key }) => key)).toEqual(['toy.full'])
})
