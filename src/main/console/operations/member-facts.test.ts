import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Service } from '#contract/operation-settings'
import { configFileOf, disagreementIn, factsOf, namedDirectory, type FactSubject } from './member-facts'
import type { Target } from './repair/hook'
import { readHost } from './repair/host'
import { overImplied, unusedFields } from './settings/unused-fields'

const SYNTAX = { configFile: / (\/\S+\.conf)/ }
const DEPLOYMENT = { launch: { options: '', dataDirectory: '/image' } } as Service['deployment']

const subjectOf = (service: Partial<Service>, lastResponses: object[] = []): FactSubject =>
  ({
    cluster: { info: { name: 'shop' }, moment: { observations: [], expected: [] }, lastResponses },
    member: { id: 'n1', name: 'n1' },
    service: { host: 'db1', ...service },
  }) as never

test('each claim about a fact has its source, in the order of precedence', () => {
  const service = { dataDir: '/user', reported: { dataDir: '/asked' }, deployment: DEPLOYMENT }
  expect(factsOf(subjectOf(service)).dataDir).toEqual([
    { value: '/user', source: 'user' },
    { value: '/asked', source: 'server' },
    { value: '/image', source: 'container' },
  ])
  const polled = [{ nodeId: 'n1', extras: { data_directory: '/user/' } }]
  expect(factsOf(subjectOf(service, polled), { configured: '/file' }).dataDir).toEqual([
    { value: '/user', source: 'user' },
    { value: '/file', source: 'startup' },
  ])
})

test('neither an image’s default nor a path inside a container names a directory on the host', () => {
  expect(namedDirectory(subjectOf({ deployment: DEPLOYMENT }))).toBeUndefined()
  expect(namedDirectory(subjectOf({ container: 'db', reported: { dataDir: '/inside' } }))).toBeUndefined()
  expect(namedDirectory(subjectOf({ reported: { dataDir: '/asked' } }))).toBe('/asked')
})

test('two configuration files are a refusal that names both', () => {
  expect(configFileOf(subjectOf({ configFile: '/a.conf', start: 'db /a.conf' }), SYNTAX)).toBe('/a.conf')
  expect(() => configFileOf(subjectOf({ configFile: '/a.conf', start: 'db /b.conf' }), SYNTAX)).toThrow(
    /\/a\.conf.*\/b\.conf/,
  )
})

test('the advice for a contradiction ends with its command', () => {
  const output = 'quorate: The data directory is /a (user), but /b (server).'
  expect(JSON.stringify(disagreementIn(output, 'n1'))).toContain('quorate cluster service"')
})

describe.runIf(process.platform === 'linux')('a script of a repair', () => {
  function run(own: string, other: string, source: 'server' | 'startup'): Promise<string> {
    const root = mkdtempSync(`${tmpdir()}/quorate-facts-`)
    onTestFinished(() => rmSync(root, { recursive: true }))
    for (const name of ['one', 'two']) mkdirSync(`${root}/${name}`)
    symlinkSync(`${root}/one`, `${root}/link`)
    const [directory, claimed] = [`${root}/${own}`, `${root}/${other}`]
    const subject = subjectOf({ dataDir: directory, ...(source === 'server' && { reported: { dataDir: claimed } }) })
    const configured = source === 'startup' ? claimed : undefined
    const target = { ...subject, directory, configured, request: {}, stamp: 's', proof: '' } as Target
    function shell(_id: string, script: string) {
      const { status, stdout } = spawnSync('sh', ['-c', `exec 2>&1\n${script}`], { encoding: 'utf8' })
      return Promise.resolve({ exitCode: status ?? 1, output: stdout })
    }
    return readHost({ shell }, target, 'echo ran')
  }

  test.each(['server', 'startup'] as const)('does not run if the %s names another directory', async (source) => {
    await expect(run('one', 'two', source)).rejects.toThrow(/n1.*\/one .*\/two /)
  })

  test('runs if a link leads to the same one', async () => {
    expect(await run('one', 'link', 'server')).toBe('ran\n')
  })
})

describe('settings without effect', () => {
  const implied = { host: 'compose://shop/db', daemon: 'default', stop: 'docker stop db', start: 'docker start db' }
  const fieldsOf = (service: Partial<Service>, isInContainer: boolean, runsPrograms = true): string[] =>
    unusedFields(
      { host: implied.host, ...service },
      { implied: isInContainer ? implied : undefined, runsPrograms },
    ).map(({ field }) => field)

  test('are named', () => {
    expect(fieldsOf({ ...implied, dataDir: '/data', binDir: '/bin' }, true)).toEqual([])
    expect(fieldsOf({ host: 'db1', stop: 'true', unit: 'db' }, true)).toEqual(['host', 'stop', 'unit'])
    expect(fieldsOf({ binDir: '/bin' }, false, false)).toEqual(['binDir'])
    expect(fieldsOf({ dataDir: '/a', pgdata: 'b' }, false)).toEqual(['dataDir', 'pgdata'])
  })

  test('leave the paths of a container in effect, but not those of another host', () => {
    expect(overImplied(implied, { host: implied.host, dataDir: '/data', stop: 'x' })).toEqual({
      ...implied,
      dataDir: '/data',
    })
    expect(overImplied(implied, { host: 'db1', dataDir: '/data' })).toEqual(implied)
  })
})
