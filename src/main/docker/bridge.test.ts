import { spawn, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { Duplex, PassThrough } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { ok } from '#core/base'
import { Bridges } from './bridge'

/** Searches the system's own directories: a version manager's shim does not run on a bare PATH. */
const locate = (program: string): string =>
  process.platform === 'linux'
    ? spawnSync('sh', ['-c', `command -pv ${program}`])
        .stdout.toString()
        .trim()
    : ''

test.for([
  ['python3', 1],
  ['bash', 3],
  ['busybox', 3],
] as const)(
  'with only %s, a bridge copies bytes, reports a refusal, and leaves no process',
  async ([program, execs], { skip }) => {
    skip(locate(program) === '')
    const PATH = mkdtempSync(path.join(tmpdir(), 'quorate-bridge-'))
    onTestFinished(() => rmSync(PATH, { recursive: true }))
    for (const each of ['sh', 'cat', program]) symlinkSync(locate(each), path.join(PATH, each))
    const ends: Promise<unknown>[] = []
    const bridges = new Bridges((_id, [shell = '', ...words]) => {
      const child = spawn(shell, words, { env: { PATH } })
      ends.push(once(child, 'close'))
      // Node destroys stdin when the child exits, which would discard unread output. Docker's stream keeps it.
      const writable = new PassThrough().on('close', () => child.stdin.destroy())
      writable.pipe(child.stdin.on('error', () => undefined))
      return Promise.resolve(
        ok({ stream: Duplex.from({ readable: child.stdout, writable }).on('error', () => undefined) }),
      )
    })
    const reply = randomBytes(300_000)
    const server = createServer((socket) => socket.once('data', () => socket.end(reply))).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const to = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
    const open = () => bridges.open('c0', to, () => undefined)
    const [answered, abandoned] = (await Promise.all([open(), open()])) as [Duplex, Duplex]
    answered.write('request')
    expect((await buffer(answered)).equals(reply)).toBe(true)
    abandoned.destroy()
    await once(server.close(), 'close')
    expect(await open()).toBe('refused')
    bridges.close()
    expect(await Promise.all(ends)).toHaveLength(execs)
  },
)
