/** A real HAProxy that chooses its primary itself, among mocks of Redis and its sentinels. */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { describe, expect, onTestFinished, test } from 'vitest'
import { present } from '#core/base'
import { authorityCheck, roleCheck } from '#console/engines/drivers/redis/role-check'
import { newMembership } from '#console/engines/polling/membership'
import { LOCAL_HOST, type PrimaryChecks } from '#console/traffic/routes'
import { Reconciler } from '#console/traffic/routes/reconciler'
import { isAlive } from './support/alive'
import { localhostCertificate } from './support/certificate'
import { temporaryFolder } from './support/folders'
import { dial, freeAddress, haproxyInstalled, reapProxiesIn } from './support/proxies'
import { until } from './support/until'

const PATIENCE_MS = 10_000
const CLAIM = 'role:master\r\n'
const DENIAL = 'role:slave\r\n'
const MASTER = 'shop-"1"'
const PEM = localhostCertificate()
const TLS = { ca: PEM.cert, certificate: PEM.cert, key: PEM.key, serverName: 'localhost' }

const entry = (fields: Readonly<Record<string, string | number>>): string =>
  Object.entries({ ...fields, 'parallel-syncs': 1 })
    .flat()
    .reduce<string>((text, word) => `${text}$${String(word).length}\r\n${word}\r\n`, '*10\r\n')

/** Answers `who` with its address, and a check with `reply`. */
async function startMock(hasTls: boolean) {
  const address = await freeAddress()
  const mock = { address, reply: CLAIM, asked: 0, logins: 0, handshakeMs: 0 }
  const serve = (socket: Socket): void =>
    void socket
      .on('error', () => undefined)
      .on('data', (bytes) => {
        if (String(bytes) === 'who') return void socket.write(address)
        mock.asked++
        if (bytes.includes('sesame')) mock.logins++
        if (mock.reply === '') socket.destroy()
        else socket.write(mock.reply)
      })
  const secure = createTlsServer({ ...PEM, ca: PEM.cert, requestCert: true }, serve)
  const server = createServer((socket) => {
    socket.on('error', () => undefined)
    socket.once('data', (first) => {
      socket.pause().unshift(first)
      if (hasTls && String(first) !== 'who') setTimeout(() => secure.emit('connection', socket), mock.handshakeMs)
      else serve(socket.resume())
    })
  })
  await once(server.listen(Number(address.split(':')[1]), '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return mock
}
type Mock = Awaited<ReturnType<typeof startMock>>

function announce(sentinels: readonly Mock[], { address }: Pick<Mock, 'address'>, epoch: number, more = {}): void {
  const [ip = '', port = ''] = address.split(':')
  const other = entry({ name: 'other', ip, port: 1, 'config-epoch': 99 })
  for (const each of sentinels)
    each.reply = `*2\r\n${other}${entry({ name: MASTER, ip, port, ...more, 'config-epoch': epoch })}# CPU\r\n`
}

/** Resolves once the proxy has acted on what these reply now. */
async function untilAsked(mocks: readonly Mock[]): Promise<void> {
  for (const each of mocks) each.asked = 0
  await until('further checks', PATIENCE_MS, () => mocks.every(({ asked }) => asked > 2))
}

const who = (socket: Socket): Promise<string> =>
  new Promise((resolve) => {
    if (socket.closed) return resolve('')
    socket.once('data', (bytes) => resolve(String(bytes))).once('close', () => resolve(''))
    socket.write('who')
  })

/** Both members claim the role. Nothing acts as a console but the calls of `sync`. */
async function setUp({
  tls = null,
  watchers = 3,
  route = {},
}: { tls?: PrimaryChecks['tls']; watchers?: number; route?: object } = {}) {
  const [folder, listen] = [temporaryFolder(), await freeAddress()]
  reapProxiesIn(folder)
  const [first, second] = [await startMock(tls !== null), await startMock(tls !== null)]
  const sentinels: Mock[] = []
  while (sentinels.length < watchers) sentinels.push(await startMock(tls !== null))
  announce(sentinels, first, 1)
  const memberOf = ({ address }: Mock) => ({ id: address, name: address, address, endpoint: address, addresses: [] })
  const access = { auth: { user: 'quorate', password: 'sesame' }, tls, tunnel: null, options: {} }
  const members = sentinels.map((each) => ({ ...memberOf(each), voter: true, notes: { master: MASTER } }))
  const checks = {
    role: roleCheck(access),
    authority: authorityCheck(access, { ...newMembership([]), members }),
    tls,
    members: new Map([first, second, ...sentinels].map((each) => [each.address, memberOf(each)])),
  }
  const view = { primary: first, isStale: false, isAbandoned: false, epoch: undefined as string | undefined, key: '' }
  const reconciler = new Reconciler({ name: 'db', clusterId: 'db', to: 'primary', listen, ...route }, `${folder}/db`, {
    hostAt: () => LOCAL_HOST,
    resolve: () => ({
      destinations: [memberOf(view.primary)],
      others: [{ ...memberOf(view.primary === first ? second : first), isAbandoned: view.isAbandoned }],
      reasons: [{ key: view.key, parameters: {} }],
      isStale: view.isStale,
      epoch: view.epoch,
    }),
    checkOf: () => 'connect',
    primaryChecksOf: () => checks,
    witness: () => undefined,
    isDraining: () => false,
    authority: () => 'run',
    onEvent: () => undefined,
  })
  const target = (): Promise<string> => {
    const socket = dial(listen)
    return who(socket).finally(() => socket.destroy())
  }
  return {
    ...{ first, second, sentinels, listen, reconciler, target },
    async sync(change: Partial<typeof view> = {}) {
      Object.assign(view, change)
      await reconciler.sync()
      expect(reconciler.status().problem).toBeNull()
      return reconciler.status()
    },
    async session(): Promise<Socket> {
      const socket = dial(listen)
      expect(await who(socket)).not.toBe('')
      return socket
    },
    reload: async () => reconciler.haproxy.reload(present(await reconciler.haproxy.inspect(), 'it runs')),
    untilAt: (address: string) => until(`"${address}"`, PATIENCE_MS, async () => (await target()) === address),
  }
}

const untilClosed = (...sockets: readonly Socket[]) =>
  until('the sessions to close', PATIENCE_MS, () => sockets.every(({ closed }) => closed))

describe.skipIf(!haproxyInstalled())('a steered proxy', () => {
  test.for([null, TLS])('follows a majority, against the console, and never returns (%#)', async (tls) => {
    const { first, second, sentinels, reconciler, sync, session, reload, target, untilAt } = await setUp({ tls })
    expect(await sync()).toMatchObject({ state: 'serving', failover: 'watchers' })
    const [ofFormerWorker, { workerPid, masterPid }] = [await session(), present(reconciler.state, 'it runs')]
    await reload()
    const ofCurrentWorker = await session()

    announce(sentinels.slice(0, 1), second, 2)
    await untilAsked(sentinels)
    await sync({ primary: second, isAbandoned: true })
    expect([await target(), await who(ofFormerWorker)]).toEqual([first.address, first.address])

    announce(sentinels.slice(1, 2), first, 2, { 'failover-state': 'reconf_slaves' })
    await untilAt(second.address)
    await untilClosed(ofFormerWorker, ofCurrentWorker)
    await until('the former worker to exit', PATIENCE_MS, () => !isAlive(workerPid))
    expect(await sync({ primary: first, isAbandoned: false })).toMatchObject({ reasons: [{ key: 'route.named' }] })
    expect([await target(), reconciler.fault]).toEqual([second.address, null])

    const kept = await session()
    for (const each of sentinels.slice(0, 2)) each.reply = ''
    await reload()
    expect(await target()).toBe(second.address)
    await untilAsked(sentinels)
    await sync()
    await untilAsked(sentinels)
    expect(await sync()).toMatchObject({ failover: 'authority-unheard' })
    expect([await target(), await who(kept)]).toEqual([second.address, second.address])

    process.kill(masterPid, 'SIGKILL')
    await untilClosed(kept)
    announce(sentinels, first, 1)
    await sync({ isStale: true })
    await untilAsked(sentinels)
    expect(await target()).toBe(second.address)
    announce(sentinels, first, 3)
    await untilAt(first.address)
  })

  test('takes a current answer while the authority is silent, and leaves a member for an unknown one', async () => {
    const { first, second, sentinels, reconciler, sync, target, untilAt } = await setUp()
    await sync()
    for (const each of sentinels) each.reply = ''
    await untilAsked(sentinels)
    await sync({ primary: second, isStale: true })
    expect(await target()).toBe(first.address)
    await sync({ isStale: false })
    expect(await target()).toBe(second.address)
    announce(sentinels, first, 1)
    await untilAt(first.address)
    announce(sentinels, { address: await freeAddress() }, 2)
    await untilAt('')
    await sync({ primary: first })
    expect(reconciler.fault).toEqual({ name: 'db', kind: 'empty' })
  })

  test('sends no login to a certificate that it cannot verify, and then follows the console', async () => {
    const { first, second, sentinels, sync, target } = await setUp({ tls: { ...TLS, serverName: 'other' } })
    expect(await sync()).toMatchObject({ state: 'serving', failover: 'authority-unheard' })
    await sync({ primary: second })
    expect(await target()).toBe(second.address)
    expect([first, second, ...sentinels].map(({ logins }) => logins)).toEqual([0, 0, 0, 0, 0])
  })

  test.for([false, true])('gets the client key on another host only if the route allows it (%s)', async (copyKey) => {
    const { reconciler, sync } = await setUp({ tls: TLS, route: { host: 'app', copyKey } })
    const { failover } = await sync()
    const search = spawnSync('grep', ['-rq', 'PRIVATE KEY', path.dirname(reconciler.haproxy.file)])
    expect([search.status === 0, failover !== 'no-key']).toEqual([copyKey, copyKey])
  })

  test('closes sessions on a denial, and not on slow or failed checks', async () => {
    const { first, second, sync, session, target, untilAt } = await setUp({ tls: TLS, watchers: 0 })
    expect(await sync()).toMatchObject({ state: 'serving', failover: 'no-authority' })
    const open = await session()
    Object.assign(first, { reply: '', handshakeMs: 250 })
    await untilAsked([first])
    expect(await who(open)).toBe(first.address)
    first.reply = DENIAL
    await untilClosed(open)
    expect([await target(), second.asked]).toEqual(['', 0])
    expect(await sync()).toMatchObject({ state: 'empty', targets: [{ problem: 'it is not the primary' }] })
    first.reply = CLAIM
    await untilAt(first.address)
  })

  test('replaces a proxy without steering, and drops no connection', async () => {
    const { first, second, sentinels, listen, reconciler, sync, session, target, untilAt } = await setUp()
    await reconciler.haproxy.write(`global\n description 0123\n noreuseport\n maxconn 8000\n no strict-limits
      frontend route\n bind ${listen}\n default_backend main
      backend main\n server ${first.address} ${first.address} weight 100 check\n`)
    const { masterPid } = await reconciler.haproxy.start(listen)
    const [open, targets, upgrade] = [await session(), new Set<string>(), { isDone: false }]
    const synced = sync().finally(() => (upgrade.isDone = true))
    while (!upgrade.isDone) targets.add(await target())
    expect((await synced).proxy?.pid).toBe(masterPid)
    expect([...targets, await who(open)]).toEqual([first.address, first.address])
    announce(sentinels, second, 2)
    await untilAt(second.address)
    await sync()
    await untilClosed(open)
  })
})

/** The sentinels have moved the proxy to `second` in epoch 5, and `first` has rejoined. */
async function afterFailover() {
  const proxy = await setUp()
  const { first, second, sentinels } = proxy
  const settle = () => untilAsked([first, second, ...sentinels])
  await proxy.sync()
  announce(sentinels, second, 5)
  await proxy.untilAt(second.address)
  first.reply = DENIAL
  await settle()
  return { ...proxy, settle }
}

describe.skipIf(!haproxyInstalled())('a steered proxy whose sentinels have lost their epochs', () => {
  test('keeps its primary and its sessions, also through a reload and a restart, and says why', async () => {
    const { first, second, sentinels, reconciler, sync, session, reload, target, settle } = await afterFailover()
    const open = await session()
    for (const [reply, epoch] of [
      [DENIAL, 0],
      [DENIAL, 6],
      [CLAIM, 5],
      [CLAIM, 0],
    ] as const) {
      announce(sentinels, first, 0)
      await settle()
      first.reply = reply
      await settle()
      announce(sentinels, first, epoch)
      await reload()
      await settle()
      expect([await target(), await who(open)], `${reply} ${epoch}`).toEqual([second.address, second.address])
    }
    // A console that has missed the failover agrees with the sentinels.
    expect(await sync({ epoch: '0' })).toMatchObject({
      state: 'serving',
      reasons: [{ key: 'route.ignored', parameters: { name: second.address, named: first.address } }],
    })
    second.reply = ''
    await settle()
    await sync()
    expect(await who(open)).toBe(second.address)

    second.reply = CLAIM
    process.kill(present(reconciler.state, 'it runs').masterPid, 'SIGKILL')
    await untilClosed(open)
    await sync()
    await settle()
    expect(await target()).toBe(second.address)
  })

  test('follows their next failover once they have named its primary again', async () => {
    const { first, second, sentinels, reload, untilAt, settle } = await afterFailover()
    announce(sentinels, second, 0)
    await settle()
    await reload()
    first.reply = CLAIM
    announce(sentinels, first, 1)
    await untilAt(first.address)
  })

  test('follows them into a rebuilt cluster, once its member denies the role', async () => {
    const { first, second, sentinels, sync, untilAt } = await afterFailover()
    announce(sentinels, first, 0)
    second.reply = DENIAL
    await untilAt('')
    expect(await sync({ primary: second, isStale: true })).toMatchObject({ reasons: [{ key: 'route.nowhere' }] })
    first.reply = CLAIM
    await untilAt(first.address)
  })

  test('follows them once the console has replaced its member', async () => {
    const { first, sentinels, sync, target, settle } = await afterFailover()
    announce(sentinels, first, 0)
    first.reply = CLAIM
    await settle()
    await sync({ epoch: '0', isAbandoned: true })
    expect(await target()).toBe(first.address)
  })

  test.for([false, true])('starts at the later epoch that the console knows (it ran before: %s)', async (hasRun) => {
    const { first, second, sentinels, reconciler, sync, session, target } = await setUp()
    if (hasRun) {
      await sync()
      const open = await session()
      process.kill(present(reconciler.state, 'it runs').masterPid, 'SIGKILL')
      await untilClosed(open)
    }
    await sync({ primary: second, epoch: '5', isStale: true })
    await untilAsked([first, second, ...sentinels])
    expect(await target()).toBe(second.address)
  })

  test('that 6c0e9b00 started, and that has followed them to a replica, gets the script of today', async () => {
    const { first, second, sentinels, reconciler, sync, reload, untilAt, settle } = await afterFailover()
    const { file } = reconciler.haproxy
    const script = path.join(path.dirname(file), 'steering.lua')
    const released = readFileSync(new URL('./data/6c0e9b00.steering.lua', import.meta.url), 'utf8')
    writeFileSync(script, `${readFileSync(script, 'utf8').split('\n')[0]}\n${released}`)
    writeFileSync(file, readFileSync(file, 'utf8').replace(/(description \w+) \w+/, '$1 released'))
    const { masterPid } = await reload()
    await settle()
    announce(sentinels, first, 0)
    await untilAt('')
    const view = { primary: second, epoch: '5', isStale: true, key: 'resolve.primary.outdated' }
    await until('the route to serve', PATIENCE_MS, async () => (await sync(view)).state === 'serving')
    await untilAt(second.address)
    expect(reconciler.state?.masterPid).toBe(masterPid)
  })
})
