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

const COMMANDS = { stop: 'stop db', start: 'start db' }
const SERVICES = {
  db: { host: 'ssh1', ...COMMANDS },
  cache: { host: 'ssh4', stop: 'stop cache', start: 'start cache' },
  logs: { host: 'ssh5' },
  twin: { host: 'ssh6', ...COMMANDS },
}

it.each([
  ['an approved host by its member’s address', '10.0.0.4', { host: 'ssh4' }, true],
  ['an approved host by its name', 'ssh4', { host: 'ssh4' }, true],
  ['an unknown host', '10.0.0.9', { host: '10.0.0.9' }, false],
  ['an unknown address', '10.0.0.9', { host: 'ssh4' }, false],
  ['the console’s loopback', '127.0.0.1', { host: 'ssh4' }, false],
  ['another SSH user', '10.0.0.4', { host: 'root@ssh4' }, false],
  ['a host without approved commands', '10.0.0.5', { host: 'ssh5' }, false],
  ['a new command', '10.0.0.4', { host: 'ssh4', start: 'run' }, false],
  ['another cluster’s commands', '10.0.0.4', { host: 'ssh4', start: 'start cache' }, false],
  ['commands that control another server there', '10.0.0.6', { host: 'ssh6' }, false],
  ['a typed path', '10.0.0.4', { host: 'ssh4', dataDir: '/srv' }, false],
])('whether a browser may add a replica with %s', async (_, address, service, isApproved) => {
  const entries = Object.entries(SERVICES)
  const stored = new Map(entries.map(([id, each]) => [id, { services: [{ nodeId: 'n', service: each }] }]))
  const store = new OperationSettingsStore({ stored: Object.assign(stored, { isDeclared: () => false }) } as never)
  for (const [id, { host }] of entries)
    store.followMembers(id, [{ id: 'n', endpoint: `${host.replace('ssh', '10.0.0.')}:1` } as never])
  const newcomer = { id: 'new', name: 'new', endpoint: `${address}:5432`, service: { ...COMMANDS, ...service } }
  expect(await store.approvesNewcomer('db', newcomer, { channel: 'browser' } as never)).toBe(isApproved)
})
