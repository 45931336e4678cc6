/** One console starts a cluster while another one removes it. */
import { readdirSync } from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ok } from '#core/base'
import type { Host } from '../hosts'
import { FakeAgent, fakeEnvironment, managedClustersIn } from './agents.fixture'

const PLACE = { name: 'db1', address: '10.0.0.1', directory: '/clusters' }

test.each(['start', 'remove'] as const)('no folder and no process is left if the %s comes first', async (first) => {
  const { directory, host, agents } = fakeEnvironment(onTestFinished, (pid, name) => new FakeAgent(pid, name))
  const holders = new Map<string, string>()
  const consoleOf = (caller: string) => {
    const kept: Host = {
      ...host,
      keepsAgents: true,
      setLock: async (name, isHeld) => {
        if ((holders.get(name) ?? caller) !== caller) return false
        if (isHeld) holders.set(name, caller)
        else holders.delete(name)
        return true
      },
      stopAgents: async (name) => {
        for (const each of agents) if (each.name.startsWith(`${name}/`)) await each.signal('SIGKILL')
        return ok(null)
      },
    }
    const sandbox = managedClustersIn(path.join(directory, 'consoles', caller), () => kept)
    onTestFinished(() => sandbox.close())
    return sandbox
  }
  const [one, other] = [consoleOf('one'), consoleOf('other')]
  const created = await one.create('west', 3, 'raft', undefined, { places: [PLACE] })
  const clusterId = created.ok ? created.value.clusterId : ''
  await one.start(clusterId)
  await one.stop(clusterId)
  await other.adoptFromHost(PLACE, null)

  const done = await Promise.all([one[first](clusterId), other[first === 'start' ? 'remove' : 'start'](clusterId)])
  expect(done.map((each) => each.ok)).toEqual([true, first === 'start'])
  expect(readdirSync(directory)).toEqual(['consoles'])
  expect(agents.filter(({ alive }) => alive)).toEqual([])
})
