import { expect, test } from 'vitest'
import { derive } from '#core/observe'
import { expectedMembers, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { lastingAddress } from '../deployment'
import { directoryOf } from '../repair/host'
import { repairOf } from '../repair/request'
import { deploymentConditions, deploymentWarnings } from './deployments'

const IDS = ['n1', 'n2', 'n3']
const VOLUME = { path: '/data', kind: 'own' }

/** n1 leads, unless it is the one that is down. */
function clusterOf(changes = {}, down = '') {
  const observations = IDS.map((id) =>
    id === down
      ? unreachable(id, 'refused')
      : responding(id, { rule: 'primary', role: id === 'n1' ? 'primary' : 'replica', leader: 'n1' }),
  )
  const moment = momentOf(
    observations,
    expectedMembers(IDS).map((each) => ({ ...each, endpoint: `${each.id}:7000` })),
  )
  const serviceOf = (name) => {
    const { launch, ...own } = changes[name] ?? {}
    const deployment = {
      name,
      file: 'c.yaml',
      peerName: name,
      aliases: [name],
      mounts: [VOLUME],
      isRemovedOnStop: false,
      startsAtBoot: false,
      ...own,
      launch: { dataDirectory: '/data', ...launch },
    }
    return { host: name, daemon: 'd', stop: 'stop', start: 'start', ...(changes[name] !== null && { deployment }) }
  }
  const services = Object.fromEntries(IDS.map((id) => [id, serviceOf(id)]))
  return { info: { id: 'c', name: 'db' }, moment, derivation: derive(moment, NOW), services }
}

const runs = (memberId, ...commands) => commands.map((command) => ({ memberId, host: memberId, command }))
const PROMOTE = { memberId: 'n2', command: '', promotes: true }
const PLANS = {
  switchover: { steps: [...runs('n1', 'stop', 'start'), PROMOTE] },
  failover: { steps: [...runs('n1', 'stop'), PROMOTE] },
  restart: { steps: runs('n3', 'stop', 'start') },
  stop: { steps: runs('n3', 'stop') },
  start: { steps: runs('n1', 'start') },
}
const ERASES = { launch: { erasesDespite: 'VERSION' } }
const role = (source, setting) => ({
  launch: { role: { source, setting, asReplica: '--follow {host} {port}', asPrimary: '' } },
})

async function verdict(verb, cluster, output = '') {
  const context = { shell: async () => ({ exitCode: 0, output }) }
  const reasons = await Promise.all(
    deploymentConditions(PLANS[verb], verb, cluster).map(async (each) => each.check(context)),
  )
  return reasons.find(Boolean)?.message.en ?? 'allowed'
}
const warnings = (verb, changes) => deploymentWarnings(PLANS[verb], verb, clusterOf(changes)).map(({ en }) => en)

test.each([
  ['switchover', {}, /allowed/],
  ['switchover', { n2: ERASES }, /n2’s container command deletes its data/],
  ['switchover', { n1: role(null, 'MODE=primary') }, /second primary/],
  ['failover', { n2: { peerName: null } }, /only by its IP address/],
  ['failover', { n2: ERASES }, /allowed/],
  ['restart', { n3: ERASES }, /allowed/],
  ['restart', { n3: { mounts: [{ path: '/data', kind: 'memory' }] } }, /would come back empty/],
  ['stop', { n3: { isRemovedOnStop: true } }, /--rm/],
  ['restart', { n3: { launch: { copiesDespite: 'VERSION' } } }, /never start/],
  ['start', { n1: ERASES }, /n1’s container command deletes its data/],
  ['start', { n1: null }, /has no container/],
])('%s with %j', async (verb, changes, expected) => {
  expect(await verdict(verb, clusterOf(changes))).toMatch(expected)
})

test('an entrypoint is not left to initialise an emptied volume', async () => {
  const cluster = clusterOf({ n1: { launch: { initialisesWithout: 'VERSION' } } }, 'n1')
  expect(await verdict('start', cluster, 'missing')).toMatch(/holds no database/)
  expect(await verdict('start', cluster)).toBe('allowed')
})

test('a plan prints the edits that make its roles last', () => {
  const replica = role('n1', '--follow n1 7000')
  const roles = { n1: role(null, ''), n2: replica, n3: replica }
  expect(warnings('switchover', roles).slice(1)).toEqual([
    'In the service n1 of c.yaml, add `--follow n2 7000` to the server’s arguments.',
    'In the service n2 of c.yaml, remove `--follow n1 7000`.',
    'In the service n3 of c.yaml, replace `--follow n1 7000` with `--follow n2 7000`.',
  ])
  expect(warnings('restart', roles)).toEqual([])
})

test.each([
  ['stop', { n3: { startsAtBoot: true } }, 'restart: unless-stopped'],
  ['restart', { n3: { mounts: [{ path: '/dat', kind: 'own' }] } }, 'n3-data:/data'],
  ['failover', { n2: ERASES }, 'if [ ! -s /data/VERSION ]'],
])('%s with %j warns, with an edit', (verb, changes, edit) => {
  expect(warnings(verb, changes).join()).toContain(edit)
})

test('a repair neither reads nor saves outside the volumes', () => {
  const repair = (saveTo?) => repairOf(clusterOf(), { member: 'n3', waive: [], saveTo })
  expect(directoryOf(repair())).toBe('/data')
  expect(() => directoryOf(repair(), '/home/data')).toThrow('outside any volume')
  expect(repair('/data/../tmp')).toMatchObject({ code: 'bad-argument' })
})

test('a name replaces the address of a container, but not a published port', () => {
  expect(lastingAddress(clusterOf(), 'n2', { host: '172.18.0.3', port: 7000 }).host).toBe('n2')
  expect(lastingAddress(clusterOf(), 'n2', { host: '192.0.2.1', port: 17000 }).host).toBe('192.0.2.1')
})
