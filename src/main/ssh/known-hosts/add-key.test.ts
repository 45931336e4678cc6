import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  appendFileSync,
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { seededRandom } from '#core/base'
import { temporaryFolder } from '#test/integration/support/folders'
import { buildProgram } from '#test/integration/support/program'
import { makeServerKeys } from './generated.fixture'
import { readKnownHosts } from './read'
import { addKnownHostKey } from './add-key'
import { findKeys, checkHostKey } from './check-key'

const [{ key, text: keyText }] = makeServerKeys()
const db1 = { address: 'db1', port: 2222, hostKeyAlias: null }
const LINE = `[db1]:2222 ${keyText}\n`
const PLAIN = { hashed: false }

const modeOf = (file: string): number => statSync(file).mode & 0o777
const lockOf = (file: string): string => `${file}.quorate-lock`

describe('a key that is remembered', () => {
  it('is known from then on, under a hashed name too', async () => {
    const file = path.join(temporaryFolder(), 'known_hosts')
    for (const [address, hashed] of [
      ['db1', true],
      ['db2', false],
    ] as const) {
      const place = { address, port: 22, hostKeyAlias: null }
      expect(await addKnownHostKey(file, place, key, { hashed })).toMatchObject({ ok: true })
      const lines = await readKnownHosts([file])
      expect(checkHostKey(findKeys(lines.ok ? lines.value : [], place), key)).toMatchObject({ kind: 'known' })
    }
    expect(readFileSync(file, 'utf8')).toMatch(/^\|1\|\S+ ssh-ed25519 \S+\ndb2 ssh-ed25519 \S+\n$/)
  })

  it('makes a folder and a file for their owner only', async () => {
    const file = path.join(temporaryFolder(), '.ssh', 'known_hosts')
    await addKnownHostKey(file, db1, key, PLAIN)
    expect(readFileSync(file, 'utf8')).toBe(LINE)
    expect([modeOf(path.dirname(file)), modeOf(file)]).toEqual([0o700, 0o600])
    expect(readdirSync(path.dirname(file))).toEqual(['known_hosts'])
  })

  it('leaves what is in the file, its mode, and links to it', async () => {
    const folder = temporaryFolder()
    const [file, link] = [path.join(folder, 'in-a-repository'), path.join(folder, 'known_hosts')]
    writeFileSync(file, Buffer.from('# caf\xe9, without an end of line', 'latin1'))
    chmodSync(file, 0o644)
    symlinkSync('in-a-repository', link)
    await addKnownHostKey(link, db1, key, PLAIN)
    expect(readFileSync(file, 'latin1')).toBe(`# caf\xe9, without an end of line\n${LINE}`)
    expect(modeOf(file)).toBe(0o644)
    expect(lstatSync(link).isSymbolicLink()).toBe(true)
  })

  it('makes the file to which a link leads', async () => {
    const folder = temporaryFolder()
    symlinkSync('missing', path.join(folder, 'known_hosts'))
    await addKnownHostKey(path.join(folder, 'known_hosts'), db1, key, PLAIN)
    expect(readFileSync(path.join(folder, 'missing'), 'utf8')).toBe(LINE)
  })

  it.skipIf(process.platform === 'win32')('does not replace what is not a file, such as /dev/null', async () => {
    const pipe = path.join(temporaryFolder(), 'pipe')
    execFileSync('mkfifo', [pipe])
    expect(await addKnownHostKey(pipe, db1, key, PLAIN)).toMatchObject({ ok: true })
    expect(statSync(pipe).isFIFO()).toBe(true)
  })

  it('is refused under a name that would stand for other hosts or break the line', async () => {
    const file = path.join(temporaryFolder(), 'known_hosts')
    for (const address of ['*', 'db?', 'db1,db2', 'db1 db2', 'db1\ndb2', '#db1', '@revoked', '']) {
      expect(await addKnownHostKey(file, { address, port: 22, hostKeyAlias: null }, key, PLAIN)).toMatchObject({
        error: { code: 'name-unsafe' },
      })
    }
    expect(existsSync(file)).toBe(false)
  })

  it('says why it cannot be written', async () => {
    expect(await addKnownHostKey(temporaryFolder(), db1, key, PLAIN)).toMatchObject({
      error: { code: 'known-hosts-not-written', message: expect.stringContaining('EISDIR') as string },
    })
  })
})

describe('other writers', () => {
  it('lose no line, also if they know no lock, as ssh', async () => {
    const file = path.join(temporaryFolder(), 'known_hosts')
    writeFileSync(file, '')
    const remembered = addKnownHostKey(file, db1, key, PLAIN)
    while (!existsSync(lockOf(file)) || readdirSync(lockOf(file)).length === 0) await setImmediate()
    appendFileSync(file, 'db2 added by ssh\n')
    await remembered
    expect(readFileSync(file, 'utf8')).toBe(`db2 added by ssh\n${LINE}`)
  })

  it('lose no line when four processes write at once', async () => {
    const file = path.join(temporaryFolder(), 'known_hosts')
    const program = await buildProgram(path.join(import.meta.dirname, 'writer.fixture.ts'))
    const names = ['a', 'b', 'c', 'd']
    await Promise.all(names.map((name) => text(spawn(process.execPath, [program, file, name, '0', '25']).stdout)))
    const written = readFileSync(file, 'utf8')
      .split('\n')
      .map((line) => line.split(' ')[0])
    expect(written.sort()).toEqual(
      ['', ...names.flatMap((name) => Array.from({ length: 25 }, (_, i) => `${name}-${i}`))].sort(),
    )
  })

  it('that were killed long ago are not waited for', async () => {
    const file = path.join(temporaryFolder(), 'known_hosts')
    mkdirSync(lockOf(file))
    writeFileSync(path.join(lockOf(file), 'half'), 'db')
    utimesSync(lockOf(file), 0, 0)
    await addKnownHostKey(file, db1, key, PLAIN)
    expect(readFileSync(file, 'utf8')).toBe(LINE)
    expect(readdirSync(path.dirname(file))).toEqual(['known_hosts'])
  })
})

const KILLS = Number(process.env['KNOWN_HOSTS_KILLS'] ?? 30)
it(`a writer that is killed ${KILLS} times while it writes leaves whole lines, and all that it said were written`, async () => {
  const file = path.join(temporaryFolder(), 'known_hosts')
  const program = await buildProgram(path.join(import.meta.dirname, 'writer.fixture.ts'))
  const random = seededRandom(7)
  let count = 0
  let writesCut = 0
  for (let kill = 0; kill < KILLS; kill += 1) {
    const child = spawn(process.execPath, [program, file, 'db', String(count), '1000000'], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const said = text(child.stdout)
    await once(child.stdout, 'readable')
    while (!existsSync(lockOf(file))) await setImmediate()
    for (let turns = random.integer(0, 100); turns > 0; turns -= 1) await setImmediate()
    child.kill('SIGKILL')
    const last = Number((await said).trim().split('\n').at(-1))
    const hosts = readFileSync(file, 'utf8')
      .split('\n')
      .map((line) => /^(\S+) ssh-ed25519 \S{68}$/.exec(line)?.[1] ?? line)
    count = hosts.length - 1
    expect(hosts).toEqual([...Array.from({ length: count }, (_, i) => `db-${i}`), ''])
    expect(count).toBeGreaterThan(last)
    if (!existsSync(lockOf(file))) continue
    writesCut += 1
    // Writers wait some seconds for a lock that was left. Here they have passed.
    utimesSync(lockOf(file), 0, 0)
  }
  expect(writesCut).toBeGreaterThan(KILLS / 2)
})
