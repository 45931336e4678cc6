/** etcd and Redis Cluster that do not form, on three hosts: each is explained by `diagnose` and by a watching console. */
import { describe, it, type ExpectStatic } from 'vitest'
import { Bed, canRun, CLUSTER, etcd, MEMBERS, PATIENCE_MS, redis } from '../../bed'
import { BedConsole } from '../../bed/console'
import { until } from '../../integration/support/until'
import { serveEtcd } from '../../recipes/etcd'

interface Explanation {
  readonly kind: string
  /** What the cause must name. */
  readonly values: readonly string[]
  readonly step: string
}

const startBed = (): Promise<Bed> => Bed.start([...MEMBERS, 'console'])
const addressOf = (bed: Bed, scheme: string, port: number): string =>
  `${scheme}://${MEMBERS.map((name) => `${bed.host(name).address}:${port}`).join()}`

const openIncidents = (quorate: BedConsole) =>
  quorate.call('incidents.list', { clusterId: null, fromMs: Date.now(), toMs: null, limit: 9 })

/** Returns the console, which goes on watching. */
async function expectExplained(expect: ExpectStatic, bed: Bed, address: string, { kind, values, step }: Explanation) {
  const quorate = new BedConsole(bed, 'console', {})
  const names = (cause: unknown): boolean =>
    [kind, ...values].every((each) => JSON.stringify(cause ?? '').includes(each))
  const { json, stdout } = await quorate.cli('diagnose', address, '--hosts', MEMBERS.join())
  expect
    .soft(json['incidents'], stdout)
    .toContainEqual(
      expect.objectContaining({
        rootCause: expect.toSatisfy(names),
        nextStep: expect.objectContaining({ code: step }),
      }),
    )

  await quorate.start()
  await quorate.succeed('cluster', 'attach', address, CLUSTER, '--allow-down')
  await quorate.succeed('cluster', 'service', CLUSTER, '--detect', '--yes')
  let seen: unknown
  const isExplained = async (): Promise<boolean> => {
    const judgements = (await openIncidents(quorate)).map(({ judgement }) => judgement)
    seen = judgements.map(({ title, cause, nextStep }) => ({ title, cause, nextStep }))
    return judgements.some(({ cause, nextStep }) => names(cause) && nextStep?.code === step)
  }
  await until('the cause', PATIENCE_MS / 2, isExplained, () => JSON.stringify(seen))
  return quorate
}

describe.runIf(canRun(etcd)).concurrent('etcd', () => {
  type Member = Parameters<typeof serveEtcd>[1]

  const peerUrl = (bed: Bed, name: string, port = 2380): string => `http://${bed.host(name).address}:${port}`
  const peersOf = (bed: Bed, names: readonly string[] = MEMBERS) =>
    Object.fromEntries(names.map((name) => [name, peerUrl(bed, name)]))

  async function serveAll(bed: Bed, changesOf: (name: string) => Partial<Member>): Promise<string> {
    for (const name of MEMBERS) {
      const host = bed.host(name)
      const member = { clientUrl: `http://${host.address}:2379`, peers: peersOf(bed), flags: [], ...changesOf(name) }
      await serveEtcd(host.place('etcd'), member)
    }
    return addressOf(bed, 'etcd', 2379)
  }

  it('listens for peers on loopback', async ({ expect }) => {
    await using bed = await startBed()
    const address = await serveAll(bed, () => ({ listenPeerUrl: 'http://127.0.0.1:2380' }))
    const values = ['10.77.0.1:2380', '127.0.0.1:2380']
    await expectExplained(expect, bed, address, { kind: 'join-not-listening', values, step: 'listen-on-advertised' })
  })

  it('has three tokens', async ({ expect }) => {
    await using bed = await startBed()
    const address = await serveAll(bed, (name) => ({ flags: ['--initial-cluster-token', `shop-${name}`] }))
    const values = ['shop-n1', 'shop-n2']
    await expectExplained(expect, bed, address, { kind: 'join-identity', values, step: 'match-identity' })
  })

  it('has a wrong port in one list', async ({ expect }) => {
    await using bed = await startBed()
    const wrong = { ...peersOf(bed), n1: peerUrl(bed, 'n1', 2381) }
    const address = await serveAll(bed, (name) => (name === 'n3' ? { peers: wrong } : {}))
    const values = ['10.77.0.1:2381', '10.77.0.1:2380']
    await expectExplained(expect, bed, address, { kind: 'join-wrong-address', values, step: 'correct-peers' })
  })

  it('gets a member that was not added first', async ({ expect }) => {
    await using bed = await startBed()
    const address = await serveAll(bed, (name) => (name === 'n3' ? {} : { peers: peersOf(bed, ['n1', 'n2']) }))
    const values = ['10.77.0.2:2380, 10.77.0.3:2380']
    await expectExplained(expect, bed, address, { kind: 'join-peers-differ', values, step: 'correct-peers' })
  })

  it('has its peer port behind a firewall, until that is opened', async ({ expect }) => {
    await using bed = await startBed()
    await bed.drop(['n1', 'n2'], 'n3', { port: 2380 })
    await bed.drop('n3', ['n1', 'n2'], { port: 2380 })
    const address = await serveAll(bed, () => ({}))
    const explanation = { kind: 'join-unreachable', values: [':2380'], step: 'open-port' }
    const quorate = await expectExplained(expect, bed, address, explanation)
    await bed.heal()
    await until('the end of the incident', PATIENCE_MS, async () => (await openIncidents(quorate)).length === 0)
    const past = await quorate.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 9 })
    expect(past.map(({ judgement }) => judgement.cause?.kind)).toContain(explanation.kind)
  })
})

describe.runIf(canRun(redis)).concurrent('Redis Cluster', () => {
  /** Does what `redis-cli --cluster create` does before it waits for ever. */
  async function create(bed: Bed, settings: readonly string[]): Promise<string> {
    const shared = ['protected-mode no', 'cluster-enabled yes', 'logfile redis.log', ...settings]
    for (const [at, name] of MEMBERS.entries()) {
      const host = bed.host(name)
      host.write('redis.conf', shared.join('\n'))
      await host.serve('redis', ['redis-server', 'redis.conf'])
      await until('Redis', PATIENCE_MS, async () => (await host.exec(['redis-cli', 'ping'])).stdout.includes('PONG'))
      await host.run(`redis-cli cluster addslots $(seq ${at * 5_462} ${Math.min(at * 5_462 + 5_461, 16_383)})`)
      if (at > 0) await host.run(`redis-cli cluster meet ${bed.host('n1').address} 6379`)
    }
    return addressOf(bed, 'redis', 6379)
  }

  it('announces loopback', async ({ expect }) => {
    await using bed = await startBed()
    const address = await create(bed, ['cluster-announce-ip 127.0.0.1'])
    const values = ['127.0.0.1:16379']
    await expectExplained(expect, bed, address, { kind: 'join-loopback', values, step: 'correct-advertised-address' })
  })

  it('has its bus port behind a firewall', async ({ expect }) => {
    await using bed = await startBed()
    await bed.drop(['n2', 'n3'], 'n1', { port: 16_379 })
    // A node gives up a handshake after this time, and no connection hangs from then on.
    const address = await create(bed, ['cluster-node-timeout 600000'])
    const values = ['10.77.0.1:16379']
    await expectExplained(expect, bed, address, { kind: 'join-unreachable', values, step: 'open-port' })
  })
})
