import { expect, test } from 'vitest'
import { hasSameAccess } from './snapshot'

const accessWith = (fields: object) => ({
  services: { n1: { host: 'db1', stop: 'stop', start: 'start', ...fields } },
  operatorUser: 'operator',
  replicationUser: null,
})

test.each([
  [{}, { reported: { dataDir: '/data' } }, true],
  [{ reported: { logFiles: ['/monday.log'] } }, { reported: { logFiles: ['/tuesday.log'] } }, true],
  [{ reported: { dataDir: '/data' } }, { reported: { dataDir: '/other' } }, false],
  [{}, { stop: 'kill' }, false],
])('a plan made with %j still applies with %j: %s', (planned, now, applies) => {
  expect(hasSameAccess(accessWith(planned), accessWith(now))).toBe(applies)
})
