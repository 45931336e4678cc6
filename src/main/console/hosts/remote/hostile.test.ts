/**
 * The console and a keeper, each against an end that sends damaged frames or goes away. KEEPER_FRAMES sets how many
 * frames each end gets.
 */
import { Duplex } from 'node:stream'
import { expect, it, onTestFinished } from 'vitest'
import { value } from '#test/integration/support/console'
import { ok, seededRandom } from '#core/base'
import { parseFromAgent, parseToAgent, type FromAgent } from '#contract/agent'
import { hostDaemonContract } from '#contract/host-daemon'
import { socketChannel } from '#wire/channel'
import { serveChannel } from '#wire/serve'
import type { Agent, Folder, Host } from '../host'
import { HostDaemon } from './daemon'
import { daemonChannel, LineReader } from './line-reader'
import { RemoteHost } from './remote-host'

const FRAMES = Number(process.env['KEEPER_FRAMES'] ?? 2_000)
const FRAMES_PER_LINK = 20
const PATIENT = { timeout: 60_000 + FRAMES }
const PROGRAM = '0123456789abcdef'
const MEMBER = { name: 'west/n1', pid: 7 }
const CONTROL = { kind: 'control', id: 1, control: { kind: 'transfer-leadership', to: null } } as const
const ODD: readonly unknown[] = [
  null,
  true,
  -1,
  0,
  0.5,
  1e308,
  '',
  '..',
  '../../etc',
  '/etc',
  'a\0b',
  'constructor',
  'x'.repeat(300),
  [],
  [[]],
  {},
  { $bigint: '1' },
  { $bytes: '00' },
  JSON.parse('{"__proto__":{"polluted":true}}'),
]

const random = seededRandom(FRAMES)
const pick = <Item>(items: readonly Item[]): Item => items[random.integer(0, items.length)] as Item
const ignore = (): void => undefined
const settled = (): Promise<unknown> => new Promise(setImmediate)

/** Replaces some values, at any depth, and adds unknown fields. */
function damaged(good: unknown): unknown {
  if (random.next() < 0.06) return pick(ODD)
  if (typeof good !== 'object' || good === null) return good
  return Array.isArray(good)
    ? good.map(damaged)
    : { later: pick(ODD), ...Object.fromEntries(Object.entries(good).map(([key, each]) => [key, damaged(each)])) }
}

/** A few frames are also cut short. */
function frameOf(good: unknown): string {
  const text = JSON.stringify(damaged(good))
  return `${random.next() < 0.005 ? text.slice(0, random.integer(0, text.length)) : text}\n`
}

interface Sent {
  readonly t: string
  readonly id: number
  readonly name?: string
}

/** A stream whose other end is the test. */
class Link extends Duplex {
  readonly sent: Sent[] = []
  override _read = ignore
  override _write(line: Buffer, _encoding: string, done: () => void): void {
    this.sent.push(JSON.parse(line.toString()) as Sent)
    done()
  }

  say(message: unknown): void {
    this.push(`${JSON.stringify(message)}\n`)
  }

  idOf(name: string): number | undefined {
    return this.sent.findLast((each) => each.name === name)?.id
  }
}

/** The console's end, with one member that runs. `next` is the link after a reconnect. */
async function consoleEnd() {
  const [link, next] = [new Link(), new Link()]
  const host = new RemoteHost({
    name: 'db1',
    address: '10.0.0.5',
    directory: '/d',
    log: { warn: ignore },
    program: async () => PROGRAM,
    connectDaemon: async () => ok(daemonChannel(link.destroyed ? next : link)),
  })
  const starting = host.start(MEMBER.name)
  await settled()
  link.say({
    t: 'ok',
    id: link.idOf('agent.start'),
    value: { pid: MEMBER.pid, program: PROGRAM, startedWith: null, ready: null },
  })
  const agent = value(await starting)
  const heard: FromAgent[] = []
  agent.onMessage((message) => void heard.push(message))
  return { host, agent, heard, link, next }
}

it('a command whose link is lost has an unknown outcome, and is not sent again', async () => {
  const { host, agent, heard, link, next } = await consoleEnd()
  onTestFinished(() => host.close())
  agent.post(CONTROL)
  const killed = agent.signal('SIGKILL')
  expect(link.sent.slice(-2)).toMatchObject([{ name: 'agent.tell' }, { name: 'agent.signal' }])
  link.destroy()
  expect(await killed).toMatchObject({ error: { hint: 'It is unknown whether the request took effect.' } })
  expect(heard).toMatchObject([{ kind: 'control-outcome', outcome: { kind: 'unknown' } }])
  host.retry()
  await settled()
  expect(next.sent).toMatchObject([{ name: 'agents.watch' }])
})

it('the console passes on nothing of a keeper that it has not parsed', PATIENT, async () => {
  const news = [
    ...[
      { kind: 'ready', port: 1, recoveredEntries: 0 },
      { kind: 'log', level: 'info', text: 'up' },
      { kind: 'control-outcome', id: 1, outcome: { kind: 'done' } },
    ].map((message) => ({ kind: 'said', ...MEMBER, message })),
    { kind: 'here', bootId: 'b', running: [MEMBER], ended: [{ ...MEMBER, code: 1, signal: null }] },
    { kind: 'ended', ...MEMBER, pid: 8, code: 0, signal: null },
  ]
  let understood = 0
  for (let frames = 0; frames < FRAMES; frames += FRAMES_PER_LINK) {
    const { host, heard, link } = await consoleEnd()
    const listing = host.folders()
    link.push(frameOf({ t: 'ok', id: link.idOf('folders.list'), value: ['west'] }))
    for (let at = 1; at < FRAMES_PER_LINK; at += 1)
      link.push(frameOf({ t: 'item', id: link.idOf('agents.watch'), payload: pick(news) }))
    await settled()
    host.close()
    const listed = await listing
    expect(listed.ok ? JSON.stringify(listed.value) : listed.error.code).toMatch(/^(\[("\w+")?\]|unreachable)$/)
    expect(heard.map(parseFromAgent)).toEqual(heard)
    understood += heard.length
  }
  expect(understood).toBeGreaterThan(FRAMES / 20)
  expect({}).not.toHaveProperty('polluted')
})

/** A keeper on a host that only notes what it is asked for: names of files, and messages to agents. */
function keeperEnd() {
  const [link, names, told, errors] = [new Link(), [] as unknown[], [] as unknown[], [] as string[]]
  const note = async (...given: readonly unknown[]) => (names.push(...given), ok(null))
  const agent: Agent = {
    pid: MEMBER.pid,
    startedWith: null,
    post: (message) => void told.push(message),
    onMessage: ignore,
    onExit: ignore,
    signal: note,
  }
  const host = {
    folder: (name: string): Partial<Folder> => ({
      write: (file) => note(name, file),
      remove: (kept = []) => note(name, ...kept),
    }),
    start: async (name: string, program: string) => (await note(name, program), ok(agent)),
  } as unknown as Host
  const keeper = new HostDaemon({
    host,
    bootId: 'b',
    program: PROGRAM,
    freePort: async () => ok(1),
    uninstall: () => false,
  })
  serveChannel(socketChannel(link), hostDaemonContract, keeper.handlers(), {
    log: { error: (text) => void errors.push(text), warn: ignore },
  })
  return { link, names, told, errors }
}

it('a keeper stays in its own folder, and tells its agents only what it has parsed', PATIENT, async () => {
  const calls = Object.entries({
    'folder.write': { folder: 'west', file: 'a', text: 'b' },
    'folder.remove': { folder: 'west', kept: ['a'] },
    'folder.claim': { folder: 'west', isHeld: true },
    'port.free': { address: 'a', taken: [1] },
    'agent.start': { ...MEMBER, program: PROGRAM },
    'agent.tell': { ...MEMBER, message: CONTROL },
    'agent.signal': { ...MEMBER, signal: 'SIGSTOP' },
    'keeper.leave': {},
  }).map(([name, input]) => ({ t: 'call', name, input }))
  const messages = [
    ...calls,
    { t: 'open', name: 'agents.watch', input: {} },
    { t: 'took', items: 1 },
    { t: 'cancel' },
    { t: 'close' },
  ]
  let understood = 0
  for (let frames = 0; frames < FRAMES; frames += FRAMES_PER_LINK) {
    const { link, names, told, errors } = keeperEnd()
    link.say({ t: 'call', id: 0, name: 'agent.start', input: MEMBER })
    await settled()
    for (let at = 0; at < FRAMES_PER_LINK; at += 1)
      link.push(frameOf({ ...pick(messages), id: random.integer(0, FRAMES_PER_LINK) }))
    await settled()
    link.destroy()
    expect([...errors, ...names.filter((name) => typeof name !== 'string' || !/^\w+(\/\w+)?$/.test(name))]).toEqual([])
    expect(told.map(parseToAgent)).toEqual(told)
    understood += told.length
  }
  expect(understood).toBeGreaterThan(FRAMES / 100)
  expect({}).not.toHaveProperty('polluted')
})

it('both ends hang up on a frame that does not end', async () => {
  const { host, link } = await consoleEnd()
  onTestFinished(() => host.close())
  for (const each of [link, keeperEnd().link]) {
    each.push('x'.repeat(5 * 1024 * 1024))
    await settled()
    expect(each.destroyed).toBe(true)
  }
})

it('the console hangs up on a keeper that reads nothing', () => {
  const link = new Duplex({ read: ignore, write: ignore })
  const channel = daemonChannel(link)
  for (let megabytes = 0; megabytes < 4; megabytes += 1) channel.post('x'.repeat(1024 * 1024))
  expect(link.destroyed).toBe(true)
})

it('a login shell that prints lines without end is given up', async () => {
  const link = new Link()
  link.push(`${'Welcome. '.repeat(100)}\n`.repeat(1_000))
  const lines = new LineReader(link)
  await expect(async () => {
    for (let read = 0; read < 1_000; read += 1) await lines.next()
  }).rejects.toThrow(RangeError)
})

it('a keeper that does not check programs is asked to start none', async () => {
  const { host, link } = await consoleEnd()
  onTestFinished(() => host.close())
  link.say({ t: 'item', id: link.idOf('agents.watch'), payload: { kind: 'here', bootId: 'b', running: [], ended: [] } })
  await settled()
  const sentCount = link.sent.length
  expect(await host.start('west/n2')).toMatchObject({
    error: { code: 'unreachable', message: expect.stringContaining('0.7') },
  })
  expect(link.sent).toHaveLength(sentCount)
})
