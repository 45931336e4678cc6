import { expect, it } from 'vitest'
import { findHistory } from './source'
import { forkOf, parseSwitches, segmentOf, type History } from './timelines'

/** `1:10 2` is timeline 2, which left timeline 1 at 10. */
function history(words: string): History {
  const all = words.split(' ').map((word) => ({ timeline: parseInt(word), at: word.split(':')[1] ?? '' }))
  return { timeline: all.pop()?.timeline ?? 0, switches: all }
}

it.each([
  ['a former primary', '1', '1:10 2', true, [1, '10', false]],
  ['one that missed two failovers', '1:10 2', '1:10 2:20 3:30 4', true, [2, '20', false]],
  ['a standby', '1:10 2', '1:10 2', false, null],
  ['a standby that was promoted by mistake', '1:10 2', '1', true, [1, '10', false]],
  ['two promotions at different positions', '1:100 2', '1:20 2', true, [1, '20', false]],
  ['two promotions at one position', '1:10 2', '1:10 3', true, [1, '10', false]],
  ['two primaries of one timeline', '1:10 2', '1:10 2', true, [2, '10', true]],
  ['a shortened history that has the fork', '1:10 2', '2:20 3', true, [2, '20', false]],
  ['a shortened history that lacks it', '1', '2:20 3', false, [1, '0', true]],
])('finds the fork of %s', (_name, own, leader, wasPrimary, expected) => {
  const fork = forkOf(history(own), history(leader), wasPrimary)
  expect(fork && [fork.timeline, fork.at, fork.isTwin]).toEqual(expected)
})

it.each([
  ['the host of the leader', { n2: { host: 'n2' } }, ['n2']],
  ['the host of the member', {}, ['n1']],
])('reads the history from %s, and sends no password', async (_name, services, hosts) => {
  const [member, other] = ['n1', 'n2'].map((id) => ({ id, name: id, endpoint: `${id}:5432` }))
  const leader = { ...other, server: { timeline: 2, systemId: '7', conninfo: {}, settings: { data_directory: '/pg' } } }
  const cluster = {
    info: { name: 'db' },
    moment: { expected: [member, other], observations: [] },
    services,
    replicationUser: 'r',
  }
  const repair = { cluster, member, leader, service: { host: 'n1' }, request: {}, stamp: '' }
  const scripts: Record<string, string> = {}
  const context = {
    control: () => ({ access: { replication: { password: 'hunter2' } } }),
    async shell(id: string, script: string) {
      scripts[id] += script
      return { exitCode: 0, output: 'conninfo=host=n2\n7|2|\n1\t0/A\n' }
    },
  }
  const identity = { directory: '/pg', systemId: '7', major: 16, isOwnPort: '', mayBeEmpty: false }
  expect(await findHistory(context as never, repair as never, identity, leader as never)).toEqual(history('1:10 2'))
  expect([Object.keys(scripts), JSON.stringify(scripts).includes('hunter2')]).toEqual([hosts, false])
})

it('names the segments of a history', () => {
  const switches = parseSwitches('00000003.history|1\t0/3000060\n\n2\t1A/FF000000\tno recovery target\n')
  expect(switches.map(({ at }) => segmentOf(at, 16 * 1024 * 1024))).toEqual(['0000000000000003', '0000001A000000FF'])
})
