import { execFile, execFileSync } from 'node:child_process'
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import type { HostCommand } from '#contract/hosts'
import { commandsIn, localContext, listHosts, resolveHost, type LocalContext } from '.'
import { installed } from '#test/integration/engines/support/servers'

const hasSsh = installed('openssh-client', 'ssh')

const home = mkdtempSync(path.join(tmpdir(), 'quorate-ssh-config-'))
mkdirSync(path.join(home, '.ssh'))
afterAll(() => rmSync(home, { recursive: true, force: true }))
const me: LocalContext = { ...localContext(), home, environment: { PATH: process.env['PATH'], HOME: home } }

const never = (): Promise<boolean> => Promise.reject(new Error('Nobody has to be asked.'))
const write = (name: string, text: string): string => {
  const file = path.join(home, name)
  writeFileSync(file, text, { mode: 0o600 })
  return file
}

test('a name that a shell could read reaches no process', async () => {
  const program = write('program', `#!/bin/sh\ntouch ${home}/started\n`)
  chmodSync(program, 0o700)
  for (const name of ['db1;id', '$(id)', 'db1\nid', '-oProxyCommand=id', 'a`id`@db1']) {
    expect(await resolveHost(name, { configFile: '/dev/null', here: me, program, mayRun: never })).toMatchObject({
      ok: false,
      error: { code: 'bad-name' },
    })
  }
  expect(existsSync(path.join(home, 'started'))).toBe(false)
  await resolveHost('db1', { configFile: '/dev/null', here: me, program, mayRun: never })
  expect(existsSync(path.join(home, 'started'))).toBe(true)
})

test.skipIf(!hasSsh).each(['ssh', null])(
  'Match exec runs only after the user agreed, then its lines count (program: %s)',
  async (program) => {
    const canary = path.join(home, `canary-${program}`)
    const configFile = write(
      'exec',
      `Match originalhost db1 exec "touch ${canary}"\n  HostName inside.example\nHost *\n  HostName %h.example\n`,
    )
    const asked: (readonly HostCommand[])[] = []
    const resolve = (name: string, answer: boolean): ReturnType<typeof resolveHost> =>
      resolveHost(name, {
        configFile,
        here: me,
        program,
        mayRun: async (commands) => asked.push(commands) > 0 && answer,
      })

    expect(await resolve('db2', true)).toMatchObject({ ok: true, value: { address: 'db2.example' } })
    expect(asked).toEqual([])
    expect(await resolve('db1', false)).toMatchObject({ ok: true, value: { address: 'db1.example' } })
    expect(existsSync(canary)).toBe(false)
    expect(await resolve('db1', true)).toMatchObject({ ok: true, value: { address: 'inside.example' } })
    expect(existsSync(canary)).toBe(true)
    const command = { option: 'Match exec', text: `touch ${canary}`, file: configFile, line: 1 }
    expect(asked).toEqual([[command], [command]])
  },
)

test.skipIf(!hasSsh)('a Match exec that our own reader cannot see does not run either', async () => {
  const canary = path.join(home, 'hidden')
  write('hidden.conf', `Match exec "touch ${canary}"\n`)
  // OpenSSH reads files of any size.
  write('large.conf', `${'# a comment\n'.repeat(100_000)}Include ${home}/hidden.conf\n`)
  const configFile = write(
    'large',
    `Match exec "true"\nMatch all\nInclude ${home}/large.conf\nHostName found.example\n`,
  )
  expect(await resolveHost('db1', { configFile, here: me, mayRun: async () => true })).toMatchObject({
    ok: true,
    value: { address: 'found.example' },
  })
  expect(existsSync(canary)).toBe(false)
})

test.skipIf(!hasSsh)('a program that Match exec leaves in the background holds nothing up', async () => {
  const pipe = path.join(home, 'pipe')
  execFileSync('mkfifo', [pipe])
  // It ends once somebody writes to the pipe.
  const configFile = write('background', `Match exec "cat ${pipe} &"\n  HostName found.example\n`)
  expect(await resolveHost('db1', { configFile, here: me, mayRun: async () => true })).toMatchObject({
    ok: true,
    value: { address: 'found.example' },
  })
  writeFileSync(pipe, '')
})

test('a missing ssh is replaced by our own reader', async () => {
  const configFile = write('simple', 'Host db1\n  HostName 10.0.0.5\n  ProxyJump me@gate:2222,[::1]\n')
  const settings = await resolveHost('db1', { configFile, here: me, program: path.join(home, 'no-ssh'), mayRun: never })
  expect(settings).toMatchObject({
    ok: true,
    value: { name: 'db1', address: '10.0.0.5', port: 22, via: ['me@gate:2222', '[::1]'], proxyCommand: null },
  })
})

/** `ssh -G` leaves keys and commands as they are written; only a connection shows what it makes of them. */
test.skipIf(!hasSsh)('keys, certificates and proxy commands are expanded as a connection expands them', async () => {
  const configFile = write(
    'expanded',
    [
      ...['HostName %h.example', 'User me', 'Port 2200', 'HostKeyAlias Alias'],
      ...[
        'IdentityFile "~/my keys/%r@%h"',
        'IdentityFile ${KEYS}/%n-%p-%%-%k',
        'IdentityFile none',
        'IdentityFile ~/.ssh/%C',
        'CertificateFile %d/%u-%i-%L-%l',
      ],
      'ProxyCommand false "%h" %p \'%r\' %n %% %k',
    ].join('\n'),
  )
  const environment = { ...me.environment, KEYS: '/keys' }
  const log = await new Promise<string>((resolve) =>
    execFile('ssh', ['-v', '-F', configFile, 'db1'], { env: environment }, (_error, _stdout, stderr) =>
      resolve(stderr),
    ),
  )
  const all = (pattern: RegExp): readonly (string | undefined)[] => [...log.matchAll(pattern)].map(([, text]) => text)
  const settings = await resolveHost('db1', { configFile, here: { ...localContext(), environment }, mayRun: never })
  expect(settings).toMatchObject({
    ok: true,
    value: {
      identityFiles: all(/identity file (.*) type/g),
      // The second wording is that of OpenSSH 10.
      certificateFiles: all(/(?:certificate file|no identity cert loaded from) (.*?)(?: type -1)?\r?$/gm),
      proxyCommand: all(/Executing proxy command: exec (.*)/g)[0],
    },
  })
  expect(all(/identity file (.*) type/g)).toHaveLength(3)
})

test('all commands are told: those that run, and those that could run after a Match exec', async () => {
  const configFile = write(
    'commands',
    [
      ...['Match host db* exec "on-vpn"', '  ProxyCommand direct %h', 'Match host web* exec "other"'],
      ...[
        'Host db1',
        '  ProxyCommand nc %h %p',
        '  KnownHostsCommand keys-of %h',
        '  LocalCommand hello',
        'Host *',
        '  ProxyCommand never',
      ],
    ].join('\n'),
  )
  const commands = await commandsIn('db1', { configFile, here: me })
  expect(commands.ok && commands.value.map(({ option, text, line }) => [option, text, line])).toEqual([
    ['Match exec', 'on-vpn', 1],
    ['ProxyCommand', 'direct %h', 2],
    ['ProxyCommand', 'nc %h %p', 5],
    ['KnownHostsCommand', 'keys-of %h', 6],
  ])
})

test.skipIf(!hasSsh).each([
  ['behind an address', 'Match exec "true"\n  HostName inside\nMatch host inside exec "touch $CANARY"\n'],
  [
    'behind a command that has to fail',
    'Match !exec "true"\n  HostName outside\nMatch host db1 exec "touch $CANARY"\n',
  ],
  ['on the same line', 'Match exec "true" exec "touch $CANARY"\n'],
  ['on a second look', 'Match canonical exec "touch $CANARY"\nMatch exec "true"\n  CanonicalizeHostname yes\n'],
  ['in a file that is left out', 'Host other\n  Include $HOME/left-out.conf\n'],
])('a command that runs only after another one is asked about at once: %s', async (_where, config) => {
  const canary = path.join(home, 'second')
  rmSync(canary, { force: true })
  write('left-out.conf', 'Match exec "touch $CANARY"\n')
  const configFile = write('second.conf', config.replace('$HOME', home))
  const texts: string[] = []
  const mayRun = async (commands: readonly HostCommand[]): Promise<boolean> =>
    texts.push(...commands.map(({ text }) => text)) > 0
  await resolveHost('db1', { configFile, mayRun, here: { ...me, environment: { ...me.environment, CANARY: canary } } })
  expect(existsSync(canary)).toBe(true)
  expect(texts).toContain('touch $CANARY')
})

test('a jump host that comes first rules out a later command', async () => {
  const configFile = write('jump', 'ProxyJump gate\nProxyCommand nc %h %p\n')
  expect(await commandsIn('db1', { configFile, here: me })).toEqual({ ok: true, value: [] })
})

test('hosts are listed in the order of the files: once, and without patterns', async () => {
  write('.ssh/more', 'Host db3 db1 web1\n')
  write('.ssh/config', 'Host gate db1\nHost db* !db9 "db2"\n  Include more\nMatch all\nHost gate 10.0.0.1 *.corp a,b\n')
  const listed = await listHosts({ configFile: null, here: me })
  expect(listed.ok && listed.value).toEqual(['gate', 'db1', 'db2', 'db3', '10.0.0.1'])
})

test('what is wrong with a file is told with its line', async () => {
  const problems: readonly (readonly [string, string])[] = [
    [write('quote', 'Host db1\n  HostName "db1\n'), `${home}/quote, line 2: a quote is not closed.`],
    [write('value', '\nUser\n'), `${home}/value, line 2: User has no value.`],
    [write('circle', `Include ${home}/circle\n`), `${home}/circle includes itself.`],
    [path.join(home, 'missing'), `${home}/missing cannot be read.`],
    ['/dev/zero', '/dev/zero is not a regular file, or is larger than 1024 KiB.'],
  ]
  for (const [configFile, message] of problems) {
    for (const result of [
      await listHosts({ configFile, here: me }),
      await commandsIn('db1', { configFile, here: me }),
    ]) {
      expect(result).toMatchObject({ ok: false, error: { code: 'config-unreadable', message } })
    }
  }
})

test.each([
  ['a byte order mark', (text: string) => Buffer.from(`\uFEFF${text}`)],
  ['UTF-16', (text: string) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['lines that end in CR alone', (text: string) => Buffer.from(text.replaceAll('\n', '\r'))],
])('an included file with %s is read, but not given to ssh', async (cause, saved) => {
  const included = write('saved', '')
  writeFileSync(included, saved('Host db1\n  Port 2201\nHost db2\n  Port 2202\n'))
  const options = { configFile: write('including', `Include ${included}\n`), here: me, mayRun: never }
  expect(await listHosts(options)).toMatchObject({ value: ['db1', 'db2'] })
  expect(await resolveHost('db2', { ...options, program: null })).toMatchObject({ value: { port: 2202 } })
  expect(await resolveHost('db2', options)).toMatchObject(
    hasSsh ? { error: { message: `${included}, line 1: OpenSSH does not support ${cause}.` } } : { ok: true },
  )
})

test.each([
  ['Hots db2', 'hots is not a keyword'],
  ['\u00a0Port 22', '<U+00A0>port is not a keyword'],
  ['Port 22x', '22x is not a port'],
  ['User ann b', 'user takes one value'],
  ['IgnoreUnknown Fut*\nFuture yes', null],
])('the line %j is not skipped in silence', async (line, cause) => {
  const configFile = write('doubtful', `Host *\n${line}\n`)
  expect(await listHosts({ configFile, here: me })).toMatchObject(
    cause === null ? { ok: true } : { error: { message: `${configFile}, line 2: ${cause}.` } },
  )
})

test('only comments may be in a legacy encoding', async () => {
  const configFile = write('legacy', '')
  writeFileSync(configFile, '# Büro\nHost db1 # Büro\n  User müller\n', 'latin1')
  expect(await listHosts({ configFile, here: me })).toMatchObject({
    error: { message: `${configFile}, line 3: the text is not valid UTF-8.` },
  })
})

test('files that others can write to are not read', async () => {
  const config = write('.ssh/config', 'Host db1\n')
  chmodSync(config, 0o666)
  expect(await listHosts({ configFile: null, here: me })).toMatchObject({
    ok: false,
    error: { message: `Other users can write to ${config}.` },
  })
  chmodSync(config, 0o600)
  expect(readFileSync(config, 'utf8')).toBe('Host db1\n')
})

test.skipIf(!hasSsh)('a configuration that ssh refuses is refused with its words', async () => {
  const configFile = write('unknown', 'HostNme db1\n')
  const refused = await resolveHost('db1', { configFile, here: me, mayRun: never })
  expect(refused).toMatchObject({ ok: false, error: { code: 'ssh-failed' } })
  expect(JSON.stringify(refused)).toMatch(/line 1: Bad configuration option: hostnme/)
})

test('on Windows the agent is at its named pipe, unless another or none is named (the platform is faked)', async () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')
  onTestFinished(() => platform.mockRestore())
  const agentWith = async (config: string, environment: LocalContext['environment'] = {}) => {
    const found = await resolveHost('db1', {
      configFile: write('agent', config),
      here: { ...me, environment },
      program: null,
      mayRun: never,
    })
    return found.ok ? found.value.identityAgent : found.error
  }
  expect(await agentWith('')).toBe(String.raw`\\.\pipe\openssh-ssh-agent`)
  expect(await agentWith('', { SSH_AUTH_SOCK: 'other' })).toBe('other')
  expect(await agentWith('IdentityAgent none\n')).toBeNull()
  platform.mockReturnValue('linux')
  expect(await agentWith('')).toBeNull()
})
