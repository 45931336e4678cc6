import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { declaredClusters } from '#console/cluster-spec'
import { loadConfig, parseConfig } from './load'
import type { Config } from './schema'

const SECRET = 'hunter2'
const directory = mkdtempSync(path.join(tmpdir(), 'quorate-config-'))
const inDirectory = (name: string): string => path.join(directory, name)
const file = inDirectory('quorate.yaml')
const PEM = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'
for (const [name, text] of Object.entries({
  password: `${SECRET}\r\n`,
  empty: '\n',
  two: `${SECRET}\nb\n`,
  'ca.pem': PEM,
}))
  writeFileSync(inDirectory(name), text)
afterAll(() => rmSync(directory, { recursive: true }))

function valid(text: string): Config {
  const loaded = parseConfig(text, file, { PASSWORD: SECRET })
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.mistakes))
  return loaded.value
}
function mistakes(text: string): string[] {
  const loaded = parseConfig(text, file, { PASSWORD: SECRET })
  expect(JSON.stringify(loaded.ok || loaded.mistakes)).not.toContain(SECRET)
  return loaded.ok ? [] : loaded.mistakes.map(({ line, key, message }) => `${String(line)} ${key}: ${message}`)
}
const cluster = (keys: string, address = 'redis://a'): string =>
  `clusters:\n  - { name: a, address: "${address}", ${keys} }`

describe('a valid file', () => {
  it.each(['', '# nothing yet\n', 'clusters:\n#  - name: a\n'])('may declare nothing: %j', (text) =>
    expect(valid(text)).toEqual({ file, written: {} }),
  )

  it('reads secrets, and starts relative paths at the file', () => {
    const keys = 'passwordFile: password, secondPasswordEnv: PASSWORD, caFile: ca.pem, via: jump, sshConfig: ssh/config'
    expect(declaredClusters(valid(cluster(keys, 'rediss://a,b:7000')))[0]?.target).toEqual({
      engine: 'redis',
      endpoints: ['a:6379', 'b:7000'],
      auth: { user: 'default', password: SECRET, secondPassword: SECRET },
      tls: { ca: inDirectory('ca.pem'), certificate: null, key: null, serverName: null },
      via: 'jump',
      sshConfig: inDirectory('ssh/config'),
    })
  })

  it('converts durations', () =>
    expect(
      valid(
        'settings: { pollInterval: 5s, retention: 2w }\nrules: { node-failed: { pendingFor: 0, resolveAfter: 1m } }',
      ),
    ).toMatchObject({
      settings: { pollIntervalMs: 5_000, retentionDays: 14 },
      rules: { 'node-failed': { pendingForMs: 0, resolveAfterMs: 60_000 } },
    }))

  it('keeps anchors under x- keys, and variables in host commands', () => {
    const members = 'members: { a: { service: { host: a, stop: "stop ${UNIT}", start: start } } }'
    const config = valid(`x-usual: &usual { mode: operate, name: b }\n${cluster(`<<: *usual, ${members}`)}`)
    expect(declaredClusters(config)).toMatchObject([{ name: 'a', mode: 'operate' }])
  })

  it('lets hundreds of clusters merge one anchor', () => {
    const others = Array.from({ length: 300 }, (_, i) => `  - { <<: *usual, name: c${String(i)} }\n`)
    const config = valid(`clusters:\n  - &usual { name: a, address: "etcd://a", mode: operate }\n${others.join('')}`)
    expect(declaredClusters(config).at(-1)).toMatchObject({ name: 'c299', mode: 'operate' })
  })
})

describe('mistakes', () => {
  it('are all reported, each at its line', () =>
    expect(
      mistakes(`clusters:
  - name: cache
    address: redis://a
    pasword: x
    critcal: true
    mode: operat
    dependsOn: stor
    approval: true
  - name: store
    address: etcd://b
    passwordFile: missing
  - name: Cache
    canary:
      user: 5
rules:
  node-faild: { enabled: false }
  no-leader: { limit: 3, pendingFor: soon }
setings: {}
`),
    ).toEqual([
      expect.stringMatching(/^4 clusters\[0].pasword: Unknown key. Did you mean passwordFile/),
      '5 clusters[0].critcal: Unknown key. Did you mean critical?',
      '6 clusters[0].mode: Specify read-only or operate. Did you mean operate?',
      '7 clusters[0].dependsOn: No cluster named stor is declared. Did you mean store?',
      '8 clusters[0].approval: This key requires critical: true.',
      `11 clusters[1].passwordFile: ${inDirectory('missing')} cannot be read: it does not exist.`,
      '11 clusters[1].passwordFile: A password requires "user".',
      '12 clusters[2].name: The name Cache is already used at line 2.',
      '12 clusters[2].address: This key is required.',
      '14 clusters[2].canary.user: Specify a string: put the value in quotes.',
      '16 rules.node-faild: There is no such rule. Did you mean node-failed?',
      '17 rules.no-leader.limit: This rule has no configurable limit.',
      expect.stringMatching(/^17 rules.no-leader.pendingFor: soon is not a valid duration/),
      '18 setings: Unknown key. Did you mean settings?',
    ]))

  it.each([
    [cluster(`password: ${SECRET}`), 'Use passwordFile or passwordEnv'],
    [cluster(`password:${SECRET}`), 'Put a space after each colon'],
    [cluster(`${SECRET}`), 'Unknown key'],
    [cluster(`operator: { user: a, password: ${SECRET} }`), 'Use passwordFile or passwordEnv'],
    [cluster(`canary: { user: a, password: ${SECRET} }`), 'Use passwordFile or passwordEnv'],
    [cluster(`passwordEnv: ${SECRET}`), 'is not set'],
    [cluster(`passwordEnv: "$${SECRET}"`), 'without $'],
    [cluster('passwordFile: two'), 'several lines'],
    [cluster('passwordFile: empty'), 'is empty'],
    [cluster('passwordFile: .'), 'not a regular file'],
    [cluster('passwordFile: password, passwordEnv: PASSWORD'), 'not both'],
    [cluster(`password: *${SECRET}`), 'No anchor'],
    [cluster(`password: !${SECRET} x`), 'Invalid YAML'],
    [cluster(`password: @${SECRET}`), 'Invalid YAML'],
    [cluster(`prometheus: { url: "http://a:${SECRET}@b" }`), 'without user, password'],
    [cluster('', `redis://:${SECRET}@a`), 'Do not put a password or token in the address'],
    [cluster('', `redis://${SECRET}@a`), 'Do not put a password or token in the address'],
    [cluster('tokenFile: password'), 'does not accept a token'],
    [cluster('passwordFile: password', 'vault://a'), 'Use tokenFile or tokenEnv'],
    [cluster('operator: { user: a, tokenFile: password }', 'nomad://a'), 'Specify a token, or a user'],
    [cluster('', `vault://${SECRET}@a`), 'Do not put a password or token in the address'],
    [cluster('', `nats://${SECRET}@a`), 'Do not put a password or token in the address'],
    [cluster('', `postgres://a/db?password=${SECRET}`), 'Do not put a password or token in the address'],
    [cluster('', `redis://a:${SECRET}`), 'not in the form HOST or HOST:PORT'],
    [cluster('', `host=a password=${SECRET}`), 'with a scheme'],
    [cluster('', 'reddis://a'), 'Did you mean redis?'],
    [cluster('', 'postgres://a?sslmod=require'), 'does not use sslmod'],
    [cluster('caFile: ca.pem'), 'does not enable TLS'],
    [cluster('caFile: password', 'rediss://a'), 'no PEM data'],
    [cluster('certFile: ca.pem', 'rediss://a'), 'given together'],
    [cluster('sshConfig: x'), 'requires "via"'],
    [cluster('dbUser: x'), 'has no separate database login'],
    [cluster('dependsOn: A'), 'depend on itself'],
    [cluster('rules: { quota: { limit: 80 } }'), 'fraction from 0 to 1'],
    [cluster('name: b'), 'given twice'],
    [cluster('critical: yes'), 'Specify true or false'],
    [cluster('user:'), 'The value is missing'],
    ['server: { listen: 8123 }', 'Specify an IP address and a port'],
    ['users: [{ name: a, role: boss }]', 'Specify one of viewer, operator, admin or reporter.'],
    ['rules: { xyzzy: {} }', '`quorate config schema` lists them'],
    ['receivers: [{ name: a, kind: slack, url: "https://a/${HOOK}" }]', 'set urlEnv to its name'],
    [cluster('user: "${USER:-a}"'), 'not expanded'],
    [cluster('user: {{ user }}'), 'template'],
    ['settings:\n\u00A0\u00A0retention: 7d', 'Line 2 has a no-break space'],
    ['```yaml\nsettings:\n  retention: 7d\n```\n', 'Markdown code block'],
    ['~~~\nsettings:\n  retention: 7d\n~~~', 'Markdown code block'],
    ['  ```yaml\r\n  settings:\r\n    retention: 7d\r\n  ```', 'Markdown code block'],
    ['settings:\n  retention: 7d\n\n\n```', 'Markdown code block'],
    ['settings:\n  retention\u200B: 7d', 'invisible character'],
    [cluster('mode: “operate”'), 'typographic quotes'],
    ['clusters: &a [*a]', 'too many'],
    ['clusters:\n  name: a', 'Specify a list'],
    ['clusters:\n  - redis://a', 'Specify a mapping'],
    ['clusters:\n\t- name: a', 'Invalid YAML'],
    ['clusters: [\n  { name: a\n', 'Invalid YAML'],
    ['rules: {}\n---\nrules: {}', 'one YAML document'],
    ['\nsettings: [1]', 'Specify a mapping'],
    ['\n__proto__: {}', 'Unknown key'],
  ])('%j: %s', (text, message) => expect(mistakes(text)).toContainEqual(expect.stringContaining(message)))

  it.each(['utf8', 'utf16le'] as const)('keep their line after a byte order mark and CRLF, in %s', async (encoding) => {
    writeFileSync(file, '\uFEFFsettings:\r\n  retention: 7d\r\n  polInterval: 1s\r\n', encoding)
    expect(await loadConfig(file)).toMatchObject({ mistakes: [{ line: 3, column: 3, key: 'settings.polInterval' }] })
  })

  it.each([
    ['nested more than', `clusters: ${'['.repeat(1e6)}`],
    ['10,000 entries', `clusters: [${'a,'.repeat(10_001)}]`],
    ['YAML tokens', `a: "${'a'.repeat(5e6)}"`],
    ['Invalid YAML', `a: "${'\\q'.repeat(1e5)}"`],
    ['800 more mistakes', Array.from({ length: 1_000 }, (_, i) => `key${i}: 1`).join('\n')],
  ])('are bounded: %s', (message, text) => {
    const found = mistakes(text)
    expect(found.at(-1)).toContain(message)
    expect(found.length).toBeLessThanOrEqual(201)
  })

  it('include an alias bomb', () => {
    const levels = Array.from(
      { length: 12 },
      (_, i) => `a${String(i + 1)}: &a${String(i + 1)} [${`*a${String(i)}, `.repeat(9)}]`,
    )
    expect(mistakes(['a0: &a0 [x]', ...levels].join('\n'))).toEqual([expect.stringContaining('too many')])
  })
})
