/** A real etcd whose addresses only a host knows, two jumps away. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { Target } from '#contract/engines'
import { clientOf, momentOf, untilState, value } from '../support/console'
import { EtcdTestCluster, etcdInstalled, makeCertificates, type EtcdFiles } from '../support/etcd-cluster'
import { temporaryFolder } from '../support/folders'
import { run } from '../support/quorate'
import { startServe, type ServeProcess } from '../support/serve-process'
import { mayHaveHosts, startHosts, type SshHosts } from '../support/ssh-hosts'
import { until } from '../support/until'

/** The certificate holds the first name, not the second. This machine knows neither. */
const NAMES = ['etcd.test', 'other.test'] as const
const TIMEOUT_MS = 30_000

function hostsBefore(): SshHosts {
  const hosts = startHosts(1, 2)
  hosts.name('host1', NAMES)
  return hosts
}

/** Socket files go into a folder of this test. */
function placeForSockets(): () => readonly string[] {
  const folder = temporaryFolder()
  vi.stubEnv('TMPDIR', folder)
  onTestFinished(() => void vi.unstubAllEnvs())
  return () => readdirSync(folder).filter((each) => each.startsWith('quorate-tunnel-'))
}

const listening = ({ pid }: ServeProcess): readonly string[] =>
  execFileSync('ss', ['-ltnpH'], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.includes(`pid=${pid},`))

describe.skipIf(!mayHaveHosts() || !etcdInstalled())('an etcd behind two jump hosts', () => {
  const scratch = mkdtempSync(path.join(os.tmpdir(), 'quorate-via-'))
  let files: EtcdFiles
  let etcd: EtcdTestCluster
  beforeAll(async () => {
    files = makeCertificates(scratch)
    etcd = await EtcdTestCluster.start({ isCalm: true, tls: files, clientCertificates: true, advertisedHost: NAMES[0] })
  })
  afterAll(async () => {
    await etcd.close()
    rmSync(scratch, { recursive: true, force: true })
  })
  const endpoint = (name: string): string => `${name}:${etcd.member('n1').clientPort}`

  it('is observed from one member on; its certificates are checked against its own name', async () => {
    const hosts = hostsBefore()
    const sockets = placeForSockets()
    const observe = (name: string, ...options: string[]) =>
      run(
        'observe',
        `etcds://${endpoint(name)}`,
        '--via',
        'host1',
        '--ssh-config',
        hosts.config,
        '--ca',
        files.ca,
        '--cert',
        files.clientCertificate,
        '--key',
        files.clientKey,
        '--json',
        '--timeout',
        '30000',
        ...options,
      )
    const seen = await until('all members to be well', 90_000, () =>
      observe(NAMES[0]).then((ended) => ended.code === 0 && ended),
    )
    expect(seen).toMatchObject({ code: 0, stderr: '' })
    const { nodes } = JSON.parse(seen.stdout) as {
      nodes: { path: string; reachability: string; endpoint: string; groups: { peers: { flow: string }[] }[] }[]
    }
    expect(nodes.map((node) => [node.path, node.reachability, node.endpoint.split(':')[0]])).toEqual(
      Array(3).fill(['ssh', 'ok', NAMES[0]]),
    )
    // Only the leader's page of figures tells these.
    expect(nodes.flatMap((node) => node.groups[0]?.peers ?? []).map(({ flow }) => flow)).toEqual([
      'replicate',
      'replicate',
    ])

    const wrong = await observe(NAMES[1])
    expect(wrong.code).toBe(5)
    expect(wrong.stderr).toContain(`The certificate of ${endpoint(NAMES[1])} was issued for another name`)
    hosts.act('new-key', 'jump2')
    const changed = await observe(NAMES[0])
    expect(changed.code).toBe(5)
    expect(changed.stderr).toContain('jump2 has changed')
    expect(sockets()).toEqual([])
  })

  it('stays attached: a new member, a host that goes and comes back, another console', async () => {
    const hosts = hostsBefore()
    const sockets = placeForSockets()
    const data = temporaryFolder()
    // Only the host's own processes are named.
    const traces = (): string => hosts.inside('host1', 'ss -ltuxnpH | grep -o "users:.*"; ls -A ~ /tmp')
    const programs = (): readonly string[] =>
      hosts.processes('host1').filter((each) => !/\[listener\]|<defunct>|ps -eo/.test(each))
    const untouched = traces()
    const serve = await startServe(['--data', data, '--no-sandbox-cluster'])
    const client = clientOf(serve.url)
    const target: Target = {
      endpoints: [endpoint(NAMES[0])],
      auth: null,
      via: 'host1',
      sshConfig: hosts.config,
      tls: { ca: files.ca, certificate: files.clientCertificate, key: files.clientKey, serverName: null },
    }
    const { id } = value(await client.call('engines.attach', { name: 'inside', target }))
    await untilState(client, id, 'quorate')
    expect(listening(serve)).toHaveLength(1)

    await etcd.addLearner('later')
    await until('the new member to answer', TIMEOUT_MS, async () =>
      (await momentOf(client, id)).observations.some((each) => each.name === 'later' && each.reachability === 'ok'),
    )
    // A readiness check has tunnels of its own while it runs.
    await expect.poll(sockets).toHaveLength(4)

    hosts.act('freeze', 'jump2')
    const seen = new Set<string>()
    await until('every member to be out of sight before SSH notices', TIMEOUT_MS, async () => {
      const { observations } = await momentOf(client, id)
      for (const { reachability } of observations) seen.add(reachability)
      return observations.every(({ unreachedHost }) => unreachedHost === 'jump2')
    })
    expect([...seen].filter((each) => each !== 'ok')).toEqual(['tunnel-down'])
    hosts.act('stop', 'jump2')
    await until('every member to be out of reach, for the jump host', TIMEOUT_MS, async () => {
      const { observations } = await momentOf(client, id)
      return (
        observations.every((each) => each.reachability === 'tunnel-down') && observations[0]?.reason?.includes('jump2')
      )
    })
    hosts.act('start', 'jump2')
    await untilState(client, id, 'quorate', TIMEOUT_MS)

    client.open('hosts.used', {}, () => undefined)
    value(await client.call('hosts.retry', { name: 'host1', sshConfig: hosts.config }))
    await until('the host to be read', TIMEOUT_MS, () => programs().some((each) => each.includes('read -r')))
    expect(traces()).toBe(untouched)
    serve.process.kill('SIGKILL')
    await serve.exit
    await until('no process to be left on the host', TIMEOUT_MS, () => programs().length === 0)
    expect(traces()).toBe(untouched)
    const next = await startServe(['--data', data])
    const again = clientOf(next.url)
    await untilState(again, id, 'quorate', TIMEOUT_MS)
    await until('the files of the killed console to go', TIMEOUT_MS, () => sockets().length === 4)
    value(await again.call('engines.detach', { clusterId: id }))
    expect(sockets()).toEqual([])
  })
})
