import { execFileSync, spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { PRIVILEGES } from '#main/ssh'
import { FORMATION } from './formation'

it
  .runIf(process.platform === 'linux')
  .each([
    'user=copier password=sesame host=db1 port=5433',
    `password=''open host=sesame'' host=''db1'' port=5433 application_name=''a b''`,
    String.raw`password=\'open host=sesame\' host=db1 port=5433`,
    'postgresql://copier:sesame@db1:5433/shop?password=sesame',
  ])('reads a silent standby on its host, and no password of %s', async (conninfo) => {
  const cwd = mkdtempSync(path.join(os.tmpdir(), 'quorate-formation-'))
  const server = spawn('cat', { cwd })
  onTestFinished(() => (server.stdin.end(), rmSync(cwd, { recursive: true })))
  mkdirSync(`${cwd}/global`)
  writeFileSync(`${cwd}/global/pg_control`, new BigUint64Array([7_000_000_000_000_000_001n, 1n]))
  writeFileSync(`${cwd}/postmaster.pid`, '1\n/data\n0\n6000\n')
  writeFileSync(`${cwd}/standby.signal`, '')
  writeFileSync(`${cwd}/postgresql.auto.conf`, `primary_conninfo = '${conninfo}'\n`)
  let printed = ''
  const declaration = await FORMATION.declare({
    endpoint: 'db2:5432',
    observation: null,
    launched: null,
    onHost: async (script) =>
      (printed = execFileSync('sh', ['-c', `${PRIVILEGES}\npid=${server.pid}; as_owner() { "$@"; }\n${script}`], {
        encoding: 'utf8',
      })),
    inspect: () => Promise.reject(new Error('refused')),
  })
  expect(declaration).toMatchObject({
    ports: [{ port: 6000 }],
    peers: { entries: [{ host: 'db1', port: 5433 }] },
    identity: [{ value: '7000000000000000001' }],
  })
  expect(printed).not.toContain('sesame')
})

const HBA = 'no pg_hba.conf entry for replication connection from host "10.0.0.2", user "copier", no encryption'
const FAILED = 'connection to server at "db1" (10.0.0.1), port 5432 failed: FATAL: '

it.each([
  [HBA, 'replication 10.0.0.2'],
  [`could not connect to the primary server: ${FAILED} ${HBA}`, 'replication db1'],
  [`pg_basebackup: error: ${FAILED} password authentication failed for user "copier"`, 'login db1'],
  ['no pg_hba.conf entry for host "10.0.0.2", user "app", database "shop"', ''],
])('the rejection in %s', (line, expected) => {
  const found = FORMATION.rejections?.flatMap(({ refusal, pattern }) => {
    const peer = pattern.exec(line)?.groups?.['peer']
    return peer ? `${refusal} ${peer}` : []
  })
  expect(found?.join()).toBe(expected)
})
