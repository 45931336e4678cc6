/** The `quorate` command as people and programs run it: a process, its output and its exit code. */
import fs from 'node:fs'
import path from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { built } from './support/built'
import { EtcdTestCluster, etcdInstalled, etcdVersion } from './support/etcd-cluster'
import { freePorts } from './support/ports'
import { quorate, run } from './support/quorate'
import { until } from './support/until'

interface Told {
  readonly version: number
  readonly cluster: { readonly id: string; readonly name: string; readonly engine: string }
  readonly nodes: readonly {
    readonly id: string
    readonly name: string
    readonly reachability: string
    readonly reason: string | null
    readonly rttMs: unknown
    readonly groups: readonly {
      readonly role: unknown
      readonly leaderId: unknown
      readonly fence: { readonly kind: string; readonly value: string }
      readonly log: Record<string, unknown>
      readonly peers: readonly unknown[]
    }[]
    readonly alarms: readonly unknown[]
    readonly storage: Record<string, unknown>
  }[]
  readonly summary: {
    readonly state: string
    readonly sentence: string
    readonly leaderId: unknown
    readonly fence: unknown
    readonly quorumMargin: { readonly voters: number; readonly canLose: number | null }
    readonly disagreements: readonly unknown[]
    readonly issues: readonly { readonly code: string }[]
  }
}
const PATIENT = ['--timeout', '20000']
const parse = (text: string): Told => JSON.parse(text) as Told

describe('quorate', () => {
  test('nobody there: exit code 3, and the reason', async () => {
    const [port = 0] = await freePorts(1)
    const { code, stdout, stderr } = await run('observe', `etcd://127.0.0.1:${String(port)}`, '--json', ...PATIENT)
    expect(code).toBe(3)
    expect(stderr).toContain('is refusing connections')
    expect(parse(stdout)).toMatchObject({
      version: 1,
      nodes: [{ reachability: 'refused', rttMs: { unknown: 'unreachable' } }],
    })
  })

  test('no console on a data directory', async () => {
    const { code, stderr } = await run('cluster', 'status', '--data', path.join(built.directory, 'nothing'))
    expect(code).toBe(3)
    expect(stderr).toContain('No console is running on')
  })

  test('a pasted command line is told what an address is, and its password is not repeated', async () => {
    const { stderr } = await run('observe', 'redis-cli -a hunter2', '--data', path.join(built.directory, 'nothing'))
    expect(stderr).toContain('An address is HOST:PORT, or starts with its engine')
    expect(stderr).not.toContain('hunter2')
  })
})

describe.skipIf(!etcdInstalled())('quorate observe etcd://', () => {
  let etcd: EtcdTestCluster
  beforeAll(async () => {
    etcd = await EtcdTestCluster.start({ isCalm: true })
  })
  afterAll(async () => {
    await etcd.close()
  })

  test('--json tells every member and the summary', async () => {
    const { code, stdout, stderr } = await run('observe', `etcd://${etcd.endpoints.join(',')}`, '--json', ...PATIENT)
    expect(stderr).toBe('')
    const told = parse(stdout)
    expect(code).toBe(0)
    expect(told.version).toBe(1)
    expect(told.cluster.engine).toBe(`etcd ${etcdVersion()}`)
    expect(told.nodes).toHaveLength(3)
    const leader = told.nodes.find((node) => node.groups[0]?.role === 'leader')
    for (const node of told.nodes) {
      expect(node).toMatchObject({ reachability: 'ok', reason: null, alarms: [] })
      expect(node.rttMs).toBeGreaterThan(0)
      expect(node.groups[0]).toMatchObject({ leaderId: leader?.id, fence: { kind: 'raft-term' } })
      // 64-bit numbers are text.
      expect(node.groups[0]?.fence.value).toMatch(/^\d+$/)
      expect(node.groups[0]?.log['committed']).toMatchObject({
        unit: 'entries',
        value: expect.stringMatching(/^\d+$/) as unknown,
      })
      expect(node.groups[0]?.log['firstAvailable']).toEqual({ unknown: 'not-reported' })
      expect(node.storage['usedBytes']).toMatch(/^\d+$/)
    }
    expect(leader?.groups[0]?.peers).toHaveLength(2)
    expect(told.summary).toMatchObject({
      state: 'quorate',
      leaderId: leader?.id,
      quorumMargin: { voters: 3, canLose: 1 },
      disagreements: [],
    })
  })

  test('one endpoint is enough, and people get a table', async () => {
    const { code, stdout } = await run('observe', `etcd://${etcd.endpoints[0] ?? ''}`, ...PATIENT)
    expect(code).toBe(0)
    for (const words of ['n1', 'n2', 'n3', 'ROLE', 'leader', '3 of 3 voters agree', 's behind'])
      expect(stdout).toContain(words)
    expect(stdout).toMatch(/^(Writes go on|Idle)\./m)
  })

  test('a member down is at risk; two down is no quorum', async () => {
    const target = `etcd://${etcd.endpoints.join(',')}`
    const [lines, documents] = [
      quorate(['observe', target, '--watch', ...PATIENT]),
      quorate(['observe', target, '--watch', ...PATIENT, '--json']),
    ]
    onTestFinished(() => [lines, documents].forEach(({ child }) => child.kill()))
    await until(
      'both watch',
      30_000,
      () => lines.told.stdout.includes('3 of 3') && documents.told.stdout.includes('3 of 3'),
    )
    await etcd.kill('n1')
    const risky = await until('the two that are left agree', 60_000, async () => {
      const ended = await run('observe', target, '--json', ...PATIENT)
      return ended.code === 1 && parse(ended.stdout).summary.state === 'at-risk' ? parse(ended.stdout) : undefined
    })
    expect(risky.summary.issues.map((issue) => issue.code)).toContain('node-failed')
    await etcd.kill('n2')
    const lost = await until('no quorum is told', 60_000, async () => {
      const ended = await run('observe', target, '--json', ...PATIENT)
      return ended.code === 4 ? parse(ended.stdout) : undefined
    })
    expect(lost.summary.state).toBe('no-quorum')
    expect(lost.nodes.filter((node) => node.reachability === 'refused')).toHaveLength(2)
    await until('both have told it', 60_000, () =>
      [lines, documents].every(({ told }) => told.stdout.includes('1 of 3 voters is responding')),
    )
    for (const { child } of [lines, documents]) child.kill('SIGINT')
    expect(await Promise.all([lines.ended, documents.ended])).toMatchObject([
      { code: 0, stderr: '' },
      { code: 0, stderr: '' },
    ])
    expect(lines.told.stdout).toMatch(
      /^\d\d:\d\d:\d\d (Writes go on|Idle)\. n\d is the leader \(term.*\n\S+ Writes have stopped/s,
    )
    expect(
      documents.told.stdout
        .trim()
        .split('\n')
        .map((line) => parse(line).summary.state)
        .at(-1),
    ).toBe('no-quorum')
  })

  test('a certificate where none is expected', async () => {
    const { code, stderr } = await run('observe', `etcds://${etcd.endpoints[2] ?? ''}`, ...PATIENT)
    expect(code).toBe(5)
    expect(stderr).toContain('does not use TLS')
  })
})

describe('quorate cluster', () => {
  test('up, observe, faults, heal, down, and Ctrl-C leaves no process behind', async () => {
    const data = fs.mkdtempSync(path.join(built.directory, 'data-'))
    const at = ['--data', data]
    const console = quorate(['cluster', 'up', 'demo', '--nodes', '3', ...at])
    try {
      await until(
        'the cluster is up',
        30_000,
        () =>
          console.told.stdout.includes('Runs until Ctrl-C') || (console.child.exitCode !== null && console.told.stderr),
      )
      const quorate = await until('it is quorate', 30_000, async () => {
        const ended = await run('observe', 'demo', '--json', ...at)
        return ended.code === 0 ? parse(ended.stdout) : undefined
      })
      expect(quorate.nodes).toHaveLength(3)
      expect(quorate.summary.quorumMargin).toMatchObject({ voters: 3, canLose: 1 })
      const leader = String(quorate.summary.leaderId)
      expect(await run('cluster', 'fault', 'kill', leader, ...at)).toMatchObject({ code: 0 })
      const next = await until('another leads', 30_000, async () => {
        const ended = await run('observe', 'demo', '--json', ...at)
        const told = ended.code === 1 ? parse(ended.stdout) : undefined
        return told?.summary.state === 'at-risk' && told.summary.leaderId !== leader && told
      })
      expect(next.summary.leaderId).not.toBe(leader)
      const others = quorate.nodes.map((node) => node.id).filter((id) => id !== leader)
      const slow = await run(
        'cluster',
        'fault',
        'slow',
        others[0] ?? '',
        others[1] ?? '',
        '--latency',
        '5ms',
        '--loss',
        '1%',
        ...at,
      )
      expect(slow).toMatchObject({ code: 0, stderr: '' })
      expect(slow.stdout).toContain('latency 5 ms, loss 1 %')
      const status = await run('cluster', 'status', '--json', ...at)
      const { clusters } = JSON.parse(status.stdout) as {
        clusters: { name: string; nodes: { pid: number | null }[]; faults: unknown[] }[]
      }
      expect(clusters).toMatchObject([{ name: 'demo' }])
      expect(clusters[0]?.faults).toHaveLength(2)
      expect(await run('cluster', 'fault', 'kill', 'n9', ...at)).toMatchObject({
        code: 2,
        stderr: expect.stringContaining('has no node n9') as unknown,
      })
      expect(await run('cluster', 'fault', 'heal', ...at)).toMatchObject({ code: 0 })
      await until('all is well again', 30_000, async () => (await run('observe', 'demo', ...at)).code === 0)
      const healed = JSON.parse((await run('cluster', 'status', '--json', ...at)).stdout) as {
        clusters: { nodes: { pid: number | null }[] }[]
      }
      const pids = healed.clusters.flatMap((cluster) => cluster.nodes.map((node) => node.pid ?? 0))
      expect(pids.every((pid) => pid > 0)).toBe(true)
      console.child.kill('SIGINT')
      expect(await console.ended).toMatchObject({ code: 0 })
      expect(pids.filter((pid) => alive(pid))).toEqual([])
      expect(fs.existsSync(path.join(data, 'console.json'))).toBe(false)
    } finally {
      console.child.kill('SIGKILL')
    }
  })
})

describe('quorate serve', () => {
  test('prints its address, is alone on its data directory, and takes commands', async () => {
    const at = ['--data', fs.mkdtempSync(path.join(built.directory, 'serve-'))]
    const console = quorate(['serve', '--no-sandbox-cluster', ...at])
    try {
      await until(
        'it prints its address',
        30_000,
        () =>
          /Quorate is at http:\/\/127\.0\.0\.1:\d+\/#token=\S+/.test(console.told.stdout) ||
          (console.child.exitCode !== null && console.told.stderr),
      )
      expect(await run('serve', ...at)).toMatchObject({
        code: 6,
        stderr: expect.stringContaining('What to do:') as unknown,
      })
      const made = await run('cluster', 'up', 'one', '--nodes', '1', ...at)
      expect(made).toMatchObject({ code: 0, stderr: '' })
      await until('the cluster leads itself', 30_000, async () => {
        const told = parse((await run('observe', 'one', '--json', ...at)).stdout)
        return told.nodes[0]?.groups[0]?.role === 'leader'
      })
      expect(await run('observe', 'two', ...at)).toMatchObject({
        code: 6,
        stderr: expect.stringContaining('Specify one of: one.') as unknown,
      })
      expect(await run('cluster', 'stop', ...at)).toMatchObject({ code: 0 })
      expect(await run('cluster', 'stop', 'one', '--delete', ...at)).toMatchObject({ code: 0 })
      expect((await run('cluster', 'status', ...at)).stdout).toContain('There is no managed cluster')
      console.child.kill('SIGTERM')
      expect(await console.ended).toMatchObject({ code: 0 })
    } finally {
      console.child.kill('SIGKILL')
    }
  })
})

function alive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}
