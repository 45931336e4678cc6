/** Help, and what is said about wrong usage. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { inertProgram } from '#test/docs/program'
import { runHere } from '#test/integration/support/command-here'

test('--help is everywhere, with examples and exit codes', async () => {
  for (const argv of [['serve'], ['observe'], ['cluster'], ['cluster', 'fault']]) {
    const { code, stdout } = await runHere(...argv, '--help')
    expect(code, argv.join(' ')).toBe(0)
    expect(stdout).toContain('Examples:')
    expect(stdout).toContain('Exit codes:')
  }
})

test.each([
  [['fly'], 'unknown command'],
  [['observe'], 'missing required argument'],
  [['observe', 'ftp://x'], 'does not support ftp:// addresses'],
  [['observe', 'etcd://user:secret@host'], 'do not belong in the target'],
  [['observe', 'http://localhost:9201'], 'Specify only HOST:PORT'],
  [['observe', 'SASL_SSL://localhost:9093'], 'Specify only HOST:PORT'],
  [['observe', 'bootstrap.servers=localhost:9092'], 'paste client settings'],
  [['observe', 'http://localhost:2379'], 'Use etcd://localhost:2379'],
  [['observe', 'etcd://h', '--timeout', 'soon'], 'soon is not a valid duration'],
  [['config', 'poll-interval', 'fast'], 'fast is not a valid duration. Specify auto, or'],
  [['serve', '--port', '99999'], '99999 is not a valid port'],
  [['cluster', 'up', ' '], 'name of the cluster is empty'],
  [['cluster', 'up', '--nodes', '2'], "'2' is invalid"],
])('%j is wrong usage', async (argv, words) => {
  const { code, stdout, stderr } = await runHere(...argv)
  expect(code).toBe(2)
  expect(stdout).toBe('')
  expect(stderr).toContain(words)
  expect(stderr).not.toContain('secret')
})

test.each([
  [['put', 'k'], "missing required argument 'value'"],
  [['cas', 'k', 'v'], 'The new value is missing'],
  [['cas', '--absent', 'k', 'v', 'w'], '--absent cannot be combined with an expected value'],
  [['get', ''], 'is empty'],
  [['add', 'c', 'many'], 'cannot be added'],
  [['scan', '--limit', '0'], 'not a valid number of keys'],
  [['lock', 'l'], "missing required argument 'command'"],
  [['lock', 'l', '--wait', 'long', '--', 'true'], 'not a valid duration'],
])('%j is wrong usage', async (argv, words) => {
  const { code, stderr } = await runHere('data', ...argv)
  expect(code).toBe(2)
  expect(stderr).toContain(words)
})

test.each([
  ['get'],
  ['put'],
  ['append'],
  ['cas'],
  ['delete'],
  ['scan'],
  ['enqueue'],
  ['dequeue'],
  ['add'],
  ['count'],
  ['lock'],
  ['holder'],
])('data %s has its own help, with the exit codes', async (command) => {
  const { code, stdout } = await runHere('data', command, '--help')
  expect(code).toBe(0)
  expect(stdout).toMatch(/Usage[^]*Exit codes:\n {2}0 {2}done/)
})

test.each([
  [['cluster', 'up', '--protocol', 'pbft', '--nodes', '3'], 'PBFT cluster cannot have 3 nodes'],
  [['cluster', 'up', '--protocol', 'raft', '--nodes', '4'], 'Raft cluster cannot have 4 nodes'],
  [['cluster', 'up', '--protocol', 'pbft', '--forwarding'], 'PBFT cluster does not support --forwarding'],
  [['cluster', 'up', '--protocol', 'paxos', '--prefer', 'n1'], 'Multi-Paxos cluster does not support --prefer'],
  [['cluster', 'up', '--snapshot-after', '5'], 'not a valid number of entries'],
  [['cluster', 'options', 'c', '--set', 'speed=11'], 'does not set an option'],
  [['cluster', 'options', 'c', '--set', 'reads=index', '--cancel'], 'cannot be used with'],
  [['cluster', 'member', 'add', '--learner', '--witness'], 'cannot be used with'],
  [['cluster', 'attach', 'db1'], 'db1 is not an address'],
  [['cluster', 'up', '--protocol', 'zab'], "'zab' is invalid"],
  [['cluster', 'lie', 'c', 'n1', 'exaggerate'], "'exaggerate' is invalid"],
])('%j is wrong usage', async (argv, words) => {
  const { code, stderr } = await runHere(...argv)
  expect(code).toBe(2)
  expect(stderr).toContain(words)
})

test.each([['lie'], ['options'], ['member'], ['transfer'], ['recover'], ['up']])(
  'cluster %s has its own help, with examples',
  async (command) => {
    const { code, stdout } = await runHere('cluster', command, '--help')
    expect(code).toBe(0)
    expect(stdout).toContain('Usage')
  },
)

test.each([
  [['--hlep'], 'Did you mean --help?'],
  [['-x'], "unknown option '-x'"],
  [['--jsno', 'status'], 'Did you mean --json?'],
  [['--no-sandbox-clster'], 'Did you mean --no-sandbox-cluster?'],
  [['--data', 'x', 'status'], "'--data' before the command"],
  [['attach', 'etcd://h'], 'Did you mean `quorate cluster attach`?'],
  [['diagnose', 'etcd://h', '--password', 'sesame'], 'use --password-file FILE'],
  [['observe', 'etcd://h', '--password=sesame'], "unknown option '--password'"],
  [['stauts'], 'Did you mean status?'],
  [['help', 'cluster', 'fly'], "unknown command 'fly'"],
  [['status', 'one', '--cluster', 'other'], 'specified twice'],
  [['token', 'create', 'Kim', 'Lee', '--role', 'viewer'], 'too many arguments'],
  [['data', 'get', 'one', 'key', '--cluster', 'other'], 'specified twice'],
  [['cluster', 'lie', '--cluster', 'c', 'n1', 'exaggerate'], "'exaggerate' is invalid"],
  [['cluster', 'remove', '--cluster', 'orders'], 'orders'],
])('%j is a usage error that says %s', async (argv, text) => {
  expect(await runHere(...argv)).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(text) as string })
})

test.each([
  [['data', 'cas', 'k', 'v']],
  [['observe', 'ftp://x']],
  [['observe', 'etcd://h', '--timeout', 'soon']],
  [['hosts', '--what-runs']],
  [['status', '--fly']],
])('%j prints its error as JSON', async (argv) => {
  const { code, stdout } = await runHere(...argv, '--json')
  expect([code, JSON.parse(stdout)]).toMatchObject([2, { version: 1, error: { code: 'usage' } }])
})

test('--help fits one screen with ten commands, and all are in help --all and in the completion', async () => {
  const brief = (await runHere('--help')).stdout
  const all = (await runHere('help', '--all')).stdout
  const completion = (await runHere('completion', 'bash')).stdout
  const names = (await inertProgram()).commands.map((each) => each.name())
  expect(brief).toMatch(/^(.{0,80}\n){1,23}$/)
  expect(names.filter((name) => brief.includes(`\n  ${name} `))).toHaveLength(10)
  expect(names.filter((name) => !all.includes(`\n  ${name} `) || !completion.includes(`quorate/${name}`))).toEqual([])
  expect(all).toMatch(/Examples:[^]*Exit codes:/)
})

test('site add confuses neither token with the other', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'quorate-site-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(path.join(directory, 'token'), 'secret')
  const argv = ['site', 'add', 'eu', 'https://eu.invalid/', '--token-file', path.join(directory, 'token')]
  const server = ['--server', 'https://ops.invalid/']
  expect(await runHere(...server, ...argv)).toMatchObject({
    code: 5,
    stderr: expect.stringContaining('token is required'),
  })
  expect(await runHere(...server, '--token-file', 'server.token', ...argv)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("the site's token"),
  })
})

test('the help groups the commands, and leaves out old spellings', async () => {
  for (const argv of [['--all'], ['cluster']])
    expect((await runHere('help', ...argv)).stdout).toMatch(/\nObserve:\n[^]*\nOperate:\n[^]*\nLearn:\n/)
  expect(await runHere('help', 'cluster', 'member', 'rebuild')).toEqual(
    await runHere('cluster', 'member', 'rebuild', '-h'),
  )
})

test('status without a data directory reports no clusters', async () => {
  const { code, stdout, stderr } = await runHere('status', '--json')
  expect([code, JSON.parse(stdout)]).toMatchObject([0, { version: 1, isLive: false, clusters: [] }])
  expect(stderr).toContain('No data directory')
})

test('status fails while the server that declares the clusters is stopped', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'quorate-status-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(path.join(directory, 'declared.json'), '[]')
  expect(await runHere('status', '--data', directory)).toMatchObject({ code: 0 })
  writeFileSync(path.join(directory, 'declared.json'), '[{"id":"a"}]')
  const { code, stderr } = await runHere('status', '--data', directory)
  expect([code, stderr]).toEqual([3, expect.stringContaining('No server is running')])
})

test('status fails for a given data directory that does not exist', async () => {
  const { code, stderr } = await runHere('status', '--data', '/nonexistent/quorate')
  expect([code, stderr]).toEqual([6, expect.stringContaining('No data directory')])
})

test.each([
  [['alerts', 'silense', '--for', '2h'], '`quorate alerts silence`'],
  [['alerts', 'recievers', 'add'], '`quorate alerts receivers`'],
  [['incidents', 'shwo', '3'], '`quorate incidents show`'],
])('%j suggests the subcommand', async (argv, words) => {
  const { code, stderr } = await runHere(...argv)
  expect([code, stderr]).toEqual([2, expect.stringContaining(words)])
})

test('a file is not taken for an empty data directory', async () => {
  const { code, stderr } = await runHere('status', '--data', process.execPath)
  expect([code, stderr]).toEqual([6, expect.stringContaining('it is a file')])
})

test('a repeated option is named, unless it collects its values or they agree', async () => {
  const warningsOf = async (...options: string[]) =>
    (await runHere('alerts', 'silence', ...options)).stderr.match(/\S+(?= is given more than once)/g)
  expect(await warningsOf('--cluster', 'a', '--cluster=b', '--rule', 'a', '--rule', 'b')).toEqual([
    '--cluster',
    '--rule',
  ])
  expect(
    await warningsOf('--member', 'a', '--member', 'b', '--rule', 'a', '--rule', 'a', '--json', '--json'),
  ).toBeNull()
})
