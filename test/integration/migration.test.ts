/** The format of the data directory: migration, its interruptions, and newer directories. */
import fs from 'node:fs'
import path from 'node:path'
import Database from 'better-sqlite3'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { openDataDirectory } from '#console/platform/data-directory'
import { checkFormat, HISTORY_SCHEMA_VERSION } from '#console/platform/data-directory/format'
import { migrate } from '#console/platform/data-directory/migration'
import { MIGRATIONS } from '#console/clusters/history/schema'
import { ALL_VARIANTS } from '../variants'
import { runHere } from './support/command-here'
import { quorate, run } from './support/quorate'
import { startConsole, value } from './support/console'
import { fingerprint, unpackDataDirectory } from './support/data-directories'
import { fillDisk, mayMount, mountSmallDisk } from './support/disk'
import { temporaryFolder } from './support/folders'

const open = (folder: string) => openDataDirectory(folder, { holder: 'the test', nowMs: Date.now })
const backupsOf = (folder: string): string[] =>
  fs.readdirSync(folder).flatMap((name) => (name.startsWith('backup-format-') ? [path.join(folder, name)] : []))
const withoutBackups = (folder: string): object =>
  Object.fromEntries(Object.entries(fingerprint(folder, false)).filter(([name]) => !name.startsWith('backup-format-')))

async function migrated(folder: string): Promise<string> {
  value(await open(folder)).close()
  return folder
}

function edit(folder: string, pattern: string, change: (content: Record<string, unknown>) => unknown): void {
  const file = path.join(folder, fs.globSync(pattern, { cwd: folder })[0] ?? pattern)
  fs.writeFileSync(file, JSON.stringify(change(JSON.parse(fs.readFileSync(file, 'utf8')) as Record<string, unknown>)))
}

test('the format knows the schema version of the history', () => {
  expect(HISTORY_SCHEMA_VERSION).toBe(MIGRATIONS.length)
})

describe.each([
  ['88e4d79', 1],
  ['df58afe2', 2],
])('a directory of %s', (commit, format) => {
  /** The first backup holds the original of every file that has changed or is gone. */
  function expectBackup(folder: string, original: Record<string, string>): void {
    const [now, backup] = [fingerprint(folder, false), fingerprint(backupsOf(folder).sort()[0] ?? '', false)]
    for (const [name, hash] of Object.entries(original)) expect([now[name], backup[name]], name).toContain(hash)
  }

  test(`has format ${format}, and is migrated once, after a backup`, async () => {
    const folder = unpackDataDirectory(commit)
    const original = fingerprint(folder, false)
    expect(value(checkFormat(folder))).toBe(format)
    await migrated(await migrated(folder))
    expect([value(checkFormat(folder)), backupsOf(folder).length]).toEqual([3, 1])
    expectBackup(folder, original)
    expect(fs.existsSync(path.join(backupsOf(folder)[0] ?? '', 'history.db'))).toBe(format === 1)
  })

  const STEPS = ['mkdirSync', 'copyFileSync', 'writeFileSync', 'fsyncSync', 'renameSync', 'rmSync'] as const

  /** Migrates, and calls `onStep` before each call that changes the disk. */
  async function migrateStepwise(folder: string, onStep: () => void): Promise<Awaited<ReturnType<typeof open>>> {
    let isNested = false
    const spies = STEPS.map((name) => {
      const real = fs[name] as (...args: unknown[]) => never
      return vi.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
        if (isNested) return real(...args)
        isNested = true
        try {
          onStep()
          return real(...args)
        } finally {
          isNested = false
        }
      })
    })
    try {
      migrate(folder, format, Date.now())
    } finally {
      for (const spy of spies) spy.mockRestore()
    }
    return open(folder)
  }

  // The migration of format 1 has every step that the one of format 2 has.
  const stepwiseTest = test.runIf(ALL_VARIANTS || format === 1)

  stepwiseTest('is migrated to the same result after a kill before any step', async () => {
    const folder = unpackDataDirectory(commit)
    const original = fingerprint(folder, false)
    // A killed process leaves exactly what was on the disk at that moment.
    const cuts: string[] = []
    const copyAsKilled = (): void => {
      cuts.push(temporaryFolder())
      fs.cpSync(folder, cuts.at(-1) ?? '', { recursive: true })
    }
    value(await migrateStepwise(folder, copyAsKilled)).close()
    expect(cuts.length).toBeGreaterThan(20)
    for (const cut of cuts) {
      expect(withoutBackups(await migrated(cut))).toEqual(withoutBackups(folder))
      expectBackup(cut, original)
    }
  })

  stepwiseTest('is migrated to the same result after a disk error in any step', async () => {
    const expected = withoutBackups(await migrated(unpackDataDirectory(commit)))
    for (let failing = 1, steps = Infinity; steps >= failing - 1; failing += 1) {
      const folder = unpackDataDirectory(commit)
      const original = fingerprint(folder, false)
      steps = 0
      const failOnce = (): void => {
        if ((steps += 1) === failing) throw Object.assign(new Error('full'), { code: 'ENOSPC' })
      }
      await migrateStepwise(folder, failOnce).then(
        (opened) => value(opened).close(),
        () => migrated(folder),
      )
      expect(withoutBackups(folder)).toEqual(expected)
      expectBackup(folder, original)
    }
  })

  test.runIf(mayMount() && (ALL_VARIANTS || format === 2))(
    'stays unchanged until the disk has room for the whole migration',
    async () => {
      const folder = temporaryFolder()
      mountSmallDisk(folder, '4m')
      const original = fingerprint(unpackDataDirectory(commit, folder), false)
      for (let pages = 0; ; pages += 1) {
        const free = fillDisk(folder, pages * 4096)
        const opened = await open(folder)
        free()
        if (opened.ok) {
          opened.value.close()
          expect(pages).toBeGreaterThan(5)
          return expectBackup(folder, original)
        }
        expect(opened.error.message).toMatch(/is full/)
        expect(fingerprint(folder, false)).toEqual(original)
      }
    },
  )

  test('is shown by commands that only read, and left exactly as it is', async () => {
    const folder = unpackDataDirectory(commit)
    fs.chmodSync(folder, 0o755)
    const before = fingerprint(folder)
    for (const [command, shown] of [
      ['status', 'Orders of the shop'],
      ['cluster list', 'Paxos'],
      ['events --since 100000d', 'PBFT'],
      ['incidents', ''],
      ['alerts', ''],
      ['alerts receivers', ''],
      ['alerts silences', ''],
    ] as const) {
      const { code, stdout, stderr } = await run(...command.split(' '), '--data', folder)
      expect([command === 'status' ? 0 : code, stdout], stderr).toEqual([0, expect.stringContaining(shown)])
    }
    for (const command of ['observe Raft', 'cluster status', 'data session list'])
      await run(...command.split(' '), '--data', folder)
    expect(fingerprint(folder)).toEqual(before)
  })

  test('is migrated by a command that stores something', async () => {
    const folder = unpackDataDirectory(commit)
    await run('alerts', 'silence', '--cluster', 'Raft', '--for', '1h', '--reason', 'An upgrade', '--data', folder)
    expect(value(checkFormat(folder))).toBe(3)
    expect(fs.readFileSync(path.join(folder, 'silences.json'), 'utf8')).toContain('An upgrade')
  })

  test('is not migrated while a console of its own release holds the lock', async () => {
    const [folder, other] = [unpackDataDirectory(commit), temporaryFolder()]
    onTestFinished(value(await open(other)).close)
    fs.copyFileSync(path.join(other, 'console.lock'), path.join(folder, 'console.lock'))
    const before = fingerprint(folder, false)
    expect(await open(folder)).toMatchObject({ error: { code: 'in-use' } })
    expect(fingerprint(folder, false)).toEqual(before)
  })
})

test.each(['backup-format-1', 'clusters.json', 'format.json'])(
  'a command that is killed with -9 once it has written %s leaves a directory that the next one migrates',
  async (name) => {
    const folder = unpackDataDirectory('88e4d79')
    const killer = `import fs from 'node:fs'
      const rename = fs.renameSync
      fs.renameSync = (from, to) => {
        rename(from, to)
        if (to.startsWith(${JSON.stringify(path.join(folder, name))})) process.kill(process.pid, 'SIGKILL')
      }`
    const argv = ['alerts', 'silence', '--cluster', 'Raft', '--for', '1h', '--reason', 'An upgrade', '--data', folder]
    const killed = quorate(argv, '', false, {
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(killer)}`,
    })
    await killed.ended
    expect(killed.child.signalCode).toBe('SIGKILL')
    expect(fs.existsSync(path.join(folder, 'engines.json'))).toBe(true)

    expect(await run(...argv)).toMatchObject({ code: 0 })
    const clustersOf = (each: string): unknown => JSON.parse(fs.readFileSync(path.join(each, 'clusters.json'), 'utf8'))
    expect(clustersOf(folder)).toEqual(clustersOf(await migrated(unpackDataDirectory('88e4d79'))))
    expect([value(checkFormat(folder)), fs.existsSync(path.join(folder, 'engines.json'))]).toEqual([3, false])
    expect(fs.existsSync(path.join(backupsOf(folder).sort()[0] ?? '', 'engines.json'))).toBe(true)
  },
)

describe('a newer directory is refused and not touched', () => {
  const setSchemaVersion = (folder: string): Database.Database => {
    const db = new Database(path.join(folder, 'history.db'))
    db.pragma(`user_version = ${HISTORY_SCHEMA_VERSION + 1}`)
    return db
  }
  test.each<[string, (folder: string) => unknown]>([
    ['format.json', (folder) => fs.writeFileSync(path.join(folder, 'format.json'), '{"format":4}')],
    ['history.db', (folder) => setSchemaVersion(folder).close()],
    // Until a checkpoint, the new version is only in the write-ahead log.
    [
      'history.db-wal',
      (folder) =>
        onTestFinished(
          (
            (db) => () =>
              void db.close()
          )(setSchemaVersion(folder)),
        ),
    ],
    ['clusters.json', (folder) => edit(folder, 'clusters.json', (each) => ({ ...each, version: 3 }))],
    ['alert-rules.json', (folder) => edit(folder, 'alert-rules.json', (rules) => ({ version: 2, rules }))],
    ['cluster.json', (folder) => edit(folder, 'sandboxes/*/cluster.json', (each) => ({ ...each, version: 3 }))],
    ['identity.json', (folder) => edit(folder, 'sandboxes/*/n1/identity.json', (each) => ({ ...each, format: 3 }))],
  ])('by its %s', async (_name, makeNewer) => {
    const folder = unpackDataDirectory('df58afe2')
    makeNewer(folder)
    fs.chmodSync(folder, 0o755)
    const before = fingerprint(folder)
    expect(await open(folder)).toMatchObject({ error: { code: 'newer-format' } })
    for (const command of ['status', 'serve', 'events', 'observe Raft', 'cluster up demo', 'data session delete s'])
      expect(await runHere(...command.split(' '), '--data', folder), command).toMatchObject({
        code: 6,
        stderr: expect.stringContaining('written by a newer Quorate') as unknown,
      })
    expect(fingerprint(folder)).toEqual(before)
  })
})

describe('what cannot be parsed is reported and retained', () => {
  const noticesOf = async ({ client }: Awaited<ReturnType<typeof startConsole>>) =>
    value(await client.call('system.status', {})).notices.map(({ sentence }) => sentence)

  test('in every list and in the settings, through later saves', async () => {
    const folder = unpackDataDirectory('df58afe2')
    const broken = { id: 7, clusterId: 7, about: 7, mark: 'retain me' }
    const lists = ['alert-rules', 'allowed-commands', 'canaries', 'dependencies', 'detached', 'prometheus']
      .concat('receivers', 'silences', 'ssh-secrets', 'notices')
      .map((name) => `${name}.json`)
    for (const name of lists) fs.writeFileSync(path.join(folder, name), JSON.stringify([broken]))
    edit(folder, 'clusters.json', (each) => ({ ...each, clusters: [broken, ...(each['clusters'] as unknown[])] }))
    edit(folder, 'settings.json', (each) => ({ ...each, theme: broken, resumeSandboxes: false }))
    const running = await startConsole(folder)
    const { client, service } = running
    const files = [...lists, 'clusters.json', 'settings.json'].map((name) => path.join(folder, name)).sort()
    expect((await noticesOf(running)).map(({ parameters }) => parameters['file']).sort()).toEqual(files)
    const clusters = value(await client.call('clusters.list', {}))
    expect(clusters).toHaveLength(4)
    const clusterId = clusters.find(({ isManaged }) => !isManaged)?.id ?? ''
    const silence = { clusterId, members: [], rule: null, reason: 'test', fromMs: null, untilMs: Date.now() + 60_000 }
    expect(value(await client.call('system.setSettings', { notifications: false })).retentionDays).toBe(77)
    value(await client.call('silences.add', silence))
    value(await client.call('receivers.add', { clusterId, target: { kind: 'webhook', url: 'http://127.0.0.1:1/' } }))
    value(await client.call('engines.detach', { clusterId }))
    await service.stop()
    for (const file of files) expect(fs.readFileSync(file, 'utf8').split('retain me'), file).toHaveLength(2)
  })

  test('in the lists of format 1', async () => {
    const folder = unpackDataDirectory('88e4d79')
    edit(folder, 'settings.json', (each) => ({ ...each, resumeSandboxes: false }))
    edit(folder, 'engines.json', ({ engines }) => ({
      engines: [...(engines as object[]).map((each) => ({ ...each, target: 'retain me' })), 'retain me'],
    }))
    const running = await startConsole(folder)
    await expect
      .poll(async () => (await noticesOf(running)).map(({ key }) => key))
      .toEqual(['notice.entries-invalid', 'notice.record-invalid'])
    const [orders] = value(await running.client.call('clusters.list', {}))
    value(await running.client.call('clusters.rename', { clusterId: orders?.id ?? '', name: 'Renamed' }))
    expect(fs.readFileSync(path.join(folder, 'clusters.json'), 'utf8').split('retain me')).toHaveLength(3)
  })
})
