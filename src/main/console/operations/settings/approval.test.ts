import { expect, it } from 'vitest'
import { OperationSettingsStore } from '.'

const FILES = { host: 'db1', logFiles: ['/var/log/db.log'] }
const DETECTED = { ...FILES, stop: 'stop', start: 'start' }

it.each([
  ['browser', FILES, true],
  ['browser', DETECTED, false],
  ['browser', { ...FILES, logFiles: ['/srv/other'] }, false],
  ['browser', { ...FILES, unit: 'other' }, false],
  ['api', FILES, false],
  ['terminal', DETECTED, true],
])('without a system dialog, the %s may save %j: %s', async (channel, service, isApproved) => {
  const store = new OperationSettingsStore({ stored: new Map(), cluster: () => null } as never)
  store.detected.set('c', [{ nodeId: 'n1', service: DETECTED }])
  const refusal = await store.whyUnapproved({ id: 'c', name: 'c' }, [{ nodeId: 'n1', service }], { channel } as never)
  expect(refusal === null).toBe(isApproved)
})
