/** What people paste into the dialog, read by the real engines' readers. */
import { homedir } from 'node:os'
import { expect, test } from 'vitest'
import { MASK, PASTED_CHARACTERS_MAX } from '#contract/attaching'
import { ENGINES } from '#console/engines/driver-table'
import { loadEngineParsers, parsePastedInput, unmaskSecrets } from '#console/engines/attach/parse-input'

const readers = await loadEngineParsers(ENGINES)
const read = (text: string) => parsePastedInput(text, readers)

test.each([
  ['10.0.0.1:2379, db2:2379', { endpoints: ['10.0.0.1:2379', 'db2:2379'] }],
  ['a:1；b：2/', { endpoints: ['a:1', 'b:2'] }],
  ['- a:1\n  * b:2', { endpoints: ['a:1', 'b:2'] }],
  ['db4', { endpoints: ['db4'] }],
  ['docker:///run/a.sock, docker://m2', { engine: 'docker', endpoints: ['/run/a.sock', 'm2:2376'] }],
  ['unix:///run/docker.sock', { engine: 'docker', endpoints: ['/run/docker.sock'] }],
  ['sudo docker -H unix:///run/a.sock node ls', { engine: 'docker', endpoints: ['/run/a.sock'] }],
  [
    'DOCKER_HOST=tcp://m1 DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=/c',
    {
      engine: 'docker',
      endpoints: ['m1:2376'],
      security: 'full',
      ca: '/c/ca.pem',
      certificate: '/c/cert.pem',
      key: '/c/key.pem',
    },
  ],
  ['docker -H tcp://m1 exec db psql -h db4', { engine: 'postgres', endpoints: ['db4:5432'] }],
  ['nomad server members -address http://n1:4646', { engine: 'nomad', endpoints: ['n1:4646'] }],
  ['https://a:2379,https://b:2379', { endpoints: ['a:2379', 'b:2379'], security: 'full' }],
  [
    'postgresql:///shop?host=db4&port=5433&connect_timeout=3',
    { engine: 'postgres', endpoints: ['db4:5433'], options: { database: 'shop' }, ignored: ['connect_timeout'] },
  ],
  [
    'etcdctl --endpoints=https://10.20.1.31:2379\n--cacert=/etc/ca.pem --cert ~/ops.pem \\\n  --key="/my keys/ops.key" endpoint status | jq .',
    {
      engine: 'etcd',
      endpoints: ['10.20.1.31:2379'],
      security: 'full',
      ca: '/etc/ca.pem',
      certificate: `${homedir()}/ops.pem`,
      key: '/my keys/ops.key',
    },
  ],
  [
    'ALL=a:1,b:2\n$ sudo ETCDCTL_API=3 /usr/bin/etcdctl member list --endpoints $ALL -w table',
    { engine: 'etcd', endpoints: ['a:1', 'b:2'] },
  ],
  [
    'export ETCDCTL_ENDPOINTS=https://a\nexport ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true # for now',
    { engine: 'etcd', endpoints: ['a:2379'], security: 'none' },
  ],
  [
    'PGPORT=1 PGUSER=other psql -c "select 1" -hdb4,::1 -p 5433 shop report',
    { engine: 'postgres', endpoints: ['db4:5433', '[::1]:5433'], user: 'report', options: { database: 'shop' } },
  ],
  [
    'PGHOST=db4 PGUSER=report PGSSLMODE=verify-ca',
    { engine: 'postgres', endpoints: ['db4:5432'], user: 'report', security: 'ca' },
  ],
  ['psql -h $(touch /tmp/run) -U `whoami`', { engine: 'postgres', ignored: ['host', 'user'] }],
  [
    'redis-cli --tls --insecure -p 26379 sentinel masters',
    { engine: 'redis', endpoints: ['127.0.0.1:26379'], security: 'none' },
  ],
  [
    'mariadb -u root -p shop --ssl',
    { engine: 'mariadb', endpoints: ['127.0.0.1:3306'], user: 'root', security: 'full' },
  ],
  ['amqps://ops@mq1:5671/shop', { engine: 'rabbitmq', endpoints: ['mq1:15672'], user: 'ops' }],
  [
    'scope: orders\ndcs_api: etcd3://10.0.0.9\nctl:\n  cacert: /ca.pem\n',
    { engine: 'patroni', name: 'orders', store: '10.0.0.9:2379', security: 'full', ca: '/ca.pem' },
  ],
  ['http://a:1, http://b:2', { endpoints: ['a:1', 'b:2'] }],
  ['- http://a:1/\n- http://b:2/\n', { endpoints: ['a:1', 'b:2'] }],
  ['http://a:1/;http://b:2/', { endpoints: ['a:1', 'b:2'] }],
  ['["http://a:1", "http://[::1]:2"]', { endpoints: ['a:1', '[::1]:2'] }],
  ['At 10:30 see <etcd://a:2379>, b:2379', { engine: 'etcd', endpoints: ['a:2379', 'b:2379'] }],
  ['A=redis://a\nB=postgres://b/shop', { engine: 'redis', endpoints: ['a:6379'], ignored: ['postgres://b'] }],
  [
    'postgres://a/shop postgres://b/shop postgres://c/other',
    { engine: 'postgres', endpoints: ['a:5432', 'b:5432'], options: { database: 'shop' }, ignored: ['postgres://c'] },
  ],
  ['etcdctl --endpoints a:1, b:2 --endpoints=c:3 get x', { engine: 'etcd', endpoints: ['a:1', 'b:2', 'c:3'] }],
  ['ETCDCTL_ENDPOINTS=http://a:1, http://b:2', { engine: 'etcd', endpoints: ['a:1', 'b:2'] }],
  ['psql –h db4 −p 5433\n–U\u00a0“ann b”', { engine: 'postgres', endpoints: ['db4:5433'], user: 'ann b' }],
  ['etcdctl –endpoints=‘a:1’ —user ann', { engine: 'etcd', endpoints: ['a:1'], user: 'ann' }],
  [
    'mysql -h db4 --get-server-public-key',
    { engine: 'mysql', endpoints: ['db4:3306'], options: { 'public-key': 'true' } },
  ],
  [
    'jdbc:mysql://db4,db5:3307/shop?allowPublicKeyRetrieval=true',
    { engine: 'mysql', endpoints: ['db4:3306', 'db5:3307'], options: { 'public-key': 'true' } },
  ],
  ['[client-mariadb]\nhost = db4', { engine: 'mariadb', endpoints: ['db4:3306'] }],
  ['mysql –protocol=tcp –hdb4', { engine: 'mysql', endpoints: ['db4:3306'] }],
  ['psql.exe -h ^\r\n db4 -p `\n 1', { engine: 'postgres', endpoints: ['db4:1'] }],
  ['psql -h a\npsql -h a -c x\npsql -h b', { engine: 'postgres', endpoints: ['a:5432'], ignored: ['line 3'] }],
  ['redis-cli --cluster check a:7000', { engine: 'redis', endpoints: ['127.0.0.1:6379'], ignored: ['a:7000'] }],
  ['scope: “orders”\nconsul:\n  host: a', { engine: 'patroni', name: 'orders', ignored: ['consul'] }],
  ['a:1, http://b:2, c', { endpoints: ['b:2', 'a:1', 'c'] }],
  ['["a:1", "[::1]:2"]', { endpoints: ['a:1', '[::1]:2'] }],
  ['[::1]', { endpoints: ['[::1]'] }],
  ['psql postgres://a postgres://b', { engine: 'postgres', endpoints: ['a:5432'], ignored: ['b'] }],
  ['$env:PGHOST="a,b"; psql -p 1, 2', { engine: 'postgres', endpoints: ['a:1', 'b:2'] }],
  ['2001:470:1:2::5', {}],
  ['what is this', {}],
  ['', {}],
])('%j', (text, draft) => {
  expect(read(text)).toEqual({ draft, failure: null, masked: text, secrets: [] })
})

test.each([
  [
    'postgresql+psycopg2://report:secret@db4:5433/shop',
    'postgresql+psycopg2://report:*@db4:5433/shop',
    { engine: 'postgres', endpoints: ['db4:5433'], user: 'report', password: 'secret' },
  ],
  [
    'mysql+pymysql://report:secret@db4/shop',
    'mysql+pymysql://report:*@db4/shop',
    { engine: 'mysql', endpoints: ['db4:3306'], user: 'report', password: 'secret' },
  ],
  [
    'jdbc:postgresql://db4:5433/shop?user=report&password=secret',
    'jdbc:postgresql://db4:5433/shop?user=report&password=*',
    { engine: 'postgres', endpoints: ['db4:5433'], user: 'report', password: 'secret' },
  ],
  [
    'postgres://postgres:postgres@db4/postgres?sslmode=require',
    'postgres://postgres:*@db4/postgres?sslmode=require',
    { user: 'postgres', password: 'postgres', security: 'none' },
  ],
  [
    ' rediss://:p%40$s;@cache1/0\n',
    ' rediss://:*@cache1/0\n',
    { engine: 'redis', endpoints: ['cache1:6379'], password: 'p@$s;', security: 'full' },
  ],
  ['redis-cli -u redis://word@cache1', 'redis-cli -u redis://*@cache1', { password: 'word' }],
  [
    'mysql -h db4 -P 3307 -uroot -pword shop',
    'mysql -h db4 -P 3307 -uroot -p* shop',
    { engine: 'mysql', endpoints: ['db4:3307'], user: 'root', password: 'word' },
  ],
  ['me:word@db4:1', 'me:*@db4:1', { endpoints: ['db4:1'], user: 'me', password: 'word' }],
  [
    'DATABASE_URL=postgres://me:pa$word@db4?sslmode=disable&x=1',
    'DATABASE_URL=postgres://me:*@db4?sslmode=disable&x=1',
    { password: 'pa$word', security: 'plain' },
  ],
  [String.raw`redis-cli -h cache1 -a 'it'\''s so' ping`, "redis-cli -h cache1 -a '*' ping", { password: "it's so" }],
  ['etcdctl --user root:a:b get x', 'etcdctl --user root:* get x', { user: 'root', password: 'a:b' }],
  ['ETCDCTL_USER=root:word', 'ETCDCTL_USER=root:*', { engine: 'etcd', password: 'word' }],
  ['W=word; REDISCLI_AUTH=$W redis-cli', 'W=*; REDISCLI_AUTH=$W redis-cli', { password: 'word' }],
  [
    `psql "host=db4 password='two words' dbname=shop"`,
    `psql "host=db4 password='*' dbname=shop"`,
    { endpoints: ['db4:5432'], password: 'two words', options: { database: 'shop' } },
  ],
  [
    '[shop]\r\nhost=db4\r\npassword=two words\r\n\r\n[other]\r\nhost=db5\r\npassword=and more',
    '[shop]\r\nhost=db4\r\npassword=*\r\n\r\n[other]\r\nhost=db5\r\npassword=*',
    { name: 'shop', endpoints: ['db4:5432'], password: 'two words' },
  ],
  ['postgres://me:word@db4?sslmode=nonsense', 'postgres://me:*@db4?sslmode=nonsense', {}],
  [
    'restapi:\n  listen: 0.0.0.0:8009\n  auth: me:word\netcd3: {hosts: [a, b], password: "two words"}',
    'restapi:\n  listen: 0.0.0.0:8009\n  auth: *\netcd3: {hosts: [a, b], password: *',
    { endpoints: ['127.0.0.1:8009'], store: 'a:2379, b:2379' },
  ],
  [
    'db4:5433:shop:ann:word\n',
    'db4:5433:shop:ann:*\n',
    { engine: 'postgres', endpoints: ['db4:5433'], user: 'ann', password: 'word', options: { database: 'shop' } },
  ],
  [
    String.raw`\:\:1:5433:shop:a\:n:w\:o\\r d`,
    String.raw`\:\:1:5433:shop:a\:n:*`,
    { endpoints: ['[::1]:5433'], user: 'a:n', password: String.raw`w:o\r d` },
  ],
  [
    '#old:1:d:u:gone\r\na:1:d:u:word\r\nb:2:d:u:word\r\nc:3:d:v:other',
    '#old:1:d:u:*\r\na:1:d:u:*\r\nb:2:d:u:*\r\nc:3:d:v:*',
    { endpoints: ['a:1', 'b:2'], password: 'word', ignored: ['line 4'] },
  ],
  ['echo "a:1:d:u:word" >> ~/.pgpass', 'echo "a:1:d:u:*" >> ~/.pgpass', { password: 'word' }],
  ['redis://:one@a, redis://:two@b', 'redis://:*@a, redis://:*@b', { password: 'one', ignored: ['redis://b'] }],
  ['redis-cli –a –it’s –h a', 'redis-cli –a * –h a', { password: '–it’s', endpoints: ['a:6379'] }],
  ['mysql –password=“two words”', 'mysql –password=“*”', { password: 'two words' }],
  ['redis-cli -a one\nredis-cli -a two', 'redis-cli -a *\nredis-cli -a *', { password: 'one' }],
  ['[::1]:1:d:u:word', '[::1]:1:d:u:*', { endpoints: ['[::1]:1'], password: 'word' }],
  [
    '[client]\nhost = a # main\npassword = "w #d"\n[mysqldump]\nuser=b\npassword = other',
    '[client]\nhost = a # main\npassword = "*"\n[mysqldump]\nuser=b\npassword = *',
    { engine: 'mysql', endpoints: ['a:3306'], password: 'w #d' },
  ],
  ['some-tool --password=word\npassword: two words', 'some-tool --password=*\npassword: *', {}],
  [
    'consul members -http-addr=c1:8500 -token abc',
    'consul members -http-addr=c1:8500 -token *',
    { engine: 'consul', endpoints: ['c1:8500'], password: 'abc' },
  ],
  [
    'VAULT_ADDR=https://v1 VAULT_TOKEN=hvs.abc',
    'VAULT_ADDR=https://v1 VAULT_TOKEN=*',
    { engine: 'vault', endpoints: ['v1:8200'], password: 'hvs.abc', security: 'full' },
  ],
])('the password of %j is masked', (text, masked, draft) => {
  const reading = read(text)
  expect(reading).toMatchObject({ draft, masked: masked.replaceAll('*', MASK) })
  expect(unmaskSecrets(reading.masked, reading.secrets)).toBe(text)
})

test('a wildcard of a .pgpass line fills no field', () => {
  expect(read('db4:*:*:ann:word').draft).toEqual({
    engine: 'postgres',
    endpoints: ['db4:5432'],
    user: 'ann',
    password: 'word',
  })
  expect(read('*:*:*:*:word').draft).toEqual({ engine: 'postgres', password: 'word' })
})

test('a dash that stands alone is named', () => {
  expect(read('psql – h a').failure?.message).toContain('"–"')
})

test('what a web page adds to a text is undone', () => {
  expect(read('```yaml\n\uFEFFrestapi:\n\u00a0\u00a0listen:\u00a0a\u200b:1').draft).toEqual({
    engine: 'patroni',
    endpoints: ['a:1'],
  })
})

test.each([
  [
    'scope: a\nrestapi:\n\tlisten: a:1\n  auth: me:word\n  password: word',
    'YAML does not allow tabs for indentation (line 3).',
  ],
  ['scope: a\nrestapi:\n    listen: a:1\n  password: word', 'not valid YAML, line 4'],
  ['scope: a\npassword: word\n---\nscope: b', 'not valid YAML, line 3: multiple docs'],
])('damaged YAML is refused, and its secrets are masked: %#', (text, cause) => {
  const { draft, failure, masked } = read(text)
  expect(draft).toEqual({})
  expect(failure?.message).toContain(cause)
  expect(masked).not.toMatch(/\bword/)
})

test('a password that is typed letter by letter stays whole, and a damaged mask stands for nothing', () => {
  let reading = read('')
  for (const letter of "PGPASSWORD='two words' psql -h db4")
    reading = read(unmaskSecrets(reading.masked + letter, reading.secrets))
  expect(reading).toMatchObject({ masked: `PGPASSWORD='${MASK}' psql -h db4`, draft: { password: 'two words' } })
  expect(unmaskSecrets(`PGPASSWORD=${MASK.slice(1)}`, reading.secrets)).toBe('PGPASSWORD=')
})

test.each([
  'A=$A$A$A$A ',
  '://a:',
  "a='",
  '[',
  '$(',
  'a: &a [*a, ',
  'a=b ',
  'http://a,',
  '“',
  'a:1:',
  'psql -h a, ',
  'a=‘b’ ',
])('a text full of %j is read', (piece) => {
  expect(read(`A=aaaa ${piece.repeat(PASTED_CHARACTERS_MAX / piece.length)}`).failure).toBeNull()
})

test.each([
  '```\n%\n```',
  '``` sh\r\n%\r\n```\r\n',
  '  ````yaml title="x"\n  %\n  ````  ',
  '~~~text\n%\n~~~',
  '`%`',
  '```%```',
])('the Markdown around %j is dropped', (form) => {
  expect(read(form.replace('%', 'db1:2379')).draft).toEqual({ endpoints: ['db1:2379'] })
})

test('a Compose file leads to its project, and its passwords are masked', () => {
  const { failure, masked } = read(
    'name: shop\nservices:\n  db:\n    image: postgres\n    environment:\n      POSTGRES_PASSWORD: sesame',
  )
  expect(failure?.message).toContain('compose://shop')
  expect(masked).not.toContain('sesame')
})
