import { expect, test } from 'vitest'
import { bySurface, localize, textOf } from '../base'
import { unreachableObservation } from './observation'
import { redactObservation } from './redact'

test('a secret is redacted in every wording of an observation', () => {
  const wording = { en: 'It reports: password=hunter2', 'zh-CN': '它报告：password=hunter2' }
  const text = bySurface(wording, wording)
  const source = { endpoint: 'db1:5432', path: 'direct' } as const
  const redacted = redactObservation({
    ...unreachableObservation({ clusterId: 'c', nodeId: 'n1', name: 'n1', atMs: 0, source }, 'unknown', text),
    alarms: [{ code: 'CORRUPT', ...localize({ text }) }],
    readings: [{ rule: 'postgres.unread', ...localize({ detail: text }) }],
    canary: { outcome: 'failed', atMs: 0, ...localize({ error: text }) },
    progress: {
      ...localize({ rejectsClients: text }),
      findings: [{ kind: 'connect', sinceMs: 0, ...localize({ detail: text }) }],
    },
  })
  expect(JSON.stringify(redacted)).not.toContain('hunter2')
  expect(textOf(redacted, 'reason')).toHaveProperty('zh-CN', expect.stringContaining('它报告'))
})
