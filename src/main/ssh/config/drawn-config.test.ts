/** Drawn configurations: our own reader has to find for each what `ssh -G` finds. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { seededRandom, type Random } from '#core/base'
import type { HostCommand } from '#contract/hosts'
import { localContext, resolveHost, type LocalContext } from '.'
import { installed } from '#test/integration/engines/support/servers'

/** For one that failed: `CONFIG_SEED=12 CONFIG_CASES=1 npx vitest run --project unit drawn-config`. */
const FIRST_SEED = Number(process.env['CONFIG_SEED'] ?? 1)
const CASES = Number(process.env['CONFIG_CASES'] ?? 150)
const AT_ONCE = 3

const hasSsh = installed('openssh-client', 'ssh')

const home = mkdtempSync(path.join(tmpdir(), 'quorate-ssh-config-'))
mkdirSync(path.join(home, '.ssh', 'conf.d'), { recursive: true })
afterAll(() => rmSync(home, { recursive: true, force: true }))
const me: LocalContext = {
  ...localContext(),
  environment: {
    PATH: process.env['PATH'],
    HOME: home,
    SSH_AUTH_SOCK: '/run/agent',
    WORK_AGENT: '/run/work',
    KEYS: '/keys',
  },
}

type Draw = (random: Random) => string
const oneOf = <Value>(random: Random, values: readonly Value[]): Value =>
  values[random.integer(0, values.length)] as Value
const chance = (random: Random, share: number): boolean => random.next() < share

const several = (random: Random, most: number, draw: () => string): string =>
  Array.from({ length: random.integer(1, most + 1) }, draw).join(' ')

const NAMES = ['db1', 'db2', 'web.corp', 'DB1', '10.0.0.5', 'fe80::0001', 'büro', 'a_b-c']
const PATTERNS = [...NAMES, '*', 'db*', 'db?', '*.corp', '?*1', '!db2', '!*.corp', '"db1"', '10.*', '**b1', 'x']
const USERS = ['admin', 'root', 'deploy']
const LISTS = ['db*,!db2', 'DB1', '*', 'web.corp,10.0.0.5', '"db2"', '!db1,*', 'final.example']

const criterion: Draw = (random) => {
  const not = chance(random, 0.2) ? '!' : ''
  return oneOf<Draw>(random, [
    (draw) => `${not}host ${oneOf(draw, LISTS)}`,
    (draw) => `${not}originalhost ${oneOf(draw, LISTS)}`,
    (draw) => `${not}user ${oneOf(draw, [...USERS, 'a*,!admin'])}`,
    () => `${not}localuser ${me.user}`,
    // Each command leaves its number where the test finds it.
    (draw) =>
      `exec "echo ${draw.integer(0, 1_000_000)} >> $RAN; test ${oneOf(draw, ['%h = db1', '%n = db1', '%r = admin', '%p = 22', '%% = 1'])}"`,
    () => 'final',
    () => `${not}canonical`,
  ])(random)
}

/** What versions of OpenSSH disagree about is not drawn: tokens in User, and a ProxyCommand after `ProxyJump none`. */
const VALUES: Readonly<Record<string, readonly string[]>> = {
  HostName: ['%h', '%h.example', 'final.example', 'Final.Example', '192.168.1.7', '127.1', '::0:1', 'a%%b'],
  User: USERS,
  Port: ['22', '2222', '"443"'],
  HostKeyAlias: ['alias', 'Alias.Example', 'none'],
  IdentityFile: [
    '~/.ssh/work',
    '"~/my keys/%r@%h"',
    '%d/.ssh/%n-%p',
    '${KEYS}/%u',
    'none',
    "'/a b'",
    '/a\\ b',
    '/keys/%%-%L-%i-%k',
    '/keys/a#1',
    '/keys/%C',
  ],
  CertificateFile: ['~/.ssh/work-cert.pub', '/certificates/%h'],
  IdentitiesOnly: ['yes', 'no', 'TRUE', 'false'],
  IdentityAgent: ['none', 'SSH_AUTH_SOCK', '$WORK_AGENT', '${WORK_AGENT}.%r', '~/agent', '"/run/my agent"'],
  UserKnownHostsFile: ['~/.ssh/known', '/known/%h /known/%k', '"/my known" ~/other', 'none', '${KEYS}/known'],
  GlobalKnownHostsFile: ['/etc/known', 'none', '/a "/b c"'],
  StrictHostKeyChecking: ['yes', 'no', 'ask', 'accept-new', 'off', 'true'],
  HashKnownHosts: ['yes', 'no'],
  KexAlgorithms: [
    'curve25519-sha256',
    'diffie-hellman-group14-sha256',
    '-curve25519*,ecdh*',
    '+diffie-hellman-group14-sha1',
  ],
  CanonicalizeHostname: ['yes', 'no', 'always'],
  PreferredAuthentications: ['publickey', 'gssapi-with-mic,publickey'],
  GSSAPIAuthentication: ['yes', 'no'],
  PermitLocalCommand: ['yes', 'no'],
}
const JUMPS = [
  'gate',
  'me@gate:2222',
  'far,near',
  'me@far:22,10.0.0.1',
  'ssh://me@gate:23',
  '[::1]:24',
  'gate # a comment',
]
const COMMANDS = ['nc %h %p', 'connect "%r" --to \'%h:%p\' # %n', 'none']

function option(random: Random, isJumping: boolean): string {
  if (chance(random, 0.12)) {
    if (isJumping) return `ProxyJump ${oneOf(random, [...JUMPS, 'none'])}`
    return chance(random, 0.5) ? `ProxyJump=${oneOf(random, JUMPS)}` : `ProxyCommand ${oneOf(random, COMMANDS)}`
  }
  const name = oneOf(random, Object.keys(VALUES))
  const value = oneOf(random, VALUES[name] ?? [])
  const shown = oneOf(random, [name, name.toLowerCase(), name.toUpperCase()])
  return `${shown}${oneOf(random, [' ', '=', ' = ', '\t'])}${value}${oneOf(random, ['', '', '  ', ' # a comment'])}`
}

/** Writes a drawn file, and those that it includes. Returns all their texts. */
function drawFile(random: Random, name: string, isJumping: boolean, depth = 0): string {
  const lines: string[] = []
  let included = ''
  const include = (): string => {
    const files = [0, 1]
      .slice(0, random.integer(1, 3))
      .map((index) => `${path.basename(name)}-${lines.length}-${index}`)
    for (const file of files)
      included += drawFile(random, path.join(home, '.ssh', 'conf.d', file), isJumping, depth + 1)
    const pattern = `conf.d/${path.basename(name)}-${lines.length}-`
    return `Include ${oneOf(random, ['', '~/.ssh/', `${home}/.ssh/`])}${pattern}${oneOf(random, ['*', '?', '[0-9]', '[!1]'])}${oneOf(random, ['', ' missing/*'])}`
  }
  for (let count = random.integer(8, 24); count > 0; count -= 1) {
    const indent = oneOf(random, ['', '  ', '\t'])
    if (depth < 2 && chance(random, depth === 0 ? 0.08 : 0.04)) lines.push(indent + include())
    else if (chance(random, 0.25)) lines.push(`Host ${several(random, 4, () => oneOf(random, PATTERNS))}`)
    else if (chance(random, 0.2))
      lines.push(chance(random, 0.2) ? 'Match all' : `Match ${several(random, 3, () => criterion(random))}`)
    else lines.push(oneOf(random, ['', '# a comment\n', '\n']) + indent + option(random, isJumping))
  }
  // The default of this option depends on how `ssh` was built.
  if (depth === 0) lines.push('Match all', 'GlobalKnownHostsFile /etc/ssh/ssh_known_hosts /etc/ssh/ssh_known_hosts2')
  const text = `${lines.join('\n')}\n`
  writeFileSync(name, text, { mode: 0o600 })
  return `--- ${name}\n${text}${included}`
}

/** Versions differ in the default keys: OpenSSH 10 has no DSA any more. */
const withoutOldKeys = (files: readonly string[]): readonly string[] =>
  files.filter((file) => !/\/id_(xmss|dsa|mldsa44_ed25519)$/.test(file))

async function compare(seed: number): Promise<void> {
  const random = seededRandom(seed)
  const configFile = path.join(home, `config-${seed}`)
  const text = drawFile(random, configFile, chance(random, 0.5))
  const asked = oneOf(random, NAMES)
  const name =
    asked.includes(':') || chance(random, 0.7)
      ? asked
      : `${oneOf(random, ['', 'admin@'])}${asked}${oneOf(random, ['', ':2200'])}`
  const story = `CONFIG_SEED=${seed} CONFIG_CASES=1, host ${name}\n${text}`

  const ran = path.join(home, `ran-${seed}`)
  const shown: string[] = []
  const mayRun = async (commands: readonly HostCommand[]): Promise<boolean> => {
    shown.push(...commands.map((command) => command.text))
    return seed % 2 === 0
  }
  const options = { configFile, mayRun, here: { ...me, environment: { ...me.environment, RAN: ran } } }
  const [theirs, ours] = await Promise.all([
    resolveHost(name, options),
    resolveHost(name, { ...options, program: null }),
  ])
  if (!theirs.ok || !ours.ok) return expect(ours, story).toEqual(theirs)
  for (const settings of [theirs, ours])
    Object.assign(settings.value, { identityFiles: withoutOldKeys(settings.value.identityFiles) })
  expect(ours.value, story).toEqual(theirs.value)

  const numbers = existsSync(ran) ? readFileSync(ran, 'utf8').trim().split('\n') : []
  const unasked =
    seed % 2 === 0
      ? numbers.filter((number) => !shown.some((command) => command.startsWith(`echo ${number} `)))
      : numbers
  expect(unasked, `commands that ran unasked, ${story}`).toEqual([])
}

test.skipIf(!hasSsh)(`${CASES} drawn configurations mean the same to us and to ssh -G`, async () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + CASES; seed += AT_ONCE) {
    await Promise.all(
      Array.from({ length: Math.min(AT_ONCE, FIRST_SEED + CASES - seed) }, (_, index) => compare(seed + index)),
    )
  }
})
