/** CloudNativePG's watch and the polls tell of one event in either order. The driver's `Intentions` join them. */
import * as v from 'valibot'
import { expect, test } from 'vitest'
import { Intentions } from '#console/engines/drivers/postgres/cloudnativepg/intentions'
import { clusterSchema, PHASES } from '#console/engines/drivers/postgres/cloudnativepg/resources'
import type { Incident } from '#contract/incidents'
import { bytes, Standbys } from './standbys'

const NAMES = ['n1', 'n2', 'n3']
const SWITCHOVER = { phase: PHASES.switchover, targetPrimary: 'n2' }
const FAILOVER = { phase: PHASES.failover, targetPrimary: 'pending' }
const RESTART = { phase: PHASES.upgrade, phaseReason: 'Restarting instance n3, because: the image differs' }
const PRIMARY_DOWN = { down: { n1: 'refused' }, primary: null } as const

function operated() {
  const [cluster, intentions] = [new Standbys('postgres'), new Intentions()]
  const published: Incident[] = []
  cluster.evaluator.incidents.watch((incident) => published.push(incident))

  function announce(change: object): void {
    const status = { phase: PHASES.healthy, currentPrimary: 'n1', targetPrimary: 'n1', instanceNames: NAMES, ...change }
    const metadata = { name: 'pg', namespace: 'db', resourceVersion: '1' }
    intentions.onResource(v.parse(clusterSchema, { metadata, spec: { instances: 3 }, status }), Date.now())
  }

  function intentOf(name: string): object {
    if (name in cluster.down) {
      intentions.onFailure(name, Date.now())
      return intentions.intentOf(name, false, Date.now())
    }
    intentions.onResponse(name, true)
    return intentions.isSwitchingOver(Date.now()) ? { isSwitchingOver: true } : {}
  }

  function poll(seconds: number, change: Parameters<Standbys['pass']>[1] = {}): void {
    cluster.pass(0, change)
    for (let left = seconds; left > 0; left -= 0.5)
      cluster.pass(0.5, { says: Object.fromEntries(NAMES.map((name) => [name, intentOf(name)])) })
  }

  function promote(): void {
    announce({ currentPrimary: 'n2', targetPrimary: 'n2', phase: 'Waiting for the instances to become active' })
    poll(3, { primary: 'n2', timeline: 2n, groups: { n2: { forkedAt: bytes(1_000) } } })
  }

  function recover(): void {
    announce({ currentPrimary: cluster.primary, targetPrimary: cluster.primary })
    poll(60, { down: {} })
  }

  announce({})
  return { cluster, published, announce, poll, promote, recover }
}

test.each([0, 0.5, 1.5])('a switchover that is announced %d s after a failed poll is no incident', (seconds) => {
  const { cluster, published, announce, poll, promote, recover } = operated()
  poll(seconds, PRIMARY_DOWN)
  const opened = cluster.incidents()
  expect(opened).toHaveLength(Math.sign(seconds))
  announce(SWITCHOVER)
  poll(8)
  promote()
  recover()
  expect([cluster.cards(), cluster.notified]).toEqual([[], []])
  // Subscribers drop an incident that is part of another.
  expect(published.slice(-1)).toMatchObject(opened.map(({ id }) => ({ id, partOf: id, untilMs: expect.any(Number) })))
  cluster.restart(1_000)
  expect(cluster.cards()).toEqual([])
})

test('the restart of a standby that is announced after a failed poll is no incident', () => {
  const { cluster, announce, poll, recover } = operated()
  poll(1, { down: { n3: 'refused' } })
  expect(cluster.incidents()).toHaveLength(1)
  announce(RESTART)
  poll(20)
  recover()
  expect(cluster.cards()).toEqual([])
})

test.each([
  ['a failover at once', 0.5, FAILOVER],
  ['a failover', 5, FAILOVER],
  ['a switchover once it has paged', 2.5, SWITCHOVER],
  ['a later switchover', 10, SWITCHOVER],
])('a failure that is answered with %s stays an incident', (_answer, seconds, answer) => {
  const { cluster, announce, poll, promote, recover } = operated()
  poll(seconds, PRIMARY_DOWN)
  const [opened] = cluster.incidents()
  announce(answer)
  poll(8)
  promote()
  recover()
  expect(cluster.incidents()).toMatchObject([{ id: opened?.id, nodeIds: ['n1'] }])
})

test('a long pending time lets no later switchover withdraw a failure', () => {
  const { cluster, poll } = operated()
  const { handlers } = cluster.evaluator.health
  for (const code of ['node-failed', 'no-leader'])
    handlers['health.setRule']({
      code,
      enabled: true,
      pendingForMs: 60_000,
      resolveAfterMs: 0,
      notify: true,
      limit: null,
    })
  poll(5, PRIMARY_DOWN)
  // Other drivers mark a switchover however long its primary has been down.
  cluster.pass(1, { says: { n2: { isSwitchingOver: true } } })
  expect(cluster.incidents()).toMatchObject([{ nodeIds: ['n1'], alertIds: [] }])
})

test('an announcement withdraws no failure of another member', () => {
  const { cluster, announce, poll } = operated()
  poll(0.5, { down: { n2: 'refused' } })
  const [opened] = cluster.incidents()
  announce(RESTART)
  poll(0.5, { down: { n3: 'refused' } })
  poll(20)
  expect(cluster.incidents()).toMatchObject([{ id: opened?.id, nodeIds: ['n2'] }])
})

test.each([
  ['becomes a failover', FAILOVER, 5],
  ['does not finish', SWITCHOVER, 40],
])('a withdrawn incident hides no switchover that %s', (_what, status, seconds) => {
  const { cluster, announce, poll } = operated()
  poll(0.5, PRIMARY_DOWN)
  announce(SWITCHOVER)
  poll(2)
  expect(cluster.cards()).toEqual([])
  announce(status)
  poll(seconds)
  expect(cluster.incidents()).toMatchObject([{ untilMs: null, judgement: { writes: { state: 'stopped' } } }])
  expect(cluster.notified).toHaveLength(1)
})
