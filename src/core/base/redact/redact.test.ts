import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  redactCommand,
  redactDocument,
  redactFields,
  redactMessage,
  redactParameter,
  redactSetting,
  redactStatement,
  truncate,
} from '.'

test.each([
  [
    `select "a1", t2.b from t where c = 'it''s' and d = $1 and e > 1.5e-3`,
    `select "a1", t2.b from t where c = ? and d = $1 and e > ?`,
  ],
  [String.raw`select 'a\\', E'b''c', $x$d$$e$x$, $$f$$ -- it's`, 'select ?, ?, ?, ? /* ? */'],
  [String.raw`update t set v='o\'brien sesame x\'y' where id = 1`, 'update t set v=? where id = ?'],
  [`insert into t values ('cut of`, 'insert into t values (?'],
  ['select /* a /* b */ c */ 1', 'select /* ? */'],
])('a statement loses its literals: %s', (given, redacted) => expect(redactStatement(given)).toBe(redacted))

test('double quotes and backslashes depend on the dialect', () =>
  expect(redactStatement('select `a 1`, "b", \'c\\\\\', 0x4f', 'backslash')).toBe('select `a 1`, ?, ?, ?'))

test.each([
  [String.raw`select 'o\'brien sesame', 1`, 'standard'],
  [String.raw`select 'C:\', 'sesame'`, 'standard'],
  [String.raw`select E'a\' sesame', 'b\', 'sesame'`, 'standard'],
  [String.raw`select 'o\'brien sesame', "a\" sesame"`, 'backslash'],
  [String.raw`select 'C:\', 'sesame'`, 'backslash'],
  [String.raw`select "a\", 'b\' " sesame'`, 'backslash'],
] as const)('whether a backslash escapes depends on the session, and neither reading leaks: %s', (given, quoting) => {
  expect(redactStatement(given, quoting)).toMatch(/^select [?, ]+$/)
  expect(redactMessage(`statement: ${given}`, quoting)).not.toContain('sesame')
})

test('the reason for which a server rejects a statement is not read as one', () => {
  const reason = 'The MariaDB server is running with the --max-user-connections=0 option'
  expect(redactMessage(`db1:3306 rejected a statement: ${reason}.`)).toContain(reason)
  for (const text of [
    `It ran this query: grant 'sesame'`,
    `a statement: (select 'sesame')`,
    `ERROR statement: SELEC 'sesame'`,
  ])
    expect(redactMessage(text)).not.toContain('sesame')
})

test.each([
  'test ! -f /mnt/archive/%f && cp %p /mnt/archive/%f',
  'gzip < %p > /archive/%f.gz',
  'pgbackrest --stanza=main archive-get %f "%p"',
  'sudo -n systemctl stop postgresql@15-main',
  '/bin/true',
])('a plain command stays exact: %s', (command) => expect(redactCommand(command)).toBe(command))

test.each([
  ['curl -u backup:sesame -T %p https://a:b@store:8443/t0ken/%f?sig=c', 'curl -u ? -T %p https://store:8443/?'],
  ['KEY=sesame envdir /etc/wal-g wal-g wal-push %p', 'KEY=? envdir /etc/wal-g wal-g wal-push %p'],
  ['cp a b\n/opt/push sesame', 'cp a b\n?'],
  ['mysqladmin -uroot -psesame shutdown; exit 1', 'mysqladmin -u? -p? shutdown; exit 1'],
  ['echo --open sesame | /opt/push --key stop "a b', 'echo ? | /opt/push --key ?'],
])('a command keeps its programs and options: %s', (given, redacted) => expect(redactCommand(given)).toBe(redacted))

test.each([
  'host=a password=sesame user=b',
  'masterauth   =   sesame',
  `conninfo 'password=''open sesame'' user=b'`,
  'postgres://app:open@sesame@db/shop',
  'GET https://store/a?sv=1&sig=sesame failed',
  'https://sesame@store/a',
  'etcdctl --user root:sesame member list',
  'failed: mariadb -psesame',
  'failed: redis-cli -a sesame shutdown',
  '{"password": "open sesame"}',
  'AWS_SECRET_ACCESS_KEY=sesame wal-g',
  'backup --password sesame',
  'Authorization: Basic sesame==',
  `>>> 'requirepass open sesame'`,
  `>>> 'tls-key-file-pass sesame'`,
  `>>> 'rename-command CONFIG sesame'`,
  `>>> 'user app on >sesame ~*'`,
  `CREATE USER a IDENTIFIED BY 'sesame'`,
  'Key (lower(email))=(a) sesame) already exists.',
  'Failing row contains (1, delete from sesame).',
  'Key (a)=(1); existing local tuple (1, sesame).',
  'AUDIT: SESSION,1,1,WRITE,INSERT,TABLE,public.t,insert into t values ($1),sesame',
  `Duplicate entry 'o'sesame' for key 'PRIMARY'`,
  `Invalid utf8mb4 character string: 'sesame'`,
  `Query: 'INSERT INTO t VALUES ('sesame')'`,
  ' 1: len 6; hex 736573616d65; asc sesame;;',
  `AND v = 'sesame'`,
  `Anweisung: select 'sesame'`,
  `parameters: $1 = 'sesame'`,
  'E11000 duplicate key error dup key: { email: "sesame" }',
  `ERR unknown command 'x', with args beginning with: 'sesame'`,
  String.raw`request "put:<key:\"sesame\" >" took too long`,
  'parameter "app.password" changed to "sesame"',
  'command "echo sesame" failed',
  'ops : PWD=/ ; USER=root ; ENV=A=sesame ; COMMAND=/bin/true',
  'ops : USER=root ; COMMAND=/opt/run update t set a=1 -xsesame',
  `Failed to execute ['/opt/callback', 'sesame']`,
])('a message loses its data: %s', (text) => expect(redactMessage(text)).not.toContain('sesame'))

test.each([
  'could not write to file "pg_wal/xlogtemp.12": No space left on device',
  'password authentication failed for user "app"',
  `Access denied for user 'app'@'10.0.0.1' (using password: YES)`,
  `unknown option '--skip-netwrking'`,
  `>>> 'maxmemory plenty'`,
  'unrecognized configuration parameter "work_me"',
  'parameter "work_mem" changed to "8MB"',
  'failed to bind 10.0.0.1:2379: errno 98',
  'Add to sudoers: ops ALL=(root) NOPASSWD: /usr/bin/dmesg',
  'could not select a sync source after 3 attempts',
  'archive command failed with exit code 7',
  'See "systemctl status a.service" and "journalctl -xeu a.service" for details.',
  'pg_ctl: could not start server\nExamine the log output.',
])('a message keeps its names: %s', (text) => expect(redactMessage(text)).toBe(text))

test.each([
  [
    'recovery_end_command "/opt/done sesame": child process exited with exit code 1',
    'recovery_end_command "/opt/done ?": child process exited with exit code 1',
  ],
  [
    'Process: 7 ExecStop=/opt/stop sesame (code=exited, status=1/FAILURE)\nfailed',
    'Process: 7 ExecStop=/opt/stop ? (code=exited, status=1/FAILURE)\nfailed',
  ],
  [
    `Process 1 waits; blocked by process 2.\nProcess 1: UPDATE a AS x SET v='cut\nProcess 2: /* app */ SELECT 'b'`,
    'Process 1 waits; blocked by process 2.\nProcess 1: UPDATE a AS x SET v=?\nProcess 2: /* ? */ SELECT ?',
  ],
  [
    `SQL statement "UPDATE a x SET v='b'"\nPL/pgSQL function f() line 3 at SQL statement`,
    'SQL statement "UPDATE a x SET v=?"\nPL/pgSQL function f() line 3 at SQL statement',
  ],
])('a message keeps what surrounds its quotation: %s', (given, redacted) => expect(redactMessage(given)).toBe(redacted))

test.each([
  `>>> 'masterauth ##'`,
  `>>> 'requirepas ##'`,
  `>>> 'requirepass=##'`,
  `>>> 'rename-command ##'`,
  `>>> 'user ##'`,
  `>>> 'sentinel auth-pas ##'`,
  `>>> 'sentinel auth-pass ##'`,
  `redis-server[7]: >>> 'masterauht\t##'`,
  `[ERROR] mariadbd: unknown variable 'wsrep_sst_auht=##'`,
  `[ERROR] mariadbd: unknown option '--wsrep_sst_auth ##'`,
  `[ERROR] [MY-000067] [Server] unknown variable 'report-pasword=##'.`,
  `Error parsing command line: unrecognised option '--tlsClusterPasword=##'`,
  'pkg/flags: unrecognized environment variable ETCD_PASWORD=##',
  '{"msg":"unrecognized environment variable","environment-variable":"ETCD_PASWORD=##"}',
  'Removing unexpected parameter=pasword value=## from the config',
  `The configuration ssl.key.pasword = ## was supplied but isn't a known config.`,
  `in 'reader', line 3, column 1:\n    pasword: ##`,
])('a rejected setting loses its value, and the next line outlasts joining and a second pass: %s', (echo) => {
  const output = `Starting\n${echo}\nThe reason, in 'quotes'`
  const expected = output.replace('##', '?')
  for (const value of ['sesame', 'open sesame', `a:o' sesame=1`]) {
    const whole = output.replace('##', value)
    expect(redactMessage(whole)).toBe(expected)
    expect(redactMessage(whole.slice(0, whole.indexOf('same')))).not.toMatch(/se$/)
  }
  const joined = expected.replace(/\s+/g, ' ')
  expect(redactMessage(joined)).toBe(joined)
})

test('a misspelt password is hidden in stored output, a connection string and a field of a log', () => {
  expect(redactMessage(`line 2 >>> 'requirepas a' Bad directive`)).toBe(`line 2 >>> 'requirepas ?' Bad directive`)
  expect(redactSetting('primary_conninfo', `host=a pasword='b c' port=1`)).toBe('host=a pasword=? port=1')
  expect(redactSetting('environment-variable', 'ETCD_PASWORD=a')).toBe('ETCD_PASWORD=?')
})

test('settings and documents', () => {
  expect([redactSetting('masterauth', 'a'), redactSetting('password_encryption', 'md5')]).toEqual(['?', 'md5'])
  expect([redactSetting('app.signing_key', 'a'), redactSetting('ssl_key', '/a.pem')]).toEqual(['?', '/a.pem'])
  expect(redactSetting('archive_command', '(disabled)')).toBe('(disabled)')
  expect(redactSetting('init_connect', `SET @key = 'a'`)).toBe('SET @key = ?')
  expect(redactDocument({ a: [1, { b: 'c' }], d: new Uint8Array(2) })).toEqual({ a: ['?', { b: '?' }], d: '?' })
  expect(redactDocument({ 'eve@example.org': 1 })).toEqual({ '?': '?' })
})

test('of a record, only the named fields are redacted, and only what changes is copied', () => {
  const change = { parameter: 'restore_command', from: "''", to: 'get sesame %f' }
  const record = { note: 'password=a', parts: [{ parameters: change }, { parameters: { error: 'password=a', n: 1 } }] }
  const redacted = redactFields(record, ['parameters'])
  expect(redacted).toEqual({
    note: 'password=a',
    parts: [{ parameters: { ...change, to: 'get ? %f' } }, { parameters: { error: 'password=?', n: 1 } }],
  })
  expect(redactFields(redacted, ['parameters'])).toBe(redacted)
})

const COMMANDS = [
  'curl -u backup:@@ -T %p https://store/%f',
  'curl -H "X-Key: @@" -d "select 1" --url https://store/@@/%f?k=@@',
  '/opt/ship.sh @@ %p && upload -k@@ --with=@@',
  'test ! -f /a/%f && K=@@ sshpass -p @@ scp %p a@b:/@@',
  `sh -c 'echo @@ | openssl enc -pass pass:@@ -in %p'`,
  'cat %p|/opt/push @@',
  'cp %p /a/%f;push @@',
  'az storage blob upload --sas @@ -f %p',
]
const AROUND_COMMANDS = [
  'The failed archive command was: ##',
  'Der fehlgeschlagene Archivbefehl war: ##',
  '执行失败的归档命令是: ##',
  'parameter "restore_command" changed to "##"',
  'paramètre « archive_command » modifié par « ## »',
  'archive_cleanup_command "##": child process exited with exit code 1',
  'could not execute command "##": Permission denied',
  `Changed archive_command from '' to '##'`,
  'ops : TTY=pts/0 ; USER=root ; COMMAND=##',
  'starting\n+ ##\nfailed',
  `WSREP: Running: '##'`,
]
const STATEMENTS = [
  `UPDATE a AS x SET v='@@' WHERE id = 1`,
  `/* @@ */ SELECT * FROM a WHERE v = '@@' FOR UPDATE`,
  `with recursive r(n) as (select '@@') table r`,
  `UPDATE ONLY a x\n  SET v = 'it''s @@'`,
  `insert ignore into a values ('curl -u a "b\n@@', '@@')`,
]
const AROUND_STATEMENTS = [
  '##',
  'Process 1 waits for process 2.\n\tProcess 1: ##\n\tProcess 2: ##',
  `Process 1 waits for process 2.\n\tProcess 1: select 'cut\n\tProcess 2: ##`,
  'SQL statement "##"\nPL/pgSQL function f() line 1 at SQL statement\nSQL statement "##"',
  'SQL-Anweisung »##«',
  'Failed process was running: ##',
  'MariaDB thread id 5, OS thread handle 1, query id 30 10.0.0.1 app Updating\n##',
]

const noise = fc.string({ unit: fc.constantFrom(...'aZ09_-+/=.:@%!,'), maxLength: 3 })
const secrets = fc.tuple(fc.constantFrom(...'aZ09'), noise, fc.constant('sesame'), noise).map((parts) => parts.join(''))

test.each([
  ['command', AROUND_COMMANDS, COMMANDS],
  ['statement', AROUND_STATEMENTS, STATEMENTS],
])('a secret in a %s is gone, wherever the text is cut, and a second pass keeps the rest', (_, frames, quoted) =>
  fc.assert(
    fc.property(
      fc.constantFrom(...frames),
      fc.constantFrom(...quoted),
      secrets,
      fc.nat(),
      (frame, inner, secret, at) => {
        const whole = frame.replaceAll('##', inner).replaceAll('@@', secret)
        const redacted = redactMessage(whole)
        expect(redacted).not.toContain('sesam')
        expect(redactMessage(redacted)).toBe(redacted)
        expect(redactMessage(`${whole.slice(0, at % whole.length)}…`)).not.toContain('sesam')
      },
    ),
    { numRuns: 1_000 },
  ),
)

test.each(['"a" ', 'update ', '/a -b ', "' ", '/* ', '\nProcess 1: ', 'a_', 'command "', ' '])(
  'a long text of %j takes no more than quadratic time',
  { timeout: 5_000 },
  (part) => expect(redactMessage(part.repeat(16_000 / part.length)).length).toBeLessThan(40_000),
)

test.each([
  'https://c0ffee12@store/a',
  'db://kim:a/c0ffee@store',
  `hvs.${'c0ffee'.repeat(4)}`,
  `md5${'c0ff'.repeat(8)}`,
])('truncating leaves no part of the secret in %s', (secret) => {
  const text = `cannot use ${secret} now`
  for (let max = 0; max <= text.length; max += 1) expect(redactMessage(truncate(text, max))).not.toContain('c0')
})

test('a URL that its sender has cut loses its password, but not its port', () => {
  expect(redactMessage('cannot reach db://kim:sesa')).toBe('cannot reach db://kim:?')
  for (const url of ['db://a:5432.', 'db://[::1]:5432', 'db://a:1,b:2', 'db://HOST:PORT', 'k8s://arn:aws:eks/db'])
    expect(redactMessage(`cannot reach ${url}`)).toBe(`cannot reach ${url}`)
})

test.each([
  ['tags.stripe', 'true', '?'],
  ['tags.nofailover', 'true', 'true'],
  ['patroni.billing.signing', 'sesame', '?'],
  ['patroni.postgresql.parameters.app.signing', '7', '?'],
  ['patroni.postgresql.parameters.work_mem', '4MB', '4MB'],
  ['patroni.postgresql.use_pg_rewind', 'false', 'false'],
  ['member.tags.owner', 'sesame', '?'],
  ['cluster.metadata.owner', 'sesame', '?'],
  ['pg_stat_statements.max', '5000', '5000'],
])('only the engine’s own settings show their values: %s', (name, value, shown) => {
  expect(redactParameter(name, value)).toBe(shown)
})

test.each([
  ['parameter "app.signing" changed to "sesame"', 'parameter "app.signing" changed to "?"'],
  ['Parameter »app.signing« auf »sesame« gesetzt', 'Parameter »app.signing« auf »?« gesetzt'],
  ['Changed app.signing from sesame to barley', 'Changed app.signing from ?'],
  ['parameter "work_mem" changed to "4MB"', 'parameter "work_mem" changed to "4MB"'],
])('a reload logs no value of a placeholder: %s', (line, shown) => {
  expect(redactMessage(line)).toBe(shown)
})

test('what release 0.6 stored is read without the values of custom settings', () => {
  const message = {
    en: 'tags.a changed on n1 from sesame to barley.',
    'zh-CN': 'n1 上的 tags.a 已从 sesame 变为 barley。',
  }
  const stored = [
    { parameters: { parameter: 'tags.a', from: 'sesame', to: 'barley' } },
    { parameters: { subject: 'SET for role dba', from: 'app.a=sesame', to: 'a=1, app.a=x, barley, work_mem=4MB' } },
    { kind: 'setting', name: 'tags.a', before: 'sesame', after: 'barley', message },
  ]
  const read = redactFields(stored, ['parameters', 'message'])
  expect(JSON.stringify(read)).not.toMatch(/sesame|barley/)
  expect(read[1]?.parameters?.to).toBe('a=1, app.a=?, work_mem=?')
  const today = { parameters: { subject: 'SET for role dba', to: 'app.a=?, work_mem=4MB' } }
  expect(redactFields(today, ['parameters'])).toBe(today)
})
