import { expect, test } from 'vitest'
import type { Manager, NodeObservation } from '#core/observation'
import { responding, unreachable } from '#core/observe/cluster.fixture'
import { Managers, type ManagerPorts } from './managers'

const MAXSCALE: Manager = { name: 'MaxScale', failsOver: true, source: 'detected' }
const [n1, n2] = [responding('n1'), responding('n2')]
const [marked, dead] = [{ ...n1, manager: MAXSCALE }, unreachable('n1', 'refused')]

/** Returns a function that starts a console. All share one file. */
function consoles() {
  let stored: ReturnType<ManagerPorts['detected']['get']> = []
  const ports: ManagerPorts = {
    detected: { get: () => stored, set: (all) => (stored = all) },
    members: () => [{ id: 'n1' }, { id: 'n2' }],
    declaredManager: (name) => ({ name, failsOver: true, source: 'declared' }),
  }
  return (setting = 'auto') => {
    const managers = new Managers(ports, () => setting)
    return (minute: number, ...all: NodeObservation[]) =>
      all.map((each) => managers.annotate({ ...each, atMs: minute * 60_000 }).manager?.name)
  }
}

test('a mark outlasts the primary that showed it, and the console', () => {
  const start = consoles()
  const see = start()
  for (const names of [see(0, marked, n2), see(60, n2, dead), start()(120, n2, dead)])
    expect(names).toEqual(['MaxScale', 'MaxScale'])
})

test('a manager is forgotten once all members have responded without its mark for minutes', () => {
  const start = consoles()
  const see = start()
  see(0, marked, n2)
  see(60, dead, n2)
  expect([see(61, n1), see(66, n1), start()(67, dead)].flat()).toEqual(['MaxScale', undefined, undefined])
})

test('a declaration overrides the marks', () => {
  const start = consoles()
  expect([start('none')(0, marked), start('MHA')(0, marked, n2)].flat()).toEqual([undefined, 'MHA', 'MHA'])
})
