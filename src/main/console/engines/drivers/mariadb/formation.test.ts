import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { PRIVILEGES } from '#main/ssh'
import { declarationOf, FORMATION } from './formation'

const portsWith = (settings: object) =>
  declarationOf(new Map(Object.entries({ wsrep_cluster_address: 'gcomm://a', ...settings })))?.ports.map(
    ({ host, port }) => `${host}:${port}`,
  )

it.each([
  [{}, ['null:4567', 'null:4444', 'null:4568']],
  [{ wsrep_node_address: 'g1:5000', wsrep_sst_receive_address: 'AUTO' }, ['g1:5000', 'g1:4444', 'g1:5001']],
  [
    {
      wsrep_node_address: 'g1',
      wsrep_sst_receive_address: 'nat:14444',
      wsrep_provider_options: 'gmcast.listen_addr = tcp://0.0.0.0:6000; ist.recv_addr = nat',
    },
    ['g1:6000', 'nat:14444', 'nat:6001'],
  ],
  [{ wsrep_on: 'OFF' }, undefined],
  [{ wsrep_cluster_address: '' }, undefined],
])('the ports of a node with %j', (settings, ports) => expect(portsWith(settings)).toEqual(ports))

it.runIf(process.platform === 'linux')('reads included option files on the host, and no password', async () => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-formation-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  mkdirSync(`${folder}/conf.d`)
  writeFileSync(`${folder}/my.cnf`, `[mysqld]\nwsrep_cluster_name=old\n!includedir ${folder}/conf.d\n`)
  const galera =
    '[galera]\nwsrep-cluster-name="shop"\nwsrep_sst_auth=sst:sesame\nwsrep_cluster_address=gcomm://a,b:1?x=y\n'
  writeFileSync(`${folder}/conf.d/galera.cnf`, galera, { mode: 0o644 })
  let printed = ''
  const declaration = await FORMATION.declare({
    endpoint: 'a:3306',
    observation: null,
    launched: {
      isRunning: false,
      options: new Map([['defaults-file', `${folder}/my.cnf`]]),
      environment: null,
      files: [],
    },
    onHost: async (script) => (printed = execFileSync('sh', ['-c', `${PRIVILEGES}\n${script}`], { encoding: 'utf8' })),
    inspect: () => Promise.reject(new Error('refused')),
  })
  expect(declaration).toMatchObject({
    peers: {
      entries: [
        { host: 'a', port: 4567 },
        { host: 'b', port: 1 },
      ],
    },
    identity: [{ value: 'shop' }],
  })
  expect(printed).not.toContain('sesame')
})
