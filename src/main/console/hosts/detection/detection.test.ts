import { expect, it } from 'vitest'
import { volumesOf, type ProcessSignature } from '#core/host'
import { layoutOf } from './layout'
import { findProcess, parseProbe } from './probe'
import { suggestHost } from './suggest'

const SERVER: ProcessSignature = {
  programs: ['db'],
  files: [],
  port: /--port=(\d+)/,
  layout: { units: /^db/, worksInData: true, dataDir: / -D (\S+)/ },
}
const MANAGER: ProcessSignature = { ...SERVER, programs: ['manager'], layout: { server: SERVER } }
const ANY = 'listens 00000000:1538 100 77'
const OWNER = `${ANY}|process 10 100 db S db|setting db|cwd /data|socket 77`
const HIDDEN = 'peer 10 db|peer 11 pooler|process 10 100 db S db|setting db -D /data'

function detect(lines: string, signature = SERVER, endpoint = '10.0.0.1:5432') {
  const probe = parseProbe(
    `login ops|local 10.0.0.1|local fd000000000000000000000000000001|${lines}`.replaceAll('|', '\n'),
  )
  const sought = { endpoint, signature, sshAddress: 'db1' }
  const finding = findProcess(probe, sought)
  return finding.kind === 'found' ? layoutOf(probe, finding, sought).fields : finding.kind
}
const FOUND = { dataDir: '/data', runAs: 'db' }

it.each([
  ['its own unit', `${OWNER}|unit shop.service|main MainPID=10`, { ...FOUND, unit: 'shop.service' }],
  ['the unit of a supervisor', `${OWNER}|unit supervisor.service|main MainPID=2`, FOUND],
  [
    'the unit of its launcher',
    `process 9 100 db S db|children 10|unit shop.service|${OWNER}|unit shop.service|main MainPID=9|ancestor 9 db db`,
    { ...FOUND, unit: 'shop.service' },
  ],
  [
    'the unit of its scripts',
    `${OWNER}|unit shop.service|main MainPID=8|ancestor 9 runuser runuser|ancestor 8 start.sh bash logger`,
    { ...FOUND, unit: 'shop.service' },
  ],
  ['a script that runs more', `${OWNER}|unit all.service|main MainPID=9|ancestor 9 all.sh sh nginx`, FOUND],
  ['a script of cron', `${OWNER}|unit cron.service|main MainPID=8|ancestor 9 sh sh|ancestor 8 cron cron`, FOUND],
  ['another instance', `process 9 100 db S db|cwd /other|${OWNER}`, FOUND],
  ['a proxy on its address', `listens 0100000A:1538 0 78|${OWNER}`, 'other-program'],
  ['a hidden process that names the port', `${ANY}|${HIDDEN} --port=5432`, FOUND],
  ['a hidden process beside a pooler', `${ANY}|${HIDDEN}`, 'hidden'],
  [
    'a pooler on the same port',
    `listens 0100000A:1538 100 78|listens 0100007F:1538 100 77|${HIDDEN} --port=5432`,
    'hidden',
  ],
  [
    'a socket of systemd',
    `listens 00000000:1538 0 77|${HIDDEN}|unit db.service|trigger db.socket 5432`,
    { ...FOUND, unit: 'db.service' },
  ],
  ['no listener', HIDDEN, 'absent'],
  [
    'logs among other files',
    `${OWNER}|link -wx 2 /log/db.log.1|link -wx 1 /dev/null|link -wx 5 /log/db-slow.log|link rwx 6 /data/redo.log`,
    { ...FOUND, logFiles: ['/log/db.log'] },
  ],
  [
    'a container with a published port',
    'process 10 999 999 S db|contained ab|docker /shop {"1/tcp":[{"HostIp":"0.0.0.0","HostPort":"5432"}]}|docker /var/db:/srv/shop|cwd /var/db/data|link -wx 4 /log/db.log',
    { container: 'shop', dataDir: '/srv/shop/data' },
  ],
])('detection with %s', (_what, lines, expected) => expect(detect(lines)).toEqual(expected))

const JOINER = { ...SERVER, whileJoining: { clientPort: 5432, peerPorts: [4567] } }
const IDLE = 'process 10 100 db S db|cwd /data|setting db'

it.each([
  ['names the port', `${IDLE} --port=5432`, FOUND],
  [
    'names the port, beside another instance',
    `process 9 100 db S db|setting db --port=5433|${IDLE} --port=5432`,
    FOUND,
  ],
  ['overrides the port of its file', `${IDLE} --port=5433|config /db.conf|setting --port=5432`, 'absent'],
  ['has the default port, and talks to its peers', `${IDLE}|bound 11D7`, FOUND],
  ['seems to have the default port, but serves another', `${IDLE}|bound 1539`, 'absent'],
  ['has another port in the usual file', `${IDLE}|process end|usual --port=5433`, 'absent'],
  ['is one of two that name the port', `process 9 100 db S db|setting db --port=5432|${IDLE} --port=5432`, 'hidden'],
  ['cannot be examined', 'process 10 100 db S db|setting db', 'hidden'],
  ['listens on loopback only', `listens 0100007F:1538 100 77|${IDLE}|socket 77`, FOUND],
  ['listens on another address', `listens 0200000A:1538 100 77|${IDLE} --port=5432|socket 77`, 'absent'],
])('a process without the client port that %s', (_what, lines, expected) =>
  expect(detect(lines, JOINER)).toEqual(expected),
)

it('does not take a process with other data for the member', () => {
  const probe = parseProbe(`login ops|local 10.0.0.1|${IDLE} --port=5432`.replaceAll('|', '\n'))
  const sought = { endpoint: '10.0.0.1:5432', signature: JOINER, sshAddress: 'db1' }
  expect(['/data', '/other'].map((dataDir) => findProcess(probe, { ...sought, dataDir }).kind)).toEqual([
    'found',
    'absent',
  ])
})

it('takes the unit of a manager, and the data of its own server', () => {
  const servers = 'process 8 100 db S db|cwd /other|process 9 100 db S db|unit ha.service|cwd /data'
  const manager = 'process 10 100 db S manager|unit ha.service|main MainPID=10|cwd /|socket 77'
  expect(detect(`${ANY}|${servers}|${manager}`, MANAGER)).toEqual({ ...FOUND, unit: 'ha.service' })
})

it("tells the host's addresses from those of another", () => {
  expect(['[fd00::1]:5432', '10.0.0.2:5432'].map((each) => detect(OWNER, SERVER, each))).toEqual([FOUND, 'other-host'])
})

it.each([
  ['10.0.0.1:1', undefined, 'db1'],
  ['10.0.0.1:1', 'bastion', 'far1'],
  ['db1.example.com:1', undefined, 'db1'],
  ['10.0.0.9:1', 'bastion', '10.0.0.9'],
  ['127.0.0.1:1', 'bastion', 'bastion'],
  ['127.0.0.1:1', undefined, undefined],
  ['10.0.0.1:1', 'k8s://prod/db', undefined],
])('suggests a host for %s through %s', (endpoint, via, expected) => {
  const db1 = { name: 'db1', user: '', address: '10.0.0.1', port: 22, via: [] }
  const hosts = [db1, { ...db1, name: 'far1', via: ['bastion'] }]
  expect(suggestHost({ id: 'a', name: 'a', endpoint, voter: true }, hosts, via, new Map())).toBe(expected)
})

it('reads each volume once, with the latency since the last reading', () => {
  const lines = ['volume 0 3 1 0 0 30 500 /my data', 'volume 1 3 1 0 0 30 500 /my data', 'volume x']
  expect(volumesOf(lines, ['/a', '/b'], ['volume 0 3 1 0 0 10 100 /my data'])).toEqual([
    { mount: '/my data', paths: ['/a', '/b'], usedBytes: 3072, totalBytes: 4096, inodes: null, latencyMs: 20 },
  ])
})
