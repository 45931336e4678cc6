/** Host maintenance between real hosts, through the command line. */
import { describe, expect, test } from 'vitest'
import {
  Bed,
  canRun,
  CLUSTER,
  deploy,
  etcd,
  MEMBERS,
  PATIENCE_MS,
  patroniWith,
  postgres,
  sentinel,
  SENTINEL_PORT,
} from '../../bed'
import { BedConsole } from '../../bed/console'
import { FOLDERS } from '../../bed/engines/postgres'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { Site } from '../../bed/site'
import { until } from '../../integration/support/until'

const LONG = { timeout: 900_000 }
const patroni = patroniWith({ ttl: 20, loop_wait: 2, retry_timeout: 4 }, (db) => db.endpoints(etcd.port).split(','))

async function maintain(quorate: BedConsole, words: string, code = 0): Promise<string> {
  const reply = await quorate.cli('maintenance', ...words.split(' '))
  expect(reply.code, `${words}: ${reply.stderr}${JSON.stringify(reply.json)}`).toBe(code)
  return reply.stdout
}
const activeSilences = async (quorate: BedConsole) =>
  (await quorate.call('silences.list', {})).filter(({ untilMs }) => untilMs > Date.now())
const stateOf = async (quorate: BedConsole) => (await quorate.call('maintenance.list', {}))[0]?.state

function stackConfig([store, orders, cache]: readonly [Site, Site, Site]): object {
  const { passwordFile } = cache
  const members = (site: Site) =>
    Object.fromEntries(
      MEMBERS.flatMap((host) => site.db.namesOf(host).map((name) => [name, { service: site.serviceOf(host) }])),
    )
  const cluster = (name: string, site: Site) => ({
    name,
    address: site.db.engine.address(site.db),
    mode: 'operate',
    members: members(site),
  })
  const sentinels = MEMBERS.map((host) => [
    cache.db.endpoint(host, SENTINEL_PORT),
    { service: { host, stop: '/run/service stop redis-sentinel', start: '/run/service start redis-sentinel' } },
  ])
  return {
    clusters: [
      { ...cluster('orders', orders), dbUser: 'quorate', dbPasswordFile: passwordFile, dependsOn: 'store' },
      cluster('store', store),
      {
        ...cluster('cache', cache),
        user: 'quorate',
        passwordFile,
        operator: { user: 'quorate-operator', passwordFile },
        members: { ...members(cache), ...Object.fromEntries(sentinels) },
      },
    ],
    // All hosts share this machine's processors. The slot's alert would otherwise take half an hour.
    rules: { 'host-cpu': { enabled: false }, 'postgres.slot-inactive': { pendingFor: '5s' } },
    receivers: [{ name: 'pager', kind: 'command', command: ['sh', '-c', '{ cat; echo; } >>/run/data/pages'] }],
  }
}

describe.skipIf(!canRun(etcd, patroni, sentinel)).concurrent('maintenance', () => {
  test('three scripts at once reboot three hosts in turn', LONG, async () => {
    const bed = await Bed.start([...MEMBERS, 'app', 'console'])
    await using store = new Site(bed, etcd)
    await using orders = new Site(bed, { ...patroni, serviceOptions: FOLDERS })
    await using cache = new Site(bed, REPAIRABLE.sentinel)
    const sites = [store, orders, cache] as const
    await Promise.all([store, cache].map(({ db }) => db.engine.start(db, () => [])))
    await patroni.start(orders.db, () => [])
    const quorate = new BedConsole(bed, 'console', stackConfig(sites))
    quorate.host.write('pages', '')
    await quorate.start()
    await until('healthy clusters', PATIENCE_MS, async () => (await quorate.cli('status')).code === 0)
    const writers = await Promise.all(sites.map((site) => site.startWriter()))

    const turns: string[] = []
    await Promise.all(
      MEMBERS.map(async (name) => {
        const host = bed.host(name)
        // Those of n2 crash with their host.
        await maintain(quorate, `start ${name} --wait --yes${name === 'n2' ? '' : ' --stop'}`)
        turns.push(name)
        expect([...host.services].filter((each) => each !== 'sshd' && host.runs(each))).toHaveLength(
          name === 'n2' ? 4 : 0,
        )
        for (const other of MEMBERS.filter((each) => each !== name).map((each) => bed.host(each)))
          expect([...other.services].filter((each) => !other.runs(each))).toEqual([])
        await host.kill()
        const ended = maintain(quorate, `end ${name}`)
        const dueAtMs = Date.now() + 15_000
        await until('its alerts to be due', PATIENCE_MS, async () => {
          const clusters = await quorate.call('clusters.list', {})
          const views = await Promise.all(clusters.map(({ id }) => quorate.call('clusters.view', { clusterId: id })))
          return views.every(({ moment }) =>
            moment.observations.some((each) => each.plannedStop && each.atMs > dueAtMs),
          )
        })
        await Promise.all(writers.map((each) => each.untilWriting()))
        // Those of n3 start with their host.
        await (name === 'n3' ? host.boot() : host.start('sshd'))
        await ended
      }),
    )

    const reports = await Promise.all(writers.map((each) => each.finish()))
    console.info(turns.join(), JSON.stringify(reports))
    expect(reports).toMatchObject(sites.map(() => ({ lost: 0 })))
    expect(quorate.host.read('pages')).toBe('')
    expect(await activeSilences(quorate)).toEqual([])
    expect((await quorate.cli('status')).code).toBe(0)
  })

  test('a reservation outlasts a takeover and its time, until it is forced', LONG, async () => {
    await using site = await deploy(etcd, { consoles: 2, hasRoute: false })
    const [first, second] = site.consoles as [BedConsole, BedConsole]
    await maintain(first, 'start nowhere --yes', 2)
    await maintain(first, 'start n2 --confirm no-such-cluster', 2)
    expect(await maintain(second, 'start n2 --yes', 1)).toContain('standby')
    const replies = await Promise.all(['n2', 'n3'].map((host) => first.cli('maintenance', 'start', host, '--yes')))
    expect(replies.map(({ code }) => code).sort(), JSON.stringify(replies)).toEqual([0, 1])
    const [host, other] = replies[0]?.code === 0 ? ['n2', 'n3'] : ['n3', 'n2']

    await first.host.kill('quorate')
    await until('the takeover', PATIENCE_MS, async () => (await second.call('system.status', {})).ha?.role === 'active')
    expect(await activeSilences(second)).toMatchObject([{ members: [host] }])
    for (const words of [`restart ${other}`, `stop ${other}`, `remove ${other}`, `switchover --to ${host}`]) {
      const { plan } = await second.cli('plan', CLUSTER, ...words.split(' '))
      const code = expect.stringMatching(/reservations-honoured|successor-stays/)
      expect(plan.conditions, words).toContainEqual(expect.objectContaining({ code, status: 'not-met' }))
    }
    await maintain(second, `start ${site.bed.host(host).address} --yes --for 5s`)
    await site.bed.host(host).kill()
    await until('the alert', PATIENCE_MS, async () =>
      (await second.alerts()).some(({ code }) => code === 'maintenance-overdue'),
    )
    expect(await activeSilences(second)).toEqual([])
    expect(await maintain(second, `end ${host} --timeout 2s`, 6)).toContain('--force')
    expect(await maintain(second, `start ${other} --yes`, 1)).toContain(`maintenance on ${host}`)
    await maintain(second, `end ${host} --force`)
    await maintain(second, `end ${host}`)
    expect(await stateOf(second)).toBe('released')
  })

  test('over HTTP, one approval covers the way out and the way back', LONG, async () => {
    await using site = await deploy(etcd, { hasRoute: false, cluster: { critical: true, approval: true } })
    const { quorate } = site
    const { token } = await quorate.call('tokens.create', {
      name: 'patcher',
      role: 'operator',
      clusters: null,
      expiresAtMs: null,
    })
    const url = `${/http:\/\/127\.0\.0\.1:\d+/.exec(quorate.log())?.[0]}/api/v1/maintenance`
    const request = async (path: string, body?: object): Promise<unknown> =>
      JSON.parse(
        await quorate.host.run(
          `curl -s -H 'Authorization: Bearer ${token}' ${url}${path} ${body ? `--json '${JSON.stringify(body)}'` : ''}`,
        ),
      )
    const outcome = async (): Promise<unknown> => {
      await until('its last step', PATIENCE_MS, async () => !(await stateOf(quorate))?.endsWith('ing'))
      return request('/n1')
    }
    const start = { host: 'n1', stop: true, confirm: [CLUSTER] }
    expect(await request('', start)).toMatchObject({ error: { code: 'approval-needed' } })
    await quorate.call('approvals.approve', { id: (await quorate.call('approvals.list', {}))[0]?.id ?? '' })
    expect(await request('', start)).toMatchObject({ maintenance: { state: 'starting' } })
    expect(await outcome()).toMatchObject({ maintenance: { failure: null, isSafeToReboot: true } })
    expect(site.bed.host('n1').runs('etcd')).toBe(false)
    await request('/n1/end', {})
    expect(await outcome()).toMatchObject({ maintenance: { failure: null, state: 'released' } })
    expect(await request('', start)).toMatchObject({ error: { code: 'approval-needed' } })
  })

  test('vetoes and waivers apply, and a start that a crash has cut short can be repeated', LONG, async () => {
    const functions = [{ name: 'freeze', on: ['operation.before'], command: ['test', '!', '-e', '/run/data/frozen'] }]
    await using site = await deploy(postgres, { cluster: { critical: true }, config: { functions } })
    const { quorate } = site
    const writers = await site.startWriters()
    expect(await maintain(quorate, 'start app --yes', 1)).toContain('--waive proxy-elsewhere')
    expect(await maintain(quorate, 'start console --yes', 1)).toContain('--waive console-elsewhere')
    expect(await maintain(quorate, 'start n2 --yes', 1)).toContain('confirmation-needed')
    quorate.host.write('frozen', '')
    expect(await maintain(quorate, 'start n2 --confirm db', 6)).toContain('vetoed')
    expect(await stateOf(quorate)).toBe('released')
    await quorate.host.run('rm frozen')

    await quorate.succeed('route', 'add', CLUSTER, '--to', 'replica', '--host', 'app', '--listen', '7001')
    await maintain(quorate, 'start n2 --confirm db')
    expect(await quorate.routedTo('db-replica')).toEqual(['n3'])
    expect(await maintain(quorate, 'start n1 --confirm db --stop', 1)).toContain(
      'db-replica would have no member to send traffic to',
    )
    quorate.atStep({ phase: 'after', stepId: 'promote' }, () => quorate.host.kill('quorate'))
    await maintain(quorate, 'start n1 --confirm db --stop --waive routes-keep-member', 8)
    await quorate.start()
    expect(await stateOf(quorate)).toBe('failed')
    await maintain(quorate, 'start n1 --confirm db --stop')
    expect(await site.db.primary()).toBe('n3')
    await maintain(quorate, 'start n3 --confirm db', 1)
    for (const host of ['n1', 'n2']) await maintain(quorate, `end ${host}`)
    expect(site.bed.host('n1').runs(postgres.service)).toBe(true)
    expect(await writers.finish()).toMatchObject({ routed: { lost: 0 }, direct: { lost: 0 } })
  })
})
