import { describe, expect, onTestFinished, test } from 'vitest'
import { value } from '../support/console'
import { ADMIN, hasNats, NAMES, Nats } from './support/nats'
import { watch, type Seen } from './support/watched'
import { expectPlansChangeNothing } from './support/planning'

const STREAM = 'APP/ORDERS'
const streamAt = ({ moment }: Seen, name: string) =>
  moment.observations.find(({ nodeId }) => nodeId === name)?.groups.find(({ groupId }) => groupId === STREAM)
const isShort = ({ derivation: { groups } }: Seen): boolean =>
  groups.length === 3 && groups.every(({ state }) => state === 'at-risk')

describe.skipIf(!hasNats())('NATS', () => {
  test('one address shows meta, stream and consumer; a replica hangs and comes back; the leader is killed', async () => {
    const cluster = await Nats.start()
    onTestFinished(() => cluster.close())
    for (let count = 0; count < 5; count += 1) await cluster.request('orders')
    const { client, clusterId, untilSeen, untilFiring, untilWell, firedSince } = await watch(cluster.target())
    const info = (at?: string) => cluster.request('$JS.API.STREAM.INFO.ORDERS', {}, { ...(at && { at }) })
    const metaLeader = async () =>
      /"leader":\s*"\w+"/.exec(await (await fetch(`http://${cluster.endpointOf('n1', 'monitoring')}/jsz`)).text())?.[0]
    await expectPlansChangeNothing(
      await watch({ ...cluster.target(), auth: { user: ADMIN, password: ADMIN } }),
      metaLeader,
    )

    await untilSeen('the values of STREAM.INFO', async (seen) => {
      const { cluster: { leader = '', replicas = [] } = {}, state } = await info()
      const lag = streamAt(seen, leader)?.peers.map(({ id, flow, lag: { entries } }) =>
        [id, flow === 'current', Number(entries)].join(),
      )
      return (
        lag?.length === 2 &&
        lag.join() ===
          replicas
            .map(({ name, current, lag: behind = 0 }) => [name, current, behind].join())
            .sort()
            .join() &&
        NAMES.every((name) => {
          const { leaderId, log } = streamAt(seen, name) ?? {}
          return (
            leaderId === leader &&
            log !== undefined &&
            'value' in log.applied &&
            Number(log.applied.value) === state?.last_seq
          )
        })
      )
    })
    const well = await untilWell()
    expect(well.derivation.groups.map(({ groupId }) => groupId).sort()).toEqual([STREAM, `${STREAM} > billing`, 'meta'])
    expect(well.sentence).toMatch(/^Writes go on\./)

    const replica = await cluster.serverThatLeadsNothing()
    await untilSeen(
      `${replica} only follows`,
      ({ derivation, moment }) =>
        derivation.state === 'quorate' &&
        moment.observations.some(
          ({ nodeId, groups }) => nodeId === replica && groups.every(({ role }) => role === 'follower'),
        ),
    )
    const pausedAtMs = Date.now()
    cluster.servers.pause(replica)
    await untilFiring('node-failed')
    expect((await untilSeen('no group can lose another', isShort)).sentence).toMatch(
      new RegExp(`cannot lose another member.*${replica} `),
    )
    expect(await firedSince(pausedAtMs)).toEqual(['node-failed'])
    // Its election timer has run out, so it starts an election when it wakes up.
    cluster.servers.resume(replica)
    await untilWell()

    // The followers wait at least 3 s before they elect another leader.
    value(await client.call('health.setRule', { clusterId, code: 'no-leader', pendingForMs: 0 }))
    const killedAtMs = Date.now()
    const { leader = '' } = (await info()).cluster ?? {}
    await cluster.servers.kill(leader)
    await untilFiring('node-failed')
    const after = await untilSeen('new leaders', isShort)
    expect(after.derivation.groups.find(({ groupId }) => groupId === STREAM)?.leader).toMatchObject({
      value: (await info(NAMES.find((name) => name !== leader))).cluster?.leader,
    })
    expect(after.sentence).toMatch(new RegExp(`^Writes go on\\..*${leader} `))
    expect(await firedSince(killedAtMs)).toEqual(['no-leader', 'node-failed'])
  })
})
