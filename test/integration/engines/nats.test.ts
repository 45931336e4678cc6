import { describe, expect, onTestFinished, test } from 'vitest'
import { hasNats, NAMES, Nats } from './support/nats'
import { watch, type Seen } from './support/watched'

const STREAM = 'APP/ORDERS'
const streamAt = ({ moment }: Seen, name: string) => moment.observations.find(({ nodeId }) => nodeId === name)?.groups.find(({ groupId }) => groupId === STREAM)
const isShort = ({ derivation: { groups } }: Seen): boolean => groups.length === 3 && groups.every(({ state }) => state === 'at-risk')
/** An election takes seconds, and a server that comes back may cause one. */
const withoutElections = (codes: readonly string[]): string[] => codes.filter((code) => code !== 'no-leader')

describe.skipIf(!hasNats())('NATS', () => {
  test('one address shows meta, stream and consumer; a replica hangs and comes back; the leader is killed', async () => {
    const cluster = await Nats.start()
    onTestFinished(() => cluster.close())
    for (let count = 0; count < 5; count += 1) await cluster.request('orders')
    const { untilSeen, untilFiring, untilWell, firedSince } = await watch(cluster.target())
    const info = (at?: string) => cluster.request('$JS.API.STREAM.INFO.ORDERS', {}, { ...(at && { at }) })

    await untilSeen('the values of STREAM.INFO', async (seen) => {
      const { cluster: { leader = '', replicas = [] } = {}, state } = await info()
      const lag = streamAt(seen, leader)?.peers.map(({ id, flow, lag: { entries } }) => [id, flow === 'current', Number(entries)].join())
      return lag?.length === 2 && lag.join() === replicas.map(({ name, current, lag: behind = 0 }) => [name, current, behind].join()).sort().join() && NAMES.every((name) => {
        const { leaderId, log } = streamAt(seen, name) ?? {}
        return leaderId === leader && log !== undefined && 'value' in log.applied && Number(log.applied.value) === state?.last_seq
      })
    })
    const well = await untilWell()
    expect(well.derivation.groups.map(({ groupId }) => groupId).sort()).toEqual([STREAM, `${STREAM} > billing`, 'meta'])
    expect(well.sentence).toMatch(/^Writes go on\./)

    const leads = (name: string): number => well.derivation.groups.filter(({ leader }) => 'value' in leader && leader.value === name).length
    const [replica = ''] = NAMES.filter((name) => streamAt(well, name)?.role === 'follower').sort((one, other) => leads(one) - leads(other))
    const pausedAtMs = Date.now()
    cluster.servers.pause(replica)
    await untilFiring('node-failed')
    expect((await untilSeen('no group can lose another', isShort)).sentence).toMatch(new RegExp(`cannot lose another member.*${replica} `))
    cluster.servers.resume(replica)
    await untilWell()
    expect(withoutElections(await firedSince(pausedAtMs))).toEqual(['node-failed'])

    const killedAtMs = Date.now()
    const { leader = '' } = (await info()).cluster ?? {}
    await cluster.servers.kill(leader)
    await untilFiring('node-failed')
    const after = await untilSeen('new leaders', isShort)
    expect(after.derivation.groups.find(({ groupId }) => groupId === STREAM)?.leader).toMatchObject({ value: (await info(NAMES.find((name) => name !== leader))).cluster?.leader })
    expect(after.sentence).toMatch(new RegExp(`^Writes go on\\..*${leader} `))
    expect(withoutElections(await firedSince(killedAtMs))).toEqual(['node-failed'])
  })
})
