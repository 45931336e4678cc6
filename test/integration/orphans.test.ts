import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { LOAD_DEFAULTS } from '#contract/load'
import { clientOf, createCluster, isAlive, stateOf, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { startServe } from './support/serve-process'
import { childrenOf } from './support/processes'
import { until } from './support/until'

const stateInSystem = (pid: number): string => /\) (\S)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1] ?? '?'

/**
 * Grows with each process that this one has waited for: the page faults of its children (proc_pid_stat(5), cminflt).
 */
const askedBy = (pid: number): string =>
  /\) (.*)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1]?.split(' ')[8] ?? '0'
const isShell = (pid: number): boolean => {
  try {
    return readFileSync(`/proc/${pid}/comm`, 'utf8').trim() === 'sh'
  } catch {
    return false
  }
}

describe.skipIf(process.platform !== 'linux')('no process outlives the console', () => {
  const running = async () => {
    const serve = await startServe(['--data', temporaryFolder(), '--no-sandbox-cluster'])
    const client = clientOf(serve.url)
    const { id: clusterId } = await createCluster(client, 3)
    value(await client.call('load.start', { clusterId, settings: LOAD_DEFAULTS }))
    value(await client.call('sandbox.node', { clusterId, nodeId: 'n2', action: 'pause' }))
    const paused = (await stateOf(client, clusterId)).nodes[1]?.pid ?? 0
    await until('the node to be stopped by the system', 30_000, () => stateInSystem(paused) === 'T')
    const pids = childrenOf(serve.pid)
    // Three nodes, the load generator, and the reaper.
    expect(pids).toHaveLength(5)
    return { serve, pids, paused }
  }

  it('not a kill -9 of it, not even a paused one', async () => {
    const { serve, pids } = await running()
    process.kill(serve.pid, 'SIGKILL')
    await until('all of them to be gone', 5_000, () => pids.every((pid) => !isAlive(pid)))
  })

  it('nor SIGTERM, which stops everything gracefully within five seconds', async () => {
    const { serve, pids } = await running()
    const startedAtMs = performance.now()
    process.kill(serve.pid, 'SIGTERM')
    expect(await serve.exit).toEqual({ code: 0, signal: null })
    expect(performance.now() - startedAtMs).toBeLessThan(5_000)
    await until('all of them to be gone', 5_000, () => pids.every((pid) => !isAlive(pid)))
  })

  it('nor the death of the reaper, which is replaced', async () => {
    const { serve, pids } = await running()
    const reaper = pids.find(isShell) ?? 0
    process.kill(reaper, 'SIGKILL')
    const next = await until('another reaper', 30_000, () =>
      childrenOf(serve.pid).find((pid) => !pids.includes(pid) && isShell(pid)),
    )
    // It asks a process of its own about each node on the list, and has read the list once it sleeps and has asked
    // about all of them.
    let asked = ''
    await until('the reaper to wait', 30_000, () => {
      const before = asked
      asked = askedBy(next)
      return stateInSystem(next) === 'S' && asked !== '0' && asked === before
    })
    process.kill(serve.pid, 'SIGKILL')
    await until('all of them to be gone', 5_000, () => [...pids, next].every((pid) => !isAlive(pid)))
  })
})
